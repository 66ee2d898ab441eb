//! The state values that processes report for the UI's inspector panel.

use netsplit_base::unit::Unit;

use super::{BallotId, GroupMembers};

words! {
    /// The name of a state value that a driver reports for the inspector.
    pub enum ReportName {
        /// Keys that a store has in memory.
        Keys = "keys",
        /// The number of writes that are not yet durable.
        Unsynced = "unsynced writes",
        /// The role of a replica in its term: the number of its [`ReplicaRole`].
        Role = "role",
        /// The latest term that a replica has seen.
        Term = "term",
        /// The 1-based number of the candidate that a replica voted for in its current term; 0 if it has not voted.
        Vote = "voted for",
        /// Entries in a replica's log.
        LogLength = "log",
        /// The last entry that a replica knows to be committed.
        CommitIndex = "commit index",
        /// Operations for which a coordinator awaits replica responses.
        UnderWay = "operations in flight",
        /// Sagas in progress at an orchestrator.
        Sagas = "sagas in progress",
        /// The total balance of a participant's accounts, in dollars, as an `i64` cast to `u64`.
        Balance = "total balance",
        /// Open transactions at a database or coordinator.
        Transactions = "open transactions",
        /// Requests that wait for a lock.
        Waiting = "waiting for locks",
        /// Locks that are currently held.
        Locks = "locks held",
        /// In-doubt transaction branches: prepared at a participant, with no known decision.
        InDoubt = "in doubt",
        /// Keys that a router has yet to migrate.
        Misplaced = "keys to migrate",
        /// Unfinished events at a broker, counted once per subscriber.
        Backlog = "event backlog",
        /// Units that a ledger has reserved for orders.
        Taken = "reserved",
        /// Events that an event store would have to replay after a restart.
        ToReplay = "events since the snapshot",
        /// Events that a projection has applied.
        Seen = "events applied",
        /// Open incoming connections of a process.
        Connections = "connections",
        /// The highest ballot that a process has joined for the next undecided log entry.
        Ballot = "ballot",
        /// Log entries whose chosen value a Paxos process knows.
        Decrees = "decided entries",
        /// Requests that wait for a Paxos decision.
        Proposals = "pending proposals",
        /// Cluster members that a process considers alive, itself included.
        Members = "members considered alive",
        /// The member that a process considers the leader, from 1.
        Leader = "known leader",
        /// Processes that a registry lists.
        Listed = "registered instances",
        /// A replica's view of a changing group membership, as packed [`GroupMembers`].
        Group = "members",
        /// The last log index that a replica's snapshot covers.
        Snapshot = "snapshot up to entry",
        /// Hinted writes that a process holds for unreachable replicas.
        Hints = "hinted writes",
        /// The number of events that are buffered until an earlier event arrives.
        Buffered = "buffered out-of-order events",
        /// The version that a replica runs, from 1.
        Version = "version",
    }
}

impl ReportName {
    /// Formats a value for display.
    pub fn print(self, value: u64) -> String {
        match self {
            Self::Role => ReplicaRole::ALL[value.min(3) as usize].word().to_owned(),
            Self::Vote | Self::Ballot if value == 0 => "none".to_owned(),
            Self::Vote | Self::Leader => format!("replica {value}"),
            Self::LogLength if value == 1 => "1 entry".to_owned(),
            Self::LogLength => format!("{value} entries"),
            Self::Ballot => {
                let ballot = BallotId(value as u32);
                format!("{} (proposer {})", ballot.round(), ballot.proposer() + 1)
            }
            Self::Balance => Unit::Dollars.print(value.cast_signed() as f64),
            Self::Group => GroupMembers::unpacked(value).says(),
            Self::Term
            | Self::Version
            | Self::Snapshot
            | Self::CommitIndex
            | Self::Keys
            | Self::Unsynced
            | Self::UnderWay
            | Self::Transactions
            | Self::Waiting
            | Self::Locks
            | Self::Misplaced
            | Self::InDoubt
            | Self::Sagas
            | Self::Backlog
            | Self::ToReplay
            | Self::Seen
            | Self::Connections
            | Self::Decrees
            | Self::Proposals
            | Self::Taken
            | Self::Members
            | Self::Listed
            | Self::Buffered
            | Self::Hints => value.to_string(),
        }
    }
}

words! {
    /// The role of a replica in the election of a leader.
    pub enum ReplicaRole {
        /// Replicates the leader's log.
        Follower = "follower",
        /// Runs a pre-vote to learn whether it could win an election.
        PreCandidate = "pre-candidate",
        /// Requests votes in an election.
        Candidate = "candidate",
        /// Accepts writes and replicates them.
        Leader = "leader",
    }
}
