//! Test accessors for the results of a run. They panic with the name of a missing result.

use netsplit_base::summary::{CheckOutcome, Verdict};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::runner::Run;

/// Value of a metric.
pub(crate) fn metric_value(run: &Run, id: &str) -> f64 {
    let metric = run.summary.metric(id).and_then(|metric| metric.value);
    metric.unwrap_or_else(|| panic!("{id} was measured"))
}

/// A verdict with its evidence.
pub(crate) fn verdict<'a>(run: &'a Run, id: &str) -> &'a Verdict {
    let verdict = run.summary.verdict(id);
    verdict.unwrap_or_else(|| panic!("{id} was judged"))
}

/// True if a verdict holds.
pub(crate) fn verdict_passed(run: &Run, id: &str) -> bool {
    verdict(run, id).holds == CheckOutcome::Yes
}

/// Returns true if the verdict passed, or was inconclusive because the run gave it nothing to check.
pub(crate) fn passed_or_had_no_case(verdict: &Verdict) -> bool {
    let nothing_to_check = verdict.says.starts_with("Nothing to check");
    verdict.holds == if nothing_to_check { CheckOutcome::Undecided } else { CheckOutcome::Yes }
}

/// Asserts that every verdict passed or had nothing to check. `case` identifies the run in the failure message.
pub(crate) fn assert_verdicts_pass(run: &Run, case: &str) {
    for verdict in &run.summary.verdicts {
        assert!(passed_or_had_no_case(verdict), "{case}: {}", verdict.says);
    }
}

/// Counts of a run's requests and attempts.
pub(crate) trait Counts {
    /// Number of client requests with this outcome.
    fn ended(&self, outcome: Outcome) -> usize;
    /// Number of attempts on a route with this outcome.
    fn attempts(&self, route: &str, outcome: Outcome) -> u64;
}

impl Counts for Run {
    fn ended(&self, outcome: Outcome) -> usize {
        let requests = self.recording.operations.iter();
        requests.filter(|request| request.outcome == Some(outcome)).count()
    }

    fn attempts(&self, route: &str, outcome: Outcome) -> u64 {
        let mut routes = self.summary.routes.iter();
        let route = routes.find(|totals| totals.route == route).expect(route);
        route.outcomes[outcome as usize]
    }
}
