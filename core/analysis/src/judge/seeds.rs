//! Judges two designs over paired seeds: ranks the differences of their means, and separates real effects from noise.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Metric, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Slo;
use netsplit_scenario::cause::{Family, Harm, is_latency};
use netsplit_scenario::evaluation;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::Declaration;

use super::{Concern, Delta, Measure};
use crate::experiment::lower_bounds::{LowerBounds, is_mean_lower_bound};
use crate::experiment::seeds::{Estimate, RunResults};

/// The number of paired seeds after which an unconfirmed difference counts as chance.
pub const MAX_SEEDS: usize = 8;

/// A harm that changes by this factor on every seed is beyond doubt.
const OBVIOUS_FACTOR: f64 = 3.0;

/// A change by less than this factor is small: reordered events often produce as much.
const LARGE_FACTOR: f64 = 1.5;

/// On the first seed alone, a latency or a ratio must change by these factors, and a ratio by this many requests. Both runs have the same arrivals.
const FIRST_LATENCY_FACTOR: f64 = 1.1;
const FIRST_RATIO_FACTOR: f64 = 1.25;
const FIRST_MIN_REQUESTS: f64 = 25.0;

/// With this many seeds, a major effect needs only the plain confidence interval.
const MANY_SEEDS: usize = 20;

/// The minimum size at which an opposite effect counts as a trade-off.
pub(crate) const MIN_TRADE_OFF_SIZE: f64 = 0.25;

/// The factor by which a displayed metric outweighs others.
const SEEN_WEIGHT: f64 = 3.0;

/// The metric or verdict that is being compared.
#[derive(Clone, Copy)]
pub(crate) enum Subject<'a> {
    Metric(&'a Metric),
    /// A verdict, valued 1 if it fails and 0 if it passes.
    Verdict {
        id: &'static str,
        name: &'static str,
    },
}

/// A noticeable difference.
pub(crate) struct Effect<'a> {
    pub(crate) subject: Subject<'a>,
    /// The difference of the means over the displayed seeds.
    pub(crate) delta: Delta,
    pub(crate) bounds: LowerBounds,
    /// Before and after on each seed, with the index of that seed.
    pub(crate) samples: Vec<(usize, [f64; 2])>,
    /// A weighted logarithm of its factor, which is comparable between metrics.
    pub(crate) size: f64,
    pub(crate) is_confirmed: bool,
    /// True if the metric is displayed to the user.
    pub(crate) is_seen: bool,
    /// True if an SLO limits the metric or demands the verdict.
    pub(crate) has_slo: bool,
}

impl<'a> Subject<'a> {
    pub(crate) fn id(self) -> &'a str {
        match self {
            Self::Metric(metric) => &metric.id,
            Self::Verdict { id, .. } => id,
        }
    }

    pub(crate) fn is_verdict(self) -> bool {
        matches!(self, Self::Verdict { .. })
    }

    pub(crate) fn value(self, run: &RunResults) -> Option<f64> {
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
    pub(crate) fn before_and_after(self, runs: [&RunResults; 2]) -> Option<[f64; 2]> {
        let [before, after] = runs.map(|run| self.value(run));
        Some([before.or(self.is_verdict().then_some(0.0))?, after?])
    }

    pub(crate) fn measure(self) -> Measure {
        match self {
            Self::Metric(metric) => Measure::of(metric),
            Self::Verdict { id, .. } => Measure {
                metric: Some(id.to_owned()),
                victim: Victim::Other,
                damage: None,
                unit: Unit::Times,
                better: Polarity::Lower,
            },
        }
    }

    /// True for a metric that is reported only when it is displayed.
    pub(crate) fn is_minor(self) -> bool {
        !self.is_verdict()
            && !Declaration::of(self.id())
                .is_some_and(|result| result.is_general && result.id == self.id())
            && !self.counts_violations()
            && Harm::of(self.id()).is_none_or(Harm::is_indirect)
    }

    /// True for a metric that gives the size of a failed check of data.
    pub(crate) fn counts_violations(self) -> bool {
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
    pub(crate) fn has_risen(&self) -> bool {
        self.delta.values[1] > self.delta.values[0]
    }

    pub(crate) fn is_better(&self) -> Option<bool> {
        self.delta.is_better()
    }

    pub(crate) fn is_worse(&self) -> bool {
        self.is_better() == Some(false)
    }

    /// The index of the most typical of the first `shown` seeds: its difference has the effect's sign and is closest to the mean.
    pub(crate) fn typical_seed(&self, shown: usize) -> usize {
        let ratio = |[before, after]: [f64; 2]| {
            (after - before) / (self.delta.values[1] - self.delta.values[0])
        };
        let candidates =
            self.samples.iter().filter(|(index, values)| *index < shown && ratio(*values) > 0.0);
        let closest = candidates.min_by(|left, right| {
            (ratio(left.1) - 1.0).abs().total_cmp(&(ratio(right.1) - 1.0).abs())
        });
        closest.map_or(0, |(index, _)| *index)
    }

    /// True if the confidence interval of the difference excludes zero.
    pub(crate) fn is_significant(&self) -> bool {
        self.is_significant_over(usize::MAX)
    }

    /// The size that the effect would have if its metric were not displayed.
    pub(crate) fn intrinsic_size(&self) -> f64 {
        self.size / if self.is_seen { SEEN_WEIGHT } else { 1.0 }
    }

    /// Like [`Self::is_significant`], on the first `seeds` seeds. The table of a comparison marks its rows by this test.
    pub(crate) fn is_significant_over(&self, seeds: usize) -> bool {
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

    pub(crate) fn is_unanimous(&self) -> bool {
        self.differences().all(|difference| difference > 0.0)
    }

    /// True if so many seeds disagree that the rest will hardly confirm the effect.
    pub(crate) fn is_contradicted(&self) -> bool {
        let is_large = self.delta.measure.factor(self.delta.values) >= LARGE_FACTOR;
        let opposite = self.differences().filter(|difference| *difference < 0.0).count();
        let unchanged = self.differences().filter(|difference| *difference == 0.0).count();
        2 * opposite + unchanged >= if is_large { 4 } else { 2 }
    }

    /// True if one pair of runs, with at least this many requests each, shows the effect so clearly that other seeds will hardly contradict it.
    pub(crate) fn is_obvious(&self, requests: usize) -> bool {
        let Delta { measure, values: [before, after], .. } = &self.delta;
        let factor = measure.factor(self.delta.values);
        match measure.unit {
            _ if self.subject.is_verdict() => false,
            _ if is_latency(split_metric_id(self.subject.id()).0) => factor >= FIRST_LATENCY_FACTOR,
            Unit::Share => {
                factor >= FIRST_RATIO_FACTOR
                    && (after - before).abs() * requests as f64 >= FIRST_MIN_REQUESTS
            }
            _ => factor >= LARGE_FACTOR,
        }
    }

    fn passes_confirmation(&self, is_final_round: bool) -> bool {
        let (subject, measure) = (self.subject, &self.delta.measure);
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
        let Some(means) = means(&self.samples).filter(|means| measure.delta(*means).is_some())
        else {
            return false;
        };
        let is_large = measure.factor(means) >= LARGE_FACTOR && self.size >= MIN_TRADE_OFF_SIZE;
        let is_obvious = is_unanimous
            && (is_large && count >= MAX_SEEDS
                || values().all(|values| measure.factor(values) >= OBVIOUS_FACTOR));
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
pub(crate) fn noticeable_effects<'a>(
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
        let displayed = &samples[..samples.partition_point(|(index, _)| *index < shown)];
        let delta = subject.measure().delta(means(displayed)?)?;
        let is_seen = focus.iter().any(|id| id == subject.id());
        let size = subject.ranking_weight(is_seen) * delta.measure.log_factor(delta.values);
        let decides_slo = pairs.iter().all(|runs| flips_slo(subject.id(), slos, *runs));
        let size = if decides_slo { size.max(MIN_TRADE_OFF_SIZE) } else { size };
        let bounds = LowerBounds([0, 1].map(|side| {
            is_mean_lower_bound(subject.id(), pairs.iter().take(shown).map(|runs| runs[side]))
        }));
        let mut effect = Effect {
            subject,
            delta,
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

/// The ids of the metrics in which `runs` are significantly better than `rival` on the same seeds, by [`Concern`] and then by size.
///
/// A difference between lower bounds counts only if its sign is certain.
pub fn gains<'a>(rival: &'a [RunResults], runs: &'a [RunResults]) -> Vec<&'a str> {
    let pairs: Vec<_> = rival.iter().zip(runs).map(<[_; 2]>::from).collect();
    let mut effects = noticeable_effects(&pairs, pairs.len(), &[], &[]);
    effects.retain(|effect| {
        let is_certain = !effect.bounds.0[usize::from(!effect.has_risen())];
        !effect.subject.is_verdict()
            && effect.is_better() == Some(true)
            && effect.is_significant()
            && is_certain
    });
    sort::by_key(&mut effects, |effect| Concern::of(effect.subject.id()));
    effects.iter().map(|effect| effect.subject.id()).collect()
}

/// True if more seeds could change the sentence: the largest effect, the largest metric or the largest trade-off is in doubt.
pub(crate) fn needs_more_seeds(effects: &[Effect<'_>]) -> bool {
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
