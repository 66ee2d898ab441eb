//! Parameters of the mode `quorum`.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// Leaderless replication: a write needs W replicas and a read needs R. Any replica or dedicated coordinator can coordinate a
    /// request.
    pub struct Quorum {
        /// Replication factor (N): the number of replicas that store each key.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Dedicated coordinators, which store no data. With 0, the replicas coordinate requests. They take the entries of `zones`
        /// after the replicas.
        coordinators: u32 = 0, in 0.0..=9.0, @fixed;
        /// Write quorum (W): replicas that must store a write on disk before it is acknowledged. At most N.
        write: u32 = 2, in 1.0..=9.0;
        /// Read quorum (R): replicas that must respond to a read. At most N. If W + R > N, every read sees all earlier acknowledged
        /// writes.
        read: u32 = 2, in 1.0..=9.0;
        /// Local quorums (`LOCAL_QUORUM`): only replicas in the coordinator's region count towards W and R. Requests never wait for
        /// another region, but reads can miss its recent writes.
        local: bool = false, @fixed;
        /// Read repair: after a read, sends the newest version to replicas that returned an older version.
        read_repair: bool = true;
        /// Blocking write-back: a read responds only once W replicas store the value that it returns, which can take an extra round
        /// trip.
        write_back: bool = false;
        /// A write first reads the current version from R replicas, so that clock skew cannot reorder writes. This takes an extra round
        /// trip.
        read_before_write: bool = false;
        /// Session guarantees (read-your-writes and monotonic reads), even if W + R does not exceed N: a read waits for a replica that
        /// has the latest version that its user has seen.
        sessions: bool = false;
        /// Causal dependencies: each write carries the versions that its user has read or written, transitively, and its readers wait
        /// for those versions. This gives all four session guarantees.
        dependencies: bool = false, @fixed;
        /// How long a coordinator waits for a quorum before it fails the request.
        timeout: Span = Span::from_millis(1_000), in 0.000_1..=60.0;
        /// Sloppy quorums: the number of spare nodes that serve reads and writes in place of unreachable replicas. With 0, quorums are
        /// strict. Spares take the entries of `zones` after the replicas.
        spares: u32 = 0, in 0.0..=9.0, @fixed;
        /// Replica timeout: how long a coordinator waits for a replica before it uses a spare instead.
        patience: Span = Span::from_millis(100), in 0.000_01..=60.0;
        /// Hinted handoff: the interval at which a spare tries to deliver its hints to their replica. If unset, hints are never
        /// delivered.
        handoff: Option<Span> = Some(Span::from_millis(1_000)), in 0.001..=3600.0, @fixed;
        /// Anti-entropy: the interval at which a replica compares its data with another replica and fetches missing writes. If unset,
        /// anti-entropy is off.
        anti_entropy: Option<Span> = None, in 0.001..=3600.0, @fixed;
    }
}
