//! The log of a saga orchestrator or a 2PC coordinator: on one disk, or replicated by Raft.
//!
//! For background on replicating the coordinator, see Gray and Lamport 2006, "Consensus on transaction commit", section 5.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::machine::Output;
use netsplit_base::random::RandomKey;

use super::waiting::{DeferredEffect, split_outputs};
use crate::driver::operation_keys::with_random_key;
use crate::driver::replicated_log::{Cursor, LeadershipChange, ReplicatedLog, TIMERS};
use crate::driver::{Driver, Runtime, TimerKey};
use crate::kernel::Disk;
use crate::packet::Packet;
use crate::payload_store::PayloadHandle;
use crate::vocabulary::Observed;

/// A log of records `P`, and the outputs `O` that wait until their records are durable.
#[derive(Clone)]
pub struct TransactionLog<P: Clone + Send + Sync + 'static, O>(Storage<P, O>);

/// Returns the random key of a sync whose first record is the given one.
type SyncKey<P> = fn(&P, &mut dyn Runtime) -> Option<RandomKey>;

#[derive(Clone)]
enum Storage<P: Clone + Send + Sync + 'static, O> {
    Disk {
        disk: Disk<P, DeferredEffect<O>>,
        /// The incarnation of a process that has started and has not read its log yet.
        started: Option<u32>,
        sync_key: SyncKey<P>,
    },
    Group(Box<ReplicatedLog<P, DeferredEffect<O>>>),
}

/// A leadership or durability event that the orchestrator or coordinator using the log must handle.
pub enum LogEvent<P, O> {
    /// This process has become the leader. Holds its term (its incarnation, if unreplicated) and the records to recover from.
    Leading(u32, Vec<P>),
    /// This process is no longer the leader.
    Deposed,
    /// A log record has become durable. The field is the protocol event that was held back until then, and should now be recorded.
    Durable(Observed),
    /// A state machine output that can now be executed, because the log records before it are durable.
    Ready(O),
}

impl<P: Clone + Send + Sync + 'static, O> TransactionLog<P, O> {
    /// Creates the log of the process with index `number`, in a node of `replicas` processes.
    /// Each sync of an unreplicated log draws by the `sync_key` of its first record.
    pub fn new(number: u32, replicas: u32, sync_key: SyncKey<P>) -> Self {
        Self(if replicas > 1 {
            Storage::Group(Box::new(ReplicatedLog::new(number, replicas)))
        } else {
            Storage::Disk { disk: Disk::default(), started: None, sync_key }
        })
    }

    /// True if several processes share the log.
    pub fn is_replicated(&self) -> bool {
        matches!(self.0, Storage::Group(_))
    }

    /// The lowest timer id that the log does not reserve. The driver that owns the log may use this id and higher ones.
    pub fn first_free_timer(&self) -> u32 {
        if self.is_replicated() { TIMERS } else { 0 }
    }

    /// The leader hint for a redirect: the leader's 1-based replica number, or 0 if it is unknown. `None` if this process serves requests itself.
    pub fn redirect(&self) -> Option<u32> {
        match &self.0 {
            Storage::Disk { .. } => None,
            Storage::Group(log) => (!log.serves()).then(|| log.hint()),
        }
    }

    /// Polls for the next log event. After every input, call this method until it returns `None`.
    /// A new leader gets the records after `cursor`, which moves past them.
    pub fn next_event(
        &mut self,
        cursor: &mut Cursor,
        run: &mut dyn Runtime,
    ) -> Option<LogEvent<P, O>> {
        let released_item = match &mut self.0 {
            Storage::Disk { disk, started, .. } => {
                if let Some(incarnation) = started.take() {
                    let records = disk.durable()[cursor.index as usize..].to_vec();
                    cursor.index += records.len() as u64;
                    return Some(LogEvent::Leading(incarnation, records));
                }
                disk.next_ready()
            }
            // Leadership is checked first: a deposed leader's commit index may cover entries that replaced its records.
            Storage::Group(log) => match log.turn(cursor) {
                Some(LeadershipChange::Serves(term, records)) => {
                    return Some(LogEvent::Leading(term as u32, records));
                }
                Some(LeadershipChange::Deposed) => return Some(LogEvent::Deposed),
                None => log.next_ready(),
            },
        };
        match released_item {
            Some(DeferredEffect::Fact(observation)) => Some(LogEvent::Durable(observation)),
            Some(DeferredEffect::Output(output)) => Some(LogEvent::Ready(output)),
            None => {
                self.begin_sync(run);
                None
            }
        }
    }

    /// Starts a disk sync of the new records. Does nothing for a replicated log, which syncs on its own.
    pub fn begin_sync(&mut self, run: &mut dyn Runtime) {
        if let Storage::Disk { disk, sync_key, .. } = &mut self.0
            && disk.begin_sync()
        {
            let key = sync_key(&disk.fresh()[0], run);
            with_random_key(run, key, |run| run.sync());
        }
    }

    /// Restores the log when the process starts or restarts; see [`Driver::recover`].
    pub fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        match &mut self.0 {
            Storage::Disk { started, .. } => *started = Some(incarnation),
            Storage::Group(log) => log.replica.recover(incarnation, run),
        }
    }

    /// See [`Driver::must_hand_over`].
    pub fn must_hand_over(&self) -> Option<bool> {
        match &self.0 {
            Storage::Disk { .. } => None,
            Storage::Group(log) => log.replica.must_hand_over(),
        }
    }

    /// Transfers the leadership of a replicated log before a planned shutdown.
    pub fn hand_over(&mut self, run: &mut dyn Runtime) {
        if let Storage::Group(log) = &mut self.0 {
            log.replica.deregister(run);
        }
    }

    /// Handles a message from another replica of the log.
    pub fn receive(
        &mut self,
        from: u32,
        packet: &Packet,
        letter: PayloadHandle,
        run: &mut dyn Runtime,
    ) {
        if let Storage::Group(log) = &mut self.0 {
            log.replica.receive(from, packet, letter, run);
        }
    }

    /// Handles an expired timer. Returns false if the timer is not one of the log's, so the caller must handle it.
    pub fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) -> bool {
        let is_log_timer = key.timer < self.first_free_timer();
        if is_log_timer && let Storage::Group(log) = &mut self.0 {
            log.replica.timer(key, run);
        }
        is_log_timer
    }

    /// Handles the completion of a disk sync; see [`Driver::synced`].
    pub fn synced(&mut self, run: &mut dyn Runtime) {
        match &mut self.0 {
            Storage::Disk { disk, .. } => {
                disk.end_sync();
            }
            Storage::Group(log) => log.replica.synced(run),
        }
    }

    /// Discards the log's volatile state after a crash; see [`Driver::crash`].
    pub fn crash(&mut self, run: &mut dyn Runtime) {
        match &mut self.0 {
            Storage::Disk { disk, .. } => disk.crash(),
            Storage::Group(log) => log.crash(run),
        }
    }

    /// Replaces the disk with an empty one; see [`Driver::lose_disk`].
    pub fn lose_disk(&mut self) {
        match &mut self.0 {
            Storage::Disk { disk, .. } => *disk = Disk::default(),
            Storage::Group(log) => log.replica.lose_disk(),
        }
    }

    /// Number of records on this process's disk; see [`Driver::records`].
    pub fn records(&self) -> u64 {
        match &self.0 {
            Storage::Disk { disk, .. } => disk.records(),
            Storage::Group(log) => log.replica.records(),
        }
    }

    /// The term in which this process is the leader, or `None`; see [`Driver::leads`].
    pub fn leads(&self) -> Option<u64> {
        match &self.0 {
            Storage::Disk { .. } => Some(0),
            Storage::Group(log) => log.replica.leads(),
        }
    }
}

impl<M, P: Clone + Send + Sync + 'static, T, R, V> TransactionLog<P, Output<M, P, T, R, V>> {
    /// Appends the `Persist` records in `outputs` to the log, and returns the outputs to execute now.
    ///
    /// The `observation`, and any messages and replies that follow a record, are held back until that record is durable.
    pub fn append(
        &mut self,
        outputs: Vec<Output<M, P, T, R, V>>,
        mut observation: Option<Observed>,
        run: &mut dyn Runtime,
    ) -> Vec<Output<M, P, T, R, V>> {
        let log = match &mut self.0 {
            Storage::Disk { disk, .. } => {
                return split_outputs(disk, outputs, |_| observation.take());
            }
            Storage::Group(log) => log,
        };
        let mut immediate_outputs = Vec::new();
        let mut awaited_index = None;
        for output in outputs {
            match output {
                Output::Persist(record) => {
                    let record_index = log.append(record, run);
                    awaited_index = Some(record_index);
                    if let Some(observation) = observation.take() {
                        log.wait(record_index, DeferredEffect::Fact(observation));
                    }
                }
                // A decision is announced only once a majority stores it, so that every later leader repeats it.
                Output::Send { .. } | Output::Reply { .. } => match awaited_index {
                    Some(last) => log.wait(last, DeferredEffect::Output(output)),
                    None => immediate_outputs.push(output),
                },
                Output::SetTimer { .. } | Output::CancelTimer(_) => immediate_outputs.push(output),
            }
        }
        immediate_outputs
    }
}

/// An index, by transaction, of the log records that earlier recoveries have read. It lets the next recovery skip finished transactions.
#[derive(Clone)]
pub struct Archive<P> {
    /// The position up to which the log has been read.
    pub cursor: Cursor,
    /// The transactions that the last recovery found unfinished.
    pub unfinished: SortedSet<u64>,
    records: Vec<P>,
    /// The indices in `records` of each transaction.
    indices: SortedMap<u64, Vec<usize>>,
}

impl<P> Default for Archive<P> {
    fn default() -> Self {
        Self {
            cursor: Cursor::default(),
            unfinished: SortedSet::new(),
            records: Vec::new(),
            indices: SortedMap::new(),
        }
    }
}

impl<P: Clone> Archive<P> {
    /// Adds `new_records` to the index. Returns the records to replay: the full history of every transaction that is unfinished or has a new record.
    pub fn catch_up(&mut self, new_records: Vec<P>, transaction_of: fn(&P) -> u64) -> Vec<P> {
        if self.cursor.is_rewound {
            self.records.clear();
            self.indices.clear();
        }
        for record in new_records {
            let transaction = transaction_of(&record);
            self.unfinished.insert(transaction);
            self.indices.entry(transaction).or_default().push(self.records.len());
            self.records.push(record);
        }
        self.unfinished.iter().filter_map(|transaction| self.get(*transaction)).flatten().collect()
    }

    /// The records of a transaction, if it has any.
    pub fn get(&self, transaction: u64) -> Option<Vec<P>> {
        let indices = self.indices.get(&transaction)?.iter();
        Some(indices.map(|index| self.records[*index].clone()).collect())
    }
}
