//! Tests that metrics and verdicts have unique ids, that their chart lines exist, and that only applicable verdicts are checked.

use std::collections::BTreeSet;

use netsplit_engine::observer::{DisplayPriority, EvaluationContext};
use netsplit_engine::recording::{NodeTotals, NodeWindow, ProcessSeries, Recording, RouteSeries};
use netsplit_labs::presets;
use netsplit_scenario::evaluation::*;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

#[test]
fn no_two_metrics_share_a_name() {
    let names: BTreeSet<_> = metrics().map(|metric| metric.name).collect();
    let ids: BTreeSet<_> = metrics().map(|metric| metric.id).collect();
    let count = metrics().count();
    assert_eq!((names.len(), ids.len()), (count, count));
}

#[test]
fn general_metrics_are_listed_first() {
    let ids: Vec<_> = metrics().map(|metric| metric.id).collect();
    let general_ids = ["availability", "goodput", "p50", "p99", "amplification"];
    assert_eq!(ids[..general_ids.len()], general_ids);
    let other_metrics = metrics().skip_while(|metric| metric.shown == DisplayPriority::First);
    assert!(other_metrics.into_iter().all(|metric| metric.shown == DisplayPriority::Later));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_chart_line_of_every_metric_exists() {
    for preset in presets::all() {
        let run = runner::run(&preset.document(), 1).expect("it is fine");
        for metric in &run.summary.metrics {
            let Some((chart, line)) = &metric.line else {
                continue;
            };
            let chart = run.summary.charts.iter().find(|candidate| candidate.id == *chart);
            let lines = chart.map(|chart| chart.lines.iter().map(|line| &line.name));
            let has_line = lines.is_some_and(|mut lines| lines.any(|name| name == line));
            assert!(has_line, "{}: {} of {}", preset.id, line, metric.id);
        }
    }
}

/// Returns the ids of the verdicts that are checked on an empty run.
fn verdict_ids(nodes: &Value, calls: &Value, to: &str) -> Vec<String> {
    let workload = json!({ "users": { "loop": "open", "to": to, "rate": "1/s" } });
    let scenario_json = json!({ "v": 1, "nodes": nodes, "calls": calls, "workload": workload });
    let plan = runner::plan(&Document::from_value(scenario_json).unwrap()).unwrap();
    let topology = &plan.shape.topology;
    let recording = Recording {
        nodes: vec![NodeTotals::default(); topology.nodes.len()],
        processes: vec![ProcessSeries::default(); topology.processes.len()],
        windows: vec![NodeWindow::default(); topology.nodes.len()],
        routes: vec![RouteSeries::default(); topology.routes.len()],
        ..Recording::default()
    };
    let verdicts = check(&EvaluationContext::new(&plan, &recording), &|_| true);
    verdicts.into_iter().map(|verdict| verdict.id).collect()
}

#[test]
fn only_applicable_verdicts_are_checked() {
    let ids: BTreeSet<_> = verdicts().map(|verdict| verdict.id).collect();
    assert_eq!(ids.len(), verdicts().count(), "each has a name of its own");
    let service_nodes = json!({
        "users": { "kind": "client" },
        "web": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } }
    });
    let universal_ids = ["conservation", "littles-law"];
    assert_eq!(verdict_ids(&service_nodes, &json!({}), "web"), universal_ids);
    let with_breaker = json!({ "users->web": { "breaker": { "failures": 2 } } });
    let checked_ids = verdict_ids(&service_nodes, &with_breaker, "web");
    assert_eq!(checked_ids, [&["breaker-legal"][..], &universal_ids].concat());
    let store_nodes = json!({
        "users": { "kind": "client" },
        "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 3 } }
    });
    let checked_ids = verdict_ids(&store_nodes, &json!({}), "db");
    let raft_verdicts = [
        "linearizable",
        "nothing-lost",
        "election-safety",
        "leader-completeness",
        "state-machine-safety",
        "log-matching",
    ];
    assert_eq!(checked_ids, [&raft_verdicts[..], &universal_ids].concat());
    let multi_leader = json!({
        "users": { "kind": "client" },
        "db": { "kind": "store", "replication": { "mode": "multi-leader" } }
    });
    let checked_ids = verdict_ids(&multi_leader, &json!({}), "db");
    let store_verdicts = ["linearizable", "nothing-lost", "converges"];
    assert_eq!(checked_ids, [&store_verdicts[..], &universal_ids].concat());
    let participant = json!({ "kind": "participant", "accounts": 3, "balance": 100 });
    let saga_nodes = json!({
        "users": { "kind": "client" },
        "transfer": { "kind": "orchestrator", "steps": [{ "debit": "a" }, { "credit": "b" }] },
        "a": participant, "b": participant
    });
    let checked_ids = verdict_ids(&saga_nodes, &json!({}), "transfer");
    let saga_verdicts = ["all-or-compensated", "money-conserved", "nothing-stuck"];
    assert_eq!(checked_ids, [&saga_verdicts[..], &universal_ids].concat());
}
