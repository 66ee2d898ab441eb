//! Identifies a cause across runs, so that a callout can be matched with the statement beside it.

use netsplit_engine::plan::{Plan, Shape};
use netsplit_scenario::cause::{Cause, Delay, Mechanism};
use serde::{Deserialize, Serialize};

use crate::figures::drawing::{Drawing, Label};

/// A cause as a reader sees it: mechanisms with the same words, and the replicas of a node, have the same key.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CauseKey(String);

impl Drawing {
    /// Replaces the callout, and with it the cause that it states.
    pub(in crate::figures) fn set_callout(
        &mut self,
        callout: Label,
        cause: Option<Cause>,
        plan: &Plan,
    ) {
        self.callout = callout;
        self.callout_cause = cause.map(|cause| CauseKey::of(cause, &plan.shape));
    }
}

impl CauseKey {
    /// The key of a cause in a design with this shape.
    pub fn of(Cause { mechanism, place }: Cause, shape: &Shape) -> Self {
        let mechanism = match mechanism {
            Mechanism::Down | Mechanism::Crashed => Mechanism::Spent(Delay::Downtime),
            Mechanism::Minority | Mechanism::IsolatedReplica => Mechanism::Spent(Delay::Partition),
            _ if mechanism.lacks_replicas() => Mechanism::ReplicaDown,
            _ if mechanism.is_queueing() => Mechanism::Shed,
            _ => mechanism,
        };
        // A callout gives no place for a fault of the network.
        let node = match mechanism.delay() {
            Some(Delay::Partition | Delay::Retransmission) => "",
            _ => &shape.topology.nodes[usize::from(place.node(shape))].name,
        };
        Self(format!("{} {node}", mechanism.name()))
    }
}
