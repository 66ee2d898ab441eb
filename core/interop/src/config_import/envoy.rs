//! Envoy: routes, clusters and limits, in a whole file or by themselves.

use netsplit_base::params::Share;
use netsplit_base::time::Span;
use serde_json::{Map, Value};

use super::Reader;
use super::fields::{Fields, Found, UNAVAILABLE, of_status};

pub(super) const READER: Reader = Reader {
    owner,
    read,
    others: &[
        "@type",
        "name",
        "type",
        "cluster",
        "cluster_name",
        "stat_prefix",
        "address",
        "port_value",
        "prefix",
        "domains",
        "numerator",
        "denominator",
        "codec_type",
    ],
};

/// The wait before the first retry, where nothing is said.
const SOON: Span = Span::from_millis(25);

fn owner(_: &[&str], map: &Map<String, Value>) -> Option<String> {
    let text = |value: Option<&Value>| value?.as_str().map(str::to_owned);
    let route = map.get("route").and_then(|route| route.get("cluster"));
    let is_cluster = [
        "load_assignment",
        "circuit_breakers",
        "outlier_detection",
        "lb_policy",
    ]
    .iter()
    .any(|key| map.contains_key(*key));
    let own = map.get("name").filter(|_| is_cluster);
    text(route.or(map.get("cluster")).or(own))
}

fn read(_: &[&str], fields: &mut Fields<'_>, call: &mut Found) {
    let policy = fields.inner("retry_policy");
    let is_retried = policy.is_some();
    if let Some(policy) = policy {
        retries(policy, call);
    }
    let whole = fields.time("timeout").filter(|time| *time > Span::ZERO);
    call.set(if is_retried { "deadline" } else { "timeout" }, whole);
    if let Some(mut hedge) = fields.inner("hedge_policy") {
        if hedge.flag("hedge_on_per_try_timeout") == Some(true) {
            let after = call.take("timeout");
            call.set("hedge.after", after);
        }
        hedge.close();
    }
    call.set("balance", fields.text("lb_policy").and_then(balance));
    if let Some(mut breakers) = fields.inner("circuit_breakers") {
        if let Some(thresholds) = breakers.inner("thresholds") {
            limits(thresholds, call);
        }
        breakers.close();
    }
    if let Some(outliers) = fields.inner("outlier_detection") {
        ejection(outliers, call);
    }
    if let Some(bucket) = fields.inner("token_bucket") {
        limit(bucket, call);
    }
}

/// The policy of balancing, by the name that Envoy and Istio have for it.
pub(super) fn balance(name: &str) -> Option<&'static str> {
    match name {
        "RANDOM" => Some("random"),
        "ROUND_ROBIN" => Some("round-robin"),
        "LEAST_REQUEST" | "LEAST_CONN" => Some("two-choices"),
        _ => None,
    }
}

fn retries(mut policy: Fields<'_>, call: &mut Found) {
    let retries = policy.count("num_retries").unwrap_or(1);
    call.set("retry.attempts", Some(retries.saturating_add(1)));
    let codes = policy.take("retriable_status_codes");
    let conditions = policy.text("retry_on").unwrap_or_default();
    retry_on(&policy, conditions, codes, call);
    call.set("timeout", policy.time("per_try_timeout"));
    let (base, cap) = match policy.inner("retry_back_off") {
        Some(mut waits) => {
            let waits_for = (waits.time("base_interval"), waits.time("max_interval"));
            waits.close();
            waits_for
        }
        None => (None, None),
    };
    backoff(base, cap, call);
    let heeds = policy.take("rate_limited_retry_back_off").is_some();
    call.set("retry.retry_after", Some(heeds));
    let only_reads = policy.take("retriable_request_headers").map(|_| true);
    call.set("retry.idempotent_only", only_reads);
    policy.close();
}

/// Waits are anything up to a time that doubles, ten times the first at most unless it is said.
pub(super) fn backoff(base: Option<Span>, cap: Option<Span>, call: &mut Found) {
    let base = base.unwrap_or(SOON);
    call.set("retry.backoff", Some("exponential"));
    call.set("retry.base", Some(base));
    call.set("retry.cap", Some(cap.unwrap_or(base * 10)));
    call.set("retry.jitter", Some("full"));
}

/// Failures that are worth another attempt: conditions with commas between them, and statuses.
pub(super) fn retry_on(
    fields: &Fields<'_>,
    conditions: &str,
    codes: Option<&Value>,
    call: &mut Found,
) {
    let codes = codes.and_then(Value::as_array).into_iter().flatten();
    let statuses = codes.filter_map(Value::as_u64).flat_map(of_status);
    let mut words: Vec<&str> = statuses.copied().collect();
    for condition in conditions
        .split(',')
        .map(str::trim)
        .filter(|one| !one.is_empty())
    {
        match condition_of(condition) {
            Some(known) => words.extend(known),
            None => fields.note("retry_on", &format!("{condition} not understood")),
        }
    }
    call.retry_on(&words);
}

fn condition_of(name: &str) -> Option<Vec<&'static str>> {
    let gateway = [502, 503, 504].into_iter().flat_map(of_status).copied();
    let words = match name {
        "5xx" => gateway.chain(["error", "refused", "timeout"]).collect(),
        "gateway-error" => gateway.collect(),
        "reset" => vec!["timeout"],
        "connect-failure" | "refused-stream" => vec!["refused"],
        "unavailable" => UNAVAILABLE.to_vec(),
        "internal" => vec!["error"],
        "resource-exhausted" | "envoy-ratelimited" => vec!["too many requests"],
        "deadline-exceeded" => vec!["gateway timeout"],
        "retriable-4xx" => vec!["conflict"],
        // Statuses are said beside it, and nobody cancels here.
        "retriable-status-codes" | "cancelled" => Vec::new(),
        _ => of_status(name.parse().ok()?).to_vec(),
    };
    Some(words)
}

fn limits(mut thresholds: Fields<'_>, call: &mut Found) {
    let connections = thresholds.count("max_connections");
    let permits = thresholds.count("max_requests").or(connections);
    pool(permits, thresholds.count("max_pending_requests"), call);
    let retries = thresholds.count("max_retries");
    if let Some(mut budget) = thresholds.inner("retry_budget") {
        let share = budget.percent("budget_percent").unwrap_or(Share(0.2));
        let least = budget.count("min_retry_concurrency").unwrap_or(3);
        active(share, least, call);
        budget.close();
    } else if let Some(most) = retries.filter(|most| *most < ENDLESS) {
        active(Share(0.0), most, call);
    }
    thresholds.close();
}

/// So many are as good as any number.
const ENDLESS: u32 = 100_000;

/// Requests at once, and those that may wait.
pub(super) fn pool(permits: Option<u32>, queue: Option<u32>, call: &mut Found) {
    if let Some(permits) = permits.filter(|permits| *permits < ENDLESS) {
        call.set("bulkhead.permits", Some(permits));
        call.set("bulkhead.queue", queue);
    }
}

/// The share of retries, and how many there may be in any case.
pub(super) fn active(share: Share, least: u32, call: &mut Found) {
    call.set("retry.active.share", Some(share));
    call.set("retry.active.minimum", Some(least));
}

fn ejection(mut outliers: Fields<'_>, call: &mut Found) {
    call.set(
        "eject.failures",
        Some(outliers.count("consecutive_5xx").unwrap_or(5)),
    );
    call.set("eject.lasts", outliers.time("base_ejection_time"));
    call.set("eject.longest", outliers.time("max_ejection_time"));
    call.set("eject.most", outliers.percent("max_ejection_percent"));
    outliers.close();
}

fn limit(mut bucket: Fields<'_>, call: &mut Found) {
    let burst = bucket.count("max_tokens");
    let tokens = bucket.count("tokens_per_fill").unwrap_or(1);
    if let Some(every) = bucket
        .time("fill_interval")
        .filter(|every| *every > Span::ZERO)
    {
        let rate = netsplit_base::params::Rate(f64::from(tokens) / every.as_secs());
        call.set("limit.by", Some("token-bucket"));
        call.set("limit.rate", Some(&*rate.to_string()));
        call.set("limit.burst", burst);
    }
    bucket.close();
}
