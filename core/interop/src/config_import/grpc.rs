//! gRPC: service configs, one by itself or several by the names of their calls.

use serde_json::{Map, Value};

use super::Reader;
use super::fields::{Fields, Found, UNAVAILABLE};

pub(super) const READER: Reader = Reader {
    owner,
    read,
    others: &["service", "method", "choiceCount"],
};

fn owner(keys: &[&str], _: &Map<String, Value>) -> Option<String> {
    let last = keys.last()?;
    last.contains("->").then(|| (*last).to_owned())
}

fn read(_: &[&str], fields: &mut Fields<'_>, call: &mut Found) {
    let policy = fields.inner("retryPolicy");
    let is_retried = policy.is_some();
    if let Some(policy) = policy {
        retries(policy, call);
    }
    let whole = fields.time("timeout");
    call.set(if is_retried { "deadline" } else { "timeout" }, whole);
    if let Some(mut hedging) = fields.inner("hedgingPolicy") {
        call.set("hedge.after", hedging.time("hedgingDelay"));
        if let Some(attempts) = hedging
            .count("maxAttempts")
            .filter(|attempts| *attempts > 2)
        {
            hedging.note("maxAttempts", &format!("expected 2, found {attempts}"));
        }
        hedging.close();
    }
    if let Some(mut throttling) = fields.inner("retryThrottling") {
        call.set("retry.tokens.most", throttling.count("maxTokens"));
        call.set("retry.tokens.ratio", throttling.number("tokenRatio"));
        throttling.close();
    }
    balancers(fields, call);
}

/// The first balancer that is known.
fn balancers(fields: &mut Fields<'_>, call: &mut Found) {
    let listed = fields.take("loadBalancingConfig").and_then(Value::as_array);
    let names = listed.into_iter().flatten().filter_map(Value::as_object);
    let known = names
        .flat_map(Map::keys)
        .find_map(|name| match name.as_str() {
            "round_robin" => Some("round-robin"),
            "least_request_experimental" => Some("two-choices"),
            _ => {
                fields.note("loadBalancingConfig", &format!("{name} not understood"));
                None
            }
        });
    call.set("balance", known);
}

fn retries(mut policy: Fields<'_>, call: &mut Found) {
    call.set("retry.attempts", policy.count("maxAttempts"));
    call.set("retry.backoff", Some("exponential"));
    call.set("retry.base", policy.time("initialBackoff"));
    call.set("retry.cap", policy.time("maxBackoff"));
    call.set("retry.factor", policy.number("backoffMultiplier"));
    let codes = policy
        .take("retryableStatusCodes")
        .and_then(Value::as_array);
    let codes = codes.into_iter().flatten().filter_map(Value::as_str);
    let mut words = Vec::new();
    for code in codes {
        let known = of_code(code);
        if known.is_empty() {
            policy.note("retryableStatusCodes", &format!("{code} not understood"));
        }
        words.extend(known);
    }
    call.retry_on(&words);
    policy.close();
}

/// Failures that a status code stands for.
fn of_code(code: &str) -> Vec<&'static str> {
    let one = match code {
        "UNAVAILABLE" => return [UNAVAILABLE, &["refused", "bad gateway"]].concat(),
        "INTERNAL" => "error",
        "ABORTED" => "conflict",
        "RESOURCE_EXHAUSTED" => "too many requests",
        "INVALID_ARGUMENT" => "bad request",
        "UNAUTHENTICATED" => "unauthorized",
        "PERMISSION_DENIED" => "forbidden",
        "NOT_FOUND" => "not found",
        "DEADLINE_EXCEEDED" => "gateway timeout",
        _ => return Vec::new(),
    };
    vec![one]
}
