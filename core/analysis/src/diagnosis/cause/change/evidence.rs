//! Ranks the differences between paired runs, and separates real effects from noise.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Metric, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Slo;
use netsplit_scenario::cause::{Family, Harm};
use netsplit_scenario::evaluation;
use netsplit_scenario::results::Declaration;

use crate::experiment::lower_bounds::{LowerBounds, is_mean_lower_bound};
use crate::experiment::seeds::{Domain, Estimate, RunResults};

/// The number of paired seeds after which an unconfirmed difference counts as chance.
pub const MAX_SEEDS: usize = 8;

/// The smallest relative change that is reported.
const MIN_CHANGE: f64 = 0.05;

/// A harm that changes by this factor on every seed is beyond doubt.
const OBVIOUS_FACTOR: f64 = 3.0;

/// A change by less than this factor is small: reordered events often produce as much.
const LARGE_FACTOR: f64 = 1.5;

/// With this many seeds, a major effect needs only the plain confidence interval.
const MANY_SEEDS: usize = 20;

/// The minimum size at which an opposite effect counts as a trade-off.
pub(super) const MIN_TRADE_OFF_SIZE: f64 = 0.25;

/// The factor by which a displayed metric outweighs others.
const SEEN_WEIGHT: f64 = 3.0;

/// The metric or verdict that is being compared.
#[derive(Clone, Copy)]
pub(super) enum Subject<'a> {
    Metric(&'a Metric),
    /// A verdict, valued 1 if it fails and 0 if it passes.
    Verdict {
        id: &'static str,
        name: &'static str,
    },
}

/// A noticeable difference.
pub(super) struct Effect<'a> {
    pub(super) subject: Subject<'a>,
    /// The means before and after, over the displayed seeds.
    pub(super) displayed_means: [f64; 2],
    pub(super) bounds: LowerBounds,
    /// Before and after on each seed, with the index of that seed.
    pub(super) samples: Vec<(usize, [f64; 2])>,
    /// A weighted logarithm of its factor, which is comparable between metrics.
    pub(super) size: f64,
    pub(super) is_confirmed: bool,
    /// True if the metric is displayed to the user.
    pub(super) is_seen: bool,
    /// True if an SLO limits the metric or demands the verdict.
    pub(super) has_slo: bool,
}

impl<'a> Subject<'a> {
    pub(super) fn id(self) -> &'a str {
        match self {
            Self::Metric(metric) => &metric.id,
            Self::Verdict { id, .. } => id,
        }
    }

    pub(super) fn is_verdict(self) -> bool {
        matches!(self, Self::Verdict { .. })
    }

    pub(super) fn value(self, run: &RunResults) -> Option<f64> {
        match self {
            Self::Metric(metric) => run.value(&metric.id),
            Self::Verdict { name, .. } => match run.outcome(name)? {
                CheckOutcome::Yes => Some(0.0),
                CheckOutcome::No => Some(1.0),
                CheckOutcome::Undecided => None,
            },
        }
    }

    /// The values before and after. An undecided check counts as passed before the change, and gives `None` after it.
    pub(super) fn before_and_after(self, runs: [&RunResults; 2]) -> Option<[f64; 2]> {
        let [before, after] = runs.map(|run| self.value(run));
        Some([before.or(self.is_verdict().then_some(0.0))?, after?])
    }

    /// The value as an amount of harm: an availability counts by its failures.
    pub(super) fn harm_amount(self, value: f64) -> f64 {
        match self {
            Self::Metric(Metric { unit: Unit::Share, better: Polarity::Higher, .. }) => 1.0 - value,
            _ => value.abs(),
        }
    }

    fn is_noticeable(self, [before, after]: [f64; 2]) -> bool {
        let Self::Metric(metric) = self else {
            return before != after;
        };
        let larger = self.harm_amount(before).max(self.harm_amount(after));
        let (scale, floor) = match metric.unit {
            Unit::Share if metric.better == Polarity::Higher => (larger.min(0.2), 2e-4),
            Unit::Share => (larger, 1e-3),
            // Small counts vary with any change of timing.
            Unit::Count if before.min(after) > 0.0 => (larger, 1.5),
            _ => (larger, 1e-6),
        };
        metric.unit.print(before) != metric.unit.print(after)
            && (after - before).abs() > (scale * MIN_CHANGE).max(floor)
    }

    /// The ratio of the larger harm to the smaller. An offset keeps a change from nothing to almost nothing small.
    fn harm_ratio(self, values: [f64; 2]) -> f64 {
        let offset = match self {
            Self::Verdict { .. } => 1.0,
            Self::Metric(metric) => match (metric.unit, Harm::of(&metric.id)) {
                (_, Some(Harm::Leaderless)) => 0.5,
                (_, Some(Harm::Backlog)) => 20.0,
                (Unit::Share, _) => 0.01,
                (Unit::Seconds, _) => 0.002,
                (Unit::Count, _) => 3.0,
                (Unit::PerSecond | Unit::Times | Unit::Dollars, _) => 0.1,
            },
        };
        // Ratios compare by their odds, so that losing the last successes weighs as much as the first failures.
        let is_ratio = matches!(self, Self::Metric(metric) if Domain::of(&metric.id, metric.unit) == Domain::Ratio);
        let complement = |harm: f64| {
            if is_ratio { (1.0 - harm).max(0.0) + offset } else { 1.0 }
        };
        let [before, after] = values
            .map(|value| self.harm_amount(value))
            .map(|harm| (harm + offset) / complement(harm));
        before.max(after) / before.min(after)
    }

    /// True for a metric that is reported only when it is displayed.
    pub(super) fn is_minor(self) -> bool {
        !self.is_verdict()
            && !Declaration::of(self.id())
                .is_some_and(|result| result.is_general && result.id == self.id())
            && !self.counts_violations()
            && Harm::of(self.id()).is_none_or(Harm::is_indirect)
    }

    /// True for a metric that gives the size of a failed check of data.
    pub(super) fn counts_violations(self) -> bool {
        Family::of(self.id()).is_about_data()
            && evaluation::verdicts()
                .any(|verdict| Harm::metric_of_verdict(verdict.id) == Some(self.id()))
    }

    /// The ranking weight. Verdicts outrank metrics, errors outrank latency, and median latency outranks tail latency.
    fn ranking_weight(self, is_seen: bool) -> f64 {
        let (base, kind) = split_metric_id(self.id());
        let weight = match (base, Harm::of(base).filter(|harm| !harm.is_indirect())) {
            _ if self.is_verdict() => return 1000.0,
            ("offered", _) if !is_seen => return 0.05,
            ("p50" | "availability", _) if !is_seen && kind.is_some() => return 0.1,
            _ if !is_seen && self.is_minor() => return 0.02,
            ("p99" | "p99_success" | "p999", _) | (_, Some(Harm::SagaDuration | Harm::InDoubt)) => {
                0.5
            }
            ("mean" | "cost", _) if !is_seen => 0.4,
            ("mean_success", _) => 0.8,
            (_, Some(Harm::Compensations | Harm::CommitAborts | Harm::StaleReads)) => 2.2,
            (_, None) if self.counts_violations() => 2.0,
            (_, Some(Harm::Fallbacks) | None) => 1.0,
            (_, Some(_)) => 2.0,
        };
        if is_seen { SEEN_WEIGHT * weight } else { weight }
    }
}

impl Effect<'_> {
    pub(super) fn has_risen(&self) -> bool {
        self.displayed_means[1] > self.displayed_means[0]
    }

    pub(super) fn is_better(&self) -> Option<bool> {
        match self.subject {
            Subject::Metric(Metric { better: Polarity::Neither, .. }) => None,
            Subject::Metric(Metric { better: Polarity::Higher, .. }) => Some(self.has_risen()),
            Subject::Metric(_) | Subject::Verdict { .. } => Some(!self.has_risen()),
        }
    }

    pub(super) fn is_worse(&self) -> bool {
        self.is_better() == Some(false)
    }

    /// The index of the most typical of the first `shown` seeds: its difference has the effect's sign and is closest to the mean.
    pub(super) fn typical_seed(&self, shown: usize) -> usize {
        let ratio = |[before, after]: [f64; 2]| {
            (after - before) / (self.displayed_means[1] - self.displayed_means[0])
        };
        let candidates =
            self.samples.iter().filter(|(index, values)| *index < shown && ratio(*values) > 0.0);
        let closest = candidates.min_by(|left, right| {
            (ratio(left.1) - 1.0).abs().total_cmp(&(ratio(right.1) - 1.0).abs())
        });
        closest.map_or(0, |(index, _)| *index)
    }

    /// True if the confidence interval of the difference excludes zero.
    pub(super) fn is_significant(&self) -> bool {
        self.is_significant_over(usize::MAX)
    }

    /// The size that the effect would have if its metric were not displayed.
    pub(super) fn intrinsic_size(&self) -> f64 {
        self.size / if self.is_seen { SEEN_WEIGHT } else { 1.0 }
    }

    /// Like [`Self::is_significant`], on the first `seeds` seeds. The table of a comparison marks its rows by this test.
    pub(super) fn is_significant_over(&self, seeds: usize) -> bool {
        let differences: Vec<_> = self
            .samples
            .iter()
            .filter(|(index, _)| *index < seeds)
            .map(|(_, [before, after])| after - before)
            .collect();
        Estimate::of(&differences).is_some_and(|estimate| {
            estimate.margin.is_some_and(|margin| estimate.mean.abs() > margin)
        })
    }

    /// The difference on each seed, which is positive in the displayed direction.
    fn differences(&self) -> impl Iterator<Item = f64> {
        let sign = if self.has_risen() { 1.0 } else { -1.0 };
        self.samples.iter().map(move |(_, [before, after])| sign * (after - before))
    }

    pub(super) fn is_unanimous(&self) -> bool {
        self.differences().all(|difference| difference > 0.0)
    }

    /// True if so many seeds disagree that the rest will hardly confirm the effect.
    pub(super) fn is_contradicted(&self) -> bool {
        let is_large = self.subject.harm_ratio(self.displayed_means) >= LARGE_FACTOR;
        let opposite = self.differences().filter(|difference| *difference < 0.0).count();
        let unchanged = self.differences().filter(|difference| *difference == 0.0).count();
        2 * opposite + unchanged >= if is_large { 4 } else { 2 }
    }

    fn passes_confirmation(&self, is_final_round: bool) -> bool {
        let subject = self.subject;
        let count = self.samples.len();
        let values = || self.samples.iter().map(|(_, values)| *values);
        let differences: Vec<_> = self.differences().collect();
        let Some(Estimate { mean, margin: Some(margin), .. }) = Estimate::of(&differences) else {
            return false;
        };
        let is_unanimous = self.is_unanimous();
        if subject.is_verdict() {
            let still_fails = !self.has_risen() && values().any(|[_, after]| after > 0.0);
            return !still_fails && (is_unanimous && count >= 3 || is_final_round && mean > margin);
        }
        let Some(means) = means(&self.samples).filter(|means| subject.is_noticeable(*means)) else {
            return false;
        };
        let is_large = subject.harm_ratio(means) >= LARGE_FACTOR && self.size >= MIN_TRADE_OFF_SIZE;
        let is_obvious = is_unanimous
            && (is_large && count >= MAX_SEEDS
                || values().all(|values| subject.harm_ratio(values) >= OBVIOUS_FACTOR));
        // Testing dozens of metrics in every round invites false positives, so the interval is widened.
        let margin_factor = match (is_large, is_final_round) {
            _ if count >= MANY_SEEDS && self.size >= MIN_TRADE_OFF_SIZE => 1.0,
            (true, true) => 1.25,
            (true, false) | (false, true) => 1.75,
            (false, false) => 3.0,
        };
        is_obvious || mean > margin * margin_factor && (is_large || count > 2)
    }
}

/// True if an SLO is about the metric or verdict with this id.
fn limits(slo: &Slo, id: &str) -> bool {
    let (Slo::Metric { id: limited, .. } | Slo::Verdict(limited)) = slo;
    limited == id
}

/// True if an SLO on a metric passes in one run and fails in the other.
fn flips_slo(metric: &str, slos: &[(String, Slo)], runs: [&RunResults; 2]) -> bool {
    slos.iter().any(|(expression, goal)| {
        limits(goal, metric)
            && matches!(
                runs.map(|run| run.outcome(expression)),
                [Some(CheckOutcome::Yes), Some(CheckOutcome::No)]
                    | [Some(CheckOutcome::No), Some(CheckOutcome::Yes)]
            )
    })
}

fn means(samples: &[(usize, [f64; 2])]) -> Option<[f64; 2]> {
    let mean = |side: usize| {
        samples.iter().map(|(_, values)| values[side]).sum::<f64>() / samples.len() as f64
    };
    (!samples.is_empty()).then(|| [mean(0), mean(1)])
}

/// The differences over the first `shown` pairs of runs, largest first. All pairs serve to confirm them.
pub(super) fn noticeable_effects<'a>(
    pairs: &[[&'a RunResults; 2]],
    shown: usize,
    focus: &[String],
    slos: &[(String, Slo)],
) -> Vec<Effect<'a>> {
    let verdicts = evaluation::verdicts()
        .map(|verdict| Subject::Verdict { id: verdict.id, name: verdict.name });
    let subjects = verdicts.chain(pairs[0][1].metrics.iter().map(Subject::Metric));
    let effect = |subject: Subject<'a>| {
        let samples = pairs
            .iter()
            .enumerate()
            .filter_map(|(index, runs)| Some((index, subject.before_and_after(*runs)?)));
        let samples: Vec<_> = samples.collect();
        let displayed_means =
            means(&samples[..samples.partition_point(|(index, _)| *index < shown)])
                .filter(|values| subject.is_noticeable(*values))?;
        let is_seen = focus.iter().any(|id| id == subject.id());
        // Four square roots approximate a logarithm, identically on every platform.
        let size = subject.ranking_weight(is_seen)
            * 16.0
            * (subject.harm_ratio(displayed_means).sqrt().sqrt().sqrt().sqrt() - 1.0);
        let decides_slo = pairs.iter().all(|runs| flips_slo(subject.id(), slos, *runs));
        let size = if decides_slo { size.max(MIN_TRADE_OFF_SIZE) } else { size };
        let bounds = LowerBounds([0, 1].map(|side| {
            is_mean_lower_bound(subject.id(), pairs.iter().take(shown).map(|runs| runs[side]))
        }));
        let mut effect = Effect {
            subject,
            displayed_means,
            bounds,
            samples,
            size,
            is_confirmed: false,
            is_seen,
            has_slo: slos.iter().any(|(_, slo)| limits(slo, subject.id())),
        };
        effect.is_confirmed = effect.passes_confirmation(pairs.len() >= MAX_SEEDS);
        Some(effect)
    };
    let mut effects: Vec<_> = subjects.filter_map(effect).collect();
    sort::by(&mut effects, |left, right| right.size.total_cmp(&left.size));
    effects
}

/// True if more seeds could change the sentence: the largest effect, the largest metric or the largest trade-off is in doubt.
pub(super) fn needs_more_seeds(effects: &[Effect<'_>]) -> bool {
    let metric = effects.iter().find(|effect| !effect.subject.is_verdict());
    let opposite = effects.iter().find(|effect| {
        effect.size >= MIN_TRADE_OFF_SIZE && effect.is_better() != effects[0].is_better()
    });
    [effects.first(), metric, opposite].into_iter().flatten().any(|effect| !effect.is_confirmed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flipped_slo_counts_for_its_metric_in_any_spelling() {
        for expression in ["availability >= 99%", "availability ≥ 99%", "error rate < 1%"] {
            let goal = Slo::parse(expression, &netsplit_scenario::runner::catalogue()).unwrap();
            let slos = [(expression.to_owned(), goal)];
            let [passed, failed] = [CheckOutcome::Yes, CheckOutcome::No].map(|holds| RunResults {
                warnings: Vec::new(),
                metrics: Vec::new(),
                holds: vec![(expression.to_owned(), holds)],
            });
            assert!(flips_slo("availability", &slos, [&passed, &failed]));
            assert!(!flips_slo("availability", &slos, [&failed, &failed]));
            assert!(!flips_slo("p99", &slos, [&passed, &failed]));
        }
    }
}
