//! The experiment coordinator. It runs in a worker and chooses trials, which the page distributes.

use netsplit_analysis::experiment::causality::{BranchPoint, CausalityAnalysis, CausalityOptions};
use netsplit_analysis::experiment::optimize::DesignTrial;
use netsplit_analysis::experiment::search::{Counterexample, Search, SearchOptions};
use netsplit_analysis::experiment::seeds::Estimate;
use netsplit_analysis::experiment::{Experiment, Trial, TrialId};
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::link::Link;
use netsplit_session::session::message::LinkedDesigns;
use netsplit_session::session::{Documents, Source};
use serde::{Deserialize, Serialize};

use super::optimization::{Optimization, Optimum, Request};
use super::protocol::Packed;

/// The number of trials that the page keeps queued, so that other workers stay busy while the coordinator is itself running a trial.
pub const TRIAL_BACKLOG: u32 = 8;

/// Limits of a failure search.
const SEARCH_BOUNDS: SearchOptions = SearchOptions { runs: 1000, faults: (0, 3), want: None };

/// The number of branch points, and of seeds per branch point, in an inevitability analysis.
const ANALYSIS_EXTENT: CausalityOptions = CausalityOptions { moments: 12, lucks: 20, want: None };

/// The specification of an experiment.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExperimentSpec {
    /// The scenario.
    pub link: LinkedDesigns,
    /// The seed of the run that the experiment starts from.
    pub seed: u32,
    /// The kind of experiment.
    pub kind: ExperimentKind,
}

/// The kind of experiment.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ExperimentKind {
    /// Searches for a violation of the named check or, with `None`, of any check that normally passes.
    Failure(Option<String>),
    /// Finds when the named check's violation became inevitable. The second field is the time range of the violation, if known.
    Inevitability(String, Option<[f64; 2]>),
    /// Finds the cheapest design that meets the SLOs.
    Cheapest(Request),
}

/// One run of an experiment, which a sampler executes.
#[derive(Serialize, Deserialize)]
pub(crate) enum Job {
    Check(Trial),
    Measure(DesignTrial),
}

impl Job {
    pub(crate) fn run(&self) -> Packed {
        match self {
            Self::Check(trial) => Packed::of(&trial.evaluate()),
            Self::Measure(trial) => Packed::of(&trial.evaluate()),
        }
    }
}

/// The state of an experiment.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Report {
    /// Further trials to run.
    pub trials: Vec<(TrialId, Packed)>,
    /// A status message without the final full stop.
    pub stage: String,
    /// The completed and maximum numbers of steps.
    pub steps: (u32, u32),
    /// True once the outcome is final.
    pub is_over: bool,
    /// The failure that a search has found.
    pub found: Option<Found>,
    /// The failure probability at each branch point.
    pub moments: Vec<(String, Estimate)>,
    /// Why runs were inconclusive, one line for each reason.
    pub inconclusive: Vec<String>,
    /// The fault space of a search, in sentences.
    pub space: Vec<String>,
    /// The result of an optimization, once it is over.
    pub optimum: Option<Optimum>,
}

/// A failure that a search has found.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Found {
    /// The SLO or the verdict that is violated.
    pub want: String,
    /// Seed of the run.
    pub seed: u32,
    /// Descriptions of the faults that trigger the failure.
    pub faults: Vec<String>,
    /// A link that opens the failing run at its evidence.
    pub source: Source,
}

/// Chooses an experiment's trials and collects their results.
pub struct Coordinator(Box<dyn Reporting>);

/// The interface through which the coordinator drives an experiment.
pub(crate) trait Reporting {
    /// The next run, if one can start now.
    fn next_job(&mut self) -> Option<(TrialId, Job)>;
    /// Takes the result of [`Job::run`].
    fn accept(&mut self, number: TrialId, result: &Packed);
    /// The experiment's stage, progress and outcome so far.
    fn report(&self) -> Report;
}

/// An experiment whose runs check SLOs and verdicts.
trait CheckExperiment: Experiment {
    fn progress(&self) -> Report;
}

impl<T: CheckExperiment> Reporting for T {
    fn next_job(&mut self) -> Option<(TrialId, Job)> {
        let (number, trial) = self.next_trial()?;
        Some((number, Job::Check(trial)))
    }

    fn accept(&mut self, number: TrialId, result: &Packed) {
        if let Some(result) = result.unpack() {
            self.record(number, result);
        }
    }

    fn report(&self) -> Report {
        Report { is_over: self.is_over(), ..self.progress() }
    }
}

impl Coordinator {
    /// Starts an experiment.
    ///
    /// # Errors
    /// The scenario or the experiment's parameters are invalid.
    pub fn new(spec: &ExperimentSpec) -> Result<Self, Issues> {
        let mut link = spec.link.link(&Documents::default())?;
        link.seed = spec.seed;
        Ok(Self(match spec.kind.clone() {
            ExperimentKind::Failure(want) => {
                Box::new(Search::new(link, SearchOptions { want, ..SEARCH_BOUNDS })?)
            }
            ExperimentKind::Inevitability(want, shown) => Box::new(CausalityAnalysis::of(
                &link.document,
                link.seed,
                (want, shown),
                ANALYSIS_EXTENT,
            )?),
            ExperimentKind::Cheapest(request) => Box::new(Optimization::new(&link, request)?),
        }))
    }

    /// Records trial results, and returns a report with up to `max_trials` new trials.
    pub fn advance(&mut self, results: Vec<(TrialId, Packed)>, max_trials: u32) -> Box<Report> {
        for (number, result) in results {
            self.0.accept(number, &result);
        }
        let trials = (0..max_trials).map_while(|_| self.0.next_job());
        Box::new(Report {
            trials: trials.map(|(number, trial)| (number, Packed::of(&trial))).collect(),
            ..self.0.report()
        })
    }
}

impl CheckExperiment for Search {
    fn progress(&self) -> Report {
        let runs = self.tried();
        let stage = if self.finding().is_some() {
            format!("Found a failure in run {runs}")
        } else if self.shrinks() {
            format!(
                "Found a failure in run {runs}; shrinking the failing scenario to a minimal reproduction"
            )
        } else {
            no_finding_status(self)
        };
        Report {
            stage,
            steps: (runs, SEARCH_BOUNDS.runs),
            found: self.finding().map(failure_report),
            inconclusive: self.inconclusive().lines(),
            space: self.coverage().lines(),
            ..Report::default()
        }
    }
}

/// The status message of a search that has found no violation.
fn no_finding_status(search: &Search) -> String {
    let mut sentences = Vec::new();
    if search.outcome() == CheckOutcome::No {
        let failing_checks = search.violated_before().join(", ");
        sentences.push(format!(
            "These checks already fail without injected faults, so the search excludes them: {failing_checks}"
        ));
    }
    let inconclusive = search.inconclusive().runs;
    let runs = search.tried();
    if inconclusive > 0 {
        sentences.push(format!("Inconclusive: {inconclusive} of {runs} runs could not be checked"));
    }
    sentences.push(match search.bound() {
        Some(bound) if search.outcome() == CheckOutcome::No => {
            format!("Other checks fail in {bound}")
        }
        Some(bound) => format!("Checks fail in {bound}"),
        None if search.is_over() => {
            "No run passed, so there is no confidence bound on the failure rate".to_owned()
        }
        None => "No run has passed yet".to_owned(),
    });
    sentences.join(". ")
}

fn failure_report(finding: &Counterexample) -> Found {
    let link = Link {
        at: finding.moment(),
        view: vec![("proof".to_owned(), finding.want.clone())],
        ..finding.link.clone()
    };
    let address = link.address();
    let (query, fragment) = Link::parts(&address);
    Found {
        want: finding.want.clone(),
        seed: link.seed,
        faults: finding.faults(),
        source: Source::Link {
            query: query.to_owned(),
            fragment: fragment.to_owned(),
            lab: Some(Ok(link.original.text())),
            revisions: Vec::new(),
        },
    }
}

impl CheckExperiment for CausalityAnalysis {
    fn progress(&self) -> Report {
        let point_count = self.turns().len();
        let measured_points = self.turns().iter().filter(|turn| turn.chance().runs > 0);
        let stage = if self.is_over() {
            self.says().trim_end_matches('.').to_owned()
        } else {
            format!(
                "Branch points (times from which the run continues with new seeds) measured so far: {point_count}, with {} runs each",
                ANALYSIS_EXTENT.lucks
            )
        };
        Report {
            stage,
            steps: (point_count as u32, ANALYSIS_EXTENT.moments),
            moments: measured_points.map(branch_point_estimate).collect(),
            inconclusive: self.inconclusive().lines(),
            ..Report::default()
        }
    }
}

fn branch_point_estimate(turn: &BranchPoint) -> (String, Estimate) {
    let failure_rate = turn.chance();
    let (lower, upper) = failure_rate.interval();
    let mean = failure_rate.share();
    let runs = failure_rate.runs;
    let margin = Some((mean - lower).max(upper - mean));
    (format!("{} s", turn.at.as_secs()), Estimate { mean, margin, runs })
}
