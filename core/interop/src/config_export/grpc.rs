//! Exports a gRPC service config for each channel. JSON has no comments, so explanations are returned as separate notes.

use std::collections::BTreeSet;

use netsplit_base::time::Span;
use netsplit_scenario::scenario::{Balance, Call, FailureCondition, Fallback, Hedge, RetryHost};
use serde_json::{Value, json};

use super::policies::{
    CallPolicies, has_exponential_backoff, honours_retry_after, is_retried, protobuf_duration,
    single_attempt_timeout,
};
use super::yaml::{Map, Yaml};
use super::{Difference, Export, IN_PROCESS_DIFFERENCES, Product, TIED_HEDGING};

pub(super) const PRODUCT: Product = Product {
    comment_prefix: None,
    header_lines: &[
        "This file has one gRPC service config per channel, keyed by call name. Retries follow the gRPC retry design (gRFC A6) and were tested with gRPC 1.86.",
        "To extract the service config of one call, run: jq '.\"shop->db\"'",
    ],
    differences: &[DIFFERENCES, IN_PROCESS_DIFFERENCES, super::INNER_BREAKER],
    exports_key: |_, path| path == "retry.wait_for_deadline",
    write,
};

const DIFFERENCES: &[Difference] = &[
    (
        |call| is_retried(call) && call.timeout.is_some(),
        "timeout: gRPC has no per-attempt timeout; the exported timeout is the call's deadline, or else the total time of all attempts",
    ),
    (
        |call| total_timeout(call).0.is_some_and(|timeout| timeout <= Span::from_millis(1000)),
        "timeout, deadline: Python's grpcio fails every call if the service config's timeout is 1 s or less (grpc/grpc#34547); pass the timeout to each call instead",
    ),
    (
        |call| total_timeout(call).0.is_some_and(|timeout| timeout > Span::from_millis(1000)),
        "timeout, deadline: Python's grpcio ends calls up to 1 s before the service config's timeout (grpc/grpc#34547)",
    ),
    (
        |call| matches!(call.balance, Balance::TwoChoices | Balance::LeastOutstanding),
        "balance: clients without least_request_experimental, such as Python's grpcio, fall back to round robin",
    ),
    (
        |call| call.balance == Balance::LeastOutstanding,
        "balance: gRPC picks the less loaded of two random instances (power of two choices) instead of comparing all instances",
    ),
    (
        super::policies::may_back_off_past_deadline,
        "retry.wait_for_deadline: always on; gRPC starts a backoff even if it outlasts the deadline",
    ),
    (|call| call.propagate, "propagate: gRPC always propagates the deadline"),
    (|call| call.cancel, "cancel: gRPC always propagates cancellation to the callee"),
    (
        |call| call.retry.attempts > MAX_ATTEMPTS,
        "retry.attempts: capped at 5 unless the channel raises the limit",
    ),
    (
        has_exponential_backoff,
        "retry.jitter: gRPC always applies up to 20 % jitter in either direction",
    ),
    (
        |call| is_retried(call) && call.retry.on.contains(&FailureCondition::Timeout),
        "retry.on: calls that exceed their deadline are not retried",
    ),
    (
        |call| is_retried(call) && retryable_codes(call).is_empty(),
        "retry: no equivalent, because no outcome in retry.on maps to a gRPC status code",
    ),
    (
        |call| is_retried(call) && call.retry.idempotent_only,
        "retry.idempotent_only: no equivalent; list only idempotent methods in the config",
    ),
    (
        honours_retry_after,
        "retry.retry_after: servers set the retry delay with the grpc-retry-pushback-ms trailer",
    ),
    (
        |call| call.retry.budget.is_some(),
        "retry.budget: no equivalent; gRPC supports only retry throttling (retry.tokens)",
    ),
    (
        |call| call.retry.active.is_some(),
        "retry.active: no equivalent; gRPC supports only retry throttling (retry.tokens)",
    ),
    (
        |call| is_retried(call) && call.retry.host != RetryHost::Any,
        "retry.host: the load balancer picks again, and may pick the instance that just failed",
    ),
    (
        |call| call.reconnect.is_none(),
        "reconnect: a channel always skips broken connections and reconnects with backoff; set reconnect to simulate that",
    ),
    TIED_HEDGING,
    (|call| call.hedge.is_some(), "hedge: not all gRPC implementations support hedging"),
    (|call| call.hedge.is_some(), "hedge.quantile, hedge.budget: no equivalent"),
    (
        |call| call.hedge.is_some() && is_retried(call),
        "retry: no equivalent; gRPC cannot combine retries with hedging",
    ),
    (|call| call.limit.is_some(), "limit: no equivalent"),
    (|call| call.bulkhead.is_some(), "bulkhead: no equivalent"),
    (
        |call| call.breaker.is_some(),
        "breaker: no equivalent; the outlier_detection_experimental policy ejects individual instances",
    ),
    (
        |call| call.fallback != Fallback::None,
        "fallback: no equivalent; implement the fallback in the caller's code",
    ),
    (|call| call.balance == Balance::Random, "balance: exported as round robin instead of random"),
    (
        |call| call.balance == Balance::Nearest,
        "balance: exported as round robin instead of nearest instance first",
    ),
    (
        |call| matches!(call.balance, Balance::Weighted | Balance::ConsistentHash),
        "balance: exported as round robin, without weights or consistent hashing",
    ),
];

/// A channel's default cap on attempts per call.
const MAX_ATTEMPTS: u32 = 5;

fn write(calls: &[CallPolicies]) -> Export {
    let channels = calls.iter().fold(Map::default(), |channels, policies| {
        channels.with(&policies.call_name, service_config(policies))
    });
    Export { text: format!("{:#}\n", channels.json_value()), notes: channels.comments("") }
}

fn service_config(policies: &CallPolicies) -> Map {
    let call = &policies.call;
    Map::default()
        .with_comment(
            "loadBalancingConfig",
            policies.is_known("balance").then(|| lb_policies(call)),
            "balance",
        )
        .with("methodConfig", Yaml::List(vec![method_config(call)]))
        .with("retryThrottling", retry_throttling(call))
}

fn retry_throttling(call: &Call) -> Map {
    let Some(tokens) = &call.retry.tokens else {
        return Map::default();
    };
    Map::default().with_comment("maxTokens", tokens.most, "retry.tokens.most").with_comment(
        "tokenRatio",
        tokens.ratio,
        "retry.tokens.ratio",
    )
}

/// Load-balancing policies in order of preference. A client uses the first that it supports.
fn lb_policies(call: &Call) -> Value {
    let round_robin = json!({ "round_robin": {} });
    match call.balance {
        Balance::Random
        | Balance::RoundRobin
        | Balance::Nearest
        | Balance::Weighted
        | Balance::ConsistentHash => json!([round_robin]),
        Balance::TwoChoices | Balance::LeastOutstanding => {
            json!([{ "least_request_experimental": { "choiceCount": 2 } }, round_robin])
        }
    }
}

fn method_config(call: &Call) -> Map {
    let (timeout, comment) = total_timeout(call);
    let (hedging, retries) = match &call.hedge {
        Some(hedge) => (hedging_policy(hedge), Map::default()),
        None => (Map::default(), retry_policy(call)),
    };
    // A name without a service matches every method.
    Map::default()
        .with("name", json!([{}]))
        .with_comment("timeout", timeout.map(protobuf_duration), comment)
        .with("hedgingPolicy", hedging)
        .with("retryPolicy", retries)
}

/// The timeout for all attempts together, and the policies that it comes from.
fn total_timeout(call: &Call) -> (Option<Span>, &'static str) {
    let multiply_by_attempts = |timeout| timeout * u64::from(call.retry.attempts);
    match call.deadline {
        None if is_retried(call) => {
            (call.timeout.map(multiply_by_attempts), "total timeout for all retry.attempts")
        }
        Some(deadline) if is_retried(call) => (Some(deadline), "deadline"),
        _ => single_attempt_timeout(call),
    }
}

fn hedging_policy(hedge: &Hedge) -> Map {
    Map::default().with_comment("maxAttempts", 2, "hedge").with_comment(
        "hedgingDelay",
        protobuf_duration(hedge.after),
        "hedge.after",
    )
}

fn retry_policy(call: &Call) -> Map {
    let codes = retryable_codes(call);
    if !is_retried(call) || codes.is_empty() {
        return Map::default();
    }
    let attempts = call.retry.attempts.min(MAX_ATTEMPTS);
    Map::default()
        .with_comment("maxAttempts", attempts, "retry.attempts")
        .with_comment("retryableStatusCodes", codes, "retry.on")
        .with_entries(backoff_config(call))
}

fn backoff_config(call: &Call) -> Map {
    let retry = &call.retry;
    if !has_exponential_backoff(call) {
        let comment = "retry.backoff: the shortest backoff that gRPC allows";
        return Map::default()
            .with_comment("initialBackoff", "0.001s", comment)
            .with("maxBackoff", "0.001s")
            .with("backoffMultiplier", 1);
    }
    let base = protobuf_duration(retry.base);
    Map::default()
        .with_comment("initialBackoff", base, "retry.base, retry.backoff")
        .with_comment("maxBackoff", protobuf_duration(retry.cap), "retry.cap")
        .with_comment("backoffMultiplier", retry.factor, "retry.factor")
}

/// The retryable status codes.
fn retryable_codes(call: &Call) -> Vec<&'static str> {
    let codes: BTreeSet<_> = call.retry.on.iter().copied().filter_map(status_code).collect();
    codes.into_iter().collect()
}

fn status_code(failure: FailureCondition) -> Option<&'static str> {
    match failure {
        FailureCondition::Error => Some("INTERNAL"),
        FailureCondition::Rejected
        | FailureCondition::Refused
        | FailureCondition::NotLeader
        | FailureCondition::Deposed
        | FailureCondition::Unavailable
        | FailureCondition::BadGateway
        | FailureCondition::ServiceUnavailable => Some("UNAVAILABLE"),
        FailureCondition::Conflict => Some("ABORTED"),
        FailureCondition::TooManyRequests => Some("RESOURCE_EXHAUSTED"),
        FailureCondition::BadRequest => Some("INVALID_ARGUMENT"),
        FailureCondition::Unauthorized => Some("UNAUTHENTICATED"),
        FailureCondition::Forbidden => Some("PERMISSION_DENIED"),
        FailureCondition::NotFound => Some("NOT_FOUND"),
        FailureCondition::GatewayTimeout => Some("DEADLINE_EXCEEDED"),
        FailureCondition::Timeout
        | FailureCondition::BreakerOpen
        | FailureCondition::BulkheadFull
        | FailureCondition::NoConnection => None,
    }
}
