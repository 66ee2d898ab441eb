//! Effects of faults beyond themselves: writes that are done twice, nodes that drown with another one, and systems that stay down.
//!
//! That a system recovers and that faults stay where they are is no promise of any part, so it is judged only where an objective asks for it.

use netsplit_base::summary::{Better, Evidence};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Facts, Judgement, MetricDefinition, Observer, Shown, VerdictDefinition, no_note,
};
use netsplit_engine::plan::{Plan, PlannedFault, RoutePlan};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use super::recovery;

/// Effects of faults beyond themselves.
pub(super) const EFFECTS: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "recovery",
            name: "Recovery time",
            unit: Unit::Seconds,
            better: Better::Lower,
            shown: Shown::Later,
            line: Some(("availability", "availability")),
            text: "Time from the end of the last fault until availability recovers. For a permanent fault, recovery time is measured from the start of the fault. The system counts as recovered once its availability stays at or above 95 % of the pre-fault level, allowing for sampling error. Recovery time is not reported if the system never recovers.",
            applies: |plan| recovery::faults_end_in_time(plan) || plan.wants("recovery"),
            measure: recovery::time,
            note: no_note,
        },
        MetricDefinition {
            id: "duplicates",
            name: "Duplicate writes",
            unit: Unit::Count,
            better: Better::Lower,
            shown: Shown::Later,
            line: None,
            text: "Duplicate writes: the number of times that a service or store re-executed a write because it received a duplicate request, over the whole run. Duplicate writes are counted only at stores and at services that call no other node.",
            applies: |plan| may_repeat(plan) || plan.wants("duplicates"),
            measure: |facts| Some(duplicates(facts) as f64),
            note: no_note,
        },
    ],
    verdicts: &[
        VerdictDefinition {
            id: "recovers",
            name: "Recovery after faults",
            applies: |plan| plan.wants("recovers"),
            check: recovery::check,
        },
        VerdictDefinition {
            id: "contained",
            name: "Fault containment",
            applies: |plan| plan.wants("contained"),
            check: check_cascade,
        },
    ],
    tells: &[ejected],
    ..Observer::NONE
};

/// A caller leaves out a process.
fn ejected(facts: &Facts<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Ejected { callee, lasts } = observation.what else {
        return None;
    };
    let name = facts.plan.process_label(callee);
    Some((format!("ejects {name} as an outlier for {lasts}"), true))
}

fn may_repeat(plan: &Plan) -> bool {
    plan.settings.iter().any(|settings| settings.may_repeat())
}

fn duplicates(facts: &Facts<'_>) -> usize {
    let all = facts.recording.observations.iter();
    let repeated = all.filter(|one| matches!(one.what, Observed::Repeated { .. }));
    repeated.count()
}

/// Nodes whose processes faults hit, each with the first moment.
fn hit_nodes(plan: &Plan) -> Vec<(u16, Instant)> {
    let mut hit: Vec<(u16, Instant)> = Vec::new();
    let harmful = |fault: &&PlannedFault| fault.effect.is_some() && fault.does_something();
    for fault in plan.faults.iter().filter(harmful) {
        for process in &fault.processes {
            let node = plan.shape.processes[*process as usize].node;
            match hit.iter_mut().find(|(known, _)| *known == node) {
                Some((_, from)) => *from = fault.from.min(*from),
                None => hit.push((node, fault.from)),
            }
        }
    }
    hit
}

/// Share of its slots that a node has in use when it has none left, but for those that just change hands.
const FULL: f64 = 0.99;

/// The first bin from a moment on in which a node has no slot left.
fn drowned(facts: &Facts<'_>, node: u16, from: Instant) -> Option<usize> {
    let recording = facts.recording;
    let shape = &facts.plan.shape.topology.nodes[node as usize];
    let slots = f64::from(shape.concurrency?) * shape.endpoints().len() as f64;
    let full = |bin: usize| {
        let processes = &recording.processes[shape.first as usize..][..shape.endpoints().len()];
        let busy: u64 = processes.iter().map(|own| own.bins[bin].slot_area).sum();
        busy as f64 >= FULL * slots * recording.bin.0 as f64
    };
    let bin_of = |at: Instant| (at.0 / recording.bin.0.max(1)) as usize;
    let bins = bin_of(recording.end);
    // Who had no slot left before cannot lose the last one.
    let before = (0..bin_of(from).min(bins)).any(full);
    (bin_of(from)..bins).find(|bin| !before && full(*bin))
}

/// A node without a fault that has no slot left, and the node that it waits for.
struct Cascade {
    node: u16,
    because_of: u16,
    at: Instant,
}

/// Routes that carried calls from a healthy service to a faulty node, each with the start of the fault.
fn exposed_routes<'a>(facts: &Facts<'a>) -> Vec<(&'a RoutePlan, Instant)> {
    let shape = &facts.plan.shape;
    let hit = hit_nodes(facts.plan);
    let routes = shape.routes.iter().zip(&facts.recording.routes);
    let exposed = routes.filter_map(|(route, series)| {
        let from = hit.iter().find(|(node, _)| *node == route.to)?.1;
        let is_hit = hit.iter().any(|(node, _)| *node == route.from);
        let was_used = from < facts.recording.end && series.was_used();
        (was_used && !is_hit && !shape.is_client(route.from)).then_some((route, from))
    });
    exposed.collect()
}

/// The first node that another one has taken down.
fn cascade(facts: &Facts<'_>, exposed: &[(&RoutePlan, Instant)]) -> Option<Cascade> {
    let down = exposed.iter().filter_map(|&(route, from)| {
        let bin = drowned(facts, route.from, from)?;
        Some(Cascade {
            node: route.from,
            because_of: route.to,
            at: Instant((bin as u64 + 1) * facts.recording.bin.0),
        })
    });
    down.min_by_key(|cascade| cascade.at)
}

fn check_cascade(facts: &Facts<'_>) -> Judgement {
    let exposed = exposed_routes(facts);
    let Some(Cascade {
        node,
        because_of,
        at,
    }) = cascade(facts, &exposed)
    else {
        let says = "No cascading failure: no node exhausted its thread pool because of a fault in a dependency.";
        let cases = "calls from a healthy service to a faulty node";
        return Judgement::checked(exposed.len(), cases, says.to_owned(), None);
    };
    let nodes = &facts.plan.shape.topology.nodes;
    let (own, other) = (&nodes[node as usize], &nodes[because_of as usize]);
    let says = format!(
        "Cascading failure at {:.3} s: all threads of {} are blocked because of a fault in {}.",
        at.as_secs(),
        own.label,
        other.label
    );
    let evidence = Evidence {
        at: at.as_secs(),
        requests: Vec::new(),
        processes: own
            .endpoints()
            .map(|own_number| own.first + own_number)
            .collect(),
        says: says.clone(),
    };
    Judgement::failed(says, evidence)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::runner::measured::value;
    use crate::runner::run;
    use crate::scenario::Document;

    /// Ten writes per second pass through `app` to `db`, 100 ms away. Clients make up to three attempts.
    fn duplicates(changes: &[(&str, Value)]) -> f64 {
        let mut document = Document::from_value(json!({
            "v": 1, "duration": "10s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "concurrency": 100, "handlers": { "any": [{ "call": "db" }] } },
                "db": { "kind": "service", "concurrency": 100, "handlers": { "any": [{ "work": "1us" }] } }
            },
            "calls": { "users->app": { "timeout": "1s", "retry": { "attempts": 3, "base": "100ms", "jitter": "none" } } },
            "network": { "latency": "1ms", "links": { "app->db": { "latency": "100ms" } } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "arrivals": "constant", "mix": { "reads": "0%" } } }
        }))
        .unwrap();
        for (path, value) in changes {
            document.set(path, value.clone()).unwrap();
        }
        value(&run(&document, 1).unwrap(), "duplicates")
    }

    fn five_writes() -> (&'static str, Value) {
        let workload = json!({ "loop": "closed", "to": "app", "users": 1, "requests": 5, "mix": { "reads": "0%" } });
        ("workload.users", workload)
    }

    /// The round trip of 200 ms holds two writes: one before `db` and one after it. Both are executed and retried.
    #[test]
    fn a_write_counts_if_it_arrives_after_its_caller_crashed() {
        let crash = json!([{ "fault": "crash", "at": "5.03s", "lasts": "1ms", "target": "app" }]);
        assert_eq!(duplicates(&[]), 0.0);
        assert_eq!(duplicates(&[("faults", crash)]), 2.0);
    }

    /// Every attempt times out on its way to `db`, so each of five writes is executed three times.
    #[test]
    fn a_write_counts_if_it_arrives_after_its_call_timed_out() {
        let timeout = ("calls.app->db", json!({ "timeout": "50ms" }));
        assert_eq!(duplicates(&[five_writes(), timeout]), 10.0);
    }

    /// The network delivers each of five writes twice, often after the response to the first packet.
    #[test]
    fn a_duplicated_packet_counts_after_its_call_succeeded() {
        let link = json!({ "latency": "exp(5ms)", "transport": "datagram" });
        let link = ("network.links.app->db", link);
        let twice = ("network.duplicate", json!("100%"));
        assert_eq!(duplicates(&[five_writes(), link, twice]), 5.0);
    }
}
