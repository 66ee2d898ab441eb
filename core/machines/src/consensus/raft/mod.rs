//! Raft: replicas elect a leader, and the leader puts the commands of all clients into one log.
//!
//! ```text
//!             times out         (pre-vote)    majority would vote        majority votes
//! Follower -------------> PreCandidate -------------------> Candidate -----------------> Leader
//!    ^ ^                        |             times out, new term |                          |
//!    | +------------------------+<--------------------------------+                          |
//!    +---- hears of a higher term; candidates also of a leader in their own ------------------+
//!
//! client     leader      follower   follower
//!   |--command-->|                                append, Persist in parallel with sending
//!   |            |--AppendEntries-->|---->|       append, Persist
//!   |            |<-----Matched-----|-----|       once durable
//!   |<--reply----|                                a majority has it: commit, apply
//!   |            |--AppendEntries-->|---->|       the commit index travels with the next message
//! ```
//!
//! Use Raft when a total order of all writes must survive the crash of a minority. A write costs a round trip to the fastest majority and an fsync on
//! each side. A leader outage costs an election timeout and a vote.
//!
//! Safety (figure 3): **election safety** (at most one leader per term), **leader append-only**, **log matching** (two
//! logs with the same index and term agree up to there), **leader completeness** (a committed entry is in the log of
//! every later leader), **state machine safety** (no two replicas apply different commands at one index), and
//! exactly-once semantics for stamped commands. Liveness, while a majority is up and connected: a leader emerges,
//! and commands are committed.
//!
//! Driver requirements: the durability rule of [`machine`](netsplit_base::machine) (outputs after a `Persist` in a step wait until
//! it is durable); records become durable in order; [`Input::Persisted`] reports each; a crash loses everything but the
//! durable records, from which [`Raft::recover`] restarts. Messages may be lost, duplicated and reordered.
//!
//! Membership changes run one at a time ([`Input::Members`]), and snapshots replace old entries ([`Snapshot`]).
//! [`Parameters::lease`] saves the round trip of a read, at the price of an assumption about clocks.
//! [`Raft::transfer_leadership`] saves the election timeout of a planned shutdown. [`Parameters::sticky_followers`],
//! [`Parameters::announce_commits`], [`Parameters::ignore_candidates`] and [`Forwarder`] give the behaviour of hashicorp/raft and of etcd.
//!
//! Sources: Ongaro and Ousterhout 2014, "In search of an understandable consensus algorithm", and Ongaro 2014, "Consensus: bridging theory and
//! practice" (the dissertation). Section numbers refer to the paper unless the dissertation is named.

mod durable;
mod election;
mod follower;
mod forwarding;
mod leader;
mod lease;
mod log;
mod members;
mod membership;
mod message;
mod parameters;
mod requests;
mod restart;
mod snapshots;
#[cfg(test)]
mod tests;
mod transfer;
mod variants;

pub use durable::{Durable, Record, Suffix};
pub use forwarding::{Caller, Forwarder, ForwarderEffect, Forwarding, PeerMessage};
pub use log::{Content, Entry, Index, Log, Position, Term};
pub use members::{Configuration, Members};
pub use message::{
    AppendEntries, Appended, Effect, Effects, Input, MessageKind, RaftMessage, Role, Timer,
};
pub use parameters::{Parameters, ReadMode, Reconfiguration};
pub use snapshots::Snapshot;

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::{ClientReply, Payload, Sessions, StateMachine};
use durable::DurabilityTracker;
use leader::LeaderState;
use lease::Lease;

/// Volatile state on all servers (figure 2), and the state of the current election.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct VolatileState {
    role: Role,
    /// Last index known to be committed (`commitIndex`).
    commit_index: Index,
    /// Last index applied (`lastApplied`).
    last_applied: Index,
    /// Last index that a follower may apply.
    apply_limit: Index,
    /// Leader of the term, once known.
    leader: Option<u32>,
    /// Time of the last message from the leader, by the local clock.
    heard_at: Option<Instant>,
    /// The votes that this candidate has received, by replica index; empty in other roles.
    votes: Vec<Option<bool>>,
}

/// A Raft replica with commands `C`, state machine `S` and request identifiers `R`.
///
/// The [module documentation](self) describes the protocol, its guarantees and the driver's duties.
///
/// # Example
///
/// A group of one elects itself and commits a write. `examples/raft` runs three processes over TCP.
///
/// ```
/// use netsplit_machines::consensus::ClientCommand;
/// use netsplit_machines::consensus::key_value::{Command, KeyValue};
/// use netsplit_machines::consensus::raft::{Durable, Input, Members, Parameters, Raft, Role, Timer};
/// use netsplit_machines::{machine::Output, time::Instant};
///
/// let (mut out, mut disk) = (Vec::new(), Vec::new());
/// let mut raft: Raft<Command, KeyValue, ()> =
///     Raft::recover(0, Members::first(1), Parameters::default(), Durable::default(), &mut out);
///
/// let command = ClientCommand::Execute { stamp: None, command: Command::Write { key: 1, value: 5 } };
/// for input in [Input::Timer(Timer::Election), Input::Request { request: (), command }] {
///     raft.step(Instant::ZERO, input, &mut out);
///     while !out.is_empty() {
///         if let Output::Persist(record) = out.remove(0) {
///             disk.push(record);
///             raft.step(Instant::ZERO, Input::Persisted { records: 1 }, &mut out);
///         }
///     }
/// }
/// assert_eq!((raft.role(), raft.state().get(1)), (Role::Leader, Some(5)));
/// assert_eq!(&Durable::restored(&disk).log, raft.log());
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Raft<C, S: StateMachine<C>, R> {
    me: u32,
    /// Configuration of the group at its start.
    initial_configuration: Configuration,
    parameters: Parameters,
    durable: Durable<C, S>,
    durability: DurabilityTracker,
    volatile: VolatileState,
    /// Volatile: state after the commands up to `last_applied`.
    applied_state: Sessions<S, S::Reply>,
    /// Volatile state on leaders, reinitialized after election.
    leader_state: LeaderState<S::Query, R>,
    /// The lease state; `None` unless lease reads are enabled.
    lease: Option<Lease>,
    /// Cached recovery state; `None` until the replica restarts in place.
    recovery_checkpoint: Option<Box<restart::Checkpoint<C, S>>>,
}

impl<C: Clone, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Starts replica `me` of a group whose first members were `initial`. Pass `Durable::default()` on the first start, and
    /// [`Durable::restored`] after a crash. A non-member stays passive until it is added.
    pub fn recover(
        me: u32,
        initial: Members,
        parameters: Parameters,
        durable: Durable<C, S>,
        out: &mut Effects<C, S, R>,
    ) -> Self {
        let mut raft = Self {
            me,
            initial_configuration: Configuration::of(initial),
            parameters,
            lease: parameters.lease.map(|duration| Lease::new(duration, durable.term)),
            durability: DurabilityTracker::synced_up_to(durable.log.last().index),
            durable,
            volatile: VolatileState {
                role: Role::Follower,
                commit_index: 0,
                last_applied: 0,
                apply_limit: Index::MAX,
                leader: None,
                heard_at: None,
                votes: Vec::new(),
            },
            applied_state: Sessions::default(),
            leader_state: LeaderState::default(),
            recovery_checkpoint: None,
        };
        if let Some(snapshot) = raft.durable.snapshot.clone() {
            raft.reset_to_snapshot(&snapshot);
        }
        raft.set_election_timer(out);
        raft
    }

    /// Handles one input at local time `now`, and appends the resulting outputs to `out`.
    pub fn step(&mut self, now: Instant, input: Input<C, S, R>, out: &mut Effects<C, S, R>) {
        self.expire_lease(now);
        if self.is_blocked_by_lease(now, &input) {
            return;
        }
        if let Some(refusal) = self.sticky_vote_rejection(&input) {
            return out.push(refusal);
        }
        if let Input::Received { message, .. } = &input {
            self.observe_term(message, out);
        }
        match self.volatile.role {
            Role::Follower => self.step_as_follower(now, input, out),
            Role::PreCandidate | Role::Candidate => self.step_as_candidate(now, input, out),
            Role::Leader => self.step_as_leader(now, input, out),
        }
        self.record_lease_round(now);
        if self.durability.is_dirty() {
            self.persist_changes(out);
        }
    }

    fn step_as_follower(
        &mut self,
        now: Instant,
        input: Input<C, S, R>,
        out: &mut Effects<C, S, R>,
    ) {
        match input {
            Input::Received { from, message } => match message {
                RaftMessage::PreVote { term, last_log } => {
                    self.handle_pre_vote(now, from, term, last_log, out);
                }
                RaftMessage::RequestVote { term, last_log } => {
                    self.handle_request_vote(from, term, last_log, out);
                }
                RaftMessage::AppendEntries(append) => self.receive_entries(now, from, &append, out),
                RaftMessage::InstallSnapshot { term, snapshot, round } => {
                    self.receive_snapshot(now, from, (term, round), &snapshot, out);
                }
                RaftMessage::LeadershipTransfer { term, is_successor } => {
                    self.receive_transfer(term, is_successor, out);
                }
                // Ignore replies to requests that this replica sent as a candidate or leader.
                RaftMessage::PreVoteReply { .. }
                | RaftMessage::RequestVoteReply { .. }
                | RaftMessage::AppendEntriesReply { .. } => {}
            },
            Input::Timer(Timer::Election) if self.retain_live_leader(now) => {
                self.set_election_timer(out);
            }
            Input::Timer(Timer::Election) => self.on_election_timeout(out),
            Input::Timer(Timer::Heartbeat | Timer::Quorum) => {}
            Input::Request { request, .. } => self.redirect_to_leader(request, out),
            Input::Read { request, query, seen } => self.handle_read(request, (query, seen), out),
            Input::Members(members) => self.set_target_members(members, out),
            Input::Persisted { records } => self.durability.mark_synced(records),
        }
    }

    fn step_as_candidate(
        &mut self,
        now: Instant,
        input: Input<C, S, R>,
        out: &mut Effects<C, S, R>,
    ) {
        match input {
            Input::Received { from, message } => match message {
                RaftMessage::PreVote { term, last_log } => {
                    self.handle_pre_vote(now, from, term, last_log, out);
                }
                RaftMessage::PreVoteReply { asked, granted, .. } => {
                    self.count_pre_vote(from, asked, granted, out);
                }
                RaftMessage::RequestVote { term, last_log } => {
                    self.handle_request_vote(from, term, last_log, out);
                }
                RaftMessage::RequestVoteReply { term, granted } => {
                    self.count_vote(from, term, granted, out);
                }
                RaftMessage::AppendEntries(append) => {
                    self.yield_to_leader(append.term, out);
                    self.receive_entries(now, from, &append, out);
                }
                RaftMessage::InstallSnapshot { term, snapshot, round } => {
                    self.yield_to_leader(term, out);
                    self.receive_snapshot(now, from, (term, round), &snapshot, out);
                }
                RaftMessage::AppendEntriesReply { .. } | RaftMessage::LeadershipTransfer { .. } => {
                }
            },
            Input::Timer(Timer::Election) => self.on_election_timeout(out),
            Input::Timer(Timer::Heartbeat | Timer::Quorum) => {}
            Input::Request { request, .. } => self.redirect_to_leader(request, out),
            Input::Read { request, query, seen } => self.handle_read(request, (query, seen), out),
            Input::Members(members) => self.set_target_members(members, out),
            Input::Persisted { records } => {
                self.durability.mark_synced(records);
                self.count_own_vote(out);
            }
        }
    }

    fn step_as_leader(&mut self, now: Instant, input: Input<C, S, R>, out: &mut Effects<C, S, R>) {
        match input {
            Input::Received { from, message } => match message {
                RaftMessage::PreVote { term, last_log } => {
                    self.handle_pre_vote(now, from, term, last_log, out);
                }
                RaftMessage::RequestVote { term, last_log } => {
                    self.handle_request_vote(from, term, last_log, out);
                }
                RaftMessage::AppendEntriesReply { term, appended, round } => {
                    self.handle_append_reply(from, term, appended, round, out);
                }
                RaftMessage::AppendEntries(AppendEntries { round, .. })
                | RaftMessage::InstallSnapshot { round, .. } => {
                    self.reject_stale_leader(from, round, out);
                }
                RaftMessage::PreVoteReply { .. }
                | RaftMessage::RequestVoteReply { .. }
                | RaftMessage::LeadershipTransfer { .. } => {}
            },
            Input::Timer(Timer::Heartbeat) => self.on_heartbeat_timeout(out),
            Input::Timer(Timer::Quorum) => self.check_quorum(out),
            Input::Timer(Timer::Election) => {}
            Input::Request { request, command } => self.handle_request(request, command, out),
            Input::Read { request, query, seen } => self.handle_read(request, (query, seen), out),
            Input::Members(members) => self.set_target_members(members, out),
            Input::Persisted { records } => {
                self.durability.mark_synced(records);
                self.advance_commit_index(out);
            }
        }
    }

    /// Rules for all servers: a replica that sees a higher term becomes a follower in it (section 5.1).
    fn observe_term(&mut self, message: &RaftMessage<C, S>, out: &mut Effects<C, S, R>) {
        if let Some(term) = message.term_to_adopt().filter(|term| *term > self.term()) {
            self.durable.term = term;
            // Only a new term resets the vote. A replica that steps down within its term keeps its vote, or it could vote twice.
            self.durable.voted_for = None;
            self.durability.mark_dirty();
            self.volatile.leader = None;
            self.become_follower(out);
        }
    }

    /// Stops a follower from applying entries beyond `index`, so that the caller can model apply lag.
    ///
    /// The follower still stores and acknowledges later entries. A leader ignores the limit. There is no limit until the first call.
    pub fn limit_apply(&mut self, index: Index, out: &mut Effects<C, S, R>) {
        self.volatile.apply_limit = index;
        self.commit_up_to(self.volatile.commit_index, out);
    }

    /// Advances the commit index to `index`, and applies the committed entries in order (section 5.3).
    fn commit_up_to(&mut self, index: Index, out: &mut Effects<C, S, R>) {
        // A new leader or a delayed message can announce a lower index, but a commit is final.
        self.volatile.commit_index = self.volatile.commit_index.max(index);
        let mut apply_through = self.volatile.commit_index;
        if self.volatile.role != Role::Leader {
            apply_through = apply_through.min(self.volatile.apply_limit);
        }
        if self.recovery_checkpoint.is_some() {
            self.replay(apply_through, out);
        }
        self.apply_up_to(apply_through, out);
        debug_assert!(
            self.volatile.last_applied <= self.volatile.commit_index,
            "only committed entries are applied"
        );
        self.take_snapshot_if_due();
    }

    #[inline]
    fn apply_up_to(&mut self, last_index: Index, out: &mut Effects<C, S, R>) {
        while self.volatile.last_applied < last_index {
            let next_index = self.volatile.last_applied + 1;
            let Some(entry) = self.durable.log.get(next_index) else {
                return;
            };
            if let Content::Payload(Payload::Command { stamp, command }) = &entry.content {
                let answer = self.applied_state.apply(*stamp, command);
                let answer = answer.map_or(ClientReply::Expired, ClientReply::Done);
                self.leader_state.answer_write(next_index, answer, out);
            }
            self.volatile.last_applied = next_index;
        }
    }

    /// Persists the changes of the step.
    fn persist_changes(&mut self, out: &mut Effects<C, S, R>) {
        out.push(Output::Persist(self.durability.issue_record(&self.durable)));
    }

    /// Sends a message that relies on the durability of this replica's term, vote and log.
    ///
    /// If a change from an earlier step is not durable yet, this method persists another record so that the message waits for both.
    fn send_once_durable(
        &mut self,
        to: u32,
        message: RaftMessage<C, S>,
        out: &mut Effects<C, S, R>,
    ) {
        if !self.durability.is_synced() {
            self.persist_changes(out);
        }
        out.push(Output::Send { to, message });
    }

    fn set_election_timer(&self, out: &mut Effects<C, S, R>) {
        out.push(Output::SetTimer {
            timer: Timer::Election,
            min: self.parameters.election_min,
            max: self.parameters.election_max,
        });
    }

    /// All voters, plus the learners if this replica leads.
    fn voters_and_learners(&self) -> Members {
        self.configuration().voters().and(self.leader_state.learners)
    }

    /// The group without this replica.
    fn peers(&self) -> impl Iterator<Item = u32> + Clone + use<C, S, R> {
        let me = Members::default().with(self.me);
        self.voters_and_learners().without(me).iter()
    }
}

/// Read-only accessors.
impl<C, S: StateMachine<C>, R> Raft<C, S, R> {
    /// Index of this replica.
    pub fn me(&self) -> u32 {
        self.me
    }

    /// This replica's current role, such as follower or leader.
    pub fn role(&self) -> Role {
        self.volatile.role
    }

    /// The latest term that this replica has seen (`currentTerm`).
    pub fn term(&self) -> Term {
        self.durable.term
    }

    /// The candidate that this replica voted for in the current term.
    pub fn voted_for(&self) -> Option<u32> {
        self.durable.voted_for
    }

    /// This replica's log, including entries that are not committed yet.
    pub fn log(&self) -> &Log<C> {
        &self.durable.log
    }

    /// The highest log index known to be committed (`commitIndex`).
    pub fn commit_index(&self) -> Index {
        self.volatile.commit_index
    }

    /// The highest log index applied to the state machine (`lastApplied`).
    pub fn last_applied(&self) -> Index {
        self.volatile.last_applied
    }

    /// Replica index of the current leader, if known.
    pub fn leader(&self) -> Option<u32> {
        self.volatile.leader
    }

    /// State machine as of `last_applied`.
    pub fn state(&self) -> &S {
        self.applied_state.machine()
    }
}
