//! End-to-end tests of the memory limit.

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_engine::plan::RunLimits;
use netsplit_engine::recording::Budget;
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_scenario::scenario::Document;

use serde_json::json;

fn simulation(scenario: serde_json::Value) -> Simulation {
    let document = Document::from_value(scenario).unwrap();
    let plan = netsplit_scenario::runner::plan(&document).unwrap();
    Simulation::new(Arc::new(plan), Seed(1))
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_unbounded_backlog_ends_the_run_at_the_memory_limit() {
    let overload_scenario = |handler: serde_json::Value| {
        json!({
            "v": 1,
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "concurrency": 1, "handlers": { "any": [handler] } },
                "db": { "kind": "store", "concurrency": 1 },
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1000000/s" } },
        })
    };
    let fan_out_targets = vec!["db"; 1000];
    for step in [json!({ "work": "1h" }), json!({ "parallel": fan_out_targets })] {
        let mut run = simulation(overload_scenario(step));
        while run.advance(1000) == Progress::Running {
            assert!(run.memory() < RunLimits::default().memory.0 * 2, "{} bytes", run.memory());
        }
        assert_eq!(run.finish().truncated, Some(Budget::Memory));
    }
}

/// All packets between the store's processes are lost, and the processes then crash one by one.
#[test]
fn crashed_processes_retain_no_memory() {
    let crash = |process: u32| json!({ "fault": "crash", "at": format!("{}s", 2 + process), "target": format!("db/{process}") });
    let mut run = simulation(json!({
        "v": 1,
        "duration": "8s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 3 } },
        },
        "network": { "links": { "db->db": { "loss": "100%" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "10/s" } },
        "faults": [crash(1), crash(2), crash(3)],
    }));
    while run.progress() < 2.0 / 8.0 {
        assert_eq!(run.advance(1), Progress::Running);
    }
    assert!(run.payloads_in_flight() > 10, "streams keep {}", run.payloads_in_flight());
    while run.advance(1000) == Progress::Running {}
    assert_eq!(run.payloads_in_flight(), 0);
}
