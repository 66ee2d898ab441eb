//! The driver of a ledger: it consumes events, logs the changes and publishes the resulting events.

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{DrawKey, Purpose};
use netsplit_engine::driver::{
    Driver, MachineSettings, Outgoing, Relay, Runtime, TaskId, TimerKey, begin_sync,
};
use netsplit_engine::kernel::Disk;
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{Observed, Outcome, ReportName};
use netsplit_machines::events::{Change, EventType, Ledger, Rule};

use super::plan::Settings;

/// A ledger with its disk and its outbox.
#[derive(Clone)]
pub(super) struct LedgerDriver {
    settings: Arc<Settings>,
    ledger: Ledger,
    relay: Relay,
    disk: Disk<Record, PendingReply>,
    /// Number of outgoing events so far, across restarts.
    outgoing_count: u32,
}

/// A record on the disk.
#[derive(Clone)]
enum Record {
    /// An event was consumed, and caused these outgoing events.
    Consumed {
        request: Request,
        willing: bool,
        /// The settings when the event was consumed, so that a replay gives the same result after a rule change.
        settings: Arc<Settings>,
        told: Vec<(u32, Outgoing)>,
    },
    /// An outgoing event was published.
    Relayed(u32),
}

/// A response and its effects, which wait for the fsync.
#[derive(Clone)]
struct PendingReply {
    task: TaskId,
    request: Request,
    changes: Vec<Change>,
    outgoing_events: Vec<(u32, Outgoing)>,
}

impl LedgerDriver {
    pub(super) fn new(settings: Settings) -> Self {
        Self {
            settings: Arc::new(settings),
            ledger: Ledger::default(),
            relay: Relay::default(),
            disk: Disk::default(),
            outgoing_count: 0,
        }
    }

    /// Passes an event to the state machine and returns the changes.
    fn consume_event(
        &mut self,
        request: &Request,
        accepts_order: bool,
        settings: &Settings,
        run: &mut dyn Runtime,
    ) -> Vec<Change> {
        let Some(event) = request.event() else {
            return Vec::new();
        };
        let mut topics = settings.topics.iter();
        let Some(event_type) = topics.position(|topic| *topic == event.topic()) else {
            return Vec::new();
        };
        let sequence_number = run.sequences().number(settings.node, request.request, event.0);
        let event = (event_type as EventType, sequence_number);
        let rule = settings.rule;
        let transitions = &settings.transitions;
        self.ledger.hear(request.request, event, accepts_order, rule, transitions)
    }

    /// The outgoing events for these changes.
    fn outgoing_events(&mut self, request: &Request, changes: &[Change]) -> Vec<(u32, Outgoing)> {
        let published_changes = &self.settings.published_changes;
        let program = |change: &Change| published_changes.iter().position(|kind| kind == change);
        let programs: Vec<_> = changes.iter().filter_map(program).collect();
        let to_outgoing = |program: usize| {
            self.outgoing_count += 1;
            let event = Outgoing { program: program as u16, request: *request };
            (self.outgoing_count, event)
        };
        programs.into_iter().map(to_outgoing).collect()
    }

    fn mark_relayed(&mut self, event: Option<u32>, run: &mut dyn Runtime) {
        if let Some(event) = event {
            self.disk.append(Record::Relayed(event));
            begin_sync(&mut self.disk, run);
        }
        self.report_state(run);
    }

    /// The durable outgoing events that the disk does not mark as relayed.
    fn unrelayed_events(&self) -> SortedMap<u32, Outgoing> {
        let mut unpublished_events = SortedMap::new();
        for record in self.disk.durable() {
            match record {
                Record::Consumed { told, .. } => unpublished_events.extend(told.iter().copied()),
                Record::Relayed(event) => {
                    unpublished_events.remove(event);
                }
            }
        }
        unpublished_events
    }

    fn report_state(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Taken, self.ledger.taken())]);
        if self.settings.rule == Rule::Sequence {
            run.report(&[(ReportName::Buffered, self.ledger.buffered())]);
        }
    }
}

impl Driver for LedgerDriver {
    /// Replays the consumed events and resumes publishing the outbox.
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        for topic in &self.settings.subscribed_topics {
            run.sequences().follow(self.settings.node, topic.0);
        }
        for record in self.disk.durable().to_vec() {
            if let Record::Consumed { request, willing, settings, .. } = record {
                self.consume_event(&request, willing, &settings, run);
            }
        }
        for (number, event) in self.unrelayed_events() {
            self.relay.add(number, event, self.settings.poll_interval, run);
        }
        self.report_state(run);
    }

    fn batch_neighbours(&self, _: u16, key: u32, _: u32) -> (bool, bool) {
        self.relay.batch_neighbours(key)
    }

    fn deferred_requests(&self) -> Vec<u32> {
        let events = self.unrelayed_events().into_values();
        events.map(|event| event.request.request).collect()
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        let key = DrawKey::ordinal(u64::from(request.request));
        let accepts_order = !run.draw(Purpose::Refusal, key).chance(self.settings.reject_ratio);
        let settings = Arc::clone(&self.settings);
        let changes = self.consume_event(request, accepts_order, &settings, run);
        let outgoing = self.outgoing_events(request, &changes);
        self.disk.append(Record::Consumed {
            request: *request,
            willing: accepts_order,
            settings,
            told: outgoing.clone(),
        });
        // The record was just appended, so it always waits for the next fsync.
        self.disk.wait(PendingReply {
            task,
            request: *request,
            changes,
            outgoing_events: outgoing,
        });
        begin_sync(&mut self.disk, run);
        self.report_state(run);
    }

    /// Handles the result of a publish attempt.
    fn finished(
        &mut self,
        _: u16,
        request: &Request,
        outcome: Outcome,
        _: u32,
        run: &mut dyn Runtime,
    ) {
        let published_event =
            self.relay.attempt_ended(request, outcome, self.settings.poll_interval, run);
        self.mark_relayed(published_event, run);
    }

    fn receive(&mut self, _: u32, _: &Packet, _: PayloadHandle, _: &mut dyn Runtime) {}

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        self.relay.timer(key, self.settings.poll_interval, run);
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        self.disk.end_sync();
        while let Some(reply) = self.disk.next_ready() {
            for change in reply.changes {
                let order = reply.request.request;
                run.observe(Observed::Order { order, change });
            }
            for (number, event) in reply.outgoing_events {
                self.relay.add(number, event, self.settings.poll_interval, run);
            }
            run.reply(reply.task, Outcome::Success, 0);
        }
        begin_sync(&mut self.disk, run);
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        self.disk.crash();
        self.ledger = Ledger::default();
        self.relay.crash();
        self.report_state(run);
    }

    fn lose_disk(&mut self) {
        self.disk = Disk::default();
    }

    fn records(&self) -> u64 {
        self.disk.records()
    }

    fn leads(&self) -> Option<u64> {
        Some(0)
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.settings = Arc::new(settings.clone());
        }
    }
}
