//! Compares a run of a changed design with the unchanged one: the harms that no fix may add, and the costs that it has to name.

use netsplit_base::summary::{Metric, Polarity};
use netsplit_base::unit::Unit;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::{Damage, Declaration};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Quantity, Sentence};

use super::cures::{part_noun, topic_noun};
use crate::guidance::simulator::{Run, Sample};

/// On any seed but the printed one, damage that the design already has may vary by this factor.
const SEED_NOISE: f64 = 1.2;

/// A call is flooded by more than this multiple of its attempts, plus a few.
const MAX_TRAFFIC_FACTOR: f64 = 3.0;
const TRAFFIC_SLACK: f64 = 20.0;

/// A ratio is clearly worse by this much on every seed, or by twice as much on the first.
const CLEAR_RATIO_LOSS: f64 = 0.005;

/// A time or a count is clearly worse by this factor on every seed.
const CLEAR_GROWTH_FACTOR: f64 = 1.25;

/// A latency that rises by fewer seconds than this is no cost.
const NOTICEABLE_DELAY: f64 = 0.01;

/// Smaller relative increases of a call's attempts, and of the monthly cost, are no cost.
const CLEAR_GROWTH: f64 = 0.05;

/// A reason to reject a change that meets its target.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Objection {
    /// More work is damaged, which the metric with this id counts, if there is one.
    Damages(Option<&'static str>, Damage),
    Floods,
    BreaksCheck,
    /// The result looks better only because requests fail, or wait for the fault to end.
    HidesFailure,
}

impl Objection {
    /// The words after "without".
    pub(super) fn words(self) -> &'static str {
        match self {
            Self::Damages(_, Damage::DeadLettered) => "dead-lettering more events",
            Self::Damages(_, Damage::Duplicated) => "duplicating more work",
            Self::Damages(..) => "losing more work",
            Self::Floods => "tripling the traffic of a call",
            Self::BreaksCheck => "making another check worse",
            Self::HidesFailure => "failing or stalling requests",
        }
    }
}

/// Objects if `after` loses, duplicates or dead-letters more work than `before`, or floods a call. `may_dead_letter` excuses poison events.
pub(super) fn added_harm(
    before: &Run,
    after: &Run,
    may_dead_letter: bool,
    is_printed: bool,
) -> Option<Objection> {
    let noise = if is_printed { 1.0 } else { SEED_NOISE };
    let damage = Declaration::all().find_map(|result| {
        let damage = result.damage.filter(|damage| match damage {
            Damage::Lost | Damage::Duplicated => true,
            Damage::DeadLettered => !may_dead_letter,
            _ => false,
        })?;
        (after.metric_or_zero(result.id) > noise * before.metric_or_zero(result.id))
            .then_some(Objection::Damages(Some(result.id), damage))
    });
    // A system that recovers from a collapse makes more calls because it serves more requests.
    let growth = after.metric_or_zero("goodput") / before.metric_or_zero("goodput");
    let factor = MAX_TRAFFIC_FACTOR.max(1.5 * growth);
    let floods = attempts(before, after).any(|(old, new)| new > factor * old + TRAFFIC_SLACK);
    // Failed `async` calls are in the list of harms, but have no metric.
    let [old, new] = [before, after].map(|run| run.harms().count(Damage::Lost) as f64);
    damage
        .or((new > noise * old).then_some(Objection::Damages(None, Damage::Lost)))
        .or(floods.then_some(Objection::Floods))
}

/// The attempts of each call that both runs have.
fn attempts<'a>(before: &'a Run, after: &'a Run) -> impl Iterator<Item = (f64, f64)> {
    after.routes.iter().filter_map(|new| {
        let old = before.routes.iter().find(|old| old.route == new.route)?;
        Some((old.attempts as f64, new.attempts as f64))
    })
}

/// A sentence on the added machines, and on each result that gets clearly worse. The numbers are those of the first seed.
pub(super) fn costs(before: &Sample, after: &Sample) -> Vec<Sentence> {
    let mut harms: Vec<_> = Declaration::all().filter(|result| result.damage.is_some()).collect();
    harms.sort_by_key(|result| result.damage);
    let declines = harms.into_iter().filter_map(|result| decline(result, before, after));
    let mut costs: Vec<_> = machines(before, after).into_iter().chain(declines).collect();
    if costs.is_empty() {
        costs.extend(extra_load(before, after));
    }
    costs.into_iter().map(Sentence::stop).collect()
}

fn machines(before: &Sample, after: &Sample) -> Option<Sentence> {
    let [old, new] = [before, after].map(|sample| {
        let nodes = (0..).zip(&sample.plan.shape.topology.nodes);
        let counts = nodes.map(|(index, node)| {
            sample.plan.initial_processes(index).len().min(node.members() as usize)
        });
        counts.sum::<usize>()
    });
    let growth = after.runs[0].metric_or_zero("cost") / before.runs[0].metric_or_zero("cost") - 1.0;
    match new.saturating_sub(old) {
        0 => (growth.is_finite() && growth >= CLEAR_GROWTH).then(|| {
            let percent = Quantity::with_unit(&format!("{:.0}", 100.0 * growth), "%");
            sentence!["the machines cost", percent, "more"]
        }),
        1 => Some("one more instance".into()),
        count => Some(sentence![Quantity::number(count as f64), "more instances"]),
    }
}

/// The decline of a result for each request type or topic that suffers it, or else for all.
fn decline(result: &Declaration, before: &Sample, after: &Sample) -> Option<Sentence> {
    let total = after.runs[0].metric(result.id)?;
    let worse = |value: &dyn Fn(&Run) -> Option<f64>| {
        let pairs = before.runs.iter().zip(&after.runs);
        let values: Option<Vec<_>> =
            pairs.map(|(old, new)| Some([value(old).unwrap_or(0.0), value(new)?])).collect();
        values.filter(|values| is_clearly_worse(total, values)).map(|values| values[0])
    };
    let range = |values: [f64; 2]| {
        let [old, new] = values.map(|value| Quantity::measured(total.unit, value));
        sentence!["from", old, "to", new]
    };
    let for_victim = |victim: &Victim| {
        let (name, noun) = match victim {
            Victim::Requests(Some(name)) if !result.is_per_topic => {
                (name, Sentence::of_request_type("requests", Some(name)))
            }
            Victim::Topic(name) if result.is_per_topic => (name, topic_noun(name)),
            _ => return None,
        };
        let id = format!("{} of {name}", result.id);
        let value = |run: &Run| {
            run.metric(&id).map_or_else(|| measure(result, total.unit, run, victim), |it| it.value)
        };
        Some(sentence![range(worse(&value)?), "for", noun])
    };
    let mut ranges: Vec<_> = after.runs[0].harms().flows.keys().filter_map(for_victim).collect();
    if ranges.is_empty() {
        // A latency may rise only because fewer requests fail fast.
        if result.id == "p99" {
            worse(&|run| run.metric("p99_success")?.value)?;
        }
        ranges.push(range(worse(&|run| run.metric(result.id)?.value)?));
    }
    let verb = if total.better == Polarity::Higher { "falls" } else { "rises" };
    Some(sentence![Sentence::metric(total), verb, Sentence::list(&ranges, "and")])
}

/// The value of a result for one victim, from the list of harms.
fn measure(result: &Declaration, unit: Unit, run: &Run, victim: &Victim) -> Option<f64> {
    let flow = run.harms().flows.get(victim)?;
    let harms = flow.harms.iter().filter(|harm| harm.metric == Some(result.id));
    let count = harms.map(|harm| harm.count).sum::<u64>() as f64;
    match (result.damage?, unit) {
        (Damage::Slow, _) => {
            let done = flow.work.iter().filter(|work| !work.has_failed);
            let mut latencies: Vec<_> = done.map(|work| work.latency(run.harms().end)).collect();
            latencies.sort_unstable();
            Some(latencies.get(latencies.len() * 99 / 100)?.as_secs())
        }
        (Damage::Failed, _) => Some(1.0 - count / flow.work.len() as f64),
        (_, Unit::Share) => Some(count / flow.work.len() as f64),
        _ => Some(count),
    }
}

/// `values` are those of a metric before and after the change, on each seed.
fn is_clearly_worse(metric: &Metric, values: &[[f64; 2]]) -> bool {
    let grows = values.iter().all(|[old, new]| *new > CLEAR_GROWTH_FACTOR * old);
    let loss = |[old, new]: &[f64; 2]| {
        if metric.better == Polarity::Higher { old - new } else { new - old }
    };
    match metric.unit {
        Unit::Share => {
            (grows || metric.better == Polarity::Higher)
                && (loss(&values[0]) > 2.0 * CLEAR_RATIO_LOSS
                    || values.iter().all(|pair| loss(pair) > CLEAR_RATIO_LOSS))
        }
        Unit::Seconds => grows && values[0][0] > 0.0 && loss(&values[0]) > NOTICEABLE_DELAY,
        _ => grows,
    }
}

/// The retries or hedges that a change adds to the call that gets the most.
fn extra_load(before: &Sample, after: &Sample) -> Option<Sentence> {
    let growths = after.runs[0].routes.iter().filter_map(|new| {
        let old = before.runs[0].routes.iter().find(|old| old.route == new.route)?;
        // More requests that get this far are no cost.
        let originals = new.originals.max(old.originals) as f64 / old.originals as f64;
        let growth = new.attempts as f64 / old.attempts as f64 / originals - 1.0;
        growth.is_finite().then_some((&*new.route, growth))
    });
    let (call, growth) = growths.reduce(|most, next| if next.1 > most.1 { next } else { most })?;
    let calls = part_noun(Names(&after.plan.shape.topology), call);
    let percent = Quantity::with_unit(&format!("{:.0}", 100.0 * growth), "%");
    (growth >= CLEAR_GROWTH).then(|| sentence![percent, "more", calls])
}
