//! A store replicated by Multi-Paxos, see [`netsplit_machines::consensus::multi_paxos`].

use std::ops::Range;

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;
use netsplit_machines::consensus::key_value::{Command, CommandResult, KeyValue};
use netsplit_machines::consensus::multi_paxos::{
    Input, MultiPaxos, MultiPaxosMessage, Parameters, Record, Role, Slot, Timer,
};
use netsplit_machines::consensus::paxos::Ballot;
use netsplit_machines::consensus::{ClientCommand, ClientReply};

use crate::driver::{ConsistencyLevel, Driver, Leadership, MachineSettings, Replica};
use crate::driver::{Effect, Protocol, Runtime, TaskId, TimerKey, Timers};
use crate::packet::Request;
use crate::protocols::commands::{command_of, outcome_of, written_key_value};
use crate::protocols::log_observer::{LogEntry, LogObserver, common_prefix_len};
use crate::vocabulary::{MessageKind, Outcome, ReplicaRole, ReportName};

/// One replica of a Multi-Paxos group, with its timers.
#[derive(Clone)]
pub(super) struct MultiPaxosReplica {
    replica: MultiPaxos<Command, KeyValue, TaskId>,
    parameters: Parameters,
    timers: Timers<2>,
    observer: LogObserver,
    /// The log as last observed.
    observed_log: Vec<LogEntry>,
}

impl MultiPaxosReplica {
    pub(super) fn new(me: u32, parameters: Parameters) -> Self {
        Self {
            replica: MultiPaxos::recover(me, parameters, &[], &mut Vec::new()),
            parameters,
            timers: Timers::default(),
            observer: LogObserver::default(),
            observed_log: Vec::new(),
        }
    }

    /// Maps each ballot to a distinct term number.
    fn ballot_term(&self, ballot: Ballot) -> u32 {
        ballot.round as u32 * self.parameters.replicas + ballot.proposer
    }

    fn log_entry(&self, slot: &Slot<Command>) -> LogEntry {
        let (key, value) = written_key_value(&slot.value.payload);
        LogEntry { term: self.ballot_term(slot.value.proposed), key, value }
    }

    fn observed_role(&self) -> ReplicaRole {
        match self.replica.role() {
            Role::Follower => ReplicaRole::Follower,
            Role::Candidate => ReplicaRole::Candidate,
            Role::Leader => ReplicaRole::Leader,
        }
    }

    fn observe_role(&mut self, run: &mut dyn Runtime) {
        let role = self.observed_role();
        let term = self.ballot_term(self.replica.promised());
        self.observer.record_role(role, term, run);
    }

    /// Records that `count` log entries were written after index `after`. The log is recorded again from the first entry that differs.
    fn observe_entries(&mut self, after: usize, count: usize, run: &mut dyn Runtime) {
        let end = after + count;
        let written_slots = self.replica.log()[..end].iter().skip(after);
        let new_entries: Vec<_> = written_slots.map(|slot| self.log_entry(slot)).collect();
        let old_entries = self.observed_log.get(after..).unwrap_or_default();
        let unchanged_len =
            after + common_prefix_len(old_entries.iter(), new_entries.iter()) as usize;
        if unchanged_len < end {
            let replaced_range = after..end.min(self.observed_log.len());
            self.observed_log.splice(replaced_range, new_entries);
            self.observer.record_truncation(unchanged_len as u32, run);
            for entry in &self.observed_log[unchanged_len..] {
                self.observer.record_append(*entry, run);
            }
        }
    }
}

impl Protocol for MultiPaxosReplica {
    type Message = MultiPaxosMessage<Command>;
    type Record = Record<Command>;
    type Timer = Timer;
    type Reply = ClientReply<CommandResult>;
    type Input = Input<Command, u32, TaskId>;

    fn recover(&mut self, _: u32, log: &[Self::Record], outputs: &mut Vec<Effect<Self>>) {
        self.replica.restart(log, outputs);
    }

    fn step(&mut self, _: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        self.replica.step(input, outputs);
    }

    fn stop(&mut self, log: &[Self::Record], run: &mut dyn Runtime) {
        self.timers.stop();
        let unchanged_len = self.replica.crash(log) as usize;
        let durable_slots = self.replica.log()[unchanged_len..].iter();
        let durable_entries: Vec<_> = durable_slots.map(|slot| self.log_entry(slot)).collect();
        let matching_len =
            common_prefix_len(self.observed_log[unchanged_len..].iter(), durable_entries.iter());
        let differing_entries = durable_entries.iter().skip(matching_len as usize).copied();
        self.observer.record_crash(unchanged_len as u32 + matching_len, differing_entries, run);
        self.observed_log.truncate(unchanged_len);
        self.observed_log.extend(durable_entries);
    }

    fn requested(task: TaskId, request: &Request, _: u64) -> Result<Self::Input, Outcome> {
        Ok(match command_of(request) {
            ClientCommand::Read(query) => {
                Input::Read { request: task, query, seen: request.payload().session().position() }
            }
            command @ ClientCommand::Execute { .. } => Input::Request { request: task, command },
        })
    }

    fn received(from: u32, message: Self::Message) -> Self::Input {
        Input::Received { from, message }
    }

    fn unapplied(&self) -> Range<u64> {
        if self.parameters.follower_reads && self.replica.role() == Role::Follower {
            self.replica.chosen()..self.replica.known_chosen()
        } else {
            0..0
        }
    }

    /// Limits how far a follower applies its log. The apply lag is modelled only if followers serve reads.
    fn limit_apply(&mut self, entries: u64, outputs: &mut Vec<Effect<Self>>) {
        if self.parameters.follower_reads {
            self.replica.limit_apply(entries, outputs);
        }
    }

    fn synced(&mut self, _: u64, new_records: u64) -> Self::Input {
        Input::Persisted { records: new_records }
    }

    fn setting(&mut self, timer: Timer) -> TimerKey {
        self.timers.set(timer as usize)
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let timer = self.timers.expired(key)?;
        Some(Input::Timer([Timer::Election, Timer::Heartbeat][timer]))
    }

    fn postpone_election(&self, input: &Self::Input) -> Option<Effect<Self>> {
        let Parameters { election_min: min, election_max: max, .. } = self.parameters;
        let timer = Timer::Election;
        matches!(input, Input::Timer(Timer::Election)).then_some(Output::SetTimer {
            timer,
            min,
            max,
        })
    }

    fn kind(message: &Self::Message) -> MessageKind {
        match message {
            MultiPaxosMessage::Prepare { .. } => MessageKind::Prepare,
            MultiPaxosMessage::Promise { .. } => MessageKind::Promise,
            MultiPaxosMessage::Accept(accept) if accept.entries.is_empty() => {
                MessageKind::Heartbeat
            }
            MultiPaxosMessage::Accept(_) => MessageKind::Accept,
            MultiPaxosMessage::Accepted { gap: true, .. } => MessageKind::Mismatch,
            MultiPaxosMessage::Accepted { .. } => MessageKind::Accepted,
            MultiPaxosMessage::Refused { .. } => MessageKind::Overtaken,
        }
    }

    fn leads(&self) -> Option<u64> {
        let is_leader = self.replica.role() == Role::Leader;
        is_leader.then(|| self.ballot_term(self.replica.promised()).into())
    }

    fn outcome(reply: &Self::Reply) -> (Outcome, u32) {
        outcome_of(reply)
    }

    /// The applied index, which covers the value just read or written.
    fn seen(&self, _: &Self::Reply) -> u32 {
        if self.parameters.follower_reads { self.replica.chosen() as u32 } else { 0 }
    }

    /// Records a follower's or candidate's role. A new leader's role is recorded later, after the log entries that it adopts.
    fn observe_step(&mut self, run: &mut dyn Runtime) {
        if self.replica.role() != Role::Leader {
            self.observe_role(run);
        }
    }

    fn observe_record(&mut self, record: &Self::Record, run: &mut dyn Runtime) {
        if let Record::Accepted { after, entries, .. } = record {
            self.observe_entries(*after as usize, entries.len(), run);
        }
        self.observe_role(run);
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        self.observer.record_applied(self.replica.chosen() as u32, run);
        run.report(&[
            (ReportName::Role, self.observed_role() as u64),
            (ReportName::Term, self.ballot_term(self.replica.promised()).into()),
            (ReportName::LogLength, self.replica.log().len() as u64),
            (ReportName::CommitIndex, self.replica.chosen()),
        ]);
    }
}

impl MachineSettings for Parameters {
    fn driver(&self, replica_index: u32, _: u32) -> Box<dyn Driver> {
        Box::new(Replica::new(replica_index, MultiPaxosReplica::new(replica_index, *self)))
    }

    /// Estimates three events per replica: a request, a disk sync and a response.
    fn expected_events(&self) -> f64 {
        3.0 * f64::from(self.replicas)
    }

    fn leadership(&self) -> Option<Leadership> {
        Some(Leadership::ByQuorum(self.commit_quorum))
    }

    fn read_promise(&self) -> ConsistencyLevel {
        if self.follower_reads { ConsistencyLevel::Causal } else { ConsistencyLevel::Unsaid }
    }

    fn term(&self) -> &'static str {
        "ballot"
    }

    fn deduplicates_attempts(&self) -> bool {
        true
    }
}
