//! A fixed set of timers, each with at most one pending expiry.

use super::TimerKey;

/// Generation counters for `N` timers, with which a driver recognises stale expiries.
#[derive(Clone, Debug)]
pub struct Timers<const N: usize>([u32; N]);

impl<const N: usize> Default for Timers<N> {
    fn default() -> Self {
        Self([0; N])
    }
}

impl<const N: usize> Timers<N> {
    /// Starts a new generation of `timer`, which must be below `N`, and invalidates its earlier keys.
    pub fn set(&mut self, timer: usize) -> TimerKey {
        self.0[timer] += 1;
        TimerKey { timer: timer as u32, setting: self.0[timer] }
    }

    /// The index of the expired timer; `None` if the key is stale.
    pub fn expired(&self, key: TimerKey) -> Option<usize> {
        let timer = key.timer as usize;
        (self.0[timer] == key.setting).then_some(timer)
    }

    /// Cancels all timers.
    pub fn stop(&mut self) {
        for generation in &mut self.0 {
            *generation += 1;
        }
    }
}
