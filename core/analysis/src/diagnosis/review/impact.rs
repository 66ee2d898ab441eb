//! Measures what the incidents of a run did, against the same run without them.
//!
//! Both runs draw the same random numbers, so any difference is due to the incidents. Counts cover the whole run. Ratios and percentiles
//! cover only the incidents and their recovery, so that a longer run does not dilute them.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_base::time::{Instant, SECOND, Span};
use netsplit_engine::observer::quantiles;
use netsplit_engine::plan::{Comparison, Plan, Slo};
use netsplit_scenario::cause::Family;
use netsplit_scenario::evaluation::harm_list::{Flow, HarmList, Victim, VictimHarm};
use netsplit_scenario::results::{Damage, Declaration};
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use super::impact_words::{Subjects, describe};
use super::{Rerun, Runner};
use crate::diagnosis::trigger::suspects::{self, Suspect};
use crate::guidance::advisor::with_settings;
use crate::guidance::simulator::check_results;

/// Work is slow if its p99 latency has grown by this factor and by this much, or beyond the bound of an SLO.
const SLOW_FACTOR: f64 = 1.5;
const MIN_DELAY: Span = Span(SECOND / 20);

/// Work whose p99 latency has grown by this factor is not called unaffected.
const DELAY_FACTOR: f64 = 1.2;

/// A count has risen if it exceeds the expected count by this many standard deviations.
const MIN_DEVIATIONS: f64 = 2.0;

/// The recovery is measured in steps of this length. It is over after this many steps without added harm.
const RECOVERY_STEP: Span = Span(SECOND / 2);
const QUIET_STEPS: u64 = 4;

/// A harm that ends within this last fraction of its incident is taken to last as long.
const END_TOLERANCE: f64 = 0.2;

/// The harms that are ratios or percentiles. Each has its own periods, because failures may end while the slowness lasts.
const TIMED_DAMAGES: [Damage; 3] = [Damage::Failed, Damage::Fallback, Damage::Slow];

/// What the incidents of a run did, and the work that it dropped, lost or duplicated.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Impact {
    /// At most three sentences.
    pub text: Sentence,
    /// The paths of the incidents, such as `faults.outage`, or the names of raised sliders.
    pub incidents: Vec<String>,
    /// The time ranges of the incidents with their recovery, in seconds.
    pub periods: Vec<(f64, f64)>,
    /// The harms that the text states or sums up.
    pub harms: Vec<MeasuredHarm>,
}

/// One harm to one request type or topic.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct MeasuredHarm {
    /// What happens to the work.
    pub damage: Damage,
    /// The work.
    pub victim: Victim,
    /// The id of the metric that counts such harm, if there is one.
    pub metric: Option<String>,
    /// The occurrences in the whole run; 0 for slowness.
    pub count: u64,
    /// The ratio of harmed work or the p99 latency in seconds, in the periods, and then without the incidents. `None` for a mere count.
    pub values: Option<[f64; 2]>,
    /// The end of the periods that `values` cover, in seconds.
    pub until: f64,
    /// True if the latency includes work that was unfinished at the end.
    pub is_lower_bound: bool,
    /// True if it occurs as often without the incidents.
    pub is_unrelated: bool,
    /// The key of the node at which all occurrences show.
    pub node: Option<String>,
}

/// Sorted, disjoint time ranges.
struct Periods(Vec<(Instant, Instant)>);

impl Periods {
    fn of(mut ranges: Vec<(Instant, Instant)>) -> Self {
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

    fn union(all: &[Self]) -> Self {
        Self::of(all.iter().flat_map(|periods| &periods.0).copied().collect())
    }

    /// The end of the last range, in seconds.
    fn end(&self) -> f64 {
        self.0.last().map_or(0.0, |(_, to)| to.as_secs())
    }

    fn overlaps(&self, from: Instant, to: Instant) -> bool {
        let next = self.0.get(self.0.partition_point(|(_, end)| *end <= from));
        next.is_some_and(|(start, _)| *start <= to)
    }
}

/// A run, and the same run without its incidents.
struct Pair<'a> {
    plan: &'a Plan,
    lists: [&'a HarmList; 2],
}

impl Impact {
    pub(super) fn of(
        (document, seed): (&Document, u32),
        run: &Run,
        harms: &HarmList,
        runner: Runner<'_>,
    ) -> Option<Self> {
        let incidents = suspects::of(document, &run.summary, &run.plan)?;
        let removals = incidents.iter().map(|incident| &incident.removal);
        let calm =
            (!incidents.is_empty()).then(|| runner(&with_settings(document, removals).ok()?, seed));
        let calm = calm.flatten().filter(|calm| calm.summary.truncated.is_none());
        // Without a baseline, only the counts are certain.
        let incidents = if calm.is_some() { incidents } else { Vec::new() };
        Self::against(&incidents, (run, harms), calm.as_deref())
    }

    /// The impact of the last fault of a run, against the run without only that fault; `None` if the fault was never active.
    pub(crate) fn of_last_fault(
        document: &Document,
        (run, harms): (&Run, &HarmList),
        calm: &Rerun,
    ) -> Option<Self> {
        let last = document.scenario().ok()?.faults.len().checked_sub(1)? as u32;
        let mut suspects = suspects::of(document, &run.summary, &run.plan)?.into_iter();
        let incident = suspects.find(|suspect| suspect.fault == Some(last))?;
        Self::against(&[incident], (run, harms), Some(calm))
    }

    fn against(
        incidents: &[Suspect],
        (run, harms): (&Run, &HarmList),
        calm: Option<&Rerun>,
    ) -> Option<Self> {
        let pair = Pair { plan: &run.plan, lists: [harms, calm.map_or(harms, |calm| &calm.harms)] };
        let steps = TIMED_DAMAGES.map(|damage| pair.harmed_steps(damage));
        let periods_of = |incidents: &[Suspect]| {
            steps.each_ref().map(|steps| {
                let ranges = incidents.iter().flat_map(|incident| &incident.periods);
                Periods::of(ranges.map(|range| with_recovery(*range, steps, harms.end)).collect())
            })
        };
        let periods = periods_of(incidents);
        let measured = pair.measure(&periods);
        if incidents.is_empty() && measured.is_empty() {
            return None;
        }
        let breaks_check = calm.is_some_and(|calm| breaks_check(&run.summary, &calm.summary));
        let whole = Periods::union(&periods);
        let has_counts = measured.iter().any(|harm| harm.values.is_none() && !harm.is_unrelated);
        // A harm that is only counted may come from any incident.
        let (harmless, harmful): (Vec<_>, Vec<_>) = incidents.iter().partition(|incident| {
            let is_separable = incidents.len() > 1 && !has_counts && !breaks_check;
            is_separable && pair.is_harmless(&periods_of(std::slice::from_ref(incident)), &whole)
        });
        let is_active =
            |flow: &Flow| flow.work.iter().any(|work| whole.overlaps(work.from, work.to));
        let active =
            harms.flows.iter().filter(|(_, flow)| is_active(flow)).map(|(victim, _)| victim);
        let active: Vec<_> = active.collect();
        let delayed = active.iter().copied().filter(|victim| pair.is_delayed(victim, &whole));
        let subjects =
            Subjects { harmful, harmless, delayed: delayed.collect(), active, breaks_check };
        Some(Self {
            text: describe(&measured, &subjects, (run, harms)),
            incidents: incidents.iter().map(|incident| incident.path.clone()).collect(),
            periods: whole.0.iter().map(|(from, to)| (from.as_secs(), to.as_secs())).collect(),
            harms: measured,
        })
    }
}

/// True if an SLO or a verdict fails only with the incidents.
fn breaks_check(run: &Summary, calm: &Summary) -> bool {
    let fails = |summary: &Summary, name: &str| {
        check_results(summary).any(|(other, holds, _)| other == name && holds == CheckOutcome::No)
    };
    check_results(run).any(|(name, holds, _)| holds == CheckOutcome::No && !fails(calm, name))
}

/// The time from the start of an incident to the end of its harm. That may be before the end of the incident, as after a failover.
fn with_recovery((from, to): (f64, f64), is_harmed: &[bool], end: Instant) -> (Instant, Instant) {
    let [from, to] = [from, to].map(Instant::from_secs);
    let mut latest = None;
    for (step, _) in (0..)
        .zip(is_harmed)
        .skip((from.0 / RECOVERY_STEP.0) as usize)
        .filter(|(_, is_harmed)| **is_harmed)
    {
        if step > latest.unwrap_or(0).max(to.0 / RECOVERY_STEP.0) + QUIET_STEPS {
            break;
        }
        latest = Some(step);
    }
    let recovered = latest.map_or(to, |step| Instant((step + 1) * RECOVERY_STEP.0));
    let is_about_equal = recovered < to
        && to.since(recovered)
            <= (RECOVERY_STEP * QUIET_STEPS)
                .max(to.since(from).scaled(END_TOLERANCE).min(recovered.since(from)));
    (from, if is_about_equal { to } else { recovered }.max(from + RECOVERY_STEP).min(end))
}

fn has_risen(count: f64, expected: f64) -> bool {
    count > expected + MIN_DEVIATIONS * expected.sqrt()
}

/// The p99 latency of the work that does not fail, and whether unfinished work has cut it off.
fn p99(flow: &Flow, periods: Option<&Periods>, end: Instant) -> Option<(Span, bool)> {
    let work = flow.work.iter().filter(|work| {
        !work.has_failed && periods.is_none_or(|periods| periods.overlaps(work.from, work.to))
    });
    let [latency] =
        quantiles(&mut work.clone().map(|work| work.latency(end)).collect::<Vec<_>>(), [0.99]);
    let latency = latency?;
    Some((
        latency,
        work.clone().any(|work| work.to == Instant::NEVER && work.latency(end) >= latency),
    ))
}

impl Pair<'_> {
    /// The latency above which work is slow, if its p99 is `usual` without the incidents.
    fn slow_limit(&self, victim: &Victim, usual: Span) -> Span {
        let (family, name) = match victim {
            Victim::Topic(topic) => (Family::Backlog, Some(topic.as_str())),
            Victim::Requests(name) => (Family::Latency, name.as_deref()),
            Victim::AsyncCalls(..) | Victim::Other => (Family::Other, None),
        };
        let bounds = self.plan.goals.iter().filter_map(|(_, slo)| match slo {
            Slo::Metric { id, comparison: Comparison::AtMost, bound }
                if Declaration::of(id)
                    .is_some_and(|result| result.family == family && result.is_censorable())
                    && split_metric_id(id).1.is_none_or(|scope| Some(scope) == name) =>
            {
                Some(Span::from_secs(bound.max(0.0)))
            }
            _ => None,
        });
        bounds
            .filter(|bound| *bound > usual)
            .fold(usual.scaled(SLOW_FACTOR).max(usual + MIN_DELAY), Span::min)
    }

    /// For each step of time: true if more of the work that starts in it suffers this damage than without the incidents.
    fn harmed_steps(&self, damage: Damage) -> Vec<bool> {
        let end = self.lists[0].end;
        let mut counts = vec![[0.0; 2]; (end.0 / RECOVERY_STEP.0) as usize + 1];
        for victim in self.lists[0].flows.keys() {
            let calm = self.lists[1].flows.get(victim).filter(|_| damage == Damage::Slow);
            let usual = calm.and_then(|flow| p99(flow, None, end));
            let limit = usual.map_or(Span(u64::MAX), |(usual, _)| self.slow_limit(victim, usual));
            for (side, list) in self.lists.iter().enumerate() {
                let Some(flow) = list.flows.get(victim) else { continue };
                let slow =
                    flow.work.iter().filter(|work| !work.has_failed && work.latency(end) > limit);
                let harms = flow.harms.iter().filter(|harm| harm.damage == damage);
                let harmed =
                    harms.flat_map(|harm| &harm.occurrences).map(|occurrence| occurrence.from);
                for from in slow.map(|work| work.from).chain(harmed) {
                    counts[(from.min(end).0 / RECOVERY_STEP.0) as usize][side] += 1.0;
                }
            }
        }
        counts.iter().map(|[count, expected]| has_risen(*count, *expected)).collect()
    }

    /// The harms that the incidents have raised in the periods of [`TIMED_DAMAGES`], and all work of the run that is dropped, lost or duplicated.
    fn measure(&self, [failing, degraded, slow]: &[Periods; 3]) -> Vec<MeasuredHarm> {
        let mut measured = Vec::new();
        let none = Flow::default();
        for (victim, flow) in &self.lists[0].flows {
            let calm = self.lists[1].flows.get(victim).unwrap_or(&none);
            for harm in &flow.harms {
                let periods = if harm.damage == Damage::Fallback { degraded } else { failing };
                measured.extend(self.measure_harm(victim, harm, [flow, calm], periods));
            }
            measured.extend(self.measure_slowness(victim, [flow, calm], slow));
        }
        measured
    }

    fn measure_harm(
        &self,
        victim: &Victim,
        harm: &VictimHarm,
        flows: [&Flow; 2],
        periods: &Periods,
    ) -> Option<MeasuredHarm> {
        let usual = flows[1].harms.iter().find(|other| other.metric == harm.metric);
        let mut nodes = harm.occurrences.iter().map(|occurrence| occurrence.node);
        let node = nodes.next().filter(|first| nodes.all(|other| other == *first));
        let mut measured = MeasuredHarm {
            damage: harm.damage,
            victim: victim.clone(),
            metric: harm.metric.map(str::to_owned),
            count: harm.count,
            values: None,
            until: periods.end(),
            is_lower_bound: false,
            is_unrelated: usual
                .is_some_and(|usual| !has_risen(harm.count as f64, usual.count as f64)),
            node: node.map(|node| self.plan.shape.topology.nodes[usize::from(node)].name.clone()),
        };
        if matches!(harm.damage, Damage::Failed | Damage::Fallback) {
            let [count, usual_count] = [Some(harm), usual].map(|harm| {
                let occurrences = harm.iter().flat_map(|harm| &harm.occurrences);
                occurrences
                    .filter(|occurrence| periods.overlaps(occurrence.from, occurrence.to))
                    .count() as f64
            });
            let [total, usual_total] = flows.map(|flow| {
                flow.work.iter().filter(|work| periods.overlaps(work.from, work.to)).count().max(1)
                    as f64
            });
            let usual_ratio = usual_count / usual_total;
            measured.is_unrelated = false;
            measured.values = Some(
                Some([count / total, usual_ratio])
                    .filter(|_| has_risen(count, usual_ratio * total))?,
            );
        }
        Some(measured)
    }

    fn measure_slowness(
        &self,
        victim: &Victim,
        flows: [&Flow; 2],
        periods: &Periods,
    ) -> Option<MeasuredHarm> {
        let end = self.lists[0].end;
        let (latency, is_lower_bound) = p99(flows[0], Some(periods), end)?;
        let (usual, _) = p99(flows[1], Some(periods), end).or_else(|| p99(flows[1], None, end))?;
        let is_topic = matches!(victim, Victim::Topic(_));
        let mut results = Declaration::all();
        let result = results
            .find(|result| result.damage == Some(Damage::Slow) && result.is_per_topic == is_topic);
        (latency > self.slow_limit(victim, usual)).then(|| MeasuredHarm {
            damage: Damage::Slow,
            victim: victim.clone(),
            metric: result.map(|result| result.id.to_owned()),
            count: 0,
            values: Some([latency.as_secs(), usual.as_secs()]),
            until: periods.end(),
            is_lower_bound,
            is_unrelated: false,
            node: None,
        })
    }

    /// True if the p99 latency of a victim has noticeably grown, even if that is no harm.
    fn is_delayed(&self, victim: &Victim, periods: &Periods) -> bool {
        let [latency, usual] =
            self.lists.map(|list| Some(p99(list.flows.get(victim)?, Some(periods), list.end)?.0));
        latency.zip(usual).is_some_and(|(latency, usual)| latency > usual.scaled(DELAY_FACTOR))
    }

    /// True if no harm falls into the periods of one incident, and they overlap no others among `all`.
    fn is_harmless(&self, periods: &[Periods; 3], all: &Periods) -> bool {
        Periods::union(periods).0.iter().all(|range| all.0.contains(range))
            && self.measure(periods).iter().all(|harm| harm.values.is_none())
    }
}
