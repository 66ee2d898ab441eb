//! The coordinator's state for one transaction.

use netsplit_base::collections::SortedSet;
use netsplit_base::machine;

use super::coordinator::{CoordinatorOutput, CoordinatorRecord};
use super::{BranchId, CommitProtocol, CoordinatorRequest, Decision, Peers, Timeouts};
use std::sync::Arc;

/// The coordinator's progress through the commit protocol for one transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Phase {
    /// Waiting for votes.
    Voting,
    /// Committed, and waiting for acknowledgements.
    Committing,
    /// Finished with this decision.
    Ended(Decision),
    /// All participants voted yes, and some have yet to acknowledge `PreCommit` (3PC only).
    PreCommitting,
    /// The coordinator restarted before it decided, and is querying the participants (3PC only).
    Asking,
}

/// A transaction's branches, its phase and the responses still outstanding.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Transaction<C, T> {
    pub(super) incarnation: u32,
    branches: Arc<[(u32, C)]>,
    protocol: CommitProtocol,
    pub(super) phase: Phase,
    /// The branches that have not responded in this phase.
    pending_branches: SortedSet<u32>,
    /// Number of attempts in this phase.
    pub(super) attempt: u32,
    /// Requests that wait for the outcome.
    pub(super) waiting_requests: Vec<T>,
}

impl<C: Clone, T> Transaction<C, T> {
    pub(super) fn new(
        life: u32,
        parts: Arc<[(u32, C)]>,
        phases: CommitProtocol,
        phase: Phase,
    ) -> Self {
        Self {
            incarnation: life,
            pending_branches: (0..parts.len() as u32).collect(),
            branches: parts,
            protocol: phases,
            phase,
            attempt: 0,
            waiting_requests: Vec::new(),
        }
    }

    fn is_decided(&self) -> bool {
        matches!(self.phase, Phase::Committing | Phase::Ended(_))
    }

    fn branch_key(&self, transaction: u64, part: u32) -> BranchId {
        BranchId { transaction, life: self.incarnation, part }
    }

    /// Sends the current phase's message to every branch that has not responded.
    pub(super) fn send_phase_requests(
        &mut self,
        id: u64,
        timeouts: Timeouts,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        self.attempt += 1;
        for part in &self.pending_branches {
            let key = self.branch_key(id, *part);
            let (to, command) = self.branches[*part as usize].clone();
            let message = match self.phase {
                Phase::Voting => CoordinatorRequest::Prepare {
                    key,
                    command,
                    peers: (self.protocol != CommitProtocol::Two).then_some(Peers {
                        parts: self.branches.len() as u32,
                        decide: self.protocol == CommitProtocol::Three,
                    }),
                },
                Phase::PreCommitting => CoordinatorRequest::PreCommit(key),
                Phase::Asking => CoordinatorRequest::Inquire(key),
                Phase::Committing | Phase::Ended(Decision::Committed) => {
                    CoordinatorRequest::Commit(key)
                }
                Phase::Ended(Decision::Aborted) => CoordinatorRequest::Abort(key),
            };
            out.push(machine::Output::Send { to, message });
        }
        let (min, max) = timeouts.wait(self.attempt);
        out.push(machine::Output::SetTimer { timer: id, min, max });
    }

    /// Starts a phase in which every branch must respond.
    fn enter_phase(
        &mut self,
        phase: Phase,
        id: u64,
        timeouts: Timeouts,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        self.phase = phase;
        self.pending_branches = (0..self.branches.len() as u32).collect();
        self.attempt = 0;
        self.send_phase_requests(id, timeouts, out);
    }

    /// Counts a branch's response. Returns true if it is the last in this phase.
    fn record_response(&mut self, key: BranchId) -> bool {
        self.pending_branches.remove(&key.part);
        self.pending_branches.is_empty()
    }

    /// Counts a yes vote. The last one starts the commit or pre-commit phase.
    pub(super) fn count_vote(
        &mut self,
        key: BranchId,
        timeouts: Timeouts,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        if !self.record_response(key) {
            return;
        }
        match self.protocol {
            CommitProtocol::Two | CommitProtocol::Cooperative => {
                self.commit(key.transaction, timeouts, out);
            }
            CommitProtocol::Three => {
                self.enter_phase(Phase::PreCommitting, key.transaction, timeouts, out);
            }
        }
    }

    pub(super) fn count_pre_commit_ack(
        &mut self,
        key: BranchId,
        timeouts: Timeouts,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        if self.record_response(key) {
            self.commit(key.transaction, timeouts, out);
        }
    }

    /// Counts a participant that restarted and is in doubt. If every participant is in doubt, none has committed, so the transaction aborts.
    pub(super) fn count_in_doubt(&mut self, key: BranchId, out: &mut Vec<CoordinatorOutput<C, T>>) {
        if self.record_response(key) {
            self.abort(key.transaction, out);
        }
    }

    pub(super) fn commit(
        &mut self,
        id: u64,
        timeouts: Timeouts,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        debug_assert!(!self.is_decided(), "a decision is final");
        // Persisting this record is the commit point. The reply and the `Commit` messages wait for it, because 2PC recovery presumes abort if the
        // record is missing.
        out.push(machine::Output::Persist(self.commit_record(id)));
        self.reply_to_clients(Decision::Committed, out);
        self.enter_phase(Phase::Committing, id, timeouts, out);
    }

    /// Aborts all branches. Presumed abort needs no log record, but 3PC writes one to avoid querying the participants after a restart.
    pub(super) fn abort(&mut self, id: u64, out: &mut Vec<CoordinatorOutput<C, T>>) {
        debug_assert!(!self.is_decided(), "a decision is final");
        self.phase = Phase::Ended(Decision::Aborted);
        out.push(machine::Output::CancelTimer(id));
        for (part, (to, _)) in (0..).zip(self.branches.iter()) {
            let message = CoordinatorRequest::Abort(self.branch_key(id, part));
            out.push(machine::Output::Send { to: *to, message });
        }
        self.reply_to_clients(Decision::Aborted, out);
        if self.protocol == CommitProtocol::Three {
            let record = CoordinatorRecord::Ended { transaction: id };
            out.push(machine::Output::Persist(record));
        }
    }

    /// Replays an `Ended` record.
    pub(super) fn replay_ended(&mut self) {
        let decision = match self.phase {
            Phase::Asking => Decision::Aborted,
            Phase::Voting | Phase::PreCommitting | Phase::Committing | Phase::Ended(_) => {
                Decision::Committed
            }
        };
        self.phase = Phase::Ended(decision);
    }

    pub(super) fn count_commit_ack(
        &mut self,
        key: BranchId,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        if self.record_response(key) {
            debug_assert_eq!(self.phase, Phase::Committing);
            let transaction = key.transaction;
            self.phase = Phase::Ended(Decision::Committed);
            out.push(machine::Output::CancelTimer(transaction));
            let record = CoordinatorRecord::Ended { transaction };
            out.push(machine::Output::Persist(record));
        }
    }

    /// Resends `Commit` to one branch, once the commit record is durable.
    pub(super) fn repeat_commit(
        &self,
        to: u32,
        key: BranchId,
        out: &mut Vec<CoordinatorOutput<C, T>>,
    ) {
        if self.phase == Phase::Committing {
            out.push(machine::Output::Persist(self.commit_record(key.transaction)));
        }
        let message = CoordinatorRequest::Commit(key);
        out.push(machine::Output::Send { to, message });
    }

    /// Replies to requests that arrive after the decision.
    pub(super) fn reply_if_decided(&mut self, id: u64, out: &mut Vec<CoordinatorOutput<C, T>>) {
        match self.phase {
            Phase::Voting | Phase::PreCommitting | Phase::Asking => {}
            Phase::Committing => {
                out.push(machine::Output::Persist(self.commit_record(id)));
                self.reply_to_clients(Decision::Committed, out);
            }
            Phase::Ended(decision) => self.reply_to_clients(decision, out),
        }
    }

    fn reply_to_clients(&mut self, answer: Decision, out: &mut Vec<CoordinatorOutput<C, T>>) {
        let requests = self.waiting_requests.drain(..);
        out.extend(requests.map(|request| machine::Output::Reply { request, answer }));
    }

    pub(super) fn commit_record(&self, transaction: u64) -> CoordinatorRecord<C> {
        CoordinatorRecord::Committed {
            transaction,
            life: self.incarnation,
            parts: Arc::clone(&self.branches),
        }
    }

    pub(super) fn begin_record(&self, transaction: u64) -> CoordinatorRecord<C> {
        CoordinatorRecord::Begun {
            transaction,
            life: self.incarnation,
            parts: Arc::clone(&self.branches),
        }
    }
}
