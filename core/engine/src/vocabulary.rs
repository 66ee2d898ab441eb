//! Enums shared by all layers: message kinds, request verbs, outcomes, and the observations and reports of state machines.
//!
//! A new machine adds its variants here and nowhere else. Variant order is part of every digest, so new variants go at the end.

mod decrees;
mod deployments;
mod events;
mod groups;
pub mod stable_ids;
mod transactions;
mod verbs;

pub use decrees::{BallotId, DecreeChange, DecreeValue};
pub use deployments::DeploymentChange;
pub use events::EventId;
pub use groups::GroupMembers;
pub use transactions::{CommitmentChange, LeaseChange, SagaChange, TransactionChange};
pub use verbs::VerbTraits;

use netsplit_base::time::{Instant, Span};

/// The sentinel request id of a message that belongs to no client request.
pub const NO_REQUEST: u32 = u32::MAX;

/// Declares a fieldless enum with a list of all variants and a display text for each.
macro_rules! words {
    (
        $(#[doc = $about:literal])+
        $(#[derive($($derived:path),+)])?
        pub enum $name:ident {
            $( $(#[doc = $help:literal])+ $(#[$default:meta])? $variant:ident = $word:literal, )+
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug $($(, $derived)+)?)]
        pub enum $name {
            $( $(#[doc = $help])+ $(#[$default])? $variant, )+
        }

        impl $name {
            /// Number of variants.
            pub const COUNT: usize = [$(Self::$variant),+].len();

            /// All variants, in declaration order.
            pub const ALL: [Self; Self::COUNT] = [$(Self::$variant),+];

            /// The variant's display text.
            pub const fn word(self) -> &'static str {
                match self { $( Self::$variant => $word, )+ }
            }
        }
    };
}

mod breakers;
mod connections;
mod health;
mod outcomes;
mod reports;

pub use breakers::{BreakerState, Cause, Feedback};
pub use connections::{ConnectionChange, CrashCause, EndpointChange, StartupChange};
pub use health::HealthChange;
pub use outcomes::Outcome;
pub use reports::{ReplicaRole, ReportName};

words! {
    /// Kind of a message.
    #[derive(serde::Serialize, serde::Deserialize)]
    pub enum MessageKind {
        /// A request for a read.
        Read = "read",
        /// A request for a write.
        Write = "write",
        /// A compare-and-set request.
        CompareAndSet = "compare-and-set",
        /// A successful response.
        Success = "success",
        /// An error response, or a refused connection.
        Failure = "failure",
        /// A replica asks whether it would be elected.
        PreVote = "pre-vote",
        /// A candidate asks for votes.
        Vote = "vote request",
        /// A replica grants a vote or pre-vote.
        Granted = "vote",
        /// A replica denies a vote or pre-vote.
        Denied = "no vote",
        /// A heartbeat from a leader or another live process.
        Heartbeat = "heartbeat",
        /// Log entries from a leader.
        Entries = "entries",
        /// A replica acknowledges replicated data.
        Acknowledge = "acknowledgement",
        /// A replica rejects entries, because its preceding log differs or the sender's term is stale.
        Mismatch = "mismatch",
        /// A replica's value of a key.
        Value = "value",
        /// An orchestrator's command to execute a saga step.
        Act = "act",
        /// An orchestrator's command to compensate a saga step.
        Compensate = "compensate",
        /// A participant has done a step.
        Acted = "acted",
        /// A participant permanently rejects a step.
        Refused = "refused",
        /// A participant has compensated a step.
        Compensated = "compensated",
        /// A cache invalidation.
        Drop = "drop",
        /// A caller cancels its request.
        Cancel = "cancel",
        /// The prepare request of a 2PC coordinator or a Paxos proposer.
        Prepare = "prepare",
        /// A 2PC participant's yes vote, or a Paxos acceptor's promise to ignore lower ballots.
        Promise = "promise",
        /// A coordinator's commit decision, or a leader's notice that entries are committed.
        Commit = "commit",
        /// A coordinator's abort decision.
        Abort = "abort",
        /// A query for another process's state, such as a missed decision or the leader's log position.
        Inquiry = "inquiry",
        /// An anti-entropy digest: a replica summarises its writes to receive the missing ones.
        Digest = "digest",
        /// A published or delivered event.
        Event = "event",
        /// A caller opens a connection.
        Connect = "connect",
        /// A connection is closed.
        Close = "close",
        /// A callee has begun to work on a request.
        Begun = "begun",
        /// A proposer asks acceptors to accept a value.
        Accept = "accept",
        /// An acceptor has accepted a value.
        Accepted = "accepted",
        /// An acceptor rejects a ballot, because it has promised a higher one.
        Overtaken = "overtaken",
        /// An announcement of the values that Paxos has chosen.
        Decided = "decided",
        /// A liveness probe.
        Ping = "ping",
        /// The acknowledgement of a ping.
        Pong = "pong",
        /// A request to ping a third process on the sender's behalf (an indirect probe).
        PingRequest = "ping request",
        /// A leader's snapshot, which replaces compacted log entries.
        Snapshot = "snapshot",
        /// A hinted handoff: a write to keep for an unreachable replica.
        Hint = "hint",
        /// The pre-commit of three-phase commit, sent after all participants have voted yes.
        PreCommit = "pre-commit",
        /// A Raft leader tells its successor to start an election at once (`TimeoutNow`).
        LeadershipTransfer = "leadership transfer",
    }
}

impl MessageKind {
    /// True for the response to a call.
    pub const fn is_response(self) -> bool {
        matches!(self, Self::Success | Self::Failure)
    }

    /// True for an error response or a rejected step.
    pub const fn is_bad(self) -> bool {
        matches!(self, Self::Failure | Self::Refused)
    }
}

words! {
    /// Operation of a request.
    pub enum Verb {
        /// Reads a key.
        Read = "read",
        /// Writes a key.
        Write = "write",
        /// Writes a key if it has the expected value.
        CompareAndSet = "compare-and-set",
        /// Publishes or delivers an event about a key.
        Event = "event",
    }
}

/// The sentinel in a request's `value` field that marks a cache invalidation. It is never written as an ordinary value.
pub const DROP: u32 = u32::MAX;

/// A request type: its index among the scenario's types, from 1; 0 for an untyped request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct RequestKind(pub u8);

impl RequestKind {
    /// The reserved type of a connection handshake.
    pub const CONNECTION: Self = Self(u8::MAX);
    /// The reserved request type of a read that a replica serves for a quorum coordinator.
    pub(crate) const REPLICA_READ: Self = Self(240);
    /// The reserved type of a replicated write that a replica applies.
    pub(crate) const REPLICA_WRITE: Self = Self(241);

    /// The reserved type of an HTTP health check or probe.
    pub const HEALTH_CHECK: Self = Self(u8::MAX - 1);
}

/// The unique value that the client request with this id writes first to any store: the id plus 1, or 0 for [`NO_REQUEST`].
pub const fn written_by(request: u32) -> u32 {
    request.wrapping_add(1)
}

/// A protocol event that is recorded for verdicts (correctness checks).
///
/// Every change to a log is observed, so replaying the observations rebuilds the log at any instant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Observed {
    /// A replica's role or term changed.
    Became {
        /// The replica's new role.
        role: ReplicaRole,
        /// The replica's new term.
        term: u32,
    },
    /// A replica appended an entry to its log.
    Appended {
        /// The entry's index, from 1.
        index: u32,
        /// The term of the leader that created the entry.
        term: u32,
        /// The key that the entry writes.
        key: u32,
        /// The value that the entry writes; 0 if none.
        value: u32,
    },
    /// A replica dropped the entries after an index.
    Truncated {
        /// The last index that is kept.
        after: u32,
    },
    /// A replica applied its log up to an index.
    Applied {
        /// The last applied index.
        index: u32,
    },
    /// A replica crashed, which resets its applied index and truncates its log after index `after`.
    ///
    /// If the disk still holds entries beyond that index whose overwrite was not yet durable, [`Self::Appended`] events for them follow.
    Crashed {
        /// The last index that is kept.
        after: u32,
    },
    /// A replica durably stored a timestamped version of a key. The version becomes the key's value unless the replica has a newer one.
    Stored {
        /// The key that was written.
        key: u32,
        /// The value that was written.
        value: u32,
        /// The version's timestamp; the highest wins.
        timestamp: u64,
        /// Index of the process that coordinated the write, which breaks timestamp ties.
        coordinator: u8,
    },
    /// A saga made progress.
    Saga {
        /// The saga's id. The low 32 bits are the id of the client request that started the saga.
        saga: u64,
        /// The state change.
        change: SagaChange,
    },
    /// A caller's circuit breaker changed state.
    Breaker {
        /// Index of the route (caller-to-callee edge) that the breaker guards.
        route: u16,
        /// The new state. A crash always resets it to closed.
        to: BreakerState,
        /// The cause of the transition.
        cause: Cause,
        /// The time of the transition on the caller's clock.
        local: Instant,
        /// The sequence number among all circuit breaker events, which orders events at the same instant.
        turn: u32,
    },
    /// A cache lookup.
    Lookup {
        /// True if the cache had an unexpired value.
        hit: bool,
    },
    /// An acknowledged write was lost: no process has it or a later write of its key.
    Lost {
        /// The key that was written.
        key: u32,
        /// The value that was written.
        value: u32,
    },
    /// Outlier detection ejected an instance of a callee.
    Ejected {
        /// Process index of the ejected instance.
        callee: u32,
        /// The duration of the ejection, on the caller's clock.
        lasts: Span,
    },
    /// A duplicate write: another attempt of the same call had already executed it.
    Repeated {
        /// The id of the client request that caused the operation.
        request: u32,
    },
    /// A database transaction read an item, wrote an item or ended. Its reads and writes are recorded together, just before its outcome,
    /// once that is durable.
    Transaction {
        /// The id of the client request that started the transaction.
        request: u32,
        /// The read, write or outcome.
        change: TransactionChange,
    },
    /// A lock was granted, released or expired.
    Lease {
        /// The id of the client request on whose behalf the lock is held.
        request: u32,
        /// Whether the lock was granted, released or expired.
        change: LeaseChange,
    },
    /// A stale lock holder ran a database transaction or a `locked` step after another request had acquired the lock.
    Outdated {
        /// The id of the client request that caused the operation.
        request: u32,
        /// The id of the client request that has since acquired the lock.
        newer: u32,
        /// True if the database rejected the request because of its fencing token.
        refused: bool,
    },
    /// A shard router computed a new assignment of keys to shards. One such event is recorded for each shard.
    Placed {
        /// Index of the shard in the router's list.
        shard: u16,
        /// Number of keys that the shard will own once rebalancing is complete.
        keys: u32,
    },
    /// A router started copying a key to its new shard.
    Copied {
        /// The key being migrated.
        key: u32,
        /// Index of the new shard.
        to: u16,
    },
    /// A key migrated to another shard.
    Moved {
        /// The key being migrated.
        key: u32,
        /// Index of the old shard.
        from: u16,
        /// Index of the new shard.
        to: u16,
    },
    /// A router finished rebalancing.
    Settled,
    /// A two-phase or three-phase commit made progress.
    Commitment {
        /// The transaction's id. The low 32 bits are the id of the client request that started the transaction.
        transaction: u64,
        /// The state change.
        change: CommitmentChange,
    },
    /// A multi-leader replica accepted a caller's write. The write causally follows the replica's current values.
    Written {
        /// The key that was written.
        key: u32,
        /// The value that was written.
        value: u32,
        /// The replica's sequence number for the write, from 1. If a crash loses the write, a later write reuses the sequence number.
        number: u32,
    },
    /// A multi-leader replica applied a local or replicated write.
    Merged {
        /// The key that was written.
        key: u32,
        /// The value that was written.
        value: u32,
        /// The sequence number that the write got at the replica that first accepted it.
        number: u32,
        /// The replica that first accepted the write.
        replica: u8,
        /// True if the write became a value of the key; false if the existing value won.
        counts: bool,
    },
    /// A multi-leader replica discarded a value in favour of another write, which the next [`Self::Merged`] reports.
    Replaced {
        /// The key that was written.
        key: u32,
        /// The discarded value.
        value: u32,
        /// The sequence number that the discarded write got at the replica that first accepted it.
        number: u32,
        /// The replica that first accepted the write.
        replica: u8,
    },
    /// The delivery state of an event changed.
    Event {
        /// The id of the published event.
        event: EventId,
        /// The change in the event's delivery state.
        change: netsplit_machines::events::EventChange,
    },
    /// A ledger (an event consumer that holds stock or funds) durably made, rejected or released a reservation for a customer order.
    Order {
        /// The id of the client request that placed the order.
        order: u32,
        /// Whether the reservation was made, rejected or released.
        change: netsplit_machines::events::Change,
    },
    /// An event store or one of its projections made progress.
    Source(netsplit_machines::events::SourceChange),
    /// A connection to a process was opened, closed or refused.
    Connections {
        /// Number of open connections.
        open: u32,
        /// Whether the connection was opened, closed or refused.
        change: ConnectionChange,
    },
    /// A process reached another stage of its startup.
    Startup(StartupChange),
    /// A process took part in a Paxos instance (a decree), or learned its value.
    Decree {
        /// The log index of the Paxos instance, from 1.
        decree: u32,
        /// The Paxos ballot in which the process acted; unset if the event reports a learned value.
        ballot: BallotId,
        /// The state change.
        change: DecreeChange,
    },
    /// A failure detector changed its view of the process `of`. If `of` is the recording process itself, the event instead marks that
    /// process's actual crash or restart.
    Thinks {
        /// Index of the monitored process.
        of: u32,
        /// The state that the detector assigns to the process.
        opinion: netsplit_machines::detection::MemberStatus,
    },
    /// A caller sent a request to a dead instance, because its endpoint list was stale.
    Misdirected {
        /// Process index of the dead instance.
        callee: u32,
    },
    /// A replica's view of its group's membership changed.
    Configured(GroupMembers),
    /// A replica installed its leader's snapshot, so their logs match up to an index.
    Installed {
        /// The last index that the snapshot covers.
        index: u32,
        /// The term of the last entry that the snapshot covers.
        term: u32,
    },
    /// Hinted handoff: a process durably stored a write on behalf of an unreachable replica. If it already holds a newer hint for the
    /// key, the newer hint wins.
    Hinted {
        /// The key that was written.
        key: u32,
        /// The value that was written.
        value: u32,
        /// The version's timestamp, as in [`Self::Stored`].
        timestamp: u64,
        /// Index of the process that coordinated the write, which breaks timestamp ties.
        coordinator: u8,
        /// Index of the replica that the hint is for.
        home: u8,
    },
    /// A hint was delivered to its replica and deleted.
    HandedOver {
        /// The key of the hinted write.
        key: u32,
        /// Index of the replica that the hint is for.
        home: u8,
    },
    /// A consumer group rebalances the partitions of a topic.
    Group {
        /// The id of the topic whose partitions are rebalanced.
        topic: RequestKind,
        /// Index of the route (caller-to-callee edge) from the broker to the subscriber.
        route: u16,
        /// The progress of the rebalance.
        change: netsplit_machines::events::GroupChange,
    },
    /// The leader's set of in-sync replicas (ISR) changed.
    InSync {
        /// Number of in-sync replicas, including the leader.
        replicas: u32,
    },
    /// The write that a replica has just merged was an update of a counter or a set.
    Updated {
        /// The key of the counter or set.
        key: u32,
        /// The operation applied to the counter or set.
        update: netsplit_machines::replication::multi_leader::Update,
        /// The key's new state at this replica: the value of a counter or, for a set, a bit set of its items.
        content: u32,
    },
    /// A shard router's two-key transaction has read one of its keys.
    Found {
        /// The id of the client request that started the transaction.
        request: u32,
        /// The key that was read.
        key: u32,
        /// The value read; 0 if none.
        value: u32,
    },
    /// A router has committed a transaction that writes two keys.
    Paired {
        /// The id of the client request that started the transaction.
        request: u32,
        /// The two keys written, starting with the request's own key.
        keys: [u32; 2],
        /// True if the keys are on different shards.
        apart: bool,
    },
    /// A process successfully executed a forged request: one without valid credentials.
    Forged {
        /// The id of the client request.
        request: u32,
    },
    /// A caller's view of another process, given by its index, has changed.
    Endpoint(u32, EndpointChange),
    /// A health check or a probe changed the state of a process.
    Health {
        /// Index of the checked process.
        of: u32,
        /// The change in the process's health state.
        change: HealthChange,
    },
    /// A process crashed by running out of memory or handling a poison message, and will be restarted.
    Killed(CrashCause),
    /// A deployment controller scaled a node, advanced a rollout, or created or removed a replica.
    Deployment(DeploymentChange),
}

impl Observed {
    /// True if the observation can be derived from the rest of the recording, so digests omit it.
    pub(crate) const fn is_derived(&self) -> bool {
        matches!(self, Self::Repeated { .. })
    }

    /// A short description of a notable event; `None` for routine events.
    pub fn says(&self) -> Option<String> {
        match self {
            Self::Became { role, term } => match role {
                ReplicaRole::Leader => Some(format!("becomes leader in term {term}")),
                ReplicaRole::Candidate => Some(format!("starts an election for term {term}")),
                ReplicaRole::Follower | ReplicaRole::PreCandidate => None,
            },
            Self::Truncated { after } => Some(format!("truncates its log after entry {after}")),
            Self::Breaker { to, cause, .. } => {
                (*cause != Cause::Crash).then(|| format!("circuit breaker is {}", to.word()))
            }
            Self::Repeated { .. } => Some("applies a duplicate write".to_owned()),
            Self::Lost { key, value } => Some(format!("loses the write of {value} to key {key}")),
            Self::Startup(change) => change.description(),
            Self::Killed(cause) => Some(cause.word().to_owned()),
            Self::Deployment(change) => change.description(),
            Self::Configured(members) => {
                Some(format!("switches to configuration {}", members.says()))
            }
            Self::Installed { index, .. } => {
                Some(format!("installs a snapshot up to entry {index}"))
            }
            Self::Lookup { .. }
            | Self::Connections { .. }
            | Self::Ejected { .. }
            | Self::Endpoint(..)
            | Self::Health { .. }
            | Self::Forged { .. }
            | Self::Appended { .. }
            | Self::Applied { .. }
            | Self::Crashed { .. }
            | Self::Stored { .. }
            | Self::Transaction { .. }
            | Self::Lease { .. }
            | Self::Outdated { .. }
            | Self::Placed { .. }
            | Self::Copied { .. }
            | Self::Moved { .. }
            | Self::Settled
            | Self::Found { .. }
            | Self::Paired { .. }
            | Self::Commitment { .. }
            | Self::Saga { .. }
            | Self::Written { .. }
            | Self::Merged { .. }
            | Self::Replaced { .. }
            | Self::Updated { .. }
            | Self::Event { .. }
            | Self::Group { .. }
            | Self::InSync { .. }
            | Self::Order { .. }
            | Self::Source(_)
            | Self::Decree { .. }
            | Self::Thinks { .. }
            | Self::Misdirected { .. }
            | Self::Hinted { .. }
            | Self::HandedOver { .. } => None,
        }
    }
}
