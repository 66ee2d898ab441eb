//! Timers identified by a key.

use netsplit_base::internal::SortedMap;

use crate::driver::TimerKey;

/// Keyed timers: at most one running timer for each key `K`.
#[doc(alias = "KeyedTimers")]
pub struct Alarms<K> {
    /// The number of this group of timers in its process.
    timer: u32,
    settings: u32,
    things: SortedMap<u32, K>,
    running: SortedMap<K, u32>,
}

impl<K: Copy + Ord> Alarms<K> {
    /// Creates an empty set of timers. Every [`TimerKey`] that it issues has the timer id `timer`.
    pub fn new(timer: u32) -> Self {
        Self {
            timer,
            settings: 0,
            things: SortedMap::new(),
            running: SortedMap::new(),
        }
    }

    /// Sets the timer for a key, replacing any earlier one.
    pub fn set(&mut self, thing: K) -> TimerKey {
        self.cancel(thing);
        self.settings += 1;
        self.things.insert(self.settings, thing);
        self.running.insert(thing, self.settings);
        TimerKey {
            timer: self.timer,
            setting: self.settings,
        }
    }

    /// Cancels the timer for a key, if it is running.
    pub fn cancel(&mut self, thing: K) {
        if let Some(setting) = self.running.remove(&thing) {
            self.things.remove(&setting);
        }
    }

    /// Maps the [`TimerKey`] of an expired timer to the key `K` that it was set for; `None` if the timer was cancelled or replaced.
    pub fn ran_out(&mut self, key: TimerKey) -> Option<K> {
        let thing = self.things.remove(&key.setting)?;
        self.running.remove(&thing);
        Some(thing)
    }

    /// Cancels all timers.
    pub fn clear(&mut self) {
        self.things.clear();
        self.running.clear();
    }
}
