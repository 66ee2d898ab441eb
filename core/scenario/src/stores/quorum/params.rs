//! Parameters of the mode `quorum`.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

use crate::stores::Durability;

declare! {
    /// Leaderless replication: a write must be acknowledged by W replicas, and a read needs
    /// responses from R replicas. Any replica or dedicated coordinator can coordinate a request.
    pub struct Quorum {
        /// Replication factor (N): the number of replicas that store each key.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Number of dedicated coordinator nodes, which forward requests to the replicas but store no data. With 0 dedicated
        /// coordinators, the replicas coordinate requests themselves. Availability zones (`zones`) are assigned in list order, first
        /// to the replicas and then to the coordinators.
        coordinators: u32 = 0, in 0.0..=9.0, @fixed;
        /// Write quorum (W): the number of replicas that must store a write on disk before it is acknowledged. The write quorum must
        /// not exceed the replication factor N.
        write: u32 = 2, in 1.0..=9.0;
        /// Read quorum (R): the number of replicas that must respond to a read. The read quorum must not exceed the replication factor
        /// N. If the write quorum plus the read quorum exceeds the replication factor (W + R > N), every read sees all earlier
        /// acknowledged writes.
        read: u32 = 2, in 1.0..=9.0;
        /// Local quorums (`LOCAL_QUORUM`): only replicas in the coordinator's region count towards the write and read quorums. With
        /// local quorums, requests never wait for another region, but reads can miss recent writes from other regions.
        local: bool = false, @fixed;
        /// Read repair: after a read, the coordinator sends the newest version to the replicas that returned an older version.
        read_repair: bool = true;
        /// Blocking read repair (write-back): a read returns a value only after a write quorum of replicas has stored that value.
        /// Blocking read repair can add a round trip to a read.
        write_back: bool = false;
        /// Before each write, reads the current version from a read quorum and gives the write a higher version, so that clock skew cannot reorder writes. Reading
        /// before writing adds a round trip to each write.
        read_before_write: bool = false;
        /// Session guarantees (read-your-writes and monotonic reads): a read waits for a replica that has the latest version seen by
        /// the user. Session guarantees hold even if the read and write quorums do not overlap (W + R ≤ N).
        sessions: bool = false;
        /// Causal dependency tracking: each write records the earlier writes that the writing user had seen, including their transitive dependencies. Once a
        /// user has seen a write, that user's later reads wait until the write's causal dependencies are visible. Dependency tracking
        /// guarantees read-your-writes, monotonic reads, monotonic writes and writes-follow-reads.
        dependencies: bool = false, @fixed;
        /// How long a coordinator waits for a quorum before it fails the request.
        timeout: Span = Span::from_millis(1_000), in 0.000_1..=60.0;
        /// Sloppy quorums: the number of spare nodes that serve reads and writes in place of unreachable replicas. With 0 spare nodes,
        /// the store uses strict quorums. Availability zones (`zones`) are assigned in list order, first to the replicas and then to
        /// the spare nodes.
        spares: u32 = 0, in 0.0..=9.0, @fixed;
        /// Replica timeout: how long the coordinator of a sloppy quorum waits for a replica before it uses a spare node instead.
        patience: Span = Span::from_millis(100), in 0.000_01..=60.0;
        /// Hinted handoff interval: how often a spare node or coordinator tries to forward hinted writes to the replica that was unreachable when they were made. If
        /// `hinted_handoff` is `null`, hinted writes never reach the intended replica.
        handoff: Option<Span> = Some(Span::from_millis(1_000)), in 0.001..=3600.0, @fixed;
        /// Anti-entropy: the interval at which a replica compares its data with another replica and fetches missing writes. Off if
        /// omitted.
        anti_entropy: Option<Span> = None, in 0.001..=3600.0, @fixed;
        /// When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs
        /// in the background, so a power failure of all replicas loses acknowledged writes.
        durability: Durability = Durability::Fsync, @fixed;
        /// The number of nodes on the token ring. Each key is stored on `replicas` consecutive nodes, so more nodes add capacity, and
        /// an outage affects only some keys. If omitted, there is one node per replica.
        nodes: Option<u32> = None, in 1.0..=18.0, @fixed;
        /// Whether a read goes to all replicas of its key. Otherwise it goes to only as many as the read quorum needs, the nearest
        /// first, as in Cassandra: reads cost less capacity, but wait for a slow or dead replica.
        read_all_replicas: bool = true, @fixed;
        /// Speculative retry: the delay after which an incomplete read goes to one more replica. If omitted, a read that went to a
        /// dead replica times out.
        speculate_after: Option<Span> = None, in 0.0..=60.0, @fixed;
        /// Failure detection time: how long a replica may leave requests unanswered before a coordinator marks it down and reads from
        /// other replicas. Its next response clears the mark.
        down_after: Span = Span::from_millis(18_000), in 0.001..=3600.0, @fixed;
        /// A coordinator refuses a request at once if it has marked too many of the key's replicas down, like Cassandra's
        /// `UnavailableException`. Otherwise the request fails after `timeout`.
        fail_fast: bool = false, @fixed;
        /// Hinted handoff under a strict quorum, as in Cassandra: the coordinator stores a hint for each replica that has not
        /// acknowledged a write within `timeout`, and delivers it later. These hints count towards no quorum.
        coordinator_hints: bool = false, @fixed;
    }
}
