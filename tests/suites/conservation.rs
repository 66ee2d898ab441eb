//! Random architectures: every request and every event is accounted for, under any combination of features and faults.

use std::collections::BTreeSet;
use std::sync::Arc;

use netsplit_base::status::Status;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::EventChange;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
use serde_json::Value;

use crate::sample::{Sample, property_test};

const ARCHITECTURE_COUNT: u64 = 300;

/// The event budget of a run. Some architectures amplify their load and are truncated; conservation must still hold for them.
const EVENT_BUDGET: u64 = 40_000;

/// Verdicts that hold for every system.
const INVARIANTS: [&str; 7] = [
    "conservation",
    "littles-law",
    "election-safety",
    "log-matching",
    "leader-completeness",
    "state-machine-safety",
    "atomic",
];

fn record_in_slices(document: &Document, slice_size: u32) -> Recording {
    let mut simulation: Simulation = labs::simulation(document, 1).with_budget(EVENT_BUDGET);
    while simulation.advance(slice_size) == Progress::Running {}
    simulation.finish()
}

fn requests_are_conserved_in_random_architectures(sample: Sample) {
    for seed in sample.campaign(0..ARCHITECTURE_COUNT) {
        let document = architecture(seed);
        let plan = labs::plan(&document)
            .unwrap_or_else(|issues| panic!("{seed}: {issues}\n{}", document.pretty()));
        let recording = record_in_slices(&document, u32::MAX);
        let verdicts = runner::evaluate_recording(&plan, &recording).verdicts;
        // Three-phase commit assumes that a silent process has crashed, which these faults violate.
        let may_violate_atomicity = document.text().contains("\"three-phase\"");
        // Check only the verdicts that hold for every system. Linearizability, for example, depends on the stores and the network.
        for verdict in verdicts
            .iter()
            .filter(|verdict| INVARIANTS.contains(&&*verdict.id))
            .filter(|verdict| verdict.id != "atomic" || !may_violate_atomicity)
        {
            let is_undecidable =
                recording.truncated.is_some() || verdict.says.starts_with("Nothing to check");
            let expected = if is_undecidable { CheckOutcome::Undecided } else { CheckOutcome::Yes };
            assert_eq!(verdict.holds, expected, "architecture {seed}: {}", verdict.says);
        }
        check_calls_in_flight(seed, &document, &plan, &recording);
        check_event_conservation(seed, &document, &plan, recording);
    }
}
property_test!(requests_are_conserved_in_random_architectures);

/// For each subscriber, every published event is acknowledged, dropped for a recorded reason, or still at its broker.
fn check_event_conservation(
    seed: u64,
    document: &Document,
    plan: &Arc<Plan>,
    recording: Recording,
) {
    let topics = document.get("nodes.events.topics").cloned();
    let Some(topics) = topics.as_ref().and_then(Value::as_object) else {
        return;
    };
    let shape = &plan.shape;
    let broker = shape.node("events").expect("it has topics");
    if shape.topology.nodes[broker as usize].replicas > 1 {
        // During a failover no process has the events in memory. The verdict on lost events checks the log instead.
        return;
    }
    let subscribers = |topic: &str| {
        let names = topics[topic]["to"].as_array().into_iter().flatten();
        let names = names.filter_map(Value::as_str);
        names.filter_map(|name| shape.route(broker, name))
    };
    let mut pending_deliveries = BTreeSet::new();
    for observation in &recording.observations {
        let Observed::Event { event, change } = observation.what else {
            continue;
        };
        match change {
            EventChange::Published { .. } => {
                let topic = shape.topic_name(event.topic());
                pending_deliveries.extend(subscribers(topic).map(|to| (event, to)));
            }
            EventChange::Acknowledged { to }
            | EventChange::Dead { to }
            | EventChange::Dropped { to }
            | EventChange::Expired { to } => {
                pending_deliveries.remove(&(event, to));
            }
            EventChange::Delivered { .. } | EventChange::Handled | EventChange::Led => {}
        }
    }
    let process = shape.topology.nodes[broker as usize].first as usize;
    let end = recording.end;
    let frame = Replay::first_frame(plan, &Arc::new(recording), end);
    let broker = &frame.processes[process];
    let mut rows = broker.rows.iter();
    let backlog_row = rows.find(|row| row.label == "event backlog");
    let backlog: usize = backlog_row.map_or(0, |row| row.value.parse().expect("a number"));
    // A crashed broker keeps its events on disk, and may redeliver those whose acknowledgement was not yet durable.
    assert!(
        broker.status != Status::Up || pending_deliveries.len() <= backlog,
        "architecture {seed}: {} events have not come to an end, and the broker has {backlog}",
        pending_deliveries.len()
    );
}

fn a_recording_does_not_depend_on_the_slice_size(sample: Sample) {
    for seed in sample.campaign(0..ARCHITECTURE_COUNT) {
        let document = architecture(seed);
        let digest = record_in_slices(&document, u32::MAX).digest();
        for slice_size in [1, 977] {
            assert_eq!(
                record_in_slices(&document, slice_size).digest(),
                digest,
                "architecture {seed}, slices of {slice_size}"
            );
        }
    }
}
property_test!(a_recording_does_not_depend_on_the_slice_size);

/// Features that must each occur in some architecture.
const REQUIRED_FEATURES: &[&str] = &[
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

/// The tests above are meaningful only if the generated architectures cover every feature.
#[test]
#[ignore = "slow: cargo xtask test"]
fn random_architectures_cover_every_feature() {
    let texts: Vec<_> = (0..ARCHITECTURE_COUNT).map(|seed| architecture(seed).text()).collect();
    for feature in REQUIRED_FEATURES {
        let match_count = texts.iter().filter(|text| text.contains(feature)).count();
        assert!(
            match_count * 30 >= texts.len(),
            "{feature} stands in {match_count} of {} only",
            texts.len()
        );
    }
}

/// Counts the attempts on a route that are still in flight.
fn attempts_in_flight(recording: &Recording, route: usize) -> u64 {
    let series = &recording.routes[route];
    let finished_attempts: u64 = series.outcomes.iter().sum();
    series.total().checked_sub(finished_attempts).expect("no more attempts end than begin")
}

/// True if a service makes calls that it does not await, which may outlive their request.
fn has_background_calls(document: &Document, service: &str) -> bool {
    let handlers = document.get(&format!("nodes.{service}.handlers"));
    handlers.is_some_and(|handlers| handlers.to_string().contains("\"async\""))
}

/// Whether a call can be pending with no attempt in flight. This happens during backoff, or when a run is truncated before a circuit breaker's
/// rejection, a separate event, is delivered.
fn waits_between_attempts(document: &Document, route: &str) -> bool {
    let policy = |name: &str| document.get(&format!("calls.{route}.{name}"));
    let backs_off = policy("retry.backoff").is_some_and(|backoff| backoff == "exponential");
    let has_policy = |name: &str| policy(name).is_some_and(|policy| !policy.is_null());
    let admission_policies = ["breaker", "bulkhead", "connections", "limit"];
    backs_off || admission_policies.into_iter().any(has_policy)
}

/// True if a node's callers cancel requests. The node's outbound calls may then outlive their request.
fn has_cancelling_caller(document: &Document, node: &str) -> bool {
    let calls = document.get("calls").and_then(Value::as_object);
    let mut calls = calls.into_iter().flatten();
    calls.any(|(name, call)| name.ends_with(&format!("->{node}")) && call["cancel"] == true)
}

/// The maximum number of attempts of one call in flight.
fn max_concurrent_attempts(document: &Document, route: &str) -> u64 {
    let hedge = document.get(&format!("calls.{route}.hedge"));
    1 + u64::from(hedge.is_some_and(|hedge| !hedge.is_null()))
}

/// Checks that the calls in flight from a node agree with the requests inside the node.
fn check_calls_in_flight(seed: u64, document: &Document, plan: &Plan, recording: &Recording) {
    let mut client_requests = 0;
    for (node, shape) in plan.shape.topology.nodes.iter().enumerate() {
        let routes = plan.shape.routes.iter().enumerate();
        let outgoing_routes: Vec<_> = routes
            .filter(|(_, route)| route.from as usize == node)
            .map(|(index, _)| index)
            .collect();
        let in_flight: u64 =
            outgoing_routes.iter().map(|index| attempts_in_flight(recording, *index)).sum();
        let active_requests = recording.nodes[node].arrived - recording.nodes[node].left;
        let route_names =
            || outgoing_routes.iter().map(|index| &plan.shape.topology.routes[*index].name);
        let max_in_flight = active_requests
            * route_names().map(|name| max_concurrent_attempts(document, name)).max().unwrap_or(1);
        let is_consistent = match shape.kind.as_str() {
            _ if has_cancelling_caller(document, &shape.name) => true,
            "client" | "balancer"
                if max_in_flight > active_requests
                    || route_names().any(|name| waits_between_attempts(document, name)) =>
            {
                in_flight <= max_in_flight
            }
            "client" | "balancer" => in_flight == active_requests,
            "service" if has_background_calls(document, &shape.name) => true,
            // A step makes at most four calls at once.
            "service" => in_flight <= max_in_flight * 4,
            // Other kinds have no such bound. A store's internal messages are counted when sent and have no outcome. A saga has at most one command in
            // flight, but resumes without a request when its orchestrator restarts.
            _ => true,
        };
        let name = &shape.name;
        assert!(
            is_consistent,
            "architecture {seed}, {name}: {in_flight} attempts for {active_requests} requests inside"
        );
        client_requests += if plan.shape.is_client(node as u16) { active_requests } else { 0 };
    }
    assert_eq!(client_requests, recording.in_flight, "architecture {seed}: requests in flight");
}
