//! Converts a Polly retry strategy into a retry policy.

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
    // If the retry count is unknown, five delays are enough to show how the backoff grows.
    let retry_count = retries.unwrap_or(5).max(1);
    let mut backoff = configured_backoff(options, retry_count);
    for name in ["DelayGenerator", "sleepDurationProvider", "sleepDurations"] {
        let Some(source) = options.take(name) else {
            continue;
        };
        let delays = generated_delays(options, name, &source, retry_count);
        if delays
            .iter()
            .all(|delay| matches!(delay, Value::Header("Delta")))
        {
            retry_after = Some(true);
        } else if let Some(delays) = delays.iter().map(span).collect::<Option<Vec<_>>>() {
            backoff = Some(fit_backoff(options, name, &delays));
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
fn configured_backoff(options: &mut Options<'_, '_>, retry_count: u32) -> Option<Backoff> {
    const BACKOFF_TYPES: [&str; 3] = ["Constant", "Linear", "Exponential"];
    let default = if options.has_http_defaults {
        "Exponential"
    } else {
        "Constant"
    };
    let backoff_type = options.read(
        "BackoffType",
        Some(default),
        "Constant, Linear or Exponential",
        |value| match value {
            Value::Text(text) => BACKOFF_TYPES
                .into_iter()
                .find(|name| name.eq_ignore_ascii_case(text)),
            other => BACKOFF_TYPES.get(other.number()? as usize).copied(),
        },
    );
    let delay = options.time("Delay", Some(2.0));
    let cap = options.time("MaxDelay", None);
    let has_jitter = options.flag("UseJitter", options.has_http_defaults) == Some(true);
    let (backoff_type, first_delay) = (backoff_type?, delay?);
    let spread = if has_jitter { 0.25 } else { 0.0 };
    let apply_cap = |delay: Span| delay.min(cap.unwrap_or(delay));
    Some(match backoff_type {
        "Constant" => Backoff {
            first: apply_cap(first_delay),
            factor: 1.0,
            cap: None,
            spread,
        },
        "Linear" => {
            let delays: Vec<_> = (1..=retry_count)
                .map(|retry| apply_cap(first_delay.scaled(retry.into())))
                .collect();
            Backoff {
                spread,
                ..fit_backoff(options, "BackoffType", &delays)
            }
        }
        // After the first retry, the mean of Polly's decorrelated jitter is half the exponential delay, as with full jitter.
        _ if has_jitter => Backoff {
            first: first_delay.scaled(0.5),
            factor: 2.0,
            cap,
            spread: 1.0,
        },
        _ => Backoff {
            first: first_delay,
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
    retry_count: u32,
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
    (0..retry_count).map(delay).collect()
}

/// Fits an exponential backoff to the delays. If none fits exactly, adds a note and returns an approximation.
fn fit_backoff(options: &mut Options<'_, '_>, name: &str, delays: &[Span]) -> Backoff {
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
    let initial_delay = seconds.first().copied().unwrap_or_default();
    let max_delay = seconds.iter().copied().fold(0.0, f64::max);
    let series = |start: f64, factor: f64| {
        std::iter::successors(Some(start), move |delay| {
            Some((delay * factor).min(max_delay))
        })
        .take(seconds.len())
    };
    let mut first_delay = initial_delay;
    let mut factor = seconds
        .get(1)
        .filter(|_| first_delay > 0.0)
        .map_or(1.0, |second| (second / first_delay).max(1.0));
    let mut is_capped = series(first_delay, factor)
        .take(seconds.len().saturating_sub(1))
        .any(|delay| delay * factor > max_delay * (1.0 + 1e-6));
    if series(first_delay, factor)
        .zip(&seconds)
        .any(|(fitted_delay, delay)| (fitted_delay - delay).abs() > delay * 1e-6)
    {
        options.note(
            name,
            "the delays are not exponential; approximated by a backoff with the same total delay",
        );
        let total: f64 = seconds.iter().sum();
        let mean = total / seconds.len() as f64;
        first_delay = if first_delay > 0.0 {
            first_delay.min(mean)
        } else {
            mean
        };
        let mut factors = (100..10_000).map(|percent| f64::from(percent) / 100.0);
        factor = factors
            .find(|factor| series(first_delay, *factor).sum::<f64>() >= total * 0.999)
            .unwrap_or(100.0);
        is_capped = true;
    }
    let cap = (is_capped || series(first_delay, factor).last() < Some(max_delay))
        .then(|| Span::from_secs(max_delay));
    let factor = (factor * 1e6).round() / 1e6;
    Backoff {
        first: Span::from_secs(first_delay),
        factor,
        cap: cap.filter(|_| factor > 1.0),
        spread: 0.0,
    }
}
