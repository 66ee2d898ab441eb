//! The limits of the model of a host: its clocks and its disk.

use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::{Plan, PlannedFault};
use netsplit_engine::recording::Recording;
use netsplit_engine::write_values::has_idempotency_keys;

use crate::{node_kinds, stores};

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
