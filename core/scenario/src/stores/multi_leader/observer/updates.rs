//! Checks that each replicated counter or set matches its updates.
//!
//! A counter must include every increment that its replica has received. A set must contain an item exactly if some addition was not
//! observed by any removal. A replica is checked only once it has all causal dependencies of its updates.
//!
//! Source: Burckhardt et al. 2014, "Replicated data types: specification, verification, optimality", section 3.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext};
use netsplit_machines::replication::multi_leader::{ITEMS, Update, VersionVector};

use super::causes::{attribute_write, is_last_write_wins};
use super::guarantees::writer_request;
use super::writes::{AcceptedWrite, AllWrites, AppliedUpdate, WriteHistory};
use crate::cause::{Mechanism, Part};
use crate::stores::wipes::Wipes;

/// Updates that merges have undone, in all stores.
#[derive(Default)]
pub(super) struct UndoneUpdates {
    /// Lost increments and additions.
    pub(super) lost: Vec<Part>,
    /// Undone removals (resurrected items).
    pub(super) resurrected: Vec<Part>,
    first_violation: Option<Evidence>,
    /// The number of replicas that could not be fully checked, because they still lack a dependency of an update from before the cool-down.
    unchecked_replicas: usize,
}

impl Derived for UndoneUpdates {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut undone = Self::default();
        for store in &facts.get::<AllWrites>().0 {
            let mut audit = UpdateChecker::default();
            for applied in &store.applied_updates {
                let first_mismatch = audit
                    .apply_and_check(store, applied)
                    .filter(|_| undone.first_violation.is_none());
                if let Some(mismatch) = first_mismatch {
                    undone.first_violation =
                        Some(mismatch_evidence(facts, store, applied, mismatch));
                }
            }
            let is_last_write_wins = is_last_write_wins(facts, store.first_process);
            let mechanism =
                if is_last_write_wins { Mechanism::Overwritten } else { Mechanism::Merged };
            let attribute_to_merge = |write: &u32| {
                attribute_write(mechanism, store, &store.accepted_writes[*write as usize])
            };
            undone.lost.extend(
                audit
                    .lost_increments
                    .values()
                    .flatten()
                    .chain(audit.undone_additions.iter())
                    .map(attribute_to_merge),
            );
            undone.add_erased_updates(facts, store);
            undone.unchecked_replicas +=
                audit.incomplete_since.values().filter(|since| **since < facts.window().1).count();
            undone.resurrected.extend(audit.undone_removals.iter().map(attribute_to_merge));
        }
        undone
    }
}

impl UndoneUpdates {
    /// Adds the updates whose last copy a fault has erased.
    fn add_erased_updates(&mut self, facts: &EvaluationContext<'_>, store: &WriteHistory) {
        let node = facts.plan.shape.processes[store.first_process as usize].node;
        let mechanism = facts.get::<Wipes>().mechanism(node.into());
        let writes: SortedSet<_> =
            store.applied_updates.iter().map(|applied| applied.write).collect();
        for write in writes.iter().map(|write| &store.accepted_writes[*write as usize]) {
            let Some(at) = write.erased_at else {
                continue;
            };
            self.lost.push(attribute_write(mechanism, store, write));
            self.first_violation.get_or_insert_with(|| Evidence {
                at: at.as_secs(),
                requests: writer_request(write).into_iter().collect(),
                processes: vec![store.first_process + write.dot.replica],
                says: format!(
                    "At {:.3} s, the only copy of an update of key {} is erased.",
                    at.as_secs(),
                    write.key
                ),
            });
        }
    }
}

pub(super) fn check_updates_preserved(facts: &EvaluationContext<'_>) -> CheckResult {
    let first_violation = facts.get::<UndoneUpdates>().first_violation.clone();
    let pass_summary = "On every replica, each counter and set reflected all the updates that the replica had received.";
    let summary = first_violation.as_ref().map_or(pass_summary, |evidence| &evidence.says);
    let update_count =
        facts.get::<AllWrites>().0.iter().map(|store| store.applied_updates.len()).sum();
    CheckResult::checked(
        update_count,
        "counter or set updates",
        summary.to_owned(),
        first_violation,
    )
    .unless_unfinished(
        facts.get::<UndoneUpdates>().unchecked_replicas,
        "replicas with missing updates",
    )
}

/// Name of an item of a set.
pub(super) fn item_letter(item: u8) -> char {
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
struct UpdateChecker {
    /// For each replica, the version vectors of the writes that it has merged and of their dependencies.
    version_vectors: SortedMap<u32, (VersionVector, VersionVector)>,
    /// For each replica that lacks a causal dependency, the time since which it has lacked one.
    incomplete_since: SortedMap<u32, Instant>,
    /// The applied updates, keyed by replica and key.
    key_updates: SortedMap<(u32, u32), KeyUpdates>,
    /// For each key, the write whose merge revealed each lost increment. The list's length is the largest deficit seen at any replica.
    lost_increments: SortedMap<u32, Vec<u32>>,
    /// Additions that were undone.
    undone_additions: SortedSet<u32>,
    /// Removals that were undone.
    undone_removals: SortedSet<u32>,
}

/// The updates of a key at a replica.
#[derive(Default)]
struct KeyUpdates {
    increments: u32,
    /// The last addition, by item and originating replica.
    last_additions: SortedMap<(u8, u32), u32>,
    /// The last removal, by item and originating replica.
    last_removals: SortedMap<(u8, u32), u32>,
}

impl UpdateChecker {
    /// Applies an update, and returns the first resulting mismatch of its key.
    fn apply_and_check(
        &mut self,
        store: &WriteHistory,
        applied: &AppliedUpdate,
    ) -> Option<Mismatch> {
        let accepted = &store.accepted_writes[applied.write as usize];
        let (merged_writes, required_writes) =
            self.version_vectors.entry(applied.disk).or_default();
        merged_writes.add(accepted.dot);
        required_writes.join(&accepted.dependencies);
        let key = self.key_updates.entry((applied.disk, accepted.key)).or_default();
        key.record_update(applied, accepted.dot.replica);
        if !merged_writes.includes(required_writes) {
            self.incomplete_since.entry(applied.disk).or_insert(applied.at);
            return None;
        }
        self.incomplete_since.remove(&applied.disk);
        let mismatches = key.find_mismatches(store, applied);
        for mismatch in &mismatches {
            self.record_mismatch(*mismatch, accepted.key, applied);
        }
        mismatches.first().copied()
    }

    fn record_mismatch(&mut self, mismatch: Mismatch, key: u32, applied: &AppliedUpdate) {
        match mismatch {
            Mismatch::Count(expected_count) => {
                let lost_increments = self.lost_increments.entry(key).or_default();
                let count = lost_increments
                    .len()
                    .max(expected_count.saturating_sub(applied.value_after) as usize);
                lost_increments.resize(count, applied.write);
            }
            Mismatch::Missing(_, write) => drop(self.undone_additions.insert(write)),
            Mismatch::Resurrected(_, write) => drop(self.undone_removals.insert(write)),
        }
    }
}

impl KeyUpdates {
    fn record_update(&mut self, applied: &AppliedUpdate, origin: u32) {
        match applied.update {
            Update::Increment => self.increments += 1,
            Update::Add(item) => drop(self.last_additions.insert((item, origin), applied.write)),
            Update::Remove(item) => drop(self.last_removals.insert((item, origin), applied.write)),
        }
    }

    fn find_mismatches(&self, store: &WriteHistory, applied: &AppliedUpdate) -> Vec<Mismatch> {
        if applied.update == Update::Increment {
            let is_wrong = applied.value_after != self.increments;
            return Vec::from_iter(is_wrong.then_some(Mismatch::Count(self.increments)));
        }
        let mismatch_of =
            |item| self.item_mismatch(store, item, applied.value_after & 1 << item != 0);
        (0..ITEMS).filter_map(mismatch_of).collect()
    }

    fn item_mismatch(&self, store: &WriteHistory, item: u8, is_present: bool) -> Option<Mismatch> {
        let [additions, removals] = [&self.last_additions, &self.last_removals]
            .map(|updates| updates.range((item, 0)..(item + 1, 0)).map(|(_, write)| *write));
        let write_at = |write: u32| &store.accepted_writes[write as usize];
        let is_unremoved = |addition: &u32| {
            !removals
                .clone()
                .any(|removal| causally_follows(write_at(removal), write_at(*addition)))
        };
        match (additions.filter(is_unremoved).max(), is_present) {
            (Some(addition), false) => Some(Mismatch::Missing(item, addition)),
            (None, true) => removals.max().map(|removal| Mismatch::Resurrected(item, removal)),
            (Some(_), true) | (None, false) => None,
        }
    }
}

/// True if `later` causally follows `earlier`. A replica sees its own writes even before they are durable.
fn causally_follows(later: &AcceptedWrite, earlier: &AcceptedWrite) -> bool {
    later.dependencies.covers(earlier.dot)
        || later.dot.replica == earlier.dot.replica && later.dot > earlier.dot
}

fn mismatch_evidence(
    facts: &EvaluationContext<'_>,
    store: &WriteHistory,
    applied: &AppliedUpdate,
    mismatch: Mismatch,
) -> Evidence {
    let write_at = |write: u32| &store.accepted_writes[write as usize];
    let key = write_at(applied.write).key;
    let process = store.first_process + applied.replica;
    let replica_name = facts.plan.process_label(process);
    let (write, description) = match mismatch {
        Mismatch::Count(expected_count) => {
            let count = applied.value_after;
            (
                applied.write,
                format!(
                    "has a count of {count} for key {key}, but its increments add up to {expected_count}"
                ),
            )
        }
        Mismatch::Missing(item, write) => {
            let item = item_letter(item);
            let at = write_at(write).at.as_secs();
            (
                write,
                format!(
                    "lacks item {item} of key {key}, which was added at {at:.3} s and not removed afterwards"
                ),
            )
        }
        Mismatch::Resurrected(item, write) => {
            let item = item_letter(item);
            let at = write_at(write).at.as_secs();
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
        requests: writes.map(write_at).filter_map(writer_request).collect(),
        processes: vec![process],
        says: format!("At {:.3} s, {replica_name} {description}.", applied.at.as_secs()),
    }
}
