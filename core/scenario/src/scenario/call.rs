//! Calls between nodes, and their policies.

use netsplit_base::params::{Bytes, Ratio, choices, counted, declare};
use netsplit_base::time::Span;

use super::phrase::Phrase;
use super::{HealthCheck, Limit};
use crate::policies::breaker::params::Breaker;
use crate::policies::bulkhead::params::Bulkhead;
use crate::policies::connections::params::{Connections, Dns, Reconnect};

declare! {
    /// The policies for calls from one node to another, keyed by `caller->callee`.
    pub struct Call {
        /// How long the caller waits for the response to one attempt. Without a timeout, the caller waits indefinitely.
        timeout: Option<Span> = None, in 0.000_01..=3600.0;
        /// Deadline for the whole call, including retries. By default, a call has no deadline.
        deadline: Option<Span> = None, in 0.000_01..=3600.0;
        /// Deadline propagation: requests carry the caller's remaining time, and the callee stops work when that time runs out. A
        /// deadline reaches services further downstream only if each call along the way sets `deadline_propagation`.
        propagate: bool = false;
        /// Cancellation: the callee stops processing a request when the caller abandons that request. A cancellation reaches services further
        /// downstream only if each call along the way sets `cancel`.
        cancel: bool = false;
        /// How long a request waits for a store that has no primary, as with `serverSelectionTimeoutMS` in MongoDB. The caller looks for one twice a second, and
        /// this uses no attempt. Without it, such a request is sent anyway, and fails.
        failover_wait: Option<Span> = None, in 0.001..=3600.0;
        /// The retry policy.
        retry: Retry = Retry::none();
        /// Hedged requests: if a response is slow, the caller sends a duplicate request and uses whichever response arrives first. Off
        /// if omitted.
        hedge: Option<Hedge> = None, @fixed;
        /// A client-side rate limit or adaptive concurrency limit on this call. Off if omitted.
        limit: Option<Limit> = None, @fixed;
        /// Bulkhead: limits concurrent requests to the callee, so that a slow callee cannot occupy all of the caller's threads. Off if
        /// omitted.
        bulkhead: Option<Bulkhead> = None, @fixed;
        /// Connection pool: each request must acquire one of a limited number of connections to the callee. Without a connection pool,
        /// connections are unlimited and take no time to open.
        connections: Option<Connections> = None, @fixed;
        /// Reconnection with backoff, as in gRPC: when the connection to an instance breaks, the caller skips that instance until the connection is restored. Off
        /// if omitted.
        reconnect: Option<Reconnect> = None, @fixed;
        /// DNS caching: the caller keeps using the callee's old addresses until its cached DNS record expires. Without DNS caching,
        /// the caller learns of a failover or a new instance immediately.
        dns: Option<Dns> = None, @fixed;
        /// Circuit breaker: stops calling a callee that keeps failing. Off if omitted.
        breaker: Option<Breaker> = None, @fixed;
        /// Outlier detection: temporarily stops sending requests to instances that keep failing. Off if omitted.
        eject: Option<OutlierDetection> = None, @fixed;
        /// Active health checks: the caller probes each instance of the callee periodically and stops sending requests to unhealthy
        /// instances. Off if omitted.
        health_check: Option<HealthCheck> = None, @fixed;
        /// Service discovery: the caller looks up the callee's instances in a service registry. Without service discovery, the caller
        /// uses a static list of all instances, including those that are down.
        discovery: Option<Discovery> = None, @fixed;
        /// Fallback: the response that the caller uses when the call fails or the circuit breaker
        /// rejects the call.
        fallback: Fallback = Fallback::None, @fixed;
        /// Load-balancing algorithm that picks an instance of the callee.
        balance: Balance = Balance::RoundRobin;
        /// Relative weights of the callee's instances for `weighted` load balancing, listed in instance order. Each weight must be
        /// between 0.001 and 1,000. An instance without an entry in `weights` has weight 1.
        weights: Vec<f64> = Vec::new();
        /// Consistent hashing with bounded loads: the maximum number of in-flight requests on one instance, as a multiple of the mean
        /// per instance. When an instance reaches its load bound, further requests for its keys spill over to other instances. A `balance_factor` of 1.25 corresponds to
        /// `hash-balance-factor 125` in HAProxy. Unbounded if omitted.
        balance_factor: Option<f64> = None, in 1.0..=100.0;
        /// Number of backup instances, taken from the end of the callee's instance list. A backup instance gets requests only when
        /// every regular instance is ejected, unhealthy or excluded by `retry.host`.
        backups: u32 = 0, in 0.0..=1000.0, @fixed;
        /// Size of one request in bytes, which determines its transfer time under limited bandwidth, and on a multiplexed connection that loses packets.
        request_size: Bytes = Bytes(1000), in 0.0..=1e9;
        /// Size of one response in bytes, which determines its transfer time under limited bandwidth, and on a multiplexed connection that loses packets.
        response_size: Bytes = Bytes(1000), in 0.0..=1e9;
        /// What the call is for, such as `check stock`. The diagram writes it on the call's wire. It changes no result.
        label: Option<String> = None, @fixed;
    }
}

declare! {
    /// A retry policy.
    pub struct Retry {
        /// Maximum number of attempts per call, including the first. A value of 1 disables retries.
        attempts: u32 = 1, in 1.0..=100.0;
        /// Backoff strategy: how the delay between retries grows.
        backoff: Growth = Growth::None;
        /// Delay before the first retry.
        base: Span = Span::from_millis(100), in 0.000_1..=3600.0;
        /// Maximum backoff delay between retries.
        cap: Span = Span::from_millis(10_000), in 0.000_1..=3600.0;
        /// Exponential backoff multiplier: each retry delay is this many times the previous delay.
        factor: f64 = 2.0, in 1.0..=100.0;
        /// Jitter: randomises delays so that callers that failed together do not retry together.
        jitter: Jitter = Jitter::None;
        /// The failure types that trigger a retry. By default, the caller retries all transient failures.
        on: Vec<FailureCondition> = FailureCondition::transient_failures();
        /// Which instance of the callee receives a retry.
        host: RetryHost = RetryHost::Other, @fixed;
        /// Retries only idempotent requests: reads, and writes to stores that use idempotency keys. With `idempotent_only`, a non-idempotent
        /// write is retried only if the failed attempt is known to have had no effect.
        idempotent_only: bool = false;
        /// Honours the Retry-After header: before retrying, the caller waits at least the time that the rate limiter specified.
        retry_after: bool = true;
        /// Retry budget: limits retries to a percentage of recent calls. Unlimited if omitted.
        budget: Option<Budget> = None;
        /// Retry throttling, as in gRPC: failures drain a token bucket, and retries are allowed only while the bucket is more than half full. Off if
        /// omitted.
        tokens: Option<RetryTokens> = None;
        /// Concurrency-based retry budget, as in Envoy: limits concurrent retries to a percentage of the calls in flight. Unlimited if omitted.
        active: Option<ActiveRetryLimit> = None;
        /// Redispatch interval, as in HAProxy: only every nth retry follows `host`, and is sent without backoff. The other retries go to
        /// the instance that just failed, unless that instance is marked down. If omitted, every retry follows `host`.
        redispatch: Option<u32> = None, in 2.0..=100.0, @fixed;
        /// Host reselection, like `previous_hosts` in Envoy and Istio: while load balancing picks an instance that the call has already
        /// tried, it picks again, at most this many times (`host_selection_retry_max_attempts`). If omitted, a retry avoids only the
        /// instance that just failed.
        reselect: Option<u32> = None, in 1.0..=1000.0, @fixed;
        /// The failure types after which a retry waits for the backoff delay. Other failures are retried immediately. If omitted, the
        /// backoff applies to every retry.
        backoff_on: Option<Vec<FailureCondition>> = None, @fixed;
        /// Whether a retry on `refused` also covers the requests that a crashing instance had already received. HAProxy retries
        /// these only with `retry-on empty-response`.
        after_reset: bool = true, @fixed;
        /// Starts a backoff even if it outlasts the deadline, so that the call times out at its deadline, as in Polly and gRPC.
        /// Otherwise such a call fails at once.
        wait_for_deadline: bool = false;
    }
}

declare! {
    /// Retry throttling: each failure costs a token and successes earn tokens back. The caller does
    /// not retry while the token count is at or below half of the maximum.
    pub struct RetryTokens {
        /// Capacity of the retry token bucket, which is full at the start of the run.
        most: u32 = 10, in 1.0..=1000.0;
        /// Number of tokens that each successful call adds to the retry token bucket.
        ratio: f64 = 0.1, in 0.001..=1000.0;
    }
}

declare! {
    /// A limit on concurrent retries.
    pub struct ActiveRetryLimit {
        /// Maximum number of concurrent retries, as a percentage of the calls in flight.
        share: Ratio = Ratio(0.2), in 0.0..=1.0;
        /// Number of concurrent retries that are always allowed, even above the retry budget's percentage limit (`ratio`).
        minimum: u32 = 3, in 0.0..=100_000.0;
    }
}

declare! {
    /// Outlier detection: temporarily ejects instances of the callee that keep failing.
    pub struct OutlierDetection {
        /// Number of consecutive failures after which an instance is ejected from load balancing.
        failures: u32 = 5, in 1.0..=1000.0;
        /// Base ejection time: the duration of a failing instance's first ejection from load balancing. An instance's nth ejection
        /// lasts n times the base ejection time.
        lasts: Span = Span::from_millis(30_000), in 0.001..=3600.0;
        /// Maximum time for which outlier detection ejects an instance from load balancing.
        longest: Span = Span::from_millis(300_000), in 0.001..=86400.0;
        /// Maximum percentage of the callee's instances that outlier detection may eject at the same time, rounded down to whole
        /// instances.
        most: Ratio = Ratio(0.1), in 0.0..=1.0;
        /// Always allows one instance to be ejected, even if that exceeds the maximum ejection percentage.
        always_one: bool = true;
        /// Panic threshold: if less than this percentage of the instances is healthy, the caller sends requests to ejected instances
        /// too. With a panic threshold of 0%, calls fail immediately once every instance is ejected. Without a panic threshold,
        /// outlier detection never ejects the last healthy instance.
        panic: Option<Ratio> = None, in 0.0..=1.0;
        /// The failure types that count towards ejecting an instance from load balancing. Outlier detection treats any outcome that is
        /// not listed in `on` as a success.
        on: Vec<FailureCondition> = FailureCondition::instance_failures();
        /// Failure window: a success resets an instance's failure count only if this much time has passed since the instance's last failure. With a
        /// failure window of 0, every success resets the count, so only consecutive failures cause an ejection.
        window: Span = Span::ZERO, in 0.0..=3600.0;
        /// Sends a single trial request to an instance when its ejection ends, and restores the instance only if that request
        /// succeeds.
        half_open: bool = false, @fixed;
        /// Sweep interval: how often outlier detection checks for ejected instances that are due to return to load balancing. Each sweep that finds an instance healthy shortens that instance's next ejection by the base ejection time (`duration`).
        /// Without a sweep interval, an instance returns as soon as its ejection ends, and staying healthy does not shorten its later ejections.
        interval: Option<Span> = None, in 0.001..=3600.0;
        /// Counts an error response towards ejection only if the retry policy allows a retry of that response, as in nginx. Timeouts
        /// and refused connections count even without a retry.
        retried_only: bool = false, @fixed;
    }
}

declare! {
    /// Service discovery: the caller polls a registry for the callee's instances. If the registry
    /// does not respond, the caller keeps its last list of instances. That list initially contains
    /// all instances, and survives a crash of the caller.
    pub struct Discovery {
        /// The service registry in which the caller looks up the callee's instances.
        registry: String, @fixed;
        /// How often the caller fetches the callee's instances from the service registry.
        refresh: Span = Span::from_millis(10_000), in 0.001..=86400.0;
    }
}

declare! {
    /// Hedged requests: sends a second attempt while the first is in flight, and uses the first response.
    pub struct Hedge {
        /// Hedge delay: how long the caller waits for a response before it sends a second attempt.
        after: Span = Span::from_millis(50), in 0.000_01..=3600.0;
        /// Sets the hedge delay to this percentile of the latency of the last 200 attempts. Until the caller has measured the latency
        /// of 20 attempts, it uses the fixed hedge delay (`after`).
        quantile: Option<Ratio> = None, in 0.0..=1.0;
        /// Hedge budget: the maximum number of hedged requests, as a percentage of all calls made in the last ten seconds.
        budget: Ratio = Ratio(0.1), in 0.0..=1.0;
        /// Tied requests: as soon as one copy of a hedged request starts executing, the other copy is cancelled.
        tied: bool = false;
    }
}

declare! {
    /// The retry budget of one calling instance.
    pub struct Budget {
        /// Retry budget: the maximum number of retries, as a percentage of recent calls.
        ratio: Ratio = Ratio(0.2), in 0.0..=1.0;
        /// Number of retries per second that the retry budget always allows, even when there are few calls.
        minimum: u32 = 10, in 0.0..=100_000.0;
        /// Time window over which the retry budget counts calls and retries.
        window: Span = Span::from_millis(10_000), in 0.01..=3600.0, @fixed;
    }
}

choices! {
    /// A way in which an attempt can fail.
    pub enum FailureCondition {
        /// The callee returned an error.
        Error = "error",
        /// The callee rejected the request because its queue was full.
        Rejected = "rejected",
        /// The connection was refused or reset.
        Refused = "refused",
        /// The attempt timed out.
        Timeout = "timeout",
        /// The request reached a non-leader replica that did not know the current leader.
        NotLeader = "not leader",
        /// The leader lost its leadership while handling the request.
        Deposed = "deposed",
        /// Too few replicas responded to form a quorum.
        Unavailable = "unavailable",
        /// The caller's circuit breaker was open.
        BreakerOpen = "breaker open",
        /// The caller's bulkhead was full, and no slot became free in time.
        BulkheadFull = "bulkhead full",
        /// No connection in the caller's connection pool became free in time.
        NoConnection = "no connection",
        /// A compare-and-set found that the value had changed (HTTP 409). A retried compare-and-set can succeed if the caller first
        /// rereads the value.
        Conflict = "conflict",
        /// A rate limit was exceeded: HTTP 429, gRPC `RESOURCE_EXHAUSTED`.
        TooManyRequests = "too many requests",
        /// The request was invalid (HTTP 400, gRPC `INVALID_ARGUMENT`), so a retry fails in the same way.
        BadRequest = "bad request",
        /// The request had no valid credentials (HTTP 401, gRPC `UNAUTHENTICATED`).
        Unauthorized = "unauthorized",
        /// The caller lacked permission (HTTP 403, gRPC `PERMISSION_DENIED`).
        Forbidden = "forbidden",
        /// The requested resource was not found (HTTP 404, gRPC `NOT_FOUND`).
        NotFound = "not found",
        /// HTTP 502.
        BadGateway = "bad gateway",
        /// The service was unavailable (HTTP 503, gRPC `UNAVAILABLE`).
        ServiceUnavailable = "service unavailable",
        /// A gateway timed out (HTTP 504, gRPC `DEADLINE_EXCEEDED`).
        GatewayTimeout = "gateway timeout",
    }
}

choices! {
    /// Which instance of the callee receives a retry.
    pub enum RetryHost {
        /// A retry goes to a different instance from the one that just failed, unless the callee has only one instance.
        Other = "other",
        /// A retry is load-balanced like a new request and may reach the instance that just failed, as in Envoy and gRPC.
        Any = "any",
        /// A retry goes to the instance that just failed, as in HAProxy without `redispatch`.
        Same = "same",
        /// A retry goes to an instance that the call has not tried yet, as in nginx. The call fails once an attempt has failed on every instance of the callee.
        Untried = "untried",
    }
}

choices! {
    /// The response to use when a call fails.
    pub enum Fallback {
        /// No fallback: if the call fails, the caller's own request fails too.
        None = "none",
        /// If the call fails, the caller continues with a static default response. A request answered with a fallback counts as a success for availability, but is excluded from goodput because its response is degraded.
        Static = "static",
    }
}

choices! {
    /// How the delay between attempts grows.
    pub enum Growth {
        /// No backoff: retries are immediate.
        None = "none",
        /// Exponential backoff: the retry delay is multiplied by `factor` after each attempt, up to the maximum `max_backoff`.
        Exponential = "exponential",
    }
}

choices! {
    /// How retry delays are randomised.
    pub enum Jitter {
        /// No jitter.
        None = "none",
        /// Full jitter: a random delay between zero and the backoff delay.
        Full = "full",
        /// Equal jitter: a random delay between half the backoff delay and the full backoff delay.
        Equal = "equal",
        /// Decorrelated jitter: a random delay between the base delay and three times the previous
        /// delay.
        Decorrelated = "decorrelated",
        /// Additive jitter: the backoff delay plus a random extra delay of up to 50%.
        Additive = "additive",
        /// Polly's jitter (`UseJitter` in .NET): randomises the total wait up to each retry, so a short delay is followed by a long one. With a
        /// `factor` of 1, each delay varies by up to 25% in either direction.
        Polly = "polly",
    }
}

choices! {
    /// A load-balancing algorithm.
    pub enum Balance {
        /// Picks an instance uniformly at random.
        Random = "random",
        /// Round robin: sends requests to the instances in turn.
        RoundRobin = "round-robin",
        /// Power of two choices: samples two instances at random and picks the one with fewer
        /// in-flight requests from this caller.
        TwoChoices = "two-choices",
        /// Least outstanding requests: picks the instance with the fewest in-flight requests from
        /// this caller.
        LeastOutstanding = "least-outstanding",
        /// Prefers instances in the caller's zone, then instances in its region, then any instance. If several instances are equally close to the caller, requests are distributed among them by round robin.
        Nearest = "nearest",
        /// Smooth weighted round robin, as in NGINX: picks the instances in turn, in proportion to their `weights`.
        Weighted = "weighted",
        /// Consistent hashing: sends all requests for a key to the same instance, which improves the cache hit ratio. With consistent
        /// hashing, a retry goes to a different instance from the one that failed.
        ConsistentHash = "consistent-hash",
    }
}

impl Default for Call {
    fn default() -> Self {
        super::defaults()
    }
}

/// The label of a call in the architecture diagram: its timeout, attempts and breaker, and then its other policies. Defaults say nothing.
pub fn policy_phrases(call: &Call) -> Vec<Phrase> {
    let word = |is_set: bool, text: &str| is_set.then(|| Phrase::new(text));
    let size = |name: &str, count: u32| Phrase::number(name, count.into(), 2, "");
    let retry = &call.retry;
    let retries = retry.attempts > 1;
    let attempts = |noun| Phrase::number("", retry.attempts.into(), 1, noun);
    let has_budget = retry.budget.is_some() || retry.tokens.is_some() || retry.active.is_some();
    let policies = [
        retries.then(|| attempts(" attempts").or_short(attempts(" tries"))),
        word(call.breaker.is_some(), "breaker"),
        word(retries && retry.backoff != Growth::None, "backoff"),
        word(retries && retry.jitter != Jitter::None, "jitter"),
        word(retries && has_budget, "retry budget"),
        call.deadline.map(|deadline| Phrase::duration("", deadline, " deadline")),
        word(call.propagate, "deadline propagation"),
        word(call.cancel, "cancellation"),
        word(call.failover_wait.is_some(), "waits for failover"),
        word(call.hedge.is_some(), "hedging"),
        call.limit.as_ref().map(Limit::phrase),
        call.bulkhead.as_ref().map(|bulkhead| size("bulkhead ", bulkhead.permits)),
        call.connections.as_ref().map(|pool| {
            if pool.reuse { size("pool ", pool.size) } else { Phrase::new("no keep-alive") }
        }),
        word(call.reconnect.is_some(), "reconnect"),
        word(call.dns.is_some(), "DNS cache"),
        word(call.eject.is_some(), "outlier detection"),
        word(call.health_check.is_some(), "health checks"),
        word(call.discovery.is_some(), "discovery"),
        word(call.fallback != Fallback::None, "fallback"),
        word(call.balance != Balance::RoundRobin, call.balance.word()),
        word(call.backups > 0, &counted(call.backups, "backup")),
    ];
    let mut phrases: Vec<_> = policies.into_iter().flatten().collect();
    if let Some(timeout) = call.timeout {
        // A duration on its own would read as a latency.
        let noun = if phrases.is_empty() { " timeout" } else { "" };
        let phrase = |noun| Phrase::duration("", timeout, noun);
        phrases.insert(0, phrase(noun).or_short(phrase("")));
    }
    phrases
}

impl Retry {
    /// A policy that never retries.
    pub fn none() -> Self {
        super::defaults()
    }
}

impl FailureCondition {
    /// The failures that show that an instance is unhealthy.
    fn instance_failures() -> Vec<Self> {
        let mut failures = Self::transient_failures();
        failures.retain(|failed| !matches!(failed, Self::NotLeader | Self::TooManyRequests));
        failures
    }

    /// The transient failures. An open breaker and a conflict are excluded, because a retry would fail in the same way.
    fn transient_failures() -> Vec<Self> {
        vec![
            Self::Error,
            Self::Rejected,
            Self::Refused,
            Self::Timeout,
            Self::NotLeader,
            Self::Deposed,
            Self::Unavailable,
            Self::TooManyRequests,
            Self::BadGateway,
            Self::ServiceUnavailable,
            Self::GatewayTimeout,
        ]
    }
}

impl Call {
    /// True if the call has a bulkhead that treats the callee's instances separately.
    pub(crate) fn limits_instances(&self) -> bool {
        self.bulkhead.as_ref().is_some_and(Bulkhead::is_per_instance)
    }

    /// True if the call has a bulkhead that wraps its retries.
    pub fn bulkhead_counts_calls(&self) -> bool {
        self.bulkhead.as_ref().is_some_and(Bulkhead::counts_calls)
    }
}
