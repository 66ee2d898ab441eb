//! resilience4j: properties of Spring Boot, with instances of each module. What they leave out has the module's own default.

use netsplit_base::params::Share;
use netsplit_base::time::Span;
use serde_json::Value;

use super::ImportOptions;
use super::fields::{Fields, Found, Notes};
use crate::input::Refusal;
use std::collections::BTreeMap;

/// Whether the text is resilience4j configuration.
pub(super) fn is_match(text: &str) -> bool {
    text.contains("resilience4j")
}

/// The call policies by name.
pub(super) fn read(
    text: &str,
    _: &ImportOptions,
    notes: &Notes,
) -> Result<BTreeMap<String, Found>, Refusal> {
    let mut found = BTreeMap::new();
    let mut open: Vec<_> = Vec::new();
    let documents = crate::input::yaml::read(text)?;
    open.extend(documents.iter().map(|value| (Vec::new(), value)));
    while let Some((keys, value)) = open.pop() {
        let Value::Object(map) = value else { continue };
        let mut fields = Fields::new(map, keys.join("."), notes);
        let name = instance(&keys).map_or("", |(_, name)| name);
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

/// Keys below which instances stand.
const PLACES: [&str; 2] = ["instances", "configs"];

/// The module and the instance that a place belongs to. Keys may stand in one: `resilience4j.retry`.
fn instance<'a>(keys: &[&'a str]) -> Option<(&'a str, &'a str)> {
    let names: Vec<_> = keys.iter().flat_map(|key| key.split('.')).collect();
    match names[..] {
        [.., module, place, name] if PLACES.contains(&place) => Some((module, name)),
        _ => None,
    }
}

fn policy(keys: &[&str], fields: &mut Fields<'_>, call: &mut Found) {
    match instance(keys).map(|(module, _)| module) {
        Some("circuitbreaker") => breaker(fields, call),
        Some("retry") => retry(fields, call),
        Some("ratelimiter") => limiter(fields, call),
        Some("timelimiter") => {
            let time = fields.time("timeoutDuration").unwrap_or(SECOND);
            call.set("timeout", Some(time));
            call.set("cancel", fields.flag("cancelRunningFuture"));
        }
        Some("bulkhead") => {
            let permits = fields.count("maxConcurrentCalls").unwrap_or(25);
            call.set("bulkhead.permits", Some(permits));
            let wait = fields
                .time("maxWaitDuration")
                .filter(|wait| *wait > Span::ZERO);
            // Any number may wait.
            call.set("bulkhead.queue", wait.map(|_| 1_000_000));
            call.set("bulkhead.wait", wait);
        }
        _ => {}
    }
}

const SECOND: Span = Span::from_millis(1000);

fn breaker(fields: &mut Fields<'_>, call: &mut Found) {
    let size = fields.count("slidingWindowSize").unwrap_or(100);
    let minimum = fields.count("minimumNumberOfCalls").unwrap_or(100);
    let share = fields.percent("failureRateThreshold").unwrap_or(Share(0.5));
    let is_timed = fields.text("slidingWindowType") == Some("TIME_BASED");
    if !is_timed && minimum >= size && share.0 >= 1.0 {
        // All of so many calls: so many failures one after the other.
        call.set("breaker.failures", Some(size));
    } else {
        call.set("breaker.rate.failures", Some(share));
        call.set(
            "breaker.rate.minimum",
            Some(if is_timed { minimum } else { minimum.min(size) }),
        );
        call.set(
            "breaker.rate.window",
            is_timed.then(|| SECOND * u64::from(size)),
        );
        call.set("breaker.rate.calls", (!is_timed).then_some(size));
        call.set("breaker.rate.slow", fields.percent("slowCallRateThreshold"));
    }
    call.set("breaker.slow", fields.time("slowCallDurationThreshold"));
    let open = fields
        .time("waitDurationInOpenState")
        .unwrap_or(SECOND * 60);
    call.set("breaker.open", Some(open));
    let probes = fields
        .count("permittedNumberOfCallsInHalfOpenState")
        .unwrap_or(10)
        .max(1);
    let failed = (f64::from(probes) * share.0)
        .ceil()
        .clamp(1.0, f64::from(probes)) as u32;
    call.set("breaker.probes", Some(probes));
    call.set("breaker.successes", Some(probes - failed + 1));
    call.set("breaker.failed_probes", Some(failed));
}

fn retry(fields: &mut Fields<'_>, call: &mut Found) {
    call.set(
        "retry.attempts",
        Some(fields.count("maxAttempts").unwrap_or(3)),
    );
    call.set("retry.retry_after", Some(false));
    let wait = fields.time("waitDuration").unwrap_or(SECOND.scaled(0.5));
    let grows = fields.flag("enableExponentialBackoff") == Some(true);
    let factor = fields.number("exponentialBackoffMultiplier").unwrap_or(1.5);
    let cap = fields.time("exponentialMaxWaitDuration");
    let is_spread = fields.flag("enableRandomizedWait") == Some(true);
    let spread = fields.number("randomizedWaitFactor").unwrap_or(0.5);
    if wait == Span::ZERO {
        return;
    }
    let (jitter, middle) = match spread {
        _ if !is_spread => ("none", 1.0),
        near if near < 0.25 => ("additive", 1.25),
        near if near < 0.7 => ("equal", 0.75),
        _ => ("full", 0.5),
    };
    call.set("retry.backoff", Some("exponential"));
    call.set("retry.base", Some(wait.scaled(1.0 / middle)));
    call.set("retry.factor", Some(if grows { factor } else { 1.0 }));
    call.set("retry.cap", cap);
    call.set("retry.jitter", Some(jitter));
}

fn limiter(fields: &mut Fields<'_>, call: &mut Found) {
    let limit = fields.count("limitForPeriod").unwrap_or(50);
    let Some(window) = fields.time("limitRefreshPeriod") else {
        let problem = "not set, and the resilience4j default of 500 ns is effectively no limit";
        return fields.note("limitRefreshPeriod", problem);
    };
    call.set("limit.by", Some("fixed-window"));
    call.set("limit.limit", Some(limit));
    call.set("limit.window", Some(window));
}
