//! Stress test findings, with their evidence, ranking and fixes.

use std::cmp::{Ordering, Reverse};

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::{RouteSummary, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{self, Slo};
use netsplit_scenario::censoring;
use netsplit_scenario::evaluation::incident;
use netsplit_scenario::scenario::Document;
use serde::Serialize;

use super::caveats;
use super::experiments::Experiment;
use super::harm::{ComparisonMode, Degradation, fails_until_repair};
use crate::diagnosis::answer::Diagnosis;
use crate::experiment::lower_bounds::LowerBounds;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::simulator::{Run, Sample};

/// Retry amplification is reported at or above this many attempts per call.
const AMPLIFICATION_THRESHOLD: f64 = 1.5;

/// A bottleneck below this multiple of the load ranks above zone outages and slow dependencies.
const LOW_HEADROOM: f64 = 4.0;

/// The type of design weakness that a stress test experiment looks for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Weakness {
    /// The system does not survive the crash of a single instance.
    SinglePointOfFailure,
    /// A resource saturates as the load rises, and limits the system's capacity.
    Bottleneck,
    /// The outage of one availability zone degrades the system.
    Zone,
    /// A slowdown of one node (such as a service or store) degrades the system.
    SlowDependency,
    /// The crash of all instances of one node (such as a service or store) degrades the system.
    HardDependency,
    /// The system survives the crash of a single instance, but is degraded, as during a failover.
    Degradation,
}

impl Weakness {
    /// The display label, such as `Single point of failure`.
    pub fn label(self) -> &'static str {
        match self {
            Self::SinglePointOfFailure => "Single point of failure",
            Self::Bottleneck => "First bottleneck",
            Self::Zone => "Zone outage",
            Self::SlowDependency => "Slow dependency",
            Self::HardDependency => "Hard dependency",
            Self::Degradation => "Degradation",
        }
    }
}

/// A weakness found by a stress test: an injected fault or a load increase that degraded the system, compared with a fault-free baseline run.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Finding {
    /// The type of weakness found, such as a single point of failure.
    pub weakness: Weakness,
    /// The name of the node, call or zone that has the weakness. Empty if a bottleneck could not be located.
    pub target: String,
    /// A one-line description of the experiment, such as `One instance of db crashes`.
    pub title: String,
    /// The SLOs that pass in the fault-free baseline run but fail in this experiment.
    pub broken: Vec<String>,
    /// A severity score that breaks ties when ranking findings: the drop in availability (0 to 1) from the baseline run, plus 0.01 for each
    /// doubling of p99 latency.
    pub harm: f64,
    /// Sentences that describe the measured degradation, followed by any caveats.
    pub evidence: Vec<String>,
    /// The retry amplification factor: mean attempts per original call on the worst caller-to-callee edge.
    ///
    /// `None` unless the factor is at least 1.5 and more than 10 % above its value in the baseline run.
    pub amplification: Option<f64>,
    /// The scenario that reproduces the finding, including the injected fault or increased load.
    #[serde(skip)]
    pub document: Document,
    /// The SLOs in [`Self::broken`] that were generated automatically rather than specified by the user.
    pub assumed_slos: Vec<String>,
    /// The load at which a bottleneck degrades the system, as a multiple of the scenario's configured load; `None` for other weaknesses.
    pub load: Option<f64>,
    /// The cost of one such incident; `None` without an availability SLO.
    incident: Option<IncidentCost>,
    #[serde(skip)]
    pub(super) resource: Option<Resource>,
    /// The largest availability drop of any endpoint.
    #[serde(skip)]
    lost: f64,
    #[serde(skip)]
    pub(super) baseline: Document,
    #[serde(skip)]
    pub(super) comparison: ComparisonMode,
}

/// The cost of a finding against one availability SLO.
#[derive(Clone, Debug, Serialize)]
struct IncidentCost {
    slo: String,
    #[serde(flatten)]
    cost: incident::Incident,
}

impl IncidentCost {
    /// The cost against the availability SLO that allows the fewest such incidents.
    fn of(comparison: ComparisonMode, baseline: &Sample, after: &Run) -> Option<Self> {
        // An overload lasts until the end of the run.
        let is_lower_bound = comparison == ComparisonMode::Load || after.measurements.may_cost_more;
        let cost = |(slo, goal): &(String, Slo)| match goal {
            Slo::Metric { id, comparison: plan::Comparison::AtLeast, bound }
                if split_metric_id(id).0 == "availability" =>
            {
                let error_rate = |run: &Run| Some(1.0 - run.metric(id)?.value?);
                let ratios = [error_rate(&baseline.runs[0])?, error_rate(after)?, 1.0 - bound];
                let seconds = after.window.1 - after.window.0;
                Some(Self {
                    slo: slo.clone(),
                    cost: incident::Incident::new(ratios, seconds, is_lower_bound),
                })
            }
            Slo::Metric { .. } | Slo::Verdict(_) => None,
        };
        let costs = baseline.plan.goals.iter().filter_map(cost);
        costs.min_by_key(|incident| {
            incident.cost.incidents_per_year.map_or(u64::MAX, |count| count as u64)
        })
    }
}

impl Finding {
    pub(super) fn new(
        experiment: Experiment,
        harm: Degradation,
        baseline: &Sample,
        sample: &Sample,
    ) -> Self {
        let (before, after) = (&baseline.runs[0], &sample.runs[0]);
        let [availability, p99] =
            ["availability", "p99"].map(|id| [before, after].map(|run| run.metric_or_zero(id)));
        let doublings = libm::log2((p99[1] / p99[0].max(1e-9)).max(1.0));
        let weakness = match experiment.weakness {
            Weakness::SinglePointOfFailure if survives(&experiment, &harm, [before, after]) => {
                Weakness::Degradation
            }
            weakness => weakness,
        };
        let mut evidence = harm.evidence;
        if evidence.is_empty() {
            let broken_slos =
                after.objectives.iter().filter(|slo| harm.violated_slos.contains(&slo.want));
            evidence.extend(broken_slos.map(|slo| slo.says.clone()));
        }
        // Omit these figures for a total outage, in which latency shows only how long the simulated clients wait.
        let is_total_outage =
            experiment.weakness == Weakness::Zone && caveats::has_one_zone(baseline);
        if !harm.violated_slos.is_empty() && !is_total_outage {
            let [availability, p99] =
                [("availability", Unit::Share, availability), ("p99", Unit::Seconds, p99)].map(
                    |(id, unit, values)| {
                        let bounds =
                            [before, after].map(|run| censoring::has_lower_bound(&run.metrics, id));
                        let [old, new] = LowerBounds(bounds).print(unit, values);
                        format!("{new} (baseline: {old})")
                    },
                );
            evidence.push(format!(
                "Over the whole run, availability is {availability} and p99 latency is {p99}."
            ));
        }
        let finding_caveats = caveats::for_finding(&experiment, baseline);
        let is_assumed = |slo: &&String| baseline.plan.assumptions.is_assumed_slo(slo);
        let mut finding = Self {
            weakness,
            target: experiment.target,
            title: experiment.title,
            assumed_slos: harm.violated_slos.iter().filter(is_assumed).cloned().collect(),
            broken: harm.violated_slos,
            harm: (availability[0] - availability[1]).max(0.0) + 0.01 * doublings,
            evidence,
            amplification: None,
            document: experiment.document,
            load: None,
            incident: IncidentCost::of(experiment.comparison, baseline, after),
            resource: None,
            lost: harm.max_availability_drop,
            baseline: baseline.document.clone(),
            comparison: experiment.comparison,
        };
        finding.note_amplification(before, after);
        finding.evidence.extend(finding_caveats);
        finding
    }

    fn note_amplification(&mut self, baseline: &Summary, run: &Summary) {
        let ratio = |route: &RouteSummary| route.attempts as f64 / route.originals.max(1) as f64;
        let worst_route = run
            .routes
            .iter()
            .zip(&baseline.routes)
            .filter(|(route, before)| ratio(route) > 1.1 * ratio(before))
            .map(|(route, _)| route)
            .filter(|route| !self.baseline.is_assumed(&format!("calls.{}.retry", route.route)))
            .max_by(|left, right| ratio(left).total_cmp(&ratio(right)));
        if let Some(route) = worst_route.filter(|route| ratio(route) >= AMPLIFICATION_THRESHOLD) {
            let name = &route.route;
            let ratio = ratio(route);
            self.amplification = Some(ratio);
            self.evidence
                .push(format!("Retry amplification: {name} makes {ratio:.1} attempts per call."));
        }
    }

    /// Describes the finding for display: one sentence per violated SLO, followed by the measurements in [`Self::evidence`] and the
    /// cost of one such incident.
    pub fn sentences(&self) -> Vec<String> {
        let violations = self.broken.iter().map(|slo| {
            let suffix = if self.assumed_slos.contains(slo) { " (assumed)" } else { "" };
            format!("Breaks the SLO {slo}{suffix}.")
        });
        let cost = self.incident.iter();
        let cost =
            cost.map(|incident| format!("Against {}: {}", incident.slo, incident.cost.sentence()));
        let evidence = self.evidence.iter().cloned();
        violations.chain(evidence).chain(cost).collect()
    }

    /// Orders findings by the likelihood of their failure type, then by severity.
    pub(super) fn compare_priority(&self, other: &Self, has_one_zone: bool) -> Ordering {
        let rank = |finding: &Self| {
            let rarity = match finding.weakness {
                Weakness::Bottleneck if finding.load <= Some(1.0) => 0,
                Weakness::SinglePointOfFailure => 1,
                Weakness::Degradation if !finding.broken.is_empty() => 1,
                Weakness::Bottleneck if finding.load < Some(LOW_HEADROOM) => 2,
                Weakness::Zone if !has_one_zone => 3,
                Weakness::SlowDependency | Weakness::Degradation => 4,
                // Rank this low, because a scenario with one zone usually just does not model zones.
                Weakness::Zone => 5,
                Weakness::Bottleneck => 6,
                Weakness::HardDependency => 7,
            };
            (rarity, Reverse(((4.0 * finding.lost).round() as u8, finding.broken.len())))
        };
        rank(self).cmp(&rank(other)).then(other.harm.total_cmp(&self.harm))
    }
}

/// True if the other instances of a node take over from a crashed one, or if the crash of its only instance merely slows requests.
fn survives(experiment: &Experiment, harm: &Degradation, [before, after]: [&Run; 2]) -> bool {
    if experiment.comparison == ComparisonMode::Outage {
        harm.max_availability_drop == 0.0 && !harm.exceeds_requests()
    } else {
        !fails_until_repair(before, after)
    }
}

/// The measured cause of the first SLO that a finding breaks, or of its worst symptom if no SLO fails.
pub fn finding_cause(finding: &Finding) -> Option<String> {
    let run = netsplit_scenario::runner::run(&finding.document, 1).ok()?;
    let mut answers = Diagnosis::of(&run, 1).answers.into_iter();
    let answer = answers
        .find(|answer| answer.slo.as_ref().is_none_or(|slo| finding.broken.contains(slo)))?;
    Some(answer.cause?.text.to_string())
}
