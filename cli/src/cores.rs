//! Executes the runs of an analysis on all cores.

use netsplit_analysis::executor::Executor;
use rayon::prelude::*;

use crate::progress::Progress;

/// Counts each task as a step of its progress indicator.
pub(crate) struct AllCores<'a>(pub(crate) &'a Progress);

impl Executor for AllCores<'_> {
    fn thread_count(&self) -> usize {
        rayon::current_num_threads()
    }

    fn for_each(&self, count: usize, task: &(dyn Fn(usize) + Sync)) {
        let indices = (0..count).into_par_iter().with_max_len(1);
        indices.for_each(|index| self.0.run_step(|| task(index)));
    }
}
