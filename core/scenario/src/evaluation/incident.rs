//! The cost of an incident. It connects a run, which simulates one incident, with an availability SLO, which covers a year.
//!
//! ```text
//! cost, in seconds of full outage = (failure ratio - fault-free failure ratio) x measured seconds
//! incidents a year                = (allowed failure ratio - fault-free failure ratio) x one year / cost
//! ```

use netsplit_base::summary::{Metric, Polarity};
use netsplit_base::time::{Instant, SECOND};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimeAxis, checked_ratio,
};
use netsplit_engine::plan::{Load, Plan};
use serde::Serialize;

use super::fault_free::{FaultFreeRatios, is_incident};
use super::requests::{CompletionCounts, MeasuredRequests, Totals, allowed_failure_ratio};

/// 365 days, in seconds.
const SECONDS_PER_YEAR: f64 = 31_536_000.0;

pub(super) const INCIDENT: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "incident_cost",
            name: "Full outage per incident",
            unit: Unit::Seconds,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: None,
            text: "The cost of the run's faults, taken as one incident, in seconds of full outage: the failed requests beyond those of the same run without the faults, divided by the request rate. The cost assumes that a real fault lasts as long as the simulated one. The cost is a lower bound if the system has not recovered by the end of the run, or if the workload is a closed loop.",
            applies,
            measure: |facts| Some(Incident::of(facts)?.outage_seconds),
            note,
        },
        MetricDefinition {
            id: "incidents_per_year",
            name: "Incidents a year within the SLO",
            unit: Unit::Count,
            better: Polarity::Higher,
            shown: DisplayPriority::Later,
            line: None,
            text: "Number of incidents like this run's that the availability SLO allows in a year: the yearly error budget, less the failures that occur without faults, divided by `incident_cost`. The number assumes that a real fault lasts as long as the simulated one. There is no limit, and no value, if the incident makes no request fail.",
            applies,
            measure: |facts| Incident::of(facts)?.incidents_per_year,
            note,
        },
    ],
    ..Observer::NONE
};

/// True for the id of a metric that needs the fault-free run.
pub fn is_incident_metric(id: &str) -> bool {
    INCIDENT.metrics.iter().any(|metric| metric.id == id)
}

fn applies(plan: &Plan) -> bool {
    allowed_failure_ratio(plan).is_some()
        && plan.faults.iter().any(|fault| is_incident(plan, fault) && fault.from < plan.window.1)
}

fn note(facts: &EvaluationContext<'_>) -> Option<String> {
    Some(Incident::of(facts)?.sentence())
}

/// The cost of one incident against an availability SLO.
#[derive(Clone, Copy, PartialEq, Debug, Serialize)]
pub struct Incident {
    /// The length of a full outage with as many failures.
    pub outage_seconds: f64,
    /// The number of such incidents that the SLO allows in a year; `None` if there is no limit.
    pub incidents_per_year: Option<f64>,
    /// True if the incident may cost more.
    pub is_lower_bound: bool,
}

impl Incident {
    /// Computes the cost from three failure ratios: without faults, in a run that measures `seconds`, and as the SLO allows.
    pub fn new([usual, failed, allowed]: [f64; 3], seconds: f64, is_lower_bound: bool) -> Self {
        let outage_seconds = (failed - usual).max(0.0) * seconds;
        let budget = (allowed - usual) * SECONDS_PER_YEAR;
        Self {
            outage_seconds,
            incidents_per_year: if budget <= 0.0 {
                Some(0.0)
            } else {
                (outage_seconds > 0.0).then(|| (budget / outage_seconds).floor())
            },
            is_lower_bound,
        }
    }

    fn of(facts: &EvaluationContext<'_>) -> Option<Self> {
        let baseline = facts.get::<FaultFreeRatios>().0?;
        let ratios = [
            baseline.steady_state,
            facts.get::<MeasuredRequests>().failure_ratio()? - baseline.measured
                + baseline.steady_state,
            allowed_failure_ratio(facts.plan)?,
        ];
        Some(Self::new(ratios, facts.seconds(), may_cost_more(facts)))
    }

    /// The cost and its assumption, in words.
    pub fn sentence(&self) -> String {
        let (at_least, at_most) =
            if self.is_lower_bound { ("at least ", "at most ") } else { ("", "") };
        let limit = match self.incidents_per_year {
            Some(count) if count > 0.0 => {
                let count = Unit::Count.print(count);
                format!("the availability SLO allows {at_most}{count} such incidents a year")
            }
            Some(_) if self.outage_seconds <= 0.0 => "the design uses up its error budget even without the fault".to_owned(),
            Some(_) => "the availability SLO's yearly error budget, less the failures that occur without the fault, has no room for it".to_owned(),
            None if self.is_lower_bound => return "The incident's cost is unknown. No additional request failed, but closed-loop users send nothing during a stall, and an incident may outlast the run.".to_owned(),
            None => "uses none of the availability SLO's error budget".to_owned(),
        };
        let scope = if self.outage_seconds > 0.0 {
            ""
        } else {
            " Only failed requests count, not slow ones."
        };
        format!(
            "The incident costs {at_least}{} of full outage, and {limit}.{scope} This assumes that the fault lasts as long as simulated.",
            Unit::Seconds.print(self.outage_seconds)
        )
    }
}

/// True if the failures of the measurement window understate an incident: it has not ended, or blocked users sent fewer requests.
pub fn may_cost_more(facts: &EvaluationContext<'_>) -> bool {
    let nodes = facts.plan.settings[0].nodes.iter();
    let mut loads = nodes.filter_map(|node| node.workload.as_ref());
    let ends = facts.get::<CompletionCounts>();
    let last_second = facts.window().1.0.saturating_sub(SECOND);
    let first_bin = TimeAxis::of(facts.recording).bin_of(Instant(last_second));
    let overdue = facts.get::<MeasuredRequests>().overdue_ages.len() as u64;
    let failures = ends.failures().skip(first_bin).sum::<u64>().max(overdue);
    let before_faults = facts.get::<Totals>().0.before_faults;
    let expected_failures = checked_ratio(before_faults.failures, before_faults.requests)
        .unwrap_or(0.0)
        * ends.completed[first_bin..].iter().sum::<u64>() as f64;
    failures as f64 > expected_failures + 3.0 * expected_failures.sqrt()
        || facts.recording.truncated.is_some()
        || loads.any(|workload| matches!(workload.load, Load::Closed { .. }))
}

/// Marks the number of incidents a year if each may cost more. The mark is in the name, which every table and tile shows.
pub(super) fn mark_upper_bound(facts: &EvaluationContext<'_>, metrics: &mut [Metric]) {
    let metric = metrics.iter_mut().find(|metric| metric.id == "incidents_per_year");
    if let Some(metric) = metric.filter(|metric| metric.value.is_some() && may_cost_more(facts)) {
        metric.name += " (at most)";
    }
}
