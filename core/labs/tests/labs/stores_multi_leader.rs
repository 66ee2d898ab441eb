//! End-to-end multi-leader tests: conflicts and convergence.

use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict, verdict_passed};

/// Runs reads and writes of a few keys against replicas that are 20 ms apart.
fn run_store(replication: &Value, faults: &Value) -> Run {
    let mut mode = json!({ "mode": "multi-leader", "lag": "0s" });
    for (name, value) in replication.as_object().into_iter().flatten() {
        mode[name] = value.clone();
    }
    let scenario_json = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "3s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": mode }
        },
        "calls": { "users->db": { "timeout": "500ms", "retry": { "attempts": 3 } } },
        "network": {
            "latency": "1ms",
            "links": { "db->db": { "latency": "exp(20ms)", "transport": "datagram" } }
        },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "100/s", "mix": { "reads": "50%", "keys": 10 } } },
        "faults": faults,
        "objectives": [{ "want": "causal" }]
    });
    runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap()
}

/// Partitions replica 3 from replicas 1 and 2. Users can still reach every replica.
fn partition() -> Value {
    json!([{ "fault": "cut", "at": "5s", "lasts": "5s", "from": ["db/3"], "to": ["db/1", "db/2"] }])
}

#[test]
fn writes_stay_local_and_replicas_converge_after_a_partition() {
    for conflicts in ["last-write-wins", "siblings", "union"] {
        let run = run_store(&json!({ "conflicts": conflicts }), &partition());
        assert_eq!(metric_value(&run, "availability"), 1.0);
        assert!(metric_value(&run, "p99") < 0.01);
        let convergence = verdict(&run, "converges");
        assert_eq!(convergence.holds, CheckOutcome::Yes, "{conflicts}: {}", convergence.says);
        let catch_up_time = metric_value(&run, "convergence");
        assert!((0.02..1.3).contains(&catch_up_time), "{catch_up_time}");
        assert!(metric_value(&run, "everywhere") > 4.0);
    }
}

#[test]
fn only_last_write_wins_loses_acknowledged_writes() {
    // Without causal delivery, more writes are overwritten by a successor before they meet a concurrent write.
    let measure_losses = |conflicts: &str| {
        let run = run_store(&json!({ "conflicts": conflicts, "causal": true }), &partition());
        let lost_count = metric_value(&run, "writes_lost");
        assert_eq!(verdict_passed(&run, "nothing-lost"), lost_count == 0.0);
        assert!(metric_value(&run, "conflicts") > 0.2);
        (lost_count, metric_value(&run, "conflicts_found"))
    };
    let (lost_writes, detected_ratio) = measure_losses("last-write-wins");
    assert!(lost_writes > 20.0 && detected_ratio == 0.0, "{lost_writes} {detected_ratio}");
    assert_eq!(measure_losses("union"), (0.0, 1.0));
    let (lost_writes, detected_ratio) = measure_losses("siblings");
    assert!(lost_writes == 0.0 && detected_ratio > 0.99, "{lost_writes} {detected_ratio}");
}

#[test]
fn a_replica_that_was_down_catches_up() {
    let crash =
        json!([{ "fault": "crash", "at": "5s", "lasts": "5s", "target": "db/3", "scope": "host" }]);
    let run = run_store(&json!({ "exchange": "200ms" }), &crash);
    assert!(verdict_passed(&run, "converges"));
    let catch_up_time = metric_value(&run, "convergence");
    assert!((0.02..0.5).contains(&catch_up_time), "{catch_up_time}");
    let without_anti_entropy = run_store(&json!({ "exchange": "1h" }), &crash);
    let message = &verdict(&without_anti_entropy, "converges").says;
    assert!(message.contains("db/3 still lacks the write"), "{message}");
}

#[test]
fn effects_come_before_their_causes_unless_order_is_causal() {
    let unordered_run = run_store(&json!({}), &json!([]));
    let message = &verdict(&unordered_run, "causal").says;
    assert!(
        !verdict_passed(&unordered_run, "causal") && message.contains("before the write of"),
        "{message}"
    );
    for conflicts in ["last-write-wins", "siblings", "union"] {
        let run = run_store(&json!({ "causal": true, "conflicts": conflicts }), &partition());
        assert!(verdict_passed(&run, "causal") && verdict_passed(&run, "converges"));
    }
}

#[test]
fn a_fast_clock_wins_more_conflicts_unless_clocks_are_hybrid() {
    let fast_clock = json!([{ "fault": "clock", "at": "0s", "target": "db/3", "offset": "2s" }]);
    let lost_writes = |hybrid: bool| {
        let run = run_store(&json!({ "hybrid_clock": hybrid }), &fast_clock);
        metric_value(&run, "writes_lost")
    };
    let wall_clock_losses = lost_writes(false);
    let hybrid_losses = lost_writes(true);
    assert!(
        wall_clock_losses > 200.0 && hybrid_losses * 3.0 < wall_clock_losses,
        "{wall_clock_losses} {hybrid_losses}"
    );
}

#[test]
fn a_compare_and_set_is_refused() {
    let scenario_json = json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "read": "db" }, { "compare_and_set": "db" }] } },
            "db": { "kind": "store", "replication": { "mode": "multi-leader" } }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } }
    });
    let error = runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap_err();
    let message = error.to_string();
    assert!(message.contains("multi-leader stores do not support compare-and-set"), "{message}");
}

#[test]
fn only_crdt_merges_preserve_every_update() {
    for (data, conflicts, loses_updates, expected_message) in [
        ("counter", "last-write-wins", true, "but its increments add up to"),
        ("counter", "merge", true, "but its increments add up to"),
        ("counter", "crdt", false, "each counter and set reflected"),
        ("set", "last-write-wins", true, "item"),
        ("set", "merge", false, "not added again"),
        ("set", "crdt", false, "each counter and set reflected"),
    ] {
        let run = run_store(
            &json!({ "data": data, "conflicts": conflicts, "causal": true }),
            &partition(),
        );
        let message = &verdict(&run, "updates-kept").says;
        assert!(message.contains(expected_message), "{data}, {conflicts}: {message}");
        assert_eq!(metric_value(&run, "updates_lost") > 0.0, loses_updates, "{data}, {conflicts}");
        assert!(verdict_passed(&run, "converges"));
    }
}

#[test]
fn one_replica_has_nothing_to_merge() {
    let peer_crash = json!([{ "fault": "crash", "at": "0s", "target": "db/2" }]);
    for data in ["counter", "set"] {
        let run = run_store(&json!({ "data": data, "replicas": 2 }), &peer_crash);
        assert!(verdict_passed(&run, "updates-kept"), "{data}");
    }
}

#[test]
fn two_partitioned_replicas_have_no_working_link() {
    let faults = json!([{ "fault": "cut", "at": "5s", "from": ["db/1"], "to": ["db/2"] }]);
    let run = run_store(&json!({ "replicas": 2 }), &faults);
    let frame = Replay::new(run.plan, run.recording).frame(Instant::from_secs(6.0));
    let routes = run.summary.topology.routes.iter().zip(&frame.routes);
    for (route, state) in routes {
        assert_eq!(state.cut, f64::from(route.from == route.to), "{}", route.name);
    }
}
