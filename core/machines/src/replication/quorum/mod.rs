//! Leaderless quorum replication: a write succeeds when W of N replicas have stored it, and a read when R have responded.
//!
//! ```text
//! client        coordinator            replicas 0, 1, 2                   N = 3, W = 2, R = 2
//!   | write x=5      |  Write x=5 (t, c)   |  |  |
//!   |--------------->|-------------------->|->|->|   each: newer? then Persist; Written
//!   |     written    |<--- Written --------|  |  |
//!   |<---------------|<--- Written -----------|  |   W of them: respond; the third may arrive later
//!   | read x         |  Read x             |  |  |
//!   |--------------->|-------------------->|->|->|
//!   |                |<--- Value (t, c) 5 -|  |  |
//!   |<------- 5 -----|<--- Value none ----------|   R of them: respond with the newest
//!   |                |---- Write x=5 (t, c) --->|   read repair, after the response
//! ```
//!
//! Any process can coordinate any request. With W + R > N, every read sees every write that was acknowledged before it. That
//! alone is not linearizable: while a write is in flight, one read may see it and a later one may not. For
//! linearizability, a read writes its result back to W replicas before it responds, and a write first fetches the newest
//! version, so that its own is newer regardless of clock skew (the ABD algorithm).
//!
//! With more processes than N, quorums may be sloppy: a spare stores a write for an unreachable replica as a hint, and hands it off when
//! the replica responds again (hinted handoff).
//!
//! ```text
//! coordinator      replica 2       spare 3
//!   | Write x=5        X             |      no response within `replica_timeout`: replica 2 is unreachable
//!   |------ Hint for 2: x=5 -------->|      counts as the third of N
//!   |                  |<-- Write ---|      replica 2 is back, and receives the missed writes
//! ```
//!
//! A write then succeeds as long as any W processes are up, but W + R > N guarantees nothing: the write set and the read set need not
//! intersect. Anti-entropy repairs other gaps, such as lost writes: each replica periodically compares its Merkle tree with another's.
//!
//! Use it where writes must continue while any minority of replicas is down, without pausing for an election.
//! It costs a wait for W or R replicas, N messages per phase, and a second round trip each for write-back and
//! read-before-write. A write that reaches no quorum has an unknown outcome: it stays on some replicas, and a
//! later read may return it.
//!
//! In a session, a user sends the last version that they saw of a key. The coordinator responds once a replica has reported that version
//! or a newer one, and gives a write a later timestamp. This provides read-your-writes and monotonic reads even if W + R <= N.
//!
//! With replicas in several regions, quorums may be local: only replicas in the coordinator's region count. No request then waits for
//! another region, but users may briefly miss writes that were acknowledged elsewhere.
//!
//! A spare serves reads from its hints. Each coordinator marks a replica as unreachable on its own, by timeout, and keeps sending to it,
//! so the first response clears the mark.
//!
//! [`QuorumVariants`] adds Cassandra's behaviour to a strict quorum: a [`Ring`] with more nodes than replicas, reads that go to only R
//! replicas, and hints on the coordinator.
//!
//! Sources: `DeCandia` et al. 2007, "Dynamo", sections 4.4 to 4.7 (coordinators, quorums, read repair, hinted handoff,
//! Merkle trees); Attiya,
//! Bar-Noy and Dolev 1995, "Sharing memory robustly in message-passing systems", section 3, and Lynch and
//! Shvartsman 1997 for several writers (write-back, read before write); Bailis et al. 2012, "Probabilistically
//! bounded staleness", section 3 (what W + R <= N gives); Terry et al. 2013, "Consistency-based service level agreements for cloud
//! storage", section 4.4 (the timestamp that a read must reach in a session).

mod coordinator;
mod copies;
mod hints;
mod merkle;
mod messages;
mod overlap;
mod phase;
mod regions;
mod replica;
mod ring;
mod spare_assignments;
#[cfg(test)]
mod tests;
mod variants;
mod wars;

pub use overlap::{miss_probability, within_versions};

use netsplit_base::random::RandomKey;
use netsplit_base::time::{Instant, Span};

use coordinator::Coordinator;
use hints::Hints;
pub use merkle::ChildHashes;
pub use messages::{Input, Output, QuorumMessage, QuorumReply, Record, Timer};
pub use regions::Regions;
use replica::Replica;
pub use ring::Ring;
pub use variants::{QuorumVariants, ReadRouting};
pub use wars::{WarsLatencies, fresh_after};

/// Settings of a store with quorums.
#[expect(clippy::struct_excessive_bools, reason = "independent choices, each asked by its name")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct QuorumSettings {
    /// The replication factor N: the number of replicas of each key. Default: 3.
    pub replicas: u32,
    /// The write quorum W: the number of replicas that must store a write before it is acknowledged. Default: 2.
    pub write: u32,
    /// The read quorum R: the number of replicas that must respond to a read. Default: 2.
    pub read: u32,
    /// Enables read repair: after a read, replicas that returned stale data are sent the newest version. Default: yes.
    pub read_repair: bool,
    /// Makes a read write its result back to a write quorum before it responds, as linearizability requires. Default: no.
    pub write_back: bool,
    /// Makes a write first fetch the newest version from a read quorum, so that its own version is higher despite clock skew. Default: no.
    pub read_before_write: bool,
    /// Asks the calling code to provide session guarantees, by passing each client's last seen timestamp as `seen`. [`Quorum`] itself does not
    /// read this flag. Default: no.
    pub sessions: bool,
    /// Asks the calling code to include the causal dependencies of the writes that a client has read in its session token. The store itself
    /// does not read this flag. Default: no.
    pub dependencies: bool,
    /// Time to wait for a quorum, by the local clock. Default: 1 s.
    pub timeout: Span,
    /// Number of extra processes that store hints for unreachable replicas (a sloppy quorum). Default: none.
    pub spares: u32,
    /// How long a coordinator waits for a process before considering it unreachable and falling back to a spare node (sloppy quorum). Default:
    /// 100 ms.
    pub replica_timeout: Span,
    /// Interval between hinted handoff attempts; `None` disables handoff. Default: 1 s.
    pub handoff: Option<Span>,
    /// Interval between Merkle tree comparisons. Default: `None`, which disables anti-entropy.
    pub anti_entropy: Option<Span>,
    /// The region of each process. Only replicas in the coordinator's region count towards read and write quorums. Default: a single region.
    pub regions: Regions,
    /// The variants of a strict quorum. They must be the same on all processes, and cannot be reconfigured. Default: none.
    pub variants: QuorumVariants,
}

impl QuorumSettings {
    /// The hash ring that assigns keys to replicas.
    pub fn ring(&self) -> Ring {
        Ring::new(self.variants.nodes.unwrap_or(0), self.replicas)
    }
}

impl Default for QuorumSettings {
    fn default() -> Self {
        Self {
            replicas: 3,
            write: 2,
            read: 2,
            read_repair: true,
            write_back: false,
            read_before_write: false,
            sessions: false,
            dependencies: false,
            timeout: Span::from_millis(1_000),
            spares: 0,
            replica_timeout: Span::from_millis(100),
            handoff: Some(Span::from_millis(1_000)),
            anti_entropy: None,
            regions: Regions::default(),
            variants: QuorumVariants::default(),
        }
    }
}

/// Identifier of an operation, unique at its coordinator across restarts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Round {
    /// Number of earlier starts of the coordinator.
    pub incarnation: u32,
    /// The operation's sequence number since the coordinator last started.
    pub number: u32,
}

impl Round {
    /// A placeholder for writes whose acknowledgement is ignored.
    const UNTRACKED: Self = Self { incarnation: u32::MAX, number: u32::MAX };
}

/// The version of a write. Versions are ordered by timestamp, then coordinator, then operation ID, so all replicas agree on which is newest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Version {
    /// The write time in nanoseconds on the coordinator's clock, raised if necessary to exceed the newest timestamp known for the key.
    pub timestamp: u64,
    /// Index of the process that coordinated the write.
    pub coordinator: u32,
    /// The write's operation ID at its coordinator; the final tie-breaker.
    pub round: Round,
}

/// A value and its version.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Versioned {
    /// The version of the write. The highest version of a key wins.
    pub version: Version,
    /// The value that was written.
    pub value: u32,
}

/// A process of a leaderless, Dynamo-style quorum store. Every process can coordinate client requests.
///
/// Indices `0..replicas` store the data, the next `spares` indices are fallback nodes for hinted handoff, and any others only coordinate.
///
/// The [module documentation](self) describes the protocol.
///
/// # Example
///
/// A write succeeds while one of three replicas is down. `examples/quorum.rs` adds sockets, timers and read repair.
///
/// ```
/// use netsplit_machines::replication::quorum::{Input, Output, Quorum, QuorumReply, QuorumSettings};
/// use netsplit_machines::time::Instant;
///
/// let mut replicas = [0, 1].map(|me| Quorum::recover(QuorumSettings::default(), me, 0, &[]));
/// let mut network = vec![(0, Input::Write { request: (), key: 1, value: 5, seen: 0 })];
/// let mut reply = None;
/// while let Some((me, input)) = network.pop() {
///     let mut out = Vec::new();
///     replicas[me as usize].step(Instant::ZERO, input, &mut out);
///     for output in out {
///         match output {
///             Output::Send { to, message } if to != 2 => network.push((to, Input::Received { from: me, message })),
///             Output::Reply { answer, .. } => reply = Some(answer),
///             _ => {} // A real driver also persists records and runs timers.
///         }
///     }
/// }
/// assert!(matches!(reply, Some(QuorumReply::Written(_))));
/// ```
#[doc(alias = "leaderless")]
#[doc(alias = "Dynamo")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Quorum<T> {
    settings: QuorumSettings,
    process_id: u32,
    coordinator: Coordinator<T>,
    replica: Replica,
    hints: Hints,
}

impl<T: Clone> Quorum<T> {
    /// Starts process `me` from its persisted records. `incarnation` is the number of earlier starts, which the driver counts.
    ///
    /// # Panics
    /// If a variant is enabled in a store with spares.
    pub fn recover(settings: QuorumSettings, me: u32, incarnation: u32, log: &[Record]) -> Self {
        assert!(
            settings.spares == 0 || settings.variants == QuorumVariants::default(),
            "quorum variants need a strict quorum"
        );
        let mut hints = Hints::recover(incarnation, log);
        if settings.variants.coordinator_hints {
            hints.use_separate_rounds();
        }
        Self {
            settings,
            process_id: me,
            coordinator: Coordinator::new(settings, me, incarnation),
            replica: Replica::recover(&settings, log),
            hints,
        }
    }

    /// Starts the anti-entropy and hinted handoff timers, if enabled.
    pub fn start(&self, out: &mut Vec<Output<T>>) {
        for timer in [Timer::Compare, Timer::HandOver] {
            if let Some(max) = self.task_interval(timer) {
                // A random first delay keeps the processes from running the task at the same time.
                let min = Span::ZERO;
                out.push(Output::SetTimer { timer, min, max });
            }
        }
    }

    /// The number of processes that store data.
    fn node_count(&self) -> u32 {
        self.settings.ring().nodes()
    }

    /// The interval of a background task, if this process runs it.
    fn task_interval(&self, timer: Timer) -> Option<Span> {
        let is_replica = self.process_id < self.node_count();
        let has_hints =
            self.settings.variants.coordinator_hints || !is_replica && self.settings.spares > 0;
        match timer {
            Timer::Compare => self.settings.anti_entropy.filter(|_| is_replica),
            Timer::HandOver => self.settings.handoff.filter(|_| has_hints),
            Timer::GiveUp(_) | Timer::Silence { .. } => None,
        }
    }

    /// Handles one input at local time `now`, and appends the resulting outputs to `out`.
    pub fn step(&mut self, now: Instant, input: Input<T>, out: &mut Vec<Output<T>>) {
        let first_new_output = out.len();
        match input {
            Input::Read { request, key, seen } => {
                self.coordinator.read(now, request, (key, seen), out);
            }
            Input::Write { request, key, value, seen } => {
                self.coordinator.write(now, request, (key, seen), value, out);
            }
            Input::Received { from, message } => {
                self.coordinator.mark_reachable(now, from);
                self.receive(now, from, message, out);
            }
            Input::Timer(timer) => self.handle_timer(now, timer, out),
            Input::Synced { records } => {
                self.replica.note_synced(records);
                self.hints.note_synced(records);
            }
        }
        if self.settings.variants.coordinator_hints {
            self.replica.count_hint_records(&out[first_new_output..]);
        }
    }

    fn handle_timer(&mut self, now: Instant, timer: Timer, out: &mut Vec<Output<T>>) {
        match timer {
            Timer::GiveUp(round) => {
                if let Some(write) = self.coordinator.handle_timeout(round, out) {
                    self.hints.store_missed_write(&write, out);
                }
            }
            Timer::Silence { round, writes } => {
                self.coordinator.handle_slow_replicas(now, (round, writes), out);
            }
            Timer::HandOver => self.hints.start_handoff(self.node_count(), out),
            Timer::Compare => self.replica.start_anti_entropy(self.process_id, out),
        }
        if let Some(interval) = self.task_interval(timer) {
            out.push(Output::timer(timer, interval));
        }
    }

    fn receive(
        &mut self,
        now: Instant,
        from: u32,
        message: QuorumMessage,
        out: &mut Vec<Output<T>>,
    ) {
        match message {
            QuorumMessage::Read { round, key } if self.process_id < self.node_count() => {
                self.replica.read(from, round, key, out);
            }
            QuorumMessage::Read { round, key } => {
                let replicas = self.settings.replicas;
                self.hints.read(from, (round, key), replicas, out);
            }
            QuorumMessage::Write { round, key, copy } => {
                self.replica.write(from, round, key, copy, out);
            }
            QuorumMessage::Hint { round, home, key, copy } => {
                self.hints.write(from, round, (home, key), copy, out);
            }
            QuorumMessage::Compare { node, sums } => {
                self.replica.compare_subtrees(from, node, sums, out);
            }
            QuorumMessage::Value { round, copy } => {
                self.coordinator.handle_read_response(now, from, round, copy, out);
            }
            // Either the coordinator or the hint store recognises the round, never both: a spare does not coordinate, and a coordinator's handoffs use
            // separate rounds.
            QuorumMessage::Written { round } => {
                self.coordinator.handle_write_ack(from, round, out);
                self.hints.handle_handoff_ack(round, out);
            }
        }
    }

    /// Replaces the settings for operations that this process coordinates. Operations in flight keep their quorum sizes.
    pub fn configure(&mut self, settings: QuorumSettings) {
        self.coordinator.configure(QuorumSettings { variants: self.settings.variants, ..settings });
    }

    /// True while this process coordinates the operation.
    pub fn is_coordinating(&self, round: Round) -> bool {
        self.coordinator.operations.contains_key(&round)
    }

    /// Makes the next routed read choose among equally near replicas by `key`.
    pub fn seed_read_routing(&mut self, key: RandomKey) {
        self.coordinator.routing_key = Some(key);
    }

    /// The locally stored value and version of a key.
    pub fn copy(&self, key: u32) -> Option<Versioned> {
        self.replica.version_of(key)
    }

    /// All locally stored values and versions, in key order.
    pub fn copies(&self) -> impl Iterator<Item = (u32, Versioned)> + '_ {
        self.replica.versions()
    }

    /// Number of keys stored on this replica.
    pub fn keys(&self) -> u64 {
        self.replica.key_count()
    }

    /// Number of hints stored for unreachable replicas.
    pub fn hints(&self) -> u64 {
        self.hints.count()
    }

    /// Number of operations in flight.
    #[doc(alias = "in_flight")]
    pub fn under_way(&self) -> u64 {
        self.coordinator.in_flight_count()
    }
}
