//! Whole-system tests of rate limits, queue disciplines, hedging, cancellation and partial responses.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::vocabulary::{Observed, Outcome};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::{Counts, metric_value};
use crate::experiment::*;

/// Users that call `app` at `rate`, with these node settings and call policies.
fn app_scenario(app: &Value, call: &Value, rate: u32) -> Value {
    let mut scenario_json = json!({
        "v": 1, "duration": "20s", "warm_up": "2s", "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "5ms" }] } }
        },
        "calls": { "users->app": call },
        "network": { "latency": "0s" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": format!("{rate}/s") } }
    });
    if let (Some(fields), Some(overrides)) =
        (scenario_json["nodes"]["app"].as_object_mut(), app.as_object())
    {
        fields.extend(overrides.clone());
    }
    scenario_json
}

fn run_checked(value: Value) -> Run {
    let run = run(&Document::from_value(value).unwrap(), 1).unwrap();
    for verdict in &run.summary.verdicts {
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
    run
}

#[test]
fn a_rate_limit_rejects_excess_requests() {
    for limit in [
        json!({ "by": "token-bucket", "rate": "50/s", "burst": 5 }),
        json!({ "by": "fixed-window", "limit": 50 }),
        json!({ "by": "sliding-log", "limit": 50 }),
        json!({ "by": "sliding-window", "limit": 50 }),
        json!({ "by": "leaky-bucket", "rate": "50/s", "queue": 20 }),
    ] {
        let run = run_checked(app_scenario(&json!({}), &json!({ "limit": limit }), 100));
        let goodput = metric_value(&run, "goodput");
        assert!((46.0..=50.5).contains(&goodput), "{limit}: {goodput}");
        assert!(run.ended(Outcome::TooManyRequests) > 800, "{limit}");
    }
}

#[test]
fn adaptive_limits_keep_the_queue_of_an_overloaded_callee_short() {
    // Four threads at 20 ms serve 200 of the 400 requests/s.
    let app = json!({ "concurrency": 4, "handlers": { "any": [{ "work": "exp(20ms)" }] } });
    let calls = json!({ "timeout": "1s" });
    let unlimited_run = run_checked(app_scenario(&app, &calls, 400));
    assert!(metric_value(&unlimited_run, "goodput") < 20.0);
    for algorithm in ["aimd", "gradient"] {
        let limit = json!({ "by": algorithm, "slow": "100ms" });
        let run = run_checked(app_scenario(&app, &json!({ "timeout": "1s", "limit": limit }), 400));
        let goodput = metric_value(&run, "goodput");
        let p99 = metric_value(&run, "p99_success");
        assert!(goodput > 170.0 && p99 < 0.4, "{algorithm}: {goodput} a second, {p99} s");
    }
}

#[test]
fn client_throttling_relieves_a_rejecting_callee() {
    let app = json!({ "concurrency": 1, "queue": 0, "handlers": { "any": [{ "work": "20ms" }] } });
    let rejections = |call: &Value| {
        let run = run_checked(app_scenario(&app, call, 1000));
        let route = &run.summary.routes[0];
        route.outcomes[Outcome::Rejected as usize]
    };
    let throttle = json!({ "limit": { "by": "throttle", "window": "5s" } });
    let without_throttle = rejections(&json!({}));
    let with_throttle = rejections(&throttle);
    assert!(with_throttle * 5 < without_throttle, "{with_throttle} of {without_throttle}");
}

#[test]
fn queue_discipline_determines_availability_under_overload() {
    let run_with = |queueing: &Value| {
        let app = json!({ "concurrency": 1, "queueing": queueing, "handlers": { "any": [{ "work": "10ms" }] } });
        run_checked(app_scenario(&app, &json!({ "timeout": "500ms" }), 150))
    };
    let fifo = run_with(&json!({}));
    let lifo = run_with(&json!({ "order": "lifo" }));
    let adaptive = run_with(&json!({ "order": "adaptive-lifo" }));
    let codel = run_with(&json!({ "codel": {} }));
    // In a standing FIFO queue, nearly every request times out before it is served.
    assert!(metric_value(&fifo, "availability") < 0.1);
    for (name, run) in [("lifo", lifo), ("adaptive", adaptive)] {
        let availability = metric_value(&run, "availability");
        assert!(availability > 0.6, "{name}: {availability}");
    }
    let shed_count = codel.ended(Outcome::Rejected);
    assert!(metric_value(&codel, "availability") > 0.4 && shed_count > 200, "{shed_count}");
}

#[test]
fn high_priority_requests_are_served_first() {
    let app = json!({ "concurrency": 1, "queue": 10, "queueing": { "order": "priority" }, "handlers": { "any": [{ "work": "10ms" }] } });
    let mut scenario = app_scenario(&app, &json!({}), 200);
    scenario["requests"] = json!({ "pay": { "priority": 2 }, "look": { "share": 3 } });
    scenario["workload"]["users"]["mix"] = json!({ "requests": ["pay", "look"] });
    let run = run_checked(scenario);
    let availability =
        |request_type: &str| metric_value(&run, &format!("availability of {request_type}"));
    assert!(availability("pay") > 0.98, "{}", availability("pay"));
    assert!(availability("look") < 0.5, "{}", availability("look"));
}

/// With hedge delay d = 20 ms, the hedged latency T satisfies P(T > t) = P(X > t) P(X > t - d), where one attempt has P(X > t) = e^(-t / 10 ms).
#[test]
fn hedging_cuts_tail_latency_as_predicted() {
    let app = json!({ "replicas": 2, "concurrency": 1000, "handlers": { "any": [{ "work": "exp(10ms)" }] } });
    let run_with = |call: &Value| run_checked(app_scenario(&app, call, 2000));
    let baseline = run_with(&json!({}));
    let hedged_run = run_with(&json!({ "hedge": { "after": "20ms", "budget": "100%" } }));
    let p999 = |run: &Run| metric_value(run, "p999");
    assert!((p999(&baseline) / 0.069_08 - 1.0).abs() < 0.15, "{}", p999(&baseline));
    // e^(-t / 10) e^(-(t - 20) / 10) = 0.001 at t = 44.5 ms.
    assert!((p999(&hedged_run) / 0.044_54 - 1.0).abs() < 0.1, "{}", p999(&hedged_run));
    // 1 / e^2 of the attempts take longer than 20 ms.
    let extra_load = metric_value(&hedged_run, "amplification") - 1.0;
    assert!((extra_load / 0.1353 - 1.0).abs() < 0.05, "{extra_load}");
}

#[test]
fn hedging_honours_its_budget_and_quantile_delay() {
    let app = json!({ "replicas": 2, "concurrency": 1000, "handlers": { "any": [{ "work": "exp(10ms)" }] } });
    let extra_load = |hedge: &Value| {
        let run = run_checked(app_scenario(&app, &json!({ "hedge": hedge }), 1000));
        metric_value(&run, "amplification") - 1.0
    };
    let load_with_budget = extra_load(&json!({ "after": "1ms", "budget": "5%" }));
    assert!((load_with_budget / 0.05 - 1.0).abs() < 0.1, "{load_with_budget}");
    let load_with_quantile = extra_load(&json!({ "quantile": "90%", "budget": "100%" }));
    assert!((load_with_quantile / 0.1 - 1.0).abs() < 0.2, "{load_with_quantile}");
}

#[test]
fn cancellation_stops_wasted_work() {
    let run_with = |cancel: bool| {
        let call = json!({ "timeout": "100ms", "cancel": cancel });
        let mut scenario = app_scenario(
            &json!({ "concurrency": 1000, "handlers": { "any": [{ "call": "back" }] } }),
            &call,
            50,
        );
        scenario["nodes"]["back"] = json!({ "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "exp(100ms)" }] } });
        scenario["calls"]["app->back"] = json!({ "cancel": cancel });
        metric_value(&run_checked(scenario), "wasted")
    };
    // Work is exponential (memoryless), so without cancellation an abandoned request takes another 100 ms on average.
    let waste_with_cancel = run_with(true);
    let baseline_waste = run_with(false);
    assert!(baseline_waste > 0.6, "{baseline_waste}");
    assert!(waste_with_cancel < 0.001 || waste_with_cancel < baseline_waste, "{waste_with_cancel}");
}

#[test]
fn a_partial_fan_out_avoids_stragglers() {
    let run_with = |need: Option<u32>| {
        let app = json!({ "concurrency": 1000, "handlers": { "any": [{ "fan_out": "leaf", "calls": 100, "need": need }] } });
        let mut scenario_json = app_scenario(&app, &json!({}), 20);
        scenario_json["nodes"]["leaf"] = json!({ "kind": "service", "replicas": 100, "handlers": { "any": [
            { "work": "mix(99%: 10ms, 1%: 1s)" }
        ] } });
        run_checked(scenario_json)
    };
    let wait_for_all = run_with(None);
    let wait_for_95 = run_with(Some(95));
    let slow_ratio = |run: &Run| {
        let requests = run.recording.operations.iter();
        let slow_requests =
            requests.filter(|request| (request.completed - request.arrived).as_secs() > 0.5);
        slow_requests.count() as f64 / run.recording.operations.len() as f64
    };
    // The expected ratio is 1 - 0.99^100, as in Dean and Barroso's example.
    assert!((slow_ratio(&wait_for_all) - 0.634).abs() < 0.06, "{}", slow_ratio(&wait_for_all));
    assert_eq!(slow_ratio(&wait_for_95), 0.0);
    assert_eq!(metric_value(&wait_for_all, "fallbacks"), 0.0);
    assert_eq!(metric_value(&wait_for_95, "fallbacks"), 1.0);
}

#[test]
fn retries_fix_transient_but_not_persistent_failures() {
    let run_with = |fail: &Value| {
        let app = json!({ "handlers": { "any": [{ "fail": fail }, { "work": "1ms" }] } });
        let retry = json!({ "attempts": 3, "on": ["bad request", "service unavailable"] });
        let run = run_checked(app_scenario(&app, &json!({ "retry": retry }), 500));
        (metric_value(&run, "availability"), metric_value(&run, "amplification"))
    };
    let (availability, amplification) = run_with(&json!({ "400": "20%" }));
    assert!((availability - 0.8).abs() < 0.02, "{availability}");
    assert!((amplification - 1.4).abs() < 0.03, "{amplification}");
    let (availability, amplification) = run_with(&json!({ "503": "20%" }));
    assert!((availability - 0.992).abs() < 0.004, "{availability}");
    assert!((amplification - 1.24).abs() < 0.02, "{amplification}");
}

#[test]
fn retrying_a_timed_out_write_duplicates_it() {
    let duplicate_count = |path: &str, retry: &Value| {
        let mut scenario_json = app_scenario(
            &json!({ "concurrency": 1000, "handlers": { "any": [{ "call": "bank" }] } }),
            &json!({}),
            100,
        );
        scenario_json["nodes"]["bank"] = json!({ "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "exp(50ms)" }] } });
        scenario_json["calls"][path] = json!({ "timeout": "100ms", "retry": retry });
        scenario_json["workload"]["users"]["mix"] = json!({ "reads": "0%" });
        let run = run_checked(scenario_json);
        let observations = run.recording.observations.iter();
        observations
            .filter(|observation| matches!(observation.what, Observed::Repeated { .. }))
            .count()
    };
    let retry = json!({ "attempts": 3 });
    // Of 2,000 writes, a fraction e^-2 time out on the first attempt, and nearly all their retries are applied too.
    for path in ["app->bank", "users->app"] {
        let duplicates = duplicate_count(path, &retry);
        assert!((250..=340).contains(&duplicates), "{path}: {duplicates}");
    }
    assert_eq!(duplicate_count("app->bank", &json!({})), 0);
    let idempotent_only = json!({ "attempts": 3, "idempotent_only": true });
    assert_eq!(duplicate_count("app->bank", &idempotent_only), 0);
}

#[test]
fn outlier_detection_ejects_and_readmits_a_failing_instance() {
    let run_with = |eject: &Value| {
        let app = json!({ "replicas": 20, "concurrency": 100 });
        let mut scenario_json = app_scenario(&app, &json!({ "eject": eject }), 400);
        scenario_json["faults"] = json!([{ "fault": "errors", "at": "4s", "lasts": "6s", "target": "app/7", "share": "100%" }]);
        run_checked(scenario_json)
    };
    let error_count = |run: &Run| run.ended(Outcome::Error);
    let baseline = run_with(&Value::Null);
    let with_ejection = run_with(&json!({ "lasts": "2s" }));
    // Without ejection, one in twenty of 2,400 requests fails. With it, five fail before each ejection.
    assert!((100..=140).contains(&error_count(&baseline)), "{}", error_count(&baseline));
    assert!((10..=15).contains(&error_count(&with_ejection)), "{}", error_count(&with_ejection));
    let ejected_process = with_ejection.summary.topology.nodes[0].first + 6;
    let bins = &with_ejection.recording.processes[ejected_process as usize].bins;
    assert!(bins.last().unwrap().busy_area > 0, "it is called again");
}

#[test]
fn a_breaker_backs_off_after_failed_probes() {
    let probe_count = |growth: f64| {
        let breaker = json!({ "failures": 3, "open": "500ms", "growth": growth, "longest": "4s" });
        let mut scenario_json =
            app_scenario(&json!({}), &json!({ "timeout": "100ms", "breaker": breaker }), 100);
        scenario_json["faults"] =
            json!([{ "fault": "crash", "at": "2s", "lasts": "15s", "target": "app" }]);
        let run = run_checked(scenario_json);
        run.ended(Outcome::Refused)
    };
    // Three failures open the breaker. It then probes every 0.5 s without growth, or after 0.5, 1, 2, 4, 4 and 4 s with growth.
    let without_growth = probe_count(1.0);
    let with_growth = probe_count(2.0);
    assert!((28..=34).contains(&without_growth), "{without_growth}");
    assert!((7..=9).contains(&with_growth), "{with_growth}");
}
