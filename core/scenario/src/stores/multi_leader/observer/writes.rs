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

/// A write that a replica took.
#[derive(Clone, Copy, Debug)]
pub(super) struct Made {
    pub(super) dot: Dot,
    pub(super) key: u32,
    pub(super) value: u32,
    /// Time at which its replica took it, and the turn among the store's observations.
    pub(super) at: Instant,
    turn: u32,
    /// Writes that its replica had merged by then.
    pub(super) had: Vector,
    /// Number of replicas at which it is a current value.
    counts: u32,
    /// The time since which it is a current value at no replica.
    gone: Instant,
    /// True if a later write of the key observed it.
    was_seen: bool,
    /// True if it was ever a sibling of another value.
    pub(super) was_beside: bool,
    /// True if a crash took it away before it was on disk.
    vanished: bool,
}

impl Made {
    /// The time at which it was lost: discarded everywhere without any later write having observed it.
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

const NOT_YET: Merged = Merged {
    turn: u32::MAX,
    at: Instant::NEVER,
};

/// A causal order violation: a replica exposes a write without one of its dependencies.
#[derive(Clone, Copy, Debug)]
pub(super) struct Disorder {
    pub(super) at: Instant,
    /// The replica that shows it.
    pub(super) replica: u32,
    /// Indices of the write that is there and of the one that is not.
    pub(super) shown: u32,
    pub(super) missing: u32,
}

/// An update of a counter or a set, applied at a replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct Applied {
    pub(super) at: Instant,
    pub(super) replica: u32,
    /// Index of its write.
    pub(super) write: u32,
    pub(super) update: Update,
    /// Content of the key there from then on.
    pub(super) content: u32,
}

/// All writes of a store.
pub(super) struct Writes {
    /// The first process of the store.
    pub(super) first: u32,
    members: u32,
    pub(super) made: Vec<Made>,
    /// By write and replica.
    merged: Vec<Merged>,
    /// Writes by key and replica that took them, in their order.
    by_key: SortedMap<(u32, u32), Vec<u32>>,
    /// Number of keys whose values differ between replicas, from each moment on.
    pub(super) differing: Vec<(Instant, u32)>,
    pub(super) disorders: Vec<Disorder>,
    /// Empty if its keys are registers.
    pub(super) applied: Vec<Applied>,
    /// A key for which all replicas had the same writes and not the same values, and when.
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
        let mut fold = Fold::new(store);
        for (turn, seen) in facts.observations_of(store).enumerate() {
            fold.take(turn as u32, seen);
        }
        let mut writes = fold.writes;
        for (index, own) in writes
            .made
            .iter()
            .enumerate()
            .filter(|(_, own)| !own.vanished)
        {
            let place = (own.key, own.dot.replica);
            writes.by_key.entry(place).or_default().push(index as u32);
        }
        writes
    }

    fn merged_at(&self, write: u32, replica: u32) -> Merged {
        self.merged[(write * self.members + replica) as usize]
    }

    /// Time at which the last replica got a write; `NEVER` if one never had it.
    pub(super) fn everywhere(&self, write: u32) -> Instant {
        let merged = (0..self.members).map(|replica| self.merged_at(write, replica).at);
        merged.max().unwrap_or(Instant::NEVER)
    }

    /// The processes that have a write.
    pub(super) fn holders(&self, write: u32) -> impl Iterator<Item = u32> {
        let has = move |replica: &u32| self.merged_at(write, *replica).at != Instant::NEVER;
        (0..self.members).filter(has).map(|own| self.first + own)
    }

    /// A replica that does not have a write.
    pub(super) fn lacking(&self, write: u32) -> Option<u32> {
        (0..self.members).find(|replica| self.merged_at(write, *replica).at == Instant::NEVER)
    }

    /// All writes except those lost in a crash before they were durable.
    pub(super) fn durable(&self) -> impl Iterator<Item = (u32, &Made)> {
        let all = (0..).zip(&self.made);
        all.filter(|(_, own)| !own.vanished)
    }

    /// A concurrent write of the same key at another replica, if any.
    ///
    /// Of the writes that the other replica accepted before it received this one, a prefix was known to this write. The rest conflict with
    /// it.
    pub(super) fn rival(&self, write: u32) -> Option<u32> {
        let own = &self.made[write as usize];
        let others = (0..self.members).filter(|other| *other != own.dot.replica);
        let mut rivals = others.filter_map(|other| {
            let theirs = self.by_key.get(&(own.key, other))?;
            let has = |one: &u32| self.merged_at(*one, own.dot.replica).turn < own.turn;
            let known = theirs.partition_point(has);
            let first = *theirs.get(known)?;
            let had = self.merged_at(write, other).turn;
            (self.made[first as usize].turn < had).then_some(first)
        });
        rivals.next()
    }

    /// True if a write of that value is lost.
    pub(super) fn loses(&self, value: u32) -> bool {
        let mut same = self.made.iter().filter(|own| own.value == value);
        same.any(|own| own.lost().is_some())
    }
}

/// A key at one replica.
#[derive(Default)]
struct Shown {
    /// Writes that are shown, or will be as soon as they are on disk, and that no later writer has seen.
    unseen: Vec<u32>,
    /// Number of current values.
    counts: u32,
    /// The current value's write, if there are no siblings.
    alone: Option<u32>,
}

/// A key at all replicas.
#[derive(Default)]
struct Spread {
    /// Replicas that have yet to merge a write, over all writes.
    missing: u32,
    /// Number of writes that are current at only some replicas.
    partial: u32,
}

/// The state accumulated from a store's observations so far.
struct Fold {
    writes: Writes,
    /// Indices of writes by replica and number.
    numbers: Vec<Vec<u32>>,
    /// Writes that each replica has merged.
    has: Vec<Vector>,
    shown: SortedMap<(u32, u32), Shown>,
    spread: SortedMap<u32, Spread>,
    /// Number of keys whose values differ between replicas.
    differing: u32,
    /// The write that was merged last.
    last: Option<u32>,
}

impl Fold {
    fn new(store: &NodeShape) -> Self {
        let members = store.members();
        Self {
            writes: Writes {
                first: store.first,
                members,
                made: Vec::new(),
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

    fn take(&mut self, turn: u32, seen: &Observation) {
        let (at, here) = (seen.at, seen.process - self.writes.first);
        let index = |fold: &Self, replica: u8, number: u32| {
            let numbers = &fold.numbers[replica as usize];
            numbers.get(number as usize - 1).copied()
        };
        match seen.what {
            Observed::Written { key, value, number } => {
                let replica = here;
                let dot = Dot { replica, number };
                self.written((turn, at), dot, key, value);
            }
            Observed::Merged {
                number,
                replica,
                counts,
                ..
            } => {
                self.last = index(self, replica, number);
                if let Some(write) = self.last {
                    self.merged(Merged { turn, at }, here, write, counts);
                }
            }
            Observed::Replaced {
                number, replica, ..
            } => {
                if let Some(write) = index(self, replica, number) {
                    self.replaced(at, here, write);
                }
            }
            Observed::Updated {
                update, content, ..
            } => {
                let applied = self.last.map(|write| Applied {
                    at,
                    replica: here,
                    write,
                    update,
                    content,
                });
                self.writes.applied.extend(applied);
            }
            _ => {}
        }
    }

    fn written(&mut self, (turn, at): (u32, Instant), dot: Dot, key: u32, value: u32) {
        let members = self.writes.members;
        let numbers = &mut self.numbers[dot.replica as usize];
        let gone = numbers.split_off((dot.number as usize - 1).min(numbers.len()));
        let write = self.writes.made.len() as u32;
        numbers.push(write);
        for gone in gone {
            let gone = &mut self.writes.made[gone as usize];
            gone.vanished = true;
            self.spread.entry(gone.key).or_default().missing -= members;
        }
        self.writes.made.push(Made {
            dot,
            key,
            value,
            at,
            turn,
            had: self.has[dot.replica as usize],
            counts: 0,
            gone: Instant::NEVER,
            was_seen: false,
            was_beside: false,
            vanished: false,
        });
        let everywhere = self.writes.merged.len() + members as usize;
        self.writes.merged.resize(everywhere, NOT_YET);
        self.spread.entry(key).or_default().missing += members;
        let shown = self.shown.entry((dot.replica, key)).or_default();
        for seen in std::mem::replace(&mut shown.unseen, vec![write]) {
            self.writes.made[seen as usize].was_seen = true;
        }
    }

    fn merged(&mut self, now: Merged, here: u32, write: u32, counts: bool) {
        let place = write * self.writes.members + here;
        self.writes.merged[place as usize] = now;
        let Made { key, dot, had, .. } = self.writes.made[write as usize];
        self.check_order(now.at, here, write, &had);
        self.has[here as usize].add(dot);
        let shown = self.shown.entry((here, key)).or_default();
        if counts {
            if dot.replica != here {
                shown.unseen.push(write);
            }
            let other = shown.alone.take();
            shown.counts += 1;
            if shown.counts == 1 {
                shown.alone = Some(write);
            } else {
                for beside in other.into_iter().chain([write]) {
                    self.writes.made[beside as usize].was_beside = true;
                }
            }
            self.count(now.at, write, 1);
        } else {
            shown.unseen.retain(|other| *other != write);
            let own = &mut self.writes.made[write as usize];
            if own.counts == 0 {
                own.gone = now.at;
            }
        }
        let spread = self.spread.entry(key).or_default();
        spread.missing -= 1;
        if spread.missing == 0 && spread.partial > 0 {
            self.writes.unequal.get_or_insert((key, now.at));
        }
    }

    fn replaced(&mut self, at: Instant, here: u32, write: u32) {
        let key = self.writes.made[write as usize].key;
        let shown = self.shown.entry((here, key)).or_default();
        shown.unseen.retain(|other| *other != write);
        shown.counts -= 1;
        shown.alone = shown.alone.filter(|alone| *alone != write);
        self.count(at, write, -1);
    }

    /// Adjusts the number of replicas at which a write is current.
    fn count(&mut self, at: Instant, write: u32, change: i32) {
        let members = self.writes.members;
        let own = &mut self.writes.made[write as usize];
        let is_partial = |counts: u32| u32::from((1..members).contains(&counts));
        let before = is_partial(own.counts);
        own.counts = own.counts.saturating_add_signed(change);
        own.gone = if own.counts == 0 { at } else { Instant::NEVER };
        let spread = self.spread.entry(own.key).or_default();
        let differed = spread.partial > 0;
        spread.partial = spread.partial + is_partial(own.counts) - before;
        let differs = spread.partial > 0;
        if differs != differed {
            self.differing = self.differing + u32::from(differs) - u32::from(differed);
            self.writes.differing.push((at, self.differing));
        }
    }

    /// Checks that a replica has merged a write's dependencies before the write.
    fn check_order(&mut self, at: Instant, here: u32, write: u32, had: &Vector) {
        let has = &self.has[here as usize];
        if has.includes(had) {
            return;
        }
        let mut others = 0..self.writes.members;
        let missing = others.find(|other| has.of(*other) < had.of(*other));
        let missing = missing.map(|other| {
            let first = has.of(other) as usize;
            self.numbers[other as usize][first]
        });
        self.writes
            .disorders
            .extend(missing.map(|missing| Disorder {
                at,
                replica: here,
                shown: write,
                missing,
            }));
    }
}
