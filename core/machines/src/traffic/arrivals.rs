//! Arrival times of requests, at a rate that changes over time.

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, ln};
use netsplit_base::time::{Instant, Span};

/// A piecewise linear arrival rate, which may have steps.
///
/// ```text
/// rate   ____________                 expected arrivals so far: the area below the line
///       |            \ ramp
///       |             \________       the next arrival is where that area has grown by
///       |    spike             |        1        for even spacing,
///       +----------------------+ time   Exp(1)   for a Poisson process
/// ```
///
/// Inverting the area takes one draw per arrival, unlike thinning, so arrivals move smoothly when the rate changes. Source: Lewis and Shedler
/// 1979, "Simulation of nonhomogeneous Poisson processes by thinning", section 1 (the inversion method).
#[derive(Clone, PartialEq, Debug)]
pub struct RateCurve {
    segments: Vec<Segment>,
}

/// One linear segment of a rate curve. The last segment has a constant rate and no end.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Segment {
    /// The segment's start time, in seconds.
    start_secs: f64,
    /// The segment's end time, in seconds.
    end_secs: f64,
    /// Rate at the beginning, per second.
    start_rate: f64,
    /// Slope of the rate, per second squared.
    slope: f64,
}

impl RateCurve {
    /// Creates a curve with a constant `rate`, in arrivals per second.
    pub fn steady(rate: f64) -> Self {
        Self {
            segments: vec![Segment {
                start_secs: 0.0,
                end_secs: f64::INFINITY,
                start_rate: rate,
                slope: 0.0,
            }],
        }
    }

    /// Adds a linear ramp that starts at time offset `at` and lasts for the duration `over`. The rate then stays at `rate` arrivals per second.
    #[must_use]
    pub fn ramped(self, rate: f64, at: Span, over: Span) -> Self {
        let end = (at + over).as_secs();
        let at = at.as_secs();
        let initial_rate = self.rate_at(at);
        let ramp = Segment {
            start_secs: at,
            end_secs: end,
            start_rate: initial_rate,
            slope: (rate - initial_rate) / (end - at),
        };
        let plateau =
            Segment { start_secs: end, end_secs: f64::INFINITY, start_rate: rate, slope: 0.0 };
        Self { segments: self.segments_between(0.0, at).chain([ramp, plateau]).collect() }
    }

    /// Adds a spike of `rate` arrivals per second, which starts at time offset `at` and has the duration `lasts`.
    #[must_use]
    pub fn spiked(self, rate: f64, at: Span, lasts: Span) -> Self {
        let end = (at + lasts).as_secs();
        let at = at.as_secs();
        let spike = Segment { start_secs: at, end_secs: end, start_rate: rate, slope: 0.0 };
        let segments = self
            .segments_between(0.0, at)
            .chain([spike])
            .chain(self.segments_between(end, f64::INFINITY))
            .collect();
        Self { segments }
    }

    /// The segments within a time range.
    fn segments_between(&self, from: f64, to: f64) -> impl Iterator<Item = Segment> {
        let clip = move |segment: &Segment| {
            let (start, end) = (segment.start_secs.max(from), segment.end_secs.min(to));
            (start < end).then(|| Segment {
                start_secs: start,
                end_secs: end,
                start_rate: segment.rate_at(start),
                slope: segment.slope,
            })
        };
        self.segments.iter().filter_map(clip)
    }

    /// The arrival rate `at` seconds after the start.
    fn rate_at(&self, at: f64) -> f64 {
        let segment = self.segments.iter().find(|segment| at < segment.end_secs);
        segment.map_or(0.0, |segment| segment.rate_at(at))
    }

    /// The time at which the expected number of arrivals since `now` reaches `count`; [`Instant::NEVER`] if it never does.
    pub fn after(&self, now: Instant, count: f64) -> Instant {
        let mut remaining = count;
        let start = now.as_secs();
        let mut at = start;
        for segment in self.segments.iter().filter(|segment| start < segment.end_secs) {
            match segment.time_to_reach(at, remaining) {
                Ok(arrival_time) => return Instant::from_secs(arrival_time).max(now),
                Err(segment_area) => (remaining, at) = (remaining - segment_area, segment.end_secs),
            }
        }
        Instant::NEVER
    }

    /// Expected number of arrivals between time zero and `end`.
    pub fn expected(&self, end: Instant) -> f64 {
        self.segments_between(0.0, end.as_secs())
            .map(|segment| segment.rate_integral(segment.start_secs, segment.end_secs))
            .sum()
    }
}

impl Segment {
    fn rate_at(&self, at: f64) -> f64 {
        self.start_rate + self.slope * (at - self.start_secs)
    }

    fn rate_integral(&self, from: f64, to: f64) -> f64 {
        f64::midpoint(self.rate_at(from), self.rate_at(to)) * (to - from)
    }

    /// The time at which the integral of the rate from `at` reaches `count`, or else `Err` with the integral over the rest of the segment.
    fn time_to_reach(&self, at: f64, count: f64) -> Result<f64, f64> {
        let rate = self.rate_at(at);
        if self.slope == 0.0 {
            let arrival_time = at + count / rate;
            return if arrival_time <= self.end_secs {
                Ok(arrival_time)
            } else {
                Err(rate * (self.end_secs - at))
            };
        }
        let remaining_arrivals = self.rate_integral(at, self.end_secs);
        if count > remaining_arrivals {
            return Err(remaining_arrivals);
        }
        // Solve `slope / 2 * d^2 + rate * d = count` for the delay `d`, in a form that avoids floating-point cancellation.
        Ok(at + 2.0 * count / (rate + (rate * rate + 2.0 * self.slope * count).max(0.0).sqrt()))
    }
}

/// The inter-arrival times of a Poisson process, normalised to a mean of 1.
///
/// Each gap is computed one call ahead, so that the CPU can overlap the computation with other work.
#[derive(Clone, Debug)]
pub struct InterarrivalTimes {
    rng: Rng,
    entity: Entity,
    next_gap: f64,
    /// Sequence number of the precomputed gap.
    ordinal: u32,
}

impl InterarrivalTimes {
    /// Creates the inter-arrival sequence of the traffic source `entity`. `luck` is the seeded source of randomness.
    pub fn new(luck: Rng, entity: Entity) -> Self {
        Self { rng: luck, entity, next_gap: draw_gap(luck, entity, 0), ordinal: 0 }
    }

    /// Returns the next inter-arrival time, exponentially distributed with mean 1.
    #[inline]
    pub fn take(&mut self) -> f64 {
        self.ordinal += 1;
        let next_gap = draw_gap(self.rng, self.entity, self.ordinal);
        std::mem::replace(&mut self.next_gap, next_gap)
    }

    /// Switches to the random source `luck` for all remaining inter-arrival times.
    pub fn go_on_with(&mut self, luck: Rng) {
        self.rng = luck;
        self.next_gap = draw_gap(luck, self.entity, self.ordinal);
    }
}

#[inline]
fn draw_gap(luck: Rng, entity: Entity, ordinal: u32) -> f64 {
    let key = DrawKey::ordinal(u64::from(ordinal));
    -ln(luck.draw(entity, Purpose::Arrival, key).uniform())
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::Seed;

    use super::*;

    fn arrival_times(curve: &RateCurve, until: f64) -> Vec<f64> {
        let mut times = Vec::new();
        let mut now = Instant::ZERO;
        loop {
            now = curve.after(now, 1.0);
            if now.as_secs() > until {
                return times;
            }
            times.push(now.as_secs());
            assert!(times.len() < 1_000, "time stands still");
        }
    }

    #[test]
    fn steady_arrivals_are_even() {
        assert_eq!(arrival_times(&RateCurve::steady(4.0), 1.0), [0.25, 0.5, 0.75, 1.0]);
    }

    #[test]
    fn gaps_are_keyed_by_their_ordinal() {
        let luck = Rng::new(Seed(3));
        let entity = Entity::named("users");
        let mut gaps = InterarrivalTimes::new(luck, entity);
        for ordinal in 0..5 {
            let key = DrawKey::ordinal(ordinal);
            let draw = luck.draw(entity, Purpose::Arrival, key);
            assert_eq!(gaps.take(), -ln(draw.uniform()));
        }
    }

    #[test]
    fn a_spike_adds_the_expected_arrivals() {
        let curve =
            RateCurve::steady(10.0).spiked(100.0, Span::from_millis(2000), Span::from_millis(1000));
        let times = arrival_times(&curve, 10.0);
        assert_eq!(times.iter().filter(|at| **at <= 2.0).count(), 20);
        assert_eq!(times.iter().filter(|at| **at > 2.0 && **at <= 3.0).count(), 100);
        assert!((curve.expected(Instant::from_secs(10.0)) - 190.0).abs() < 1e-9);
    }

    #[test]
    fn a_ramp_has_the_area_of_a_trapezium() {
        let curve =
            RateCurve::steady(10.0).ramped(30.0, Span::from_millis(1000), Span::from_millis(2000));
        assert!((curve.expected(Instant::from_secs(4.0)) - (10.0 + 40.0 + 30.0)).abs() < 1e-9);
        assert_eq!(arrival_times(&curve, 4.0).len(), 80);
    }

    #[test]
    fn arrival_times_follow_a_falling_ramp() {
        let curve = RateCurve::steady(30.0).ramped(10.0, Span::ZERO, Span::from_millis(2000));
        assert_eq!(arrival_times(&curve, 2.000_001).len(), 40);
    }
    #[test]
    fn a_ramp_starts_from_the_current_rate() {
        let [second, two_seconds] = [1_000, 2_000].map(Span::from_millis);
        let curve =
            RateCurve::steady(10.0).spiked(100.0, second, second).ramped(30.0, two_seconds, second);
        let expected = |end| curve.expected(Instant::from_secs(end));
        assert_eq!([1.0, 2.0, 3.0, 4.0].map(expected), [10.0, 110.0, 130.0, 160.0]);
    }

    #[test]
    fn the_rate_integral_up_to_an_arrival_equals_the_requested_count() {
        let [one_second, two_seconds, three_seconds] = [1_000, 2_000, 3_000].map(Span::from_millis);
        let curve = RateCurve::steady(5.0)
            .ramped(40.0, one_second, three_seconds)
            .spiked(90.0, two_seconds, one_second)
            .ramped(8.0, three_seconds + three_seconds, two_seconds);
        for now in (0..10).map(|seconds| Instant::from_secs(f64::from(seconds) + 0.3)) {
            for count in [0.1, 1.0, 7.0, 150.0] {
                let arrival = curve.after(now, count);
                let area = curve.expected(arrival) - curve.expected(now);
                assert!((area - count).abs() < 1e-5, "{count} from {now:?}: {area}");
            }
        }
    }

    #[test]
    fn a_zero_rate_has_no_arrivals() {
        let curve = RateCurve::steady(10.0).ramped(0.0, Span::ZERO, Span::from_millis(2_000));
        assert_eq!(curve.after(Instant::ZERO, 10.5), Instant::NEVER);
        let last_arrival = curve.after(Instant::ZERO, 10.0);
        assert_eq!(last_arrival, Instant::from_secs(2.0));
        let arrival = curve.after(Instant::ZERO, 9.9);
        assert!((1.7..2.0).contains(&arrival.as_secs()), "{arrival:?}");
    }
}
