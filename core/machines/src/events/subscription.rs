//! Event delivery to one subscriber.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Span;

/// Delivery settings of a [`Subscription`]: ordering, concurrency and redelivery.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SubscriptionSettings {
    /// The ordering guarantee: per key (a partitioned log) or none (a queue).
    pub order: DeliveryOrder,
    /// Maximum number of concurrent deliveries: the partition count of a log, or the in-flight limit of a queue.
    pub parallel: u32,
    /// True to mark an event as consumed on delivery, before it is processed (at-most-once). False marks it on acknowledgement (at-least-once).
    pub commits_first: bool,
    /// Maximum delivery attempts before an event is dead-lettered; `None` for no limit.
    pub deliveries: Option<u32>,
    /// Delay before an unacknowledged event is redelivered.
    pub pause: Span,
    /// The time after its delivery at which a queue's unacknowledged event returns, whether it has failed or is still being processed. It
    /// replaces `pause`.
    pub visibility_timeout: Option<Span>,
}

/// The ordering guarantee of a [`Subscription`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum DeliveryOrder {
    /// A partitioned log: events with the same key are delivered one at a time, in publish order.
    ByKey,
    /// A queue: events are delivered concurrently and may overtake each other.
    Free,
}

/// An input to a [`Subscription`]. Events are identified by numeric IDs, and partitions (lanes) by index. A queue has one partition.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Input {
    /// An event was published to the topic.
    Published {
        /// The event ID.
        event: u32,
        /// The event's partition key.
        key: u32,
    },
    /// A delivery attempt succeeded or failed.
    Ended {
        /// The event ID.
        event: u32,
        /// The attempt number from [`Output::Deliver`]. The input is ignored if the event has since been redelivered.
        delivery: u32,
        /// The outcome of the delivery attempt.
        end: End,
    },
    /// The redelivery delay of the event with this ID has elapsed.
    Waited(u32),
    /// Resumes push delivery on this partition: events are delivered as they arrive. Every partition starts in this mode.
    Opened(u32),
    /// A consumer polls the partition with this index. The partition delivers its current backlog, then waits for the next poll.
    Asked(u32),
    /// The consumers of a queue have room for this many further events. It replaces the earlier credit.
    Credit(u32),
    /// The visibility timeout of a delivery attempt has elapsed.
    TimedOut {
        /// The event ID.
        event: u32,
        /// The attempt number from [`Output::Deliver`].
        delivery: u32,
    },
    /// Pauses delivery on this partition. Deliveries in flight continue.
    Closed(u32),
    /// Pauses this partition because its consumer failed. The event in flight is requeued (subject to the delivery limit),
    /// or lost if it was already committed.
    TakenBack(u32),
    /// The retention period of the event with this ID has ended. A delivery in flight may still be acknowledged.
    Expired(u32),
}

/// The outcome of a delivery attempt.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum End {
    /// The subscriber acknowledged the event.
    Acknowledged,
    /// The subscriber failed to process the event, or its acknowledgement timed out.
    Failed,
    /// The consumer was unreachable. With at-least-once delivery, the partition pauses and the event is requeued at the front, unless it has
    /// reached the delivery limit.
    Unreached,
}

/// An action that a [`Subscription`] requests, or the final outcome of an event.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Output {
    /// Deliver an event to the subscriber.
    Deliver {
        /// The event ID.
        event: u32,
        /// The delivery attempt number, starting at 1.
        delivery: u32,
    },
    /// Set a redelivery timer for an event, and pass [`Input::Waited`] when it fires.
    Pause {
        /// The event ID.
        event: u32,
        /// The delay before redelivery.
        pause: Span,
    },
    /// Durably mark this event as consumed, so that it is not redelivered even after a crash.
    Commit(u32),
    /// The subscriber acknowledged the event with this ID.
    Done(u32),
    /// The event with this ID reached its delivery limit and was dead-lettered.
    Dead(u32),
    /// The event with this ID is lost: it was committed before processing (at-most-once), and its delivery failed.
    Lost(u32),
    /// The retention period of the event with this ID ended before it was acknowledged.
    Expired(u32),
}

/// A subscription delivers a topic's events to one subscriber, from a partitioned log or a queue.
///
/// ```text
///                                             acknowledged -> done
/// published -> [lane] -> delivered --+
///                            ^        |      not acknowledged -> pause --+-> dead letter, after the delivery limit
///                            +--------|----------------------------------+
/// ```
///
/// A log has one lane (FIFO) per partition. Events with the same key share a lane, which delivers one at a time, so a failing event blocks
/// those behind it. A queue has a single lane that delivers concurrently, so other events overtake a failing one. In both, an event that
/// awaits redelivery still counts as in flight. The consumers of a queue pull: it delivers only as many events as they give [`Input::Credit`] for.
///
/// The consumer of a log fetches the waiting events of a lane as one batch, and processes them in order before it fetches again.
///
/// In a [consumer group](super::ConsumerGroup), a lane is closed while it has no owner. If its owner polls, the lane delivers the events that
/// were present at the time of the poll.
///
/// An event is committed when it is acknowledged (at-least-once) or when it is delivered (at-most-once).
///
/// An event older than the retention period is dropped, whether or not it was delivered.
///
/// Sources: Kreps, Narkhede and Rao 2011, "Kafka: a distributed messaging system for log processing", sections 3.2 and 3.3; Amazon
/// SQS Developer Guide, "Visibility timeout" and "Dead-letter queues".
#[derive(Clone, Debug)]
pub struct Subscription {
    settings: SubscriptionSettings,
    lanes: Vec<Lane>,
    /// Outstanding events: queued, in flight or awaiting redelivery.
    outstanding_events: SortedMap<u32, OutstandingEvent>,
}

/// A partition of a log, or a whole queue.
#[derive(Clone, Debug, Default)]
struct Lane {
    queued_events: VecDeque<u32>,
    /// Number of events in flight or awaiting redelivery.
    unacked_count: u32,
    /// The event that was delivered last.
    last_delivered: u32,
    flow_control: FlowControl,
    /// The number of waiting events that the consumer has already fetched.
    fetched_count: usize,
    /// True if `last_delivered` was fetched together with an earlier event.
    was_fetched: bool,
}

/// The maximum number of events in one fetch: Kafka's default of 1 MB per partition, at 1 KB per event.
const MAX_BATCH: usize = 1000;

impl Lane {
    /// Stops deliveries. The consumer discards the rest of its batch.
    fn close(&mut self) {
        (self.flow_control, self.fetched_count) = (FlowControl::Closed, 0);
    }

    /// Counts an event just removed from `queued_events` as part of the current fetch batch, or starts a new batch if none is left.
    fn advance_fetch_batch(&mut self) {
        self.was_fetched = self.fetched_count > 0;
        let batch_size = if self.was_fetched { self.fetched_count } else { MAX_BATCH };
        self.fetched_count = self.queued_events.len().min(batch_size - 1);
    }
}

/// The flow control state of a lane.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum FlowControl {
    /// Push delivery, without a limit.
    #[default]
    Open,
    /// Pull delivery: the number of events left until the consumer must poll again.
    Asked(u32),
    /// No deliveries.
    Closed,
}

impl FlowControl {
    /// Takes the credit for one delivery. Returns false if there is none.
    fn take_credit(&mut self) -> bool {
        match self {
            Self::Open => true,
            Self::Asked(0) | Self::Closed => false,
            Self::Asked(credits) => {
                *credits -= 1;
                true
            }
        }
    }
}

/// The delivery count saturates here, because a message carries it in 16 bits.
const MAX_DELIVERY_COUNT: u32 = u16::MAX as u32;

/// An outstanding event.
#[derive(Clone, Copy, Debug)]
struct OutstandingEvent {
    lane: usize,
    delivery_count: u32,
    /// True if the event's latest delivery is in flight.
    is_in_flight: bool,
    /// True if the event is past its retention period and must not be redelivered.
    is_expired: bool,
}

impl Subscription {
    /// Creates a subscription with an empty backlog.
    pub fn new(settings: SubscriptionSettings) -> Self {
        let lane_count = match settings.order {
            DeliveryOrder::ByKey => settings.parallel,
            DeliveryOrder::Free => 1,
        };
        Self {
            settings,
            lanes: vec![Lane::default(); lane_count as usize],
            outstanding_events: SortedMap::new(),
        }
    }

    /// Replaces the settings, except `order` and `parallel`, which are fixed at creation.
    pub fn configure(&mut self, settings: SubscriptionSettings) {
        let SubscriptionSettings { order, parallel, .. } = self.settings;
        self.settings = SubscriptionSettings { order, parallel, ..settings };
    }

    /// The IDs of the outstanding events (queued, in flight or awaiting redelivery), in ascending order.
    pub fn open(&self) -> impl Iterator<Item = u32> {
        self.outstanding_events.keys().copied()
    }

    /// Index of the partition (lane) that `key` maps to; always 0 for a queue.
    pub fn lane(&self, key: u32) -> u32 {
        key % self.lanes.len() as u32
    }

    /// True if attempt number `delivery` is the event's latest delivery and is still in flight.
    pub fn awaits(&self, event: u32, delivery: u32) -> bool {
        let outstanding = self.outstanding_events.get(&event);
        outstanding.is_some_and(|state| state.is_in_flight && state.delivery_count == delivery)
    }

    /// True if an acknowledgement of this attempt would complete the event. After a visibility timeout, the first one of any attempt does.
    pub fn accepts(&self, event: u32, delivery: u32) -> bool {
        let may_be_late = self.settings.visibility_timeout.is_some();
        self.awaits(event, delivery) || may_be_late && self.outstanding_events.contains_key(&event)
    }

    /// Returns whether the fetch batch of an in-flight event has an earlier event, and whether it has a later event.
    pub fn batch_neighbours(&self, event: u32, key: u32) -> (bool, bool) {
        let lane = &self.lanes[self.lane(key) as usize];
        let is_current = lane.last_delivered == event;
        (is_current && lane.was_fetched, is_current && lane.fetched_count > 0)
    }

    /// Number of outstanding events: queued, in flight or awaiting redelivery.
    pub fn backlog(&self) -> usize {
        self.outstanding_events.len()
    }

    /// Handles one input, and appends the resulting outputs to `out`.
    pub fn step(&mut self, input: Input, out: &mut Vec<Output>) {
        match input {
            Input::Published { event, key } => {
                let lane = self.lane(key) as usize;
                self.outstanding_events.insert(
                    event,
                    OutstandingEvent {
                        lane,
                        delivery_count: 0,
                        is_in_flight: false,
                        is_expired: false,
                    },
                );
                self.lanes[lane].queued_events.push_back(event);
                self.deliver_next(lane, out);
            }
            Input::Ended { event, delivery, end } => {
                self.handle_delivery_end(event, delivery, end, out);
            }
            Input::Waited(event) => self.handle_redelivery_timer(event, out),
            Input::Opened(lane) => self.open_lane(lane as usize, FlowControl::Open, out),
            Input::Asked(lane) => {
                let lane = lane as usize;
                let queued_count = self.lanes[lane].queued_events.len() as u32;
                self.open_lane(lane, FlowControl::Asked(queued_count), out);
            }
            Input::Credit(events) => self.open_lane(0, FlowControl::Asked(events), out),
            Input::TimedOut { event, delivery } => {
                let outstanding = self.outstanding_events.get(&event);
                if outstanding.is_some_and(|state| state.delivery_count == delivery) {
                    self.reclaim(event, out);
                    self.deliver_next(0, out);
                }
            }
            Input::Closed(lane) => self.lanes[lane as usize].close(),
            Input::TakenBack(lane) => {
                let lane = &mut self.lanes[lane as usize];
                lane.close();
                let last_event = lane.last_delivered;
                let is_in_flight = self
                    .outstanding_events
                    .get(&last_event)
                    .is_some_and(|event| event.is_in_flight);
                let SubscriptionSettings { commits_first, .. } = self.settings;
                match (is_in_flight, commits_first) {
                    (false, _) => {}
                    (true, false) => self.reclaim(last_event, out),
                    (true, true) => {
                        lane.unacked_count -= 1;
                        self.outstanding_events.remove(&last_event);
                        out.push(Output::Lost(last_event));
                    }
                }
            }
            Input::Expired(event) => self.expire(event, out),
        }
    }

    fn open_lane(&mut self, lane: usize, flow_control: FlowControl, out: &mut Vec<Output>) {
        self.lanes[lane].flow_control = flow_control;
        self.deliver_next(lane, out);
    }

    /// True if an event has reached the delivery limit.
    fn is_at_delivery_limit(&self, outstanding: OutstandingEvent) -> bool {
        let limit = self.settings.deliveries;
        limit.is_some_and(|limit| outstanding.delivery_count >= limit)
    }

    /// Takes an event back from a lost consumer. The event is requeued, or dead-lettered if it has reached the delivery limit.
    fn reclaim(&mut self, event: u32, out: &mut Vec<Output>) {
        match self.outstanding_events.get(&event).copied() {
            Some(outstanding) if self.is_at_delivery_limit(outstanding) => {
                self.outstanding_events.remove(&event);
                self.lanes[outstanding.lane].unacked_count -= 1;
                out.extend([Output::Commit(event), Output::Dead(event)]);
            }
            Some(_) | None => self.requeue(event, out),
        }
    }

    /// Returns an event that is in flight or awaiting redelivery to the head of its lane, unless it has expired.
    fn requeue(&mut self, event: u32, out: &mut Vec<Output>) {
        let Some(outstanding) = self.outstanding_events.get_mut(&event) else {
            return;
        };
        outstanding.is_in_flight = false;
        let is_expired = outstanding.is_expired;
        let lane = &mut self.lanes[outstanding.lane];
        lane.queued_events.push_front(event);
        lane.unacked_count -= 1;
        if is_expired {
            self.expire(event, out);
        }
    }

    /// Drops an event that is past its retention. A delivery in flight is allowed to finish first.
    fn expire(&mut self, event: u32, out: &mut Vec<Output>) {
        let Some(outstanding) = self.outstanding_events.get_mut(&event) else {
            return;
        };
        outstanding.is_expired = true;
        if outstanding.is_in_flight {
            return;
        }
        self.settle(event, Output::Expired(event), out);
    }

    /// Ends an event that is queued, in flight or awaiting redelivery.
    fn settle(&mut self, event: u32, outcome: Output, out: &mut Vec<Output>) {
        let Some(outstanding) = self.outstanding_events.remove(&event) else {
            return;
        };
        let lane = &mut self.lanes[outstanding.lane];
        if let Some(queue_position) = lane.queued_events.iter().position(|queued| *queued == event)
        {
            lane.queued_events.remove(queue_position);
            lane.fetched_count -= usize::from(queue_position < lane.fetched_count);
        } else {
            lane.unacked_count -= 1;
        }
        out.extend([Output::Commit(event), outcome]);
        self.deliver_next(outstanding.lane, out);
    }

    fn handle_redelivery_timer(&mut self, event: u32, out: &mut Vec<Output>) {
        let lane = self.outstanding_events.get(&event).map(|outstanding| outstanding.lane);
        if lane.is_some_and(|lane| self.lanes[lane].flow_control == FlowControl::Closed) {
            self.requeue(event, out);
        } else if self.settings.order == DeliveryOrder::Free {
            self.requeue(event, out);
            self.deliver_next(0, out);
        } else {
            self.deliver(event, out);
        }
    }

    /// Delivers a lane's queued events, up to its concurrency limit and its credit.
    fn deliver_next(&mut self, lane: usize, out: &mut Vec<Output>) {
        let max_in_flight = match self.settings.order {
            DeliveryOrder::ByKey => 1,
            DeliveryOrder::Free => self.settings.parallel,
        };
        while self.lanes[lane].unacked_count < max_in_flight
            && !self.lanes[lane].queued_events.is_empty()
        {
            let lane = &mut self.lanes[lane];
            let next_event =
                lane.flow_control.take_credit().then(|| lane.queued_events.pop_front());
            let Some(event) = next_event.flatten() else {
                return;
            };
            lane.unacked_count += 1;
            if self.settings.order == DeliveryOrder::ByKey {
                lane.advance_fetch_batch();
            }
            self.deliver(event, out);
        }
    }

    fn deliver(&mut self, event: u32, out: &mut Vec<Output>) {
        let Some(outstanding) = self.outstanding_events.get_mut(&event) else {
            return;
        };
        outstanding.delivery_count = (outstanding.delivery_count + 1).min(MAX_DELIVERY_COUNT);
        outstanding.is_in_flight = true;
        self.lanes[outstanding.lane].last_delivered = event;
        let delivery = outstanding.delivery_count;
        if self.settings.commits_first {
            out.push(Output::Commit(event));
        }
        out.push(Output::Deliver { event, delivery });
    }

    /// True if a failure of this delivery would lead to [`Output::Pause`].
    pub fn would_pause(&self, event: u32, delivery: u32) -> bool {
        let is_redelivered = |state: &_| !self.is_at_delivery_limit(*state);
        let state = self.outstanding_events.get(&event).filter(|state| !state.is_expired);
        let settings = &self.settings;
        self.awaits(event, delivery)
            && !settings.commits_first
            && settings.visibility_timeout.is_none()
            && state.is_some_and(is_redelivered)
    }

    fn handle_delivery_end(&mut self, event: u32, delivery: u32, end: End, out: &mut Vec<Output>) {
        if !self.awaits(event, delivery) {
            if end == End::Acknowledged && self.accepts(event, delivery) {
                self.settle(event, Output::Done(event), out);
            }
            return;
        }
        let Some(outstanding) = self.outstanding_events.get_mut(&event) else {
            return;
        };
        outstanding.is_in_flight = false;
        let state = *outstanding;
        let SubscriptionSettings { commits_first, pause, .. } = self.settings;
        let is_last_attempt = self.is_at_delivery_limit(state);
        match (end, commits_first) {
            (End::Acknowledged, true) => out.push(Output::Done(event)),
            (End::Acknowledged, false) => {
                out.extend([Output::Commit(event), Output::Done(event)]);
            }
            (End::Failed | End::Unreached, true) => out.push(Output::Lost(event)),
            (End::Unreached, false) => {
                self.lanes[state.lane].close();
                return self.reclaim(event, out);
            }
            (End::Failed, false) if is_last_attempt => {
                out.extend([Output::Commit(event), Output::Dead(event)]);
            }
            // The event expired while in flight, so it is not redelivered.
            (End::Failed, false) if state.is_expired => {
                out.extend([Output::Commit(event), Output::Expired(event)]);
            }
            (End::Failed, false) if self.settings.visibility_timeout.is_some() => return,
            (End::Failed, false) => return out.push(Output::Pause { event, pause }),
        }
        self.outstanding_events.remove(&event);
        self.lanes[state.lane].unacked_count -= 1;
        self.deliver_next(state.lane, out);
    }
}

#[cfg(test)]
mod tests;
