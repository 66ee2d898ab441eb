//! Exports Istio resources: a `DestinationRule` for each call and a `VirtualService` for each callee.

use std::collections::BTreeMap;

use netsplit_base::time::Span;
use netsplit_scenario::scenario::{Call, OutlierDetection};
use serde_json::{Value, json};

use super::envoy::{
    PROXY_DIFFERENCES, QUEUE_COMMENT, avoids_failed_host, connect_timeout, exports_key, lb_policy,
    max_connections, min_retry_concurrency, percent, retry_conditions,
};
use super::outliers::{
    EJECTION_DIFFERENCES, EXPIRY_COMMENT, counts_http_500, expiry_interval, panic_threshold,
    sweep_interval,
};
use super::policies::{
    CallPolicies, has_exponential_backoff, honours_retry_after, is_retried, protobuf_duration,
    retryable_statuses, single_attempt_timeout, total_timeout,
};
use super::yaml::{Map, Yaml};
use super::{BREAKER_DIFFERENCES, Difference, Export, Product};

pub(super) const PRODUCT: Product = Product {
    comment_prefix: Some("#"),
    header_lines: &[
        "This configuration is for Istio 1.27 and later (networking.istio.io/v1). Omitted settings use Istio's defaults.",
        "The resources select workloads by their `app` label, and assume that all services are in the same namespace.",
    ],
    differences: &[
        PROXY_DIFFERENCES,
        EJECTION_DIFFERENCES,
        DIFFERENCES,
        BREAKER_DIFFERENCES,
        super::INNER_BREAKER,
    ],
    exports_key,
    write,
};

const DIFFERENCES: &[Difference] = &[
    (
        trips_on_failure_rate,
        "breaker: no equivalent for the failure rate threshold in breaker.rate, so the breaker is not exported",
    ),
    (
        |call| call.breaker.is_some() && !trips_on_failure_rate(call),
        "breaker.open: the ejection time grows each time the same instance is ejected",
    ),
    (
        |call| call.eject.as_ref().is_some_and(|eject| eject.always_one),
        "eject.most: Istio ejects nothing if ejecting one instance would exceed maxEjectionPercent; raise that percentage if you deploy fewer replicas than you simulated",
    ),
    (
        |call| call.eject.is_some(),
        "eject.longest: no equivalent; the maximum ejection time is 300 s",
    ),
    (
        |call| has_exponential_backoff(call) && call.retry.factor != 2.0,
        "retry.factor: the backoff multiplier is always 2",
    ),
    (
        |call| call.health_check.is_some(),
        "health_check: no equivalent; use a Kubernetes readiness probe",
    ),
    (|call| call.hedge.is_some(), "hedge: no equivalent"),
    (|call| call.limit.is_some(), "limit: no equivalent in these resources; use an EnvoyFilter"),
    (
        has_exponential_backoff,
        "retry.cap: no equivalent; the maximum backoff is ten times retry.base",
    ),
    (
        |call| is_retried(call) && call.retry.idempotent_only,
        "retry.idempotent_only: no equivalent; non-idempotent requests are retried too",
    ),
    (honours_retry_after, "retry.retry_after: no equivalent"),
];

fn trips_on_failure_rate(call: &Call) -> bool {
    call.breaker.as_ref().is_some_and(|breaker| breaker.rate.is_some())
}

fn write(all_calls: &[CallPolicies]) -> Export {
    let mut calls_by_callee: BTreeMap<&str, Vec<&CallPolicies>> = BTreeMap::new();
    for policies in all_calls {
        calls_by_callee.entry(&policies.callee).or_default().push(policies);
    }
    let services = calls_by_callee.iter().map(|(callee, calls)| virtual_service(callee, calls));
    let resources = all_calls.iter().filter_map(destination_rule).chain(services);
    let texts: Vec<_> = resources.map(|resource| resource.yaml_text()).collect();
    Export { text: texts.join("---\n"), notes: Vec::new() }
}

fn resource(kind: &str, name: &str, spec: Map) -> Map {
    Map::default()
        .with("apiVersion", "networking.istio.io/v1")
        .with("kind", kind)
        .with("metadata", Map::default().with("name", name))
        .with("spec", spec)
}

/// Formats a duration. Istio requires at least 1 ms.
fn format_duration(span: Span) -> String {
    protobuf_duration(span.max(Span::from_millis(1)))
}

fn destination_rule(policies: &CallPolicies) -> Option<Map> {
    let call = &policies.call;
    let load_balancer = Map::default().with_comment(
        "simple",
        policies.is_known("balance").then(|| lb_policy(call)),
        "balance",
    );
    let policy = Map::default()
        .with("loadBalancer", load_balancer)
        .with("connectionPool", connection_pool(policies))
        .with("outlierDetection", outlier_detection(policies))
        .with("retryBudget", retry_budget(call));
    if policy.is_empty() {
        return None;
    }
    let caller_selector = json!({ "matchLabels": { "app": policies.caller } });
    let spec = Map::default()
        .with("host", policies.callee.as_str())
        .with("workloadSelector", caller_selector)
        .with("trafficPolicy", policy);
    Some(resource("DestinationRule", &policies.export_name, spec))
}

fn connection_pool(policies: &CallPolicies) -> Map {
    let call = &policies.call;
    let bulkhead = call.bulkhead.as_ref();
    let permits = bulkhead.map(|bulkhead| bulkhead.permits);
    let (connections, source) = max_connections(call).unzip();
    let (queue, queue_comment) = match bulkhead {
        Some(bulkhead) => (Some(bulkhead.queue.max(1)), QUEUE_COMMENT),
        None => (connections.map(|_| u32::MAX / 2), "no limit"),
    };
    let (timeout, timeout_comment) = connect_timeout(policies, single_attempt_timeout(call).0);
    let tcp = Map::default()
        .with_comment("connectTimeout", timeout.map(format_duration), timeout_comment)
        .with_comment("maxConnections", connections, source.unwrap_or_default());
    let http = Map::default()
        .with_comment("http2MaxRequests", permits, "bulkhead.permits")
        .with_comment("http1MaxPendingRequests", queue, queue_comment);
    Map::default().with("http", http).with("tcp", tcp)
}

/// Istio never sets Envoy's `always_eject_one_host`, so the percentage must be large enough to eject one instance. The minimum is 1, because Istio
/// replaces 0 with its default.
fn max_ejection_percent(eject: &OutlierDetection, replicas: Option<u64>) -> (u64, &'static str) {
    let configured_percent = (percent(eject.most) as u64).max(1);
    match replicas
        .filter(|count| *count > 1 && eject.always_one)
        .map(|count| 100_u64.div_ceil(count))
    {
        Some(per_instance) if per_instance > configured_percent => {
            (per_instance, "eject.most, raised so that one instance can be ejected")
        }
        _ => (configured_percent, "eject.most"),
    }
}

fn outlier_detection(CallPolicies { call, callee_replicas: replicas, .. }: &CallPolicies) -> Map {
    if let Some(eject) = &call.eject {
        let (max_percent, comment) = max_ejection_percent(eject, *replicas);
        let (interval, interval_source) = sweep_interval(eject);
        let (panic_percent, panic_source) = panic_threshold(eject);
        let threshold = if counts_http_500(eject) {
            Map::default().with_comment("consecutive5xxErrors", eject.failures, "eject.failures")
        } else {
            Map::default()
                .with_comment("consecutiveGatewayErrors", eject.failures, "eject.failures")
                .with_comment("consecutive5xxErrors", 0, "eject.on")
        };
        return threshold
            .with_comment("baseEjectionTime", format_duration(eject.lasts), "eject.lasts")
            .with_comment("interval", format_duration(interval), interval_source)
            .with_comment("minHealthPercent", panic_percent as u32, panic_source)
            .with_comment("maxEjectionPercent", max_percent, comment);
    }
    let Some(breaker) = call.breaker.as_ref().filter(|breaker| breaker.rate.is_none()) else {
        return Map::default();
    };
    Map::default()
        .with_comment("consecutive5xxErrors", breaker.failures, "breaker.failures")
        .with_comment("interval", format_duration(expiry_interval(breaker.open)), EXPIRY_COMMENT)
        .with_comment("baseEjectionTime", format_duration(breaker.open), "breaker.open")
        .with("maxEjectionPercent", 100)
}

fn retry_budget(call: &Call) -> Map {
    let retry = &call.retry;
    let (ratio, comment) = match (&retry.active, &retry.budget) {
        (Some(active), _) => (active.share, "retry.active.share"),
        (None, Some(budget)) => (budget.ratio, "retry.budget.ratio"),
        (None, None) => return Map::default(),
    };
    let (minimum, source) = match min_retry_concurrency(call) {
        (0, _) => (1, "retry.active.minimum; must be at least 1, because Istio reads 0 as 3"),
        other => other,
    };
    Map::default().with_comment("percent", percent(ratio), comment).with_comment(
        "minRetryConcurrency",
        minimum,
        source,
    )
}

fn virtual_service(callee: &str, calls: &[&CallPolicies]) -> Map {
    let default_route = Map::default().with_comment(
        "route",
        destination(callee),
        "default route for callers without policies",
    );
    let is_imported = calls.iter().any(|policies| policies.assumed_defaults.is_some());
    let default_route = default_route.with("retries", retry_policy(&Call::default(), !is_imported));
    let routes = calls.iter().map(|policies| route(policies));
    let routes: Yaml = routes.chain([default_route]).collect();
    let spec = Map::default().with("hosts", json!([callee])).with("http", routes);
    resource("VirtualService", callee, spec)
}

fn destination(callee: &str) -> Value {
    json!([{ "destination": { "host": callee } }])
}

fn route(policies: &CallPolicies) -> Map {
    let call = &policies.call;
    let (timeout, comment) = total_timeout(call);
    let caller_match = json!([{ "sourceLabels": { "app": policies.caller } }]);
    Map::default()
        .with("name", policies.export_name.as_str())
        .with("match", caller_match)
        .with("route", destination(&policies.callee))
        .with_comment("timeout", timeout.map(format_duration), comment)
        .with("retries", retry_policy(call, policies.is_known("retry")))
}

fn retry_policy(call: &Call, overrides_default: bool) -> Map {
    if !is_retried(call) {
        return Map::default().with_comment(
            "attempts",
            overrides_default.then_some(0),
            "no retries; Istio's default is 2",
        );
    }
    let retry = &call.retry;
    let base = has_exponential_backoff(call).then_some(retry.base);
    let base = format_duration(base.unwrap_or(Span::ZERO));
    Map::default()
        .with_comment("attempts", retry.attempts - 1, "retry.attempts, excluding the first attempt")
        .with_comment("retryOn", conditions_and_statuses(call), "retry.on")
        .with_comment("perTryTimeout", call.timeout.map(format_duration), "timeout")
        .with_comment("backoff", base, "retry.base, retry.backoff")
        .with_comment(
            "retryIgnorePreviousHosts",
            (!avoids_failed_host(call)).then_some(false),
            "retry.host",
        )
}

fn conditions_and_statuses(call: &Call) -> String {
    let statuses = retryable_statuses(call).into_iter().map(|status| status.to_string());
    let conditions = retry_conditions(call).into_iter().map(str::to_owned);
    conditions.chain(statuses).collect::<Vec<_>>().join(",")
}
