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

/// The replication mode: which replicas must persist a write before the client gets an acknowledgement.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum AckMode {
    /// Asynchronous replication: a write is acknowledged once the leader has persisted it.
    Async,
    /// Semi-synchronous replication: a write waits until the leader and one follower have persisted it. By default, the leader alone suffices
    /// while the monitor reaches no follower, and from the time that a write has waited for `timeout` until a follower has caught up.
    SemiSync,
    /// Synchronous replication: a write waits for the leader and every follower that the failover monitor can reach.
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
    /// Number of replicas, including the leader. Default: 3.
    pub replicas: u32,
    /// Which replicas must persist a write before it is acknowledged. Default: only the leader (asynchronous replication).
    pub acknowledge: AckMode,
    /// Makes writes wait until this many replicas have stored them, including the leader, even if followers are unreachable. Default: 1.
    pub min_in_sync: u32,
    /// Added replication lag: how long the leader holds an entry before sending it to the followers. Default: zero.
    pub lag: Span,
    /// The consistency of follower reads. Default: only the leader serves reads.
    pub reads: Reads,
    /// How long a lagging follower holds a read, waiting for writes that the client has already seen, before redirecting it to the leader.
    /// Default: zero.
    pub wait: Span,
    /// Maximum staleness under [`Reads::Bounded`]. Default: 500 ms.
    pub bound: Span,
    /// Maximum number of acknowledged writes that a follower serving bounded reads may be missing. Default: unlimited.
    pub versions: Option<u32>,
    /// Interval between monitor pings, and between the leader's retransmissions. Default: 200 ms.
    pub heartbeat: Span,
    /// The failover timeout: how long the leader may be unresponsive before another replica is promoted. Default: 2 s.
    pub timeout: Span,
    /// Makes a leader step down when it has had no contact with the monitor for `timeout`. Default: no.
    pub fencing: bool,
}

impl Default for LeaderFollowerSettings {
    fn default() -> Self {
        Self {
            replicas: 3,
            acknowledge: AckMode::Async,
            min_in_sync: 1,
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
    /// True if followers expose only confirmed writes, since a failover may drop the others.
    /// With [`AckMode::Async`] a failover may drop confirmed writes too, so waiting would gain nothing.
    fn exposes_only_committed(&self) -> bool {
        self.reads == Reads::Causal && self.acknowledge != AckMode::Async
    }
}

/// A record that a process appends to its write-ahead log (WAL) and replays after a crash.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record {
    /// A replica was promoted to leader. Both the monitor and that replica persist this record.
    Appointed {
        /// The term (leader epoch) that starts with this promotion.
        term: u64,
        /// Index of the promoted replica.
        leader: u32,
    },
    /// An entry was appended to the log. The failover monitor reuses this record to persist the in-sync replicas, as a bit mask in `value`.
    Appended(Entry),
    /// The log was truncated: all entries after this index were removed.
    Truncated(u64),
}

/// A message between two replicas, or between a replica and the failover monitor.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Message {
    /// The failover monitor's liveness probe, which also announces the current term and leader.
    ///
    /// The leader also uses this message to answer the monitor's [`Self::Inquiry`]. In that case `present` marks the followers that have caught
    /// up, and `heard` echoes the inquiry's send time.
    Ping {
        /// The current term (leader epoch).
        term: u64,
        /// Replica index of the leader of `term`.
        leader: u32,
        /// Bit mask of the replicas that the monitor can reach.
        present: u32,
        /// The send time of the last `Pong` that the monitor received from this replica, on the replica's clock. A leader's lease starts at
        /// this time.
        heard: Option<Instant>,
    },
    /// A replica's response to `Ping`.
    Pong {
        /// The latest term (leader epoch) known to the sender. A leader that has lost its disk asks for the next term by naming it.
        term: u64,
        /// True if the sender is the leader of `term`, or is being promoted to it.
        leads: bool,
        /// Term and index of the sender's last durable log entry.
        last: Position,
        /// The send time, on the sender's clock.
        at: Instant,
    },
    /// Log entries from the leader, or a probe if there are none.
    Entries {
        /// The leader's term.
        term: u64,
        /// The leader's last index when it was promoted. All later entries belong to its term.
        start: u64,
        /// Term and index of the log entry just before `entries`.
        after: Position,
        /// Consecutive log entries, starting right after position `after`.
        entries: Vec<Entry>,
    },
    /// A follower's acknowledgement: its log matches the leader's and is durable up to `index`.
    Stored {
        /// The latest term (leader epoch) known to the sender.
        term: u64,
        /// The match index: the last index at which the follower's durable log is known to equal the leader's.
        index: u64,
    },
    /// A follower's rejection of `Entries`: its log lacks the entry that precedes them, or the leader's term is stale.
    Differs {
        /// The latest term (leader epoch) known to the sender.
        term: u64,
        /// Term and index of the follower's last log entry.
        last: Position,
    },
    /// A query to the leader. A follower sends it to learn the leader's log position for bounded-staleness reads; the failover monitor sends it
    /// to learn which followers have caught up.
    Inquiry {
        /// The send time, on the sender's clock. The response echoes it.
        at: Instant,
    },
    /// The leader's response to `Inquiry`.
    Latest {
        /// The leader's term.
        term: u64,
        /// Echoes the time in the `Inquiry`.
        at: Instant,
        /// A position in the leader's log that covers all acknowledged writes: none of them comes after it.
        last: Position,
    },
    /// Announces the leader's commit position, up to which entries are visible to causal reads.
    Confirmed {
        /// The leader's term.
        term: u64,
        /// Term and index of the last entry whose write has been acknowledged.
        last: Position,
    },
}

/// A client operation on one key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Request {
    /// Reads a key.
    Read {
        /// The key to read.
        key: u32,
        /// The session token: the highest log index that the client has observed; 0 if it has observed none.
        seen: u64,
    },
    /// Writes a key.
    Write {
        /// The key being written.
        key: u32,
        /// The value being written.
        value: u32,
    },
    /// Writes a key if it has the expected value; `None` expects that it has none.
    CompareAndSet {
        /// The key to compare and update.
        key: u32,
        /// The value that the key must currently have; `None` requires that it has no value.
        expected: Option<u32>,
        /// The new value.
        value: u32,
    },
}

/// A timer of a replica or the failover monitor.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The monitor's next ping is due.
    Ask,
    /// The leader retransmits unacknowledged entries.
    Repeat,
    /// The configured replication lag of an entry has elapsed, so the leader sends it to the followers.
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
        /// The read, write or compare-and-set to execute.
        what: Request,
    },
    /// A message arrives.
    Received {
        /// Index of the sending process.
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
    /// Value of the key, if it has one.
    Value(Option<u32>),
    /// The write succeeded, and is replicated as far as the [`AckMode`] mode requires.
    Written,
    /// The compare-and-set failed, because the key's value differs from the expected one.
    Other,
    /// This process is not the leader. The request had no effect.
    NotLeader {
        /// Replica index of the current leader, if known.
        hint: Option<u32>,
    },
    /// The leader was replaced while the request was pending, so the outcome of a write is unknown.
    Deposed,
}

/// A reply with a session token for the client's later reads.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SessionReply {
    /// The result of the client's operation.
    pub reply: Reply,
    /// The session token: the log index that a replica must have applied to serve this client's later reads; 0 imposes no requirement.
    pub seen: u64,
}

impl SessionReply {
    /// A reply without a session token.
    fn new(reply: Reply) -> Self {
        Self { reply, seen: 0 }
    }
}

/// An action for the caller to execute: send a message, persist a record, set or cancel a timer, or reply to request `T`.
pub type Output<T> = machine::Output<Message, Record, Timer, T, SessionReply>;

/// A process of a leader-follower store. Indices `0..replicas` are replicas, and the next index is the failover monitor.
///
/// The [module documentation](self) describes the protocol.
#[doc(alias = "primary-backup")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LeaderFollower<T> {
    /// A replica, which stores the data as leader or follower.
    Replica(Box<Replica<T>>),
    /// The failover monitor, which pings the replicas and promotes a new leader.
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

    /// Handles one input at local time `now`, and appends the resulting outputs to `out`.
    pub fn step(&mut self, now: Instant, input: Input<T>, out: &mut Vec<Output<T>>) {
        match (self, input) {
            (Self::Replica(replica), input) => replica.step(now, input, out),
            (Self::Monitor(monitor), Input::Received { from, message }) => {
                monitor.receive(now, from, &message, out);
            }
            (Self::Monitor(monitor), Input::Timer(Timer::Ask)) => monitor.ping_replicas(now, out),
            (Self::Monitor(_), Input::Request { request, .. }) => out.push(Output::Reply {
                request,
                answer: SessionReply::new(Reply::NotLeader { hint: None }),
            }),
            (
                Self::Monitor(_),
                Input::Timer(Timer::Repeat | Timer::Release | Timer::Refer) | Input::Synced { .. },
            ) => {}
        }
    }

    /// Replaces the settings. The new values apply to subsequent inputs.
    pub fn configure(&mut self, settings: LeaderFollowerSettings) {
        match self {
            Self::Replica(replica) => replica.configure(settings),
            Self::Monitor(monitor) => monitor.configure(settings),
        }
    }
}
