//! Tests the failure frequency and downtime ratio of random outages.
//!
//! Uptime and downtime are exponentially distributed with means MTTF and MTTR. In the long run, a process fails once every MTTF + MTTR, and its
//! availability is MTTF / (MTTF + MTTR). The probability that two processes are both down is the product of their downtime ratios.

use netsplit_base::status::Status;
use netsplit_base::time::Span;
use netsplit_engine::recording::TraceEvent;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::json;

use super::{assert_matches_theory, metric, run_all_seeds};

const DURATION_SECS: f64 = 1000.0;

/// The process indices of the service's two replicas.
const APP_PROCESSES: [u32; 2] = [0, 1];

/// Two processes, each up for 90 % of the time. A request that finds one down tries the other.
fn outage_scenario(scope: &str) -> Document {
    labs::document(json!({
        "v": 1,
        "duration": format!("{DURATION_SECS}s"),
        "warm_up": "5s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 2, "handlers": { "any": [] } },
        },
        "calls": { "users->app": { "timeout": "10us", "retry": { "attempts": 2 } } },
        "network": { "latency": "0s" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "50/s" } },
        "faults": [{ "fault": "outages", "at": "0s", "target": "app", "mttf": "900ms", "mttr": "100ms", "scope": scope }],
    }))
}

/// Returns the time and new status of each status change of `process`.
fn status_changes(run: &Run, process: u32) -> Vec<(f64, Status)> {
    let entries = run.recording.entries.iter();
    let transitions = entries.filter_map(|entry| match entry.what {
        TraceEvent::Status { process: subject, status } if subject == process => {
            Some((entry.at.as_secs(), status))
        }
        _ => None,
    });
    transitions.collect()
}

fn failure_count(run: &Run, process: u32) -> f64 {
    let status_changes = status_changes(run, process);
    status_changes.iter().filter(|(_, status)| *status != Status::Up).count() as f64
}

fn uptime_ratio(run: &Run, process: u32) -> f64 {
    let mut uptime = 0.0;
    let mut last_change = 0.0;
    for (at, status) in status_changes(run, process) {
        uptime += if status == Status::Up { 0.0 } else { at - last_change };
        last_change = at;
    }
    uptime / DURATION_SECS
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn independent_outages_match_mttf_and_mttr() {
    for scope in ["process", "host"] {
        let runs = run_all_seeds(&outage_scenario(scope));
        assert_matches_theory(
            &format!("two at 0.9, {scope}"),
            &runs,
            &[
                ("failures of the first", DURATION_SECS, &|run| {
                    failure_count(run, APP_PROCESSES[0])
                }),
                ("failures of the second", DURATION_SECS, &|run| {
                    failure_count(run, APP_PROCESSES[1])
                }),
                ("share up of the first", 0.9, &|run| uptime_ratio(run, APP_PROCESSES[0])),
                ("both down", 0.01, &|run| 1.0 - metric(run, "availability")),
            ],
        );
    }
}

#[test]
fn outages_stop_with_their_fault_and_vary_by_seed() {
    let mut document = outage_scenario("process");
    document.set("faults.0.lasts", json!("10s")).unwrap();
    document.set("duration", json!("30s")).unwrap();
    let runs = run_all_seeds(&document);
    for run in &runs {
        let last_change =
            |process| status_changes(run, process).last().copied().unwrap_or_default();
        for (at, status) in APP_PROCESSES.map(last_change) {
            assert_eq!(status, Status::Up);
            assert!(at <= 10.0, "{at}");
        }
    }
    let first_failure_times: std::collections::BTreeSet<_> = runs
        .iter()
        .flat_map(|run| {
            APP_PROCESSES.map(|process| Span::from_secs(status_changes(run, process)[0].0))
        })
        .collect();
    assert_eq!(first_failure_times.len(), 2 * runs.len());
}
