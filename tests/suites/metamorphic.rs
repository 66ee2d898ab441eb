//! Metamorphic properties over random designs: relations between two runs that must hold whatever the exact results are.
//!
//! The default run samples a few designs for each property, and `--full` takes many more.

use netsplit_tests::dice::Dice;
use netsplit_tests::{is_full, labs};
use rayon::prelude::*;
use serde_json::{Value, json};

/// Checks a property on each random design.
fn for_each_design(property: impl Fn(&Value, &mut Dice) + Sync) {
    let design_count: u64 = if is_full() { 400 } else { 24 };
    (0..design_count).into_par_iter().for_each(|seed| {
        let mut rng = Dice::new(seed);
        property(&random_rollout_design(&mut rng), &mut rng);
    });
}

/// A lightly loaded service and its store during a rollout.
///
/// The design has no canary analysis or HTTP probe. Either could stop a bad release sooner than a mediocre one, so the bad release would score better.
fn random_rollout_design(rng: &mut Dice) -> Value {
    let mut app = json!({
        "kind": "service",
        "replicas": rng.between(2, 5),
        "handlers": { "any": [{ "work": "exp(10ms)" }, { "call": "db" }] },
    });
    let rollouts = [
        json!({}),
        json!({ "max_surge": 0, "max_unavailable": 1 }),
        json!({ "strategy": "recreate" }),
        json!({ "strategy": "blue-green" }),
    ];
    let startups = [
        json!({ "takes": "700ms", "period": "300ms", "failures": 9 }),
        json!({ "takes": "700ms", "probe": false }),
    ];
    for (key, value) in [
        ("rollout", rng.pick(&rollouts)),
        ("startup", rng.pick(&startups)),
        ("shutdown", json!({ "delay": rng.pick(&["0s", "200ms", "2s"]) })),
        ("readiness", json!({ "check": "tcp", "period": "400ms" })),
        ("remove_exited", json!(true)),
    ] {
        if rng.chance(0.4) {
            app[key] = value;
        }
    }
    json!({
        "v": 1, "duration": "12s", "warm_up": "0s", "cool_down": "1s",
        "nodes": { "users": { "kind": "client" }, "app": app, "db": { "kind": "store" } },
        "calls": { "users->app": { "timeout": "300ms", "balance": rng.pick(&["random", "round-robin"]) } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "30/s" } },
        "faults": [{ "fault": "rollout", "at": "2s", "target": "app", "boot": format!("{}ms", rng.between(100, 1500)) }],
    })
}

/// Applies `changes`, a map from path to value, runs the design, and returns the metrics named in `ids`.
fn measure_metrics<const N: usize>(design: &Value, changes: &Value, ids: [&str; N]) -> [f64; N] {
    let mut document = labs::document(design.clone());
    for (path, value) in changes.as_object().expect("an object") {
        document.set(path, value.clone()).expect("a valid path");
    }
    let metrics = labs::run(&document, 1).summary.metrics.clone();
    ids.map(|id| {
        let value = metrics.iter().find(|metric| metric.id == id).and_then(|metric| metric.value);
        value.unwrap_or_else(|| panic!("no {id} after {changes} in {design}"))
    })
}

#[test]
fn a_worse_release_never_scores_better() {
    for_each_design(|design, _| {
        for (path, values) in [
            ("faults.0.errors", [json!("0%"), json!("1%"), json!("30%")]),
            ("faults.0.slowdown", [json!(1), json!(1.1), json!(30)]),
        ] {
            let [good, worse, worst] = values
                .map(|value| measure_metrics(design, &json!({ path: value }), ["availability"])[0]);
            assert!(good >= worse && worse > worst, "{path}: {good}, {worse}, {worst} in {design}");
        }
    });
}

/// Changes that are neutral, or too small to matter.
fn negligible_changes(design: &Value) -> Vec<Value> {
    let app = &design["nodes"]["app"];
    let replicas = &app["replicas"];
    let rescale =
        json!({ "fault": "set", "at": "1s", "path": "nodes.app.replicas", "value": replicas });
    let mut changes = vec![
        json!({ "faults.0.errors": "0.0001%" }),
        json!({ "faults.0.slowdown": 1.000_001 }),
        json!({ "faults": [design["faults"][0], rescale] }),
        json!({ "nodes.app.autoscale": { "min": replicas, "max": replicas, "period": "1s" } }),
        json!({ "nodes.app.endpoint_delay": "500.001ms" }),
        json!({ "nodes.app.liveness": { "check": "tcp", "period": "1s", "failures": 1000 } }),
        json!({ "nodes.app.warm_up": { "factor": 1 } }),
        json!({ "nodes.app.out_of_memory": { "requests": 10_000 } }),
    ];
    let max_unavailable = replicas.as_u64().expect("a count") - 1;
    if app["startup"].is_null() {
        changes.push(json!({ "nodes.app.startup": { "takes": "0s" } }));
    }
    if app["shutdown"].is_null() {
        changes.push(json!({ "nodes.app.shutdown": { "grace": "0s" } }));
    }
    if app["shutdown"].is_null() && app["rollout"].is_null() {
        changes.push(
            json!({ "nodes.app.rollout": { "max_surge": 0, "max_unavailable": max_unavailable, "wait_for_exit": true } }),
        );
    }
    changes
}

#[test]
fn a_neutral_or_tiny_change_does_not_switch_the_mechanism() {
    const METRIC_IDS: [&str; 4] = ["availability", "rollout_time", "updated_replicas", "cost"];
    for_each_design(|design, _| {
        let before = measure_metrics(design, &json!({}), METRIC_IDS);
        for changes in negligible_changes(design) {
            let after = measure_metrics(design, &changes, METRIC_IDS);
            let is_close =
                before.iter().zip(after).all(|(left, right)| (left - right).abs() <= 0.01 * left);
            assert!(is_close, "{changes}: {before:?} became {after:?} in {design}");
        }
    });
}

#[test]
fn cost_equals_replicas_times_price() {
    for_each_design(|design, rng| {
        let [app_price, db_price, replicas] =
            [(1, 99), (100, 999), (3, 5)].map(|(low, high)| rng.between(low, high));
        let mode = rng.pick(&["leader-follower", "raft", "multi-leader"]);
        let app_replicas = design["nodes"]["app"]["replicas"].as_f64().expect("a count");
        let expected = app_replicas * f64::from(app_price) + f64::from(replicas * db_price);
        // A rollout without a strategy has no surge, so it adds no cost.
        let changes = json!({
            "nodes.app.price": format!("${app_price}"),
            "nodes.app.rollout": null,
            "nodes.db.price": format!("${db_price}"),
            "nodes.db.replication": { "mode": mode, "replicas": replicas },
            "faults.0.target": rng.pick(&["app", "db"]),
        });
        let [cost] = measure_metrics(design, &changes, ["cost"]);
        assert!(
            (cost - expected).abs() < 1e-6,
            "{changes}: {cost}, expected {expected} in {design}"
        );
    });
}

#[test]
fn an_unlimited_instance_limit_keeps_a_shared_pool_shared() {
    let availability = |bulkhead: Value| {
        let document = labs::document(json!({
            "v": 1, "duration": "20s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "call": "db" }] } },
                "db": { "kind": "database", "replication": { "mode": "leader-follower", "replicas": 2, "timeout": "2s" } },
            },
            "calls": { "app->db": { "dns": { "ttl": "1s" }, "connections": { "size": 4, "wait": "1s" }, "bulkhead": bulkhead } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s" } },
            "faults": [{ "fault": "crash", "scope": "host", "at": "5s", "target": "leader:db" }],
        }));
        let summary = labs::run(&document, 1).summary;
        summary.metric("availability").and_then(|metric| metric.value)
    };
    let with_instance_limit = availability(json!({ "permits": 1000, "instance_permits": [0] }));
    assert_eq!(with_instance_limit, availability(json!({ "permits": 1000 })));
}

/// A service behind a random call policy, with faults on some of its replicas.
fn design_under_faults(rng: &mut Dice) -> Value {
    let mut call_policy = rng.pick(&[
        json!({ "outlier_detection": { "max": "25%" } }),
        json!({ "outlier_detection": { "max": "100%", "panic": "50%" } }),
        json!({ "backups": 1 }),
        json!({ "backups": 2, "health_check": { "interval": "500ms" } }),
        json!({ "health_check": { "interval": "500ms", "panic": "50%" } }),
        json!({ "retry": { "attempts": 3, "host": "untried" } }),
        json!({ "balance": "least-outstanding", "connections": { "per_instance": true } }),
        json!({ "balance": "consistent-hash" }),
        json!({ "hedge": { "after": "20ms" }, "connections": {} }),
    ]);
    call_policy["timeout"] = json!("200ms");
    let fault = rng.pick(&[
        json!({ "fault": "crash" }),
        json!({ "fault": "crash", "scope": "host" }),
        json!({ "fault": "errors", "ratio": "100%" }),
    ]);
    let faults: Vec<_> = (rng.between(2, 4)..=4)
        .map(|replica| {
            let mut replica_fault = fault.clone();
            (replica_fault["at"], replica_fault["target"]) =
                (json!("1s"), json!(format!("app/{replica}")));
            replica_fault
        })
        .collect();
    json!({
        "v": 1, "duration": "8s", "cool_down": "1s",
        "nodes": { "users": { "kind": "client" }, "app": { "kind": "service", "replicas": 4, "handlers": { "any": [{ "work": "5ms" }] } } },
        "calls": { "users->app": call_policy },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "60/s" } },
        "faults": faults,
    })
}

#[test]
fn an_idle_autoscaler_or_rollout_changes_nothing_under_faults() {
    let design_count: u64 = if is_full() { 400 } else { 60 };
    (0..design_count).into_par_iter().for_each(|seed| {
        let design = design_under_faults(&mut Dice::new(seed));
        let mut faults = design["faults"].as_array().expect("a list").clone();
        faults.push(json!({ "fault": "rollout", "at": "1h", "target": "app" }));
        let before = measure_metrics(&design, &json!({}), ["availability"])[0];
        for changes in [
            json!({ "nodes.app.autoscale": { "min": 4, "max": 40, "period": "1h" } }),
            json!({ "nodes.app.rollout": { "max_surge": "100%" }, "faults": faults }),
        ] {
            let after = measure_metrics(&design, &changes, ["availability"])[0];
            assert!(
                (before - after).abs() < 0.01,
                "{changes}: {before} became {after} in {design}"
            );
        }
    });
}

/// Returns replication settings for every store mode, including read modes in which a follower may redirect.
fn store_modes() -> [Value; 9] {
    [
        json!({ "mode": "single" }),
        json!({ "mode": "leader-follower" }),
        json!({ "mode": "leader-follower", "reads": "bounded", "bound": "1ms", "lag": "50ms" }),
        json!({ "mode": "leader-follower", "reads": "any" }),
        json!({ "mode": "multi-leader" }),
        json!({ "mode": "quorum" }),
        json!({ "mode": "raft" }),
        json!({ "mode": "paxos" }),
        json!({ "mode": "multi-paxos" }),
    ]
}

fn store_scenario(replication: &Value) -> Value {
    json!({
        "v": 1, "duration": "23s", "warm_up": "2s", "cool_down": "1s",
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
        "calls": { "users->db": { "timeout": "500ms" } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "100/s" } },
    })
}

#[test]
fn the_error_slider_sets_the_store_error_rate_in_every_mode() {
    store_modes().par_iter().for_each(|mode| {
        let availability = measure_metrics(
            &store_scenario(mode),
            &json!({ "global.errors": "30%" }),
            ["availability"],
        )[0];
        // 2,000 requests have a standard error of 1 %.
        assert!((availability - 0.7).abs() < 0.035, "{availability} with {mode}");
    });
}

#[test]
fn a_crashed_follower_does_not_worsen_a_failing_leader() {
    for scope in ["process", "host"] {
        let design = store_scenario(&json!({ "mode": "leader-follower", "replicas": 2 }));
        let errors = json!({ "fault": "errors", "at": "1s", "target": "db/1", "ratio": "20%" });
        let crash = json!({ "fault": "crash", "at": "1s", "target": "db/2", "scope": scope });
        let [with_follower, without_follower] =
            [json!([errors]), json!([errors, crash])].map(|faults| {
                measure_metrics(&design, &json!({ "faults": faults }), ["availability"])[0]
            });
        assert!(
            (with_follower - without_follower).abs() < 0.001,
            "{scope}: {with_follower}, {without_follower}"
        );
    }
}
