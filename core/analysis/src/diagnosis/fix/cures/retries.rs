//! Cures that time out, repeat or hedge attempts. None repeats a write that may have been applied, unless the callee deduplicates it.

use netsplit_base::time::Span;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};
use serde_json::{Value, json};

use super::part::{Alternatives, Route, number, only_if, round_up, together};
use super::transactions::idempotency_keys;

/// True if a second attempt may apply a write twice.
fn may_duplicate(route: &Route<'_>) -> bool {
    route.system.may_write(&route.call) && !route.call.settings.knows_repetitions
}

/// True if the model treats a call as a read although its traced operations may be writes. The simulation would then retry requests that
/// `idempotent_only` excludes in the real system.
fn has_unmodelled_writes(route: &Route<'_>) -> bool {
    may_duplicate(route) && !route.system.has_side_effects(&route.call)
}

pub(super) fn is_server_error(outcome: Outcome) -> bool {
    matches!(
        outcome,
        Outcome::Error
            | Outcome::BadGateway
            | Outcome::ServiceUnavailable
            | Outcome::GatewayTimeout
    )
}

/// The ways to repeat attempts with these settings that cannot apply a write twice.
fn safely(route: &Route<'_>, settings: &[(&str, Value)], text: &Sentence) -> Alternatives {
    let repeat = route.set_all(settings, text);
    if !may_duplicate(route) || repeat.is_empty() {
        return repeat;
    }
    let settings = [settings, &[("retry.idempotent_only", json!(true))]].concat();
    let reads_only = route.set_all(&settings, &sentence![text, "if they are idempotent"]);
    let writes =
        route.system.call_tree(&route.call).filter(|call| route.system.has_side_effects(call));
    let last_writes = writes.filter(|call| {
        route.system.nested_calls(call).all(|below| !route.system.has_side_effects(&below))
    });
    let unsafe_writes = last_writes.filter(|call| !call.settings.knows_repetitions);
    let keys: Vec<_> =
        unsafe_writes.map(|call| idempotency_keys(&route.context.node(call.to))).collect();
    let can_deduplicate = keys.iter().all(|keys| !keys.is_empty());
    let with_keys = only_if(can_deduplicate, together([repeat].into_iter().chain(keys)));
    only_if(!has_unmodelled_writes(route), [reads_only, with_keys].concat())
}

/// The settings and the words for this many attempts with jittered backoff.
fn with_backoff(attempts: u32, base: Span) -> (Vec<(&'static str, Value)>, Sentence) {
    let settings = vec![
        ("retry.attempts", json!(attempts)),
        ("retry.backoff", json!("exponential")),
        ("retry.base", json!(base.to_string())),
        ("retry.jitter", json!("equal")),
    ];
    (
        settings,
        sentence![
            "with up to",
            number(attempts.into()),
            "attempts and jittered backoff from",
            Quantity::exact(base)
        ],
    )
}

const SHORT_BACKOFF: Span = Span::from_millis(10);

pub(super) fn safe_retries(route: &Route<'_>) -> Alternatives {
    let repeats = route.attempts() > 1 || route.has("hedge");
    only_if(
        repeats && may_duplicate(route),
        route.set(
            "retry.idempotent_only",
            true,
            &sentence!["retry", route, "only if they are idempotent"],
        ),
    )
}

pub(super) fn second_attempt(route: &Route<'_>) -> Alternatives {
    only_if(route.has_choice(), retry_once(route))
}

/// One more attempt, which reaches another replica. Where that could repeat a write, it follows only a refused connection.
pub(super) fn failover_retry(route: &Route<'_>) -> Alternatives {
    if !may_duplicate(route) {
        return retry_once(route);
    }
    let settings = [
        ("retry.attempts", json!(2)),
        ("retry.on", json!(["refused"])),
        ("retry.after_reset", json!(false)),
    ];
    let refused =
        route.set_all(&settings, &sentence!["retry", route, "once if the connection is refused"]);
    only_if(route.attempts() == 1, refused)
}

pub(super) fn retry_once(route: &Route<'_>) -> Alternatives {
    only_if(
        route.attempts() == 1,
        safely(route, &[("retry.attempts", json!(2))], &sentence!["retry", route, "once"]),
    )
}

pub(super) fn retry(route: &Route<'_>) -> Alternatives {
    let error = route.context.error;
    if let Some(error) = error.filter(|error| !route.call.settings.retried.contain(*error)) {
        return retry_outcome(route, error, 4);
    }
    let mut alternatives = Vec::new();
    // Many attempts beat independent errors. Against an outage they would only wait.
    let counts: &[u32] = if error.is_some_and(is_server_error) { &[4, 5] } else { &[4] };
    for attempts in counts.iter().copied().filter(|attempts| *attempts > route.attempts()) {
        let (settings, policy) = with_backoff(attempts, SHORT_BACKOFF);
        alternatives.extend(safely(route, &settings, &sentence!["retry", route, policy]));
        // The trials reject this if the error can follow the write.
        if let Some(error) = error.filter(|_| may_duplicate(route) && route.attempts() == 1) {
            alternatives.extend(retry_outcome(route, error, attempts));
        }
    }
    alternatives
}

pub(super) fn patient_retry(route: &Route<'_>) -> Alternatives {
    let (settings, policy) = with_backoff(route.attempts().max(5), Span::from_millis(200));
    only_if(route.has_choice(), safely(route, &settings, &sentence!["retry", route, policy]))
}

pub(super) fn retry_conflicts(route: &Route<'_>) -> Alternatives {
    retry_outcome(route, Outcome::Conflict, 5)
}

/// Retries one outcome, in addition to those that the call already retries.
fn retry_outcome(route: &Route<'_>, outcome: Outcome, attempts: u32) -> Alternatives {
    let retried = route.get("retry.on").as_array().filter(|_| route.attempts() > 1);
    let mut outcomes = retried.cloned().unwrap_or_default();
    let word = outcome.word();
    let is_new = outcomes.iter().all(|known| known != word);
    outcomes.extend(is_new.then(|| json!(word)));
    let (mut settings, policy) = with_backoff(attempts.max(route.attempts()), SHORT_BACKOFF);
    settings.push(("retry.on", outcomes.into()));
    let applies = (is_new || attempts > route.attempts()) && !has_unmodelled_writes(route);
    only_if(
        applies,
        route.set_all(
            &settings,
            &sentence!["retry", route, "on", format!("\u{201c}{word}\u{201d}"), policy],
        ),
    )
}

/// Timeouts that leave time for another attempt or a fallback.
pub(super) fn shorter_timeouts(route: &Route<'_>) -> Alternatives {
    let timeout = |divisor: f64| {
        let timeout = round_up(route.time_budget() / divisor);
        route.set(
            "timeout",
            timeout.to_string(),
            &sentence!["time out", route, "after", Quantity::exact(timeout)],
        )
    };
    // Only the callers' timeouts hint at the latency of a call without its own, and they may be far longer.
    let tightest = only_if(!route.has("timeout"), timeout(100.0));
    only_if(!route.is_background(), [timeout(5.0), timeout(20.0), tightest].concat())
}

pub(super) fn attempt_timeout(route: &Route<'_>) -> Alternatives {
    let retries = second_attempt(route);
    let timeouts = shorter_timeouts(route).into_iter();
    timeouts.flat_map(|timeout| together([vec![timeout], retries.clone()])).collect()
}

pub(super) fn longer_timeout(route: &Route<'_>) -> Alternatives {
    let raise = |key: &'static str| {
        route.scale(key, &[2.0, 4.0, 20.0], &|new| {
            sentence!["raise the", key, "of", route, "to", new]
        })
    };
    together(["timeout", "deadline"].map(raise))
}

pub(super) fn untried_host(route: &Route<'_>) -> Alternatives {
    let text = &sentence!["retry", route, "only on a replica that they have not tried"];
    let may_revisit = route.attempts() > if route.get("retry.host") == "other" { 2 } else { 1 };
    only_if(may_revisit && route.has_choice(), route.set("retry.host", "untried", text))
}

pub(super) fn retry_budget(route: &Route<'_>) -> Alternatives {
    let settings = [("retry.budget.ratio", json!("10%")), ("retry.budget.minimum", json!(0))];
    only_if(
        route.attempts() > 1,
        route.set_all(&settings, &sentence!["give", route, "a retry budget of 10 %"]),
    )
}

pub(super) fn jitter(route: &Route<'_>) -> Alternatives {
    let add = |kind: &'static str| {
        let settings = [("retry.backoff", json!("exponential")), ("retry.jitter", json!(kind))];
        let change =
            if route.get("retry.backoff") == "none" { "exponential backoff with" } else { "" };
        route.set_all(&settings, &sentence!["add", change, kind, "jitter to the retries of", route])
    };
    only_if(
        route.attempts() > 1 && route.get("retry.jitter") == "none",
        ["decorrelated", "additive"].map(add).concat(),
    )
}

pub(super) fn hedging(route: &Route<'_>) -> Alternatives {
    let hedge = |divisor: f64| {
        let delay = round_up(route.time_budget() / divisor);
        let text = sentence!["hedge", route, "with a second attempt after", Quantity::exact(delay)];
        route.set("hedge.after", delay.to_string(), &text)
    };
    let mut alternatives = [5.0, 20.0].map(hedge).concat();
    // One slow replica of a few needs more hedges than the default budget allows.
    if !route.callee().faults().is_empty() {
        let delay = round_up(route.time_budget() / 5.0);
        let settings = [("hedge.after", json!(delay.to_string())), ("hedge.budget", json!("50%"))];
        let text = sentence![
            "hedge up to half of the",
            route,
            "with a second attempt after",
            Quantity::exact(delay)
        ];
        alternatives.extend(route.set_all(&settings, &text));
    }
    let is_lossy = route.callee().faults().iter().any(|(_, fault)| fault["fault"] == "loss");
    only_if(
        route.has("hedge") || (route.has_choice() || is_lossy) && !may_duplicate(route),
        alternatives,
    )
}
