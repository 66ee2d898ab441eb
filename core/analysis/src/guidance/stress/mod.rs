//! Stress tests any scenario: crashes and slows down each dependency in turn, fails each zone, raises the load, and ranks the findings.
//!
//! Every experiment, its baseline and its link use seed 1, so that any difference is caused by the fault.

mod caveats;
pub(crate) mod experiments;
pub(crate) mod finding;
mod fix;
mod harm;
mod load;

use netsplit_base::params::{Issue, Issues, counted, join_names};
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::scenario::Document;
use serde::Serialize;
use serde_json::json;

use super::simulator::{Job, Sample, Simulator};
use experiments::Experiment;
pub use finding::{Finding, Weakness};
use harm::{ComparisonMode, Degradation};

/// The event budget for one run under higher load, and for the search for one fix.
const EVENT_BUDGET: f64 = 8e6;

/// The number of seeds on which a fix is confirmed.
const CONFIRMATION_SEEDS: u32 = 2;

/// The number of experiments that run in parallel. Findings are announced after each batch.
const BATCH_SIZE: usize = 8;

/// A stress test experiment that was skipped or gave an inconclusive result.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct NotTested {
    /// The type of weakness that the experiment was meant to detect.
    pub weakness: Weakness,
    /// A one-line description of the experiment, such as `One instance of db crashes`.
    pub title: String,
    /// A message that explains why the experiment was skipped or inconclusive and, where possible, how to make it conclusive.
    pub reason: String,
}

/// The result of [`stress_test`].
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct StressReport {
    /// The experiments that degraded the system, ranked by how common their type of failure is, then by severity.
    pub findings: Vec<Finding>,
    /// The titles of the experiments that the system withstood without significant degradation.
    pub survived: Vec<String>,
    /// The titles of the experiments whose runs reached a resource limit and ended early. These experiments are also in `not_tested`.
    pub inconclusive: Vec<String>,
    /// The experiments that were skipped or inconclusive, each with the reason.
    pub not_tested: Vec<NotTested>,
    /// Sentences that describe the settings that were guessed when the scenario was imported.
    pub assumptions: Vec<String>,
    /// Notes for the user: how the fault-free baseline run was set up, which SLOs it already fails, and side effects of the experiments in
    /// `survived`.
    pub notes: Vec<String>,
}

impl<'a> Simulator<'a> {
    /// Creates a simulator with the defaults for [`stress_test`]: 2 seeds and a budget of 8 million events. `run` executes the jobs, as in
    /// [`Simulator::new`].
    pub fn for_stress_test(run: &'a dyn Fn(&[Job]) -> Vec<Summary>) -> Self {
        Self::new(CONFIRMATION_SEEDS, EVENT_BUDGET, run)
    }
}

/// Stress tests a scenario: crashes or slows each dependency in turn, fails each zone, and raises the load. Each such experiment is compared
/// with a fault-free baseline run.
///
/// `on_finding` gets each finding as soon as it is found, before the findings are ranked. Call [`Finding::fix`] to search for a fix for a finding.
///
/// # Errors
/// If the scenario is invalid, or the baseline run reaches a resource limit and ends early.
pub fn stress_test(
    document: &Document,
    simulator: &Simulator<'_>,
    on_finding: &dyn Fn(&Finding),
) -> Result<StressReport, Issues> {
    let (baseline, notes) = run_baseline(document, simulator)?;
    let mut report = StressReport {
        findings: Vec::new(),
        survived: Vec::new(),
        inconclusive: Vec::new(),
        not_tested: Vec::new(),
        assumptions: caveats::for_baseline(&baseline),
        notes,
    };
    // Skip faults that the planner rejects, such as a leader crash in a service that has no leader.
    let experiments = experiments::fault_experiments(&baseline).into_iter();
    let mut pending = Vec::new();
    for experiment in experiments
        .filter(|experiment| netsplit_scenario::runner::plan(&experiment.document).is_ok())
    {
        match caveats::skip_reason(&experiment, &baseline) {
            Some(reason) => report.add_outcome(not_tested(experiment, reason), on_finding),
            None => pending.push(experiment),
        }
    }
    while !pending.is_empty() {
        let batch: Vec<_> = pending.drain(..BATCH_SIZE.min(pending.len())).collect();
        let documents: Vec<_> =
            batch.iter().map(|experiment| experiment.document.clone()).collect();
        for (experiment, sample) in batch.into_iter().zip(simulator.run_on_seed(&documents, 1)) {
            if let Some(sample) = sample {
                report.add_outcome(classify(experiment, &baseline, &sample), on_finding);
            }
        }
    }
    if let Some(outcome) = load::find_breaking_load(&baseline, simulator) {
        report.add_outcome(outcome, on_finding);
    }
    if document.scenario()?.objectives.is_empty() {
        for finding in &mut report.findings {
            finding.assumed_slos.clone_from(&finding.broken);
        }
    }
    let has_one_zone = caveats::has_one_zone(&baseline);
    report.findings.sort_by(|left, right| left.compare_priority(right, has_one_zone));
    Ok(report)
}

/// The result of one experiment.
enum ExperimentOutcome {
    Harmed(Box<Finding>),
    /// The system withstood the experiment. Holds its title, and a note on any side effect.
    Survived(String, Option<String>),
    NotTested(NotTested),
    Truncated(Box<Experiment>),
}

fn not_tested(experiment: Experiment, reason: &str) -> ExperimentOutcome {
    ExperimentOutcome::NotTested(NotTested {
        weakness: experiment.weakness,
        title: experiment.title,
        reason: reason.to_owned(),
    })
}

fn classify(experiment: Experiment, baseline: &Sample, sample: &Sample) -> ExperimentOutcome {
    if sample.is_truncated() {
        return ExperimentOutcome::Truncated(Box::new(experiment));
    }
    let (before, after) = (&baseline.runs[0], &sample.runs[0]);
    let degradation = Degradation::of(experiment.comparison, baseline, after);
    let mut endpoints = before.measurements.whole_window.endpoints.iter();
    if degradation.is_degraded() {
        ExperimentOutcome::Harmed(Box::new(Finding::new(experiment, degradation, baseline, sample)))
    } else if endpoints.all(|endpoint| endpoint.failure_count == endpoint.request_count)
        || before.metric_or_zero("availability") == 0.0
    {
        not_tested(
            experiment,
            "No client request succeeds in the baseline, so there is nothing to compare.",
        )
    } else if let Some(reason) = caveats::inconclusive_reason(&experiment, baseline, sample) {
        not_tested(experiment, &reason)
    } else if let Some(slo) = degradation.inconclusive_slos.first() {
        not_tested(experiment, &format!("The SLO {slo} is inconclusive in this run."))
    } else {
        let note = caveats::describe_side_effect(&experiment, baseline, sample);
        ExperimentOutcome::Survived(experiment.title, note)
    }
}

impl StressReport {
    /// True if `findings[rank]` is one of the first three findings or is a bottleneck. By default, fixes are searched for only for these
    /// findings.
    pub fn is_top(&self, rank: usize) -> bool {
        self.findings
            .get(rank)
            .is_some_and(|finding| rank < 3 || finding.weakness == Weakness::Bottleneck)
    }

    fn add_outcome(&mut self, outcome: ExperimentOutcome, on_finding: &dyn Fn(&Finding)) {
        match outcome {
            ExperimentOutcome::Harmed(finding) => {
                on_finding(&finding);
                self.findings.push(*finding);
            }
            ExperimentOutcome::Survived(title, note) => {
                self.survived.push(title);
                self.notes.extend(note);
            }
            ExperimentOutcome::NotTested(untested) => self.not_tested.push(untested),
            ExperimentOutcome::Truncated(experiment) => {
                let reason =
                    "The run was truncated. Shorten the duration or lower the request rate.";
                self.inconclusive.push(experiment.title.clone());
                self.add_outcome(not_tested(*experiment, reason), on_finding);
            }
        }
    }

    /// A one-line summary, such as `3 of 12 experiments did harm`.
    pub fn headline(&self) -> String {
        let harmful = self.findings.len();
        let untested = self.not_tested.len();
        let total = counted(harmful + self.survived.len() + untested, "experiment");
        match untested {
            0 => format!("{harmful} of {total} did harm"),
            _ => format!("{harmful} of {total} did harm, and {untested} could not be tested"),
        }
    }

    /// Formats the skipped and inconclusive experiments for display. Each string lists the titles of the experiments that share a reason,
    /// followed by that reason.
    pub fn not_tested_by_reason(&self) -> Vec<String> {
        let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
        for NotTested { title, reason, .. } in &self.not_tested {
            match groups.iter_mut().find(|(group_reason, _)| group_reason == reason) {
                Some((_, titles)) => titles.push(title),
                None => groups.push((reason, vec![title])),
            }
        }
        groups.iter().map(|(reason, titles)| format!("{}. {reason}", titles.join("; "))).collect()
    }
}

fn run_first_seed(document: &Document, simulator: &Simulator<'_>) -> Option<Sample> {
    simulator.run_on_seed(std::slice::from_ref(document), 1).pop()?
}

fn run_baseline(
    document: &Document,
    simulator: &Simulator<'_>,
) -> Result<(Sample, Vec<String>), Issues> {
    netsplit_scenario::runner::plan(document)?;
    let (mut fault_free, removed_faults) = experiments::without_incidents(document)?;
    let measure = |fault_free: &Document| {
        netsplit_scenario::runner::plan(fault_free)?;
        let problem = "the stress test cannot start because the baseline run was truncated; shorten the duration or lower the request rate";
        let sample = run_first_seed(fault_free, simulator).filter(|sample| !sample.is_truncated());
        sample.ok_or_else(|| Issues::from(Issue::whole(problem.to_owned())))
    };
    let mut sample = measure(&fault_free)?;
    let mut notes = Vec::new();
    if removed_faults > 0 {
        notes.push(format!(
            "The stress test injects its own faults, so it ignores the {} defined in the scenario.",
            counted(removed_faults, "fault")
        ));
    }
    if sample.runs[0].objectives.is_empty() {
        let p99_limit_ms = (2000.0 * sample.runs[0].metric_or_zero("p99")).ceil().max(1.0);
        let default_slos = ["availability >= 99%".to_owned(), format!("p99 <= {p99_limit_ms}ms")];
        notes.push(format!(
            "The scenario has no SLOs, so the stress test uses these defaults: {}.",
            default_slos.join(", ")
        ));
        fault_free.set("objectives", json!(default_slos.map(|slo| json!({ "want": slo }))))?;
        sample = measure(&fault_free)?;
    }
    let slos = sample.runs[0].slo_outcomes();
    let unmet_slos =
        join_names(slos.filter_map(|(slo, holds)| (holds != CheckOutcome::Yes).then_some(slo)));
    if !unmet_slos.is_empty() {
        notes.push(format!("These SLOs do not pass even without a fault: {unmet_slos}."));
    }
    notes.extend(idle_endpoints_note(&sample));
    Ok((sample, notes))
}

/// Returns a note that lists the request types with no requests while the faults are active.
fn idle_endpoints_note(baseline: &Sample) -> Option<String> {
    let tested_endpoints = &baseline.runs[0].measurements.middle_third.endpoints;
    let is_idle =
        |index| tested_endpoints.iter().all(|endpoint| endpoint.request_type != Some(index));
    let types = baseline.plan.request_types.iter().enumerate();
    let idle_types =
        join_names(types.filter_map(|(index, name)| is_idle(index).then_some(name.as_str())));
    (!idle_types.is_empty()).then(|| {
        format!(
            "These request types were not tested, because none arrives during the faults: {idle_types}."
        )
    })
}
