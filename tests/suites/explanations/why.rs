//! Explanations of latency, failed requests and event delays.

use netsplit_analysis::experiment;
use netsplit_analysis::views::{EventDelays, EventStage, Explanation};
use netsplit_labs::presets;
use netsplit_scenario::runner;
use serde_json::{Value, json};

use super::{broker_design, design, document, one_design_per_step, service};

fn run_and_explain(scenario: &Value) -> Explanation {
    experiment::explain(&runner::run(&document(scenario), 1).expect("the test sets it up"), 1)
}

fn assert_near(actual: f64, expected: f64, tolerance: f64) {
    assert!((actual - expected).abs() <= tolerance, "found {actual}, expected {expected}");
}

#[test]
fn the_waterfall_shows_the_node_behind_every_kind_of_step() {
    for (step, scenario) in one_design_per_step() {
        let rows = &run_and_explain(&scenario).latency.shown[0].rows;
        assert!(rows.iter().any(|row| row.says == "target"), "{step}: {rows:?}");
    }
}

#[test]
fn failures_are_traced_through_every_step_kind_that_propagates_them() {
    for (step, mut scenario) in one_design_per_step() {
        scenario["faults"] = json!([{ "fault": "crash", "at": "0s", "target": "target" }]);
        let causes = run_and_explain(&scenario).failures.causes;
        let causes: Vec<_> =
            causes.iter().map(|cause| (cause.says.as_str(), cause.share)).collect();
        if ["async", "async steps", "try", "cached"].contains(&step) {
            assert_eq!(causes, [], "{step}");
        } else {
            assert_eq!(causes, [("refused at target", 1.0)], "{step}");
        }
    }
}

#[test]
fn failures_are_grouped_by_origin() {
    let steps = json!([{ "call": "target" }, { "fail": { "404": "25%" } }]);
    let mut scenario = design(&steps, &service(&json!([{ "fail": { "503": "20%" } }])));
    scenario["workload"]["users"]["rate"] = json!("500/s");
    let failures = run_and_explain(&scenario).failures;
    assert!(failures.followed < failures.failed, "it is a sample");
    assert_near(f64::from(failures.failed) / f64::from(failures.requests), 0.4, 0.03);
    let mut origins: Vec<_> =
        failures.causes.iter().map(|cause| (&*cause.at, &*cause.outcome)).collect();
    origins.sort_unstable();
    assert_eq!(origins, [("app", "not found"), ("target", "service unavailable")]);
    assert_near(failures.causes[0].share, 0.5, 0.06);
}

#[test]
fn a_timeout_is_attributed_to_its_call_and_the_source_of_the_delay() {
    let host_down = json!([{ "fault": "crash", "at": "0s", "target": "target", "scope": "host" }]);
    let partition = json!([{ "fault": "cut", "at": "0s", "from": ["target"] }]);
    for (call, faults, expected_suffix) in [
        ("app->target", json!([]), "mostly processing at target"),
        ("users->app", json!([]), "mostly processing at target"),
        ("app->target", host_down, "mostly downtime or pauses of target"),
        ("app->target", partition, "mostly waiting on a network partition between app and target"),
    ] {
        let mut scenario =
            design(&json!([{ "call": "target" }]), &service(&json!([{ "work": "300ms" }])));
        scenario["calls"] = json!({ call: { "timeout": "100ms" } });
        scenario["faults"] = faults;
        let cause = &run_and_explain(&scenario).failures.causes[0];
        assert_eq!((&*cause.at, &*cause.outcome, cause.share), (call, "timeout", 1.0));
        assert!(cause.says.ends_with(expected_suffix), "{}", cause.says);
    }
}

#[test]
fn an_open_breaker_is_reported_as_a_separate_cause() {
    let mut scenario =
        design(&json!([{ "call": "target" }]), &service(&json!([{ "fail": { "500": "100%" } }])));
    scenario["calls"] = json!({ "app->target": { "breaker": {} } });
    let causes = run_and_explain(&scenario).failures.causes;
    let mut causes: Vec<_> = causes.iter().map(|cause| (&*cause.at, &*cause.outcome)).collect();
    causes.sort_unstable();
    assert_eq!(causes, [("app->target", "breaker open"), ("target", "error")]);
}

/// The time that slow events spend in a stage.
fn time_in_stage(events: &EventDelays, stage: EventStage) -> f64 {
    let parts = events.parts.iter().filter(|part| part.stage == stage);
    parts.map(|part| part.slow).sum()
}

#[test]
fn an_undisturbed_event_takes_the_time_of_the_broker_and_the_handler() {
    let events =
        run_and_explain(&broker_design(json!({}), &json!([{ "work": "10ms" }]))).events.unwrap();
    // The broker stage is one network hop, work and an fsync. The handler stage is one hop and the handler's work.
    assert_near(time_in_stage(&events, EventStage::Broker), 0.005, 1e-6);
    assert_near(time_in_stage(&events, EventStage::Handler), 0.011, 1e-6);
    assert_near(events.usual, 0.016, 1e-6);
}

#[test]
fn each_cause_of_event_delay_lands_in_its_stage() {
    let work = json!([{ "work": "10ms" }]);
    let mut paused_scenario = broker_design(json!({ "parallel": 100, "delivery": "queue" }), &work);
    paused_scenario["faults"] =
        json!([{ "fault": "pause", "at": "3s", "lasts": "2s", "target": "target" }]);
    let flaky_handler = json!([{ "fail": { "500": "20%" } }]);
    for (scenario, expected) in [
        (paused_scenario, EventStage::Broker),
        (
            broker_design(json!({ "parallel": 1 }), &json!([{ "work": "100ms" }])),
            EventStage::Backlog,
        ),
        (
            broker_design(json!({ "parallel": 100, "delivery": "queue" }), &flaky_handler),
            EventStage::Redelivery,
        ),
        (
            broker_design(
                json!({ "parallel": 100, "delivery": "queue" }),
                &json!([{ "work": "500ms" }]),
            ),
            EventStage::Handler,
        ),
    ] {
        let events = run_and_explain(&scenario).events.unwrap();
        assert!(time_in_stage(&events, expected) > 0.9 * events.slow, "{expected:?}: {events:?}");
    }
}

#[test]
fn dead_letters_have_no_delay() {
    let scenario =
        broker_design(json!({ "deliveries": 1 }), &json!([{ "fail": { "500": "100%" } }]));
    let events = run_and_explain(&scenario).events.unwrap();
    assert!(events.dropped > 150, "{events:?}");
    assert_eq!((events.handled, events.pending, events.parts.len()), (0, 0, 0));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn explanations_agree_with_the_metrics_of_labs_with_events() {
    let labs = presets::all().iter().filter(|lab| lab.document().text().contains("\"broker\""));
    let mut compared_count = 0;
    for lab in labs {
        let run = runner::run(&lab.document(), 1).unwrap();
        let metric = |id: &str| run.summary.metrics.iter().find(|metric| metric.id == id)?.value;
        let Explanation { failures, events, .. } = experiment::explain(&run, 1);
        let failure_ratio = f64::from(failures.failed) / f64::from(failures.requests);
        assert_near(1.0 - failure_ratio, metric("availability").unwrap(), 1e-9);
        assert_eq!(events.is_some(), metric("event_p99").is_some(), "{}", lab.id);
        if let Some((events, p99)) = events.zip(metric("event_p99")) {
            assert!(events.slow >= p99, "{}: {p99} {events:?}", lab.id);
            compared_count += 1;
        }
    }
    assert!(compared_count >= 3, "{compared_count}");
}

#[test]
fn statements_of_a_transaction_are_work_and_lock_waits_are_waits() {
    use super::database;
    use netsplit_replay::figures::request::latency_category::LatencyCategory;
    let work_and_wait = |work: &str| {
        let breakdown = run_and_explain(&design(
            &json!([{ "transaction": "pay", "at": "target" }]),
            &database(work),
        ))
        .latency;
        [LatencyCategory::Work, LatencyCategory::Inside].map(|spent| {
            let parts = breakdown.parts.iter().filter(|part| part.spent == spent);
            parts.map(|part| part.usual).sum::<f64>()
        })
    };
    // Requests arrive 50 ms apart and never contend, so the only wait is the fsync.
    let [work, wait] = work_and_wait("30ms");
    assert_near(work, 0.031, 1e-6);
    assert_near(wait, 0.002, 1e-6);
    // With 55 ms of work, transactions queue for the row lock.
    let [work, wait] = work_and_wait("55ms");
    assert_near(work, 0.056, 1e-6);
    assert!(wait > 0.2, "{wait}");
}
