//! Binomial confidence intervals.

use std::fmt;

use netsplit_scenario::evaluation::confidence::binomial_test_rejects;

/// The error probability (alpha) of a confidence interval.
const ALPHA: f64 = 0.05;

/// A probability, estimated from how often an event occurred in independent runs.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Probability {
    /// The number of runs in which the event occurred.
    pub times: u32,
    /// The total number of runs.
    pub runs: u32,
}

impl Probability {
    /// The observed proportion; 0 if there are no runs.
    pub fn share(self) -> f64 {
        f64::from(self.times) / f64::from(self.runs.max(1))
    }

    /// The exact 95 % confidence interval (Clopper and Pearson 1934).
    ///
    /// It is one-sided if the event occurred in no run or in every run. For none of n runs, the upper bound is about 3 / n (the rule of
    /// three).
    pub fn interval(self) -> (f64, f64) {
        let Self { times, runs } = self;
        let one_sided = times == 0 || times == runs;
        let alpha = if one_sided { ALPHA } else { ALPHA / 2.0 };
        let is_plausible = |ratio| !binomial_test_rejects(runs.into(), times.into(), ratio, alpha);
        let upper_bound = (times < runs).then(|| bisect(is_plausible));
        (self.lower_bound(alpha), upper_bound.unwrap_or(1.0))
    }

    /// The one-sided lower confidence bound with error probability `alpha`.
    pub(super) fn lower_bound(self, alpha: f64) -> f64 {
        if self.times == 0 {
            return 0.0;
        }
        // A lower bound on the event is an upper bound on its complement.
        let complement = self.runs.saturating_sub(self.times);
        bisect(|ratio| {
            binomial_test_rejects(self.runs.into(), complement.into(), 1.0 - ratio, alpha)
        })
    }
}

/// Formats the counts and the interval, as in `0 of 2,000 runs: below 0.15 % with 95 % confidence`.
impl fmt::Display for Probability {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let format_count = |number: u32| netsplit_base::unit::Unit::Count.print(f64::from(number));
        let (lower, upper) = self.interval();
        write!(f, "{} of {} runs: ", format_count(self.times), format_count(self.runs))?;
        match (lower > 0.0, upper < 1.0) {
            (false, _) => write!(f, "below {}", format_percent(upper))?,
            (true, false) => write!(f, "above {}", format_percent(lower))?,
            (true, true) => write!(f, "{} to {}", format_percent(lower), format_percent(upper))?,
        }
        f.write_str(" with 95 % confidence")
    }
}

/// Formats a ratio as a percentage with two significant digits.
fn format_percent(ratio: f64) -> String {
    let percent = ratio * 100.0;
    let decimals = match percent {
        ..0.01 => 4,
        ..0.1 => 3,
        ..1.0 => 2,
        ..10.0 => 1,
        _ => 0,
    };
    format!("{percent:.decimals$} %")
}

/// Bisects the range from 0 to 1 to find the point at which `is_below` becomes false.
fn bisect(is_below: impl Fn(f64) -> bool) -> f64 {
    let (mut low, mut high) = (0.0, 1.0);
    for _ in 0..50 {
        let middle = f64::midpoint(low, high);
        if is_below(middle) {
            low = middle;
        } else {
            high = middle;
        }
    }
    high
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interval_matches_clopper_pearson_tables() {
        // Published values of the exact interval.
        for (times, runs, lower, upper) in [
            (1, 20, 0.0013, 0.2487),
            (10, 20, 0.2720, 0.7280),
            (19, 20, 0.7513, 0.9987),
            (0, 2000, 0.0, 0.001_497),
            (20, 20, 0.8609, 1.0),
        ] {
            let interval = Probability { times, runs }.interval();
            let is_near = |actual: f64, expected: f64| (actual - expected).abs() < 1e-4;
            assert!(
                is_near(interval.0, lower) && is_near(interval.1, upper),
                "{times}: {interval:?}"
            );
        }
    }

    #[test]
    fn display_includes_the_confidence_interval() {
        let display = |times, runs| Probability { times, runs }.to_string();
        assert_eq!(display(0, 2000), "0 of 2,000 runs: below 0.15 % with 95 % confidence");
        assert_eq!(display(20, 20), "20 of 20 runs: above 86 % with 95 % confidence");
        assert_eq!(display(1, 20), "1 of 20 runs: 0.13 % to 25 % with 95 % confidence");
    }
}
