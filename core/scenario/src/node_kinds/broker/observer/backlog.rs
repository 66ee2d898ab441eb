//! Looks up the events that are pending at the end of a run in the storage of their brokers.

use netsplit_base::collections::SortedMap;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, EvaluationContext, IN_TRANSIT};
use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_machines::replication::in_sync::Acks;

use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome};
use crate::node_kinds::broker::plan::Settings;

/// The state of a pending event.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PendingState {
    /// The event is stored durably, or its delivery is in progress.
    Safe,
    /// The event exists only in memory, or its survival depends on the next leader election.
    AtRisk,
    /// No process can deliver the event any more.
    Lost,
}

#[derive(Clone, Copy)]
struct BrokerStorage {
    /// The leader of the highest term, or the only process.
    leader: u32,
    /// True if the broker acknowledges an event only after an fsync.
    is_durable: bool,
}

/// The storage of each broker, by its first process.
struct StorageByBroker(SortedMap<u32, BrokerStorage>);

impl Derived for StorageByBroker {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let storage = |(node, settings): (&NodeShape, &Settings)| {
            let (leader, is_durable) = match settings.replication {
                None => (node.first, settings.durable),
                Some(log) => (last_leader(facts, node), log.acknowledge != Acks::None),
            };
            (node.first, BrokerStorage { leader, is_durable })
        };
        Self(facts.plan.nodes_with().map(storage).collect())
    }
}

fn last_leader(facts: &EvaluationContext<'_>, broker: &NodeShape) -> u32 {
    let leaders = facts.observations_of(broker).filter_map(|observation| match observation.what {
        Observed::Became { role: ReplicaRole::Leader, term } => Some((term, observation.process)),
        _ => None,
    });
    leaders.max().map_or(broker.first, |(_, process)| process)
}

/// Classifies an event that its subscriber has not processed, and that its broker has not reported as discarded.
pub(super) fn classify(facts: &EvaluationContext<'_>, history: &DeliveryHistory) -> PendingState {
    let shape = &facts.plan.shape;
    let unfinished = &facts.recording.unfinished;
    let route = &shape.routes[history.route as usize];
    let broker = &shape.topology.nodes[route.from as usize];
    let BrokerStorage { leader, is_durable } = facts.get::<StorageByBroker>().0[&broker.first];
    let has_work =
        |node| history.first_delivered_at.is_some() && unfinished.has_at(history.request, node);
    let is_recent = |at| facts.recording.end - at < IN_TRANSIT;
    let is_in_transit = history.first_delivered_at.is_some_and(is_recent);
    if has_work(route.to) || has_work(route.from) && is_in_transit {
        return PendingState::Safe;
    }
    let stores_event =
        |process| unfinished.stores_event(process, history.route, history.event.number());
    // If the leader is down, any running replica may succeed it.
    let replicas = broker.first..broker.first + broker.members();
    let mut successors = replicas
        .filter(|process| unfinished.is_unready(leader) && !unfinished.is_unready(*process));
    if successors.any(|process| stores_event(process) != stores_event(leader)) {
        PendingState::AtRisk
    } else if stores_event(leader) && (is_durable || is_recent(history.published_at)) {
        PendingState::Safe
    } else if stores_event(leader) || has_work(route.from) || is_in_transit {
        PendingState::AtRisk
    } else {
        PendingState::Lost
    }
}

/// Describes the events that [`at_risk_count`] counts.
pub(super) const AT_RISK_DESCRIPTION: &str = "events that may not be durable";

/// The number of pending deliveries that are not safe, and so keep an objective from passing.
pub(super) fn at_risk_count(facts: &EvaluationContext<'_>) -> usize {
    let histories = facts.get::<DeliveryHistories>();
    let pending =
        histories.0.iter().filter(|history| history.outcome() == DeliveryOutcome::Pending);
    pending.filter(|history| classify(facts, history) != PendingState::Safe).count()
}
