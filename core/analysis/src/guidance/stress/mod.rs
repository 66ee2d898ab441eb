//! Stress tests any scenario: kills and slows down each dependency and zone in turn, raises the load, and ranks the harm.
//!
//! Every experiment runs on seed 1, like its baseline and its link, so that differences come from the fault.

mod experiments;
#[cfg(test)]
mod tests;

use netsplit_base::params::{Issue, Issues, counted, listed};
use netsplit_base::summary::{Holds, NodeSummary, RouteSummary, Summary};
use netsplit_base::unit::Unit;
use netsplit_model::scenario::{Document, Provenance};
use serde::Serialize;
use serde_json::json;

use super::simulator::{Job, Sample, Simulator};
use super::{Assessment, diagnose};
use experiments::Experiment;

/// Events for one run under higher load, and for the search for one fix.
const EVENTS: f64 = 8e6;

/// Seeds on which a fix is confirmed.
const SEEDS: u32 = 2;

/// The load is doubled up to this factor.
const MAX_LOAD: f64 = 64.0;

/// Bisections of the last doubling.
const BISECTIONS: usize = 3;

/// Attempts per call from which retries count as amplification.
const AMPLIFIED: f64 = 1.5;

/// Lost availability that is harm even if it breaks no SLO.
const LOST: f64 = 0.01;

/// What a finding shows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Weakness {
    /// The crash of one instance does harm.
    SinglePointOfFailure,
    /// This node saturates first as the load rises.
    Bottleneck,
    /// The outage of a zone does harm.
    Zone,
    /// A slow node does harm.
    SlowDependency,
    /// The crash of all instances of a node does harm.
    HardDependency,
}

impl Weakness {
    /// Its name for people.
    pub fn label(self) -> &'static str {
        match self {
            Self::SinglePointOfFailure => "Single point of failure",
            Self::Bottleneck => "First bottleneck",
            Self::Zone => "Zone outage",
            Self::SlowDependency => "Slow dependency",
            Self::HardDependency => "Hard dependency",
        }
    }
}

/// An experiment that did harm.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Finding {
    /// What it shows.
    pub weakness: Weakness,
    /// The name of the node or zone.
    pub target: String,
    /// What happens, as a sentence without its full stop.
    pub title: String,
    /// The SLOs that pass in the baseline and not here.
    pub broken: Vec<String>,
    /// Lost availability, plus 0.01 for each doubling of p99. It orders findings that break equally many SLOs.
    pub harm: f64,
    /// What was measured, and what it depends on, as sentences.
    pub evidence: Vec<String>,
    /// The most attempts per call on any route, if retries amplified the load.
    pub amplification: Option<f64>,
    /// The scenario of the experiment.
    #[serde(skip)]
    pub document: Document,
}

/// The result of [`stress_test`].
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct StressReport {
    /// The experiments that did harm, the worst first.
    pub findings: Vec<Finding>,
    /// The titles of the experiments that did no harm.
    pub survived: Vec<String>,
    /// The titles of the experiments whose runs were truncated. They neither pass nor fail.
    pub inconclusive: Vec<String>,
    /// How the baseline was chosen, and what it already misses.
    pub notes: Vec<String>,
}

impl<'a> Simulator<'a> {
    /// A simulator with the seeds and event budget of a [`stress_test`]. `run` is as for [`Simulator::new`].
    pub fn for_stress_test(run: &'a dyn Fn(&[Job]) -> Vec<Summary>) -> Self {
        Self::new(SEEDS, EVENTS, run)
    }
}

/// Runs every experiment. [`Finding::fix`] then searches for a fix.
///
/// # Errors
/// Everything that is wrong with the scenario, or that its run is truncated.
pub fn stress_test(document: &Document, simulator: &Simulator<'_>) -> Result<StressReport, Issues> {
    let (baseline, notes) = baseline(document, simulator)?;
    let mut report = StressReport {
        findings: Vec::new(),
        survived: Vec::new(),
        inconclusive: Vec::new(),
        notes,
    };
    let experiments = experiments::faults(&baseline);
    let documents: Vec<_> = experiments.iter().map(|one| one.document.clone()).collect();
    // A fault that does not apply, such as the crash of a service's leader, is refused and has no sample.
    let samples = simulator.probe(&documents, 1);
    for (experiment, sample) in experiments.into_iter().zip(samples) {
        report.extend(sample.map(|sample| Finding::judge(experiment, &baseline, &sample)));
    }
    report.extend(raise_load(&baseline, simulator));
    // Losing every instance is far less likely than losing one, so those findings come last.
    let rank = |one: &Finding| {
        (
            one.weakness == Weakness::HardDependency,
            usize::MAX - one.broken.len(),
        )
    };
    (report.findings).sort_by(|one, other| {
        rank(one)
            .cmp(&rank(other))
            .then(other.harm.total_cmp(&one.harm))
    });
    Ok(report)
}

/// The result of one experiment.
enum Outcome {
    Harmed(Box<Finding>),
    Survived(String),
    Inconclusive(String),
}

impl StressReport {
    fn extend(&mut self, outcome: Option<Outcome>) {
        match outcome {
            Some(Outcome::Harmed(finding)) => self.findings.push(*finding),
            Some(Outcome::Survived(title)) => self.survived.push(title),
            Some(Outcome::Inconclusive(title)) => self.inconclusive.push(title),
            None => {}
        }
    }
}

fn run(document: &Document, simulator: &Simulator<'_>) -> Option<Sample> {
    simulator.probe(std::slice::from_ref(document), 1).pop()?
}

fn metric(run: &Summary, id: &str) -> Option<f64> {
    run.metric(id)?.value
}

fn baseline(
    document: &Document,
    simulator: &Simulator<'_>,
) -> Result<(Sample, Vec<String>), Issues> {
    crate::experiment::plan(document)?;
    let (mut calm, removed) = experiments::calm(document)?;
    let measure = |calm: &Document| {
        crate::experiment::plan(calm)?;
        let problem = "the stress test cannot start because the baseline run was truncated; shorten the duration or lower the request rate";
        let sample = run(calm, simulator).filter(|sample| !sample.is_truncated());
        sample.ok_or_else(|| Issues::from(Issue::whole(problem.to_owned())))
    };
    let (mut sample, mut notes) = (measure(&calm)?, Vec::new());
    if removed > 0 {
        notes.push(format!(
            "The stress test injects its own faults, so it ignores the {} defined in the scenario.",
            counted(removed, "fault")
        ));
    }
    if sample.runs[0].objectives.is_empty() {
        let limit = (2000.0 * metric(&sample.runs[0], "p99").unwrap_or_default())
            .ceil()
            .max(1.0);
        let wants = [
            "availability >= 99%".to_owned(),
            format!("p99 <= {limit}ms"),
        ];
        notes.push(format!(
            "The scenario has no SLOs, so the stress test uses these defaults: {}.",
            wants.join(", ")
        ));
        calm.set(
            "objectives",
            json!(wants.map(|want| json!({ "want": want }))),
        )?;
        sample = measure(&calm)?;
    }
    let missed = sample.runs[0]
        .objectives
        .iter()
        .filter(|one| one.holds != Holds::Yes);
    let missed = listed(missed.map(|one| one.want.as_str()));
    if !missed.is_empty() {
        notes.push(format!(
            "These SLOs do not pass even without a fault: {missed}."
        ));
    }
    Ok((sample, notes))
}

/// The lowest load that does harm, or the highest that was tried.
fn raise_load(baseline: &Sample, simulator: &Simulator<'_>) -> Option<Outcome> {
    let try_load = |factor: f64| {
        let experiment = experiments::load(baseline, factor)?;
        let sample = run(&experiment.document, simulator)?;
        Some(Finding::judge(experiment, baseline, &sample))
    };
    let (mut low, mut high) = (1.0, 2.0);
    let mut outcome = try_load(high)?;
    while matches!(outcome, Outcome::Survived(_)) {
        let is_affordable = 2.0 * high * baseline.runs[0].events as f64 <= simulator.budget();
        let next = (is_affordable && high < MAX_LOAD).then(|| try_load(2.0 * high));
        let Some(next) = next.flatten() else {
            let caveat = is_assumed(baseline, |path| path.ends_with(".concurrency"))
                .then_some(", with assumed thread counts");
            return Some(Outcome::Survived(format!(
                "The load is up to {high} times higher{}",
                caveat.unwrap_or_default()
            )));
        };
        (low, high, outcome) = (high, 2.0 * high, next);
    }
    for _ in 0..BISECTIONS {
        let middle = f64::midpoint(low, high);
        match try_load(middle)? {
            Outcome::Survived(_) => low = middle,
            worse => (high, outcome) = (middle, worse),
        }
    }
    Some(outcome)
}

/// True if a value at one of some paths is marked as assumed.
fn is_assumed(sample: &Sample, is_wanted: impl Fn(&str) -> bool) -> bool {
    sample.document.scenario().is_ok_and(|scenario| {
        let mut marks = scenario.provenance.iter();
        marks.any(|(path, mark)| *mark == Provenance::Assumed && is_wanted(path))
    })
}

/// The mean CPU utilisation of a node that has `cpu`.
fn cpu_utilisation(sample: &Sample, node: &NodeSummary) -> Option<f64> {
    let mut nodes = sample.plan.shape.topology.nodes.iter();
    let label = &nodes.find(|one| one.name == node.node)?.label;
    let chart = sample.runs[0].charts.iter().find(|one| one.id == "cpu")?;
    let line = chart.lines.iter().find(|line| line.name == *label)?;
    let values = line.values.iter().filter(|value| value.is_finite());
    Some(values.clone().sum::<f64>() / values.count().max(1) as f64)
}

impl Finding {
    fn judge(experiment: Experiment, baseline: &Sample, sample: &Sample) -> Outcome {
        if sample.is_truncated() {
            return Outcome::Inconclusive(experiment.title);
        }
        let (before, after) = (&*baseline.runs[0], &*sample.runs[0]);
        let pairs = before.objectives.iter().zip(&after.objectives);
        let broken =
            pairs.filter(|(before, after)| before.holds == Holds::Yes && after.holds != Holds::Yes);
        let broken: Vec<_> = broken.map(|(_, after)| after.want.clone()).collect();
        let [available, p99] = ["availability", "p99"]
            .map(|id| [before, after].map(|run| metric(run, id).unwrap_or_default()));
        let (lost, doublings) = (
            available[0] - available[1],
            libm::log2((p99[1] / p99[0].max(1e-9)).max(1.0)),
        );
        let was_met = before.objectives.iter().all(|one| one.holds == Holds::Yes);
        if broken.is_empty() && (was_met || (lost < LOST && doublings < 1.0)) {
            return Outcome::Survived(experiment.title);
        }
        let change =
            |unit: Unit, values: [f64; 2]| values.map(|value| unit.print(value)).join(" to ");
        let mut finding = Self {
            weakness: experiment.weakness,
            target: experiment.target,
            title: experiment.title,
            broken,
            harm: lost.max(0.0) + LOST * doublings,
            evidence: vec![format!(
                "Availability changes from {}, and p99 latency changes from {}.",
                change(Unit::Share, available),
                change(Unit::Seconds, p99)
            )],
            amplification: None,
            document: experiment.document,
        };
        finding.note_amplification(after);
        if finding.weakness == Weakness::Bottleneck {
            finding.note_bottleneck(sample);
        }
        let mut processes = sample.plan.shape.topology.processes.iter();
        if finding.weakness == Weakness::Zone && processes.all(|one| one.zone == finding.target) {
            let caveat = "The scenario has only this zone. If the real system spans several, set `zones` on its nodes.";
            finding.evidence.push(caveat.to_owned());
        }
        Outcome::Harmed(Box::new(finding))
    }

    fn note_amplification(&mut self, run: &Summary) {
        let ratio = |route: &RouteSummary| route.attempts as f64 / route.originals.max(1) as f64;
        let worst = run
            .routes
            .iter()
            .max_by(|one, other| ratio(one).total_cmp(&ratio(other)));
        if let Some(route) = worst.filter(|route| ratio(route) >= AMPLIFIED) {
            let (name, ratio) = (&route.route, ratio(route));
            self.amplification = Some(ratio);
            self.evidence.push(format!(
                "Retry amplification: {name} makes {ratio:.1} attempts per call."
            ));
        }
    }

    /// Names the busiest node that does not merely hold its threads while it waits for an equally busy one.
    fn note_bottleneck(&mut self, sample: &Sample) {
        let run = &sample.runs[0];
        let threads = |node: &NodeSummary| node.utilisation.unwrap_or_default();
        let utilisation = |node: &NodeSummary| {
            threads(node).max(cpu_utilisation(sample, node).unwrap_or_default())
        };
        let highest = run.nodes.iter().map(utilisation).fold(0.0, f64::max);
        let busy: Vec<_> = run
            .nodes
            .iter()
            .filter(|node| utilisation(node) >= 0.85 * highest)
            .collect();
        let calls = |from: &str, to: &str| {
            run.routes
                .iter()
                .any(|one| one.route == format!("{from}->{to}"))
        };
        let is_last =
            |node: &&&NodeSummary| !busy.iter().any(|other| calls(&node.node, &other.node));
        let Some(node) = busy.iter().find(is_last).or(busy.first()) else {
            return;
        };
        self.target.clone_from(&node.node);
        let (name, share) = (&node.node, Unit::Share.print(utilisation(node)));
        let is_cpu = utilisation(node) > threads(node);
        let resource = if is_cpu { "CPU " } else { "" };
        self.evidence.push(format!(
            "The busiest node is {name}, at {share} {resource}utilisation."
        ));
        if is_cpu
            && is_assumed(sample, |path| {
                path.starts_with(&format!("nodes.{name}.handlers"))
            })
        {
            self.evidence.push(format!(
                "The CPU time per request of {name} was assumed, not measured, so the real capacity of this node is unknown."
            ));
        } else if !is_cpu && is_assumed(sample, |path| path == format!("nodes.{name}.concurrency"))
        {
            self.evidence.push(format!(
                "The thread count of {name} was assumed, not measured, so the real capacity of this node is unknown."
            ));
        }
    }

    /// The best measured fix, and whether all broken SLOs then pass. Its warning names those that do not. `None` if no change helped.
    pub fn fix(&self, simulator: &Simulator<'_>) -> Option<(Assessment, bool)> {
        let mut failures = diagnose(&self.document, simulator).ok()?;
        failures.retain(|failure| self.broken.is_empty() || self.broken.contains(&failure.check));
        let cures = failures.iter().filter_map(|own| own.cure.as_ref());
        let mitigations = failures.iter().filter_map(|own| own.mitigation.as_ref());
        let measured = cures.chain(mitigations).filter_map(|fix| {
            let design = fix.advice.mend(&self.document).ok()?;
            let sample = simulator.sample(&design).ok()?;
            let left = failures.iter().filter(|own| !own.is_passed_by(&sample));
            Some((fix, left.map(|own| own.check.as_str()).collect::<Vec<_>>()))
        });
        let mut tried = Vec::new();
        for (fix, left) in measured {
            let is_complete = left.is_empty();
            tried.push((fix, left));
            if is_complete {
                break;
            }
        }
        let (fix, left) = tried.into_iter().min_by_key(|(_, left)| left.len())?;
        let mut fix = fix.clone();
        if !left.is_empty() {
            let unmet = format!("the design still does not pass {}", left.join(", "));
            let warnings: Vec<_> = [unmet].into_iter().chain(fix.warning).collect();
            fix.warning = Some(warnings.join("; "));
        }
        Some((fix, left.is_empty()))
    }
}
