//! Parallel runs: the trials that an experiment requests as it proceeds, and batches that are known in advance.

use std::num::NonZeroUsize;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

use netsplit_core::experiment::Experiment;
use rayon::ThreadPoolBuilder;

/// Runs an experiment's trials on `jobs` threads, and calls `on_progress` after each trial.
pub(crate) fn run_experiment<E: Experiment + Send>(
    experiment: E,
    jobs: Option<usize>,
    on_progress: impl Fn(&E) + Sync,
) -> E {
    let cores = || thread::available_parallelism().map_or(1, NonZeroUsize::get);
    let shared = (Mutex::new(experiment), Condvar::new());
    let stopped = AtomicBool::new(false);
    let worker = || {
        if let Err(cause) =
            panic::catch_unwind(AssertUnwindSafe(|| work(&shared, &stopped, &on_progress)))
        {
            // The other workers may be waiting for this worker's run.
            stopped.store(true, Ordering::Relaxed);
            drop(lock(&shared.0));
            shared.1.notify_all();
            panic::resume_unwind(cause);
        }
    };
    thread::scope(|scope| {
        let spawn = |_| scope.spawn(worker);
        let workers: Vec<_> = (0..jobs.unwrap_or_else(cores)).map(spawn).collect();
        for worker in workers {
            worker
                .join()
                .unwrap_or_else(|cause| panic::resume_unwind(cause));
        }
    });
    shared
        .0
        .into_inner()
        .unwrap_or_else(PoisonError::into_inner)
}

/// Runs `work` in a rayon pool of `jobs` threads.
pub(crate) fn with_threads<T: Send>(jobs: Option<usize>, work: impl FnOnce() -> T + Send) -> T {
    let pool = ThreadPoolBuilder::new().num_threads(jobs.unwrap_or(0));
    match pool.build() {
        Ok(pool) => pool.install(work),
        // If the threads cannot be created, fall back to the global pool.
        Err(_) => work(),
    }
}

/// Evaluates trials until the experiment is over or another worker has panicked.
fn work<E: Experiment + Send>(
    (shared, trial_finished): &(Mutex<E>, Condvar),
    stopped: &AtomicBool,
    on_progress: &impl Fn(&E),
) {
    let mut experiment = lock(shared);
    while !experiment.is_over() && !stopped.load(Ordering::Relaxed) {
        let Some((number, trial)) = experiment.next_trial() else {
            experiment = trial_finished
                .wait(experiment)
                .unwrap_or_else(PoisonError::into_inner);
            continue;
        };
        drop(experiment);
        let answer = trial.evaluate();
        experiment = lock(shared);
        experiment.record(number, answer);
        on_progress(&experiment);
        trial_finished.notify_all();
    }
}

fn lock<E>(shared: &Mutex<E>) -> MutexGuard<'_, E> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}
