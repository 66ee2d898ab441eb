//! Measures what the incidents of a run did, against the same run without them.
//!
//! Both runs draw the same random numbers, so any difference is due to the incidents. Counts cover the whole run. Ratios and percentiles
//! cover only the work that is sent during the incidents and their recovery, so that a longer run does not dilute them.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_scenario::evaluation::harm_list::{Flow, HarmList, Victim};
use netsplit_scenario::results::Damage;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use super::Rerun;
use super::impact_words::{Subjects, describe};
use super::periods::{Pair, Timeline, Timing};
use crate::diagnosis::reruns::Reruns;
use crate::diagnosis::trigger::suspects::{self, Suspect};
use crate::guidance::simulator::check_results;
use crate::judge::{
    Delta, Grade, Judgement, Measure, Periods, Reading, Statistic, judge, readings,
};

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
    /// The ratio of harmed work or the latency percentile in seconds, in the periods, and then without the incidents. `None` for a mere count.
    pub values: Option<[f64; 2]>,
    /// The start of the periods that `values` cover, in seconds.
    pub from: f64,
    /// Their end.
    pub until: f64,
    /// How they relate to the incidents.
    pub timing: Timing,
    /// True if the latency includes work that was unfinished at the end.
    pub is_lower_bound: bool,
    /// True if it occurs as often without the incidents.
    pub is_unrelated: bool,
    /// The key of the node at which all occurrences show.
    pub node: Option<String>,
}

/// The periods of each [`Statistic`], because failures may end while the slowness lasts.
type Schedule = [(Periods, Timing); Statistic::ALL.len()];

impl Impact {
    pub(super) async fn of(
        (document, seed): (&Document, u32),
        run: &Run,
        reruns: &Reruns<'_>,
    ) -> Option<Self> {
        let incidents = suspects::of(document, &run.summary, &run.plan)?;
        let removals: Vec<_> = incidents.iter().map(|incident| incident.removal.clone()).collect();
        let calm = if removals.is_empty() {
            None
        } else {
            reruns.run_with(document, &removals, seed).await
        };
        let harms = &HarmList::of(&EvaluationContext::new(&run.plan, &run.recording));
        match calm.as_ref().filter(|calm| !calm.is_truncated()).map(|calm| &*calm.runs[0]) {
            Some(calm) => Self::against((run, harms), (calm, calm.harms()), &incidents),
            // Without a baseline, only the counts are certain.
            None => Self::against((run, harms), (&run.summary, harms), &[]),
        }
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
        Self::against((run, harms), (&calm.summary, &calm.harms), &[incident])
    }

    /// The impact of some incidents, given the run without them.
    fn against(
        (run, harms): (&Run, &HarmList),
        (calm_summary, calm_harms): (&Summary, &HarmList),
        incidents: &[Suspect],
    ) -> Option<Self> {
        let pair = Pair { plan: &run.plan, run: harms, calm: calm_harms };
        let all: Vec<_> = incidents.iter().collect();
        let timelines = Statistic::ALL.map(|statistic| Timeline::of(pair, statistic));
        let schedule_of = |incidents: &[&Suspect]| {
            timelines.each_ref().map(|timeline| timeline.periods(incidents, &all))
        };
        let breaks_check = breaks_check(&run.summary, calm_summary);
        let counted = pair.counted_harms(&pair.judge(&schedule_of(&[])));
        // A harm that is only counted may come from any incident.
        let is_separable =
            all.len() > 1 && !breaks_check && counted.iter().all(|harm| harm.is_unrelated);
        let (harmless, harmful): (Vec<_>, Vec<_>) = all.iter().partition(|incident| {
            let schedule = schedule_of(&[incident]);
            is_separable && pair.timed_harms(&pair.judge(&schedule), &schedule).is_empty()
        });
        let schedule = schedule_of(if harmful.is_empty() { &all } else { &harmful });
        let judgement = pair.judge(&schedule);
        let mut measured = pair.timed_harms(&judgement, &schedule);
        measured.extend(counted);
        if all.is_empty() && measured.is_empty() {
            return None;
        }
        let whole =
            Periods::of(schedule.iter().flat_map(|(periods, _)| periods.0.clone()).collect());
        let is_active = |flow: &Flow| flow.work.iter().any(|work| whole.contains(work.from));
        let active = harms.flows.iter().filter(|(_, flow)| is_active(flow)).map(|it| it.0);
        let delays = judgement
            .harms
            .iter()
            .filter(|harm| harm.grade >= Grade::Clear && harm.measure.damage == Some(Damage::Slow));
        let delayed = delays.map(|harm| &harm.measure.victim).collect();
        let subjects =
            Subjects { harmful, harmless, delayed, active: active.collect(), breaks_check };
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

impl Pair<'_> {
    fn judge(&self, schedule: &Schedule) -> Judgement {
        let periods = |statistic| &schedule[statistic as usize].0;
        let mut before = readings((self.plan, self.calm), &periods);
        // A closed loop or a spike may send work at times when the calm run has none.
        let always = Periods::always();
        before.extend(readings((self.plan, self.calm), &|_| &always));
        judge(&before, &readings((self.plan, self.run), &periods))
    }

    /// The ratios and percentiles that are seriously worse. The median is stated only where the p99 hides the harm.
    fn timed_harms(&self, judgement: &Judgement, schedule: &Schedule) -> Vec<MeasuredHarm> {
        let serious = judgement.harms.iter().filter(|harm| harm.grade == Grade::Serious);
        let has_slow_tail = |victim: &Victim| {
            serious.clone().any(|harm| {
                harm.measure.victim == *victim
                    && Statistic::of(&harm.measure) == Some(Statistic::P99)
            })
        };
        let timed = serious.clone().filter_map(|harm| {
            let statistic = Statistic::of(&harm.measure)?;
            let (periods, timing) = &schedule[statistic as usize];
            (statistic != Statistic::Median || !has_slow_tail(&harm.measure.victim))
                .then(|| self.timed_harm(harm, periods, *timing))?
        });
        timed.collect()
    }

    fn timed_harm(&self, harm: &Delta, periods: &Periods, timing: Timing) -> Option<MeasuredHarm> {
        let Measure { victim, damage, metric, .. } = &harm.measure;
        let (flow, damage) = (self.run.flows.get(victim)?, (*damage)?);
        let [usual, value] = harm.values.map(|value| harm.measure.harm_amount(value));
        let mut unfinished = flow.work.iter().filter(|work| {
            work.to == Instant::NEVER && !work.has_failed && periods.contains(work.from)
        });
        Some(MeasuredHarm {
            damage,
            victim: victim.clone(),
            metric: metric.clone(),
            count: flow.count(damage),
            values: Some([value, usual]),
            from: periods.0.first()?.0.as_secs(),
            until: periods.0.last()?.1.as_secs(),
            timing,
            is_lower_bound: damage == Damage::Slow
                && unfinished.any(|work| work.latency(self.run.end).as_secs() >= value),
            is_unrelated: false,
            node: self.only_node(flow, damage, metric.as_deref()),
        })
    }

    /// All work of the run that is dropped, lost or duplicated, whether or not the incidents have raised it.
    fn counted_harms(&self, judgement: &Judgement) -> Vec<MeasuredHarm> {
        let never = Periods(Vec::new());
        let harm = |Reading { measure, value, .. }| {
            let is_raised = |harm: &Delta| harm.measure == measure && harm.grade == Grade::Serious;
            let (flow, damage) = (self.run.flows.get(&measure.victim)?, measure.damage?);
            Some(MeasuredHarm {
                damage,
                count: value as u64,
                values: None,
                from: 0.0,
                until: self.run.end.as_secs(),
                timing: Timing::Range,
                is_lower_bound: false,
                is_unrelated: !judgement.harms.iter().any(is_raised),
                node: self.only_node(flow, damage, measure.metric.as_deref()),
                victim: measure.victim,
                metric: measure.metric,
            })
        };
        readings((self.plan, self.run), &|_| &never).into_iter().filter_map(harm).collect()
    }

    /// The key of the node at which all occurrences of a harm show.
    fn only_node(&self, flow: &Flow, damage: Damage, metric: Option<&str>) -> Option<String> {
        let harm = flow.harms.iter().find(|harm| (harm.damage, harm.metric) == (damage, metric))?;
        let mut nodes = harm.occurrences.iter().map(|occurrence| occurrence.node);
        let node = nodes.next().filter(|first| nodes.all(|other| other == *first))?;
        Some(self.plan.shape.topology.nodes[usize::from(node)].name.clone())
    }
}
