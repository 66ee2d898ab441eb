//! Runs a step of the generator on all cores, and reports its progress.

use std::sync::atomic::{AtomicUsize, Ordering};

use rayon::prelude::*;

/// The time between two reports of a step, in seconds.
const REPORT_INTERVAL: u64 = 15;

/// Applies `work` to each item with its index, and returns the results in order.
#[expect(clippy::disallowed_types, reason = "a build takes real time")]
pub(crate) fn run_step<T: Sync, R: Send>(
    name: &str,
    items: &[T],
    work: impl Fn(usize, &T) -> Result<R, String> + Sync,
) -> Result<Vec<R>, String> {
    let start = std::time::Instant::now();
    let (done_count, report_count) = (AtomicUsize::new(0), AtomicUsize::new(0));
    let results = items.par_iter().with_max_len(1).enumerate().map(|(index, item)| {
        let result = work(index, item);
        let done = done_count.fetch_add(1, Ordering::Relaxed) + 1;
        let seconds = start.elapsed().as_secs();
        let due_reports = (seconds / REPORT_INTERVAL) as usize;
        if report_count.fetch_max(due_reports, Ordering::Relaxed) < due_reports
            || done == items.len()
        {
            println!("{name}: {done} of {} in {seconds} s", items.len());
        }
        result
    });
    results.collect()
}
