//! Tests of `planner::balancing`.

use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::metric_value;

/// Sends 100 evenly spaced reads per second, over 20 keys, through a load balancer to `node`.
fn balancer_scenario(call: &Value, node: &Value) -> Document {
    let scenario = json!({
        "v": 1, "duration": "22s", "warm_up": "10s", "cool_down": "2s",
        "nodes": { "users": { "kind": "client" }, "lb": { "kind": "balancer" }, "app": node, "db": { "kind": "store" } },
        "calls": { "lb->app": call },
        "workload": { "users": { "loop": "open", "to": "lb", "rate": "100/s", "arrivals": "constant", "mix": { "reads": "100%", "keys": 20 } } }
    });
    Document::from_value(scenario).unwrap()
}

fn three_replica_service() -> Value {
    json!({ "kind": "service", "replicas": 3 })
}

/// The crashed instance has 0.5 of a total weight of 0.5 + 3.5 + 1, so a tenth of the requests fail.
#[test]
fn an_instance_gets_requests_in_proportion_to_its_weight() {
    let call_policy = json!({ "balance": "weighted", "weights": [0.5, 3.5] });
    let mut document = balancer_scenario(&call_policy, &three_replica_service());
    let crash = json!([{ "fault": "crash", "at": "1s", "target": "app/1" }]);
    document.set("faults", crash).unwrap();
    let availability = metric_value(&runner::run(&document, 1).unwrap(), "availability");
    assert!((availability - 0.9).abs() < 0.002, "{availability}");
}

/// Each of the ten caches has room for 8 of the 20 keys. A cache sees all 20 keys under round robin, but only about 2 under hashing.
#[test]
fn consistent_hashing_gives_each_cache_its_own_keys() {
    let caches =
        json!({ "kind": "cache", "store": "db", "replicas": 10, "sharded": false, "capacity": 8 });
    let hit_ratio = |balance: &str| {
        let document = balancer_scenario(&json!({ "balance": balance }), &caches);
        metric_value(&runner::run(&document, 1).unwrap(), "hit_ratio")
    };
    assert!((hit_ratio("round-robin") - 0.4).abs() < 0.05);
    assert!(hit_ratio("consistent-hash") > 0.999);
}

#[test]
fn settings_that_cannot_be_honoured_are_refused_or_reported() {
    let plan = |call| runner::plan(&balancer_scenario(&call, &three_replica_service()));
    for (call, expected_message) in [
        (json!({ "balance": "weighted", "weights": [1, 0] }), "to 1000, found 0"),
        (json!({ "balance": "weighted", "weights": [1, 1, 1, 1] }), "(3), found 4"),
    ] {
        let error = plan(call).err().unwrap().to_string();
        assert!(error.contains(expected_message), "{error}");
    }
    for (key, value) in [("weights", json!([2])), ("balance_factor", json!(1.25))] {
        let notices = plan(json!({ key: value })).unwrap().notices;
        let path = format!("calls.lb->app.{key}");
        assert!(notices.iter().any(|notice| notice.path == path), "{key}");
    }
}
