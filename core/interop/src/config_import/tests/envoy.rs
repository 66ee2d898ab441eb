//! Envoy imports.

use serde_json::json;

use super::{assert_note, detect_and_import, import_with, policy_names, route_options};

const ENVOY_CONFIG: &str = "
admin: { address: { pipe: { path: /admin } } }
static_resources:
  listeners:
  - filter_chains:
    - filters:
      - typed_config:
          tracing: { provider: { timeout: 1ms } }
          route_config:
            virtual_hosts:
            - name: site
              retry_policy: { retry_on: gateway-error, num_retries: 4, per_try_timeout: 0.5s }
              routes:
              - { match: { prefix: /pay }, route: { cluster: shop, priority: HIGH, timeout: 8s, retry_policy: { retry_on: reset, num_retrys: 5 } } }
              - { match: { prefix: /old }, redirect: { path_redirect: / } }
              - { match: { prefix: / }, route: { weighted_clusters: { clusters: [{ name: shop }, { name: mail }] } } }
  clusters:
  - name: shop
    lb_policy: MAGLEV
    health_checks: [{ timeout: 0.1s }]
    circuit_breakers:
      thresholds: [{ priority: HIGH, max_connections: 500 }, { max_connections: 40, max_pending_requests: 6 }]
  - name: mail
  - name: tracer
";

#[test]
fn routes_inherit_from_their_virtual_host_and_join_their_cluster() {
    let imported = detect_and_import(ENVOY_CONFIG);
    assert_eq!(policy_names(&imported), ["mail", "shop:/", "shop:/pay"]);
    let root = &imported.policies["shop:/"];
    let pay = &imported.policies["shop:/pay"];
    assert_eq!([&root["timeout"], &root["deadline"]], ["500ms", "15s"]);
    assert_eq!(root["retry"]["attempts"], 5);
    assert_eq!(root["retry"]["active"], json!({ "share": "0%", "minimum": 3 }));
    assert_eq!(root["bulkhead"], json!({ "permits": 40, "queue": 6, "wait": "15s" }));
    assert_eq!(pay["bulkhead"], json!({ "permits": 500, "queue": 1024, "wait": "8s" }));
    assert_eq!(pay["retry"]["attempts"], 2);
    assert_eq!(pay["retry"]["on"], json!(["refused", "timeout"]));
    assert!(pay.get("timeout").is_none());
    assert_note(&imported, "retry_policy.num_retrys: not understood");
    assert_note(&imported, "clusters[shop].lb_policy: MAGLEV is not modelled");
    assert_note(&imported, "default: the route timeout is 15s (mail, shop:/)");
    assert!(!imported.notes.concat().contains("admin"));
}

#[test]
fn ambiguous_routes_are_listed_and_can_be_selected() {
    let choice =
        detect_and_import(ENVOY_CONFIG).settings_for("web->shop").unwrap_err().choice.unwrap();
    assert_eq!(choice.option, "route");
    assert_eq!(choice.values, ["shop:/", "shop:/pay"]);
    for route_name in ["shop:/pay", "/pay"] {
        let imported = import_with(ENVOY_CONFIG, &route_options(route_name)).unwrap();
        assert_eq!(policy_names(&imported), ["shop:/pay"]);
        assert!(imported.settings_for("web->shop").is_ok());
    }
    assert!(import_with(ENVOY_CONFIG, &route_options("/nope")).unwrap_err().choice.is_some());
}

#[test]
fn config_dumps_join_dynamic_resources() {
    let all_requests = json!({ "defaultValue": { "numerator": 100 } });
    let limit = json!({ "name": "envoy.filters.http.local_ratelimit", "typedConfig": {
        "tokenBucket": { "maxTokens": 30, "tokensPerFill": 10, "fillInterval": "2s" },
        "filterEnabled": all_requests, "filterEnforced": all_requests
    } });
    let manager = json!({ "rds": { "routeConfigName": "80" }, "httpFilters": [limit] });
    let listener = json!({ "filterChains": [{ "filters": [{ "typedConfig": manager }] }] });
    let routes = json!([{ "route": { "cluster": "shop", "timeout": { "seconds": 1, "nanos": 500_000_000 } } }]);
    let cluster = json!({ "name": "shop", "http2ProtocolOptions": {}, "circuitBreakers": { "thresholds": [{ "maxConnections": 1, "maxRequests": 70 }] } });
    let dump = json!({ "configs": [
        { "dynamicActiveClusters": [{ "cluster": cluster }] },
        { "dynamicListeners": [{ "activeState": { "listener": listener } }] },
        { "dynamicRouteConfigs": [{ "routeConfig": { "name": "80", "virtualHosts": [{ "routes": routes }] } }] }
    ] });
    let expected = json!({
        "timeout": "1.5s", "balance": "round-robin", "bulkhead": { "permits": 70, "queue": 0 },
        "limit": { "by": "token-bucket", "rate": "5/s", "burst": 30 }
    });
    assert_eq!(detect_and_import(&dump.to_string()).policies["shop"], expected);
}

#[test]
fn settings_without_effect_are_reported() {
    let imported = detect_and_import(
        "retry_policy: { retry_on: connect-failure, retriable_status_codes: [503] }
outlier_detection: { consecutive_gateway_failure: 2 }",
    );
    assert_eq!(imported.policies[""]["retry"]["on"], json!(["refused"]));
    assert_eq!(imported.policies[""]["eject"]["failures"], 5);
    assert_note(&imported, "retriable_status_codes: has no effect");
    assert_note(&imported, "consecutive_gateway_failure: has no effect");
}

#[test]
fn grpc_conditions_apply_only_to_an_http2_cluster() {
    let count_retried_failures = |cluster: &str| {
        let imported = detect_and_import(&format!(
            "routes: [{{ route: {{ cluster: a, retry_policy: {{ retry_on: 'internal,resource-exhausted,cancelled,reset' }} }} }}]\n\
            ---\nclusters: [{{ name: a, {cluster} }}]"
        ));
        assert_note(&imported, "gRPC");
        imported.policies["a"]["retry"]["on"].as_array().unwrap().len()
    };
    assert_eq!(count_retried_failures("type: STATIC"), 2);
    assert_eq!(count_retried_failures("http2_protocol_options: {}"), 4);
}

#[test]
fn a_connect_timeout_is_imported_if_it_can_expire() {
    let import_pool = |timeout: &str| {
        let text = format!(
            "routes: [{{ route: {{ cluster: a }} }}]\n---\nclusters: [{{ name: a, connect_timeout: {timeout} }}]"
        );
        detect_and_import(&text).policies["a"]["connections"].clone()
    };
    assert_eq!(import_pool("0.25s")["connect_timeout"], "250ms");
    assert!(import_pool("15s").is_null());
}

#[test]
fn an_unknown_listener_field_is_named() {
    let imported = detect_and_import(
        "static_resources:
  listeners: [{ name: in, address: { pipe: { path: a } }, per_connection_buffer_limit_bytes: 9 }]
  clusters: [{ name: a, connect_timeout: 1s }]",
    );
    assert_note(&imported, "per_connection_buffer_limit_bytes: not modelled");
    assert!(!imported.notes.concat().contains("address"));
}
