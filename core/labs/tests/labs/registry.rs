//! End-to-end service discovery tests: a dead instance receives calls until every cached list has dropped it.

use netsplit_scenario::runner::{plan, run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::metric_value;

/// Three instances with a 1 s heartbeat and a 5 s TTL, whose callers refresh their lists every 2 s.
fn registry_scenario(changes: &[(&str, Value)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "40s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 3, "registers": { "at": "registry", "every": "1s" } },
            "registry": { "kind": "registry", "ttl": "5s" }
        },
        "calls": { "users->app": { "timeout": "100ms", "discovery": { "registry": "registry", "refresh": "2s" } } },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s", "arrivals": "constant" } }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

fn host_crash(target: &str, duration: &str) -> Value {
    json!({ "fault": "crash", "at": "10s", "lasts": duration, "target": target, "scope": "host" })
}

#[test]
fn a_crashed_instance_receives_calls_until_every_list_drops_it() {
    let run =
        run(&registry_scenario(&[("faults", json!([host_crash("app/2", "30s")]))]), 1).unwrap();
    let delisting_time = metric_value(&run, "delisted");
    let propagation_time = metric_value(&run, "forgotten");
    assert!((4.0..5.01).contains(&delisting_time), "{delisting_time}");
    assert!(
        (delisting_time - 0.05..delisting_time + 2.1).contains(&propagation_time),
        "{propagation_time}"
    );
    // A third of the requests go to the crashed instance and fail, as do the few that it was serving.
    let misdirected_calls = metric_value(&run, "misdirected");
    assert!(
        (misdirected_calls - propagation_time * 100.0 / 3.0).abs() < 2.0,
        "{misdirected_calls}"
    );
    let failed_requests = (1.0 - metric_value(&run, "availability")) * 4000.0;
    assert!(
        (0.0..10.0).contains(&(failed_requests - misdirected_calls)),
        "{failed_requests} {misdirected_calls}"
    );
    assert_eq!(metric_value(&run, "wrongly_delisted"), 0.0);
}

#[test]
fn a_restarted_instance_receives_calls_again() {
    let run =
        run(&registry_scenario(&[("faults", json!([host_crash("app/2", "15s")]))]), 1).unwrap();
    let mut processes = run.plan.shape.topology.processes.iter();
    let process = processes.position(|process| process.name == "app/2").unwrap();
    let is_busy_between = |from: f64, to: f64| {
        let bin_index = |at: f64| (at / run.recording.bin.as_secs()) as usize;
        let bins = &run.recording.processes[process].bins[bin_index(from)..bin_index(to)];
        bins.iter().any(|bin| bin.busy_area > 0)
    };
    assert!(
        is_busy_between(0.0, 10.0) && !is_busy_between(11.0, 25.0) && is_busy_between(27.1, 40.0)
    );
    assert!(metric_value(&run, "forgotten") < 7.1);
}

#[test]
fn callers_keep_cached_lists_while_the_registry_is_down() {
    let registry_crash = host_crash("registry", "30s");
    let registry_down = run(&registry_scenario(&[("faults", json!([registry_crash]))]), 1).unwrap();
    assert_eq!(metric_value(&registry_down, "availability"), 1.0);
    assert_eq!(metric_value(&registry_down, "wrongly_delisted"), 0.0);
    let both_crashes = json!([registry_crash, host_crash("app/2", "30s")]);
    let both_down = run(&registry_scenario(&[("faults", both_crashes)]), 1).unwrap();
    assert!((metric_value(&both_down, "forgotten") - 30.0).abs() < 0.1);
}

/// The registry restarts before any TTL expires, so no instance is dropped.
#[test]
fn a_list_survives_a_crash_of_its_registry() {
    let mut registry_crash = host_crash("registry", "2s");
    registry_crash["at"] = json!("20s");
    let faults = json!([host_crash("app/2", "30s"), registry_crash]);
    let run = run(&registry_scenario(&[("faults", faults)]), 1).unwrap();
    assert!(metric_value(&run, "forgotten") < 7.1);
    assert_eq!(metric_value(&run, "wrongly_delisted"), 0.0);
}

#[test]
fn a_short_ttl_drops_healthy_instances() {
    let run = run(&registry_scenario(&[("nodes.registry.ttl", json!("500ms"))]), 1).unwrap();
    assert!(metric_value(&run, "wrongly_delisted") > 90.0);
}

#[test]
fn registry_settings_can_change_during_a_run() {
    let ttl_change =
        json!({ "fault": "set", "at": "5s", "path": "nodes.registry.ttl", "value": "15s" });
    let faults = json!([ttl_change, host_crash("app/2", "30s")]);
    let run = run(&registry_scenario(&[("faults", faults)]), 1).unwrap();
    let delisting_time = metric_value(&run, "delisted");
    assert!((14.0..15.01).contains(&delisting_time), "{delisting_time}");
}

#[test]
fn a_registry_of_the_wrong_node_kind_is_rejected() {
    let cases = [
        (
            "nodes.app.registers.at",
            json!("users"),
            "nodes.app.registers.at: expected a registry or a broker with a consumer group, found \"users\"",
        ),
        (
            "calls.users->app.discovery.registry",
            json!("app"),
            "expected the service registry that app registers with",
        ),
        ("workload.users.to", json!("registry"), "a registry only serves discovery lookups"),
    ];
    for (path, value, expected) in cases {
        let issues = plan(&registry_scenario(&[(path, value)])).unwrap_err().to_string();
        assert!(issues.contains(expected), "{path}: {issues}");
    }
}
