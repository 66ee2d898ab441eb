//! Explains why a correct number may differ from a quick estimate. Unlike a caveat, a note casts no doubt on the result.

use netsplit_core::experiment::Run;
use netsplit_core::internal::{first_election_end, has_timed_fault, is_accounting};
use netsplit_core::observer::Facts;
use netsplit_core::params::{counted, listed};
use netsplit_core::plan::PlannedFault;
use netsplit_core::summary::{Holds, Summary};
use netsplit_core::unit::Unit;
use netsplit_core::vocabulary::Outcome;
use serde_json::Value;

use super::overload::SATURATION;

/// Common metrics that include the warm-up and the cool-down.
const WHOLE_RUN_METRICS: &str = "peak wasted duplicates terms writes_lost in_doubt locked events_lost dead_letters redelivered events_twice rebalances marked_down";

/// The notes that apply to a run. `lacks_causes` is true if the run was too large to diagnose.
pub(super) fn reading_notes(run: &Run, effective: &Value, lacks_causes: bool) -> Vec<String> {
    let summary = &run.summary;
    let mut notes = Vec::new();
    notes.extend(window_note(run));
    notes.extend(noise_note(summary, effective, has_timed_fault(&run.plan)));
    notes.extend(value(summary, "peak").map(|_| {
        format!(
            "`peak` is the rate in the busiest {}; that interval grows with `duration`.",
            Unit::Seconds.print(run.recording.bin.as_secs())
        )
    }));
    notes.extend(recovery_note(run));
    notes.extend(first_leader_note(run));
    notes.extend(super::censoring::censoring_note(run));
    notes.extend(scope_notes(run, effective, lacks_causes));
    notes
}

/// The notes that say what a metric, a verdict or the report leaves out.
fn scope_notes(run: &Run, effective: &Value, lacks_causes: bool) -> Vec<String> {
    let (summary, mut notes) = (&run.summary, Vec::new());
    let has_fault = run.plan.faults.iter().any(PlannedFault::does_something);
    let has_passed_verdict = summary
        .verdicts
        .iter()
        .any(|verdict| verdict.holds == Holds::Yes && !is_accounting(&verdict.id));
    let has_timeouts =
        summary.routes.iter().any(|route| route.outcomes[Outcome::Timeout as usize] > 0);
    let mut workloads = effective["workload"].as_object().into_iter().flatten();
    let has_closed_loop = workloads.any(|(_, workload)| workload["loop"] == "closed");
    for (applies, note) in [
        (
            value(summary, "duplicates") > Some(0.0),
            "`duplicates` counts each extra execution, including those of failed requests: a write that times out is not undone, and a retry or hedge executes it again.",
        ),
        (
            has_timeouts && value(summary, "wasted").is_some(),
            "`wasted` counts service time that ends after its caller has given up. It omits work whose response is merely late or lost, and replication work, such as a ballot or the reads and writes of a quorum's replicas.",
        ),
        (
            has_fault
                && summary.metric("lacking").is_some()
                && summary.metric("writes_lost").is_none(),
            "Lost writes were not checked. A quorum store counts them only with the SLO `nothing-lost`.",
        ),
        (
            has_timeouts && value(summary, "store_peak").is_some(),
            "`store_peak` counts the calls that callers still wait for, so it omits those that have timed out.",
        ),
        (
            value(summary, "stale_reads") == Some(0.0)
                && summary
                    .verdict("linearizable")
                    .is_some_and(|verdict| verdict.holds == Holds::No),
            "`stale_reads` is weaker than linearizability. It does not order overlapping writes, such as a retried write and a write between its attempts, and it omits the warm-up.",
        ),
        (
            has_closed_loop,
            "Closed-loop users send nothing while they wait, so a stall affects few requests (coordinated omission). An open loop measures its full cost.",
        ),
        (
            has_fault && has_passed_verdict,
            "A passed verdict holds for this seed and these fault times; `netsplit search` tries others.",
        ),
        (
            lacks_causes,
            "This run is too large to trace for its main causes and the defaults behind them. Use `netsplit why`, or a shorter `duration`.",
        ),
        (
            true,
            "`--verbose` defines each metric, and `netsplit why` splits the latency into its parts.",
        ),
    ] {
        notes.extend(applies.then(|| note.to_owned()));
    }
    notes
}

pub(super) fn value(summary: &Summary, id: &str) -> Option<f64> {
    summary.metric(id)?.value
}

fn request_count(summary: &Summary) -> Option<f64> {
    Some((value(summary, "offered")? * (summary.window.1 - summary.window.0)).round())
}

fn window_note(run: &Run) -> Option<String> {
    let summary = &run.summary;
    let [from, to] = [summary.window.0, summary.window.1].map(|time| Unit::Seconds.print(time));
    let ids = WHOLE_RUN_METRICS.split(' ').filter(|id| summary.metric(id).is_some());
    let requests = run.recording.operations.iter();
    let early_failures = requests
        .take_while(|request| request.arrived < run.plan.window.0)
        .filter(|request| !request.is_success());
    let warm_up = match early_failures.count() {
        0 => String::new(),
        count => {
            format!(" Availability excludes {} of the warm-up.", counted(count, "failed request"))
        }
    };
    Some(format!(
        "Most metrics cover {from} to {to}, with {} requests. Verdicts, routes and some metrics, including {}, cover the whole run.{warm_up}",
        Unit::Count.print(request_count(summary)?),
        listed(ids)
    ))
}

fn noise_note(summary: &Summary, effective: &Value, has_timed_fault: bool) -> Option<String> {
    let count = request_count(summary).filter(|count| *count > 0.0)?;
    let is_poisson = effective["workload"]
        .as_object()?
        .values()
        .all(|load| load["arrivals"] == "poisson" && load["journey"].is_null());
    let load = if is_poisson {
        format!(
            "the offered load varies by {:.1} % (two standard deviations), and ",
            200.0 / count.sqrt()
        )
    } else {
        String::new()
    };
    let availability = value(summary, "availability")
        .filter(|ratio| *ratio > 0.0 && *ratio < 1.0)
        .map_or_else(String::new, |ratio| {
            let points = 200.0 * (ratio * (1.0 - ratio) / count).sqrt();
            let rounded: f64 = format!("{points:.1e}").parse().unwrap_or(points);
            format!(" Availability varies by about {rounded} points if failures are independent, and can vary far more under contention.")
        });
    let duplicates = value(summary, "duplicates").filter(|count| *count > 0.0).map_or_else(
        String::new,
        |count| {
            format!(
                " `duplicates` varies by about {:.0} if they are independent.",
                2.0 * count.sqrt()
            )
        },
    );
    let remedy = if has_timed_fault {
        "More seeds reduce the noise; a longer `duration` would change the fraction of the run that the faults cover."
    } else if summary.nodes.iter().any(|node| node.utilisation >= Some(SATURATION)) {
        "More seeds reduce the noise; a longer `duration` changes the results if the queue of a saturated node keeps growing."
    } else {
        "A longer `duration` reduces the noise."
    };
    Some(format!(
        "One seed is a random sample: {load}p99 rests on the slowest {}.{availability}{duplicates} {remedy}",
        counted((count / 100.0).floor() + 1.0, "request")
    ))
}

fn recovery_note(run: &Run) -> Option<String> {
    value(&run.summary, "recovery")?;
    let facts = Facts::new(&run.plan, &run.recording);
    let Some(last_failure) = facts.measured().iter().rfind(|request| !request.is_success()) else {
        return Some(
            "`recovery` measures only availability, not latency or stale data.".to_owned(),
        );
    };
    Some(format!(
        "`recovery` counts whole intervals of 1 s or 20 requests, whichever is longer, from the end of the last fault (or the start of a permanent fault) through the last one whose availability is clearly below 95 % of the level before the fault. \
         A few failures therefore give 0 or a whole interval. The last measured request that did not succeed started at {}.",
        Unit::Seconds.print(last_failure.arrived.as_secs())
    ))
}

fn first_leader_note(run: &Run) -> Option<String> {
    value(&run.summary, "first_leader").filter(|_| run.summary.window.0 > 0.0)?;
    let elected_at = first_election_end(&Facts::new(&run.plan, &run.recording))?;
    Some(format!(
        "`first_leader` and `leaderless` count from the end of the warm-up. The first election ended at {}.",
        Unit::Seconds.print(elected_at.as_secs())
    ))
}
