//! Effects of policies on whole systems: limits, queues, hedging, cancelling, partial answers.

use netsplit_base::summary::Holds;
use netsplit_engine::vocabulary::{Observed, Outcome};
use netsplit_model::scenario::Document;
use serde_json::{Value, json};

use super::{Counts, value};
use crate::experiment::*;

/// Users that call `app` at `rate`, with these node settings and call policies.
fn system(app: &Value, call: &Value, rate: u32) -> Value {
    let mut value = json!({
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
        (value["nodes"]["app"].as_object_mut(), app.as_object())
    {
        fields.extend(overrides.clone());
    }
    value
}

fn run_of(value: Value) -> Run {
    let run = run(&Document::from_value(value).unwrap(), 1).unwrap();
    for verdict in &run.summary.verdicts {
        assert_eq!(verdict.holds, Holds::Yes, "{}", verdict.says);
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
        let run = run_of(system(&json!({}), &json!({ "limit": limit }), 100));
        let goodput = value(&run, "goodput");
        assert!((46.0..=50.5).contains(&goodput), "{limit}: {goodput}");
        assert!(run.ended(Outcome::TooManyRequests) > 800, "{limit}");
    }
}

#[test]
fn adaptive_limits_keep_the_queue_of_an_overloaded_callee_short() {
    // Four threads at 20 ms serve 200 of the 400 requests/s.
    let app = json!({ "concurrency": 4, "handlers": { "any": [{ "work": "exp(20ms)" }] } });
    let calls = json!({ "timeout": "1s" });
    let open = run_of(system(&app, &calls, 400));
    assert!(value(&open, "goodput") < 20.0);
    for by in ["aimd", "gradient"] {
        let limit = json!({ "by": by, "slow": "100ms" });
        let run = run_of(system(
            &app,
            &json!({ "timeout": "1s", "limit": limit }),
            400,
        ));
        let (goodput, p99) = (value(&run, "goodput"), value(&run, "p99_success"));
        assert!(
            goodput > 170.0 && p99 < 0.4,
            "{by}: {goodput} a second, {p99} s"
        );
    }
}

#[test]
fn client_throttling_relieves_a_rejecting_callee() {
    let app = json!({ "concurrency": 1, "queue": 0, "handlers": { "any": [{ "work": "20ms" }] } });
    let attempts = |call: &Value| {
        let run = run_of(system(&app, call, 1000));
        let sent = &run.summary.routes[0];
        sent.outcomes[Outcome::Rejected as usize]
    };
    let throttle = json!({ "limit": { "by": "throttle", "window": "5s" } });
    let (open, throttled) = (attempts(&json!({})), attempts(&throttle));
    assert!(throttled * 5 < open, "{throttled} of {open}");
}

#[test]
fn queue_discipline_determines_availability_under_overload() {
    let run_with = |queueing: &Value| {
        let app = json!({ "concurrency": 1, "queueing": queueing, "handlers": { "any": [{ "work": "10ms" }] } });
        run_of(system(&app, &json!({ "timeout": "500ms" }), 150))
    };
    let fifo = run_with(&json!({}));
    let lifo = run_with(&json!({ "order": "lifo" }));
    let adaptive = run_with(&json!({ "order": "adaptive-lifo" }));
    let codel = run_with(&json!({ "codel": {} }));
    // In a standing FIFO queue, nearly every request times out before it is served.
    assert!(value(&fifo, "availability") < 0.1);
    for (name, run) in [("lifo", lifo), ("adaptive", adaptive)] {
        let availability = value(&run, "availability");
        assert!(availability > 0.6, "{name}: {availability}");
    }
    let shed = codel.ended(Outcome::Rejected);
    assert!(value(&codel, "availability") > 0.4 && shed > 200, "{shed}");
}

#[test]
fn high_priority_requests_are_served_first() {
    let app = json!({ "concurrency": 1, "queue": 10, "queueing": { "order": "priority" }, "handlers": { "any": [{ "work": "10ms" }] } });
    let mut scenario = system(&app, &json!({}), 200);
    scenario["requests"] = json!({ "pay": { "priority": 2 }, "look": { "share": 3 } });
    scenario["workload"]["users"]["mix"] = json!({ "requests": ["pay", "look"] });
    let run = run_of(scenario);
    let availability = |request_type: &str| value(&run, &format!("availability of {request_type}"));
    assert!(availability("pay") > 0.98, "{}", availability("pay"));
    assert!(availability("look") < 0.5, "{}", availability("look"));
}

/// P(T > t) = P(X > t) P(X > t - d), with 1 - F = e^(-t / 10 ms) and d = 20 ms.
#[test]
fn hedging_cuts_tail_latency_as_predicted() {
    let app = json!({ "replicas": 2, "concurrency": 1000, "handlers": { "any": [{ "work": "exp(10ms)" }] } });
    let run_with = |call: &Value| run_of(system(&app, call, 2000));
    let plain = run_with(&json!({}));
    let hedged = run_with(&json!({ "hedge": { "after": "20ms", "budget": "100%" } }));
    let p999 = |run: &Run| value(run, "p999");
    assert!(
        (p999(&plain) / 0.069_08 - 1.0).abs() < 0.15,
        "{}",
        p999(&plain)
    );
    // e^(-t / 10) e^(-(t - 20) / 10) = 0.001 at t = 44.5 ms.
    assert!(
        (p999(&hedged) / 0.044_54 - 1.0).abs() < 0.1,
        "{}",
        p999(&hedged)
    );
    // 1 / e^2 of the attempts take longer than 20 ms.
    let extra = value(&hedged, "amplification") - 1.0;
    assert!((extra / 0.1353 - 1.0).abs() < 0.05, "{extra}");
}

#[test]
fn hedging_honours_its_budget_and_quantile_delay() {
    let app = json!({ "replicas": 2, "concurrency": 1000, "handlers": { "any": [{ "work": "exp(10ms)" }] } });
    let extra = |hedge: &Value| {
        let run = run_of(system(&app, &json!({ "hedge": hedge }), 1000));
        value(&run, "amplification") - 1.0
    };
    let limited = extra(&json!({ "after": "1ms", "budget": "5%" }));
    assert!((limited / 0.05 - 1.0).abs() < 0.1, "{limited}");
    let at_quantile = extra(&json!({ "quantile": "90%", "budget": "100%" }));
    assert!((at_quantile / 0.1 - 1.0).abs() < 0.2, "{at_quantile}");
}

#[test]
fn cancellation_stops_wasted_work() {
    let run_with = |cancel: bool| {
        let call = json!({ "timeout": "100ms", "cancel": cancel });
        let mut back = system(
            &json!({ "concurrency": 1000, "handlers": { "any": [{ "call": "back" }] } }),
            &call,
            50,
        );
        back["nodes"]["back"] = json!({ "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "exp(100ms)" }] } });
        back["calls"]["app->back"] = json!({ "cancel": cancel });
        value(&run_of(back), "wasted")
    };
    // Work is exponential (memoryless), so without cancellation an abandoned request takes another 100 ms on average.
    let (cancelled, uncancelled) = (run_with(true), run_with(false));
    assert!(uncancelled > 0.6, "{uncancelled}");
    assert!(cancelled < 0.001 || cancelled < uncancelled, "{cancelled}");
}

#[test]
fn a_partial_fan_out_avoids_stragglers() {
    let run_with = |need: Option<u32>| {
        let app = json!({ "concurrency": 1000, "handlers": { "any": [{ "fan_out": "leaf", "calls": 100, "need": need }] } });
        let mut value = system(&app, &json!({}), 20);
        value["nodes"]["leaf"] = json!({ "kind": "service", "replicas": 100, "handlers": { "any": [
            { "work": "mix(99%: 10ms, 1%: 1s)" }
        ] } });
        run_of(value)
    };
    let (wait_for_all, wait_for_95) = (run_with(None), run_with(Some(95)));
    let slow = |run: &Run| {
        let requests = run.recording.operations.iter();
        let slow = requests.filter(|request| (request.completed - request.arrived).as_secs() > 0.5);
        slow.count() as f64 / run.recording.operations.len() as f64
    };
    // 1 - 0.99^100, the example of Dean and Barroso.
    assert!(
        (slow(&wait_for_all) - 0.634).abs() < 0.06,
        "{}",
        slow(&wait_for_all)
    );
    assert_eq!(slow(&wait_for_95), 0.0);
    assert_eq!(value(&wait_for_all, "fallbacks"), 0.0);
    assert_eq!(value(&wait_for_95, "fallbacks"), 1.0);
}

#[test]
fn retries_fix_transient_but_not_persistent_failures() {
    let run_with = |fail: &Value| {
        let app = json!({ "handlers": { "any": [{ "fail": fail }, { "work": "1ms" }] } });
        let retry = json!({ "attempts": 3, "on": ["bad request", "service unavailable"] });
        let run = run_of(system(&app, &json!({ "retry": retry }), 500));
        (value(&run, "availability"), value(&run, "amplification"))
    };
    let (available, attempts) = run_with(&json!({ "400": "20%" }));
    assert!((available - 0.8).abs() < 0.02, "{available}");
    assert!((attempts - 1.4).abs() < 0.03, "{attempts}");
    let (available, attempts) = run_with(&json!({ "503": "20%" }));
    assert!((available - 0.992).abs() < 0.004, "{available}");
    assert!((attempts - 1.24).abs() < 0.02, "{attempts}");
}

#[test]
fn retrying_a_timed_out_write_duplicates_it() {
    let repeated = |path: &str, retry: &Value| {
        let mut value = system(
            &json!({ "concurrency": 1000, "handlers": { "any": [{ "call": "bank" }] } }),
            &json!({}),
            100,
        );
        value["nodes"]["bank"] = json!({ "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "exp(50ms)" }] } });
        value["calls"][path] = json!({ "timeout": "100ms", "retry": retry });
        value["workload"]["users"]["mix"] = json!({ "reads": "0%" });
        let run = run_of(value);
        let observations = run.recording.observations.iter();
        observations
            .filter(|observation| matches!(observation.what, Observed::Repeated { .. }))
            .count()
    };
    let retry = json!({ "attempts": 3 });
    // Of 2,000 writes, a fraction e^-2 time out on the first attempt, and nearly all their retries are applied too.
    for path in ["app->bank", "users->app"] {
        let duplicates = repeated(path, &retry);
        assert!((250..=340).contains(&duplicates), "{path}: {duplicates}");
    }
    assert_eq!(repeated("app->bank", &json!({})), 0);
    let idempotent_only = json!({ "attempts": 3, "idempotent_only": true });
    assert_eq!(repeated("app->bank", &idempotent_only), 0);
}

#[test]
fn outlier_detection_ejects_and_readmits_a_failing_instance() {
    let run_with = |eject: &Value| {
        let app = json!({ "replicas": 20, "concurrency": 100 });
        let mut value = system(&app, &json!({ "eject": eject }), 400);
        value["faults"] = json!([{ "fault": "errors", "at": "4s", "lasts": "6s", "target": "app/7", "share": "100%" }]);
        run_of(value)
    };
    let failed = |run: &Run| run.ended(Outcome::Error);
    let (open, guarded) = (run_with(&Value::Null), run_with(&json!({ "lasts": "2s" })));
    // Without ejection, one in twenty of 2,400 requests fails. With it, five fail before each ejection.
    assert!((100..=140).contains(&failed(&open)), "{}", failed(&open));
    assert!(
        (10..=15).contains(&failed(&guarded)),
        "{}",
        failed(&guarded)
    );
    let served = guarded.summary.topology.nodes[0].first + 6;
    let busy = &guarded.recording.processes[served as usize].bins;
    assert!(busy.last().unwrap().busy_area > 0, "it is called again");
}

#[test]
fn a_breaker_backs_off_after_failed_probes() {
    let probes = |growth: f64| {
        let breaker = json!({ "failures": 3, "open": "500ms", "growth": growth, "longest": "4s" });
        let mut value = system(
            &json!({}),
            &json!({ "timeout": "100ms", "breaker": breaker }),
            100,
        );
        value["faults"] =
            json!([{ "fault": "crash", "at": "2s", "lasts": "15s", "target": "app" }]);
        let run = run_of(value);
        run.ended(Outcome::Refused)
    };
    // Three failures, then a probe each half second; or after 0.5, 1, 2, 4, 4 and 4 s.
    let (steady, growing) = (probes(1.0), probes(2.0));
    assert!((28..=34).contains(&steady), "{steady}");
    assert!((7..=9).contains(&growing), "{growing}");
}
