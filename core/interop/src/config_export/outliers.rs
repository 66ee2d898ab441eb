//! Exports Envoy's outlier detection and health checks. The Istio exporter shares some of these functions.

use netsplit_base::params::Ratio;
use netsplit_base::time::Span;
use netsplit_scenario::scenario::{Call, CheckType, FailureCondition, OutlierDetection};
use serde_json::json;

use super::Difference;
use super::envoy::percent;
use super::policies::protobuf_duration;
use super::yaml::{Map, Yaml};

/// The parts of `eject` that neither Envoy nor Istio has.
pub(super) const EJECTION_DIFFERENCES: &[Difference] = &[
    (
        |call| call.eject.as_ref().is_some_and(counts_other_failures),
        "eject.on: outlier detection counts either all 5xx responses or only 502, 503 and 504 as failures; timeouts and connection failures always count",
    ),
    (
        |call| (call.eject.as_ref()).is_some_and(|eject| eject.window > Span::ZERO),
        "eject.window: no equivalent; only consecutive failures count",
    ),
    (
        |call| call.eject.as_ref().is_some_and(|eject| eject.half_open),
        "eject.half_open: no equivalent; an instance returns as soon as its ejection time ends",
    ),
];

/// The failures that both products count as gateway errors.
const GATEWAY_FAILURES: [FailureCondition; 8] = [
    FailureCondition::Rejected,
    FailureCondition::Refused,
    FailureCondition::Timeout,
    FailureCondition::Deposed,
    FailureCondition::Unavailable,
    FailureCondition::BadGateway,
    FailureCondition::ServiceUnavailable,
    FailureCondition::GatewayTimeout,
];

fn counts_other_failures(eject: &OutlierDetection) -> bool {
    let is_supported = |failure: &FailureCondition| {
        GATEWAY_FAILURES.contains(failure) || *failure == FailureCondition::Error
    };
    !eject.on.iter().all(is_supported)
        || !GATEWAY_FAILURES.iter().all(|failure| eject.on.contains(failure))
}

/// Whether outlier detection counts HTTP 500 as a failure, in addition to gateway errors.
pub(super) fn counts_http_500(eject: &OutlierDetection) -> bool {
    eject.on.contains(&FailureCondition::Error)
}

/// The panic threshold in percent, and its source.
pub(super) fn panic_threshold(eject: &OutlierDetection) -> (f64, &'static str) {
    match eject.panic {
        Some(threshold) => (percent(threshold), "eject.panic"),
        None => (1.0, "panic mode starts only when every instance is ejected"),
    }
}

/// The interval between outlier detection sweeps, and the policy that it comes from.
pub(super) fn sweep_interval(eject: &OutlierDetection) -> (Span, &'static str) {
    match eject.interval {
        Some(interval) => (interval, "eject.interval"),
        None => (expiry_interval(eject.lasts.min(eject.longest)), EXPIRY_COMMENT),
    }
}

/// By default, Envoy ignores ejections once half of the hosts are ejected, and applies each ejection up to 1 s late.
pub(super) fn common_lb_config(call: &Call) -> Map {
    let (panic_percent, comment) = match (&call.eject, &call.breaker, &call.health_check) {
        (Some(eject), ..) => panic_threshold(eject),
        (None, Some(_), _) => {
            (0.0, "breaker: disables panic mode, so calls fail fast when all instances are ejected")
        }
        (None, None, Some(check)) => (percent(check.panic), "health_check.panic"),
        (None, None, None) => return Map::default(),
    };
    Map::default()
        .with_comment("healthy_panic_threshold", json!({ "value": panic_percent }), comment)
        .with_comment("update_merge_window", "0s", "ejections take effect immediately")
}

/// Whether the health check and outlier detection have different panic thresholds.
pub(super) fn has_two_panic_thresholds(call: &Call) -> bool {
    let ejection_threshold = call.eject.as_ref().map(|eject| eject.panic);
    let exported_threshold = ejection_threshold.or(call.breaker.as_ref().map(|_| Some(Ratio(0.0))));
    let mut pairs = call.health_check.iter().zip(exported_threshold);
    pairs.any(|(check, threshold)| threshold != Some(check.panic))
}

pub(super) fn health_checks(call: &Call) -> Yaml {
    let checks = call.health_check.iter().map(|check| {
        let path = format!("/{}", check.endpoint.as_deref().unwrap_or("healthz"));
        let (key, settings) = match check.check {
            CheckType::Tcp => ("tcp_health_check", json!({})),
            CheckType::Http => ("http_health_check", json!({ "path": path })),
        };
        let timeout = protobuf_duration(check.check_timeout.unwrap_or(check.interval));
        Map::default()
            .with_comment("interval", protobuf_duration(check.interval), "health_check.interval")
            .with("no_traffic_interval", protobuf_duration(check.interval))
            .with_comment("timeout", timeout, "health_check.check_timeout")
            .with_comment("healthy_threshold", check.rise, "health_check.rise")
            .with_comment("unhealthy_threshold", check.fall, "health_check.fall")
            .with_comment(key, settings, "health_check.check")
    });
    checks.collect()
}

fn ejection_config(eject: &OutlierDetection) -> Map {
    let threshold = if counts_http_500(eject) {
        Map::default().with_comment("consecutive_5xx", eject.failures, "eject.failures")
    } else {
        Map::default()
            .with_comment("consecutive_gateway_failure", eject.failures, "eject.failures")
            .with_comment("enforcing_consecutive_gateway_failure", 100, "eject.on")
            .with("enforcing_consecutive_5xx", 0)
    };
    // Envoy rejects a base ejection time above the maximum ejection time.
    let base_ejection_time = eject.lasts.min(eject.longest);
    let (interval, comment) = sweep_interval(eject);
    threshold
        .with_comment("base_ejection_time", protobuf_duration(base_ejection_time), "eject.lasts")
        .with_comment("max_ejection_time", protobuf_duration(eject.longest), "eject.longest")
        .with_comment("max_ejection_percent", percent(eject.most) as u32, "eject.most")
        .with_comment("always_eject_one_host", eject.always_one, "eject.always_one")
        .with_comment("interval", protobuf_duration(interval), comment)
}

pub(super) fn outlier_detection(call: &Call) -> Map {
    let no_success_rate =
        Map::default().with_comment("enforcing_success_rate", 0, "disables success rate ejection");
    if let Some(eject) = &call.eject {
        return ejection_config(eject).with_entries(no_success_rate);
    }
    let Some(breaker) = &call.breaker else {
        return Map::default();
    };
    let open_duration = protobuf_duration(breaker.open);
    trip_condition(call)
        .with_comment("base_ejection_time", open_duration.as_str(), "breaker.open")
        .with_comment("max_ejection_time", open_duration, "constant ejection time")
        .with("max_ejection_percent", 100)
        .with_entries(no_success_rate)
}

/// The breaker's trip condition: consecutive failures, or a failure rate.
fn trip_condition(call: &Call) -> Map {
    let Some(breaker) = &call.breaker else {
        return Map::default();
    };
    let Some(rate) = &breaker.rate else {
        let interval = protobuf_duration(expiry_interval(breaker.open));
        return Map::default()
            .with_comment("consecutive_5xx", breaker.failures, "breaker.failures")
            .with_comment("interval", interval, EXPIRY_COMMENT);
    };
    let failure_percent = percent(rate.failures).max(1.0) as u32;
    let min_requests = rate.minimum;
    Map::default()
        .with("enforcing_consecutive_5xx", 0)
        .with("enforcing_failure_percentage", 100)
        .with("failure_percentage_minimum_hosts", 1)
        .with_comment("failure_percentage_threshold", failure_percent, "breaker.rate.failures")
        .with_comment("failure_percentage_request_volume", min_requests, "breaker.rate.minimum")
        .with_comment("interval", protobuf_duration(rate.window), "breaker.rate.window")
}

/// The comment exported next to an [`expiry_interval`].
pub(super) const EXPIRY_COMMENT: &str = "how often ejections are checked for expiry";

/// The interval between checks for expired ejections.
pub(super) fn expiry_interval(ejection_time: Span) -> Span {
    ejection_time.scaled(0.1).max(Span::from_millis(10))
}
