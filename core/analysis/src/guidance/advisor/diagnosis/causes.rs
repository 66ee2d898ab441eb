//! The causes of a failed check, in words. A fault is named only if the run gets better without it.

use netsplit_base::summary::{Holds, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::Outcome;
use netsplit_model::assumptions::Assumptions;
use netsplit_model::internal::cause::Delay;
use netsplit_model::internal::monthly_cost;
use netsplit_model::node_kinds::contract::Promise;
use netsplit_model::scenario::Document;
use serde_json::Value;

use super::check::Check;
use super::symptoms::{FailedAttempts, Symptoms, queueing_time};
use crate::experiment::{self, drop_leftovers};
use crate::guidance::advisor::apply_rules;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::system::{System, readable};
use crate::guidance::simulator::{Run, Sample, Simulator};
use crate::views::why::change::{Profile, Profiler};

/// The maximum number of causes of one kind.
const MAX_PER_KIND: usize = 3;

/// The maximum number of faults to test by removing each in turn.
const MAX_FAULTS: usize = 8;

/// The causes of a check not passing on `seed`.
pub(super) fn causes(
    system: &System<'_>,
    check: &Check,
    baseline: &Sample,
    seed: u32,
    simulator: &Simulator<'_>,
) -> Vec<String> {
    let run = &baseline.runs[seed as usize - 1];
    let mut causes = Vec::new();
    if run.truncated.is_none() {
        causes.extend(fault_causes(system, check, run, seed, simulator));
    }
    let profile = experiment::run(system.document, seed)
        .ok()
        .filter(|run| run.recording.truncated.is_none());
    let profile =
        profile.map(|run| Profiler::new(&run.plan, &run.recording, run.summary, seed).finish());
    let profile = profile.as_ref();
    let specific = if check.is_about_data() {
        data_causes(system, check, run)
    } else if check.id().starts_with("cost") {
        Vec::from_iter(most_expensive(system))
    } else {
        load_causes(system, check, run, profile)
    };
    causes.extend(specific);
    causes.extend(profile.and_then(|profile| profile.main_cause(check.id())));
    if causes.is_empty() {
        causes = load_causes(system, check, run, profile);
    }
    if causes.is_empty() {
        causes.push(
            "not identified; no fault, failed call or saturated node explains the failure"
                .to_owned(),
        );
    }
    causes
}

fn fault_causes(
    system: &System<'_>,
    check: &Check,
    run: &Summary,
    seed: u32,
    simulator: &Simulator<'_>,
) -> Vec<String> {
    let active = run.faults.iter().filter(|fault| fault.is_ever_active());
    let mut origins: Vec<_> = active.map(|fault| fault.origin as usize).collect();
    origins.sort_unstable();
    origins.dedup();
    if origins.is_empty() {
        return Vec::new();
    }
    let helps = |removed: &[usize]| {
        let document = without_faults(system.document, removed)?;
        let sample = simulator.probe(&[document], seed).pop()??;
        let other = sample
            .runs
            .first()
            .filter(|other| other.truncated.is_none())?;
        match (check.outcome(run)?, check.outcome(other)) {
            (_, Some(Holds::Yes)) => Some("the check passes"),
            (Holds::No, Some(Holds::Undecided) | None) => Some("the check does not fail"),
            _ => (check.gap(other) < 0.5 * check.gap(run))
                .then_some("the result is much closer to passing"),
        }
    };
    let Some(without_all) = helps(&origins) else {
        return Vec::new();
    };
    let singly = origins.iter().take(MAX_FAULTS).filter_map(|origin| {
        let result = helps(&[*origin])?;
        Some(format!(
            "{}; without this fault, {result}",
            describe_fault(system, run, *origin)
        ))
    });
    let singly: Vec<_> = singly.take(MAX_PER_KIND).collect();
    if !singly.is_empty() {
        return singly;
    }
    let named = origins.iter().take(MAX_PER_KIND);
    let named: Vec<_> = named
        .map(|origin| describe_fault(system, run, *origin))
        .collect();
    vec![format!(
        "{}; with all {} faults removed, {without_all}",
        named.join(", "),
        origins.len()
    )]
}

fn without_faults(document: &Document, removed: &[usize]) -> Option<Document> {
    let faults = document.get("faults")?.as_array()?.iter().enumerate();
    let kept = faults.filter(|(index, _)| !removed.contains(index));
    let kept: Value = kept.map(|(_, fault)| fault.clone()).collect();
    let mut document = document.clone();
    document.set("faults", kept).ok()?;
    drop_leftovers(&mut document);
    Some(document)
}

/// A fault of the scenario: its path, and its first occurrence.
fn describe_fault(system: &System<'_>, run: &Summary, origin: usize) -> String {
    let path = system.scenario.faults[origin].path(origin);
    let spans = run.faults.iter();
    let mut spans = spans.filter(|span| span.origin as usize == origin && span.is_ever_active());
    let first = spans.next().map(|span| {
        let [from, to] = [span.from, span.to].map(|time| Unit::Seconds.print(time));
        format!("{}, from {from} to {to}", span.label)
    });
    let suffix = match spans.count() {
        0 => String::new(),
        repeats => format!(", and {repeats} more"),
    };
    format!(
        "the fault {} ({}{suffix})",
        path.as_str(),
        first.unwrap_or_default()
    )
}

/// The evidence of a verdict, the guarantees that nodes lack, and retried writes.
fn data_causes(system: &System<'_>, check: &Check, run: &Summary) -> Vec<String> {
    let id = check.id();
    let is_about = |words: &[&str]| words.iter().any(|word| id.contains(word));
    let is_about_loss = is_about(&["lost", "kept"]);
    let is_about_reads = is_about(&[
        "linearizable",
        "sequential",
        "read",
        "stale",
        "causal",
        "monotonic",
    ]);
    let is_about_isolation = is_about(&["serializable", "anomalies", "rules-hold", "adds-up"]);
    let mut causes = Vec::new();
    for (index, node, kind) in system.nodes() {
        let weaknesses = kind
            .weaknesses()
            .into_iter()
            .filter(|weakness| match weakness.promise {
                Promise::Kept => is_about_loss || id == "linearizable" && !run.faults.is_empty(),
                Promise::Fresh | Promise::InOrder => is_about_reads,
                Promise::Spare => false,
            });
        let isolation = system.parameters(index)["isolation"].as_str();
        let is_weak = |level: &&str| !level.starts_with("serializable") && is_about_isolation;
        causes.extend(
            isolation
                .filter(is_weak)
                .map(|level| format!("{} runs at the isolation level {level}", node.name)),
        );
        causes.extend(weaknesses.map(|weakness| format!("at {}, {}", node.name, weakness.why)));
    }
    for call in system.calls().filter(|_| !is_about_loss) {
        let route = &run.routes[call.route as usize];
        let retry = &call.settings.retry;
        let is_careless =
            retry.attempts > 1 && !retry.rules.idempotent_only && !call.settings.knows_repetitions;
        let timeouts = route
            .outcomes
            .get(Outcome::Timeout as usize)
            .copied()
            .unwrap_or(0);
        if is_careless && timeouts > 0 && system.writes(&call) {
            causes.push(format!(
                "{} retries writes that are not idempotent, and {} of its attempts timed out",
                call.name,
                Unit::Count.print(timeouts as f64)
            ));
        }
    }
    causes.truncate(MAX_PER_KIND);
    let verdict = run.verdict(id);
    let evidence = verdict.and_then(|verdict| {
        verdict
            .evidence
            .as_ref()
            .filter(|evidence| !verdict.says.contains(&evidence.says))
    });
    causes.extend(evidence.map(|evidence| {
        let at = Unit::Seconds.print(evidence.at);
        format!("at {at}: {}", evidence.says.trim_end_matches('.'))
    }));
    causes
}

fn most_expensive(system: &System<'_>) -> Option<String> {
    let nodes = system.nodes();
    let prices = nodes.map(|(_, node, _)| (&node.name, monthly_cost(&system.scenario, &node.name)));
    let (name, price) = prices.max_by(|(_, left), (_, right)| left.total_cmp(right))?;
    let prices = Assumptions::of(&system.plan).prices.as_ref();
    let mark = prices.map_or("", |_| " (placeholder prices)");
    Some(format!(
        "{name} is the most expensive node, at {} a month{mark}",
        Unit::Dollars.print(price)
    ))
}

/// Failed attempts, saturated nodes, and the slowest node if time is the problem.
fn load_causes(
    system: &System<'_>,
    check: &Check,
    run: &Run,
    profile: Option<&Profile>,
) -> Vec<String> {
    let symptoms = Symptoms::of(system, run);
    let roots = symptoms
        .failed
        .iter()
        .filter(|failed| !failed.is_propagated);
    let roots: Vec<_> = roots.take(MAX_PER_KIND).collect();
    let has_outcome = |outcome| roots.iter().any(|failed| failed.outcome == outcome);
    let is_about_time = has_outcome(Some(Outcome::Timeout)) || check.time_limit(run).is_some();
    // The wait for a request that is never answered would count against its caller.
    let is_slow =
        !has_outcome(None) && (is_about_time || roots.is_empty() || !symptoms.saturated.is_empty());
    let saturated = symptoms.saturated.iter().take(MAX_PER_KIND);
    let mut causes = deployment_causes(system, run);
    causes.extend(
        symptoms
            .pools
            .iter()
            .map(|pool| format!("{} is saturated", pool.resource.name(system))),
    );
    causes.extend(saturated.map(|node| {
        let assumed = Resource::Threads(*node).assumed(system);
        saturation(run, *node)
            + &assumed
                .map(|path| format!(" (`{path}` is assumed)"))
                .unwrap_or_default()
    }));
    causes.extend(
        roots
            .iter()
            .map(|failed| describe_attempts(system, run, failed)),
    );
    let backlog = run.metric("backlog").and_then(|metric| metric.value);
    let is_about_events = ["event_", "chain_", "backlog", "drained"]
        .iter()
        .any(|prefix| check.id().starts_with(prefix));
    causes.extend(backlog.filter(|_| is_about_events).map(|events| {
        format!(
            "consumer lag: up to {} events wait to be consumed",
            Unit::Count.print(events)
        )
    }));
    // A node's totals include the time of its calls on the network, so they name it only if the traces show its work.
    let delay = profile
        .filter(|_| is_slow && !is_about_events)
        .and_then(Profile::main_delay);
    if let Some((_, says)) = delay.filter(|(delay, _)| *delay != Delay::Work) {
        causes.push(says);
        return causes;
    }
    causes.extend(symptoms.slowest.filter(|_| is_slow).map(|(node, time)| {
        let (name, time) = (&system.node(node).name, Unit::Seconds.print(time));
        if system.traits(node).sends {
            format!("requests from {name} spend a mean of {time} on the network and waiting between attempts")
        } else {
            format!("{name} is the slowest node, with a mean of {time} per request, excluding time in queues and in other nodes")
        }
    }));
    causes
}

/// Deployment mistakes that the run has exposed.
fn deployment_causes(system: &System<'_>, run: &Run) -> Vec<String> {
    let mut advice = apply_rules(system);
    advice.retain(|advice| match advice.rule {
        "deep-readiness" => {
            run.value("availability") < 1.0
                && system
                    .hit_by_faults()
                    .any(|node| advice.exposing_fault["target"] == system.node(node).name)
        }
        "connection-limit" => run.value("connections_refused") > 0.0,
        _ => false,
    });
    advice.into_iter().map(|advice| advice.problem).collect()
}

fn saturation(run: &Summary, node: u16) -> String {
    let load = &run.nodes[node as usize];
    let busy = load.utilisation.unwrap_or(0.0);
    format!(
        "{} is saturated{}: its utilisation is {}, up to {} requests queue, and the mean wait is {}",
        load.node,
        if busy < 0.9 { " at times" } else { "" },
        Unit::Share.print(busy),
        Unit::Count.print(f64::from(load.queue_max)),
        Unit::Seconds.print(queueing_time(load)),
    )
}

fn describe_attempts(system: &System<'_>, run: &Summary, failed: &FailedAttempts) -> String {
    let call = system.call(failed.route);
    let total = run.routes[failed.route as usize].attempts;
    let [count, total] = [failed.count, total].map(|count| Unit::Count.print(count as f64));
    let lacks = |field: &str, policy: &str| {
        if system.document.is_assumed(&call.path(field)) {
            format!(", and the model assumes no {policy}")
        } else {
            format!(", and the call has no {policy}")
        }
    };
    let ending = match (failed.outcome, call.longest_attempt()) {
        (None, _) => format!("got no response{}", lacks("timeout", "timeout")),
        (Some(Outcome::Timeout), Some(limit)) => {
            format!("timed out after {}", readable(limit))
        }
        (Some(outcome), _) => format!("ended as \"{}\"", outcome.word()),
    };
    let is_retryable = failed
        .outcome
        .is_some_and(|outcome| call.settings.retried.contain(outcome));
    let retries = if is_retryable && call.settings.retry.attempts == 1 {
        lacks("retry.attempts", "retries")
    } else {
        String::new()
    };
    format!(
        "{count} of {total} attempts on {} {ending}{retries}",
        call.name
    )
}
