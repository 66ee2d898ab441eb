//! Explains why a correct number may differ from a quick estimate. Unlike a caveat, a note casts no doubt on the result.

use std::collections::BTreeMap;

use netsplit_core::experiment::Run;
use netsplit_core::internal::{first_election_end, is_accounting};
use netsplit_core::observer::Facts;
use netsplit_core::params::{Field, counted, listed};
use netsplit_core::plan::PlannedFault;
use netsplit_core::scenario::Document;
use netsplit_core::summary::{Holds, Summary};
use netsplit_core::unit::Unit;
use netsplit_core::vocabulary::Outcome;
use serde_json::Value;

/// Common metrics that include the warm-up and the cool-down.
const WHOLE_RUN_METRICS: &str = "peak wasted duplicates terms writes_lost in_doubt locked events_lost dead_letters redelivered events_twice rebalances marked_down";

/// The notes that apply to a run. `lacks_causes` is true if the run was too large to diagnose.
pub(crate) fn reading_notes(run: &Run, document: &Document, lacks_causes: bool) -> Vec<String> {
    let (summary, written) = (&run.summary, document.value());
    let effective = document
        .scenario()
        .map_or(Value::Null, |scenario| scenario.write());
    let has_fault = run.plan.faults.iter().any(PlannedFault::does_something);
    let has_passed_verdict = summary
        .verdicts
        .iter()
        .any(|verdict| verdict.holds == Holds::Yes && !is_accounting(&verdict.id));
    let mut notes = Vec::new();
    notes.extend(window_note(summary));
    notes.extend(noise_note(summary, &effective));
    notes.extend(value(summary, "peak").map(|_| {
        format!(
            "`peak` is the rate in the busiest {}; that interval grows with `duration`.",
            Unit::Seconds.print(run.recording.bin.as_secs())
        )
    }));
    notes.extend(recovery_note(run));
    notes.extend(first_leader_note(run));
    notes.extend(default_timings_note(run, written, &effective));
    notes.extend(paxos_note(summary, &effective));
    notes.extend(round_robin_note(run, &effective));
    for (applies, note) in [
        (
            value(summary, "duplicates") > Some(0.0),
            "`duplicates` includes failed requests: a write that times out is not undone, and a retry or hedge executes it again.",
        ),
        (
            summary
                .routes
                .iter()
                .any(|route| route.outcomes[Outcome::Cancelled as usize] > 0),
            "An attempt is `cancelled` if another attempt wins, or if its caller gives up, crashes or loses leadership. The callee may still execute it.",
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

fn value(summary: &Summary, id: &str) -> Option<f64> {
    summary.metric(id)?.value
}

fn request_count(summary: &Summary) -> Option<f64> {
    Some((value(summary, "offered")? * (summary.window.1 - summary.window.0)).round())
}

fn window_note(summary: &Summary) -> Option<String> {
    let [from, to] = [summary.window.0, summary.window.1].map(|time| Unit::Seconds.print(time));
    let ids = WHOLE_RUN_METRICS
        .split(' ')
        .filter(|id| summary.metric(id).is_some());
    Some(format!(
        "Most metrics cover {from} to {to}, with {} requests. Verdicts, routes and some metrics, including {}, cover the whole run.",
        Unit::Count.print(request_count(summary)?),
        listed(ids)
    ))
}

fn noise_note(summary: &Summary, effective: &Value) -> Option<String> {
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
    Some(format!(
        "One seed is a random sample: {load}p99 rests on the slowest {}. A longer `duration` reduces the noise.",
        counted((count / 100.0).floor() + 1.0, "request")
    ))
}

fn recovery_note(run: &Run) -> Option<String> {
    value(&run.summary, "recovery")?;
    let facts = Facts::new(&run.plan, &run.recording);
    let last_failure = facts
        .measured()
        .iter()
        .rfind(|request| !request.is_success())?;
    Some(format!(
        "`recovery` counts whole intervals of 1 s or 20 requests, whichever is longer, through the last one whose availability is clearly below 95 % of the level before the fault. \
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

/// Lists the delays that the scenario leaves at their defaults.
fn default_timings_note(run: &Run, written: &Value, effective: &Value) -> Option<String> {
    let unset = |pointer: &str| {
        effective
            .pointer(pointer)
            .filter(|_| written.pointer(pointer).is_none())
            .and_then(Value::as_str)
    };
    let mut timings = Vec::from_iter(
        unset("/network/latency").map(|time| format!("`network.latency: {time}` each way")),
    );
    for key in ["read", "write", "work", "fsync"] {
        let mut names_by_time = BTreeMap::<_, Vec<_>>::new();
        for (node, settings) in run
            .summary
            .topology
            .nodes
            .iter()
            .zip(&run.plan.settings[0].nodes)
        {
            if let Some(time) = unset(&format!("/nodes/{}/{key}", node.name))
                && time != "0s"
                && time.contains(|character: char| character.is_ascii_digit())
                && (key != "fsync" || settings.fsync.is_some())
            {
                names_by_time
                    .entry(time)
                    .or_default()
                    .push(node.name.as_str());
            }
        }
        timings.extend(
            names_by_time
                .into_iter()
                .map(|(time, names)| format!("`{key}: {time}` at {}", listed(names))),
        );
    }
    (!timings.is_empty()).then(|| format!("These delays are defaults: {}.", timings.join("; ")))
}

fn paxos_note(summary: &Summary, effective: &Value) -> Option<String> {
    let mut nodes = summary.topology.nodes.iter();
    let store =
        nodes.find(|node| effective["nodes"][&node.name]["replication"]["mode"] == "paxos")?;
    let cost = match store.auxiliaries.count {
        0 => String::new(),
        count => format!(" `cost` includes {}.", counted(count, "dedicated proposer")),
    };
    Some(format!(
        "A proposer of {} runs one ballot at a time, so a request may first wait for the previous batch.{cost}",
        store.name
    ))
}

/// Explains the retries of a round-robin call whose callee has a fault on some of its replicas.
fn round_robin_note(run: &Run, effective: &Value) -> Option<String> {
    let (plan, topology) = (&run.plan, &run.summary.topology);
    let mut routes = topology.routes.iter().zip(&run.summary.routes);
    let (route, _) = routes.find(|(route, totals)| {
        let (call, callee) = (
            &effective["calls"][&route.name],
            &topology.nodes[route.to as usize],
        );
        let hits_some_replicas = |fault: &PlannedFault| {
            let hit_count = callee
                .endpoints()
                .filter(|process| fault.processes.contains(process))
                .count();
            fault.does_something() && (1..callee.endpoints().len()).contains(&hit_count)
        };
        totals.attempts > totals.originals
            && call["retry"]["attempts"].as_u64() > Some(1)
            && call["retry"]["host"] != "same"
            && call["balance"] == "round-robin"
            && call["connections"].is_null()
            && !plan.shape.traits[route.to as usize].is_led
            && plan
                .led_stores()
                .all(|(store, _)| store.name != callee.name)
            && plan.faults.iter().any(hits_some_replicas)
    })?;
    Some(format!(
        "On {}, a retry takes a turn of the round robin, which spreads attempts evenly, not requests. \
         For example, with one of three replicas down, every second request retries; with two down and two attempts, every second request fails.",
        route.name
    ))
}
