//! Idempotency keys: all attempts at an operation bring the same key, and the server carries out only the first.
//!
//! ```text
//! unknown -- first attempt --> running -- its answer --> done -- lifetime over, or memory lost --> unknown
//!                              another waits,            another gets
//!                              or is refused             the same answer
//! ```
//!
//! Use them where a caller must repeat what may not be done twice. They cost a record for each operation, and help only if that record
//! outlives the last attempt and every crash, and is there before the work begins.
//!
//! Sources: IETF draft "The Idempotency-Key HTTP Header Field", section 2; Helland 2012, "Idempotence is not a medical condition".

use std::collections::{BTreeMap, VecDeque};

use netsplit_base::time::Instant;

/// Treatment of an attempt that comes while another one with its key is running.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Overlap {
    /// It waits for the answer of that one.
    Wait,
    /// It is told to come again.
    Refuse,
    /// It runs too: a key is noted only with its answer.
    Ignore,
}

/// Fate of an attempt. `A` is an answer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Admission<A> {
    /// It is carried out; [`IdempotencyKeys::finish`] tells its end.
    Runs,
    /// It waits for one that is running.
    Waits,
    /// It is refused, because one is running.
    Busy,
    /// It was done before, with this answer.
    Done(A),
}

/// The keys `K` that a server knows. `T` identifies an attempt that waits.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct IdempotencyKeys<K, T, A> {
    /// Volatile: keys without an answer yet, with those who wait for it.
    running: BTreeMap<K, Vec<T>>,
    /// The first answer of each key.
    done: BTreeMap<K, A>,
    /// The same keys with the ends of their lifetimes, the earliest first.
    ends: VecDeque<(Instant, K)>,
}

impl<K, T, A> Default for IdempotencyKeys<K, T, A> {
    fn default() -> Self {
        Self {
            running: BTreeMap::new(),
            done: BTreeMap::new(),
            ends: VecDeque::new(),
        }
    }
}

impl<K: Ord + Copy, T, A: Copy> IdempotencyKeys<K, T, A> {
    /// An attempt comes.
    pub fn admit(&mut self, now: Instant, key: K, attempt: T, overlap: Overlap) -> Admission<A> {
        self.expire(now);
        if let Some(answer) = self.done.get(&key) {
            return Admission::Done(*answer);
        }
        match (self.running.get_mut(&key), overlap) {
            (Some(waiting), Overlap::Wait) => {
                waiting.push(attempt);
                Admission::Waits
            }
            (Some(_), Overlap::Refuse) => Admission::Busy,
            (Some(_), Overlap::Ignore) | (None, _) => {
                self.running.entry(key).or_default();
                Admission::Runs
            }
        }
    }

    /// An attempt has its answer, which is kept until a moment, or not at all. Returns those who waited for it.
    pub fn finish(&mut self, key: K, answer: A, until: Option<Instant>) -> Vec<T> {
        if let Some(until) = until {
            self.done.entry(key).or_insert_with(|| {
                self.ends.push_back((until, key));
                answer
            });
        }
        self.running.remove(&key).unwrap_or_default()
    }

    /// Memory is gone, and with it every key that the disk does not have.
    pub fn crash(&mut self, is_durable: impl Fn(&K) -> bool) {
        self.running.clear();
        self.done.retain(|key, _| is_durable(key));
        self.ends.retain(|(_, key)| is_durable(key));
    }

    fn expire(&mut self, now: Instant) {
        while let Some((until, key)) = self.ends.front()
            && *until <= now
        {
            self.done.remove(key);
            self.ends.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Admission::{Busy, Done, Runs, Waits};
    use super::*;

    #[test]
    fn a_key_runs_is_done_and_is_forgotten() {
        for (overlap, second, waiting) in [
            (Overlap::Wait, Waits, vec!['b']),
            (Overlap::Refuse, Busy, vec![]),
            (Overlap::Ignore, Runs, vec![]),
        ] {
            let mut keys = IdempotencyKeys::default();
            assert_eq!(keys.admit(Instant(0), 7, 'a', overlap), Runs);
            assert_eq!(keys.admit(Instant(1), 7, 'b', overlap), second);
            assert_eq!(keys.finish(7, "paid", Some(Instant(10))), waiting);
            assert_eq!(keys.admit(Instant(9), 7, 'c', overlap), Done("paid"));
            assert_eq!(keys.admit(Instant(10), 7, 'd', overlap), Runs);
        }
    }

    #[test]
    fn a_crash_leaves_the_answers_that_the_disk_has() {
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
