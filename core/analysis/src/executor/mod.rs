//! How an analysis gets its runs. It is an `async fn` that awaits batches of [`Job`]s from an [`Executor`], and no result depends on which.
//!
//! | caller | executes a batch | drives the analysis |
//! |---|---|---|
//! | the command line | on all threads, before it returns | [`block_on`] |
//! | the page's search for a fix | on a pool of workers, each with a [`Workbench`] | [`poll`], on each message |
//! | the page's session | in [`Slices`], so that a drag can preempt it | [`Task`] |

mod job;
mod slices;

use std::future::{poll_fn, ready};
use std::pin::{Pin, pin};
use std::sync::OnceLock;
use std::task::{Context, Poll, Waker};

pub(crate) use job::Work;
pub use job::{Job, JobRequest, Outcome, Workbench};
pub use slices::{Slices, Task};

/// The outcomes of some jobs, in their order.
pub type Batch<'a> = Pin<Box<dyn Future<Output = Vec<Outcome>> + 'a>>;

/// Executes independent jobs. By default it does so in turn, on the calling thread.
pub trait Executor {
    /// The number of jobs that run at once.
    fn thread_count(&self) -> usize {
        1
    }

    /// Calls `task` with each index below `count`, on any threads that share memory.
    fn for_each(&self, count: usize, task: &(dyn Fn(usize) + Sync)) {
        (0..count).for_each(task);
    }

    /// Runs the jobs.
    fn execute<'a>(&'a self, jobs: &'a [&'a dyn Job]) -> Batch<'a> {
        Box::pin(ready(map(self, jobs.len(), &|index| jobs[index].run())))
    }
}

/// Executes everything on the calling thread.
pub struct Serial;

impl Executor for Serial {}

/// A function stands for [`Job::run`].
impl<F: Fn(&dyn Job) -> Outcome> Executor for F {
    fn execute<'a>(&'a self, jobs: &'a [&'a dyn Job]) -> Batch<'a> {
        Box::pin(ready(jobs.iter().map(|job| self(*job)).collect()))
    }
}

/// The outcomes of `jobs`, in order.
pub(crate) async fn execute(executor: &dyn Executor, jobs: &[impl Job]) -> Vec<Outcome> {
    let jobs: Vec<_> = jobs.iter().map(|job| job as &dyn Job).collect();
    executor.execute(&jobs).await
}

/// The results of `task` for each index below `count`, in order. They never leave this process or worker.
pub fn map<T: Send + Sync>(
    executor: &(impl Executor + ?Sized),
    count: usize,
    task: &(dyn Fn(usize) -> T + Sync),
) -> Vec<T> {
    let slots: Vec<OnceLock<T>> = (0..count).map(|_| OnceLock::new()).collect();
    executor.for_each(count, &|index| drop(slots[index].set(task(index))));
    slots.into_iter().filter_map(OnceLock::into_inner).collect()
}

/// Continues an analysis until it yields, and returns its result if it has ended.
pub fn poll<T>(analysis: Pin<&mut (impl Future<Output = T> + ?Sized)>) -> Option<T> {
    match analysis.poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    }
}

/// Completes an analysis whose executor waits for no other worker.
pub fn block_on<T>(analysis: impl Future<Output = T>) -> T {
    let mut analysis = pin!(analysis);
    loop {
        if let Some(result) = poll(analysis.as_mut()) {
            return result;
        }
    }
}

/// Returns to the caller of [`poll`] once.
pub fn yield_now() -> impl Future<Output = ()> {
    let mut has_yielded = false;
    poll_fn(
        move |_| {
            if std::mem::replace(&mut has_yielded, true) { Poll::Ready(()) } else { Poll::Pending }
        },
    )
}
