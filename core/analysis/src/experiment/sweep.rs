//! Finds the values of a swept parameter between which an SLO starts to fail.
//!
//! ```text
//! p99 |              /
//!     | - - - - - - / - -   p99 <= 250ms
//!     |  ._____.___/
//!       100/s    300/s      it holds at 300/s and not at 400/s
//! ```

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::{Comparison, Slo};

use super::seeds::{Estimate, RunResults};
use netsplit_scenario::runner::catalogue;

/// An SLO's threshold on a metric.
#[derive(Clone, PartialEq, Debug)]
pub struct Threshold {
    /// The SLO as written in the scenario.
    pub want: String,
    /// The threshold, in the metric's base unit, such as seconds for a latency.
    pub bound: f64,
    comparison: Comparison,
}

impl Threshold {
    /// Returns the threshold of each SLO in `answers` (a run's results) that applies to the metric with id `metric`.
    pub fn on(metric: &str, answers: &RunResults) -> Vec<Self> {
        let catalogue = catalogue();
        let parse_limit = |want: &String| match Slo::parse(want, &catalogue) {
            Ok(Slo::Metric { id, comparison, bound }) if id == metric => {
                Some(Self { want: want.clone(), bound, comparison })
            }
            _ => None,
        };
        let checks = answers.holds.iter();
        checks.filter_map(|(want, _)| parse_limit(want)).collect()
    }

    /// True if this SLO was inconclusive in the run that produced `answers`.
    pub fn is_inconclusive(&self, answers: &RunResults) -> bool {
        let mut checks = answers.holds.iter();
        checks.any(|(want, holds)| *want == self.want && *holds == CheckOutcome::Undecided)
    }

    /// True if this mean meets the SLO.
    pub fn holds(&self, mean: f64) -> bool {
        self.comparison.holds(mean, self.bound) == CheckOutcome::Yes
    }

    /// Finds where a parameter sweep crosses the SLO's threshold. Returns pairs of neighbouring indices into `means`, skipping `None` entries,
    /// where one mean meets the SLO and the other does not.
    #[doc(alias = "crossings")]
    pub fn tips(&self, means: &[Option<Estimate>]) -> Vec<(usize, usize)> {
        let indexed_means = means.iter().enumerate();
        let outcomes =
            indexed_means.filter_map(|(index, mean)| Some((index, self.holds((*mean)?.mean))));
        let outcomes: Vec<_> = outcomes.collect();
        let pairs = outcomes.windows(2);
        let crossings = pairs.filter(|pair| pair[0].1 != pair[1].1);
        crossings.map(|pair| (pair[0].0, pair[1].0)).collect()
    }

    /// A sentence that says at which swept values the mean meets the SLO.
    pub fn says(&self, values: &[String], means: &[Option<Estimate>]) -> String {
        let passes_at = |index: usize| means[index].is_some_and(|mean| self.holds(mean.mean));
        let crossings = self.tips(means).into_iter().map(|(left, right)| {
            let (pass_index, fail_index) =
                if passes_at(left) { (left, right) } else { (right, left) };
            format!("at {} but fails at {}", values[pass_index], values[fail_index])
        });
        let crossings: Vec<_> = crossings.collect();
        let unmeasured_values = values.iter().zip(means).filter(|(_, mean)| mean.is_none());
        let unmeasured_values: Vec<_> =
            unmeasured_values.map(|(value, _)| value.as_str()).collect();
        let (qualifier, suffix) = match unmeasured_values.join(", ") {
            list if list.is_empty() => ("these", list),
            list => ("the measured", format!(" The SLO is inconclusive at {list}.")),
        };
        let passing_range = match means.iter().flatten().next() {
            None => {
                return format!("The SLO {} is inconclusive at every swept value.", self.want);
            }
            Some(_) if !crossings.is_empty() => crossings.join(", "),
            Some(mean) if self.holds(mean.mean) => format!("at all of {qualifier} values"),
            Some(_) => format!("at none of {qualifier} values"),
        };
        format!("On average, {} passes {passing_range}.{suffix}", self.want)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn p99_limit() -> Threshold {
        let results = RunResults {
            warnings: Vec::new(),
            metrics: Vec::new(),
            holds: ["conservation", "p99 <= 250ms", "availability >= 99%"]
                .map(|want| (want.to_owned(), CheckOutcome::Yes))
                .to_vec(),
        };
        assert_eq!(Threshold::on("goodput", &results), []);
        let limits = Threshold::on("p99", &results);
        assert_eq!(limits.len(), 1);
        limits[0].clone()
    }

    fn describe_threshold(means: &[f64]) -> String {
        let values: Vec<_> = (1..=means.len()).map(|value| value.to_string()).collect();
        let means: Vec<_> = means.iter().map(|mean| Estimate::of(&[*mean])).collect();
        p99_limit().says(&values, &means)
    }

    #[test]
    fn the_slo_threshold_is_located_between_two_values() {
        let conclusion = |means: &[f64]| {
            let sentence = describe_threshold(means);
            let sentence = sentence.strip_prefix("On average, p99 <= 250ms passes at ");
            sentence.unwrap_or_default().to_owned()
        };
        assert_eq!(conclusion(&[0.1, 0.25, 0.3]), "2 but fails at 3.");
        assert_eq!(conclusion(&[0.3, 0.2]), "2 but fails at 1.");
        assert_eq!(conclusion(&[0.1, 0.3, 0.1]), "1 but fails at 2, at 3 but fails at 2.");
        assert_eq!(conclusion(&[0.1, 0.2]), "all of these values.");
        assert_eq!(conclusion(&[0.3]), "none of these values.");
    }

    #[test]
    fn unmeasured_values_are_skipped() {
        let means = [Estimate::of(&[0.1]), None, Estimate::of(&[0.3])];
        assert_eq!(p99_limit().tips(&means), [(0, 2)]);
    }
}
