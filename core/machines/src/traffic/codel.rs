//! Controlled delay (`CoDel`) queue management.

use netsplit_base::time::{Instant, Span};

/// Settings of `CoDel`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct CoDelSettings {
    /// Target queueing delay. Default: 5 ms.
    pub target: Span,
    /// How long the delay may exceed the target before drops start. Default: 100 ms.
    pub interval: Span,
}

impl Default for CoDelSettings {
    fn default() -> Self {
        Self { target: Span::from_millis(5), interval: Span::from_millis(100) }
    }
}

/// Controlled delay (`CoDel`) load shedding, which drops requests based on queueing delay instead of queue length.
///
/// ```text
/// waited  ..::::::||||||||||||||||||||||||::..
/// target ----------------------------------------
///               |<- interval ->x     x   x  x x      dropped: more and more often, until the wait is below the target
/// ```
///
/// A queue that drains regularly absorbs bursts, whereas a standing queue only adds delay. Once the delay has stayed above the target for a
/// whole interval, `CoDel` drops the oldest request, and after the nth drop waits `interval / sqrt(n)` for the next. It needs no tuning to
/// the server's speed. The cost is dropping requests that would have completed late.
///
/// Source: Nichols and others 2018, RFC 8289, "Controlled Delay Active Queue Management", section 5.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct CoDel {
    /// The time at which the queue delay will have been above the target for a whole interval.
    standing_from: Option<Instant>,
    /// True in the dropping state.
    is_dropping: bool,
    next_drop_at: Instant,
    /// The drop count, which sets the drop rate. `last_count` is its value when dropping last started.
    drop_count: u32,
    last_count: u32,
}

/// Dropping resumes at its previous rate if it restarts within this many intervals.
const RESUME_INTERVALS: u64 = 16;

impl CoDel {
    /// True if the request at the head of the queue should be dropped. `waited` is its queueing delay, and `last` is true if it is the only
    /// queued request.
    pub fn drops(
        &mut self,
        now: Instant,
        waited: Span,
        last: bool,
        settings: CoDelSettings,
    ) -> bool {
        let is_standing = self.has_standing_queue(now, waited, last, settings);
        let should_drop = is_standing && (!self.is_dropping || now >= self.next_drop_at);
        if should_drop && self.is_dropping {
            self.drop_count += 1;
            self.next_drop_at = self.next_drop_time(self.next_drop_at, settings.interval);
        } else if should_drop {
            self.start_dropping(now, settings.interval);
        }
        self.is_dropping = is_standing && (self.is_dropping || should_drop);
        should_drop
    }

    /// True if the queueing delay has stayed above the target for a whole interval.
    fn has_standing_queue(
        &mut self,
        now: Instant,
        queue_delay: Span,
        is_only_request: bool,
        settings: CoDelSettings,
    ) -> bool {
        if queue_delay < settings.target || is_only_request {
            self.standing_from = None;
            return false;
        }
        let standing_at = *self.standing_from.get_or_insert(now + settings.interval);
        now >= standing_at
    }

    /// Enters the dropping state. If dropping stopped only recently, it resumes at the previous rate.
    fn start_dropping(&mut self, now: Instant, interval: Span) {
        let previous_drops = self.drop_count - self.last_count;
        let dropped_recently = now - self.next_drop_at < interval * RESUME_INTERVALS;
        self.drop_count = if dropped_recently && previous_drops > 1 { previous_drops } else { 1 };
        self.last_count = self.drop_count;
        self.next_drop_at = self.next_drop_time(now, interval);
    }

    fn next_drop_time(&self, at: Instant, interval: Span) -> Instant {
        at + interval.scaled(1.0 / f64::from(self.drop_count).sqrt())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: u64 = 1_000_000;

    /// The drop times of a standing queue, in milliseconds since the first drop.
    fn drop_times(codel: &mut CoDel, from: u64, to: u64) -> Vec<f64> {
        let settings = CoDelSettings::default();
        let mut times = Vec::new();
        for tick in from * 1000..to * 1000 {
            let now = Instant(tick * MS / 1000);
            if codel.drops(now, Span::from_millis(50), false, settings) {
                times.push(now);
            }
        }
        times.iter().map(|at| (*at - times[0]).as_millis()).collect()
    }

    #[test]
    fn drop_times_follow_the_control_law() {
        let times = drop_times(&mut CoDel::default(), 0, 2100);
        let expected = [
            0.0, 100.0, 170.711, 228.446, 278.446, 323.167, 363.992, 401.788, 437.144, 470.477,
            502.100,
        ];
        for (actual, expected) in times.iter().zip(expected) {
            assert!((actual - expected).abs() < 0.01, "{actual}, not {expected}");
        }
        for (drop_index, expected) in [(20, 759.526), (50, 1275.237), (100, 1858.960)] {
            let actual = times[drop_index];
            assert!((actual - expected).abs() < 0.1, "{drop_index}: {actual}, not {expected}");
        }
    }

    #[test]
    fn a_queue_that_drains_drops_nothing() {
        let mut codel = CoDel::default();
        let settings = CoDelSettings::default();
        for tick in 0..10_000 {
            let is_only_request = tick % 90 == 0;
            let now = Instant(tick * MS);
            assert!(!codel.drops(now, Span::from_millis(50), is_only_request, settings));
        }
    }

    #[test]
    fn dropping_resumes_at_the_previous_rate_after_a_short_break() {
        let mut codel = CoDel::default();
        let initial_drops = drop_times(&mut codel, 0, 1000);
        codel.drops(Instant(1000 * MS), Span::ZERO, false, CoDelSettings::default());
        let resumed_drops = drop_times(&mut codel, 1001, 2000);
        assert!(
            resumed_drops.len() > initial_drops.len() + 10,
            "{} {}",
            initial_drops.len(),
            resumed_drops.len()
        );
    }
}
