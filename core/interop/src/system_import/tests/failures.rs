//! Tests the inferred timeouts, retries, optional dependencies and caches by simulating the imported model.

use netsplit_scenario::runner;
use serde_json::{Value, json};

use super::{Model, SpanRow, import_files, import_spans, tagged_recording};

/// Simulates about 1,000 requests and returns a metric. `crashed_node`, if given, is down for the whole run.
fn simulate_metric(model: &Model, name: &str, crashed_node: Option<&str>) -> f64 {
    let mut document = model.document.clone();
    document.set("duration", json!("1000s")).unwrap();
    if let Some(target) = crashed_node {
        document.intervene(json!({ "fault": "crash", "at": "0s", "target": target }));
    }
    let run = runner::run(&document, 1).unwrap();
    run.summary.metric(name).unwrap().value.unwrap()
}

#[track_caller]
fn assert_availability(model: &Model, crashed_node: Option<&str>, expected: f64) {
    let actual = simulate_metric(model, "availability", crashed_node);
    assert!((actual - expected).abs() < 0.025, "{actual}");
}

/// Builds a trace in which `a` calls `b` once per letter, 10 ms apart. `o` succeeds, `e` fails, `r` is refused, `n` gets a 404, and `t` times out
/// after 200 ms. `l` is a timeout whose server span is lost. A trailing `!` makes `a` fail too.
fn trace_with_outcomes(outcomes: &str) -> Vec<(SpanRow, Value)> {
    let mut spans = Vec::new();
    let mut now = 0;
    for (letter, id) in outcomes.trim_end_matches('!').chars().zip(2..) {
        let client_millis = if "tl".contains(letter) { 200 } else { 20 };
        let mut tags = json!({ "url.full": "http://b:81/", "error": letter != 'o' });
        if letter == 'n' {
            tags["http.status_code"] = json!(404);
        }
        spans.push(((id, 1, "a", "CLIENT", now, client_millis), tags));
        if !"rl".contains(letter) {
            let server_millis = if letter == 't' { 900 } else { 20 };
            let tags = json!({ "error": letter == 'e', "http.route": "/list" });
            spans.push(((id + 20, id, "b", "SERVER", now, server_millis), tags));
        }
        now += client_millis + 10;
    }
    let tags = json!({ "error": outcomes.ends_with('!') });
    spans.push(((1, 0, "a", "SERVER", 0, now), tags));
    spans
}

/// Builds a recording in which one request in ten has `rare_outcomes` and the rest have `usual_outcomes`.
fn with_rare_outcome(usual_outcomes: &str, rare_outcomes: &str) -> Vec<Value> {
    tagged_recording(50, |trace| {
        trace_with_outcomes(if trace % 10 == 0 { rare_outcomes } else { usual_outcomes })
    })
}

fn call_policy(model: &Model) -> &Value {
    &model.document.value()["calls"]["a->b"]
}

#[test]
fn a_retried_dependency_is_required() {
    for outcomes in ["eo", "ro", "to", "lo"] {
        let model = import_spans(&with_rare_outcome("o", outcomes));
        let retry = &call_policy(&model)["retry"];
        assert_eq!((&retry["attempts"], &retry["base"]), (&json!(2), &json!("10ms")), "{outcomes}");
        assert!(model.document.is_assumed("calls.a->b.retry"));
        assert!(model.report.entries[0].quantiles[1].error().unwrap().abs() < 0.02, "{outcomes}");
        assert_availability(&model, None, 1.0);
        assert_availability(&model, Some("b"), 0.0);
    }
}

#[test]
fn retries_that_never_helped_keep_the_error_rate() {
    for outcomes in ["eee!", "ttt!"] {
        let model = import_spans(&with_rare_outcome("o", outcomes));
        assert_eq!(call_policy(&model)["retry"]["attempts"], 3);
        assert!(!model.document.is_assumed("calls.a->b.retry"));
        assert_availability(&model, None, 0.9);
    }
}

#[test]
fn a_handled_error_is_neither_a_retry_nor_a_fallback() {
    for (usual_outcomes, rare_outcomes) in [("ooo", "oeo"), ("o", "n")] {
        let model = import_spans(&with_rare_outcome(usual_outcomes, rare_outcomes));
        assert!(call_policy(&model).is_null(), "{rare_outcomes}");
        assert_availability(&model, None, 1.0);
        assert_availability(&model, Some("b"), 0.0);
    }
}

#[test]
fn a_timeout_ends_as_many_calls_as_in_the_traces() {
    for (outcomes, healthy_availability, outage_availability) in
        [("t!", 0.9, 0.0), ("l!", 0.9, 0.0), ("t", 1.0, 1.0)]
    {
        let model = import_spans(&with_rare_outcome("o", outcomes));
        assert_eq!(call_policy(&model), &json!({ "timeout": "200ms" }));
        assert_eq!(model.report.entries[0].quantiles[2].simulated, Some(0.21));
        assert_availability(&model, None, healthy_availability);
        assert_availability(&model, Some("b"), outage_availability);
    }
}

#[test]
fn a_span_that_ends_late_does_not_move_the_timeout() {
    let mut spans = with_rare_outcome("o", "t!");
    // Lengthen the client spans of one timeout and one success.
    for client in [0, 3] {
        spans[client]["duration"] = json!(400_000);
        spans[client + 2]["duration"] = json!(410_000);
    }
    let model = import_spans(&spans);
    assert_eq!(call_policy(&model)["timeout"], "200ms");
    assert_availability(&model, None, 0.9);
}

#[test]
fn a_mesh_policy_keeps_the_traced_timeout() {
    let mesh = "{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: b}, spec: {hosts: [b], http: [{timeout: 5s, route: [{destination: {host: b}}]}]}}";
    let traces = json!(with_rare_outcome("o", "t")).to_string();
    let model = import_files(&[("a.json", &traces), ("b.yaml", &format!("---\n{mesh}"))]).unwrap();
    assert_eq!(
        [&call_policy(&model)["timeout"], &call_policy(&model)["deadline"]],
        ["200ms", "5s"]
    );
}

#[test]
fn a_rejected_statement_does_not_make_a_database_optional() {
    let model = import_spans(&tagged_recording(20, |trace| {
        let tags = json!({ "db.system": "mysql", "error": trace % 4 == 0 });
        vec![((1, 0, "a", "SERVER", 0, 30), json!({})), ((2, 1, "a", "CLIENT", 0, 20), tags)]
    }));
    assert_availability(&model, None, 1.0);
    assert_availability(&model, Some("mysql"), 0.0);
}

#[test]
fn without_its_cache_a_request_takes_the_miss_path_or_fails() {
    for method in ["GET", "POST"] {
        let with_misses = |misses: u64| {
            import_spans(&tagged_recording(20, |trace| {
                let (count, duration) = if trace < misses { (4, 90) } else { (2, 5) };
                let store = |system: &str| json!({ "db.system": system });
                let route = json!({ "http.method": method, "http.route": "/" });
                let spans = [
                    ((1, 0, "a", "SERVER", 0, duration), route),
                    ((2, 1, "a", "CLIENT", 0, 1), store("redis")),
                    ((3, 1, "a", "CLIENT", 2, 80), store("mysql")),
                    ((4, 1, "a", "CLIENT", 85, 1), store("redis")),
                ];
                spans[..count].to_vec()
            }))
        };
        let cache_aside = with_misses(2);
        assert!((simulate_metric(&cache_aside, "p50", None) - 0.005).abs() < 0.001);
        assert!((simulate_metric(&cache_aside, "p50", Some("redis")) - 0.088).abs() < 0.003);
        assert_availability(&cache_aside, Some("redis"), 1.0);
        assert_availability(&with_misses(0), Some("redis"), 0.0);
    }
}

#[test]
fn errors_do_not_lower_the_assumed_slo() {
    for (route, expected_slo) in
        [("/cart", "availability of items >= 99%"), ("/items", "availability >= 99%")]
    {
        let model = import_spans(&tagged_recording(20, |trace| {
            let tags = json!({ "http.route": if trace < 8 { route } else { "/items" }, "error": trace < 8 });
            vec![((1, 0, "a", "SERVER", 0, 30), tags)]
        }));
        assert_eq!(model.document.value()["objectives"][0]["want"], expected_slo);
        assert!(model.document.is_assumed("objectives"));
    }
}

#[test]
fn a_failure_that_becomes_a_4xx_response_is_no_fallback() {
    for (tag, code) in
        [("http.status_code", 424), ("rpc.grpc.status_code", 9), ("rpc.grpc.status_code", 14)]
    {
        let model = import_spans(&tagged_recording(50, |trace| {
            if trace % 10 > 0 {
                return trace_with_outcomes("o");
            }
            let mut spans = trace_with_outcomes("e");
            spans.last_mut().unwrap().1 = json!({ tag: code });
            spans
        }));
        assert_availability(&model, Some("b"), 0.0);
    }
}

#[test]
fn every_call_of_an_untraced_proxy_is_an_entry_point() {
    let model = import_spans(&tagged_recording(50, |trace| {
        let rows = match trace {
            0 => vec![(1, 0, "web", "SERVER", 0, 1)],
            _ => vec![(1, 8, "auth", "SERVER", 0, 5), (2, 9, "web", "SERVER", 6, 20)],
        };
        rows.into_iter().map(|row| (row, json!({}))).collect()
    }));
    assert_eq!(model.report.covered_traces, 50);
    assert_availability(&model, Some("auth"), 0.5);
}
