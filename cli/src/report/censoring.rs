//! Finds censored durations: the run ended before the event that they wait for.

use netsplit_core::experiment::Run;
use netsplit_core::internal::scenario::cause::Harm;
use netsplit_core::observer::EvaluationContext;
use netsplit_core::summary::CheckOutcome;

/// The ids of the metrics that are known to be lower bounds.
pub(super) fn censored_ids(run: &Run) -> Vec<&'static str> {
    let summary = &run.summary;
    let value = |id: &str| summary.metric(id)?.value;
    let mut ids = Vec::new();
    if value("first_leader") >= Some(summary.window.1 - summary.window.0 - 1e-9) {
        ids.push("first_leader");
    }
    if value("left_in_doubt") > Some(0.0)
        && Harm::InDoubt
            .parts(&EvaluationContext::new(&run.plan, &run.recording))
            .iter()
            .any(|period| period.lasts_until(run.recording.end))
    {
        ids.extend(["in_doubt", "locked"]);
    }
    if summary.verdict("nothing-stuck").is_some_and(|verdict| verdict.holds == CheckOutcome::No) {
        ids.push("saga_p99");
    }
    let requests = EvaluationContext::new(&run.plan, &run.recording).measured();
    if let Some(youngest) = requests.iter().rfind(|request| request.outcome.is_none()) {
        let age = youngest.latency_until(run.recording.end).as_secs();
        ids.extend(["mean", "p50", "p90", "p95", "p99", "p999"].into_iter().filter(|id| {
            value(id) >= Some(age) || *id == "mean" && value("unfinished") > Some(0.0)
        }));
    }
    ids
}
