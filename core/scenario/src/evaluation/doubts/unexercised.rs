//! The parts of a scenario that a run did not exercise, so that a pass says nothing about them.

use std::cell::Cell;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::{Field, capitalize, join_names};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::plan::{
    FaultSchedule, Notice, Plan, PlannedFault, ResolvedTarget, Shape, Slo,
};
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::outages::measured_downtime;

use super::idle_nodes::{IdleNodes, target_nodes};
use crate::assumptions::custom_document;
use crate::node_kinds::{exposed_periods, transaction_counts};
use crate::results::Declaration;
use crate::scenario::part_slider::PartSlider;
use crate::scenario::{Document, FaultKind};

/// Random outages with less than this ratio of their expected downtime are reported.
const MIN_DOWNTIME_RATIO: f64 = 0.25;

/// The SLOs that a gap leaves untested.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    All,
    /// Metrics, which cover only the measurement window.
    Metrics,
    /// The guarantees of transactions.
    Correctness,
}

/// What a run did not exercise, each as a message with its scope.
struct Gaps {
    of_design: Vec<(Scope, String)>,
    of_faults: Vec<(Scope, String)>,
}

struct ExcusesFaults(Cell<bool>);

impl Derived for ExcusesFaults {
    fn of(_: &EvaluationContext<'_>) -> Self {
        Self(Cell::new(false))
    }
}

/// Lets SLOs pass although a fault has missed, for a run whose faults an experiment has drawn.
pub fn excuse_missed_faults(facts: &EvaluationContext<'_>) {
    facts.get::<ExcusesFaults>().0.set(true);
}

impl Derived for Gaps {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let (plan, recording) = (facts.plan, facts.recording);
        let for_all = |text| (Scope::All, text);
        let mut of_faults: Vec<_> =
            missed_faults(plan, recording).into_iter().map(|(_, text)| for_all(text)).collect();
        let unmeasured = unmeasured_faults(plan, &recording.resolved_targets);
        of_faults.extend(unmeasured.into_iter().map(|caveat| (Scope::Metrics, caveat.text)));
        let outages = (0..plan.faults.len()).filter_map(|fault| rare_outages(facts, fault));
        of_faults.extend(outages.map(for_all));
        let mut of_design = Vec::new();
        if let Some(document) = custom_document(plan)
            && let Ok(scenario) = document.scenario()
        {
            let idle = IdleNodes::of(facts, &scenario);
            of_design.extend(idle.unconnected.map(for_all));
            of_faults.extend(idle.faulted.or_else(|| idle_chaos(plan, document)).map(for_all));
            if recording.sampled == 0 {
                let crash = idle_coordinator(facts, document);
                of_faults.extend(crash.map(|text| (Scope::Correctness, text)));
                let skipped = skipped_steps(facts).or_else(|| no_writes(facts, document));
                of_design.extend(skipped.map(for_all));
            }
        }
        Self { of_design, of_faults }
    }
}

pub(super) fn doubt(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
    let gaps = facts.get::<Gaps>();
    let of_faults = gaps.of_faults.iter().filter(|_| !facts.get::<ExcusesFaults>().0.get());
    let (_, text) = gaps.of_design.iter().chain(of_faults).find(|(scope, _)| match scope {
        Scope::All => true,
        Scope::Metrics => matches!(goal, Slo::Metric { .. }),
        Scope::Correctness => {
            Declaration::of(goal.id()).is_some_and(Declaration::checks_correctness)
        }
    })?;
    Some(CaveatCode::NotExercised.with(text.clone()))
}

pub(super) fn notices(facts: &EvaluationContext<'_>) -> Vec<Caveat> {
    let gaps = facts.get::<Gaps>();
    let texts = gaps.of_design.iter().chain(&gaps.of_faults);
    texts.map(|(_, text)| CaveatCode::NotExercised.with(text.clone())).collect()
}

/// The paths of the faults that hit nothing. Their gaps replace the plan's notices about them.
pub(crate) fn missed_fault_paths<'a>(plan: &'a Plan, recording: &Recording) -> Vec<&'a str> {
    missed_faults(plan, recording).into_iter().map(|(path, _)| path).collect()
}

/// The path of each fault that hit nothing, with the reason.
fn missed_faults<'a>(plan: &'a Plan, recording: &Recording) -> Vec<(&'a str, String)> {
    let mut notices = crate::evaluation::missed_faults(plan, recording);
    notices.extend(recording.resolved_targets.iter().filter_map(|target| target.notice(plan)));
    let mut first = 0;
    let missed = |parts: &'a [PlannedFault]| {
        let mut indices = first..first + parts.len() as u32;
        first = indices.end;
        let path = parts[0].path.as_str();
        let is_about = |notice: &&Notice| notice.path == path;
        let is_late = parts.iter().all(|fault| fault.from >= Instant::ZERO + plan.duration);
        let is_void = is_late || !indices.any(|index| recording.does_something(plan, index));
        let of_plan = plan.notices.iter().find(is_about).filter(|_| is_void);
        let Notice { problem, advice, .. } = of_plan.or_else(|| notices.iter().find(is_about))?;
        let name = fault_name(plan, &parts[0]);
        Some((path, format!("{name} was not tested: {problem}. {}.", capitalize(advice))))
    };
    plan.faults.chunk_by(|fault, next| fault.origin == next.origin).filter_map(missed).collect()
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

fn rare_outages(facts: &EvaluationContext<'_>, index: usize) -> Option<String> {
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

fn idle_chaos(plan: &Plan, document: &Document) -> Option<String> {
    let scenario = document.scenario().ok()?;
    let (_, fault) = scenario.faults.iter().enumerate().find(|(index, fault)| {
        matches!(fault.kind, FaultKind::Chaos(_))
            && fault.is_enabled()
            && !plan
                .faults
                .iter()
                .any(|drawn| drawn.origin as usize == *index && drawn.does_something())
    })?;
    let name = fault.name().map_or_default(|name| format!(" \u{201c}{name}\u{201d}"));
    Some(format!(
        "The `chaos` entry{name} drew no fault. Raise `duration`, or the number of its faults."
    ))
}

/// Says if every crash of an orchestrator fell between its transactions, so that no recovery was tested.
fn idle_coordinator(facts: &EvaluationContext<'_>, document: &Document) -> Option<String> {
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

/// Says if an orchestrator began no transaction.
fn skipped_steps(facts: &EvaluationContext<'_>) -> Option<String> {
    let (node, ..) = transaction_counts(facts).into_iter().find(|(_, begun, _)| *begun == 0)?;
    Some(format!(
        "No request ran the steps of {}, because only a write starts a transaction. Send it requests with `operation: write`.",
        facts.plan.shape.topology.nodes[usize::from(node)].label
    ))
}

/// Says if a run with faults sent only reads to a replicated store.
fn no_writes(facts: &EvaluationContext<'_>, document: &Document) -> Option<String> {
    let shape = &facts.plan.shape;
    injected_faults(facts.plan).find(|fault| fault.does_something())?;
    let mut stores = (0..shape.traits.len())
        .filter(|node| shape.traits[*node].is_store && shape.peer_routes[*node].is_some());
    let types = document.value()["requests"].as_object()?;
    let declares_operation = types.values().any(|it| !it["does"].is_null());
    stores.find_map(|store| {
        // An author who declares some operations may well mean a read-only store. Then only a fault that can make it fail over is in doubt.
        let faults =
            injected_faults(facts.plan).filter(|it| !matches!(it.effect, Some(Effect::Slow(_))));
        let mut hit = faults.flat_map(|it| target_nodes(facts.plan, it));
        (!declares_operation || hit.any(|node| usize::from(node) == store)).then_some(())?;
        let advice = unset_operations_advice(shape, document, store as u16)?;
        let calls = facts.calls_of(store);
        let name = &shape.topology.nodes[store].label;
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
            "A request type without `operation` is a read ({}). In `requests`, add `operation: write` to each type that writes, and `operation: read` to the others.", join_names(names)
        ))
    })
}
