//! The acknowledged writes that stores and databases have lost, in any replication mode.

use netsplit_base::internal::SortedMap;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, Facts, Loss};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::{Observed, Outcome, TransactionChange, written_by};

/// The losses of all stores, in no particular order.
pub(crate) struct StoreLosses(pub(crate) Vec<Loss>);

impl Derived for StoreLosses {
    fn of(facts: &Facts<'_>) -> Self {
        let detectors = super::OBSERVERS.iter().flat_map(|observer| observer.losses);
        let replication_losses = detectors.flat_map(|detector| (detector.find)(facts));
        Self(replication_losses.chain(unsynced_losses(facts)).collect())
    }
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
fn unsynced_losses(facts: &Facts<'_>) -> Vec<Loss> {
    unreplicated_stores(facts.plan)
        .flat_map(|(index, node)| node_unsynced_losses(facts, index, node))
        .collect()
}

fn node_unsynced_losses(facts: &Facts<'_>, index: usize, node: &NodeShape) -> Vec<Loss> {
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
    for call in facts.calls_of(index).into_iter().filter(|call| call.kind.mutates()) {
        *is_acknowledged.entry((call.value, call.key)).or_default() |=
            call.outcome == Some(Outcome::Success);
    }
    losses.retain(|loss| is_acknowledged.get(&(loss.value, loss.key)) != Some(&false));
    losses
}
