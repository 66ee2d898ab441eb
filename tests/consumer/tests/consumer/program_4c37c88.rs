//! Uses the library under the names of the release 4c37c88, except where `docs/upgrading.md` lists a conflict.

use netsplit_core::history;
use netsplit_core::luck::Seed;
use netsplit_core::nodes::Simulation;
use netsplit_core::outcome::{Holds, Outcome, Unit};
use netsplit_core::panel::{Bands, Strip};
use netsplit_core::plan::Plan;
use netsplit_core::recording::{self, MessageKind, Observed, Recording, Replay, ReplicaLog};
use netsplit_core::replication::{self, Answer, Input, Output, Record};
use netsplit_core::scenario::{Document, Replication};
use netsplit_core::time::{Instant, Span};
use netsplit_core::traffic::{Pool, PoolSettings};
use netsplit_core::transactions::saga;
use netsplit_core::verdicts::linearizability::{self, Options};
use netsplit_core::{experiment, metrics, observers, scenario, verdicts};
use netsplit_picture::lettering::Face;
use netsplit_picture::{bands, svg};
use serde_json::json;
use std::sync::Arc;

/// Clients of a Raft group, `db`, and of a quorum store with two coordinators, `cart`.
fn document() -> Document {
    let quorum = json!({ "mode": "quorum", "replicas": 3, "coordinators": 2 });
    let workload = |to: &str| json!({ "loop": "open", "to": to, "rate": "20/s" });
    let value = json!({
        "v": 1,
        "duration": "3s",
        "nodes": {
            "cart": { "kind": "store", "label": "Cart", "price": "$7", "zones": ["eu/a"], "replication": quorum },
            "db": { "kind": "store", "concurrency": 4, "queue": 9, "replication": { "mode": "raft", "replicas": 3 } },
            "shoppers": { "kind": "client" },
            "users": { "kind": "client" }
        },
        "workload": { "shoppers": workload("cart"), "users": workload("db") },
        "claims": [
            { "says": "It is slow.", "holds": "p50 >= 10s" },
            { "says": "It is available.", "holds": "availability >= 50%" }
        ]
    });
    Document::from_value(value).expect("the scenario is valid")
}

fn simulate() -> (Arc<Plan>, Recording) {
    let plan = Arc::new(Plan::of(&document()).expect("the scenario is valid"));
    let recording = Simulation::new(Arc::clone(&plan), Seed(1)).run();
    (plan, recording)
}

#[test]
fn metrics_and_verdicts_are_those_of_the_summary() {
    let (plan, recording) = simulate();
    let outcome: Outcome = experiment::judge(&plan, &recording);
    let metrics::Measured { metrics, latencies, charts, curves } =
        metrics::measure(&plan, &recording);
    assert_eq!(metrics, outcome.metrics);
    assert_eq!(latencies, outcome.latencies);
    assert_eq!(charts.len(), outcome.charts.len());
    assert_eq!(curves, outcome.curves);
    assert_eq!(metrics::node_summaries(&plan, &recording), outcome.nodes);
    assert_eq!(metrics::route_summaries(&plan, &recording), outcome.routes);
    assert_eq!(verdicts::verdicts(&plan, &recording), outcome.verdicts);
    let safety = outcome.verdict("election-safety").expect("Raft has it");
    assert_eq!(safety.holds, Holds::Yes);
}

#[test]
fn the_lists_of_metrics_and_verdicts_name_what_exists() {
    let metrics::Definition { id, unit, .. } = metrics::DEFINITIONS[0];
    assert_eq!((id, unit), ("availability", Unit::Share));
    for id in verdicts::IDS {
        assert!(observers::verdicts().any(|one| one.id == id), "{id}");
    }
    let mut latencies = [3, 1, 2].map(Span::from_millis);
    let median = metrics::quantiles(&mut latencies, [0.5]);
    assert_eq!(median, [Some(Span::from_millis(2))]);
    assert_eq!(metrics::histogram(&latencies).counts.iter().sum::<u64>(), 3);
}

#[test]
fn a_claim_is_checked_on_its_own() {
    let document = document();
    let scenario = document.scenario().expect("the scenario is valid");
    for (claim, holds) in scenario.claims.iter().zip([false, true]) {
        let mut seeds = Vec::new();
        let result = experiment::check_claim(&document, claim, 2, |seed| seeds.push(seed));
        let result = result.expect("the claim is valid");
        assert_eq!((&result.says, result.holds), (&claim.says, holds));
        assert_eq!((result.seeds, seeds), (2, vec![1, 2]));
    }
}

#[test]
fn a_scenario_describes_its_nodes() {
    let scenario = document().scenario().expect("the scenario is valid");
    let cart = &scenario.nodes["cart"];
    assert_eq!((cart.replicas(), cart.coordinators()), (5, 2));
    assert_eq!((cart.label(), cart.place()), (Some("Cart"), None));
    assert_eq!(cart.zones(), ["eu/a"]);
    assert_eq!(cart.price().0, 7.0);
    let scenario::Kind::Store(scenario::Store { replication, .. }) = &cart.kind else {
        panic!("`cart` is a store")
    };
    assert_eq!((replication.replicas(), replication.coordinators()), (3, 2));
    assert!(matches!(replication, Replication::Quorum(scenario::Quorum { replicas: 3, .. })));
    assert!(scenario::SagaStep::Debit("a".into()).is_debit());
    assert!(!scenario::SagaStep::Credit("a".into()).is_debit());
}

#[test]
fn a_plan_describes_its_nodes() {
    let plan = Plan::of(&document()).expect("the scenario is valid");
    let groups: Vec<_> = plan.raft_groups().map(|node| &node.name).collect();
    assert_eq!(groups, ["db"]);
    let cart = &plan.shape.topology.nodes[0];
    assert_eq!((cart.first_taker(), cart.takers()), (3, 2));
    let db = &plan.settings[0].nodes[1];
    assert!(db.is_raft() && db.fsync().is_some());
    assert_eq!((db.slots(), db.queue()), (Some(4), Some(9)));
    let route = plan.shape.client_routes[2].expect("`shoppers` is a client");
    let chooser = plan.shape.chooser(plan.shape.topology.nodes[2].first, route);
    assert_eq!(plan.shape.choosers().nth(chooser), Some(3..5));
}

#[test]
fn a_recording_is_replayed_and_drawn() {
    let (plan, recording) = simulate();
    let outcome = experiment::judge(&plan, &recording);
    let first: &recording::Operation = &recording.operations[0];
    assert_ne!(first.kind, recording::OperationKind::CompareAndSet);
    let replay = Replay::new(plan, Arc::new(recording));
    let at = Instant::from_secs(2.0);
    let strips: Vec<Strip> = replay.clone().strips(at, 1);
    assert!(strips[0].rows.len() >= 3, "each replica has a row");
    assert_eq!(strips, replay.state_tables(at, 1));
    let leaders: &Bands = &outcome.state_timelines[0];
    let scene = bands::draw(leaders, 600.0, outcome.duration, &outcome.faults, None);
    assert!(svg::to_text(&scene).contains("<svg"));
    assert!(Face::Tiny.size() < Face::Title.size());
}

#[test]
fn recorded_words_keep_their_methods_and_their_json() {
    let words = json!([
        MessageKind::CompareAndSet,
        recording::Outcome::NotLeader,
        recording::BreakerState::HalfOpen,
        recording::ReportName::CommitIndex,
        recording::Status::Up
    ]);
    let released = json!(["compare_and_set", "not_leader", "half_open", "commit_index", "up"]);
    assert_eq!(words, released);
    assert!(MessageKind::Success.is_answer() && !MessageKind::Read.is_answer());
    assert_eq!(recording::ReportName::Vote.label(), "voted for");
    let mut log = ReplicaLog::default();
    log.take(&Observed::Applied { index: 4 });
    assert_eq!(log.applied, 4);
}

#[test]
fn a_store_answers_a_write_and_a_read() {
    let mut store = replication::Single::recover(&[]);
    let mut outputs = Vec::new();
    let record = Record { key: 1, value: 7 };
    store.step(false, Input::Write { request: 1, record }, &mut outputs);
    store.step(false, Input::Read { request: 2, key: 1 }, &mut outputs);
    let answers = outputs.into_iter().filter_map(|output| match output {
        Output::Persist(_) | Output::Sync => None,
        Output::Reply { request, answer } => Some(match answer {
            Answer::Value(value) => format!("{request}: {value:?}"),
            Answer::Written => format!("{request}: written"),
            Answer::Differs => format!("{request}: differs"),
        }),
    });
    assert_eq!(answers.collect::<Vec<_>>(), ["1: written", "2: Some(7)"]);
}

#[test]
fn a_pool_starts_waiting_requests_in_order() {
    let settings = PoolSettings { slots: Some(1), ..PoolSettings::default() };
    let mut pool = Pool::default();
    for request in 1..=3 {
        let _ = pool.arrive(request, Instant::ZERO, 0, &settings);
    }
    assert_eq!(pool.start_next(Some(1)), None);
    pool.leave();
    assert_eq!(pool.start_next(Some(1)), Some(2));
}

#[test]
fn an_orchestrator_knows_no_saga_at_first() {
    let settings = saga::Settings {
        timeout: Span::from_millis(100),
        longest: Span::from_millis(800),
        attempts: 3,
        compensations: None,
    };
    let orchestrator = saga::Orchestrator::<u8, u32>::recover(settings, &[], &mut Vec::new());
    let saga::Standing { phase, given_up } = orchestrator.standing(1);
    assert_eq!((phase, given_up), (None, false));
}

#[test]
fn a_history_with_a_stale_read_is_not_linearizable() {
    use history::Outcome::{Done, Failed, Mismatch, Returned, Unknown};

    let text = "{:process 0, :type :invoke, :f :write, :value 1}
                {:process 0, :type :ok, :f :write, :value 1}
                {:process 1, :type :invoke, :f :read, :value nil}
                {:process 1, :type :ok, :f :read, :value nil}";
    let history = history::read(text.as_bytes()).expect("the history is valid");
    let outcomes = history.operations.iter().map(|one| match one.outcome {
        Done => "done",
        Returned(_) => "returned",
        Unknown | Mismatch | Failed => "other",
    });
    assert_eq!(outcomes.collect::<Vec<_>>(), ["done", "returned"]);
    let finding = linearizability::check(&history, &Options::default());
    assert_eq!(finding.expect("it is a register").holds, Holds::No);
}
