//! Leader-follower replication: the leader takes all writes and ships its log to the followers. A monitor pings every replica and
//! promotes a follower when the leader times out.
//!
//! ```text
//! client          leader               followers              monitor
//!   | write x=5      |  Entries 7: x=5   |  |                     |
//!   |--------------->|------------------>|->|                     |
//!   |                |  disk             disk                     |
//!   |<--- written ---|<-- Stored 7 ------|<-|   as many as required |
//!   |                |<------------- Ping: term 1, 0 leads -------|
//!   |                |-------------- Pong: log ends at 7 -------->|
//!   |                X                   |<-- Ping: term 2, 1 leads    nothing heard for `timeout`
//! ```
//!
//! The acknowledgement mode decides what a failover can lose. `Async` acknowledges a write once it is on the leader's disk, so
//! unreplicated writes are lost with the leader. `SemiSync` waits for one follower, and `Sync` for all that the monitor can reach.
//! `Sync` loses no acknowledged write, because a follower that the leader did not wait for is not promoted.
//! An old leader that rejoins truncates the entries that the new leader lacks.
//!
//! The monitor decides alone, so each term has one leader. An old leader that is only partitioned from the monitor keeps running, and
//! both leaders take writes until they meet (split brain). With `fencing`, a leader holds a lease and steps down when the monitor has not
//! responded for `timeout`. That happens before a successor is promoted, provided that clocks run at the same rate.
//!
//! Follower reads are stale unless [`Reads`] bounds them. In a session, the client sends the last index that it has seen, and a follower
//! that is behind waits or redirects to the leader. With a time bound, a follower responds only if it has recently fetched the leader's
//! position and caught up to it. The leader enforces a version bound: it acknowledges no write that would leave such a follower further
//! behind, so writers pay the cost.
//!
//! Use it for read-heavy workloads that tolerate a failover of seconds. Each write is copied to every follower, and synchronous
//! replication waits for the slowest disk and link. The monitor has no failover here.
//!
//! Sources: Kleppmann 2017, "Designing Data-Intensive Applications", chapter 5, "Leaders and followers"; Gray and
//! Cheriton 1989, "Leases", section 2; Apache Kafka, KIP-101 (leader epochs locate log divergence); Terry et al. 1994,
//! "Session guarantees for weakly consistent replicated data", and Terry 2013, "Replicated data consistency explained
//! through baseball" (what each kind of read is good for).

mod follower;
mod leader;
mod log;
mod monitor;
mod reads;
#[cfg(test)]
mod tests;

pub use follower::Replica;
pub use log::{Entry, Position};
pub use monitor::Monitor;
use netsplit_base::machine;
use netsplit_base::time::{Instant, Span};

/// Replicas that must have a write on disk before it is confirmed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Acknowledge {
    /// The leader.
    Async,
    /// The leader and one follower, if the monitor can reach any.
    SemiSync,
    /// The leader and every follower that the monitor can reach.
    Sync,
}

/// The consistency of follower reads. A follower redirects the reads that it cannot serve to the leader.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reads {
    /// Only the leader serves reads.
    Leader,
    /// Eventual consistency: followers serve every read from local state.
    Any,
    /// Read-your-writes: a follower serves a read once it has applied the client's writes.
    OwnWrites,
    /// Causal consistency: a follower serves a read once it has applied everything that the client wrote or read. Unless replication is
    /// asynchronous, only acknowledged writes are visible.
    Causal,
    /// Bounded staleness: a follower serves reads while its lag is known to be within [`LeaderFollowerSettings::bound`].
    Bounded,
}

/// Settings of a store with a leader and followers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LeaderFollowerSettings {
    /// Replicas, the leader included. Default: 3.
    pub replicas: u32,
    /// Replicas that must have a write before it is confirmed. Default: the leader.
    pub acknowledge: Acknowledge,
    /// Time that an entry waits at the leader before it is sent to the followers. Default: none.
    pub lag: Span,
    /// The consistency of follower reads. Default: only the leader serves reads.
    pub reads: Reads,
    /// How long a follower waits to catch up with a client's session before it redirects the read. Default: zero.
    pub wait: Span,
    /// Maximum staleness under [`Reads::Bounded`]. Default: 500 ms.
    pub bound: Span,
    /// Maximum number of acknowledged writes that a follower serving bounded reads may be missing. Default: unlimited.
    pub versions: Option<u32>,
    /// Interval between monitor pings, and between the leader's retransmissions. Default: 200 ms.
    pub heartbeat: Span,
    /// Time that the leader may be silent before another is appointed. Default: 2 s.
    pub timeout: Span,
    /// Makes a leader step down when it has had no contact with the monitor for `timeout`. Default: no.
    pub fencing: bool,
}

impl Default for LeaderFollowerSettings {
    fn default() -> Self {
        Self {
            replicas: 3,
            acknowledge: Acknowledge::Async,
            lag: Span::ZERO,
            reads: Reads::Leader,
            wait: Span::ZERO,
            bound: Span::from_millis(500),
            versions: None,
            heartbeat: Span::from_millis(200),
            timeout: Span::from_millis(2_000),
            fencing: false,
        }
    }
}

impl LeaderFollowerSettings {
    /// True if followers show a write only when it is confirmed: until then a failover may drop it. With [`Acknowledge::Async`] it may do so
    /// afterwards too, and waiting would gain nothing.
    fn shows_only_confirmed(&self) -> bool {
        self.reads == Reads::Causal && self.acknowledge != Acknowledge::Async
    }
}

/// Record on the disk of a process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record {
    /// A replica was promoted to leader. Both the monitor and that replica persist this record.
    Appointed {
        /// The term.
        term: u64,
        /// The replica.
        leader: u32,
    },
    /// An entry at the end of the log. The monitor logs one key, whose value is the set of in-sync replicas.
    Appended(Entry),
    /// Entries after that index are dropped.
    Truncated(u64),
}

/// Message between processes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Message {
    /// From the monitor: who leads, and how are you?
    ///
    /// A leader responds to the monitor's [`Self::Inquiry`] with its own view: `present` has the followers that have caught up, and
    /// `heard` is the time in the inquiry.
    Ping {
        /// The present term.
        term: u64,
        /// The leader of that term.
        leader: u32,
        /// Bit mask of the replicas that the monitor can reach.
        present: u32,
        /// Echoes the time in the receiver's last `Pong`. A leader's lease starts at this time.
        heard: Option<Instant>,
    },
    /// A replica's response to `Ping`.
    Pong {
        /// The term that the replica knows.
        term: u64,
        /// True if it leads in that term.
        leads: bool,
        /// Last entry of its log.
        last: Position,
        /// Its local time.
        at: Instant,
    },
    /// Log entries from the leader, or a probe if there are none.
    Entries {
        /// The leader's term.
        term: u64,
        /// The leader's last index when it was promoted. All later entries belong to its term.
        start: u64,
        /// The position preceding `entries`.
        after: Position,
        /// The entries that follow.
        entries: Vec<Entry>,
    },
    /// A follower's acknowledgement: its log matches the leader's and is durable up to `index`.
    Stored {
        /// The term.
        term: u64,
        /// The last index.
        index: u64,
    },
    /// A follower's rejection: its log does not match at `after`, or the leader's term is stale.
    Differs {
        /// The term.
        term: u64,
        /// The last entry.
        last: Position,
    },
    /// A follower's request for the leader's log position, used to bound staleness.
    Inquiry {
        /// The follower's local time.
        at: Instant,
    },
    /// The leader's response to `Inquiry`.
    Latest {
        /// The term.
        term: u64,
        /// Echoes the time in the `Inquiry`.
        at: Instant,
        /// A position at or after every acknowledged write in the leader's log.
        last: Position,
    },
    /// Announces the leader's commit position, up to which entries are visible to causal reads.
    Confirmed {
        /// The term.
        term: u64,
        /// The last acknowledged entry.
        last: Position,
    },
}

/// Request of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Request {
    /// Reads a key.
    Read {
        /// The key.
        key: u32,
        /// The session token: the highest index that the client has observed, or 0.
        seen: u64,
    },
    /// Writes a key.
    Write {
        /// The key.
        key: u32,
        /// Its new value.
        value: u32,
    },
    /// Writes a key if it has the expected value; `None` expects that it has none.
    CompareAndSet {
        /// The key.
        key: u32,
        /// The expected value.
        expected: Option<u32>,
        /// The new value.
        value: u32,
    },
}

/// Timer of a process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The monitor's next ping is due.
    Ask,
    /// The leader retransmits unacknowledged entries.
    Repeat,
    /// The replication delay (`lag`) of an entry has elapsed.
    Release,
    /// A follower read has timed out and is redirected to the leader.
    Refer,
}

/// Input of a process. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<T> {
    /// A request arrives.
    Request {
        /// The request identifier.
        request: T,
        /// The operation.
        what: Request,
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
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Reply {
    /// Value of the key, if it has one.
    Value(Option<u32>),
    /// The write is confirmed.
    Written,
    /// The compare-and-set failed, because the key's value differs from the expected one.
    Other,
    /// Another replica leads; nothing was done.
    NotLeader {
        /// The leader, as far as is known.
        hint: Option<u32>,
    },
    /// The leader was replaced while the request was pending, so the outcome of a write is unknown.
    Deposed,
}

/// A reply with a session token for the client's later reads.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Answer {
    /// The reply.
    pub reply: Reply,
    /// The session token: the index that a replica must have applied to serve later reads, or 0.
    pub seen: u64,
}

impl Answer {
    /// A reply without a session token.
    fn new(reply: Reply) -> Self {
        Self { reply, seen: 0 }
    }
}

/// Output of a process.
pub type Output<T> = machine::Output<Message, Record, Timer, T, Answer>;

/// A process of a leader-follower store. Indices `0..replicas` are replicas, and the next index is the failover monitor.
///
/// The [module documentation](self) describes the protocol.
#[doc(alias = "primary-backup")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LeaderFollower<T> {
    /// Keeps the data.
    Replica(Box<Replica<T>>),
    /// Watches the replicas.
    Monitor(Monitor),
}

impl<T: Clone> LeaderFollower<T> {
    /// Starts process `me` from its persisted records.
    pub fn recover(
        settings: LeaderFollowerSettings,
        me: u32,
        log: &[Record],
        out: &mut Vec<Output<T>>,
    ) -> Self {
        if me < settings.replicas {
            Self::Replica(Box::new(Replica::recover(settings, me, log)))
        } else {
            Self::Monitor(Monitor::recover(settings, log, out))
        }
    }

    /// Takes an input at the local time and appends the outputs.
    pub fn step(&mut self, now: Instant, input: Input<T>, out: &mut Vec<Output<T>>) {
        match (self, input) {
            (Self::Replica(replica), input) => replica.step(now, input, out),
            (Self::Monitor(monitor), Input::Received { from, message }) => {
                monitor.receive(now, from, &message, out);
            }
            (Self::Monitor(monitor), Input::Timer(Timer::Ask)) => monitor.ask(now, out),
            (Self::Monitor(_), Input::Request { request, .. }) => out.push(Output::Reply {
                request,
                answer: Answer::new(Reply::NotLeader { hint: None }),
            }),
            (
                Self::Monitor(_),
                Input::Timer(Timer::Repeat | Timer::Release | Timer::Refer) | Input::Synced { .. },
            ) => {}
        }
    }

    /// Makes writes wait until this many replicas have stored them, including the leader, even if followers are unreachable.
    /// The default is 1. Set it on every process.
    pub fn set_min_in_sync(&mut self, replicas: u32) {
        match self {
            Self::Replica(replica) => replica.min_in_sync = replicas,
            Self::Monitor(monitor) => monitor.min_in_sync = replicas,
        }
    }

    /// Changes the settings from the next input on.
    pub fn configure(&mut self, settings: LeaderFollowerSettings) {
        match self {
            Self::Replica(replica) => replica.configure(settings),
            Self::Monitor(monitor) => monitor.configure(settings),
        }
    }
}
