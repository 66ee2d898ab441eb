//! The driver of a projection: it applies its event store's events and serves reads from the result.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::random::{DrawKey, Purpose};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::{Address, Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{Packet, Request, SessionToken};
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{MessageKind, NO_REQUEST, Observed, Outcome, ReportName};
use netsplit_machines::events::{EntityEvent, LogReader, ReaderInput, ReaderOutput, SourceChange};

use super::driver::{Batch, PollRequest};
use super::plan::ProjectionSettings;

/// A projection's state and log offset.
#[derive(Clone)]
pub(super) struct ProjectionDriver {
    settings: ProjectionSettings,
    /// The replica number.
    replica_number: u32,
    reader: LogReader,
    /// The newest applied event of each entity.
    newest_events: SortedMap<u32, u32>,
    /// The IDs of all applied events.
    applied_ids: SortedSet<u32>,
    /// The batch that is being applied.
    batch: Vec<EntityEvent>,
    checkpoint: Option<Checkpoint>,
    readiness: Readiness,
    /// The start of the rebuild in progress, if any.
    rebuild_started_at: Option<Instant>,
    /// The reads that are waiting for an event, keyed by event ID.
    waiting_reads: SortedMap<u32, Vec<(TaskId, u32)>>,
    /// True while a poll is in flight.
    is_polling: bool,
    has_slept: bool,
    /// The generation of the current timer. Older timers are ignored.
    timer_generation: u32,
}

/// A copy of a projection's state that is saved on disk.
#[derive(Clone, Default)]
struct Checkpoint {
    position: u32,
    newest_events: SortedMap<u32, u32>,
    applied_ids: SortedSet<u32>,
}

/// Readiness of a projection to answer reads.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Readiness {
    Ready,
    /// The projection is rebuilding, and does not know the log's length yet.
    Starting,
    /// The projection is rebuilding, and must reach this offset.
    CatchingUp(u32),
}

impl ProjectionDriver {
    pub(super) fn new(settings: ProjectionSettings, number: u32) -> Self {
        Self {
            settings,
            replica_number: number,
            reader: LogReader::default(),
            newest_events: SortedMap::new(),
            applied_ids: SortedSet::new(),
            batch: Vec::new(),
            checkpoint: None,
            readiness: Readiness::Ready,
            rebuild_started_at: None,
            waiting_reads: SortedMap::new(),
            is_polling: false,
            has_slept: false,
            timer_generation: 0,
        }
    }

    /// The trace id of the polls, which belong to no client request.
    fn poll_trace_id(&self) -> u64 {
        let process_id = u64::from(self.settings.node) << 16 | u64::from(self.replica_number);
        process_id << 32 | u64::from(NO_REQUEST)
    }

    /// Passes an input to the log reader and executes its output. `events` is the batch just received.
    fn step(&mut self, input: ReaderInput, events: Vec<EntityEvent>, run: &mut dyn Runtime) {
        match self.reader.step(input) {
            None => {}
            Some(ReaderOutput::Ask(offset)) => self.send_poll(offset, run),
            Some(ReaderOutput::Work) => {
                self.batch = events;
                let duration = self.apply_time(run);
                self.wake_after(duration, run);
            }
            Some(ReaderOutput::Sleep) => self.schedule_poll(run),
        }
        self.update_readiness(run);
        self.checkpoint_if_due(run.now());
    }

    /// Waits for the next poll. The first wait has a random length, so that projections do not poll in lockstep.
    fn schedule_poll(&mut self, run: &mut dyn Runtime) {
        let mut wait = self.settings.poll_interval;
        if !std::mem::replace(&mut self.has_slept, true) {
            wait = wait.scaled(run.draw(Purpose::Timer, DrawKey::ordinal(0)).uniform());
        }
        self.wake_after(wait, run);
    }

    fn checkpoint_if_due(&mut self, now: Instant) {
        let is_due = self.settings.checkpoint_at.is_some_and(|at| at <= now);
        if is_due && self.checkpoint.is_none() && self.readiness == Readiness::Ready {
            self.checkpoint = Some(Checkpoint {
                position: self.reader.position(),
                newest_events: self.newest_events.clone(),
                applied_ids: self.applied_ids.clone(),
            });
        }
    }

    fn update_readiness(&mut self, run: &mut dyn Runtime) {
        if self.readiness == Readiness::Ready {
            return;
        }
        let position = self.reader.position();
        if self.rebuild_started_at.is_none() {
            // Report the lower offset now, because no further event may arrive.
            run.observe(Observed::Source(SourceChange::Shown { events: position }));
        }
        let started_at = *self.rebuild_started_at.get_or_insert(run.now());
        if matches!(self.readiness, Readiness::CatchingUp(all) if position >= all) {
            self.readiness = Readiness::Ready;
            self.rebuild_started_at = None;
            let duration = run.now() - started_at;
            run.observe(Observed::Source(SourceChange::Rebuilt { took: duration.into() }));
        }
    }

    /// Polls the event store, and starts a timer to poll again if no response arrives.
    fn send_poll(&mut self, offset: u32, run: &mut dyn Runtime) {
        self.end_poll(Outcome::Timeout, run);
        self.is_polling = true;
        run.attempt(self.settings.route, true);
        let conversation = self.poll_trace_id();
        run.begin_own_conversation(conversation);
        let payload = run.letters().post(PollRequest {
            trace_id: conversation,
            offset,
            max_batch_size: self.settings.batch_size,
        });
        let address =
            Address { route: self.settings.route, back: false, caller: self.replica_number };
        run.converse(conversation, address, MessageKind::Digest, payload);
        self.wake_after(self.settings.timeout, run);
    }

    fn end_poll(&mut self, outcome: Outcome, run: &mut dyn Runtime) {
        if std::mem::replace(&mut self.is_polling, false) {
            run.attempt_ended(self.settings.route, outcome);
        }
    }

    /// Sets the only timer. The poll interval, batch processing and the poll timeout never overlap.
    fn wake_after(&mut self, delay: Span, run: &mut dyn Runtime) {
        self.timer_generation += 1;
        let generation = self.timer_generation;
        run.wake_after(delay, TimerKey { timer: 0, setting: generation });
    }

    fn apply_time(&self, run: &dyn Runtime) -> Span {
        let time = |event: &EntityEvent| {
            let key = DrawKey::ordinal(u64::from(event.id));
            run.work(key, &self.settings.apply_time)
        };
        let times = self.batch.iter().map(time);
        times.fold(Span::ZERO, |sum, time| sum + time)
    }

    /// Makes the applied batch visible, atomically.
    fn expose_batch(&mut self, run: &mut dyn Runtime) {
        let batch = std::mem::take(&mut self.batch);
        for event in &batch {
            self.newest_events.insert(event.entity, event.id);
            self.applied_ids.insert(event.id);
        }
        self.step(ReaderInput::Worked, Vec::new(), run);
        for event in batch {
            for (task, key) in self.waiting_reads.remove(&event.id).unwrap_or_default() {
                self.serve_read(task, key, run);
            }
        }
        let offset = self.reader.position();
        run.observe(Observed::Source(SourceChange::Shown { events: offset }));
        self.report_offset(run);
    }

    fn serve_read(&self, task: TaskId, key: u32, run: &mut dyn Runtime) {
        let newest_event = self.newest_events.get(&key).copied();
        run.reply(task, Outcome::Success, newest_event.unwrap_or(0));
    }

    /// Resets the state to the checkpoint, or to the start of the log if there is none.
    fn reset_to_checkpoint(&mut self) {
        let checkpoint = self.checkpoint.clone().unwrap_or_default();
        self.reader = LogReader::at(checkpoint.position);
        (self.newest_events, self.applied_ids) = (checkpoint.newest_events, checkpoint.applied_ids);
        self.batch.clear();
        self.readiness = Readiness::Starting;
        self.rebuild_started_at = None;
    }

    fn report_offset(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Seen, u64::from(self.reader.position()))]);
    }
}

impl Driver for ProjectionDriver {
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        self.step(ReaderInput::Wakes, Vec::new(), run);
        self.report_offset(run);
    }

    /// Serves a read, which waits for the event in its session token, if any.
    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        if request.verb.mutates() {
            run.reply(task, Outcome::BadRequest, 0);
        } else if self.readiness != Readiness::Ready {
            run.reply(task, Outcome::ServiceUnavailable, 0);
        } else if let SessionToken::Write(value) = request.payload().session()
            && !self.applied_ids.contains(&value)
        {
            let waiters = self.waiting_reads.entry(value).or_default();
            waiters.push((task, request.key));
            run.park(task);
        } else {
            self.serve_read(task, request.key, run);
        }
    }

    /// Rebuilds the projection.
    fn flush(&mut self) {
        self.reset_to_checkpoint();
    }

    /// Handles a batch from the event store.
    fn receive(&mut self, _: u32, _: &Packet, payload: PayloadHandle, run: &mut dyn Runtime) {
        let Some(batch) = run.letters().open::<Batch>(payload) else {
            return;
        };
        self.end_poll(Outcome::Success, run);
        if self.readiness == Readiness::Starting {
            self.readiness = Readiness::CatchingUp(batch.log_length);
        }
        let count = batch.events.len() as u32;
        let input = ReaderInput::Received {
            after: batch.offset,
            count,
            more: batch.offset + count < batch.log_length,
        };
        self.step(input, batch.events, run);
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if key.setting != self.timer_generation {
            return;
        }
        if self.reader.is_at_work() {
            self.expose_batch(run);
        } else {
            self.step(ReaderInput::Wakes, Vec::new(), run);
        }
    }

    fn synced(&mut self, _: &mut dyn Runtime) {}

    fn crash(&mut self, run: &mut dyn Runtime) {
        self.end_poll(Outcome::Cancelled, run);
        self.timer_generation += 1;
        self.waiting_reads.clear();
        self.batch.clear();
        self.reader = LogReader::at(self.reader.position());
        if self.settings.is_volatile {
            self.reset_to_checkpoint();
        }
        self.report_offset(run);
    }

    fn lose_disk(&mut self) {
        self.checkpoint = None;
        self.reset_to_checkpoint();
    }

    fn records(&self) -> u64 {
        let saved_state = self.checkpoint.as_ref();
        let checkpoint_records = saved_state
            .map_or(0, |checkpoint| checkpoint.newest_events.len() + checkpoint.applied_ids.len());
        (self.newest_events.len() + self.applied_ids.len() + checkpoint_records) as u64
    }

    fn stored_events(&self) -> Vec<(u16, u32)> {
        let route = self.settings.route;
        self.applied_ids.iter().map(|event| (route, *event)).collect()
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<ProjectionSettings>() {
            self.settings = settings.clone();
        }
    }
}
