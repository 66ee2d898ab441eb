//! Polly: code in C# that adds strategies to pipelines. Their options are read where they are plain values.

use netsplit_base::params::{Rate, Share};
use netsplit_base::time::Span;
use serde_json::{Map, Value, json};

use super::ImportOptions;
use super::fields::{Fields, Found, Notes, of_status};
use crate::input::Refusal;
use std::collections::BTreeMap;

/// Whether the text is Polly configuration.
pub(super) fn is_match(text: &str) -> bool {
    text.contains("Polly")
}

/// The call policies by name.
pub(super) fn read(
    text: &str,
    _: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, Found>, Refusal> {
    let mut found = BTreeMap::new();
    let pipelines = tree(text);
    let mut open = vec![(Vec::new(), &pipelines)];
    while let Some((keys, value)) = open.pop() {
        let Value::Object(map) = value else { continue };
        let mut fields = Fields::new(map, keys.join("."), notes);
        let name = keys.first().copied().unwrap_or("");
        policy(
            &keys,
            &mut fields,
            found.entry(name.to_owned()).or_default(),
        );
        for (key, value) in fields.left() {
            open.push(([&keys[..], &[key]].concat(), value));
        }
    }
    Ok(found)
}

/// Pipelines by their names, each with its strategies: `{"shop->db": {"Retry": {"Delay": "2s"}}}`.
pub(super) fn tree(text: &str) -> Value {
    let lines = text.lines();
    // A comment ends with its line; addresses have slashes too.
    let code: String = lines
        .map(|line| line.split("// ").next().unwrap_or(line).to_owned() + "\n")
        .collect();
    let mut pipelines = Map::new();
    let mut name = "pipeline".to_owned();
    let mut rest = code.as_str();
    while let Some(at) = rest.find("Add") {
        rest = &rest[at + "Add".len()..];
        let end = rest
            .find(|c: char| !c.is_ascii_alphanumeric())
            .unwrap_or(rest.len());
        let strategy = &rest[..end];
        rest = &rest[end..];
        let Some(arguments) = arguments(rest) else {
            continue;
        };
        if strategy == "Builder" {
            let quoted = arguments.split('"').nth(1);
            quoted.unwrap_or("pipeline").clone_into(&mut name);
            continue;
        }
        let pipeline = pipelines.entry(name.clone()).or_insert_with(|| json!({}));
        // What stands before the retries is for all attempts together.
        if strategy == "Retry"
            && let Some(map) = pipeline.as_object_mut()
            && let Some(whole) = map.remove("Timeout")
        {
            map.insert("Deadline".to_owned(), whole);
        }
        pipeline[strategy] = options(arguments);
        rest = &rest[arguments.len()..];
    }
    Value::Object(pipelines)
}

/// The arguments in brackets at the beginning of a text, perhaps behind a type in angle brackets.
fn arguments(text: &str) -> Option<&str> {
    let start = text.find('(')?;
    let is_call = text[..start]
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "<>".contains(c));
    let mut depth = 0_u32;
    for (place, letter) in text[start..].char_indices().filter(|_| is_call) {
        match letter {
            '(' => depth += 1,
            ')' if depth == 1 => return Some(&text[start + 1..start + place]),
            ')' => depth -= 1,
            _ => {}
        }
    }
    None
}

/// The properties of an object, or the arguments by their numbers.
fn options(arguments: &str) -> Value {
    let inside = arguments.split_once('{').map(|(_, inside)| inside);
    let inside = inside.and_then(|inside| inside.rsplit_once('}'));
    let Some((properties, _)) = inside else {
        let plain = parts(arguments).into_iter().enumerate();
        return plain
            .map(|(place, one)| (place.to_string(), plain_value(one)))
            .collect::<Map<_, _>>()
            .into();
    };
    let properties = parts(properties).into_iter();
    let pairs = properties.filter_map(|one| {
        let (name, value) = one.split_once('=')?;
        Some((name.trim().to_owned(), plain_value(value)))
    });
    pairs.collect::<Map<_, _>>().into()
}

/// Parts with commas between them, outside of all brackets.
fn parts(text: &str) -> Vec<&str> {
    let (mut depth, mut start, mut parts) = (0_i32, 0, Vec::new());
    for (place, letter) in text.char_indices() {
        match letter {
            '(' | '{' | '<' | '[' => depth += 1,
            ')' | '}' | ']' => depth -= 1,
            // An arrow closes nothing.
            '>' if !text[..place].ends_with('=') => depth -= 1,
            ',' if depth == 0 => {
                parts.push(&text[start..place]);
                start = place + 1;
            }
            _ => {}
        }
    }
    parts.push(&text[start..]);
    parts
        .into_iter()
        .filter(|part| !part.trim().is_empty())
        .collect()
}

/// Times become what a scenario writes, such as `2s`.
fn plain_value(code: &str) -> Value {
    const UNITS: [(&str, &str); 4] = [
        ("FromMilliseconds", "ms"),
        ("FromSeconds", "s"),
        ("FromMinutes", "min"),
        ("FromHours", "h"),
    ];
    let code = code.trim();
    let time = code.strip_prefix("TimeSpan.").and_then(|rest| {
        if rest == "Zero" {
            return Some("0s".to_owned());
        }
        let (unit, number) = rest.strip_suffix(')')?.split_once('(')?;
        let (_, short) = UNITS.iter().find(|(name, _)| *name == unit)?;
        Some(format!("{number}{short}"))
    });
    Value::from(time.unwrap_or_else(|| code.to_owned()))
}

fn policy(keys: &[&str], fields: &mut Fields<'_>, call: &mut Found) {
    let [_, strategy] = keys else { return };
    match *strategy {
        "Timeout" => time(fields, "timeout", call),
        "Deadline" => time(fields, "deadline", call),
        "Retry" => retry(fields, call),
        "CircuitBreaker" => breaker(fields, call),
        "Hedging" => {
            let after = fields.time("Delay").unwrap_or(Span::from_millis(2000));
            call.set("hedge.after", Some(after));
            fields.take("MaxHedgedAttempts");
        }
        "ConcurrencyLimiter" => {
            call.set(
                "bulkhead.permits",
                fields.count("0").or(fields.count("PermitLimit")),
            );
            call.set(
                "bulkhead.queue",
                fields.count("1").or(fields.count("QueueLimit")),
            );
        }
        "RateLimiter" => limiter(fields, call),
        "Fallback" => {
            call.set("fallback", Some("static"));
            fields.take("FallbackAction");
            fields.take("ShouldHandle");
        }
        _ => {}
    }
}

fn time(fields: &mut Fields<'_>, policy: &str, call: &mut Found) {
    let own = fields.time("0").or(fields.time("Timeout"));
    call.set(policy, Some(own.unwrap_or(Span::from_millis(30_000))));
}

fn retry(fields: &mut Fields<'_>, call: &mut Found) {
    let retries = fields.count("MaxRetryAttempts").unwrap_or(3);
    call.set("retry.attempts", Some(retries.saturating_add(1)));
    if let Some(handled) = fields.text("ShouldHandle") {
        call.retry_on(&failures(handled));
    }
    let heeds = fields
        .text("DelayGenerator")
        .map(|code| code.contains("RetryAfter"));
    call.set("retry.retry_after", Some(heeds == Some(true)));
    let delay = fields.time("Delay").unwrap_or(Span::from_millis(2000));
    let cap = fields.time("MaxDelay");
    let grows = fields.text("BackoffType") == Some("DelayBackoffType.Exponential");
    let is_spread = fields.flag("UseJitter") == Some(true);
    if delay > Span::ZERO {
        call.set("retry.backoff", Some("exponential"));
        call.set("retry.base", Some(delay));
        call.set("retry.cap", cap);
        call.set("retry.factor", Some(if grows { 2.0 } else { 1.0 }));
        call.set(
            "retry.jitter",
            Some(if is_spread { "equal" } else { "none" }),
        );
    }
}

/// Failures that a predicate names: exceptions, and statuses behind `StatusCode is`.
fn failures(predicate: &str) -> Vec<&'static str> {
    const EXCEPTIONS: [(&str, &str); 4] = [
        ("HttpRequestException", "refused"),
        ("TimeoutRejectedException", "timeout"),
        ("BrokenCircuitException", "breaker open"),
        ("RateLimiterRejectedException", "bulkhead full"),
    ];
    let named = EXCEPTIONS
        .iter()
        .filter(|(name, _)| predicate.contains(name));
    let statuses = predicate.split(|c: char| !c.is_ascii_digit());
    let statuses = statuses
        .filter_map(|text| text.parse().ok())
        .flat_map(of_status);
    named
        .map(|(_, word)| *word)
        .chain(statuses.copied())
        .collect()
}

fn breaker(fields: &mut Fields<'_>, call: &mut Found) {
    let share = fields.number("FailureRatio").unwrap_or(0.1);
    let minimum = fields.count("MinimumThroughput").unwrap_or(100);
    let window = fields
        .time("SamplingDuration")
        .unwrap_or(Span::from_millis(30_000));
    let open = fields
        .time("BreakDuration")
        .unwrap_or(Span::from_millis(5000));
    fields.take("ShouldHandle");
    call.set("breaker.rate.failures", Some(Share(share)));
    call.set("breaker.rate.minimum", Some(minimum));
    call.set("breaker.rate.window", Some(window));
    call.set("breaker.open", Some(open));
}

fn limiter(fields: &mut Fields<'_>, call: &mut Found) {
    let tokens = fields.count("TokensPerPeriod").unwrap_or(1);
    let Some(every) = fields
        .time("ReplenishmentPeriod")
        .filter(|every| *every > Span::ZERO)
    else {
        return;
    };
    let rate = Rate(f64::from(tokens) / every.as_secs());
    let queue = fields.count("QueueLimit").unwrap_or(0);
    call.set("limit.by", Some("token-bucket"));
    call.set("limit.rate", Some(&*rate.to_string()));
    call.set("limit.burst", fields.count("TokenLimit"));
    let wait = Span::from_secs(f64::from(queue) / rate.0);
    call.set("limit.wait", Some(wait).filter(|wait| *wait > Span::ZERO));
}
