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
    /// The leader and one follower, if the monitor hears of any.
    SemiSync,
    /// The leader and all followers that the monitor hears of.
    Sync,
}

/// Reads that followers answer, too. All others are for the leader.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reads {
    /// None.
    Leader,
    /// All, with what they have.
    Any,
    /// Those whose client has written nothing that they lack.
    OwnWrites,
    /// Those whose client has neither written nor read anything that they lack. So it sees no effect before its cause: what a
    /// writer had seen comes earlier in the log. Unless writes are confirmed by the leader alone, they show only confirmed ones.
    Causal,
    /// All, as long as they know that they are no further behind than a bound.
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
    /// Reads that followers answer. Default: none.
    pub reads: Reads,
    /// Time that a follower waits for what a client has seen, before it refers to the leader. Default: none.
    pub wait: Span,
    /// Time that followers may be behind, with [`Reads::Bounded`]. Default: 500 ms.
    pub bound: Span,
    /// Confirmed writes that such followers may lack. Default: any number.
    pub versions: Option<u32>,
    /// Time between two questions of the monitor, and after which a leader repeats what was not acknowledged. Default: 200 ms.
    pub heartbeat: Span,
    /// Time that the leader may be silent before another is appointed. Default: 2 s.
    pub timeout: Span,
    /// A leader stops by itself when the monitor has not answered it for as long. Default: no.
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
pub enum Record {
    /// A replica leads from now on, in that term; of the monitor: it was appointed.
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
        /// A bit for each replica that the monitor hears of.
        present: u32,
        /// The time in the last answer that came from the receiver.
        heard: Option<Instant>,
    },
    /// To the monitor.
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
    /// From a leader: what follows an entry of its log.
    Entries {
        /// Its term.
        term: u64,
        /// The last entry that it had when it was appointed; all later ones are of its term.
        start: u64,
        /// The entry before.
        after: Position,
        /// The entries that follow.
        entries: Vec<Entry>,
    },
    /// To a leader: the log is the same as yours and on disk up to here.
    Stored {
        /// The term.
        term: u64,
        /// The last index.
        index: u64,
    },
    /// To a leader: the log is another one before what you sent, and ends here.
    Differs {
        /// The term.
        term: u64,
        /// The last entry.
        last: Position,
    },
    /// To a leader: how far are you?
    Inquiry {
        /// Local time of who asks.
        at: Instant,
    },
    /// The answer: all that is confirmed is up to here.
    Latest {
        /// The term.
        term: u64,
        /// The time in the question.
        at: Instant,
        /// The last such entry.
        last: Position,
    },
    /// From a leader: enough replicas have the log up to here, so causal reads may show it.
    Confirmed {
        /// The term.
        term: u64,
        /// The last such entry.
        last: Position,
    },
}

/// Request of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Request {
    /// Reads a key.
    Read {
        /// The key.
        key: u32,
        /// The last index that the client has seen, as far as it says; 0 if it does not.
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
    /// The monitor asks again.
    Ask,
    /// A leader repeats what was not acknowledged.
    Repeat,
    /// An entry of a leader has waited long enough, and is sent.
    Release,
    /// A read of a follower has waited long enough, and is for the leader.
    Refer,
}

/// Input of a process. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<T> {
    /// A request arrives.
    Request {
        /// Identifies it.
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
pub enum Reply {
    /// Value of the key, if it has one.
    Value(Option<u32>),
    /// The write is confirmed.
    Written,
    /// The key has another value than the expected one, and nothing was written.
    Other,
    /// Another replica leads; nothing was done.
    NotLeader {
        /// The leader, as far as is known.
        hint: Option<u32>,
    },
    /// The leader was replaced on the way: a write may be there or not.
    Deposed,
}

/// A reply, and what the client is to bring along with later reads.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Answer {
    /// The reply.
    pub reply: Reply,
    /// The index that later reads must not fall behind; 0 if it does not matter.
    pub seen: u64,
}

impl Answer {
    /// A reply that promises nothing for later.
    fn new(reply: Reply) -> Self {
        Self { reply, seen: 0 }
    }
}

/// Output of a process.
pub type Output<T> = machine::Output<Message, Record, Timer, T, Answer>;

/// Process of a store: a replica, or the monitor, whose number follows on theirs.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LeaderFollower<T> {
    /// Keeps the data.
    Replica(Box<Replica<T>>),
    /// Watches the replicas.
    Monitor(Monitor),
}

impl<T: Clone> LeaderFollower<T> {
    /// State of process `me` at its start, from the records of its disk.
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
