//! The transactional outbox relay, for any driver that commits events together with its data.

pub(crate) mod group;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::random::{DrawKey, Purpose};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::events::{Outbox, OutboxInput, OutboxOutput};

use super::{Runtime, TimerKey};
use crate::packet::{CallId, Request};
use crate::vocabulary::Outcome;

/// The maximum number of events that a relay has in flight (`max.batch.size` in Debezium).
const MAX_BATCH_SIZE: u32 = 2048;

/// An event that is to be published.
#[derive(Clone, Copy, Debug)]
pub struct Outgoing {
    /// Index of the node's background handler that publishes the event.
    pub program: u16,
    /// The request that caused the event.
    pub request: Request,
}

/// An outbox relay: it publishes committed events in order within each key, using its driver's timers.
///
/// The relay polls at a fixed interval, with a random offset. After a failure it sends only one event per poll, until the broker acknowledges an
/// event.
#[derive(Clone, Debug, Default)]
pub struct Relay {
    /// The non-empty lanes (ordered event queues).
    lanes: SortedMap<u32, PublishLane>,
    /// The events by id, starting at the oldest unacknowledged event.
    events: SortedMap<u32, PendingEvent>,
    unacknowledged_count: u64,
    /// The indices of the event queues in `lanes` that are waiting for the next poll.
    lanes_awaiting_poll: Vec<u32>,
    /// The ids of the events that can be published now.
    ready_events: SortedSet<u32>,
    /// True from a failed attempt until the next acknowledgement.
    is_failing: bool,
    /// True while the polling timer runs.
    is_polling: bool,
    /// The generation of the polling timer.
    poll_generation: u32,
    seat: Seat,
}

/// A relay's place among the relays of one outbox.
#[derive(Clone, Copy, Debug, Default)]
struct Seat {
    index: u16,
    /// The number of other relays.
    rivals: u16,
}

impl Seat {
    /// The relay's own `n`th number, from 1. The relays take turns, so that the number of a timer or an attempt identifies its relay.
    fn nth(self, n: u32) -> u32 {
        n.saturating_sub(1) * (u32::from(self.rivals) + 1) + u32::from(self.index) + 1
    }

    fn attempt(self, attempts: u16) -> u16 {
        u16::try_from(self.nth(attempts.into())).unwrap_or(u16::MAX)
    }
}

#[derive(Clone, Debug)]
struct PendingEvent {
    event: Outgoing,
    attempts: u16,
    is_acknowledged: bool,
    /// True once another relay has marked the row as published.
    is_marked: bool,
}

/// A queue of events that are published in order. Events that are queued at the same time form a batch, which takes one round trip.
#[derive(Clone, Debug, Default)]
struct PublishLane {
    outbox: Outbox,
    /// The id of the event that is being published.
    in_flight_event: Option<u32>,
    /// True unless the event in flight is the first of its batch.
    has_previous: bool,
    /// The number of events in the batch after the event in flight.
    remaining_in_batch: usize,
}

impl Relay {
    /// Number of unpublished events.
    pub fn waiting(&self) -> u64 {
        self.unacknowledged_count
    }

    /// Queues a durably committed event for publication. `number` is the event's id in the outbox, and `poll` is the polling interval.
    pub fn add(&mut self, number: u32, event: Outgoing, poll: Span, run: &mut dyn Runtime) {
        let pending = PendingEvent { event, attempts: 0, is_acknowledged: false, is_marked: false };
        self.events.insert(number, pending);
        self.unacknowledged_count += 1;
        self.step_lane(lane_of(event.request.key), OutboxInput::Committed(number));
        self.schedule_poll(poll, run);
    }

    /// True if `request` is the latest attempt to publish an event of the outbox.
    pub(crate) fn is_publishing(&self, request: &Request) -> bool {
        self.in_flight_event_id(request).is_some()
    }

    fn in_flight_event_id(&self, request: &Request) -> Option<u32> {
        let event_id = self.lanes.get(&lane_of(request.key))?.in_flight_event?;
        let pending = self.events.get(&event_id)?;
        let attempt = self.seat.attempt(pending.attempts);
        ((pending.event.request.random_key, attempt) == (request.random_key, request.attempt))
            .then_some(event_id)
    }

    /// Handles the expiry of the polling timer.
    pub fn timer(&mut self, key: TimerKey, _poll: Span, run: &mut dyn Runtime) {
        if !self.is_polling || key.setting != self.seat.nth(self.poll_generation) {
            return;
        }
        self.is_polling = false;
        for lane in std::mem::take(&mut self.lanes_awaiting_poll) {
            self.step_lane(lane, OutboxInput::Looks);
        }
        self.publish_ready(run);
    }

    /// Handles the result of the publish attempt `request`, unless it is from before a crash. Returns the id of the event to mark as
    /// published, if any. `poll` is the polling interval.
    pub fn attempt_ended(
        &mut self,
        request: &Request,
        outcome: Outcome,
        poll: Span,
        run: &mut dyn Runtime,
    ) -> Option<u32> {
        let event_id = self.in_flight_event_id(request)?;
        let confirmed = outcome.is_success();
        self.is_failing = !confirmed;
        self.step_lane(lane_of(request.key), OutboxInput::Published { confirmed });
        self.schedule_poll(poll, run);
        if confirmed {
            self.publish_ready(run);
        }
        confirmed.then_some(event_id)
    }

    /// The id of the oldest event that the broker has not acknowledged.
    pub fn oldest(&self) -> Option<u32> {
        self.events.keys().next().copied()
    }

    /// See [`Driver::batch_neighbours`](super::Driver::batch_neighbours).
    pub fn batch_neighbours(&self, key: u32) -> (bool, bool) {
        let lane = self.lanes.get(&lane_of(key));
        lane.map_or((false, false), |lane| (lane.has_previous, lane.remaining_in_batch > 0))
    }

    /// Discards the relay's volatile state and invalidates its timer.
    pub fn crash(&mut self) {
        *self =
            Self { poll_generation: self.poll_generation + 1, seat: self.seat, ..Self::default() };
    }

    fn step_lane(&mut self, lane_index: u32, input: OutboxInput) {
        let lane = self.lanes.entry(lane_index).or_default();
        let mut outputs = Vec::new();
        lane.outbox.step(input, &mut outputs);
        if let OutboxInput::Published { confirmed } = input {
            lane.in_flight_event = None;
            lane.remaining_in_batch *= usize::from(confirmed);
        }
        if lane.outbox.waiting() == 0 {
            self.lanes.remove(&lane_index);
        }
        for output in outputs {
            match output {
                OutboxOutput::Publish(number) => {
                    self.ready_events.insert(number);
                }
                OutboxOutput::Forget(number) => self.acknowledge(number),
                OutboxOutput::LookLater => self.lanes_awaiting_poll.push(lane_index),
            }
        }
    }

    fn acknowledge(&mut self, event_id: u32) {
        self.unacknowledged_count -= 1;
        if let Some(pending) = self.events.get_mut(&event_id) {
            pending.is_acknowledged = true;
        }
        while self.events.values().next().is_some_and(|oldest| oldest.is_acknowledged) {
            self.events.pop_first();
        }
    }

    fn schedule_poll(&mut self, poll_interval: Span, run: &mut dyn Runtime) {
        if self.lanes_awaiting_poll.is_empty() || std::mem::replace(&mut self.is_polling, true) {
            return;
        }
        self.poll_generation += 1;
        let key = TimerKey { timer: 0, setting: self.seat.nth(self.poll_generation) };
        run.wake_after(self.time_to_poll(poll_interval, run), key);
    }

    /// The timers of separate processes drift apart, so each further relay polls at a new random instant of every interval.
    fn time_to_poll(&self, interval: Span, run: &dyn Runtime) -> Span {
        let now = run.now();
        let offset = |ordinal| {
            interval.scaled(run.lasting_draw(Purpose::Timer, DrawKey::ordinal(ordinal)).uniform())
        };
        if self.seat.index == 0 || interval == Span::ZERO {
            let since_last_poll = (now.0 + offset(u64::MAX).0).checked_rem(interval.0);
            return interval - Span(since_last_poll.unwrap_or(0));
        }
        let poll_in = |round: u64| {
            Instant(round * interval.0) + offset(!(round << 16 | u64::from(self.seat.index)))
        };
        let round = now.0 / interval.0;
        Some(poll_in(round)).filter(|at| *at > now).unwrap_or_else(|| poll_in(round + 1)) - now
    }

    fn publish_ready(&mut self, run: &mut dyn Runtime) {
        while let Some(event_id) = self.ready_events.pop_first() {
            if let Some(lane) = self.lane_that_skips(event_id) {
                self.step_lane(lane, OutboxInput::Published { confirmed: true });
                continue;
            }
            self.publish(event_id, run);
            if self.is_failing {
                return;
            }
        }
    }

    /// The lane of an event whose row another relay has marked before this relay reads its next batch.
    fn lane_that_skips(&self, event_id: u32) -> Option<u32> {
        let pending = self.events.get(&event_id).filter(|pending| pending.is_marked)?;
        let lane = lane_of(pending.event.request.key);
        (self.lanes.get(&lane)?.remaining_in_batch == 0).then_some(lane)
    }

    fn publish(&mut self, event_id: u32, run: &mut dyn Runtime) {
        let Some(pending) = self.events.get_mut(&event_id) else {
            return;
        };
        pending.attempts = pending.attempts.saturating_add(1);
        let event = pending.event;
        let attempt = self.seat.attempt(pending.attempts);
        let lane = self.lanes.entry(lane_of(event.request.key)).or_default();
        (lane.in_flight_event, lane.has_previous) = (Some(event_id), lane.remaining_in_batch > 0);
        lane.remaining_in_batch = match lane.remaining_in_batch {
            0 => lane.outbox.waiting().min(MAX_BATCH_SIZE as usize) - 1,
            remaining_in_batch => remaining_in_batch - 1,
        };
        let request = Request { call: CallId::default(), attempt, ..event.request };
        run.start(event.program, &request.retagged());
    }
}

/// The lane of an event. Events in different lanes are published concurrently.
fn lane_of(key: u32) -> u32 {
    key % MAX_BATCH_SIZE
}
