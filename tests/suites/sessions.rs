//! Tests that a run and its exported history get the same verdicts, and that every store mode counts and checks retries in the same way.

use std::collections::BTreeSet;

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::verdicts::checker::{CheckOptions, check};
use netsplit_checker::verdicts::guarantees::GUARANTEES;
use netsplit_engine::vocabulary::Outcome;
use netsplit_formats::run_export::Format;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::sample::{Sample, property_test};

fn verdict_id(guarantee: &str) -> &str {
    if guarantee == "causal" { "causal-reads" } else { guarantee }
}

/// Combines 8 store modes, 3 paths to the store and 5 workloads.
fn numbered_design(number: usize) -> Value {
    let modes = json!([
        { "mode": "single" },
        { "mode": "quorum", "read": 1, "write": 1 },
        { "mode": "quorum", "read": 1, "write": 1, "sessions": true },
        { "mode": "quorum", "read": 1, "write": 1, "dependencies": true },
        { "mode": "leader-follower", "reads": "any", "lag": "100ms" },
        { "mode": "leader-follower", "reads": "own-writes", "lag": "100ms" },
        { "mode": "multi-leader", "lag": "100ms" },
        { "mode": "raft", "reads": "causal" }
    ]);
    let workloads = json!([
        { "loop": "closed", "users": 4, "think": "20ms" },
        { "loop": "closed", "users": 3, "think": "0s" },
        { "loop": "closed", "users": 12, "think": "exp(100ms)" },
        { "loop": "open", "users": 2, "rate": "80/s" },
        { "loop": "open", "users": 8, "rate": "80/s" }
    ]);
    let entry_node = ["db", "app", "cache"][number % 3];
    let mut design = json!({
        "v": 1, "duration": "3s", "warm_up": "0s", "cool_down": "0s",
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": modes[number % 8] } },
        "calls": { format!("users->{entry_node}"): { "timeout": "150ms", "retry": { "attempts": 2 } } },
        "network": { "latency": "exp(8ms)" },
        "workload": { "users": workloads[number % 5] },
        "faults": [{ "fault": "pause", "at": "2s", "lasts": "400ms", "target": "db/1" }],
        "objectives": GUARANTEES.map(|(_, name)| json!({ "want": verdict_id(name) }))
    });
    design["workload"]["users"]["to"] = json!(entry_node);
    design["workload"]["users"]["mix"] = json!({ "keys": 3, "reads": "60%" });
    match entry_node {
        "app" => design["nodes"][entry_node] = flaky_service(),
        "cache" => design["nodes"][entry_node] = json!({ "kind": "cache", "store": "db" }),
        _ => {}
    }
    design
}

/// Fails a fifth of the writes after the store has applied them.
fn flaky_service() -> Value {
    json!({ "kind": "service", "concurrency": 100, "handlers": {
        "read": [{ "call": "db" }], "write": [{ "call": "db" }, { "fail": { "503": "20%" } }]
    } })
}

fn an_exported_history_gets_every_consistency_verdict_of_its_run(sample: Sample) {
    let compare_verdicts = |number: usize| {
        let run = labs::run(&labs::document(numbered_design(number)), number as u32);
        let format = [Format::Edn, Format::Jsonl][number / 120];
        let history = format.write(&run).expect("a history");
        GUARANTEES.map(|(_, name)| {
            let run_verdict = run.summary.verdict(verdict_id(name)).expect("it is wanted");
            let report =
                check(history.as_bytes(), &CheckOptions::default(), name.parse().ok(), |_| {});
            let history_verdict = report.expect("a valid history").judged.holds();
            assert_eq!(
                run_verdict.holds, history_verdict,
                "design {number}, {name}: {}",
                run_verdict.says
            );
            (name, history_verdict == CheckOutcome::Yes)
        })
    };
    let results: BTreeSet<_> =
        sample.campaign(0..240).into_par_iter().flat_map_iter(compare_verdicts).collect();
    if !sample.is_whole_campaign() {
        return;
    }
    assert_eq!(results.len(), 2 * GUARANTEES.len(), "each passes and fails");
}
property_test!(an_exported_history_gets_every_consistency_verdict_of_its_run);

fn retry_scenario(db: &Value) -> Value {
    json!({
        "v": 1, "duration": "12s",
        "nodes": { "users": { "kind": "client" }, "app": flaky_service(), "db": db },
        "calls": { "users->app": { "timeout": "3s", "retry": { "attempts": 3, "base": "100ms" } } },
        "workload": { "users": { "loop": "closed", "to": "app", "users": 4, "requests": 60, "think": "30ms", "mix": { "reads": "50%", "keys": 2 } } }
    })
}

#[test]
fn every_successful_call_after_the_first_is_a_duplicate_in_every_mode() {
    for mode in
        ["single", "leader-follower", "multi-leader", "quorum", "raft", "paxos", "multi-paxos"]
    {
        let db = json!({ "kind": "store", "replication": { "mode": mode } });
        let run = labs::run(&labs::document(retry_scenario(&db)), 1);
        let calls = run.recording.store_calls.iter();
        let writes =
            calls.filter(|call| call.kind.mutates() && call.outcome == Some(Outcome::Success));
        let requests: BTreeSet<_> = writes.clone().map(|call| call.request).collect();
        let expected = writes.count() - requests.len();
        let duplicates = run.summary.metric("duplicates").and_then(|metric| metric.value);
        assert!(expected > 10, "{mode}");
        assert_eq!(duplicates, Some(expected as f64), "{mode}");
    }
}

#[test]
fn a_replay_is_not_a_write_in_any_mode_or_behind_a_router() {
    let modes = ["single", "leader-follower", "raft", "multi-paxos"];
    let databases = modes.map(
        |mode| json!({ "kind": "database", "idempotency": {}, "replication": { "mode": mode } }),
    );
    let store = json!({ "kind": "store", "replication": { "mode": "single", "idempotency": {} } });
    for db in databases.iter().chain([&store]) {
        let mut sharded = retry_scenario(&json!({ "kind": "router", "shards": ["a", "b"] }));
        for shard in ["a", "b"] {
            sharded["nodes"][shard] = db.clone();
        }
        for mut design in [retry_scenario(db), sharded] {
            let slos =
                ["linearizable", "stale_reads <= 0%", "duplicates <= 0", "amplification >= 1.03"];
            design["objectives"] = json!(slos.map(|want| json!({ "want": want })));
            let violations = labs::broken(&labs::run(&labs::document(design.clone()), 1));
            assert!(violations.is_empty(), "{design}: {violations:?}");
        }
    }
}
