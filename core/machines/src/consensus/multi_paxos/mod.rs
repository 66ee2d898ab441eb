//! Multi-Paxos: a leader runs phase one of Paxos once for all future entries, then only phase two for each entry.
//!
//! ```text
//! candidate  acceptor   acceptor
//!    |--Prepare->|-------->|      durably promise to reject lower ballots
//!    |<-Promise--|---------|      with the entries accepted beyond the candidate's chosen prefix
//!    |                            election quorum: adopt the latest value of each entry, and lead
//!
//! client     leader     acceptor   acceptor
//!   |--command->|                                  accept locally, in parallel with sending
//!   |           |---Accept--->|-------->|          durably accept unless a higher ballot was promised
//!   |           |<--Accepted--|---------|          commit quorum: chosen, apply it
//!   |<--reply---|                                  the chosen index travels with the next message
//! ```
//!
//! It fits wherever Raft does, and a write costs the same round trip. Unlike in Raft, any replica can lead, because it learns missing
//! entries in phase one, and the two quorums may differ in size. Only election and commit quorums must intersect, so five replicas
//! can commit with two if they elect with four: writes are faster, and elections need more replicas.
//!
//! Safety: **agreement** (no two replicas apply different entries at one index), **completeness** (a leader has every entry
//! chosen in lower ballots), **primary order** (as in Zab, no command of a leader is applied after one of a later leader),
//! and exactly-once semantics for stamped commands. Liveness, while an election quorum
//! is up and connected: a leader emerges, and commands are committed.
//!
//! An acceptor accepts a leader's entries in order, starting at the first entry that it does not know to be chosen. This is simpler than independent
//! slots, and as fast unless messages are lost. The driver requirements are the same as for [`super::paxos`]. Membership is fixed, and the log is
//! never compacted.
//!
//! Sources: Lamport 2001, "Paxos made simple", section 3; Howard, Malkhi and Spiegelman 2016, "Flexible Paxos: quorum
//! intersection revisited".

mod acceptor;
mod candidate;
mod durable;
mod leader;
mod message;
mod restart;
#[cfg(test)]
mod tests;

pub use durable::{Durable, Entry, Record, Slot};
pub use message::{Accept, Effect, Effects, Input, MultiPaxosMessage, Parameters, Role, Timer};

use netsplit_base::collections::SortedMap;
use netsplit_base::machine::Output;

use super::paxos::Ballot;
use super::{ClientReply, Payload, Sessions, StateMachine};
use leader::LeaderState;
use std::sync::Arc;

/// A log index. The first entry has index 1.
pub type Index = u64;

/// A Multi-Paxos replica with commands `C`, state machine `S` and request identifiers `R`.
///
/// The [module documentation](self) describes the protocol, its guarantees and the driver's duties.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct MultiPaxos<C, S: StateMachine<C>, R> {
    me: u32,
    parameters: Parameters,
    durable: Durable<C>,
    /// Number of records that are not durable yet. This field and the following ones are volatile.
    unsynced_records: u64,
    /// The number of unsynced records after the last one with a change. They only delay a reply, so nothing else waits for them.
    barrier_records: u64,
    role: Role,
    /// The last applied index. All entries up to it are chosen.
    applied_to: Index,
    /// Limits how far a follower applies the log; `None` unless [`MultiPaxos::limit_apply`] was called.
    apply_limit: Option<ApplyLimit>,
    /// The highest index at which the local log matches the leader's.
    match_index: Index,
    /// Leader of the highest ballot, once known.
    leader: Option<u32>,
    /// The highest ballot seen in any message.
    highest_seen: Ballot,
    /// The promises that this candidate has received, each with the acceptor's accepted entries.
    promises: SortedMap<u32, Arc<[Slot<C>]>>,
    applied_state: Sessions<S, S::Reply>,
    /// Replication progress and pending requests. Empty unless this replica leads.
    leader_state: LeaderState<S::Query, R>,
    /// Cached recovery state; `None` until the replica restarts in place.
    recovery_checkpoint: Option<Box<restart::Checkpoint<C, S>>>,
}

/// A follower's apply limit, and the index that it could apply without the limit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
struct ApplyLimit {
    limit: Index,
    chosen_index: Index,
}

impl<C: Clone, S: StateMachine<C>, R> MultiPaxos<C, S, R> {
    /// Starts a replica from its persisted records, which are empty on the first start.
    pub fn recover(
        me: u32,
        parameters: Parameters,
        records: &[Record<C>],
        out: &mut Effects<C, S::Reply, R>,
    ) -> Self {
        let mut replica = Self {
            me,
            parameters,
            durable: Durable::restored(records),
            unsynced_records: 0,
            barrier_records: 0,
            role: Role::Follower,
            applied_to: 0,
            apply_limit: None,
            match_index: 0,
            leader: None,
            highest_seen: Ballot::default(),
            promises: SortedMap::new(),
            applied_state: Sessions::default(),
            leader_state: LeaderState::default(),
            recovery_checkpoint: None,
        };
        replica.apply_up_to(replica.durable.chosen, out);
        replica.set_election_timer(out);
        replica
    }

    /// Handles one input, and appends the resulting outputs to `out`.
    pub fn step(&mut self, input: Input<C, S::Query, R>, out: &mut Effects<C, S::Reply, R>) {
        match input {
            Input::Received { from, message } => self.receive(from, message, out),
            Input::Timer(Timer::Election) => self.start_election(out),
            Input::Timer(Timer::Heartbeat) => self.on_heartbeat_timeout(out),
            Input::Request { request, command } if self.role == Role::Leader => {
                self.handle_request(request, command, out);
            }
            Input::Request { request, .. } => self.redirect_to_leader(request, out),
            Input::Read { request, query, seen } => self.handle_read(request, (query, seen), out),
            Input::Persisted { records } => {
                self.unsynced_records -= records.min(self.unsynced_records);
                self.barrier_records = self.barrier_records.min(self.unsynced_records);
            }
        }
    }

    fn receive(
        &mut self,
        from: u32,
        message: MultiPaxosMessage<C>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        match message {
            MultiPaxosMessage::Prepare { ballot, after } => {
                self.handle_prepare(from, ballot, after, out);
            }
            MultiPaxosMessage::Promise { ballot, accepted } => {
                self.count_promise(from, ballot, accepted, out);
            }
            MultiPaxosMessage::Accept(accept) => self.handle_accept(from, accept, out),
            MultiPaxosMessage::Accepted { ballot, joined, gap, round } => {
                self.count_accepted(from, ballot, (joined, gap), round, out);
            }
            MultiPaxosMessage::Refused { promised } => self.handle_rejection(promised, out),
        }
    }

    /// Becomes a follower in a higher ballot.
    fn become_follower(&mut self, ballot: Ballot, out: &mut Effects<C, S::Reply, R>) {
        if self.role == Role::Leader {
            out.push(Output::CancelTimer(Timer::Heartbeat));
            self.set_election_timer(out);
        }
        self.role = Role::Follower;
        self.leader = None;
        self.match_index = self.applied_to;
        self.highest_seen = self.highest_seen.max(ballot);
        self.promises.clear();
        self.abandon_requests(out);
    }

    /// Stops a follower from applying entries beyond `index`, so that the caller can model apply lag.
    ///
    /// The follower still stores and acknowledges later entries. A leader ignores the limit. There is no limit until the first call.
    pub fn limit_apply(&mut self, index: Index, out: &mut Effects<C, S::Reply, R>) {
        self.apply_limit.get_or_insert_default().limit = index;
        // The promises that a candidate collects start at its applied index, so that index must not move.
        if self.role == Role::Follower {
            self.learn_chosen(0, out);
        }
    }

    /// Records on a follower that the entries up to `index` are chosen, and applies them up to the apply limit.
    fn learn_chosen(&mut self, index: Index, out: &mut Effects<C, S::Reply, R>) {
        let apply_through = self.apply_limit.as_mut().map_or(index, |apply_limit| {
            apply_limit.chosen_index = apply_limit.chosen_index.max(index);
            apply_limit.chosen_index.min(apply_limit.limit)
        });
        self.apply_up_to(apply_through, out);
    }

    /// Applies the chosen entries up to `index`, in order.
    fn apply_up_to(&mut self, index: Index, out: &mut Effects<C, S::Reply, R>) {
        while let Some(slot) = self.durable.log.get(self.applied_to as usize) {
            if self.applied_to >= index {
                break;
            }
            self.applied_to += 1;
            if let Payload::Command { stamp, command } = &slot.value.payload {
                let answer = self.applied_state.apply(*stamp, command);
                let answer = answer.map_or(ClientReply::Expired, ClientReply::Done);
                let request = self.leader_state.pending_requests.take_write(self.applied_to);
                out.extend(request.map(|request| Output::Reply { request, answer }));
            }
        }
        self.durable.chosen = self.applied_to;
        self.match_index = self.match_index.max(self.applied_to);
    }

    /// The index of the last log entry.
    fn last_index(&self) -> Index {
        self.durable.log.len() as Index
    }

    /// Applies `record` to the in-memory copy of the durable state, and persists the record.
    fn update_and_persist(&mut self, record: Record<C>, out: &mut Effects<C, S::Reply, R>) {
        self.durable.write(&record);
        self.persist(record, out);
    }

    fn persist(&mut self, record: Record<C>, out: &mut Effects<C, S::Reply, R>) {
        self.unsynced_records += 1;
        self.barrier_records = 0;
        if let Some(checkpoint) = &mut self.recovery_checkpoint {
            checkpoint.invalidate_overwritten(&record);
        }
        out.push(Output::Persist(record));
    }

    /// Delays the later messages of this step until every change is durable, with a record that changes nothing.
    fn await_changes(&mut self, out: &mut Effects<C, S::Reply, R>) {
        if self.unsynced_records > self.barrier_records {
            self.unsynced_records += 1;
            self.barrier_records += 1;
            out.push(Output::Persist(Record::Promised(self.promised())));
        }
    }

    fn set_election_timer(&self, out: &mut Effects<C, S::Reply, R>) {
        out.push(Output::SetTimer {
            timer: Timer::Election,
            min: self.parameters.election_min,
            max: self.parameters.election_max,
        });
    }

    /// Replies `NotLeader`, with the leader as a hint if it is known.
    fn redirect_to_leader(&self, request: R, out: &mut Effects<C, S::Reply, R>) {
        let answer = ClientReply::NotLeader { hint: self.leader };
        out.push(Output::Reply { request, answer });
    }

    fn peers(&self) -> impl Iterator<Item = u32> + Clone + use<C, S, R> {
        let me = self.me;
        (0..self.parameters.replicas).filter(move |replica| *replica != me)
    }
}

/// Read-only accessors.
impl<C, S: StateMachine<C>, R> MultiPaxos<C, S, R> {
    /// This replica's current role, such as follower or leader.
    pub fn role(&self) -> Role {
        self.role
    }

    /// The highest ballot that this replica has promised or started.
    pub fn promised(&self) -> Ballot {
        self.durable.promised
    }

    /// The accepted slots, starting at log index 1.
    pub fn log(&self) -> &[Slot<C>] {
        &self.durable.log
    }

    /// The last index that is both chosen and applied.
    pub fn chosen(&self) -> Index {
        self.applied_to
    }

    /// The last index known to be chosen. It exceeds [`Self::chosen`] while [`Self::limit_apply`] holds entries back.
    pub fn known_chosen(&self) -> Index {
        let chosen_index = self.apply_limit.map_or(0, |apply_limit| apply_limit.chosen_index);
        chosen_index.max(self.applied_to)
    }

    /// The state machine, with all entries up to log index [`Self::chosen`] applied.
    pub fn state(&self) -> &S {
        self.applied_state.machine()
    }
}
