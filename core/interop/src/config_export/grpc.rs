//! gRPC: a service config for each channel. JSON has no comments, so they stand beside it.

use std::collections::BTreeSet;

use netsplit_base::time::Span;
use netsplit_model::scenario::{Balance, Call, Failed, Fallback, Hedge};
use serde_json::{Value, json};

use super::policies::{Policies, backs_off, heeds_retry_after, is_retried, only_attempt, seconds};
use super::yaml::{Map, Yaml};
use super::{Difference, Export, INSIDE, Product, TIED};

pub(super) const PRODUCT: Product = Product {
    comment: None,
    about: &[
        "Service configs of gRPC with retries as in its proposal A6, checked with gRPC 1.86: one for each channel, by the name of its call.",
        "To take one out: jq '.\"shop->db\"'",
    ],
    differences: &[DIFFERENCES, INSIDE],
    write,
};

const DIFFERENCES: &[Difference] = &[
    (
        |call| is_retried(call) && call.timeout.is_some(),
        "timeout: attempts have none of their own; the whole call has its deadline, or the time of all attempts",
    ),
    (
        |call| call.propagate,
        "propagate: the time that is left always travels with a call",
    ),
    (
        |call| call.cancel,
        "cancel: the callee is always told when a call is given up",
    ),
    (
        |call| call.retry.attempts > MOST,
        "retry.attempts: 5 at most, unless the channel allows more",
    ),
    (
        backs_off,
        "retry.jitter: always a fifth more or less than the wait",
    ),
    (
        |call| is_retried(call) && call.retry.on.contains(&Failed::Timeout),
        "retry.on: a call whose time is over is not retried",
    ),
    (
        |call| is_retried(call) && codes(call).is_empty(),
        "retry: no equivalent, since nothing in retry.on has a status code",
    ),
    (
        |call| is_retried(call) && call.retry.idempotent_only,
        "retry.idempotent_only: no equivalent; name the methods that may be repeated instead",
    ),
    (
        heeds_retry_after,
        "retry.retry_after: servers say it by grpc-retry-pushback-ms",
    ),
    (
        |call| call.retry.budget.is_some(),
        "retry.budget: no equivalent, only retry.tokens has one",
    ),
    (
        |call| call.retry.active.is_some(),
        "retry.active: no equivalent, only retry.tokens has one",
    ),
    TIED,
    (
        |call| call.hedge.is_some(),
        "hedge: not every language of gRPC does it",
    ),
    (
        |call| call.hedge.is_some(),
        "hedge.quantile, hedge.budget: no equivalent",
    ),
    (
        |call| call.hedge.is_some() && is_retried(call),
        "retry: no equivalent beside a hedge",
    ),
    (|call| call.limit.is_some(), "limit: no equivalent"),
    (|call| call.bulkhead.is_some(), "bulkhead: no equivalent"),
    (
        |call| call.breaker.is_some(),
        "breaker: no equivalent; the balancer outlier_detection_experimental shuts out single processes",
    ),
    (
        |call| call.fallback != Fallback::None,
        "fallback: no equivalent, the caller's code has to answer",
    ),
    (
        |call| call.balance == Balance::Random,
        "balance: one after the other instead of any",
    ),
    (
        |call| call.balance == Balance::Nearest,
        "balance: one after the other instead of the nearest first",
    ),
];

/// The most attempts that a channel makes of its own accord.
const MOST: u32 = 5;

fn write(all: &[Policies]) -> Export {
    let channels = all.iter().fold(Map::default(), |channels, policies| {
        channels.with(&policies.called, channel(&policies.call))
    });
    Export {
        text: format!("{:#}\n", channels.json()),
        notes: channels.comments(""),
    }
}

fn channel(call: &Call) -> Map {
    Map::default()
        .because("loadBalancingConfig", balancers(call), "balance")
        .with("methodConfig", Yaml::List(vec![method(call)]))
        .with("retryThrottling", throttling(call))
}

fn throttling(call: &Call) -> Map {
    let Some(tokens) = &call.retry.tokens else {
        return Map::default();
    };
    Map::default()
        .because("maxTokens", tokens.most, "retry.tokens.most")
        .because("tokenRatio", tokens.ratio, "retry.tokens.ratio")
}

/// Balancers, the best first: clients take the first that they have.
fn balancers(call: &Call) -> Value {
    let turns = json!({ "round_robin": {} });
    match call.balance {
        Balance::Random | Balance::RoundRobin | Balance::Nearest => json!([turns]),
        Balance::TwoChoices | Balance::LeastOutstanding => {
            json!([{ "least_request_experimental": { "choiceCount": 2 } }, turns])
        }
    }
}

fn method(call: &Call) -> Map {
    let (time, why) = whole(call);
    let (hedging, retries) = match &call.hedge {
        Some(hedge) => (hedging(hedge), Map::default()),
        None => (Map::default(), retries(call)),
    };
    // A name without a service is every method.
    Map::default()
        .with("name", json!([{}]))
        .because("timeout", time.map(seconds), why)
        .with("hedgingPolicy", hedging)
        .with("retryPolicy", retries)
}

/// The time of a call with all its attempts.
fn whole(call: &Call) -> (Option<Span>, &'static str) {
    let all = |timeout| timeout * u64::from(call.retry.attempts);
    match call.deadline {
        None if is_retried(call) => (call.timeout.map(all), "timeout of all retry.attempts"),
        Some(deadline) if is_retried(call) => (Some(deadline), "deadline"),
        _ => only_attempt(call),
    }
}

fn hedging(hedge: &Hedge) -> Map {
    Map::default().because("maxAttempts", 2, "hedge").because(
        "hedgingDelay",
        seconds(hedge.after),
        "hedge.after",
    )
}

fn retries(call: &Call) -> Map {
    let codes = codes(call);
    if !is_retried(call) || codes.is_empty() {
        return Map::default();
    }
    let attempts = call.retry.attempts.min(MOST);
    Map::default()
        .because("maxAttempts", attempts, "retry.attempts")
        .because("retryableStatusCodes", codes, "retry.on")
        .and(waits(call))
}

fn waits(call: &Call) -> Map {
    let retry = &call.retry;
    if !backs_off(call) {
        let why = "retry.backoff: at once, as far as gRPC can";
        return Map::default()
            .because("initialBackoff", "0.001s", why)
            .with("maxBackoff", "0.001s")
            .with("backoffMultiplier", 1);
    }
    let base = seconds(retry.base);
    Map::default()
        .because("initialBackoff", base, "retry.base, retry.backoff")
        .because("maxBackoff", seconds(retry.cap), "retry.cap")
        .because("backoffMultiplier", retry.factor, "retry.factor")
}

/// Status codes that are worth another attempt.
fn codes(call: &Call) -> Vec<&'static str> {
    let all: BTreeSet<_> = call.retry.on.iter().copied().filter_map(code).collect();
    all.into_iter().collect()
}

fn code(failed: Failed) -> Option<&'static str> {
    match failed {
        Failed::Error => Some("INTERNAL"),
        Failed::Rejected
        | Failed::Refused
        | Failed::NotLeader
        | Failed::Deposed
        | Failed::Unavailable
        | Failed::BadGateway
        | Failed::ServiceUnavailable => Some("UNAVAILABLE"),
        Failed::Conflict => Some("ABORTED"),
        Failed::TooManyRequests => Some("RESOURCE_EXHAUSTED"),
        Failed::BadRequest => Some("INVALID_ARGUMENT"),
        Failed::Unauthorized => Some("UNAUTHENTICATED"),
        Failed::Forbidden => Some("PERMISSION_DENIED"),
        Failed::NotFound => Some("NOT_FOUND"),
        Failed::GatewayTimeout => Some("DEADLINE_EXCEEDED"),
        Failed::Timeout | Failed::BreakerOpen | Failed::BulkheadFull | Failed::NoConnection => None,
    }
}
