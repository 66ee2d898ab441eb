//! Runs simulations in parallel, either as an experiment requests them or as a batch known in advance.

use std::num::NonZeroUsize;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

use netsplit_analysis::experiment::Experiment;
use rayon::ThreadPoolBuilder;

/// Runs an experiment's trials on `jobs` threads, and calls `on_progress` after each trial.
pub(crate) fn run_experiment<E: Experiment + Send>(
    experiment: E,
    jobs: Option<usize>,
    on_progress: impl Fn(&E) + Sync,
) -> E {
    let core_count = || thread::available_parallelism().map_or(1, NonZeroUsize::get);
    let shared_state = (Mutex::new(experiment), Condvar::new());
    let has_panicked = AtomicBool::new(false);
    let worker = || {
        if let Err(cause) = panic::catch_unwind(AssertUnwindSafe(|| {
            run_worker(&shared_state, &has_panicked, &on_progress);
        })) {
            // Wake the other workers, which may be waiting for this worker's result.
            has_panicked.store(true, Ordering::Relaxed);
            drop(lock_ignoring_poison(&shared_state.0));
            shared_state.1.notify_all();
            panic::resume_unwind(cause);
        }
    };
    thread::scope(|scope| {
        let spawn = |_| scope.spawn(worker);
        let workers: Vec<_> = (0..jobs.unwrap_or_else(core_count)).map(spawn).collect();
        for worker in workers {
            worker.join().unwrap_or_else(|cause| panic::resume_unwind(cause));
        }
    });
    shared_state.0.into_inner().unwrap_or_else(PoisonError::into_inner)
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
fn run_worker<E: Experiment + Send>(
    (shared, trial_finished): &(Mutex<E>, Condvar),
    has_panicked: &AtomicBool,
    on_progress: &impl Fn(&E),
) {
    let mut experiment = lock_ignoring_poison(shared);
    while !experiment.is_over() && !has_panicked.load(Ordering::Relaxed) {
        let Some((number, trial)) = experiment.next_trial() else {
            experiment = trial_finished.wait(experiment).unwrap_or_else(PoisonError::into_inner);
            continue;
        };
        drop(experiment);
        let result = trial.evaluate();
        experiment = lock_ignoring_poison(shared);
        experiment.record(number, result);
        on_progress(&experiment);
        trial_finished.notify_all();
    }
}

fn lock_ignoring_poison<E>(mutex: &Mutex<E>) -> MutexGuard<'_, E> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
