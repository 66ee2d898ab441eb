//! Tests of `evaluation::accounting::little`.

use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{NodeTotals, Recording};
use netsplit_scenario::evaluation::accounting::little::check;
use netsplit_scenario::scenario::Document;

/// A plan with one client (process 0) and a service of three processes.
fn service_plan() -> Plan {
    let scenario_json = serde_json::json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "web": { "kind": "service", "replicas": 3, "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "workload": { "users": { "loop": "open", "to": "web", "rate": "1/s" } }
    });
    netsplit_scenario::runner::plan(&Document::from_value(scenario_json).unwrap()).unwrap()
}

/// A ten-second recording in which the service handled 20 requests, each taking half a second.
fn recording() -> Recording {
    let service_totals = NodeTotals {
        arrived: 20,
        left: 20,
        time_inside: 10_000_000_000,
        area: 10_000_000_000,
        ..NodeTotals::default()
    };
    Recording {
        nodes: vec![NodeTotals::default(), service_totals],
        end: Instant(10_000_000_000),
        ..Recording::default()
    }
}

#[test]
fn both_sides_of_littles_law_are_reported_for_the_busiest_node() {
    let verdict = check(&EvaluationContext::new(&service_plan(), &recording()));
    assert_eq!(verdict.holds, CheckOutcome::Yes);
    let equation = "1.000 = 2.0/s x 500.000 ms.";
    assert!(verdict.says.ends_with(equation), "{}", verdict.says);
    assert!(verdict.evidence.is_none());
}

#[test]
fn a_one_nanosecond_mismatch_cites_all_processes_of_the_node() {
    let mut recording = recording();
    recording.nodes[1].area += 1;
    let verdict = check(&EvaluationContext::new(&service_plan(), &recording));
    assert_eq!(verdict.holds, CheckOutcome::No);
    assert!(verdict.says.contains("is violated"), "{}", verdict.says);
    assert_eq!(verdict.evidence.unwrap().processes, [1, 2, 3]);
}
