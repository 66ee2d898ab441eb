//! The `transactions` option, which runs declared transactions statement by statement.
//!
//! The primary runs transactions at the configured isolation level. A standby runs read-only transactions on a snapshot of the log that it has
//! applied.

use std::ops::Range;

use netsplit_base::random::DrawKey;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::{MachineSettings, Runtime, TimerKey};
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::{Observed, Outcome, TransactionChange, written_by};
use netsplit_machines::transactions::database::{
    Abort, Commit, Database, Execution, Isolation, Statement, Stop,
};
use netsplit_machines::transactions::two_phase::BranchId;

use super::commit::Completion;
use super::wal::{CommitLookupKey, CommitRecord, Lsn};
use super::{DatabaseDriver, Query, timers};

/// A transaction in progress.
#[derive(Clone)]
pub(super) struct OpenTransaction {
    pub(super) owner: TransactionOwner,
    pub(super) request: Request,
    /// The index of the declared transaction that is being run.
    procedure: usize,
    /// The index of the current statement.
    statement_index: usize,
    /// The service time of the current statement.
    service_time: Span,
    execution: Execution,
    /// The time at which the current lock wait is checked for a deadlock.
    deadlock_check: Option<Instant>,
    /// True if a statement has waited for a lock.
    has_waited: bool,
    /// On a standby: the LSN and the snapshot that the transaction reads.
    standby_snapshot: Option<Box<(Lsn, Database)>>,
}

/// The party that waits for a transaction.
#[derive(Clone, Copy)]
pub(super) enum TransactionOwner {
    /// A caller, and the value to return if the caller's request is a read.
    Caller(Query, u32),
    /// The coordinator of a two-phase commit.
    Branch(BranchId),
}

/// The fencing token of a request; 0 if it holds no lock.
pub(super) fn fencing_token(request: &Request) -> u32 {
    match request.payload() {
        Payload::Transaction(command) => command.token,
        _ => 0,
    }
}

impl DatabaseDriver {
    /// The items of a key's row.
    fn row_items(&self, key: u32) -> Range<u32> {
        let columns = self.settings.initial_row.len() as u32;
        let first_item = key % self.settings.row_count * columns;
        first_item..first_item + columns
    }

    /// Begins a caller's transaction. `head` is the last log record that a read may see.
    pub(super) fn begin_for_caller(
        &mut self,
        query: Query,
        procedure: u32,
        head: Lsn,
        run: &mut dyn Runtime,
    ) {
        let request = query.request;
        let value =
            if request.verb.mutates() { None } else { self.log.wal().value_at(head, request.key) };
        let owner = TransactionOwner::Caller(query, value.unwrap_or(0));
        let standby_head = (!self.log.is_primary()).then_some(head);
        let transaction = self.begin_transaction(owner, request, procedure, standby_head);
        self.start_next_statement(transaction, run);
    }

    /// Opens a transaction and returns its number.
    pub(super) fn begin_transaction(
        &mut self,
        owner: TransactionOwner,
        request: Request,
        procedure: u32,
        standby: Option<Lsn>,
    ) -> u32 {
        self.last_request_number += 1;
        let transaction = self.last_request_number;
        self.load_row(request.key);
        let mut standby =
            standby.map(|head| Box::new((head, self.row_snapshot(head, request.key))));
        let database = standby.as_mut().map_or(&mut self.database, |snapshot| &mut snapshot.1);
        if self.settings.fencing && fencing_token(&request) > 0 {
            // The fence orders this transaction after the commits of earlier lock holders. Its response waits for them.
            database.expose_commits();
        }
        database.begin(transaction);
        if fencing_token(&request) > 0 {
            self.fence.pass(request.key, fencing_token(&request), request.request);
        }
        let row = request.key % self.settings.row_count;
        let columns = self.settings.initial_row.len();
        let state = OpenTransaction {
            owner,
            request,
            procedure: procedure as usize,
            statement_index: 0,
            service_time: Span::ZERO,
            execution: Execution::new(transaction, row, columns as u32),
            deadlock_check: None,
            has_waited: false,
            standby_snapshot: standby,
        };
        self.open_transactions.insert(transaction, state);
        transaction
    }

    /// Loads the row and the fencing token that a key had at the promotion.
    pub(super) fn load_row(&mut self, key: u32) {
        let head = self.promotion_checkpoint.head;
        if head == Lsn::default() {
            return;
        }
        let wal = self.log.wal();
        for item in self.row_items(key) {
            if let Some(version) = wal.item_version_at(head, item) {
                self.database.load(item, version.value);
            }
        }
        if let Some(CommitRecord { request, .. }) =
            wal.find_commit(head, CommitLookupKey::Fence(key))
        {
            self.fence.pass(key, fencing_token(request), request.request);
        }
    }

    /// Builds a database that holds only the row of `key`, as of `head`.
    fn row_snapshot(&self, head: Lsn, key: u32) -> Database {
        let wal = self.log.wal();
        let columns = self.row_items(key).zip(&self.settings.initial_row);
        let row = columns.map(|(item, initial_value)| {
            wal.item_version_at(head, item).map_or(*initial_value, |version| version.value)
        });
        Database::recover(Isolation::Snapshot, row.collect(), &[])
    }

    /// Starts the service time of the next statement, or ends the transaction.
    pub(super) fn start_next_statement(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let Some(state) = self.open_transactions.get_mut(&transaction) else {
            return;
        };
        let statements = &self.settings.transactions[state.procedure];
        let Some(statement) = statements.get(state.statement_index) else {
            return self.end_transaction(transaction, Ok(()), run);
        };
        let request = &state.request;
        let key = DrawKey::leg(request.random_key, request.attempt, state.statement_index as u16);
        let time = run.work(key, &statement.service_time);
        state.service_time = time;
        if let TransactionOwner::Caller(query, _) = state.owner {
            run.note_work(query.task, request.request, time);
        }
        let key = TimerKey { timer: timers::STATEMENT, setting: transaction };
        run.wake_after(time, key);
    }

    pub(super) fn finish_statement_work(&mut self, transaction: u32, run: &mut dyn Runtime) {
        if let Some(state) = self.open_transactions.get(&transaction)
            && let TransactionOwner::Caller(query, _) = state.owner
        {
            run.note_worked(query.task, state.service_time);
        }
        self.execute_statement(transaction, run);
    }

    /// Executes the current statement after its service time has elapsed or its lock has been granted.
    pub(super) fn execute_statement(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let Some(state) = self.open_transactions.get_mut(&transaction) else {
            return;
        };
        let statement = &self.settings.transactions[state.procedure][state.statement_index];
        let timeout = self.settings.deadlock_timeout;
        let standby = state.standby_snapshot.as_mut();
        let database = standby.map_or(&mut self.database, |snapshot| &mut snapshot.1);
        database.defer_deadlock_detection(timeout > Span::ZERO);
        state.deadlock_check = None;
        match state.execution.carry_out(&statement.statement, database) {
            Ok(()) => {
                let request = &state.request;
                if request.verb.mutates()
                    && (state.statement_index == 0
                        || !matches!(statement.statement, Statement::Work))
                    && !self.settings.changes_data(request)
                {
                    let value = self.log.wal().value_at(self.log.acknowledged_lsn(), request.key);
                    run.note_read(request, value.unwrap_or(0));
                }
                state.statement_index += 1;
                self.start_next_statement(transaction, run);
            }
            Err(Stop::Waits) => {
                state.has_waited = true;
                self.begin_lock_wait(transaction, run);
            }
            Err(Stop::Aborted(reason)) => self.end_transaction(transaction, Err(reason), run),
        }
    }

    /// Schedules the deadlock check of a lock wait.
    pub(super) fn begin_lock_wait(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let timeout = self.settings.deadlock_timeout;
        if timeout > Span::ZERO
            && let Some(state) = self.open_transactions.get_mut(&transaction)
        {
            state.deadlock_check = Some(run.now() + timeout);
            let key = TimerKey { timer: timers::DEADLOCK_CHECK, setting: transaction };
            run.wake_after(timeout, key);
        }
    }

    /// Each lock wait is checked once, as in PostgreSQL, and the transaction that finds the cycle is the victim.
    pub(super) fn check_deadlock(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let state = self.open_transactions.get(&transaction);
        let check_at = state.and_then(|state| state.deadlock_check);
        if check_at.is_some_and(|at| at <= run.now()) && self.database.is_deadlocked(transaction) {
            self.end_transaction(transaction, Err(Abort::Deadlock), run);
        }
    }

    /// Ends a transaction that has executed all its statements or was aborted.
    fn end_transaction(&mut self, transaction: u32, end: Result<(), Abort>, run: &mut dyn Runtime) {
        let Some(state) = self.open_transactions.remove(&transaction) else {
            return;
        };
        match (state.owner, state.standby_snapshot) {
            (TransactionOwner::Branch(branch), _) => {
                self.vote(branch, transaction, state.request, end, run);
            }
            (TransactionOwner::Caller(query, value), None) => {
                // This step lets a trace tell the wait for a lock from the commit that follows it.
                if state.has_waited {
                    run.note_work(query.task, query.request.request, Span::ZERO);
                }
                self.end_on_primary(transaction, (query, value), end, run);
            }
            (TransactionOwner::Caller(query, value), Some(standby)) => {
                let (head, mut database) = *standby;
                let mut result = end.and_then(|()| database.commit(transaction));
                for (item, commit) in result.iter_mut().flat_map(|commit| &mut commit.reads) {
                    *commit = self
                        .log
                        .wal()
                        .item_version_at(head, *item)
                        .map_or(0, |version| version.commit);
                }
                for observation in transaction_observations(query.request.request, &result) {
                    run.observe(observation);
                }
                self.complete(reply_completion(query, value, &result), run);
            }
        }
    }

    /// Commits or aborts a transaction on the primary. The fencing token is checked here, because the lock may have changed owners during the
    /// transaction.
    fn end_on_primary(
        &mut self,
        transaction: u32,
        (query, value): (Query, u32),
        execution_result: Result<(), Abort>,
        run: &mut dyn Runtime,
    ) {
        let request = query.request;
        let token = fencing_token(&query.request);
        let newer_holder = self.fence.newer(request.key, token);
        let newer_holder = newer_holder.filter(|_| token > 0 && execution_result.is_ok());
        let is_fenced = newer_holder.is_some() && self.settings.fencing;
        let result = if is_fenced { Err(Abort::Outdated) } else { execution_result };
        if result.is_err() {
            self.database.abort(transaction);
        }
        let result = result.and_then(|()| self.database.begin_commit(transaction));
        let result = result.map(|commit| self.renumber_commit(commit));
        let has_writes = result.as_ref().is_ok_and(|commit| !commit.writes.is_empty());
        let mut observations = self.commit_observations(&request, &result);
        if let Some(newer) = newer_holder.filter(|_| is_fenced || has_writes) {
            observations.push(Observed::Outdated {
                request: request.request,
                newer,
                refused: is_fenced,
            });
        }
        let reply = reply_completion(query, value, &result);
        let can_reply_now =
            !has_writes && result.as_ref().is_ok_and(|commit| self.saw_only_acknowledged(commit));
        // A saga sends every step as a write, and observers then expect it in the replicated log.
        let is_logged = has_writes || self.can_lose_commits && request.verb.mutates();
        if let Some(commit) = result.ok().filter(|_| is_logged) {
            let record = CommitRecord {
                request,
                at: run.local_now(),
                number: commit.number,
                writes: commit.writes,
                value: Some(written_by(request.request)).filter(|value| *value != 0),
                branch: None,
            };
            return self.commit(record, observations, reply, run);
        }
        for completion in observations.into_iter().map(Completion::Observe).chain([reply]) {
            if can_reply_now {
                self.complete(completion, run);
            } else {
                self.when_acknowledged(completion, run);
            }
        }
    }

    /// True if a read-only transaction need not wait for the replication of unrelated commits.
    fn saw_only_acknowledged(&self, commit: &Commit) -> bool {
        let acknowledged = self.log.acknowledged_lsn();
        let mut reads = commit.reads.iter();
        self.can_lose_commits && reads.all(|(_, commit)| Lsn(*commit) <= acknowledged)
    }

    /// Replaces the state machine's commit numbers with the numbers that observers use. If acknowledged commits can be lost, the state machine reuses
    /// numbers, so the LSN identifies a commit instead.
    pub(super) fn renumber_commit(&mut self, mut commit: Commit) -> Commit {
        let wal = self.log.wal();
        for (item, number) in &mut commit.reads {
            let recovered_commit = || {
                wal.item_version_at(self.promotion_checkpoint.head, *item)
                    .map_or(0, |version| version.commit)
            };
            let index = (*number as usize).checked_sub(1);
            *number = index.map_or_else(recovered_commit, |index| self.commit_numbers[index]);
        }
        if commit.number > 0 {
            if self.can_lose_commits {
                commit.number = wal.next_lsn().0;
            } else {
                commit.number += self.promotion_checkpoint.commit_count;
            }
            self.commit_numbers.push(commit.number);
        }
        commit
    }

    /// The observations of a transaction that ends on the primary, before its record is appended.
    pub(super) fn commit_observations(
        &self,
        request: &Request,
        result: &Result<Commit, Abort>,
    ) -> Vec<Observed> {
        let mut observed = transaction_observations(request.request, result);
        if self.can_lose_commits && result.as_ref().is_ok_and(|commit| commit.number > 0) {
            let wal = self.log.wal();
            let last_lsn = self.log.last_lsn();
            let versions =
                self.row_items(request.key).filter_map(|item| wal.item_version_at(last_lsn, item));
            let commit = versions.map(|version| version.commit).max().unwrap_or(0);
            let request = request.request;
            let change = TransactionChange::Follows { commit };
            observed.insert(0, Observed::Transaction { request, change });
        }
        observed
    }

    /// Rolls back the open transactions of a demoted primary. They have had no effect yet.
    pub(super) fn roll_back_open(&mut self, run: &mut dyn Runtime) {
        let transactions = std::mem::take(&mut self.open_transactions).into_iter();
        let (on_standby, on_primary) =
            transactions.partition(|(_, state)| state.standby_snapshot.is_some());
        self.open_transactions = on_standby;
        for state in on_primary.into_values() {
            if let TransactionOwner::Caller(query, _) = state.owner {
                self.reply(query, Outcome::NotLeader, 0, run);
            }
        }
    }
}

fn reply_completion(query: Query, value: u32, result: &Result<Commit, Abort>) -> Completion {
    let (outcome, value) = match result {
        Ok(_) => (Outcome::Success, value),
        Err(Abort::Declined) => (Outcome::Declined, 0),
        Err(Abort::Overflow) => (Outcome::BadRequest, 0),
        Err(Abort::Conflict | Abort::Deadlock | Abort::Outdated) => (Outcome::Conflict, 0),
    };
    Completion::Reply(query, outcome, value)
}

/// The steps of a transaction that has ended, in the order in which they are observed.
pub(super) fn transaction_observations(
    request: u32,
    result: &Result<Commit, Abort>,
) -> Vec<Observed> {
    let to_observation = |change| Observed::Transaction { request, change };
    let commit = match result {
        Ok(commit) => commit,
        Err(reason) => return vec![to_observation(TransactionChange::Aborted(*reason))],
    };
    let reads = commit.reads.iter();
    let reads = reads.map(|&(item, commit)| TransactionChange::Read { item, commit });
    let writes = commit.writes.iter();
    let writes = writes.map(|&(item, value)| TransactionChange::Wrote { item, value });
    let end = TransactionChange::Committed { commit: commit.number };
    reads.chain(writes).chain([end]).map(to_observation).collect()
}
