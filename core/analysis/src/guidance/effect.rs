//! The effect of a change: a paired comparison of two designs on the same seeds.
//!
//! The comparison is asymmetric. An improvement counts only if it is statistically significant. A regression that is not significant
//! makes the result inconclusive.

use netsplit_base::summary::{Better, Holds, Metric};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Goal, Plan};
use netsplit_model::assumptions::{Assumptions, is_cost};
use netsplit_model::scenario::Provenance;

use super::simulator::Sample;
use crate::experiment::seeds::{Answers, Estimate};

/// How a regression of a metric is treated.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Class {
    /// Requests served: must not regress.
    Service,
    /// Data anomalies: must not regress, and are zero in a design that cannot have them.
    Anomaly,
    /// Must not regress, unless the change passes a failed objective by serving more requests: failing fast has low latency.
    Latency,
    /// Must not regress, unless the change passes a failed objective.
    Resource,
    /// Only reported.
    Detail,
}

/// The compared metrics, in the order in which they are reported.
const METRICS: [(&str, &str, Class); 26] = [
    ("availability", "availability", Class::Service),
    ("stale_reads", "stale reads", Class::Anomaly),
    ("stale_answers", "stale responses", Class::Anomaly),
    ("stale_cost", "cost of stale responses", Class::Anomaly),
    ("writes_lost", "lost writes", Class::Anomaly),
    ("updates_lost", "lost updates", Class::Anomaly),
    ("events_lost", "lost events", Class::Anomaly),
    ("dead_letters", "dead letters", Class::Anomaly),
    ("duplicates", "duplicates", Class::Anomaly),
    ("events_twice", "duplicate events", Class::Anomaly),
    ("anomalies", "isolation anomalies", Class::Anomaly),
    ("fallbacks", "fallback responses", Class::Anomaly),
    ("goodput", "goodput", Class::Service),
    ("p50", "median latency", Class::Latency),
    ("p99", "p99 latency", Class::Latency),
    ("event_p99", "p99 event latency", Class::Latency),
    ("cost", "monthly cost", Class::Resource),
    ("amplification", "retry amplification", Class::Resource),
    ("messages", "messages per request", Class::Resource),
    ("wasted", "wasted work", Class::Detail),
    ("peak", "peak attempt rate", Class::Detail),
    ("recovery", "recovery time", Class::Detail),
    ("leaderless", "time without a leader", Class::Detail),
    ("backlog", "consumer lag", Class::Detail),
    ("aborts", "aborted transactions", Class::Detail),
    ("hit_ratio", "cache hit ratio", Class::Detail),
];

/// The maximum numbers of checks and of metrics in a list of improvements or regressions.
const MAX_CHECKS: usize = 2;
const MAX_METRICS: usize = 3;

/// Weights in the benefit of passing an objective and a verdict on every seed, and of going from no availability to full availability.
/// The relative change of another metric has weight 1, or a quarter if it is not about requests or data.
const OBJECTIVE_WEIGHT: f64 = 10.0;
const VERDICT_WEIGHT: f64 = 2.0;
const AVAILABILITY_WEIGHT: f64 = 10.0;

/// The worst kind of regression, in ascending order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(super) enum Harm {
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
pub(super) struct Effect {
    pub(super) better: Vec<String>,
    pub(super) worse: Vec<String>,
    pub(super) harm: Harm,
    /// The regressions that count as harm.
    pub(super) regressions: Vec<String>,
    /// Reasons why harm cannot be ruled out.
    pub(super) doubts: Vec<String>,
    /// Weighted improvements less weighted regressions.
    pub(super) benefit: f64,
    /// True if an objective passes on more seeds.
    helps_objective: bool,
}

/// True for a metric that counts data anomalies.
pub(super) fn is_anomaly(id: &str) -> bool {
    let mut metrics = METRICS.iter();
    id != "fallbacks" && metrics.any(|(known, _, class)| *known == id && *class == Class::Anomaly)
}

/// True for a metric of request latency, of all requests or of one type.
pub(super) fn is_latency(id: &str) -> bool {
    let name = id
        .split([' ', '.'])
        .next()
        .unwrap_or(id)
        .trim_end_matches("_success");
    let rank = name.strip_prefix('p');
    ["mean", "max"].contains(&name) || rank.is_some_and(|rank| rank.parse::<u32>().is_ok())
}

impl Effect {
    /// Compares two samples of the same seeds. `first` names the metrics to report first.
    pub(super) fn of(before: &Sample, after: &Sample, first: &[&str]) -> Self {
        if before.is_truncated() || after.is_truncated() {
            return Self::unknown("a run was truncated".to_owned());
        }
        let mut answers = [before, after].map(Sample::answers);
        if replicates_traced_database(after) {
            for run in answers.iter_mut().flatten() {
                run.metrics.retain(|metric| metric.id != "stale_answers");
            }
        }
        Self::between(&answers[0], &answers[1], &before.plan, first)
    }

    /// An effect that could not be measured.
    pub(super) fn unknown(reason: String) -> Self {
        Self {
            doubts: vec![reason],
            ..Self::default()
        }
    }

    pub(super) fn between(
        before: &[Answers],
        after: &[Answers],
        plan: &Plan,
        first: &[&str],
    ) -> Self {
        let (goals, assumptions) = (&plan.goals, Assumptions::of(plan));
        let mut effect = Self::default();
        let availability = Shift::of("availability", Class::Service, before, after);
        let fails_more = availability
            .as_ref()
            .is_some_and(|shift| shift.gain < 0.0 && shift.is_large());
        let checks = before.iter().chain(after).flat_map(|run| &run.holds);
        for name in distinct(checks.map(|(name, _)| name.as_str())) {
            let goal = goals.iter().find(|(want, _)| want == name);
            // A latency SLO that passes because requests fail fast is no improvement.
            let is_hollow = fails_more
                && matches!(goal, Some((_, Goal::Metric { id, .. })) if is_latency(id))
                && passes(after, name) > passes(before, name);
            if !is_hollow {
                effect.add_check(name, plan, before, after);
            }
        }
        effect.better.truncate(MAX_CHECKS);
        effect.worse.truncate(MAX_CHECKS);
        let limits = [effect.better.len(), effect.worse.len()].map(|used| used + MAX_METRICS);
        // The metric of an objective that is still missed must not move further from its bound.
        let missed = goals.iter().filter_map(|(want, goal)| match goal {
            Goal::Metric { id, .. } if passes(after, want) < after.len() => Some(id.as_str()),
            Goal::Metric { .. } | Goal::Verdict(_) => None,
        });
        let missed: Vec<_> = missed.collect();
        let serves_more = availability.is_some_and(|shift| shift.is_improvement());
        let ids = first.iter().chain(&missed).copied();
        for id in distinct(ids.chain(METRICS.map(|(id, ..)| id))) {
            let known = METRICS.iter().find(|(known, ..)| *known == id);
            let class = known.map_or(Class::Detail, |(.., class)| *class);
            let harm = match class {
                _ if missed.contains(&id) => Harm::Loss,
                Class::Service | Class::Anomaly => Harm::Loss,
                Class::Latency if !(effect.helps_objective && serves_more) => Harm::Overhead,
                Class::Resource if !effect.helps_objective => Harm::Overhead,
                Class::Latency | Class::Resource | Class::Detail => Harm::None,
            };
            let is_harmless_latency = class == Class::Latency && harm == Harm::None;
            let shift = Shift::of(id, class, before, after);
            let is_shown = |shift: &Shift| {
                !is_harmless_latency || shift.gain >= 0.0 || slows_successes(id, before, after)
            };
            if let Some(shift) = shift.filter(is_shown) {
                let name = known.map_or(id, |(_, name, _)| name);
                let is_guess = is_cost(id) && assumptions.prices.is_some();
                let mark = if is_guess {
                    " (placeholder prices)"
                } else {
                    ""
                };
                effect.add_metric(&format!("{name}{mark}"), &shift, harm);
            }
        }
        effect.better.truncate(limits[0]);
        effect.worse.truncate(limits[1]);
        effect
    }

    fn add_check(&mut self, name: &str, plan: &Plan, before: &[Answers], after: &[Answers]) {
        let is_objective = plan.goals.iter().any(|(want, _)| want == name);
        let label = if Assumptions::of(plan).is_assumed_slo(name) {
            format!("the assumed SLO \"{name}\"")
        } else {
            format!("\"{name}\"")
        };
        let pairs = before.iter().zip(after);
        // A verdict that does not apply to a design cannot fail in it.
        let result = |run| outcome(run, name).unwrap_or(Holds::Yes);
        let pairs: Vec<_> = pairs.map(|(old, new)| (result(old), result(new))).collect();
        let count =
            |wanted: fn(&(Holds, Holds)) -> bool| pairs.iter().copied().filter(wanted).count();
        let failed_before = count(|(old, _)| *old == Holds::No);
        let failed_after = count(|(_, new)| *new == Holds::No);
        let passed_before = count(|(old, _)| *old == Holds::Yes);
        let passed_after = passes(after, name);
        let (weight, harm) = if is_objective {
            (OBJECTIVE_WEIGHT, Harm::Objective)
        } else {
            (VERDICT_WEIGHT, Harm::Loss)
        };
        let seeds = pairs.len();
        if failed_after > failed_before {
            let text = format!(
                "{label} fails on {failed_after} of {seeds} seeds instead of {failed_before}"
            );
            self.benefit -= weight * (failed_after - failed_before) as f64 / seeds as f64;
            self.add_regression(text, harm);
            return;
        }
        if passed_after > passed_before {
            self.benefit += weight * (passed_after - passed_before) as f64 / seeds as f64;
            self.helps_objective |= is_objective;
            self.better.push(format!(
                "{label} passes on {passed_after} of {seeds} seeds instead of {passed_before}"
            ));
        }
        let is_open = |(old, new): &(Holds, Holds)| {
            *new == Holds::Undecided && (is_objective || *old != Holds::Undecided)
        };
        if pairs.iter().any(is_open) {
            self.doubts
                .push(format!("{label} is inconclusive with the change"));
        } else if count(|(old, new)| *old != Holds::No && *new == Holds::No) > 0 {
            self.doubts.push(format!(
                "{label} fails after the change, on a seed where it did not fail before"
            ));
        }
    }

    fn add_metric(&mut self, name: &str, shift: &Shift, harm: Harm) {
        let text = shift.describe(name);
        if shift.is_lost && harm != Harm::None {
            self.doubts
                .push(format!("{name} can no longer be measured after the change"));
        } else if shift.is_improvement() {
            self.benefit += shift.weighted();
            self.better.push(text);
        } else if shift.gain < 0.0 && shift.is_large() {
            if shift.is_significant {
                self.benefit += shift.weighted();
                self.add_regression(text, harm);
            } else if harm != Harm::None {
                self.doubts
                    .push(format!("{text}, which may be random variation"));
            }
        }
    }

    fn add_regression(&mut self, text: String, harm: Harm) {
        self.harm = self.harm.max(harm);
        if harm != Harm::None {
            self.regressions.push(text.clone());
        }
        self.worse.push(text);
    }
}

/// False if a latency metric rose only because fewer requests fail fast.
fn slows_successes(id: &str, before: &[Answers], after: &[Answers]) -> bool {
    let shift = Shift::of(&format!("{id}_success"), Class::Latency, before, after);
    shift.is_none_or(|shift| shift.gain < 0.0 && shift.is_large())
}

/// True if a database from traces is replicated. Its transactions store no data, so every read of a written key would count as stale.
fn replicates_traced_database(sample: &Sample) -> bool {
    let mut nodes = sample.plan.shape.topology.nodes.iter();
    nodes.any(|node| {
        let path = format!("nodes.{}.transactions", node.name);
        node.members() > 1 && sample.document.provenance(&path) == Some(Provenance::Measured)
    })
}

fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut distinct = Vec::new();
    for name in names {
        if !distinct.contains(&name) {
            distinct.push(name);
        }
    }
    distinct
}

fn outcome(run: &Answers, name: &str) -> Option<Holds> {
    let check = run.holds.iter().find(|(known, _)| known == name);
    check.map(|(_, holds)| *holds)
}

fn passes(runs: &[Answers], name: &str) -> usize {
    let passed = |run: &&Answers| outcome(run, name) == Some(Holds::Yes);
    runs.iter().filter(passed).count()
}

/// The change of a metric's mean.
struct Shift {
    unit: Unit,
    class: Class,
    better: Better,
    before: f64,
    after: f64,
    /// The difference of the means, positive for an improvement.
    gain: f64,
    /// The 95 % confidence interval excludes zero. A single seed has no interval and is taken at face value.
    is_significant: bool,
    /// On some seed the metric has a value only without the change.
    is_lost: bool,
}

impl Shift {
    fn of(id: &str, class: Class, before: &[Answers], after: &[Answers]) -> Option<Self> {
        let mut metrics = before.iter().chain(after).flat_map(|run| &run.metrics);
        let Metric { unit, better, .. } = *metrics.find(|metric| metric.id == id)?;
        let value = |run: &Answers| run.value(id).or((class == Class::Anomaly).then_some(0.0));
        let pairs = || before.iter().zip(after);
        let is_lost = pairs().any(|(old, new)| {
            let applies = new.metrics.iter().any(|metric| metric.id == id);
            applies && value(old).is_some() && value(new).is_none()
        });
        let paired = pairs().filter_map(|(old, new)| value(old).zip(value(new)));
        let (old, new): (Vec<_>, Vec<_>) = paired.unzip();
        let differences: Vec<_> = old.iter().zip(&new).map(|(old, new)| new - old).collect();
        let mean = |values: &[f64]| Estimate::of(values).map_or(0.0, |estimate| estimate.mean);
        Some(Self {
            unit,
            class,
            better,
            before: mean(&old),
            after: mean(&new),
            gain: match better {
                Better::Higher => mean(&differences),
                Better::Lower => -mean(&differences),
                Better::Neither => 0.0,
            },
            is_significant: Estimate::of(&differences)
                .is_some_and(|estimate| estimate.runs == 1 || estimate.is_clear()),
            is_lost,
        })
    }

    /// True beyond the tolerance: 5 % of the value, or 1 % of goodput. For ratios of requests it is 5 % of the bad ones and at most 0.1
    /// percentage points, so a design with 100 % availability tolerates no loss.
    fn is_large(&self) -> bool {
        let tolerance = match (self.unit, self.class, self.better) {
            (Unit::Share, Class::Detail, _) => 0.001,
            (Unit::Share, _, Better::Higher) => (0.05 * (1.0 - self.before)).min(0.001),
            (Unit::Share, ..) => (0.05 * self.before).min(0.001),
            (_, Class::Service, _) => 0.01 * self.before,
            _ => 0.05 * self.before.abs().max(self.after.abs()),
        };
        self.gain.abs() > tolerance
    }

    fn is_improvement(&self) -> bool {
        let is_visible = self.unit.print(self.before) != self.unit.print(self.after);
        self.gain > 0.0 && self.is_significant && self.is_large() && is_visible
    }

    fn weighted(&self) -> f64 {
        let relative = self.gain / self.before.abs().max(self.after.abs());
        match self.class {
            Class::Service if self.unit == Unit::Share => AVAILABILITY_WEIGHT * self.gain,
            Class::Service | Class::Anomaly | Class::Latency => relative,
            Class::Resource | Class::Detail => relative / 4.0,
        }
    }

    fn describe(&self, name: &str) -> String {
        let [before, after] = [self.before, self.after].map(|value| self.unit.print(value));
        if before == after {
            let direction = if self.after > self.before {
                "above"
            } else {
                "below"
            };
            format!("{name} slightly {direction} {before}")
        } else {
            format!("{name} {after} instead of {before}")
        }
    }
}
