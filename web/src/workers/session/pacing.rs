//! Decides when a newer run request replaces the run in flight. All times are in milliseconds.

/// Time without a response after which a run is replaced.
const TIMEOUT: f64 = 300.0;

/// The timeout after a run that was replaced before it drew anything. Otherwise a drag over slow runs would draw no picture.
const EXTENDED_TIMEOUT: f64 = 1000.0;

/// The shortest time during which runs are replaced after their early frame. The next run is then completed, to update the numbers.
const FRAMES_ONLY: f64 = 100.0;

/// Slow runs extend that time to this many early frames.
const FRAMES_PER_RESULT: f64 = 2.0;

/// The progress of the run in flight.
#[derive(Default)]
pub(crate) struct RunPacing {
    sent_at: f64,
    early_frame_at: Option<f64>,
    /// Start of the time during which early frames are enough.
    frames_only_since: f64,
    is_timeout_extended: bool,
}

impl RunPacing {
    /// A run is sent while no other is in flight.
    pub(crate) fn start(now: f64) -> Self {
        Self {
            sent_at: now,
            frames_only_since: now,
            ..Self::default()
        }
    }

    /// A run is sent in place of this one.
    pub(crate) fn replaced(&self, now: f64) -> Self {
        let mut next = Self::start(now);
        next.is_timeout_extended = self.early_frame_at.is_none();
        if self.is_frame_enough(now) {
            next.frames_only_since = self.frames_only_since;
        }
        next
    }

    pub(crate) fn note_early_frame(&mut self, now: f64) {
        self.early_frame_at = Some(now);
    }

    pub(crate) fn is_replaceable(&self, now: f64) -> bool {
        match self.early_frame_at {
            Some(at) => self.is_frame_enough(now) || now - at > TIMEOUT,
            None if self.is_timeout_extended => now - self.sent_at > EXTENDED_TIMEOUT,
            None => now - self.sent_at > TIMEOUT,
        }
    }

    /// True if the run has sent its early frame, and no complete result is due yet.
    fn is_frame_enough(&self, now: f64) -> bool {
        self.early_frame_at.is_some_and(|at| {
            let period = (FRAMES_PER_RESULT * (at - self.sent_at)).max(FRAMES_ONLY);
            now - self.frames_only_since < period
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The early frames and results of a drag of six seconds, in which a newer request always waits.
    fn drag(to_frame: u32, to_result: u32) -> (u32, u32) {
        let (mut pacing, mut sent) = (RunPacing::start(0.0), 0);
        let (mut frames, mut results) = (0, 0);
        for time in 1..=6000 {
            let now = f64::from(time);
            if time - sent == to_frame {
                pacing.note_early_frame(now);
                frames += 1;
            }
            if time - sent == to_result {
                (pacing, sent) = (RunPacing::start(now), time);
                results += 1;
            } else if pacing.is_replaceable(now) {
                (pacing, sent) = (pacing.replaced(now), time);
            }
        }
        (frames, results)
    }

    #[test]
    fn fast_runs_complete_after_every_100_ms() {
        assert_eq!(drag(50, 100), (80, 40));
    }

    #[test]
    fn slow_runs_draw_two_frames_for_each_result() {
        assert_eq!(drag(200, 400), (20, 10));
    }

    #[test]
    fn frames_that_take_longer_than_the_timeout_still_arrive() {
        assert_eq!(drag(400, 800).0, 8);
    }

    #[test]
    fn a_run_that_does_not_end_in_time_delays_few_frames() {
        assert_eq!(drag(50, 5000), (30, 0));
    }
}
