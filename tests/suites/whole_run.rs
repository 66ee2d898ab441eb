//! Tests that metrics and verdicts cover every node and event of a run, and are not distorted by background errors or probes.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_tests::labs;
use serde_json::{Value, json};

fn run_summary(design: &Value, seed: u32) -> Summary {
    labs::run(&labs::document(design.clone()), seed).summary
}

fn service(step: &Value, concurrency: u32) -> Value {
    json!({ "kind": "service", "concurrency": concurrency, "handlers": { "any": [step] } })
}

/// Twenty requests per second to a service that works for 10 ms.
fn service_scenario(faults: &Value) -> Value {
    json!({
        "v": 1, "duration": "40s", "warm_up": "1s", "cool_down": "2s",
        "nodes": { "users": { "kind": "client" }, "api": service(&json!({ "work": "10ms" }), 50) },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "20/s", "arrivals": "constant" } },
        "faults": faults
    })
}

#[test]
fn background_errors_do_not_change_the_recovery_time() {
    let restart = service_scenario(
        &json!([{ "fault": "crash", "at": "4s", "lasts": "1s", "target": "api" }]),
    );
    // The monitor needs its timeout of 5 s to replace a leader that never returns.
    let mut failover =
        service_scenario(&json!([{ "fault": "crash", "at": "4s", "target": "leader:api" }]));
    failover["nodes"]["api"] =
        json!({ "kind": "store", "replication": { "mode": "leader-follower", "timeout": "5s" } });
    failover["calls"] = json!({ "users->api": { "timeout": "500ms" } });
    // After the failover each error also sends a request to the dead replica, which doubles the error rate.
    for (mut design, expected, max_errors) in
        [(restart, 0.0..2.1, "10%"), (failover, 4.0..8.1, "5%")]
    {
        for errors in ["0%", "2%", max_errors] {
            design["global"] = json!({ "errors": errors });
            for seed in 1..=10 {
                let recovery =
                    run_summary(&design, seed).metric("recovery").and_then(|metric| metric.value);
                assert!(
                    recovery.is_some_and(|time| expected.contains(&time)),
                    "{errors}, seed {seed}: {recovery:?}"
                );
            }
        }
    }
}

#[test]
fn probes_and_health_checks_are_not_requests() {
    let mut design = service_scenario(&json!([]));
    design["nodes"]["api"]["readiness"] = json!({ "period": "1s" });
    design["calls"] = json!({ "users->api": { "health_check": { "interval": "100ms" } } });
    let result = run_summary(&design, 1);
    let api = result.nodes.iter().find(|node| node.node == "api").expect("a node");
    assert!((api.throughput - 20.0).abs() < 0.1, "{api:?}");
    assert_eq!(api.time_in_node, Some(0.01));
    assert_eq!(result.verdict("littles-law").map(|verdict| verdict.holds), Some(CheckOutcome::Yes));
}

/// A 5 s pause blocks 100 threads in each caller. Without the pause, a caller needs 20 threads per second of backend work.
#[test]
fn containment_covers_indirect_and_already_saturated_callers() {
    for (threads, work, expected) in [
        (500, "10ms", CheckOutcome::Yes),
        (10, "10ms", CheckOutcome::No),
        (10, "1s", CheckOutcome::Undecided),
    ] {
        let mut design = service_scenario(
            &json!([{ "fault": "pause", "at": "10s", "lasts": "5s", "target": "backend" }]),
        );
        design["nodes"]["api"] = service(&json!({ "call": "middle" }), threads);
        design["nodes"]["middle"] = service(&json!({ "call": "backend" }), 500);
        design["nodes"]["backend"] = service(&json!({ "work": work }), 500);
        design["objectives"] = json!([{ "want": "contained" }]);
        assert_eq!(run_summary(&design, 1).outcome(), expected, "{threads}, {work}");
    }
}

/// The worker publishes its output and crashes before it acknowledges its input.
#[test]
fn a_duplicate_output_in_the_warm_up_violates_exactly_once() {
    let mut design = service_scenario(
        &json!([{ "fault": "crash", "at": "3.02s", "lasts": "1s", "target": "worker" }]),
    );
    design["warm_up"] = json!("20s");
    design["objectives"] = json!([{ "want": "exactly-once" }]);
    let nodes = &mut design["nodes"];
    nodes["api"] = service(&json!({ "publish": "input", "to": "broker" }), 50);
    nodes["broker"] = json!({ "kind": "broker", "topics": { "input": { "to": ["worker"] }, "output": { "to": ["sink"] } } });
    nodes["worker"] = json!({ "kind": "service", "handlers": { "any": [{ "publish": "output", "to": "broker" }, { "work": "30ms" }] } });
    nodes["sink"] = json!({ "kind": "service" });
    assert_eq!(run_summary(&design, 1).outcome(), CheckOutcome::No);
}
