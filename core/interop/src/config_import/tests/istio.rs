//! Istio imports.

use netsplit_base::time::Span;
use serde_json::json;

use super::{assert_note, detect_and_import, policy_names};

#[test]
fn routes_join_the_subset_in_their_namespace() {
    let imported = detect_and_import(
        "
kind: VirtualService
metadata: { name: shop, namespace: eu }
spec:
  http:
  - name: canary
    timeout: 1m30s
    retries: { retryOn: 5xx }
    route: [{ destination: { host: shop, subset: v2 } }]
  - route: [{ destination: { host: shop } }]
---
kind: DestinationRule
metadata: { name: eu }
spec:
  host: shop.eu.svc.cluster.local
  trafficPolicy:
    connectionPool: { tcp: { maxConnections: 8 }, http: { http1MaxPendingRequests: 3 } }
    outlierDetection: { consecutive5xxErrors: 0, consecutiveGatewayErrors: 6 }
  subsets:
  - { name: v2, trafficPolicy: { connectionPool: { http: { http2MaxRequests: 50 } } } }
---
kind: DestinationRule
metadata: { name: us, namespace: us }
spec:
  host: shop
  trafficPolicy:
    outlierDetection: { consecutive5xxErrors: 9 }
    portLevelSettings: [{ port: { number: 81 }, loadBalancer: { simple: RANDOM } }]
",
    );
    let expected = ["shop.eu:canary:v2", "shop.eu:default", "shop.us", "shop.us:port-81"];
    assert_eq!(policy_names(&imported), expected);
    let [canary, default_route, us_policy, port_policy] =
        expected.map(|name| &imported.policies[name]);
    assert_eq!(canary["timeout"].as_str().unwrap().parse(), "90s".parse::<Span>());
    assert_eq!(canary["retry"], json!({ "attempts": 1 }));
    assert_eq!(canary["bulkhead"], json!({ "permits": 50, "queue": 0 }));
    assert_eq!(canary["eject"]["failures"], 6);
    assert_eq!(default_route["retry"]["attempts"], 3);
    assert_eq!(
        [&default_route["bulkhead"]["permits"], &default_route["bulkhead"]["queue"]],
        [8, 3]
    );
    assert_eq!(us_policy["eject"]["failures"], 9);
    assert_eq!(us_policy["balance"], "two-choices");
    assert_eq!(*port_policy, json!({ "balance": "random" }));
    assert_note(&imported, "has 2 retries (shop.eu:default)");
}

#[test]
fn a_rule_for_one_caller_uses_the_shared_route() {
    let imported = detect_and_import(
        "
http: [{ retries: { attempts: 1, retryOn: '429' }, route: [{ destination: { host: shop } }] }]
---
host: shop
workloadSelector: { matchLabels: { app: web } }
trafficPolicy: { loadBalancer: { simple: RANDOM } }
",
    );
    assert_eq!(policy_names(&imported), ["shop", "web-to-shop"]);
    let call = &imported.policies["web-to-shop"];
    assert_eq!(call["retry"]["on"], json!(["too many requests"]));
    assert_eq!(call["balance"], "random");
    assert!(imported.policies["shop"].get("balance").is_none());
}

#[test]
fn defaults_do_not_hide_the_policies_of_subsets() {
    let imported = detect_and_import(
        "
host: shop
subsets:
- { name: a, trafficPolicy: { loadBalancer: { simple: RANDOM } } }
- { name: b, trafficPolicy: { loadBalancer: { simple: ROUND_ROBIN } } }
",
    );
    assert_eq!(policy_names(&imported), ["shop:a", "shop:b"]);
    assert!(imported.settings_for("web->shop").is_err());
}

#[test]
fn a_misspelt_kind_is_reported() {
    let imported = detect_and_import(
        "
apiVersion: networking.istio.io/v1
kind: VIRTUALSERVICE
spec: { http: [{ timeout: 1s }] }
---
kind: DestinationRule
spec: { host: shop, trafficPolicy: { loadBalancer: { simple: RANDOM } } }
",
    );
    assert_note(&imported, "found \"VIRTUALSERVICE\"");
}
