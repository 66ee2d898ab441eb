//! Timers identified by a key.

use netsplit_base::collections::{IdMap, SortedMap};

use crate::driver::TimerKey;

/// Keyed timers: at most one running timer for each key `K`.
#[derive(Clone)]
pub struct KeyedTimers<K> {
    /// The timer id shared by all timers in this set. It distinguishes them from the process's other timers.
    timer_id: u32,
    generation: u32,
    keys_by_generation: IdMap<K>,
    running: SortedMap<K, u32>,
}

impl<K: Copy + Ord> KeyedTimers<K> {
    /// Creates an empty set of timers. Every [`TimerKey`] that it issues has the timer id `timer`.
    pub fn new(timer: u32) -> Self {
        Self {
            timer_id: timer,
            generation: 0,
            keys_by_generation: IdMap::default(),
            running: SortedMap::new(),
        }
    }

    /// Sets the timer for a key, replacing any earlier one.
    pub fn set(&mut self, key: K) -> TimerKey {
        self.cancel(key);
        self.generation += 1;
        self.keys_by_generation.push(self.generation, key);
        self.running.insert(key, self.generation);
        debug_assert_eq!(self.keys_by_generation.len(), self.running.len(), "a key has two timers");
        TimerKey { timer: self.timer_id, setting: self.generation }
    }

    /// Cancels the timer for a key, if it is running.
    pub fn cancel(&mut self, key: K) {
        if let Some(generation) = self.running.remove(&key) {
            self.keys_by_generation.remove(generation);
        }
    }

    /// Maps the [`TimerKey`] of an expired timer to the key `K` that it was set for; `None` if the timer was cancelled or replaced.
    pub fn ran_out(&mut self, key: TimerKey) -> Option<K> {
        let expired_key = self.keys_by_generation.remove(key.setting)?;
        self.running.remove(&expired_key);
        Some(expired_key)
    }

    /// Cancels all timers.
    pub fn clear(&mut self) {
        self.keys_by_generation.clear();
        self.running.clear();
    }
}
