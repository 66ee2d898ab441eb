//! Detects runs whose results depend on a quorum variant that the scenario does not enable.

use netsplit_base::collections::SortedSet;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::{Capacity, Plan, PlannedFault};
use netsplit_engine::recording::{Recording, StoreCall};
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_machines::replication::quorum::QuorumSettings;

/// Above this utilisation, queueing dominates the latency.
const BUSY_UTILISATION: f64 = 0.8;

/// The settings of a quorum store. Returns `None` in a lab, because labs deliberately use the protocol as published.
fn quorum_store(plan: &Plan, node: usize) -> Option<&QuorumSettings> {
    plan.quorum_store(node).filter(|_| !plan.source.is_lab)
}

fn calls_to_store(recording: &Recording, node: usize) -> impl Iterator<Item = &StoreCall> {
    let calls = recording.store_calls.iter();
    calls.filter(move |call| usize::from(call.store) == node)
}

/// The faults that stop, delay or fail a store's replicas, or the messages between its processes.
fn disruptive_faults<'a>(
    plan: &'a Plan,
    recording: &Recording,
    node: usize,
) -> impl Iterator<Item = &'a PlannedFault> {
    let topology = &plan.shape.topology;
    let shape = &topology.nodes[node];
    let end = recording.end;
    let is_replica = |process: &u32| shape.member_processes().contains(process);
    let is_internal_link = |link: &u32| {
        let link = &topology.links[*link as usize];
        shape.processes().contains(&link.from) && shape.processes().contains(&link.to)
    };
    plan.faults.iter().filter(move |fault| {
        fault.from < end
            && fault.does_something()
            && match fault.effect {
                Some(Effect::Clock { .. }) => false,
                // Errors of the whole store fail the caller's request before any replica is asked.
                Some(Effect::Errors(_)) => {
                    !shape.member_processes().all(|replica| fault.processes.contains(&replica))
                }
                _ => true,
            }
            && (fault.processes.iter().any(is_replica) || fault.links.iter().any(is_internal_link))
    })
}

/// True if the replicas are near their capacity. The threads of coordinators and spares do not count.
fn is_busy(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let replicas = plan.shape.topology.nodes[node].members() as usize;
    let range = (plan.window.0.max(recording.measured_from), plan.window.1.min(recording.end));
    let capacity_and_window = Capacity::of(plan, node).zip(recording.windows.get(node));
    capacity_and_window
        .and_then(|(capacity, window)| {
            capacity.utilisation(window.slot_area as f64, replicas, range)
        })
        .is_some_and(|utilisation| utilisation > BUSY_UTILISATION)
}

/// True if reads that go to more than R replicas hide a fault or use scarce capacity.
pub(crate) fn reads_every_replica(plan: &Plan, recording: &Recording, node: usize) -> bool {
    quorum_store(plan, node).is_some_and(|settings| {
        settings.variants.read_routing.is_none()
            && settings.spares == 0
            && settings.read < settings.replicas
    }) && (is_busy(plan, recording, node)
        || disruptive_faults(plan, recording, node).next().is_some())
        && calls_to_store(recording, node).any(|call| call.kind == Verb::Read)
}

/// True if a store without a hash ring is busy, or suffers a fault that, with a ring, would cost only some keys their quorum.
pub(crate) fn needs_hash_ring(plan: &Plan, recording: &Recording, node: usize) -> bool {
    if quorum_store(plan, node).is_none_or(|store| store.variants.nodes.is_some()) {
        return false;
    }
    let topology = &plan.shape.topology;
    let replicas = topology.nodes[node].member_processes();
    let zones: SortedSet<_> = replicas
        .clone()
        .map(|process| topology.processes[process as usize].zone.as_str())
        .collect();
    let is_uneven = !replicas.len().is_multiple_of(zones.len());
    let disables_zone = |fault: &PlannedFault| {
        let hits_whole_zone = |zone: &&str| {
            topology.nodes[node].processes().all(|process| {
                topology.processes[process as usize].zone != *zone
                    || fault.processes.contains(&process)
            })
        };
        matches!(fault.effect, Some(Effect::Cut)) || zones.iter().any(hits_whole_zone)
    };
    let lost_quorum = || {
        calls_to_store(recording, node)
            .any(|call| matches!(call.outcome, Some(Outcome::Unavailable)))
    };
    is_busy(plan, recording, node)
        || disruptive_faults(plan, recording, node).next().is_some() && lost_quorum()
        || is_uneven && disruptive_faults(plan, recording, node).any(disables_zone)
}

/// True if a replica returns from an outage, and no background task sends it the writes that it missed.
pub(crate) fn returns_without_hints(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let has_no_repair = quorum_store(plan, node).is_some_and(|settings| {
        !settings.variants.coordinator_hints
            && settings.spares == 0
            && settings.anti_entropy.is_none()
    });
    if !has_no_repair {
        return false;
    }
    let writes =
        calls_to_store(recording, node).filter(|call| crate::stores::is_acknowledged_write(call));
    let starts: Vec<_> = writes.map(|call| call.invoked).collect();
    let writes_before = |at| starts.partition_point(|start| *start < at);
    disruptive_faults(plan, recording, node).any(|fault| {
        matches!(fault.effect, Some(Effect::Crash | Effect::HostDown))
            && (fault.to < recording.end || fault.turns.is_some())
            && writes_before(fault.from) < writes_before(fault.to)
    })
}
