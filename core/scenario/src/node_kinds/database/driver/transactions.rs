//! Option `transactions`: runs declared transactions statement by statement.
//!
//! The primary runs them under the isolation level. A standby runs read-only transactions on a snapshot of the log that it has applied.

use std::ops::Range;

use netsplit_base::luck::DrawKey;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::{Runtime, TimerKey};
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::{Observed, Outcome, TransactionChange, written_by};
use netsplit_machines::transactions::database::{
    Abort, Commit, Database, Execution, Isolation, Stop,
};
use netsplit_machines::transactions::two_phase::Key;

use super::commit::Completion;
use super::wal::{Committed, Lsn, Subject};
use super::{DatabaseDriver, Query, timers};

/// A transaction in progress.
pub(super) struct Running {
    pub(super) owner: Owner,
    pub(super) request: Request,
    /// Its index among the declared transactions.
    procedure: usize,
    /// The index of its current statement.
    statement: usize,
    /// The service time of that statement.
    service_time: Span,
    execution: Execution,
    /// When its current lock wait is checked for a deadlock.
    deadlock_check: Option<Instant>,
    /// On a standby: the LSN and the snapshot that the transaction reads.
    standby: Option<Box<(Lsn, Database)>>,
}

/// The party that waits for a transaction.
#[derive(Clone, Copy)]
pub(super) enum Owner {
    /// A caller. If it sent a read, it gets this value of its key.
    Caller(Query, u32),
    /// The coordinator of a two-phase commit.
    Branch(Key),
}

/// The fencing token of a request; 0 if it holds no lock.
pub(super) fn token(request: &Request) -> u32 {
    match request.payload() {
        Payload::Transaction(order) => order.token,
        _ => 0,
    }
}

impl DatabaseDriver {
    /// The items of a key's row.
    fn row(&self, key: u32) -> Range<u32> {
        let columns = self.settings.start.len() as u32;
        let first = key % self.settings.rows * columns;
        first..first + columns
    }

    /// Begins a caller's transaction. `head` is the log that a read may see.
    pub(super) fn begin_for(
        &mut self,
        query: Query,
        procedure: u32,
        head: Lsn,
        run: &mut dyn Runtime,
    ) {
        let request = query.request;
        let value = if request.verb.mutates() {
            None
        } else {
            self.log.wal().value(head, request.key)
        };
        let owner = Owner::Caller(query, value.unwrap_or(0));
        let standby = (!self.log.is_primary()).then_some(head);
        let transaction = self.begin(owner, request, procedure, standby);
        self.next_statement(transaction, run);
    }

    /// Opens a transaction and returns its number.
    pub(super) fn begin(
        &mut self,
        owner: Owner,
        request: Request,
        procedure: u32,
        standby: Option<Lsn>,
    ) -> u32 {
        self.begun += 1;
        let transaction = self.begun;
        self.load_row(request.key);
        let mut standby = standby.map(|head| Box::new((head, self.snapshot(head, request.key))));
        let database = standby
            .as_mut()
            .map_or(&mut self.database, |snapshot| &mut snapshot.1);
        if self.settings.fencing && token(&request) > 0 {
            // The fence orders this transaction after the commits of earlier lock holders. Its response waits for them.
            database.expose_commits();
        }
        database.begin(transaction);
        if token(&request) > 0 {
            self.fence
                .pass(request.key, token(&request), request.request);
        }
        let (row, columns) = (request.key % self.settings.rows, self.settings.start.len());
        let running = Running {
            owner,
            request,
            procedure: procedure as usize,
            statement: 0,
            service_time: Span::ZERO,
            execution: Execution::new(transaction, row, columns as u32),
            deadlock_check: None,
            standby,
        };
        self.running.insert(transaction, running);
        transaction
    }

    /// Loads the row and the fencing token that a key had at the promotion.
    pub(super) fn load_row(&mut self, key: u32) {
        let head = self.recovered.head;
        if head == Lsn::default() {
            return;
        }
        let wal = self.log.wal();
        for item in self.row(key) {
            if let Some(version) = wal.item(head, item) {
                self.database.load(item, version.value);
            }
        }
        if let Some(Committed { request, .. }) = wal.find(head, Subject::Fence(key)) {
            self.fence.pass(key, token(request), request.request);
        }
    }

    /// A database with the row of a key as of a head.
    fn snapshot(&self, head: Lsn, key: u32) -> Database {
        let wal = self.log.wal();
        let columns = self.row(key).zip(&self.settings.start);
        let row = columns
            .map(|(item, start)| wal.item(head, item).map_or(*start, |version| version.value));
        Database::recover(Isolation::Snapshot, row.collect(), &[])
    }

    /// Starts the service time of the next statement, or ends the transaction.
    pub(super) fn next_statement(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let Some(running) = self.running.get_mut(&transaction) else {
            return;
        };
        let statements = &self.settings.transactions[running.procedure];
        let Some(next) = statements.get(running.statement) else {
            return self.end(transaction, Ok(()), run);
        };
        let request = &running.request;
        let key = DrawKey::leg(request.fortune, request.attempt, running.statement as u16);
        let time = run.work(key, &next.time);
        running.service_time = time;
        if let Owner::Caller(query, _) = running.owner {
            run.note_work(query.task, request.request, time);
        }
        let key = TimerKey {
            timer: timers::STATEMENT,
            setting: transaction,
        };
        run.wake_after(time, key);
    }

    pub(super) fn finish_statement_work(&mut self, transaction: u32, run: &mut dyn Runtime) {
        if let Some(running) = self.running.get(&transaction)
            && let Owner::Caller(query, _) = running.owner
        {
            run.note_worked(query.task, running.service_time);
        }
        self.execute(transaction, run);
    }

    /// Executes the current statement: its service time is over, or it has the lock that it waited for.
    pub(super) fn execute(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let Some(running) = self.running.get_mut(&transaction) else {
            return;
        };
        let statement = &self.settings.transactions[running.procedure][running.statement];
        let timeout = self.settings.deadlock_timeout;
        let standby = running.standby.as_mut();
        let database = standby.map_or(&mut self.database, |snapshot| &mut snapshot.1);
        database.defer_deadlock_detection(timeout > Span::ZERO);
        running.deadlock_check = None;
        match running.execution.carry_out(&statement.statement, database) {
            Ok(()) => {
                running.statement += 1;
                self.next_statement(transaction, run);
            }
            Err(Stop::Waits) => self.begin_wait(transaction, run),
            Err(Stop::Aborted(why)) => self.end(transaction, Err(why), run),
        }
    }

    /// Schedules the deadlock check of a lock wait.
    pub(super) fn begin_wait(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let timeout = self.settings.deadlock_timeout;
        if timeout > Span::ZERO
            && let Some(running) = self.running.get_mut(&transaction)
        {
            running.deadlock_check = Some(run.now() + timeout);
            let key = TimerKey {
                timer: timers::DEADLOCK,
                setting: transaction,
            };
            run.wake_after(timeout, key);
        }
    }

    /// Each lock wait is checked once, as in PostgreSQL, and the transaction that finds the cycle is the victim.
    pub(super) fn check_deadlock(&mut self, transaction: u32, run: &mut dyn Runtime) {
        let running = self.running.get(&transaction);
        let check = running.and_then(|running| running.deadlock_check);
        if check.is_some_and(|at| at <= run.now()) && self.database.is_deadlocked(transaction) {
            self.end(transaction, Err(Abort::Deadlock), run);
        }
    }

    /// Ends a transaction that has executed all its statements or was aborted.
    fn end(&mut self, transaction: u32, end: Result<(), Abort>, run: &mut dyn Runtime) {
        let Some(running) = self.running.remove(&transaction) else {
            return;
        };
        match (running.owner, running.standby) {
            (Owner::Branch(branch), _) => self.vote(branch, transaction, running.request, end, run),
            (Owner::Caller(query, value), None) => {
                self.end_on_primary(transaction, (query, value), end, run);
            }
            (Owner::Caller(query, value), Some(standby)) => {
                let (head, mut database) = *standby;
                let mut end = end.and_then(|()| database.commit(transaction));
                for (item, commit) in end.iter_mut().flat_map(|commit| &mut commit.reads) {
                    *commit = self
                        .log
                        .wal()
                        .item(head, *item)
                        .map_or(0, |version| version.commit);
                }
                for observed in observations(query.request.request, &end) {
                    run.observe(observed);
                }
                self.complete(reply(query, value, &end), run);
            }
        }
    }

    /// The fence is checked now, because the lock may have changed owners during the transaction.
    fn end_on_primary(
        &mut self,
        transaction: u32,
        (query, value): (Query, u32),
        end: Result<(), Abort>,
        run: &mut dyn Runtime,
    ) {
        let (request, token) = (query.request, token(&query.request));
        let newer = self.fence.newer(request.key, token);
        let newer = newer.filter(|_| token > 0 && end.is_ok());
        let is_fenced = newer.is_some() && self.settings.fencing;
        let end = if is_fenced { Err(Abort::Outdated) } else { end };
        if end.is_err() {
            self.database.abort(transaction);
        }
        let end = end.and_then(|()| self.database.begin_commit(transaction));
        let end = end.map(|commit| self.identify(commit));
        let wrote = end.as_ref().is_ok_and(|commit| !commit.writes.is_empty());
        let mut observed = self.commit_observations(&request, &end);
        if let Some(newer) = newer.filter(|_| is_fenced || wrote) {
            observed.push(Observed::Outdated {
                request: request.request,
                newer,
                refused: is_fenced,
            });
        }
        let reply = reply(query, value, &end);
        let is_settled = !wrote
            && end
                .as_ref()
                .is_ok_and(|commit| self.saw_only_acknowledged(commit));
        // A saga sends every step as a write, and observers then expect it in the replicated log.
        let is_logged = wrote || self.can_lose_commits && request.verb.mutates();
        if let Some(commit) = end.ok().filter(|_| is_logged) {
            let committed = Committed {
                request,
                at: run.local_now(),
                commit: commit.number,
                writes: commit.writes,
                value: Some(written_by(request.request)).filter(|value| *value != 0),
                branch: None,
            };
            return self.commit(committed, observed, reply, run);
        }
        for completion in observed.into_iter().map(Completion::Observe).chain([reply]) {
            if is_settled {
                self.complete(completion, run);
            } else {
                self.when_acknowledged(completion, run);
            }
        }
    }

    /// True if a read-only transaction need not wait for the replication of unrelated commits.
    fn saw_only_acknowledged(&self, commit: &Commit) -> bool {
        let acknowledged = self.log.acknowledged();
        let mut reads = commit.reads.iter();
        self.can_lose_commits && reads.all(|(_, commit)| Lsn(*commit) <= acknowledged)
    }

    /// Replaces the machine's commit numbers with those of observers. Where acknowledged commits can be lost, the machine reuses
    /// its numbers, so a commit is known by its LSN.
    pub(super) fn identify(&mut self, mut commit: Commit) -> Commit {
        let wal = self.log.wal();
        for (item, number) in &mut commit.reads {
            let recovered = || {
                wal.item(self.recovered.head, *item)
                    .map_or(0, |version| version.commit)
            };
            let index = (*number as usize).checked_sub(1);
            *number = index.map_or_else(recovered, |index| self.commits[index]);
        }
        if commit.number > 0 {
            if self.can_lose_commits {
                commit.number = wal.next().0;
            } else {
                commit.number += self.recovered.commits;
            }
            self.commits.push(commit.number);
        }
        commit
    }

    /// The observations of a transaction that ends on the primary, before its record is appended.
    pub(super) fn commit_observations(
        &self,
        request: &Request,
        end: &Result<Commit, Abort>,
    ) -> Vec<Observed> {
        let mut observed = observations(request.request, end);
        if self.can_lose_commits && end.as_ref().is_ok_and(|commit| commit.number > 0) {
            let (wal, last) = (self.log.wal(), self.log.last());
            let versions = self
                .row(request.key)
                .filter_map(|item| wal.item(last, item));
            let commit = versions.map(|version| version.commit).max().unwrap_or(0);
            let (request, change) = (request.request, TransactionChange::Follows { commit });
            observed.insert(0, Observed::Transaction { request, change });
        }
        observed
    }

    /// A demoted primary rolls back its open transactions. They have had no effect.
    pub(super) fn roll_back_open(&mut self, run: &mut dyn Runtime) {
        let all = std::mem::take(&mut self.running).into_iter();
        let (standby, open) = all.partition(|(_, running)| running.standby.is_some());
        self.running = standby;
        for running in open.into_values() {
            if let Owner::Caller(query, _) = running.owner {
                self.reply(query, Outcome::NotLeader, 0, run);
            }
        }
    }
}

fn reply(query: Query, value: u32, end: &Result<Commit, Abort>) -> Completion {
    let (outcome, value) = match end {
        Ok(_) => (Outcome::Success, value),
        Err(Abort::Declined) => (Outcome::Declined, 0),
        Err(Abort::Overflow) => (Outcome::BadRequest, 0),
        Err(Abort::Conflict | Abort::Deadlock | Abort::Outdated) => (Outcome::Conflict, 0),
    };
    Completion::Reply(query, outcome, value)
}

/// The steps of a transaction that has ended, in the order in which they are observed.
pub(super) fn observations(request: u32, end: &Result<Commit, Abort>) -> Vec<Observed> {
    let observed = |change| Observed::Transaction { request, change };
    let commit = match end {
        Ok(commit) => commit,
        Err(why) => return vec![observed(TransactionChange::Aborted(*why))],
    };
    let reads = commit.reads.iter();
    let reads = reads.map(|&(item, commit)| TransactionChange::Read { item, commit });
    let writes = commit.writes.iter();
    let writes = writes.map(|&(item, value)| TransactionChange::Wrote { item, value });
    let end = TransactionChange::Committed {
        commit: commit.number,
    };
    reads.chain(writes).chain([end]).map(observed).collect()
}
