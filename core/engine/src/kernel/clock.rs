//! Clock of a host, which may be ahead or behind, fast or slow.

use netsplit_base::time::Instant;

/// A host's clock, with an offset and a drift rate relative to simulation time.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Clock {
    adjusted_at: Instant,
    reading_at_adjustment: Instant,
    rate: f64,
}

impl Default for Clock {
    fn default() -> Self {
        Self { adjusted_at: Instant::ZERO, reading_at_adjustment: Instant::ZERO, rate: 1.0 }
    }
}

impl Clock {
    /// An accurate clock that shows `epoch` at the start of the run.
    pub(crate) fn starting_at(epoch: Instant) -> Self {
        Self { reading_at_adjustment: epoch, ..Self::default() }
    }

    /// The local time at simulation time `now`.
    pub(crate) fn shows(&self, now: Instant) -> Instant {
        let elapsed = now - self.adjusted_at;
        self.reading_at_adjustment
            + if self.rate == 1.0 { elapsed } else { elapsed.scaled(self.rate) }
    }

    /// Steps the clock by `jump` nanoseconds and sets its `rate` (1 means no drift). The local time never goes below zero.
    pub(crate) fn adjust(&mut self, now: Instant, jump: i64, rate: f64) {
        let local_time = Instant(self.shows(now).0.saturating_add_signed(jump));
        *self = Self { adjusted_at: now, reading_at_adjustment: local_time, rate };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_steps_and_drifts() {
        let mut clock = Clock::default();
        assert_eq!(clock.shows(Instant(100)), Instant(100));
        clock.adjust(Instant(100), 50, 2.0);
        assert_eq!(clock.shows(Instant(110)), Instant(170));
        clock.adjust(Instant(110), -1000, 1.0);
        assert_eq!(clock.shows(Instant(115)), Instant(5));
    }
}
