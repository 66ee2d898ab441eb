//! Words the judgement of a changed design against the unchanged one: the harms that no fix may add, and the costs that it has to name.

use std::sync::Arc;

use netsplit_base::summary::{Metric, Polarity};
use netsplit_base::unit::Unit;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::{Damage, Declaration};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Quantity, Sentence};

use super::cures::{part_noun, topic_noun};
use crate::distinct::distinct;
use crate::guidance::simulator::{Run, Sample};
use crate::judge::{Concern, Delta, Grade, Measure};

/// A call is flooded by more than this multiple of its attempts, plus a few.
const MAX_TRAFFIC_FACTOR: f64 = 3.0;
const TRAFFIC_SLACK: f64 = 20.0;

/// A reason to reject a change that meets its target.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Objection {
    /// More work is damaged, which the metric with this id counts, if there is one.
    Damages(Option<&'static str>, Damage),
    Floods,
    /// The SLO or verdict with this name gets worse.
    Breaks(String),
    /// The result looks better only because requests fail, or wait for the fault to end.
    HidesFailure,
}

impl Objection {
    /// The words after "only by".
    pub(super) fn words(self) -> Sentence {
        let words = match self {
            Self::Damages(_, Damage::DeadLettered) => "dead-lettering more events",
            Self::Damages(_, Damage::Duplicated) => "duplicating more work",
            Self::Damages(..) => "losing more work",
            Self::Floods => "tripling the traffic of a call",
            Self::Breaks(check) => return sentence!["worsening the check", check],
            Self::HidesFailure => "failing or stalling requests",
        };
        words.into()
    }
}

/// Objects if `after` loses, duplicates or dead-letters more work than `before`, or floods a call. `may_dead_letter` excuses poison events.
///
/// The run whose numbers are printed must not have even one more occurrence.
pub(super) fn added_harm(
    before: &Run,
    after: &Run,
    may_dead_letter: bool,
    is_printed: bool,
) -> Option<Objection> {
    let is_barred = |damage: &Damage| match damage {
        Damage::Lost | Damage::Duplicated => true,
        Damage::DeadLettered => !may_dead_letter,
        _ => false,
    };
    let printed = Declaration::all().filter(|_| is_printed).find_map(|result| {
        (after.metric_or_zero(result.id) > before.metric_or_zero(result.id))
            .then_some(Objection::Damages(Some(result.id), result.damage.filter(is_barred)?))
    });
    let judged = || {
        let harms = after.against(before).at_least(Grade::Serious).harms;
        harms.into_iter().find_map(|Delta { measure, .. }| {
            let result = measure.metric.as_deref().and_then(Declaration::of);
            Some(Objection::Damages(result.map(|it| it.id), measure.damage.filter(is_barred)?))
        })
    };
    // A system that recovers from a collapse makes more calls because it serves more requests.
    let growth = after.metric_or_zero("goodput") / before.metric_or_zero("goodput");
    let factor = MAX_TRAFFIC_FACTOR.max(1.5 * growth);
    let floods = attempts(before, after).any(|(old, new)| new > factor * old + TRAFFIC_SLACK);
    printed.or_else(judged).or(floods.then_some(Objection::Floods))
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
    let harms = lasting_harms(before, after);
    let ids = distinct(harms.iter().filter_map(|harm| harm.measure.metric.as_deref()));
    let declines = ids.into_iter().filter_map(|id| decline(id, &harms, before, after));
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
    let growth = after.runs[0].metric_or_zero("cost") / before.runs[0].metric_or_zero("cost");
    match new.saturating_sub(old) {
        0 => Some(sentence!["the machines cost", percent_more(growth)?]),
        1 => Some("one more instance".into()),
        count => Some(sentence![Quantity::number(count as f64), "more instances"]),
    }
}

/// "12 % more", if a use of resources grows by this factor and that is a difference at all.
fn percent_more(factor: f64) -> Option<Sentence> {
    let (victim, better) = (Victim::Other, Polarity::Lower);
    let measure = Measure { metric: None, victim, damage: None, unit: Unit::Times, better };
    measure.delta([1.0, factor]).filter(|_| factor.is_finite() && factor > 1.0)?;
    Some(sentence![Quantity::with_unit(&format!("{:.0}", 100.0 * (factor - 1.0)), "%"), "more"])
}

/// The clear harms of the first seed that every seed shows. Failures need only half of the seeds, or none if the first proves them.
fn lasting_harms(before: &Sample, after: &Sample) -> Vec<Delta> {
    let pairs = before.runs.iter().zip(&after.runs);
    let seeds: Vec<_> =
        pairs.map(|(old, new)| new.against(old).at_least(Grade::Clear).harms).collect();
    let lasts = |harm: &&Delta| {
        let shows = |harms: &&Vec<Delta>| harms.iter().any(|other| other.measure == harm.measure);
        let count = seeds.iter().filter(shows).count();
        let is_failure = harm.measure.concern() == Concern::Failures;
        count == seeds.len()
            || is_failure && (harm.grade == Grade::Serious || 2 * count > seeds.len())
    };
    let mut harms: Vec<_> = seeds[0].iter().filter(lasts).cloned().collect();
    // The median adds to the p99 only if it is seriously worse.
    harms.retain(|harm| {
        harm.grade == Grade::Serious || harm.measure.metric.as_deref() != Some("p50")
    });
    harms
}

/// The decline of the metric `id` for each request type or topic that suffers it.
fn decline(id: &str, harms: &[Delta], before: &Sample, after: &Sample) -> Option<Sentence> {
    let runs = [&before.runs[0], &after.runs[0]];
    let total = runs[1].metric(id)?;
    let range = |harm: &Delta| {
        let (id, noun) = match &harm.measure.victim {
            Victim::Requests(Some(name)) => {
                (format!("{id} of {name}"), Some(Sentence::of_request_type("requests", Some(name))))
            }
            Victim::Topic(name) => (format!("{id} of {name}"), Some(topic_noun(name))),
            _ => (id.to_owned(), None),
        };
        let (unit, values) =
            shown_values(&id, harm, runs).unwrap_or((harm.measure.unit, harm.values));
        let [old, new] = values.map(|value| Quantity::measured(unit, value));
        sentence!["from", old, "to", new, noun.map(|noun| sentence!["for", noun])]
    };
    let harms = harms.iter().filter(|harm| harm.measure.metric.as_deref() == Some(id));
    let ranges: Vec<_> = harms.map(range).collect();
    let verb = if total.better == Polarity::Higher { "falls" } else { "rises" };
    Some(sentence![Sentence::metric(total), verb, Sentence::list(&ranges, "and")])
}

/// The values of a harm as the summaries have them, if they show it too. Their latencies include failed requests.
fn shown_values(id: &str, harm: &Delta, runs: [&Arc<Run>; 2]) -> Option<(Unit, [f64; 2])> {
    let metric: &Metric = runs[1].metric(id)?;
    let values = [runs[0].metric_or_zero(id), metric.value?];
    (Measure::of(metric).delta(values)?.is_better() == harm.is_better())
        .then_some((metric.unit, values))
}

/// The retries or hedges that a change adds to the call that gets the most.
fn extra_load(before: &Sample, after: &Sample) -> Option<Sentence> {
    let growths = after.runs[0].routes.iter().filter_map(|new| {
        let old = before.runs[0].routes.iter().find(|old| old.route == new.route)?;
        // More requests that get this far are no cost.
        let originals = new.originals.max(old.originals) as f64 / old.originals as f64;
        let growth = new.attempts as f64 / old.attempts as f64 / originals;
        growth.is_finite().then_some((&*new.route, growth))
    });
    let (call, growth) = growths.reduce(|most, next| if next.1 > most.1 { next } else { most })?;
    let calls = part_noun(Names(&after.plan.shape.topology), call);
    Some(sentence![percent_more(growth)?, calls])
}
