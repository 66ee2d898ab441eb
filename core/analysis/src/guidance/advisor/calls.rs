//! Rules for call policies.

use netsplit_base::time::Span;
use netsplit_engine::driver::FanOut;
use netsplit_engine::plan::{Op, Program};
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_machines::resilience::{Growth, Jitter};
use serde_json::{Value, json};

use super::system::{Call, System, cell, format_duration, parameter_path};
use super::{Change, Finding, words};
use crate::weak_points::CellKey;
use crate::weak_points::FailureMode::{Hang, Outage, Slow};

/// A finding on a call. The paths of `fix` are relative to the call.
fn call_finding(
    call: &Call<'_>,
    problem: impl Into<String>,
    remedy: impl Into<String>,
    fix: &[(&str, Value)],
    experiment: Option<CellKey>,
) -> Finding {
    let with_full_path = |(field, value): &(&str, Value)| (call.policy_path(field), value.clone());
    Finding {
        path: call.policy_path(""),
        problem: problem.into(),
        remedy: remedy.into(),
        fix: fix.iter().map(with_full_path).collect(),
        milder_alternatives: Vec::new(),
        exposing_cell: experiment,
    }
}

/// Applies a rule to each call.
fn check_each_call<'a>(
    system: &'a System<'_>,
    rule: impl Fn(&Call<'a>) -> Option<Finding>,
) -> Vec<Finding> {
    system.calls().filter_map(|call| rule(&call)).collect()
}

pub(super) fn find_missing_timeouts(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let waits_forever = !system.has_time_limit(call) && system.is_waited_for(call.route);
        waits_forever.then(|| {
            let callee = &system.node(call.to).name;
            // The timeout must also cover the callee's downstream calls.
            let downstream_times =
                system.nested_calls(call).filter_map(|below| below.max_call_duration());
            let timeout =
                downstream_times.fold(Span::from_millis(1000), |max, below| max.max(below * 2));
            let consequence = if system.traits(call.from).sends {
                "the request waits forever"
            } else if system.is_outbox_route(call.route) {
                "the outbox relay waits forever and publishes no further events"
            } else {
                "a thread of the caller blocks forever"
            };
            let problem =
                format!("the call has no timeout: if {callee} does not respond, {consequence}");
            let scaled_timeout = |factor: u64| {
                let timeout = (timeout * factor).min(Span::from_millis(3_600_000));
                let fix = vec![(call.policy_path("timeout"), json!(timeout.to_string()))];
                Change::new(format!("Set a timeout of {}", format_duration(timeout)), fix)
            };
            let Change { description: remedy, settings: fix } = scaled_timeout(1);
            Finding {
                path: call.policy_path(""),
                problem,
                remedy,
                fix,
                milder_alternatives: [5, 30, 300].map(scaled_timeout).into(),
                exposing_cell: cell(Hang, callee),
            }
        })
    })
}

/// Finds callees that keep working after their caller has timed out.
pub(super) fn find_work_after_timeout(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let timeout = call.max_attempt_duration().filter(|_| !call.settings.propagate)?;
        let outlives_timeout = |downstream: Call<'_>| {
            let longest = downstream.max_call_duration().filter(|longest| *longest > timeout)?;
            Some((downstream.name.to_owned(), downstream.to, longest))
        };
        let (name, to, longest) = system.nested_calls(call).find_map(outlives_timeout)?;
        let problem = format!(
            "the call times out after {}, but {name} may continue processing the request for {}: that work is wasted",
            format_duration(timeout),
            format_duration(longest)
        );
        let remedy = "Propagate the deadline to the callee";
        let experiment = cell(Slow, &system.node(to).name);
        Some(call_finding(call, problem, remedy, &[("propagate", json!(true))], experiment))
    })
}

pub(super) fn find_retry_amplification(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let attempts = call.settings.retry.attempts;
        let (inner_attempts, leaf) = system.downstream_amplification(call.to);
        let amplification = attempts.saturating_mul(inner_attempts);
        (attempts > 1 && amplification > attempts).then(|| {
            let leaf = &system.node(leaf).name;
            let problem = format!(
                "retry amplification: this call makes {attempts} attempts and downstream calls also retry, so one request can become {attempts} x {inner_attempts} = {amplification} attempts at {leaf}"
            );
            let remedy = "Retry only in the layer closest to the failing dependency";
            call_finding(call, problem, remedy, &[("retry.attempts", json!(1))], cell(Slow, leaf))
        })
    })
}

pub(super) fn find_unjittered_retries(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let retry = &call.settings.retry;
        let is_synchronized =
            retry.backoff.growth == Growth::None || retry.backoff.jitter == Jitter::None;
        (retry.attempts > 1 && is_synchronized).then(|| {
            let problem = "retries have no jitter: clients that fail together retry together (thundering herd)";
            let with_jitter = |kind: &str| [("retry.backoff", json!("exponential")), ("retry.jitter", json!(kind))];
            let alternative = |kind: &str| {
                let settings = with_jitter(kind).map(|(key, value)| (call.policy_path(key), value));
                Change::new(format!("Use exponential backoff with {kind} jitter"), settings.into())
            };
            let remedy = "Use exponential backoff with jitter";
            let experiment = cell(Outage, &system.node(call.to).name);
            Finding {
                // Full jitter comes last: its shortest waits use up the attempts before the callee recovers.
                milder_alternatives: ["equal", "additive", "full"].map(alternative).into(),
                ..call_finding(call, problem, remedy, &with_jitter("decorrelated"), experiment)
            }
        })
    })
}

pub(super) fn find_unbudgeted_retries(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let attempts = call.settings.retry.attempts;
        (attempts > 1 && call.settings.retry_limits.is_none()).then(|| {
            let problem = format!(
                "the call has no retry budget: when every request fails, the load grows {attempts}-fold (retry storm)"
            );
            let remedy = "Add a retry budget of 20 % of requests";
            let experiment = cell(Slow, &system.node(call.to).name);
            call_finding(call, problem, remedy, &[("retry.budget", json!({}))], experiment)
        })
    })
}

pub(super) fn find_non_idempotent_retries(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let settings = call.settings;
        let repeats_writes = !settings.retry.rules.idempotent_only && !settings.knows_repetitions;
        let is_unsafe = || {
            system.has_side_effects(call)
                || settings.retried.contain(Outcome::Timeout) && system.may_write(call)
        };
        (settings.retry.attempts > 1 && repeats_writes && is_unsafe()).then(|| {
            let problem = if system.has_side_effects(call) {
                "the call retries a non-idempotent write: if the first attempt took effect but its response came too late, the write takes effect twice"
            } else {
                "the call retries a traced operation that may be a write: unless it is idempotent, a late response makes it take effect twice"
            };
            let callee = &system.node(call.to).name;
            let remedy = "Retry only idempotent requests";
            let fix = [("retry.idempotent_only", json!(true))];
            let mut finding = call_finding(call, problem, remedy, &fix, cell(Slow, callee));
            finding.milder_alternatives.extend(deduplication_fix(system, call.to));
            finding
        })
    })
}

/// True if a static fallback is safe: it cannot acknowledge a write that never happened, or invent data such as a payment or a stock level.
pub(crate) fn allows_fallback(system: &System<'_>, call: &Call<'_>) -> bool {
    let callee = system.node(call.to);
    let mut names = [&callee.name, &callee.label].into_iter();
    only_reads(system, call) && names.all(|name| words::critical_data_word(name).is_none())
}

/// True if nothing that a call causes changes data or takes a lock.
pub(crate) fn only_reads(system: &System<'_>, call: &Call<'_>) -> bool {
    let changes_data = |downstream: Call<'_>| {
        system.has_side_effects(&downstream) || system.traits(downstream.to).calls_later
    };
    !system.may_write(call)
        && !system.call_tree(call).any(changes_data)
        && !system.traits(call.to).grants_locks
}

/// Returns the change that enables idempotency keys at a node, if the node supports them and does not use them yet.
pub(crate) fn deduplication_fix(system: &System<'_>, node: u16) -> Option<Change> {
    let name = &system.node(node).name;
    let parameters = system.parameters(node);
    let mut replication = parameters["replication"].clone();
    let (field, value) = if parameters["idempotent"] == false {
        ("idempotent", json!(true))
    } else if parameters["kind"] == "database" {
        parameters["idempotency"].is_null().then(|| ("idempotency", json!({})))?
    } else if replication["mode"] == "single" && replication["idempotency"].is_null() {
        replication["idempotency"] = json!({});
        ("replication", replication)
    } else {
        return None;
    };
    let remedy = format!("Deduplicate writes at {name} with idempotency keys");
    Some(Change::new(remedy, vec![(parameter_path("nodes", name, field), value)]))
}

/// Client errors with their HTTP status. Retrying the same request gives the same error.
const CLIENT_ERRORS: [(Outcome, &str); 5] = [
    (Outcome::BadRequest, "400"),
    (Outcome::Unauthorized, "401"),
    (Outcome::Forbidden, "403"),
    (Outcome::NotFound, "404"),
    (Outcome::Conflict, "409"),
];

pub(super) fn find_retried_client_errors(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let is_futile = |(outcome, _): &(Outcome, &str)| {
            call.settings.retried.contain(*outcome)
                && (*outcome != Outcome::Conflict || !has_transient_conflicts(system, call))
        };
        let futile_errors: Vec<_> = CLIENT_ERRORS.into_iter().filter(is_futile).collect();
        (call.settings.retry.attempts > 1 && !futile_errors.is_empty()).then(|| {
            let statuses: Vec<_> = futile_errors.iter().map(|(_, status)| *status).collect();
            let statuses = statuses.join(", ");
            let problem = format!(
                "the call retries client errors (HTTP {statuses}): the same request fails again, so these retries only add load and latency"
            );
            let retry_on = system.policies(call)["retry"]["on"].as_array();
            let is_kept = |word: &&Value| futile_errors.iter().all(|(outcome, _)| **word != outcome.word());
            let kept_outcomes: Vec<_> = retry_on.into_iter().flatten().filter(is_kept).collect();
            let fix = if kept_outcomes.is_empty() {
                ("retry.attempts", json!(1))
            } else {
                ("retry.on", json!(kept_outcomes))
            };
            let remedy = format!("Do not retry HTTP {statuses}");
            call_finding(call, problem, remedy, &[fix], cell(Slow, &system.node(call.to).name))
        })
    })
}

/// True if a retry after a conflict can succeed, because the conflict may come from a compare-and-set, a transaction or an idempotency key in use.
fn has_transient_conflicts(system: &System<'_>, call: &Call<'_>) -> bool {
    let mut reachable_nodes = vec![call.to];
    let mut next_index = 0;
    while let Some(node) = reachable_nodes.get(next_index).copied() {
        for downstream in system.calls().filter(|below| below.from == node) {
            if !reachable_nodes.contains(&downstream.to) {
                reachable_nodes.push(downstream.to);
            }
        }
        next_index += 1;
    }
    let has_transactions = |node: &u16| {
        let handlers = &system.plan.settings[0].nodes[*node as usize].handlers;
        let mut ops = handlers.all().flat_map(Program::ops);
        ops.any(|op| matches!(op, Op::Transaction { .. } | Op::Pass { reach: FanOut::Two, .. }))
    };
    let mut flows = reachable_nodes.iter().flat_map(|node| system.inbound_flows(*node));
    call.settings.knows_repetitions
        || flows.any(|((.., verb), _)| verb == Verb::CompareAndSet)
        || reachable_nodes.iter().chain([&call.from]).any(has_transactions)
}

pub(super) fn find_unbudgeted_hedges(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let hedge = call.settings.hedge?;
        (hedge.budget > 500).then(|| {
            let problem = "hedged requests have no effective budget: when every request is slow, the load doubles";
            let remedy = "Limit hedged requests to 10 % of calls";
            let experiment = cell(Slow, &system.node(call.to).name);
            call_finding(call, problem, remedy, &[("hedge.budget", json!("10%"))], experiment)
        })
    })
}

/// A caller's thread pool that an unprotected call exhausts if its callee hangs.
struct PoolExhaustion {
    threads: f64,
    /// Time until no thread is left.
    time_to_exhaust: Span,
    /// True if requests that do not need the callee use the same threads.
    is_shared: bool,
}

fn pool_exhaustion(system: &System<'_>, call: &Call<'_>) -> Option<PoolExhaustion> {
    let threads = system.total_threads(call.from)?;
    let (call_rate, other_rate) = system.split_rate_by_route(call.route);
    let max_wait = call.max_call_duration().unwrap_or(system.plan.duration).as_secs();
    (call_rate * max_wait >= threads && !call.settings.has_gates()).then(|| PoolExhaustion {
        threads,
        time_to_exhaust: Span::from_secs(threads / call_rate),
        is_shared: other_rate >= 0.1 * call_rate && other_rate > 0.0,
    })
}

/// Finds calls without a circuit breaker whose caller runs out of threads if the callee hangs. Reports them only if other requests share those
/// threads, or if a fault in the scenario targets the callee.
pub(super) fn find_missing_breakers(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        // Without a timeout, a breaker would never see the failures.
        let attempt_wait = call.max_attempt_duration().filter(|_| call.settings.eject.is_none())?;
        let exhausted_pool = pool_exhaustion(system, call)?;
        (exhausted_pool.is_shared || system.faulted_nodes().any(|node| node == call.to)).then(|| {
            let caller = &system.node(call.from).name;
            let callee = &system.node(call.to).name;
            let problem = format!(
                "the call has no active circuit breaker: if {callee} hangs, each attempt waits {}, and {caller} runs out of threads within {} (cascading failure)",
                format_duration(attempt_wait),
                format_duration(exhausted_pool.time_to_exhaust)
            );
            let remedy = format!("Add a circuit breaker that fails fast while {callee} is failing");
            let fix = [("breaker.enabled", json!(true))];
            let mut finding = call_finding(call, problem, remedy, &fix, cell(Hang, callee));
            finding.milder_alternatives.push(short_open_breaker_fix(call));
            finding.milder_alternatives.extend(breaker_with_fallback(system, call));
            finding
        })
    })
}

/// Returns the change that adds a circuit breaker with a short open period.
pub(crate) fn short_open_breaker_fix(call: &Call<'_>) -> Change {
    let remedy = format!("Add a circuit breaker to {} that stays open for 2 s", call.name);
    let fix = vec![
        (call.policy_path("breaker.enabled"), json!(true)),
        (call.policy_path("breaker.open"), json!("2s")),
    ];
    Change::new(remedy, fix)
}

/// Returns the change that adds a circuit breaker and a fallback, unless the call writes.
pub(super) fn breaker_with_fallback(system: &System<'_>, call: &Call<'_>) -> Option<Change> {
    let [caller, callee] = [call.from, call.to].map(|node| &system.node(node).name);
    let mut change = short_open_breaker_fix(call);
    change.description = format!(
        "{}, and a fallback response if {caller} can answer without {callee}",
        change.description
    );
    change.settings.push((call.policy_path("fallback"), json!("static")));
    (allows_fallback(system, call) && system.handlers(call.from).is_some()).then_some(change)
}

/// Finds calls whose callee, if it hangs, would block all the threads that the caller also needs for other requests.
pub(super) fn find_missing_bulkheads(system: &System<'_>) -> Vec<Finding> {
    check_each_call(system, |call| {
        let exhausted_pool = pool_exhaustion(system, call)?;
        let threads = exhausted_pool.threads;
        exhausted_pool.is_shared.then(|| {
            let caller = &system.node(call.from).name;
            let callee = &system.node(call.to).name;
            let permits = (threads / f64::from(system.initial_replicas(call.from)) / 2.0).max(1.0);
            let problem = format!(
                "if {callee} hangs, calls to it exhaust the thread pool of {caller} (size {threads}) within {}, which also blocks unrelated requests",
                format_duration(exhausted_pool.time_to_exhaust)
            );
            let remedy = format!("Add a bulkhead that limits the call to half of the caller's threads ({permits:.0} per instance)");
            let fix = [("bulkhead", json!({ "permits": permits as u32 }))];
            call_finding(call, problem, remedy, &fix, cell(Hang, callee))
        })
    })
}
