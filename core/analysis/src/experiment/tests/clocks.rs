//! Clocks and deadlines: timers follow their host's clock, and a propagated deadline cancels work.

use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::experiment::*;

/// The time in seconds at which three Raft replicas elect their first leader, with `fault` on all clocks.
fn first_election_time(fault: &Value) -> f64 {
    let scenario_json = json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 3 } }
        },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "1/s" } },
        "faults": [fault]
    });
    let run = run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    let mut observations = run.recording.observations.iter();
    let is_election_win = |observed: &Observed| {
        matches!(observed, Observed::Became { role: ReplicaRole::Leader, .. })
    };
    let first_win = observations.find(|observation| is_election_win(&observation.what));
    first_win.map_or(f64::INFINITY, |observation| observation.at.as_secs())
}

fn clock_fault(at: &str, rate: f64) -> Value {
    json!({ "fault": "clock", "at": at, "target": "db", "rate": rate })
}

#[test]
fn running_timers_follow_a_clock_rate_change() {
    let normal_time = first_election_time(&clock_fault("5s", 0.1));
    // Elections begin after 150 to 300 ms of local time. The clock rate affects neither messages nor disks.
    assert!((0.15..0.4).contains(&normal_time), "{normal_time}");
    let slow_clock_time = first_election_time(&clock_fault("0s", 0.1));
    assert!((1.5..3.1).contains(&slow_clock_time), "{slow_clock_time}");
    let fast_clock_time = first_election_time(&clock_fault("0s", 10.0));
    assert!((0.015..0.1).contains(&fast_clock_time), "{fast_clock_time}");
    // The clock slows about halfway through the election timeout, so the remainder takes ten times as long.
    let late_slowdown_time = first_election_time(&clock_fault("100ms", 0.1));
    assert!((0.6..slow_clock_time).contains(&late_slowdown_time), "{late_slowdown_time}");
}

/// The mean time in seconds that a request spends in the service. Each request needs 500 ms of work, and its caller times out after 100 ms.
fn mean_service_time(propagate: bool) -> f64 {
    let scenario_json = json!({
        "v": 1, "duration": "20s", "cool_down": "0s", "network": { "latency": "0s" },
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "500ms" }] } }
        },
        "calls": { "users->app": { "timeout": "100ms", "propagate": propagate } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s", "arrivals": "constant" } }
    });
    let run = run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    let app = run.summary.nodes.iter().find(|node| node.node == "app");
    app.and_then(|node| node.time_in_node).unwrap()
}

#[test]
fn a_propagated_deadline_cancels_work() {
    assert!((0.499..0.501).contains(&mean_service_time(false)));
    assert!((0.099..0.101).contains(&mean_service_time(true)), "{}", mean_service_time(true));
}
