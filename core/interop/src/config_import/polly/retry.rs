//! Converts a Polly retry strategy into a retry policy.

use netsplit_base::time::Span;

use super::options::{OptionsReader, value_to_span};
use super::predicate::Outcome;
use super::value::Value;
use crate::config_import::backoff::{Backoff, MAX_DELAY};
use crate::config_import::fields::CallJson;

/// Maximum number of retries that a scenario allows.
const MAX_RETRIES: u32 = 99;

pub(super) fn convert_retry(options: &mut OptionsReader<'_, '_>, call: &mut CallJson) {
    let retries = options.read_count("MaxRetryAttempts", Some(3));
    if retries > Some(MAX_RETRIES) {
        options.add_note("MaxRetryAttempts", "reduced to the simulation's maximum of 100 attempts");
    }
    let retries = retries.map(|retries| retries.min(MAX_RETRIES));
    call.set("retry.attempts", retries.map(|retries| retries + 1));
    let handled = options.read_handled_failures();
    let problem = match (handled.is_complete, handled.failures.is_empty()) {
        (true, false) => None,
        (true, true) => Some("this predicate matches no failure that the simulation produces"),
        (false, false) => Some(
            "this predicate cannot be evaluated for every failure; retry.on lists only the failures that it is known to match",
        ),
        (false, true) => Some("cannot be evaluated, so retry.on is not set"),
    };
    if let Some(problem) = problem {
        options.add_note("ShouldHandle", problem);
    }
    if handled.is_complete || !handled.failures.is_empty() {
        call.set_retry_on(&handled.failures);
    }
    if options.take("DisableForUnsafeHttpMethods").is_some() {
        call.set("retry.idempotent_only", Some(true));
    }
    let mut retry_after = options.read_bool("ShouldRetryAfterHeader", options.has_http_defaults);
    // If the retry count is unknown, five delays are enough to show how the backoff grows.
    let retry_count = retries.unwrap_or(5).max(1);
    let mut backoff = configured_backoff(options, retry_count);
    for name in ["DelayGenerator", "sleepDurationProvider", "sleepDurations"] {
        let Some(source) = options.take(name) else {
            continue;
        };
        let delays = generated_delays(options, name, &source, retry_count);
        if delays.iter().all(|delay| matches!(delay, Value::Header("Delta"))) {
            retry_after = Some(true);
        } else if let Some(delays) = delays.iter().map(value_to_span).collect::<Option<Vec<_>>>() {
            backoff = Some(Delays::Fitted(fit_backoff(options, name, &delays)));
            retry_after = Some(false);
        } else {
            options.add_note(name, "cannot be evaluated, so the backoff is not set");
            backoff = None;
        }
    }
    call.set("retry.retry_after", retry_after);
    match backoff {
        Some(Delays::Fitted(backoff)) => backoff.apply(call),
        Some(Delays::Jittered { base, factor, cap }) => {
            Backoff {
                mean_first_delay: base,
                factor,
                cap: cap.or(Some(MAX_DELAY)),
                jitter_ratio: 0.0,
            }
            .apply(call);
            call.set("retry.jitter", Some("polly"));
        }
        None => {}
    }
}

/// The delays of a retry strategy.
enum Delays {
    /// The closest backoff without Polly's own jitter.
    Fitted(Backoff),
    /// Constant or exponential delays with `UseJitter`.
    Jittered { base: Span, factor: f64, cap: Option<Span> },
}

/// The delays that `Delay`, `BackoffType`, `MaxDelay` and `UseJitter` describe.
fn configured_backoff(options: &mut OptionsReader<'_, '_>, retry_count: u32) -> Option<Delays> {
    const BACKOFF_TYPES: [&str; 3] = ["Constant", "Linear", "Exponential"];
    let default_backoff_type = if options.has_http_defaults { "Exponential" } else { "Constant" };
    let backoff_type = options.read(
        "BackoffType",
        Some(default_backoff_type),
        "Constant, Linear or Exponential",
        |value| match value {
            Value::Text(text) => {
                BACKOFF_TYPES.into_iter().find(|name| name.eq_ignore_ascii_case(text))
            }
            other => BACKOFF_TYPES.get(other.number()? as usize).copied(),
        },
    );
    let delay = options.read_duration("Delay", Some(2.0));
    let cap = options.read_duration("MaxDelay", None);
    let has_jitter = options.read_bool("UseJitter", options.has_http_defaults) == Some(true);
    let backoff_type = backoff_type?;
    let first_delay = delay?;
    let apply_cap = |delay: Span| delay.min(cap.unwrap_or(delay));
    if backoff_type == "Linear" {
        let delays: Vec<_> =
            (1..=retry_count).map(|retry| apply_cap(first_delay.scaled(retry.into()))).collect();
        let jitter_ratio = if has_jitter { 0.25 } else { 0.0 };
        let backoff = Backoff { jitter_ratio, ..fit_backoff(options, "BackoffType", &delays) };
        return Some(Delays::Fitted(backoff));
    }
    let factor = if backoff_type == "Constant" { 1.0 } else { 2.0 };
    if has_jitter && first_delay > Span::ZERO {
        return Some(Delays::Jittered { base: first_delay, factor, cap });
    }
    let (mean_first_delay, cap) =
        if factor > 1.0 { (first_delay, cap) } else { (apply_cap(first_delay), None) };
    Some(Delays::Fitted(Backoff { mean_first_delay, factor, cap, jitter_ratio: 0.0 }))
}

/// The delay before each retry, from a list or a callback.
fn generated_delays<'a>(
    options: &mut OptionsReader<'_, 'a>,
    name: &str,
    source: &Value<'a>,
    retry_count: u32,
) -> Vec<Value<'a>> {
    let delay = |attempt: u32| match source {
        Value::List(delays) => delays.get(attempt as usize).cloned().unwrap_or(Value::Unknown),
        _ if name == "DelayGenerator" => {
            let outcome = Outcome { exception_classes: None, status: Some(429), attempt };
            options.interpreter.invoke_callback(source, [Value::Outcome(outcome)])
        }
        _ => options.interpreter.invoke_callback(source, [Value::integer(u64::from(attempt) + 1)]),
    };
    (0..retry_count).map(delay).collect()
}

/// Fits an exponential backoff to the delays. If none fits exactly, adds a note and returns an approximation.
fn fit_backoff(options: &mut OptionsReader<'_, '_>, name: &str, delays: &[Span]) -> Backoff {
    if delays.first() > Some(&MAX_DELAY) {
        options.add_note(name, "reduced to the simulation's maximum delay of one hour");
    }
    let delay_seconds: Vec<_> =
        delays.iter().map(|delay| (*delay).min(MAX_DELAY).as_secs()).collect();
    let initial_delay = delay_seconds.first().copied().unwrap_or_default();
    let max_delay = delay_seconds.iter().copied().fold(0.0, f64::max);
    let exponential_delays = |start: f64, factor: f64| {
        std::iter::successors(Some(start), move |delay| Some((delay * factor).min(max_delay)))
            .take(delay_seconds.len())
    };
    let mut first_delay = initial_delay;
    let mut factor = delay_seconds
        .get(1)
        .filter(|_| first_delay > 0.0)
        .map_or(1.0, |second| (second / first_delay).max(1.0));
    let mut is_capped = exponential_delays(first_delay, factor)
        .take(delay_seconds.len().saturating_sub(1))
        .any(|delay| delay * factor > max_delay * (1.0 + 1e-6));
    if exponential_delays(first_delay, factor)
        .zip(&delay_seconds)
        .any(|(fitted_delay, delay)| (fitted_delay - delay).abs() > delay * 1e-6)
    {
        options.add_note(
            name,
            "the delays are not exponential; approximated by a backoff with the same total delay",
        );
        let total: f64 = delay_seconds.iter().sum();
        let mean = total / delay_seconds.len() as f64;
        first_delay = if first_delay > 0.0 { first_delay.min(mean) } else { mean };
        let mut candidate_factors = (100..10_000).map(|percent| f64::from(percent) / 100.0);
        factor = candidate_factors
            .find(|factor| exponential_delays(first_delay, *factor).sum::<f64>() >= total * 0.999)
            .unwrap_or(100.0);
        is_capped = true;
    }
    let cap = (is_capped || exponential_delays(first_delay, factor).last() < Some(max_delay))
        .then(|| Span::from_secs(max_delay));
    let factor = (factor * 1e6).round() / 1e6;
    Backoff {
        mean_first_delay: Span::from_secs(first_delay),
        factor,
        cap: cap.filter(|_| factor > 1.0),
        jitter_ratio: 0.0,
    }
}
