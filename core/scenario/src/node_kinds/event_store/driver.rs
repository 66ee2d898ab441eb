//! The driver of an event store: it logs and applies events, takes snapshots, and replays after a restart.

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{DrawKey, Purpose};
use netsplit_base::time::Span;
use netsplit_engine::driver::{
    Address, Driver, MachineSettings, Runtime, TaskId, TimerKey, begin_sync,
};
use netsplit_engine::kernel::Disk;
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{MessageKind, Observed, Outcome, ReportName, Verb};
use netsplit_machines::events::{Appended, EntityEvent, EventStore, ExpectedVersion, SourceChange};

use super::plan::Settings;

/// The maximum amount that an event adds to a balance.
const MAX_AMOUNT: u32 = 100;

/// A projection's poll request.
#[derive(Clone, Copy, Debug)]
pub(super) struct PollRequest {
    /// The trace ID that the projection and its event store use for polls.
    pub(super) trace_id: u64,
    /// The projection's offset in the log.
    pub(super) offset: u32,
    /// The maximum batch size.
    pub(super) max_batch_size: u32,
}

/// Events for a projection.
#[derive(Clone, Debug)]
pub(super) struct Batch {
    /// The offset of the first event in the batch.
    pub(super) offset: u32,
    pub(super) events: Vec<EntityEvent>,
    /// The length of the log.
    pub(super) log_length: u32,
}

/// An event store's state machine, its disk, and its snapshot or replay stage.
#[derive(Clone)]
pub(super) struct EventStoreDriver {
    settings: Settings,
    machine: EventStore,
    disk: Disk<EntityEvent, DiskWaiter>,
    stage: Stage,
    /// The generation of the current timer. Older timers are ignored.
    timer_generation: u32,
    /// The current code version.
    code_version: u32,
    /// The last balance reported to observers for each entity.
    reported_balances: SortedMap<u32, i32>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Stage {
    /// Events are written to disk as they arrive.
    Open,
    /// A snapshot is being written, which blocks other disk writes.
    Snapshotting,
    /// The store is replaying its log and serves no requests. Projections can still poll the log.
    Replaying { events: u32, took: Span },
}

/// An entry that waits for the disk.
#[derive(Clone, Copy)]
enum DiskWaiter {
    /// An event and the task that waits for it.
    Event(TaskId, EntityEvent),
    /// A response that depends on events which may not be durable yet.
    Answer(TaskId, Outcome),
}

impl EventStoreDriver {
    pub(super) fn new(settings: Settings) -> Self {
        Self {
            settings,
            machine: EventStore::default(),
            disk: Disk::default(),
            stage: Stage::Open,
            timer_generation: 0,
            code_version: 0,
            reported_balances: SortedMap::new(),
        }
    }

    fn append(
        &mut self,
        task: TaskId,
        request: &Request,
        expected: ExpectedVersion,
        run: &mut dyn Runtime,
    ) {
        let key = DrawKey::ordinal(u64::from(request.request));
        let amount = run.draw(Purpose::Operation, key).below(MAX_AMOUNT) + 1;
        let event = EntityEvent {
            entity: request.key,
            id: request.written(),
            amount: amount.cast_signed(),
        };
        match self.machine.append(event, expected) {
            Appended::New => {
                self.disk.append(event);
                // The event was just appended, so it always waits for the next fsync.
                self.disk.wait(DiskWaiter::Event(task, event));
                self.start_sync(run);
            }
            Appended::Known => self.reply_when_durable(task, request.key, Outcome::Success, run),
            Appended::Refused => self.reply_when_durable(task, request.key, Outcome::Conflict, run),
        }
    }

    /// Responds once the entity's events are durable, so that a crash cannot invalidate the response.
    fn reply_when_durable(
        &mut self,
        task: TaskId,
        entity: u32,
        outcome: Outcome,
        run: &mut dyn Runtime,
    ) {
        let ready_reply = if self.machine.is_ahead(entity) {
            self.disk.wait(DiskWaiter::Answer(task, outcome))
        } else {
            Some(DiskWaiter::Answer(task, outcome))
        };
        if ready_reply.is_some() {
            run.reply(task, outcome, 0);
        }
    }

    /// Starts an fsync, unless the disk is busy.
    fn start_sync(&mut self, run: &mut dyn Runtime) {
        if self.stage == Stage::Open {
            begin_sync(&mut self.disk, run);
        }
    }

    /// How often an event is applied: twice if the injected bug affects it.
    fn apply_count(&self, event: &EntityEvent, run: &dyn Runtime) -> i32 {
        let key = DrawKey::ordinal(u64::from(event.id));
        let draw = run.lasting_draw(Purpose::Error, key);
        let hits_bug = draw.chance(self.settings.double_apply_ratio);
        if hits_bug { 2 } else { 1 }
    }

    /// Applies an event that has become durable.
    fn apply(&mut self, event: EntityEvent, run: &mut dyn Runtime) {
        let count = self.apply_count(&event, run);
        let balance = self.machine.apply(event, count).balance;
        let EntityEvent { entity, id, amount } = event;
        self.reported_balances.insert(entity, balance);
        run.observe(Observed::Source(SourceChange::Appended { entity, id, amount, balance }));
    }

    /// Starts a snapshot if one is due. It blocks other disk writes.
    fn begin_snapshot(&mut self, run: &mut dyn Runtime) {
        let new_events = self.replay_backlog();
        let is_due = |interval: u32| new_events >= u64::from(interval);
        if self.stage == Stage::Open && self.settings.events_per_snapshot.is_some_and(is_due) {
            let entities = self.machine.begin_snapshot();
            self.enter_stage(
                Stage::Snapshotting,
                self.settings.snapshot_entity_time * entities as u64,
                run,
            );
        }
    }

    /// Enters a stage and schedules its end.
    fn enter_stage(&mut self, stage: Stage, duration: Span, run: &mut dyn Runtime) {
        self.stage = stage;
        self.timer_generation += 1;
        let generation = self.timer_generation;
        run.wake_after(duration, TimerKey { timer: 0, setting: generation });
    }

    /// Observes the balances that a restart has changed.
    fn observe_restored(&mut self, run: &mut dyn Runtime) {
        for (entity, state) in self.machine.entities() {
            let balance = state.balance;
            if self.reported_balances.insert(entity, balance) != Some(balance) {
                let change = SourceChange::Restored { entity, balance };
                run.observe(Observed::Source(change));
            }
        }
    }

    /// The number of events that a restart would have to replay.
    fn replay_backlog(&self) -> u64 {
        (self.disk.durable().len() - self.machine.saved()) as u64
    }

    fn report_state(&self, run: &mut dyn Runtime) {
        run.report(&[
            (ReportName::Keys, self.machine.entities().len() as u64),
            (ReportName::LogLength, self.disk.records()),
            (ReportName::ToReplay, self.replay_backlog()),
        ]);
    }
}

impl Driver for EventStoreDriver {
    /// Loads the last snapshot and replays the later events. Each loaded entity and replayed event adds to the recovery time.
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        if !self.settings.trusts_any {
            self.machine.distrust(self.code_version);
        }
        let mut machine = std::mem::take(&mut self.machine);
        let log = self.disk.durable();
        let (loaded_entities, replayed_events) =
            machine.recover(log, |event| self.apply_count(event, &*run));
        self.machine = machine;
        if incarnation > 0 {
            let duration = self.settings.snapshot_entity_time * loaded_entities as u64
                + self.settings.replay_event_time * replayed_events as u64;
            let events = replayed_events as u32;
            self.enter_stage(Stage::Replaying { events, took: duration }, duration, run);
        }
        self.report_state(run);
    }

    fn is_recovering(&self) -> bool {
        matches!(self.stage, Stage::Replaying { .. })
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if self.is_recovering() {
            return run.reply(task, Outcome::ServiceUnavailable, 0);
        }
        match request.verb {
            Verb::Read => {
                let entity = self.machine.entity(request.key);
                run.reply(task, Outcome::Success, entity.map_or(0, |entity| entity.newest));
            }
            Verb::Write | Verb::Event => self.append(task, request, ExpectedVersion::Any, run),
            Verb::CompareAndSet => {
                let expected = ExpectedVersion::Newest(request.expected());
                self.append(task, request, expected, run);
            }
        }
    }

    /// Responds to a projection's poll with a batch of durable events.
    fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        payload: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        let Some(poll_request) = run.letters().open::<PollRequest>(payload) else {
            return;
        };
        let log = self.disk.durable();
        let unread_events = log.get(poll_request.offset as usize..).unwrap_or_default();
        let batch = Batch {
            offset: poll_request.offset,
            events: unread_events[..unread_events.len().min(poll_request.max_batch_size as usize)]
                .to_vec(),
            log_length: log.len() as u32,
        };
        let address = Address { route: run.route_of(packet), back: true, caller: from };
        let response = run.letters().post(batch);
        run.converse(poll_request.trace_id, address, MessageKind::Entries, response);
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if key.setting != self.timer_generation {
            return;
        }
        match std::mem::replace(&mut self.stage, Stage::Open) {
            Stage::Open => {}
            Stage::Snapshotting => {
                let events = self.machine.end_snapshot() as u32;
                run.observe(Observed::Source(SourceChange::Snapshot { events }));
            }
            Stage::Replaying { events, took } => {
                run.observe(Observed::Source(SourceChange::Replayed { events, took: took.into() }));
                self.observe_restored(run);
            }
        }
        self.start_sync(run);
        self.report_state(run);
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        self.disk.end_sync();
        while let Some(waiter) = self.disk.next_ready() {
            match waiter {
                DiskWaiter::Event(task, event) => {
                    self.apply(event, run);
                    run.reply(task, Outcome::Success, 0);
                }
                DiskWaiter::Answer(task, outcome) => run.reply(task, outcome, 0),
            }
        }
        self.begin_snapshot(run);
        self.start_sync(run);
        self.report_state(run);
    }

    fn crash(&mut self, run: &mut dyn Runtime) {
        self.disk.crash();
        self.machine.crash();
        self.stage = Stage::Open;
        self.timer_generation += 1;
        self.report_state(run);
    }

    fn lose_disk(&mut self) {
        self.disk = Disk::default();
        self.machine = EventStore::default();
    }

    fn records(&self) -> u64 {
        self.disk.records() + self.machine.entities().len() as u64
    }

    fn leads(&self) -> Option<u64> {
        Some(0)
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.code_version +=
                u32::from(settings.double_apply_ratio != self.settings.double_apply_ratio);
            self.settings = *settings;
        }
    }
}
