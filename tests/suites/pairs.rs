//! Cross-shard transactions stay atomic during resharding and faults. `NETSPLIT_SEEDS=100` tries more seeds.

use netsplit_base::summary::{CheckOutcome, Verdict};
use netsplit_scenario::runner::{self, Run};
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use serde_json::{Value, json};

const SEED_COUNT: u32 = 4;

/// Builds a scenario with twelve contended keys that is resharded twice. Each shard uses the replication settings `mode`.
fn resharding_scenario(mode: &Value) -> Value {
    let store =
        json!({ "kind": "store", "replication": mode, "read": "exp(2ms)", "write": "exp(4ms)" });
    let read = json!({ "keys": 12 });
    let write = json!({ "keys": 12, "does": "write" });
    let set_active_shards = |at, value| json!({ "fault": "set", "at": at, "path": "nodes.router.active", "value": value });
    let call_policy = json!({ "timeout": "150ms" });
    json!({
        "v": 1, "duration": "6s", "warm_up": "0s",
        "requests": { "look": read, "search": read, "audit": read, "post": write, "gift": write },
        "nodes": {
            "users": { "kind": "client" },
            "router": {
                "kind": "router", "shards": ["a", "b", "c"], "active": 2, "by": "modulo", "keys": 12, "pace": "8/s",
                "everywhere": ["search"], "pairs": ["audit", "gift"], "distance": 5, "fsync": "exp(3ms)"
            },
            "a": store, "b": store, "c": store
        },
        "calls": { "users->router": { "timeout": "500ms" }, "router->a": call_policy, "router->b": call_policy, "router->c": call_policy },
        "network": { "latency": "exp(1ms)" },
        "workload": { "users": { "loop": "open", "to": "router", "rate": "100/s", "mix": { "requests": ["look", "search", "audit", "post", "gift"] } } },
        "faults": [set_active_shards("1s", 3), set_active_shards("2.5s", 2)]
    })
}

/// Runs the scenario with `fault` injected three times.
fn run_with_fault(mut scenario: Value, fault: &Value, seed: u32) -> Run {
    let mut rng = Dice::new(seed.into());
    for start in [1000, 1800, 2600] {
        let mut fault = fault.clone();
        fault["at"] = json!(format!("{}ms", start + rng.between(0, 300)));
        fault["lasts"] = json!(format!("{}ms", rng.between(1, 400)));
        scenario["faults"].as_array_mut().expect("a list").push(fault);
    }
    labs::run(&labs::document(scenario), seed)
}

fn verdict<'a>(run: &'a Run, id: &str) -> &'a Verdict {
    run.summary.verdict(id).expect("a router is judged by it")
}

fn assert_consistent(scenario: &Value, fault: &Value) {
    for seed in 1..=netsplit_tests::seeds(SEED_COUNT) {
        let run = run_with_fault(scenario.clone(), fault, seed);
        for id in ["both-or-neither", "linearizable", "one-shard-a-key"] {
            let result = verdict(&run, id);
            assert_eq!(result.holds, CheckOutcome::Yes, "{fault}, seed {seed}: {result:?}");
        }
        let requests = run.recording.operations.iter();
        let mut late_requests =
            requests.filter(|request| (5.0..5.4).contains(&request.arrived.as_secs()));
        assert_eq!(
            late_requests.find(|request| !request.is_full()),
            None,
            "{fault}, seed {seed}: no lock is left"
        );
    }
}

fn crash_fault(target: &str) -> Value {
    json!({ "fault": "crash", "target": target })
}

#[test]
fn transactions_stay_atomic_under_every_fault() {
    let scenario = resharding_scenario(&json!({ "mode": "single" }));
    for target in ["router", "a"] {
        assert_consistent(&scenario, &crash_fault(target));
        assert_consistent(&scenario, &json!({ "fault": "pause", "target": target }));
        assert_consistent(&scenario, &json!({ "fault": "cut", "from": [target] }));
    }
}

#[test]
fn shards_may_be_replicated() {
    assert_consistent(&resharding_scenario(&json!({ "mode": "raft" })), &crash_fault("leader:a"));
}

#[test]
fn both_keys_may_be_at_one_shard_and_callers_may_retry() {
    let mut scenario = resharding_scenario(&json!({ "mode": "single" }));
    scenario["nodes"]["router"]["distance"] = json!(6);
    scenario["calls"]["users->router"]["retry"] = json!({ "attempts": 3 });
    scenario["workload"]["users"]["mix"]["requests"] = json!(["look", "audit", "gift"]);
    assert_consistent(&scenario, &crash_fault("router"));
}

#[test]
fn a_non_durable_shard_breaks_atomicity() {
    let mut scenario = resharding_scenario(&json!({ "mode": "single", "durability": "memory" }));
    scenario["nodes"]["a"]["fsync"] = json!("300ms");
    let run = run_with_fault(scenario, &crash_fault("a"), 1);
    assert_eq!(verdict(&run, "both-or-neither").holds, CheckOutcome::No);
}

#[test]
fn unsupported_cross_shard_transactions_are_refused() {
    for (path, value, expected_text) in [
        (
            "nodes.router.pairs",
            json!(["swap"]),
            "pairs: found the unknown request type \"swap\"; expected one of audit, gift, look, post, search",
        ),
        (
            "nodes.router.pairs",
            json!(["search"]),
            "pairs: expected each request type in only one list, found search both here and in `everywhere`",
        ),
        (
            "nodes.router.distance",
            json!(12),
            "distance: expected a key distance from 1 to 11 (less than `keys`), found 12",
        ),
        (
            "nodes.router.keys",
            json!(1),
            "keys: expected at least 2 keys for `cross_shard_transactions`, found 1",
        ),
        (
            "nodes.b.replication",
            json!({ "mode": "quorum" }),
            "shards.1: expected a store that supports compare-and-set, which `cross_shard_transactions` need, found b",
        ),
    ] {
        let mut document = labs::document(resharding_scenario(&json!({ "mode": "single" })));
        document.set(path, value).expect("the path is there");
        let error = runner::plan(&document).expect_err(expected_text).to_string();
        assert!(error.contains(expected_text), "{error}");
    }
}

/// A migration write times out at a slow shard, and executes after its retry and a later transaction.
#[test]
fn a_late_migration_copy_does_not_overwrite_newer_data() {
    let mut scenario = resharding_scenario(&json!({ "mode": "single" }));
    scenario["nodes"]["c"]["write"] = json!("exp(100ms)");
    scenario["workload"]["users"]["rate"] = json!("40/s");
    scenario["workload"]["users"]["mix"]["requests"] = json!(["look", "gift"]);
    for seed in 1..=40 {
        let run = labs::run(&labs::document(scenario.clone()), seed);
        let atomicity = verdict(&run, "both-or-neither");
        assert_eq!(atomicity.holds, CheckOutcome::Yes, "seed {seed}: {atomicity:?}");
    }
}

#[test]
fn a_shard_may_answer_a_repeated_write_from_its_idempotency_keys() {
    for stores_responses in [true, false] {
        let mode = json!({ "mode": "single", "idempotency": { "answers": stores_responses } });
        assert_consistent(&resharding_scenario(&mode), &crash_fault("router"));
    }
}

#[test]
fn idempotency_keys_do_not_mask_a_lost_write() {
    let mut scenario = resharding_scenario(
        &json!({ "mode": "single", "durability": "memory", "idempotency": {} }),
    );
    scenario["nodes"]["a"]["fsync"] = json!("300ms");
    let run = run_with_fault(scenario, &crash_fault("a"), 1);
    let message = &verdict(&run, "linearizable").says;
    assert!(message.starts_with("a: Not linearizable"), "{message}");
}

/// Each client retry makes the service call the router again, and the router responds from its log.
#[test]
fn a_transaction_may_be_repeated_through_a_service() {
    let mut scenario = resharding_scenario(&json!({ "mode": "single" }));
    scenario["nodes"]["app"] = json!({ "kind": "service", "concurrency": 100, "handlers": { "any": [{ "call": "router" }, { "work": "exp(50ms)" }] } });
    scenario["calls"] = json!({ "users->app": { "timeout": "150ms", "retry": { "attempts": 3 } } });
    scenario["workload"]["users"]["to"] = json!("app");
    scenario["workload"]["users"]["mix"]["requests"] = json!(["look", "gift"]);
    let run = labs::run(&labs::document(scenario), 1);
    let linearizability = verdict(&run, "linearizable");
    assert_eq!(linearizability.holds, CheckOutcome::Yes, "{linearizability:?}");
}
