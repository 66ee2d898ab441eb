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

/// The maximum number of upstream layers whose timeouts are raised along with a call's.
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

/// Cures for attempts that failed.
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
            let shorter = call
                .longest_attempt()
                .map(|old| round_up(old.as_secs() / 5.0));
            cures.extend(outlier_detection(system, call));
            cures.extend(retries(system, call));
            cures.extend(shorter.and_then(|timeout| timeout_with_retries(system, call, timeout)));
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

/// Avoids a crashed replica where a refused write cannot be retried safely.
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

/// Higher values for the limit of a call policy.
pub(super) fn larger(
    system: &System<'_>,
    call: &Call<'_>,
    [policy, limit]: [&str; 2],
    lab: &'static str,
) -> Vec<Cure> {
    let old = system.expanded["calls"][call.name][policy][limit].as_u64();
    let field = format!("{policy}.{limit}");
    let raise = |new: u64| {
        let remedy = format!("Raise {field} of {} to {new}", call.name);
        cure(call, lab, remedy, &[(&field, json!(new))])
    };
    old.into_iter()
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
    let Some(old) = call
        .longest_attempt()
        .filter(|_| failed.outcome == Some(Outcome::Timeout))
    else {
        return Vec::new();
    };
    let first = (2.0 * old.as_secs()).max(2.0 * service_time(run, call));
    let longer = |timeout: Span| {
        let mut raised = Vec::new();
        raise_timeouts(system, call, timeout, MAX_LAYERS, &mut raised);
        let named = raised
            .iter()
            .map(|(name, field, limit)| format!("the {field} of {name} to {}", readable(*limit)));
        let remedy = format!("Raise {}", named.collect::<Vec<_>>().join(", "));
        let fix = raised.iter().map(|(name, field, limit)| {
            (format!("calls.{name}.{field}"), json!(limit.to_string()))
        });
        Cure::new("timeouts-and-deadlines", remedy, fix.collect())
    };
    [first, 5.0 * first].map(round_up).map(longer).into()
}

/// Raises the time limits of a call to `limit`, and those of its callers beyond that: call name, field and new value.
fn raise_timeouts(
    system: &System<'_>,
    call: &Call<'_>,
    limit: Span,
    layers: u32,
    raised: &mut Vec<(String, &'static str, Span)>,
) {
    if raised.iter().any(|(name, ..)| name == call.name) {
        return;
    }
    for (field, old) in [
        ("timeout", call.settings.timeout),
        ("deadline", call.settings.deadline),
    ] {
        if old.is_some_and(|old| old < limit) {
            raised.push((call.name.to_owned(), field, limit));
        }
    }
    if layers > 0 && !system.traits(call.from).calls_later {
        for caller in system.calls().filter(|caller| caller.to == call.from) {
            raise_timeouts(
                system,
                &caller,
                round_up(1.5 * limit.as_secs()),
                layers - 1,
                raised,
            );
        }
    }
}

/// More attempts, with exponential backoff from `base`.
fn backoff(call: &Call<'_>, extra_attempts: u32, base: &str) -> (u32, Vec<(&'static str, Value)>) {
    let old = call.settings.retry.attempts;
    let attempts = (old + extra_attempts).min(MAX_ATTEMPTS).max(old);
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

/// True if the model sends reads on a call whose traced operations may be writes. It would then retry what `idempotent_only` excludes.
fn hides_writes(system: &System<'_>, call: &Call<'_>) -> bool {
    may_duplicate(system, call) && !system.writes(call)
}

/// Restricts the retries of a cure to those that cannot apply a write twice; `None` if the model cannot tell which these are.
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

/// Retries, the safest first: quick ones for the failure of one replica, then slow ones that outlast a short outage.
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
        let keys = deduplication(system, call.to).map(|change| Cure {
            change,
            lab: "idempotency-keys",
        });
        if !hides_writes(system, call) {
            cures.push(variant(true, "for idempotent requests only"));
        }
        cures.extend(keys.and_then(|keys| Cure::combined(&[keys, with_writes])));
    }
    cures
}

/// Retries for an outcome that the call does not retry yet, such as a conflict.
fn retry_also(system: &System<'_>, call: &Call<'_>, outcome: Outcome) -> Option<Cure> {
    let listed = system.expanded["calls"][call.name]["retry"]["on"].as_array();
    let mut on = listed.cloned().unwrap_or_default();
    on.push(json!(outcome.word()));
    let (attempts, mut fields) = backoff(call, 2, "10ms");
    fields.push(("retry.on", on.into()));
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

/// Cures for a call that is too slow for a latency objective of `limit` seconds.
pub(super) fn for_latency(system: &System<'_>, call: &Call<'_>, limit: Option<f64>) -> Vec<Cure> {
    let name = call.name;
    let short = round_up(limit.unwrap_or(1.0) / 5.0);
    let mut cures = Vec::new();
    if system.node(call.to).members() > 1 {
        for (balance, words) in [
            (
                "least-outstanding",
                "the replica with the fewest requests in flight",
            ),
            ("nearest", "the nearest replica"),
        ] {
            let remedy = format!("Route the call {name} to {words}");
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
            readable(short)
        );
        let hedge = json!({ "after": short.to_string(), "budget": "20%" });
        cures.push(cure(call, "hedged-requests", remedy, &[("hedge", hedge)]));
    }
    cures.extend(timeout_with_retries(system, call, short));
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
