//! A log that Raft replicates across the processes of a node. The node's state machine runs only on the leader, which appends each decision and acts
//! on it once it is committed. A new leader rebuilds the state machine from the log.
//!
//! ```text
//! leader       append --> a majority has it --> the effects that waited take place
//!    X
//! next leader  commits an entry of its term --> reads the log --> serves
//! ```

use std::collections::VecDeque;

use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};
use netsplit_machines::consensus::raft::{
    Content, Durable, Index, Input, Members, Parameters, Raft, RaftMessage, Record, Role, Timer,
};
use netsplit_machines::consensus::{ClientCommand, ClientReply, Payload, StateMachine};

use crate::driver::raft;
use crate::driver::{Driver, Effect, Protocol, Replica, Runtime, TaskId, TimerKey, Timers};
use crate::packet::Request;
use crate::vocabulary::{MessageKind, Observed, Outcome, ReplicaRole, ReportName};

/// The number of timer ids that the log reserves, starting at 0. The driver that owns the log must use ids of `TIMERS` or above.
pub const TIMERS: u32 = 3;

/// The kinds of messages between the replicas.
pub const MESSAGES: &[MessageKind] = &[
    MessageKind::Vote,
    MessageKind::Granted,
    MessageKind::Denied,
    MessageKind::Heartbeat,
    MessageKind::Entries,
    MessageKind::Acknowledge,
    MessageKind::Mismatch,
];

/// A replica's log of commands `C`, and the effects `W` that wait until an entry is committed.
#[derive(Clone)]
pub struct ReplicatedLog<C: Clone + Send + Sync + 'static, W> {
    /// The Raft replica that holds the log.
    pub replica: Replica<Member<C>>,
    /// The pending effects, each with the log index that must be committed before the effect is released.
    awaiting_commit: VecDeque<(Index, W)>,
    /// The term in which this replica is the active leader, if any.
    leader_term: Option<u64>,
}

/// A read position in a replicated log: the last committed entry that has been returned.
#[derive(Clone, Copy, Default, Debug)]
pub struct Cursor {
    pub(crate) index: Index,
    term: u64,
    /// True if the last read started from the first entry, because the cursor was new or no longer matched the log (as after a disk loss).
    pub is_rewound: bool,
}

/// A change of leadership.
pub enum LeadershipChange<C> {
    /// This replica now serves as the leader: its term, and the committed commands to resume from.
    Serves(u64, Vec<C>),
    /// This replica is no longer the leader.
    Deposed,
}

impl<C: Clone + Send + Sync + 'static, W> ReplicatedLog<C, W> {
    /// The empty log of replica `number`.
    pub fn new(number: u32, replicas: u32) -> Self {
        Self {
            replica: Replica::new(number, Member::new(number, replicas)),
            awaiting_commit: VecDeque::new(),
            leader_term: None,
        }
    }

    fn raft(&self) -> &Raft<C, NoopStateMachine, TaskId> {
        &self.replica.protocol.raft
    }

    /// The leader hint: the 1-based replica number of the last known leader, or 0 if it is unknown.
    pub fn hint(&self) -> u32 {
        self.raft().leader().map_or(0, |leader| leader + 1)
    }

    /// True if this replica is the leader and has committed an entry of its own term, as of the last poll by [`Self::turn`].
    pub fn serves(&self) -> bool {
        self.leader_term.is_some()
    }

    /// Drops the volatile state and the pending effects.
    pub fn crash(&mut self, run: &mut dyn Runtime) {
        self.replica.crash(run);
        self.awaiting_commit.clear();
        self.leader_term = None;
    }

    /// Appends a command to the leader's log. Returns its index.
    pub fn append(&mut self, command: C, run: &mut dyn Runtime) -> Index {
        // No request waits for Raft's reply: the owner of the log responds through `wait`.
        let request = TaskId::default();
        let stamp = None;
        let command = ClientCommand::Execute { stamp, command };
        self.replica.step(Input::Request { request, command }, run);
        self.raft().log().last().index
    }

    /// Holds an effect until the entry at `index` is committed.
    pub fn wait(&mut self, index: Index, effect: W) {
        self.awaiting_commit.push_back((index, effect));
    }

    /// Takes the next effect whose log entry is committed.
    pub fn next_ready(&mut self) -> Option<W> {
        let commit_index = self.raft().commit_index();
        let is_ready =
            self.awaiting_commit.front().is_some_and(|(index, _)| *index <= commit_index);
        let ready_entry = is_ready.then(|| self.awaiting_commit.pop_front());
        ready_entry.flatten().map(|(_, effect)| effect)
    }

    /// Polls for a leadership change since the last call. A new leader is reported only once it has committed an entry of its own term.
    /// It gets the committed commands after `cursor`, which moves past them.
    pub fn turn(&mut self, cursor: &mut Cursor) -> Option<LeadershipChange<C>> {
        let raft = self.raft();
        let term = raft.term();
        let commit_index = raft.commit_index();
        // A new leader's commit index may lag until it commits an entry of its term (Raft, section 8). If it served earlier,
        // it could miss a decision of its predecessor and decide differently.
        let has_committed_in_term =
            raft.log().get(commit_index).is_some_and(|entry| entry.term == term);
        let leader_term = (raft.role() == Role::Leader && has_committed_in_term).then_some(term);
        if leader_term == self.leader_term {
            return None;
        }
        // A new term starts a new leadership, even on the same process: the previous one must end first.
        let leadership_change = match leader_term {
            Some(term) if self.leader_term.is_none() => {
                LeadershipChange::Serves(term, self.committed_commands(cursor, term))
            }
            Some(_) | None => LeadershipChange::Deposed,
        };
        self.leader_term =
            leader_term.filter(|_| matches!(leadership_change, LeadershipChange::Serves(..)));
        if self.leader_term.is_none() {
            // The next leader may commit different entries at these indices, which must not release the effects.
            self.awaiting_commit.clear();
        }
        Some(leadership_change)
    }

    /// The committed commands after the cursor. The last committed entry is from `term`.
    fn committed_commands(&self, cursor: &mut Cursor, term: u64) -> Vec<C> {
        let log = self.raft().log();
        let index = self.raft().commit_index();
        // By log matching, an equal index and term imply that the prefix already read is unchanged.
        let is_rewound = log.get(cursor.index).is_none_or(|entry| entry.term != cursor.term);
        let start_index = if is_rewound { 1 } else { cursor.index + 1 };
        *cursor = Cursor { index, term, is_rewound };
        let committed_commands =
            (start_index..=index).filter_map(|index| match &log.get(index)?.content {
                Content::Payload(Payload::Command { command, .. }) => Some(command.clone()),
                Content::Payload(Payload::Noop) | Content::Configuration(_) => None,
            });
        committed_commands.collect()
    }
}

/// A no-op state machine, for a replicated log whose owner reads the committed entries directly instead of applying them.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct NoopStateMachine;

impl<C> StateMachine<C> for NoopStateMachine {
    type Query = ();
    type Reply = ();

    fn apply(&mut self, _: &C) {}

    fn query(&self, (): &()) {}

    fn size(&self) -> u64 {
        0
    }
}

/// One replica of a [`ReplicatedLog`]: its Raft state machine and timers.
#[derive(Clone)]
pub struct Member<C> {
    raft: Raft<C, NoopStateMachine, TaskId>,
    timers: Timers<3>,
    /// The last observed role and term.
    observed_role: Option<(ReplicaRole, u32)>,
}

impl<C: Clone + Send + Sync + 'static> Member<C> {
    fn new(replica_index: u32, replicas: u32) -> Self {
        Self {
            raft: initial_raft(replica_index, replicas),
            timers: Timers::default(),
            observed_role: None,
        }
    }

    fn role(&self) -> ReplicaRole {
        raft::role(self.raft.role())
    }
}

/// The range from which each replica draws its election timeout.
pub const ELECTION_TIMEOUT: std::ops::Range<Span> = Span::from_millis(300)..Span::from_millis(600);

fn initial_raft<C: Clone + Send + Sync + 'static>(
    replica_index: u32,
    replicas: u32,
) -> Raft<C, NoopStateMachine, TaskId> {
    let parameters = Parameters {
        election_min: ELECTION_TIMEOUT.start,
        election_max: ELECTION_TIMEOUT.end,
        heartbeat: Span::from_millis(75),
        ..Parameters::default()
    };
    let members = Members::first(replicas);
    let durable = Durable::default();
    Raft::recover(replica_index, members, parameters, durable, &mut Vec::new())
}

impl<C: Clone + Send + Sync + 'static> Protocol for Member<C> {
    type Message = RaftMessage<C, NoopStateMachine>;
    type Record = Record<C, NoopStateMachine>;
    type Timer = Timer;
    type Reply = ClientReply<()>;
    type Input = Input<C, NoopStateMachine, TaskId>;

    const USES_MONOTONIC_CLOCK: bool = true;
    const BLOCKS_ON_DISK: bool = true;

    fn recover(&mut self, _: u32, log: &[Self::Record], outputs: &mut Vec<Effect<Self>>) {
        self.raft = self.raft.restart(log, outputs);
    }

    fn step(&mut self, now: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        self.raft.step(now, input, outputs);
    }

    fn stop(&mut self, _: &[Self::Record], _: &mut dyn Runtime) {
        self.timers.stop();
        self.observed_role = None;
    }

    /// Rejects every request, because the driver that owns the log handles requests itself.
    fn requested(_: TaskId, _: &Request, _: u64) -> Result<Self::Input, Outcome> {
        Err(Outcome::Error)
    }

    fn received(from: u32, message: Self::Message) -> Self::Input {
        Input::Received { from, message }
    }

    fn synced(&mut self, _: u64, new_records: u64) -> Self::Input {
        Input::Persisted { records: new_records }
    }

    fn setting(&mut self, timer: Timer) -> TimerKey {
        self.timers.set(timer as usize)
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        let timer = self.timers.expired(key)?;
        Some(Input::Timer(raft::TIMERS[timer]))
    }

    fn postpone_election(&self, input: &Self::Input) -> Option<Effect<Self>> {
        let (timer, min, max) = (Timer::Election, ELECTION_TIMEOUT.start, ELECTION_TIMEOUT.end);
        matches!(input, Input::Timer(Timer::Election)).then_some(Output::SetTimer {
            timer,
            min,
            max,
        })
    }

    fn kind(message: &Self::Message) -> MessageKind {
        raft::kind(message)
    }

    fn outcome(_: &Self::Reply) -> (Outcome, u32) {
        (Outcome::Success, 0)
    }

    fn must_hand_over(&self) -> Option<bool> {
        Some(self.raft.can_transfer_leadership())
    }

    fn hand_over(&mut self, outputs: &mut Vec<Effect<Self>>) {
        self.raft.transfer_leadership(outputs);
    }

    fn leads(&self) -> Option<u64> {
        (self.raft.role() == Role::Leader).then(|| self.raft.term())
    }

    fn observe_step(&mut self, run: &mut dyn Runtime) {
        let role = self.role();
        let term = self.raft.term() as u32;
        if self.observed_role.replace((role, term)) != Some((role, term)) {
            run.observe(Observed::Became { role, term });
        }
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        run.report(&[
            (ReportName::Role, self.role() as u64),
            (ReportName::Term, self.raft.term()),
            (ReportName::LogLength, self.raft.log().last().index),
            (ReportName::CommitIndex, self.raft.commit_index()),
        ]);
    }
}
