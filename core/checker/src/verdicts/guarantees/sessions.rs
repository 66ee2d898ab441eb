//! The four guarantees of a session, which is here all that one client did.
//!
//! | guarantee | a read must not find an older value than |
//! |---|---|
//! | read your writes | its client had written |
//! | monotonic reads | its client had found |
//! | monotonic writes | somebody had written before a write that its client had seen |
//! | writes follow reads | somebody had found before a write that its client had seen |
//!
//! A value is older than another if it was there before by what clients did and found; of two that nobody has compared, either may be the
//! newer one. Sources: Terry, Demers, Petersen, Spreitzer, Theimer and Welch 1994, "Session guarantees for weakly consistent replicated
//! data"; the consistency models of Jepsen.

use std::collections::{BTreeMap, BTreeSet};

use super::Guarantee;
use super::deeds::Source;
use super::past::Past;

/// True if some read breaks the guarantee. The pasts are complete.
pub(super) fn is_broken(guarantee: Guarantee, past: &Past<'_>) -> bool {
    if guarantee == Guarantee::MonotonicReads && goes_back(past) {
        return true;
    }
    // Whoever misses something that it must have seen misses what was before.
    let mut stale = past.finders().filter(|index| past.is_stale(*index));
    stale.any(|index| misses(guarantee, past, index))
}

/// True if a client found a value, then another, and then the first one again.
fn goes_back(past: &Past<'_>) -> bool {
    let mut seen: BTreeMap<(u32, u32), (Source, BTreeSet<u32>)> = BTreeMap::new();
    past.finders().any(|index| {
        let found = past.source(index).unwrap_or(Source::Nobody);
        let place = (past.client(index), past.key(index));
        let (last, all) = seen.entry(place).or_insert((found, BTreeSet::new()));
        let is_other = *last != found;
        *last = found;
        match found {
            Source::Deed(write) => !all.insert(write) && is_other,
            Source::Start | Source::Nobody => is_other,
        }
    })
}

/// True if a deed found an older value than the guarantee allows.
fn misses(guarantee: Guarantee, past: &Past<'_>, index: u32) -> bool {
    let (key, found) = (past.key(index), past.source(index));
    let Some(found) = found else {
        return false;
    };
    let is_newer = |write: &u32| past.key(*write) == key && past.is_older(found, *write);
    let seen = || earlier(past, past.before(index)).filter_map(|other| written(past, other));
    match guarantee {
        Guarantee::ReadYourWrites => {
            let mut own = earlier(past, past.before(index)).filter(|own| past.writes(*own));
            own.any(|own| is_newer(&own))
        }
        Guarantee::MonotonicReads => seen().any(|write| is_newer(&write)),
        Guarantee::MonotonicWrites | Guarantee::WritesFollowReads => {
            let same_key = seen().filter(|write| past.key(*write) == key);
            behind(guarantee, past, seen()).iter().any(is_newer)
                || written(past, index)
                    .is_some_and(|write| behind(guarantee, past, same_key).contains(&write))
        }
        Guarantee::Linearizable | Guarantee::Sequential | Guarantee::Causal => false,
    }
}

/// A deed and all that its client did before, the last first.
fn earlier(past: &Past<'_>, from: Option<u32>) -> impl Iterator<Item = u32> {
    std::iter::successors(from, |index| past.before(*index))
}

/// The write whose value a deed found.
fn written(past: &Past<'_>, index: u32) -> Option<u32> {
    match past.source(index)? {
        Source::Deed(write) => Some(write),
        Source::Start | Source::Nobody => None,
    }
}

/// The writes that whoever has seen some writes must have seen, too.
fn behind(guarantee: Guarantee, past: &Past<'_>, seen: impl Iterator<Item = u32>) -> BTreeSet<u32> {
    let follows_reads = guarantee == Guarantee::WritesFollowReads;
    let mut open: Vec<u32> = seen.collect();
    let (mut found, mut walked) = (BTreeSet::new(), BTreeSet::new());
    while let Some(write) = open.pop() {
        // A compare-and-set finds a value before it writes.
        let from = if follows_reads {
            Some(write)
        } else {
            past.before(write)
        };
        for index in earlier(past, from) {
            if !walked.insert(index) {
                break;
            }
            if !follows_reads {
                found.extend(past.writes(index).then_some(index));
            } else if let Some(source) = written(past, index)
                && found.insert(source)
            {
                open.push(source);
            }
        }
    }
    found
}
