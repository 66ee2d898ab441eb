//! Distributed locks with leases and fencing tokens.
//!
//! ```text
//! acquire 7 --> token 33                    the store has seen 34 and refuses 33 (fencing)
//!               |--- lease ---|                          ^
//! (a pause)     |==================== still at work =====|
//! acquire 7 .................. token 34 ---> writes
//! ```
//!
//! A lease frees a lock whose holder has crashed. A holder that is only slow does not know that its lease has expired, so two holders may
//! work at once. Only the store that they write to can reject the stale one, by its fencing token.
//!
//! The caller tracks time and reports lease expiry. A crash loses all locks, so none is granted until every earlier lease must have
//! expired. Tokens keep increasing across crashes.
//!
//! Sources: Gray and Cheriton 1989, "Leases"; Burrows 2006, "The Chubby lock service", section 2.4 (sequencers); Kleppmann
//! 2016, "How to do distributed locking" (fencing).

use netsplit_base::collections::SortedMap;
use std::collections::VecDeque;

/// A granted lock with its fencing token. `T` identifies an owner.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Grant<T> {
    /// The client that now holds the lock.
    pub owner: T,
    /// The key that identifies the lock.
    pub key: u32,
    /// The fencing token, which exceeds that of every earlier grant.
    pub token: u32,
}

/// A lock service that grants leases in FIFO order. The [module documentation](self) explains expiry and fencing.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Leases<T> {
    held_locks: SortedMap<u32, HeldLock<T>>,
    /// The last fencing token issued.
    last_token: u32,
    /// Requests queued during the grace period after a crash; `None` outside that period.
    grace_queue: Option<Vec<(u32, T)>>,
}

/// A held lock.
#[derive(Clone, PartialEq, Eq, Debug)]
struct HeldLock<T> {
    token: u32,
    waiters: VecDeque<T>,
}

impl<T> Default for Leases<T> {
    fn default() -> Self {
        Self { held_locks: SortedMap::new(), last_token: 0, grace_queue: None }
    }
}

impl<T> Leases<T> {
    /// Restores the lock table after a failover, from the last fencing token issued and the `(key, token)` pair of each held lock.
    pub fn restored(last_token: u32, held: impl IntoIterator<Item = (u32, u32)>) -> Self {
        let lock = |(key, token)| {
            let waiters = VecDeque::new();
            (key, HeldLock { token, waiters })
        };
        Self { held_locks: held.into_iter().map(lock).collect(), last_token, grace_queue: None }
    }

    /// Grants a lock, or queues the request and returns `None`.
    pub fn acquire(&mut self, key: u32, owner: T) -> Option<Grant<T>> {
        if let Some(grace_queue) = &mut self.grace_queue {
            grace_queue.push((key, owner));
            return None;
        }
        if let Some(lock) = self.held_locks.get_mut(&key) {
            lock.waiters.push_back(owner);
            return None;
        }
        Some(self.grant(key, owner, VecDeque::new()))
    }

    /// Releases or expires the lease with this token, and grants the lock to the next waiter, if any. A stale token has no effect.
    #[doc(alias = "release")]
    pub fn end(&mut self, key: u32, token: u32) -> Option<Grant<T>> {
        self.held_locks.get(&key).filter(|lock| lock.token == token)?;
        let mut waiters = self.held_locks.remove(&key)?.waiters;
        let next_owner = waiters.pop_front()?;
        Some(self.grant(key, next_owner, waiters))
    }

    /// Removes the first matching request from the queue of a lock, and returns its owner.
    pub fn cancel(&mut self, key: u32, matches: impl Fn(&T) -> bool) -> Option<T> {
        if let Some(grace_queue) = &mut self.grace_queue {
            let index = grace_queue
                .iter()
                .position(|(requested_key, owner)| *requested_key == key && matches(owner))?;
            return Some(grace_queue.remove(index).1);
        }
        let waiters = &mut self.held_locks.get_mut(&key)?.waiters;
        waiters.remove(waiters.iter().position(matches)?)
    }

    fn grant(&mut self, key: u32, owner: T, waiting: VecDeque<T>) -> Grant<T> {
        self.last_token += 1;
        let token = self.last_token;
        self.held_locks.insert(key, HeldLock { token, waiters: waiting });
        Grant { owner, key, token }
    }

    /// Simulates a crash: drops all locks and waiters, but keeps the token counter. New requests queue until [`Self::open`].
    pub fn crash(&mut self) {
        self.held_locks.clear();
        self.grace_queue = Some(Vec::new());
    }

    /// Ends the grace period after a crash, once all earlier leases have expired. Returns the grants to queued requests.
    pub fn open(&mut self) -> Vec<Grant<T>> {
        let grace_queue = self.grace_queue.take().unwrap_or_default().into_iter();
        grace_queue.filter_map(|(key, owner)| self.acquire(key, owner)).collect()
    }

    /// Number of held locks.
    pub fn held(&self) -> usize {
        self.held_locks.len()
    }

    /// Number of requests that wait for a lock.
    pub fn waiting(&self) -> usize {
        let queue_lengths = self.held_locks.values().map(|lock| lock.waiters.len());
        queue_lengths.sum::<usize>() + self.grace_queue.as_ref().map_or(0, Vec::len)
    }
}

/// The highest fencing token that a store has seen for each lock, used to detect stale holders. `T` identifies an owner.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fence<T>(SortedMap<u32, (u32, T)>);

impl<T> Default for Fence<T> {
    fn default() -> Self {
        Self(SortedMap::new())
    }
}

impl<T: Copy> Fence<T> {
    /// Records that `owner` presented fencing token `token` for lock `key`. Only the highest token per lock is kept.
    pub fn pass(&mut self, key: u32, token: u32, owner: T) {
        if self.0.get(&key).is_none_or(|(newest, _)| *newest < token) {
            self.0.insert(key, (token, owner));
        }
    }

    /// Checks whether fencing token `token` is stale for lock `key`. Returns the owner of the highest token seen if so, and `None` otherwise.
    pub fn newer(&self, key: u32, token: u32) -> Option<T> {
        let newest = self.0.get(&key).filter(|(newest, _)| *newest > token);
        newest.map(|(_, owner)| *owner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn grant(owner: char, key: u32, token: u32) -> Grant<char> {
        Grant { owner, key, token }
    }

    #[test]
    fn a_lock_has_one_holder_and_a_fifo_queue() {
        let mut leases = Leases::default();
        assert_eq!(leases.acquire(7, 'a'), Some(grant('a', 7, 1)));
        assert_eq!(leases.acquire(7, 'b'), None);
        assert_eq!(leases.acquire(7, 'c'), None);
        assert_eq!(leases.acquire(8, 'd'), Some(grant('d', 8, 2)), "another lock");
        assert_eq!((leases.held(), leases.waiting()), (2, 2));
        assert_eq!(leases.end(7, 1), Some(grant('b', 7, 3)));
        assert_eq!(leases.end(7, 3), Some(grant('c', 7, 4)));
        assert_eq!(leases.end(7, 4), None);
        assert_eq!((leases.held(), leases.waiting()), (1, 0));
    }

    #[test]
    fn a_late_release_does_not_end_the_next_lease() {
        let mut leases = Leases::default();
        leases.acquire(7, 'a');
        leases.acquire(7, 'b');
        assert_eq!(leases.end(7, 1), Some(grant('b', 7, 2)), "time is over");
        assert_eq!(leases.end(7, 1), None, "a gives it back");
        assert_eq!(leases.held(), 1, "b has it still");
    }

    #[test]
    fn a_fence_rejects_a_stale_token() {
        let mut fence = Fence::default();
        fence.pass(7, 33, 'a');
        assert_eq!(fence.newer(7, 33), None);
        fence.pass(7, 34, 'b');
        fence.pass(7, 33, 'a');
        assert_eq!(fence.newer(7, 33), Some('b'));
        assert_eq!(fence.newer(7, 34), None);
        assert_eq!(fence.newer(8, 1), None, "another lock");
    }

    #[test]
    fn after_a_crash_no_lock_is_granted_until_old_leases_have_expired() {
        let mut leases = Leases::default();
        leases.acquire(7, 'a');
        leases.crash();
        assert_eq!(leases.acquire(7, 'b'), None);
        assert_eq!(leases.acquire(7, 'c'), None);
        assert_eq!(leases.waiting(), 2);
        let grants = leases.open();
        assert_eq!(grants, [grant('b', 7, 2)], "tokens go on");
        assert_eq!(leases.end(7, 2), Some(grant('c', 7, 3)));
    }
}
