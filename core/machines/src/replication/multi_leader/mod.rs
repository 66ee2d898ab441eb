//! Multi-leader replication: every replica accepts writes locally and replicates them asynchronously.
//!
//! ```text
//! client 1        replica 0                         replica 1        client 2
//!   | write x=5      |                                 |      write x=6 |
//!   |--------------->| disk                       disk |<---------------|
//!   |<--- written ---|                                 |--- written --->|
//!   |                |------- Writes x=5 [1,0] ------->|                      neither had seen the other:
//!   |                |<------ Writes x=6 [0,1] --------|                      a conflict
//!   |                |------- Digest [1,1] ----------->|                      anti-entropy
//! ```
//!
//! Each replica numbers its writes, and the others apply them in that order. Anti-entropy repairs writes that were lost or sent while a
//! replica was down: replicas periodically exchange version vectors and send the missing writes. Two writes to a key conflict if they are
//! concurrent. Each conflict resolution converges, whatever the order of arrival:
//!
//! - `LastWriteWins`: the later timestamp wins, and the other write is lost although it was acknowledged. With clock skew, even a causally
//!   later write can lose. Hybrid logical clocks prevent that: a timestamp exceeds all that its replica has seen.
//! - `Siblings`: a write carries a version vector of the versions that it replaces, which are all that its replica had for the key.
//!   Concurrent versions remain as siblings for the next writer to merge.
//! - `Union`: a key is a grow-only set, the simplest CRDT, and each write adds its value.
//! - `Crdt`: a key is a counter or a set with removal, and every update takes effect: see [`Data`].
//!
//! In a session, a user sends the timestamp of the last version that they saw of a key. A replica without that version or a newer one
//! delays the read and eventually rejects it, since another replica may have it. Sessions use hybrid timestamps, so that a version that
//! replaces another is the newer one everywhere.
//!
//! With `causal`, a replica makes a write visible only after all writes that were visible at its origin.
//!
//! Use it when every data centre must keep accepting writes at low latency, even during a network partition. The cost is conflicts, and
//! that a key has no global value, only a value at each replica.
//!
//! Sources: Kleppmann 2017, "Designing Data-Intensive Applications", chapter 5, "Multi-Leader Replication" and "Detecting
//! Concurrent Writes"; Terry et al. 1995, "Managing update conflicts in Bayou", section 3 (anti-entropy by vectors);
//! Preguica et al. 2012, "Dotted version vectors"; Shapiro et al. 2011, "Conflict-free replicated data types",
//! section 3; Kulkarni et al. 2014, "Logical physical clocks"; Terry et al. 2013, "Consistency-based service level agreements for cloud
//! storage", section 4.4 (the timestamp that a read must reach in a session).

mod content;
mod settings;
#[cfg(test)]
mod tests;
mod vector;
mod versions;

use std::collections::VecDeque;
use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::machine;
use netsplit_base::time::{Instant, Span};

use crate::replication::waiting::WaitingReads;
pub use content::{Data, ITEMS, Update};
pub use settings::{Conflicts, MultiLeaderSettings};
pub use vector::{Dot, VersionVector};
use versions::Versions;

/// Maximum number of writes per message.
const MAX_BATCH: usize = 64;

/// A write with its causal metadata. Replicas both persist it and send it to their peers in this form.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Write {
    /// The unique ID of the write.
    pub dot: Dot,
    /// The key being written.
    pub key: u32,
    /// The value being written.
    pub value: u32,
    /// The change, if the key is a counter or a set.
    pub update: Option<Update>,
    /// The key's state at the origin replica after this write: a counter's count, a set's bit mask, or 0 for a register.
    pub content: u32,
    /// The write's timestamp in nanoseconds, from the origin replica's wall clock or hybrid logical clock.
    pub timestamp: u64,
    /// The causal dependencies: all writes that were visible at the origin replica.
    pub after: VersionVector,
    /// Version vector of the earlier writes to the same key that this write supersedes.
    pub replaces: VersionVector,
}

/// Message between replicas.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Message {
    /// Replicated writes, in sequence order for each origin replica.
    Writes(Arc<[Write]>),
    /// Anti-entropy: the sender's version vector. The receiver responds with the missing writes.
    Digest(VersionVector),
}

/// Timer of a replica.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The next anti-entropy round is due.
    Exchange,
    /// The configured replication lag of the local write with this sequence number has elapsed, so the write is sent to the other replicas.
    Release(u32),
    /// A waiting read has timed out.
    Refuse,
}

/// Input of a replica. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<T> {
    /// Read request of a client.
    Read {
        /// Identifier of the request, repeated in the reply.
        request: T,
        /// The key to read.
        key: u32,
        /// The session token: the timestamp of the newest version of the key that the client has seen, or 0.
        seen: u64,
    },
    /// Write request of a client.
    Write {
        /// Identifier of the request, repeated in the reply.
        request: T,
        /// The key being written.
        key: u32,
        /// The value being written.
        value: u32,
        /// The session token: the timestamp of the newest version of the key that the client has seen, or 0.
        seen: u64,
    },
    /// A message arrives.
    Received {
        /// Index of the sending replica.
        from: u32,
        /// The received message.
        message: Message,
    },
    /// A timer expires.
    Timer(Timer),
    /// Reports completed disk writes: the first `records` records persisted since startup are now durable.
    Synced {
        /// Cumulative number of records that have become durable since the process started.
        records: u64,
    },
}

/// The response to a client's read or write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Reply {
    /// The result of a read: the key's newest value on this replica.
    Value {
        /// The value read; `None` if the key has no value.
        value: Option<u32>,
        /// The value's write timestamp in nanoseconds; 0 if the key has no value.
        timestamp: u64,
    },
    /// The write is on this replica's disk.
    Written {
        /// The timestamp assigned to the write, in nanoseconds.
        timestamp: u64,
    },
    /// The read timed out: this replica has not yet received the version that the client last saw.
    Behind,
}

/// An action for the caller to execute: send a message, persist a record, set or cancel a timer, or reply to request `T`.
pub type Output<T> = machine::Output<Message, Write, Timer, T, Reply>;

/// A change to the visible writes of a replica, reported by [`MultiLeader::changes`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// A write was merged into this replica's state. The flag is true if it became visible, and false if an existing write had already
    /// superseded it.
    Merged(Write, bool),
    /// A previously visible write was superseded.
    Replaced(Write),
    /// The write in the preceding `Merged` changed a counter or a set. The fields are the key, the update, and the new count or set bit mask.
    Updated(u32, Update, u32),
}

/// A replica of a multi-leader store. The [module documentation](self) describes the protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct MultiLeader<T> {
    settings: MultiLeaderSettings,
    replica_id: u32,
    /// All known writes, by origin replica.
    logs: Vec<Vec<Write>>,
    /// The durable writes.
    durable_writes: VersionVector,
    /// The writes visible to reads. All of them are durable.
    visible_writes: VersionVector,
    /// Writes received out of order, buffered until their predecessors arrive.
    out_of_order: SortedMap<Dot, Write>,
    /// The IDs of the writes whose records are not durable yet, oldest first.
    unsynced_dots: VecDeque<Dot>,
    /// Number of records that have become durable since the process started.
    synced_records: u64,
    /// Number of local writes whose replication delay has elapsed.
    sendable_count: u32,
    /// Number of local writes sent.
    sent_count: u32,
    /// The latest timestamp of any write.
    latest_timestamp: u64,
    /// The visible versions of each key.
    versions_by_key: SortedMap<u32, Versions>,
    /// Volatile: waiting reads, by key and required timestamp.
    waiting_reads: WaitingReads<(u32, u64), T>,
    /// Changes not yet drained by the driver.
    changes: Vec<Change>,
    /// Volatile: during a resync, the bit mask of the peers whose digest is outstanding, and the most local writes that any digest has listed.
    resync: Option<(u32, u32)>,
}

impl<T> MultiLeader<T> {
    /// Starts replica `me` from its persisted records.
    pub fn recover(
        settings: MultiLeaderSettings,
        me: u32,
        log: &[Write],
        out: &mut Vec<Output<T>>,
    ) -> Self {
        let mut replica = Self {
            settings,
            replica_id: me,
            logs: vec![Vec::new(); settings.replicas as usize],
            durable_writes: VersionVector::default(),
            visible_writes: VersionVector::default(),
            out_of_order: SortedMap::new(),
            unsynced_dots: VecDeque::new(),
            synced_records: 0,
            sendable_count: 0,
            sent_count: 0,
            latest_timestamp: 0,
            versions_by_key: SortedMap::new(),
            waiting_reads: WaitingReads::default(),
            changes: Vec::new(),
            resync: None,
        };
        for write in log {
            replica.append_to_log(*write);
            replica.durable_writes.add(write.dot);
        }
        replica.make_visible(out);
        // Anti-entropy delivers any local writes that were never sent.
        replica.sendable_count = replica.durable_writes.of(me);
        replica.sent_count = replica.sendable_count;
        out.push(Output::SetTimer {
            timer: Timer::Exchange,
            min: Span::ZERO,
            max: settings.exchange,
        });
        replica
    }

    /// Handles one input at local time `now`, and appends the resulting outputs to `out`.
    pub fn step(&mut self, now: Instant, input: Input<T>, out: &mut Vec<Output<T>>) {
        match input {
            Input::Read { request, key, seen } => self.read(now, request, (key, seen), out),
            Input::Write { request, .. } if self.is_resyncing() => {
                out.push(Output::Reply { request, answer: Reply::Behind });
            }
            Input::Write { request, key, value, seen } => {
                let timestamp = self.write(now, (key, seen), value, out);
                let answer = Reply::Written { timestamp };
                out.push(Output::Reply { request, answer });
            }
            Input::Received { from, message } => match message {
                Message::Writes(writes) => self.receive_writes(&writes, out),
                Message::Digest(digest) => {
                    if let Some((unheard, local_writes)) = &mut self.resync {
                        *unheard &= !(1 << from);
                        *local_writes = digest.of(self.replica_id).max(*local_writes);
                    }
                    self.send_missing(from, &digest, out);
                }
            },
            Input::Timer(Timer::Release(number)) => {
                self.sendable_count = self.sendable_count.max(number);
                self.replicate_local_writes(out);
            }
            Input::Timer(Timer::Refuse) => self.reject_timed_out(now, out),
            Input::Timer(Timer::Exchange) => self.run_anti_entropy(out),
            Input::Synced { records } => self.note_synced(records, out),
        }
        let stored_count = self.durable_writes.of(self.replica_id);
        if self.resync.take_if(|(unheard, count)| *unheard == 0 && *count <= stored_count).is_some()
        {
            self.sendable_count = stored_count;
            self.sent_count = stored_count;
        }
    }

    /// Makes a replica that has lost its disk refuse writes until anti-entropy has returned its earlier writes from every peer.
    ///
    /// It would otherwise reuse their sequence numbers, and its peers would ignore the new writes.
    pub fn resync(&mut self) {
        let peers = ((1 << self.settings.replicas) - 1) & !(1 << self.replica_id);
        self.resync = (peers != 0).then_some((peers, 0));
    }

    /// True until a [resync](Self::resync) has ended.
    pub fn is_resyncing(&self) -> bool {
        self.resync.is_some()
    }

    /// Serves a read, or queues it until the session's version arrives.
    fn read(
        &mut self,
        now: Instant,
        request: T,
        (key, seen): (u32, u64),
        out: &mut Vec<Output<T>>,
    ) {
        if self.newest_timestamp(key) >= seen {
            out.push(self.value_reply(request, key));
        } else if self.waiting_reads.add(now + self.settings.wait, (key, seen), request) {
            out.push(Output::timer(Timer::Refuse, self.settings.wait));
        }
    }

    fn value_reply(&self, request: T, key: u32) -> Output<T> {
        let answer = Reply::Value { value: self.value(key), timestamp: self.newest_timestamp(key) };
        Output::Reply { request, answer }
    }

    /// Rejects timed-out reads.
    fn reject_timed_out(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let (timed_out, next_timeout) = self.waiting_reads.take_timed_out(now);
        let answer = Reply::Behind;
        out.extend(timed_out.into_iter().map(|request| Output::Reply { request, answer }));
        out.extend(next_timeout.map(|span| Output::timer(Timer::Refuse, span)));
    }

    /// Accepts a client write, and returns its timestamp.
    fn write(
        &mut self,
        now: Instant,
        (key, seen): (u32, u64),
        value: u32,
        out: &mut Vec<Output<T>>,
    ) -> u64 {
        let last_dot = self.last_dot(self.replica_id);
        let number = last_dot.number + 1;
        let clock_floor = if self.settings.hybrid_clock || self.settings.sessions {
            self.latest_timestamp.max(seen)
        } else {
            0
        };
        // A local write depends on the previous one, even if that is not durable yet.
        let mut dependencies = self.visible_writes;
        dependencies.add(last_dot);
        let old_content = self.pending_content(key);
        let update = self.settings.data.update_for_write(old_content, value);
        let write = Write {
            dot: Dot { number, ..last_dot },
            key,
            value,
            update,
            content: update.map_or(0, |update| update.apply(old_content)),
            timestamp: now.0.max(clock_floor + 1),
            after: dependencies,
            replaces: self.superseded_versions(key, last_dot),
        };
        self.append_to_log(write);
        self.persist(write, out);
        if self.settings.lag == Span::ZERO {
            self.sendable_count = number;
        } else {
            out.push(Output::timer(Timer::Release(number), self.settings.lag));
        }
        write.timestamp
    }

    /// The content of a key, including local updates that are not durable yet.
    fn pending_content(&self, key: u32) -> u32 {
        let Some(visible_content) = self.content(key) else {
            return 0;
        };
        let unsynced = &self.logs[self.replica_id as usize]
            [self.visible_writes.of(self.replica_id) as usize..];
        let unsynced = unsynced.iter().filter(|write| write.key == key);
        let updates = unsynced.filter_map(|write| write.update);
        updates.fold(visible_content, |content, update| update.apply(content))
    }

    /// The versions that the next write of a key supersedes: all visible ones, and local writes up to `last`.
    fn superseded_versions(&self, key: u32, last: Dot) -> VersionVector {
        if self.settings.conflicts == Conflicts::Union {
            return VersionVector::default();
        }
        let mut history = self
            .versions_by_key
            .get(&key)
            .map_or_else(VersionVector::default, Versions::causal_history);
        history.add(last);
        history
    }

    fn append_to_log(&mut self, write: Write) {
        self.latest_timestamp = self.latest_timestamp.max(write.timestamp);
        self.logs[write.dot.replica as usize].push(write);
    }

    fn persist(&mut self, write: Write, out: &mut Vec<Output<T>>) {
        self.unsynced_dots.push_back(write.dot);
        out.push(Output::Persist(write));
    }

    /// Stores replicated writes in sequence order for each origin, and buffers those after a gap.
    fn receive_writes(&mut self, writes: &[Write], out: &mut Vec<Output<T>>) {
        for write in writes {
            let last_dot = self.last_dot(write.dot.replica);
            if write.dot > last_dot {
                self.out_of_order.insert(write.dot, *write);
            }
            let next_numbers = last_dot.number + 1..;
            for number in next_numbers {
                let Some(next) = self.out_of_order.remove(&Dot { number, ..last_dot }) else {
                    break;
                };
                self.append_to_log(next);
                self.persist(next, out);
            }
        }
    }

    /// The last contiguous write received from `replica`; number 0 if there is none.
    fn last_dot(&self, replica: u32) -> Dot {
        let number = self.logs[replica as usize].len() as u32;
        Dot { replica, number }
    }

    /// Sends a peer the durable writes that it is missing, except local ones still delayed by `lag`.
    fn send_missing(&self, to: u32, digest: &VersionVector, out: &mut Vec<Output<T>>) {
        let missing = (0..self.settings.replicas).flat_map(|replica| {
            let end = if replica == self.replica_id {
                self.sendable_count.min(self.durable_writes.of(replica))
            } else {
                self.durable_writes.of(replica)
            };
            let start = digest.of(replica).min(end);
            &self.logs[replica as usize][start as usize..end as usize]
        });
        let missing: Vec<_> = missing.copied().collect();
        out.extend(missing.chunks(MAX_BATCH).map(|writes| {
            let message = Message::Writes(writes.into());
            Output::Send { to, message }
        }));
    }

    /// Broadcasts the version vector, and schedules the next anti-entropy round.
    fn run_anti_entropy(&self, out: &mut Vec<Output<T>>) {
        let mut digest = VersionVector::default();
        (0..self.settings.replicas).for_each(|replica| digest.add(self.last_dot(replica)));
        self.broadcast(&Message::Digest(digest), out);
        out.push(Output::timer(Timer::Exchange, self.settings.exchange));
    }

    fn note_synced(&mut self, records: u64, out: &mut Vec<Output<T>>) {
        let newly_synced = records.saturating_sub(self.synced_records) as usize;
        self.synced_records = records;
        for dot in self.unsynced_dots.drain(..newly_synced.min(self.unsynced_dots.len())) {
            self.durable_writes.add(dot);
        }
        self.make_visible(out);
        self.replicate_local_writes(out);
    }

    /// Sends the local writes that are durable and whose replication delay has elapsed.
    fn replicate_local_writes(&mut self, out: &mut Vec<Output<T>>) {
        let end =
            self.sendable_count.min(self.durable_writes.of(self.replica_id)).max(self.sent_count);
        let writes = &self.logs[self.replica_id as usize][self.sent_count as usize..end as usize];
        for writes in writes.chunks(MAX_BATCH) {
            self.broadcast(&Message::Writes(writes.into()), out);
        }
        self.sent_count = end;
    }

    fn broadcast(&self, message: &Message, out: &mut Vec<Output<T>>) {
        let others = (0..self.settings.replicas).filter(|replica| *replica != self.replica_id);
        out.extend(others.map(|to| Output::Send { to, message: message.clone() }));
    }

    /// Makes durable writes visible, in causal order if configured, and serves the reads that waited for them.
    fn make_visible(&mut self, out: &mut Vec<Output<T>>) {
        while let Some(write) = self.next_visible() {
            self.visible_writes.add(write.dot);
            let versions = self.versions_by_key.entry(write.key).or_default();
            let replaced = versions.merge(write, self.settings.conflicts);
            let survives = replaced.iter().all(|other| other.dot != write.dot);
            let others = replaced.iter().filter(|other| other.dot != write.dot);
            self.changes.extend(others.copied().map(Change::Replaced));
            self.changes.push(Change::Merged(write, survives));
            let key = write.key;
            if let Some((update, content)) = write.update.zip(self.content(key)) {
                self.changes.push(Change::Updated(key, update, content));
            }
            let servable_range = (key, 0)..=(key, self.newest_timestamp(key));
            while let Some(request) = self.waiting_reads.take_first_in(servable_range.clone()) {
                out.push(self.value_reply(request, key));
            }
        }
    }

    fn next_visible(&self) -> Option<Write> {
        let mut candidates = (0..self.settings.replicas).filter_map(|replica| {
            let visible_count = self.visible_writes.of(replica);
            let write = self.logs[replica as usize].get(visible_count as usize)?;
            self.durable_writes.covers(write.dot).then_some(*write)
        });
        candidates.find(|write| !self.settings.causal || self.visible_writes.includes(&write.after))
    }

    /// Replaces the settings. The new values apply to subsequent inputs.
    pub fn configure(&mut self, settings: MultiLeaderSettings) {
        self.settings = settings;
    }

    fn newest_write(&self, key: u32) -> Option<&Write> {
        self.versions_by_key.get(&key)?.newest()
    }

    /// Newest value of a key.
    pub fn value(&self, key: u32) -> Option<u32> {
        self.newest_write(key).map(|write| write.value)
    }

    /// Timestamp of a key's newest value; 0 if there is none.
    fn newest_timestamp(&self, key: u32) -> u64 {
        self.newest_write(key).map_or(0, |write| write.timestamp)
    }

    /// The state of `key`: the count if it is a counter, or the items as a bit mask if it is a set (0 if never written). `None` for a register.
    pub fn content(&self, key: u32) -> Option<u32> {
        let data = self.settings.data;
        let conflicts = self.settings.conflicts;
        let content = |versions: &Versions| versions.content(data, conflicts);
        (data != Data::Register).then(|| self.versions_by_key.get(&key).map_or(0, content))
    }

    /// Number of keys that have a value.
    pub fn keys(&self) -> u64 {
        self.versions_by_key.len() as u64
    }

    /// Number of stored writes, from all origins.
    pub fn writes(&self) -> u64 {
        self.logs.iter().map(|log| log.len() as u64).sum()
    }

    /// Drains the changes recorded since the last call.
    pub fn changes(&mut self) -> impl Iterator<Item = Change> + '_ {
        self.changes.drain(..)
    }
}
