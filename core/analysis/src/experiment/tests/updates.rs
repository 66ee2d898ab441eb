//! Tests read-modify-write with compare-and-set: lost updates and conflicts.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Outcome, Verb};

use super::*;
use serde_json::{Value, json};

/// Runs five clients that update the same two keys through a service.
fn run_concurrent_updates(replication: &Value, steps: &Value, retry: &Value) -> Run {
    let scenario_json = json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "editors": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": steps } },
            "db": { "kind": "store", "replication": replication }
        },
        "calls": { "editors->app": { "retry": retry } },
        "workload": {
            "editors": { "loop": "closed", "to": "app", "users": 5, "think": "20ms", "mix": { "reads": "0%", "keys": 2 } }
        }
    });
    run(&Document::from_value(scenario_json).unwrap(), 1).unwrap()
}

fn update_steps() -> Value {
    json!([{ "read": "db" }, { "work": "5ms" }, { "compare_and_set": "db" }])
}

fn replication_modes() -> [Value; 3] {
    [
        json!({ "mode": "single" }),
        json!({ "mode": "single", "durability": "memory" }),
        json!({ "mode": "raft" }),
    ]
}

fn linearizability_outcome(run: &Run) -> CheckOutcome {
    let mut verdicts = run.summary.verdicts.iter();
    verdicts.find(|verdict| verdict.id == "linearizable").unwrap().holds
}

fn cas_calls(run: &Run) -> impl Iterator<Item = &StoreCall> {
    let calls = run.recording.store_calls.iter();
    calls.filter(|call| call.kind == Verb::CompareAndSet)
}

/// Asserts that no update was lost: each successful write to a key expected the value of the previous successful write.
fn assert_no_lost_update(run: &Run) {
    for key in 0..2 {
        let mut current_value = 0;
        let mut successful_writes: Vec<_> = cas_calls(run)
            .filter(|call| call.key == key && call.outcome == Some(Outcome::Success))
            .collect();
        successful_writes.sort_by_key(|call| call.completed);
        assert!(successful_writes.len() > 20);
        for call in successful_writes {
            assert_eq!(call.expected, current_value, "{call:?}");
            current_value = call.value;
        }
    }
}

#[test]
fn compare_and_set_prevents_lost_updates() {
    for replication in replication_modes() {
        let run = run_concurrent_updates(&replication, &update_steps(), &json!({}));
        assert_eq!(linearizability_outcome(&run), CheckOutcome::Yes);
        assert_no_lost_update(&run);
        let successes = run.ended(Outcome::Success);
        let failures = run.ended(Outcome::Conflict);
        let conflicts = cas_calls(&run).filter(|call| call.is_conflict()).count();
        assert!(
            successes > 100 && failures > 20 && conflicts == failures,
            "{successes} {failures} {conflicts}"
        );
    }
}

#[test]
fn a_conflict_is_retried_only_if_configured() {
    let failures = |on: Value| {
        let retry = json!({ "attempts": 20, "on": on });
        run_concurrent_updates(&json!({ "mode": "single" }), &update_steps(), &retry)
            .ended(Outcome::Conflict)
    };
    assert!(failures(json!(["error", "timeout"])) > 20);
    assert_eq!(failures(json!(["conflict"])), 0);
    let default_retries = run_concurrent_updates(
        &json!({ "mode": "single" }),
        &update_steps(),
        &json!({ "attempts": 20 }),
    );
    assert!(default_retries.ended(Outcome::Conflict) > 20);
    // A conflicting write has no effect, so it is safe to retry.
    let idempotent_only = json!({ "attempts": 20, "on": ["conflict"], "idempotent_only": true });
    let idempotent_only =
        run_concurrent_updates(&json!({ "mode": "raft" }), &update_steps(), &idempotent_only);
    assert_eq!(idempotent_only.ended(Outcome::Conflict), 0);
    assert_no_lost_update(&idempotent_only);
}

#[test]
fn a_conflict_opens_no_breaker_and_leaves_the_leader_known() {
    let scenario_json = json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "editors": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": update_steps() } },
            "db": { "kind": "store", "replication": { "mode": "raft" } }
        },
        "calls": { "app->db": { "breaker": { "failures": 1 } } },
        "workload": {
            "editors": { "loop": "closed", "to": "app", "users": 5, "think": "20ms", "mix": { "reads": "0%", "keys": 1 } }
        },
        "warm_up": "1s"
    });
    let run = run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    let outcomes =
        &run.summary.routes.iter().find(|route| route.route == "app->db").unwrap().outcomes;
    assert!(outcomes[Outcome::Conflict as usize] > 100);
    let rejections_after = |at: f64| {
        let breaker_calls = run.recording.guarded.iter();
        breaker_calls.filter(|call| call.asked.at.as_secs() > at && !call.asked.passed).count()
    };
    // Ignore the first second, because calls can fail until a leader is elected.
    assert_eq!(rejections_after(1.0), 0);
    let store_calls = run.recording.store_calls.iter().filter(|call| call.invoked.as_secs() >= 1.0);
    assert!(store_calls.clone().count() > 500);
    assert!(
        store_calls.clone().filter(|call| call.outcome.is_some()).all(|call| call.attempts == 1)
    );
    // No request is redirected to another replica.
    let routes = &run.plan.shape.topology.routes;
    let route = routes.iter().position(|route| route.name == "app->db").unwrap();
    let warm_up_bins = (netsplit_base::time::SECOND / run.recording.bin.0) as usize;
    let attempts: u32 = run.recording.routes[route].attempts[warm_up_bins..].iter().sum();
    assert_eq!(attempts as usize, store_calls.count());
}

#[test]
fn a_handler_returns_the_value_that_it_read() {
    let run = run_concurrent_updates(
        &json!({ "mode": "single" }),
        &json!([{ "read": "db" }]),
        &json!({}),
    );
    assert_eq!(run.recording.store_calls.iter().map(|call| call.value).max(), Some(0));
    assert_eq!(run.ended(Outcome::Conflict), 0);
}
