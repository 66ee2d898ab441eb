//! Recording only totals, or a sample, gives the same results as a full trace in less memory.

use netsplit_engine::plan::Plan;

use super::*;

fn record_at_both_levels(plan: &Arc<Plan>) -> [Recording; 2] {
    [Level::Full, Level::Totals].map(|level| record(plan, 3, level))
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn totals_give_the_same_results_as_a_full_trace() {
    for preset in presets::all() {
        let plan = Arc::new(plan(&preset.document()).unwrap());
        let [full, totals] = record_at_both_levels(&plan);
        // Compare as text, because NaN is not equal to itself.
        let [full_summary, totals_summary] =
            [&full, &totals].map(|recording| format!("{:?}", evaluate_recording(&plan, recording)));
        assert_eq!(full_summary, totals_summary, "{}", preset.id);
    }
}

#[test]
fn totals_take_no_memory_for_the_trace() {
    let plan = Arc::new(plan(&presets::first().document()).unwrap());
    let [full, totals] = record_at_both_levels(&plan);
    assert_eq!(totals.entries.capacity(), 0);
    let trace_bytes = (full.entries.len() * size_of::<netsplit_engine::recording::Entry>()) as u64;
    assert!(totals.memory() + trace_bytes <= full.memory());
    assert!(totals.memory() * 4 < full.memory(), "{} of {}", totals.memory(), full.memory());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn sampling_does_not_change_the_run() {
    for preset in presets::all() {
        let plan = Arc::new(plan(&preset.document()).unwrap());
        let [full, sample] = [Level::Full, Level::Sample(7)].map(|level| record(&plan, 3, level));
        let counters = |recording: &Recording| {
            (
                recording.events,
                recording.in_flight,
                recording.nodes.clone(),
                recording.processes.clone(),
                recording.routes.clone(),
            )
        };
        assert_eq!(counters(&full), counters(&sample), "{}", preset.id);
        let sampled_count = sample.operations.len() as u64;
        assert_eq!(sampled_count, (full.operations.len() as u64).div_ceil(7));
    }
}

#[test]
fn sampling_approximates_request_metrics_in_less_memory() {
    let plan_with_duration = |seconds: u32| {
        let scenario_json = serde_json::json!({
            "v": 1,
            "duration": format!("{seconds}s"),
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "exp(10ms)" }, { "fail": { "503": "10%" } }] } }
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "5000/s" } }
        });
        Arc::new(plan(&Document::from_value(scenario_json).unwrap()).unwrap())
    };
    let plan = plan_with_duration(10);
    let [full, sample] = [Level::Full, Level::Sample(10)].map(|level| {
        let recording = record(&plan, 1, level);
        let summary = evaluate_recording(&plan, &recording);
        ["availability", "offered", "p99"]
            .map(|id| summary.metrics.iter().find(|metric| metric.id == id).unwrap().value.unwrap())
    });
    for (full, sample) in full.into_iter().zip(sample) {
        assert!((sample / full - 1.0).abs() < 0.02, "{sample}, not {full}");
    }
    let memory = |plan: &Arc<Plan>| record(plan, 1, Level::Sample(1000)).memory();
    let long_run_bytes = memory(&plan_with_duration(20));
    assert!(long_run_bytes < 10_000, "{long_run_bytes}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn truncation_is_independent_of_the_recording_level() {
    let scenario_json = serde_json::json!({
        "v": 1,
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "1h" }] } }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "1000000/s" } }
    });
    let plan = Arc::new(plan(&Document::from_value(scenario_json).unwrap()).unwrap());
    let [full, totals] = record_at_both_levels(&plan);
    assert!(full.truncated.is_some());
    assert_eq!((full.end, full.events), (totals.end, totals.events));
}
