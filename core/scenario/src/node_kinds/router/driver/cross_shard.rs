//! Cross-shard transactions, see [`netsplit_machines::transactions::cross_shard`]. Each call looks up its shard again, so a key may migrate
//! between calls.

use netsplit_base::time::Span;
use netsplit_engine::driver::{FanOut, OutboundCall, Runtime, begin_sync};
use netsplit_engine::vocabulary::{Observed, Outcome, Verb, written_by};
use netsplit_machines::traffic::Migration;
use netsplit_machines::transactions::cross_shard::{
    CrossShardTransactions, Output, Pair, Part, Record, Work,
};

use super::{CallPurpose, ForwardedRequest, KeyOperation, LogRecord, RouterDriver, Timer};

/// The retry delay for a failed transaction write.
const RETRY_DELAY: Span = Span::from_millis(100);

impl RouterDriver {
    /// Admits a request. It takes locks only if the router has cross-shard transactions.
    pub(super) fn admit(
        &mut self,
        forwarded_request: ForwardedRequest,
        request: u32,
        run: &mut dyn Runtime,
    ) {
        let Some(second_key) = self.settings.second_key(forwarded_request.key) else {
            return self.route_to_shard(KeyOperation::Request(forwarded_request), run);
        };
        let keys = [forwarded_request.key, second_key];
        let work = match forwarded_request.reach {
            FanOut::One | FanOut::All => Work::Single(forwarded_request.key),
            FanOut::Two if forwarded_request.verb.mutates() => Work::Write(Pair { request, keys }),
            FanOut::Two => Work::Read(Pair { request, keys }),
        };
        self.step_transactions(run, |pairs, out| pairs.begin(forwarded_request, work, out));
    }

    /// Releases the lock of a finished single-key request.
    pub(super) fn release_lock(&mut self, request: ForwardedRequest, run: &mut dyn Runtime) {
        self.release_key(request.key, run);
        if let Some(ticket) = request.lock_ticket {
            self.step_transactions(run, |pairs, out| pairs.leave(ticket, out));
        }
    }

    pub(super) fn recover_transactions(&mut self, run: &mut dyn Runtime) {
        let records = self.disk.durable().iter().filter_map(|log_record| match log_record {
            LogRecord::Pair(record, _) => Some(*record),
            LogRecord::Moved(_) => None,
        });
        let log: Vec<_> = records.collect();
        self.step_transactions(run, |pairs, out| {
            *pairs = CrossShardTransactions::recover(&log, out);
        });
    }

    /// Continues a transaction whose commit decision is durable.
    pub(super) fn commit(
        &mut self,
        Pair { request, keys }: Pair,
        ticket: u32,
        run: &mut dyn Runtime,
    ) {
        let is_cross_shard =
            self.durable_placement[keys[0] as usize] != self.durable_placement[keys[1] as usize];
        run.observe(Observed::Paired { request, keys, apart: is_cross_shard });
        self.step_transactions(run, |pairs, out| pairs.durable(ticket, out));
    }

    /// Handles the result of a transaction's read or write. A conflict counts as success, because the key then holds the value from an earlier attempt
    /// or a newer write.
    pub(super) fn handle_part_result(
        &mut self,
        part: Part,
        call: OutboundCall,
        (outcome, value): (Outcome, u32),
        run: &mut dyn Runtime,
    ) {
        self.release_key(part.key, run);
        if !call.verb.mutates() {
            let value = (outcome == Outcome::Success).then_some(value);
            self.step_transactions(run, |pairs, out| pairs.read(part, value, out));
        } else if matches!(outcome, Outcome::Success | Outcome::Conflict) {
            self.step_transactions(run, |pairs, out| pairs.written(part.ticket, out));
        } else {
            self.call_count += 1;
            self.writes_to_retry.insert(self.call_count, KeyOperation::Part(part, call));
            run.wake_after(RETRY_DELAY, Timer::Retry.key(self.call_count));
        }
    }

    /// Writes a migrating key by compare-and-set: a plain write that has timed out could arrive late, and undo half of a transaction.
    pub(super) fn migrate_by_cas(
        &mut self,
        migration: Migration,
        current_value: u32,
        value: u32,
        run: &mut dyn Runtime,
    ) {
        if current_value == value {
            return self.log_migration(migration, run);
        }
        let Migration { key, to, .. } = migration;
        run.observe(Observed::Copied { key, to });
        let call = cas_call(value - written_by(0), key, current_value);
        self.call_shard(to, CallPurpose::Write(migration), call, run);
    }

    fn step_transactions(
        &mut self,
        run: &mut dyn Runtime,
        input: impl FnOnce(
            &mut CrossShardTransactions<ForwardedRequest>,
            &mut Vec<Output<ForwardedRequest>>,
        ),
    ) {
        let mut outputs = Vec::new();
        input(&mut self.transactions, &mut outputs);
        for output in outputs {
            self.execute_output(output, run);
        }
    }

    fn execute_output(&mut self, output: Output<ForwardedRequest>, run: &mut dyn Runtime) {
        match output {
            Output::Admit(request, ticket) => {
                let ticket = Some(ticket);
                self.route_to_shard(
                    KeyOperation::Request(ForwardedRequest { lock_ticket: ticket, ..request }),
                    run,
                );
            }
            Output::Read(request, part) => self.route_to_shard(read_operation(request, part), run),
            Output::Found(Pair { request, keys }, values) => {
                for (key, value) in keys.into_iter().zip(values) {
                    run.observe(Observed::Found { request, key, value });
                }
            }
            Output::Persist(record, ticket) => self.persist(record, ticket, run),
            Output::Swap(pair, part, expected) => {
                let call = cas_call(pair.request, part.key, expected);
                self.route_to_shard(KeyOperation::Part(part, call), run);
            }
            Output::Reply(request, Some(value)) => run.reply(request.task, Outcome::Success, value),
            Output::Reply(request, None) => run.reply(request.task, Outcome::Error, 0),
        }
    }

    /// Logs a transaction record. Only a commit forces an fsync: if an end record is lost, recovery just repeats the writes.
    fn persist(&mut self, record: Record, ticket: u32, run: &mut dyn Runtime) {
        let log_record = LogRecord::Pair(record, ticket);
        self.disk.append(log_record);
        if let Record::Committed(..) = record {
            self.disk.wait(log_record);
            begin_sync(&mut self.disk, run);
        }
    }
}

fn read_operation(request: ForwardedRequest, part: Part) -> KeyOperation {
    let call =
        OutboundCall { verb: Verb::Read, key: part.key, value: 0, ..request.outbound_call() };
    KeyOperation::Part(part, call)
}

/// Builds a compare-and-set call. It belongs to no task, because it must outlast the request's deadline.
fn cas_call(request: u32, key: u32, expected: u32) -> OutboundCall {
    OutboundCall {
        number: 0,
        route: 0,
        task: None,
        writer: Some(request),
        verb: Verb::CompareAndSet,
        key,
        value: expected,
    }
}
