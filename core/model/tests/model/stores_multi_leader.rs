//! Multi-leader stores in whole systems: conflicts and convergence.

use netsplit_base::summary::Holds;
use netsplit_base::time::Instant;
use serde_json::{Value, json};

use crate::measured::{holds, value, verdict};
use netsplit_model::replay::Replay;
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// Writes and reads of a few keys, at replicas that are 20 ms apart.
fn store(replication: &Value, faults: &Value) -> Run {
    let mut mode = json!({ "mode": "multi-leader" });
    for (name, value) in replication.as_object().into_iter().flatten() {
        mode[name] = value.clone();
    }
    let value = json!({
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
    runner::run(&Document::from_value(value).unwrap(), 1).unwrap()
}

/// Replicas 1 and 2 cannot talk to the third, and users reach all.
fn partition() -> Value {
    json!([{ "fault": "cut", "at": "5s", "lasts": "5s", "from": ["db/3"], "to": ["db/1", "db/2"] }])
}

#[test]
fn writes_stay_local_and_replicas_converge_after_a_partition() {
    for conflicts in ["last-write-wins", "siblings", "union"] {
        let run = store(&json!({ "conflicts": conflicts }), &partition());
        assert_eq!(value(&run, "availability"), 1.0);
        assert!(value(&run, "p99") < 0.01);
        let converges = verdict(&run, "converges");
        assert_eq!(
            converges.holds,
            Holds::Yes,
            "{conflicts}: {}",
            converges.says
        );
        let caught_up = value(&run, "convergence");
        assert!((0.02..1.3).contains(&caught_up), "{caught_up}");
        assert!(value(&run, "everywhere") > 4.0);
    }
}

#[test]
fn only_last_write_wins_loses_acknowledged_writes() {
    // Without causal delivery, more writes are overwritten by a successor before they meet a concurrent write.
    let lost = |conflicts: &str| {
        let run = store(
            &json!({ "conflicts": conflicts, "causal": true }),
            &partition(),
        );
        let lost = value(&run, "writes_lost");
        assert_eq!(holds(&run, "nothing-lost"), lost == 0.0);
        assert!(value(&run, "conflicts") > 0.2);
        (lost, value(&run, "conflicts_found"))
    };
    let (gone, found) = lost("last-write-wins");
    assert!(gone > 20.0 && found == 0.0, "{gone} {found}");
    assert_eq!(lost("union"), (0.0, 1.0));
    let (gone, found) = lost("siblings");
    assert!(gone == 0.0 && found > 0.99, "{gone} {found}");
}

#[test]
fn a_replica_that_was_down_catches_up() {
    let crash =
        json!([{ "fault": "crash", "at": "5s", "lasts": "5s", "target": "db/3", "scope": "host" }]);
    let run = store(&json!({ "exchange": "200ms" }), &crash);
    assert!(holds(&run, "converges"));
    let caught_up = value(&run, "convergence");
    assert!((0.02..0.5).contains(&caught_up), "{caught_up}");
    let away = store(&json!({ "exchange": "1h" }), &crash);
    let message = &verdict(&away, "converges").says;
    assert!(message.contains("db/3 still lacks the write"), "{message}");
}

#[test]
fn effects_come_before_their_causes_unless_order_is_causal() {
    let early = store(&json!({}), &json!([]));
    let message = &verdict(&early, "causal").says;
    assert!(
        !holds(&early, "causal") && message.contains("before the write of"),
        "{message}"
    );
    for conflicts in ["last-write-wins", "siblings", "union"] {
        let run = store(
            &json!({ "causal": true, "conflicts": conflicts }),
            &partition(),
        );
        assert!(holds(&run, "causal") && holds(&run, "converges"));
    }
}

#[test]
fn a_fast_clock_wins_more_conflicts_unless_clocks_are_hybrid() {
    let ahead = json!([{ "fault": "clock", "at": "0s", "target": "db/3", "offset": "2s" }]);
    let lost = |hybrid: bool| {
        let run = store(&json!({ "hybrid_clock": hybrid }), &ahead);
        value(&run, "writes_lost")
    };
    let (plain, hybrid) = (lost(false), lost(true));
    assert!(plain > 200.0 && hybrid * 3.0 < plain, "{plain} {hybrid}");
}

#[test]
fn a_compare_and_set_is_refused() {
    let value = json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "read": "db" }, { "compare_and_set": "db" }] } },
            "db": { "kind": "store", "replication": { "mode": "multi-leader" } }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } }
    });
    let refused = runner::run(&Document::from_value(value).unwrap(), 1).unwrap_err();
    let message = refused.to_string();
    assert!(
        message.contains("multi-leader stores do not support compare-and-set"),
        "{message}"
    );
}

#[test]
fn merges_undo_updates_unless_they_are_those_of_a_crdt() {
    for (data, conflicts, loses, says) in [
        (
            "counter",
            "last-write-wins",
            true,
            "but its increments add up to",
        ),
        ("counter", "merge", true, "but its increments add up to"),
        ("counter", "crdt", false, "each counter and set reflected"),
        ("set", "last-write-wins", true, "item"),
        ("set", "merge", false, "not added again"),
        ("set", "crdt", false, "each counter and set reflected"),
    ] {
        let run = store(
            &json!({ "data": data, "conflicts": conflicts, "causal": true }),
            &partition(),
        );
        let message = &verdict(&run, "updates-kept").says;
        assert!(message.contains(says), "{data}, {conflicts}: {message}");
        assert_eq!(
            value(&run, "updates_lost") > 0.0,
            loses,
            "{data}, {conflicts}"
        );
        assert!(holds(&run, "converges"));
    }
}

#[test]
fn one_replica_has_nothing_to_merge() {
    let alone = json!([{ "fault": "crash", "at": "0s", "target": "db/2" }]);
    for data in ["counter", "set"] {
        let run = store(&json!({ "data": data, "replicas": 2 }), &alone);
        assert!(holds(&run, "updates-kept"), "{data}");
    }
}

#[test]
fn two_partitioned_replicas_have_no_working_link() {
    let cut = json!([{ "fault": "cut", "at": "5s", "from": ["db/1"], "to": ["db/2"] }]);
    let run = store(&json!({ "replicas": 2 }), &cut);
    let frame = Replay::new(run.plan, run.recording).frame(Instant::from_secs(6.0));
    let routes = run.summary.topology.routes.iter().zip(&frame.routes);
    for (route, state) in routes {
        assert_eq!(
            state.cut,
            f64::from(route.from == route.to),
            "{}",
            route.name
        );
    }
}
