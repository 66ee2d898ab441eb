//! Key migration with several routers.

use netsplit_base::collections::{SortedMap, SortedSet};

use super::Migration;

/// A key migration (handover) message between the coordinating shard router and another router.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HandoverMessage {
    /// The ID of the key migration. IDs increase monotonically, even across crashes.
    pub number: u32,
    /// The key being migrated.
    pub key: u32,
    /// The message type in the key migration protocol: freeze, drained or thaw.
    pub step: HandoverStep,
}

impl HandoverMessage {
    /// Creates a message for the migration of `key` that has the ID `number`.
    pub fn new(number: u32, key: u32, step: HandoverStep) -> Self {
        Self { number, key, step }
    }
}

/// The message type in the key migration protocol: freeze, drained or thaw.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum HandoverStep {
    /// From the coordinator: hold new requests for the key.
    Freeze,
    /// To the coordinator: no request for the key is in flight.
    Drained,
    /// From the coordinator: resume requests for the key, and send them to this shard.
    Thaw(u16),
}

/// Hands a key over from one shard to another while several routers serve it. One router coordinates; each has its own [`Directory`].
///
/// ```text
/// coordinator  -- Freeze key 7 -->  router     new requests for key 7 wait
///              <-- Drained 7 -----             no request for key 7 is in flight; repeated until the thaw arrives
///   copies the key and logs the move
///              -- Thaw 7, shard b -->          the waiting requests go to shard b
/// ```
///
/// A key is copied only after every router has drained it, so no router sends a request to its old shard. If a router does not respond,
/// the coordinator aborts the handover and the key stays. Messages may be lost, repeated or reordered: every handover has a number, and a
/// coordinator answers `Drained` for a handover that is over, or that it forgot in a crash, with the key's present shard.
///
/// [`Directory`]: super::Directory
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Handovers {
    /// The handovers in progress by ID, each with its move and the routers that have not drained its key.
    in_progress: SortedMap<u32, (Migration, SortedSet<u32>)>,
    /// The ID of the handover in progress for each key.
    id_by_key: SortedMap<u32, u32>,
    last_id: u32,
    /// True if a handover has timed out and none has drained since. Handovers then run one at a time.
    is_probing: bool,
}

impl Handovers {
    /// Starts a key migration that waits for each of `routers` to drain its requests for the key. Returns the migration's ID.
    pub fn start(&mut self, next: Migration, routers: impl IntoIterator<Item = u32>) -> u32 {
        self.last_id += 1;
        let routers = routers.into_iter().collect();
        self.in_progress.insert(self.last_id, (next, routers));
        self.id_by_key.insert(next.key, self.last_id);
        self.last_id
    }

    /// True if another key migration may start. After a router fails to confirm a migration in time, migrations run one at a time, so that an
    /// unreachable router blocks few keys.
    pub fn may_start(&self) -> bool {
        !self.is_probing || self.in_progress.is_empty()
    }

    /// True if the key migration with ID `number` is in progress.
    pub fn is_open(&self, number: u32) -> bool {
        self.in_progress.contains_key(&number)
    }

    /// Records that `router` has no more requests in flight for the key of the migration with ID `number`. Returns the move to execute if this
    /// was the last router to report.
    pub fn drained(&mut self, number: u32, router: u32) -> Option<Migration> {
        let (key_move, pending_routers) = self.in_progress.get_mut(&number)?;
        let is_last = pending_routers.remove(&router) && pending_routers.is_empty();
        self.is_probing &= !is_last;
        is_last.then_some(*key_move)
    }

    /// Handles the drain timeout of the migration with ID `number`.
    ///
    /// Returns the migrating key if a router has not confirmed that its requests have drained. The caller must then abort the migration with
    /// [`Self::end`].
    pub fn timed_out(&mut self, number: u32) -> Option<u32> {
        let (key_move, pending_routers) = self.in_progress.get(&number)?;
        self.is_probing |= !pending_routers.is_empty();
        (!pending_routers.is_empty()).then_some(key_move.key)
    }

    /// Ends the migration of `key`, and returns its ID; `None` if the key was not migrating.
    pub fn end(&mut self, key: u32) -> Option<u32> {
        let handover_id = self.id_by_key.remove(&key)?;
        self.in_progress.remove(&handover_id);
        Some(handover_id)
    }

    /// Simulates a crash: drops the migrations in progress, but keeps the ID counter.
    pub fn crash(&mut self) {
        *self = Self { last_id: self.last_id, ..Self::default() };
    }
}

/// The keys for which a shard router blocks requests while the coordinating router migrates them. This state must survive a crash.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct FrozenKeys {
    /// The ID of the latest handover of each key.
    latest_handovers: SortedMap<u32, u32>,
    frozen: SortedSet<u32>,
}

impl FrozenKeys {
    /// Marks `key` as blocked by the migration with ID `number`. Returns false, and changes nothing, if that ID or a later one was already seen
    /// for the key.
    pub fn freeze(&mut self, number: u32, key: u32) -> bool {
        let latest_id = self.latest_handovers.entry(key).or_default();
        let is_new = number > *latest_id;
        if is_new {
            *latest_id = number;
            self.frozen.insert(key);
        }
        is_new
    }

    /// Unblocks `key` when the migration with ID `number` ends. Returns false, and changes nothing, if that migration is not blocking the key.
    pub fn thaw(&mut self, number: u32, key: u32) -> bool {
        self.number_of(key) == Some(number) && self.frozen.remove(&key)
    }

    /// The ID of the migration that currently blocks `key`, if any.
    pub fn number_of(&self, key: u32) -> Option<u32> {
        let latest_id = self.latest_handovers.get(&key).copied();
        latest_id.filter(|_| self.frozen.contains(&key))
    }

    /// The keys currently blocked by a migration, in ascending order.
    pub fn keys(&self) -> Vec<u32> {
        self.frozen.iter().copied().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOVE: Migration = Migration { key: 7, from: 0, to: 1 };

    #[test]
    fn a_key_moves_once_every_router_has_drained_it() {
        let mut handovers = Handovers::default();
        let handover_id = handovers.start(MOVE, [1, 2]);
        assert_eq!(handovers.drained(handover_id, 1), None);
        assert_eq!(handovers.drained(handover_id, 1), None);
        assert_eq!(handovers.drained(handover_id, 2), Some(MOVE));
        assert_eq!(handovers.drained(handover_id, 2), None, "it is copied once");
        assert_eq!(handovers.timed_out(handover_id), None, "the copy has begun");
    }

    #[test]
    fn after_a_timeout_one_key_at_a_time_is_frozen() {
        let mut handovers = Handovers::default();
        let first_id = handovers.start(MOVE, [1]);
        assert_eq!(handovers.timed_out(first_id), Some(7));
        assert_eq!(handovers.end(7), Some(first_id));
        let second_id = handovers.start(MOVE, [1]);
        assert_eq!(handovers.drained(first_id, 1), None, "it was aborted");
        assert!(!handovers.may_start());
        assert_eq!(handovers.drained(second_id, 1), Some(MOVE));
        assert!(handovers.may_start());
    }

    #[test]
    fn late_messages_change_nothing() {
        let mut frozen = FrozenKeys::default();
        assert!(frozen.freeze(1, 7) && frozen.freeze(2, 7));
        assert!(!frozen.thaw(1, 7));
        assert!(frozen.thaw(2, 7));
        assert!(!frozen.freeze(1, 7) && !frozen.freeze(2, 7));
        assert_eq!(frozen.keys(), [] as [u32; 0]);
    }
}
