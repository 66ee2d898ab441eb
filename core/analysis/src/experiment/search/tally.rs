//! Counts the runs of a search that found no violation.

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::CheckOutcome;

use crate::experiment::{Inconclusive, InconclusiveRuns, TrialResult};

/// Runs without a violation, by outcome.
#[derive(Debug, Default)]
pub(super) struct RunTally {
    /// Runs in which every required objective passed.
    pub(super) passed_runs: u32,
    pub(super) inconclusive: InconclusiveRuns,
    /// The number of runs in which each SLO or verdict passed.
    pub(super) passes_by_check: SortedMap<String, u32>,
}

impl RunTally {
    /// Counts a run that was evaluated for `wants`. A verdict that is not `required` may be undecided without making the run inconclusive.
    pub(super) fn record_run(
        &mut self,
        result: TrialResult,
        wants: &[String],
        required: &[String],
    ) {
        let passed_checks = wants.iter().filter(|want| result.holds(want) == CheckOutcome::Yes);
        let passed_checks: Vec<_> = passed_checks.collect();
        for want in &passed_checks {
            *self.passes_by_check.entry((*want).clone()).or_default() += 1;
        }
        let affects_required_check =
            |reason: &Inconclusive| reason.want.as_ref().is_none_or(|want| required.contains(want));
        let reasons: Vec<_> =
            result.inconclusive.into_iter().filter(affects_required_check).collect();
        if !reasons.is_empty() {
            self.inconclusive.record_run(reasons);
        } else if !passed_checks.is_empty()
            && required.iter().all(|want| passed_checks.contains(&want))
        {
            self.passed_runs += 1;
        }
    }
}
