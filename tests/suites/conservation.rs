//! Random architectures: every request and every event is accounted for, under any combination of features and faults.

use std::collections::BTreeSet;
use std::sync::Arc;

use netsplit_core::events::EventChange;
use netsplit_core::experiment;
use netsplit_core::nodes::{Progress, Simulation};
use netsplit_core::plan::Plan;
use netsplit_core::recording::Recording;
use netsplit_core::replay::Replay;
use netsplit_core::scenario::Document;
use netsplit_core::summary::Holds;
use netsplit_core::vocabulary::Observed;
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
use serde_json::Value;

use crate::sample::{Sample, property_test};

const ARCHITECTURES: u64 = 300;

/// Some architectures multiply their load; they are truncated here, and must be accounted for too.
const BUDGET: u64 = 40_000;

/// Verdicts that hold for every system.
const ALWAYS: [&str; 7] = [
    "conservation",
    "littles-law",
    "election-safety",
    "log-matching",
    "leader-completeness",
    "state-machine-safety",
    "atomic",
];

fn record(document: &Document, slice: u32) -> Recording {
    let mut simulation: Simulation = labs::simulation(document, 1).with_budget(BUDGET);
    while simulation.advance(slice) == Progress::Running {}
    simulation.finish()
}

fn requests_are_conserved_in_random_architectures(sample: Sample) {
    for seed in sample.of(0..ARCHITECTURES) {
        let document = architecture(seed);
        let plan = labs::plan(&document)
            .unwrap_or_else(|issues| panic!("{seed}: {issues}\n{}", document.pretty()));
        let recording = record(&document, u32::MAX);
        let verdicts = experiment::judge(&plan, &recording).verdicts;
        // Three-phase commit takes whoever is silent for dead, and the faults here make others silent, too.
        let may_tear = document.text().contains("\"three-phase\"");
        // Linearizability depends on the promises of stores and network; these verdicts do not.
        for verdict in verdicts
            .iter()
            .filter(|verdict| ALWAYS.contains(&&*verdict.id))
            .filter(|verdict| verdict.id != "atomic" || !may_tear)
        {
            let is_excused =
                recording.truncated.is_some() || verdict.says.starts_with("Nothing to check");
            let expected = if is_excused {
                Holds::Undecided
            } else {
                Holds::Yes
            };
            assert_eq!(
                verdict.holds, expected,
                "architecture {seed}: {}",
                verdict.says
            );
        }
        check_routes(seed, &document, &plan, &recording);
        check_events(seed, &document, &plan, recording);
    }
}
property_test!(requests_are_conserved_in_random_architectures);

/// Every event that was published is acknowledged, given up for a reason that was observed, or still at its broker, for each subscriber.
fn check_events(seed: u64, document: &Document, plan: &Arc<Plan>, recording: Recording) {
    let topics = document.get("nodes.events.topics").cloned();
    let Some(topics) = topics.as_ref().and_then(Value::as_object) else {
        return;
    };
    let shape = &plan.shape;
    let broker = shape.node("events").expect("it has topics");
    if shape.topology.nodes[broker as usize].replicas > 1 {
        // Between two leaders nobody has them in memory: the verdict on losses follows the log.
        return;
    }
    let subscribers = |topic: &str| {
        let names = topics[topic]["to"].as_array().into_iter().flatten();
        let names = names.filter_map(Value::as_str);
        names.filter_map(|name| shape.route(broker, name))
    };
    let mut open = BTreeSet::new();
    for seen in &recording.observations {
        let Observed::Event { event, change } = seen.what else {
            continue;
        };
        match change {
            EventChange::Published { .. } => {
                let topic = shape.topic_name(event.topic());
                open.extend(subscribers(topic).map(|to| (event, to)));
            }
            EventChange::Acknowledged { to }
            | EventChange::Dead { to }
            | EventChange::Dropped { to }
            | EventChange::Expired { to } => {
                open.remove(&(event, to));
            }
            EventChange::Delivered { .. } | EventChange::Handled | EventChange::Led => {}
        }
    }
    let process = shape.topology.nodes[broker as usize].first as usize;
    let end = recording.end;
    let frame = Replay::first_frame(plan, &Arc::new(recording), end);
    let broker = &frame.processes[process];
    let mut rows = broker.rows.iter();
    let waiting = rows.find(|row| row.label == "event backlog");
    let waiting: usize = waiting.map_or(0, |row| row.value.parse().expect("a number"));
    // One that is down keeps them on its disk. After a crash it may deliver again what had come to an end, if the disk did not know of it.
    assert!(
        broker.status != "up" || open.len() <= waiting,
        "architecture {seed}: {} events have not come to an end, and the broker has {waiting}",
        open.len()
    );
}

fn the_same_seed_gives_the_same_recording_in_whatever_slices(sample: Sample) {
    for seed in sample.of(0..ARCHITECTURES) {
        let document = architecture(seed);
        let digest = record(&document, u32::MAX).digest();
        for slice in [1, 977] {
            assert_eq!(
                record(&document, slice).digest(),
                digest,
                "architecture {seed}, slices of {slice}"
            );
        }
    }
}
property_test!(the_same_seed_gives_the_same_recording_in_whatever_slices);

/// Parts that must be found in some of them.
const PARTS: &[&str] = &[
    "\"loop\":\"open\"",
    "\"loop\":\"closed\"",
    "\"ramp\"",
    "\"spike\"",
    "\"balancer\"",
    "\"parallel\"",
    "\"datagram\"",
    "\"raft\"",
    "\"leader:",
    "\"quorum\"",
    "\"leader-follower\"",
    "\"cached\":",
    "\"behind\"",
    "\"flush\"",
    "\"requests\":[\"buy\"",
    "\"coordinators\":1",
    "\"compare_and_set\"",
    "\"conflict\"",
    "\"kinds\":{\"",
    "\"requests\":20",
    "\"journey\":[\"write\"",
    "\"two-phase\"",
    "\"three-phase\"",
    "\"router\"",
    "\"publish\":",
    "\"transactional\":true",
    "\"idempotent\":true",
    "\"retention\":",
    "\"replicated\":",
    "\"ledger\"",
    "\"event-store\"",
    "\"projection\"",
    "\"tokens\":true",
    "\"table\"",
    "\"participant\"",
    "\"at_once\":true",
    "\"limit\":\"30ms\"",
    "\"compensations\":",
    "\"refuse\":\"30%\"",
    "\"exponential\"",
    "\"decorrelated\"",
    "\"breaker\":{",
    "\"bulkhead\":{",
    "\"async\":[",
    "\"else\":[",
    "\"bulkhead full\"",
    "\"budget\":{",
    "\"rate\":{",
    "\"slow\":\"10ms\"",
    "\"deadline\":\"20ms\"",
    "\"propagate\":true",
    "\"fallback\":\"static\"",
    "\"idempotent_only\":true",
    "\"least-outstanding\"",
    "\"two-choices\"",
    "\"outages\"",
    "\"random\"",
    "\"queue\":0",
    "\"asia/a\"",
    "\"crash\"",
    "\"restart\"",
    "\"pause\"",
    "\"slow\"",
    "\"cut\"",
    "\"fault\":\"latency\"",
    "\"fault\":\"loss\"",
    "\"errors\"",
    "\"clock\"",
    "\"set\"",
];

/// The architectures must be mixed, or the tests above would prove little.
#[test]
#[ignore = "slow: cargo xtask test"]
fn random_architectures_have_something_of_everything() {
    let texts: Vec<_> = (0..ARCHITECTURES)
        .map(|seed| architecture(seed).text())
        .collect();
    for part in PARTS {
        let having = texts.iter().filter(|text| text.contains(part)).count();
        assert!(
            having * 30 >= texts.len(),
            "{part} stands in {having} of {} only",
            texts.len()
        );
    }
}

/// Number of attempts without an outcome: those in flight.
fn open_attempts(recording: &Recording, route: usize) -> u64 {
    let series = &recording.routes[route];
    let ended: u64 = series.outcomes.iter().sum();
    series
        .total()
        .checked_sub(ended)
        .expect("no more attempts end than begin")
}

/// True if a service makes calls that nobody waits for: they may be open when the request is long gone.
fn calls_for_nobody(document: &Document, service: &str) -> bool {
    let handlers = document.get(&format!("nodes.{service}.handlers"));
    handlers.is_some_and(|handlers| handlers.to_string().contains("\"async\""))
}

/// True if a call may wait between two attempts, with none in flight: for its back-off, or, in a truncated run, for the
/// refusal of its breaker, which is an event of its own.
fn waits(document: &Document, route: &str) -> bool {
    let policy = |name: &str| document.get(&format!("calls.{route}.{name}"));
    let backs_off = policy("retry.backoff").is_some_and(|backoff| backoff == "exponential");
    let has = |name: &str| policy(name).is_some_and(|policy| !policy.is_null());
    let gates = ["breaker", "bulkhead", "connections", "limit"];
    backs_off || gates.into_iter().any(has)
}

/// True if callers of a node tell it when they give up: its own calls may go on when the request has gone.
fn is_cancelled(document: &Document, node: &str) -> bool {
    let calls = document.get("calls").and_then(Value::as_object);
    let mut calls = calls.into_iter().flatten();
    calls.any(|(name, call)| name.ends_with(&format!("->{node}")) && call["cancel"] == true)
}

/// The most attempts that a call may have under way at once.
fn at_once(document: &Document, route: &str) -> u64 {
    let hedge = document.get(&format!("calls.{route}.hedge"));
    1 + u64::from(hedge.is_some_and(|hedge| !hedge.is_null()))
}

/// Checks that the calls in flight from a node agree with the requests inside the node.
fn check_routes(seed: u64, document: &Document, plan: &Plan, recording: &Recording) {
    let mut requests = 0;
    for (node, shape) in plan.shape.topology.nodes.iter().enumerate() {
        let routes = plan.shape.routes.iter().enumerate();
        let own: Vec<_> = routes
            .filter(|(_, route)| route.from as usize == node)
            .map(|(index, _)| index)
            .collect();
        let open: u64 = own
            .iter()
            .map(|index| open_attempts(recording, *index))
            .sum();
        let inside = recording.nodes[node].arrived - recording.nodes[node].left;
        let names = || {
            own.iter()
                .map(|index| &plan.shape.topology.routes[*index].name)
        };
        let most = inside
            * names()
                .map(|name| at_once(document, name))
                .max()
                .unwrap_or(1);
        let fits = match shape.kind.as_str() {
            _ if is_cancelled(document, &shape.name) => true,
            "client" | "balancer" if most > inside || names().any(|name| waits(document, name)) => {
                open <= most
            }
            "client" | "balancer" => open == inside,
            "service" if calls_for_nobody(document, &shape.name) => true,
            // A step makes at most four calls at once.
            "service" => open <= most * 4,
            // Messages among the processes of a store are counted when they leave, and none has an outcome. A saga
            // has at most one order under way, but goes on without a request when its orchestrator starts anew.
            _ => true,
        };
        let name = &shape.name;
        assert!(
            fits,
            "architecture {seed}, {name}: {open} attempts for {inside} requests inside"
        );
        requests += if plan.shape.is_client(node as u16) {
            inside
        } else {
            0
        };
    }
    assert_eq!(
        requests, recording.in_flight,
        "architecture {seed}: requests in flight"
    );
}
