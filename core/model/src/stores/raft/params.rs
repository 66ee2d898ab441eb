//! Parameters of the mode `raft`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// Raft consensus: a leader orders the writes and acknowledges each one once a majority has it on disk.
    pub struct Raft {
        /// Number of replicas.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Minimum time without a message from the leader before a follower starts an election.
        election_timeout: Span = Span::from_millis(150), in 0.001..=60.0, @fixed;
        /// Maximum random time added to each election timeout, so that candidates rarely compete.
        election_spread: Span = Span::from_millis(150), in 0.0..=60.0, @fixed;
        /// Interval between the leader's heartbeats.
        heartbeat: Span = Span::from_millis(50), in 0.000_1..=60.0, @fixed;
        /// Pre-vote: a replica increases its term only if a majority would vote for it, so a
        /// partitioned replica cannot depose the leader.
        pre_vote: bool = false, @fixed;
        /// Check quorum: the leader steps down if it does not hear from a majority of the replicas.
        check_quorum: bool = false, @fixed;
        /// Read mode: which replicas serve reads, and with which guarantee.
        reads: Reads = Reads::ReadIndex, @fixed;
        /// With `lease` reads, the clock drift that the lease tolerates: the ratio of the fastest clock's rate to the slowest clock's
        /// rate. The lease lasts `election_timeout` divided by this bound.
        drift_bound: f64 = 1.1, in 1.0..=100.0, @fixed;
        /// Maximum number of log entries per message.
        batch: u32 = 64, in 1.0..=10_000.0, @fixed;
        /// Pipelining limit: the maximum number of unacknowledged entries per follower. Further entries wait and are sent as a batch.
        in_flight: u32 = 256, in 1.0..=10_000.0, @fixed;
        /// Voting members, by replica number. The default is all replicas. Changing the list during a run starts a membership change.
        members: Vec<Number> = Vec::new();
        /// Reconfiguration method for membership changes.
        transition: Change = Change::Joint, @fixed;
        /// New members join as non-voting learners until they have almost caught up with the
        /// leader's log.
        learners: bool = true, @fixed;
        /// Log compaction: the number of entries between snapshots. If the store has more keys than this, the snapshot interval
        /// equals the number of keys. If omitted, no snapshots are taken.
        snapshot_after: Option<u32> = None, in 10.0..=1_000_000.0, @fixed;
    }
}

choices! {
    /// A replica number.
    pub enum Number {
        /// Replica 1.
        One = "1",
        /// Replica 2.
        Two = "2",
        /// Replica 3.
        Three = "3",
        /// Replica 4.
        Four = "4",
        /// Replica 5.
        Five = "5",
        /// Replica 6.
        Six = "6",
        /// Replica 7.
        Seven = "7",
        /// Replica 8.
        Eight = "8",
        /// Replica 9.
        Nine = "9",
    }
}

choices! {
    /// The reconfiguration method for membership changes.
    pub enum Change {
        /// Joint consensus: during the change, decisions need a majority of both the old and the new members.
        Joint = "joint",
        /// Single-server changes: one replica joins or leaves at a time.
        OneByOne = "one-by-one",
        /// Switches directly from the old members to the new members. This method is unsafe because
        /// the old and new majorities may not overlap.
        Direct = "direct",
    }
}

choices! {
    /// Which replicas serve reads, and with which guarantee.
    pub enum Reads {
        /// The leader reads its local state. A deposed leader can return stale values.
        LeaderLocal = "leader-local",
        /// The leader first confirms its leadership with a majority. Reads are linearizable and take an extra round trip.
        ReadIndex = "read-index",
        /// Any replica reads its local state, which may be stale.
        Any = "any",
        /// Causal consistency: a read is served by any replica that has applied every write that the client has made or seen.
        Causal = "causal",
        /// The leader reads its local state while it holds a lease, which heartbeats renew, and uses `read-index` otherwise. Reads
        /// are linearizable only while clock drift stays within `drift_bound`.
        Lease = "lease",
    }
}
