//! The driver of a router: it forwards requests, and migrates keys with its own calls.

mod cross_shard;
mod replicas;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Span;
use netsplit_engine::driver::{
    Driver, FanOut, MachineSettings, OutboundCall, Runtime, TaskId, TimerKey, begin_sync,
};
use netsplit_engine::kernel::Disk;
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{Observed, Outcome, ReportName, Verb};
use netsplit_machines::traffic::{Directory, DirectoryLookup, Migration};
use netsplit_machines::transactions::cross_shard::{CrossShardTransactions, Part, Record};

use self::replicas::PeerState;
use super::settings::RouterSettings;
use super::timer::Timer;
use super::transfers::Transfers;

/// A router, its directory, and the calls that it has in flight.
#[derive(Clone)]
pub(super) struct RouterDriver {
    settings: RouterSettings,
    directory: Directory<KeyOperation>,
    transactions: CrossShardTransactions<ForwardedRequest>,
    /// Failed transaction writes that await a retry, by timer generation.
    writes_to_retry: SortedMap<u32, KeyOperation>,
    /// The durable shard assignment of each key.
    durable_placement: Vec<u16>,
    disk: Disk<LogRecord, LogRecord>,
    transfers: Transfers,
    /// Purpose of each call, by its number.
    calls: SortedMap<u32, CallPurpose>,
    /// The scatter-gather queries that still await responses.
    queries: SortedMap<TaskId, ScatterGather>,
    /// The number of calls made so far.
    call_count: u32,
    /// The generation of the migration timer; `is_migration_scheduled` is true while it is set.
    migration_timer_generation: u32,
    is_migration_scheduled: bool,
    /// True if the settings have changed since the last placement.
    is_outdated: bool,
    salt: u64,
    peer_state: PeerState,
}

/// A request that is being forwarded.
#[derive(Clone, Copy)]
struct ForwardedRequest {
    task: TaskId,
    verb: Verb,
    key: u32,
    value: u32,
    reach: FanOut,
    /// The request's ticket in the lock table, if it holds a shared lock.
    lock_ticket: Option<u32>,
}

/// An operation to route to a key's shard.
#[derive(Clone, Copy)]
enum KeyOperation {
    Request(ForwardedRequest),
    /// One read or write of a cross-shard transaction.
    Part(Part, OutboundCall),
}

/// Record on the disk.
#[derive(Clone, Copy)]
enum LogRecord {
    Moved(Migration),
    /// The state of a cross-shard transaction, and its lock ticket when the record was written.
    Pair(Record, u32),
}

/// Purpose of a call.
#[derive(Clone, Copy)]
enum CallPurpose {
    /// Forwards a request.
    Forward(ForwardedRequest),
    /// Reads or writes a key of a transaction.
    Part(Part, OutboundCall),
    /// Part of a scatter-gather query; `has_key` is true at the shard that owns the request's key.
    Query { task: TaskId, has_key: bool },
    /// Reads a migrating key from its old shard.
    Read(Migration),
    /// Reads the value that a migration will replace at the new shard.
    ReadTarget(Migration, u32),
    /// Writes a migrating key to its new shard.
    Write(Migration),
}

/// A query to several shards.
#[derive(Clone, Copy)]
struct ScatterGather {
    request: ForwardedRequest,
    /// The number of shards that have not responded.
    pending_shards: u32,
    failure: Option<Outcome>,
    value: u32,
}

impl RouterDriver {
    pub(super) fn new(settings: RouterSettings, number: u32, replicas: u32) -> Self {
        Self {
            settings,
            directory: Directory::new(Vec::new()),
            transactions: CrossShardTransactions::default(),
            writes_to_retry: SortedMap::new(),
            durable_placement: Vec::new(),
            disk: Disk::default(),
            transfers: Transfers::default(),
            calls: SortedMap::new(),
            queries: SortedMap::new(),
            call_count: 0,
            migration_timer_generation: 0,
            is_migration_scheduled: false,
            is_outdated: false,
            salt: 0,
            peer_state: PeerState::new(number, replicas),
        }
    }

    fn route_to_shard(&mut self, operation: KeyOperation, run: &mut dyn Runtime) {
        let (KeyOperation::Request(ForwardedRequest { key, .. })
        | KeyOperation::Part(Part { key, .. }, _)) = operation;
        match (self.directory.ask(key, operation), operation) {
            (DirectoryLookup::At(shard), KeyOperation::Request(request))
                if request.reach == FanOut::All =>
            {
                self.start_scatter_gather(request, shard, run);
            }
            (DirectoryLookup::At(shard), KeyOperation::Request(request)) => {
                self.call_shard(shard, CallPurpose::Forward(request), request.outbound_call(), run);
            }
            (DirectoryLookup::At(shard), KeyOperation::Part(part, call)) => {
                self.call_shard(shard, CallPurpose::Part(part, call), call, run);
            }
            (DirectoryLookup::Unknown, KeyOperation::Request(request)) => {
                run.reply(request.task, Outcome::NotFound, 0);
            }
            // No transaction begins on a key that does not exist.
            (DirectoryLookup::Waits, _) | (DirectoryLookup::Unknown, KeyOperation::Part(..)) => {}
        }
    }

    /// Sends a scatter-gather query to every shard that has keys.
    fn start_scatter_gather(
        &mut self,
        request: ForwardedRequest,
        owner: u16,
        run: &mut dyn Runtime,
    ) {
        let task = request.task;
        let shards: Vec<_> = self.directory.shards().collect();
        let query =
            ScatterGather { request, pending_shards: shards.len() as u32, failure: None, value: 0 };
        self.queries.insert(task, query);
        for shard in shards {
            let has_key = shard == owner;
            self.call_shard(
                shard,
                CallPurpose::Query { task, has_key },
                request.outbound_call(),
                run,
            );
        }
    }

    /// Calls a shard, filling in the call's number and route.
    fn call_shard(
        &mut self,
        shard: u16,
        purpose: CallPurpose,
        template: OutboundCall,
        run: &mut dyn Runtime,
    ) {
        self.call_count += 1;
        self.calls.insert(self.call_count, purpose);
        let outbound_call = OutboundCall {
            number: self.call_count,
            route: self.settings.routes[shard as usize],
            ..template
        };
        let payload = outbound_call.task.is_none().then_some(Payload::Value(outbound_call.value));
        run.call(&outbound_call, payload);
    }

    /// Ends a request for a key, and starts any migration that waited for it.
    fn release_key(&mut self, key: u32, run: &mut dyn Runtime) {
        if let Some(migration) = self.directory.done(key) {
            self.handle_key_drained(migration, run);
        }
    }

    /// Handles one shard's response to a scatter-gather query.
    fn gather_response(
        &mut self,
        task: TaskId,
        has_key: bool,
        response: (Outcome, u32),
        run: &mut dyn Runtime,
    ) {
        let Some(query) = self.queries.get_mut(&task) else {
            return;
        };
        let (outcome, value) = response;
        query.pending_shards -= 1;
        if !outcome.is_success() {
            query.failure = Some(outcome);
        }
        if has_key {
            query.value = value;
        }
        if query.pending_shards == 0 {
            let ScatterGather { request, failure, value, .. } = *query;
            self.queries.remove(&task);
            run.reply(task, failure.unwrap_or(Outcome::Success), value);
            self.release_lock(request, run);
        }
    }

    fn begin_migration(&mut self, migration: Migration, run: &mut dyn Runtime) {
        if migration.from == migration.to {
            return self.finish_migration(migration, run);
        }
        self.send_migration_call(
            migration.from,
            CallPurpose::Read(migration),
            (migration.key, 0),
            run,
        );
    }

    /// Reads or writes a migrating key.
    fn send_migration_call(
        &mut self,
        shard: u16,
        purpose: CallPurpose,
        (key, value): (u32, u32),
        run: &mut dyn Runtime,
    ) {
        let verb = if value == 0 { Verb::Read } else { Verb::Write };
        if verb.mutates() {
            run.observe(Observed::Copied { key, to: shard });
        }
        let call = OutboundCall { number: 0, route: 0, task: None, writer: None, verb, key, value };
        self.call_shard(shard, purpose, call, run);
    }

    /// Writes a transferred value to the key's new shard. If the key has no value, only reads it there.
    fn write_to_target(&mut self, migration: Migration, value: u32, run: &mut dyn Runtime) {
        if value != 0 && self.settings.second_key(migration.key).is_some() {
            self.send_migration_call(
                migration.to,
                CallPurpose::ReadTarget(migration, value),
                (migration.key, 0),
                run,
            );
        } else {
            self.send_migration_call(
                migration.to,
                CallPurpose::Write(migration),
                (migration.key, value),
                run,
            );
        }
    }

    fn log_migration(&mut self, migration: Migration, run: &mut dyn Runtime) {
        self.disk.append(LogRecord::Moved(migration));
        self.disk.wait(LogRecord::Moved(migration));
        begin_sync(&mut self.disk, run);
    }

    fn commit_migration(&mut self, migration: Migration, run: &mut dyn Runtime) {
        let Migration { key, from, to } = migration;
        self.durable_placement[key as usize] = to;
        run.observe(Observed::Moved { key, from, to });
        self.finish_migration(migration, run);
    }

    fn finish_migration(&mut self, migration: Migration, run: &mut dyn Runtime) {
        self.end_handover(migration.key, run);
        let blocked_operations = self.directory.arrive(migration);
        self.report_if_balanced(run);
        self.route_waiting(blocked_operations, run);
    }

    /// Aborts a migration. The key stays on its old shard for now.
    fn abort_migration(&mut self, key: u32, run: &mut dyn Runtime) {
        self.end_handover(key, run);
        let blocked_operations = self.directory.stay(key);
        self.route_waiting(blocked_operations, run);
    }

    fn route_waiting(&mut self, operations: Vec<KeyOperation>, run: &mut dyn Runtime) {
        for request in operations {
            self.route_to_shard(request, run);
        }
        self.schedule_migration(Span::ZERO, run);
    }

    /// Computes the target placement from the settings.
    fn update_placement(&mut self, run: &mut dyn Runtime) {
        if !self.peer_state.is_coordinator() {
            return;
        }
        let placement = self.settings.places(self.salt);
        let mut counts = vec![0; self.settings.routes.len()];
        for index in &placement {
            counts[*index as usize] += 1;
        }
        for (shard, keys) in (0..).zip(counts) {
            run.observe(Observed::Placed { shard, keys });
        }
        self.is_outdated = false;
        self.directory.want(placement);
        self.report_if_balanced(run);
        self.schedule_migration(Span::ZERO, run);
        self.report_misplaced_keys(run);
    }

    /// Records the end of a rebalancing if no key is misplaced.
    fn report_if_balanced(&self, run: &mut dyn Runtime) {
        if self.directory.misplaced() == 0 {
            run.observe(Observed::Settled);
        }
    }

    /// Schedules the next key migration, if one is needed.
    fn schedule_migration(&mut self, min_delay: Span, run: &mut dyn Runtime) {
        if self.directory.is_unsettled() && !self.is_migration_scheduled {
            self.is_migration_scheduled = true;
            self.migration_timer_generation += 1;
            let key = Timer::NextMigration.key(self.migration_timer_generation);
            run.wake_after(self.settings.migration_interval.max(min_delay), key);
        }
    }

    fn report_misplaced_keys(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Misplaced, u64::from(self.directory.misplaced()))]);
    }
}

/// Maps a shard's outcome to the router's response: any shard failure becomes an error.
fn forwarded_outcome(outcome: Outcome) -> Outcome {
    if outcome.is_success() || outcome.is_of_asker() { outcome } else { Outcome::Error }
}

impl Driver for RouterDriver {
    /// Restores the routing table from disk, or computes the initial placement.
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        self.salt = RouterSettings::salt(|purpose, key| run.shared_draw(purpose, key));
        if self.durable_placement.is_empty() {
            self.durable_placement = self.settings.places(self.salt);
        }
        self.directory = Directory::new(self.durable_placement.clone());
        self.update_placement(run);
        self.recover_transactions(run);
        self.recover_frozen(run);
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        self.pass_on(task, FanOut::One, request, run);
    }

    fn pass_on(&mut self, task: TaskId, reach: FanOut, request: &Request, run: &mut dyn Runtime) {
        self.admit(ForwardedRequest::new(task, request, reach), request.request, run);
    }

    fn called(&mut self, number: u32, outcome: Outcome, value: u32, run: &mut dyn Runtime) {
        let Some(purpose) = self.calls.remove(&number) else {
            return;
        };
        match purpose {
            CallPurpose::Forward(request) => {
                run.reply(request.task, forwarded_outcome(outcome), value);
                self.release_lock(request, run);
            }
            CallPurpose::Part(part, call) => {
                self.handle_part_result(part, call, (outcome, value), run);
            }
            CallPurpose::Query { task, has_key } => {
                self.gather_response(task, has_key, (forwarded_outcome(outcome), value), run);
            }
            CallPurpose::Read(next)
            | CallPurpose::ReadTarget(next, _)
            | CallPurpose::Write(next)
                if outcome != Outcome::Success =>
            {
                self.abort_migration(next.key, run);
            }
            CallPurpose::Read(migration) if self.settings.key_transfer_time > Span::ZERO => {
                self.transfers.enqueue((migration, value), self.settings.key_transfer_time, run);
            }
            CallPurpose::Read(migration) => self.write_to_target(migration, value, run),
            CallPurpose::ReadTarget(migration, new_value) => {
                self.migrate_by_cas(migration, value, new_value, run);
            }
            CallPurpose::Write(migration) => self.log_migration(migration, run),
        }
    }

    fn receive(&mut self, from: u32, _: &Packet, payload: PayloadHandle, run: &mut dyn Runtime) {
        if let Some(message) = run.letters().open(payload) {
            self.handle_handover_message(from, message, run);
        }
    }

    /// Handles the timers of migrations, handovers and write retries.
    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if let Some((migration, value)) =
            self.transfers.take_completed(key, self.settings.key_transfer_time, run)
        {
            return self.write_to_target(migration, value, run);
        }
        if key == Timer::Drain.key(key.setting) {
            return self.handle_drain_timeout(key.setting, run);
        }
        if key == Timer::Poll.key(key.setting) {
            return self.poll_frozen_key(key.setting, run);
        }
        if key == Timer::Retry.key(key.setting)
            && let Some(write) = self.writes_to_retry.remove(&key.setting)
        {
            return self.route_to_shard(write, run);
        }
        if key != Timer::NextMigration.key(self.migration_timer_generation)
            || !self.is_migration_scheduled
        {
            return;
        }
        self.is_migration_scheduled = false;
        if self.peer_state.handovers.may_start()
            && let Some(migration) = self.directory.choose()
        {
            self.handle_key_drained(migration, run);
        }
        self.schedule_migration(self.settings.key_transfer_time, run);
        self.report_misplaced_keys(run);
    }

    /// Applies the migrations and commit decisions that have become durable.
    fn synced(&mut self, run: &mut dyn Runtime) {
        self.disk.end_sync();
        while let Some(record) = self.disk.next_ready() {
            match record {
                LogRecord::Moved(migration) => self.commit_migration(migration, run),
                LogRecord::Pair(Record::Committed(pair, _), ticket) => {
                    self.commit(pair, ticket, run);
                }
                LogRecord::Pair(Record::Ended(_), _) => {}
            }
        }
        begin_sync(&mut self.disk, run);
        self.report_misplaced_keys(run);
    }

    fn crash(&mut self, _: &mut dyn Runtime) {
        self.disk.crash();
        self.transfers.crash();
        self.peer_state.handovers.crash();
        self.calls.clear();
        self.writes_to_retry.clear();
        self.queries.clear();
        self.is_migration_scheduled = false;
    }

    /// A replicated router restores its routing table from the other replicas.
    fn lose_disk(&mut self) {
        self.disk = Disk::default();
        if self.peer_state.is_only_replica() {
            self.durable_placement.clear();
        }
    }

    fn records(&self) -> u64 {
        self.disk.records()
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<RouterSettings>() {
            self.is_outdated |= self.settings != *settings;
            self.settings = settings.clone();
        }
    }

    fn configured(&mut self, run: &mut dyn Runtime) {
        if self.is_outdated {
            self.update_placement(run);
        }
    }
}

impl ForwardedRequest {
    fn new(task: TaskId, request: &Request, reach: FanOut) -> Self {
        Self {
            task,
            verb: request.verb,
            key: request.key,
            value: request.value,
            reach,
            lock_ticket: None,
        }
    }

    /// The outbound call that forwards this request.
    fn outbound_call(self) -> OutboundCall {
        OutboundCall {
            number: 0,
            route: 0,
            task: Some(self.task),
            writer: None,
            verb: self.verb,
            key: self.key,
            value: self.value,
        }
    }
}
