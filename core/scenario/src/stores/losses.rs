//! The acknowledged writes that stores and databases have lost, in any replication mode.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, EvaluationContext, Loss};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::vocabulary::{Observed, Outcome, TransactionChange, written_by};

use crate::node_kinds::two_phase::observer::lost_branches;

/// The losses of all stores, in no particular order.
pub(crate) struct StoreLosses(pub(crate) Vec<Loss>);

impl Derived for StoreLosses {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let detectors = super::OBSERVERS.iter().flat_map(|observer| observer.losses);
        let replication_losses = detectors.flat_map(|detector| (detector.find)(facts));
        let mut losses: Vec<_> = replication_losses.chain(unsynced_losses(facts)).collect();
        losses.extend(branch_losses(facts));
        Self(losses)
    }
}

/// The branches of committed transactions that a database has lost before it could acknowledge them. It owes them from the decision.
fn branch_losses(facts: &EvaluationContext<'_>) -> Vec<Loss> {
    let mut lost = lost_branches(facts);
    if lost.is_empty() {
        return Vec::new();
    }
    let calls = accesses(facts.recording).map(|access| access.call);
    let losses =
        calls.filter(|call| call.kind.mutates() && call.outcome.is_none()).filter_map(|call| {
            let (at, process) = lost.remove(&(call.request, call.store))?;
            Some(Loss { at, process, key: call.key, value: call.value })
        });
    losses.collect()
}

/// The stores and databases that have one process, each with its index.
pub(crate) fn unreplicated_stores(plan: &Plan) -> impl Iterator<Item = (usize, &NodeShape)> {
    let nodes = plan.shape.topology.nodes.iter().enumerate();
    nodes.filter(|(index, node)| {
        let traits = &plan.shape.traits[*index];
        traits.keeps_writes && !traits.is_cache && node.processes().len() == 1
    })
}

/// Writes that an unreplicated store or database acknowledged before the fsync, and lost in a crash.
fn unsynced_losses(facts: &EvaluationContext<'_>) -> Vec<Loss> {
    unreplicated_stores(facts.plan)
        .flat_map(|(index, node)| node_unsynced_losses(facts, index, node))
        .collect()
}

fn node_unsynced_losses(
    facts: &EvaluationContext<'_>,
    index: usize,
    node: &NodeShape,
) -> Vec<Loss> {
    let losses = facts.observations_of(node).filter_map(|observation| {
        let (key, value) = match observation.what {
            Observed::Lost { key, value } => (key, value),
            Observed::Transaction { request, change: TransactionChange::Lost { .. } } => {
                (facts.recording.operations.get(request as usize)?.key, written_by(request))
            }
            _ => return None,
        };
        Some(Loss { at: observation.at, process: observation.process, key, value })
    });
    let mut losses: Vec<_> = losses.collect();
    if losses.is_empty() {
        return losses;
    }
    // A write does not count as acknowledged if a crash or timeout kept the response from the caller.
    let mut is_acknowledged = SortedMap::<_, bool>::new();
    let calls = accesses(facts.recording).map(|access| access.call);
    for call in calls.filter(|call| usize::from(call.store) == index && call.kind.mutates()) {
        *is_acknowledged.entry((call.value, call.key)).or_default() |=
            call.outcome == Some(Outcome::Success);
    }
    losses.retain(|loss| is_acknowledged.get(&(loss.value, loss.key)) != Some(&false));
    losses
}

/// The writes that stores have lost, as node and client request.
pub(crate) struct LostWrites(pub(crate) SortedSet<(u16, u32)>);

impl Derived for LostWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let node = |process: u32| facts.plan.shape.processes[process as usize].node;
        let losses = facts.get::<StoreLosses>();
        let lost_writes =
            losses.0.iter().filter_map(|loss| Some((node(loss.process), loss.request()?)));
        Self(lost_writes.collect())
    }
}
