//! Candidate fixes that change call policies.

use netsplit_base::summary::Summary;
use netsplit_base::time::Span;
use netsplit_engine::vocabulary::Outcome;
use serde_json::{Value, json};

use super::Cure;
use crate::guidance::advisor::calls::{allows_fallback, brief_breaker, deduplication};
use crate::guidance::advisor::deployment::health_check;
use crate::guidance::advisor::diagnosis::symptoms::FailedAttempts;
use crate::guidance::advisor::system::{Call, System, readable};

/// When a call's timeout is raised, so are the timeouts of up to this many upstream layers.
const MAX_LAYERS: u32 = 4;

/// The maximum number of attempts that a fix proposes.
const MAX_ATTEMPTS: u32 = 10;

fn cure(call: &Call<'_>, lab: &'static str, remedy: String, fields: &[(&str, Value)]) -> Cure {
    let fix = fields
        .iter()
        .map(|(field, value)| (call.path(field), value.clone()));
    Cure::new(lab, remedy, fix.collect())
}

/// Rounds a time in seconds up to the series 1 ms, 2 ms, 5 ms, 10 ms and so on.
fn round_up(seconds: f64) -> Span {
    let decades = [1, 10, 100, 1000, 10_000, 100_000].into_iter();
    let mut spans =
        decades.flat_map(|decade| [1, 2, 5].map(|digit| Span::from_millis(digit * decade)));
    spans
        .find(|span| span.as_secs() >= seconds)
        .unwrap_or(Span::from_millis(1_000_000))
}

/// The mean time that a request spends in the callee.
fn service_time(run: &Summary, call: &Call<'_>) -> f64 {
    run.nodes[call.to as usize].time_in_node.unwrap_or(0.0)
}

/// Candidate fixes for failed attempts.
pub(super) fn for_failures(
    system: &System<'_>,
    run: &Summary,
    failed: &FailedAttempts,
) -> Vec<Cure> {
    let call = &system.call(failed.route);
    let mut cures = Vec::new();
    match failed.outcome {
        None => {
            let timeouts =
                [0.1, 1.0].map(|min: f64| round_up(min.max(5.0 * service_time(run, call))));
            let with_retries = |timeout| timeout_with_retries(system, call, timeout);
            cures.extend(timeouts.into_iter().filter_map(with_retries));
        }
        Some(Outcome::Timeout) => {
            cures.extend(longer_timeouts(system, run, failed));
            let shorter_timeout = call
                .longest_attempt()
                .map(|old| round_up(old.as_secs() / 5.0));
            cures.extend(outlier_detection(system, call));
            cures.extend(retries(system, call));
            cures.extend(
                shorter_timeout.and_then(|timeout| timeout_with_retries(system, call, timeout)),
            );
            cures.extend((!call.settings.has_gates()).then(|| Cure {
                change: brief_breaker(call),
                lab: "circuit-breaker",
            }));
        }
        Some(Outcome::BulkheadFull) => {
            cures = larger(system, call, ["bulkhead", "permits"], "bulkhead");
        }
        Some(Outcome::NoConnection) => {
            cures = larger(system, call, ["connections", "size"], "connection-stampede");
        }
        Some(Outcome::BreakerOpen) => {
            let remedy = format!(
                "Set the time that the circuit breaker of {} stays open to 1 s",
                call.name
            );
            cures.push(cure(
                call,
                "circuit-breaker",
                remedy,
                &[("breaker.open", json!("1s"))],
            ));
        }
        Some(outcome) if call.settings.retried.contain(outcome) => {
            cures.extend(retries(system, call));
            cures.extend(outlier_detection(system, call));
        }
        Some(outcome) => cures.extend(retry_also(system, call, outcome)),
    }
    cures.extend(health_check(system, call).map(|change| Cure {
        change,
        lab: "failure-detection",
    }));
    cures
}

/// Proposes skipping replicas with a broken connection, for calls whose refused writes cannot be retried safely.
pub(super) fn reconnection(system: &System<'_>, failed: &FailedAttempts) -> Option<Cure> {
    let call = &system.call(failed.route);
    let applies = failed.outcome == Some(Outcome::Refused)
        && may_duplicate(system, call)
        && system.handlers(call.to).is_some()
        && system.initial_replicas(call.to) > 1
        && system.policies(call)["reconnect"].is_null();
    let remedy = format!(
        "Make {} skip replicas whose connection is broken, as a gRPC channel does",
        call.name
    );
    applies.then(|| {
        cure(
            call,
            "failure-detection",
            remedy,
            &[("reconnect", json!({}))],
        )
    })
}

/// Candidate fixes that raise the limit of a call policy to 2 and to 8 times its value.
pub(super) fn larger(
    system: &System<'_>,
    call: &Call<'_>,
    [policy, limit]: [&str; 2],
    lab: &'static str,
) -> Vec<Cure> {
    let old_limit = system.expanded["calls"][call.name][policy][limit].as_u64();
    let field = format!("{policy}.{limit}");
    let raise = |new_limit: u64| {
        let remedy = format!("Raise {field} of {} to {new_limit}", call.name);
        cure(call, lab, remedy, &[(&field, json!(new_limit))])
    };
    old_limit
        .into_iter()
        .flat_map(|old| [2 * old, 8 * old])
        .map(raise)
        .collect()
}

/// Longer timeouts for a call whose attempts time out.
pub(super) fn longer_timeouts(
    system: &System<'_>,
    run: &Summary,
    failed: &FailedAttempts,
) -> Vec<Cure> {
    let call = &system.call(failed.route);
    let Some(old_timeout) = call
        .longest_attempt()
        .filter(|_| failed.outcome == Some(Outcome::Timeout))
    else {
        return Vec::new();
    };
    let min_timeout = (2.0 * old_timeout.as_secs()).max(2.0 * service_time(run, call));
    let raise_to = |timeout: Span| {
        let mut new_limits = Vec::new();
        raise_timeouts(system, call, timeout, MAX_LAYERS, &mut new_limits);
        let descriptions = new_limits
            .iter()
            .map(|(name, field, limit)| format!("the {field} of {name} to {}", readable(*limit)));
        let remedy = format!("Raise {}", descriptions.collect::<Vec<_>>().join(", "));
        let fix = new_limits.iter().map(|(name, field, limit)| {
            (format!("calls.{name}.{field}"), json!(limit.to_string()))
        });
        Cure::new("timeouts-and-deadlines", remedy, fix.collect())
    };
    [min_timeout, 5.0 * min_timeout]
        .map(round_up)
        .map(raise_to)
        .into()
}

/// Raises a call's time limits to `limit`, and its callers' limits further. Appends each change to `new_limits` as (call name, field, new value).
fn raise_timeouts(
    system: &System<'_>,
    call: &Call<'_>,
    limit: Span,
    layers: u32,
    new_limits: &mut Vec<(String, &'static str, Span)>,
) {
    if new_limits.iter().any(|(name, ..)| name == call.name) {
        return;
    }
    for (field, old) in [
        ("timeout", call.settings.timeout),
        ("deadline", call.settings.deadline),
    ] {
        if old.is_some_and(|old| old < limit) {
            new_limits.push((call.name.to_owned(), field, limit));
        }
    }
    if layers > 0 && !system.traits(call.from).calls_later {
        for caller in system.calls().filter(|caller| caller.to == call.from) {
            raise_timeouts(
                system,
                &caller,
                round_up(1.5 * limit.as_secs()),
                layers - 1,
                new_limits,
            );
        }
    }
}

/// Returns the increased attempt count, and the retry settings for exponential backoff starting at `base`.
fn backoff(call: &Call<'_>, extra_attempts: u32, base: &str) -> (u32, Vec<(&'static str, Value)>) {
    let old_attempts = call.settings.retry.attempts;
    let attempts = (old_attempts + extra_attempts)
        .min(MAX_ATTEMPTS)
        .max(old_attempts);
    let fields = vec![
        ("retry.attempts", json!(attempts)),
        ("retry.backoff", json!("exponential")),
        ("retry.base", json!(base)),
        ("retry.jitter", json!("equal")),
    ];
    (attempts, fields)
}

/// True if a second attempt may apply a write twice.
fn may_duplicate(system: &System<'_>, call: &Call<'_>) -> bool {
    system.may_write(call) && !call.settings.knows_repetitions
}

/// True if the model treats a call as a read although its traced operations may be writes. The simulation would then retry requests that
/// `idempotent_only` excludes in the real system.
fn hides_writes(system: &System<'_>, call: &Call<'_>) -> bool {
    may_duplicate(system, call) && !system.writes(call)
}

/// Restricts a fix to retries that cannot apply a write twice. Returns `None` if the model cannot tell reads from writes.
fn without_duplicate_writes(system: &System<'_>, call: &Call<'_>, mut cure: Cure) -> Option<Cure> {
    if hides_writes(system, call) {
        return None;
    }
    if may_duplicate(system, call) {
        cure.change.remedy += ", for idempotent requests only";
        cure.change
            .fix
            .push((call.path("retry.idempotent_only"), json!(true)));
    }
    Some(cure)
}

/// Candidate retry policies, safest first: fast retries for one failed replica, then slow retries that outlast a short outage.
fn retries(system: &System<'_>, call: &Call<'_>) -> Vec<Cure> {
    let name = call.name;
    let mut cures = Vec::new();
    for (extra_attempts, base, has_budget) in [(2, "10ms", true), (5, "200ms", false)] {
        let (attempts, mut fields) = backoff(call, extra_attempts, base);
        let mut remedy =
            format!("Retry {name}: up to {attempts} attempts, with jittered backoff from {base}");
        if has_budget && call.settings.retry_limits.is_none() {
            fields.push(("retry.budget", json!({ "ratio": "50%" })));
            remedy += " and a retry budget of 50 %";
        }
        if !may_duplicate(system, call) {
            cures.push(cure(call, "retry-rules", remedy, &fields));
            continue;
        }
        let variant = |idempotent_only: bool, suffix: &str| {
            let fields = [
                &fields[..],
                &[("retry.idempotent_only", json!(idempotent_only))],
            ]
            .concat();
            cure(call, "retry-rules", format!("{remedy}, {suffix}"), &fields)
        };
        let with_writes = variant(false, "writes included");
        let deduplicate = deduplication(system, call.to).map(|change| Cure {
            change,
            lab: "idempotency-keys",
        });
        if !hides_writes(system, call) {
            cures.push(variant(true, "for idempotent requests only"));
        }
        cures.extend(deduplicate.and_then(|first_fix| Cure::combined(&[first_fix, with_writes])));
    }
    cures
}

/// Retries for an outcome that the call does not retry yet, such as a conflict.
fn retry_also(system: &System<'_>, call: &Call<'_>, outcome: Outcome) -> Option<Cure> {
    let current_outcomes = system.expanded["calls"][call.name]["retry"]["on"].as_array();
    let mut retry_on = current_outcomes.cloned().unwrap_or_default();
    retry_on.push(json!(outcome.word()));
    let (attempts, mut fields) = backoff(call, 2, "10ms");
    fields.push(("retry.on", retry_on.into()));
    let remedy = format!(
        "Retry {} after \"{}\": up to {attempts} attempts, with jittered backoff",
        call.name,
        outcome.word()
    );
    outcome.failure().and_then(|_| {
        without_duplicate_writes(system, call, cure(call, "retry-rules", remedy, &fields))
    })
}

fn timeout_with_retries(system: &System<'_>, call: &Call<'_>, timeout: Span) -> Option<Cure> {
    let (attempts, mut fields) = backoff(call, 2, "10ms");
    fields.push(("timeout", json!(timeout.to_string())));
    let remedy = format!(
        "Give {} a timeout of {} and up to {attempts} attempts, with jittered backoff",
        call.name,
        readable(timeout)
    );
    without_duplicate_writes(
        system,
        call,
        cure(call, "timeouts-and-deadlines", remedy, &fields),
    )
}

fn outlier_detection(system: &System<'_>, call: &Call<'_>) -> Option<Cure> {
    let applies = call.settings.eject.is_none() && system.node(call.to).members() > 1;
    let remedy = format!(
        "Add outlier detection to {}: eject a replica for 5 s after 3 failures in a row",
        call.name
    );
    let eject = json!({ "failures": 3, "lasts": "5s", "most": "50%" });
    applies.then(|| cure(call, "load-balancing", remedy, &[("eject", eject)]))
}

/// Candidate fixes for a call that is too slow for a latency SLO of `limit` seconds.
pub(super) fn for_latency(system: &System<'_>, call: &Call<'_>, limit: Option<f64>) -> Vec<Cure> {
    let name = call.name;
    let short_wait = round_up(limit.unwrap_or(1.0) / 5.0);
    let mut cures = Vec::new();
    if system.node(call.to).members() > 1 {
        for (balance, target) in [
            (
                "least-outstanding",
                "the replica with the fewest requests in flight",
            ),
            ("nearest", "the nearest replica"),
        ] {
            let remedy = format!("Route the call {name} to {target}");
            cures.push(cure(
                call,
                "load-balancing",
                remedy,
                &[("balance", json!(balance))],
            ));
        }
    }
    if call.settings.hedge.is_none() && !may_duplicate(system, call) {
        let remedy = format!(
            "Hedge {name}: send a second attempt after {}",
            readable(short_wait)
        );
        let hedge = json!({ "after": short_wait.to_string(), "budget": "20%" });
        cures.push(cure(call, "hedged-requests", remedy, &[("hedge", hedge)]));
    }
    cures.extend(timeout_with_retries(system, call, short_wait));
    cures
}

/// A static fallback, with a timeout that fits a latency objective of `limit` seconds.
pub(super) fn fallback(system: &System<'_>, call: &Call<'_>, limit: Option<f64>) -> Option<Cure> {
    // Only a service can substitute a fallback in its response.
    system
        .handlers(call.from)
        .filter(|_| !call.settings.fallback && allows_fallback(system, call))?;
    let mut fields = vec![("fallback", json!("static"))];
    let mut remedy = format!(
        "Degrade gracefully: use a static fallback when {} fails",
        call.name
    );
    let timeout = limit.map(|limit| round_up(limit / 4.0));
    if let Some(timeout) = timeout.or_else(|| (!system.has_time_limit(call)).then(|| round_up(0.2)))
    {
        fields.push(("timeout", json!(timeout.to_string())));
        remedy = format!("{remedy} or takes longer than {}", readable(timeout));
    }
    Some(cure(call, "graceful-degradation", remedy, &fields))
}
