//! Exports C# code that registers a Polly pipeline for each call. The output is code because Polly reads no configuration files.

use std::fmt::Display;

use netsplit_base::time::Span;
use netsplit_scenario::scenario::{Balance, Call, FailureCondition, Fallback, Jitter, Limit};

use super::policies::{
    CallPolicies, breaker_counts_calls, counts_slow_calls, has_adaptive_limit, has_bulkhead_queue,
    has_exponential_backoff, has_multiple_probes, has_sliding_window, honours_retry_after,
    is_retried, rate_limit_bucket, retryable_statuses,
};
use super::{
    BREAKER_DIFFERENCES, Difference, Export, IN_PROCESS_DIFFERENCES, LIBRARY_DIFFERENCES, Product,
    TIED_HEDGING,
};

pub(super) const PRODUCT: Product = Product {
    comment_prefix: Some("//"),
    header_lines: &[
        "This code is for Polly 8.7. Install the NuGet packages Polly.Core and Polly.RateLimiting to compile it.",
        "Run a call with await pipelines.GetPipeline<HttpResponseMessage>(\"shop->db\").ExecuteAsync(...), and create a new request for each attempt.",
    ],
    differences: &[DIFFERENCES, BREAKER_DIFFERENCES, IN_PROCESS_DIFFERENCES, LIBRARY_DIFFERENCES],
    exports_key: |_, path| matches!(path, "retry.wait_for_deadline" | "bulkhead.counts"),
    write,
};

const DIFFERENCES: &[Difference] = &[
    (|call| call.propagate, "propagate: no equivalent"),
    (
        |call| call.cancel,
        "cancel: abandoned attempts are always cancelled through their cancellation token",
    ),
    (
        |call| {
            has_exponential_backoff(call)
                && !matches!(call.retry.jitter, Jitter::None | Jitter::Polly)
        },
        "retry.jitter: exported as Polly's own jitter; set `jitter: polly` to simulate it",
    ),
    (
        |call| {
            has_exponential_backoff(call) && call.retry.factor != 1.0 && call.retry.factor != 2.0
        },
        "retry.factor: exported as 2, the only multiplier of Polly's exponential backoff",
    ),
    (
        |call| is_retried(call) && call.retry.idempotent_only,
        "retry.idempotent_only: no equivalent; use a separate pipeline for non-idempotent requests",
    ),
    (|call| call.retry.budget.is_some(), "retry.budget: no equivalent"),
    (|call| call.retry.tokens.is_some(), "retry.tokens: no equivalent"),
    (|call| call.retry.active.is_some(), "retry.active: no equivalent"),
    TIED_HEDGING,
    (
        |call| {
            call.breaker
                .as_ref()
                .and_then(|breaker| breaker.rate.as_ref())
                .is_some_and(|rate| rate.calls.is_some())
        },
        "breaker.rate.calls: no equivalent for a count-based window; exported as the time window breaker.rate.window",
    ),
    (
        super::policies::may_back_off_past_deadline,
        "retry.wait_for_deadline: always on; Polly starts a backoff even if it outlasts the deadline",
    ),
    (
        is_below_minimum,
        "timeout, deadline, breaker: values below Polly's minimums are raised (10 ms for a timeout, 500 ms for a breaker's durations, 2 calls for a breaker's minimum throughput)",
    ),
    (
        |call| matches!(call.limit, Some(Limit::LeakyBucket(_))),
        "limit: exported as a token bucket instead of a leaky bucket",
    ),
    (
        |call| is_retried(call) && call.retry.on.contains(&FailureCondition::NoConnection),
        "retry.on: no equivalent for \"no connection\"",
    ),
    (
        |call| call.hedge.is_some(),
        "hedge.quantile, hedge.budget: no equivalent; the fixed delay hedge.after is used",
    ),
    (has_adaptive_limit, "limit: no equivalent for adaptive limits"),
    (has_sliding_window, "limit: exported as a fixed window instead of a sliding window"),
    (has_bulkhead_queue, "bulkhead.wait: no equivalent; a queued call can wait until it times out"),
    (
        |call| call.breaker.as_ref().is_some_and(|breaker| breaker.rate.is_none()),
        "breaker.failures: Polly does not count consecutive failures; the breaker opens when a 30-second window has at least breaker.failures calls (minimum 2) and all of them fail",
    ),
    (
        has_multiple_probes,
        "breaker.probes, breaker.successes: no equivalent; a single half-open probe closes or reopens the breaker",
    ),
    (
        counts_slow_calls,
        "breaker.slow, breaker.rate.slow: no equivalent; slow responses do not count as failures",
    ),
    (|call| call.balance != Balance::RoundRobin, "balance: no equivalent"),
];

/// Whether any timeout or circuit breaker setting of the call is below Polly's minimum.
fn is_below_minimum(call: &Call) -> bool {
    let mut timeouts = call.timeout.into_iter().chain(call.deadline);
    timeouts.any(|timeout| timeout < MIN_TIMEOUT)
        || call.breaker.as_ref().is_some_and(|breaker| {
            let rate = breaker.rate.as_ref();
            breaker.open < MIN_BREAKER_DURATION
                || rate.is_some_and(|rate| rate.window < MIN_BREAKER_DURATION || rate.minimum < 2)
        })
}

const MIN_TIMEOUT: Span = Span::from_millis(10);
const MIN_BREAKER_DURATION: Span = Span::from_millis(500);

const PREAMBLE: &str = "\
using System;
using System.Net;
using System.Net.Http;
using System.Threading.RateLimiting;
using System.Threading.Tasks;
using Polly;
using Polly.CircuitBreaker;
using Polly.Fallback;
using Polly.Hedging;
using Polly.RateLimiting;
using Polly.Registry;
using Polly.Retry;
using Polly.Timeout;

var failed = new PredicateBuilder<HttpResponseMessage>()
    .Handle<HttpRequestException>()
    .Handle<ExecutionRejectedException>()
    .HandleResult(answer => (int)answer.StatusCode >= 500);
var pipelines = new ResiliencePipelineRegistry<string>();
";

/// C# that reads the delay from a response's `Retry-After` header.
const RETRY_AFTER_LAMBDA: &str =
    "args => new ValueTask<TimeSpan?>(args.Outcome.Result?.Headers.RetryAfter?.Delta)";

/// The lines of a C# object initializer. Each property has a comment that names the policy it comes from.
#[derive(Default)]
struct Properties(String);

impl Properties {
    fn with(self, name: &str, value: impl Display, comment: &str) -> Self {
        Self(self.0 + &format!("        {name} = {value}, // {comment}\n"))
    }

    /// The builder call that adds a strategy with these properties.
    fn builder_call(&self, name: &str) -> String {
        let options = format!("new {name}StrategyOptions<HttpResponseMessage>");
        format!("    .Add{name}({options}\n    {{\n{}    }})\n", self.0)
    }
}

/// The Polly strategies of a call, outermost first. Those after the retry strategy apply to each attempt.
fn strategies(policies: &CallPolicies) -> String {
    let call = &policies.call;
    let place = |strategy: Option<String>, counts_calls: bool| {
        if counts_calls { (strategy, None) } else { (None, strategy) }
    };
    let (outer_bulkhead, inner_bulkhead) =
        place(bulkhead_strategy(call), call.bulkhead_counts_calls());
    let (outer_breaker, inner_breaker) = place(breaker_strategy(call), breaker_counts_calls(call));
    let strategies = [
        fallback_strategy(call),
        deadline_strategy(call),
        outer_bulkhead,
        outer_breaker,
        retry_strategy(call),
        hedging_strategy(call),
        rate_limit_strategy(call),
        inner_bulkhead,
        inner_breaker,
        attempt_timeout_strategy(call),
    ];
    strategies.into_iter().flatten().collect()
}

fn write(calls: &[CallPolicies]) -> Export {
    let pipelines: String = calls.iter().filter_map(pipeline).collect();
    let preamble = if pipelines.is_empty() { "" } else { PREAMBLE };
    Export { text: format!("{preamble}{pipelines}"), notes: Vec::new() }
}

fn pipeline(policies: &CallPolicies) -> Option<String> {
    let called = &policies.call_name;
    let strategies = strategies(policies);
    let registration = format!(
        "\npipelines.TryAddBuilder<HttpResponseMessage>(\"{called}\", (builder, _) => builder\n"
    );
    (!strategies.is_empty()).then(|| format!("{registration}{strategies});\n"))
}

fn format_timespan(span: Span) -> String {
    format!("TimeSpan.FromMilliseconds({})", span.as_millis())
}

/// A timeout strategy. Polly rejects timeouts below 10 ms.
fn timeout_strategy(span: Option<Span>, comment: &str) -> Option<String> {
    let time = format_timespan(span?.max(MIN_TIMEOUT));
    Some(format!("    .AddTimeout({time}) // {comment}\n"))
}

fn deadline_strategy(call: &Call) -> Option<String> {
    timeout_strategy(call.deadline, "deadline")
}

fn attempt_timeout_strategy(call: &Call) -> Option<String> {
    timeout_strategy(call.timeout, "timeout")
}

fn fallback_strategy(call: &Call) -> Option<String> {
    let fallback_action =
        "_ => Outcome.FromResultAsValueTask(new HttpResponseMessage(HttpStatusCode.OK))";
    let options = Properties::default().with("ShouldHandle", "failed", "any failure").with(
        "FallbackAction",
        fallback_action,
        "fallback: replace with your own response",
    );
    (call.fallback != Fallback::None).then(|| options.builder_call("Fallback"))
}

fn retry_strategy(call: &Call) -> Option<String> {
    let retries = call.retry.attempts - 1;
    let options = Properties::default()
        .with("ShouldHandle", retry_predicate(call), "retry.on")
        .with("MaxRetryAttempts", retries, "retry.attempts, excluding the first attempt");
    let options = with_backoff(options, call);
    is_retried(call).then(|| options.builder_call("Retry"))
}

fn with_backoff(options: Properties, call: &Call) -> Properties {
    let retry = &call.retry;
    let options = if has_exponential_backoff(call) {
        let has_jitter = retry.jitter != Jitter::None;
        let backoff_type = if retry.factor == 1.0 { "Constant" } else { "Exponential" };
        options
            .with(
                "BackoffType",
                format!("DelayBackoffType.{backoff_type}"),
                "retry.backoff, retry.factor",
            )
            .with("Delay", format_timespan(retry.base), "retry.base")
            .with("MaxDelay", format_timespan(retry.cap), "retry.cap")
            .with("UseJitter", has_jitter, "retry.jitter")
    } else {
        options.with("Delay", "TimeSpan.Zero", "retry.backoff: none")
    };
    if honours_retry_after(call) {
        options.with("DelayGenerator", RETRY_AFTER_LAMBDA, "retry.retry_after")
    } else {
        options
    }
}

/// The failures that Polly sees as exceptions, not responses.
const EXCEPTIONS: [(FailureCondition, &str); 4] = [
    (FailureCondition::Refused, "HttpRequestException"),
    (FailureCondition::Timeout, "TimeoutRejectedException"),
    (FailureCondition::BreakerOpen, "BrokenCircuitException"),
    (FailureCondition::BulkheadFull, "RateLimiterRejectedException"),
];

/// The C# predicate that selects the retryable failures.
fn retry_predicate(call: &Call) -> String {
    let exceptions = EXCEPTIONS.iter().filter(|(failure, _)| call.retry.on.contains(failure));
    let handle_clause = |(_, name): &(FailureCondition, &str)| format!(".Handle<{name}>()");
    let exception_clauses: String = exceptions.map(handle_clause).collect();
    let statuses: Vec<_> = retryable_statuses(call).iter().map(u16::to_string).collect();
    let status_clause = match statuses.join(" or ") {
        empty if empty.is_empty() => empty,
        pattern => format!(".HandleResult(answer => (int)answer.StatusCode is {pattern})"),
    };
    format!("new PredicateBuilder<HttpResponseMessage>(){exception_clauses}{status_clause}")
}

fn hedging_strategy(call: &Call) -> Option<String> {
    let hedge = call.hedge.as_ref()?;
    let options = Properties::default().with("MaxHedgedAttempts", 1, "hedge").with(
        "Delay",
        format_timespan(hedge.after),
        "hedge.after",
    );
    Some(options.builder_call("Hedging"))
}

fn rate_limit_strategy(call: &Call) -> Option<String> {
    let bucket = rate_limit_bucket(call)?;
    let Properties(options) = Properties::default()
        .with("TokenLimit", bucket.capacity, "limit")
        .with("TokensPerPeriod", bucket.tokens_per_refill, "limit")
        .with("ReplenishmentPeriod", format_timespan(bucket.refill_interval), "limit")
        .with("QueueLimit", bucket.queue_limit, "limit");
    let limiter = "new TokenBucketRateLimiter(new TokenBucketRateLimiterOptions";
    Some(format!("    .AddRateLimiter({limiter}\n    {{\n{options}    }}))\n"))
}

fn bulkhead_strategy(call: &Call) -> Option<String> {
    let bulkhead = call.bulkhead.as_ref()?;
    let limiter = format!("    .AddConcurrencyLimiter({}, {})", bulkhead.permits, bulkhead.queue);
    Some(limiter + " // bulkhead.permits, bulkhead.queue\n")
}

fn breaker_strategy(call: &Call) -> Option<String> {
    let breaker = call.breaker.as_ref()?;
    // Polly rejects durations below 500 ms, and a minimum throughput of one call.
    let clamped_timespan = |span: Span| format_timespan(span.max(MIN_BREAKER_DURATION));
    let options = Properties::default().with("ShouldHandle", "failed", "any failure").with(
        "BreakDuration",
        clamped_timespan(breaker.open),
        "breaker.open",
    );
    let options = match &breaker.rate {
        None => options
            .with("FailureRatio", 1, "the breaker opens only if every call in the window fails")
            .with("MinimumThroughput", breaker.failures.max(2), "breaker.failures"),
        Some(rate) => options
            .with("FailureRatio", rate.failures.0, "breaker.rate.failures")
            .with("MinimumThroughput", rate.minimum.max(2), "breaker.rate.minimum")
            .with("SamplingDuration", clamped_timespan(rate.window), "breaker.rate.window"),
    };
    Some(options.builder_call("CircuitBreaker"))
}
