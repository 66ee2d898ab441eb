//! Measures a run's list of harms. Work counts at the time when it is sent.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::Polarity;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::quantiles;
use netsplit_engine::plan::{Comparison, Plan, Slo};
use netsplit_scenario::evaluation::harm_list::{Flow, HarmList, Victim};
use netsplit_scenario::results::Damage;

use super::{Measure, Reading};

/// Sorted, disjoint time ranges, each without its end.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Periods(pub(crate) Vec<(Instant, Instant)>);

impl Periods {
    pub(crate) fn of(mut ranges: Vec<(Instant, Instant)>) -> Self {
        sort::by_key(&mut ranges, |(from, _)| *from);
        let mut merged: Vec<(Instant, Instant)> = Vec::new();
        for (from, to) in ranges {
            match merged.last_mut().filter(|last| from <= last.1) {
                Some(last) => last.1 = last.1.max(to),
                None => merged.push((from, to)),
            }
        }
        Self(merged)
    }

    pub(crate) fn always() -> Self {
        Self(vec![(Instant::ZERO, Instant::NEVER)])
    }

    pub(crate) fn contains(&self, at: Instant) -> bool {
        let next = self.0.get(self.0.partition_point(|(_, end)| *end <= at));
        next.is_some_and(|(start, _)| *start <= at)
    }
}

/// A ratio or a percentile of a victim's work. Unlike a count, it depends on the time range.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Statistic {
    Failures,
    Fallbacks,
    P99,
    Median,
}

impl Statistic {
    pub(crate) const ALL: [Self; 4] = [Self::Failures, Self::Fallbacks, Self::P99, Self::Median];

    /// `None` for a count.
    pub(crate) fn of(measure: &Measure) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.measure(&measure.victim).as_ref() == Some(measure))
    }

    /// `None` if the victim has no such statistic.
    fn measure(self, victim: &Victim) -> Option<Measure> {
        let (metric, damage, unit) = match (self, victim) {
            (Self::Failures, Victim::Requests(_)) => ("availability", Damage::Failed, Unit::Share),
            (Self::Fallbacks, Victim::Requests(_)) => ("fallbacks", Damage::Fallback, Unit::Share),
            (Self::P99, Victim::Requests(_)) => ("p99", Damage::Slow, Unit::Seconds),
            (Self::Median, Victim::Requests(_)) => ("p50", Damage::Slow, Unit::Seconds),
            (Self::P99, Victim::Topic(_)) => ("event_p99", Damage::Slow, Unit::Seconds),
            _ => return None,
        };
        let better = if self == Self::Failures { Polarity::Higher } else { Polarity::Lower };
        let (metric, damage) = (Some(metric.to_owned()), Some(damage));
        Some(Measure { metric, victim: victim.clone(), damage, unit, better })
    }

    /// The start and end of each request that fails or gets a fallback, or of all work that takes longer than `limit` seconds.
    pub(crate) fn harmed(self, flow: &Flow, limit: f64, end: Instant) -> Vec<(Instant, Instant)> {
        if self == Self::Fallbacks {
            let harms = flow.harms.iter().filter(|harm| harm.damage == Damage::Fallback);
            return harms.flat_map(|harm| &harm.occurrences).map(|it| (it.from, it.to)).collect();
        }
        let harmed = flow.work.iter().filter(|work| match self {
            Self::Failures => work.has_failed,
            _ => !work.has_failed && work.latency(end).as_secs() > limit,
        });
        harmed.map(|work| (work.from, work.to)).collect()
    }

    /// The statistic of the work that is sent in `periods`; `None` if there is none. Latencies leave out failed work.
    pub(crate) fn read(
        self,
        (plan, list): (&Plan, &HarmList),
        victim: &Victim,
        periods: &Periods,
    ) -> Option<Reading> {
        let (measure, flow) = (self.measure(victim)?, list.flows.get(victim)?);
        let work = flow.work.iter().filter(|work| periods.contains(work.from));
        if measure.unit == Unit::Share {
            let total = Some(work.count() as f64).filter(|total| *total > 0.0)?;
            let harmed = self.harmed(flow, 0.0, list.end);
            let count = harmed.iter().filter(|(from, _)| periods.contains(*from)).count() as f64;
            let value = measure.harm_amount(count / total);
            return Some(Reading { measure, value, sample_size: Some(total), bound: None });
        }
        let done = work.filter(|work| !work.has_failed);
        let mut latencies: Vec<Span> = done.map(|work| work.latency(list.end)).collect();
        let [latency] = quantiles(&mut latencies, [if self == Self::P99 { 0.99 } else { 0.5 }]);
        let bound = slo_bound(plan, &measure);
        Some(Reading { measure, value: latency?.as_secs(), sample_size: None, bound })
    }
}

/// The tightest bound that an SLO sets on a latency of this work.
fn slo_bound(plan: &Plan, measure: &Measure) -> Option<f64> {
    let name = match &measure.victim {
        Victim::Topic(name) | Victim::Requests(Some(name)) => Some(name.as_str()),
        _ => None,
    };
    let bounds = plan.goals.iter().filter_map(|(_, slo)| {
        let Slo::Metric { id, comparison: Comparison::AtMost, bound } = slo else { return None };
        let (metric, scope) = split_metric_id(id);
        let is_same = Some(metric.trim_end_matches("_success")) == measure.metric.as_deref();
        (is_same && (scope.is_none() || scope == name)).then_some(*bound)
    });
    bounds.reduce(f64::min)
}

/// Every statistic of every victim in its periods, and the work of the whole run that is lost, duplicated or otherwise counted.
pub(crate) fn readings<'a>(
    run @ (_, list): (&Plan, &HarmList),
    periods: &dyn Fn(Statistic) -> &'a Periods,
) -> Vec<Reading> {
    let mut readings = Vec::new();
    for (victim, flow) in &list.flows {
        readings.extend(Statistic::ALL.iter().filter_map(|it| it.read(run, victim, periods(*it))));
        let is_counted = |damage| !matches!(damage, Damage::Failed | Damage::Fallback);
        let counted = flow.harms.iter().filter(|harm| is_counted(harm.damage));
        readings.extend(
            counted.map(|harm| Reading::count(victim, harm.damage, harm.metric, harm.count)),
        );
    }
    readings
}

impl Reading {
    /// The occurrences of a harm.
    pub(crate) fn count(victim: &Victim, damage: Damage, metric: Option<&str>, count: u64) -> Self {
        let measure = Measure {
            metric: metric.map(str::to_owned),
            victim: victim.clone(),
            damage: Some(damage),
            unit: Unit::Count,
            better: Polarity::Lower,
        };
        Self { measure, value: count as f64, sample_size: Some(1.0), bound: None }
    }
}
