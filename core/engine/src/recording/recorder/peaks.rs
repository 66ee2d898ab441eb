//! Records how close the attempts on each route come to a timeout or to a limit on concurrency.

use netsplit_base::time::Span;

use super::Recorder;

impl Recorder {
    /// Counts an attempt of the caller with this `Shape::load_balancer` index as in flight.
    #[inline]
    pub(crate) fn open_attempt(&mut self, route: u16, caller: usize) {
        let count = &mut self.open_attempts[caller];
        *count += 1;
        let series = &mut self.recording.routes[route as usize];
        series.peak_attempts = series.peak_attempts.max(*count);
    }

    /// Counts such an attempt as no longer in flight, after `duration`.
    #[inline]
    pub(crate) fn close_attempt(&mut self, route: u16, caller: usize, duration: Span) {
        let count = &mut self.open_attempts[caller];
        *count = count.saturating_sub(1);
        let series = &mut self.recording.routes[route as usize];
        series.longest_attempt = series.longest_attempt.max(duration);
    }
}
