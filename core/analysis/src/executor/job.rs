//! The units of work of an analysis, and their form for a worker without shared memory.

use netsplit_base::summary::Summary;
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use crate::diagnosis::fix::proposals::Proposal;
use crate::experiment::store::{PlannedRun, RunKey};
use crate::guidance::run_job::{RunJob, RunOutcome};
use crate::weak_points::{CalmRun, Cell, LoadLimit, Survey, SurveyTask};

/// The number of designs whose surveys a workbench keeps. A search compares a few changes with one base.
const MAX_SURVEYS: usize = 4;

/// One run, or one question to a survey. It is a trait so that a binary links only the kinds of work that it asks for.
pub trait Job: Sync {
    /// Does the work on this thread.
    fn run(&self) -> Outcome;

    /// The same work, for a [`Workbench`].
    fn request(&self) -> JobRequest;

    /// The job, if it is a single run.
    fn as_run(&self) -> Option<&RunJob> {
        None
    }
}

/// A job with all its inputs.
#[derive(Serialize, Deserialize)]
pub struct JobRequest {
    pub(crate) scenario: ScenarioText,
    pub(crate) seed: u32,
    pub(crate) work: Work,
}

#[derive(Serialize, Deserialize)]
pub(crate) enum Work {
    Run,
    Survey(CalmRun, Box<SurveyTask>),
}

/// The result of a job.
#[derive(Serialize, Deserialize)]
pub enum Outcome {
    /// That of a single run.
    Run(Box<RunOutcome>),
    /// A cell of a survey.
    Cell(Box<Cell>),
    /// The load that a design takes.
    Load(Box<LoadLimit>),
    /// The changes that a search for a fix proposes.
    Proposals(Vec<Proposal>),
}

impl Outcome {
    /// The results of a single run.
    pub fn summary_mut(&mut self) -> Option<&mut Summary> {
        if let Self::Run(run) = self { Some(&mut run.summary) } else { None }
    }
}

#[derive(PartialEq)]
struct SurveyKey {
    scenario: ScenarioText,
    seed: u32,
    calm_run: CalmRun,
}

/// Runs the jobs of an analysis in another worker.
#[derive(Default)]
pub struct Workbench {
    recordings: Recordings,
    /// The most recently used is the last.
    surveys: Vec<(SurveyKey, Survey)>,
}

impl Workbench {
    /// The outcome that [`Job::run`] would have; `None` if the design is invalid.
    pub fn run(&mut self, JobRequest { scenario, seed, work }: JobRequest) -> Option<Outcome> {
        match work {
            Work::Run => {
                let document = scenario.parse().ok()?;
                let plan = runner::plan(&document).ok()?.into();
                let run = PlannedRun { key: RunKey::of(&document, seed), plan };
                Some(RunJob { run, recordings: self.recordings.clone() }.run())
            }
            Work::Survey(calm_run, task) => {
                Some(task.run(self.survey(SurveyKey { scenario, seed, calm_run })?))
            }
        }
    }

    fn survey(&mut self, key: SurveyKey) -> Option<&Survey> {
        let survey = if let Some(index) = self.surveys.iter().position(|(other, _)| *other == key) {
            self.surveys.remove(index).1
        } else {
            let document = key.scenario.parse().ok()?;
            Survey::with(&document, key.seed, key.calm_run, self.recordings.clone()).ok()?
        };
        self.surveys.drain(..self.surveys.len().saturating_sub(MAX_SURVEYS - 1));
        Some(&self.surveys.push_mut((key, survey)).1)
    }
}
