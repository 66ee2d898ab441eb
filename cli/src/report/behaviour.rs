//! Notes on the behaviour of mechanisms that a run has used. Several explain a result that is better than expected, and so has no cause.

use netsplit_core::experiment::Run;
use netsplit_core::internal::cause::Harm;
use netsplit_core::observer::Facts;
use netsplit_core::params::counted;
use netsplit_core::plan::PlannedFault;
use netsplit_core::summary::{Holds, Summary};
use netsplit_core::time::Span;
use netsplit_core::vocabulary::Outcome;
use serde_json::Value;

pub(super) fn behaviour_notes(run: &Run, effective: &Value) -> Vec<String> {
    let (topology, mut notes) = (&run.summary.topology, Vec::new());
    for (route, totals) in topology.routes.iter().zip(&run.summary.routes) {
        let (callee, repeats) = (
            &topology.nodes[route.to as usize],
            totals.attempts.saturating_sub(totals.originals),
        );
        if repeats > 0 {
            notes.push(format!(
                "On {}, retries or hedges added {} to {}.",
                route.name,
                counted(repeats, "attempt"),
                counted(totals.originals, "call")
            ));
        }
        if callee.kind == "orchestrator" && repeats > 0 {
            notes.push(format!(
                "{} deduplicates retries: a retry joins the transaction of its first attempt. A real orchestrator needs an idempotency key for that.",
                callee.name
            ));
        }
        if callee.kind == "orchestrator" && totals.outcomes[Outcome::Timeout as usize] > 0 {
            notes.push(format!(
                "A transaction at {} continues after its caller's timeout, so a failed request may still take effect. `wasted` does not count it.",
                callee.name
            ));
        }
    }
    for node in &topology.nodes {
        notes.extend(rare_heartbeat_note(
            &node.name,
            &effective["nodes"][&node.name]["replication"],
        ));
    }
    notes.extend(abandoned_sagas_note(run));
    notes.extend(paxos_note(&run.summary, effective));
    notes.extend(round_robin_note(run, effective));
    notes
}

fn rare_heartbeat_note(store: &str, replication: &Value) -> Option<String> {
    let duration = |key: &str| replication[key].as_str()?.parse::<Span>().ok();
    let (heartbeat, timeout) = (duration("heartbeat")?, duration("election_timeout")?);
    (heartbeat > timeout).then(|| format!(
        "At {store}, `heartbeat: {heartbeat}` exceeds `election_timeout: {timeout}`. Replication also resets the election timers, so client traffic prevents elections that an idle cluster would hold."
    ))
}

fn abandoned_sagas_note(run: &Run) -> Option<String> {
    run.summary
        .verdict("nothing-stuck")
        .filter(|verdict| verdict.holds == Holds::No)?;
    let count = Harm::AbandonedSagas
        .parts(&Facts::new(&run.plan, &run.recording))
        .len();
    (count > 0).then(|| format!(
        "{} used up `max_compensation_attempts`. The orchestrator waits out the last attempt's timeout, then abandons the saga and sends no further compensation, not even for earlier steps. \
         An abandoned saga never ends, so `saga_p99` counts its age, which grows with `duration`.",
        counted(count, "saga")
    ))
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
