//! Deadline propagation.

use netsplit_base::time::{Instant, Span};

/// A request deadline on the local clock: the time after which a response is useless.
///
/// ```text
/// A's clock   0 ----------- 300 ms gone ---------- 1 s: deadline
///                  call, "700 ms left" \
/// B's clock                             9:00:00.050 ---------- 9:00:00.750: deadline
/// ```
///
/// Propagate it through nested calls, so that no callee starts work for a caller that has given up. Clocks differ, so a call carries the
/// remaining duration and never an instant. Each hop's deadline is therefore later than its caller's by the network latency, unless the
/// caller subtracts a margin.
///
/// Sources: the gRPC guide "Deadlines" (the `grpc-timeout` header); Beyer et al. 2016, "Site Reliability Engineering", chapter 22, "Latency
/// and deadlines".
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Deadline(Instant);

impl Deadline {
    /// No deadline.
    pub const NONE: Self = Self(Instant::NEVER);

    /// Creates the local deadline `now + left` from an incoming request's remaining time budget. `None` means no deadline.
    pub fn on_arrival(now: Instant, left: Option<Span>) -> Self {
        left.map_or(Self::NONE, |left| Self(now + left))
    }

    /// The expiry time on the local clock, or [`Instant::NEVER`] without a deadline.
    pub fn instant(self) -> Instant {
        self.0
    }

    /// True if the deadline has passed.
    pub fn is_over(self, now: Instant) -> bool {
        now >= self.0
    }

    /// The time remaining until the deadline; `None` if there is no deadline.
    pub fn left(self, now: Instant) -> Option<Span> {
        (self != Self::NONE).then(|| self.0 - now)
    }

    /// The earlier of this deadline and `now + span`.
    #[must_use]
    pub fn within(self, now: Instant, span: Span) -> Self {
        self.min(Self(now + span))
    }

    /// The time budget to propagate with an outgoing call: the remaining time minus `margin`, or `None` if there is no deadline.
    ///
    /// # Errors
    ///
    /// Returns [`DeadlineExceeded`] if the remaining time does not exceed the margin.
    pub fn to_send(self, now: Instant, margin: Span) -> Result<Option<Span>, DeadlineExceeded> {
        match self.left(now) {
            None => Ok(None),
            Some(left) if left > margin => Ok(Some(left - margin)),
            Some(_) => Err(DeadlineExceeded),
        }
    }

    /// A call's effective timeout: the smaller of `timeout` and the time until the deadline; `None` if there is neither a timeout nor a
    /// deadline.
    pub fn limit(self, now: Instant, timeout: Option<Span>) -> Option<Span> {
        match (self.left(now), timeout) {
            (Some(left), Some(timeout)) => Some(left.min(timeout)),
            (left, timeout) => left.or(timeout),
        }
    }
}

/// The deadline-exceeded error: too little time remains to make the call.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct DeadlineExceeded;

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: u64 = 3_600_000;

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    fn ms(millis: u64) -> Span {
        Span::from_millis(millis)
    }

    #[test]
    fn the_remaining_time_is_independent_of_clock_skew() {
        let deadline = Deadline::on_arrival(at(0), Some(ms(1_000)));
        let sent_budget = deadline.to_send(at(300), Span::ZERO);
        assert_eq!(sent_budget, Ok(Some(ms(700))));
        let remote_deadline = Deadline::on_arrival(at(9 * HOUR), Some(ms(700)));
        assert_eq!(remote_deadline.left(at(9 * HOUR + 600)), Some(ms(100)));
        assert!(!remote_deadline.is_over(at(9 * HOUR + 699)));
        assert!(remote_deadline.is_over(at(9 * HOUR + 700)));
    }

    /// A request makes three hops of 50 ms each, between hosts whose clocks differ by hours.
    #[test]
    fn network_delay_extends_the_deadline_at_each_hop_without_a_margin() {
        for (margin, overrun_ms) in [(ms(0), 150), (ms(50), 0)] {
            let mut deadline = Deadline::on_arrival(at(0), Some(ms(1_000)));
            let mut elapsed_ms = 0;
            for hop in 1..4 {
                let local_ms = (hop - 1) * HOUR + elapsed_ms;
                let remaining = deadline.to_send(at(local_ms), margin).expect("time is left");
                elapsed_ms += 50;
                deadline = Deadline::on_arrival(at(hop * HOUR + elapsed_ms), remaining);
            }
            assert_eq!(deadline.instant(), at(3 * HOUR + 1_000 + overrun_ms));
        }
    }

    #[test]
    fn no_call_starts_after_the_deadline() {
        let deadline = Deadline::on_arrival(at(0), Some(ms(100)));
        assert_eq!(deadline.to_send(at(60), ms(40)), Err(DeadlineExceeded));
        assert_eq!(deadline.to_send(at(200), Span::ZERO), Err(DeadlineExceeded));
        assert_eq!(Deadline::NONE.to_send(at(200), ms(40)), Ok(None));
    }

    #[test]
    fn the_shorter_of_timeout_and_deadline_applies() {
        let deadline = Deadline::on_arrival(at(0), Some(ms(100)));
        assert_eq!(deadline.limit(at(40), Some(ms(500))), Some(ms(60)));
        assert_eq!(deadline.limit(at(40), Some(ms(5))), Some(ms(5)));
        assert_eq!(deadline.limit(at(40), None), Some(ms(60)));
        assert_eq!(Deadline::NONE.limit(at(40), None), None);
        assert_eq!(deadline.within(at(40), ms(10)).instant(), at(50));
        assert_eq!(deadline.within(at(40), ms(90)).instant(), at(100));
    }
}
