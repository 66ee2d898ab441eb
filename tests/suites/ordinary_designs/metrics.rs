//! Tests that utilisation counts busy threads, and that dead letters count the events that the broker stopped redelivering.

use serde_json::{Value, json};

use super::{metric, summarise, utilisation};

fn queue_scenario(work: &str) -> Value {
    let topic = json!({ "to": ["worker"], "delivery": "queue", "parallel": 1000, "pause": "1ms", "deliveries": 5 });
    json!({
        "v": 1, "duration": "80s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "handlers": { "any": [{ "publish": "jobs", "to": "broker" }] } },
            "broker": { "kind": "broker", "topics": { "jobs": topic } },
            "worker": { "kind": "service", "replicas": 3, "concurrency": 200, "handlers": { "any": [{ "work": work }] } }
        },
        "calls": { "broker->worker": { "timeout": "5s" } },
        "workload": { "users": { "loop": "closed", "to": "api", "users": 1, "requests": 40, "think": "1s", "mix": { "reads": "0%" } } }
    })
}

#[test]
fn an_event_that_is_never_acknowledged_in_time_is_a_dead_letter() {
    let dead_letters = |work| metric(&summarise(&queue_scenario(work), 1), "dead_letters");
    assert_eq!((dead_letters("8s"), dead_letters("4s")), (40.0, 0.0));
}

#[test]
fn readers_that_wait_for_a_coalesced_load_hold_no_thread() {
    let scenario = json!({
        "v": 1, "duration": "20s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "cached": "cache", "load": [{ "work": "900ms" }] }] } },
            "cache": { "kind": "cache", "concurrency": 1, "work": "1ms", "ttl": "100ms", "coalesce": true }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s", "mix": { "reads": "100%", "keys": 1 } } }
    });
    let cache_utilisation = utilisation(&summarise(&scenario, 1), "cache");
    assert!(
        (cache_utilisation - 0.1).abs() < 0.01,
        "100 lookups of 1 ms a second: {cache_utilisation}"
    );
}

#[test]
fn lock_waiters_hold_no_thread() {
    let scenario = json!({
        "v": 1, "duration": "20s",
        "nodes": {
            "jobs": { "kind": "client" },
            "keeper": { "kind": "locks", "concurrency": 1, "work": "1ms" },
            "worker": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "locked": "keeper", "do": [{ "work": "150ms" }] }] } }
        },
        "workload": { "jobs": { "loop": "open", "to": "worker", "rate": "40/s", "mix": { "keys": 2 } } }
    });
    let lock_utilisation = utilisation(&summarise(&scenario, 1), "keeper");
    assert!(
        (lock_utilisation - 0.053).abs() < 0.006,
        "40 locks and 13 unlocks of 1 ms a second: {lock_utilisation}"
    );
}

#[test]
fn utilisation_follows_a_concurrency_limit_that_changes() {
    let scenario = json!({
        "v": 1, "duration": "20s", "warm_up": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 2, "queue": 0, "handlers": { "any": [{ "work": "100ms" }] } }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s", "arrivals": "constant" } },
        "faults": [{ "fault": "set", "at": "5s", "path": "nodes.app.concurrency", "value": 40 }]
    });
    let app_utilisation = utilisation(&summarise(&scenario, 1), "app");
    assert!((app_utilisation - 0.25).abs() < 0.01, "10 of 40 slots: {app_utilisation}");
}
