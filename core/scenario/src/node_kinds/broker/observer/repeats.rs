//! Finds repeated work that the count of finished handlers does not show.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::footprint::Footprint;
use netsplit_engine::vocabulary::RequestKind;
use netsplit_machines::events::Rule;

use super::guarantees::{event_name, subscriber_label};
use super::histories::{DeliveryHistories, DeliveryHistory};
use super::republished::Republication;
use crate::node_kinds::database::is_database;
use crate::node_kinds::ledger;
use crate::stores::duplicates::counts_by_request;

/// Makes a pass inconclusive if a subscriber got two copies of one publish, or if the handler of a redelivered event repeated a write.
pub(super) fn inconclusive_if_repeated(
    facts: &EvaluationContext<'_>,
    result: CheckResult,
) -> CheckResult {
    if result.holds != CheckOutcome::Yes {
        return result;
    }
    let shape = &facts.plan.shape;
    let duplicates = counts_by_request(facts);
    let mut databases = SortedMap::new();
    let mut handled = SortedSet::new();
    for history in &facts.get::<DeliveryHistories>().0 {
        let route = &shape.routes[usize::from(history.route)];
        let topic = history.event.topic();
        let is_repeated = |node: &u16| duplicates.get(&(*node, history.request)) > Some(&0);
        let written = databases.entry((route.to, topic));
        let written = written.or_insert_with(|| written_databases(facts.plan, route.to, topic));
        let problem = if history.delivery_count > 1 && written.iter().any(is_repeated) {
            "was redelivered, and a write of its request was applied twice. Give the database idempotency keys"
        } else if history.handled_at[0].is_some()
            && history.republication != Republication::Copy
            && is_repeated(&route.from)
            && !handled.insert((history.request, history.route, topic))
        {
            "may be a copy of an earlier event, because its broker stored a retried publish twice"
        } else {
            continue;
        };
        let event = event_name(shape, history);
        let subscriber = subscriber_label(shape, history);
        return CheckResult::inconclusive(format!("Event {event} for {subscriber} {problem}."));
    }
    result
}

/// The route and topic of each subscription whose subscriber has recognised the copies of events.
pub(super) struct IdempotentConsumers(SortedSet<(u16, RequestKind)>);

impl Derived for IdempotentConsumers {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let plan = facts.plan;
        let histories = facts.get::<DeliveryHistories>();
        let copies = histories.0.iter().filter(|copy| copy.republication == Republication::Copy);
        let subscriptions: SortedSet<_> =
            copies.map(|copy| (copy.route, copy.event.topic())).collect();
        if subscriptions.is_empty() {
            return Self(subscriptions);
        }
        let duplicates = counts_by_request(facts);
        let deduplicates = |node: &u16| {
            let mut counts = duplicates.range((*node, 0)..=(*node, u32::MAX));
            plan.shape.traits[usize::from(*node)].remembers_requests
                && counts.all(|(_, count)| *count == 0)
        };
        let is_idempotent = |&(route, topic): &(u16, RequestKind)| {
            let subscriber = plan.shape.routes[usize::from(route)].to;
            let settings = &plan.settings[0].nodes[usize::from(subscriber)];
            if let Some(ledger) = settings.machine_as::<ledger::plan::Settings>() {
                return ledger.rule != Rule::Trust;
            }
            let written = written_databases(plan, subscriber, topic);
            !written.is_empty() && written.iter().all(deduplicates)
        };
        Self(subscriptions.iter().copied().filter(is_idempotent).collect())
    }
}

impl IdempotentConsumers {
    pub(super) fn includes(&self, history: &DeliveryHistory) -> bool {
        self.0.contains(&(history.route, history.event.topic()))
    }
}

/// The databases that a subscriber's handler can write to, including the shards of routers.
fn written_databases(plan: &Plan, subscriber: u16, topic: RequestKind) -> Vec<u16> {
    let footprint = Footprint::of_event(plan, subscriber, topic);
    let mut nodes: Vec<_> = footprint.nodes.into_iter().collect();
    for procedure in footprint.procedures {
        let routes = plan.shape.routes_of[usize::from(procedure.node)].iter();
        nodes.extend(routes.map(|route| plan.shape.routes[usize::from(*route)].to));
        nodes.push(procedure.node);
    }
    nodes.retain(|node| is_database(plan, *node));
    nodes
}
