//! The driver of a store replicated by Raft, see [`netsplit_machines::consensus::raft`].

mod observe;

use std::ops::Range;

use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};
use netsplit_machines::consensus::key_value::{Command, CommandResult, KeyValue};
use netsplit_machines::consensus::raft::{
    Caller, Durable, Forwarder, Forwarding, Input, Members, Parameters, PeerMessage, Raft,
    ReadMode, Record, Role, Timer,
};
use netsplit_machines::consensus::{ClientCommand, ClientReply};

use crate::driver::operation_keys::RoundTrip;
use crate::driver::raft;
use crate::driver::{ConsistencyLevel, Driver, Incoming, Job, Leadership, Replica};
use crate::driver::{Effect, MachineSettings, Protocol, Runtime, TaskId, TimerKey, Timers};
use crate::packet::Request;
use crate::protocols::commands::{command_of, outcome_of};
use crate::protocols::log_observer::LogObserver;
use crate::vocabulary::{GroupMembers, MessageKind, Outcome, ReportName};

type Message = PeerMessage<Command, KeyValue>;

pub(super) enum ReplicaInput {
    Local(Input<Command, KeyValue, Caller<TaskId>>),
    Received(u32, Message),
}

/// One replica of a Raft group, with its timers.
#[derive(Clone)]
pub(super) struct RaftReplica {
    pub(super) raft: Raft<Command, KeyValue, Caller<TaskId>>,
    forwarder: Forwarder<Command, KeyValue, TaskId>,
    timers: Timers<3>,
    pub(super) observer: LogObserver,
    /// The last observed membership.
    pub(super) observed_members: GroupMembers,
    settings: RaftSettings,
    /// True if the configured membership has changed and Raft has not been told yet.
    has_new_membership: bool,
}

impl RaftReplica {
    pub(super) fn new(replica_index: u32, replicas: u32, settings: RaftSettings) -> Self {
        let parameters = settings.parameters;
        let initial_members = parameters.members.unwrap_or(Members::first(replicas));
        let mut ignored_outputs = Vec::new();
        Self {
            raft: Raft::recover(
                replica_index,
                initial_members,
                parameters,
                Durable::default(),
                &mut ignored_outputs,
            ),
            forwarder: Forwarder::new(settings.forwarding),
            timers: Timers::default(),
            observer: LogObserver::default(),
            observed_members: GroupMembers::first(replicas),
            settings,
            has_new_membership: false,
        }
    }

    /// True if followers serve reads. Their apply lag is modelled only in that case.
    fn has_follower_reads(&self) -> bool {
        matches!(self.settings.parameters.read_mode, ReadMode::Any | ReadMode::Causal)
    }
}

impl Protocol for RaftReplica {
    type Message = Message;
    type Record = Record<Command, KeyValue>;
    type Timer = Timer;
    type Reply = ClientReply<CommandResult>;
    type Input = ReplicaInput;

    // A backward step of the wall clock must not extend a leader lease.
    const USES_MONOTONIC_CLOCK: bool = true;
    const BLOCKS_ON_DISK: bool = true;

    fn recover(&mut self, incarnation: u32, log: &[Self::Record], outputs: &mut Vec<Effect<Self>>) {
        self.forwarder = Forwarder::new(self.settings.forwarding);
        self.forwarder.run(&mut self.raft, outputs, |raft, out| {
            *raft = raft.restart(log, out);
        });
        // The preferred leader calls an immediate election only on its first start. After a restart, that could depose a healthy leader.
        if incarnation == 0 && self.settings.first_leader == Some(self.raft.me()) {
            outputs.push(Output::timer(Timer::Election, Span::ZERO));
        }
        self.has_new_membership = false;
    }

    fn step(&mut self, now: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        let previous_term = self.raft.term();
        match input {
            ReplicaInput::Local(input) => self.forwarder.step(&mut self.raft, now, input, outputs),
            ReplicaInput::Received(from, message) => {
                self.forwarder.receive(&mut self.raft, now, (from, message), outputs);
            }
        }
        debug_assert!(self.raft.term() >= previous_term, "the term has decreased");
    }

    fn stop(&mut self, log: &[Self::Record], run: &mut dyn Runtime) {
        // Timers from before the crash are still in the event queue, and must not fire after the restart.
        self.timers.stop();
        let unchanged_len = self.raft.crash(log);
        self.observe_crash(unchanged_len, run);
    }

    fn requested(task: TaskId, request: &Request, _: u64) -> Result<Self::Input, Outcome> {
        let caller = Caller::Client(task);
        Ok(ReplicaInput::Local(match command_of(request) {
            ClientCommand::Read(query) => {
                Input::Read { request: caller, query, seen: request.payload().session().position() }
            }
            command @ ClientCommand::Execute { .. } => Input::Request { request: caller, command },
        }))
    }

    fn received(from: u32, message: Message) -> Self::Input {
        ReplicaInput::Received(from, message)
    }

    /// A forwarded request also costs the leader its service time.
    fn incoming(&mut self, message: Message, _: &dyn Runtime) -> Incoming<Message> {
        match message {
            PeerMessage::Request(_, ClientCommand::Read(_)) => {
                Incoming::Request(Job::Read, message)
            }
            PeerMessage::Request(..) => Incoming::Request(Job::Write, message),
            _ => Incoming::Free(message),
        }
    }

    /// A follower that waits for its leader needs its threads to apply entries.
    fn frees_thread(&self, _: &Request) -> bool {
        self.settings.forwarding != Forwarding::Redirect && self.leads().is_none()
    }

    fn unapplied(&self) -> Range<u64> {
        if self.has_follower_reads() && self.raft.role() != Role::Leader {
            self.raft.last_applied()..self.raft.commit_index()
        } else {
            0..0
        }
    }

    fn limit_apply(&mut self, entries: u64, outputs: &mut Vec<Effect<Self>>) {
        if self.has_follower_reads() {
            self.forwarder.run(&mut self.raft, outputs, |raft, out| raft.limit_apply(entries, out));
        }
    }

    fn synced(&mut self, _: u64, new_records: u64) -> Self::Input {
        ReplicaInput::Local(Input::Persisted { records: new_records })
    }

    fn setting(&mut self, timer: Timer) -> TimerKey {
        self.timers.set(timer as usize)
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let timer = self.timers.expired(key)?;
        Some(ReplicaInput::Local(Input::Timer(raft::TIMERS[timer])))
    }

    fn postpone_election(&self, input: &Self::Input) -> Option<Effect<Self>> {
        let Parameters { election_min: min, election_max: max, .. } = self.settings.parameters;
        let is_election = matches!(input, ReplicaInput::Local(Input::Timer(Timer::Election)));
        is_election.then_some(Output::SetTimer { timer: Timer::Election, min, max })
    }

    fn kind(message: &Self::Message) -> MessageKind {
        match message {
            PeerMessage::Raft(message) => raft::kind(message),
            PeerMessage::Request(_, ClientCommand::Read(_)) => MessageKind::Read,
            PeerMessage::Request(..) => MessageKind::Write,
            _ => MessageKind::Value,
        }
    }

    fn round_trip(message: &Self::Message) -> Option<RoundTrip> {
        let (PeerMessage::Request(operation, _) | PeerMessage::Reply(operation, ..)) = *message
        else {
            return None;
        };
        Some(RoundTrip {
            operation,
            phase: 0,
            is_response: matches!(message, PeerMessage::Reply(..)),
        })
    }

    fn must_hand_over(&self) -> Option<bool> {
        Some(self.raft.can_transfer_leadership())
    }

    fn hand_over(&mut self, outputs: &mut Vec<Effect<Self>>) {
        self.forwarder.run(&mut self.raft, outputs, Raft::transfer_leadership);
    }

    fn leads(&self) -> Option<u64> {
        (self.raft.role() == Role::Leader).then(|| self.raft.term())
    }

    fn outcome(reply: &Self::Reply) -> (Outcome, u32) {
        outcome_of(reply)
    }

    /// The applied index, here or at the leader that has replied, which covers the value just read or written.
    fn seen(&self, _: &Self::Reply) -> u32 {
        if self.settings.parameters.read_mode == ReadMode::Causal {
            self.raft.last_applied().max(self.forwarder.replied_index()) as u32
        } else {
            0
        }
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(RaftSettings { parameters, .. }) = settings.downcast() {
            self.has_new_membership |= self.settings.parameters.members != parameters.members;
            self.settings.parameters.members = parameters.members;
            // A replica that is down gets no input now. It acts on the new membership when it restarts.
            self.raft.configure(parameters.members);
        }
    }

    fn configured(&mut self) -> Option<Self::Input> {
        let has_new_membership = std::mem::take(&mut self.has_new_membership);
        let members = self.settings.parameters.members.filter(|_| has_new_membership);
        members.map(|members| ReplicaInput::Local(Input::Members(members)))
    }

    fn observe_step(&mut self, run: &mut dyn Runtime) {
        let role = raft::role(self.raft.role());
        let term = self.raft.term() as u32;
        self.observer.record_role(role, term, run);
        self.observe_members(run);
    }

    fn observe_record(&mut self, record: &Self::Record, run: &mut dyn Runtime) {
        self.observe_changes(record, run);
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        self.observer.record_applied(self.raft.last_applied() as u32, run);
        let vote = self.raft.voted_for().map_or(0, |replica| replica + 1);
        run.report(&[
            (ReportName::Role, raft::role(self.raft.role()) as u64),
            (ReportName::Term, self.raft.term()),
            (ReportName::Vote, u64::from(vote)),
            (ReportName::LogLength, self.raft.log().last().index),
            (ReportName::CommitIndex, self.raft.commit_index()),
        ]);
        let snapshot_index = self.raft.log().start().index;
        if snapshot_index > 0 {
            run.report(&[(ReportName::Snapshot, snapshot_index)]);
        }
    }
}

/// The settings of a store that Raft replicates.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RaftSettings {
    /// The parameters of each replica's state machine.
    pub parameters: Parameters,
    /// What a follower does with a request for the leader.
    pub forwarding: Forwarding,
    /// The index of the replica that starts the first election at once.
    pub first_leader: Option<u32>,
}

impl MachineSettings for RaftSettings {
    fn driver(&self, replica_index: u32, processes: u32) -> Box<dyn Driver> {
        let protocol = RaftReplica::new(replica_index, processes, *self);
        Box::new(Replica::new(replica_index, protocol))
    }

    /// Counts one disk sync and a small allowance for messages, which the leader batches across requests.
    fn expected_events(&self) -> f64 {
        3.0
    }

    fn leadership(&self) -> Option<Leadership> {
        Some(Leadership::ByMajority)
    }

    fn read_promise(&self) -> ConsistencyLevel {
        match self.parameters.read_mode {
            ReadMode::LeaderLocal | ReadMode::ReadIndex | ReadMode::Any => ConsistencyLevel::Unsaid,
            ReadMode::Causal => ConsistencyLevel::Causal,
        }
    }

    fn deduplicates_attempts(&self) -> bool {
        true
    }
}
