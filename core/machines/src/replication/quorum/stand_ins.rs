//! Sloppy quorums: who is away, as far as a coordinator can tell, and which spares stand in for them.
//!
//! A process is away when it has left a question unanswered and nothing was heard of it since, for as long as `patience`. Replicas
//! are asked all the same, so the first answer ends that.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::time::{Instant, Span};

use super::QuorumSettings;

/// Processes as a coordinator hears of them.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Presence {
    /// Time of the last message of each.
    heard: BTreeMap<u32, Instant>,
    away: BTreeSet<u32>,
}

impl Presence {
    pub(super) fn hear(&mut self, now: Instant, of: u32) {
        self.heard.insert(of, now);
        self.away.remove(&of);
    }

    /// A process has not answered. It is away, unless something else was heard of it.
    pub(super) fn miss(&mut self, now: Instant, process: u32, patience: Span) {
        let heard = self.heard.get(&process);
        if heard.is_none_or(|at| *at + patience <= now) {
            self.away.insert(process);
        }
    }

    pub(super) fn is_away(&self, process: u32) -> bool {
        self.away.contains(&process)
    }
}

/// The spares of one operation, by the replica in whose place each is.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct StandIns(BTreeMap<u32, u32>);

impl StandIns {
    /// The replica for which an answer counts; `None` if nobody waits for it.
    pub(super) fn place_of(&self, from: u32, settings: &QuorumSettings) -> Option<u32> {
        if from < settings.replicas {
            return Some(from);
        }
        let mut all = self.0.iter();
        all.find_map(|(home, spare)| (*spare == from).then_some(*home))
    }

    /// A spare that is to be asked in place of a replica that is away: the next one that is not in use, in the order of the ring.
    /// One that is away itself gets a chance if nobody else is left, or it could never come back.
    pub(super) fn next(
        &mut self,
        home: u32,
        presence: &Presence,
        settings: &QuorumSettings,
    ) -> Option<u32> {
        let is_there = |spare: &u32| !presence.is_away(*spare);
        if self.0.get(&home).is_some_and(is_there) {
            return None;
        }
        let spares = settings.replicas..settings.replicas + settings.spares;
        let unused = spares.filter(|spare| self.0.values().all(|used| used != spare));
        let next = unused.min_by_key(|spare| (presence.is_away(*spare), *spare))?;
        self.0.insert(home, next);
        Some(next)
    }

    /// The spares that stand in for some replicas.
    pub(super) fn of(&self, homes: &[u32]) -> impl Iterator<Item = u32> {
        homes.iter().filter_map(|home| self.0.get(home).copied())
    }
}
