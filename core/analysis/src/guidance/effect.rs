//! The effect of a change: a paired comparison of two designs on the same seeds.
//!
//! The comparison is asymmetric. An improvement counts only if it is statistically significant. A regression that is not significant
//! makes the result inconclusive.

use netsplit_base::summary::{CheckOutcome, Metric, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Plan, Slo};
use netsplit_scenario::assumptions::is_cost;
use netsplit_scenario::cause::{Family, Harm};
use netsplit_scenario::evaluation;

use super::simulator::Sample;
use crate::distinct::distinct;
use crate::experiment::lower_bounds::LowerBounds;
use crate::experiment::seeds::{Estimate, RunResults};

/// How a regression of a metric is treated.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum MetricClass {
    /// Measures the requests served. It must not regress.
    Service,
    /// Counts data anomalies. It must not regress, and counts as zero if the design does not report it.
    Anomaly,
    /// Latency must not regress, unless the change fixes an SLO by serving more requests. The original latency was then low only because requests
    /// failed fast.
    Latency,
    /// Resource use must not regress, unless the change fixes a failed SLO.
    Resource,
    /// The metric is reported, but may regress.
    Detail,
}

/// The compared metrics, in the order in which they are reported.
const COMPARED_METRICS: [(&str, &str, MetricClass); 26] = [
    ("availability", "availability", MetricClass::Service),
    ("stale_reads", "stale reads", MetricClass::Anomaly),
    ("stale_answers", "stale responses", MetricClass::Anomaly),
    ("stale_cost", "cost of stale responses", MetricClass::Anomaly),
    ("writes_lost", "lost writes", MetricClass::Anomaly),
    ("updates_lost", "lost updates", MetricClass::Anomaly),
    ("events_lost", "lost events", MetricClass::Anomaly),
    ("dead_letters", "dead letters", MetricClass::Anomaly),
    ("duplicates", "duplicates", MetricClass::Anomaly),
    ("events_twice", "duplicate events", MetricClass::Anomaly),
    ("anomalies", "isolation anomalies", MetricClass::Anomaly),
    ("fallbacks", "fallback responses", MetricClass::Anomaly),
    ("goodput", "goodput", MetricClass::Service),
    ("p50", "median latency", MetricClass::Latency),
    ("p99", "p99 latency", MetricClass::Latency),
    ("event_p99", "p99 event latency", MetricClass::Latency),
    ("cost", "monthly cost", MetricClass::Resource),
    ("amplification", "retry amplification", MetricClass::Resource),
    ("messages", "messages per request", MetricClass::Resource),
    ("wasted", "wasted work", MetricClass::Detail),
    ("peak", "peak attempt rate", MetricClass::Detail),
    ("recovery", "recovery time", MetricClass::Detail),
    ("leaderless", "time without a leader", MetricClass::Detail),
    ("backlog", "consumer lag", MetricClass::Detail),
    ("aborts", "aborted transactions", MetricClass::Detail),
    ("hit_ratio", "cache hit ratio", MetricClass::Detail),
];

/// The maximum numbers of checks and of metrics in a list of improvements or regressions.
const MAX_LISTED_CHECKS: usize = 2;
const MAX_LISTED_METRICS: usize = 3;

/// Weights in the benefit score for fixing an SLO on every seed, fixing a verdict on every seed, and raising availability from 0 to 100 %. The
/// relative change in any other metric has weight 1, or 0.25 if the metric is not about requests or data.
const SLO_WEIGHT: f64 = 10.0;
const VERDICT_WEIGHT: f64 = 2.0;
const AVAILABILITY_WEIGHT: f64 = 10.0;

/// The severity of a regression, from least to most severe.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(crate) enum RegressionSeverity {
    #[default]
    None,
    /// Higher latency or resource use.
    Overhead,
    /// Fewer requests served, more anomalies, or a verdict that passes less often.
    Loss,
    /// An objective passes less often.
    Objective,
}

/// The measured improvements and regressions of a change.
#[derive(Clone, Debug, Default)]
pub(crate) struct MeasuredEffect {
    pub(super) improvements: Vec<String>,
    pub(super) all_regressions: Vec<String>,
    pub(crate) severity: RegressionSeverity,
    /// The regressions that count as harm.
    pub(super) harmful_regressions: Vec<String>,
    /// Reasons why harm cannot be ruled out.
    pub(super) inconclusive_reasons: Vec<String>,
    /// Weighted improvements minus weighted regressions.
    pub(super) benefit_score: f64,
    /// True if an objective passes on more seeds.
    helps_objective: bool,
}

impl MeasuredEffect {
    /// Compares two samples that ran on the same seeds. `key_metrics` are reported first.
    pub(crate) fn from_samples(before: &Sample, after: &Sample, key_metrics: &[&str]) -> Self {
        if before.is_truncated() || after.is_truncated() {
            return Self::unknown("a run was truncated".to_owned());
        }
        let answers = [before, after].map(Sample::run_results);
        Self::from_results(&answers[0], &answers[1], &before.plan, key_metrics)
    }

    /// An effect that could not be measured.
    pub(super) fn unknown(reason: String) -> Self {
        Self { inconclusive_reasons: vec![reason], ..Self::default() }
    }

    fn from_results(
        before: &[RunResults],
        after: &[RunResults],
        plan: &Plan,
        key_metrics: &[&str],
    ) -> Self {
        let goals = &plan.goals;
        let assumptions = &plan.assumptions;
        let mut effect = Self::default();
        let availability_change =
            MetricChange::of("availability", MetricClass::Service, before, after);
        let fails_more = availability_change
            .as_ref()
            .is_some_and(|shift| shift.gain < 0.0 && shift.exceeds_tolerance());
        let checks = before.iter().chain(after).flat_map(|run| &run.holds);
        for name in distinct(checks.map(|(name, _)| name.as_str())) {
            let goal = goals.iter().find(|(want, _)| want == name);
            // A latency SLO that passes because requests fail fast is no improvement.
            let is_fail_fast_pass = fails_more
                && matches!(goal, Some((_, Slo::Metric { id, .. })) if Family::of(id) == Family::Latency)
                && pass_count(after, name) > pass_count(before, name);
            if !is_fail_fast_pass {
                effect.add_check(name, plan, before, after);
            }
        }
        effect.improvements.truncate(MAX_LISTED_CHECKS);
        effect.all_regressions.truncate(MAX_LISTED_CHECKS);
        let limits = [effect.improvements.len(), effect.all_regressions.len()]
            .map(|used| used + MAX_LISTED_METRICS);
        // If an SLO still fails, its metric must not move further from the threshold.
        let unmet_ids = goals.iter().filter_map(|(want, goal)| match goal {
            Slo::Metric { id, .. } if pass_count(after, want) < after.len() => Some(id.as_str()),
            Slo::Metric { .. } | Slo::Verdict(_) => None,
        });
        let unmet_ids: Vec<_> = unmet_ids.collect();
        let serves_more = availability_change.is_some_and(|shift| shift.is_improvement());
        let ids = key_metrics.iter().chain(&unmet_ids).copied();
        let counts =
            evaluation::verdicts().filter_map(|verdict| Harm::metric_of_verdict(verdict.id));
        let counts = counts.filter(|id| Harm::of(id).is_none() && Family::of(id).is_about_data());
        let counts: Vec<_> = counts.collect();
        let ids = ids.chain(COMPARED_METRICS.map(|(id, ..)| id)).chain(counts.iter().copied());
        for id in distinct(ids) {
            let entry = COMPARED_METRICS.iter().find(|(known, ..)| *known == id);
            let default_class =
                if counts.contains(&id) { MetricClass::Anomaly } else { MetricClass::Detail };
            let class = entry.map_or(default_class, |(.., class)| *class);
            let harm = if unmet_ids.contains(&id) {
                RegressionSeverity::Loss
            } else {
                effect.regression_severity(class, serves_more)
            };
            let is_harmless_latency =
                class == MetricClass::Latency && harm == RegressionSeverity::None;
            let metric_change = MetricChange::of(id, class, before, after);
            let is_shown = |shift: &MetricChange| {
                !is_harmless_latency || shift.gain >= 0.0 || slows_successes(id, before, after)
            };
            if let Some(shift) = metric_change.filter(is_shown) {
                let name = entry.map_or(id, |(_, name, _)| name);
                let is_assumed_cost = is_cost(id) && assumptions.prices.is_some();
                let suffix = if is_assumed_cost { " (placeholder prices)" } else { "" };
                effect.add_metric(&format!("{name}{suffix}"), &shift, harm);
            }
        }
        effect.improvements.truncate(limits[0]);
        effect.all_regressions.truncate(limits[1]);
        effect
    }

    /// The severity of a regression in a metric of `class`. `serves_more` is true if availability has improved.
    fn regression_severity(&self, class: MetricClass, serves_more: bool) -> RegressionSeverity {
        match class {
            MetricClass::Service | MetricClass::Anomaly => RegressionSeverity::Loss,
            MetricClass::Latency if !(self.helps_objective && serves_more) => {
                RegressionSeverity::Overhead
            }
            MetricClass::Resource if !self.helps_objective => RegressionSeverity::Overhead,
            MetricClass::Latency | MetricClass::Resource | MetricClass::Detail => {
                RegressionSeverity::None
            }
        }
    }

    fn add_check(&mut self, name: &str, plan: &Plan, before: &[RunResults], after: &[RunResults]) {
        let is_objective = plan.goals.iter().any(|(want, _)| want == name);
        let label = if plan.assumptions.is_assumed_slo(name) {
            format!("the assumed SLO \"{name}\"")
        } else {
            format!("\"{name}\"")
        };
        let pairs = before.iter().zip(after);
        // Treat a verdict that does not apply to a design as passed.
        let result = |run: &RunResults| run.outcome(name).unwrap_or(CheckOutcome::Yes);
        let pairs: Vec<_> = pairs.map(|(old, new)| (result(old), result(new))).collect();
        let count = |predicate: fn(&(CheckOutcome, CheckOutcome)) -> bool| {
            pairs.iter().copied().filter(predicate).count()
        };
        let failed_before = count(|(old, _)| *old == CheckOutcome::No);
        let failed_after = count(|(_, new)| *new == CheckOutcome::No);
        let passed_before = count(|(old, _)| *old == CheckOutcome::Yes);
        let passed_after = pass_count(after, name);
        let (weight, harm) = if is_objective {
            (SLO_WEIGHT, RegressionSeverity::Objective)
        } else {
            (VERDICT_WEIGHT, RegressionSeverity::Loss)
        };
        let seed_count = pairs.len();
        if failed_after > failed_before {
            let text = format!(
                "{label} fails on {failed_after} of {seed_count} seeds instead of {failed_before}"
            );
            self.benefit_score -=
                weight * (failed_after - failed_before) as f64 / seed_count as f64;
            self.add_regression(text, harm);
            return;
        }
        if passed_after > passed_before {
            self.benefit_score +=
                weight * (passed_after - passed_before) as f64 / seed_count as f64;
            self.helps_objective |= is_objective;
            self.improvements.push(format!(
                "{label} passes on {passed_after} of {seed_count} seeds instead of {passed_before}"
            ));
        }
        let is_inconclusive = |(old, new): &(CheckOutcome, CheckOutcome)| {
            *new == CheckOutcome::Undecided && (is_objective || *old != CheckOutcome::Undecided)
        };
        if pairs.iter().any(is_inconclusive) {
            self.inconclusive_reasons.push(format!("{label} is inconclusive with the change"));
        } else if count(|(old, new)| *old != CheckOutcome::No && *new == CheckOutcome::No) > 0 {
            self.inconclusive_reasons.push(format!(
                "{label} fails after the change, on a seed where it did not fail before"
            ));
        }
    }

    fn add_metric(&mut self, name: &str, shift: &MetricChange, harm: RegressionSeverity) {
        let text = shift.describe(name);
        if shift.is_lost && harm != RegressionSeverity::None {
            self.inconclusive_reasons
                .push(format!("{name} can no longer be measured after the change"));
        } else if shift.is_improvement() {
            self.benefit_score += shift.weighted_gain();
            self.improvements.push(text);
        } else if shift.gain < 0.0 && shift.exceeds_tolerance() {
            if shift.is_significant {
                self.benefit_score += shift.weighted_gain();
                self.add_regression(text, harm);
            } else if harm != RegressionSeverity::None {
                self.inconclusive_reasons.push(format!("{text}, which may be random variation"));
            }
        }
    }

    fn add_regression(&mut self, text: String, harm: RegressionSeverity) {
        self.severity = self.severity.max(harm);
        if harm != RegressionSeverity::None {
            self.harmful_regressions.push(text.clone());
        }
        self.all_regressions.push(text);
    }
}

/// False if a latency metric rose only because fewer requests fail fast.
fn slows_successes(id: &str, before: &[RunResults], after: &[RunResults]) -> bool {
    let metric_change =
        MetricChange::of(&format!("{id}_success"), MetricClass::Latency, before, after);
    metric_change.is_none_or(|shift| shift.gain < 0.0 && shift.exceeds_tolerance())
}

fn pass_count(runs: &[RunResults], name: &str) -> usize {
    let has_passed = |run: &&RunResults| run.outcome(name) == Some(CheckOutcome::Yes);
    runs.iter().filter(has_passed).count()
}

/// The change of a metric's mean.
struct MetricChange {
    unit: Unit,
    class: MetricClass,
    better_direction: Polarity,
    before: f64,
    after: f64,
    /// The difference of the means, positive for an improvement.
    gain: f64,
    /// True if the 95 % confidence interval excludes zero, or if there is only one seed and therefore no interval.
    is_significant: bool,
    /// True if, on some seed, the metric has a value before the change but not after it.
    is_lost: bool,
    bounds: LowerBounds,
}

impl MetricChange {
    fn of(
        id: &str,
        class: MetricClass,
        before: &[RunResults],
        after: &[RunResults],
    ) -> Option<Self> {
        let mut metrics = before.iter().chain(after).flat_map(|run| &run.metrics);
        let Metric { unit, better, .. } = *metrics.find(|metric| metric.id == id)?;
        let value =
            |run: &RunResults| run.value(id).or((class == MetricClass::Anomaly).then_some(0.0));
        let pairs = || before.iter().zip(after);
        let is_lost = pairs().any(|(old, new)| {
            let is_reported = new.metrics.iter().any(|metric| metric.id == id);
            is_reported && value(old).is_some() && value(new).is_none()
        });
        let value_pairs = pairs().filter_map(|(old, new)| value(old).zip(value(new)));
        let (old, new): (Vec<_>, Vec<_>) = value_pairs.unzip();
        let differences: Vec<_> = old.iter().zip(&new).map(|(old, new)| new - old).collect();
        let mean = |values: &[f64]| Estimate::of(values).map_or(0.0, |estimate| estimate.mean);
        Some(Self {
            unit,
            class,
            better_direction: better,
            before: mean(&old),
            after: mean(&new),
            gain: match better {
                Polarity::Higher => mean(&differences),
                Polarity::Lower => -mean(&differences),
                Polarity::Neither => 0.0,
            },
            is_significant: Estimate::of(&differences)
                .is_some_and(|estimate| estimate.runs == 1 || estimate.is_clear()),
            is_lost,
            bounds: LowerBounds::of(id, [before, after]),
        })
    }

    /// True if the change exceeds the tolerance, which is 5 % of the value, or 1 % for goodput. For request ratios it is 5 % of the bad requests,
    /// capped at 0.1 percentage points, so a design with 100 % availability tolerates no loss.
    fn exceeds_tolerance(&self) -> bool {
        let tolerance = match (self.unit, self.class, self.better_direction) {
            (Unit::Share, MetricClass::Detail, _) => 0.001,
            (Unit::Share, _, Polarity::Higher) => (0.05 * (1.0 - self.before)).min(0.001),
            (Unit::Share, ..) => (0.05 * self.before).min(0.001),
            (_, MetricClass::Service, _) => 0.01 * self.before,
            _ => 0.05 * self.before.abs().max(self.after.abs()),
        };
        self.gain.abs() > tolerance
    }

    fn is_improvement(&self) -> bool {
        let is_visible = self.unit.print(self.before) != self.unit.print(self.after);
        self.gain > 0.0 && self.is_significant && self.exceeds_tolerance() && is_visible
    }

    fn weighted_gain(&self) -> f64 {
        let relative_gain = self.gain / self.before.abs().max(self.after.abs());
        match self.class {
            MetricClass::Service if self.unit == Unit::Share => AVAILABILITY_WEIGHT * self.gain,
            MetricClass::Service | MetricClass::Anomaly | MetricClass::Latency => relative_gain,
            MetricClass::Resource | MetricClass::Detail => relative_gain / 4.0,
        }
    }

    fn describe(&self, name: &str) -> String {
        let [before, after] = self.bounds.print(self.unit, [self.before, self.after]);
        if before == after {
            let direction = if self.after > self.before { "above" } else { "below" };
            format!("{name} slightly {direction} {before}")
        } else {
            format!("{name} {after} instead of {before}")
        }
    }
}
