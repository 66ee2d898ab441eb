//! Sorts the judge's findings on a proposed change into improvements and regressions.
//!
//! An improvement counts only if it is statistically significant. A regression that is not significant makes the result inconclusive.

use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Metric};
use netsplit_engine::plan::{Plan, Slo};
use netsplit_scenario::assumptions::is_cost;
use netsplit_scenario::cause::{Family, Harm};
use netsplit_scenario::results::{Declaration, ResultKind};

use super::simulator::Sample;
use crate::distinct::distinct;
use crate::experiment::seeds::{RunResults, count};
use crate::judge::seeds::{Effect, Subject, noticeable_effects};
use crate::judge::{Concern, uncapitalize};

/// The metrics that must not regress, besides those on data, and the resources, which may regress to fix an SLO.
const GUARDED: [&str; 6] = ["availability", "fallbacks", "goodput", "p50", "p99", "event_p99"];
const RESOURCES: [&str; 3] = ["cost", "amplification", "messages"];

/// The metrics that are reported, but may regress.
const DETAILS: [&str; 7] =
    ["wasted", "peak", "recovery", "leaderless", "backlog", "aborts", "hit_ratio"];

/// The maximum numbers of checks and of metrics in a list of improvements or regressions.
const MAX_LISTED_CHECKS: usize = 2;
const MAX_LISTED_METRICS: usize = 3;

/// The benefit of fixing an SLO and a verdict on every seed, in the judge's weights.
const SLO_WEIGHT: f64 = 30.0;
const VERDICT_WEIGHT: f64 = 6.0;

/// The severity of a regression, from least to most severe.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(crate) enum RegressionSeverity {
    #[default]
    None,
    /// A metric is worse, or a verdict passes less often.
    Loss,
    /// An SLO passes less often.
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
    /// True if an SLO passes on more seeds.
    helps_objective: bool,
}

impl MeasuredEffect {
    /// Compares two samples that ran on the same seeds. `key_metrics` are reported first.
    pub(crate) fn from_samples(before: &Sample, after: &Sample, key_metrics: &[&str]) -> Self {
        if before.is_truncated() || after.is_truncated() {
            return Self::unknown("a run was truncated".to_owned());
        }
        let [mut old, mut new] = [before, after].map(Sample::run_results);
        for (old, new) in old.iter_mut().zip(&mut new) {
            add_absent_anomalies(old, new);
            add_absent_anomalies(new, old);
        }
        let pairs: Vec<_> = old.iter().zip(&new).map(<[_; 2]>::from).collect();
        let effects = noticeable_effects(&pairs, pairs.len(), &[], &[]);
        let mut result = Self::default();
        result.add_checks(&before.plan, [&old, &new], &effects);
        result.add_metrics(&before.plan, [&old, &new], &effects, key_metrics);
        result
    }

    /// An effect that could not be measured.
    pub(super) fn unknown(reason: String) -> Self {
        Self { inconclusive_reasons: vec![reason], ..Self::default() }
    }

    fn add_checks(&mut self, plan: &Plan, runs: [&[RunResults]; 2], effects: &[Effect<'_>]) {
        let fails_more = find(effects, "availability").is_some_and(Effect::is_worse);
        let checks = runs.into_iter().flatten().flat_map(|run| &run.holds);
        for name in distinct(checks.map(|(name, _)| name.as_str())) {
            let goal = plan.goals.iter().find(|(want, _)| want == name);
            // A latency SLO that passes because requests fail fast is no improvement.
            let is_fail_fast_pass = fails_more
                && matches!(goal, Some((_, Slo::Metric { id, .. })) if Family::of(id) == Family::Latency)
                && pass_count(runs[1], name) > pass_count(runs[0], name);
            if !is_fail_fast_pass {
                self.add_check(name, plan, runs[0], runs[1]);
            }
        }
        self.improvements.truncate(MAX_LISTED_CHECKS);
        self.all_regressions.truncate(MAX_LISTED_CHECKS);
    }

    fn add_metrics(
        &mut self,
        plan: &Plan,
        [before, after]: [&[RunResults]; 2],
        effects: &[Effect<'_>],
        key_metrics: &[&str],
    ) {
        let limits =
            [&self.improvements, &self.all_regressions].map(|it| it.len() + MAX_LISTED_METRICS);
        // If an SLO still fails, its metric must not move further from the threshold.
        let unmet = plan.goals.iter().filter_map(|(want, goal)| match goal {
            Slo::Metric { id, .. } if pass_count(after, want) < after.len() => Some(id.as_str()),
            Slo::Metric { .. } | Slo::Verdict(_) => None,
        });
        let unmet: Vec<_> = unmet.collect();
        let serves_more = find(effects, "availability").is_some_and(is_improvement);
        let anomalies =
            after[0].metrics.iter().map(|it| it.id.as_str()).filter(|id| is_anomaly(id));
        let mut guarded: Vec<_> = GUARDED.into_iter().chain(anomalies).collect();
        sort::by_key(&mut guarded, |id| Concern::of(id));
        let ids = [key_metrics, &unmet, &guarded, &RESOURCES, &DETAILS].concat();
        for id in
            distinct(ids).into_iter().filter(|id| !is_cost(id) || plan.assumptions.prices.is_none())
        {
            // A latency may have been low only because requests failed fast.
            let is_excused =
                self.helps_objective && serves_more && Concern::of(id) == Concern::Latency;
            let is_harm = unmet.contains(&id)
                || guarded.contains(&id) && !is_excused
                || RESOURCES.contains(&id) && !self.helps_objective;
            let is_lost = |(old, new): (&RunResults, &RunResults)| {
                old.value(id).is_some()
                    && new.metrics.iter().any(|it| it.id == id && it.value.is_none())
            };
            let spares_successes = is_excused
                && !is_harm
                && !find(effects, &format!("{id}_success")).is_some_and(Effect::is_worse);
            if is_harm && !is_anomaly(id) && before.iter().zip(after).any(is_lost) {
                self.inconclusive_reasons
                    .push(format!("`{id}` can no longer be measured after the change"));
            } else if let Some(effect) =
                find(effects, id).filter(|it| !(spares_successes && it.is_worse()))
            {
                self.add_metric(effect, is_harm);
            }
        }
        self.improvements.truncate(limits[0]);
        self.all_regressions.truncate(limits[1]);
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

    fn add_metric(&mut self, effect: &Effect<'_>, is_harm: bool) {
        let Subject::Metric(metric) = effect.subject else { return };
        let [before, after] = effect.bounds.print(metric.unit, effect.delta.values);
        let text = format!("{} {after} instead of {before}", uncapitalize(&metric.name));
        if is_improvement(effect) {
            self.benefit_score += effect.delta.weight();
            self.improvements.push(text);
        } else if effect.is_worse() && is_significant(effect) {
            self.benefit_score -= effect.delta.weight();
            let severity =
                if is_harm { RegressionSeverity::Loss } else { RegressionSeverity::None };
            self.add_regression(text, severity);
        } else if effect.is_worse() && is_harm {
            self.inconclusive_reasons.push(format!("{text}, which may be random variation"));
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

fn find<'a>(effects: &'a [Effect<'a>], id: &str) -> Option<&'a Effect<'a>> {
    effects.iter().find(|effect| effect.subject.id() == id)
}

/// One seed has no confidence interval, so its difference stands.
fn is_significant(effect: &Effect<'_>) -> bool {
    effect.samples.len() == 1 || effect.is_significant()
}

fn is_improvement(effect: &Effect<'_>) -> bool {
    effect.is_better() == Some(true) && is_significant(effect)
}

/// True for a metric that counts lost or wrong data.
fn is_anomaly(id: &str) -> bool {
    Family::of(id).is_about_data() && (Harm::of(id).is_some() || is_violation_count(id))
}

fn is_violation_count(id: &str) -> bool {
    Declaration::of(id).is_some_and(|result| matches!(result.kind, ResultKind::Violations(_)))
}

/// A design that cannot have an anomaly has none of it.
fn add_absent_anomalies(run: &mut RunResults, other: &RunResults) {
    for metric in other.metrics.iter().filter(|it| is_anomaly(&it.id)) {
        if run.value(&metric.id).is_none() {
            run.metrics.retain(|it| it.id != metric.id);
            run.metrics.push(Metric { value: Some(0.0), ..metric.clone() });
        }
    }
}

fn pass_count(runs: &[RunResults], name: &str) -> usize {
    count(runs, name, CheckOutcome::Yes)
}
