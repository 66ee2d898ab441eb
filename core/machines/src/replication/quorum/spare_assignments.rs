//! A coordinator's failure detection, and its choice of spares in a sloppy quorum.
//!
//! A process is unreachable once it has missed a request and sent nothing for `replica_timeout`. Unreachable replicas still receive requests, so
//! their first response clears the mark.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};

use super::{QuorumSettings, Ring};

/// A coordinator's view of which processes are reachable.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Reachability {
    /// The time of the last message from each process.
    last_heard_at: SortedMap<u32, Instant>,
    unreachable: SortedSet<u32>,
    /// The time of the first request that was sent to each process since its last message.
    awaited_since: SortedMap<u32, Instant>,
}

impl Reachability {
    pub(super) fn mark_reachable(&mut self, now: Instant, process: u32) {
        self.last_heard_at.insert(process, now);
        self.unreachable.remove(&process);
        self.awaited_since.remove(&process);
    }

    pub(super) fn await_response(&mut self, now: Instant, from: u32) {
        self.awaited_since.entry(from).or_insert(now);
    }

    /// True if a request sent to `process` has gone unanswered for at least `timeout`.
    pub(super) fn is_overdue(&self, now: Instant, process: u32, timeout: Span) -> bool {
        self.awaited_since.get(&process).is_some_and(|sent_at| *sent_at + timeout <= now)
    }

    /// Marks an unresponsive process as unreachable, unless it sent any message within `timeout`.
    pub(super) fn mark_unreachable_if_silent(&mut self, now: Instant, process: u32, timeout: Span) {
        let last_heard = self.last_heard_at.get(&process);
        if last_heard.is_none_or(|heard_at| *heard_at + timeout <= now) {
            self.unreachable.insert(process);
        }
    }

    pub(super) fn is_unreachable(&self, process: u32) -> bool {
        self.unreachable.contains(&process)
    }
}

/// The spares of one operation, keyed by the replica that each replaces.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct SpareAssignments(SortedMap<u32, u32>);

impl SpareAssignments {
    /// The replica that a response from `from` counts for; `None` for an unassigned spare.
    pub(super) fn replica_for(&self, from: u32, ring: Ring) -> Option<u32> {
        if from < ring.nodes() {
            return Some(from);
        }
        let mut assignments = self.0.iter();
        assignments.find_map(|(home, spare)| (*spare == from).then_some(*home))
    }

    /// Assigns the next unused spare to an unreachable replica. Unreachable spares are a last resort, which lets their recovery be noticed.
    pub(super) fn assign_spare(
        &mut self,
        home: u32,
        reachability: &Reachability,
        settings: &QuorumSettings,
    ) -> Option<u32> {
        let is_reachable = |spare: &u32| !reachability.is_unreachable(*spare);
        if self.0.get(&home).is_some_and(is_reachable) {
            return None;
        }
        let spares = settings.replicas..settings.replicas + settings.spares;
        let unused_spares = spares.filter(|spare| self.0.values().all(|used| used != spare));
        let chosen_spare =
            unused_spares.min_by_key(|spare| (reachability.is_unreachable(*spare), *spare))?;
        self.0.insert(home, chosen_spare);
        Some(chosen_spare)
    }

    /// The spares assigned to the replicas in `homes`.
    pub(super) fn spares_for(&self, homes: &[u32]) -> impl Iterator<Item = u32> {
        homes.iter().filter_map(|home| self.0.get(home).copied())
    }
}
