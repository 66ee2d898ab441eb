//! Participation in two-phase commit (2PC) with presumed abort.
//!
//! ```text
//! Prepare --> run the transaction --> log Prepared --> Yes      locks are held from here to the decision
//!                    +--> aborted ------------------> No
//! Commit  --> log Committed --> Done
//! Abort   --> log RolledBack
//! no decision in time --> Ask, with exponential back-off
//! ```
//!
//! Only the primary takes part. A new primary finds the prepared transactions in its log, locks their rows again and asks for the decisions.

use std::sync::Arc;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::driver::{Runtime, TimerKey};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::PreparedTransaction;
use netsplit_engine::protocols::saga::commands::Sender;
use netsplit_engine::protocols::saga::keyed_timers::KeyedTimers;
use netsplit_engine::vocabulary::{Verb, written_by};
use netsplit_machines::transactions::database::{Abort, Commit};
use netsplit_machines::transactions::two_phase::{
    BranchId, BranchState, CoordinatorRequest, ParticipantReply,
};

use super::commit::Completion;
use super::transactions::{TransactionOwner, transaction_observations};
use super::wal::{CommitLookupKey, CommitRecord, PrepareRecord, Record};
use super::{DatabaseDriver, timers};
use crate::node_kinds::two_phase::branch::state_observation;

/// The primary's branches. A branch is this database's part of a distributed transaction.
#[derive(Clone)]
pub(super) struct Branches {
    /// The branches that are executing their statements.
    executing: SortedMap<BranchId, ExecutingBranch>,
    in_doubt: SortedMap<BranchId, InDoubtBranch>,
    /// The inquiry timers of the branches in doubt.
    inquiry_timers: KeyedTimers<BranchId>,
    committed: SortedSet<BranchId>,
}

#[derive(Clone)]
struct ExecutingBranch {
    transaction: u32,
    coordinator: Sender,
    arrived: Instant,
}

#[derive(Clone)]
struct InDoubtBranch {
    transaction: u32,
    coordinator: Sender,
    request: Request,
    /// The item versions that the branch read.
    reads: Vec<(u32, u32)>,
    /// The number of inquiry timeouts so far, for the backoff.
    inquiry_timeouts: u32,
}

impl Branches {
    pub(super) fn new() -> Self {
        Self {
            executing: SortedMap::new(),
            in_doubt: SortedMap::new(),
            inquiry_timers: KeyedTimers::new(timers::INQUIRY),
            committed: SortedSet::new(),
        }
    }

    pub(super) fn arrival_times(&self) -> Vec<Instant> {
        self.executing.values().map(|branch| branch.arrived).collect()
    }

    pub(super) fn in_doubt_count(&self) -> u64 {
        self.in_doubt.len() as u64
    }

    /// Drops all branches after a crash or a demotion.
    pub(super) fn clear(&mut self, run: &mut dyn Runtime) {
        for branch in std::mem::take(&mut self.executing).into_values() {
            branch.record_departure(run);
        }
        self.in_doubt.clear();
        self.inquiry_timers.clear();
        self.committed.clear();
    }

    fn remove_in_doubt(&mut self, branch: BranchId) -> Option<InDoubtBranch> {
        self.inquiry_timers.cancel(branch);
        self.in_doubt.remove(&branch)
    }
}

impl ExecutingBranch {
    fn record_departure(&self, run: &mut dyn Runtime) {
        run.left(self.arrived);
        run.note_load();
    }
}

impl DatabaseDriver {
    /// Handles a coordinator's command. The coordinator retries commands that fail.
    pub(super) fn handle_coordinator_command(
        &mut self,
        process: u32,
        packet: &Packet,
        order: CoordinatorRequest<PreparedTransaction>,
        run: &mut dyn Runtime,
    ) {
        let sender = Sender::of(process, packet, run);
        let Some(coordinator) = sender.filter(|_| self.log.is_primary()) else {
            return;
        };
        match order {
            CoordinatorRequest::Prepare { key, command, .. } => {
                self.prepare(key, coordinator, packet, command, run);
            }
            CoordinatorRequest::Commit(branch) => self.commit_branch(branch, coordinator, run),
            CoordinatorRequest::Abort(branch) => self.abort_branch(branch, run),
            // The planner refuses three-phase commit over databases.
            CoordinatorRequest::PreCommit(_) | CoordinatorRequest::Inquire(_) => {}
        }
    }

    fn prepare(
        &mut self,
        branch: BranchId,
        coordinator: Sender,
        packet: &Packet,
        command: PreparedTransaction,
        run: &mut dyn Runtime,
    ) {
        let branches = &self.branches;
        if branches.in_doubt.contains_key(&branch) {
            return self.when_acknowledged(
                Completion::Answer(coordinator, ParticipantReply::Yes(branch)),
                run,
            );
        }
        if branches.executing.contains_key(&branch) || self.has_committed(branch) {
            return;
        }
        let request = Request {
            request: packet.request,
            traced: packet.traced,
            key: command.key,
            verb: Verb::Write,
            ..Request::synthetic(packet.random_key)
        };
        let transaction = self.begin_transaction(
            TransactionOwner::Branch(branch),
            request,
            command.transaction,
            None,
        );
        let state = ExecutingBranch { transaction, coordinator, arrived: run.now() };
        self.branches.executing.insert(branch, state);
        run.entered();
        run.note_load();
        self.start_next_statement(transaction, run);
    }

    /// Votes on a branch whose statements have finished.
    pub(super) fn vote(
        &mut self,
        branch: BranchId,
        transaction: u32,
        request: Request,
        result: Result<(), Abort>,
        run: &mut dyn Runtime,
    ) {
        let Some(state) = self.branches.executing.remove(&branch) else {
            return;
        };
        state.record_departure(run);
        let coordinator = state.coordinator;
        let answer = match result.and_then(|()| self.database.vote(transaction)) {
            Ok(vote) => {
                let prepared = PrepareRecord {
                    branch,
                    coordinator,
                    request,
                    vote: self.renumber_commit(vote),
                };
                self.await_decision(transaction, &prepared, run);
                let record = Arc::new(Record::Prepared(prepared));
                self.log.append(
                    record,
                    vec![state_observation(branch, BranchState::Prepared)],
                    run,
                );
                ParticipantReply::Yes(branch)
            }
            Err(reason) => {
                self.database.abort(transaction);
                for observation in transaction_observations(request.request, &Err(reason)) {
                    self.when_acknowledged(Completion::Observe(observation), run);
                }
                ParticipantReply::No(branch)
            }
        };
        self.when_acknowledged(Completion::Answer(coordinator, answer), run);
    }

    fn await_decision(
        &mut self,
        transaction: u32,
        prepared: &PrepareRecord,
        run: &mut dyn Runtime,
    ) {
        let in_doubt = InDoubtBranch {
            transaction,
            coordinator: prepared.coordinator,
            request: prepared.request,
            reads: prepared.vote.reads.clone(),
            inquiry_timeouts: 0,
        };
        self.branches.in_doubt.insert(prepared.branch, in_doubt);
        self.set_inquiry_timer(prepared.branch, run);
    }

    fn set_inquiry_timer(&mut self, branch: BranchId, run: &mut dyn Runtime) {
        if let Some(in_doubt) = self.branches.in_doubt.get_mut(&branch)
            && let Some(timeouts) = self.settings.coordinators.timeouts(in_doubt.coordinator)
        {
            in_doubt.inquiry_timeouts += 1;
            let (min, max) = timeouts.wait(in_doubt.inquiry_timeouts);
            run.set_timer(self.branches.inquiry_timers.set(branch), min, max);
        }
    }

    /// Handles an expired inquiry timer: asks for the decision and restarts the timer.
    pub(super) fn handle_inquiry_timer(&mut self, timer: TimerKey, run: &mut dyn Runtime) {
        if let Some(branch) = self.branches.inquiry_timers.ran_out(timer) {
            self.request_decision(branch, run);
            self.set_inquiry_timer(branch, run);
        }
    }

    /// Asks the coordinator for the decision on a branch in doubt.
    fn request_decision(&self, branch: BranchId, run: &mut dyn Runtime) {
        if let Some(in_doubt) = self.branches.in_doubt.get(&branch) {
            self.settings.coordinators.send_response(
                in_doubt.coordinator,
                ParticipantReply::Ask(branch),
                run,
            );
        }
    }

    /// Commits a prepared branch. If a failover has lost the branch, it cannot commit, and the coordinator gets no response.
    fn commit_branch(&mut self, branch: BranchId, coordinator: Sender, run: &mut dyn Runtime) {
        let acknowledgement = Completion::Answer(coordinator, ParticipantReply::Done(branch));
        if self.has_committed(branch) {
            return self.when_acknowledged(acknowledgement, run);
        }
        let Some(in_doubt) = self.branches.remove_in_doubt(branch) else {
            return;
        };
        self.branches.committed.insert(branch);
        // A prepared transaction always commits.
        let commit = self.database.begin_commit(in_doubt.transaction).unwrap_or_default();
        let reads = Vec::new();
        let commit =
            Commit { reads: in_doubt.reads, ..self.renumber_commit(Commit { reads, ..commit }) };
        let record = CommitRecord {
            request: in_doubt.request,
            at: run.local_now(),
            number: commit.number,
            writes: commit.writes.clone(),
            value: (!commit.writes.is_empty()).then_some(written_by(in_doubt.request.request)),
            branch: Some(branch),
        };
        let mut commit_observations = self.commit_observations(&in_doubt.request, &Ok(commit));
        commit_observations.push(state_observation(branch, BranchState::Committed));
        self.commit(record, commit_observations, acknowledgement, run);
    }

    fn abort_branch(&mut self, branch: BranchId, run: &mut dyn Runtime) {
        if let Some(state) = self.branches.executing.remove(&branch) {
            state.record_departure(run);
            self.open_transactions.remove(&state.transaction);
            self.database.abort(state.transaction);
        } else if let Some(in_doubt) = self.branches.remove_in_doubt(branch) {
            self.database.abort(in_doubt.transaction);
            let record = Arc::new(Record::RolledBack(branch));
            self.log.append(record, vec![state_observation(branch, BranchState::Aborted)], run);
        }
    }

    fn has_committed(&self, branch: BranchId) -> bool {
        let wal = self.log.wal();
        self.branches.committed.contains(&branch)
            || wal
                .find_commit(self.promotion_checkpoint.head, CommitLookupKey::Branch(branch))
                .is_some()
    }

    /// Restores the branches that were in doubt at the promotion.
    pub(super) fn recover_branches(&mut self, run: &mut dyn Runtime) {
        for record in std::mem::take(&mut self.promotion_checkpoint.in_doubt).into_values() {
            let Record::Prepared(prepared) = &*record else {
                continue;
            };
            self.load_row(prepared.request.key);
            self.last_request_number += 1;
            self.database.restore_prepared(self.last_request_number, &prepared.vote);
            // The failover may have lost the branch's commit, so tell observers that the branch is in doubt again.
            run.observe(state_observation(prepared.branch, BranchState::Prepared));
            self.await_decision(self.last_request_number, prepared, run);
            self.request_decision(prepared.branch, run);
        }
    }
}
