//! Callers spread their load, find only ready processes, and cancel calls that they no longer need.

use serde_json::{Value, json};

use super::{metric, summarise, utilisation};

/// 30 callers in front of 20 servers at 30 % load.
fn two_tier_scenario(call: &Value) -> Value {
    json!({
        "v": 1, "duration": "12s", "warm_up": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "web": { "kind": "service", "replicas": 30, "concurrency": 100, "handlers": { "any": [{ "work": "1ms" }, { "call": "api" }] } },
            "api": { "kind": "service", "replicas": 20, "concurrency": 1, "queue": 10, "handlers": { "any": [{ "work": "exp(20ms)" }] } }
        },
        "calls": { "web->api": call },
        "workload": { "users": { "loop": "open", "to": "web", "rate": "300/s" } }
    })
}

fn assert_not_overloaded(scenario: &Value, max_p99: f64) {
    for seed in 1..=3 {
        let summary = summarise(scenario, seed);
        let measured = (metric(&summary, "availability"), metric(&summary, "p99"));
        assert!(
            measured.0 >= 0.999 && measured.1 <= max_p99,
            "{measured:?}, seed {seed}: {scenario}"
        );
    }
}

#[test]
fn callers_do_not_move_in_lockstep() {
    for policy in
        ["round-robin", "least-outstanding", "nearest", "two-choices", "random", "weighted"]
    {
        assert_not_overloaded(&two_tier_scenario(&json!({ "balance": policy })), 0.2);
    }
}

#[test]
fn connection_pools_do_not_crowd_on_the_first_servers() {
    for min_idle in [0, 2] {
        let pool = json!({ "connections": { "size": 4, "least": min_idle } });
        assert_not_overloaded(&two_tier_scenario(&pool), 0.3);
    }
}

#[test]
fn separate_client_nodes_do_not_move_in_lockstep() {
    let mut scenario = two_tier_scenario(&json!({}));
    scenario["nodes"] = json!({ "api": scenario["nodes"]["api"] });
    (scenario["calls"], scenario["workload"]) = (json!({}), json!({}));
    for number in 0..20 {
        let name = format!("users-{number}");
        scenario["nodes"][&name] = json!({ "kind": "client" });
        scenario["workload"][&name] =
            json!({ "loop": "open", "to": "api", "rate": "5/s", "arrivals": "constant" });
    }
    assert_not_overloaded(&scenario, 0.2);
}

#[test]
fn a_process_registers_once_it_is_ready() {
    let scenario = json!({
        "v": 1, "duration": "30s", "warm_up": "4s",
        "nodes": {
            "users": { "kind": "client" },
            "lb": { "kind": "balancer" },
            "reg": { "kind": "registry", "ttl": "1s" },
            "app": {
                "kind": "service", "replicas": 2, "registers": { "at": "reg", "every": "250ms" },
                "startup": { "takes": "10s", "period": "1s", "failures": 60 }
            }
        },
        "calls": { "lb->app": { "timeout": "1s", "discovery": { "registry": "reg", "refresh": "100ms" } } },
        "workload": { "users": { "loop": "open", "to": "lb", "rate": "100/s" } },
        "faults": [{ "fault": "restart", "at": "2s", "target": "app/1", "boot": "3s" }]
    });
    assert_eq!(metric(&summarise(&scenario, 1), "availability"), 1.0);
    // The process does register eventually: it serves alone once the other process is gone.
    let mut with_peer_crash = scenario;
    with_peer_crash["warm_up"] = json!("22s");
    with_peer_crash["faults"] =
        json!([with_peer_crash["faults"][0], { "fault": "crash", "at": "20s", "target": "app/2" }]);
    assert_eq!(metric(&summarise(&with_peer_crash, 1), "availability"), 1.0);
}

#[test]
fn a_fan_out_cancels_the_calls_that_it_no_longer_needs() {
    for within in [Value::Null, json!("1ms")] {
        let mirror_utilisation = |cancel: bool| {
            let scenario = json!({
                "v": 1, "duration": "20s",
                "nodes": {
                    "users": { "kind": "client" },
                    "front": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "fan_out": "mirror", "calls": 3, "need": 1, "within": within }] } },
                    "mirror": { "kind": "service", "replicas": 10, "concurrency": 1, "handlers": { "any": [{ "work": "exp(10ms)" }] } }
                },
                "calls": { "front->mirror": { "cancel": cancel } },
                "network": { "latency": "0s" },
                "workload": { "users": { "loop": "open", "to": "front", "rate": "200/s" } }
            });
            let summary = summarise(&scenario, 1);
            assert_eq!(metric(&summary, "availability"), 1.0);
            utilisation(&summary, "mirror")
        };
        // Without cancellation, each of the three calls takes 10 ms on average. With it, all stop with the fastest, after a third of that time.
        let without_cancel = mirror_utilisation(false);
        let with_cancel = mirror_utilisation(true);
        assert!((without_cancel - 0.6).abs() < 0.03, "{without_cancel}");
        assert!((with_cancel - 0.2).abs() < 0.03, "{with_cancel}");
    }
}
