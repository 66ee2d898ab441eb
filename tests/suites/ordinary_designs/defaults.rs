//! Tests the defaults that depend on the rest of a design against arithmetic.

use netsplit_base::summary::Summary;
use serde_json::{Value, json};

use super::{metric, summarise};

/// Evenly spaced requests to `app`, which are measured for 19 s.
fn design(rate: u32, mut nodes: Value) -> Value {
    nodes["users"] = json!({ "kind": "client" });
    json!({
        "v": 1, "duration": "20s", "nodes": nodes,
        "workload": { "users": { "loop": "open", "to": "app", "rate": format!("{rate}/s"), "arrivals": "constant" } }
    })
}

fn service(steps: &Value) -> Value {
    json!({ "kind": "service", "handlers": { "any": steps } })
}

#[track_caller]
fn assert_near(scenario: &Value, id: &str, expected: f64, tolerance: f64) {
    let value = metric(&summarise(scenario, 1), id);
    assert!((value - expected).abs() <= tolerance, "{id} is {value}, not {expected}: {scenario}");
}

#[test]
fn an_asynchronous_failover_loses_20_ms_of_writes() {
    for kind in ["store", "database"] {
        // 500 writes a second for 20 ms, and at most one more that is on its way.
        for (key, value, lost) in
            [("acknowledge", "async", 10.0), ("lag", "0s", 0.0), ("acknowledge", "sync", 0.0)]
        {
            let replication = json!({ "mode": "leader-follower", "replicas": 2, key: value });
            let mut scenario =
                design(500, json!({ "app": { "kind": kind, "replication": replication } }));
            scenario["duration"] = json!("6s");
            scenario["workload"]["users"]["mix"] = json!({ "reads": "0%", "keys": 1_000_000 });
            scenario["faults"] = json!([{ "fault": "crash", "target": "leader:app", "at": "1s" }]);
            assert_near(&scenario, "writes_lost", lost, 1.0);
        }
    }
}

#[test]
fn a_synchronous_write_does_not_wait_for_the_default_lag() {
    let replication = json!({ "mode": "leader-follower", "acknowledge": "sync" });
    let mut scenario =
        design(20, json!({ "app": { "kind": "store", "replication": replication } }));
    scenario["workload"]["users"]["mix"] = json!({ "reads": "0%" });
    assert!(metric(&summarise(&scenario, 1), "p50") < 0.01);
}

#[test]
fn a_third_party_has_only_the_thread_limit_that_is_written() {
    let mut scenario = design(100, json!({ "app": service(&json!([{ "wait": "500ms" }])) }));
    scenario["nodes"]["app"]["external"] = json!(true);
    assert_near(&scenario, "p99", 0.501, 0.001);
    // Ten threads serve 20 requests a second, and the others are shed.
    scenario["nodes"]["app"]["threads"] = json!(10);
    scenario["nodes"]["app"]["queue"] = json!(5);
    assert_near(&scenario, "availability", 0.2, 0.01);
}

#[test]
fn a_cluster_is_measured_from_its_first_leader() {
    for mode in ["raft", "multi-paxos"] {
        let replication = json!({ "mode": mode, "election_timeout": "2s" });
        let mut scenario =
            design(50, json!({ "app": { "kind": "store", "replication": replication } }));
        let summary = summarise(&scenario, 1);
        let elected_at = metric(&summary, "first_leader");
        assert!(elected_at > 0.0 && (summary.window.0 - elected_at).abs() < 1e-9, "{mode}");
        assert_near(&scenario, "availability", 1.0, 0.0);
        assert_near(&scenario, "leaderless", 0.0, 0.0);
        scenario["warm_up"] = json!("0s");
        assert_near(&scenario, "leaderless", elected_at, 1e-9);
    }
}

#[test]
fn an_outage_before_the_first_leader_is_measured() {
    let store = json!({ "kind": "store", "replication": { "mode": "raft" } });
    let mut scenario = design(50, json!({ "app": store }));
    scenario["faults"] =
        json!([{ "fault": "crash", "target": "app", "at": "0s", "duration": "9s" }]);
    // The election after the restart takes up to 300 ms more.
    assert_near(&scenario, "availability", 1.0 - 9.2 / 19.0, 0.02);
    scenario["faults"] = json!([{ "fault": "crash", "target": "app", "at": "0s" }]);
    assert_near(&scenario, "availability", 0.0, 0.0);
}

#[test]
fn nodes_without_a_zone_are_in_the_only_named_region() {
    let nodes = json!({
        "app": service(&json!([{ "call": "db" }])),
        "db": { "kind": "store", "zones": ["eu/a"], "read": "1ms" }
    });
    let mut scenario = design(20, nodes);
    // Two round trips of 1 ms, and the read.
    assert_near(&scenario, "p50", 0.003, 1e-4);
    // With `home` named too, the round trip to the store takes 80 ms.
    scenario["nodes"]["users"]["zone"] = json!("home/a");
    assert_near(&scenario, "p50", 0.082, 1e-4);
}

#[test]
fn a_queue_keeps_the_threads_of_its_consumers_busy() {
    let nodes = json!({
        "app": service(&json!([{ "publish": "jobs", "to": "mq" }])),
        "mq": { "kind": "broker", "topics": { "jobs": { "to": ["worker"], "delivery": "queue" } } },
        "worker": { "kind": "service", "replicas": 2, "threads": 10, "queue": 10, "handlers": { "any": [{ "work": "500ms" }] } }
    });
    let mut scenario = design(50, nodes);
    // 20 threads finish 40 jobs a second, so 10 a second are left for 19 s, beside the 20 in flight.
    assert_near(&scenario, "backlog", 10.0 * 19.0 + 20.0, 15.0);
    scenario["nodes"]["mq"]["topics"]["jobs"]["partitions"] = json!(5);
    assert_near(&scenario, "backlog", 40.0 * 19.0 + 5.0, 45.0);
}

#[test]
fn a_request_of_unstated_operation_to_an_orchestrator_is_a_write() {
    // Every saga fails, and every read succeeds.
    let mut scenario = design(
        20,
        json!({
            "app": { "kind": "balancer", "to": { "api": 1 } },
            "api": { "kind": "service", "handlers": { "browse": [], "any": [{ "call": "saga" }] } },
            "saga": { "kind": "orchestrator", "steps": [{ "call": "ship" }] },
            "ship": service(&json!([{ "fail": { "400": "100%" } }]))
        }),
    );
    scenario["requests"] = json!({ "buy": {}, "browse": {}, "status": { "operation": "read" } });
    for (mix, availability) in [
        (json!({}), 0.0),
        (json!({ "reads": "100%" }), 1.0),
        (json!({ "requests": ["buy"] }), 0.0),
        (json!({ "requests": ["browse", "status"] }), 1.0),
    ] {
        scenario["workload"]["users"]["mix"] = mix;
        assert_near(&scenario, "availability", availability, 0.0);
    }
}

fn attempts(summary: &Summary, call: &str) -> f64 {
    let route = summary.routes.iter().find(|route| route.route == call);
    route.expect("the design has this call").attempts as f64
}

#[test]
fn a_balancer_shares_a_dead_pool_among_the_others_by_weight() {
    let weights = json!({ "blue": 60, "green": 30, "red": 10, "spare": 0 });
    let mut scenario = design(200, json!({ "app": { "kind": "balancer", "to": weights } }));
    for pool in ["blue", "green", "red", "spare"] {
        scenario["nodes"][pool] = json!({ "kind": "service" });
        scenario["calls"][format!("app->{pool}")] =
            json!({ "health_check": { "interval": "100ms", "fall": 2 } });
    }
    scenario["warm_up"] = json!("1s");
    scenario["faults"] = json!([{ "fault": "crash", "target": "blue", "at": "0s" }]);
    assert_near(&scenario, "availability", 1.0, 0.0);
    let summary = summarise(&scenario, 1);
    let [green, red, spare] =
        ["green", "red", "spare"].map(|pool| attempts(&summary, &format!("app->{pool}")));
    assert!((green / (green + red) - 0.75).abs() < 0.03 && spare < 1.0, "{green} {red} {spare}");
}
