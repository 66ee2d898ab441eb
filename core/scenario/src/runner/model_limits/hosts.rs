//! The limits of the model of a host: its clocks, its disk and its steady speed.

use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::plan::{Plan, PlannedFault, Slo};
use netsplit_engine::recording::Recording;
use netsplit_engine::write_values::has_idempotency_keys;

use crate::{evaluation, node_kinds, stores};

/// True if a fault with a selected effect hits a process of the node during the run.
fn is_hit_by_fault(
    plan: &Plan,
    recording: &Recording,
    node: usize,
    is_selected: &dyn Fn(&PlannedFault) -> bool,
) -> bool {
    let processes = plan.shape.topology.nodes[node].processes();
    let mut faults = (0..)
        .zip(&plan.faults)
        .filter(|(_, fault)| is_selected(fault) && fault.from < recording.end);
    faults.any(|(index, fault)| {
        let fault_targets =
            recording.resolved_targets.iter().filter(|target| target.fault == index);
        let mut target_processes =
            fault_targets.flat_map(|target| &target.processes).chain(&fault.processes);
        target_processes.any(|process| processes.contains(process))
    })
}

/// True if a fault steps the wall clock of a node that never reads it.
pub(super) fn ignores_clock_offset(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let traits = &plan.shape.traits[node];
    let settings = &plan.settings[0].nodes[node];
    let is_step = |fault: &PlannedFault| matches!(fault.effect, Some(Effect::Clock { offset, .. }) if offset != 0);
    is_hit_by_fault(plan, recording, node, &is_step)
        && !(traits.is_cache
            || traits.keeps_writes && has_idempotency_keys(plan, node)
            || stores::assigns_timestamps(settings)
            || node_kinds::has_retention(settings))
}

/// True if a `slow` fault hits a replicated node but none hits its disk, outside a lab.
pub(super) fn has_fast_disk_in_slowdown(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let is_slowdown =
        |fault: &PlannedFault| matches!(fault.effect, Some(Effect::Slow(factor)) if factor > 1.0);
    plan.shape.peer_routes[node].is_some()
        && plan.settings[0].nodes[node].fsync.is_some()
        && !plan.source.is_lab
        && is_hit_by_fault(plan, recording, node, &is_slowdown)
        && !is_hit_by_fault(plan, recording, node, &|fault| is_slowdown(fault) && fault.hits_disk)
}

/// An SLO that allows a higher ratio of stale reads already tolerates replicas that fall behind at times.
const MAX_STRICT_STALE_RATIO: f64 = 0.01;

/// True if an SLO wants fresh reads, and gets them from a store that does not guarantee them, outside a lab.
pub(super) fn has_replicas_in_lockstep(plan: &Plan, recording: &Recording, node: usize) -> bool {
    (stores::has_weak_reads_without_lag(&plan.settings[0].nodes[node])
        || stores::reads_at_followers(plan, node))
        && meets_freshness_slo(plan, recording)
}

/// True if an SLO wants fresh reads, and gets them in a run with faults from a leader that does not confirm its leadership.
pub(super) fn has_untested_local_reads(plan: &Plan, recording: &Recording, node: usize) -> bool {
    stores::reads_at_unconfirmed_leader(plan, node)
        && injected_faults(plan).next().is_some()
        && meets_freshness_slo(plan, recording)
}

/// True if an SLO wants fresh reads and no read is stale, outside a lab.
fn meets_freshness_slo(plan: &Plan, recording: &Recording) -> bool {
    let stale_reads = || {
        evaluation::measure(&EvaluationContext::new(plan, recording), Some(&["stale_reads"]))
            .first()?
            .value
    };
    let is_strict = |goal: &Slo| matches!(goal, Slo::Metric { id, bound, .. } if id == "stale_reads" && *bound <= MAX_STRICT_STALE_RATIO);
    (plan.wants("linearizable") || plan.goals.iter().any(|(_, goal)| is_strict(goal)))
        && !plan.source.is_lab
        && stale_reads() == Some(0.0)
}
