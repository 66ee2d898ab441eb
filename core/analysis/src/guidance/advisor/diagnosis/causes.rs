//! Describes the causes of a failed check. A fault counts as a cause only if removing it improves the run.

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
use crate::experiment::{self, drop_dangling_items};
use crate::guidance::advisor::apply_rules;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::system::{System, format_duration};
use crate::guidance::simulator::{Run, Sample, Simulator};
use crate::views::why::change::{Profile, Profiler};

/// The maximum number of causes of one kind.
const MAX_CAUSES_PER_KIND: usize = 3;

/// The maximum number of faults to test by removing each in turn.
const MAX_FAULTS: usize = 8;

/// Returns the reasons why a check does not pass on `seed`.
pub(super) fn failure_causes(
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
    let profile =
        experiment::run(system.document, seed).ok().filter(|run| run.recording.truncated.is_none());
    let profile =
        profile.map(|run| Profiler::new(&run.plan, &run.recording, run.summary, seed).finish());
    let profile = profile.as_ref();
    let check_causes = if check.is_about_data() {
        data_causes(system, check, run)
    } else if check.id().starts_with("cost") {
        Vec::from_iter(describe_costliest_node(system))
    } else {
        load_causes(system, check, run, profile)
    };
    causes.extend(check_causes);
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
    let active_faults = run.faults.iter().filter(|fault| fault.is_ever_active());
    let mut fault_indices: Vec<_> = active_faults.map(|fault| fault.origin as usize).collect();
    fault_indices.sort_unstable();
    fault_indices.dedup();
    if fault_indices.is_empty() {
        return Vec::new();
    }
    let effect_of_removing = |removed: &[usize]| {
        let document = without_faults(system.document, removed)?;
        let sample = simulator.run_on_seed(&[document], seed).pop()??;
        let rerun = sample.runs.first().filter(|other| other.truncated.is_none())?;
        match (check.outcome(run)?, check.outcome(rerun)) {
            (_, Some(Holds::Yes)) => Some("the check passes"),
            (Holds::No, Some(Holds::Undecided) | None) => Some("the check does not fail"),
            _ => (check.gap_to_passing(rerun) < 0.5 * check.gap_to_passing(run))
                .then_some("the result is much closer to passing"),
        }
    };
    let Some(combined_effect) = effect_of_removing(&fault_indices) else {
        return Vec::new();
    };
    let single_causes = fault_indices.iter().take(MAX_FAULTS).filter_map(|origin| {
        let result = effect_of_removing(&[*origin])?;
        Some(format!("{}; without this fault, {result}", describe_fault(system, run, *origin)))
    });
    let single_causes: Vec<_> = single_causes.take(MAX_CAUSES_PER_KIND).collect();
    if !single_causes.is_empty() {
        return single_causes;
    }
    let listed_faults = fault_indices.iter().take(MAX_CAUSES_PER_KIND);
    let descriptions: Vec<_> =
        listed_faults.map(|origin| describe_fault(system, run, *origin)).collect();
    vec![format!(
        "{}; with all {} faults removed, {combined_effect}",
        descriptions.join(", "),
        fault_indices.len()
    )]
}

fn without_faults(document: &Document, removed_indices: &[usize]) -> Option<Document> {
    let faults = document.get("faults")?.as_array()?.iter().enumerate();
    let kept_faults = faults.filter(|(index, _)| !removed_indices.contains(index));
    let kept_faults: Value = kept_faults.map(|(_, fault)| fault.clone()).collect();
    let mut document = document.clone();
    document.set("faults", kept_faults).ok()?;
    drop_dangling_items(&mut document);
    Some(document)
}

/// Describes a fault by its path in the scenario and its first occurrence in the run.
fn describe_fault(system: &System<'_>, run: &Summary, origin: usize) -> String {
    let path = system.scenario.faults[origin].path(origin);
    let spans = run.faults.iter();
    let mut spans = spans.filter(|span| span.origin as usize == origin && span.is_ever_active());
    let first_occurrence = spans.next().map(|span| {
        let [from, to] = [span.from, span.to].map(|time| Unit::Seconds.print(time));
        format!("{}, from {from} to {to}", span.label)
    });
    let suffix = match spans.count() {
        0 => String::new(),
        repeats => format!(", and {repeats} more"),
    };
    format!("the fault {} ({}{suffix})", path.as_str(), first_occurrence.unwrap_or_default())
}

/// Lists the causes of a data anomaly: guarantees that nodes lack, retried writes, and the verdict's evidence.
fn data_causes(system: &System<'_>, check: &Check, run: &Summary) -> Vec<String> {
    let id = check.id();
    let id_contains = |words: &[&str]| words.iter().any(|word| id.contains(word));
    let is_about_loss = id_contains(&["lost", "kept"]);
    let is_about_reads =
        id_contains(&["linearizable", "sequential", "read", "stale", "causal", "monotonic"]);
    let is_about_isolation = id_contains(&["serializable", "anomalies", "rules-hold", "adds-up"]);
    let mut causes = Vec::new();
    for (index, node, kind) in system.nodes() {
        let weaknesses = kind.weaknesses().into_iter().filter(|weakness| match weakness.promise {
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
        let retries_unsafely =
            retry.attempts > 1 && !retry.rules.idempotent_only && !call.settings.knows_repetitions;
        let timeouts = route.outcomes.get(Outcome::Timeout as usize).copied().unwrap_or(0);
        if retries_unsafely && timeouts > 0 && system.has_side_effects(&call) {
            causes.push(format!(
                "{} retries writes that are not idempotent, and {} of its attempts timed out",
                call.name,
                Unit::Count.print(timeouts as f64)
            ));
        }
    }
    causes.truncate(MAX_CAUSES_PER_KIND);
    let verdict = run.verdict(id);
    let evidence = verdict.and_then(|verdict| {
        verdict.evidence.as_ref().filter(|evidence| !verdict.says.contains(&evidence.says))
    });
    causes.extend(evidence.map(|evidence| {
        let at = Unit::Seconds.print(evidence.at);
        format!("at {at}: {}", evidence.says.trim_end_matches('.'))
    }));
    causes
}

fn describe_costliest_node(system: &System<'_>) -> Option<String> {
    let nodes = system.nodes();
    let prices = nodes.map(|(_, node, _)| (&node.name, monthly_cost(&system.scenario, &node.name)));
    let (name, price) = prices.max_by(|(_, left), (_, right)| left.total_cmp(right))?;
    let prices = Assumptions::of(&system.plan).prices.as_ref();
    let price_note = prices.map_or("", |_| " (placeholder prices)");
    Some(format!(
        "{name} is the most expensive node, at {} a month{price_note}",
        Unit::Dollars.print(price)
    ))
}

/// Lists the causes related to load: failed attempts, saturated nodes and, for latency problems, the slowest node.
fn load_causes(
    system: &System<'_>,
    check: &Check,
    run: &Run,
    profile: Option<&Profile>,
) -> Vec<String> {
    let symptoms = Symptoms::of(system, run);
    let root_failures = symptoms.failed_attempts.iter().filter(|failed| !failed.is_propagated);
    let root_failures: Vec<_> = root_failures.take(MAX_CAUSES_PER_KIND).collect();
    let has_outcome = |outcome| root_failures.iter().any(|failed| failed.outcome == outcome);
    let is_about_time = has_outcome(Some(Outcome::Timeout)) || check.time_limit(run).is_some();
    // Do not blame latency if some requests got no response, because their wait would be attributed to the caller.
    let is_slow = !has_outcome(None)
        && (is_about_time || root_failures.is_empty() || !symptoms.saturated_nodes.is_empty());
    let saturated = symptoms.saturated_nodes.iter().take(MAX_CAUSES_PER_KIND);
    let mut causes = deployment_causes(system, run);
    causes.extend(
        symptoms
            .saturated_pools
            .iter()
            .map(|pool| format!("{} is saturated", pool.resource.description(system))),
    );
    causes.extend(saturated.map(|node| {
        let assumed_path = Resource::Threads(*node).assumed_value_path(system);
        describe_saturation(run, *node)
            + &assumed_path.map(|path| format!(" (`{path}` is assumed)")).unwrap_or_default()
    }));
    causes.extend(root_failures.iter().map(|failed| describe_attempts(system, run, failed)));
    let backlog = run.metric("backlog").and_then(|metric| metric.value);
    let is_about_events = ["event_", "chain_", "backlog", "drained"]
        .iter()
        .any(|prefix| check.id().starts_with(prefix));
    causes.extend(backlog.filter(|_| is_about_events).map(|events| {
        format!("consumer lag: up to {} events wait to be consumed", Unit::Count.print(events))
    }));
    // A node's total time includes the network time of its calls, so blame the node only if the traces show that processing is the main delay.
    let delay = profile.filter(|_| is_slow && !is_about_events).and_then(Profile::main_delay);
    if let Some((_, description)) = delay.filter(|(delay, _)| *delay != Delay::Work) {
        causes.push(description);
        return causes;
    }
    causes.extend(symptoms.slowest_node.filter(|_| is_slow).map(|(node, time)| {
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
            run.metric_or_zero("availability") < 1.0
                && system
                    .faulted_nodes()
                    .any(|node| advice.exposing_fault["target"] == system.node(node).name)
        }
        "connection-limit" => run.metric_or_zero("connections_refused") > 0.0,
        _ => false,
    });
    advice.into_iter().map(|advice| advice.problem).collect()
}

fn describe_saturation(run: &Summary, node: u16) -> String {
    let node_summary = &run.nodes[node as usize];
    let utilisation = node_summary.utilisation.unwrap_or(0.0);
    format!(
        "{} is saturated{}: its utilisation is {}, up to {} requests queue, and the mean wait is {}",
        node_summary.node,
        if utilisation < 0.9 { " at times" } else { "" },
        Unit::Share.print(utilisation),
        Unit::Count.print(f64::from(node_summary.queue_max)),
        Unit::Seconds.print(queueing_time(node_summary)),
    )
}

fn describe_attempts(system: &System<'_>, run: &Summary, failed: &FailedAttempts) -> String {
    let call = system.call(failed.route);
    let total_attempts = run.routes[failed.route as usize].attempts;
    let [count, total] =
        [failed.count, total_attempts].map(|count| Unit::Count.print(count as f64));
    let missing_policy_note = |field: &str, policy: &str| {
        if system.document.is_assumed(&call.policy_path(field)) {
            format!(", and the model assumes no {policy}")
        } else {
            format!(", and the call has no {policy}")
        }
    };
    let outcome_text = match (failed.outcome, call.max_attempt_duration()) {
        (None, _) => format!("got no response{}", missing_policy_note("timeout", "timeout")),
        (Some(Outcome::Timeout), Some(limit)) => {
            format!("timed out after {}", format_duration(limit))
        }
        (Some(outcome), _) => format!("ended as \"{}\"", outcome.word()),
    };
    let is_retryable = failed.outcome.is_some_and(|outcome| call.settings.retried.contain(outcome));
    let retry_note = if is_retryable && call.settings.retry.attempts == 1 {
        missing_policy_note("retry.attempts", "retries")
    } else {
        String::new()
    };
    format!("{count} of {total} attempts on {} {outcome_text}{retry_note}", call.name)
}
