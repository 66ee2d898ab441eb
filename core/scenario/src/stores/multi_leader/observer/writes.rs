//! The causal history and the fate of each write, rebuilt from the replicas' observations.
//!
//! ```text
//! replica 0   written 5   merged 5 ........................ merged 6, replaces 5
//! replica 1        written 6   merged 6 .... merged 5: 6 wins                    5 is lost: no later write observed it
//! ```
//!
//! The replicas' version vectors are not consulted: a write depends on the writes that its replica had merged.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::multi_leader::{
    Dot, MultiLeaderSettings, Update, VersionVector,
};

/// A write that a replica accepted from a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct AcceptedWrite {
    pub(super) dot: Dot,
    pub(super) key: u32,
    pub(super) value: u32,
    /// When the replica accepted the write.
    pub(super) at: Instant,
    sequence_number: u32,
    /// The version vector of the writes that the replica had merged when it accepted this write.
    pub(super) dependencies: VersionVector,
    /// The number of replicas at which the write is a current value.
    current_replica_count: u32,
    /// The time since which no replica has had the write as a current value.
    superseded_at: Instant,
    /// True if a later write to the key observed this write.
    was_seen: bool,
    /// True if the write was ever a sibling of another value.
    pub(super) had_sibling: bool,
    /// True if the write was lost in a crash before it was durable.
    lost_in_crash: bool,
    /// The time at which a fault erased the write's last copy.
    pub(super) erased_at: Option<Instant>,
}

impl AcceptedWrite {
    /// The time at which the write was lost, if it was erased, or if every replica discarded it and no later write observed it.
    pub(super) fn lost_at(&self) -> Option<Instant> {
        let is_lost = self.current_replica_count == 0
            && !self.was_seen
            && self.superseded_at != Instant::NEVER;
        self.erased_at.or(is_lost.then_some(self.superseded_at))
    }
}

/// Time at which a replica merged a write.
#[derive(Clone, Copy, Debug)]
struct MergeTime {
    sequence_number: u32,
    at: Instant,
}

const NOT_MERGED: MergeTime = MergeTime { sequence_number: u32::MAX, at: Instant::NEVER };

/// A causal order violation: a replica exposes a write without one of its dependencies.
#[derive(Clone, Copy, Debug)]
pub(super) struct CausalViolation {
    pub(super) at: Instant,
    /// The replica that exposes the write.
    pub(super) replica: u32,
    /// The indices of the visible write and of its missing dependency.
    pub(super) visible_write: u32,
    pub(super) missing_dependency: u32,
}

/// An update of a counter or a set, applied at a replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct AppliedUpdate {
    pub(super) at: Instant,
    pub(super) replica: u32,
    /// Identifies the replica's disk. A replica with an erased disk applies its updates again.
    pub(super) disk: u32,
    /// The index of the write that made the update.
    pub(super) write: u32,
    pub(super) update: Update,
    /// The key's value at the replica after the update.
    pub(super) value_after: u32,
}

/// All writes of a store.
pub(super) struct WriteHistory {
    /// The first process of the store.
    pub(super) first_process: u32,
    replica_count: u32,
    pub(super) accepted_writes: Vec<AcceptedWrite>,
    /// The merge times, by write and replica.
    merge_times: Vec<MergeTime>,
    /// The writes in order, by key and originating replica.
    by_key: SortedMap<(u32, u32), Vec<u32>>,
    /// Each change in the number of keys whose values differ between replicas, as (time, new count).
    pub(super) divergent_key_counts: Vec<(Instant, u32)>,
    pub(super) causal_violations: Vec<CausalViolation>,
    /// The applied counter and set updates; empty if the keys are registers.
    pub(super) applied_updates: Vec<AppliedUpdate>,
    /// A key whose values differed although all replicas had the same writes, and the time.
    pub(super) diverged_key: Option<(u32, Instant)>,
}

/// The writes of all stores with several leaders.
pub(super) struct AllWrites(pub(super) Vec<WriteHistory>);

impl Derived for AllWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let stores = facts.plan.nodes_with::<MultiLeaderSettings>();
        Self(stores.map(|(store, _)| WriteHistory::of(facts, store)).collect())
    }
}

impl WriteHistory {
    pub(super) fn of(facts: &EvaluationContext<'_>, store: &NodeShape) -> Self {
        let mut builder = WritesBuilder::new(store);
        for (sequence_number, observation) in facts.observations_of(store).enumerate() {
            builder.observe(sequence_number as u32, observation);
        }
        let mut writes = builder.writes;
        for (index, write) in
            writes.accepted_writes.iter().enumerate().filter(|(_, write)| !write.lost_in_crash)
        {
            let key_and_origin = (write.key, write.dot.replica);
            writes.by_key.entry(key_and_origin).or_default().push(index as u32);
        }
        writes
    }

    fn merged_at(&self, write: u32, replica: u32) -> MergeTime {
        self.merge_times[(write * self.replica_count + replica) as usize]
    }

    /// When the last replica received a write; `NEVER` if some replica never did.
    pub(super) fn fully_replicated_at(&self, write: u32) -> Instant {
        let merge_times = (0..self.replica_count).map(|replica| self.merged_at(write, replica).at);
        merge_times.max().unwrap_or(Instant::NEVER)
    }

    /// The processes that have a write.
    pub(super) fn holders(&self, write: u32) -> impl Iterator<Item = u32> {
        let has_merged = move |replica: &u32| self.merged_at(write, *replica).at != Instant::NEVER;
        (0..self.replica_count).filter(has_merged).map(|replica| self.first_process + replica)
    }

    /// A replica that does not have a write.
    pub(super) fn replica_missing(&self, write: u32) -> Option<u32> {
        (0..self.replica_count).find(|replica| self.merged_at(write, *replica).at == Instant::NEVER)
    }

    /// All writes except those lost in a crash before they were durable, or erased.
    pub(super) fn durable_writes(&self) -> impl Iterator<Item = (u32, &AcceptedWrite)> {
        let writes = (0..).zip(&self.accepted_writes);
        writes.filter(|(_, write)| !write.lost_in_crash && write.erased_at.is_none())
    }

    /// A concurrent write of the same key at another replica, if any.
    ///
    /// Another replica's write is concurrent if that replica accepted it before receiving this write, and this write's replica had not yet merged it.
    pub(super) fn concurrent_write(&self, write: u32) -> Option<u32> {
        let accepted = &self.accepted_writes[write as usize];
        let other_replicas = (0..self.replica_count).filter(|other| *other != accepted.dot.replica);
        let mut conflicts = other_replicas.filter_map(|other| {
            let other_writes = self.by_key.get(&(accepted.key, other))?;
            let was_known = |candidate: &u32| {
                self.merged_at(*candidate, accepted.dot.replica).sequence_number
                    < accepted.sequence_number
            };
            let known_count = other_writes.partition_point(was_known);
            let first_unknown = *other_writes.get(known_count)?;
            let merged_turn = self.merged_at(write, other).sequence_number;
            (self.accepted_writes[first_unknown as usize].sequence_number < merged_turn)
                .then_some(first_unknown)
        });
        conflicts.next()
    }

    /// True if a write of that value is lost.
    pub(super) fn is_value_lost(&self, value: u32) -> bool {
        let mut matching_writes = self.accepted_writes.iter().filter(|write| write.value == value);
        matching_writes.any(|write| write.lost_at().is_some())
    }
}

/// The state of a key at one replica.
#[derive(Default)]
struct KeyState {
    /// The writes that are visible, or will be once durable, and that no later write has observed.
    unobserved_writes: Vec<u32>,
    /// Number of current values.
    current_value_count: u32,
    /// The current value's write, if there are no siblings.
    sole_write: Option<u32>,
}

/// The replication progress of a key across all replicas.
#[derive(Default)]
struct KeyProgress {
    /// The number of (write, replica) pairs that are still to be merged.
    pending_merges: u32,
    /// Number of writes that are current at only some replicas.
    partially_current_writes: u32,
}

/// The state accumulated from a store's observations so far.
struct WritesBuilder {
    writes: WriteHistory,
    /// Indices of writes by replica and number.
    write_indices: Vec<Vec<u32>>,
    /// Writes that each replica has merged.
    version_vectors: Vec<VersionVector>,
    key_states: SortedMap<(u32, u32), KeyState>,
    key_progress: SortedMap<u32, KeyProgress>,
    /// Number of keys whose values differ between replicas.
    divergent_key_count: u32,
    /// The write that was merged last.
    last_merged_write: Option<u32>,
    /// The `(replica, write)` pairs in which the write is a current value.
    current_writes: SortedSet<(u32, u32)>,
    /// The id of each replica's disk.
    disks: Vec<u32>,
}

impl WritesBuilder {
    fn new(store: &NodeShape) -> Self {
        let members = store.members();
        Self {
            writes: WriteHistory {
                first_process: store.first,
                replica_count: members,
                accepted_writes: Vec::new(),
                merge_times: Vec::new(),
                by_key: SortedMap::new(),
                divergent_key_counts: Vec::new(),
                causal_violations: Vec::new(),
                applied_updates: Vec::new(),
                diverged_key: None,
            },
            write_indices: vec![Vec::new(); members as usize],
            version_vectors: vec![VersionVector::default(); members as usize],
            key_states: SortedMap::new(),
            key_progress: SortedMap::new(),
            divergent_key_count: 0,
            last_merged_write: None,
            current_writes: SortedSet::new(),
            disks: (0..members).collect(),
        }
    }

    fn observe(&mut self, turn: u32, observation: &Observation) {
        let at = observation.at;
        let local_replica = observation.process - self.writes.first_process;
        let write_index_of = |fold: &Self, replica: u8, number: u32| {
            let write_indices = &fold.write_indices[replica as usize];
            write_indices.get(number as usize - 1).copied()
        };
        match observation.what {
            Observed::Written { key, value, number } => {
                let replica = local_replica;
                let dot = Dot { replica, number };
                self.record_write((turn, at), dot, key, value);
            }
            Observed::Merged { number, replica, counts, .. } => {
                self.last_merged_write = write_index_of(self, replica, number);
                if let Some(write) = self.last_merged_write {
                    self.record_merge(
                        MergeTime { sequence_number: turn, at },
                        local_replica,
                        write,
                        counts,
                    );
                }
            }
            Observed::Replaced { number, replica, .. } => {
                if let Some(write) = write_index_of(self, replica, number) {
                    self.record_replacement(at, local_replica, write);
                }
            }
            Observed::Updated { update, content, .. } => {
                let applied = self.last_merged_write.map(|write| AppliedUpdate {
                    at,
                    replica: local_replica,
                    disk: self.disks[local_replica as usize],
                    write,
                    update,
                    value_after: content,
                });
                self.writes.applied_updates.extend(applied);
            }
            Observed::Crashed { .. } => self.erase_disk(at, local_replica),
            _ => {}
        }
    }

    /// Forgets all that a replica has merged.
    fn erase_disk(&mut self, at: Instant, replica: u32) {
        let members = self.writes.replica_count;
        for write in 0..self.writes.accepted_writes.len() as u32 {
            let merge_time = &mut self.writes.merge_times[(write * members + replica) as usize];
            if std::mem::replace(merge_time, NOT_MERGED).at == Instant::NEVER {
                continue;
            }
            if self.current_writes.remove(&(replica, write)) {
                self.adjust_current_replicas(at, write, -1);
            }
            let was_last_copy = self.writes.holders(write).next().is_none();
            let accepted = &mut self.writes.accepted_writes[write as usize];
            accepted.erased_at = was_last_copy.then_some(at);
            self.key_progress.entry(accepted.key).or_default().pending_merges += 1;
        }
        self.key_states.retain(|(holder, _), _| *holder != replica);
        self.version_vectors[replica as usize] = VersionVector::default();
        self.disks[replica as usize] += members;
    }

    fn record_write(&mut self, (turn, at): (u32, Instant), dot: Dot, key: u32, value: u32) {
        let members = self.writes.replica_count;
        let write_indices = &mut self.write_indices[dot.replica as usize];
        let crashed_writes =
            write_indices.split_off((dot.number as usize - 1).min(write_indices.len()));
        let write = self.writes.accepted_writes.len() as u32;
        write_indices.push(write);
        for index in crashed_writes {
            let lost_write = &mut self.writes.accepted_writes[index as usize];
            lost_write.lost_in_crash = true;
            let progress = self.key_progress.entry(lost_write.key).or_default();
            progress.pending_merges = progress.pending_merges.saturating_sub(members);
        }
        self.writes.accepted_writes.push(AcceptedWrite {
            dot,
            key,
            value,
            at,
            sequence_number: turn,
            dependencies: self.version_vectors[dot.replica as usize],
            current_replica_count: 0,
            superseded_at: Instant::NEVER,
            was_seen: false,
            had_sibling: false,
            lost_in_crash: false,
            erased_at: None,
        });
        let new_length = self.writes.merge_times.len() + members as usize;
        self.writes.merge_times.resize(new_length, NOT_MERGED);
        self.key_progress.entry(key).or_default().pending_merges += members;
        let state = self.key_states.entry((dot.replica, key)).or_default();
        for seen_write in std::mem::replace(&mut state.unobserved_writes, vec![write]) {
            self.writes.accepted_writes[seen_write as usize].was_seen = true;
        }
    }

    fn record_merge(&mut self, now: MergeTime, local_replica: u32, write: u32, is_current: bool) {
        let index = write * self.writes.replica_count + local_replica;
        self.writes.merge_times[index as usize] = now;
        self.writes.accepted_writes[write as usize].erased_at = None;
        let AcceptedWrite { key, dot, dependencies, .. } =
            self.writes.accepted_writes[write as usize];
        self.check_causal_order(now.at, local_replica, write, &dependencies);
        self.version_vectors[local_replica as usize].add(dot);
        let state = self.key_states.entry((local_replica, key)).or_default();
        if is_current {
            if dot.replica != local_replica {
                state.unobserved_writes.push(write);
            }
            let previous_value = state.sole_write.take();
            state.current_value_count += 1;
            if state.current_value_count == 1 {
                state.sole_write = Some(write);
            } else {
                for sibling in previous_value.into_iter().chain([write]) {
                    self.writes.accepted_writes[sibling as usize].had_sibling = true;
                }
            }
            self.current_writes.insert((local_replica, write));
            self.adjust_current_replicas(now.at, write, 1);
        } else {
            state.unobserved_writes.retain(|other| *other != write);
            let accepted = &mut self.writes.accepted_writes[write as usize];
            if accepted.current_replica_count == 0 {
                accepted.superseded_at = now.at;
            }
        }
        let progress = self.key_progress.entry(key).or_default();
        progress.pending_merges = progress.pending_merges.saturating_sub(1);
        if progress.pending_merges == 0 && progress.partially_current_writes > 0 {
            self.writes.diverged_key.get_or_insert((key, now.at));
        }
    }

    fn record_replacement(&mut self, at: Instant, local_replica: u32, write: u32) {
        if !self.current_writes.remove(&(local_replica, write)) {
            return;
        }
        let key = self.writes.accepted_writes[write as usize].key;
        let state = self.key_states.entry((local_replica, key)).or_default();
        state.unobserved_writes.retain(|other| *other != write);
        state.current_value_count -= 1;
        state.sole_write = state.sole_write.filter(|only_write| *only_write != write);
        self.adjust_current_replicas(at, write, -1);
    }

    /// Adjusts the number of replicas at which a write is current.
    fn adjust_current_replicas(&mut self, at: Instant, write: u32, change: i32) {
        let members = self.writes.replica_count;
        let accepted = &mut self.writes.accepted_writes[write as usize];
        let is_partial = |replica_count: u32| u32::from((1..members).contains(&replica_count));
        let was_partial = is_partial(accepted.current_replica_count);
        accepted.current_replica_count =
            accepted.current_replica_count.saturating_add_signed(change);
        accepted.superseded_at =
            if accepted.current_replica_count == 0 { at } else { Instant::NEVER };
        let progress = self.key_progress.entry(accepted.key).or_default();
        let differed = progress.partially_current_writes > 0;
        progress.partially_current_writes = progress.partially_current_writes
            + is_partial(accepted.current_replica_count)
            - was_partial;
        let differs = progress.partially_current_writes > 0;
        if differs != differed {
            self.divergent_key_count =
                self.divergent_key_count + u32::from(differs) - u32::from(differed);
            self.writes.divergent_key_counts.push((at, self.divergent_key_count));
        }
    }

    /// Checks that a replica has merged a write's dependencies before the write.
    fn check_causal_order(
        &mut self,
        at: Instant,
        local_replica: u32,
        write: u32,
        dependencies: &VersionVector,
    ) {
        let merged = &self.version_vectors[local_replica as usize];
        if merged.includes(dependencies) {
            return;
        }
        let mut origins = 0..self.writes.replica_count;
        let lagging_origin = origins.find(|other| merged.of(*other) < dependencies.of(*other));
        let missing_write = lagging_origin.and_then(|other| {
            let first_unmerged = merged.of(other) as usize;
            self.write_indices[other as usize].get(first_unmerged).copied()
        });
        self.writes.causal_violations.extend(missing_write.map(|missing| CausalViolation {
            at,
            replica: local_replica,
            visible_write: write,
            missing_dependency: missing,
        }));
    }
}
