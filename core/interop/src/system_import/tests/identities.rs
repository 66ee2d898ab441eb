//! Tests how peers, topics, methods and replicas are identified from spans.

use serde_json::{Value, json};

use super::{Model, import_files, import_spans, recording, simulated_median, tagged_recording};

/// Imports a recording in which each request has one outgoing span of `kind`. A client span also has a child span that opens its connection.
fn model_with_call(kind: &'static str, tags: impl Fn(usize) -> Value) -> Model {
    import_spans(&tagged_recording(30, |trace| {
        let mut spans = vec![
            ((1, 0, "a", "SERVER", 0, 30), json!({})),
            ((2, 1, "a", kind, 0, 20), tags(trace as usize)),
        ];
        spans.extend((kind == "CLIENT").then(|| ((3, 2, "a", "", 0, 2), json!({}))));
        spans
    }))
}

fn keys(object: &Value) -> Vec<&String> {
    object.as_object().unwrap().keys().collect()
}

#[test]
fn a_url_names_a_peer_by_its_host_alone() {
    for (tag, url, peer) in [
        ("http.url", "https://pay.io:443/secret?secret", Some("pay-io")),
        ("url.full", "http://secret:secret@pay:81#secret", Some("pay-81")),
        ("url.full", "http://pay.otel.svc/", Some("pay-otel-svc")),
        ("url.full", "http://otel-demo-pay/", Some("otel-demo-pay")),
        ("url.full", "http://shop-otel-collector/", None),
        ("url.full", "http://collector:4318/v1/traces", None),
        ("http.url", "/login?next=https://secret/", None),
    ] {
        let model = model_with_call("CLIENT", |_| json!({ tag: url }));
        let nodes: Vec<_> = [Some("a"), peer, Some("users")].into_iter().flatten().collect();
        assert_eq!(keys(&model.document.value()["nodes"]), nodes);
        assert_eq!(simulated_median(&model), 0.03);
        assert!(!(model.document.text() + &json!(model.report).to_string()).contains("secret"));
    }
    let webhook_model =
        model_with_call("CLIENT", |trace| json!({ "url.full": format!("http://h{trace}/") }));
    assert_eq!(webhook_model.report.leaf_calls["a -> other hosts"], 6);
}

#[test]
fn a_topic_may_start_with_the_user() {
    for (suffix, expected) in [("", "id"), (".orders", "id-orders")] {
        let model = model_with_call("PRODUCER", |trace| {
            let name = ["annika", "bodo", "cem", "dora"][trace % 4].to_owned() + suffix;
            json!({ "messaging.system": "nats", "messaging.destination.name": name })
        });
        let topics = &model.document.value()["nodes"]["nats"]["topics"];
        assert_eq!(keys(topics), [expected]);
    }
}

#[test]
fn per_user_topics_are_one_topic() {
    for (words, template, expected) in [
        (&["annika"][..], "order.{user}", &["order-user"][..]),
        (&["annika", "bodo", "cem", "dora"], "", &["order-id"]),
        (&["annika.cem", "bodo_dora", "cem", "dora"], "", &["order-id"]),
        (
            &["added", "created", "deleted", "updated"],
            "",
            &["order-added", "order-created", "order-deleted", "order-updated"],
        ),
    ] {
        let model = model_with_call("PRODUCER", |trace| {
            let name = format!("order.{}", words[trace % words.len()]);
            json!({ "messaging.system": "nats", "messaging.destination.name": name, "messaging.destination.template": template })
        });
        assert_eq!(keys(&model.document.value()["nodes"]["nats"]["topics"]), expected);
    }
}

#[test]
fn only_the_method_of_an_rpc_is_trusted() {
    for (name, method, expected) in [
        ("Tune annika", "Tune", "tune"),
        ("annika/Tune", "Tune", "tune"),
        ("get annika", "", "get-hidden"),
        ("/lute.Lute/Tune", "", "lute-tune"),
    ] {
        let mut spans = recording(1, |_| vec![(1, 0, "a", "SERVER", 0, 30)]);
        spans[0]["name"] = json!(name);
        spans[0]["tags"] = json!({ "rpc.system": "grpc", "rpc.method": method });
        assert_eq!(import_spans(&spans).report.entries[0].request_type, expected);
    }
}

#[test]
fn pods_that_replace_each_other_are_not_replicas() {
    let mut spans = recording(120, |_| vec![(1, 0, "a", "SERVER", 0, 30)]);
    for (trace, span) in spans.iter_mut().enumerate() {
        span["localEndpoint"]["ipv4"] = json!(format!("10.0.{}.{}", trace / 40, trace % 2));
    }
    assert_eq!(import_spans(&spans).document.value()["nodes"]["a"]["replicas"], 2);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_load_level_is_checked_with_its_own_replicas() {
    // The `day` recording has two pods at 45 requests/s each. One pod alone could serve at most 60 requests/s.
    let pod_recording = |rate: f64, hour: u64, pod: u32| {
        let text = super::queueing_recording(rate, hour, true);
        let text = text.replace("\"traceId\":\"", &format!("\"traceId\":\"{pod}"));
        text.replace("\"serviceName\"", &format!("\"ipv4\":\"10.0.0.{pod}\",\"serviceName\""))
    };
    let day = pod_recording(45.0, 2, 1) + &pod_recording(45.0, 2, 2);
    let model = import_files(&[("night", &pod_recording(25.0, 1, 1)), ("day", &day)]).unwrap();
    assert_eq!(model.document.value()["nodes"]["b"]["concurrency"], 3);
    let p50 = model.report.entries[1].quantiles[0];
    assert!(p50.error().unwrap().abs() < 0.3, "{p50:?}");
}

#[test]
fn a_rare_missing_parent_is_no_entry_point() {
    let mut spans =
        recording(10, |_| vec![(1, 0, "a", "SERVER", 0, 30), (2, 1, "b", "SERVER", 0, 20)]);
    spans.remove(0);
    let report = import_spans(&spans).report;
    assert_eq!(report.entries.len(), 1);
    assert_eq!(report.coverage().unwrap(), "The model covers 90 % of the traces (9 of 10 traces).");
}

#[test]
fn a_failed_fit_is_recorded() {
    // The two calls always add up to 100 ms. The model samples them independently, so its tail latency is too high.
    for (spread, should_fail) in [(0, false), (2, true)] {
        let model = import_spans(&recording(40, |trace| {
            let first_duration = 10 + spread * trace;
            vec![
                (1, 0, "a", "SERVER", 0, 100),
                (2, 1, "b", "SERVER", 0, first_duration),
                (3, 1, "c", "SERVER", first_duration, 100 - first_duration),
            ]
        }));
        assert_eq!(model.document.value()["recorded"]["fit"] == "failed", should_fail);
    }
}

#[test]
fn a_post_is_a_write_even_if_the_span_name_omits_the_method() {
    let model = import_spans(&tagged_recording(30, |trace| {
        let method = if trace % 2 == 0 { "GET" } else { "POST" };
        vec![((1, 0, "a", "SERVER", 0, 30), json!({ "http.method": method }))]
    }));
    let requests = model.document.value()["requests"].as_object().unwrap();
    let writes = requests.values().filter(|request| request["does"] == "write");
    assert_eq!((requests.len(), writes.count()), (2, 1));
}
