//! The causal history and the fate of each write, rebuilt from the replicas' observations.
//!
//! ```text
//! replica 0   written 5   merged 5 ........................ merged 6, replaces 5
//! replica 1        written 6   merged 6 .... merged 5: 6 wins                    5 is lost: no later write observed it
//! ```
//!
//! The replicas' version vectors are not consulted: a write depends on the writes that its replica had merged.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, Facts};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::multi_leader::{Dot, MultiLeaderSettings, Update, Vector};

/// A write that a replica accepted from a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct AcceptedWrite {
    pub(super) dot: Dot,
    pub(super) key: u32,
    pub(super) value: u32,
    /// When the replica accepted the write.
    pub(super) at: Instant,
    turn: u32,
    /// The version vector of the writes that the replica had merged when it accepted this write.
    pub(super) dependencies: Vector,
    /// The number of replicas at which the write is a current value.
    counts: u32,
    /// The time since which no replica has had the write as a current value.
    gone: Instant,
    /// True if a later write to the key observed this write.
    was_seen: bool,
    /// True if the write was ever a sibling of another value.
    pub(super) had_sibling: bool,
    /// True if the write was lost in a crash before it was durable.
    lost_in_crash: bool,
}

impl AcceptedWrite {
    /// The time at which the write was lost, if every replica discarded it and no later write observed it.
    pub(super) fn lost(&self) -> Option<Instant> {
        let is_lost = self.counts == 0 && !self.was_seen && self.gone != Instant::NEVER;
        is_lost.then_some(self.gone)
    }
}

/// Time at which a replica merged a write.
#[derive(Clone, Copy, Debug)]
struct Merged {
    turn: u32,
    at: Instant,
}

const NOT_MERGED: Merged = Merged {
    turn: u32::MAX,
    at: Instant::NEVER,
};

/// A causal order violation: a replica exposes a write without one of its dependencies.
#[derive(Clone, Copy, Debug)]
pub(super) struct CausalViolation {
    pub(super) at: Instant,
    /// The replica that exposes the write.
    pub(super) replica: u32,
    /// The indices of the visible write and of its missing dependency.
    pub(super) shown: u32,
    pub(super) missing: u32,
}

/// An update of a counter or a set, applied at a replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct Applied {
    pub(super) at: Instant,
    pub(super) replica: u32,
    /// The index of the write that made the update.
    pub(super) write: u32,
    pub(super) update: Update,
    /// The key's value at the replica after the update.
    pub(super) content: u32,
}

/// All writes of a store.
pub(super) struct Writes {
    /// The first process of the store.
    pub(super) first: u32,
    members: u32,
    pub(super) accepted: Vec<AcceptedWrite>,
    /// The merge times, by write and replica.
    merged: Vec<Merged>,
    /// The writes in order, by key and originating replica.
    by_key: SortedMap<(u32, u32), Vec<u32>>,
    /// Each change in the number of keys whose values differ between replicas, as (time, new count).
    pub(super) differing: Vec<(Instant, u32)>,
    pub(super) disorders: Vec<CausalViolation>,
    /// The applied counter and set updates; empty if the keys are registers.
    pub(super) applied: Vec<Applied>,
    /// A key whose values differed although all replicas had the same writes, and the time.
    pub(super) unequal: Option<(u32, Instant)>,
}

/// The writes of all stores with several leaders.
pub(super) struct AllWrites(pub(super) Vec<Writes>);

impl Derived for AllWrites {
    fn of(facts: &Facts<'_>) -> Self {
        let stores = facts.plan.nodes_with::<MultiLeaderSettings>();
        Self(stores.map(|(store, _)| Writes::of(facts, store)).collect())
    }
}

impl Writes {
    pub(super) fn of(facts: &Facts<'_>, store: &NodeShape) -> Self {
        let mut builder = WritesBuilder::new(store);
        for (sequence_number, observation) in facts.observations_of(store).enumerate() {
            builder.take(sequence_number as u32, observation);
        }
        let mut writes = builder.writes;
        for (index, write) in writes
            .accepted
            .iter()
            .enumerate()
            .filter(|(_, write)| !write.lost_in_crash)
        {
            let key_and_origin = (write.key, write.dot.replica);
            writes
                .by_key
                .entry(key_and_origin)
                .or_default()
                .push(index as u32);
        }
        writes
    }

    fn merged_at(&self, write: u32, replica: u32) -> Merged {
        self.merged[(write * self.members + replica) as usize]
    }

    /// When the last replica received a write; `NEVER` if some replica never did.
    pub(super) fn everywhere(&self, write: u32) -> Instant {
        let merge_times = (0..self.members).map(|replica| self.merged_at(write, replica).at);
        merge_times.max().unwrap_or(Instant::NEVER)
    }

    /// The processes that have a write.
    pub(super) fn holders(&self, write: u32) -> impl Iterator<Item = u32> {
        let has_merged = move |replica: &u32| self.merged_at(write, *replica).at != Instant::NEVER;
        (0..self.members)
            .filter(has_merged)
            .map(|replica| self.first + replica)
    }

    /// A replica that does not have a write.
    pub(super) fn lacking(&self, write: u32) -> Option<u32> {
        (0..self.members).find(|replica| self.merged_at(write, *replica).at == Instant::NEVER)
    }

    /// All writes except those lost in a crash before they were durable.
    pub(super) fn durable(&self) -> impl Iterator<Item = (u32, &AcceptedWrite)> {
        let writes = (0..).zip(&self.accepted);
        writes.filter(|(_, write)| !write.lost_in_crash)
    }

    /// A concurrent write of the same key at another replica, if any.
    ///
    /// Another replica's write is concurrent if that replica accepted it before receiving this write, and this write's replica had not yet merged it.
    pub(super) fn concurrent_write(&self, write: u32) -> Option<u32> {
        let accepted = &self.accepted[write as usize];
        let other_replicas = (0..self.members).filter(|other| *other != accepted.dot.replica);
        let mut conflicts = other_replicas.filter_map(|other| {
            let other_writes = self.by_key.get(&(accepted.key, other))?;
            let was_known = |candidate: &u32| {
                self.merged_at(*candidate, accepted.dot.replica).turn < accepted.turn
            };
            let known_count = other_writes.partition_point(was_known);
            let first_unknown = *other_writes.get(known_count)?;
            let merged_turn = self.merged_at(write, other).turn;
            (self.accepted[first_unknown as usize].turn < merged_turn).then_some(first_unknown)
        });
        conflicts.next()
    }

    /// True if a write of that value is lost.
    pub(super) fn loses(&self, value: u32) -> bool {
        let mut matching_writes = self.accepted.iter().filter(|write| write.value == value);
        matching_writes.any(|write| write.lost().is_some())
    }
}

/// The state of a key at one replica.
#[derive(Default)]
struct KeyState {
    /// The writes that are visible, or will be once durable, and that no later write has observed.
    unseen: Vec<u32>,
    /// Number of current values.
    counts: u32,
    /// The current value's write, if there are no siblings.
    alone: Option<u32>,
}

/// The replication progress of a key across all replicas.
#[derive(Default)]
struct KeyProgress {
    /// The number of (write, replica) pairs that are still to be merged.
    missing: u32,
    /// Number of writes that are current at only some replicas.
    partial: u32,
}

/// The state accumulated from a store's observations so far.
struct WritesBuilder {
    writes: Writes,
    /// Indices of writes by replica and number.
    numbers: Vec<Vec<u32>>,
    /// Writes that each replica has merged.
    has: Vec<Vector>,
    shown: SortedMap<(u32, u32), KeyState>,
    spread: SortedMap<u32, KeyProgress>,
    /// Number of keys whose values differ between replicas.
    differing: u32,
    /// The write that was merged last.
    last: Option<u32>,
}

impl WritesBuilder {
    fn new(store: &NodeShape) -> Self {
        let members = store.members();
        Self {
            writes: Writes {
                first: store.first,
                members,
                accepted: Vec::new(),
                merged: Vec::new(),
                by_key: SortedMap::new(),
                differing: Vec::new(),
                disorders: Vec::new(),
                applied: Vec::new(),
                unequal: None,
            },
            numbers: vec![Vec::new(); members as usize],
            has: vec![Vector::default(); members as usize],
            shown: SortedMap::new(),
            spread: SortedMap::new(),
            differing: 0,
            last: None,
        }
    }

    fn take(&mut self, turn: u32, observation: &Observation) {
        let (at, local_replica) = (observation.at, observation.process - self.writes.first);
        let index = |fold: &Self, replica: u8, number: u32| {
            let numbers = &fold.numbers[replica as usize];
            numbers.get(number as usize - 1).copied()
        };
        match observation.what {
            Observed::Written { key, value, number } => {
                let replica = local_replica;
                let dot = Dot { replica, number };
                self.record_write((turn, at), dot, key, value);
            }
            Observed::Merged {
                number,
                replica,
                counts,
                ..
            } => {
                self.last = index(self, replica, number);
                if let Some(write) = self.last {
                    self.record_merge(Merged { turn, at }, local_replica, write, counts);
                }
            }
            Observed::Replaced {
                number, replica, ..
            } => {
                if let Some(write) = index(self, replica, number) {
                    self.record_replacement(at, local_replica, write);
                }
            }
            Observed::Updated {
                update, content, ..
            } => {
                let applied = self.last.map(|write| Applied {
                    at,
                    replica: local_replica,
                    write,
                    update,
                    content,
                });
                self.writes.applied.extend(applied);
            }
            _ => {}
        }
    }

    fn record_write(&mut self, (turn, at): (u32, Instant), dot: Dot, key: u32, value: u32) {
        let members = self.writes.members;
        let numbers = &mut self.numbers[dot.replica as usize];
        let crashed_writes = numbers.split_off((dot.number as usize - 1).min(numbers.len()));
        let write = self.writes.accepted.len() as u32;
        numbers.push(write);
        for index in crashed_writes {
            let lost_write = &mut self.writes.accepted[index as usize];
            lost_write.lost_in_crash = true;
            self.spread.entry(lost_write.key).or_default().missing -= members;
        }
        self.writes.accepted.push(AcceptedWrite {
            dot,
            key,
            value,
            at,
            turn,
            dependencies: self.has[dot.replica as usize],
            counts: 0,
            gone: Instant::NEVER,
            was_seen: false,
            had_sibling: false,
            lost_in_crash: false,
        });
        let new_length = self.writes.merged.len() + members as usize;
        self.writes.merged.resize(new_length, NOT_MERGED);
        self.spread.entry(key).or_default().missing += members;
        let state = self.shown.entry((dot.replica, key)).or_default();
        for seen_write in std::mem::replace(&mut state.unseen, vec![write]) {
            self.writes.accepted[seen_write as usize].was_seen = true;
        }
    }

    fn record_merge(&mut self, now: Merged, local_replica: u32, write: u32, is_current: bool) {
        let index = write * self.writes.members + local_replica;
        self.writes.merged[index as usize] = now;
        let AcceptedWrite {
            key,
            dot,
            dependencies,
            ..
        } = self.writes.accepted[write as usize];
        self.check_order(now.at, local_replica, write, &dependencies);
        self.has[local_replica as usize].add(dot);
        let state = self.shown.entry((local_replica, key)).or_default();
        if is_current {
            if dot.replica != local_replica {
                state.unseen.push(write);
            }
            let previous_value = state.alone.take();
            state.counts += 1;
            if state.counts == 1 {
                state.alone = Some(write);
            } else {
                for sibling in previous_value.into_iter().chain([write]) {
                    self.writes.accepted[sibling as usize].had_sibling = true;
                }
            }
            self.count(now.at, write, 1);
        } else {
            state.unseen.retain(|other| *other != write);
            let accepted = &mut self.writes.accepted[write as usize];
            if accepted.counts == 0 {
                accepted.gone = now.at;
            }
        }
        let progress = self.spread.entry(key).or_default();
        progress.missing -= 1;
        if progress.missing == 0 && progress.partial > 0 {
            self.writes.unequal.get_or_insert((key, now.at));
        }
    }

    fn record_replacement(&mut self, at: Instant, local_replica: u32, write: u32) {
        let key = self.writes.accepted[write as usize].key;
        let state = self.shown.entry((local_replica, key)).or_default();
        state.unseen.retain(|other| *other != write);
        state.counts -= 1;
        state.alone = state.alone.filter(|only_write| *only_write != write);
        self.count(at, write, -1);
    }

    /// Adjusts the number of replicas at which a write is current.
    fn count(&mut self, at: Instant, write: u32, change: i32) {
        let members = self.writes.members;
        let accepted = &mut self.writes.accepted[write as usize];
        let is_partial = |replica_count: u32| u32::from((1..members).contains(&replica_count));
        let was_partial = is_partial(accepted.counts);
        accepted.counts = accepted.counts.saturating_add_signed(change);
        accepted.gone = if accepted.counts == 0 {
            at
        } else {
            Instant::NEVER
        };
        let progress = self.spread.entry(accepted.key).or_default();
        let differed = progress.partial > 0;
        progress.partial = progress.partial + is_partial(accepted.counts) - was_partial;
        let differs = progress.partial > 0;
        if differs != differed {
            self.differing = self.differing + u32::from(differs) - u32::from(differed);
            self.writes.differing.push((at, self.differing));
        }
    }

    /// Checks that a replica has merged a write's dependencies before the write.
    fn check_order(&mut self, at: Instant, local_replica: u32, write: u32, dependencies: &Vector) {
        let merged = &self.has[local_replica as usize];
        if merged.includes(dependencies) {
            return;
        }
        let mut origins = 0..self.writes.members;
        let lagging_origin = origins.find(|other| merged.of(*other) < dependencies.of(*other));
        let missing_write = lagging_origin.map(|other| {
            let first_unmerged = merged.of(other) as usize;
            self.numbers[other as usize][first_unmerged]
        });
        self.writes
            .disorders
            .extend(missing_write.map(|missing| CausalViolation {
                at,
                replica: local_replica,
                shown: write,
                missing,
            }));
    }
}
