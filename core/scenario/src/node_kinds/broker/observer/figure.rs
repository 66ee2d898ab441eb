//! Indexes the subscriptions of a broker for the log figure.

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::{DeliveryOrder, EventChange, GroupChange};

use super::histories::{DeliveryHistories, DeliveryHistory, DeliveryOutcome};
use crate::node_kinds::broker::plan::{Settings, SubscriptionPlan};
use crate::node_kinds::log_history::{
    Assignment, Counter, LogHistory, PartitionHistory, Series, SubscriptionHistory,
};

/// The delivery histories and observations of one subscription.
#[derive(Clone, Default)]
struct SubscriptionRecords<'a> {
    histories: Vec<&'a DeliveryHistory>,
    /// The event number and time of every delivery.
    deliveries: Vec<(u32, Instant)>,
    group_changes: Vec<(Instant, GroupChange)>,
}

/// Adds the subscriptions of `node`, if it is a broker.
pub fn index_log(facts: &EvaluationContext<'_>, node: usize, log: &mut LogHistory) {
    let Some(settings) = facts.plan.settings[0].nodes[node].machine_as::<Settings>() else {
        return;
    };
    let plans = &settings.subscriptions;
    let histories = facts.get::<DeliveryHistories>();
    let subscription_index = |topic, route| {
        let mut subscriptions = plans.iter();
        subscriptions.position(|plan| (plan.topic, plan.route) == (topic, route))
    };
    let mut records = vec![SubscriptionRecords::default(); plans.len()];
    for history in &histories.0 {
        if let Some(index) = subscription_index(history.event.topic(), history.route) {
            records[index].histories.push(history);
        }
    }
    let broker = &facts.plan.shape.topology.nodes[node];
    for &Observation { at, process, what, .. } in facts.observations_of(broker) {
        match what {
            Observed::Event { event, change: EventChange::Delivered { to } } => {
                if let Some(index) = subscription_index(event.topic(), to) {
                    records[index].deliveries.push((event.number(), at));
                }
            }
            Observed::Event { change: EventChange::Led, .. } => {
                log.leader.set(at, process - broker.first);
            }
            Observed::Group { topic, route, change } => {
                if let Some(index) = subscription_index(topic, route) {
                    records[index].group_changes.push((at, change));
                }
            }
            _ => {}
        }
    }
    for (plan, records) in plans.iter().zip(records) {
        log.add(subscription_history(facts, plan, records));
    }
}

/// The changes to the series of a partition.
#[derive(Clone, Default)]
struct PartitionDeltas {
    lag: Vec<(Instant, i64)>,
    in_flight: Vec<(Instant, i64)>,
    redelivered: Vec<(Instant, i64)>,
    consumed: Vec<(Instant, i64)>,
    /// True after an event that never finishes, because the committed offset cannot advance past that event.
    is_stuck: bool,
}

impl PartitionDeltas {
    /// Appends an event with its deliveries to a partition.
    fn append(
        &mut self,
        partition: &mut PartitionHistory,
        event: &DeliveryHistory,
        deliveries: &[(u32, Instant)],
    ) {
        let offset = partition.published.len() as u32;
        let end = event.final_change.map(|(_, at)| at);
        partition.published.push(event.published_at);
        partition.deliveries.extend(deliveries.iter().map(|(_, at)| (offset, *at)));
        let delivery_time = |index: usize| deliveries.get(index).map(|(_, at)| *at);
        for (changes, from) in [
            (&mut self.lag, Some(event.published_at)),
            (&mut self.in_flight, delivery_time(0)),
            (&mut self.redelivered, delivery_time(1)),
        ] {
            if let Some(from) = from {
                changes.push((from, 1));
                changes.extend(end.map(|end| (end.max(from), -1)));
            }
        }
        if let Some((EventChange::Acknowledged { .. }, at)) = event.final_change {
            self.consumed.push((at, 1));
        }
        match end {
            Some(end) if !self.is_stuck => partition.offset.set(end, offset + 1),
            _ => self.is_stuck = true,
        }
    }
}

fn subscription_history(
    facts: &EvaluationContext<'_>,
    plan: &SubscriptionPlan,
    mut records: SubscriptionRecords<'_>,
) -> SubscriptionHistory {
    let is_ordered = plan.settings.order == DeliveryOrder::ByKey;
    let partition_count = if is_ordered { plan.settings.parallel } else { 1 } as usize;
    let mut partitions = vec![PartitionHistory::default(); partition_count];
    let mut changes = vec![PartitionDeltas::default(); partition_count];
    let [mut losses, mut dead_letters, mut redeliveries, mut rebalances] =
        [const { Vec::new() }; 4];
    sort::ascending(&mut records.deliveries);
    for event in records.histories {
        let deliveries = &records.deliveries;
        let number = event.event.number();
        let [from, to] = [number, number + 1]
            .map(|bound| deliveries.partition_point(|&(event_number, _)| event_number < bound));
        let index = event.key as usize % partition_count;
        changes[index].append(&mut partitions[index], event, &deliveries[from..to]);
        redeliveries.extend(deliveries[from..to].iter().skip(1).map(|(_, at)| (*at, 1)));
        match (event.outcome(), event.final_change) {
            (DeliveryOutcome::Lost(at), _) => losses.push((at, 1)),
            (_, Some((EventChange::Dead { .. }, at))) => dead_letters.push((at, 1)),
            _ => {}
        }
    }
    for (partition, changes) in partitions.iter_mut().zip(changes) {
        partition.lag = Series::sum(changes.lag);
        partition.in_flight = Series::sum(changes.in_flight);
        partition.redelivered = Series::sum(changes.redelivered);
        partition.consumed = Series::sum(changes.consumed);
    }
    for (at, change) in records.group_changes {
        match change {
            GroupChange::Rebalances => rebalances.push((at, 1)),
            GroupChange::Owned { partition, by } => {
                partitions[partition as usize].owner.set(at, u32::from(by) + 1);
            }
            GroupChange::GivenUp { partition } | GroupChange::Orphaned { partition } => {
                partitions[partition as usize].owner.set(at, 0);
            }
        }
    }
    let counters = [
        ("lost event", Tone::Bad, losses),
        ("dead letter", Tone::Bad, dead_letters),
        ("redelivery", Tone::Busy, redeliveries),
        ("rebalance", Tone::Plain, rebalances),
    ];
    let shape = &facts.plan.shape;
    let subscriber = &shape.topology.nodes[shape.routes[plan.route as usize].to as usize];
    SubscriptionHistory {
        topic: shape.topic_name(plan.topic).to_owned(),
        subscriber: subscriber.label.clone(),
        processes: subscriber.first..subscriber.first + subscriber.replicas,
        route: Some(plan.route),
        assignment: plan.group.map_or(Assignment::Any, |_| Assignment::Group),
        is_ordered,
        partitions,
        counters: counters.map(Counter::new).into(),
        ..SubscriptionHistory::default()
    }
}
