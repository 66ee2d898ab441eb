//! Policies of a call, read from the scenario once for all products.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use netsplit_base::params::Field;
use netsplit_base::time::{SECOND, Span};
use netsplit_model::internal::WholeCall;
use netsplit_model::scenario::{Call, Failed, Growth, Limit, Retry, Scenario};

/// A call with its policies.
pub(super) struct Policies {
    /// Name in the scenario: `shop->db`.
    pub(super) called: String,
    /// Name that every product accepts: `shop-to-db`.
    pub(super) name: String,
    /// The caller, as a host.
    pub(super) caller: String,
    /// The callee, as a host.
    pub(super) callee: String,
    /// Number of the callee's instances, if known.
    pub(super) replicas: Option<u64>,
    /// The policies, without those that do nothing.
    pub(super) call: Call,
    /// The paths of the extension keys that the call sets.
    pub(super) extensions: Vec<String>,
    /// The extension key `connections.connect_timeout`.
    pub(super) connect_timeout: Option<Span>,
    /// In an imported scenario, the policies that only have an assumed default.
    pub(super) unknown: Option<Vec<&'static str>>,
}

impl Policies {
    /// False if the policy's default is only assumed, and so must not override the product's.
    pub(super) fn knows(&self, policy: &str) -> bool {
        self.unknown
            .as_ref()
            .is_none_or(|all| !all.contains(&policy))
    }
}

/// Calls that have policies, in the order of their names.
pub(super) fn of(scenario: &Scenario) -> Vec<Policies> {
    let nodes: Vec<_> = scenario.nodes.keys().map(String::as_str).collect();
    let calls = scenario.calls.iter();
    let mut all = listed(&nodes, calls.map(|(called, call)| (called.as_str(), call)));
    let written = scenario.write();
    for policies in &mut all {
        let (_, callee) = policies.called.split_once("->").unwrap_or_default();
        policies.replicas = written["nodes"][callee]["replicas"].as_u64();
        let whole = WholeCall::of(scenario, &policies.called);
        policies.extensions = whole.extension_paths();
        policies.connect_timeout = whole.keys.connections.connect_timeout;
    }
    all
}

/// One call, if it has policies.
pub(super) fn of_call(called: &str, call: &Call) -> Vec<Policies> {
    let nodes: Vec<_> = called.split("->").collect();
    listed(&nodes, iter::once((called, call)))
}

fn listed<'a>(nodes: &[&str], calls: impl Iterator<Item = (&'a str, &'a Call)>) -> Vec<Policies> {
    let hosts = hosts(nodes);
    let mut taken = BTreeSet::new();
    let policies = calls.filter_map(|(called, call)| {
        let (caller, callee) = called.split_once("->")?;
        let (caller, callee) = (hosts.get(caller)?.clone(), hosts.get(callee)?.clone());
        let call = Some(effective(call)).filter(|call| *call != Call::default())?;
        Some(Policies {
            called: called.to_owned(),
            name: unique(&format!("{caller}-to-{callee}"), &mut taken),
            caller,
            callee,
            replicas: None,
            extensions: Vec::new(),
            connect_timeout: None,
            unknown: None,
            call,
        })
    });
    policies.collect()
}

/// The call without policies that are switched off, and without sizes, which are none.
fn effective(call: &Call) -> Call {
    let Call {
        request_size,
        response_size,
        ..
    } = Call::default();
    let is_retried = call.retry.attempts > 1 && !call.retry.on.is_empty();
    let call = call.clone();
    Call {
        breaker: call.breaker.filter(|breaker| breaker.enabled),
        retry: Some(call.retry)
            .filter(|_| is_retried)
            .unwrap_or_else(Retry::none),
        request_size,
        response_size,
        ..call
    }
}

/// A host for each node: letters, digits and hyphens, with no hyphen at either end.
fn hosts<'a>(names: &[&'a str]) -> BTreeMap<&'a str, String> {
    let mut taken = BTreeSet::new();
    let host = |name: &str| {
        let plain = name.replace('_', "-");
        let plain = plain.trim_matches('-');
        unique(if plain.is_empty() { "node" } else { plain }, &mut taken)
    };
    let hosts: Vec<_> = names.iter().copied().map(host).collect();
    names.iter().copied().zip(hosts).collect()
}

/// The name, with a number behind it if another has it.
fn unique(name: &str, taken: &mut BTreeSet<String>) -> String {
    let numbered = (2..).map(|number: u32| format!("{name}-{number}"));
    let mut names = iter::once(name.to_owned()).chain(numbered);
    let free = names.find(|name| taken.insert(name.clone()));
    free.unwrap_or_default()
}

/// True if failed attempts are repeated.
pub(super) fn is_retried(call: &Call) -> bool {
    call.retry.attempts > 1
}

/// True if the waits before attempts grow.
pub(super) fn backs_off(call: &Call) -> bool {
    is_retried(call) && call.retry.backoff == Growth::Exponential
}

/// True if what the caller's own breaker, bulkhead or pool refuses is tried again.
pub(super) fn repeats_refusals(call: &Call) -> bool {
    let own = [
        Failed::BreakerOpen,
        Failed::BulkheadFull,
        Failed::NoConnection,
    ];
    is_retried(call) && own.iter().any(|failed| call.retry.on.contains(failed))
}

/// True if waits may follow from the answer to a call that was one too many.
pub(super) fn heeds_retry_after(call: &Call) -> bool {
    is_retried(call) && call.retry.retry_after && call.retry.on.contains(&Failed::TooManyRequests)
}

/// True if a breaker looks at how long answers take.
pub(super) fn breaks_when_slow(call: &Call) -> bool {
    call.breaker.as_ref().is_some_and(|own| own.slow.is_some())
}

/// True if a breaker wants more than one probe, or allows several at once.
pub(super) fn probes_more(call: &Call) -> bool {
    let breaker = call.breaker.as_ref();
    breaker.is_some_and(|own| (own.probes, own.successes) != (1, 1))
}

/// True if attempts may wait for a permit.
pub(super) fn queues(call: &Call) -> bool {
    call.bulkhead.as_ref().is_some_and(|own| own.queue > 0)
}

/// The time of a call that is made once, and the policies that it comes from.
pub(super) fn only_attempt(call: &Call) -> (Option<Span>, &'static str) {
    match (call.timeout, call.deadline) {
        (Some(timeout), Some(deadline)) => (
            Some(timeout.min(deadline)),
            "the shorter of timeout and deadline",
        ),
        (None, Some(deadline)) => (Some(deadline), "deadline"),
        (timeout, None) => (timeout, "timeout"),
    }
}

/// The time of a whole call with all its attempts, and the policies that it comes from.
pub(super) fn whole(call: &Call) -> (Option<Span>, &'static str) {
    if is_retried(call) {
        (call.deadline, "deadline")
    } else {
        only_attempt(call)
    }
}

/// The time of each attempt, and the policies that it comes from.
pub(super) fn each_attempt(call: &Call) -> (Option<Span>, &'static str) {
    if is_retried(call) {
        (call.timeout, "timeout")
    } else {
        only_attempt(call)
    }
}

/// HTTP statuses that are worth another attempt, in ascending order.
pub(super) fn statuses(call: &Call) -> Vec<u16> {
    let all: BTreeSet<_> = call.retry.on.iter().copied().filter_map(status).collect();
    all.into_iter().collect()
}

/// HTTP status of a failure that is an answer.
fn status(failed: Failed) -> Option<u16> {
    match failed {
        Failed::BadRequest => Some(400),
        Failed::Unauthorized => Some(401),
        Failed::Forbidden => Some(403),
        Failed::NotFound => Some(404),
        Failed::Conflict => Some(409),
        Failed::TooManyRequests => Some(429),
        Failed::Error => Some(500),
        Failed::BadGateway => Some(502),
        Failed::Rejected
        | Failed::NotLeader
        | Failed::Deposed
        | Failed::Unavailable
        | Failed::ServiceUnavailable => Some(503),
        Failed::GatewayTimeout => Some(504),
        Failed::Refused
        | Failed::Timeout
        | Failed::BreakerOpen
        | Failed::BulkheadFull
        | Failed::NoConnection => None,
    }
}

/// A limit as a bucket that is filled at intervals.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Bucket {
    /// The most tokens there can be.
    pub(super) most: u32,
    /// Tokens that come at once.
    pub(super) tokens: u32,
    /// Time between two fills.
    pub(super) every: Span,
    /// Calls that may wait for a token.
    pub(super) queue: u32,
}

/// The shortest interval that products allow, in seconds.
const SHORTEST: f64 = 0.05;

/// The limit of a call as a bucket, if it is one by rate or by window.
pub(super) fn bucket(call: &Call) -> Option<Bucket> {
    match call.limit.as_ref()? {
        Limit::TokenBucket(own) => {
            let queue = (own.wait.as_secs() * own.rate.0) as u32;
            Some(filled(own.burst, 1, 1.0 / own.rate.0, queue))
        }
        Limit::LeakyBucket(own) => Some(filled(1, 1, 1.0 / own.rate.0, own.queue)),
        Limit::FixedWindow(own) | Limit::SlidingLog(own) | Limit::SlidingWindow(own) => {
            Some(filled(own.limit, own.limit, own.window.as_secs(), 0))
        }
        Limit::Aimd(_) | Limit::Gradient(_) | Limit::Throttle(_) => None,
    }
}

/// A bucket that gets so many tokens in so many seconds, at intervals that are long enough and whole milliseconds if possible.
fn filled(most: u32, tokens: u32, seconds: f64, queue: u32) -> Bucket {
    let least = (SHORTEST / seconds).ceil().max(1.0) as u32;
    let every = |times: u32| Span::from_secs(seconds * f64::from(times));
    let is_round = |times: &u32| every(*times).0.is_multiple_of(1_000_000);
    let times = (least..least * 4).find(is_round).unwrap_or(least);
    let tokens = tokens.saturating_mul(times);
    Bucket {
        most: most.max(tokens),
        tokens,
        every: every(times),
        queue,
    }
}

/// True if calls may wait for their turn.
pub(super) fn waits_for_turn(call: &Call) -> bool {
    bucket(call).is_some_and(|bucket| bucket.queue > 0)
}

/// True if a limit follows how the callee does: products have no such limit, or another.
pub(super) fn is_adaptive(call: &Call) -> bool {
    call.limit.is_some() && bucket(call).is_none()
}

/// True if calls are counted in windows that slide.
pub(super) fn slides(call: &Call) -> bool {
    matches!(
        call.limit,
        Some(Limit::SlidingLog(_) | Limit::SlidingWindow(_))
    )
}

/// A time as Protocol Buffers write it: `0.25s`.
pub(super) fn seconds(span: Span) -> String {
    let text = format!("{}.{:09}", span.0 / SECOND, span.0 % SECOND);
    let text = text.trim_end_matches('0').trim_end_matches('.');
    format!("{text}s")
}

pub(super) fn may_back_off_past_deadline(call: &Call) -> bool {
    is_retried(call)
        && call.deadline.is_some()
        && call.retry.backoff != Call::default().retry.backoff
}
