//! The causal order of operations: each client does one thing after the other, and a read comes after the write whose value it finds.
//!
//! ```text
//!   client 0   write x 1 ---- write y 1
//!                                   \
//!   client 1                      read y 1 ---- read x nil     the write of x was before this read, which missed it
//! ```
//!
//! Clients are lanes, and the past of a deed is a number for each lane: so many deeds from its beginning (vector clocks). A deed whose
//! outcome is not known, or is forgotten, holds nothing up, so it has a lane of its own; and it is there only if somebody found its value.
//!
//! If a deed found the value of one write, other writes of that key that were before it were before that write, too, wherever one order
//! explains both. That may bring more into the past of others, so it is done until nothing changes. Source: Bouajjani, Enea, Guerraoui and
//! Hamza 2017, "On verifying causal consistency", section 3: causal order, happened-before, and the bad patterns in them.

use std::collections::BTreeMap;

use super::deeds::{Deed, Source};

/// Most numbers in all pasts together: 400 MB.
const ROOM: usize = 100_000_000;

/// "No deed."
const NONE: u32 = u32::MAX;

/// A deed that took effect.
#[derive(Clone, Copy)]
struct Done {
    /// Its place among all deeds.
    deed: u32,
    lane: u32,
    /// Number of deeds in its lane up to this.
    place: u32,
    /// The deed of the same client before it, and the deed whose value it found: indices in `done`.
    before: u32,
    source: u32,
    /// True if its client was told what it found, and that counts.
    is_told: bool,
}

/// The deeds that count, each with its past.
pub(super) struct Past<'d> {
    deeds: &'d [Deed],
    sources: &'d [Option<Source>],
    done: Vec<Done>,
    /// Indices in `done` by deed.
    index: Vec<u32>,
    lanes: usize,
    clocks: Vec<u32>,
    /// Writes of each key by lane: their indices in `done`, in the order of the lane.
    writes: BTreeMap<u32, BTreeMap<u32, Vec<u32>>>,
}

/// Which deeds took effect, given those that count: they, and those whose values they found.
fn took_effect(deeds: &[Deed], sources: &[Option<Source>], counts: &[bool]) -> Vec<bool> {
    let is_sure = |(deed, counts): (&Deed, &bool)| deed.is_known && *counts;
    let mut done: Vec<bool> = deeds.iter().zip(counts).map(is_sure).collect();
    for start in 0..deeds.len() {
        let mut at = start;
        while done[at]
            && let Some(Source::Deed(source)) = sources[at]
            && !done[source as usize]
        {
            at = source as usize;
            done[at] = true;
        }
    }
    done
}

impl<'d> Past<'d> {
    /// The deeds that count, and what they found; `None` if there is no room for their pasts.
    pub(super) fn new(
        deeds: &'d [Deed],
        sources: &'d [Option<Source>],
        counts: &[bool],
    ) -> Option<Self> {
        let took_effect = took_effect(deeds, sources, counts);
        let mut past = Self {
            deeds,
            sources,
            done: Vec::new(),
            index: vec![NONE; deeds.len()],
            lanes: 0,
            clocks: Vec::new(),
            writes: BTreeMap::new(),
        };
        // The lane of each client, and its last deed.
        let mut clients: BTreeMap<u32, (u32, u32)> = BTreeMap::new();
        for (place, deed) in deeds.iter().enumerate() {
            if took_effect[place] {
                past.add(place as u32, deed, counts[place], &mut clients);
            }
        }
        for done in &mut past.done {
            if let Some(Source::Deed(source)) = sources[done.deed as usize] {
                done.source = past.index[source as usize];
            }
        }
        let room = past.done.len().checked_mul(past.lanes)?;
        (room <= ROOM).then(|| {
            past.clocks = vec![0; room];
            for (index, done) in past.done.iter().enumerate() {
                past.clocks[index * past.lanes + done.lane as usize] = done.place;
            }
            past
        })
    }

    fn add(
        &mut self,
        place: u32,
        deed: &Deed,
        counts: bool,
        clients: &mut BTreeMap<u32, (u32, u32)>,
    ) {
        let index = self.done.len() as u32;
        let client = clients.get(&deed.process).copied();
        let before = client.filter(|_| counts).map_or(NONE, |(_, last)| last);
        let own = client.filter(|_| counts && deed.is_known);
        let (lane, steps) = match own {
            Some((lane, last)) => (lane, self.done[last as usize].place + 1),
            None => (self.lanes as u32, 1),
        };
        self.lanes = self.lanes.max(lane as usize + 1);
        if counts && deed.is_known {
            clients.insert(deed.process, (lane, index));
        }
        if deed.left.is_some() {
            let lanes = self.writes.entry(deed.key).or_default();
            lanes.entry(lane).or_default().push(index);
        }
        self.index[place as usize] = index;
        self.done.push(Done {
            deed: place,
            lane,
            place: steps,
            before,
            source: NONE,
            is_told: counts && deed.is_known,
        });
    }

    /// The pasts, to come back to.
    pub(super) fn clocks(&self) -> Vec<u32> {
        self.clocks.clone()
    }

    /// Comes back to pasts.
    pub(super) fn reset(&mut self, clocks: &[u32]) {
        self.clocks.copy_from_slice(clocks);
    }

    fn deed(&self, index: u32) -> &'d Deed {
        &self.deeds[self.done[index as usize].deed as usize]
    }

    /// True if one deed was before another, or is the same.
    fn reaches(&self, from: u32, to: u32) -> bool {
        let from = self.done[from as usize];
        self.clocks[to as usize * self.lanes + from.lane as usize] >= from.place
    }

    /// Adds the past of one deed to that of another; true if that is new.
    fn join(&mut self, from: u32, to: u32) -> bool {
        let (from, to) = (from as usize * self.lanes, to as usize * self.lanes);
        let mut is_new = false;
        for lane in 0..self.lanes {
            let known = self.clocks[from + lane];
            let own = &mut self.clocks[to + lane];
            is_new |= known > *own;
            *own = known.max(*own);
        }
        is_new
    }

    /// Completes all pasts, where one order must explain what some deeds found. False if then something is before itself, or a
    /// value was found that nobody had written, or that could no longer be there.
    pub(super) fn is_sound(&mut self, in_order: impl Fn(&Deed) -> bool) -> bool {
        loop {
            let mut is_new = false;
            for index in 0..self.done.len() as u32 {
                let done = self.done[index as usize];
                for earlier in [done.before, done.source] {
                    if earlier == NONE {
                        continue;
                    }
                    if self.reaches(index, earlier) {
                        return false;
                    }
                    is_new |= self.join(earlier, index);
                }
                let Some(source) = self.sources[done.deed as usize] else {
                    continue;
                };
                if source == Source::Nobody {
                    return false;
                }
                if !done.is_told || !in_order(self.deed(index)) {
                    continue;
                }
                for earlier in self.writes_before(index) {
                    if source == Source::Start || self.reaches(done.source, earlier) {
                        return false;
                    }
                    is_new |= self.join(earlier, done.source);
                }
            }
            if !is_new {
                return true;
            }
        }
    }

    /// The last write in each lane that was before a deed, of the same key; neither that deed nor the one whose value it found.
    fn writes_before(&self, index: u32) -> Vec<u32> {
        let Some(lanes) = self.writes.get(&self.deed(index).key) else {
            return Vec::new();
        };
        let last = |writes: &Vec<u32>| {
            let end = writes.partition_point(|write| self.reaches(*write, index));
            let last = writes[..end].iter().rev().find(|write| **write != index);
            last.copied()
        };
        let last = lanes.values().filter_map(last);
        let source = self.done[index as usize].source;
        last.filter(|write| *write != source).collect()
    }

    /// The deeds whose clients were told what they had found, in the order of their invocations.
    pub(super) fn finders(&self) -> impl Iterator<Item = u32> {
        let all = 0..self.done.len() as u32;
        all.filter(|index| self.done[*index as usize].is_told && self.source(*index).is_some())
    }

    /// The key of a deed.
    pub(super) fn key(&self, index: u32) -> u32 {
        self.deed(index).key
    }

    /// The client of a deed.
    pub(super) fn client(&self, index: u32) -> u32 {
        self.deed(index).process
    }

    /// True if a deed wrote something.
    pub(super) fn writes(&self, index: u32) -> bool {
        self.deed(index).left.is_some()
    }

    /// The deed that the same client did before.
    pub(super) fn before(&self, index: u32) -> Option<u32> {
        let before = self.done[index as usize].before;
        (before != NONE).then_some(before)
    }

    /// Whose value a deed found; deeds by their indices here.
    pub(super) fn source(&self, index: u32) -> Option<Source> {
        let done = self.done[index as usize];
        self.sources[done.deed as usize].map(|source| match source {
            Source::Deed(_) => Source::Deed(done.source),
            Source::Start | Source::Nobody => source,
        })
    }

    /// True if the value that was found is older than that of a write: it was there before.
    pub(super) fn is_older(&self, found: Source, write: u32) -> bool {
        match found {
            Source::Start => true,
            Source::Deed(source) => source != write && self.reaches(source, write),
            Source::Nobody => false,
        }
    }

    /// True if a value was found though a newer one was before.
    pub(super) fn is_stale(&self, index: u32) -> bool {
        let found = self.source(index);
        let later = self.writes_before(index);
        found.is_some_and(|found| later.iter().any(|write| self.is_older(found, *write)))
    }
}
