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
#[cfg(test)]
mod tests;
mod vector;
mod versions;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use netsplit_base::machine;
use netsplit_base::time::{Instant, Span};

use crate::replication::waiting::Waiting;
pub use content::{Data, ITEMS, Update};
pub use vector::{Dot, Vector};
use versions::Versions;

/// The most writes of one message.
const BATCH: usize = 64;

/// Resolution of conflicts: two writes of a key that have not seen each other.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Conflicts {
    /// The one with the later timestamp counts.
    LastWriteWins,
    /// Both count until a writer has seen them. Readers of a counter or a set merge them.
    Siblings,
    /// All writes count: a key is a set.
    Union,
    /// The updates of both count, in a counter or a set.
    Crdt,
}

/// Settings of a store with several leaders.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a switch of the scenario"
)]
pub struct MultiLeaderSettings {
    /// Replicas. Default: 3.
    pub replicas: u32,
    /// Type of the content of keys. Default: registers.
    pub data: Data,
    /// Resolution of conflicts. Default: the last write wins.
    pub conflicts: Conflicts,
    /// Timestamps exceed all that the replica has seen. Default: no, they are those of its clock.
    pub hybrid_clock: bool,
    /// A write is shown after all that its replica had shown before it. Default: no.
    pub causal: bool,
    /// Users are told which version they have seen, and say so when they come back. Default: no.
    pub sessions: bool,
    /// Users also name the versions on which the writes that they have read depend. Default: no.
    pub dependencies: bool,
    /// Time that a read waits for what its user has seen, before it is refused. Default: 1 s.
    pub wait: Span,
    /// Time that a write waits before it is sent to the others. Default: none.
    pub lag: Span,
    /// Time between two digests. Default: 1 s.
    pub exchange: Span,
}

impl Default for MultiLeaderSettings {
    fn default() -> Self {
        Self {
            replicas: 3,
            data: Data::Register,
            conflicts: Conflicts::LastWriteWins,
            hybrid_clock: false,
            causal: false,
            sessions: false,
            dependencies: false,
            wait: Span::from_millis(1_000),
            lag: Span::ZERO,
            exchange: Span::from_millis(1_000),
        }
    }
}

/// A write; also its record on a disk.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Write {
    /// Its name.
    pub dot: Dot,
    /// The key.
    pub key: u32,
    /// The value.
    pub value: u32,
    /// The change, if the key is a counter or a set.
    pub update: Option<Update>,
    /// The content of such a key after that, as its writer saw it.
    pub content: u32,
    /// Nanoseconds by the clock of its replica.
    pub timestamp: u64,
    /// All that its replica had shown when it took it.
    pub after: Vector,
    /// The writes of the key that it replaces; of other keys it says nothing.
    pub replaces: Vector,
}

/// Message between replicas.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Writes, those of each replica in its order.
    Writes(Arc<[Write]>),
    /// So much I have: send me the rest.
    Digest(Vector),
}

/// Timer of a replica.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Tells the others what it has.
    Exchange,
    /// Its write of that number has waited long enough, and is sent.
    Release(u32),
    /// A read has waited long enough, and is refused.
    Refuse,
}

/// Input of a replica. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<T> {
    /// Read request of a client.
    Read {
        /// The request.
        request: T,
        /// The key.
        key: u32,
        /// Timestamp of the newest version of the key that its user has seen; 0 if none.
        seen: u64,
    },
    /// Write request of a client.
    Write {
        /// The request.
        request: T,
        /// The key.
        key: u32,
        /// The value.
        value: u32,
        /// As of a read.
        seen: u64,
    },
    /// A message arrives.
    Received {
        /// The sender.
        from: u32,
        /// The message.
        message: Message,
    },
    /// A timer has run out.
    Timer(Timer),
    /// The first `records` records are durable.
    Synced {
        /// Number of records since the process started.
        records: u64,
    },
}

/// Answer to a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reply {
    /// Newest value of the key here, if it has one.
    Value {
        /// The value.
        value: Option<u32>,
        /// Its timestamp; 0 if there is none.
        timestamp: u64,
    },
    /// The write is on this replica's disk.
    Written {
        /// Its timestamp.
        timestamp: u64,
    },
    /// The version that the user has seen has not come here in time.
    Behind,
}

/// Output of a replica.
pub type Output<T> = machine::Output<Message, Write, Timer, T, Reply>;

/// A change of a write at a replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// It was carried out, and counts or not.
    Merged(Write, bool),
    /// It had counted, and does not any more.
    Replaced(Write),
    /// The one that was just merged has changed a counter or a set: the key, the update, and the content from now on.
    Updated(u32, Update, u32),
}

/// State of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct MultiLeader<T> {
    settings: MultiLeaderSettings,
    me: u32,
    /// All writes that it has, by the replica that took them.
    logs: Vec<Vec<Write>>,
    /// Those of them that are durable.
    durable: Vector,
    /// Those of them that reads show: no crash can undo them.
    shown: Vector,
    /// Writes that came before earlier ones of their replicas, and wait for those.
    early: BTreeMap<Dot, Write>,
    /// The write of each record that is on its way to the disk.
    syncing: VecDeque<Dot>,
    /// Records that have arrived there since the process started.
    synced: u64,
    /// So many of its own writes have waited long enough to be sent.
    released: u32,
    /// So many of them were sent.
    sent: u32,
    /// The latest timestamp of any write.
    latest: u64,
    /// By key: what is shown.
    keys: BTreeMap<u32, Versions>,
    /// Volatile: reads that wait for a version of a key, by that and its timestamp.
    waiting: Waiting<(u32, u64), T>,
    /// Changes of writes since they were last taken.
    changes: Vec<Change>,
}

impl<T> MultiLeader<T> {
    /// State of replica `me` at its start, from the records of its disk.
    pub fn recover(
        settings: MultiLeaderSettings,
        me: u32,
        log: &[Write],
        out: &mut Vec<Output<T>>,
    ) -> Self {
        let mut replica = Self {
            settings,
            me,
            logs: vec![Vec::new(); settings.replicas as usize],
            durable: Vector::default(),
            shown: Vector::default(),
            early: BTreeMap::new(),
            syncing: VecDeque::new(),
            synced: 0,
            released: 0,
            sent: 0,
            latest: 0,
            keys: BTreeMap::new(),
            waiting: Waiting::default(),
            changes: Vec::new(),
        };
        for write in log {
            replica.keep(*write);
            replica.durable.add(write.dot);
        }
        replica.show(out);
        // The others ask for those that they have not got.
        replica.released = replica.durable.of(me);
        replica.sent = replica.released;
        out.push(Output::SetTimer {
            timer: Timer::Exchange,
            min: Span::ZERO,
            max: settings.exchange,
        });
        replica
    }

    /// Takes an input at the local time and appends the outputs.
    pub fn step(&mut self, now: Instant, input: Input<T>, out: &mut Vec<Output<T>>) {
        match input {
            Input::Read { request, key, seen } => self.read(now, request, (key, seen), out),
            Input::Write {
                request,
                key,
                value,
                seen,
            } => {
                let timestamp = self.write(now, (key, seen), value, out);
                let answer = Reply::Written { timestamp };
                out.push(Output::Reply { request, answer });
            }
            Input::Received { from, message } => match message {
                Message::Writes(writes) => self.take(&writes, out),
                Message::Digest(theirs) => self.fill_in(from, &theirs, out),
            },
            Input::Timer(Timer::Release(number)) => {
                self.released = self.released.max(number);
                self.send(out);
            }
            Input::Timer(Timer::Refuse) => self.refuse_late(now, out),
            Input::Timer(Timer::Exchange) => self.exchange(out),
            Input::Synced { records } => self.note_synced(records, out),
        }
    }

    /// Answers a read, unless its user has seen more.
    fn read(
        &mut self,
        now: Instant,
        request: T,
        (key, seen): (u32, u64),
        out: &mut Vec<Output<T>>,
    ) {
        if self.timestamp(key) >= seen {
            out.push(self.answer(request, key));
        } else if self
            .waiting
            .add(now + self.settings.wait, (key, seen), request)
        {
            out.push(Output::timer(Timer::Refuse, self.settings.wait));
        }
    }

    fn answer(&self, request: T, key: u32) -> Output<T> {
        let answer = Reply::Value {
            value: self.value(key),
            timestamp: self.timestamp(key),
        };
        Output::Reply { request, answer }
    }

    /// Reads that have waited long enough go elsewhere.
    fn refuse_late(&mut self, now: Instant, out: &mut Vec<Output<T>>) {
        let (late, next) = self.waiting.take_late(now);
        let answer = Reply::Behind;
        out.extend(
            late.into_iter()
                .map(|request| Output::Reply { request, answer }),
        );
        out.extend(next.map(|span| Output::timer(Timer::Refuse, span)));
    }

    /// Takes a write of a client, who has seen a version of the key. Returns its timestamp.
    fn write(
        &mut self,
        now: Instant,
        (key, seen): (u32, u64),
        value: u32,
        out: &mut Vec<Output<T>>,
    ) -> u64 {
        let before = self.last(self.me);
        let number = before.number + 1;
        let latest = if self.settings.hybrid_clock || self.settings.sessions {
            self.latest.max(seen)
        } else {
            0
        };
        // Its own writes come one after the other, on disk or not.
        let mut after = self.shown;
        after.add(before);
        let found = self.found_by_writer(key);
        let update = self.settings.data.update(found, value);
        let write = Write {
            dot: Dot { number, ..before },
            key,
            value,
            update,
            content: update.map_or(0, |update| update.apply(found)),
            timestamp: now.0.max(latest + 1),
            after,
            replaces: self.replaced_by(key, before),
        };
        self.keep(write);
        self.persist(write, out);
        if self.settings.lag == Span::ZERO {
            self.released = number;
        } else {
            out.push(Output::timer(Timer::Release(number), self.settings.lag));
        }
        write.timestamp
    }

    /// Content of a key with the own updates that are still on their way to the disk.
    fn found_by_writer(&self, key: u32) -> u32 {
        let Some(shown) = self.content(key) else {
            return 0;
        };
        let own = &self.logs[self.me as usize][self.shown.of(self.me) as usize..];
        let own = own.iter().filter(|write| write.key == key);
        let updates = own.filter_map(|write| write.update);
        updates.fold(shown, |content, update| update.apply(content))
    }

    /// Writes that the next write of a key replaces: all that there are here, the last of its own writes included.
    fn replaced_by(&self, key: u32, last: Dot) -> Vector {
        if self.settings.conflicts == Conflicts::Union {
            return Vector::default();
        }
        let mut history = self
            .keys
            .get(&key)
            .map_or_else(Vector::default, Versions::history);
        history.add(last);
        history
    }

    fn keep(&mut self, write: Write) {
        self.latest = self.latest.max(write.timestamp);
        self.logs[write.dot.replica as usize].push(write);
    }

    fn persist(&mut self, write: Write, out: &mut Vec<Output<T>>) {
        self.syncing.push_back(write.dot);
        out.push(Output::Persist(write));
    }

    /// Takes writes of others, those of each replica in its order. Where one is missing, the later ones wait.
    fn take(&mut self, writes: &[Write], out: &mut Vec<Output<T>>) {
        for write in writes {
            let last = self.last(write.dot.replica);
            if write.dot > last {
                self.early.insert(write.dot, *write);
            }
            let followers = last.number + 1..;
            for number in followers {
                let Some(next) = self.early.remove(&Dot { number, ..last }) else {
                    break;
                };
                self.keep(next);
                self.persist(next, out);
            }
        }
    }

    /// The last write of a replica that it has without a gap; number 0 if it has none.
    fn last(&self, replica: u32) -> Dot {
        let number = self.logs[replica as usize].len() as u32;
        Dot { replica, number }
    }

    /// Sends what another replica does not have, as far as it has waited long enough.
    fn fill_in(&self, to: u32, theirs: &Vector, out: &mut Vec<Output<T>>) {
        let missing = (0..self.settings.replicas).flat_map(|replica| {
            let until = if replica == self.me {
                self.released.min(self.durable.of(replica))
            } else {
                self.durable.of(replica)
            };
            let from = theirs.of(replica).min(until);
            &self.logs[replica as usize][from as usize..until as usize]
        });
        let missing: Vec<_> = missing.copied().collect();
        out.extend(missing.chunks(BATCH).map(|writes| {
            let message = Message::Writes(writes.into());
            Output::Send { to, message }
        }));
    }

    /// Tells the others what it has, and will do so again.
    fn exchange(&self, out: &mut Vec<Output<T>>) {
        let mut has = Vector::default();
        (0..self.settings.replicas).for_each(|replica| has.add(self.last(replica)));
        self.send_all(&Message::Digest(has), out);
        out.push(Output::timer(Timer::Exchange, self.settings.exchange));
    }

    fn note_synced(&mut self, records: u64, out: &mut Vec<Output<T>>) {
        let arrived = records.saturating_sub(self.synced) as usize;
        self.synced = records;
        for dot in self.syncing.drain(..arrived.min(self.syncing.len())) {
            self.durable.add(dot);
        }
        self.show(out);
        self.send(out);
    }

    /// Sends its own writes that are durable and have waited long enough.
    fn send(&mut self, out: &mut Vec<Output<T>>) {
        let until = self.released.min(self.durable.of(self.me)).max(self.sent);
        let writes = &self.logs[self.me as usize][self.sent as usize..until as usize];
        for writes in writes.chunks(BATCH) {
            self.send_all(&Message::Writes(writes.into()), out);
        }
        self.sent = until;
    }

    fn send_all(&self, message: &Message, out: &mut Vec<Output<T>>) {
        let others = (0..self.settings.replicas).filter(|one| *one != self.me);
        out.extend(others.map(|to| Output::Send {
            to,
            message: message.clone(),
        }));
    }

    /// Carries out what is durable, in an order that is allowed, and answers the reads that have waited for it.
    fn show(&mut self, out: &mut Vec<Output<T>>) {
        while let Some(write) = self.next_to_show() {
            self.shown.add(write.dot);
            let versions = self.keys.entry(write.key).or_default();
            let replaced = versions.merge(write, self.settings.conflicts);
            let counts = replaced.iter().all(|other| other.dot != write.dot);
            let others = replaced.iter().filter(|other| other.dot != write.dot);
            self.changes.extend(others.copied().map(Change::Replaced));
            self.changes.push(Change::Merged(write, counts));
            let key = write.key;
            if let Some((update, content)) = write.update.zip(self.content(key)) {
                self.changes.push(Change::Updated(key, update, content));
            }
            let reached = (key, 0)..=(key, self.timestamp(key));
            while let Some(request) = self.waiting.take(reached.clone()) {
                out.push(self.answer(request, key));
            }
        }
    }

    fn next_to_show(&self) -> Option<Write> {
        let mut next = (0..self.settings.replicas).filter_map(|replica| {
            let shown = self.shown.of(replica);
            let write = self.logs[replica as usize].get(shown as usize)?;
            self.durable.covers(write.dot).then_some(*write)
        });
        next.find(|write| !self.settings.causal || self.shown.includes(&write.after))
    }

    /// Changes the settings from the next input on.
    pub fn configure(&mut self, settings: MultiLeaderSettings) {
        self.settings = settings;
    }

    fn newest(&self, key: u32) -> Option<&Write> {
        self.keys.get(&key)?.newest()
    }

    /// Newest value of a key.
    pub fn value(&self, key: u32) -> Option<u32> {
        self.newest(key).map(|write| write.value)
    }

    /// Timestamp of that value; 0 if there is none.
    fn timestamp(&self, key: u32) -> u64 {
        self.newest(key).map_or(0, |write| write.timestamp)
    }

    /// Content of a key: a count, or a bit for each item of a set. A register has only its value.
    pub fn content(&self, key: u32) -> Option<u32> {
        let (data, conflicts) = (self.settings.data, self.settings.conflicts);
        let content = |versions: &Versions| versions.content(data, conflicts);
        (data != Data::Register).then(|| self.keys.get(&key).map_or(0, content))
    }

    /// Keys that have a value.
    pub fn keys(&self) -> u64 {
        self.keys.len() as u64
    }

    /// Writes that it has, of all replicas.
    pub fn writes(&self) -> u64 {
        self.logs.iter().map(|log| log.len() as u64).sum()
    }

    /// Takes the changes of writes since the last call.
    pub fn changes(&mut self) -> impl Iterator<Item = Change> + '_ {
        self.changes.drain(..)
    }
}
