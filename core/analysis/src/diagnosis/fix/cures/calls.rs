//! Candidate fixes that change call policies.

use netsplit_base::params::Ratio;
use netsplit_base::summary::Summary;
use netsplit_base::time::Span;
use netsplit_engine::vocabulary::Outcome;
use serde_json::{Value, json};

use super::{CandidateFix, bottleneck_fixes};
use crate::diagnosis::fix::symptoms::FailedAttempts;
use crate::guidance::advisor::calls::{allows_fallback, deduplication_fix, short_open_breaker_fix};
use crate::guidance::advisor::deployment::health_check_fix;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::system::{Call, System, format_duration, parse_parameter};

/// When a call's timeout is raised, so are the timeouts of up to this many upstream layers.
const MAX_UPSTREAM_LAYERS: u32 = 4;

/// The maximum number of attempts that a fix proposes.
const MAX_ATTEMPTS: u32 = 10;

fn call_fix(
    call: &Call<'_>,
    lab: &'static str,
    remedy: String,
    fields: &[(&str, Value)],
) -> CandidateFix {
    let fix = fields.iter().map(|(field, value)| (call.policy_path(field), value.clone()));
    CandidateFix::new(lab, remedy, fix.collect())
}

/// Rounds a time in seconds up to the series 1 ms, 2 ms, 5 ms, 10 ms and so on.
fn round_up_duration(seconds: f64) -> Span {
    let decades = [1, 10, 100, 1000, 10_000, 100_000].into_iter();
    let mut spans =
        decades.flat_map(|decade| [1, 2, 5].map(|digit| Span::from_millis(digit * decade)));
    spans.find(|span| span.as_secs() >= seconds).unwrap_or(Span::from_millis(1_000_000))
}

/// The mean time that a request spends in the callee.
fn service_time(run: &Summary, call: &Call<'_>) -> f64 {
    run.nodes[call.to as usize].time_in_node.unwrap_or(0.0)
}

/// Candidate fixes for failed attempts.
pub(super) fn failure_fixes(
    system: &System<'_>,
    run: &Summary,
    failed: &FailedAttempts,
) -> Vec<CandidateFix> {
    let call = &system.call(failed.route);
    let mut fixes = Vec::new();
    match failed.outcome {
        None => {
            let timeouts = [0.1, 1.0]
                .map(|min: f64| round_up_duration(min.max(5.0 * service_time(run, call))));
            let with_retries = |timeout| timeout_with_retries(system, call, timeout);
            fixes.extend(timeouts.into_iter().filter_map(with_retries));
        }
        Some(Outcome::Timeout) => {
            fixes.extend(longer_timeout_fixes(system, run, failed));
            let shorter_timeout =
                call.max_attempt_duration().map(|old| round_up_duration(old.as_secs() / 5.0));
            fixes.extend(outlier_detection_fix(system, call));
            fixes.extend(retry_fixes(system, call));
            fixes.extend(
                shorter_timeout.and_then(|timeout| timeout_with_retries(system, call, timeout)),
            );
            fixes.extend((!call.settings.has_gates()).then(|| CandidateFix {
                change: short_open_breaker_fix(call),
                lab: "circuit-breaker",
            }));
        }
        Some(Outcome::BulkheadFull) => {
            fixes = bottleneck_fixes(system, Resource::Bulkhead(call.route));
        }
        Some(Outcome::NoConnection) => {
            fixes = bottleneck_fixes(system, Resource::Connections(call.route));
        }
        Some(Outcome::BreakerOpen) => {
            let remedy =
                format!("Set the time that the circuit breaker of {} stays open to 1 s", call.name);
            fixes.push(call_fix(call, "circuit-breaker", remedy, &[("breaker.open", json!("1s"))]));
        }
        Some(outcome) if call.settings.retried.contain(outcome) => {
            fixes.extend(retry_fixes(system, call));
            fixes.extend(outlier_detection_fix(system, call));
        }
        Some(outcome) => fixes.extend(retry_outcome_fix(system, call, outcome)),
    }
    fixes.extend(
        health_check_fix(system, call)
            .map(|change| CandidateFix { change, lab: "failure-detection" }),
    );
    fixes
}

/// Proposes skipping replicas with a broken connection, for calls whose refused writes cannot be retried safely.
pub(super) fn skip_disconnected_fix(
    system: &System<'_>,
    failed: &FailedAttempts,
) -> Option<CandidateFix> {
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
    applies.then(|| call_fix(call, "failure-detection", remedy, &[("reconnect", json!({}))]))
}

/// Candidate fixes that raise the limit of a call policy to 2 and to 8 times its value.
pub(super) fn raise_limit_fixes(
    system: &System<'_>,
    call: &Call<'_>,
    [policy, limit]: [&str; 2],
    lab: &'static str,
) -> Vec<CandidateFix> {
    let old_limit = system.policies(call)[policy][limit].as_u64();
    let field = format!("{policy}.{limit}");
    let raise = |new_limit: u64| {
        let remedy = format!("Raise {field} of {} to {new_limit}", call.name);
        call_fix(call, lab, remedy, &[(&field, json!(new_limit))])
    };
    old_limit.into_iter().flat_map(|old| [2 * old, 8 * old]).map(raise).collect()
}

/// Candidate fixes that let more retries through a call's retry budget, or its limit on retries in flight.
pub(super) fn retry_limit_fixes(system: &System<'_>, call: &Call<'_>) -> Vec<CandidateFix> {
    let limits =
        [("active", "share", "limit on retries in flight"), ("budget", "ratio", "retry budget")];
    let mut fixes = Vec::new();
    for (limit, key, label) in limits {
        let old = parse_parameter::<Ratio>(&system.policies(call)["retry"][limit][key]);
        for new in [Ratio(0.2), Ratio(0.5), Ratio(1.0)] {
            if old.is_some_and(|old| old.0 < new.0) {
                let remedy = format!("Raise the {label} of {} to {new}", call.name);
                let field = format!("retry.{limit}.{key}");
                fixes.push(call_fix(
                    call,
                    "retry-rules",
                    remedy,
                    &[(&field, json!(new.to_string()))],
                ));
            }
        }
    }
    fixes
}

/// One immediate retry, which reaches another replica of a service.
pub(super) fn second_attempt_fix(system: &System<'_>, call: &Call<'_>) -> Option<CandidateFix> {
    let applies = call.settings.retry.attempts == 1
        && system.handlers(call.to).is_some()
        && system.initial_replicas(call.to) > 1;
    let remedy = format!("Retry {} once", call.name);
    let fix = call_fix(call, "retry-rules", remedy, &[("retry.attempts", json!(2))]);
    without_duplicate_writes(system, call, fix).filter(|_| applies)
}

pub(super) fn cancellation_fix(call: &Call<'_>) -> CandidateFix {
    let remedy = format!("Cancel the work of each attempt on {} that times out", call.name);
    call_fix(call, "timeouts-and-deadlines", remedy, &[("cancel", json!(true))])
}

pub(super) fn untried_host_fix(call: &Call<'_>) -> CandidateFix {
    let remedy = format!("Send each retry of {} to a replica that it has not tried", call.name);
    call_fix(call, "retry-rules", remedy, &[("retry.host", json!("untried"))])
}

/// Longer timeouts for a call whose attempts time out.
pub(super) fn longer_timeout_fixes(
    system: &System<'_>,
    run: &Summary,
    failed: &FailedAttempts,
) -> Vec<CandidateFix> {
    let call = &system.call(failed.route);
    let Some(old_timeout) =
        call.max_attempt_duration().filter(|_| failed.outcome == Some(Outcome::Timeout))
    else {
        return Vec::new();
    };
    let min_timeout = (2.0 * old_timeout.as_secs()).max(2.0 * service_time(run, call));
    let raise_to = |timeout: Span| {
        let mut new_limits = Vec::new();
        raise_timeouts(system, call, timeout, MAX_UPSTREAM_LAYERS, &mut new_limits);
        let descriptions = new_limits.iter().map(|(name, field, limit)| {
            format!("the {field} of {name} to {}", format_duration(*limit))
        });
        let remedy = format!("Raise {}", descriptions.collect::<Vec<_>>().join(", "));
        let fix = new_limits.iter().map(|(name, field, limit)| {
            (format!("calls.{name}.{field}"), json!(limit.to_string()))
        });
        CandidateFix::new("timeouts-and-deadlines", remedy, fix.collect())
    };
    [min_timeout, 5.0 * min_timeout].map(round_up_duration).map(raise_to).into()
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
    for (field, old) in [("timeout", call.settings.timeout), ("deadline", call.settings.deadline)] {
        if old.is_some_and(|old| old < limit) {
            new_limits.push((call.name.to_owned(), field, limit));
        }
    }
    if layers > 0 && !system.traits(call.from).calls_later {
        for caller in system.calls_to(call.from) {
            raise_timeouts(
                system,
                &caller,
                round_up_duration(1.5 * limit.as_secs()),
                layers - 1,
                new_limits,
            );
        }
    }
}

/// Returns the increased attempt count, and the retry settings for exponential backoff starting at `base`.
fn backoff_settings(
    call: &Call<'_>,
    extra_attempts: u32,
    base: &str,
) -> (u32, Vec<(&'static str, Value)>) {
    let old_attempts = call.settings.retry.attempts;
    let attempts = (old_attempts + extra_attempts).min(MAX_ATTEMPTS).max(old_attempts);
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
fn may_have_unmodelled_writes(system: &System<'_>, call: &Call<'_>) -> bool {
    may_duplicate(system, call) && !system.has_side_effects(call)
}

/// Restricts a fix to retries that cannot apply a write twice. Returns `None` if the model cannot tell reads from writes.
fn without_duplicate_writes(
    system: &System<'_>,
    call: &Call<'_>,
    mut cure: CandidateFix,
) -> Option<CandidateFix> {
    if may_have_unmodelled_writes(system, call) {
        return None;
    }
    if may_duplicate(system, call) {
        cure.change.description += ", for idempotent requests only";
        cure.change.settings.push((call.policy_path("retry.idempotent_only"), json!(true)));
    }
    Some(cure)
}

/// Candidate retry policies, safest first: fast retries for one failed replica, then slow retries that outlast a short outage.
fn retry_fixes(system: &System<'_>, call: &Call<'_>) -> Vec<CandidateFix> {
    let name = call.name;
    let mut fixes = Vec::new();
    for (extra_attempts, base, has_budget) in [(2, "10ms", true), (5, "200ms", false)] {
        let (attempts, mut fields) = backoff_settings(call, extra_attempts, base);
        let mut remedy =
            format!("Retry {name}: up to {attempts} attempts, with jittered backoff from {base}");
        if has_budget && call.settings.retry_limits.is_none() {
            fields.push(("retry.budget", json!({ "ratio": "50%" })));
            remedy += " and a retry budget of 50 %";
        }
        if !may_duplicate(system, call) {
            fixes.push(call_fix(call, "retry-rules", remedy, &fields));
            continue;
        }
        let variant = |idempotent_only: bool, suffix: &str| {
            let fields =
                [&fields[..], &[("retry.idempotent_only", json!(idempotent_only))]].concat();
            call_fix(call, "retry-rules", format!("{remedy}, {suffix}"), &fields)
        };
        let with_writes = variant(false, "writes included");
        let deduplicate = deduplication_fix(system, call.to)
            .map(|change| CandidateFix { change, lab: "idempotency-keys" });
        if !may_have_unmodelled_writes(system, call) {
            fixes.push(variant(true, "for idempotent requests only"));
        }
        fixes.extend(
            deduplicate.and_then(|first_fix| CandidateFix::merge_all(&[first_fix, with_writes])),
        );
    }
    fixes
}

/// Retries for an outcome that the call does not retry yet, such as a conflict.
fn retry_outcome_fix(
    system: &System<'_>,
    call: &Call<'_>,
    outcome: Outcome,
) -> Option<CandidateFix> {
    let current_outcomes = system.policies(call)["retry"]["on"].as_array();
    let mut retry_on = current_outcomes.cloned().unwrap_or_default();
    retry_on.push(json!(outcome.word()));
    let (attempts, mut fields) = backoff_settings(call, 4, "10ms");
    fields.push(("retry.on", retry_on.into()));
    let remedy = format!(
        "Retry {} after \"{}\": up to {attempts} attempts, with jittered backoff",
        call.name,
        outcome.word()
    );
    outcome.failure().and_then(|_| {
        without_duplicate_writes(system, call, call_fix(call, "retry-rules", remedy, &fields))
    })
}

fn timeout_with_retries(
    system: &System<'_>,
    call: &Call<'_>,
    timeout: Span,
) -> Option<CandidateFix> {
    let (attempts, mut fields) = backoff_settings(call, 2, "10ms");
    fields.push(("timeout", json!(timeout.to_string())));
    let remedy = format!(
        "Give {} a timeout of {} and up to {attempts} attempts, with jittered backoff",
        call.name,
        format_duration(timeout)
    );
    without_duplicate_writes(
        system,
        call,
        call_fix(call, "timeouts-and-deadlines", remedy, &fields),
    )
}

fn outlier_detection_fix(system: &System<'_>, call: &Call<'_>) -> Option<CandidateFix> {
    let applies = call.settings.eject.is_none() && system.node(call.to).members() > 1;
    let remedy = format!(
        "Add outlier detection to {}: eject a replica for 5 s after 3 failures in a row",
        call.name
    );
    let eject = json!({ "failures": 3, "lasts": "5s", "most": "50%" });
    applies.then(|| call_fix(call, "load-balancing", remedy, &[("eject", eject)]))
}

/// Candidate fixes for a call that is too slow for a latency SLO of `limit` seconds.
pub(super) fn latency_fixes(
    system: &System<'_>,
    call: &Call<'_>,
    limit: Option<f64>,
) -> Vec<CandidateFix> {
    let name = call.name;
    let short_wait = round_up_duration(limit.unwrap_or(1.0) / 5.0);
    let mut fixes = Vec::new();
    if system.node(call.to).members() > 1 {
        for (balance, target) in [
            ("least-outstanding", "the replica with the fewest requests in flight"),
            ("nearest", "the nearest replica"),
        ] {
            let remedy = format!("Route the call {name} to {target}");
            fixes.push(call_fix(call, "load-balancing", remedy, &[("balance", json!(balance))]));
        }
    }
    if call.settings.hedge.is_none() && !may_duplicate(system, call) {
        let remedy =
            format!("Hedge {name}: send a second attempt after {}", format_duration(short_wait));
        let hedge = json!({ "after": short_wait.to_string(), "budget": "20%" });
        fixes.push(call_fix(call, "hedged-requests", remedy, &[("hedge", hedge)]));
    }
    fixes.extend(timeout_with_retries(system, call, short_wait));
    fixes
}

/// A static fallback, with a timeout that fits a latency objective of `limit` seconds.
pub(super) fn fallback_fix(
    system: &System<'_>,
    call: &Call<'_>,
    limit: Option<f64>,
) -> Option<CandidateFix> {
    // Only a service can substitute a fallback in its response.
    system
        .handlers(call.from)
        .filter(|_| !call.settings.fallback && allows_fallback(system, call))?;
    let mut fields = vec![("fallback", json!("static"))];
    let mut remedy = format!("Degrade gracefully: use a static fallback when {} fails", call.name);
    let timeout = limit.map(|limit| round_up_duration(limit / 4.0));
    if let Some(timeout) =
        timeout.or_else(|| (!system.has_time_limit(call)).then(|| round_up_duration(0.2)))
    {
        fields.push(("timeout", json!(timeout.to_string())));
        remedy = format!("{remedy} or takes longer than {}", format_duration(timeout));
    }
    Some(call_fix(call, "graceful-degradation", remedy, &fields))
}
