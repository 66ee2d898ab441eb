//! The parts of a scenario that a run did not exercise, so that a pass says nothing about them.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::Field;
use netsplit_base::params::join_names;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::{EvaluationContext, checked_ratio};
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::plan::{FaultSchedule, Plan, PlannedFault, ResolvedTarget, Shape};
use netsplit_engine::simulation::outages::measured_downtime;
use netsplit_engine::vocabulary::Outcome;

use crate::assumptions::custom_document;
use crate::node_kinds::{exposed_periods, transaction_counts};
use crate::scenario::part_slider::PartSlider;
use crate::scenario::{Document, FaultKind};

/// The read ratios at an orchestrator above which a caveat is raised: `.0` if a default causes the reads, `.1` otherwise.
const MIN_READ_RATIOS: (f64, f64) = (0.2, 0.6);

/// Random outages with less than this ratio of their expected downtime are reported.
const MIN_DOWNTIME_RATIO: f64 = 0.25;

/// The findings that depend on the seed.
pub(super) fn run_caveats(facts: &EvaluationContext<'_>) -> Vec<Caveat> {
    if facts.recording.truncated.is_some() {
        return Vec::new();
    }
    let faults = 0..facts.plan.faults.len();
    let mut messages: Vec<_> =
        faults.filter_map(|fault| rare_outages_warning(facts, fault)).collect();
    if let Some(document) = custom_document(facts.plan) {
        if let Ok(scenario) = document.scenario() {
            messages.extend(super::idle_nodes::warnings(facts, &scenario));
        }
        messages.extend(idle_chaos_warning(facts.plan, document));
        if facts.recording.sampled == 0 {
            messages.extend(idle_coordinator_warning(facts, document));
            messages.extend(
                skipped_steps_warning(facts, document)
                    .or_else(|| no_writes_warning(facts, document)),
            );
        }
    }
    messages.into_iter().map(|text| CaveatCode::NotExercised.with(text)).collect()
}

/// The faults that happen only in the warm-up or the cool-down. A fault whose target resolved to nothing has its own notice.
pub(crate) fn unmeasured_faults(plan: &Plan, targets: &[ResolvedTarget]) -> Vec<Caveat> {
    let (from, to) = plan.window;
    let end = Instant::ZERO + plan.duration;
    let is_late =
        |fault: &PlannedFault| (to..end).contains(&fault.from) && fault.replaced != fault.from;
    let is_early = |fault: &PlannedFault| fault.from < from && fault.to <= from;
    let describe = |parts: &[PlannedFault]| {
        let first_fault = parts.iter().find(|fault| fault.does_something())?;
        let is_miss = |target: &ResolvedTarget| {
            plan.faults[target.fault as usize].origin == first_fault.origin
                && !target.hits_something()
        };
        if targets.iter().any(is_miss) {
            return None;
        }
        let (when, edge, advice) = if parts.iter().all(is_late) {
            (
                "starts in the cool-down, after the measurement ends",
                to,
                "earlier or raise `duration`",
            )
        } else if parts.iter().all(is_early) {
            ("ends in the warm-up, before the measurement starts", from, "later or lower `warm_up`")
        } else {
            return None;
        };
        Some(CaveatCode::NotExercised.with(format!(
            "{} {when} at {}, so no measured request starts during it. Start it {advice}.",
            fault_name(plan, first_fault),
            edge - Instant::ZERO
        )))
    };
    let faults = plan.faults.chunk_by(|fault, next| fault.origin == next.origin);
    faults.filter_map(describe).collect()
}

/// A fault as the subject of a warning: by the name that the user gave it, or else by its label.
pub(super) fn fault_name(plan: &Plan, fault: &PlannedFault) -> String {
    let scenario = custom_document(plan).and_then(|document| document.scenario().ok());
    let written =
        scenario.as_ref().and_then(|scenario| scenario.faults.get(fault.origin as usize)?.name());
    let slider =
        scenario.as_ref().and_then(|scenario| PartSlider::at(scenario, fault.origin as usize));
    if let Some(slider) = slider {
        return format!("The slider \u{201c}{}\u{201d}", slider.label(&plan.shape.topology));
    }
    let name = written.map_or_else(|| fault.label.to_string(), str::to_owned);
    format!("The fault \u{201c}{name}\u{201d}")
}

fn rare_outages_warning(facts: &EvaluationContext<'_>, index: usize) -> Option<String> {
    let fault = &facts.plan.faults[index];
    let (from, to) = facts.plan.window;
    let Some(FaultSchedule::Outages(outages)) = fault.turns else {
        return None;
    };
    let exposed_process_seconds =
        fault.to.min(to).since(fault.from.max(from)).as_secs() * fault.processes.len() as f64;
    let downtime = measured_downtime(facts.plan, facts.recording.seed?, index as u32, outages);
    let expected_downtime_ratio = outages.mttr.as_secs() / (outages.mttf + outages.mttr).as_secs();
    (downtime < MIN_DOWNTIME_RATIO * expected_downtime_ratio * exposed_process_seconds).then(|| {
        let outage_phrase = if downtime > 0.0 {
            format!("outages for only {} of", Unit::Share.print(downtime / exposed_process_seconds))
        } else {
            "no outage in".to_owned()
        };
        format!(
            "{} drew {outage_phrase} the measurement, although each target is down for {} of the time in the long run. Raise `duration` to several times `mttf`, or add a `crash`.",
            fault_name(facts.plan, fault), Unit::Share.print(expected_downtime_ratio)
        )
    })
}

fn idle_chaos_warning(plan: &Plan, document: &Document) -> Option<String> {
    let scenario = document.scenario().ok()?;
    let (_, fault) = scenario.faults.iter().enumerate().find(|(index, fault)| {
        matches!(fault.kind, FaultKind::Chaos(_))
            && fault.is_enabled()
            && !plan
                .faults
                .iter()
                .any(|drawn| drawn.origin as usize == *index && drawn.does_something())
    })?;
    let name = fault.name().map(|name| format!(" \u{201c}{name}\u{201d}")).unwrap_or_default();
    Some(format!("The `chaos` entry{name} drew no fault."))
}

/// Warns if every crash of an orchestrator fell between its transactions, so that no recovery was tested.
fn idle_coordinator_warning(facts: &EvaluationContext<'_>, document: &Document) -> Option<String> {
    let scenario = document.scenario().ok()?;
    let mut warning = None;
    for fault in &facts.plan.faults {
        if !matches!(fault.effect, Some(Effect::Crash | Effect::HostDown))
            || fault.turns.is_some()
            || fault.from >= facts.window().1
        {
            continue;
        }
        let mut periods = exposed_periods(facts, fault);
        periods.retain(|(from, _)| *from <= fault.from);
        if periods.iter().any(|(_, to)| *to >= fault.from) {
            return None;
        }
        let is_random =
            matches!(scenario.faults.get(fault.origin as usize)?.kind, FaultKind::Chaos(_));
        if let Some(&(from, to)) = periods.last().filter(|_| warning.is_none() && !is_random) {
            // A third of the way in, participants are at work and the outcome is still open.
            let at = Instant((from + (to - from).scaled(0.3)).0.next_multiple_of(10_000));
            warning = Some(format!(
                "{} stops the orchestrator while no transaction awaits its decision or next step, so this fault does not test that case. A decision already sent still arrives. On this seed, `at: {}` interrupts a transaction.",
                fault_name(facts.plan, fault),
                at - Instant::ZERO
            ));
        }
    }
    warning
}

/// Warns if many calls to an orchestrator were reads, which skip its steps.
fn skipped_steps_warning(facts: &EvaluationContext<'_>, document: &Document) -> Option<String> {
    let shape = &facts.plan.shape;
    transaction_counts(facts).into_iter().find_map(|(node, begun, committed)| {
        let mut calls = 0_u64;
        let mut successes = 0_u64;
        for (route, series) in shape.routes.iter().zip(&facts.recording.routes) {
            if route.to == node && route.from != node {
                calls += series.originals;
                successes += series.outcomes[Outcome::Success as usize];
            }
        }
        // A read succeeds without a commit, and begins no transaction.
        let read_ratio = checked_ratio(
            successes.saturating_sub(committed).min(calls.saturating_sub(begun)),
            calls,
        )?;
        let advice = unset_operations_advice(shape, document, node)
            .or_else(|| unset_mix_advice(shape, document, node));
        (read_ratio > if advice.is_some() { MIN_READ_RATIOS.0 } else { MIN_READ_RATIOS.1 }).then(
            || {
                format!(
                    "At least {} of the calls to {} were reads, which skip its steps. {}",
                    Unit::Share.print(read_ratio),
                    shape.topology.nodes[usize::from(node)].name,
                    advice.as_deref().unwrap_or("Only a write starts a transaction.")
                )
            },
        )
    })
}

/// Warns if a run with faults sent only reads to a replicated store.
fn no_writes_warning(facts: &EvaluationContext<'_>, document: &Document) -> Option<String> {
    let shape = &facts.plan.shape;
    injected_faults(facts.plan).find(|fault| fault.does_something())?;
    let mut stores = (0..shape.traits.len())
        .filter(|node| shape.traits[*node].is_store && shape.peer_routes[*node].is_some());
    stores.find_map(|store| {
        let advice = unset_operations_advice(shape, document, store as u16)?;
        let calls = facts.calls_of(store);
        let name = &shape.topology.nodes[store].name;
        let is_read_only = !calls.is_empty() && calls.iter().all(|call| !call.kind.mutates());
        is_read_only.then(|| format!("No request wrote to {name}. {advice}"))
    })
}

/// The names of the clients whose requests can reach a node.
fn upstream_clients(shape: &Shape, node: u16) -> impl Iterator<Item = &str> {
    let mut callers = vec![node];
    let mut next = 0;
    while let Some(&callee) = callers.get(next) {
        for route in &shape.routes {
            if route.to == callee && !callers.contains(&route.from) {
                callers.push(route.from);
            }
        }
        next += 1;
    }
    callers.retain(|caller| shape.is_client(*caller));
    callers.into_iter().map(|client| shape.topology.nodes[usize::from(client)].name.as_str())
}

fn unset_operations_advice(shape: &Shape, document: &Document, node: u16) -> Option<String> {
    let config = document.value();
    upstream_clients(shape, node).find_map(|client| {
        let request_types = config["workload"][client]["mix"]["requests"].as_array()?;
        let mut names: Vec<_> = request_types.iter().filter_map(|name| name.as_str()).collect();
        names.retain(|name| config["requests"][name]["does"].is_null());
        (!names.is_empty()).then(|| format!(
            "A request type without `operation` is a read ({}). In `requests`, add `operation: write` to each type that writes.", join_names(names)
        ))
    })
}

fn unset_mix_advice(shape: &Shape, document: &Document, node: u16) -> Option<String> {
    let client = upstream_clients(shape, node).find(|client| {
        let workload = &document.value()["workload"][client];
        [&workload["mix"]["reads"], &workload["mix"]["requests"], &workload["journey"]]
            .iter()
            .all(|value| value.is_null())
    })?;
    Some(format!(
        "`mix.reads` is not set, so most requests are reads. Add `mix: {{ reads: 0% }}` to `workload.{client}`."
    ))
}
