//! Tests that cache staleness is the same for every kind of backend.

use serde_json::{Value, json};

use super::{metric, summarise};

const BACKENDS: [&str; 5] = ["store", "database", "service", "service and database", "event-store"];

/// The nodes of a backend, with the steps that read and write it.
fn backend_nodes_and_steps(name: &str) -> (Value, Value, Value) {
    let database = json!({
        "kind": "database", "rows": 1000, "values": { "n": 0 }, "concurrency": 1000,
        "transactions": { "get": [{ "read": ["n"] }, { "work": "5ms" }], "put": [{ "write": { "n": "n + 1" } }] }
    });
    let [get, put] = ["get", "put"].map(|name| json!({ "transaction": name, "at": "db" }));
    let call = |callee: &str| json!({ "call": callee });
    match name {
        "database" => (json!({ "db": database }), get, put),
        "service and database" => {
            let service =
                json!({ "kind": "service", "handlers": { "read": [get], "write": [put] } });
            (json!({ "db": database, "data": service }), call("data"), call("data"))
        }
        kind => (json!({ "db": { "kind": kind } }), call("db"), call("db")),
    }
}

fn cached_scenario(name: &str, on_write: &str, cache: Value) -> Value {
    let (mut nodes, read, write) = backend_nodes_and_steps(name);
    let step = |load| json!([{ "cached": "cache", "load": [load], "on_write": on_write }]);
    nodes["users"] = json!({ "kind": "client" });
    nodes["cache"] = cache;
    nodes["app"] = json!({ "kind": "service", "concurrency": 1000, "handlers": { "read": step(read), "write": step(write) } });
    json!({
        "v": 1, "duration": "20s", "warm_up": "2s", "nodes": nodes,
        "workload": { "users": { "loop": "open", "to": "app", "rate": "200/s", "mix": { "reads": "90%", "keys": 50 } } }
    })
}

fn measure_staleness(scenario: &Value) -> f64 {
    metric(&summarise(scenario, 1), "stale_answers")
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invalidation_and_updates_keep_a_cache_fresh() {
    for name in BACKENDS {
        for (on_write, coalesce) in [("invalidate", false), ("invalidate", true), ("update", false)]
        {
            let stale_ratio = measure_staleness(&cached_scenario(
                name,
                on_write,
                json!({ "kind": "cache", "coalesce": coalesce }),
            ));
            assert!(stale_ratio <= 0.03, "{name}, {on_write}: {stale_ratio}");
        }
    }
}

#[test]
fn a_ttl_alone_is_equally_stale_for_every_backend() {
    let staleness = |name| {
        measure_staleness(&cached_scenario(
            name,
            "nothing",
            json!({ "kind": "cache", "ttl": "2s" }),
        ))
    };
    let expected = staleness("store");
    assert!(expected > 0.15, "{expected}");
    for name in BACKENDS {
        let stale_ratio = staleness(name);
        assert!(
            (stale_ratio - expected).abs() < 0.02,
            "{name}: {stale_ratio}, a store: {expected}"
        );
    }
}

#[test]
fn a_slow_load_from_a_database_may_overwrite_an_invalidation() {
    let staleness = |isolation: &str| {
        let mut scenario = cached_scenario("database", "invalidate", json!({ "kind": "cache" }));
        scenario["nodes"]["db"]["transactions"]["get"][1]["work"] = json!("300ms");
        scenario["nodes"]["db"]["isolation"] = json!(isolation);
        measure_staleness(&scenario)
    };
    let stale_ratio = staleness("read-committed");
    assert!(stale_ratio > 0.03, "{stale_ratio}");
    assert_eq!(staleness("serializable"), 0.0, "the write waits for the read lock");
}

#[test]
fn writes_to_another_backend_make_no_response_stale() {
    let mut scenario = cached_scenario("store", "invalidate", json!({ "kind": "cache" }));
    scenario["nodes"]["audit"] = json!({ "kind": "store" });
    scenario["nodes"]["app"]["handlers"]["write"] = json!([{ "call": "audit" }]);
    assert_eq!(measure_staleness(&scenario), 0.0);
}
