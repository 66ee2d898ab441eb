//! Parameters of the mode `quorum`.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// Leaderless replication: a write must be acknowledged by W replicas, and a read needs
    /// responses from R replicas. Any replica or dedicated coordinator can coordinate a request.
    pub struct Quorum {
        /// Replication factor (N): the number of replicas that store each key.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Number of dedicated coordinators, which store no data. If set to 0, the replicas
        /// coordinate requests. The entries of `zones` are assigned to the replicas first, then to
        /// the coordinators.
        coordinators: u32 = 0, in 0.0..=9.0, @fixed;
        /// Write quorum (W): the number of replicas that must store a write on disk before it is acknowledged. W must not exceed
        /// the replication factor N.
        write: u32 = 2, in 1.0..=9.0;
        /// Read quorum (R): the number of replicas that must respond to a read. R must not exceed the replication factor N. If W + R
        /// > N, every read sees all earlier acknowledged writes.
        read: u32 = 2, in 1.0..=9.0;
        /// Local quorums (`LOCAL_QUORUM`): only replicas in the coordinator's region count towards
        /// W and R. Requests never wait for another region, but reads can miss recent writes from
        /// other regions.
        local: bool = false, @fixed;
        /// Read repair: after a read, sends the newest version to replicas that returned an older version.
        read_repair: bool = true;
        /// Blocking write-back: a read returns a value only after W replicas have stored that
        /// value. The write-back can take an extra round trip.
        write_back: bool = false;
        /// A write first reads the current version from R replicas, so that clock skew cannot
        /// reorder writes. The read takes an extra round trip.
        read_before_write: bool = false;
        /// Session guarantees (read-your-writes and monotonic reads): a read waits for a replica
        /// that has the latest version seen by the user. The guarantees hold even if W + R does not
        /// exceed N.
        sessions: bool = false;
        /// Causal dependencies: each write records the versions that its user has read or written, including transitive
        /// dependencies. After a user reads that write, the user's later reads wait for those versions. Tracking
        /// dependencies provides all four session guarantees.
        dependencies: bool = false, @fixed;
        /// How long a coordinator waits for a quorum before it fails the request.
        timeout: Span = Span::from_millis(1_000), in 0.000_1..=60.0;
        /// Sloppy quorums: the number of spare nodes that serve reads and writes in place of
        /// unreachable replicas. If set to 0, quorums are strict. The entries of `zones` are
        /// assigned to the replicas first, then to the spares.
        spares: u32 = 0, in 0.0..=9.0, @fixed;
        /// Replica timeout: how long a coordinator waits for a replica before it uses a spare instead.
        patience: Span = Span::from_millis(100), in 0.000_01..=60.0;
        /// Hinted handoff: the interval at which a spare node tries to deliver its hints (writes
        /// held for an unreachable replica) to that replica. If unset, hints are never delivered.
        handoff: Option<Span> = Some(Span::from_millis(1_000)), in 0.001..=3600.0, @fixed;
        /// Anti-entropy: the interval at which a replica compares its data with another replica and fetches missing writes. If unset,
        /// anti-entropy is off.
        anti_entropy: Option<Span> = None, in 0.001..=3600.0, @fixed;
    }
}
