//! Finds censored durations: the run ended before the event that they wait for.

use std::collections::BTreeMap;

use netsplit_core::experiment::Run;
use netsplit_core::internal::cause::Harm;
use netsplit_core::observer::Facts;
use netsplit_core::params::listed;
use netsplit_core::summary::Holds;
use netsplit_core::transactions::saga::Phase;
use netsplit_core::vocabulary::{Observed, SagaChange};

use super::notes::value;

/// Durations that include unfinished work, where the summary does not show whether there is any.
const OPEN_ENDED_METRICS: &str = "settled longest_decree handed_over replication_lag everywhere saga_p99 rebalancing event_p99 chain_p99 outbox_p99 projection_lag longest_start detection delisted";

/// The ids of the metrics that are known to be lower bounds.
pub(super) fn censored_ids(run: &Run) -> Vec<&'static str> {
    let (summary, mut ids) = (&run.summary, Vec::new());
    if value(summary, "first_leader") >= Some(summary.window.1 - summary.window.0 - 1e-9) {
        ids.push("first_leader");
    }
    if value(summary, "left_in_doubt") > Some(0.0)
        && Harm::InDoubt
            .parts(&Facts::new(&run.plan, &run.recording))
            .iter()
            .any(|period| period.lasts_until(run.recording.end))
    {
        ids.extend(["in_doubt", "locked"]);
    }
    if summary.verdict("nothing-stuck").is_some_and(|verdict| verdict.holds == Holds::No) {
        ids.push("saga_p99");
    }
    let requests = Facts::new(&run.plan, &run.recording).measured();
    if let Some(youngest) = requests.iter().rfind(|request| request.outcome.is_none()) {
        let age = youngest.latency_until(run.recording.end).as_secs();
        ids.extend(["mean", "p50", "p90", "p95", "p99", "p999"].into_iter().filter(|id| {
            value(summary, id) >= Some(age)
                || *id == "mean" && value(summary, "unfinished") > Some(0.0)
        }));
    }
    ids
}

/// Names the other durations that exceed the cool-down, and so may be censored.
pub(super) fn censoring_note(run: &Run) -> Option<String> {
    let (known, cool_down) =
        (censored_ids(run), run.recording.end.as_secs() - run.summary.window.1);
    let ids: Vec<_> = OPEN_ENDED_METRICS
        .split(' ')
        .filter(|id| !known.contains(id) && value(&run.summary, id) > Some(cool_down))
        .filter(|id| *id != "saga_p99" || has_unfinished_saga(run))
        .collect();
    (!ids.is_empty()).then(|| format!("Any unfinished work is timed only to the end of the run, so these metrics may be lower bounds: {}.", listed(ids)))
}

/// True if a saga has not ended, or if sampling hides that.
fn has_unfinished_saga(run: &Run) -> bool {
    let mut last_phases = BTreeMap::new();
    for observation in &run.recording.observations {
        if let Observed::Saga { saga, change: SagaChange::Phase(phase) } = observation.what {
            last_phases.insert(saga, phase);
        }
    }
    run.recording.sampled > 0 || last_phases.values().any(|phase| !matches!(phase, Phase::Ended(_)))
}
