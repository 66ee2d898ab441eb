//! How a caller executes independent runs. No result depends on it.

use std::sync::OnceLock;

use netsplit_base::summary::Summary;

use crate::guidance::Job;

/// Executes independent tasks. By default it does so in turn, on the calling thread.
pub trait Executor {
    /// The number of tasks that run at once.
    fn thread_count(&self) -> usize {
        1
    }

    /// Calls `task` with each index below `count`, on any threads.
    fn for_each(&self, count: usize, task: &(dyn Fn(usize) + Sync)) {
        (0..count).for_each(task);
    }

    /// Calls [`Job::run`] on each job, and returns the summaries in the same order.
    fn run_jobs(&self, jobs: &[Job]) -> Vec<Summary> {
        map(self, jobs.len(), &|index| jobs[index].run())
    }
}

/// Executes everything on the calling thread.
pub struct Serial;

impl Executor for Serial {}

/// A function stands for [`Executor::run_jobs`].
impl<F: Fn(&[Job]) -> Vec<Summary>> Executor for F {
    fn run_jobs(&self, jobs: &[Job]) -> Vec<Summary> {
        self(jobs)
    }
}

/// The results of `task` for each index below `count`, in order.
pub fn map<T: Send + Sync>(
    executor: &(impl Executor + ?Sized),
    count: usize,
    task: &(dyn Fn(usize) -> T + Sync),
) -> Vec<T> {
    let slots: Vec<OnceLock<T>> = (0..count).map(|_| OnceLock::new()).collect();
    executor.for_each(count, &|index| drop(slots[index].set(task(index))));
    slots.into_iter().filter_map(OnceLock::into_inner).collect()
}
