//! Checks latency breakdowns against recorded latencies, a closed form, and designs with a single known problem.

use std::collections::BTreeMap;
use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_base::time::Span;
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::Simulation;
use netsplit_labs::presets;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::critical_path::TracedRun;
use super::*;
use crate::experiment;
use netsplit_scenario::runner;

fn run(scenario: Value) -> Run {
    runner::run(&Document::from_value(scenario).unwrap(), 1).unwrap()
}

/// Repeats a run with every request traced.
fn trace_all(run: &Run) -> Recording {
    let requests: Vec<u32> = (0..run.recording.operations.len() as u32).collect();
    let rerun = Simulation::at_level(Arc::clone(&run.plan), Seed(1), Level::Totals);
    rerun.following(&requests).run()
}

/// The total time of all requests, by activity.
fn time_by_activity(run: &Run) -> BTreeMap<LatencyCategory, f64> {
    let steps = trace_all(run).steps;
    let traced_run = TracedRun::new(&run.plan, &run.recording, &steps);
    let mut activity_times = BTreeMap::new();
    for request in 0..run.recording.operations.len() as u32 {
        for segment in traced_run.critical_path(request) {
            *activity_times.entry(super::breakdown::category(segment.delay)).or_default() +=
                segment.duration.as_secs();
        }
    }
    activity_times
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn critical_path_segments_sum_to_latency_in_every_lab() {
    for preset in presets::all() {
        let run = runner::run(&preset.document(), 1).unwrap();
        let rerun = trace_all(&run);
        assert!(rerun.operations == run.recording.operations, "{}", preset.id);
        let traced_run = TracedRun::new(&run.plan, &run.recording, &rerun.steps);
        for request in 0..rerun.operations.len() as u32 {
            let (from, to) = traced_run.request_time_range(request);
            let sum =
                traced_run.critical_path(request).iter().map(|segment| segment.duration.0).sum();
            assert_eq!(Span(sum), to - from, "{}: request {request}", preset.id);
        }
    }
}

/// An M/M/1 queue at this utilisation.
fn mm1_scenario(load: f64) -> Value {
    json!({
        "v": 1, "duration": "2000s", "warm_up": "0s", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "server": { "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "exp(10ms)" }] } }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "server", "rate": format!("{}/s", load * 100.0) } }
    })
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn mm1_queueing_fraction_equals_utilisation() {
    for load in [0.3, 0.6] {
        let activity_times = time_by_activity(&run(mm1_scenario(load)));
        let [waiting, work] = [LatencyCategory::Queue, LatencyCategory::Work]
            .map(|activity| activity_times[&activity]);
        let queueing_fraction = waiting / (waiting + work);
        assert!((queueing_fraction - load).abs() < 0.03, "{load}: {queueing_fraction}");
        assert_eq!(activity_times.len(), 3, "there are links beside: {activity_times:?}");
    }
}

/// The latency breakdown of an application that calls three database replicas, after `change`.
fn replica_breakdown(change: impl Fn(&mut Value)) -> LatencyBreakdown {
    let mut scenario = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "2ms" }, { "parallel": ["db", "mail"] }] } },
            "db": { "kind": "service", "replicas": 3, "concurrency": 4, "handlers": { "any": [{ "work": "exp(5ms)" }] } },
            "mail": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "network": { "latency": "500us" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "200/s" } }
    });
    change(&mut scenario);
    experiment::latency_breakdown(&run(scenario), 1)
}

#[test]
fn components_sum_to_the_mean_latency_of_each_group() {
    let breakdown = replica_breakdown(|_| {});
    let sum = |time: fn(&LatencyComponent) -> f64| breakdown.parts.iter().map(time).sum::<f64>();
    assert!((sum(|part| part.slow) - breakdown.slow.mean).abs() < 1e-9);
    assert!((sum(|part| part.usual) - breakdown.usual.mean).abs() < 1e-9);
    assert!(breakdown.says.contains("processing at db"), "{}", breakdown.says);
    assert!(!breakdown.parts.iter().any(|part| part.says.contains("mail")), "nobody waits for it");
}

#[test]
fn latency_is_attributed_to_the_slow_replica() {
    let breakdown = replica_breakdown(|scenario| {
        scenario["faults"] =
            json!([{ "fault": "slow", "at": "0s", "target": "db/2", "factor": 8 }]);
    });
    assert!(breakdown.says.ends_with("at db, most of it at db/2."), "{}", breakdown.says);
}

#[test]
fn latency_is_attributed_to_the_paused_replica() {
    let breakdown = replica_breakdown(|scenario| {
        scenario["faults"] =
            json!([{ "fault": "pause", "at": "5s", "lasts": "900ms", "target": "db/3" }]);
    });
    assert!(
        breakdown
            .says
            .ends_with("waiting for a replica of db while it is paused, most of it at db/3."),
        "{}",
        breakdown.says
    );
}

#[test]
fn retry_latency_is_failed_attempts_plus_backoff() {
    let breakdown = replica_breakdown(|scenario| {
        scenario["calls"] = json!({ "app->db": { "timeout": "30ms",
            "retry": { "attempts": 3, "backoff": "exponential", "base": "40ms", "jitter": "none" } } });
        scenario["faults"] =
            json!([{ "fault": "pause", "at": "5s", "lasts": "900ms", "target": "db/3" }]);
    });
    let slow =
        |spent| breakdown.parts.iter().find(|part| part.spent == spent).map(|part| part.slow);
    assert!(slow(LatencyCategory::InVain) > Some(0.02), "{:?}", breakdown.parts);
    assert!(slow(LatencyCategory::Backoff) > Some(0.03), "{:?}", breakdown.parts);
    let slowest = &breakdown.shown[0];
    let has_row = |says: &str| slowest.rows.iter().any(|row| row.says == says);
    assert!(has_row("retry backoff"), "{:?}", slowest.rows);
    assert!(slowest.rows.iter().any(|row| row.outcome == "timeout"), "{:?}", slowest.rows);
}

#[test]
fn waterfall_rows_nest_within_their_parents() {
    let breakdown = replica_breakdown(|_| {});
    for request in &breakdown.shown {
        let mut ancestors: Vec<&WaterfallSpan> = Vec::new();
        for row in &request.rows {
            ancestors.truncate(row.depth as usize);
            let parent_range =
                ancestors.last().map_or((request.from, Some(request.to)), |row| (row.from, row.to));
            assert!(
                row.from >= parent_range.0 && row.to <= parent_range.1,
                "{row:?} in {parent_range:?}"
            );
            ancestors.push(row);
        }
        assert_eq!(request.rows[0].outcome, "success");
    }
}

#[test]
fn waterfalls_match_the_request_query() {
    let run = runner::run(&presets::first().document(), 1).unwrap();
    let operations = &run.recording.operations;
    let latency = |number: u32| {
        let request = &operations[number as usize];
        (request.completed - request.arrived).as_secs()
    };
    let shown = |wanted| RequestSample::of(&run.plan, &run.recording, wanted).waterfall_requests;
    let took = RequestQuery::Took { from: 0.01, to: 0.02 };
    let took = shown(took);
    assert!(!took.is_empty() && took.len() <= 8);
    assert!(took.iter().all(|request| (0.01..0.02).contains(&latency(*request))));
    let empty_range = RequestQuery::Took { from: 0.02, to: 0.01 };
    assert_eq!(shown(empty_range), [0; 0]);
    let in_flight = shown(RequestQuery::At(12.0));
    assert_ne!(in_flight.len(), 0);
    assert!(in_flight.iter().all(|request| {
        let request = &operations[*request as usize];
        request.arrived.as_secs() <= 12.0 && request.completed.as_secs() >= 12.0
    }));
    assert!(in_flight.is_sorted_by(|request, next| latency(*request) >= latency(*next)));
    assert_eq!(shown(RequestQuery::One(7)), [7]);
    assert_eq!(shown(RequestQuery::One(u32::MAX)), [0; 0]);
}
