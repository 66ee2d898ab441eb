//! Reads each call's policies from the scenario, in a form that all exporters share.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use netsplit_base::params::Field;
use netsplit_base::time::{SECOND, Span};
use netsplit_scenario::policies::breaker::params::BreakerUnit;
use netsplit_scenario::scenario::{Call, FailureCondition, Growth, Limit, Retry, Scenario};

use crate::product_keys;

/// A call with its policies.
pub(super) struct CallPolicies {
    /// Name in the scenario: `shop->db`.
    pub(super) call_name: String,
    /// Name that every product accepts: `shop-to-db`.
    pub(super) export_name: String,
    /// The caller's host name.
    pub(super) caller: String,
    /// The callee's host name.
    pub(super) callee: String,
    /// Number of the callee's instances, if known.
    pub(super) callee_replicas: Option<u64>,
    /// The policies that have an effect.
    pub(super) call: Call,
    /// The paths of the product-specific keys that the call sets.
    pub(super) product_keys: Vec<String>,
    /// In an imported scenario, the policies that only have an assumed default.
    pub(super) assumed_defaults: Option<Vec<&'static str>>,
}

impl CallPolicies {
    /// False if the policy's default is only assumed, and so must not override the product's.
    pub(super) fn is_known(&self, policy: &str) -> bool {
        self.assumed_defaults.as_ref().is_none_or(|unknown| !unknown.contains(&policy))
    }
}

/// Calls that have policies, in the order of their names.
pub(super) fn of_scenario(scenario: &Scenario) -> Vec<CallPolicies> {
    let nodes: Vec<_> = scenario.nodes.keys().map(String::as_str).collect();
    let calls = scenario.calls.iter();
    let mut named_calls =
        named_policies(&nodes, calls.map(|(called, call)| (called.as_str(), call)));
    let scenario_json = scenario.write();
    for policies in &mut named_calls {
        let (_, callee) = policies.call_name.split_once("->").unwrap_or_default();
        policies.callee_replicas = scenario_json["nodes"][callee]["replicas"].as_u64();
    }
    named_calls
}

/// The policies of a single call; empty if the call has none.
pub(super) fn of_call(call_name: &str, call: &Call) -> Vec<CallPolicies> {
    let nodes: Vec<_> = call_name.split("->").collect();
    named_policies(&nodes, iter::once((call_name, call)))
}

fn named_policies<'a>(
    nodes: &[&str],
    calls: impl Iterator<Item = (&'a str, &'a Call)>,
) -> Vec<CallPolicies> {
    let hosts = assign_host_names(nodes);
    let mut used_names = BTreeSet::new();
    let policies = calls.filter_map(|(called, call)| {
        let (caller, callee) = called.split_once("->")?;
        let caller = hosts.get(caller)?.clone();
        let callee = hosts.get(callee)?.clone();
        let product_keys = product_keys::configured_paths(call);
        let call = Some(effective_policies(call)).filter(|call| *call != Call::default())?;
        Some(CallPolicies {
            call_name: called.to_owned(),
            export_name: unique_name(&format!("{caller}-to-{callee}"), &mut used_names),
            caller,
            callee,
            callee_replicas: None,
            product_keys,
            assumed_defaults: None,
            call,
        })
    });
    policies.collect()
}

/// The call without disabled policies, and without its label and message sizes, which are not policies.
fn effective_policies(call: &Call) -> Call {
    let Call { request_size, response_size, .. } = Call::default();
    let is_retried = call.retry.attempts > 1 && !call.retry.on.is_empty();
    let call = call.clone();
    Call {
        breaker: call.breaker.filter(|breaker| breaker.enabled),
        retry: if is_retried { call.retry } else { Retry::none() },
        request_size,
        response_size,
        label: None,
        ..call
    }
}

/// Assigns each node a unique host name of letters, digits and hyphens, with no hyphen at either end.
fn assign_host_names<'a>(names: &[&'a str]) -> BTreeMap<&'a str, String> {
    let mut used_names = BTreeSet::new();
    let to_host_name = |name: &str| {
        let host_name = name.replace('_', "-");
        let host_name = host_name.trim_matches('-');
        unique_name(if host_name.is_empty() { "node" } else { host_name }, &mut used_names)
    };
    let hosts: Vec<_> = names.iter().copied().map(to_host_name).collect();
    names.iter().copied().zip(hosts).collect()
}

/// Appends a number to the name if it is already taken.
fn unique_name(name: &str, used_names: &mut BTreeSet<String>) -> String {
    let numbered_names = (2..).map(|number: u32| format!("{name}-{number}"));
    let mut names = iter::once(name.to_owned()).chain(numbered_names);
    let unused_name = names.find(|name| used_names.insert(name.clone()));
    unused_name.unwrap_or_default()
}

/// True if the circuit breaker wraps the retries.
pub(super) fn breaker_counts_calls(call: &Call) -> bool {
    call.breaker.as_ref().is_some_and(|breaker| breaker.counts == BreakerUnit::Calls)
}

/// True if failed attempts are retried.
pub(super) fn is_retried(call: &Call) -> bool {
    call.retry.attempts > 1
}

/// True if retries use exponential backoff.
pub(super) fn has_exponential_backoff(call: &Call) -> bool {
    is_retried(call) && call.retry.backoff == Growth::Exponential
}

/// True if rejections by the caller's own breaker, bulkhead or pool are retried.
pub(super) fn retries_local_rejections(call: &Call) -> bool {
    let local_rejections = [
        FailureCondition::BreakerOpen,
        FailureCondition::BulkheadFull,
        FailureCondition::NoConnection,
    ];
    is_retried(call) && local_rejections.iter().any(|failure| call.retry.on.contains(failure))
}

/// True if a retry honours the `Retry-After` of a rate-limited response.
pub(super) fn honours_retry_after(call: &Call) -> bool {
    is_retried(call)
        && call.retry.retry_after
        && call.retry.on.contains(&FailureCondition::TooManyRequests)
}

/// True if the circuit breaker counts slow calls.
pub(super) fn counts_slow_calls(call: &Call) -> bool {
    call.breaker.as_ref().is_some_and(|breaker| breaker.slow.is_some())
}

/// True if a half-open breaker needs several successful probes, or allows concurrent probes.
pub(super) fn has_multiple_probes(call: &Call) -> bool {
    let breaker = call.breaker.as_ref();
    breaker.is_some_and(|breaker| (breaker.probes, breaker.successes) != (1, 1))
}

/// True if attempts may wait for a permit.
pub(super) fn has_bulkhead_queue(call: &Call) -> bool {
    call.bulkhead.as_ref().is_some_and(|bulkhead| bulkhead.queue > 0)
}

/// The timeout of a call without retries, and the policies that it comes from.
pub(super) fn single_attempt_timeout(call: &Call) -> (Option<Span>, &'static str) {
    match (call.timeout, call.deadline) {
        (Some(timeout), Some(deadline)) => {
            (Some(timeout.min(deadline)), "the shorter of timeout and deadline")
        }
        (None, Some(deadline)) => (Some(deadline), "deadline"),
        (timeout, None) => (timeout, "timeout"),
    }
}

/// The timeout for all attempts together, and the policies that it comes from.
pub(super) fn total_timeout(call: &Call) -> (Option<Span>, &'static str) {
    if is_retried(call) { (call.deadline, "deadline") } else { single_attempt_timeout(call) }
}

/// The per-attempt timeout, and the policies that it comes from.
pub(super) fn per_attempt_timeout(call: &Call) -> (Option<Span>, &'static str) {
    if is_retried(call) { (call.timeout, "timeout") } else { single_attempt_timeout(call) }
}

/// The retryable HTTP statuses, in ascending order.
pub(super) fn retryable_statuses(call: &Call) -> Vec<u16> {
    let statuses: BTreeSet<_> = call.retry.on.iter().copied().filter_map(http_status).collect();
    statuses.into_iter().collect()
}

/// The HTTP status of a failure; `None` if there is no response.
fn http_status(failure: FailureCondition) -> Option<u16> {
    match failure {
        FailureCondition::BadRequest => Some(400),
        FailureCondition::Unauthorized => Some(401),
        FailureCondition::Forbidden => Some(403),
        FailureCondition::NotFound => Some(404),
        FailureCondition::Conflict => Some(409),
        FailureCondition::TooManyRequests => Some(429),
        FailureCondition::Error => Some(500),
        FailureCondition::BadGateway => Some(502),
        FailureCondition::Rejected
        | FailureCondition::NotLeader
        | FailureCondition::Deposed
        | FailureCondition::Unavailable
        | FailureCondition::ServiceUnavailable => Some(503),
        FailureCondition::GatewayTimeout => Some(504),
        FailureCondition::Refused
        | FailureCondition::Timeout
        | FailureCondition::BreakerOpen
        | FailureCondition::BulkheadFull
        | FailureCondition::NoConnection => None,
    }
}

/// A rate limit as a token bucket that is refilled at intervals.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Bucket {
    /// Maximum number of tokens.
    pub(super) capacity: u32,
    /// Tokens added per refill.
    pub(super) tokens_per_refill: u32,
    /// Time between refills.
    pub(super) refill_interval: Span,
    /// Calls that may wait for a token.
    pub(super) queue_limit: u32,
}

/// The shortest interval that products allow, in seconds.
const MIN_REFILL_SECONDS: f64 = 0.05;

/// The call's limit as a token bucket, if it is a rate or window limit.
pub(super) fn rate_limit_bucket(call: &Call) -> Option<Bucket> {
    match call.limit.as_ref()? {
        Limit::TokenBucket(limit) => {
            let queue = (limit.wait.as_secs() * limit.rate.0) as u32;
            Some(token_bucket(limit.burst, 1, 1.0 / limit.rate.0, queue))
        }
        Limit::LeakyBucket(limit) => Some(token_bucket(1, 1, 1.0 / limit.rate.0, limit.queue)),
        Limit::FixedWindow(limit) | Limit::SlidingLog(limit) | Limit::SlidingWindow(limit) => {
            Some(token_bucket(limit.limit, limit.limit, limit.window.as_secs(), 0))
        }
        Limit::Aimd(_) | Limit::Gradient(_) | Limit::Throttle(_) => None,
    }
}

/// A bucket that gains `tokens` every `seconds`. The refill interval is scaled up to the minimum, and to whole milliseconds if possible.
fn token_bucket(capacity: u32, tokens: u32, seconds: f64, queue: u32) -> Bucket {
    let min_multiple = (MIN_REFILL_SECONDS / seconds).ceil().max(1.0) as u32;
    let interval = |multiple: u32| Span::from_secs(seconds * f64::from(multiple));
    let is_whole_millis = |multiple: &u32| interval(*multiple).0.is_multiple_of(1_000_000);
    let multiple = (min_multiple..min_multiple * 4).find(is_whole_millis).unwrap_or(min_multiple);
    let tokens = tokens.saturating_mul(multiple);
    Bucket {
        capacity: capacity.max(tokens),
        tokens_per_refill: tokens,
        refill_interval: interval(multiple),
        queue_limit: queue,
    }
}

/// True if the rate limiter queues calls.
pub(super) fn has_rate_limit_queue(call: &Call) -> bool {
    rate_limit_bucket(call).is_some_and(|bucket| bucket.queue_limit > 0)
}

/// True for an adaptive limit, which products lack or implement differently.
pub(super) fn has_adaptive_limit(call: &Call) -> bool {
    call.limit.is_some() && rate_limit_bucket(call).is_none()
}

/// True for a sliding-window rate limit.
pub(super) fn has_sliding_window(call: &Call) -> bool {
    matches!(call.limit, Some(Limit::SlidingLog(_) | Limit::SlidingWindow(_)))
}

/// Formats a Protocol Buffers duration, such as `0.25s`.
pub(super) fn protobuf_duration(span: Span) -> String {
    let text = format!("{}.{:09}", span.0 / SECOND, span.0 % SECOND);
    let text = text.trim_end_matches('0').trim_end_matches('.');
    format!("{text}s")
}

pub(super) fn may_back_off_past_deadline(call: &Call) -> bool {
    is_retried(call)
        && call.deadline.is_some()
        && call.retry.backoff != Call::default().retry.backoff
}
