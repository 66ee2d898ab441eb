//! Retry backoff and jitter.

use netsplit_base::random::Draw;
use netsplit_base::time::Span;

/// Exponential backoff with jitter: the delay before each retry.
///
/// ```text
/// attempt   1          2             3                    4
///           x--v(1)----x----v(2)-----x--------v(3)--------x        v(n) = min(cap, base factor^(n-1))
///
/// jitter    none          v              callers that failed together retry together
///           full          U(0, v)
///           equal         v/2 + U(0, v/2)
///           decorrelated  min(cap, U(base, 3 previous))
///           additive      v + U(0, v/2)
///           polly         min(cap, t(n) - t(n-1))      t(n) = base factor^x tanh(sqrt(4x)) / 1.4, x = n - 1 + U(0, 1)
/// ```
///
/// Use it for every retry. Growth gives the callee time to recover, and jitter desynchronises callers that failed together. The cost is
/// added latency, even when the callee recovers immediately.
///
/// Sources: Brooker 2015, "Exponential Backoff And Jitter", AWS Architecture Blog, for full, equal and decorrelated jitter; Metcalfe and
/// Boggs 1976, "Ethernet", section 4, for the growth; Polly 8, `RetryHelper`, for its jitter.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Backoff {
    /// How the retry delay grows with each attempt. Default: exponential.
    pub growth: Growth,
    /// How the retry delay is randomised. Default: full jitter.
    pub jitter: Jitter,
}

/// How the retry delay grows with the number of attempts.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Growth {
    /// No backoff: retry immediately.
    None,
    /// The delay is multiplied by `factor` after each attempt.
    Exponential {
        /// The delay before the first retry, before jitter. Default: 100 ms.
        base: Span,
        /// The maximum delay, before jitter. Default: 10 s.
        cap: Span,
        /// The multiplier applied to the delay after each attempt. Default: 2.
        factor: f64,
    },
}

/// How a backoff delay is randomised.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Jitter {
    /// No jitter.
    None,
    /// Full jitter: uniformly random between zero and the exponential delay.
    Full,
    /// Equal jitter: uniformly random between 50% and 100% of the exponential delay.
    Equal,
    /// Decorrelated jitter: uniformly random between the base delay and three times the previous delay, limited by the cap.
    Decorrelated,
    /// Additive jitter: uniformly random between 100% and 150% of the exponential delay.
    Additive,
    /// Polly's jitter: randomises the total wait up to each retry, so a short delay is followed by a long one. A constant delay varies by up to 25%
    /// in either direction. The cap applies after the jitter.
    Polly,
}

impl Default for Backoff {
    fn default() -> Self {
        Self {
            growth: Growth::Exponential {
                base: Span::from_millis(100),
                cap: Span::from_millis(10_000),
                factor: 2.0,
            },
            jitter: Jitter::Full,
        }
    }
}

impl Backoff {
    /// The retry delay after attempt number `attempt` (starting at 1) has failed. `previous` is the delay before that
    /// attempt, or zero for the first. `draw_of` supplies the jitter's randomness for an attempt number, the same on every call.
    pub fn wait(&self, attempt: u32, previous: Span, draw_of: impl Fn(u32) -> Draw) -> Span {
        match self.growth {
            Growth::None => Span::ZERO,
            Growth::Exponential { base, cap, factor } => {
                let delay = exponential_delay(base, cap, factor, attempt);
                let draw = draw_of(attempt);
                match self.jitter {
                    Jitter::None => delay,
                    Jitter::Full => random_between(Span::ZERO, delay, draw),
                    Jitter::Equal => random_between(delay.scaled(0.5), delay, draw),
                    Jitter::Decorrelated => {
                        random_between(base, previous.max(base) * 3, draw).min(cap)
                    }
                    Jitter::Additive => random_between(delay, delay.scaled(1.5), draw),
                    Jitter::Polly if factor <= 1.0 => {
                        random_between(base.scaled(0.75), base.scaled(1.25), draw).min(cap)
                    }
                    Jitter::Polly => {
                        let total = |attempt| polly_total_wait(factor, attempt, &draw_of);
                        let multiplier = total(attempt) - total(attempt.saturating_sub(1));
                        if multiplier.is_finite() { base.scaled(multiplier).min(cap) } else { cap }
                    }
                }
            }
        }
    }
}

/// The delay before jitter: `min(cap, base * factor^(attempt - 1))`.
fn exponential_delay(base: Span, cap: Span, factor: f64, attempt: u32) -> Span {
    let multiplier = libm::pow(factor, f64::from(attempt.saturating_sub(1)));
    base.scaled(multiplier).min(cap)
}

/// The sum of Polly's delays after the first `attempt` attempts, as a multiple of the base delay.
fn polly_total_wait(factor: f64, attempt: u32, draw_of: impl Fn(u32) -> Draw) -> f64 {
    let Some(earlier_attempts) = attempt.checked_sub(1) else {
        return 0.0;
    };
    let exponent = f64::from(earlier_attempts) + draw_of(attempt).uniform();
    libm::pow(factor, exponent) * libm::tanh((4.0 * exponent).sqrt()) / 1.4
}

/// A uniformly random delay in a range.
fn random_between(min: Span, max: Span, draw: Draw) -> Span {
    min + (max - min).scaled(draw.uniform())
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

    use super::*;

    const JITTERS: [Jitter; 6] = [
        Jitter::None,
        Jitter::Full,
        Jitter::Equal,
        Jitter::Decorrelated,
        Jitter::Additive,
        Jitter::Polly,
    ];

    fn draw(key: u64) -> Draw {
        let key = DrawKey::ordinal(key);
        Rng::new(Seed(1)).draw(Entity::named("caller"), Purpose::Jitter, key)
    }

    fn backoff(base: u64, cap: u64, jitter: Jitter) -> Backoff {
        let base = Span::from_millis(base);
        let cap = Span::from_millis(cap);
        let factor = 2.0;
        Backoff { growth: Growth::Exponential { base, cap, factor }, jitter }
    }

    #[test]
    #[ignore = "needs the shared data"]
    fn shared_data_backoff_without_jitter_matches_resilience4j() {
        let text =
            std::fs::read_to_string(crate::shared_data::path("vectors/backoff_resilience4j.csv"))
                .unwrap();
        for line in text.lines().skip(1) {
            let row: Vec<f64> =
                line.split(',').map(|cell| cell.parse().expect("a number")).collect();
            let growth = Growth::Exponential {
                base: Span::from_secs(row[0] / 1000.0),
                factor: row[1],
                cap: Span::from_secs(row[2] / 1000.0),
            };
            let backoff = Backoff { growth, jitter: Jitter::None };
            let wait = backoff.wait(row[3] as u32, Span::ZERO, |_| draw(0));
            assert_eq!(wait.as_millis(), row[4], "{line}");
        }
    }

    #[test]
    fn the_backoff_doubles_from_100_with_up_to_half_as_jitter() {
        let backoff = backoff(100, 10_000, Jitter::Additive);
        for (attempt, millis) in [(1, 100.0), (2, 200.0), (3, 400.0), (4, 800.0)] {
            let waits =
                (0..1000).map(|key| backoff.wait(attempt, Span::ZERO, |_| draw(key)).as_millis());
            let waits: Vec<f64> = waits.collect();
            let mean = waits.iter().sum::<f64>() / 1000.0;
            assert!(waits.iter().all(|wait| (millis..=1.5 * millis).contains(wait)));
            assert!((mean / millis - 1.25).abs() < 0.02, "attempt {attempt}: {mean} ms");
        }
    }

    #[test]
    fn each_jitter_has_the_range_and_the_mean_of_its_formula() {
        let previous = Span::from_millis(40);
        for (jitter, min, max) in [
            (Jitter::None, 80.0, 80.0),
            (Jitter::Full, 0.0, 80.0),
            (Jitter::Equal, 40.0, 80.0),
            (Jitter::Decorrelated, 10.0, 120.0),
            (Jitter::Additive, 80.0, 120.0),
        ] {
            let backoff = backoff(10, 1_000, jitter);
            let waits = (0..4000).map(|key| backoff.wait(4, previous, |_| draw(key)).as_millis());
            let waits: Vec<f64> = waits.collect();
            assert!(waits.iter().all(|wait| (min..=max).contains(wait)), "{jitter:?}");
            let mean = waits.iter().sum::<f64>() / 4000.0;
            assert!((mean - f64::midpoint(min, max)).abs() < 2.0, "{jitter:?}: {mean} ms");
        }
    }

    #[test]
    fn three_polly_delays_of_two_seconds_total_between_six_and_eleven() {
        let backoff = backoff(2_000, 3_600_000, Jitter::Polly);
        let total = |call: u64| {
            let draw_of = |attempt| draw(4 * call + u64::from(attempt));
            (1..=3).map(|attempt| backoff.wait(attempt, Span::ZERO, draw_of).as_secs()).sum()
        };
        let totals: Vec<f64> = (0..2000).map(total).collect();
        assert!(totals.iter().all(|total| (5.67..=11.41).contains(total)));
        assert!(
            totals.iter().any(|total| *total < 5.8) && totals.iter().any(|total| *total > 11.3)
        );
    }

    #[test]
    fn decorrelated_jitter_stays_between_base_and_cap() {
        let backoff = backoff(10, 100, Jitter::Decorrelated);
        for key in 0..100 {
            let first_delay = backoff.wait(1, Span::ZERO, |_| draw(key)).as_millis();
            assert!((10.0..=30.0).contains(&first_delay));
            assert!(
                backoff.wait(9, Span::from_millis(100), |_| draw(key)) <= Span::from_millis(100)
            );
        }
    }

    #[test]
    fn disabled_backoff_is_zero_and_high_attempts_do_not_overflow() {
        for jitter in JITTERS {
            let no_backoff = Backoff { growth: Growth::None, jitter };
            assert_eq!(no_backoff.wait(3, Span::ZERO, |_| draw(0)), Span::ZERO);
            let last_delay =
                backoff(100, 1_000, jitter).wait(u32::MAX, Span(u64::MAX), |_| draw(0));
            assert!(last_delay <= Span::from_millis(1_500), "{jitter:?}");
        }
    }
}
