//! Tests which settings the import notes report, with and without a selected route or method.

use super::{ImportOptions, assert_note, detect_and_import, import_with, route_options};

const ENVOY: &str = "
request_timeout: 3s
stream_idle_timeout: 1s
request_headers_timeout: 0s
common_http_protocol_options: { max_stream_duration: 2s }
route_config:
  virtual_hosts:
  - routes:
    - { match: { prefix: /a }, route: { cluster: a, idle_timeout: 1s } }
    - { match: { prefix: /b }, route: { cluster: a, hash_policy: [{}] } }
    - { match: { prefix: /c }, route: { cluster: c } }
clusters:
- { name: a, common_lb_config: { healthy_panic_threshold: { value: 0 } } }
- { name: c, http2_protocol_options: { max_concurrent_streams: 9 } }
";

#[track_caller]
fn assert_notes(
    text: &str,
    options: &ImportOptions,
    expected_notes: &[&str],
    absent_notes: &[&str],
) {
    let imported = import_with(text, options).unwrap();
    for part in expected_notes {
        assert_note(&imported, part);
    }
    for part in absent_notes {
        assert!(!imported.notes.concat().contains(part), "{part}: {imported:#?}");
    }
}

#[test]
fn envoy_timeouts_and_limits_outside_routes_are_reported() {
    let imported = detect_and_import(ENVOY);
    for key in
        ["request_timeout", "stream_idle_timeout", "max_stream_duration", "max_concurrent_streams"]
    {
        assert_note(&imported, &format!("{key}: not modelled"));
    }
    assert_note(&imported, "healthy_panic_threshold: the panic threshold is not modelled");
    assert!(!imported.notes.concat().contains("request_headers_timeout"));
}

#[test]
fn an_envoy_route_has_only_its_own_notes() {
    let expected_notes = ["request_timeout", "route.idle_timeout", "clusters[a]"];
    assert_notes(ENVOY, &route_options("/a"), &expected_notes, &["hash_policy", "clusters[c]"]);
}

#[test]
fn an_istio_route_has_only_its_own_notes() {
    let text = "
http:
- { route: [{ destination: { host: a } }], fault: { abort: {} } }
- { route: [{ destination: { host: b } }], mirror: { host: c } }
---
kind: DestinationRule
spec: { host: b, trafficPolicy: { loadBalancer: { warmupDurationSecs: 5s } } }
";
    assert_notes(text, &route_options("a"), &["fault"], &["mirror", "warmup"]);
    assert_notes(text, &route_options("b"), &["mirror", "warmup"], &["http[0]"]);
}

#[test]
fn a_grpc_method_has_only_its_own_notes() {
    let text = "
loadBalancingPolicy: grpclb
methodConfig:
- { name: [{ service: a.B }], timeout: 1s, waitForReady: true }
- { name: [{ service: a.B, method: Get }], timeout: 2s, retries: 1 }
";
    let options = ImportOptions { method: Some("a.B/Get".to_owned()), ..ImportOptions::default() };
    assert_notes(text, &options, &["grpclb", "retries"], &["waitForReady"]);
}
