//! Exports a complete Envoy configuration file, with a listener for each caller and a cluster for each call.

use netsplit_base::params::Ratio;
use netsplit_base::time::Span;
use netsplit_scenario::scenario::{Balance, Call, FailureCondition, Fallback, Jitter, RetryHost};
use serde_json::{Value, json};

use super::outliers::{
    EJECTION_DIFFERENCES, common_lb_config, has_two_panic_thresholds, health_checks,
    outlier_detection,
};
use super::policies::{
    CallPolicies, counts_slow_calls, has_adaptive_limit, has_bulkhead_queue,
    has_exponential_backoff, has_rate_limit_queue, has_sliding_window, honours_retry_after,
    is_retried, protobuf_duration, rate_limit_bucket, retries_local_rejections, retryable_statuses,
    single_attempt_timeout, total_timeout,
};
use super::yaml::{Map, Yaml};
use super::{BREAKER_DIFFERENCES, Difference, Export, Product, TIED_HEDGING};

pub(super) const PRODUCT: Product = Product {
    comment_prefix: Some("#"),
    header_lines: &[
        "This configuration is for Envoy 1.36 and later (API v3). Omitted settings use Envoy's defaults.",
        "Each calling service has an Envoy listener that routes requests to upstream services by host name. Addresses and ports are placeholders.",
    ],
    differences: &[
        PROXY_DIFFERENCES,
        EJECTION_DIFFERENCES,
        DIFFERENCES,
        BREAKER_DIFFERENCES,
        super::INNER_BREAKER,
    ],
    exports_key,
    write,
};

/// Differences from the simulation that apply to both Envoy and Istio.
pub(super) const PROXY_DIFFERENCES: &[Difference] = &[
    (
        |call| call.connections.is_some(),
        "connections: no equivalent except for the pool size; Envoy opens connections on demand",
    ),
    (
        |call| call.fallback != Fallback::None,
        "fallback: no equivalent; implement the fallback in the caller's code",
    ),
    (
        |call| call.propagate,
        "propagate: Envoy sends the timeout in x-envoy-expected-rq-timeout-ms, and the callee must enforce it",
    ),
    (|call| call.cancel, "cancel: Envoy always resets abandoned requests"),
    (
        |call| call.breaker.is_some() && call.eject.is_some(),
        "breaker: no equivalent while eject is set, because both map to outlier detection; only eject is exported",
    ),
    (
        |call| call.breaker.is_some() && call.eject.is_none(),
        "breaker: exported as outlier detection, which ejects individual instances instead of blocking the whole callee",
    ),
    (
        |call| call.breaker.is_some(),
        "breaker.probes, breaker.successes: no equivalent; an instance returns as soon as its ejection time ends",
    ),
    (
        counts_slow_calls,
        "breaker.slow, breaker.rate.slow: no equivalent; slow responses do not count as failures",
    ),
    (
        |call| call.balance == Balance::LeastOutstanding,
        "balance: Envoy picks the less loaded of two random instances (power of two choices) instead of comparing all instances",
    ),
    (
        |call| call.balance == Balance::Nearest,
        "balance: routing to the nearest instance requires endpoint localities",
    ),
    (
        |call| call.balance == Balance::Weighted,
        "balance: exported as round robin; set load_balancing_weight on each endpoint",
    ),
    (
        |call| call.balance == Balance::ConsistentHash,
        "balance: exported as round robin; consistent hashing needs a hash policy that names the request's key",
    ),
    (
        |call| call.retry.host == RetryHost::Same,
        "retry.host: Envoy cannot retry on the same instance; the load balancer picks an instance for each attempt",
    ),
    (
        |call| call.retry.host == RetryHost::Untried,
        "retry.host: Envoy avoids instances that were already tried, but reuses them when no other is left",
    ),
    (
        has_bulkhead_queue,
        "bulkhead.wait: no equivalent; a request can wait for a connection until it times out",
    ),
    (
        |call| has_exponential_backoff(call) && call.retry.jitter != Jitter::Full,
        "retry.jitter: Envoy always uses full jitter, a random delay between zero and the backoff",
    ),
    (
        |call| call.retry.budget.is_some(),
        "retry.budget.minimum, retry.budget.window: no equivalent; the budget is a percentage of the requests in flight (newer versions accept an interval)",
    ),
    (
        |call| call.retry.tokens.is_some(),
        "retry.tokens: no equivalent; the proxy's own retry limit applies",
    ),
    (retries_local_rejections, "retry.on: requests that the proxy itself rejects are not retried"),
    (
        |call| {
            retries_on(call, FailureCondition::Timeout)
                && !retries_on(call, FailureCondition::Refused)
        },
        "retry.on: timeouts are retried with the reset condition, which also retries refused connections",
    ),
    (
        |call| {
            retries_on(call, FailureCondition::Refused)
                && !retries_on(call, FailureCondition::Timeout)
        },
        "retry.after_reset: always off; only the reset condition, which also retries timeouts, covers a request that a crashing instance had received",
    ),
    (
        |call| {
            let retry_flags = HTTP_503_FAILURES.map(|failed| retries_on(call, failed));
            retry_flags.contains(&true) && retry_flags.contains(&false)
        },
        "retry.on: the outcomes rejected, not leader, deposed, unavailable and service unavailable all map to HTTP 503, so retrying any of them retries all of them",
    ),
];

/// The failures that a proxy sees as HTTP 503.
const HTTP_503_FAILURES: [FailureCondition; 5] = [
    FailureCondition::Rejected,
    FailureCondition::NotLeader,
    FailureCondition::Deposed,
    FailureCondition::Unavailable,
    FailureCondition::ServiceUnavailable,
];

fn retries_on(call: &Call, failure: FailureCondition) -> bool {
    is_retried(call) && call.retry.on.contains(&failure)
}

pub(super) fn exports_key(call: &Call, path: &str) -> bool {
    matches!(path, "connections.connect_timeout" | "retry.reselect")
        || path == "retry.after_reset" && !retries_on(call, FailureCondition::Timeout)
}

/// The connect timeout and the policy that it comes from. Defaults to `limit`, the call's overall time limit.
pub(super) fn connect_timeout(
    policies: &CallPolicies,
    limit: Option<Span>,
) -> (Option<Span>, &'static str) {
    match policies.call.connections.as_ref().and_then(|pool| pool.connect_timeout) {
        Some(timeout) => (Some(timeout), "connections.connect_timeout"),
        None => (limit, "bounded by the call's timeout or deadline"),
    }
}

const DIFFERENCES: &[Difference] = &[
    (
        |call| call.health_check.as_ref().is_some_and(|check| check.endpoint.is_some()),
        "health_check.endpoint: not exported; set the path of the health check",
    ),
    (
        has_two_panic_thresholds,
        "health_check.panic: health checks and outlier detection share one panic threshold; the outlier detection threshold is exported",
    ),
    (
        |call| {
            has_exponential_backoff(call) && call.retry.factor != 2.0 && call.retry.factor != 1.0
        },
        "retry.factor: the backoff multiplier is always 2",
    ),
    (
        |call| {
            let rate = call.breaker.as_ref().and_then(|breaker| breaker.rate.as_ref());
            rate.is_some_and(|rate| rate.calls.is_some())
        },
        "breaker.rate.calls: no equivalent; failures are counted over the time window breaker.rate.window instead",
    ),
    (
        |call| call.hedge.is_some() && is_retried(call),
        "timeout: hedged calls have no per-attempt timeout",
    ),
    TIED_HEDGING,
    (
        |call| call.hedge.is_some(),
        "hedge.quantile: no equivalent; the fixed delay hedge.after is used",
    ),
    (
        |call| call.hedge.is_some() && limits_retries(call),
        "hedge.budget: hedged requests count as retries and share the retry limit",
    ),
    (
        has_adaptive_limit,
        "limit: no equivalent; the closest options are the adaptive_concurrency and admission_control filters",
    ),
    (has_sliding_window, "limit: exported as a fixed window instead of a sliding window"),
    (has_rate_limit_queue, "limit: calls over the rate limit are rejected instead of queued"),
    (
        |call| rate_limit_bucket(call).is_some() && is_retried(call),
        "limit: retries do not count against the rate limit",
    ),
];

const CONNECTION_MANAGER: &str = "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager";
const ROUTER: &str = "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router";
const RATE_LIMIT_FILTER: &str =
    "type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit";
const PREVIOUS_HOSTS: &str =
    "type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate";

/// The comment that explains why the pending-request limit is at least 1.
pub(super) const QUEUE_COMMENT: &str =
    "bulkhead.queue; must be at least 1, or no connection can be opened";

/// The shortest wait before a retry.
const MIN_RETRY_DELAY: Span = Span::from_millis(1);

/// Port of the first listener.
const FIRST_PORT: usize = 10_000;

fn write(calls: &[CallPolicies]) -> Export {
    let callers = calls.chunk_by(|previous, next| previous.caller == next.caller);
    let listeners: Yaml = callers.enumerate().map(listener).collect();
    let clusters: Yaml = calls.iter().map(cluster).collect();
    let resources = Map::default().with("clusters", clusters).with("listeners", listeners);
    Export {
        text: Map::default().with("static_resources", resources).yaml_text(),
        notes: Vec::new(),
    }
}

fn cluster(policies: &CallPolicies) -> Map {
    let CallPolicies { export_name: name, call, .. } = policies;
    let (call_timeout, _) =
        if call.hedge.is_some() { total_timeout(call) } else { single_attempt_timeout(call) };
    let (timeout, comment) = connect_timeout(policies, call_timeout);
    Map::default()
        .with("name", name.as_str())
        .with("type", "STRICT_DNS")
        .with("load_assignment", load_assignment(policies))
        .with_comment("lb_policy", policies.is_known("balance").then(|| lb_policy(call)), "balance")
        .with_comment("connect_timeout", timeout.map(protobuf_duration), comment)
        .with("circuit_breakers", breaker_thresholds(call, policies.is_known("bulkhead")))
        .with("health_checks", health_checks(call))
        .with("outlier_detection", outlier_detection(call))
        .with("common_lb_config", common_lb_config(call))
}

fn load_assignment(CallPolicies { export_name: name, callee, .. }: &CallPolicies) -> Value {
    let address = json!({ "socket_address": { "address": callee, "port_value": 80 } });
    let endpoint = json!({ "endpoint": { "address": address } });
    json!({ "cluster_name": name, "endpoints": [{ "lb_endpoints": [endpoint] }] })
}

/// The load-balancing algorithm, as Envoy and Istio name it.
pub(super) fn lb_policy(call: &Call) -> &'static str {
    match call.balance {
        Balance::Random => "RANDOM",
        Balance::RoundRobin | Balance::Nearest | Balance::Weighted | Balance::ConsistentHash => {
            "ROUND_ROBIN"
        }
        Balance::TwoChoices | Balance::LeastOutstanding => "LEAST_REQUEST",
    }
}

fn breaker_thresholds(call: &Call, overrides_defaults: bool) -> Map {
    let bulkhead = call.bulkhead.as_ref();
    let limits = [
        ("max_requests", bulkhead.map(|bulkhead| (bulkhead.permits, "bulkhead.permits"))),
        ("max_connections", max_connections(call)),
        ("max_pending_requests", bulkhead.map(|bulkhead| (bulkhead.queue.max(1), QUEUE_COMMENT))),
    ];
    let thresholds = limits
        .into_iter()
        .filter(|(_, limit)| overrides_defaults || limit.is_some())
        .fold(Map::default(), |map, (key, limit)| {
            let (limit, comment) = limit.unwrap_or((u32::MAX, "no limit; Envoy's default is 1024"));
            map.with_comment(key, limit, comment)
        });
    let budget = retry_budget(call);
    let (max_retries, comment) = match call.retry.tokens {
        Some(_) => (3, "Envoy's default limit, used because `retry.tokens` is not exported"),
        None => (u32::MAX, "no limit; Envoy's default is 3"),
    };
    let max_retries = (retry_count(call).is_some() && budget.is_empty()).then_some(max_retries);
    let thresholds =
        thresholds.with("retry_budget", budget).with_comment("max_retries", max_retries, comment);
    singleton_list("thresholds", thresholds)
}

/// The connection limit, and the policy that it comes from.
pub(super) fn max_connections(call: &Call) -> Option<(u32, &'static str)> {
    let pool = call.connections.as_ref();
    let pool = pool.map(|pool| (pool.size, "connections.size"));
    let permits = call.bulkhead.as_ref().map(|bulkhead| bulkhead.permits);
    let permits = permits.map(|permits| (permits, "the same concurrency limit, for HTTP/1.1"));
    pool.into_iter().chain(permits).min_by_key(|(limit, _)| *limit)
}

/// The number of concurrent retries that a retry budget always allows, and its source.
pub(super) fn min_retry_concurrency(call: &Call) -> (u32, &'static str) {
    let active = call.retry.active.as_ref();
    active.map_or((3, "the default"), |active| (active.minimum, "retry.active.minimum"))
}

/// Builds `{ key: [map] }`, or an empty map if `map` is empty.
fn singleton_list(key: &str, map: Map) -> Map {
    let maps = Some(map).filter(|map| !map.is_empty()).into_iter();
    Map::default().with(key, maps.collect::<Yaml>())
}

fn limits_retries(call: &Call) -> bool {
    let retry = &call.retry;
    retry.budget.is_some() || retry.tokens.is_some() || retry.active.is_some()
}

fn retry_budget(call: &Call) -> Map {
    let retry = &call.retry;
    let (ratio, comment) = match (&retry.active, &retry.budget, &call.hedge) {
        (Some(active), _, _) => (active.share, "retry.active.share"),
        (None, Some(budget), _) => (budget.ratio, "retry.budget.ratio"),
        (None, None, Some(hedge)) if retry.tokens.is_none() => {
            (hedge.budget, "hedge.budget: hedged requests count as retries")
        }
        _ => return Map::default(),
    };
    let (minimum, source) = min_retry_concurrency(call);
    Map::default()
        .with_comment("budget_percent", json!({ "value": percent(ratio) }), comment)
        .with_comment("min_retry_concurrency", minimum, source)
}

/// A ratio as a percentage, without floating-point noise.
pub(super) fn percent(share: Ratio) -> f64 {
    f64::from(share.thousandths()) / 10.0
}

fn listener((index, calls): (usize, &[CallPolicies])) -> Map {
    let caller = calls.first().map(|policies| policies.caller.as_str());
    let address = json!({ "address": "127.0.0.1", "port_value": FIRST_PORT + index });
    let hosts: Yaml = calls.iter().map(virtual_host).collect();
    let manager = Map::default()
        .with("@type", CONNECTION_MANAGER)
        .with("stat_prefix", caller)
        .with("http_filters", http_filters(calls))
        .with("route_config", Map::default().with("virtual_hosts", hosts));
    let filter = Map::default()
        .with("name", "envoy.filters.network.http_connection_manager")
        .with("typed_config", manager);
    Map::default()
        .with("name", caller)
        .with("address", json!({ "socket_address": address }))
        .with("filter_chains", Yaml::List(vec![singleton_list("filters", filter)]))
}

/// A listener's HTTP filters: the rate limiter, if needed, and the router.
fn http_filters(calls: &[CallPolicies]) -> Value {
    let router =
        json!({ "name": "envoy.filters.http.router", "typed_config": { "@type": ROUTER } });
    let limiter = json!({
        "name": "envoy.filters.http.local_ratelimit",
        "typed_config": { "@type": RATE_LIMIT_FILTER, "stat_prefix": "limit" }
    });
    let has_rate_limit = calls.iter().any(|policies| rate_limit_bucket(&policies.call).is_some());
    has_rate_limit.then_some(limiter).into_iter().chain([router]).collect()
}

fn virtual_host(policies: &CallPolicies) -> Map {
    let route = Map::default()
        .with("match", json!({ "prefix": "/" }))
        .with("route", route(policies))
        .with("typed_per_filter_config", rate_limit_config(&policies.call));
    Map::default()
        .with("name", policies.export_name.as_str())
        .with("domains", json!([policies.callee]))
        .with("routes", Yaml::List(vec![route]))
}

fn route(policies: &CallPolicies) -> Map {
    let CallPolicies { export_name: name, call, .. } = policies;
    let (timeout, comment) = match total_timeout(call) {
        (None, _) => (
            policies.is_known("deadline").then_some(Span::ZERO),
            "no limit; Envoy's default is 15 s",
        ),
        timeout_and_comment => timeout_and_comment,
    };
    let hedge = call.hedge.as_ref();
    let hedge = hedge.map(|_| json!({ "hedge_on_per_try_timeout": true }));
    Map::default()
        .with("cluster", name.as_str())
        .with_comment("timeout", timeout.map(protobuf_duration), comment)
        .with("retry_policy", retry_policy(call))
        .with_comment("hedge_policy", hedge, "hedge")
}

/// The retry policy. Envoy treats hedged requests as retries.
fn retry_policy(call: &Call) -> Map {
    let Some((retries, comment)) = retry_count(call) else {
        return Map::default();
    };
    let retry_on = retry_conditions(call).join(",");
    let statuses = is_retried(call).then(|| retryable_statuses(call));
    let (per_try_timeout, timeout_source) = match &call.hedge {
        Some(hedge) => (Some(hedge.after), "hedge.after"),
        None => (call.timeout, "timeout"),
    };
    let previous_hosts = json!([{
        "name": "envoy.retry_host_predicates.previous_hosts",
        "typed_config": { "@type": PREVIOUS_HOSTS }
    }]);
    let avoids_tried_hosts = avoids_failed_host(call);
    Map::default()
        .with_comment("num_retries", retries, comment)
        .with_comment("retry_on", retry_on, "retry.on")
        .with("retriable_status_codes", statuses)
        .with_comment("per_try_timeout", per_try_timeout.map(protobuf_duration), timeout_source)
        .with_comment(
            "retry_host_predicate",
            avoids_tried_hosts.then_some(previous_hosts),
            "retry.host: each new attempt avoids the instances already tried",
        )
        .with(
            "host_selection_retry_max_attempts",
            avoids_tried_hosts.then_some(call.retry.reselect.unwrap_or(10)),
        )
        .with("retry_back_off", backoff_config(call))
        .with("rate_limited_retry_back_off", retry_after_config(call))
        .with_comment("retriable_request_headers", read_only_headers(call), "retry.idempotent_only")
}

pub(super) fn avoids_failed_host(call: &Call) -> bool {
    matches!(call.retry.host, RetryHost::Other | RetryHost::Untried)
}

/// Number of retries, and the policies that it comes from; none if there are no retries.
fn retry_count(call: &Call) -> Option<(u32, &'static str)> {
    let retries = call.retry.attempts - 1;
    match (is_retried(call), call.hedge.is_some()) {
        (false, false) => None,
        (true, false) => Some((retries, "retry.attempts, excluding the first attempt")),
        (false, true) => Some((1, "one retry, for the hedge")),
        (true, true) => Some((
            retries + 1,
            "retry.attempts, excluding the first attempt, plus one for the hedge",
        )),
    }
}

/// The `retry_on` conditions. HTTP statuses are listed separately.
pub(super) fn retry_conditions(call: &Call) -> Vec<&'static str> {
    let is_retryable = |failure| retries_on(call, failure);
    let connection_conditions =
        is_retryable(FailureCondition::Refused).then_some(["connect-failure", "refused-stream"]);
    let reset = is_retryable(FailureCondition::Timeout).then_some("reset");
    let conditions = connection_conditions.into_iter().flatten().chain(reset);
    conditions.chain(["retriable-status-codes"]).collect()
}

fn backoff_config(call: &Call) -> Map {
    let base = call.retry.base.min(call.retry.cap);
    let cap = call.retry.cap;
    let (base, cap, comment) = match (is_retried(call), has_exponential_backoff(call)) {
        (false, _) => return Map::default(),
        (true, true) if call.retry.factor == 1.0 => {
            (base, base, "retry.base, retry.backoff, retry.factor: a constant backoff")
        }
        (true, true) => (base, cap, "retry.base, retry.backoff"),
        (true, false) => (
            MIN_RETRY_DELAY,
            MIN_RETRY_DELAY,
            "retry.backoff: the shortest backoff that Envoy allows",
        ),
    };
    Map::default().with_comment("base_interval", protobuf_duration(base), comment).with_comment(
        "max_interval",
        protobuf_duration(cap),
        "retry.cap",
    )
}

fn retry_after_config(call: &Call) -> Map {
    let header = json!({ "name": "Retry-After", "format": "SECONDS" });
    let headers = honours_retry_after(call).then(|| json!([header]));
    Map::default().with_comment("reset_headers", headers, "retry.retry_after")
}

/// The header matchers that restrict retries to reads; `None` if every request may be retried.
fn read_only_headers(call: &Call) -> Option<Value> {
    let method_matcher = |method| json!({ "name": ":method", "string_match": { "exact": method } });
    let retries_only_reads = is_retried(call) && call.retry.idempotent_only;
    retries_only_reads.then(|| ["GET", "HEAD"].map(method_matcher).into_iter().collect())
}

fn rate_limit_config(call: &Call) -> Map {
    let Some(bucket) = rate_limit_bucket(call) else {
        return Map::default();
    };
    let tokens = Map::default()
        .with_comment("max_tokens", bucket.capacity, "limit")
        .with("tokens_per_fill", bucket.tokens_per_refill)
        .with("fill_interval", protobuf_duration(bucket.refill_interval));
    let all_requests = json!({ "default_value": { "numerator": 100 } });
    let limit = Map::default()
        .with("@type", RATE_LIMIT_FILTER)
        .with("stat_prefix", "limit")
        .with("token_bucket", tokens)
        .with("filter_enabled", all_requests.clone())
        .with("filter_enforced", all_requests);
    Map::default().with("envoy.filters.http.local_ratelimit", limit)
}
