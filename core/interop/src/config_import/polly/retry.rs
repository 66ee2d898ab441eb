//! A retry strategy as a retry policy.

use netsplit_base::time::Span;

use super::options::{Options, span};
use super::predicate::Outcome;
use super::value::Value;
use crate::config_import::backoff::{Backoff, UNLIMITED};
use crate::config_import::fields::CallJson;

/// Maximum number of retries that a scenario allows.
const MAX_RETRIES: u32 = 99;

pub(super) fn retry(options: &mut Options<'_, '_>, call: &mut CallJson) {
    let retries = options.count("MaxRetryAttempts", Some(3));
    if retries > Some(MAX_RETRIES) {
        options.note(
            "MaxRetryAttempts",
            "reduced to the simulation's maximum of 100 attempts",
        );
    }
    let retries = retries.map(|retries| retries.min(MAX_RETRIES));
    call.set("retry.attempts", retries.map(|retries| retries + 1));
    let handled = options.handled();
    let problem = match (handled.is_complete, handled.failures.is_empty()) {
        (true, false) => None,
        (true, true) => Some("this predicate matches no failure that the simulation produces"),
        (false, false) => Some(
            "this predicate cannot be evaluated for every failure; retry.on lists only the failures that it is known to match",
        ),
        (false, true) => Some("cannot be evaluated, so retry.on is not set"),
    };
    if let Some(problem) = problem {
        options.note("ShouldHandle", problem);
    }
    if handled.is_complete || !handled.failures.is_empty() {
        call.retry_on(&handled.failures);
    }
    if options.take("DisableForUnsafeHttpMethods").is_some() {
        call.set("retry.idempotent_only", Some(true));
    }
    let mut retry_after = options.flag("ShouldRetryAfterHeader", options.has_http_defaults);
    // With an unknown count, a few delays show how they grow.
    let count = retries.unwrap_or(5).max(1);
    let mut backoff = configured_backoff(options, count);
    for name in ["DelayGenerator", "sleepDurationProvider", "sleepDurations"] {
        let Some(source) = options.take(name) else {
            continue;
        };
        let delays = generated_delays(options, name, &source, count);
        if delays
            .iter()
            .all(|delay| matches!(delay, Value::Header("Delta")))
        {
            retry_after = Some(true);
        } else if let Some(delays) = delays.iter().map(span).collect::<Option<Vec<_>>>() {
            backoff = Some(fit(options, name, &delays));
            retry_after = Some(false);
        } else {
            options.note(name, "cannot be evaluated, so the backoff is not set");
            backoff = None;
        }
    }
    call.set("retry.retry_after", retry_after);
    if let Some(backoff) = backoff {
        backoff.apply(call);
    }
}

/// The backoff that `Delay`, `BackoffType`, `MaxDelay` and `UseJitter` describe.
fn configured_backoff(options: &mut Options<'_, '_>, count: u32) -> Option<Backoff> {
    const TYPES: [&str; 3] = ["Constant", "Linear", "Exponential"];
    let default = if options.has_http_defaults {
        "Exponential"
    } else {
        "Constant"
    };
    let growth = options.read(
        "BackoffType",
        Some(default),
        "Constant, Linear or Exponential",
        |value| match value {
            Value::Text(text) => TYPES
                .into_iter()
                .find(|name| name.eq_ignore_ascii_case(text)),
            other => TYPES.get(other.number()? as usize).copied(),
        },
    );
    let delay = options.time("Delay", Some(2.0));
    let cap = options.time("MaxDelay", None);
    let has_jitter = options.flag("UseJitter", options.has_http_defaults) == Some(true);
    let (growth, first) = (growth?, delay?);
    let spread = if has_jitter { 0.25 } else { 0.0 };
    let capped = |delay: Span| delay.min(cap.unwrap_or(delay));
    Some(match growth {
        "Constant" => Backoff {
            first: capped(first),
            factor: 1.0,
            cap: None,
            spread,
        },
        "Linear" => {
            let delays: Vec<_> = (1..=count)
                .map(|retry| capped(first.scaled(retry.into())))
                .collect();
            Backoff {
                spread,
                ..fit(options, "BackoffType", &delays)
            }
        }
        // After the first retry, the mean of Polly's decorrelated jitter is half the exponential delay, as with full jitter.
        _ if has_jitter => Backoff {
            first: first.scaled(0.5),
            factor: 2.0,
            cap,
            spread: 1.0,
        },
        _ => Backoff {
            first,
            factor: 2.0,
            cap,
            spread,
        },
    })
}

/// The delay before each retry, from a list or a callback.
fn generated_delays<'a>(
    options: &mut Options<'_, 'a>,
    name: &str,
    source: &Value<'a>,
    count: u32,
) -> Vec<Value<'a>> {
    let delay = |attempt: u32| match source {
        Value::List(delays) => delays
            .get(attempt as usize)
            .cloned()
            .unwrap_or(Value::Unknown),
        _ if name == "DelayGenerator" => {
            let outcome = Outcome {
                exception: None,
                status: Some(429),
                attempt,
            };
            options.interpreter.apply(source, [Value::Outcome(outcome)])
        }
        _ => options
            .interpreter
            .apply(source, [Value::integer(u64::from(attempt) + 1)]),
    };
    (0..count).map(delay).collect()
}

/// The exponential backoff that produces the delays, or else an approximation, which is reported.
fn fit(options: &mut Options<'_, '_>, name: &str, delays: &[Span]) -> Backoff {
    if delays.first() > Some(&UNLIMITED) {
        options.note(
            name,
            "reduced to the simulation's maximum delay of one hour",
        );
    }
    let seconds: Vec<_> = delays
        .iter()
        .map(|delay| (*delay).min(UNLIMITED).as_secs())
        .collect();
    let first = seconds.first().copied().unwrap_or_default();
    let max = seconds.iter().copied().fold(0.0, f64::max);
    let series = |first: f64, factor: f64| {
        std::iter::successors(Some(first), move |delay| Some((delay * factor).min(max)))
            .take(seconds.len())
    };
    let mut first = first;
    let mut factor = seconds
        .get(1)
        .filter(|_| first > 0.0)
        .map_or(1.0, |second| (second / first).max(1.0));
    let mut is_capped = series(first, factor)
        .take(seconds.len().saturating_sub(1))
        .any(|delay| delay * factor > max * (1.0 + 1e-6));
    if series(first, factor)
        .zip(&seconds)
        .any(|(fitted, delay)| (fitted - delay).abs() > delay * 1e-6)
    {
        options.note(
            name,
            "the delays are not exponential; approximated by a backoff with the same total delay",
        );
        let total: f64 = seconds.iter().sum();
        let mean = total / seconds.len() as f64;
        first = if first > 0.0 { first.min(mean) } else { mean };
        let mut factors = (100..10_000).map(|percent| f64::from(percent) / 100.0);
        factor = factors
            .find(|factor| series(first, *factor).sum::<f64>() >= total * 0.999)
            .unwrap_or(100.0);
        is_capped = true;
    }
    let cap = (is_capped || series(first, factor).last() < Some(max)).then(|| Span::from_secs(max));
    let factor = (factor * 1e6).round() / 1e6;
    Backoff {
        first: Span::from_secs(first),
        factor,
        cap: cap.filter(|_| factor > 1.0),
        spread: 0.0,
    }
}
