//! The relays that poll one outbox without claiming its rows.

use netsplit_base::time::Span;

use super::{Outgoing, Relay, Seat};
use crate::driver::{Runtime, TimerKey};
use crate::packet::Request;
use crate::vocabulary::Outcome;

/// One or more batching relays. Each publishes every row that it finds unmarked, and marks it once the broker has acknowledged the event.
#[derive(Clone, Debug)]
pub struct RelayGroup {
    relays: Vec<Relay>,
    unmarked_count: u64,
}

impl RelayGroup {
    /// Creates `count` relays.
    pub fn new(count: u16) -> Self {
        let relay = |index| Relay { seat: Seat { index, rivals: count - 1 }, ..Relay::default() };
        Self { relays: (0..count).map(relay).collect(), unmarked_count: 0 }
    }

    /// Number of unpublished events.
    pub fn waiting(&self) -> u64 {
        self.unmarked_count
    }

    /// See [`Relay::add`].
    pub fn add(&mut self, number: u32, event: Outgoing, poll: Span, run: &mut dyn Runtime) {
        self.unmarked_count += 1;
        for relay in &mut self.relays {
            relay.add(number, event, poll, run);
        }
    }

    /// See [`Relay::timer`].
    pub fn timer(&mut self, key: TimerKey, poll: Span, run: &mut dyn Runtime) {
        for relay in &mut self.relays {
            relay.timer(key, poll, run);
        }
    }

    /// Handles the result of a publish attempt. Returns the id of the event if the broker has acknowledged it.
    pub fn attempt_ended(
        &mut self,
        request: &Request,
        outcome: Outcome,
        poll: Span,
        run: &mut dyn Runtime,
    ) -> Option<u32> {
        let sender = self.relays.iter_mut().find(|relay| relay.is_publishing(request))?;
        let was_marked = sender.events.get(&sender.in_flight_event_id(request)?)?.is_marked;
        let event_id = sender.attempt_ended(request, outcome, poll, run)?;
        self.unmarked_count -= u64::from(!was_marked);
        for pending in self.relays.iter_mut().filter_map(|relay| relay.events.get_mut(&event_id)) {
            pending.is_marked = true;
        }
        Some(event_id)
    }

    /// An id below which every event is published; `None` if all are.
    pub fn oldest(&self) -> Option<u32> {
        self.relays.iter().try_fold(0, |newest, relay| Some(newest.max(relay.oldest()?)))
    }

    /// Like [`Relay::batch_neighbours`], for the relay that has made the attempt `request`.
    pub fn batch_neighbours(&self, request: &Request) -> (bool, bool) {
        let index = usize::from(request.attempt.saturating_sub(1)) % self.relays.len();
        self.relays[index].batch_neighbours(request.key)
    }

    /// See [`Relay::crash`].
    pub fn crash(&mut self) {
        self.unmarked_count = 0;
        self.relays.iter_mut().for_each(Relay::crash);
    }
}
