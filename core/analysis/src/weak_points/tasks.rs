//! The independent questions to a survey, as jobs for an executor.

use serde::{Deserialize, Serialize};

use super::cell::Cell;
use super::incident::Incident;
use super::load::LoadLimit;
use super::survey::Survey;
use crate::executor::{Executor, Job, JobRequest, Outcome, Work, execute};

/// A call of the [`Survey`] method with the same name.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum SurveyTask {
    Cell(Incident),
    CellOnSeed(Incident, u32),
    Settle(Box<Cell>),
    Load,
    Propose(Box<Cell>),
    ProposeCapacity(LoadLimit),
}

impl SurveyTask {
    pub(crate) fn run(&self, survey: &Survey) -> Outcome {
        match self {
            Self::Cell(incident) => Outcome::Cell(survey.cell(incident).into()),
            Self::CellOnSeed(incident, seed) => {
                Outcome::Cell(survey.cell_on_seed(incident, *seed).into())
            }
            Self::Settle(cell) => Outcome::Cell(survey.settle(Cell::clone(cell)).into()),
            Self::Load => Outcome::Load(survey.load().into()),
            Self::Propose(cell) => Outcome::Proposals(survey.propose(cell).unwrap_or_default()),
            Self::ProposeCapacity(limit) => {
                Outcome::Proposals(survey.propose_capacity(limit).unwrap_or_default())
            }
        }
    }
}

struct SurveyJob<'a>(&'a Survey, SurveyTask);

impl Job for SurveyJob<'_> {
    fn run(&self) -> Outcome {
        self.1.run(self.0)
    }

    fn request(&self) -> JobRequest {
        let Self(survey, task) = self;
        let work = Work::Survey(survey.calm_run, Box::new(task.clone()));
        JobRequest { scenario: survey.design().into(), seed: survey.seed, work }
    }
}

impl Survey {
    /// The cells of `incidents`, and the load unless it is `known`.
    pub async fn cells_and_load(
        &self,
        incidents: &[&Incident],
        known: Option<LoadLimit>,
        executor: &dyn Executor,
    ) -> (Vec<Cell>, LoadLimit) {
        // The load takes longest, so it starts first.
        let mut tasks = Vec::from_iter(known.is_none().then_some(SurveyTask::Load));
        tasks.extend(incidents.iter().map(|incident| SurveyTask::Cell((*incident).clone())));
        let (mut cells, mut load) = (Vec::new(), known.unwrap_or_default());
        for outcome in self.ask(tasks, executor).await {
            match outcome {
                Outcome::Cell(cell) => cells.push(*cell),
                Outcome::Load(limit) => load = *limit,
                Outcome::Run(_) | Outcome::Proposals(_) => {}
            }
        }
        (cells, load)
    }

    pub(super) async fn ask(
        &self,
        tasks: Vec<SurveyTask>,
        executor: &dyn Executor,
    ) -> Vec<Outcome> {
        let jobs: Vec<_> = tasks.into_iter().map(|task| SurveyJob(self, task)).collect();
        execute(executor, &jobs).await
    }

    /// Like [`Self::ask`], for tasks that each give a cell.
    pub(super) async fn cells(&self, tasks: Vec<SurveyTask>, executor: &dyn Executor) -> Vec<Cell> {
        let cell = |outcome| if let Outcome::Cell(cell) = outcome { Some(*cell) } else { None };
        self.ask(tasks, executor).await.into_iter().filter_map(cell).collect()
    }
}
