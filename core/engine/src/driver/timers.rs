//! Timers of which each runs once at most.

use super::TimerKey;

/// Numbers of `N` timers by which a driver tells whether one was set anew since.
#[derive(Debug)]
pub struct Timers<const N: usize>([u32; N]);

impl<const N: usize> Default for Timers<N> {
    fn default() -> Self {
        Self([0; N])
    }
}

impl<const N: usize> Timers<N> {
    /// Sets or stops a timer, which is below `N`: its earlier settings are void.
    pub fn set(&mut self, timer: usize) -> TimerKey {
        self.0[timer] += 1;
        TimerKey {
            timer: timer as u32,
            setting: self.0[timer],
        }
    }

    /// The timer of a setting; `None` if it is void.
    pub fn expired(&self, key: TimerKey) -> Option<usize> {
        let timer = key.timer as usize;
        (self.0[timer] == key.setting).then_some(timer)
    }

    /// Stops all.
    pub fn stop(&mut self) {
        for setting in &mut self.0 {
            *setting += 1;
        }
    }
}
