//! Whole-system tests of the effect of changing one call policy or the replication mode.

mod clocks;
mod gates;
mod level;
mod loops;
mod numbers;
mod policies;
mod resilience;
mod types;

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::recording::{ClientRequest, Level, Recording, TraceEvent};
use netsplit_engine::simulation::Simulation;
use netsplit_engine::vocabulary::{MessageKind, Outcome};
use netsplit_labs::presets;
use netsplit_scenario::scenario::Document;

use super::*;

mod quorum;
mod updates;

/// Counts of outcomes in a run.
trait Counts {
    fn ended(&self, outcome: Outcome) -> usize;
    fn attempts(&self, route: &str, outcome: Outcome) -> u64;
}

impl Counts for Run {
    /// The number of client requests with this outcome.
    fn ended(&self, outcome: Outcome) -> usize {
        let requests = self.recording.operations.iter();
        requests.filter(|request| request.outcome == Some(outcome)).count()
    }

    /// The number of attempts on a route with this outcome.
    fn attempts(&self, route: &str, outcome: Outcome) -> u64 {
        let mut routes = self.summary.routes.iter();
        let route = routes.find(|totals| totals.route == route).expect(route);
        route.outcomes[outcome as usize]
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_preset_runs_and_passes_its_verdicts() {
    for preset in presets::all() {
        let run = run(&preset.document(), 1).unwrap();
        let claims = preset.document().scenario().unwrap().claims.clone();
        for verdict in &run.summary.verdicts {
            // A lab may demonstrate a violation on purpose, in which case it has a `violates` claim.
            let is_intended_violation = claims.iter().any(|claim| {
                claim.set.is_empty() && claim.violates.as_deref() == Some(verdict.id.as_str())
            });
            // With their default settings, these labs read no store or publish no event.
            let vacuous_verdicts = [
                ("paxos", "linearizable"),
                ("idempotency-keys", "linearizable"),
                ("cqrs", "linearizable"),
                ("sync-or-events", "no-event-lost"),
            ];
            let expected = if is_intended_violation {
                CheckOutcome::No
            } else if vacuous_verdicts.contains(&(preset.id, verdict.id.as_str())) {
                CheckOutcome::Undecided
            } else {
                CheckOutcome::Yes
            };
            assert_eq!(verdict.holds, expected, "{}: {}", preset.id, verdict.says);
        }
        assert!(run.summary.events <= 150_000, "{}: {} events", preset.id, run.summary.events);
        assert!(run.summary.truncated.is_none());
    }
}

#[test]
fn the_replication_mode_determines_the_messages() {
    let mut document = presets::named("start").unwrap().document();
    let single_node_run = run(&document, 1).unwrap();
    let raft = serde_json::json!({ "mode": "raft", "replicas": 3 });
    document.set("nodes.db.replication", raft).unwrap();
    let raft_run = run(&document, 1).unwrap();
    for verdict in &raft_run.summary.verdicts {
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
    assert!(raft_run.summary.metric("availability").unwrap().value > Some(0.9));
    let entries = &raft_run.recording.entries;
    let sent_count = |message_kind| {
        entries
            .iter()
            .filter(
                |entry| matches!(entry.what, TraceEvent::Sent { kind, .. } if kind == message_kind),
            )
            .count()
    };
    assert!(
        sent_count(MessageKind::Vote) >= 2
            && sent_count(MessageKind::Heartbeat) > 100
            && sent_count(MessageKind::Entries) > 100
    );
    assert!(
        single_node_run
            .recording
            .entries
            .iter()
            .all(|entry| !matches!(entry.what, TraceEvent::Sent { kind: MessageKind::Vote, .. }))
    );
}

fn raft_store(faults: &serde_json::Value) -> Document {
    let scenario_json = serde_json::json!({
        "v": 1, "duration": "10s", "warm_up": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 5 } }
        },
        "calls": { "users->db": { "timeout": "1s", "retry": { "attempts": 3 } } },
        "network": { "latency": "exp(2ms)" },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "100/s", "mix": { "reads": "50%", "keys": 5 } } },
        "faults": faults
    });
    Document::from_value(scenario_json).unwrap()
}

#[test]
fn a_raft_store_survives_the_crash_of_two_of_five() {
    let faults = serde_json::json!([
        { "fault": "crash", "at": "3s", "lasts": "3s", "target": "db/1", "scope": "host" },
        { "fault": "crash", "at": "4s", "lasts": "3s", "target": "db/2" }
    ]);
    for seed in 1..=10 {
        let run = run(&raft_store(&faults), seed).unwrap();
        for verdict in &run.summary.verdicts {
            assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
        }
        let availability = run.summary.metric("availability").unwrap().value;
        assert!(availability > Some(0.8), "seed {seed}: {availability:?}");
        let late_requests =
            run.recording.operations.iter().filter(|operation| operation.arrived.as_secs() > 8.0);
        assert!(
            late_requests.clone().count() > 50
                && late_requests.take(50).all(ClientRequest::is_success),
            "seed {seed}"
        );
    }
}

#[test]
fn a_crashed_in_memory_store_is_not_linearizable() {
    let scenario_json = serde_json::json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": { "mode": "single", "durability": "memory" }, "fsync": "500ms" }
        },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "200/s", "mix": { "reads": "50%", "keys": 3 } } },
        "faults": [{ "fault": "crash", "at": "5s", "lasts": "1s", "target": "db" }]
    });
    let run = run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    let verdict = run.summary.verdicts.iter().find(|verdict| verdict.id == "linearizable").unwrap();
    assert_eq!(verdict.holds, CheckOutcome::No, "{}", verdict.says);
    let evidence = verdict.evidence.as_ref().unwrap();
    assert!((6.0..6.5).contains(&evidence.at) && !evidence.requests.is_empty(), "{evidence:?}");
}

#[test]
fn nothing_is_acknowledged_without_a_majority() {
    let faults = serde_json::json!([{ "fault": "cut", "at": "3s", "from": ["db/1"] }, { "fault": "cut", "at": "3s", "from": ["db/2"] }, { "fault": "crash", "at": "3s", "target": "db/3" }]);
    let run = run(&raft_store(&faults), 1).unwrap();
    let late_requests =
        run.recording.operations.iter().filter(|operation| operation.arrived.as_secs() > 4.0);
    assert!(
        late_requests.clone().count() > 100
            && late_requests.clone().all(|operation| !operation.is_success())
    );
}

fn run_with_callee_outage(call: &serde_json::Value) -> Run {
    let scenario_json = serde_json::json!({
        "v": 1, "duration": "20s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 50, "handlers": { "any": [{ "call": "part" }] } },
            "part": { "kind": "service", "handlers": { "any": [{ "work": "5ms" }] } }
        },
        "calls": { "users->app": {}, "app->part": call },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "50/s" } },
        "faults": [{ "fault": "crash", "at": "2s", "lasts": "10s", "target": "part", "scope": "host" }]
    });
    run(&Document::from_value(scenario_json).unwrap(), 1).unwrap()
}

#[test]
fn a_breaker_fails_fast_and_lets_probes_through() {
    let without_breaker = run_with_callee_outage(&serde_json::json!({ "timeout": "1s" }));
    let breaker =
        serde_json::json!({ "timeout": "1s", "breaker": { "failures": 5, "open": "2s" } });
    let with_breaker = run_with_callee_outage(&breaker);
    assert_eq!(without_breaker.attempts("app->part", Outcome::BreakerOpen), 0);
    assert!(without_breaker.attempts("app->part", Outcome::Timeout) > 450);
    assert!(
        with_breaker.attempts("app->part", Outcome::Timeout) < 100,
        "only in-flight calls and probes"
    );
    assert!(with_breaker.attempts("app->part", Outcome::BreakerOpen) > 350);
    let late_requests = with_breaker
        .recording
        .operations
        .iter()
        .filter(|operation| operation.arrived.as_secs() > 16.0);
    assert!(late_requests.take(100).all(ClientRequest::is_success), "it closes again");
    for verdict in &with_breaker.summary.verdicts {
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
}

#[test]
fn back_off_spreads_retries_over_the_outage() {
    let retry_policy = |backoff: &str| {
        serde_json::json!({ "timeout": "200ms", "retry": {
            "attempts": 8, "backoff": backoff, "base": "200ms", "jitter": "full" } })
    };
    let without_backoff = run_with_callee_outage(&retry_policy("none"));
    let with_backoff = run_with_callee_outage(&retry_policy("exponential"));
    let availability = |run: &Run| run.summary.metric("availability").unwrap().value;
    assert!(
        availability(&with_backoff) > availability(&without_backoff),
        "some wait until it is back"
    );
    for verdict in &with_backoff.summary.verdicts {
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
}

#[test]
fn requests_held_by_a_pause_are_refused_after_a_crash() {
    let scenario_json = serde_json::json!({
        "v": 1, "duration": "10s",
        "nodes": { "users": { "kind": "client" }, "app": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s" } },
        "faults": [
            { "fault": "pause", "at": "2s", "lasts": "4s", "target": "app" },
            { "fault": "crash", "at": "3s", "lasts": "1s", "target": "app" }
        ]
    });
    let run = run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    let requests_between = |from: f64, to: f64| {
        let requests = run.recording.operations.iter();
        requests.filter(move |operation| (from..to).contains(&operation.arrived.as_secs()))
    };
    let is_refused = |operation: &ClientRequest| operation.outcome == Some(Outcome::Refused);
    assert!(requests_between(2.1, 3.9).count() > 100 && requests_between(2.1, 3.9).all(is_refused));
    assert!(
        requests_between(4.1, 5.9)
            .all(|operation| operation.is_success() && operation.completed.as_secs() >= 6.0)
    );
    for verdict in &run.summary.verdicts {
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
}

fn metric_value(run: &netsplit_scenario::runner::Run, id: &str) -> f64 {
    let metric = run.summary.metric(id).and_then(|metric| metric.value);
    metric.unwrap_or_else(|| panic!("{id} was measured"))
}
