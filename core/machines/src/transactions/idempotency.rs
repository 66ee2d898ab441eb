//! Idempotency keys: every attempt of an operation carries the same key, and the server executes only the first.
//!
//! ```text
//! unknown -- first attempt --> running -- its answer --> done -- lifetime over, or memory lost --> unknown
//!                              another waits,            another gets
//!                              or is refused             the same answer
//! ```
//!
//! Use them when callers must retry operations that are not idempotent. They cost one record per operation. The record must exist before
//! the work starts, survive crashes, and outlive the last retry.
//!
//! Sources: IETF draft "The Idempotency-Key HTTP Header Field", section 2; Helland 2012, "Idempotence is not a medical condition".

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Instant;

/// How to handle a duplicate that arrives while the original attempt is still running.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Overlap {
    /// The duplicate waits for the original's response.
    Wait,
    /// The duplicate is rejected, and may be retried later.
    Refuse,
    /// The duplicate also executes, as on a server that records a key only on completion.
    Ignore,
}

/// The result of checking an attempt's idempotency key. `A` is the response type.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Admission<A> {
    /// Execute the attempt, then call [`IdempotencyKeys::finish`].
    Runs,
    /// The attempt is queued behind a running attempt with the same key.
    Waits,
    /// The attempt is rejected, because another with the same key is running.
    Busy,
    /// The operation has already completed, with this response.
    Done(A),
}

/// A server's table of idempotency keys `K` and their responses `A`. `T` identifies a waiting attempt.
///
/// The [module documentation](self) shows the life cycle of a key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct IdempotencyKeys<K, T, A> {
    /// Volatile: the keys in progress, with their waiting duplicates.
    in_progress: SortedMap<K, Vec<T>>,
    /// The cached response of each completed key.
    cached_responses: SortedMap<K, A>,
    /// The expiry time of each completed key, earliest first.
    expiries: VecDeque<(Instant, K)>,
}

impl<K, T, A> Default for IdempotencyKeys<K, T, A> {
    fn default() -> Self {
        Self {
            in_progress: SortedMap::new(),
            cached_responses: SortedMap::new(),
            expiries: VecDeque::new(),
        }
    }
}

impl<K: Ord + Copy, T, A: Copy> IdempotencyKeys<K, T, A> {
    /// Checks an attempt's key, and decides whether the attempt executes.
    pub fn admit(&mut self, now: Instant, key: K, attempt: T, overlap: Overlap) -> Admission<A> {
        self.expire(now);
        if let Some(answer) = self.cached_responses.get(&key) {
            return Admission::Done(*answer);
        }
        match (self.in_progress.get_mut(&key), overlap) {
            (Some(duplicates), Overlap::Wait) => {
                duplicates.push(attempt);
                Admission::Waits
            }
            (Some(_), Overlap::Refuse) => Admission::Busy,
            (Some(_), Overlap::Ignore) | (None, _) => {
                self.in_progress.entry(key).or_default();
                Admission::Runs
            }
        }
    }

    /// Completes an attempt, and returns the duplicates that waited for it. The response is cached until `until`, or not at all for `None`.
    pub fn finish(&mut self, key: K, answer: A, until: Option<Instant>) -> Vec<T> {
        if let Some(until) = until {
            self.cached_responses.entry(key).or_insert_with(|| {
                self.expiries.push_back((until, key));
                answer
            });
        }
        self.in_progress.remove(&key).unwrap_or_default()
    }

    /// Simulates a crash: drops the running attempts and every key that is not durable.
    pub fn crash(&mut self, is_durable: impl Fn(&K) -> bool) {
        self.in_progress.clear();
        self.cached_responses.retain(|key, _| is_durable(key));
        self.expiries.retain(|(_, key)| is_durable(key));
    }

    fn expire(&mut self, now: Instant) {
        while let Some((expiry, key)) = self.expiries.front()
            && *expiry <= now
        {
            self.cached_responses.remove(key);
            self.expiries.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Admission::{Busy, Done, Runs, Waits};
    use super::*;

    #[test]
    fn a_key_executes_once_and_caches_its_response_until_expiry() {
        for (overlap, second_admission, waiters) in [
            (Overlap::Wait, Waits, vec!['b']),
            (Overlap::Refuse, Busy, vec![]),
            (Overlap::Ignore, Runs, vec![]),
        ] {
            let mut keys = IdempotencyKeys::default();
            assert_eq!(keys.admit(Instant(0), 7, 'a', overlap), Runs);
            assert_eq!(keys.admit(Instant(1), 7, 'b', overlap), second_admission);
            assert_eq!(keys.finish(7, "paid", Some(Instant(10))), waiters);
            assert_eq!(keys.admit(Instant(9), 7, 'c', overlap), Done("paid"));
            assert_eq!(keys.admit(Instant(10), 7, 'd', overlap), Runs);
        }
    }

    #[test]
    fn a_crash_keeps_the_durable_responses() {
        let mut keys = IdempotencyKeys::default();
        let admit = |keys: &mut IdempotencyKeys<_, _, _>| {
            [1, 2, 3].map(|key| keys.admit(Instant(0), key, (), Overlap::Wait))
        };
        admit(&mut keys);
        keys.finish(1, "paid", Some(Instant::NEVER));
        keys.finish(2, "paid", Some(Instant::NEVER));
        keys.crash(|key| *key == 1);
        assert_eq!(admit(&mut keys), [Done("paid"), Runs, Runs]);
    }
}
