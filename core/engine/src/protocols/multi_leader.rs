//! A store whose replicas all take writes, see [`netsplit_machines::replication::multi_leader`].

use netsplit_base::collections::SortedSet;
use netsplit_base::time::Instant;
use netsplit_machines::replication::multi_leader::{
    Change, Dot, Input, Message, MultiLeader, MultiLeaderSettings, Reply, Timer, Write,
};

use crate::driver::{ConsistencyLevel, Driver, Replica};
use crate::driver::{Effect, Incoming, Job, MachineSettings, Protocol, Runtime, TaskId, TimerKey};
use crate::packet::Request;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName, Verb};

/// One replica of a multi-leader store, with its timer state.
#[derive(Clone)]
pub(super) struct MultiLeaderReplica {
    machine: MultiLeader<TaskId>,
    replica_index: u32,
    settings: MultiLeaderSettings,
    /// Number of crashes so far. Send timers from before a crash are ignored; anti-entropy delivers those writes.
    incarnation: u32,
    /// The generation of the anti-entropy timer.
    anti_entropy_generation: u32,
    /// Writes that the replica has applied or queued. Anti-entropy sends queued writes again, and they must not be applied twice.
    received_writes: SortedSet<Dot>,
    /// True from a disk loss until the replica has its own writes back.
    needs_resync: bool,
    /// True if the latest input was a client's write.
    is_writing: bool,
}

/// The id of the anti-entropy timer. Delayed-write timers use the id `incarnation + 1`, so they never collide with it.
const ANTI_ENTROPY_TIMER: u32 = 0;

/// The id of the timer that rejects reads that have waited too long.
const READ_TIMEOUT_TIMER: u32 = u32::MAX;

impl MultiLeaderReplica {
    pub(super) fn new(me: u32, settings: MultiLeaderSettings) -> Self {
        Self {
            machine: MultiLeader::recover(settings, me, &[], &mut Vec::new()),
            replica_index: me,
            settings,
            incarnation: 0,
            anti_entropy_generation: 0,
            received_writes: SortedSet::new(),
            needs_resync: false,
            is_writing: false,
        }
    }
}

impl Protocol for MultiLeaderReplica {
    type Message = Message;
    type Record = Write;
    type Timer = Timer;
    type Reply = Reply;
    type Input = Input<TaskId>;

    /// Replays the log without recording its writes as new observations.
    fn recover(&mut self, incarnation: u32, log: &[Write], outputs: &mut Vec<Effect<Self>>) {
        self.incarnation = incarnation;
        self.received_writes = log.iter().map(|write| write.dot).collect();
        self.machine = MultiLeader::recover(self.settings, self.replica_index, log, outputs);
        self.machine.changes().for_each(drop);
        if self.needs_resync {
            self.machine.resync();
        }
    }

    fn step(&mut self, now: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        self.is_writing = matches!(input, Input::Write { .. });
        self.machine.step(now, input, outputs);
        self.needs_resync = self.machine.is_resyncing();
    }

    fn lose_disk(&mut self) {
        self.needs_resync = true;
    }

    /// Observed as an erased disk that gets its surviving writes back at once.
    fn lose_records(&mut self, log: &[Write], run: &mut dyn Runtime) {
        self.lose_disk();
        run.observe(Observed::Crashed { after: 0 });
        self.machine =
            MultiLeader::recover(self.settings, self.replica_index, log, &mut Vec::new());
        self.observe_step(run);
    }

    fn stop(&mut self, _: &[Write], _: &mut dyn Runtime) {
        self.anti_entropy_generation += 1;
    }

    fn requested(task: TaskId, request: &Request, seen: u64) -> Result<Self::Input, Outcome> {
        let key = request.key;
        match request.verb {
            Verb::Read => Ok(Input::Read { request: task, key, seen }),
            Verb::Write | Verb::Event => {
                Ok(Input::Write { request: task, key, value: request.written(), seen })
            }
            // Unreachable: validation rejects compare-and-set on a multi-leader store.
            Verb::CompareAndSet => Err(Outcome::Error),
        }
    }

    fn received(from: u32, message: Message) -> Self::Input {
        Input::Received { from, message }
    }

    fn incoming(&mut self, message: Message, run: &dyn Runtime) -> Incoming<Message> {
        match message {
            Message::Writes(writes) if run.job_threads(Job::Apply) > 0 => {
                let unseen_writes =
                    writes.iter().filter(|write| self.received_writes.insert(write.dot));
                Incoming::Writes(
                    unseen_writes.map(|write| Message::Writes([*write].into())).collect(),
                )
            }
            Message::Writes(_) | Message::Digest(_) => Incoming::Free(message),
        }
    }

    /// A read releases its thread, because it may have to wait for a write from another replica.
    fn frees_thread(&self, request: &Request) -> bool {
        !request.verb.mutates()
    }

    fn synced(&mut self, records: u64, _: u64) -> Self::Input {
        Input::Synced { records }
    }

    fn setting(&mut self, timer: Timer) -> TimerKey {
        match timer {
            Timer::Exchange => {
                self.anti_entropy_generation += 1;
                TimerKey { timer: ANTI_ENTROPY_TIMER, setting: self.anti_entropy_generation }
            }
            Timer::Release(number) => TimerKey { timer: self.incarnation + 1, setting: number },
            Timer::Refuse => TimerKey { timer: READ_TIMEOUT_TIMER, setting: self.incarnation },
        }
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let (is_valid, timer) = match key.timer {
            ANTI_ENTROPY_TIMER => (key.setting == self.anti_entropy_generation, Timer::Exchange),
            READ_TIMEOUT_TIMER => (key.setting == self.incarnation, Timer::Refuse),
            incarnation => (incarnation == self.incarnation + 1, Timer::Release(key.setting)),
        };
        is_valid.then_some(Input::Timer(timer))
    }

    fn kind(message: &Message) -> MessageKind {
        match message {
            Message::Writes(_) => MessageKind::Entries,
            Message::Digest(_) => MessageKind::Digest,
        }
    }

    fn outcome(reply: &Reply) -> (Outcome, u32) {
        match reply {
            Reply::Value { value, .. } => (Outcome::Success, value.unwrap_or(0)),
            Reply::Written { .. } => (Outcome::Success, 0),
            Reply::Behind => (Outcome::Unavailable, 0),
        }
    }

    fn shown(&self, reply: &Reply) -> u64 {
        match reply {
            Reply::Value { timestamp, .. } | Reply::Written { timestamp }
                if self.settings.sessions =>
            {
                *timestamp
            }
            Reply::Value { .. } | Reply::Written { .. } | Reply::Behind => 0,
        }
    }

    /// Every replica accepts writes, so there is no single leader.
    fn leads(&self) -> Option<u64> {
        None
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<MultiLeaderSettings>() {
            self.settings = *settings;
            self.machine.configure(*settings);
        }
    }

    fn observe_step(&mut self, run: &mut dyn Runtime) {
        for change in self.machine.changes() {
            run.observe(to_observation(&change));
        }
    }

    /// Records a local write at the moment it is accepted, because that moment determines its causal dependencies.
    fn observe_record(&mut self, write: &Write, run: &mut dyn Runtime) {
        if self.is_writing {
            run.observe(Observed::Written {
                key: write.key,
                value: write.value,
                number: write.dot.number,
            });
        }
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        run.report(&[
            (ReportName::Keys, self.machine.keys()),
            (ReportName::LogLength, self.machine.writes()),
        ]);
    }
}

/// Converts a change to an observation. Replica indices fit a byte: a store has at most nine.
fn to_observation(change: &Change) -> Observed {
    match *change {
        Change::Merged(write, counts) => Observed::Merged {
            key: write.key,
            value: write.value,
            number: write.dot.number,
            replica: write.dot.replica as u8,
            counts,
        },
        Change::Updated(key, update, content) => Observed::Updated { key, update, content },
        Change::Replaced(write) => Observed::Replaced {
            key: write.key,
            value: write.value,
            number: write.dot.number,
            replica: write.dot.replica as u8,
        },
    }
}

impl MachineSettings for MultiLeaderSettings {
    fn driver(&self, replica_index: u32, _: u32) -> Box<dyn Driver> {
        Box::new(Replica::new(replica_index, MultiLeaderReplica::new(replica_index, *self)))
    }

    /// Counts a local sync and a timer, and three events for each other replica: a message, an apply job and a sync.
    fn expected_events(&self) -> f64 {
        2.0 + 3.0 * f64::from(self.replicas - 1)
    }

    fn read_promise(&self) -> ConsistencyLevel {
        if self.dependencies {
            ConsistencyLevel::Dependencies
        } else if self.sessions {
            ConsistencyLevel::Session
        } else {
            ConsistencyLevel::Unsaid
        }
    }
}
