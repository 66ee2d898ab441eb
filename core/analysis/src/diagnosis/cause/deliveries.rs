//! The delivery of each event to each subscriber, from the observations of a run.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::plan::Shape;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{EventId, Observed, RequestKind};
use netsplit_machines::events::EventChange;

/// An event on its way to one subscriber.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Delivery {
    /// The client's request that caused the event.
    pub(super) request: u32,
    /// The route from the broker to the subscriber.
    pub(super) route: u16,
    /// The event's topic.
    pub(super) topic: RequestKind,
    /// When the broker had stored the event.
    pub(super) published_at: Instant,
    /// The times of the first delivery attempt, and of the last attempt before the event was handled.
    pub(super) attempt_times: Option<(Instant, Instant)>,
    /// When a handler first completed the event.
    pub(super) handled_at: Option<Instant>,
    /// True if the broker no longer holds the event for this subscriber.
    pub(super) is_closed: bool,
}

/// Deliveries by broker node, event number and subscriber node.
type Deliveries = SortedMap<(u16, u32, u16), Delivery>;

/// Every delivery of a run, in the order of publication.
pub(super) fn collect_deliveries(shape: &Shape, recording: &Recording) -> Vec<Delivery> {
    let changes = recording.observations.iter().filter_map(|seen| match seen.what {
        Observed::Event { event, change } => Some((seen, event, change)),
        _ => None,
    });
    let mut routes: SortedMap<RequestKind, SortedSet<u16>> = SortedMap::new();
    for (_, event, change) in changes.clone() {
        if let Some(route) = subscriber_route(change) {
            routes.entry(event.topic()).or_default().insert(route);
        }
    }
    let mut deliveries = Deliveries::new();
    for (seen, event, change) in changes {
        if change == EventChange::Led {
            // A broker failover truncates the events after this one.
            let broker = shape.processes[seen.process as usize].node;
            let lost = deliveries
                .range_mut((broker, event.number() + 1, 0)..=(broker, u32::MAX, u16::MAX));
            lost.for_each(|(_, delivery)| delivery.is_closed = true);
        }
        let subscriber_routes = routes.get(&event.topic()).into_iter().flatten();
        for to in subscriber_routes
            .filter(|to| subscriber_route(change).is_none_or(|named| named == **to))
        {
            apply_event_change(&mut deliveries, shape, *to, (seen, event, change));
        }
    }
    let mut deliveries: Vec<_> = deliveries.into_values().collect();
    netsplit_base::sort::by_key(&mut deliveries, |delivery| delivery.published_at);
    deliveries
}

/// The route to the subscriber that a change names.
fn subscriber_route(change: EventChange) -> Option<u16> {
    match change {
        EventChange::Delivered { to }
        | EventChange::Acknowledged { to }
        | EventChange::Dead { to }
        | EventChange::Dropped { to }
        | EventChange::Expired { to } => Some(to),
        EventChange::Published { .. } | EventChange::Handled | EventChange::Led => None,
    }
}

/// Applies a change to the delivery of its event on one route.
fn apply_event_change(
    deliveries: &mut Deliveries,
    shape: &Shape,
    route: u16,
    (seen, event, change): (&Observation, EventId, EventChange),
) {
    let ends = &shape.routes[route as usize];
    let at = seen.at;
    let key = (ends.from, event.number(), ends.to);
    if let EventChange::Published { request } = change {
        deliveries.entry(key).or_insert(Delivery {
            request,
            route,
            topic: event.topic(),
            published_at: at,
            attempt_times: None,
            handled_at: None,
            is_closed: false,
        });
    }
    let Some(delivery) = deliveries.get_mut(&key).filter(|delivery| delivery.handled_at.is_none())
    else {
        return;
    };
    match change {
        EventChange::Delivered { .. } => {
            delivery.attempt_times =
                Some((delivery.attempt_times.map_or(at, |(first, _)| first), at));
        }
        EventChange::Handled => {
            delivery.handled_at =
                (shape.processes[seen.process as usize].node == ends.to).then_some(at);
        }
        EventChange::Acknowledged { .. }
        | EventChange::Dead { .. }
        | EventChange::Dropped { .. }
        | EventChange::Expired { .. } => delivery.is_closed = true,
        EventChange::Published { .. } | EventChange::Led => {}
    }
}
