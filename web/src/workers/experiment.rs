//! An experiment in a worker: it decides which trials are needed, and the page only hands them round.

use netsplit_core::experiment::inevitable::{Extent, Inquest, Turn};
use netsplit_core::experiment::optimize::DesignTrial;
use netsplit_core::experiment::search::{Bounds, Finding, Search};
use netsplit_core::experiment::seeds::Estimate;
use netsplit_core::experiment::{Experiment, Trial, TrialNumber};
use netsplit_core::link::Link;
use netsplit_core::params::Issues;
use netsplit_core::session::{Documents, Source, WantedLink};
use netsplit_core::summary::Holds;
use serde::{Deserialize, Serialize};

use super::optimization::{Optimization, Optimum, Request};
use super::protocol::Packed;

/// Trials that the page keeps ready, so that no sampler waits while the conductor runs one itself.
pub const AHEAD: u32 = 8;

/// Runs and faults of a search.
const BOUNDS: Bounds = Bounds {
    runs: 1000,
    faults: (0, 3),
    want: None,
};

/// Moments and runs of an inquest.
const EXTENT: Extent = Extent {
    moments: 12,
    lucks: 20,
    want: None,
};

/// An experiment that is wanted.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Brief {
    /// The scenario.
    pub link: WantedLink,
    /// Seed of the run that it starts from.
    pub seed: u32,
    /// Its aim.
    pub aim: Aim,
}

/// The aim of an experiment.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Aim {
    /// A run that violates an objective or a verdict; `None` for any that holds.
    Failure(Option<String>),
    /// The moment that decided a violation, with the seconds between which it came about, if they are known.
    Moment(String, Option<[f64; 2]>),
    /// The cheapest design that meets the SLOs.
    Cheapest(Request),
}

/// A run that a sampler makes for an experiment.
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
    pub trials: Vec<(TrialNumber, Packed)>,
    /// Its stage, in a sentence without the end.
    pub stage: String,
    /// Steps that have ended, and the most that there may be.
    pub steps: (u32, u32),
    /// True if no answer could change the outcome any more.
    pub is_over: bool,
    /// The failure that a search has found.
    pub found: Option<Found>,
    /// The moments of an inquest, each with the chance of the failure.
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
    /// The objective or the verdict that is violated.
    pub want: String,
    /// Seed of the run.
    pub seed: u32,
    /// The faults that it takes, one sentence each.
    pub faults: Vec<String>,
    /// The link to its evidence.
    pub source: Source,
}

/// An experiment in progress.
pub struct Conductor(Box<dyn Reporting>);

/// An experiment as a conductor drives it.
pub(crate) trait Reporting {
    /// The next run, if one can start now.
    fn next_job(&mut self) -> Option<(TrialNumber, Job)>;
    /// Takes the result of [`Job::run`].
    fn accept(&mut self, number: TrialNumber, result: &Packed);
    /// Its stage, its steps and its outcome so far.
    fn report(&self) -> Report;
}

/// An experiment whose runs check objectives and verdicts.
trait Checking: Experiment {
    fn progress(&self) -> Report;
}

impl<T: Checking> Reporting for T {
    fn next_job(&mut self) -> Option<(TrialNumber, Job)> {
        let (number, trial) = self.next_trial()?;
        Some((number, Job::Check(trial)))
    }

    fn accept(&mut self, number: TrialNumber, result: &Packed) {
        if let Some(result) = result.unpack() {
            self.record(number, result);
        }
    }

    fn report(&self) -> Report {
        Report {
            is_over: self.is_over(),
            ..self.progress()
        }
    }
}

impl Conductor {
    /// Begins an experiment.
    ///
    /// # Errors
    /// Everything that is wrong with the scenario or with the aim.
    pub fn new(brief: &Brief) -> Result<Self, Issues> {
        let mut link = brief.link.link(&Documents::default())?;
        link.seed = brief.seed;
        Ok(Self(match brief.aim.clone() {
            Aim::Failure(want) => Box::new(Search::new(link, Bounds { want, ..BOUNDS })?),
            Aim::Moment(want, shown) => Box::new(Inquest::of(
                &link.document,
                link.seed,
                (want, shown),
                EXTENT,
            )?),
            Aim::Cheapest(request) => Box::new(Optimization::new(&link, request)?),
        }))
    }

    /// Takes answers of trials, and gives up to `wanted` further ones.
    pub fn go_on(&mut self, answers: Vec<(TrialNumber, Packed)>, wanted: u32) -> Box<Report> {
        for (number, result) in answers {
            self.0.accept(number, &result);
        }
        let trials = (0..wanted).map_while(|_| self.0.next_job());
        Box::new(Report {
            trials: trials
                .map(|(number, trial)| (number, Packed::of(&trial)))
                .collect(),
            ..self.0.report()
        })
    }
}

impl Checking for Search {
    fn progress(&self) -> Report {
        let runs = self.tried();
        let stage = if self.finding().is_some() {
            format!("Found a failure in run {runs}")
        } else if self.shrinks() {
            format!(
                "Found a failure in run {runs}; shrinking the failing scenario to a minimal reproduction"
            )
        } else {
            without_finding(self)
        };
        Report {
            stage,
            steps: (runs, BOUNDS.runs),
            found: self.finding().map(found),
            inconclusive: self.inconclusive().lines(),
            space: self.coverage().lines(),
            ..Report::default()
        }
    }
}

/// The stage of a search that has found no violation.
fn without_finding(search: &Search) -> String {
    let mut sentences = Vec::new();
    if search.outcome() == Holds::No {
        let violated = search.violated_before().join(", ");
        sentences.push(format!(
            "These checks already fail without injected faults, so the search excludes them: {violated}"
        ));
    }
    let (inconclusive, runs) = (search.inconclusive().runs, search.tried());
    if inconclusive > 0 {
        sentences.push(format!(
            "Inconclusive: {inconclusive} of {runs} runs could not be checked"
        ));
    }
    sentences.push(match search.bound() {
        Some(bound) if search.outcome() == Holds::No => format!("Other checks fail in {bound}"),
        Some(bound) => format!("Checks fail in {bound}"),
        None if search.is_over() => {
            "No run passed, so there is no confidence bound on the failure rate".to_owned()
        }
        None => "No run has passed yet".to_owned(),
    });
    sentences.join(". ")
}

fn found(finding: &Finding) -> Found {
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
        },
    }
}

impl Checking for Inquest {
    fn progress(&self) -> Report {
        let known = self.turns().len();
        let measured = self.turns().iter().filter(|turn| turn.chance().runs > 0);
        let stage = if self.is_over() {
            self.says().trim_end_matches('.').to_owned()
        } else {
            format!(
                "Branch points (times from which the run continues with new seeds) measured so far: {known}, with {} runs each",
                EXTENT.lucks
            )
        };
        Report {
            stage,
            steps: (known as u32, EXTENT.moments),
            moments: measured.map(moment).collect(),
            inconclusive: self.inconclusive().lines(),
            ..Report::default()
        }
    }
}

fn moment(turn: &Turn) -> (String, Estimate) {
    let chance = turn.chance();
    let ((from, to), mean, runs) = (chance.interval(), chance.share(), chance.runs);
    let margin = Some((mean - from).max(to - mean));
    (
        format!("{} s", turn.at.as_secs()),
        Estimate { mean, margin, runs },
    )
}
