//! Engine benchmarks: `cargo bench --package netsplit-core`, or `... -- kernel` for one part.
//!
//! Divan prints events per second beside each time, and has a third of Criterion's dependencies.
//! To get requests per second, divide by the events per request in the first table.

mod history;
mod kernel;
mod raft;

use std::hint::black_box;
use std::sync::Arc;

use divan::Bencher;
use divan::counter::ItemsCount;
use kernel::Kernel;
use netsplit_base::random::Seed;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_checker::verdicts::checker::{self, CheckOptions};
use netsplit_checker::verdicts::linearizability;
use netsplit_checker::verdicts::linearizability::Options;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Budget, Level, Recording};
use netsplit_engine::simulation::Simulation;
use netsplit_labs::presets;
use netsplit_machines::consensus::key_value::{Command, KeyValue};
use netsplit_machines::consensus::raft::Parameters;
use netsplit_machines::consensus::{ClientCommand, CommandId};
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::{self, catalogue};
use netsplit_scenario::scenario::Document;
use raft::Group;

const LABS: &[&str] = &["start", "layered-architecture", "load-balancing"];

/// The name of the high-load scenario that is benchmarked beside the labs.
const BUSY: &str = "busy";

/// 1000 requests a second for 200 s, a balancer, two servers with queues, about 1.2 million events.
const BUSY_TEXT: &str = include_str!("busy.json");

/// Run lengths in events. The run time should grow linearly with them.
const LENGTHS: &[u64] = &[10_000, 100_000, 1_000_000, 10_000_000];

/// The load of [`BUSY_TEXT`] for an hour, with longer handlers and so more events per request.
const LONG_TEXT: &str = r#"{
    "v": 1,
    "duration": "1h",
    "nodes": {
        "users": { "kind": "client" },
        "lb": { "kind": "balancer" },
        "servers": { "kind": "service", "replicas": 2, "concurrency": 60, "handlers": { "any": [
            { "work": "exp(20ms)" }, { "work": "exp(20ms)" }, { "work": "exp(20ms)" }, { "work": "exp(20ms)" }, { "work": "exp(20ms)" }
        ] } }
    },
    "calls": { "lb->servers": {} },
    "workload": { "users": { "loop": "open", "to": "lb", "rate": "1000/s" } }
}"#;

/// A three-node Raft group without bottlenecks, and users that write keys sequentially.
const RAFT_TEXT: &str = r#"{
    "v": 1,
    "duration": "100ms",
    "warm_up": "0s",
    "cool_down": "0s",
    "nodes": {
        "users": { "kind": "client" },
        "db": {
            "kind": "store",
            "concurrency": 1000,
            "read": "0s",
            "write": "0s",
            "fsync": "0s",
            "replication": { "mode": "raft", "election_timeout": "20ms", "election_spread": "10ms", "heartbeat": "10ms" }
        }
    },
    "calls": { "users->db": { "retry": { "attempts": 50, "backoff": "exponential", "base": "1ms", "cap": "1ms" } } },
    "network": { "latency": "2us" },
    "workload": { "users": { "loop": "closed", "to": "db", "users": 1, "think": "0s", "mix": { "reads": "0%" } } }
}"#;

/// Writes in flight.
const IN_FLIGHT: &[u64] = &[1, 64];

fn main() {
    println!("| scenario | events | requests | events a request | trace entries |");
    println!("|---|---|---|---|---|");
    for name in LABS.iter().chain(&[BUSY]) {
        let recording = record(&plan(name));
        let events = recording.events;
        let requests = recording.operations.len();
        let events_per_request = events as f64 / requests as f64;
        let entries = recording.entries.len();
        println!("| {name} | {events} | {requests} | {events_per_request:.1} | {entries} |");
    }
    println!("\n```text");
    divan::main();
    println!("```");
}

fn document(name: &str) -> Document {
    match name {
        BUSY => Document::parse(BUSY_TEXT).expect("a scenario"),
        name => presets::find(name).expect("a lab").document(),
    }
}

fn plan(name: &str) -> Arc<Plan> {
    let scenario = document(name).scenario().expect("it is fine");
    Arc::new(netsplit_scenario::planner::plan(&scenario, &catalogue()).expect("it is fine"))
}

fn record(plan: &Arc<Plan>) -> Recording {
    Simulation::new(Arc::clone(plan), Seed(1)).run()
}

#[divan::bench(sample_count = 20)]
fn kernel_mm8(bencher: Bencher<'_, '_>) {
    const EVENTS: u32 = 1_000_000;
    bencher.counter(ItemsCount::new(EVENTS)).bench(|| Kernel::new().run(black_box(EVENTS)));
}

/// Events per second of the whole engine, including recording.
#[divan::bench(args = LABS, sample_count = 20)]
fn engine(bencher: Bencher<'_, '_>, lab: &str) {
    run(bencher, lab);
}

/// Events per second on a long run under high load.
#[divan::bench(sample_count = 10)]
fn engine_busy(bencher: Bencher<'_, '_>) {
    run(bencher, BUSY);
}

fn run(bencher: Bencher<'_, '_>, name: &str) {
    let plan = plan(name);
    let events = record(&plan).events;
    bencher.counter(ItemsCount::new(events)).bench(|| record(black_box(&plan)));
}

/// Simulates the first `events` events of a longer run.
#[divan::bench(args = LENGTHS, sample_count = 3)]
fn engine_long(bencher: Bencher<'_, '_>, events: u64) {
    let document = Document::parse(LONG_TEXT).expect("written above");
    let scenario = document.scenario().expect("it is fine");
    let plan =
        Arc::new(netsplit_scenario::planner::plan(&scenario, &catalogue()).expect("it is fine"));
    bencher.counter(ItemsCount::new(events)).bench(|| {
        let simulation = Simulation::new(Arc::clone(&plan), Seed(1)).with_budget(events);
        let recording = simulation.run();
        assert_eq!(recording.truncated, Some(Budget::Events));
        recording
    });
}

/// Parses and checks a history of 10,000 operations by 10 clients on one register.
#[divan::bench(sample_count = 20)]
fn check_history(bencher: Bencher<'_, '_>) {
    let text = history::text(10_000, 10);
    bencher.bench(|| {
        let history = netsplit_checker::history::read(black_box(&text)).expect("written by `text`");
        let finding = linearizability::check(&history, &Options::default()).expect("a register");
        assert_eq!(finding.holds, CheckOutcome::Yes);
    });
}

/// The first two million events of a broker that takes 100,000 events a second for three services.
#[divan::bench(sample_count = 5)]
fn broker(bencher: Bencher<'_, '_>) {
    sampled(bencher, include_str!("events.json"));
}

/// The first two million events of 100,000 requests per second through three tiers, with breakers, retries and hedging.
#[divan::bench(sample_count = 5)]
fn three_tiers(bencher: Bencher<'_, '_>) {
    sampled(bencher, include_str!("three-tiers.json"));
}

fn sampled(bencher: Bencher<'_, '_>, scenario: &str) {
    const EVENTS: u64 = 2_000_000;
    let document = Document::parse(scenario).expect("a scenario");
    let plan = Arc::new(runner::plan(&document).expect("it is fine"));
    bencher.counter(ItemsCount::new(EVENTS)).bench(|| {
        let simulation = Simulation::at_level(Arc::clone(&plan), Seed(1), Level::Sample(1_000));
        assert_eq!(simulation.with_budget(EVENTS).run().events, EVENTS);
    });
}

/// Parses and checks 100,000 list-append transactions by 10 clients.
#[divan::bench(sample_count = 5)]
fn check_transactions(bencher: Bencher<'_, '_>) {
    let text = history::appends::text(100_000, 10);
    bencher.bench(|| {
        let judged = checker::parse_and_check(black_box(&text), &CheckOptions::default(), |_| {});
        assert_eq!(judged.expect("written by `text`").holds(), CheckOutcome::Yes);
    });
}

/// A three-node Raft key-value store without the simulator, with `in_flight` concurrent writes.
#[divan::bench(args = IN_FLIGHT, sample_count = 20)]
fn raft_machine(bencher: Bencher<'_, '_>, in_flight: u64) {
    const WRITES: u64 = 10_000;
    let write = |request: u64| ClientCommand::Execute {
        stamp: Some(CommandId { session: request, sequence: 0, unanswered: 0 }),
        command: Command::Write { key: request as u32 % 1000, value: request as u32 },
    };
    bencher
        .counter(ItemsCount::new(WRITES))
        .with_inputs(|| Group::<_, KeyValue>::new(3, Parameters::default()))
        .bench_values(|mut group| {
            group.replicate(WRITES, in_flight, write);
            assert_eq!(group.answered(), WRITES);
            assert!(group.states().all(|state| state.get(999).is_some()));
            group
        });
}

/// Raft in a full simulation, including recording. Each user keeps one write in flight.
#[divan::bench(args = IN_FLIGHT, sample_count = 20)]
fn raft_simulated(bencher: Bencher<'_, '_>, users: u64) {
    raft(bencher, users, |plan| drop(black_box(record(plan))));
}

/// Like `raft_simulated`, and also checks Raft's safety invariants and per-key linearizability.
#[divan::bench(args = IN_FLIGHT, sample_count = 20)]
fn raft_judged(bencher: Bencher<'_, '_>, users: u64) {
    raft(bencher, users, |plan| {
        drop(black_box(runner::evaluate_recording(plan, &record(plan))));
    });
}

/// Benchmarks `run` on the Raft scenario, in writes per second.
fn raft(bencher: Bencher<'_, '_>, users: u64, run: fn(&Arc<Plan>)) {
    let plan = raft_plan(users);
    let writes = writes(&record(&plan));
    bencher.counter(ItemsCount::new(writes)).bench(|| run(black_box(&plan)));
}

fn raft_plan(users: u64) -> Arc<Plan> {
    let mut document = Document::parse(RAFT_TEXT).expect("written above");
    let duration = format!("{}ms", if users == 1 { 150 } else { 30 });
    for (path, value) in [("workload.users.users", users.into()), ("duration", duration.into())] {
        document.set(path, value).expect("it is there");
    }
    let scenario = document.scenario().expect("it is fine");
    Arc::new(netsplit_scenario::planner::plan(&scenario, &catalogue()).expect("it is fine"))
}

fn writes(recording: &Recording) -> usize {
    assert_eq!(recording.truncated, None);
    let writes = recording.operations.len();
    assert!(writes > 5_000, "{writes} say little");
    writes
}

/// Builds a plan from a scenario document.
#[divan::bench(args = LABS, sample_count = 50)]
fn read_and_plan(bencher: Bencher<'_, '_>, lab: &str) {
    let document = document(lab);
    bencher.bench(|| runner::plan(black_box(&document)));
}

/// Computes the metrics, charts and verdicts of a recording.
#[divan::bench(args = ["start", "layered-architecture", "load-balancing", BUSY], sample_count = 20)]
fn judge_run(bencher: Bencher<'_, '_>, name: &str) {
    let plan = plan(name);
    let recording = record(&plan);
    bencher.bench(|| runner::evaluate_recording(&plan, black_box(&recording)));
}

/// Builds the keyframes that a replay needs before its first frame.
#[divan::bench(args = ["start", BUSY], sample_count = 10)]
fn prepare_replay(bencher: Bencher<'_, '_>, name: &str) {
    let plan = plan(name);
    let recording = Arc::new(record(&plan));
    bencher.bench(|| Replay::new(Arc::clone(&plan), Arc::clone(&recording)));
}

/// Computes single frames at times spread over the run.
#[divan::bench(args = ["start", BUSY])]
fn frame(bencher: Bencher<'_, '_>, name: &str) {
    let plan = plan(name);
    let replay = Replay::new(Arc::clone(&plan), Arc::new(record(&plan)));
    let step = plan.duration.0 / 997;
    let mut at = Instant::ZERO;
    bencher.bench_local(|| {
        at = Instant((at.0 + 389 * step) % plan.duration.0);
        replay.frame(at)
    });
}
