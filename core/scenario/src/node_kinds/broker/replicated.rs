//! Adapts a replicated log, [`netsplit_machines::replication::in_sync`], for a broker's driver.
//!
//! ```text
//! Elected --> Acknowledged, ... --> Recovered --> Committed, ... --> Deposed
//!                                   entries of earlier terms are committed, so delivery starts
//! ```

use netsplit_base::collections::{SortedSet, UnorderedSet};
use netsplit_base::time::Instant;
use netsplit_engine::driver::{
    Driver, Effect, MachineSettings, Protocol, Replica, Runtime, TaskId, TimerKey, Timers,
};
use netsplit_engine::packet::{CallId, Request};
use netsplit_engine::vocabulary::{
    EventId, MessageKind, Observed, Outcome, ReplicaRole, ReportName,
};
use netsplit_machines::replication::in_sync::{
    self as machine, InSync, InSyncSettings, Input, Message, Reply, Timer,
};

use super::log::{LogRecord, PublishedEvent, TransactionalEvents, delivery_request};
use super::plan::Settings;

/// A replica of the log, and how far its broker has processed it.
#[derive(Clone)]
pub(super) struct ReplicatedLog {
    pub(super) replica: Replica<LogProcess>,
    /// The term in which this replica leads, as last reported to the broker.
    term: Option<u64>,
    /// The last index observed as acknowledged to its publisher.
    acknowledged_index: u64,
    /// The last index passed to subscriptions; `None` until the entries of earlier terms are committed.
    delivered_index: Option<u64>,
}

/// A change of the log that the broker must handle.
pub(super) enum LogEvent {
    /// This process is no longer the leader, and must stop delivering.
    Deposed,
    /// This process has become the leader.
    Elected {
        /// The last event in the new leader's log. Any later event is lost.
        last: EventId,
        /// The events that may be unfinished.
        open: Vec<Request>,
    },
    /// An event was acknowledged to its publisher.
    Acknowledged(Request),
    /// The entries of earlier terms are committed, so delivery can resume from these records.
    Recovered(Vec<LogRecord>),
    /// An event is committed.
    Committed(Request),
}

impl ReplicatedLog {
    /// Creates the log of process `number`. If `is_idempotent` is true, it deduplicates retried publishes.
    pub(super) fn new(settings: InSyncSettings, is_idempotent: bool, number: u32) -> Self {
        Self {
            replica: Replica::new(number, LogProcess::new(number, settings, is_idempotent)),
            term: None,
            acknowledged_index: 0,
            delivered_index: None,
        }
    }

    /// The 1-based number of the last known leader, or 0 if the leader is unknown.
    pub(super) fn leader_hint(&self) -> u32 {
        match &self.replica.protocol.machine {
            InSync::Replica(replica) if replica.election().term > 0 => {
                replica.election().leader + 1
            }
            InSync::Replica(_) | InSync::Controller(_) => 0,
        }
    }

    /// True if this replica leads and has committed the entries of earlier terms.
    pub(super) fn can_deliver(&self) -> bool {
        self.delivered_index.is_some()
    }

    /// The records of this replica. After a crash, only the durable records remain.
    pub(super) fn records(&self) -> Vec<LogRecord> {
        let InSync::Replica(log) = &self.replica.protocol.machine else {
            return Vec::new();
        };
        let entries = log.entries(0, log.length()).iter();
        entries.map(|entry| entry.what).collect()
    }

    /// Crashes the replica, which ends its leadership.
    pub(super) fn crash(&mut self, run: &mut dyn Runtime) {
        self.replica.crash(run);
        (self.term, self.delivered_index) = (None, None);
    }

    /// Appends a record that needs no acknowledgement.
    pub(super) fn append(&mut self, record: LogRecord, run: &mut dyn Runtime) {
        let request = None;
        self.replica.step(Input::Append { request, what: record }, run);
    }

    /// The changes since the last call.
    pub(super) fn take_log_events(&mut self) -> Vec<LogEvent> {
        let InSync::Replica(log) = &self.replica.protocol.machine else {
            return Vec::new();
        };
        let term = log.leads().then(|| log.election().term);
        let mut log_events = Vec::new();
        if term != self.term {
            if self.term.is_some() {
                log_events.push(LogEvent::Deposed);
            }
            (self.term, self.delivered_index) = (term, None);
            if term.is_some() {
                self.acknowledged_index = log.length();
                let entries = log.entries(0, self.acknowledged_index).iter();
                let log_records: Vec<_> = entries.map(|entry| entry.what).collect();
                let last = last_event(&log_records);
                let open = unfinished_events(&log_records);
                log_events.push(LogEvent::Elected { last, open });
            }
        }
        // Below the minimum ISR size, new events are neither acknowledged nor delivered (KIP-966).
        let limit = if log.lacks_copies() { self.acknowledged_index } else { u64::MAX };
        let confirmed_index = log.confirmed().unwrap_or(0).min(limit);
        if self.acknowledged_index < confirmed_index {
            let entries = log.entries(self.acknowledged_index, confirmed_index).iter();
            let events = entries.flat_map(|entry| entry.what.published_events());
            log_events.extend(events.map(LogEvent::Acknowledged));
            self.acknowledged_index = confirmed_index;
        }
        let Some(commit_index) = log.committed().map(|index| index.min(limit)) else {
            return log_events;
        };
        match self.delivered_index.replace(commit_index) {
            None => {
                let entries = log.entries(0, commit_index).iter();
                log_events.push(LogEvent::Recovered(entries.map(|entry| entry.what).collect()));
            }
            Some(delivered_index) => {
                let entries = log.entries(delivered_index, commit_index).iter();
                let events = entries.flat_map(|entry| entry.what.published_events());
                log_events.extend(events.map(LogEvent::Committed));
            }
        }
        log_events
    }
}

/// The last event in a log, or event 0 if the log has no events.
fn last_event(records: &[LogRecord]) -> EventId {
    let mut events = records.iter().rev();
    let last = events.find_map(|record| record.published_events().last());
    last.map_or(EventId(0), |event| event.event_id())
}

/// The events that no subscription has finished. They may not have been acknowledged yet.
fn unfinished_events(records: &[LogRecord]) -> Vec<Request> {
    let commits = records.iter().filter_map(LogRecord::committed_delivery);
    let finished_events: SortedSet<_> = commits.map(|(_, event)| event).collect();
    let events = records.iter().flat_map(LogRecord::published_events);
    let open_events = events.filter(|event| !finished_events.contains(&event.event_id().number()));
    open_events.collect()
}

/// A replica of the log or its controller, and its timers.
#[derive(Clone)]
pub(super) struct LogProcess {
    machine: InSync<TaskId, LogRecord>,
    replica_number: u32,
    settings: InSyncSettings,
    timers: Timers<3>,
    /// The last event number that this process assigned. It survives restarts.
    last_event_number: u32,
    /// The publish calls in the log, if the producer is idempotent.
    published_calls: Option<PublishedCalls>,
    /// The last observed role, term and ISR size.
    last_observed: Option<(ReplicaRole, u32, u32)>,
    /// True between a controlled shutdown and the next restart, when the replica registers with the controller again.
    has_left: bool,
}

/// The publish calls in a leader's log, for deduplication.
#[derive(Clone, Default)]
struct PublishedCalls {
    /// The term in which the calls were read from the log.
    term: u64,
    calls: UnorderedSet<CallId>,
}

impl LogProcess {
    fn new(number: u32, settings: InSyncSettings, is_idempotent: bool) -> Self {
        Self {
            machine: InSync::recover(settings, number, &[], &mut Vec::new()),
            replica_number: number,
            settings,
            timers: Timers::default(),
            last_event_number: 0,
            published_calls: is_idempotent.then(PublishedCalls::default),
            last_observed: None,
            has_left: false,
        }
    }

    /// The next event number. It exceeds all numbers in the log, and is unique across replicas.
    fn next_event_number(&self) -> u32 {
        let newest_event = match &self.machine {
            InSync::Replica(log) => {
                let mut entries = log.entries(0, log.length()).iter().rev();
                entries.find_map(|entry| entry.what.published_events().last())
            }
            InSync::Controller(_) => None,
        };
        let last_number = newest_event.map_or(0, |event| event.event_id().number());
        let replicas = self.settings.replicas;
        (last_number.max(self.last_event_number) / replicas + 1) * replicas + self.replica_number
    }

    /// Gives new events their numbers.
    fn assign_event_numbers(&mut self, record: LogRecord, arrived_at: Instant) -> LogRecord {
        match record {
            LogRecord::Published(published) => {
                self.last_event_number = self.next_event_number();
                let topic = published.event.event_id().topic();
                LogRecord::Published(PublishedEvent {
                    event: delivery_request(&published.event, topic, self.last_event_number),
                    arrived_at,
                    ..published
                })
            }
            LogRecord::Handled { subscription, enclosed, .. } => {
                let numbering = (self.next_event_number(), self.settings.replicas);
                let enclosed = TransactionalEvents { numbering, ..enclosed };
                let last_output = enclosed.events().last();
                self.last_event_number =
                    last_output.map_or(self.last_event_number, |event| event.event_id().number());
                LogRecord::Handled { subscription, enclosed, since: arrived_at }
            }
            LogRecord::Committed { .. } => record,
        }
    }

    /// True if the log already has an event from this publish call.
    fn is_duplicate(&mut self, call: CallId) -> bool {
        let (Some(known_calls), InSync::Replica(log)) = (&mut self.published_calls, &self.machine)
        else {
            return false;
        };
        if !log.leads() {
            return false;
        }
        let term = log.election().term;
        if known_calls.term != term {
            let entries = log.entries(0, log.length()).iter();
            let calls = entries.filter_map(|entry| entry.what.publish_call()).collect();
            *known_calls = PublishedCalls { term, calls };
        }
        known_calls.calls.contains(&call)
    }

    fn length(&self) -> u64 {
        match &self.machine {
            InSync::Replica(log) => log.length(),
            InSync::Controller(_) => 0,
        }
    }

    /// Appends a publisher's event, unless it is a duplicate.
    fn publish(
        &mut self,
        now: Instant,
        task: TaskId,
        published: PublishedEvent,
        outputs: &mut Vec<Effect<Self>>,
    ) {
        let call = published.call;
        if self.is_duplicate(call) {
            return self.machine.step(now, Input::Confirm { request: task }, outputs);
        }
        let old_length = self.length();
        let input = Input::Append {
            request: Some(task),
            what: self.assign_event_numbers(LogRecord::Published(published), now),
        };
        self.machine.step(now, input, outputs);
        // The log may have rejected the event.
        let is_appended = self.length() > old_length;
        if let Some(known_calls) = self.published_calls.as_mut().filter(|_| is_appended) {
            known_calls.calls.insert(call);
        }
    }
}

impl Protocol for LogProcess {
    type Message = Message<LogRecord>;
    type Record = machine::Record<LogRecord>;
    type Timer = Timer;
    type Reply = Reply;
    type Input = Input<TaskId, LogRecord>;

    const USES_MONOTONIC_CLOCK: bool = true;

    fn recover(&mut self, _: u32, log: &[Self::Record], outputs: &mut Vec<Effect<Self>>) {
        self.machine = InSync::recover(self.settings, self.replica_number, log, outputs);
        if std::mem::take(&mut self.has_left)
            && let InSync::Replica(log) = &self.machine
        {
            log.report_to_controller(outputs);
        }
    }

    fn step(&mut self, now: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        match input {
            Input::Append { request: Some(task), what: LogRecord::Published(published) } => {
                self.publish(now, task, published, outputs);
            }
            Input::Append { request, what } => {
                let record = self.assign_event_numbers(what, now);
                self.machine.step(now, Input::Append { request, what: record }, outputs);
            }
            input => self.machine.step(now, input, outputs),
        }
    }

    fn stop(&mut self, log: &[Self::Record], _: &mut dyn Runtime) {
        self.timers.stop();
        self.last_observed = None;
        if let Some(known_calls) = &mut self.published_calls {
            *known_calls = PublishedCalls::default();
        }
        self.machine = InSync::recover(self.settings, self.replica_number, log, &mut Vec::new());
    }

    fn requested(task: TaskId, request: &Request, _: u64) -> Result<Self::Input, Outcome> {
        Ok(Input::Append {
            request: Some(task),
            // The time and the event number are assigned on append.
            what: LogRecord::Published(PublishedEvent {
                event: *request,
                call: request.call,
                arrived_at: Instant::ZERO,
            }),
        })
    }

    fn received(from: u32, message: Self::Message) -> Self::Input {
        Input::Received { from, message }
    }

    fn synced(&mut self, records: u64, _: u64) -> Self::Input {
        Input::Synced { records }
    }

    fn setting(&mut self, timer: Timer) -> TimerKey {
        self.timers.set(timer as usize)
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let timer = self.timers.expired(key)?;
        Some(Input::Timer([Timer::Ask, Timer::Repeat, Timer::Check][timer]))
    }

    fn kind(message: &Self::Message) -> MessageKind {
        match message {
            Message::Ping(_) => MessageKind::Heartbeat,
            Message::Pong | Message::Stored { .. } => MessageKind::Acknowledge,
            Message::Alter(_) => MessageKind::Digest,
            Message::Entries { .. } => MessageKind::Entries,
            Message::Differs { .. } => MessageKind::Mismatch,
        }
    }

    /// For `NotLeader`, the value is the leader's 1-based number, or 0 if the leader is unknown.
    fn outcome(reply: &Reply) -> (Outcome, u32) {
        match reply {
            Reply::Kept => (Outcome::Success, 0),
            Reply::TooFew => (Outcome::Unavailable, 0),
            Reply::NotLeader { hint } => (Outcome::NotLeader, hint.map_or(0, |leader| leader + 1)),
            Reply::Deposed => (Outcome::Deposed, 0),
        }
    }

    fn must_hand_over(&self) -> Option<bool> {
        match &self.machine {
            InSync::Replica(log) => (self.settings.replicas > 1).then(|| log.is_in_sync()),
            InSync::Controller(_) => None,
        }
    }

    fn hand_over(&mut self, outputs: &mut Vec<Effect<Self>>) {
        if let InSync::Replica(log) = &mut self.machine {
            log.leave(outputs);
            self.has_left = true;
        }
    }

    fn leads(&self) -> Option<u64> {
        match &self.machine {
            InSync::Replica(log) => log.leads().then(|| log.election().term),
            InSync::Controller(_) => None,
        }
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        let settings = settings.downcast::<Settings>();
        if let Some(settings) = settings.and_then(|broker| broker.replication) {
            self.settings = settings;
            self.machine.configure(settings);
        }
    }

    /// Observes the replica's role and, for a leader, the ISR size.
    fn observe_step(&mut self, run: &mut dyn Runtime) {
        let InSync::Replica(log) = &self.machine else {
            return;
        };
        let election = log.election();
        let (role, isr_size) = if log.leads() {
            (ReplicaRole::Leader, election.in_sync.count_ones())
        } else {
            (ReplicaRole::Follower, 0)
        };
        let term = election.term as u32;
        let previous_state = self.last_observed;
        self.last_observed = Some((role, term, isr_size));
        if previous_state.map(|(role, term, _)| (role, term)) != Some((role, term)) {
            run.observe(Observed::Became { role, term });
        }
        if log.leads() && previous_state != self.last_observed {
            run.observe(Observed::InSync { replicas: isr_size });
        }
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        if let (InSync::Replica(log), Some((role, term, _))) = (&self.machine, self.last_observed) {
            run.report(&[
                (ReportName::Role, role as u64),
                (ReportName::Term, term.into()),
                (ReportName::LogLength, log.length()),
            ]);
        }
    }
}
