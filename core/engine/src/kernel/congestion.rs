//! The congestion window of a TCP sender, which decides when a segment may be sent.
//!
//! It follows Linux: CUBIC in its Reno-friendly region (RFC 9438), proportional rate reduction during fast recovery (RFC 6937), and a tail loss
//! probe (RFC 8985). Fast recovery sends at most one segment per ACK. If the retransmission is lost with nothing else in flight, no ACK
//! follows, and the connection stalls until its retransmission timeout (RTO). These stalls make up the tail latency of a busy connection.
//!
//! An ACK is not an event. Its arrival time is known when the segment is sent, and the window applies it when it is next consulted.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

/// The window before the first reduction. As on a link without loss, it never limits the sender.
const UNLIMITED: u64 = u64::MAX;

/// The initial window in segments (RFC 6928), which the first reduction assumes unless more segments are in flight.
const INITIAL_WINDOW: u64 = 10;

/// The lowest slow start threshold, in segments.
const MIN_THRESHOLD: u64 = 2;

/// CUBIC's multiplicative decrease (beta), as a fraction.
const DECREASE: (u64, u64) = (7, 10);

/// CUBIC's additive increase in segments per round trip, 3 (1 - beta) / (1 + beta), as a fraction.
const INCREASE: (u64, u64) = (9, 17);

/// The time that a probe timeout adds to two round trips (`TCP_TIMEOUT_MIN_US` in Linux).
const PROBE_MARGIN: Span = Span::from_millis(2);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    /// Slow start or congestion avoidance.
    Open,
    /// A tail loss probe may exceed the window by one segment, and no second probe follows.
    Probing,
    /// Fast recovery, which ends when a later transmission than `sent_before` is acknowledged.
    Recovery { sent_before: u64, prior_size: u64, delivered: u64 },
    /// No ACK has arrived since the RTO expired.
    Backoff,
}

/// An ACK on its way to the sender.
#[derive(Clone)]
struct Ack {
    arrives: Instant,
    /// The number of the transmission that it acknowledges. Earlier transmissions that are still in flight were lost.
    transmission: u64,
    round_trip: Span,
}

/// The congestion control state of one stream. Sizes are in segments.
#[derive(Clone)]
pub(super) struct CongestionWindow {
    phase: Phase,
    size: u64,
    slow_start_threshold: u64,
    /// Progress towards the next additive increase.
    increase_credit: u64,
    /// The number of transmissions so far.
    sent: u64,
    /// The number of transmissions that are known to be delivered or lost.
    resolved: u64,
    /// The most segments in flight during the last round trip. A window that the sender does not fill does not grow (RFC 7661).
    peak_in_flight: u64,
    /// The transmission whose ACK makes `peak_in_flight` obsolete.
    peak_transmission: u64,
    /// In order of arrival.
    acks: VecDeque<Ack>,
    smoothed_round_trip: Span,
    probe_at: Option<Instant>,
    /// The latest time returned by [`Self::request_wakeup`].
    wakeup_at: Option<Instant>,
}

impl CongestionWindow {
    pub(super) fn new(round_trip: Span) -> Self {
        Self {
            phase: Phase::Open,
            size: UNLIMITED,
            slow_start_threshold: UNLIMITED,
            increase_credit: 0,
            sent: 0,
            resolved: 0,
            peak_in_flight: 0,
            peak_transmission: 0,
            acks: VecDeque::new(),
            smoothed_round_trip: round_trip,
            probe_at: None,
            wakeup_at: None,
        }
    }

    pub(super) fn round_trip(&self) -> Span {
        self.smoothed_round_trip
    }

    /// Applies the ACKs that have arrived by `now`.
    pub(super) fn apply_acks(&mut self, now: Instant) {
        while self.acks.front().is_some_and(|ack| ack.arrives <= now)
            && let Some(ack) = self.acks.pop_front()
        {
            self.apply(&ack);
        }
    }

    /// True if a segment may be sent at `now`.
    pub(super) fn has_room(&mut self, now: Instant) -> bool {
        self.apply_acks(now);
        self.in_flight() < self.size.saturating_add(u64::from(self.phase == Phase::Probing))
    }

    /// Counts a transmission that will arrive. Returns the arrival time of its ACK, which cannot overtake an earlier ACK.
    pub(super) fn send_delivered(&mut self, now: Instant, acked_at: Instant) -> Instant {
        self.count_transmission();
        self.probe_at = None;
        let arrives = self.acks.back().map_or(acked_at, |previous| previous.arrives.max(acked_at));
        self.acks.push_back(Ack { arrives, transmission: self.sent, round_trip: arrives - now });
        arrives
    }

    /// Counts a lost transmission. Returns the time of a tail loss probe, if one is due.
    ///
    /// With only one segment in flight, Linux allows for a delayed ACK and probes no sooner than the RTO, so a probe needs two losses in a row.
    pub(super) fn send_lost(&mut self, now: Instant) -> Option<Instant> {
        let follows_loss =
            self.sent > self.acks.back().map_or(self.resolved, |ack| ack.transmission);
        self.count_transmission();
        self.probe_at = (follows_loss && self.phase == Phase::Open)
            .then(|| now + self.smoothed_round_trip * 2 + PROBE_MARGIN);
        self.probe_at
    }

    /// Returns true, and makes room for the probe, if the probe timeout expires at `now`.
    pub(super) fn start_probe(&mut self, now: Instant) -> bool {
        let is_due = self.probe_at.take_if(|at| *at == now).is_some() && self.phase == Phase::Open;
        if is_due {
            self.phase = Phase::Probing;
        }
        is_due
    }

    /// Handles an expired RTO: everything in flight counts as lost, and slow start begins with one segment.
    pub(super) fn time_out(&mut self) {
        if matches!(self.phase, Phase::Open | Phase::Probing) {
            self.reduce_threshold();
        }
        self.phase = Phase::Backoff;
        self.size = 1;
        self.resolved = self.sent;
        self.acks.clear();
        self.probe_at = None;
    }

    /// The arrival time of the next ACK, for a sender that waits for room. Returns each time only once.
    pub(super) fn request_wakeup(&mut self) -> Option<Instant> {
        let next_ack = self.acks.front()?.arrives;
        (self.wakeup_at.replace(next_ack) != Some(next_ack)).then_some(next_ack)
    }

    fn in_flight(&self) -> u64 {
        self.sent - self.resolved
    }

    fn count_transmission(&mut self) {
        self.sent += 1;
        if self.in_flight() > self.peak_in_flight || self.resolved >= self.peak_transmission {
            self.peak_in_flight = self.in_flight();
            self.peak_transmission = self.sent;
        }
    }

    fn apply(&mut self, ack: &Ack) {
        let reveals_loss = ack.transmission > self.resolved + 1;
        match self.phase {
            Phase::Recovery { sent_before, .. } => {
                if ack.transmission > sent_before && !reveals_loss {
                    self.phase = Phase::Open;
                    self.size = self.slow_start_threshold;
                }
            }
            _ if reveals_loss => {
                let prior_size = self.reduce_threshold();
                self.phase = Phase::Recovery { sent_before: self.sent, prior_size, delivered: 0 };
            }
            _ => self.phase = Phase::Open,
        }
        self.resolved = ack.transmission;
        let smoothed = self.smoothed_round_trip.0;
        self.smoothed_round_trip = Span(smoothed - smoothed / 8 + ack.round_trip.0 / 8);
        if let Phase::Recovery { sent_before, prior_size, ref mut delivered } = self.phase {
            *delivered += 1;
            let delivered = *delivered;
            let allowance = self.recovery_allowance(prior_size, delivered, self.sent - sent_before);
            self.size = self.in_flight() + allowance;
        } else {
            self.grow();
        }
    }

    /// Lowers the slow start threshold after a loss. Returns the window before the loss.
    fn reduce_threshold(&mut self) -> u64 {
        let prior_size =
            if self.size == UNLIMITED { self.in_flight().max(INITIAL_WINDOW) } else { self.size };
        self.slow_start_threshold = (prior_size * DECREASE.0 / DECREASE.1).max(MIN_THRESHOLD);
        self.increase_credit = 0;
        prior_size
    }

    /// The segments that proportional rate reduction may send now, given those `delivered` and `sent` during this recovery.
    fn recovery_allowance(&self, prior_size: u64, delivered: u64, sent: u64) -> u64 {
        let threshold = self.slow_start_threshold;
        let allowance = match threshold.checked_sub(self.in_flight()) {
            Some(room) => delivered.saturating_sub(sent).max(1).min(room),
            None => (threshold * delivered).div_ceil(prior_size).saturating_sub(sent),
        };
        // The fast retransmit is always sent.
        allowance.max(u64::from(sent == 0))
    }

    fn grow(&mut self) {
        if self.size < self.slow_start_threshold {
            self.size += u64::from(self.size < 2 * self.peak_in_flight);
        } else if self.peak_in_flight >= self.size {
            self.increase_credit += INCREASE.0;
            if let Some(rest) = self.increase_credit.checked_sub(self.size * INCREASE.1) {
                self.increase_credit = rest;
                self.size += 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROUND_TRIP: Span = Span(10);

    /// Fills the window with segments that arrive, and returns their number.
    fn fill(window: &mut CongestionWindow, now: Instant) -> u64 {
        let sent_before = window.sent;
        while window.has_room(now) {
            window.send_delivered(now, now + ROUND_TRIP);
        }
        window.sent - sent_before
    }

    /// A window whose first loss is revealed at time 10.
    fn after_loss() -> CongestionWindow {
        let mut window = CongestionWindow::new(ROUND_TRIP);
        assert_eq!(window.send_lost(Instant(0)), None);
        window.send_delivered(Instant(0), Instant(10));
        window
    }

    #[test]
    fn recovery_sends_only_the_retransmission_and_ends_at_70_percent() {
        let mut window = after_loss();
        assert_eq!(fill(&mut window, Instant(10)), 1);
        assert_eq!(window.request_wakeup(), Some(Instant(20)));
        assert_eq!(window.request_wakeup(), None);
        assert_eq!(fill(&mut window, Instant(20)), 7);
    }

    #[test]
    fn a_lost_retransmission_closes_the_window_until_the_timeout() {
        let mut window = after_loss();
        assert!(window.has_room(Instant(10)));
        assert_eq!(window.send_lost(Instant(10)), None);
        assert!(!window.has_room(Instant(200)));
        assert_eq!(window.request_wakeup(), None);
        window.time_out();
        let rounds = [220, 230, 240, 250].map(|now| fill(&mut window, Instant(now)));
        assert_eq!(rounds, [1, 2, 4, 7]);
    }

    #[test]
    fn only_a_full_window_grows() {
        let mut window = after_loss();
        fill(&mut window, Instant(10));
        for now in (20..1000).step_by(10).map(Instant) {
            assert!(window.has_room(now));
            window.send_delivered(now, now + ROUND_TRIP);
        }
        let rounds: Vec<_> =
            (100..118).map(|round| fill(&mut window, Instant(10 * round))).collect();
        assert_eq!((rounds[0], rounds[17]), (7, 15));
    }

    #[test]
    fn two_losses_in_a_row_get_one_probe() {
        let mut window = CongestionWindow::new(ROUND_TRIP);
        window.send_lost(Instant(0));
        let probe_at = window.send_lost(Instant(5)).unwrap();
        assert_eq!(probe_at, Instant(25) + PROBE_MARGIN);
        assert!(!window.start_probe(Instant(25)) && window.start_probe(probe_at));
        assert_eq!(window.send_lost(probe_at), None);
    }
}
