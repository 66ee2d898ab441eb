//! Tests that each call policy changes the expected metrics by the expected amount.

use netsplit_base::panel::Badge;
use netsplit_base::summary::{CheckOutcome, RouteSummary};
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::{Counts, metric_value};
use crate::experiment::*;

/// A scenario in which users call A, A calls B, and B has a fault. Users send 10 requests/s for 100 s.
fn two_tier_scenario(call: &Value, fault: &Value) -> Document {
    let scenario_json = json!({
        "v": 1, "duration": "100s", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "a": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "call": "b" }] } },
            "b": { "kind": "service", "concurrency": 4, "handlers": { "any": [{ "work": "10ms" }] } }
        },
        "calls": { "users->a": {}, "a->b": call },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "a", "rate": "10/s", "arrivals": "constant", "mix": { "reads": "50%" } } },
        "faults": [fault]
    });
    Document::from_value(scenario_json).unwrap()
}

fn run_checked(document: &Document) -> Run {
    let run = run(document, 1).unwrap();
    for verdict in &run.summary.verdicts {
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
    run
}

/// Half of the calls to B end in an error.
fn run_with_errors(call: &Value) -> Run {
    let fault = json!({ "fault": "errors", "at": "0s", "target": "b", "share": "50%" });
    run_checked(&two_tier_scenario(call, &fault))
}

/// B is 1000 times slower between 20 and 40 s.
fn run_with_slowdown(call: &Value) -> Run {
    let fault =
        json!({ "fault": "slow", "at": "20s", "lasts": "20s", "target": "b", "factor": 1000 });
    run_checked(&two_tier_scenario(call, &fault))
}

fn route_a_to_b(run: &Run) -> &RouteSummary {
    let routes = run.summary.routes.iter();
    routes.into_iter().find(|route| route.route == "a->b").expect("a calls b")
}

/// The mean number of attempts per call.
fn amplification(run: &Run) -> f64 {
    route_a_to_b(run).attempts as f64 / route_a_to_b(run).originals as f64
}

/// The validation error for a call to a store with these policies; empty if they are valid.
fn validation_error(call: &Value) -> String {
    let mut document =
        two_tier_scenario(call, &json!({ "fault": "pause", "at": "0s", "target": "b" }));
    document.set("nodes.b", json!({ "kind": "store" })).expect("it is a node");
    run(&document, 1).map_or_else(|issues| issues.to_string(), |_| String::new())
}

#[test]
fn only_listed_failure_kinds_are_retried() {
    let run_retrying_on =
        |on: Value| run_with_errors(&json!({ "retry": { "attempts": 3, "on": on } }));
    assert_eq!(amplification(&run_retrying_on(json!(["timeout", "refused"]))), 1.0);
    let retried_load = amplification(&run_retrying_on(json!(["error"])));
    let expected = netsplit_machines::resilience::expected_attempts(0.5, 3);
    assert!((retried_load / expected - 1.0).abs() < 0.05, "{retried_load}, expected {expected}");
}

#[test]
fn idempotent_only_does_not_retry_writes() {
    let run_with_retry = |idempotent_only: bool| {
        run_with_errors(&json!({ "retry": { "attempts": 2, "idempotent_only": idempotent_only } }))
    };
    let attempts_retrying_all = route_a_to_b(&run_with_retry(false)).attempts;
    let attempts_retrying_reads = route_a_to_b(&run_with_retry(true)).attempts;
    // Half of the requests fail, and half of those are reads.
    assert!((1450..=1550).contains(&attempts_retrying_all), "{attempts_retrying_all}");
    assert!((1200..=1300).contains(&attempts_retrying_reads), "{attempts_retrying_reads}");
}

#[test]
fn a_retry_budget_caps_the_retry_ratio_when_every_call_fails() {
    let fault = json!({ "fault": "errors", "at": "0s", "target": "b", "share": "100%" });
    let load_with = |budget: Value| {
        let call = json!({ "retry": { "attempts": 4, "budget": budget } });
        amplification(&run_checked(&two_tier_scenario(&call, &fault)))
    };
    assert_eq!(load_with(Value::Null), 4.0, "n times the load");
    for (ratio, expected) in [("0%", 1.0), ("20%", 1.2), ("50%", 1.5)] {
        let load = load_with(json!({ "ratio": ratio, "minimum": 0 }));
        assert!((load - expected).abs() < 0.01, "{ratio}: {load}, expected {expected}");
    }
    let load_with_minimum = load_with(json!({ "ratio": "0%", "minimum": 1 }));
    assert!((1.09..1.12).contains(&load_with_minimum), "one a second: {load_with_minimum}");
}

#[test]
fn a_deadline_ends_a_call_with_all_its_attempts() {
    let run_with = |deadline: Value| {
        run_with_slowdown(
            &json!({ "timeout": "1s", "deadline": deadline, "retry": { "attempts": 5 } }),
        )
    };
    let max_latency = |run: &Run| {
        let operations = run.recording.operations.iter();
        let latencies = operations.filter_map(ClientRequest::latency);
        latencies.map(netsplit_base::time::Span::as_secs).fold(0.0, f64::max)
    };
    let without_deadline = run_with(Value::Null);
    let with_deadline = run_with(json!("1500ms"));
    assert!(max_latency(&without_deadline) > 4.9, "{}", max_latency(&without_deadline));
    assert!((1.49..1.53).contains(&max_latency(&with_deadline)), "{}", max_latency(&with_deadline));
    assert!(route_a_to_b(&with_deadline).attempts < route_a_to_b(&without_deadline).attempts);
}

#[test]
fn deadline_propagation_prevents_wasted_work() {
    // B serves 11 requests/s and receives 10. A pause leaves it with a backlog of 10 s.
    let run_with = |propagate: bool| {
        let policies = json!({ "timeout": "500ms", "propagate": propagate });
        let fault = json!({ "fault": "pause", "at": "20s", "lasts": "10s", "target": "b" });
        let mut document = two_tier_scenario(&policies, &fault);
        let handlers = json!({ "any": [{ "work": "90ms" }] });
        let single_threaded = json!({ "kind": "service", "concurrency": 1, "handlers": handlers });
        document.set("nodes.b", single_threaded).unwrap();
        run_checked(&document)
    };
    let baseline = run_with(false);
    let with_propagation = run_with(true);
    assert!(
        metric_value(&with_propagation, "wasted") < metric_value(&baseline, "wasted") / 2.0,
        "{} and {}",
        metric_value(&with_propagation, "wasted"),
        metric_value(&baseline, "wasted")
    );
    // Without propagation, B keeps serving requests that have already timed out.
    let baseline = metric_value(&baseline, "availability");
    let with_propagation = metric_value(&with_propagation, "availability");
    assert!(baseline < 0.4 && with_propagation > 0.85, "{baseline} and {with_propagation}");
}

#[test]
fn a_deadline_bounds_downstream_calls() {
    let mut document = two_tier_scenario(
        &json!({ "timeout": "5s" }),
        &json!({ "fault": "pause", "at": "20s", "lasts": "20s", "target": "b" }),
    );
    let client_policy = json!({ "deadline": "300ms", "propagate": true });
    document.set("calls.users->a", client_policy).unwrap();
    let run = run_checked(&document);
    // A's call to B ends at the users' 300 ms deadline, not at A's own 5 s timeout.
    let node_a = run.summary.nodes.iter().find(|node| node.node == "a");
    let mean = node_a.and_then(|node| node.time_in_node).expect("a was asked");
    assert!(mean < 0.1, "{mean} s");
    assert!(run.attempts("a->b", Outcome::Timeout) > 150);
}

#[test]
fn fallback_responses_are_counted_separately() {
    let run_with = |fallback: &str| {
        let breaker = json!({ "failures": 3, "open": "5s" });
        run_with_slowdown(&json!({ "timeout": "500ms", "breaker": breaker, "fallback": fallback }))
    };
    let baseline = run_with("none");
    let with_fallback = run_with("static");
    assert!(metric_value(&baseline, "availability") < 0.85);
    assert_eq!(metric_value(&with_fallback, "availability"), 1.0);
    assert_eq!(metric_value(&baseline, "goodput"), metric_value(&with_fallback, "goodput"));
    assert_eq!(metric_value(&baseline, "fallbacks"), 0.0);
    let failure_ratio = 1.0 - metric_value(&baseline, "availability");
    assert!((metric_value(&with_fallback, "fallbacks") - failure_ratio).abs() < 1e-9);
}

#[test]
fn a_fallback_never_confirms_a_write_to_a_store() {
    let error = validation_error(&json!({ "fallback": "static" }));
    assert!(
        error.contains("calls.a->b.fallback") && error.contains("writes that were never stored"),
        "{error}"
    );
    assert_eq!(validation_error(&json!({ "fallback": "none" })), "");
}

#[test]
fn a_slow_call_rate_requires_a_duration_threshold() {
    let breaker = json!({ "rate": { "slow": "50%" } });
    let error = validation_error(&json!({ "breaker": breaker }));
    assert!(error.contains("set `breaker.slow` to a duration"), "{error}");
}

#[test]
fn a_breaker_opens_on_failure_rate_or_slow_call_rate() {
    let rejections = |breaker: Value| {
        let run = run_with_slowdown(&json!({ "timeout": "20s", "breaker": breaker }));
        run.attempts("a->b", Outcome::BreakerOpen)
    };
    let failures_only = json!({ "failures": 5, "open": "2s" });
    assert_eq!(rejections(failures_only), 0, "slow successes are no failures");
    let with_slow_threshold = json!({ "failures": 5, "open": "2s", "slow": "1s" });
    assert!(rejections(with_slow_threshold) > 10);
    let rate = json!({ "slow": "50%", "minimum": 5, "window": "10s" });
    let by_slow_call_rate = json!({ "open": "2s", "slow": "1s", "rate": rate });
    assert!(rejections(by_slow_call_rate) > 10);
    let disabled_breaker = json!({ "enabled": false, "failures": 5, "open": "2s", "slow": "1s" });
    assert_eq!(rejections(disabled_breaker), 0);
}

#[test]
fn a_breaker_can_be_reconfigured_mid_run() {
    let breaker = json!({ "failures": 3, "open": "60s" });
    let fault =
        json!({ "fault": "slow", "at": "20s", "lasts": "10s", "target": "b", "factor": 1000 });
    let mut document =
        two_tier_scenario(&json!({ "timeout": "500ms", "breaker": breaker }), &fault);
    let original_rejections = run_checked(&document).attempts("a->b", Outcome::BreakerOpen);
    let set_fault =
        json!({ "fault": "set", "at": "25s", "path": "calls.a->b.breaker.open", "value": "1s" });
    document.set("faults", json!([fault, set_fault])).unwrap();
    let reconfigured_rejections = run_checked(&document).attempts("a->b", Outcome::BreakerOpen);
    assert!(
        original_rejections > 500 && reconfigured_rejections < 150,
        "{original_rejections} and {reconfigured_rejections}"
    );
}

#[test]
fn a_crash_resets_breaker_state() {
    let fault = json!({ "fault": "pause", "at": "10s", "lasts": "20s", "target": "b" });
    let breaker = json!({ "failures": 3, "open": "600s" });
    let mut document =
        two_tier_scenario(&json!({ "timeout": "500ms", "breaker": breaker }), &fault);
    let rejections = run_checked(&document).attempts("a->b", Outcome::BreakerOpen);
    let restart = json!({ "fault": "restart", "at": "50s", "target": "a", "boot": "1s" });
    document.set("faults", json!([fault, restart])).unwrap();
    let rejections_with_restart = run_checked(&document).attempts("a->b", Outcome::BreakerOpen);
    assert!(
        rejections > 850 && rejections_with_restart < 450,
        "{rejections} and {rejections_with_restart}"
    );
}

#[test]
fn breaker_states_appear_in_the_views() {
    let breaker = json!({ "failures": 3, "open": "30s" });
    let fault = json!({ "fault": "pause", "at": "10s", "lasts": "20s", "target": "b" });
    let run =
        run_checked(&two_tier_scenario(&json!({ "timeout": "500ms", "breaker": breaker }), &fault));
    let state_timelines = &run.summary.state_timelines[0];
    let states: Vec<_> =
        state_timelines.rows[0].spans.iter().map(|span| span.says.as_str()).collect();
    assert_eq!((state_timelines.id.as_str(), state_timelines.rows.len()), ("breakers", 1));
    assert_eq!(states, ["closed", "open", "half open", "closed"]);
    let replay = netsplit_replay::replay::Replay::new(run.plan.clone(), run.recording.clone());
    let frame = |seconds: f64| {
        replay.frame(
            netsplit_base::time::Instant::ZERO + netsplit_base::time::Span::from_secs(seconds),
        )
    };
    let route_index = run.summary.routes.iter().position(|route| route.route == "a->b").unwrap();
    assert_eq!(frame(5.0).routes[route_index].mark, None);
    let mark = frame(20.0).routes[route_index].mark.clone().expect("it is open");
    assert_eq!((mark.badges, mark.says.as_str()), (vec![Badge::BreakerOpen], "breaker open"));
    let row = frame(20.0).processes[0].rows.iter().find(|row| row.label == "breaker to b").cloned();
    assert_eq!(row.map(|row| row.value), Some("open".to_owned()));
}
