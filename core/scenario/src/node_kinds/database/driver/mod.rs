//! The driver of a database process. All commits go through `commit`, and `log` makes their records durable. Each optional feature has its own
//! module.

mod commit;
mod idempotency;
mod log;
mod outbox;
mod plain;
mod replication;
mod transactions;
mod two_phase;
pub mod wal;

use std::collections::VecDeque;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::driver::{
    Driver, EmbeddedStore, MachineSettings, RelayGroup, Runtime, TaskId, TimerKey,
};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::payload_store::PayloadStore;
use netsplit_engine::vocabulary::{Outcome, ReportName};
use netsplit_machines::transactions::database::Database;
use netsplit_machines::transactions::leases::Fence;

use super::settings::{Settings, Storage};
use crate::stores::Deduplicator;
use commit::Completion;
use idempotency::IdempotencyKey;
use log::{Log, LogEvent};
use transactions::OpenTransaction;
use two_phase::Branches;
use wal::{Checkpoint, Lsn};

/// Timer numbers. The outbox relay uses 0.
mod timers {
    pub(super) const STATEMENT: u32 = 1;
    pub(super) const DEADLOCK_CHECK: u32 = 2;
    pub(super) const PLAIN_REQUEST: u32 = 3;
    pub(super) const INQUIRY: u32 = 4;
}

/// A request that waits for its response.
#[derive(Clone, Copy)]
struct Query {
    task: TaskId,
    request: Request,
}

impl Query {
    /// The index of the transaction that the request calls, or `None` for a plain read or write.
    fn procedure(&self) -> Option<u32> {
        match self.request.payload() {
            Payload::Transaction(command) => Some(command.transaction),
            Payload::ReadOnly { transaction, .. } => Some(transaction),
            _ => None,
        }
    }
}

/// One process of a database. Only the primary has state beyond its log and its reads.
#[derive(Clone)]
pub(super) struct DatabaseDriver {
    settings: Settings,
    log: Log,
    /// The state of the log when this process became primary. The tables below hold only later changes and entries that have been looked up since.
    promotion_checkpoint: Checkpoint,
    /// False for the failover monitor.
    is_replica: bool,
    /// True if a crash or failover can undo a commit that was observed.
    can_lose_commits: bool,
    /// Actions that are deferred until a record is acknowledged, in log order.
    completions: VecDeque<(Lsn, Completion)>,
    /// The plain requests that are being served and their service times, keyed by request number.
    plain_requests: SortedMap<u32, (Query, Span)>,
    /// The keys that have a value. They are tracked only for an unreplicated database without transactions, whose key count the inspector shows.
    stored_keys: Option<SortedSet<u32>>,
    database: Database,
    /// For each commit of `database`, the commit number that is reported to observers.
    commit_numbers: Vec<u32>,
    /// The client request that last held each distributed lock.
    fence: Fence<u32>,
    /// The open transactions, by number.
    open_transactions: SortedMap<u32, OpenTransaction>,
    idempotency: Option<Deduplicator<IdempotencyKey>>,
    relay: RelayGroup,
    /// Events published since the relay last logged its progress.
    since_checkpoint: u32,
    /// The newest commit whose event the relay has published.
    last_published: Lsn,
    branches: Branches,
    /// The last number assigned to a transaction or plain request. The numbers identify timers and continue across restarts.
    last_request_number: u32,
    /// The number of row writes reported to observers, across restarts.
    reported_writes: u64,
}

impl DatabaseDriver {
    pub(super) fn new(settings: Settings, number: u32, processes: u32) -> Self {
        Self {
            log: Log::new(&settings, number, processes),
            promotion_checkpoint: Checkpoint::default(),
            is_replica: number < settings.replicas,
            can_lose_commits: !matches!(settings.storage, Storage::Disk),
            completions: VecDeque::new(),
            plain_requests: SortedMap::new(),
            stored_keys: (number == 0
                && settings.replicas == 1
                && settings.transactions.is_empty())
            .then(SortedSet::new),
            database: Database::recover(settings.isolation, settings.initial_row.clone(), &[]),
            commit_numbers: Vec::new(),
            fence: Fence::default(),
            open_transactions: SortedMap::new(),
            idempotency: settings.idempotency.clone().map(Deduplicator::new),
            relay: RelayGroup::new(settings.outbox.map_or(1, |outbox| outbox.relay_count)),
            since_checkpoint: 0,
            last_published: Lsn::default(),
            branches: Branches::new(),
            last_request_number: 0,
            reported_writes: 0,
            settings,
        }
    }

    /// Any replica may serve a read. Writes and transactions under a distributed lock need the primary.
    fn dispatch_query(&mut self, query: Query, run: &mut dyn Runtime) {
        let request = &query.request;
        if !request.verb.mutates() && transactions::fencing_token(request) == 0 {
            self.log.request_read(query, run);
        } else if !self.log.is_primary() {
            self.log.redirect_write(query, run);
        } else {
            self.begin_write(query, run);
        }
    }

    /// Starts a write on the primary, unless its saga step or its idempotency key decides the response.
    fn begin_write(&mut self, query: Query, run: &mut dyn Runtime) {
        let saga_outcome =
            run.check_saga_transaction(query.task, &query.request, self.log.timeline());
        // A conflict is not returned yet, because the database's idempotency keys may let the retry wait for the first attempt.
        if let Some(outcome) = saga_outcome.filter(|outcome| *outcome != Outcome::Conflict) {
            run.note_seen(query.task, self.log.session_position());
            run.reply(query.task, outcome, 0);
        } else if self.is_first_attempt(query, run) {
            match (saga_outcome, query.procedure()) {
                (Some(conflict), _) => self.reply(query, conflict, 0, run),
                (None, Some(index)) => {
                    self.begin_for_caller(query, index, self.log.acknowledged_lsn(), run);
                }
                (None, None) => self.write_plain(query, run),
            }
        }
    }

    /// Resumes the transactions that got their locks and handles log events, until neither remain.
    fn drain_events(&mut self, run: &mut dyn Runtime) {
        loop {
            while let Some(transaction) = self.database.next_woken() {
                self.execute_statement(transaction, run);
            }
            while let Some(transaction) = self.database.next_new_wait() {
                self.begin_lock_wait(transaction, run);
            }
            match self.log.poll(run) {
                Some(LogEvent::Promoted(head)) => self.promote(head, run),
                Some(LogEvent::Demoted) => {
                    self.fail_completions(run);
                    self.roll_back_open(run);
                    self.clear_primary_state(run);
                }
                Some(LogEvent::Acknowledged(_)) => self.complete_acknowledged(run),
                Some(LogEvent::Readable(query, head)) => {
                    self.log.emit_observations(head, run);
                    match query.procedure() {
                        Some(procedure) => self.begin_for_caller(query, procedure, head, run),
                        None => self.read_plain(query, head, run),
                    }
                }
                Some(LogEvent::Writable(query)) => self.dispatch_query(query, run),
                None => return,
            }
        }
    }

    /// Resumes the prepared transactions and the outbox of a log.
    fn promote(&mut self, head: Lsn, run: &mut dyn Runtime) {
        self.promotion_checkpoint = self.log.checkpoint(head, run);
        self.database =
            Database::recover(self.settings.isolation, self.settings.initial_row.clone(), &[]);
        self.recover_branches(run);
        if self.settings.outbox.is_some() {
            let events = self.log.wal().unpublished_events(head);
            for (lsn, request) in events {
                self.relay_event(lsn, request, run);
            }
        }
    }

    /// Drops the primary's state.
    fn clear_primary_state(&mut self, run: &mut dyn Runtime) {
        let settings = &self.settings;
        self.database = Database::recover(settings.isolation, settings.initial_row.clone(), &[]);
        self.idempotency = settings.idempotency.clone().map(Deduplicator::new);
        self.promotion_checkpoint = Checkpoint::default();
        self.completions.clear();
        self.stored_keys.iter_mut().for_each(SortedSet::clear);
        self.commit_numbers.clear();
        self.fence = Fence::default();
        self.relay.crash();
        (self.since_checkpoint, self.last_published) = (0, Lsn::default());
        self.branches.clear(run);
    }

    fn report_transactions(&self, run: &mut dyn Runtime) {
        if self.is_replica && !self.settings.transactions.is_empty() {
            run.report(&[
                (ReportName::Transactions, self.open_transactions.len() as u64),
                (ReportName::Waiting, self.database.waiting() as u64),
            ]);
        }
        if self.is_replica && !self.settings.coordinators.is_empty() {
            run.report(&[(ReportName::InDoubt, self.branches.in_doubt_count())]);
        }
    }

    fn report_rows(&self, run: &mut dyn Runtime) {
        if let Some(keys) = &self.stored_keys {
            run.report(&[(
                ReportName::Keys,
                self.promotion_checkpoint.key_count + keys.len() as u64,
            )]);
        }
        if self.is_replica && self.settings.outbox.is_some() {
            run.report(&[(ReportName::Backlog, self.relay.waiting())]);
        }
    }

    fn drain_and_report(&mut self, run: &mut dyn Runtime) {
        self.drain_events(run);
        self.report_transactions(run);
        self.report_rows(run);
    }
}

impl Driver for DatabaseDriver {
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.log.recover(self.settings.node, incarnation, run);
        self.drain_and_report(run);
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        let request = *request;
        let query = Query { task, request };
        match query.procedure() {
            Some(_) => self.dispatch_query(query, run),
            None => self.begin_plain(query, run),
        }
        self.drain_events(run);
        self.report_transactions(run);
    }

    fn finished(
        &mut self,
        _: u16,
        request: &Request,
        outcome: Outcome,
        _: u32,
        run: &mut dyn Runtime,
    ) {
        self.handle_publish_response(request, outcome, run);
        self.drain_events(run);
        self.report_rows(run);
    }

    fn job_ended(&mut self, number: u32, done: bool, run: &mut dyn Runtime) {
        self.log.drive_replication(run, |store, run| store.job_ended(number, done, run));
        self.drain_and_report(run);
    }

    fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        payload: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        match run.letters().open(payload) {
            Some(command) => self.handle_coordinator_command(from, packet, command, run),
            None => self
                .log
                .drive_replication(run, |store, run| store.receive(from, packet, payload, run)),
        }
        self.drain_and_report(run);
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        match (EmbeddedStore::timer_key(key), key.timer) {
            (Some(key), _) => self.log.drive_replication(run, |store, run| store.timer(key, run)),
            (None, timers::STATEMENT) => self.finish_statement_work(key.setting, run),
            (None, timers::DEADLOCK_CHECK) => self.check_deadlock(key.setting, run),
            (None, timers::PLAIN_REQUEST) => self.finish_plain_work(key.setting, run),
            (None, timers::INQUIRY) => self.handle_inquiry_timer(key, run),
            (None, _) => self.poll_outbox(key, run),
        }
        self.drain_events(run);
        self.report_transactions(run);
    }

    fn synced(&mut self, run: &mut dyn Runtime) {
        self.log.handle_synced(run);
        self.drain_and_report(run);
    }

    /// Discards the open transactions.
    fn crash(&mut self, run: &mut dyn Runtime) {
        self.log.crash(run);
        self.open_transactions.clear();
        self.plain_requests.clear();
        self.clear_primary_state(run);
        self.report_transactions(run);
        self.report_rows(run);
    }

    fn reattach(&mut self, node: u16, storage: &mut PayloadStore) {
        self.log.attach(node, storage);
    }

    fn lose_disk(&mut self) {
        self.log.lose_disk();
    }

    fn records(&self) -> u64 {
        self.log.record_count()
    }

    fn deregister(&mut self, run: &mut dyn Runtime) {
        self.log.drive_replication(run, |store, run| store.deregister(run));
        self.drain_and_report(run);
    }

    fn must_hand_over(&self) -> Option<bool> {
        self.log.must_hand_over()
    }

    fn leads(&self) -> Option<u64> {
        self.log.leader_term()
    }

    /// Applies new settings. Service times may change during a run, but transactions and options may not.
    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.settings = settings.clone();
            self.can_lose_commits |= !matches!(settings.storage, Storage::Disk);
            self.log.configure(settings);
        }
    }

    fn configured(&mut self, run: &mut dyn Runtime) {
        self.log.drive_replication(run, |store, run| store.configured(run));
        self.drain_events(run);
    }

    fn under_way(&self) -> Vec<Instant> {
        self.branches.arrival_times()
    }

    fn stored_commits(&self) -> Option<Vec<(u32, u32, u32)>> {
        self.log.stored_commits()
    }

    fn publish_neighbours(&self, request: &Request) -> Option<(bool, bool)> {
        Some(self.relay.batch_neighbours(request))
    }

    fn deferred_requests(&self) -> Vec<u32> {
        self.unpublished_requests()
    }
}
