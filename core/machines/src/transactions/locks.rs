//! Locks of transactions: shared to read, exclusive to write, held until the transaction ends.
//!
//! ```text
//! take -> granted                 the lock is free, or shared by readers
//!      -> waits in FIFO order     a holder that upgrades goes first
//!      -> deadlock                waiting would close a cycle
//! ```
//!
//! A transaction waits for one lock at a time. Cycle detection follows each lock's holders to the locks that they wait for, and visits each
//! lock once.
//!
//! Deferred detection follows PostgreSQL's row locks (`README.tuplock` in its source): only the head of a queue waits for the holders, and the other
//! waiters wait for the head. As a result, the head can be a deadlock victim even if it holds no lock, and a waiter's deadlock timeout restarts when
//! it becomes the head.

use netsplit_base::collections::{SortedMap, SortedSet};
use std::collections::VecDeque;

/// How a lock is held.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum LockMode {
    /// A read lock, compatible with other read locks.
    Shared,
    /// A write lock, compatible with no other lock.
    Exclusive,
}

/// The result of a lock request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum LockResult {
    /// The lock is granted.
    Granted,
    /// The request is queued.
    Waits,
    /// The request is rejected, because waiting would deadlock.
    Deadlock,
}

/// All locks, by item.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Locks {
    by_item: SortedMap<u32, Lock>,
    /// Items that each transaction has locked.
    items_by_holder: SortedMap<u32, Vec<u32>>,
    /// The item that each waiting transaction waits for.
    waits_for: SortedMap<u32, u32>,
    /// True if a transaction may wait in a cycle until [`Self::is_deadlocked`] finds it.
    pub(super) defers_detection: bool,
    /// The waiters that have become the head of their queue. Used only with deferred deadlock detection.
    pub(super) new_heads: VecDeque<u32>,
}

#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct Lock {
    holders: SortedMap<u32, LockMode>,
    queue: VecDeque<(u32, LockMode)>,
}

impl Lock {
    /// True if `mode` is compatible with the other holders.
    fn allows(&self, transaction: u32, mode: LockMode) -> bool {
        let mut holders = self.holders.iter();
        // Multiple holders are all in shared mode, so checking one is enough.
        let other_holder = holders.find(|(holder, _)| **holder != transaction);
        other_holder
            .is_none_or(|(_, held_mode)| (*held_mode, mode) == (LockMode::Shared, LockMode::Shared))
    }

    fn first_waiter(&self) -> Option<u32> {
        self.queue.front().map(|(waiter, _)| *waiter)
    }

    fn mode_of(&self, transaction: u32) -> Option<LockMode> {
        self.holders.get(&transaction).copied()
    }

    /// Grants the lock. Returns true for a new holder, and false for an upgrade.
    fn grant(&mut self, transaction: u32, mode: LockMode) -> bool {
        self.holders.insert(transaction, mode).is_none()
    }
}

impl Locks {
    /// Requests a lock.
    pub(super) fn acquire(&mut self, transaction: u32, item: u32, mode: LockMode) -> LockResult {
        let lock = self.by_item.entry(item).or_default();
        let held_mode = lock.mode_of(transaction);
        if held_mode >= Some(mode) {
            return LockResult::Granted;
        }
        let skips_queue = held_mode.is_some() || lock.queue.is_empty();
        if skips_queue && lock.allows(transaction, mode) {
            if lock.grant(transaction, mode) {
                self.items_by_holder.entry(transaction).or_default().push(item);
            }
            return LockResult::Granted;
        }
        if !self.defers_detection
            && self.items_by_holder.contains_key(&transaction)
            && self.closes_cycle(transaction, item)
        {
            return LockResult::Deadlock;
        }
        self.waits_for.insert(transaction, item);
        let lock = self.by_item.entry(item).or_default();
        if held_mode.is_some() {
            lock.queue.push_front((transaction, mode));
        } else {
            lock.queue.push_back((transaction, mode));
        }
        LockResult::Waits
    }

    /// True if a transaction is part of a cycle in the wait-for graph.
    pub(super) fn is_deadlocked(&self, transaction: u32) -> bool {
        let mut visited = SortedSet::new();
        let mut stack = self.blockers(transaction);
        while let Some(blocker) = stack.pop() {
            if blocker == transaction {
                return true;
            }
            if visited.insert(blocker) {
                stack.extend(self.blockers(blocker));
            }
        }
        false
    }

    /// The transactions that a transaction waits for. A holder that upgrades its lock does not wait for the head of the queue.
    fn blockers(&self, transaction: u32) -> Vec<u32> {
        let item = self.waits_for.get(&transaction);
        let Some(lock) = item.and_then(|item| self.by_item.get(item)) else {
            return Vec::new();
        };
        match lock.first_waiter() {
            Some(head) if head != transaction && lock.mode_of(transaction).is_none() => vec![head],
            Some(_) | None => {
                let holders = lock.holders.keys().copied();
                holders.filter(|holder| *holder != transaction).collect()
            }
        }
    }

    /// True if waiting for `item` would close a cycle in the wait-for graph.
    fn closes_cycle(&self, transaction: u32, item: u32) -> bool {
        let mut visited = SortedSet::new();
        let mut stack: Vec<_> = self.items_awaited_by_holders(item, transaction).collect();
        while let Some(item) = stack.pop() {
            let lock = self.by_item.get(&item);
            if lock.is_some_and(|lock| lock.mode_of(transaction).is_some()) {
                return true;
            }
            if visited.insert(item) {
                stack.extend(self.items_awaited_by_holders(item, transaction));
            }
        }
        false
    }

    /// The items that the other holders of an item wait for.
    fn items_awaited_by_holders(&self, item: u32, transaction: u32) -> impl Iterator<Item = u32> {
        let lock = self.by_item.get(&item).into_iter();
        let holders = lock.flat_map(|lock| lock.holders.keys());
        let others = holders.filter(move |holder| **holder != transaction);
        others.filter_map(|holder| self.waits_for.get(holder).copied())
    }

    /// Releases all of a transaction's locks. Returns the waiters that were granted a lock as a result.
    pub(super) fn release_all(&mut self, transaction: u32) -> Vec<u32> {
        let mut woken = Vec::new();
        if let Some(&item) = self.waits_for.get(&transaction) {
            self.release_one(transaction, item, &mut woken);
        }
        for item in self.items_by_holder.remove(&transaction).unwrap_or_default() {
            self.release_one(transaction, item, &mut woken);
        }
        woken
    }

    fn release_one(&mut self, transaction: u32, item: u32, woken: &mut Vec<u32>) {
        let Some(lock) = self.by_item.get_mut(&item) else {
            return;
        };
        let old_head = lock.first_waiter();
        if self.waits_for.remove(&transaction).is_some() {
            lock.queue.retain(|(waiter, _)| *waiter != transaction);
        }
        lock.holders.remove(&transaction);
        while let Some(&(next_waiter, mode)) = lock.queue.front()
            && lock.allows(next_waiter, mode)
        {
            lock.queue.pop_front();
            if lock.grant(next_waiter, mode) {
                self.items_by_holder.entry(next_waiter).or_default().push(item);
            }
            self.waits_for.remove(&next_waiter);
            woken.push(next_waiter);
        }
        if self.defers_detection && lock.first_waiter() != old_head {
            self.new_heads.extend(lock.first_waiter());
        }
        if lock.holders.is_empty() {
            self.by_item.remove(&item);
        }
    }

    /// Number of transactions that wait.
    pub(super) fn waiter_count(&self) -> usize {
        self.waits_for.len()
    }
}

#[cfg(test)]
mod tests {
    use super::LockMode::{Exclusive, Shared};
    use super::*;

    const ITEM_A: u32 = 10;
    const ITEM_B: u32 = 20;

    #[test]
    fn read_locks_are_shared_and_write_locks_are_exclusive() {
        let mut locks = Locks::default();
        assert_eq!(locks.acquire(1, ITEM_A, Shared), LockResult::Granted);
        assert_eq!(locks.acquire(2, ITEM_A, Shared), LockResult::Granted);
        assert_eq!(locks.acquire(3, ITEM_A, Exclusive), LockResult::Waits);
        assert_eq!(locks.acquire(4, ITEM_A, Shared), LockResult::Waits, "behind the writer");
        assert_eq!(locks.waiter_count(), 2);
        assert_eq!(locks.release_all(1), [] as [u32; 0]);
        assert_eq!(locks.release_all(2), [3]);
        assert_eq!(locks.release_all(3), [4]);
        assert_eq!(locks.release_all(4), [] as [u32; 0]);
        assert_eq!(locks, Locks::default(), "nothing is left behind");
    }

    #[test]
    fn a_holder_can_take_its_lock_again() {
        let mut locks = Locks::default();
        for mode in [Shared, Shared, Exclusive, Shared, Exclusive] {
            assert_eq!(locks.acquire(1, ITEM_A, mode), LockResult::Granted);
        }
        assert_eq!(locks.acquire(2, ITEM_A, Shared), LockResult::Waits);
        assert_eq!(locks.release_all(1), [2]);
    }

    #[test]
    fn a_lock_upgrade_goes_before_the_queue() {
        let mut locks = Locks::default();
        for reader in [1, 2] {
            locks.acquire(reader, ITEM_A, Shared);
        }
        locks.acquire(3, ITEM_A, Exclusive);
        assert_eq!(locks.acquire(1, ITEM_A, Exclusive), LockResult::Waits);
        assert_eq!(locks.release_all(2), [1]);
        assert_eq!(locks.release_all(1), [3]);
    }

    #[test]
    fn two_readers_that_both_want_to_write_are_a_deadlock() {
        let mut locks = Locks::default();
        for reader in [1, 2] {
            locks.acquire(reader, ITEM_A, Shared);
        }
        assert_eq!(locks.acquire(1, ITEM_A, Exclusive), LockResult::Waits);
        assert_eq!(locks.acquire(2, ITEM_A, Exclusive), LockResult::Deadlock);
        assert_eq!(locks.release_all(2), [1], "the victim makes room");
    }

    #[test]
    fn deferred_detection_finds_only_the_members_of_a_cycle() {
        let mut locks = Locks { defers_detection: true, ..Locks::default() };
        locks.acquire(1, ITEM_A, Exclusive);
        locks.acquire(2, ITEM_B, Exclusive);
        assert_eq!(locks.acquire(1, ITEM_B, Exclusive), LockResult::Waits);
        assert!(!locks.is_deadlocked(1));
        assert_eq!(locks.acquire(2, ITEM_A, Exclusive), LockResult::Waits);
        assert_eq!(locks.acquire(3, ITEM_A, Exclusive), LockResult::Waits);
        let deadlocked = [1, 2, 3].map(|transaction| locks.is_deadlocked(transaction));
        assert_eq!(deadlocked, [true, true, false]);
        assert_eq!(locks.release_all(1), [2]);
        assert_eq!(locks.waiter_count(), 1);
        assert_eq!(locks.new_heads, [3]);
    }

    #[test]
    fn the_head_of_a_queue_is_part_of_the_cycle_behind_it() {
        let mut locks = Locks { defers_detection: true, ..Locks::default() };
        for (transaction, item) in [(1, ITEM_A), (2, ITEM_B), (3, ITEM_A), (1, ITEM_B), (2, ITEM_A)]
        {
            locks.acquire(transaction, item, Exclusive);
        }
        assert!(locks.is_deadlocked(3));
        assert_eq!(locks.release_all(3), [] as [u32; 0]);
        assert_eq!(locks.new_heads, [2]);
        assert!(locks.is_deadlocked(2));
    }

    #[test]
    fn an_aborted_waiter_leaves_the_queue() {
        let mut locks = Locks::default();
        locks.acquire(1, ITEM_A, Shared);
        assert_eq!(locks.acquire(2, ITEM_A, Exclusive), LockResult::Waits);
        assert_eq!(locks.acquire(3, ITEM_A, Shared), LockResult::Waits);
        assert_eq!(locks.release_all(2), [3]);
    }

    #[test]
    fn a_cycle_over_several_locks_is_a_deadlock() {
        let mut locks = Locks::default();
        for (transaction, item) in [(1, ITEM_A), (2, ITEM_B), (3, 30)] {
            locks.acquire(transaction, item, Exclusive);
        }
        assert_eq!(locks.acquire(1, ITEM_B, Exclusive), LockResult::Waits);
        assert_eq!(locks.acquire(2, 30, Shared), LockResult::Waits);
        assert_eq!(locks.acquire(4, ITEM_A, Shared), LockResult::Waits, "not in the circle");
        assert_eq!(locks.acquire(3, ITEM_A, Shared), LockResult::Deadlock);
        assert_eq!(locks.release_all(3), [2]);
        assert_eq!(locks.release_all(2), [1]);
        assert_eq!(locks.release_all(1), [4]);
    }
}
