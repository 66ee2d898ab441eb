//! Parameters of an event store, and of projections of its events.

use netsplit_base::params::{Ratio, choices};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// An event store: an append-only log from which the state of each entity is derived. Each key is an entity with a balance.
    /// A write appends an event that adds a random amount between 1 and 100 to the balance. A compare-and-set appends its event
    /// only if the entity has the expected version.
    pub struct EventStore {
        /// Number of events between snapshots of the event store. A snapshot holds the current state of every entity in the event
        /// store. If `snapshot_interval` is omitted, the event store writes no snapshots.
        snapshots: Option<u32> = None, in 1.0..=1e6;
        /// Time that the event store takes to write or load one entity's state in a snapshot. The event store appends no events while it writes a
        /// snapshot.
        save: Span = Span(20_000), in 0.0..=1.0;
        /// Time to replay one event after a restart. A restarted event store serves no requests until it has replayed its log.
        replay: Span = Span(100_000), in 0.0..=1.0;
        /// Injected bug: the percentage of events that the event store wrongly applies twice to an entity's balance. The injected bug
        /// corrupts only the balances, not the stored events.
        bug: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Which snapshots the event store may load after a restart.
        trusts: TrustedSnapshots = TrustedSnapshots::SameCode;
        /// Time that the event store takes to process one read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time that the event store takes to process one write, excluding the disk flush (fsync).
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group
        /// commit).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 32;
        connections;
        zone;
        price: 200.0;
    }
}

choices! {
    /// Which snapshots the event store may load after a restart.
    pub enum TrustedSnapshots {
        /// The event store loads only snapshots that the current version of its code produced. Without a snapshot from the current
        /// code version, the event store replays its whole log. Changing the `bug` parameter simulates deploying a new code version.
        SameCode = "same-code",
        /// The event store loads its latest snapshot, even if an older version of the code wrote it.
        Any = "any",
    }
}

node! {
    /// A projection (CQRS read model). It polls an event store and serves reads from its own state. It is read-only and
    /// eventually consistent.
    pub struct Projection {
        /// The event store whose events the projection applies.
        follows: String, @fixed;
        /// Number of projection instances. Each projection instance reads the event log independently.
        replicas: u32 = 1, in 1.0..=1000.0, @fixed;
        /// How often a projection that has caught up polls the event store for new events.
        poll: Span = Span::from_millis(100), in 0.000_1..=3600.0;
        /// Maximum number of events that the projection fetches in one poll.
        batch: u32 = 100, in 1.0..=100_000.0;
        /// How long the projection waits for the event store to respond before it polls again.
        timeout: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Time that the projection takes to apply one event. Each projection instance applies events one at a time, without occupying
        /// a request thread.
        apply: Distribution = Distribution::Constant(Span(100_000));
        /// Where the projection stores its state.
        keeps: ProjectionStorage = ProjectionStorage::Disk;
        /// The time, measured from the start of the run, at which the projection saves a checkpoint of its state and log offset. The projection saves the checkpoint at its first poll of the event store after the `checkpoint` time. A projection that loses its
        /// state in a crash or a `flush` fault replays only the events after its checkpoint. Without a checkpoint, rebuilding the
        /// projection replays the whole event log.
        checkpoint: Option<Span> = None, in 0.0..=86400.0, @fixed;
        /// Time that the projection takes to process one read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 32;
        connections;
        zones;
        price: 200.0;
    }
}

choices! {
    /// Where the projection stores its state.
    pub enum ProjectionStorage {
        /// The projection stores its state and log offset on disk, and resumes from that offset after a restart.
        Disk = "disk",
        /// The projection keeps its state only in memory, and rebuilds it from the event log after a restart. The projection rejects
        /// reads until its rebuild is complete.
        Memory = "memory",
    }
}
