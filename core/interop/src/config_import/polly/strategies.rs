//! Converts the strategies of a Polly pipeline into call policies.

use netsplit_base::params::{Rate, Share, shorten};
use netsplit_base::time::Span;

use super::builders::{Kind, Pipeline};
use super::interpreter::Interpreter;
use super::options::{Options, Problems};
use super::predicate::Context;
use super::retry::retry;
use super::value::Value;
use crate::config_import::backoff::UNLIMITED;
use crate::config_import::fields::CallJson;

/// The policies of a pipeline.
pub(super) fn policies<'a>(
    interpreter: &mut Interpreter<'a>,
    name: &str,
    pipeline: &Pipeline<'a>,
    problems: &mut Problems,
) -> CallJson {
    let (mut strategies, mut extra_keys) = (Vec::new(), Vec::new());
    for strategy in &pipeline.strategies {
        let field_count = interpreter.objects[strategy.options].fields.len();
        if interpreter.spend(field_count * 10) {
            interpreter.expand(*strategy, "", &mut strategies, &mut extra_keys);
        }
    }
    let key_problems = extra_keys.into_iter().map(|part| (part, "not understood"));
    for (part, problem) in pipeline.problems.iter().copied().chain(key_problems) {
        problems.push((format!("{name}.{}", shorten(part)), problem.to_owned()));
    }
    let kinds: Vec<_> = strategies
        .iter()
        .map(|(_, strategy)| strategy.kind)
        .collect();
    let (mut call, mut timeouts) = (CallJson::default(), Vec::new());
    for (index, (label, strategy)) in strategies.iter().enumerate() {
        let field_count = interpreter.objects[strategy.options].fields.len();
        if !interpreter.spend(field_count * 10 + 100) {
            break;
        }
        let (path, kind, inner_kinds) = (
            format!("{name}.{label}"),
            strategy.kind,
            &kinds[index + 1..],
        );
        if !matches!(kind, Kind::Timeout | Kind::RateLimiter) && kinds[..index].contains(&kind) {
            problems.push((
                path,
                "not imported; only the first strategy of this kind in a pipeline is used"
                    .to_owned(),
            ));
            continue;
        }
        let encloses_retries = label == "TotalRequestTimeout"
            || inner_kinds.contains(&Kind::Retry)
            || inner_kinds.contains(&Kind::Hedging);
        if let Some(problem) = ordering_problem(kind, inner_kinds) {
            problems.push((path.clone(), problem.to_owned()));
        }
        let object = &interpreter.objects[strategy.options];
        let has_http_defaults = object.class.starts_with("Http");
        let is_http = pipeline.is_http || object.is_http || has_http_defaults;
        let context = Context {
            is_http,
            has_timeout: inner_kinds.contains(&Kind::Timeout),
        };
        let fields = object.fields.clone();
        let mut options = Options {
            interpreter,
            has_http_defaults,
            path,
            context,
            problems,
            fields,
        };
        timeouts
            .extend(convert(kind, &mut options, &mut call).map(|time| (encloses_retries, time)));
        options.finish();
    }
    set_timeouts(timeouts, &kinds, &mut call);
    call.wait_for_deadline();
    call
}

/// Sets the policy of a strategy. A timeout is returned instead, because its policy depends on the other strategies.
fn convert(kind: Kind, options: &mut Options<'_, '_>, call: &mut CallJson) -> Option<Span> {
    match kind {
        Kind::Timeout => return timeout(options),
        Kind::Retry => retry(options, call),
        Kind::CircuitBreaker => breaker(options, call),
        Kind::Hedging => hedging(options, call),
        Kind::RateLimiter => limiter(options, call),
        Kind::Fallback => {
            check_predicate(options, "fallback");
            options.take("FallbackAction");
            call.set("fallback", Some("static"));
        }
        Kind::StandardHandler | Kind::StandardHedgingHandler => {}
    }
    None
}

/// Sets the call's deadline and timeout. Each entry of `timeouts` is `(encloses_retries, duration)`.
fn set_timeouts(mut timeouts: Vec<(bool, Span)>, kinds: &[Kind], call: &mut CallJson) {
    // A timeout that encloses the retries is a deadline. Without retries, the outermost of several timeouts is the deadline.
    if timeouts.len() > 1 && !kinds.contains(&Kind::Retry) {
        timeouts[0].0 = true;
    }
    for (policy, is_deadline) in [("deadline", true), ("timeout", false)] {
        let times = timeouts
            .iter()
            .filter(|(encloses_retries, _)| *encloses_retries == is_deadline);
        call.set(policy, times.map(|(_, time)| *time).min());
    }
}

/// Reports a strategy whose position differs from the simulation's fixed policy order.
fn ordering_problem(kind: Kind, inner_kinds: &[Kind]) -> Option<&'static str> {
    match kind {
        Kind::CircuitBreaker if inner_kinds.contains(&Kind::Retry) => Some(
            "this circuit breaker wraps the retry strategy and counts whole calls, but the simulated breaker counts each attempt",
        ),
        Kind::Retry if inner_kinds.contains(&Kind::Fallback) => Some(
            "this retry strategy wraps the fallback, but the simulation uses the fallback only after the last attempt fails",
        ),
        _ => None,
    }
}

fn timeout(options: &mut Options<'_, '_>) -> Option<Span> {
    if options.take("TimeoutGenerator").is_some() {
        options.note(
            "TimeoutGenerator",
            "not imported; a dynamic timeout cannot be simulated",
        );
        return None;
    }
    // An infinite timeout disables the strategy.
    options
        .time("Timeout", Some(30.0))
        .filter(|time| time.as_secs() < 1e9)
}

/// Reports a predicate that does not handle all common failures. In the simulation, only the retry policy can filter failures.
fn check_predicate(options: &mut Options<'_, '_>, policy: &str) {
    let handled = options.handled();
    let common_failures = ["refused", "error", "service unavailable"].into_iter();
    let common_failures = common_failures.chain(options.context.has_timeout.then_some("timeout"));
    let unhandled: Vec<_> = common_failures
        .filter(|failure| !handled.failures.contains(failure))
        .collect();
    let problem = if !handled.is_complete {
        "cannot be evaluated".to_owned()
    } else if unhandled.is_empty() {
        return;
    } else {
        format!("does not handle {}", unhandled.join(", "))
    };
    options.note(
        "ShouldHandle",
        &format!("{problem}; the simulated {policy} ignores this predicate and handles every kind of failure"),
    );
}

fn breaker(options: &mut Options<'_, '_>, call: &mut CallJson) {
    const FAILURE_COUNT_OPTION: &str = "handledEventsAllowedBeforeBreaking";
    check_predicate(options, "breaker");
    call.set("breaker.open", options.time("BreakDuration", Some(5.0)));
    if options.has(FAILURE_COUNT_OPTION) {
        return call.set(
            "breaker.failures",
            options.count(FAILURE_COUNT_OPTION, None),
        );
    }
    let ratio = options.read("FailureRatio", Some(0.1), "a number", Value::number);
    call.set("breaker.rate.failures", ratio.map(Share));
    call.set(
        "breaker.rate.minimum",
        options.count("MinimumThroughput", Some(100)),
    );
    call.set(
        "breaker.rate.window",
        options.time("SamplingDuration", Some(30.0)),
    );
}

fn hedging(options: &mut Options<'_, '_>, call: &mut CallJson) {
    if options.count("MaxHedgedAttempts", Some(1)) > Some(1) {
        options.note(
            "MaxHedgedAttempts",
            "the simulation sends at most one hedged attempt",
        );
    }
    let expected = "a TimeSpan such as 00:00:05";
    let Some(seconds) = options.read("Delay", Some(2.0), expected, Value::seconds) else {
        return;
    };
    if !(0.0..=UNLIMITED.as_secs()).contains(&seconds) {
        return options.note(
            "Delay",
            "not imported; a negative or infinite delay hedges only after a failure, which cannot be simulated",
        );
    }
    let delay = Span::from_secs(seconds);
    // A delay of zero sends all attempts at once; a scenario's shortest delay is 10 µs.
    call.set("hedge.after", Some(delay.max(Span::from_nanos(10_000))));
    call.set("hedge.budget", Some(Share(1.0)));
}

/// Converts a `System.Threading.RateLimiting` limiter, whose type is inferred from its option names.
fn limiter(options: &mut Options<'_, '_>, call: &mut CallJson) {
    match options.take("DefaultRateLimiterOptions") {
        Some(Value::Object(inner)) => {
            let field_count = options.interpreter.objects[inner].fields.len();
            if options.interpreter.spend(field_count * 10) {
                options
                    .fields
                    .extend(options.interpreter.objects[inner].fields.clone());
            }
        }
        Some(_) => return options.note("DefaultRateLimiterOptions", "cannot be evaluated"),
        None => {}
    }
    if options.take("RateLimiter").is_some() {
        return options.note(
            "RateLimiter",
            "not imported; a custom limiter cannot be evaluated",
        );
    }
    options.take("QueueProcessingOrder");
    options.take("AutoReplenishment");
    let is_rate_limiter = options.has("Window") || options.has("ReplenishmentPeriod");
    if call
        .0
        .get(if is_rate_limiter { "limit" } else { "bulkhead" })
        .is_some()
    {
        options.fields.clear();
        return options.note(
            "PermitLimit",
            "not imported; only the first limiter of this kind in a pipeline is used",
        );
    }
    let queue = options.count("QueueLimit", Some(0));
    if is_rate_limiter {
        rate_limit(options, queue.unwrap_or(0), call);
    } else if let Some(permits) = options.count("PermitLimit", Some(1000)) {
        call.set("bulkhead.permits", Some(permits));
        call.set("bulkhead.queue", queue.map(|queue| queue.min(1_000_000)));
        call.set("bulkhead.wait", (queue > Some(0)).then_some(UNLIMITED));
    }
}

fn rate_limit(options: &mut Options<'_, '_>, queue: u32, call: &mut CallJson) {
    let is_window = options.has("Window");
    let is_sliding = options.take("SegmentsPerWindow").is_some();
    let (tokens, period, burst) = if is_window {
        let limit = options.count("PermitLimit", None);
        (limit, options.time("Window", None), limit)
    } else {
        (
            options.count("TokensPerPeriod", Some(1)),
            options.time("ReplenishmentPeriod", None),
            options.count("TokenLimit", None),
        )
    };
    let (Some(tokens @ 1..), Some(period @ Span(1..))) = (tokens, period) else {
        return options.note(
            "PermitLimit",
            "not imported; expected a positive limit and period",
        );
    };
    if is_window && queue == 0 {
        call.set(
            "limit.by",
            Some(if is_sliding {
                "sliding-window"
            } else {
                "fixed-window"
            }),
        );
        call.set("limit.limit", Some(tokens));
        call.set("limit.window", Some(period));
    } else {
        // A simulated window limiter cannot queue calls, so a window with a queue also becomes a token bucket.
        let rate = Rate(f64::from(tokens) / period.as_secs());
        call.set("limit.by", Some("token-bucket"));
        call.set("limit.rate", Some(rate.to_string().as_str()));
        call.set("limit.burst", burst);
        call.set(
            "limit.wait",
            Some(Span::from_secs(
                (f64::from(queue) / rate.0).min(UNLIMITED.as_secs()),
            )),
        );
    }
}
