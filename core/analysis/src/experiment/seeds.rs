//! Runs a design on many seeds, and compares two designs on the same seeds. See [`Design`] and [`compare`].

use std::sync::Arc;

use netsplit_base::caveat::Caveat;
use netsplit_base::params::Issues;
use netsplit_base::summary::{CheckOutcome, Metric, Polarity, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, Slo};
use netsplit_engine::recording::{Level, Recording};
use netsplit_scenario::editing::change;
use netsplit_scenario::evaluation;
use netsplit_scenario::runner::{objective_of, plan, record};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::inherit_lab;
use serde::{Deserialize, Serialize};

use super::violated::bounded_metric;
use crate::distinct::distinct;
use netsplit_scenario::evaluation::backlog::{self, Backlog};

/// A validated, compiled scenario that can run on many seeds. A run returns only its metrics and check outcomes.
#[derive(Clone, Debug)]
pub struct Design(pub(super) Arc<Plan>);

/// Name of the inconclusive entry in [`RunResults::holds`] that marks a truncated run.
const COMPLETION_CHECK: &str = "Run completion";

/// Name of the inconclusive entry that marks a run in which a fault hit no instance.
const FAULT_INJECTION_CHECK: &str = "Fault injection";

/// The results of one run: its metrics and check outcomes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct RunResults {
    /// The run's metrics. They have no values if the run was truncated.
    pub metrics: Vec<Metric>,
    /// The name and outcome of each SLO and verdict (built-in check).
    pub holds: Vec<(String, CheckOutcome)>,
    /// The reasons why SLOs that the run meets have not passed.
    pub warnings: Vec<Caveat>,
}

impl Design {
    /// Validates and compiles a scenario.
    ///
    /// # Errors
    /// Every validation error.
    pub fn new(document: &Document) -> Result<Self, Issues> {
        Ok(Self(Arc::new(plan(document)?)))
    }

    /// Applies `settings`, each a name and a value as for `--set`, then validates and compiles the scenario.
    ///
    /// # Errors
    /// Every invalid setting, or every validation error in the scenario.
    pub fn with(document: &Document, settings: &[(String, String)]) -> Result<Self, Issues> {
        let mut changed = document.clone();
        change(&mut changed, settings)?;
        inherit_lab(document, &mut changed);
        Self::new(&changed)
    }

    /// The compiled scenario that each run executes.
    pub fn plan(&self) -> &Plan {
        &self.0
    }

    /// Simulates the scenario with `seed`, and returns its metrics and check outcomes.
    pub fn run(&self, seed: u32) -> RunResults {
        self.run_and_evaluate(seed, None)
    }

    /// Like [`Self::run`], but computes only `metrics` and the metrics that SLOs need. Verdicts (built-in checks) that no
    /// SLO requires are skipped if an SLO failed.
    pub fn run_for(&self, seed: u32, metrics: &[&str]) -> RunResults {
        self.run_and_evaluate(seed, Some(&self.with_slo_metrics(metrics)))
    }

    /// Like [`Self::run_for`], but also returns any backlog that was still growing at the end of a complete run.
    pub(super) fn run_for_capacity(
        &self,
        seed: u32,
        metrics: &[&str],
    ) -> (RunResults, Option<Backlog>) {
        let recording = record(&self.0, seed, Level::Totals);
        let is_needed_chart =
            |id: &str| recording.truncated.is_none() && backlog::CHARTS.contains(&id);
        let charts =
            evaluation::charts(&EvaluationContext::new(&self.0, &recording), &is_needed_chart);
        let results = self.evaluate(&recording, Some(&self.with_slo_metrics(metrics)));
        let overflow = || backlog::overflowing(&self.0, &recording);
        (results, backlog::growing(&charts).or_else(overflow))
    }

    /// `metrics`, plus every metric that an SLO limits.
    pub(super) fn with_slo_metrics<'a>(&'a self, metrics: &[&'a str]) -> Vec<&'a str> {
        let goals = self.0.goals.iter();
        let mut ids: Vec<_> = goals.filter_map(|(_, goal)| bounded_metric(goal)).collect();
        ids.extend(metrics);
        ids
    }

    fn run_and_evaluate(&self, seed: u32, ids: Option<&[&str]>) -> RunResults {
        self.evaluate(&record(&self.0, seed, Level::Totals), ids)
    }

    fn evaluate(&self, recording: &Recording, ids: Option<&[&str]>) -> RunResults {
        Self::evaluate_facts(&EvaluationContext::new(&self.0, recording), ids)
    }

    pub(crate) fn evaluate_facts(
        facts: &EvaluationContext<'_>,
        ids: Option<&[&str]>,
    ) -> RunResults {
        let plan = facts.plan;
        let recording = facts.recording;
        let mut metrics = evaluation::measure(facts, ids);
        let is_required = |id: &str| ids.is_none() || plan.wants(id);
        let mut verdicts = evaluation::check(facts, &is_required);
        let mut warnings = Vec::new();
        let evaluate_slo = |(want, goal): &(String, Slo)| {
            let (result, warning) = objective_of(facts, want, goal, &metrics, &verdicts);
            warnings.extend(warning);
            (result.want, result.holds)
        };
        let mut outcomes: Vec<_> = plan.goals.iter().map(evaluate_slo).collect();
        if outcomes.iter().all(|(_, holds)| *holds != CheckOutcome::No) {
            verdicts.extend(evaluation::check(facts, &|id| !is_required(id)));
        }
        outcomes.extend(verdicts.into_iter().map(|verdict| (verdict.name, verdict.holds)));
        let mut leaders = recording.resolved_targets.iter().flat_map(|target| &target.found);
        if leaders.any(Vec::is_empty) || !evaluation::missed_faults(plan, recording).is_empty() {
            outcomes.push((FAULT_INJECTION_CHECK.to_owned(), CheckOutcome::Undecided));
        }
        if recording.truncated.is_some() {
            outcomes.push((COMPLETION_CHECK.to_owned(), CheckOutcome::Undecided));
            for metric in &mut metrics {
                metric.value = None;
            }
        }
        RunResults { metrics, holds: outcomes, warnings }
    }

    /// True if the run that produced `answers` ended early at a resource limit, or left one of this design's SLOs inconclusive.
    ///
    /// Beside a failed SLO, an SLO with a warning does not count: its number is known, and the run has failed either way.
    pub fn is_inconclusive(&self, answers: &RunResults) -> bool {
        let slos = || answers.holds.iter().take(self.0.goals.len());
        let has_failed = slos().any(|(_, holds)| *holds == CheckOutcome::No);
        let has_warning = |want| answers.warnings.iter().any(|it| it.is_about(Some(want)));
        answers.is_truncated()
            || slos().any(|(want, holds)| {
                *holds == CheckOutcome::Undecided && !(has_failed && has_warning(want))
            })
    }
}

impl RunResults {
    /// The metrics and verdicts of a summary, without its SLOs.
    pub(super) fn of(summary: &Summary, recording: &Recording) -> Self {
        let verdicts = summary.verdicts.iter().map(|verdict| (verdict.name.clone(), verdict.holds));
        let truncation =
            recording.truncated.map(|_| (COMPLETION_CHECK.to_owned(), CheckOutcome::Undecided));
        Self {
            metrics: summary.metrics.clone(),
            holds: verdicts.chain(truncation).collect(),
            warnings: Vec::new(),
        }
    }

    /// True if the run reached a resource limit and ended early.
    pub fn is_truncated(&self) -> bool {
        self.outcome(COMPLETION_CHECK).is_some()
    }

    /// True if some fault had no effect because none of its target instances existed while it was active.
    pub fn missed_a_fault(&self) -> bool {
        self.outcome(FAULT_INJECTION_CHECK).is_some()
    }

    /// The value of a metric, if it was measured.
    pub fn value(&self, id: &str) -> Option<f64> {
        let metric = self.metrics.iter().find(|metric| metric.id == id);
        metric.and_then(|metric| metric.value)
    }

    /// Outcome of an objective or a verdict.
    pub(crate) fn outcome(&self, name: &str) -> Option<CheckOutcome> {
        let check = self.holds.iter().find(|(check_name, _)| check_name == name);
        check.map(|(_, holds)| *holds)
    }
}

/// The distinct names of the SLOs and verdicts that these runs checked.
pub fn check_names(answers: &[RunResults]) -> Vec<&str> {
    let checks = answers.first().map_or(&[][..], |answers| &answers.holds);
    distinct(checks.iter().map(|(name, _)| name.as_str()).filter(|name| *name != COMPLETION_CHECK))
}

/// The number of runs in which the named SLO or verdict had this outcome.
pub fn count(answers: &[RunResults], name: &str, outcome: CheckOutcome) -> usize {
    let outcomes = answers.iter().map(|answers| answers.outcome(name));
    outcomes.filter(|actual| *actual == Some(outcome)).count()
}

/// A sample mean with its confidence interval.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct Estimate {
    /// The mean of the runs.
    pub mean: f64,
    /// The half-width of the 95 % confidence interval; `None` for a single run.
    pub margin: Option<f64>,
    /// Number of runs.
    pub runs: u32,
}

/// The values that an estimated quantity can take.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Domain {
    /// Any value.
    Unbounded,
    /// Zero or greater.
    NonNegative,
    /// From 0 to 100 %.
    Ratio,
    /// From -100 to 100 percentage points.
    RatioDifference,
}

impl Domain {
    /// The range of values of the metric `id`. Only percentage metrics are bounded.
    pub fn of(id: &str, unit: Unit) -> Self {
        match (id, unit) {
            // An error budget can be overspent.
            ("error_budget", _) => Self::NonNegative,
            (_, Unit::Share) => Self::Ratio,
            _ => Self::Unbounded,
        }
    }

    /// The domain of a difference between two values of this domain.
    #[must_use]
    pub fn difference(self) -> Self {
        match self {
            Self::Ratio => Self::RatioDifference,
            Self::Unbounded | Self::NonNegative | Self::RatioDifference => Self::Unbounded,
        }
    }

    /// The domain's lower and upper limits. A limit is replaced by infinity if `mean` lies beyond it.
    fn limits(self, mean: f64) -> (f64, f64) {
        let (min, max) = match self {
            Self::Unbounded => (f64::NEG_INFINITY, f64::INFINITY),
            Self::NonNegative => (0.0, f64::INFINITY),
            Self::Ratio => (0.0, 1.0),
            Self::RatioDifference => (-1.0, 1.0),
        };
        (
            if mean < min { f64::NEG_INFINITY } else { min },
            if mean > max { f64::INFINITY } else { max },
        )
    }
}

impl Estimate {
    /// The mean of some values; `None` if there are none.
    pub fn of(values: &[f64]) -> Option<Self> {
        let count = values.len() as f64;
        let mean = values.iter().sum::<f64>() / count;
        let squared_deviations = values.iter().map(|value| (value - mean) * (value - mean));
        let margin = (values.len() > 1).then(|| {
            let variance = squared_deviations.sum::<f64>() / (count - 1.0);
            students_t(values.len() as u32 - 1) * (variance / count).sqrt()
        });
        (!values.is_empty()).then_some(Self { mean, margin, runs: values.len() as u32 })
    }

    /// The mean of the metric `id` over the runs that measured it. `None` if any run was truncated, because the remaining runs are a biased sample.
    pub fn of_metric<'a>(
        id: &str,
        answers: impl IntoIterator<Item = &'a RunResults>,
    ) -> Option<Self> {
        let mut values = Vec::new();
        for answers in answers {
            if answers.is_truncated() {
                return None;
            }
            values.extend(answers.value(id));
        }
        Self::of(&values)
    }

    /// The 95 % confidence interval, limited to the values that the quantity can take; `None` for a single run.
    pub fn interval(&self, domain: Domain) -> Option<(f64, f64)> {
        let margin = self.margin?;
        let (min, max) = domain.limits(self.mean);
        Some(((self.mean - margin).max(min), (self.mean + margin).min(max)))
    }

    /// The confidence interval clamped to `domain`, if `mean ± margin` would include impossible values; otherwise `None`.
    pub fn clipped(&self, domain: Domain) -> Option<(f64, f64)> {
        let interval = self.interval(domain);
        interval.filter(|_| interval != self.interval(Domain::Unbounded))
    }

    /// True if the mean differs significantly from zero: its confidence interval excludes zero.
    #[doc(alias = "is_significant")]
    pub fn is_clear(&self) -> bool {
        self.margin.is_some_and(|margin| self.mean.abs() > margin)
    }
}

/// The 97.5th percentile of Student's t distribution (Abramowitz and Stegun 1964, 26.7.5). The approximation is accurate to about a thousandth for
/// three or more degrees of freedom.
fn students_t(degrees_of_freedom: u32) -> f64 {
    const NORMAL_QUANTILE: f64 = 1.959_964;
    let n = f64::from(degrees_of_freedom);
    let power = |exponent: u32| (0..exponent).fold(1.0, |power, _| power * NORMAL_QUANTILE);
    match degrees_of_freedom {
        0 => f64::INFINITY,
        1 => 12.706,
        2 => 4.303,
        _ => {
            let term1 = (power(3) + NORMAL_QUANTILE) / 4.0;
            let term2 = (5.0 * power(5) + 16.0 * power(3) + 3.0 * NORMAL_QUANTILE) / 96.0;
            let term3 = (3.0 * power(7) + 19.0 * power(5) + 17.0 * power(3)
                - 15.0 * NORMAL_QUANTILE)
                / 384.0;
            let term4 = (79.0 * power(9) + 776.0 * power(7) + 1482.0 * power(5)
                - 1920.0 * power(3)
                - 945.0 * NORMAL_QUANTILE)
                / 92160.0;
            NORMAL_QUANTILE + (term1 + (term2 + (term3 + term4 / n) / n) / n) / n
        }
    }
}

/// A paired comparison of one metric between two designs.
#[derive(Clone, PartialEq, Debug)]
pub struct PairedComparison {
    /// The metric id, as used in SLOs.
    pub id: String,
    /// The metric's display name.
    pub name: String,
    /// Unit of the values.
    pub unit: Unit,
    /// Whether higher or lower values of the metric are better.
    pub better: Polarity,
    /// The metric's mean and confidence interval for the first design (A).
    pub a: Estimate,
    /// The metric's mean and confidence interval for the second design (B).
    pub b: Estimate,
    /// The paired difference, B minus A.
    pub difference: Estimate,
}

impl PairedComparison {
    /// The values that the metric can take.
    pub fn domain(&self) -> Domain {
        Domain::of(&self.id, self.unit)
    }

    /// `better`, `worse` or `differs` for design B; empty if the difference is not significant.
    pub fn word(&self) -> &'static str {
        if !self.difference.is_clear() {
            return "";
        }
        match (self.better, self.difference.mean > 0.0) {
            (Polarity::Higher, true) | (Polarity::Lower, false) => "better",
            (Polarity::Higher, false) | (Polarity::Lower, true) => "worse",
            (Polarity::Neither, _) => "differs",
        }
    }
}

/// Compares the metrics that two designs share. Both slices must hold the same seeds in the same order.
///
/// ```text
/// seed       1     2     3    ...
/// A        98.1  97.2  98.8           results vary by seed,
/// B        98.9  98.1  99.5           but both designs get the same random draws,
/// B - A    +0.8  +0.9  +0.7           so their difference varies far less
/// ```
///
/// This is the method of common random numbers (Law 2015, "Simulation Modeling and Analysis", sections 9.4 and 11.2). A difference is
/// significant only if its 95 % confidence interval excludes zero.
///
/// Returns no comparisons if any run was truncated, because the remaining runs are a biased sample.
pub fn compare(a: &[RunResults], b: &[RunResults]) -> Vec<PairedComparison> {
    if a.iter().chain(b).any(RunResults::is_truncated) {
        return Vec::new();
    }
    let metrics = a.first().map_or(&[][..], |answers| &answers.metrics);
    let compare_metric = |metric: &Metric| {
        let pairs = a.iter().zip(b);
        let pairs = pairs.filter_map(|(a, b)| Some((a.value(&metric.id)?, b.value(&metric.id)?)));
        let (a, b): (Vec<_>, Vec<_>) = pairs.unzip();
        let differences: Vec<_> = a.iter().zip(&b).map(|(a, b)| b - a).collect();
        Some(PairedComparison {
            id: metric.id.clone(),
            name: metric.name.clone(),
            unit: metric.unit,
            better: metric.better,
            a: Estimate::of(&a)?,
            b: Estimate::of(&b)?,
            difference: Estimate::of(&differences)?,
        })
    };
    metrics.iter().filter_map(compare_metric).collect()
}

#[cfg(test)]
mod tests {
    use netsplit_labs::presets;

    use super::*;

    #[test]
    fn confidence_intervals_use_students_t() {
        // The expected values come from published tables of the t distribution (two-sided, 95 %).
        for (degrees_of_freedom, expected) in
            [(1, 12.706), (3, 3.182), (5, 2.571), (10, 2.228), (29, 2.045), (99, 1.984)]
        {
            let actual = students_t(degrees_of_freedom);
            assert!((actual / expected - 1.0).abs() < 2e-3, "{degrees_of_freedom}: {actual}");
        }
        let estimate = Estimate::of(&[1.0, 2.0, 3.0]).unwrap();
        assert_eq!(estimate.mean, 2.0);
        assert!((estimate.margin.unwrap() - 2.484).abs() < 1e-3, "{estimate:?}");
        assert!(!estimate.is_clear());
        assert_eq!(Estimate::of(&[]), None);
        assert_eq!(Estimate::of(&[5.0]).unwrap().margin, None);
    }

    #[test]
    fn the_interval_of_a_ratio_stays_within_its_domain() {
        let wide_estimate = Estimate::of(&[0.2, 0.9]).unwrap();
        let ratio_domain = Domain::of("availability", Unit::Share);
        assert_eq!(wide_estimate.clipped(ratio_domain), Some((0.0, 1.0)));
        assert_eq!(wide_estimate.clipped(ratio_domain.difference()), Some((-1.0, 1.0)));
        assert_eq!(wide_estimate.clipped(Domain::of("p99", Unit::Seconds)), None);
        let budget = wide_estimate.interval(Domain::of("error_budget", Unit::Share));
        assert!(budget.is_some_and(|(low, high)| low == 0.0 && high > 1.0));
        assert_eq!(Estimate::of(&[0.5, 0.51]).unwrap().clipped(ratio_domain), None);
    }

    #[test]
    #[ignore = "slow: cargo xtask test"]
    fn compared_designs_use_common_random_numbers() {
        let mut document = presets::first().document();
        let run_seeds = |document: &Document| -> Vec<_> {
            let design = Design::new(document).unwrap();
            (1..=5).map(|seed| design.run(seed)).collect()
        };
        let self_comparison = compare(&run_seeds(&document), &run_seeds(&document));
        assert!(
            self_comparison
                .iter()
                .all(|metric| metric.difference.mean == 0.0 && !metric.difference.is_clear())
        );
        let before = run_seeds(&document);
        document.set("workload.users.rate", "300/s".into()).unwrap();
        let comparison = compare(&before, &run_seeds(&document));
        let offered_load = comparison.iter().find(|metric| metric.id == "offered").unwrap();
        assert!(offered_load.difference.is_clear() && offered_load.difference.mean > 0.0);
        assert_eq!((offered_load.word(), self_comparison[0].word()), ("differs", ""));
    }

    #[test]
    fn an_outcome_is_counted_once_for_each_run() {
        let results_with = |outcome| RunResults {
            warnings: Vec::new(),
            metrics: Vec::new(),
            holds: vec![("atomic".to_owned(), outcome), ("atomic".to_owned(), outcome)],
        };
        let runs =
            [CheckOutcome::Yes, CheckOutcome::No, CheckOutcome::Yes, CheckOutcome::Undecided]
                .map(results_with);
        assert_eq!(check_names(&runs), ["atomic"]);
        assert_eq!(count(&runs, "atomic", CheckOutcome::Yes), 2);
        assert_eq!(count(&runs, "atomic", CheckOutcome::No), 1);
        assert_eq!(count(&runs, "durable", CheckOutcome::No), 0);
    }
}
