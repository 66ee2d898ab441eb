//! Mistakes in the policies of calls.

use netsplit_base::time::Span;
use netsplit_machines::resilience::{Growth, Jitter};
use serde_json::{Value, json};

use super::system::{Call, System, path, readable, silence, trouble};
use super::{Change, Finding};

/// A finding on a call; the fix has paths below it.
fn finding(
    call: &Call<'_>,
    problem: impl Into<String>,
    remedy: impl Into<String>,
    fix: &[(&str, Value)],
    trouble: Value,
) -> Finding {
    let path = |(field, value): &(&str, Value)| (call.path(field), value.clone());
    Finding {
        path: call.path(""),
        problem: problem.into(),
        remedy: remedy.into(),
        fix: fix.iter().map(path).collect(),
        milder: Vec::new(),
        trouble,
    }
}

/// Applies a rule to each call.
fn each<'a>(system: &'a System<'_>, look: impl Fn(&Call<'a>) -> Option<Finding>) -> Vec<Finding> {
    system.calls().filter_map(|call| look(&call)).collect()
}

pub(super) fn no_timeout(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let waits = !system.ends(call) && system.is_waited_for(call.route);
        waits.then(|| {
            let callee = &system.node(call.to).name;
            // Whoever is called may itself wait for others.
            let below = system.below(call).filter_map(|below| below.longest());
            let timeout = below.fold(Span::from_millis(1000), |most, below| most.max(below * 2));
            let problem = if system.traits(call.from).sends {
                format!("the call has no timeout: if {callee} does not respond, the request waits forever")
            } else {
                format!(
                    "the call has no timeout: if {callee} does not respond, a thread of the caller blocks forever"
                )
            };
            let change = |factor: u64| {
                let timeout = (timeout * factor).min(Span::from_millis(3_600_000));
                let fix = vec![(call.path("timeout"), json!(timeout.to_string()))];
                Change::new(format!("Set a timeout of {}", readable(timeout)), fix)
            };
            let Change { remedy, fix } = change(1);
            Finding {
                path: call.path(""),
                problem,
                remedy,
                fix,
                milder: [5, 30, 300].map(change).into(),
                trouble: silence(callee),
            }
        })
    })
}

/// The callee works on when its caller has given up.
pub(super) fn timeout_outlived(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let own = call
            .longest_attempt()
            .filter(|_| !call.settings.propagate)?;
        let outlives = |below: Call<'_>| {
            let all = below.longest().filter(|all| *all > own)?;
            Some((below.name.to_owned(), below.to, all))
        };
        let (name, to, all) = system.below(call).find_map(outlives)?;
        let problem = format!(
            "the call times out after {}, but {name} may continue processing the request for {}: that work is wasted",
            readable(own),
            readable(all)
        );
        let remedy = "Propagate the deadline to the callee";
        let trouble = trouble("slow", &system.node(to).name);
        Some(finding(
            call,
            problem,
            remedy,
            &[("propagate", json!(true))],
            trouble,
        ))
    })
}

pub(super) fn retry_storm(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let own = call.settings.retry.attempts;
        let (below, end) = system.attempts_below(call.to);
        let all = own.saturating_mul(below);
        (own > 1 && all > own).then(|| {
            let end = &system.node(end).name;
            let problem = format!(
                "retry amplification: this call makes {own} attempts and downstream calls also retry, so one request can become {own} x {below} = {all} attempts at {end}"
            );
            let remedy = "Retry only in the layer closest to the failure";
            finding(call, problem, remedy, &[("retry.attempts", json!(1))], trouble("slow", end))
        })
    })
}

pub(super) fn retry_waves(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let retry = &call.settings.retry;
        let together = retry.backoff.growth == Growth::None || retry.backoff.jitter == Jitter::None;
        (retry.attempts > 1 && together).then(|| {
            let problem = "retries have no jitter: clients that fail together retry together (thundering herd)";
            let remedy = "Use exponential backoff with jitter";
            let fix = [
                ("retry.backoff", json!("exponential")),
                // The shortest waits of full jitter use up the attempts before the callee is back.
                ("retry.jitter", json!("decorrelated")),
            ];
            finding(call, problem, remedy, &fix, trouble("crash", &system.node(call.to).name))
        })
    })
}

pub(super) fn retry_unlimited(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let attempts = call.settings.retry.attempts;
        (attempts > 1 && call.settings.retry_limits.is_none()).then(|| {
            let problem = format!(
                "the call has no retry budget: when every request fails, the load grows {attempts}-fold (retry storm)"
            );
            let remedy = "Add a retry budget of 20 % of requests";
            let trouble = trouble("slow", &system.node(call.to).name);
            finding(call, problem, remedy, &[("retry.budget", json!({}))], trouble)
        })
    })
}

pub(super) fn retry_twice(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let settings = call.settings;
        let careless = !settings.retry.rules.idempotent_only && !settings.knows_repetitions;
        (settings.retry.attempts > 1 && careless && system.writes(call)).then(|| {
            let problem = "a write that is not idempotent is retried: if the first attempt took effect but its response came too late, the write takes effect twice";
            let callee = &system.node(call.to).name;
            let remedy = "Retry only idempotent requests";
            let fix = [("retry.idempotent_only", json!(true))];
            let mut found = finding(call, problem, remedy, &fix, trouble("slow", callee));
            found.milder.extend(deduplication(system, call.to));
            found
        })
    })
}

/// The change that makes a node recognise a repeated write, if it can.
pub(super) fn deduplication(system: &System<'_>, node: u16) -> Option<Change> {
    let (name, parameters) = (&system.node(node).name, system.parameters(node));
    let mut replication = parameters["replication"].clone();
    let (field, value) = if parameters["idempotent"] == false {
        ("idempotent", json!(true))
    } else if replication["mode"] == "single" && replication["idempotency"].is_null() {
        replication["idempotency"] = json!({});
        ("replication", replication)
    } else {
        return None;
    };
    let remedy = format!("Deduplicate writes at {name} with idempotency keys");
    Some(Change::new(
        remedy,
        vec![(path("nodes", name, field), value)],
    ))
}

pub(super) fn hedge_unlimited(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let hedge = call.settings.hedge?;
        (hedge.budget > 500).then(|| {
            let problem = "hedged requests have no effective budget: when every request is slow, the load doubles";
            let remedy = "Limit hedged requests to 10 % of calls";
            let trouble = trouble("slow", &system.node(call.to).name);
            finding(call, problem, remedy, &[("hedge.budget", json!("10%"))], trouble)
        })
    })
}

/// A callee that stands still takes every slot of a caller who has other things to do.
pub(super) fn no_bulkhead(system: &System<'_>) -> Vec<Finding> {
    each(system, |call| {
        let slots = system.slots(call.from)?;
        let (calling, others) = system.split_by(call.route);
        let longest = call.longest().unwrap_or(system.plan.duration).as_secs();
        let is_taken = calling * longest >= slots && others >= 0.1 * calling && others > 0.0;
        (is_taken && !call.settings.has_gates()).then(|| {
            let (caller, callee) = (&system.node(call.from).name, &system.node(call.to).name);
            let permits = (slots / f64::from(system.node(call.from).members()) / 2.0).max(1.0);
            let problem = format!(
                "if {callee} hangs, calls to it exhaust the thread pool of {caller} (size {slots}) within {}, which also blocks unrelated requests",
                readable(Span::from_secs(slots / calling))
            );
            let remedy = format!("Add a bulkhead that limits the call to half of the caller's threads ({permits:.0} per instance)");
            let fix = [("bulkhead", json!({ "permits": permits as u32 }))];
            finding(call, problem, remedy, &fix, silence(callee))
        })
    })
}
