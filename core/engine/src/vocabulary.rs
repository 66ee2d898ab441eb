//! Enums shared by all layers: message kinds, request verbs, outcomes, and the observations and reports of state machines.
//!
//! A new machine adds its variants here and nowhere else. Variant order is part of every digest, so new variants go at the end.

mod decrees;
mod deployments;
mod events;
mod groups;
mod transactions;
mod verbs;

pub use decrees::{BallotId, DecreeChange, DecreeValue};
pub use deployments::DeploymentChange;
pub use events::EventId;
pub use groups::GroupMembers;
pub use transactions::{CommitmentChange, LeaseChange, SagaChange, TransactionChange};
pub use verbs::VerbTraits;

use netsplit_base::time::{Instant, Span};

/// In place of a request: the message is about none.
pub const NO_REQUEST: u32 = u32::MAX;

/// Declares an enum of words, with the list of all and the word of each.
macro_rules! words {
    (
        $(#[doc = $about:literal])+
        $(#[derive($derived:ident)])?
        pub enum $name:ident {
            $( $(#[doc = $help:literal])+ $(#[$default:meta])? $variant:ident = $word:literal, )+
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug $(, $derived)?)]
        pub enum $name {
            $( $(#[doc = $help])+ $(#[$default])? $variant, )+
        }

        impl $name {
            /// Number of words.
            pub const COUNT: usize = [$(Self::$variant),+].len();

            /// All of them, in the order of their numbers.
            pub const ALL: [Self; Self::COUNT] = [$(Self::$variant),+];

            /// The word for it.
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
mod status;

pub use breakers::{BreakerState, Cause, Feedback};
pub use connections::{ConnectionChange, CrashCause, EndpointChange, StartupChange};
pub use health::HealthChange;
pub use outcomes::Outcome;
pub use reports::{ReplicaRole, ReportName};
pub use status::Status;

words! {
    /// Kind of a message.
    pub enum MessageKind {
        /// A request for a read.
        Read = "read",
        /// A request for a write.
        Write = "write",
        /// A request for a write of what still has the expected value.
        CompareAndSet = "compare-and-set",
        /// A response with what was asked for.
        Success = "success",
        /// A response that says no, or a connection that was refused.
        Failure = "failure",
        /// A replica asks whether it would be elected.
        PreVote = "pre-vote",
        /// A candidate asks for votes.
        Vote = "vote request",
        /// A replica gives its vote, or would.
        Granted = "vote",
        /// A replica refuses its vote, or would.
        Denied = "no vote",
        /// A heartbeat: of a leader, or of anybody who is up.
        Heartbeat = "heartbeat",
        /// A leader's entries.
        Entries = "entries",
        /// A replica has what its leader sent.
        Acknowledge = "acknowledgement",
        /// A replica cannot take what was sent: its log differs before it, or the sender's term is over.
        Mismatch = "mismatch",
        /// A replica's value of a key.
        Value = "value",
        /// An orchestrator orders a step of a saga.
        Act = "act",
        /// An orchestrator orders a step to be compensated.
        Compensate = "compensate",
        /// A participant has done a step.
        Acted = "acted",
        /// A participant will never do a step.
        Refused = "refused",
        /// A participant has compensated a step.
        Compensated = "compensated",
        /// A cache is told to drop a key.
        Drop = "drop",
        /// A callee is told that nobody waits any more.
        Cancel = "cancel",
        /// A coordinator asks whether a part of a transaction can be promised, a proposer whether its ballot can.
        Prepare = "prepare",
        /// A participant promises its part, an acceptor to take part in no lower ballot.
        Promise = "promise",
        /// A coordinator says that a transaction is to be carried out, a leader that entries are.
        Commit = "commit",
        /// A coordinator says that a transaction is to be forgotten.
        Abort = "abort",
        /// Somebody asks what was decided.
        Inquiry = "inquiry",
        /// A replica says which writes it has, to get the rest.
        Digest = "digest",
        /// Somebody tells what has happened.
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
        /// An acceptor has promised a higher ballot.
        Overtaken = "overtaken",
        /// Somebody says which values were chosen.
        Decided = "decided",
        /// Somebody asks whether somebody else is up.
        Ping = "ping",
        /// Somebody is up, and answers.
        Pong = "pong",
        /// Somebody asks others to ask.
        PingRequest = "ping request",
        /// A leader's state, in place of entries that it no longer has.
        Snapshot = "snapshot",
        /// A write for a process that is away, to be kept for it.
        Hint = "hint",
        /// Everybody has promised a part of a transaction: it is about to be carried out.
        PreCommit = "pre-commit",
    }
}

impl MessageKind {
    /// True if it is the response to a request of a call.
    pub const fn is_response(self) -> bool {
        matches!(self, Self::Success | Self::Failure)
    }

    /// True if it says no.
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
        /// Tells what has happened to a key.
        Event = "event",
    }
}

/// The `value` field of a cache invalidation. No request writes it.
pub const DROP: u32 = u32::MAX;

/// Type of a client's request: its place among the scenario's types, from 1; 0 if it has none.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct RequestKind(pub u8);

impl RequestKind {
    /// In place of a type: a connection is opened.
    pub const CONNECTION: Self = Self(u8::MAX);
    /// In place of a type: a replica reads for a coordinator.
    pub const REPLICA_READ: Self = Self(240);
    /// In place of a type: a replica applies a replicated write.
    pub const REPLICA_WRITE: Self = Self(241);

    /// In place of a type: an HTTP health check or probe.
    pub const HEALTH_CHECK: Self = Self(u8::MAX - 1);
}

/// The value that a request writes, wherever it writes: one of its own. It is 0 for [`NO_REQUEST`].
pub const fn written_by(request: u32) -> u32 {
    request.wrapping_add(1)
}

/// An observation of a machine, for verdicts.
///
/// Observations of a log tell all that ever happens to it: folded from the start, they give the log of that moment.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Observed {
    /// A replica has another role in the election of a leader, or another term.
    Became {
        /// The role.
        role: ReplicaRole,
        /// The term.
        term: u32,
    },
    /// A replica put an entry at the end of its log.
    Appended {
        /// Its index, from 1.
        index: u32,
        /// The term of the leader that made it.
        term: u32,
        /// The key that it writes.
        key: u32,
        /// The value that it writes; 0 if it writes none.
        value: u32,
    },
    /// A replica dropped the entries after an index.
    Truncated {
        /// The last index that stays.
        after: u32,
    },
    /// A replica carried out what it had not, up to an index.
    Applied {
        /// The last index that is carried out.
        index: u32,
    },
    /// A replica crashed. It has carried out nothing, and its log beyond an index is gone; older entries that
    /// its disk still had in their place follow as appended.
    Crashed {
        /// The last index that stays.
        after: u32,
    },
    /// A replica has a copy for good: no crash can take it away. It counts unless the replica has a newer one.
    Stored {
        /// The key.
        key: u32,
        /// The value.
        value: u32,
        /// The timestamp of the version: the greater is the newer.
        timestamp: u64,
        /// The coordinator of the version, which decides among equal timestamps.
        coordinator: u8,
    },
    /// A saga got further.
    Saga {
        /// The saga; its low half is the request of a client that it is for.
        saga: u64,
        /// How.
        change: SagaChange,
    },
    /// The breaker of a caller changed its state.
    Breaker {
        /// Index of the route that it guards.
        route: u16,
        /// The state from now on; after a crash it is closed whatever it was.
        to: BreakerState,
        /// Why.
        cause: Cause,
        /// Time, by the caller's clock.
        local: Instant,
        /// Its turn among all that happens to breakers.
        turn: u32,
    },
    /// A cache was asked for a key.
    Lookup {
        /// True if it had a value that was not too old.
        hit: bool,
    },
    /// A write that was confirmed is gone: nobody has it any more, nor a later one of the key.
    Lost {
        /// The key.
        key: u32,
        /// The value.
        value: u32,
    },
    /// A caller leaves out a process of a callee that keeps failing.
    Ejected {
        /// Index of the process.
        callee: u32,
        /// Duration, by the caller's clock.
        lasts: Span,
    },
    /// A write was carried out that another attempt of the same call had carried out before.
    Repeated {
        /// The client's request that it is for.
        request: u32,
    },
    /// A transaction of a database has ended. What it read and wrote comes just before, and is durable.
    Transaction {
        /// The client's request that it is for.
        request: u32,
        /// A step of the transaction.
        change: TransactionChange,
    },
    /// A lock got an owner, or lost it.
    Lease {
        /// The client's request that the owner works for.
        request: u32,
        /// The change.
        change: LeaseChange,
    },
    /// A request acts under a lock that another request has acquired since: a transaction at a database, or a `locked` step at a service.
    Outdated {
        /// The client's request that it is for.
        request: u32,
        /// The request of the newer owner.
        newer: u32,
        /// True if the database rejected it by its fencing token.
        refused: bool,
    },
    /// A router wants so many of its keys at a shard from now on.
    Placed {
        /// The place of the shard among its own.
        shard: u16,
        /// The keys.
        keys: u32,
    },
    /// A router begins to write a key at its new shard.
    Copied {
        /// The key.
        key: u32,
        /// The place of that shard.
        to: u16,
    },
    /// A key is at another shard from now on.
    Moved {
        /// The key.
        key: u32,
        /// The place of the shard that had it.
        from: u16,
        /// The place of the shard that has it.
        to: u16,
    },
    /// All keys of a router are where it wants them.
    Settled,
    /// A transaction that all parts promise first got further.
    Commitment {
        /// The transaction; its low half is the request of a client that it is for.
        transaction: u64,
        /// How.
        change: CommitmentChange,
    },
    /// A replica of several that all take writes took one of a caller. It has seen what the replica shows now.
    Written {
        /// The key.
        key: u32,
        /// The value.
        value: u32,
        /// Its number among those that the replica took, from 1; one that a crash took away gives its number to the next.
        number: u32,
    },
    /// Such a replica has carried out a write, of its own or of another one.
    Merged {
        /// The key.
        key: u32,
        /// The value.
        value: u32,
        /// The number of the write.
        number: u32,
        /// The replica that took it.
        replica: u8,
        /// True if it is a value of the key from now on; false if what is there counts instead.
        counts: bool,
    },
    /// A write is no value of its key any more at such a replica: another one counts, which is merged next.
    Replaced {
        /// The key.
        key: u32,
        /// The value.
        value: u32,
        /// The number of the write.
        number: u32,
        /// The replica that took it.
        replica: u8,
    },
    /// Something has become of an event.
    Event {
        /// The event.
        event: EventId,
        /// The change.
        change: netsplit_machines::events::EventChange,
    },
    /// A ledger has taken something for an order, refused it, or given it back, for good.
    Order {
        /// The client's request that is the order.
        order: u32,
        /// The change.
        change: netsplit_machines::events::Change,
    },
    /// An event store, or who reads its events, got further.
    Source(netsplit_machines::events::SourceChange),
    /// Connections to a process have changed, or one was refused.
    Connections {
        /// Number that are open now.
        open: u32,
        /// The change.
        change: ConnectionChange,
    },
    /// A process that is asked whether it is ready has got further.
    Startup(StartupChange),
    /// A process takes part in a decree, or learns the value of it.
    Decree {
        /// The decree, from 1.
        decree: u32,
        /// The ballot; none where a value was learned.
        ballot: BallotId,
        /// How.
        change: DecreeChange,
    },
    /// A process thinks so of another one from now on; what it says of itself is true: it has crashed, or is back.
    Thinks {
        /// Index of the other process.
        of: u32,
        /// The opinion.
        opinion: netsplit_machines::detection::Opinion,
    },
    /// A process sends a request to one that is down, because it has that one from a list.
    Misdirected {
        /// Index of the other process.
        callee: u32,
    },
    /// A replica knows other members of its group than before.
    Configured(GroupMembers),
    /// A replica took a state of its leader in place of entries: its log is that of the leader up to an index.
    Installed {
        /// The last index that the state stands for.
        index: u32,
        /// The term of that entry.
        term: u32,
    },
    /// A process keeps a write for a replica that is away, for good. It counts unless a newer one of the key is there.
    Hinted {
        /// The key.
        key: u32,
        /// The value.
        value: u32,
        /// The timestamp of the version, as of [`Self::Stored`].
        timestamp: u64,
        /// The coordinator of the version.
        coordinator: u8,
        /// The replica, by its number.
        home: u8,
    },
    /// That replica has what was kept for it, which is dropped.
    HandedOver {
        /// The key.
        key: u32,
        /// The replica, by its number.
        home: u8,
    },
    /// The processes of a subscriber share out the partitions of a topic anew.
    Group {
        /// The topic.
        topic: RequestKind,
        /// The route from the broker to the subscriber.
        route: u16,
        /// The change.
        change: netsplit_machines::events::GroupChange,
    },
    /// So many replicas of a log are in sync from now on, as its leader knows.
    InSync {
        /// Their number, the leader included.
        replicas: u32,
    },
    /// The write that a replica has just merged was an update of a counter or a set.
    Updated {
        /// The key.
        key: u32,
        /// The update.
        update: netsplit_machines::replication::multi_leader::Update,
        /// Content of the key there from now on: a count, or a bit for each item.
        content: u32,
    },
    /// A transaction of a router has read one of its two keys.
    Found {
        /// The client's request that it is for.
        request: u32,
        /// The key.
        key: u32,
        /// Its value; 0 if none.
        value: u32,
    },
    /// A router has committed a transaction that writes two keys.
    Paired {
        /// The client's request that it is for.
        request: u32,
        /// The key of the request, and the second one.
        keys: [u32; 2],
        /// True if they are at different shards.
        apart: bool,
    },
    /// A process executed a forged request successfully.
    Forged {
        /// The client's request.
        request: u32,
    },
    /// A caller's view of another process, given by its index, has changed.
    Endpoint(u32, EndpointChange),
    /// A health check or a probe changed the state of a process.
    Health {
        /// Index of the checked process.
        of: u32,
        /// The change.
        change: HealthChange,
    },
    /// A process crashed because of its requests, and will be restarted.
    Killed(CrashCause),
    /// A deployment scales, rolls out a version, or creates or removes the process.
    Deployment(DeploymentChange),
}

impl Observed {
    /// True if it follows from the rest of a recording: digests do without it.
    pub const fn is_derived(&self) -> bool {
        matches!(self, Self::Repeated { .. })
    }

    /// The event in a few words, if it marks a moment; `None` for what happens all the time.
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
            Self::Startup(change) => change.says(),
            Self::Killed(cause) => Some(cause.word().to_owned()),
            Self::Deployment(change) => change.says(),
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
