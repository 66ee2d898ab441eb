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
//! acknowledgement from fewer replicas than the whole ISR ([`Acknowledge`]).
//!
//! The ISR can shrink to the leader alone, so `All` may mean one replica. `minimum` (min in-sync replicas) rejects entries while the ISR is too small.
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

/// Copies that an entry must have before it is confirmed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Acknowledge {
    /// None: it is confirmed as it comes.
    None,
    /// One, on the disk of the leader.
    Leader,
    /// One on the disk of every replica that is in sync, if these are enough.
    All,
}

/// Settings of a log with in-sync replicas.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct InSyncSettings {
    /// Replicas, the leader included.
    pub replicas: u32,
    /// Copies of an entry before it is confirmed.
    pub acknowledge: Acknowledge,
    /// Replicas that must be in sync for an entry to be taken, if all of them are to have it.
    pub minimum: u32,
    /// Any replica may lead if nobody in sync can.
    pub unclean: bool,
    /// Time that a replica may be behind before it is out of sync. It is checked every half of it.
    pub lag: Span,
    /// Time between two questions of the controller, and between two messages of a leader that has nothing to send.
    pub heartbeat: Span,
    /// Time that a replica may be silent before it leaves the ISR and, if it leads, is replaced.
    pub timeout: Span,
}

/// A decision of the controller.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Election {
    /// The term, from 1.
    pub term: u64,
    /// Number of the decisions in this term before it.
    pub version: u32,
    /// The replica that leads.
    pub leader: u32,
    /// Replicas that are in sync, a bit each.
    pub in_sync: u32,
}

/// Record on the disk of a process. `R` is what the log is for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Record<R> {
    /// An entry at the end of the log.
    Appended(Entry<R>),
    /// Entries after that index are dropped.
    Truncated(u64),
    /// A decision, on the disk of the controller.
    Decided(Election),
}

/// Message between processes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message<R> {
    /// From the controller: this holds, and are you there?
    Ping(Election),
    /// To the controller: I am.
    Pong,
    /// From the leader to the controller: these are in sync.
    Alter(Election),
    /// From a leader: what follows an entry of its log.
    Entries {
        /// Its term.
        term: u64,
        /// The last entry that it had when it began to lead; all later ones are of its term.
        start: u64,
        /// The entry before.
        after: Position,
        /// The entries that follow.
        entries: Vec<Entry<R>>,
    },
    /// To a leader: the log is the same as yours and on disk up to here.
    Stored {
        /// The term.
        term: u64,
        /// The last index.
        index: u64,
    },
    /// To a leader: the log is another one before what you sent, or your term is over.
    Differs {
        /// The term.
        term: u64,
        /// The last entry.
        last: Position,
    },
}

/// Timer of a process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The controller asks again.
    Ask,
    /// A leader sends again what was not acknowledged.
    Repeat,
    /// A leader looks who is behind.
    Check,
}

/// Input of a process. `T` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<T, R> {
    /// Something is to be appended.
    Append {
        /// The request that waits for it, if one does.
        request: Option<T>,
        /// Its content.
        what: R,
    },
    /// Somebody has had something appended before, and wants to know when all that there is has enough copies.
    Confirm {
        /// The request that waits.
        request: T,
    },
    /// A message arrives.
    Received {
        /// The sender.
        from: u32,
        /// The message.
        message: Message<R>,
    },
    /// A timer has run out.
    Timer(Timer),
    /// The first `records` records are durable.
    Synced {
        /// Number of records since the process started.
        records: u64,
    },
}

/// Answer to who wants something appended.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reply {
    /// It is in the log, with as many copies as were asked for.
    Kept,
    /// Too few replicas are in sync. It may be in the log if they became fewer on the way.
    TooFew,
    /// Another replica leads; nothing was done.
    NotLeader {
        /// The leader, as far as is known.
        hint: Option<u32>,
    },
    /// The leader was replaced on the way: it may be in the log or not.
    Deposed,
}

/// Output of a process.
pub type Output<T, R> = machine::Output<Message<R>, Record<R>, Timer, T, Reply>;

/// Process of a log: a replica, or the controller, whose number follows on theirs.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum InSync<T, R> {
    /// Keeps the log.
    Replica(Box<Replica<T, R>>),
    /// Decides who leads.
    Controller(Controller),
}

impl<T: Clone, R: Copy> InSync<T, R> {
    /// State of process `me` at its start, from the records of its disk.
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

    /// Takes an input at the local time and appends the outputs.
    pub fn step(&mut self, now: Instant, input: Input<T, R>, out: &mut Vec<Output<T, R>>) {
        match (self, input) {
            (Self::Replica(replica), input) => replica.step(now, input, out),
            (Self::Controller(controller), Input::Received { from, message }) => {
                controller.receive(now, from, &message, out);
            }
            (Self::Controller(controller), Input::Timer(Timer::Ask)) => controller.ask(now, out),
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

    /// Changes the settings from the next input on.
    pub fn configure(&mut self, settings: InSyncSettings) {
        match self {
            Self::Replica(replica) => replica.configure(settings),
            Self::Controller(controller) => controller.configure(settings),
        }
    }
}
