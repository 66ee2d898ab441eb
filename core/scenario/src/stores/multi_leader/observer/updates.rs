//! Checks that each replicated counter or set matches its updates.
//!
//! A counter must include every increment that its replica has received. A set must contain an item exactly if some addition was not
//! observed by any removal. A replica is checked only once it has all causal dependencies of its updates.
//!
//! Source: Burckhardt et al. 2014, "Replicated data types: specification, verification, optimality", section 3.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, Facts, Judgement};
use netsplit_machines::replication::multi_leader::{ITEMS, Update, Vector};

use super::causes::part;
use super::guarantees::request;
use super::writes::{AcceptedWrite, AllWrites, Applied, Writes};
use crate::cause::{Mechanism, Part};

/// Updates that merges have undone, in all stores.
#[derive(Default)]
pub(super) struct UndoneUpdates {
    /// Lost increments and additions.
    pub(super) lost: Vec<Part>,
    /// Undone removals (resurrected items).
    pub(super) resurrected: Vec<Part>,
    first: Option<Evidence>,
    /// The number of replicas that could not be fully checked, because they still lack a dependency of an update from before the cool-down.
    unchecked: usize,
}

impl Derived for UndoneUpdates {
    fn of(facts: &Facts<'_>) -> Self {
        let mut undone = Self::default();
        for store in &facts.get::<AllWrites>().0 {
            let mut audit = Audit::default();
            for applied in &store.applied {
                let first_mismatch = audit
                    .take(store, applied)
                    .filter(|_| undone.first.is_none());
                if let Some(mismatch) = first_mismatch {
                    undone.first = Some(evidence(facts, store, applied, mismatch));
                }
            }
            let part =
                |write: &u32| part(Mechanism::Merged, store, &store.accepted[*write as usize]);
            undone.lost.extend(
                audit
                    .lost_increments
                    .values()
                    .flatten()
                    .chain(audit.gone.iter())
                    .map(part),
            );
            undone.unchecked += audit
                .incomplete
                .values()
                .filter(|since| **since < facts.window().1)
                .count();
            undone
                .resurrected
                .extend(audit.resurrected.iter().map(part));
        }
        undone
    }
}

pub(super) fn check(facts: &Facts<'_>) -> Judgement {
    let first_violation = facts.get::<UndoneUpdates>().first.clone();
    let pass_summary = "On every replica, each counter and set reflected all the updates that the replica had received.";
    let summary = first_violation
        .as_ref()
        .map_or(pass_summary, |evidence| &evidence.says);
    let updates = facts
        .get::<AllWrites>()
        .0
        .iter()
        .map(|store| store.applied.len())
        .sum();
    Judgement::checked(
        updates,
        "counter or set updates",
        summary.to_owned(),
        first_violation,
    )
    .unless_unfinished(
        facts.get::<UndoneUpdates>().unchecked,
        "replicas with missing updates",
    )
}

/// Name of an item of a set.
pub(super) fn letter(item: u8) -> char {
    char::from(b'A' + item)
}

/// A mismatch between a key's value and the updates that were applied to it.
#[derive(Clone, Copy)]
enum Mismatch {
    /// The counter should have this value.
    Count(u32),
    /// An item is missing although this write added it.
    Missing(u8, u32),
    /// An item is present although this write removed it.
    Resurrected(u8, u32),
}

/// The updates of a store up to some moment.
#[derive(Default)]
struct Audit {
    /// For each replica, the version vectors of the writes that it has merged and of their dependencies.
    replicas: SortedMap<u32, (Vector, Vector)>,
    /// For each replica that lacks a causal dependency, the time since which it has lacked one.
    incomplete: SortedMap<u32, Instant>,
    /// The applied updates, keyed by replica and key.
    keys: SortedMap<(u32, u32), KeyUpdates>,
    /// For each key, the write whose merge revealed each lost increment. The list's length is the largest deficit seen at any replica.
    lost_increments: SortedMap<u32, Vec<u32>>,
    /// Additions that were undone.
    gone: SortedSet<u32>,
    /// Removals that were undone.
    resurrected: SortedSet<u32>,
}

/// The updates of a key at a replica.
#[derive(Default)]
struct KeyUpdates {
    increments: u32,
    /// The last addition, by item and originating replica.
    added: SortedMap<(u8, u32), u32>,
    /// The last removal, by item and originating replica.
    removed: SortedMap<(u8, u32), u32>,
}

impl Audit {
    /// Applies an update, and returns the first resulting mismatch of its key.
    fn take(&mut self, store: &Writes, applied: &Applied) -> Option<Mismatch> {
        let accepted = &store.accepted[applied.write as usize];
        let (merged_writes, required_writes) = self.replicas.entry(applied.replica).or_default();
        merged_writes.add(accepted.dot);
        required_writes.join(&accepted.dependencies);
        let key = self
            .keys
            .entry((applied.replica, accepted.key))
            .or_default();
        key.take(applied, accepted.dot.replica);
        if !merged_writes.includes(required_writes) {
            self.incomplete.entry(applied.replica).or_insert(applied.at);
            return None;
        }
        self.incomplete.remove(&applied.replica);
        let mismatches = key.wrong(store, applied);
        for mismatch in &mismatches {
            self.record_mismatch(*mismatch, accepted.key, applied);
        }
        mismatches.first().copied()
    }

    fn record_mismatch(&mut self, mismatch: Mismatch, key: u32, applied: &Applied) {
        match mismatch {
            Mismatch::Count(expected_count) => {
                let lost_increments = self.lost_increments.entry(key).or_default();
                let count = lost_increments
                    .len()
                    .max(expected_count.saturating_sub(applied.content) as usize);
                lost_increments.resize(count, applied.write);
            }
            Mismatch::Missing(_, write) => drop(self.gone.insert(write)),
            Mismatch::Resurrected(_, write) => drop(self.resurrected.insert(write)),
        }
    }
}

impl KeyUpdates {
    fn take(&mut self, applied: &Applied, origin: u32) {
        match applied.update {
            Update::Increment => self.increments += 1,
            Update::Add(item) => drop(self.added.insert((item, origin), applied.write)),
            Update::Remove(item) => drop(self.removed.insert((item, origin), applied.write)),
        }
    }

    fn wrong(&self, store: &Writes, applied: &Applied) -> Vec<Mismatch> {
        if applied.update == Update::Increment {
            let is_wrong = applied.content != self.increments;
            return Vec::from_iter(is_wrong.then_some(Mismatch::Count(self.increments)));
        }
        let mismatch_of = |item| self.item_mismatch(store, item, applied.content & 1 << item != 0);
        (0..ITEMS).filter_map(mismatch_of).collect()
    }

    fn item_mismatch(&self, store: &Writes, item: u8, is_present: bool) -> Option<Mismatch> {
        let [additions, removals] = [&self.added, &self.removed].map(|updates| {
            updates
                .range((item, 0)..(item + 1, 0))
                .map(|(_, write)| *write)
        });
        let write_at = |write: u32| &store.accepted[write as usize];
        let is_unremoved = |addition: &u32| {
            !removals
                .clone()
                .any(|removal| causally_follows(write_at(removal), write_at(*addition)))
        };
        match (additions.filter(is_unremoved).max(), is_present) {
            (Some(addition), false) => Some(Mismatch::Missing(item, addition)),
            (None, true) => removals
                .max()
                .map(|removal| Mismatch::Resurrected(item, removal)),
            (Some(_), true) | (None, false) => None,
        }
    }
}

/// True if `later` causally follows `earlier`. A replica sees its own writes even before they are durable.
fn causally_follows(later: &AcceptedWrite, earlier: &AcceptedWrite) -> bool {
    later.dependencies.covers(earlier.dot)
        || later.dot.replica == earlier.dot.replica && later.dot > earlier.dot
}

fn evidence(facts: &Facts<'_>, store: &Writes, applied: &Applied, mismatch: Mismatch) -> Evidence {
    let write_at = |write: u32| &store.accepted[write as usize];
    let (key, process) = (write_at(applied.write).key, store.first + applied.replica);
    let replica_name = facts.plan.process_label(process);
    let (write, description) = match mismatch {
        Mismatch::Count(expected_count) => {
            let count = applied.content;
            (
                applied.write,
                format!(
                    "has a count of {count} for key {key}, but its increments add up to {expected_count}"
                ),
            )
        }
        Mismatch::Missing(item, write) => {
            let (item, at) = (letter(item), write_at(write).at.as_secs());
            (
                write,
                format!(
                    "lacks item {item} of key {key}, which was added at {at:.3} s and not removed afterwards"
                ),
            )
        }
        Mismatch::Resurrected(item, write) => {
            let (item, at) = (letter(item), write_at(write).at.as_secs());
            (
                write,
                format!(
                    "has item {item} of key {key}, which was removed at {at:.3} s and not added again"
                ),
            )
        }
    };
    let writes = SortedSet::from([write, applied.write]).into_iter();
    Evidence {
        at: applied.at.as_secs(),
        requests: writes.map(write_at).filter_map(request).collect(),
        processes: vec![process],
        says: format!(
            "At {:.3} s, {replica_name} {description}.",
            applied.at.as_secs()
        ),
    }
}
