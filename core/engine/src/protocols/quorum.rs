//! A quorum store, see [`netsplit_machines::replication::quorum`]. Every process is both a replica and a coordinator, unless the store has
//! dedicated coordinators or spares.

use crate::driver::{ConsistencyLevel, Driver, Replica};

use netsplit_base::collections::SortedMap;
use netsplit_base::random::RandomKey;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_machines::replication::quorum::{
    Input, Quorum, QuorumMessage, QuorumReply, QuorumSettings, Record, Round, Timer,
};

use crate::driver::operation_keys::RoundTrip;
use crate::driver::{
    Checkpoint, Effect, Incoming, Job, MachineSettings, Protocol, Runtime, TaskId, TimerKey,
};
use crate::packet::Request;
use crate::plan::Plan;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReportName, Verb};

/// The number of timer kinds. A timer's id is `incarnation * TIMER_KINDS + kind`.
const TIMER_KINDS: u32 = 4;

/// One process of a quorum store: a replica, a spare or a dedicated coordinator. Replicas have the lowest indices.
#[derive(Clone)]
pub(super) struct QuorumReplica {
    quorum: Quorum<TaskId>,
    process_index: u32,
    /// The incarnation: the number of crashes so far.
    life: u32,
    settings: QuorumSettings,
    /// Number of durable records observed so far, across restarts.
    observed_count: usize,
    checkpoint: Checkpoint<RecordKey, Record>,
}

/// Identifies a stored record by `(intended replica, data key)`. The replica is set only for a hinted write.
type RecordKey = (Option<u32>, u32);

/// Merges a record into a checkpoint, keeping the newest version of each key and dropping hints that were handed off.
fn compact_record(records: &mut SortedMap<RecordKey, Record>, record: Record) {
    let version = |record: &Record| match *record {
        Record::Copy { copy, .. } | Record::Hint { copy, .. } => Some(copy),
        Record::HandedOver { .. } => None,
    };
    let record_key = match record {
        Record::Copy { key, .. } => (None, key),
        Record::Hint { home, key, .. } | Record::HandedOver { home, key } => (Some(home), key),
    };
    match version(&record) {
        None => {
            records.remove(&record_key);
        }
        // Writes may arrive out of order, so the version decides, not the position in the log.
        new if records.get(&record_key).and_then(version) < new => {
            records.insert(record_key, record);
        }
        Some(_) => {}
    }
}

impl QuorumReplica {
    pub(super) fn new(me: u32, settings: QuorumSettings) -> Self {
        Self {
            quorum: Quorum::recover(settings, me, 0, &[]),
            process_index: me,
            life: 0,
            settings,
            observed_count: 0,
            checkpoint: Checkpoint::default(),
        }
    }
}

impl Protocol for QuorumReplica {
    type Message = QuorumMessage;
    type Record = Record;
    type Timer = Timer;
    type Reply = QuorumReply;
    type Input = Input<TaskId>;

    fn recover(&mut self, incarnation: u32, log: &[Record], outputs: &mut Vec<Effect<Self>>) {
        self.life = incarnation;
        let log = self.checkpoint.compact(log, compact_record);
        // Round ids include the incarnation, so a late response from before the crash cannot count towards a new quorum.
        self.quorum = Quorum::recover(self.settings, self.process_index, incarnation, &log);
        self.quorum.start(outputs);
    }

    fn step(&mut self, now: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        self.quorum.step(now, input, outputs);
    }

    fn stop(&mut self, _: &[Record], _: &mut dyn Runtime) {}

    fn lose_disk(&mut self) {
        self.observed_count = 0;
        self.checkpoint = Checkpoint::default();
    }

    /// Observed as an erased disk that gets its surviving copies back at once.
    fn lose_records(&mut self, log: &[Record], run: &mut dyn Runtime) {
        run.observe(Observed::Crashed { after: 0 });
        for record in self.checkpoint.compact(log, compact_record) {
            run.observe(observation_of(&record));
        }
        self.observed_count = log.len();
    }

    fn requested(task: TaskId, request: &Request, seen: u64) -> Result<Self::Input, Outcome> {
        let key = request.key;
        match request.verb {
            Verb::Read => Ok(Input::Read { request: task, key, seen }),
            Verb::Write | Verb::Event => {
                Ok(Input::Write { request: task, key, value: request.written(), seen })
            }
            // Unreachable: validation rejects compare-and-set on a quorum store.
            Verb::CompareAndSet => Err(Outcome::Error),
        }
    }

    fn received(from: u32, message: QuorumMessage) -> Self::Input {
        Input::Received { from, message }
    }

    /// Each replica read or write costs a thread pool job, even on the coordinator's own replica.
    fn incoming(&mut self, message: QuorumMessage, _: &dyn Runtime) -> Incoming<QuorumMessage> {
        match message {
            QuorumMessage::Read { .. } => Incoming::Request(Job::Read, message),
            QuorumMessage::Write { .. } | QuorumMessage::Hint { .. } => {
                Incoming::Request(Job::Write, message)
            }
            QuorumMessage::Compare { .. }
            | QuorumMessage::Value { .. }
            | QuorumMessage::Written { .. } => Incoming::Free(message),
        }
    }

    /// A coordinator always releases its thread. Otherwise it could starve the replica jobs that its quorum is waiting for.
    fn frees_thread(&self, _: &Request) -> bool {
        true
    }

    fn synced(&mut self, records: u64, _: u64) -> Self::Input {
        Input::Synced { records }
    }

    /// Encodes a timer as a key. No generation is needed, because timers are never reset and the state machine ignores timers of finished operations.
    fn setting(&mut self, timer: Timer) -> TimerKey {
        let (kind, round) = match timer {
            Timer::GiveUp(round) => (0, round),
            Timer::Silence { round, writes } => (1 + u32::from(writes), round),
            Timer::HandOver | Timer::Compare => {
                let incarnation = self.life;
                let number = u32::from(timer == Timer::Compare);
                let round = Round { incarnation, number };
                (3, round)
            }
        };
        debug_assert_eq!(round.incarnation, self.life, "a timer is set for a stale round");
        TimerKey { timer: round.incarnation * TIMER_KINDS + kind, setting: round.number }
    }

    /// Background timers from before a crash are dropped. The coordinator itself ignores timers of finished operations.
    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let round = Round { incarnation: key.timer / TIMER_KINDS, number: key.setting };
        let timer = match key.timer % TIMER_KINDS {
            0 => Timer::GiveUp(round),
            1 => Timer::Silence { round, writes: false },
            2 => Timer::Silence { round, writes: true },
            _ if round.incarnation != self.life => return None,
            _ if round.number == 0 => Timer::HandOver,
            _ => Timer::Compare,
        };
        Some(Input::Timer(timer))
    }

    fn kind(message: &QuorumMessage) -> MessageKind {
        match message {
            QuorumMessage::Read { .. } => MessageKind::Read,
            QuorumMessage::Write { .. } => MessageKind::Write,
            QuorumMessage::Hint { .. } => MessageKind::Hint,
            QuorumMessage::Compare { .. } => MessageKind::Digest,
            QuorumMessage::Value { .. } => MessageKind::Value,
            QuorumMessage::Written { .. } => MessageKind::Acknowledge,
        }
    }

    fn round_trip(message: &QuorumMessage) -> Option<RoundTrip> {
        let (round, phase, is_response) = match *message {
            QuorumMessage::Read { round, .. } => (round, 0, false),
            QuorumMessage::Value { round, .. } => (round, 0, true),
            QuorumMessage::Write { round, .. } | QuorumMessage::Hint { round, .. } => {
                (round, 1, false)
            }
            QuorumMessage::Written { round } => (round, 1, true),
            QuorumMessage::Compare { .. } => return None,
        };
        let operation = u64::from(round.incarnation) << 32 | u64::from(round.number);
        Some(RoundTrip { operation, phase, is_response })
    }

    fn is_in_flight(&self, operation: u64) -> bool {
        let round = Round { incarnation: (operation >> 32) as u32, number: operation as u32 };
        self.quorum.is_coordinating(round)
    }

    fn set_request_key(&mut self, key: RandomKey) {
        self.quorum.seed_read_routing(key);
    }

    /// There is no leader: the process that receives a request coordinates it.
    fn leads(&self) -> Option<u64> {
        None
    }

    /// Applies new settings, which take effect with the next operation.
    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<QuorumSettings>() {
            self.settings = *settings;
            self.quorum.configure(*settings);
        }
    }

    fn outcome(reply: &QuorumReply) -> (Outcome, u32) {
        match reply {
            QuorumReply::Value(stored) => (Outcome::Success, stored.map_or(0, |copy| copy.value)),
            QuorumReply::Written(_) => (Outcome::Success, 0),
            QuorumReply::Unavailable { .. } => (Outcome::Unavailable, 0),
        }
    }

    fn shown(&self, reply: &QuorumReply) -> u64 {
        let version = match reply {
            QuorumReply::Value(stored) => stored.map(|copy| copy.version),
            QuorumReply::Written(version) => Some(*version),
            QuorumReply::Unavailable { .. } => None,
        };
        let version = version.filter(|_| self.settings.sessions);
        version.map_or(0, |version| version.timestamp)
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        let replicas = self.settings.replicas;
        let spares = self.settings.spares;
        if (replicas..replicas + spares).contains(&self.process_index) {
            return run.report(&[(ReportName::Hints, self.quorum.hints())]);
        }
        let report_values = [
            (ReportName::Keys, self.quorum.keys()),
            (ReportName::UnderWay, self.quorum.under_way()),
            (ReportName::Hints, self.quorum.hints()),
        ];
        run.report(&report_values[..2 + usize::from(self.settings.variants.coordinator_hints)]);
    }

    fn observe_durable(&mut self, log: &[Record], run: &mut dyn Runtime) {
        for record in &log[self.observed_count..] {
            run.observe(observation_of(record));
        }
        self.observed_count = log.len();
    }
}

/// Converts a record to an observation. Indices fit a byte: a store has at most 18 processes.
fn observation_of(record: &Record) -> Observed {
    match *record {
        Record::Copy { key, copy } => Observed::Stored {
            key,
            value: copy.value,
            timestamp: copy.version.timestamp,
            coordinator: copy.version.coordinator as u8,
        },
        Record::Hint { home, key, copy } => Observed::Hinted {
            key,
            value: copy.value,
            timestamp: copy.version.timestamp,
            coordinator: copy.version.coordinator as u8,
            home: home as u8,
        },
        Record::HandedOver { home, key } => Observed::HandedOver { key, home: home as u8 },
    }
}

impl MachineSettings for QuorumSettings {
    fn driver(&self, process_index: u32, _: u32) -> Box<dyn Driver> {
        let protocol = QuorumReplica::new(process_index, *self);
        Box::new(Replica::new(process_index, protocol))
    }

    /// An estimate of one sync plus three events per replica.
    fn expected_events(&self) -> f64 {
        1.0 + 3.0 * f64::from(self.replicas)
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

impl Plan {
    /// The initial settings of a node, if it is a quorum store.
    pub fn quorum_store(&self, node: usize) -> Option<&QuorumSettings> {
        self.settings[0].nodes.get(node)?.machine.as_deref()?.downcast()
    }

    /// The quorum stores, each with its initial settings.
    pub fn quorum_stores(&self) -> impl Iterator<Item = (&NodeShape, &QuorumSettings)> {
        let nodes = self.shape.topology.nodes.iter().enumerate();
        nodes.filter_map(|(index, node)| Some((node, self.quorum_store(index)?)))
    }
}

impl Observed {
    /// True if a read of a quorum store can return this stored record. Only hints kept on a coordinator are unreadable.
    pub fn is_readable(&self, store: &QuorumSettings) -> bool {
        !store.variants.coordinator_hints || !matches!(self, Self::Hinted { .. })
    }
}
