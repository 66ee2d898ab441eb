//! Exports Spring Boot properties for resilience4j. Each call gets its own named instance of each module that it needs.

use netsplit_base::params::Ratio;
use netsplit_base::time::{SECOND, Span};
use netsplit_scenario::scenario::{Balance, Call, Fallback, Jitter, Limit, Retry};

use super::envoy::percent;
use super::policies::{
    CallPolicies, counts_slow_calls, has_adaptive_limit, has_bulkhead_queue,
    has_exponential_backoff, has_multiple_probes, has_sliding_window, honours_retry_after,
    is_retried, per_attempt_timeout, rate_limit_bucket,
};
use super::yaml::Map;
use super::{Difference, Export, IN_PROCESS_DIFFERENCES, LIBRARY_DIFFERENCES, Product};

pub(super) const PRODUCT: Product = Product {
    comment_prefix: Some("#"),
    header_lines: &[
        "This application.yaml is for resilience4j 2.4 with Spring Boot. Omitted settings use the resilience4j defaults.",
        "To apply a policy, name its resilience4j instance in an annotation, such as @Retry(name = \"shop-to-db\").",
    ],
    differences: &[DIFFERENCES, IN_PROCESS_DIFFERENCES, LIBRARY_DIFFERENCES, super::INNER_BREAKER],
    exports_key: |_, _| false,
    write: export_policies,
};

const DIFFERENCES: &[Difference] = &[
    (
        |call| is_retried(call) && call.deadline.is_some(),
        "deadline: no equivalent; the time limit applies to each attempt",
    ),
    (|call| call.propagate, "propagate: no equivalent"),
    (
        is_retried,
        "retry.on: no equivalent, because exception types depend on the client; see retryExceptions and resultPredicate",
    ),
    (
        |call| is_retried(call) && call.retry.idempotent_only,
        "retry.idempotent_only: no equivalent; annotate only idempotent methods",
    ),
    (honours_retry_after, "retry.retry_after: no equivalent"),
    (|call| call.retry.budget.is_some(), "retry.budget: no equivalent"),
    (|call| call.retry.tokens.is_some(), "retry.tokens: no equivalent"),
    (|call| call.retry.active.is_some(), "retry.active: no equivalent"),
    (
        |call| has_exponential_backoff(call) && call.retry.jitter == Jitter::Decorrelated,
        "retry.jitter: no equivalent for decorrelated jitter; exported as full jitter",
    ),
    (
        |call| has_exponential_backoff(call) && call.retry.jitter == Jitter::Polly,
        "retry.jitter: no equivalent for Polly's jitter; exported as up to 25 % in either direction",
    ),
    (
        |call| call.hedge.is_some(),
        "hedge: no equivalent in configuration; use the resilience4j-hedge module in code",
    ),
    (has_adaptive_limit, "limit: no equivalent for adaptive limits"),
    (has_sliding_window, "limit: exported as a fixed window instead of a sliding window"),
    (has_bulkhead_queue, "bulkhead.queue: no equivalent; the number of waiting calls is unbounded"),
    (
        |call| {
            has_multiple_probes(call)
                || call.breaker.as_ref().is_some_and(|breaker| breaker.failed_probes > 1)
        },
        "breaker.probes, breaker.successes, breaker.failed_probes: all half-open probes can be in flight at the same time, and the breaker reopens if their failure rate reaches failureRateThreshold",
    ),
    (
        |call| {
            rate_window_and_threshold(call).is_some_and(|(window, _)| {
                window.is_some_and(|window| !window.0.is_multiple_of(SECOND))
            })
        },
        "breaker.rate.window: rounded up to whole seconds",
    ),
    (
        |call| {
            rate_window_and_threshold(call).is_some_and(|(_, min_threshold)| min_threshold < 0.01)
        },
        "breaker.rate.failures, breaker.rate.slow: raised to the minimum threshold of 1 %",
    ),
    (
        |call| {
            has_exponential_backoff(call)
                && call.retry.factor > 1.0
                && call.retry.jitter != Jitter::None
        },
        "retry.cap: limits the delay after jitter is applied, not before",
    ),
    (
        |call| matches!(call.limit, Some(Limit::TokenBucket(_) | Limit::LeakyBucket(_))),
        "limit: exported as a fixed window with the same average rate",
    ),
    (counts_slow_calls, "breaker.slow: slow calls are counted separately from failed calls"),
    (
        |call| call.fallback != Fallback::None,
        "fallback: no equivalent in configuration; set fallbackMethod on the annotation",
    ),
    (|call| call.balance != Balance::RoundRobin, "balance: no equivalent"),
];

/// The time window (`None` if the window is count-based) and the lowest threshold of a breaker that trips on a failure rate.
fn rate_window_and_threshold(call: &Call) -> Option<(Option<Span>, f64)> {
    let rate = call.breaker.as_ref()?.rate.as_ref()?;
    let min_threshold = rate.failures.0.min(rate.slow.map_or(1.0, |slow| slow.0));
    Some((rate.calls.is_none().then_some(rate.window), min_threshold))
}

/// Writes one resilience4j module's settings for a call. The map is empty if the call has no matching policy.
type ModuleWriter = fn(&Call) -> Map;

const MODULES: [(&str, ModuleWriter); 5] = [
    ("circuitbreaker", breaker_settings),
    ("retry", retry_settings),
    ("ratelimiter", rate_limiter_settings),
    ("timelimiter", time_limiter_settings),
    ("bulkhead", bulkhead_settings),
];

fn export_policies(calls: &[CallPolicies]) -> Export {
    let module_instances = |module: ModuleWriter| {
        let add_instance = |map: Map, policies: &CallPolicies| {
            map.with(&policies.export_name, module(&policies.call))
        };
        Map::default().with("instances", calls.iter().fold(Map::default(), add_instance))
    };
    let modules = MODULES.iter().fold(Map::default(), |modules, (name, module)| {
        modules.with(name, module_instances(*module))
    });
    Export { text: Map::default().with("resilience4j", modules).yaml_text(), notes: Vec::new() }
}

/// Formats a Spring duration: a whole number and a unit.
fn spring_duration(span: Span) -> String {
    let units = [("s", SECOND), ("ms", 1_000_000), ("us", 1000), ("ns", 1)];
    let divides_evenly = |(_, unit_nanos): &&(&str, u64)| span.0.is_multiple_of(*unit_nanos);
    let (unit, unit_nanos) = units.iter().find(divides_evenly).unwrap_or(&("ns", 1));
    format!("{}{unit}", span.0 / unit_nanos)
}

/// Formats a duration in whole milliseconds, at least 1 ms.
fn format_millis(span: Span) -> String {
    spring_duration(Span::from_millis(span.as_millis().round().max(1.0) as u64))
}

/// A ratio as a percentage. resilience4j requires at least 1.
fn threshold_percent(share: Ratio) -> f64 {
    percent(share).max(1.0)
}

fn breaker_settings(call: &Call) -> Map {
    let Some(breaker) = &call.breaker else {
        return Map::default();
    };
    let rate = breaker.rate.as_ref();
    let slow_ratio = rate.map_or(Ratio(1.0), |rate| rate.slow.unwrap_or(rate.failures));
    let slow_percent = breaker.slow.map(|_| threshold_percent(slow_ratio));
    let slow_duration = breaker.slow.map(spring_duration);
    let probes = breaker.successes + breaker.failed_probes - 1;
    let growth = Some(breaker.growth).filter(|growth| *growth > 1.0);
    trip_condition(call)
        .with_comment("slowCallDurationThreshold", slow_duration, "breaker.slow")
        .with_comment("slowCallRateThreshold", slow_percent, "breaker.rate.slow, or 100 % if unset")
        .with_comment("waitDurationInOpenState", format_millis(breaker.open), "breaker.open")
        .with_comment(
            "permittedNumberOfCallsInHalfOpenState",
            probes,
            "breaker.successes + breaker.failed_probes - 1",
        )
        .with_comment("enableExponentialBackoff", growth.map(|_| true), "breaker.growth")
        .with_comment("exponentialBackoffMultiplier", growth, "breaker.growth")
        .with_comment(
            "exponentialMaxWaitDurationInOpenState",
            growth.map(|_| format_millis(breaker.longest)),
            "breaker.longest",
        )
}

/// The breaker's trip condition: consecutive failures, or a failure rate.
fn trip_condition(call: &Call) -> Map {
    let breaker = call.breaker.as_ref();
    let Some(rate) = breaker.and_then(|breaker| breaker.rate.as_ref()) else {
        return consecutive_failure_window(breaker.map_or(1, |breaker| breaker.failures));
    };
    let failure_percent = threshold_percent(rate.failures);
    let window_seconds = rate.window.as_secs().ceil() as u32;
    let (window_type, size, comment) = match rate.calls {
        Some(calls) => ("COUNT_BASED", calls, "breaker.rate.calls"),
        None => ("TIME_BASED", window_seconds, "breaker.rate.window, in seconds"),
    };
    Map::default()
        .with("slidingWindowType", window_type)
        .with_comment("slidingWindowSize", size, comment)
        .with_comment("minimumNumberOfCalls", rate.minimum, "breaker.rate.minimum")
        .with_comment("failureRateThreshold", failure_percent, "breaker.rate.failures")
}

/// Expresses consecutive failures as a count-based window of that size in which every call must fail.
fn consecutive_failure_window(failures: u32) -> Map {
    Map::default()
        .with("slidingWindowType", "COUNT_BASED")
        .with_comment("slidingWindowSize", failures, "breaker.failures")
        .with_comment("minimumNumberOfCalls", failures, "breaker.failures")
        .with_comment(
            "failureRateThreshold",
            100,
            "the breaker opens only if every call in the window fails",
        )
}

fn retry_settings(call: &Call) -> Map {
    if !is_retried(call) {
        return Map::default();
    }
    let attempts = call.retry.attempts;
    let settings = Map::default().with_comment("maxAttempts", attempts, "retry.attempts");
    if has_exponential_backoff(call) {
        settings.with_entries(backoff_settings(&call.retry))
    } else {
        settings.with_comment("waitDuration", "0s", "retry.backoff: none")
    }
}

fn backoff_settings(retry: &Retry) -> Map {
    let (mean_ratio, spread) = jitter_mean_and_spread(retry.jitter);
    let first_delay = format_millis(retry.base.min(retry.cap).scaled(mean_ratio));
    let factor = Some(retry.factor).filter(|factor| *factor > 1.0);
    let cap = factor.map(|_| format_millis(retry.cap));
    let spread = Some(spread).filter(|spread| *spread > 0.0);
    Map::default()
        .with_comment(
            "waitDuration",
            first_delay,
            "the mean first backoff, from retry.base and retry.jitter",
        )
        .with_comment("enableExponentialBackoff", factor.is_some(), "retry.backoff, retry.factor")
        .with_comment("exponentialBackoffMultiplier", factor, "retry.factor")
        .with_comment("exponentialMaxWaitDuration", cap, "retry.cap")
        .with_comment("enableRandomizedWait", spread.is_some(), "retry.jitter")
        .with_comment("randomizedWaitFactor", spread, "jitter range around the midpoint")
}

/// The mean delay as a ratio of the delay without jitter, and the largest deviation as a ratio of that mean.
fn jitter_mean_and_spread(jitter: Jitter) -> (f64, f64) {
    match jitter {
        Jitter::None => (1.0, 0.0),
        // resilience4j requires a randomisation factor below 1.
        Jitter::Full | Jitter::Decorrelated => (0.5, 0.99),
        Jitter::Equal => (0.75, 0.33),
        Jitter::Additive => (1.25, 0.2),
        Jitter::Polly => (1.0, 0.25),
    }
}

/// resilience4j grants a period's permits at once, so the period is the time to refill a whole burst.
fn rate_limiter_settings(call: &Call) -> Map {
    let Some(bucket) = rate_limit_bucket(call) else {
        return Map::default();
    };
    let seconds_per_token = bucket.refill_interval.as_secs() / f64::from(bucket.tokens_per_refill);
    let refill_time = |calls: u32| Span::from_secs(seconds_per_token * f64::from(calls));
    Map::default()
        .with_comment("limitForPeriod", bucket.capacity, "limit")
        .with_comment("limitRefreshPeriod", format_millis(refill_time(bucket.capacity)), "limit")
        .with_comment("timeoutDuration", spring_duration(refill_time(bucket.queue_limit)), "limit")
}

fn time_limiter_settings(call: &Call) -> Map {
    let (timeout, comment) = per_attempt_timeout(call);
    let cancel = timeout.map(|_| call.cancel);
    Map::default()
        .with_comment("timeoutDuration", timeout.map(spring_duration), comment)
        .with_comment("cancelRunningFuture", cancel, "cancel")
}

fn bulkhead_settings(call: &Call) -> Map {
    let Some(bulkhead) = &call.bulkhead else {
        return Map::default();
    };
    let max_wait = if bulkhead.queue > 0 { bulkhead.wait } else { Span::ZERO };
    Map::default()
        .with_comment("maxConcurrentCalls", bulkhead.permits, "bulkhead.permits")
        .with_comment("maxWaitDuration", spring_duration(max_wait), "bulkhead.wait")
}
