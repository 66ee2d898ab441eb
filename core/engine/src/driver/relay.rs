//! The transactional outbox relay, for any driver that commits events together with its data.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Span;
use netsplit_machines::events::{Outbox, OutboxInput, OutboxOutput};

use super::{Runtime, TimerKey};
use crate::packet::{CallId, Request};
use crate::vocabulary::Outcome;

/// An event that is to be published.
#[derive(Clone, Copy, Debug)]
pub struct Outgoing {
    /// Index of the node's background handler that publishes the event.
    pub program: u16,
    /// The request that caused the event.
    pub request: Request,
}

/// An outbox relay: it publishes committed events in order, using its driver's timers.
#[derive(Debug, Default)]
pub struct Relay {
    outbox: Outbox,
    /// The events by number, each with its count of publish attempts.
    events: SortedMap<u32, (Outgoing, u16)>,
    /// The generation of the polling timer.
    looks: u32,
}

impl Relay {
    /// Number of unpublished events.
    pub fn waiting(&self) -> u64 {
        self.events.len() as u64
    }

    /// Queues a durably committed event for publication. `number` is the event's id in the outbox, and `poll` is the polling interval.
    pub fn add(&mut self, number: u32, event: Outgoing, poll: Span, run: &mut dyn Runtime) {
        self.events.insert(number, (event, 0));
        self.step(OutboxInput::Committed(number), poll, run);
    }

    /// True if `request` is the latest attempt to publish the oldest event in the outbox.
    pub fn is_publishing(&self, request: &Request) -> bool {
        self.events
            .values()
            .next()
            .is_some_and(|(event, attempts)| {
                (event.request.fortune, *attempts) == (request.fortune, request.attempt)
            })
    }

    /// Handles the expiry of the polling timer.
    pub fn timer(&mut self, key: TimerKey, poll: Span, run: &mut dyn Runtime) {
        if key.setting == self.looks {
            self.step(OutboxInput::Looks, poll, run);
        }
    }

    /// Handles the result of a publish attempt. Returns the id of the event to mark as published, if any. `poll` is the polling interval.
    pub fn finished(&mut self, outcome: Outcome, poll: Span, run: &mut dyn Runtime) -> Option<u32> {
        let confirmed = outcome.is_success();
        self.step(OutboxInput::Published { confirmed }, poll, run)
    }

    /// Discards the relay's volatile state and invalidates its timer.
    pub fn crash(&mut self) {
        self.outbox = Outbox::default();
        self.events.clear();
        self.looks += 1;
    }

    fn step(&mut self, input: OutboxInput, poll: Span, run: &mut dyn Runtime) -> Option<u32> {
        let (mut doing, mut forgotten) = (Vec::new(), None);
        self.outbox.step(input, &mut doing);
        for output in doing {
            match output {
                OutboxOutput::Publish(event) => self.publish(event, run),
                OutboxOutput::Forget(event) => {
                    self.events.remove(&event);
                    forgotten = Some(event);
                }
                OutboxOutput::LookLater => {
                    self.looks += 1;
                    let setting = self.looks;
                    run.wake_after(poll, TimerKey { timer: 0, setting });
                }
            }
        }
        forgotten
    }

    fn publish(&mut self, event: u32, run: &mut dyn Runtime) {
        let Some((event, published)) = self.events.get_mut(&event) else {
            return;
        };
        *published = published.saturating_add(1);
        let request = Request {
            call: CallId::default(),
            attempt: *published,
            ..event.request
        };
        run.start(event.program, &request);
    }
}
