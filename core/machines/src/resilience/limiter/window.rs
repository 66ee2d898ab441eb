//! Fixed-window and sliding-window rate limiting.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::Grant;

/// The algorithm of a window limiter.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum WindowAlgorithm {
    /// Fixed window: the counter resets at each boundary.
    Fixed,
    /// Sliding log: stores the time of every call in the window.
    Log,
    /// Sliding window counter: the current count plus a weighted part of the previous window's.
    Sliding,
}

/// Settings of a window limiter.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct WindowSettings {
    /// The algorithm: fixed window, sliding log or sliding window counter.
    pub counting: WindowAlgorithm,
    /// Maximum number of calls admitted per window.
    pub limit: u32,
    /// Length of a window.
    pub window: Span,
}

/// A rate limiter that admits a maximum number of calls per time window.
///
/// ```text
/// calls           . . .:. .    :   |       limit 5 in 1 s
/// fixed      |--------------|--------------|    counts from 0 in each: 10 calls may pass around the border
/// log              |--------------|             remembers each call of the last second
/// sliding    |--------------|--------------|    the count of this window, and of the last one the part that the
///                     `- - - - - - -'           last second still covers
/// ```
///
/// Use it for quotas such as 1000 calls an hour. A fixed window needs one counter, but admits up to twice the limit around a boundary. A
/// sliding log is exact, but stores every call. A sliding window counter needs two counters, and is accurate for evenly spread calls.
/// Rejected calls are not counted.
///
/// Sources: Redis documentation, `INCR`, "Pattern: rate limiter"; Sari 2017, "How we built rate limiting capable of scaling to
/// millions of domains", Cloudflare, for the sliding window.
#[doc(alias = "SlidingWindow")]
#[doc(alias = "FixedWindow")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct WindowLimiter {
    settings: WindowSettings,
    /// The index of the current window, counted from time zero.
    window_index: u64,
    /// Admitted calls in the current and the previous window.
    admitted_counts: (u32, u32),
    /// The sliding log: the times of admitted calls.
    admission_times: VecDeque<Instant>,
}

impl WindowLimiter {
    /// Creates a limiter with its full quota available.
    pub fn new(settings: WindowSettings) -> Self {
        Self {
            settings,
            window_index: 0,
            admitted_counts: (0, 0),
            admission_times: VecDeque::new(),
        }
    }

    /// Replaces the settings. Changing the algorithm or the window length resets the counts.
    pub fn configure(&mut self, settings: WindowSettings) {
        let (old, new) = (self.settings, settings);
        if (old.counting, old.window) != (new.counting, new.window) {
            *self = Self::new(settings);
        }
        self.settings = settings;
    }

    /// Admits or rejects a call.
    pub fn take(&mut self, now: Instant) -> Grant {
        match self.settings.counting {
            WindowAlgorithm::Log => self.take_by_log(now),
            WindowAlgorithm::Fixed | WindowAlgorithm::Sliding => self.take_by_count(now),
        }
    }

    fn take_by_log(&mut self, now: Instant) -> Grant {
        let WindowSettings { limit, window, .. } = self.settings;
        while self.admission_times.front().is_some_and(|at| *at + window <= now) {
            self.admission_times.pop_front();
        }
        if self.admission_times.len() < limit as usize {
            self.admission_times.push_back(now);
            return Grant::Now;
        }
        let oldest_expiry = self.admission_times.front().map_or(now, |at| *at + window);
        Grant::Denied(oldest_expiry - now)
    }

    fn take_by_count(&mut self, now: Instant) -> Grant {
        let WindowSettings { limit, window, .. } = self.settings;
        self.advance_to(now.0 / window.0.max(1));
        let time_left = Span(window.0 - now.0 % window.0.max(1));
        let call_weight = u128::from(window.0);
        let used_weight = u128::from(self.admitted_counts.0) * call_weight
            + self.previous_window_weight(time_left);
        if used_weight + call_weight > u128::from(limit) * call_weight {
            return Grant::Denied(time_left);
        }
        self.admitted_counts.0 += 1;
        Grant::Now
    }

    /// The previous window's weighted count, in call-nanoseconds. `left` is the time remaining in the current window.
    fn previous_window_weight(&self, left: Span) -> u128 {
        match self.settings.counting {
            WindowAlgorithm::Sliding => u128::from(self.admitted_counts.1) * u128::from(left.0),
            WindowAlgorithm::Fixed | WindowAlgorithm::Log => 0,
        }
    }

    /// Advances to the window with the given index. If the clock was set back, the current window continues.
    fn advance_to(&mut self, window_index: u64) {
        if window_index <= self.window_index {
            return;
        }
        let previous_count =
            if window_index == self.window_index + 1 { self.admitted_counts.0 } else { 0 };
        self.admitted_counts = (0, previous_count);
        self.window_index = window_index;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    fn limiter(counting: WindowAlgorithm) -> WindowLimiter {
        WindowLimiter::new(WindowSettings { counting, limit: 10, window: Span::from_millis(1000) })
    }

    /// Makes `calls` calls at each of the given times, and returns how many were admitted each time.
    fn count_admitted(limiter: &mut WindowLimiter, calls: u32, times_ms: &[u64]) -> Vec<u32> {
        let admit_burst = |millis: &u64| {
            let admissions = (0..calls).map(|_| u32::from(limiter.take(at(*millis)) == Grant::Now));
            admissions.sum()
        };
        times_ms.iter().map(admit_burst).collect()
    }

    #[test]
    fn only_fixed_windows_admit_twice_the_limit_at_a_boundary() {
        let times_ms = [990, 1010, 1500, 1995];
        for (counting, expected) in [
            (WindowAlgorithm::Fixed, [10, 10, 0, 0]),
            (WindowAlgorithm::Log, [10, 0, 0, 10]),
            // The previous window has a weight of 99 % at first, 50 % at 1.5 s, and almost 0 at the end.
            (WindowAlgorithm::Sliding, [10, 0, 5, 4]),
        ] {
            let mut limiter = limiter(counting);
            assert_eq!(count_admitted(&mut limiter, 20, &times_ms), expected, "{counting:?}");
        }
    }

    #[test]
    fn a_rejection_gives_the_retry_after_delay() {
        for (counting, wait) in [
            (WindowAlgorithm::Fixed, 700),
            (WindowAlgorithm::Log, 900),
            (WindowAlgorithm::Sliding, 700),
        ] {
            let mut limiter = limiter(counting);
            assert_eq!(count_admitted(&mut limiter, 10, &[200]), [10]);
            let denial = Grant::Denied(Span::from_millis(wait));
            assert_eq!(limiter.take(at(300)), denial, "{counting:?}");
        }
    }

    #[test]
    fn a_new_window_length_resets_the_count_and_a_clock_set_back_does_not() {
        let mut limiter = limiter(WindowAlgorithm::Fixed);
        assert_eq!(count_admitted(&mut limiter, 20, &[5000, 4000, 6000]), [10, 0, 10]);
        let settings = WindowSettings { window: Span::from_millis(100), ..limiter.settings };
        limiter.configure(settings);
        assert_eq!(count_admitted(&mut limiter, 20, &[6050]), [10]);
    }
}
