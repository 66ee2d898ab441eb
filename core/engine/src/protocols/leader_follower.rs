//! A store with a leader and followers, see [`netsplit_machines::replication::leader_follower`].

use std::ops::Range;

use netsplit_base::time::Instant;
use netsplit_machines::replication::leader_follower::{
    self, self as machine, Entry, Input, LeaderFollower, LeaderFollowerSettings, Message, Record,
    Replica, Reply, SessionReply, Timer,
};

use crate::driver::{ConsistencyLevel, Driver, Leadership};
use crate::driver::{Effect, MachineSettings, Protocol, Runtime, TaskId, TimerKey, Timers};
use crate::packet::Request;
use crate::protocols::log_observer::{LogEntry, LogObserver};
use crate::vocabulary::{MessageKind, Outcome, ReplicaRole, ReportName, Verb};

/// One process of a leader-follower store: either a replica or the failover monitor.
#[derive(Clone)]
pub(super) struct LeaderFollowerProcess {
    machine: LeaderFollower<TaskId>,
    process_index: u32,
    settings: LeaderFollowerSettings,
    timers: Timers<4>,
    observer: LogObserver,
    has_lost_disk: bool,
}

impl LeaderFollowerProcess {
    pub(super) fn new(me: u32, settings: LeaderFollowerSettings) -> Self {
        Self {
            machine: LeaderFollower::recover(settings, me, &[], &mut Vec::new()),
            process_index: me,
            settings,
            timers: Timers::default(),
            observer: LogObserver::default(),
            has_lost_disk: false,
        }
    }
}

impl Protocol for LeaderFollowerProcess {
    type Message = Message;
    type Record = Record;
    type Timer = Timer;
    type Reply = SessionReply;
    type Input = Input<TaskId>;

    const USES_MONOTONIC_CLOCK: bool = true;

    fn recover(&mut self, _: u32, log: &[Record], outputs: &mut Vec<Effect<Self>>) {
        if let LeaderFollower::Replica(replica) = &mut self.machine {
            replica.restart(log);
            if self.has_lost_disk {
                replica.note_disk_loss();
            }
        } else {
            self.machine = LeaderFollower::recover(self.settings, self.process_index, log, outputs);
        }
    }

    fn step(&mut self, now: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        self.machine.step(now, input, outputs);
    }

    fn stop(&mut self, log: &[Record], run: &mut dyn Runtime) {
        self.timers.stop();
        if let LeaderFollower::Replica(replica) = &mut self.machine {
            let unchanged_len = replica.restart(log) as u32;
            let durable_suffix = replica.entries()[unchanged_len as usize..].iter().map(log_entry);
            self.observer.record_crash(unchanged_len, durable_suffix, run);
        }
    }

    fn lose_disk(&mut self) {
        self.has_lost_disk = true;
    }

    fn lose_records(&mut self, _: &[Record], _: &mut dyn Runtime) {
        self.lose_disk();
    }

    fn stores_data(&self) -> bool {
        matches!(self.machine, LeaderFollower::Replica(_))
    }

    fn requested(request: TaskId, incoming: &Request, _: u64) -> Result<Self::Input, Outcome> {
        let key = incoming.key;
        let value = incoming.written();
        let store_request = match incoming.verb {
            Verb::Read => {
                machine::Request::Read { key, seen: incoming.payload().session().position() }
            }
            Verb::Write | Verb::Event => machine::Request::Write { key, value },
            Verb::CompareAndSet => {
                machine::Request::CompareAndSet { key, expected: incoming.expected(), value }
            }
        };
        Ok(Input::Request { request, what: store_request })
    }

    fn received(from: u32, message: Message) -> Self::Input {
        Input::Received { from, message }
    }

    fn unapplied(&self) -> Range<u64> {
        match &self.machine {
            LeaderFollower::Replica(replica) => replica.unapplied(),
            LeaderFollower::Monitor(_) => 0..0,
        }
    }

    fn limit_apply(&mut self, entries: u64, outputs: &mut Vec<Effect<Self>>) {
        if let LeaderFollower::Replica(replica) = &mut self.machine {
            replica.limit_apply(entries, outputs);
        }
    }

    /// A follower releases the request's thread, because a read may have to wait until log entries are applied.
    fn frees_thread(&self, _: &Request) -> bool {
        self.leads().is_none()
    }

    fn synced(&mut self, records: u64, _: u64) -> Self::Input {
        Input::Synced { records }
    }

    fn setting(&mut self, timer: Timer) -> TimerKey {
        self.timers.set(timer as usize)
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let timer = self.timers.expired(key)?;
        Some(Input::Timer([Timer::Ask, Timer::Repeat, Timer::Release, Timer::Refer][timer]))
    }

    fn kind(message: &Message) -> MessageKind {
        match message {
            Message::Ping { .. } => MessageKind::Heartbeat,
            Message::Pong { .. } | Message::Stored { .. } | Message::Latest { .. } => {
                MessageKind::Acknowledge
            }
            Message::Entries { .. } => MessageKind::Entries,
            Message::Differs { .. } => MessageKind::Mismatch,
            Message::Inquiry { .. } => MessageKind::Inquiry,
            Message::Confirmed { .. } => MessageKind::Commit,
        }
    }

    /// For `NotLeader` the value is the leader's index plus one, or 0 if unknown.
    fn outcome(answer: &SessionReply) -> (Outcome, u32) {
        match answer.reply {
            Reply::Value(value) => (Outcome::Success, value.unwrap_or(0)),
            Reply::Written => (Outcome::Success, 0),
            Reply::Other => (Outcome::Conflict, 0),
            Reply::NotLeader { hint } => (Outcome::NotLeader, hint.map_or(0, |leader| leader + 1)),
            Reply::Deposed => (Outcome::Deposed, 0),
        }
    }

    fn seen(&self, answer: &SessionReply) -> u32 {
        answer.seen as u32
    }

    fn leads(&self) -> Option<u64> {
        match &self.machine {
            LeaderFollower::Replica(replica) => replica.leads().then(|| replica.term()),
            LeaderFollower::Monitor(_) => None,
        }
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<LeaderFollowerSettings>() {
            self.settings = *settings;
            self.machine.configure(*settings);
        }
    }

    fn observe_step(&mut self, run: &mut dyn Runtime) {
        if let LeaderFollower::Replica(replica) = &self.machine {
            self.observer.record_role(role(replica), replica.term() as u32, run);
        }
    }

    fn observe_record(&mut self, record: &Record, run: &mut dyn Runtime) {
        if let LeaderFollower::Monitor(_) = self.machine {
            return;
        }
        match record {
            Record::Appointed { .. } => {}
            Record::Appended(entry) => self.observer.record_append(log_entry(entry), run),
            Record::Truncated(after) => self.observer.record_truncation(*after as u32, run),
        }
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        let LeaderFollower::Replica(replica) = &self.machine else {
            return;
        };
        self.observer.record_applied(replica.applied() as u32, run);
        run.report(&[
            (ReportName::Role, role(replica) as u64),
            (ReportName::Term, replica.term()),
            (ReportName::LogLength, replica.entries().len() as u64),
            (ReportName::CommitIndex, replica.applied()),
            (ReportName::Keys, replica.keys()),
        ]);
    }
}

fn role(replica: &Replica<TaskId>) -> ReplicaRole {
    if replica.leads() { ReplicaRole::Leader } else { ReplicaRole::Follower }
}

fn log_entry(entry: &Entry) -> LogEntry {
    LogEntry { term: entry.term as u32, key: entry.key, value: entry.value }
}

impl MachineSettings for LeaderFollowerSettings {
    fn driver(&self, replica_index: u32, _: u32) -> Box<dyn Driver> {
        Box::new(crate::driver::Replica::new(
            replica_index,
            LeaderFollowerProcess::new(replica_index, *self),
        ))
    }

    /// Counts one sync on the leader, and four events per follower: the entry's message, a sync, an acknowledgement and the apply job.
    fn expected_events(&self) -> f64 {
        1.0 + 4.0 * f64::from(self.replicas - 1)
    }

    fn leadership(&self) -> Option<Leadership> {
        Some(Leadership::Appointed)
    }

    fn read_promise(&self) -> ConsistencyLevel {
        match self.reads {
            leader_follower::Reads::Leader | leader_follower::Reads::Any => {
                ConsistencyLevel::Unsaid
            }
            leader_follower::Reads::OwnWrites => ConsistencyLevel::OwnWrites,
            leader_follower::Reads::Causal => ConsistencyLevel::Causal,
            leader_follower::Reads::Bounded => ConsistencyLevel::Within(self.bound, self.versions),
        }
    }
}
