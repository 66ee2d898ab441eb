//! A replicated log with an in-sync replica set (ISR): an entry is committed once every replica in the ISR has it.
//!
//! ```text
//! publisher         leader               followers            controller
//!   | append x         |  disk              |  |                  |
//!   |----------------->|  Entries 7: x      |  |                  |
//!   |                  |------------------->|->|  disk            |
//!   |<---- kept -------|<------ Stored 7 ---|<-|                  |
//!   |                  |        (silence) --|  X                  |
//!   |                  |-- Alter: in sync are 0, 1 ------------->|   behind for longer than `lag`
//!   |                  X                    |<-- Ping: term 2, 1 leads, in sync is 1
//! ```
//!
//! Unlike a quorum, the ISR adapts: n replicas tolerate n - 1 successive failures, but each failure stalls commits: the controller removes
//! a dead follower after `timeout`, and the leader removes a slow follower after `lag`. Only an
//! in-sync replica may become leader, so no committed entry is lost. Two settings weaken that. An `unclean` election lets any replica lead
//! when no in-sync replica is up, which restores availability and loses the entries that it lacks. A producer may also request an
//! acknowledgement from fewer replicas than the whole ISR ([`Acks`]).
//!
//! The ISR can shrink to the leader alone, so `All` may mean one replica. `minimum` (min in-sync replicas) rejects entries while the ISR is too small.
//!
//! A replica that shuts down asks the controller to remove it from the ISR and to elect another leader (controlled shutdown).
//!
//! The leader sends only entries that are on its own disk, so it can resume in the same term after a short crash. The controller has no
//! failover here; while it is down, the ISR does not change.
//!
//! Sources: Apache Kafka, documentation 3.7, section 4.7, "Replication", and `replica.lag.time.max.ms`; KIP-101 (leader epochs locate
//! log divergence); Kreps, Narkhede and Rao 2011, "Kafka: a distributed messaging system for log processing".

mod controller;
mod leader;
mod log;
mod replica;
#[cfg(test)]
mod tests;

pub use controller::Controller;
pub use log::{Entry, Position};
use netsplit_base::machine;
use netsplit_base::time::{Instant, Span};
pub use replica::Replica;

/// The replication that an entry needs before it is acknowledged, like Kafka's `acks`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Acks {
    /// Acknowledge on receipt (`acks=0`).
    None,
    /// Acknowledge once the entry is on the leader's disk (`acks=1`).
    Leader,
    /// Acknowledge once the entry is on the disk of every in-sync replica (`acks=all`).
    All,
}

/// Settings of a log with in-sync replicas.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct InSyncSettings {
    /// The replication factor: the number of replicas, including the leader.
    pub replicas: u32,
    /// How far an entry must be replicated before it is acknowledged (Kafka's `acks`).
    pub acknowledge: Acks,
    /// Minimum number of in-sync replicas (Kafka's `min.insync.replicas`). With fewer, appends are rejected under [`Acks::All`].
    #[doc(alias = "min.insync.replicas")]
    pub minimum: u32,
    /// Allows unclean leader election: an out-of-sync replica may lead if no in-sync replica is up.
    pub unclean: bool,
    /// How long a follower may lag before it is removed from the ISR. Checked every `lag / 2`.
    pub lag: Span,
    /// Interval between controller pings, and between an idle leader's heartbeats.
    pub heartbeat: Span,
    /// How long a replica may be unresponsive before the controller removes it from the in-sync replica set (ISR). An unresponsive leader is
    /// also replaced.
    pub timeout: Span,
}

/// The leader and the in-sync replica set (ISR), as decided by the controller.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct LeaderAndIsr {
    /// The term (leader epoch), starting at 1.
    pub term: u64,
    /// Number of ISR changes in this term.
    pub version: u32,
    /// Replica index of the leader.
    pub leader: u32,
    /// The ISR, as a bit mask of replica indices.
    pub in_sync: u32,
}

/// A persisted record. `R` is the payload of a log entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record<R> {
    /// An entry was appended to the log.
    Appended(Entry<R>),
    /// The log was truncated: all entries after this index were removed.
    Truncated(u64),
    /// The controller chose a new leader or in-sync replica set (ISR).
    Decided(LeaderAndIsr),
}

/// A message between two replicas, or between a replica and the controller.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Message<R> {
    /// The controller's liveness probe, which also announces the leader and ISR.
    Ping(LeaderAndIsr),
    /// A replica's response to `Ping`.
    Pong,
    /// The leader's request to the controller to change the ISR. Any replica may send it with term 0 to leave the ISR before a shutdown.
    Alter(LeaderAndIsr),
    /// Log entries from the leader, or a heartbeat if there are none.
    Entries {
        /// The leader's term.
        term: u64,
        /// The leader's last index when it was elected. All later entries belong to its term.
        start: u64,
        /// Term and index of the log entry just before `entries`.
        after: Position,
        /// Consecutive log entries, starting right after position `after`.
        entries: Vec<Entry<R>>,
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
}

/// A timer of the leader or the controller.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The controller's next ping is due.
    Ask,
    /// The leader retransmits unacknowledged entries.
    Repeat,
    /// The leader checks for lagging followers.
    Check,
}

/// Input of a process. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<T, R> {
    /// Appends an entry.
    Append {
        /// The request to acknowledge, if any.
        request: Option<T>,
        /// The application data stored in the log entry.
        what: R,
    },
    /// Requests an acknowledgement once all existing entries are sufficiently replicated, without appending. Use it to answer a retry of an
    /// earlier append.
    Confirm {
        /// The request to acknowledge.
        request: T,
    },
    /// A message arrives.
    Received {
        /// Index of the sending process.
        from: u32,
        /// The received message.
        message: Message<R>,
    },
    /// A timer expires.
    Timer(Timer),
    /// Reports completed disk writes: the first `records` records persisted since startup are now durable.
    Synced {
        /// Cumulative number of records that have become durable since the process started.
        records: u64,
    },
}

/// The response to an append.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Reply {
    /// The append succeeded, and the entry is replicated as far as the [`Acks`] setting requires.
    Kept,
    /// The ISR is below its minimum size. The entry may still be in the log if the ISR shrank after the append.
    #[doc(alias = "NotEnoughReplicas")]
    TooFew,
    /// This process is not the leader. The request had no effect.
    NotLeader {
        /// Replica index of the current leader, if known.
        hint: Option<u32>,
    },
    /// The leader was replaced while the request was pending, so the outcome is unknown.
    Deposed,
}

/// An action for the caller to execute: send a message, persist a record, set or cancel a timer, or reply to request `T`.
pub type Output<T, R> = machine::Output<Message<R>, Record<R>, Timer, T, Reply>;

/// A process of a Kafka-style replicated log. Indices `0..replicas` are replicas, and the next index is the controller.
///
/// The [module documentation](self) describes the protocol.
#[doc(alias = "ISR")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum InSync<T, R> {
    /// A replica, which stores the log as leader or follower.
    Replica(Box<Replica<T, R>>),
    /// Elects the leader and stores the ISR.
    Controller(Controller),
}

impl<T: Clone, R: Copy> InSync<T, R> {
    /// Starts process `me` from its persisted records.
    pub fn recover(
        settings: InSyncSettings,
        me: u32,
        log: &[Record<R>],
        out: &mut Vec<Output<T, R>>,
    ) -> Self {
        if me < settings.replicas {
            Self::Replica(Box::new(Replica::recover(settings, me, log)))
        } else {
            Self::Controller(Controller::recover(settings, log, out))
        }
    }

    /// Handles one input at local time `now`, and appends the resulting outputs to `out`.
    pub fn step(&mut self, now: Instant, input: Input<T, R>, out: &mut Vec<Output<T, R>>) {
        match (self, input) {
            (Self::Replica(replica), input) => replica.step(now, input, out),
            (Self::Controller(controller), Input::Received { from, message }) => {
                controller.receive(now, from, &message, out);
            }
            (Self::Controller(controller), Input::Timer(Timer::Ask)) => {
                controller.ping_replicas(now, out);
            }
            (Self::Controller(_), Input::Append { request, .. }) => {
                let answer = Reply::NotLeader { hint: None };
                out.extend(request.map(|request| Output::Reply { request, answer }));
            }
            (Self::Controller(_), Input::Confirm { request }) => {
                let answer = Reply::NotLeader { hint: None };
                out.push(Output::Reply { request, answer });
            }
            (
                Self::Controller(_),
                Input::Timer(Timer::Repeat | Timer::Check) | Input::Synced { .. },
            ) => {}
        }
    }

    /// Replaces the settings. The new values apply to subsequent inputs.
    pub fn configure(&mut self, settings: InSyncSettings) {
        match self {
            Self::Replica(replica) => replica.configure(settings),
            Self::Controller(controller) => controller.configure(settings),
        }
    }
}
