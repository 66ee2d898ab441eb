//! Envoy's local rate limit filter.

use netsplit_base::params::Rate;
use netsplit_base::time::Span;
use serde_json::{Value, json};

use super::is_policy_filter;
use crate::config_import::fields::{Fields, parse_number};
use crate::config_import::message::{NOT_MODELLED, get_field, has_any_key};

/// One configuration of the local rate limit filter.
#[derive(Clone)]
pub(super) struct RateLimit {
    /// The `limit` of a call; none if the filter is off.
    pub(super) policy: Option<Value>,
    /// Location of the token bucket.
    pub(super) bucket_path: String,
}

/// Whether an item of `http_filters` is a local rate limit.
pub(super) fn is_rate_limit_filter(filter: &Fields<'_>) -> bool {
    let name = filter.peek("name").and_then(Value::as_str);
    name.is_some_and(|name| {
        is_local_rate_limit(name, filter.peek("typed_config").unwrap_or(&Value::Null))
    })
}

fn is_local_rate_limit(name: &str, config: &Value) -> bool {
    name.contains("local_ratelimit") || has_any_key(config, &["token_bucket"])
}

/// Reads an item of `http_filters`.
pub(super) fn read_filter(mut filter: Fields<'_>) -> Option<RateLimit> {
    filter.take_message("typed_config").map(read_rate_limit)
}

/// Reads the `typed_per_filter_config` of a route, a virtual host or a route configuration.
pub(super) fn read_override(parent: &mut Fields<'_>) -> Option<RateLimit> {
    let filters = parent.take_message("typed_per_filter_config")?;
    let mut limit = None;
    for (name, config) in &filters.unread {
        if is_local_rate_limit(name, config) {
            limit = Fields::of_object(config, filters.path_of(name), filters.notes)
                .map(read_rate_limit);
        } else if is_policy_filter(name) {
            filters.add_note(name, NOT_MODELLED);
        }
    }
    limit
}

/// Reads a `LocalRateLimit`, which a `TypedStruct` or a `FilterConfig` may wrap.
pub(super) fn read_rate_limit(mut config: Fields<'_>) -> RateLimit {
    if let Some(wrapped) = config.take_message("value").or_else(|| config.take_message("config")) {
        return read_rate_limit(wrapped);
    }
    let path = config.path_of("token_bucket");
    // A token bucket without filter settings is a fragment. A complete filter is off unless both `filter_enabled` and `filter_enforced` are set.
    let is_fragment =
        !config.has_any_key(&["@type", "stat_prefix", "filter_enabled", "filter_enforced"]);
    let mut policy = config.take_message("token_bucket").and_then(read_token_bucket);
    for key in ["filter_enabled", "filter_enforced"] {
        let ratio = config.take(key).and_then(parse_fractional_percent).unwrap_or(0.0);
        if ratio < 1.0 && !is_fragment && policy.take().is_some() {
            let problem = "the rate limit is not imported, because it applies to less than 100% of requests (Envoy's default is 0%)";
            config.add_note(key, problem);
        }
    }
    config.report_unread(
        &[
            "stat_prefix",
            "status",
            "stage",
            "disabled",
            "response_headers_to_add",
            "request_headers_to_add_when_not_enforced",
            "enable_x_ratelimit_headers",
            "vh_rate_limits",
            "always_consume_default_token_bucket",
            "rate_limited_as_resource_exhausted",
            "max_dynamic_descriptors",
        ],
        &[
            "descriptors",
            "rate_limits",
            "local_rate_limit_per_downstream_connection",
            "local_cluster_rate_limit",
        ],
    );
    RateLimit { policy, bucket_path: path }
}

/// The value of a `RuntimeFractionalPercent`.
fn parse_fractional_percent(value: &Value) -> Option<f64> {
    let value = get_field(value, "default_value")?;
    let denominator = match value["denominator"].as_str() {
        Some("TEN_THOUSAND") => 1e4,
        Some("MILLION") => 1e6,
        _ => 100.0,
    };
    Some(parse_number(&value["numerator"])? / denominator)
}

fn read_token_bucket(mut bucket: Fields<'_>) -> Option<Value> {
    let burst = bucket.take_uint("max_tokens");
    let tokens_per_fill = bucket.take_uint("tokens_per_fill").unwrap_or(1);
    let interval = bucket.take_duration("fill_interval");
    let required_fields = burst.zip(interval.filter(|time| *time > Span::ZERO));
    if required_fields.is_none() {
        let problem = "the rate limit is not imported, because it needs max_tokens and a fill_interval above 0";
        bucket.notes.add(&bucket.path, problem);
    }
    bucket.report_unread(&[], &[]);
    let (burst, interval) = required_fields?;
    let rate = Rate(f64::from(tokens_per_fill) / interval.as_secs());
    Some(json!({ "by": "token-bucket", "rate": rate.to_string(), "burst": burst }))
}
