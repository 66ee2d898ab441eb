//! The one judge of what is worse: from the readings of two runs to their harms and gains, by request type and topic.
//!
//! The Impact, a fix's Cost, a drag, Compare, `lint` and `report` only word its result.
//!
//! | module | job |
//! |---|---|
//! | `readings` | measures a run's list of harms, over the whole run or in a time range |
//! | `thresholds` | the one table that grades a difference, and weighs it |
//! | [`seeds`] | repeats the judgement over paired seeds, and tests its significance |

mod readings;
pub mod seeds;
mod thresholds;

use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::{Metric, Polarity};
use netsplit_base::unit::Unit;
use netsplit_scenario::cause::Family;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::results::{Damage, Declaration};

pub(crate) use readings::{Periods, Statistic, readings};
pub use thresholds::Grade;
pub(crate) use thresholds::{is_beyond_chance, slow_limit};

/// What a result is about, from the most important to the least.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Concern {
    /// Accepted work that is gone.
    LostData,
    /// Requests without a complete response.
    Failures,
    /// Duplicates, stale reads and other anomalies.
    WrongData,
    /// The latency of requests and events.
    Latency,
    /// Anything that users do not notice, such as cost.
    Other,
}

/// A quantity that can be read in both runs.
#[derive(Clone, PartialEq, Debug)]
pub struct Measure {
    /// The id of its metric or verdict, without a request type or topic. Some harms have none.
    pub metric: Option<String>,
    /// The work that it is about.
    pub victim: Victim,
    /// What that work suffers, if the measure counts a harm.
    pub damage: Option<Damage>,
    /// The unit of its values.
    pub unit: Unit,
    /// The direction in which it improves.
    pub better: Polarity,
}

/// The value of a measure in one run.
#[derive(Clone, Debug)]
pub(crate) struct Reading {
    pub(crate) measure: Measure,
    pub(crate) value: f64,
    /// The number of requests behind a ratio, or 1 for a count of occurrences. With it, chance can be ruled out.
    pub(crate) sample_size: Option<f64>,
    /// The tightest upper bound that an SLO sets.
    pub(crate) bound: Option<f64>,
}

/// A measure that differs between two runs.
#[derive(Clone, PartialEq, Debug)]
pub struct Delta {
    /// The quantity.
    pub measure: Measure,
    /// Its values before and after.
    pub values: [f64; 2],
    /// The size of the difference.
    pub grade: Grade,
}

/// What is worse and what is better in the second of two runs, each by [`Concern`] and then by size.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Judgement {
    /// The measures that are worse.
    pub harms: Vec<Delta>,
    /// The measures that are better.
    pub gains: Vec<Delta>,
}

/// Judges the readings of two runs. A count that one run lacks is zero there; any other measure needs both.
/// The first reading of a measure counts.
pub(crate) fn judge(before: &[Reading], after: &[Reading]) -> Judgement {
    let find = |readings: &[Reading], other: &Reading| {
        let found = readings.iter().find(|reading| reading.measure == other.measure).cloned();
        let is_count = other.measure.unit == Unit::Count;
        found.or_else(|| is_count.then(|| Reading { value: 0.0, ..other.clone() }))
    };
    let mut deltas: Vec<Delta> = Vec::new();
    for reading in after.iter().chain(before) {
        if deltas.iter().all(|delta| delta.measure != reading.measure) {
            let pair = find(before, reading).zip(find(after, reading));
            deltas.extend(pair.and_then(|(old, new)| Delta::between(&old, &new)));
        }
    }
    sort::by(&mut deltas, |left, right| {
        let by_concern = left.measure.concern().cmp(&right.measure.concern());
        by_concern.then(right.weight().total_cmp(&left.weight()))
    });
    let side = |is_better| {
        deltas.iter().filter(|delta| delta.is_better() == Some(is_better)).cloned().collect()
    };
    Judgement { harms: side(false), gains: side(true) }
}

impl Concern {
    /// The concern of a metric, with or without a request type or topic, or of a verdict.
    pub fn of(id: &str) -> Self {
        match (Declaration::of(id).and_then(|result| result.damage), Family::of(id)) {
            (Some(damage), _) => Self::of_damage(damage),
            (None, Family::DataLoss) => Self::LostData,
            (None, Family::Failures | Family::Resilience) => Self::Failures,
            (None, Family::WrongData) => Self::WrongData,
            (None, Family::Latency | Family::Backlog) => Self::Latency,
            (None, Family::Leaderless | Family::Other) => Self::Other,
        }
    }

    /// The concern of a kind of damage.
    pub fn of_damage(damage: Damage) -> Self {
        match damage {
            Damage::Lost | Damage::Overwrites | Damage::DeadLettered => Self::LostData,
            Damage::Failed | Damage::Fallback | Damage::Refused => Self::Failures,
            Damage::Duplicated | Damage::Stale | Damage::Reordered => Self::WrongData,
            Damage::Slow => Self::Latency,
        }
    }
}

impl Measure {
    /// The measure of a metric of a run's summary.
    pub fn of(metric: &Metric) -> Self {
        let (id, scope) = split_metric_id(&metric.id);
        let result = Declaration::of(id);
        let victim = match scope.map(str::to_owned) {
            Some(topic) if result.is_some_and(|result| result.is_per_topic) => Victim::Topic(topic),
            Some(name) => Victim::Requests(Some(name)),
            None => Victim::Other,
        };
        let damage = result.and_then(|result| result.damage);
        Self {
            metric: Some(id.to_owned()),
            victim,
            damage,
            unit: metric.unit,
            better: metric.better,
        }
    }

    /// What the measure is about.
    pub fn concern(&self) -> Concern {
        let of_metric = || self.metric.as_deref().map_or(Concern::Other, Concern::of);
        self.damage.map_or_else(of_metric, Concern::of_damage)
    }

    /// The difference between two values, if there is one to speak of.
    pub fn delta(&self, values: [f64; 2]) -> Option<Delta> {
        let [before, after] = values.map(|value| Reading {
            measure: self.clone(),
            value,
            sample_size: None,
            bound: None,
        });
        Delta::between(&before, &after)
    }
}

impl Delta {
    fn between(before: &Reading, after: &Reading) -> Option<Self> {
        let grade = Grade::of(before, after)?;
        Some(Self { measure: after.measure.clone(), values: [before.value, after.value], grade })
    }

    /// `None` for a measure without a better direction.
    pub fn is_better(&self) -> Option<bool> {
        let has_risen = self.values[1] > self.values[0];
        match self.measure.better {
            Polarity::Higher => Some(has_risen),
            Polarity::Lower => Some(!has_risen),
            Polarity::Neither => None,
        }
    }

    /// The importance of the difference, which is comparable between measures.
    pub fn weight(&self) -> f64 {
        self.measure.weight() * self.measure.log_factor(self.values)
    }
}

impl Judgement {
    /// The gains minus the harms. Each concern counts by its largest difference, so that many request types do not multiply it.
    pub fn net_gain(&self) -> f64 {
        let total = |deltas: &[Delta]| {
            let concerns = deltas.chunk_by(|a, b| a.measure.concern() == b.measure.concern());
            concerns.map(|deltas| deltas[0].weight()).sum::<f64>()
        };
        total(&self.gains) - total(&self.harms)
    }

    /// Keeps the differences of at least this grade.
    #[must_use]
    pub fn at_least(mut self, grade: Grade) -> Self {
        self.harms.retain(|delta| delta.grade >= grade);
        self.gains.retain(|delta| delta.grade >= grade);
        self
    }
}

/// The name of a result inside a sentence. An abbreviation keeps its capitals.
pub fn uncapitalize(label: &str) -> String {
    let mut letters = label.chars();
    match (letters.next(), letters.as_str()) {
        (Some(first), rest) if rest.starts_with(char::is_lowercase) => {
            format!("{}{rest}", first.to_ascii_lowercase())
        }
        _ => label.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count(damage: Damage, count: u64) -> Reading {
        Reading::count(&Victim::Other, damage, None, count)
    }

    fn seconds(value: f64) -> Reading {
        let measure = Measure { unit: Unit::Seconds, ..count(Damage::Slow, 0).measure };
        Reading { measure, value, sample_size: None, bound: None }
    }

    #[test]
    fn lost_data_outranks_failures_and_failures_outrank_duplicates_and_latency() {
        let counts = [(Damage::Duplicated, 900), (Damage::Failed, 50), (Damage::Lost, 1)];
        let mut after = vec![seconds(9.0)];
        after.extend(counts.map(|(damage, number)| count(damage, number)));
        let judgement = judge(&[seconds(0.01)], &after);
        let order: Vec<_> = judgement.harms.iter().filter_map(|harm| harm.measure.damage).collect();
        assert_eq!(order, [Damage::Lost, Damage::Failed, Damage::Duplicated, Damage::Slow]);
        assert_eq!(judge(&after, &[seconds(0.01)]).gains.len(), 4);
    }

    #[test]
    fn a_count_within_two_deviations_is_not_serious() {
        let grade =
            |new| judge(&[count(Damage::Lost, 100)], &[count(Damage::Lost, new)]).harms[0].grade;
        assert_eq!([119, 121].map(grade), [Grade::Clear, Grade::Serious]);
    }

    #[test]
    fn a_few_failures_less_do_not_pay_for_seconds_of_latency() {
        let [before, after] = [(40, 0.026), (30, 3.9)]
            .map(|(failures, latency)| [count(Damage::Failed, failures), seconds(latency)]);
        assert!(judge(&before, &after).net_gain() < 0.0);
    }
}
