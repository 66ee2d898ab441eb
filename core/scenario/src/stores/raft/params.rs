//! Parameters of the mode `raft`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

use crate::stores::Durability;

declare! {
    /// Raft consensus: a leader orders the writes and acknowledges each one once a majority has it on disk.
    pub struct Raft {
        /// Number of replicas.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Minimum time without a message from the leader before a follower starts an election.
        election_timeout: Span = Span::from_millis(150), in 0.001..=60.0, @fixed;
        /// Election timeout jitter: the maximum random delay added to each election timeout to make split votes rare.
        election_spread: Span = Span::from_millis(150), in 0.0..=60.0, @fixed;
        /// Interval between the leader's heartbeats.
        heartbeat: Span = Span::from_millis(50), in 0.000_1..=60.0, @fixed;
        /// Pre-vote: a Raft replica starts an election only after checking that a majority would vote for it. Pre-vote keeps a replica
        /// that returns from a network partition from deposing a healthy leader.
        pre_vote: bool = false, @fixed;
        /// Check quorum: the leader steps down if it does not hear from a majority of the replicas.
        check_quorum: bool = false, @fixed;
        /// Read mode: which Raft replicas serve reads, and how consistent those reads are.
        reads: Reads = Reads::ReadIndex, @fixed;
        /// The clock drift that leader leases tolerate, as the ratio of the fastest clock's speed to the slowest clock's speed. With
        /// `lease` reads, a leader's lease lasts `election_timeout` divided by `drift_bound`.
        drift_bound: f64 = 1.1, in 1.0..=100.0, @fixed;
        /// Maximum number of log entries per message.
        batch: u32 = 64, in 1.0..=10_000.0, @fixed;
        /// Pipelining limit: the maximum number of unacknowledged log entries per follower. When a follower reaches the pipelining limit, the leader holds back further log entries and later sends them as one batch.
        in_flight: u32 = 256, in 1.0..=10_000.0, @fixed;
        /// The replicas that are voting members of the Raft cluster, listed by number. By default, every replica is a voting member.
        /// Changing `members` during a run starts a Raft membership change.
        members: Vec<ReplicaNumber> = Vec::new();
        /// How Raft changes its membership: by joint consensus, by single-server changes, or by an unsafe direct switch to the new members.
        transition: Change = Change::Joint, @fixed;
        /// New members join as non-voting learners until they have almost caught up with the
        /// leader's log.
        learners: bool = true, @fixed;
        /// Log compaction: the number of log entries between snapshots. If the store has more keys than `snapshot_after`, the number of keys is used as the snapshot interval, because larger snapshots cost more. If `snapshot_after` is omitted, Raft takes no snapshots.
        snapshot_after: Option<u32> = None, in 10.0..=1_000_000.0, @fixed;
        /// When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs
        /// in the background, so a power failure of all replicas loses acknowledged writes.
        durability: Durability = Durability::Fsync, @fixed;
        /// Followers refuse votes until they notice the loss of the leader themselves, which they check once per election timeout,
        /// as in hashicorp/raft (Consul, Nomad, Vault). A failover then takes about twice as long.
        sticky_followers: bool = false, @fixed;
        /// The leader tells its followers of each commit at once, as in etcd. Otherwise followers learn of a commit with the next
        /// write or heartbeat, and serve stale reads until then.
        announce_commits: bool = false, @fixed;
        /// A replica ignores vote requests while its leader is alive, as etcd does with check-quorum. A follower that has lost only its
        /// link to the leader then cannot depose that leader.
        ignore_candidates: bool = false, @fixed;
        /// The number of the replica that starts the first election at once, and so normally wins it. Leadership does not return
        /// to that replica after a failover. If omitted, the seed decides.
        first_leader: Option<u32> = None, in 1.0..=9.0, @fixed;
        /// Request forwarding: what a follower does with a request that needs the leader. Unless followers redirect, callers balance
        /// their requests over all replicas, and need a retry or a health check to avoid one that is down.
        follower_requests: FollowerRequests = FollowerRequests::Redirect, @fixed;
    }
}

choices! {
    /// A replica number.
    pub enum ReplicaNumber {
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
        /// Joint consensus: during a membership change, elections and commits need both a majority of the old members and a majority of the new members.
        Joint = "joint",
        /// Single-server changes: one replica joins or leaves at a time.
        OneByOne = "one-by-one",
        /// Switches from the old membership to the new membership in a single step. A direct membership change is unsafe, because the old and the new members can form disjoint majorities and elect two leaders (split brain).
        Direct = "direct",
    }
}

choices! {
    /// Which replicas serve reads, and with which guarantee.
    pub enum Reads {
        /// The leader serves reads from its local state without contacting other replicas. A deposed leader that has not yet learned of the new leader can serve stale reads.
        LeaderLocal = "leader-local",
        /// Read index: before it serves a read, the leader confirms with a majority that it is still the leader. Read-index reads are
        /// linearizable but take an extra round trip.
        ReadIndex = "read-index",
        /// Any replica serves reads from its local state, which may be stale.
        Any = "any",
        /// Causal consistency: a read is served by any replica that has applied every write that the client has made or seen.
        Causal = "causal",
        /// Lease reads: the leader serves reads from its local state while it holds a lease, which heartbeats renew. A leader without
        /// a valid lease falls back to `read-index` reads. Lease reads are linearizable only while clock drift stays within
        /// `drift_bound`.
        Lease = "lease",
    }
}

choices! {
    /// What a Raft follower does with a request that needs the leader.
    pub enum FollowerRequests {
        /// The follower redirects the caller to the leader.
        Redirect = "redirect",
        /// The follower forwards the request and relays the leader's response, as in Consul.
        Proxy = "proxy",
        /// The follower forwards the request, and responds once its own disk has the log up to that request, as in etcd.
        /// Without a leader, it holds the request for up to 5 s plus two election timeouts.
        Forward = "forward",
    }
}
