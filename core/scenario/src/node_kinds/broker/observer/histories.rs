//! The delivery history of each event, rebuilt from the observations of brokers and subscribers.

use netsplit_base::collections::{SortedMap, SortedSet, UnorderedMap};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext, IN_TRANSIT};
use netsplit_engine::plan::{Plan, Shape};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{EventId, Observed, RequestKind};
use netsplit_machines::events::EventChange;

use super::backlog::{self, PendingState};
use super::republished::{self, Republication};
use crate::node_kinds::broker::plan::Settings;
use crate::node_kinds::table::OutboxPeriods;

/// The delivery history of one event to one subscriber.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct DeliveryHistory {
    pub(super) event: EventId,
    /// The client request that caused the event.
    pub(super) request: u32,
    /// The event's partition key.
    pub(super) key: u32,
    /// The route to the subscriber.
    pub(super) route: u16,
    /// When its row entered an outbox, or else when it was published.
    pub(super) created_at: Instant,
    pub(super) published_at: Instant,
    /// Time of the first delivery.
    pub(super) first_delivered_at: Option<Instant>,
    pub(super) delivery_count: u32,
    /// The first and second time that the subscriber finished handling the event.
    pub(super) handled_at: [Option<Instant>; 2],
    /// The event's part in the repeated publication of an outbox row.
    pub(super) republication: Republication,
    /// How and when the broker finished with the event.
    pub(super) final_change: Option<(EventChange, Instant)>,
}

/// The outcome of an event at one subscriber.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum DeliveryOutcome {
    /// The event was handled at least once.
    Handled,
    /// The event was moved to the dead-letter queue.
    DeadLettered,
    /// The event was lost at this time.
    Lost(Instant),
    /// The event is still pending.
    Pending,
}

impl DeliveryHistory {
    pub(super) fn outcome(&self) -> DeliveryOutcome {
        match (self.handled_at[0], self.final_change) {
            (Some(_), _) => DeliveryOutcome::Handled,
            (None, Some((EventChange::Dead { .. }, _))) => DeliveryOutcome::DeadLettered,
            (None, Some((_, at))) => DeliveryOutcome::Lost(at),
            (None, None) => DeliveryOutcome::Pending,
        }
    }

    /// True if the broker moved the event to the dead-letter queue. The subscriber may still have handled the event, but too late for its
    /// acknowledgement to count.
    pub(super) fn is_dead_letter(&self) -> bool {
        matches!(self.final_change, Some((EventChange::Dead { .. }, _)))
    }

    /// When the subscriber handled the event a second time, after a redelivery or as a copy.
    pub(super) fn repeated_at(&self) -> Option<Instant> {
        match self.republication {
            Republication::Original { copy_handled_at } => {
                self.handled_at[1].or(Some(copy_handled_at))
            }
            Republication::None | Republication::Copy => self.handled_at[1],
        }
    }

    /// When the event was handled or discarded.
    pub(super) fn finished_at(&self) -> Option<Instant> {
        self.handled_at[0].or(self.final_change.map(|(_, at)| at))
    }
}

/// The delivery history of every event to every subscriber, in publication order.
pub(super) struct DeliveryHistories(pub(super) Vec<DeliveryHistory>);

impl Derived for DeliveryHistories {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let routes = routes_by_topic(facts.plan);
        let mut builder = HistoryBuilder {
            subscriber_indices: subscriber_indices(&facts.plan.shape, &routes),
            shape: &facts.plan.shape,
            routes,
            first_history_index: UnorderedMap::default(),
            histories: Vec::new(),
        };
        for observation in &facts.recording.observations {
            if let Observed::Event { event, change } = observation.what {
                let key = |request: u32| facts.recording.operations[request as usize].key;
                builder.record_change(observation, event, change, key);
            }
        }
        let outbox_periods = facts.get::<OutboxPeriods>();
        for history in &mut builder.histories {
            let period = outbox_periods.0.get(&(history.event.topic(), history.request));
            if let Some((entered_at, _)) = period.filter(|it| it.1 == history.published_at) {
                history.created_at = *entered_at;
            }
            if is_being_delivered(facts, history) {
                history.final_change = None;
            } else if history.outcome() == DeliveryOutcome::Pending
                && backlog::classify(facts, history) == PendingState::Lost
            {
                history.final_change =
                    Some((EventChange::Dropped { to: history.route }, facts.recording.end));
            }
        }
        republished::mark(facts, &mut builder.histories);
        Self(builder.histories)
    }
}

/// True if the broker has discarded an at-most-once event that is still in transit, or queued at the subscriber, when the run ends.
fn is_being_delivered(facts: &EvaluationContext<'_>, history: &DeliveryHistory) -> bool {
    let (DeliveryOutcome::Lost(at), recording) = (history.outcome(), facts.recording) else {
        return false;
    };
    let route = &facts.plan.shape.routes[history.route as usize];
    let has_work = |node| recording.unfinished.has_at(history.request, node);
    has_work(route.to) || has_work(route.from) && recording.end - at < IN_TRANSIT
}

/// Returns a predicate that is true for client requests with unfinished work or undelivered events at the end of the run.
pub(crate) fn pending_predicate<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Fn(u32) -> bool + use<'a> {
    let histories = facts.get::<DeliveryHistories>();
    let pending_events =
        histories.0.iter().filter(|history| history.outcome() == DeliveryOutcome::Pending);
    let pending_requests: SortedSet<u32> = pending_events.map(|history| history.request).collect();
    let unfinished = &facts.recording.unfinished;
    move |request| pending_requests.contains(&request) || unfinished.has(request)
}

/// The routes to the subscribers of each topic.
fn routes_by_topic(plan: &Plan) -> SortedMap<RequestKind, Vec<u16>> {
    let mut routes: SortedMap<_, Vec<u16>> = SortedMap::new();
    let brokers = plan.nodes_with::<Settings>();
    for subscription in brokers.flat_map(|(_, settings)| &settings.subscriptions) {
        routes.entry(subscription.topic).or_default().push(subscription.route);
    }
    routes
}

/// The index of each subscriber within its topic, by topic and node.
fn subscriber_indices(
    shape: &Shape,
    routes: &SortedMap<RequestKind, Vec<u16>>,
) -> SortedMap<(RequestKind, u16), usize> {
    let indices = routes.iter().flat_map(|(topic, routes)| {
        let indexed_routes = routes.iter().enumerate();
        indexed_routes.map(|(index, route)| ((*topic, shape.routes[*route as usize].to), index))
    });
    indices.collect()
}

struct HistoryBuilder<'a> {
    subscriber_indices: SortedMap<(RequestKind, u16), usize>,
    shape: &'a Shape,
    routes: SortedMap<RequestKind, Vec<u16>>,
    /// Index of the first delivery history of each event.
    first_history_index: UnorderedMap<EventId, usize>,
    histories: Vec<DeliveryHistory>,
}

impl HistoryBuilder<'_> {
    fn record_change(
        &mut self,
        observation: &Observation,
        event: EventId,
        change: EventChange,
        key: impl Fn(u32) -> u32,
    ) {
        let at = observation.at;
        match change {
            EventChange::Published { request } => {
                self.record_publication(at, event, request, key(request));
            }
            EventChange::Delivered { to } => {
                if let Some(history) = self.history_mut(event, self.callee(to)) {
                    history.first_delivered_at.get_or_insert(at);
                    history.delivery_count += 1;
                }
            }
            EventChange::Handled => {
                let node = self.shape.processes[observation.process as usize].node;
                if let Some(history) = self.history_mut(event, node)
                    && let Some(time) = history.handled_at.iter_mut().find(|time| time.is_none())
                {
                    *time = Some(at);
                }
            }
            EventChange::Acknowledged { to }
            | EventChange::Dead { to }
            | EventChange::Dropped { to }
            | EventChange::Expired { to } => {
                if let Some(history) = self.history_mut(event, self.callee(to)) {
                    history.final_change = Some((change, at));
                }
            }
            EventChange::Led => self.mark_lost_after(observation, event),
        }
    }

    /// After a failover, marks the broker's events after `last` as lost. Event numbers increase along the log.
    fn mark_lost_after(&mut self, observation: &Observation, last: EventId) {
        let node = self.shape.processes[observation.process as usize].node;
        for history in self.histories.iter_mut().rev() {
            if self.shape.routes[history.route as usize].from != node {
                continue;
            }
            if history.event.number() <= last.number() {
                return;
            }
            let to = history.route;
            history.final_change.get_or_insert((EventChange::Dropped { to }, observation.at));
        }
    }

    /// Records a publication. Duplicates, which a new leader may report, are ignored.
    fn record_publication(
        &mut self,
        published_at: Instant,
        event: EventId,
        request: u32,
        key: u32,
    ) {
        if self.first_history_index.contains_key(&event) {
            return;
        }
        self.first_history_index.insert(event, self.histories.len());
        let routes = self.routes.get(&event.topic()).into_iter().flatten();
        self.histories.extend(routes.map(|to| DeliveryHistory {
            event,
            request,
            key,
            route: *to,
            created_at: published_at,
            published_at,
            first_delivered_at: None,
            delivery_count: 0,
            handled_at: [None; 2],
            republication: Republication::None,
            final_change: None,
        }));
    }

    /// The node that a route leads to.
    fn callee(&self, route: u16) -> u16 {
        self.shape.routes[route as usize].to
    }

    /// The delivery history of an event to a subscriber.
    fn history_mut(&mut self, event: EventId, subscriber: u16) -> Option<&mut DeliveryHistory> {
        let index = self.subscriber_indices.get(&(event.topic(), subscriber))?;
        let first_index = self.first_history_index.get(&event)?;
        self.histories.get_mut(first_index + index)
    }
}
