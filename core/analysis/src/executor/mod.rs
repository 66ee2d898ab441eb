//! How a caller executes independent runs. No result depends on it.

use std::sync::OnceLock;

use netsplit_base::summary::Summary;
use serde::Serialize;
use serde::de::DeserializeOwned;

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

    /// For workers without shared memory, which all execute the same search: each calls `task` for some indices below `count`, and receives the
    /// results of all, in order. `None` if no worker shares these tasks.
    fn all_gather(&self, _count: usize, _task: &dyn Fn(usize) -> Vec<u8>) -> Option<Vec<Vec<u8>>> {
        None
    }

    /// Calls [`Job::run`] on each job, and returns the summaries in the same order.
    fn run_jobs(&self, jobs: &[Job]) -> Vec<Summary> {
        Job::run_all(jobs, self)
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
pub fn map<T: Send + Sync + Serialize + DeserializeOwned>(
    executor: &(impl Executor + ?Sized),
    count: usize,
    task: &(dyn Fn(usize) -> T + Sync),
) -> Vec<T> {
    let encode = |index| postcard::to_vec(&task(index)).unwrap_or_default();
    let decode = |bytes: &Vec<u8>| postcard::from_bytes(bytes).ok();
    let gathered = executor.all_gather(count, &encode);
    let gathered = gathered.and_then(|results| results.iter().map(decode).collect());
    gathered.unwrap_or_else(|| map_in_memory(executor, count, task))
}

/// Like [`map`], for results that cannot leave a worker.
pub(crate) fn map_in_memory<T: Send + Sync>(
    executor: &(impl Executor + ?Sized),
    count: usize,
    task: &(dyn Fn(usize) -> T + Sync),
) -> Vec<T> {
    let slots: Vec<OnceLock<T>> = (0..count).map(|_| OnceLock::new()).collect();
    executor.for_each(count, &|index| drop(slots[index].set(task(index))));
    slots.into_iter().filter_map(OnceLock::into_inner).collect()
}
