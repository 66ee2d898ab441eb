//! The weak points of one design, as their cells arrive. `analysis::weak_points` runs and words them.
//!
//! | module | job |
//! |---|---|
//! | `surveyor` | runs one job, in a worker or in this thread |
//! | `content` | turns the results so far into the figures, the statement and the Markdown |

mod content;
mod surveyor;

use std::cmp::Reverse;
use std::sync::Arc;

use netsplit_analysis::executor::Executor;
use netsplit_analysis::weak_points::{
    self, Cell, CellKey, Explanation, FailureMode, Survey, Table,
};
use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

pub use content::LoadLimit;
pub(crate) use surveyor::incident_scenario;
pub use surveyor::{Job, JobResult, SurveyRequest, Surveyor, TestedDesign};

/// A design whose cells simulate more events than this takes over half a minute on one core.
const LARGE_EVENT_COUNT: u64 = 100_000_000;

/// The design whose weak points are tested.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SurveyKey {
    /// Its scenario.
    pub scenario: ScenarioText,
    /// The proposed changes on top of that, as `PATH=VALUE`.
    pub changes: Vec<String>,
    /// The seed.
    pub seed: u32,
}

impl SurveyKey {
    /// The same design without its changes, if it has any.
    pub fn without_changes(&self) -> Option<Self> {
        (!self.changes.is_empty()).then(|| Self { changes: Vec::new(), ..self.clone() })
    }
}

/// A change that Find fixes proposes.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ProposedChange {
    /// The advice.
    pub text: String,
    /// What it clears in the whole table.
    pub gain: String,
    /// What it makes worse.
    pub cost: String,
    /// Its settings, as `PATH=VALUE`.
    pub set: Vec<String>,
}

/// The paths and values of settings that are given as `PATH=VALUE`.
pub fn assignments(settings: &[String]) -> Vec<(String, String)> {
    let pairs = settings.iter().map(|setting| setting.split_once('=').unwrap_or((setting, "")));
    pairs.map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
}

/// The completed results of a table. The search for changes reuses them instead of simulating them again.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct KnownResults {
    cells: Vec<Option<Arc<Cell>>>,
    load: Option<Arc<weak_points::LoadLimit>>,
}

impl KnownResults {
    /// The cells and the load of `survey`, which must be of the same design and seed. `executor` runs the missing cells.
    pub async fn complete(
        &self,
        survey: &Survey,
        executor: &dyn Executor,
    ) -> (Vec<Cell>, weak_points::LoadLimit) {
        let incidents = survey.incidents();
        let known = |index: usize| self.cells.get(index).and_then(Option::as_deref);
        let missing = (0..incidents.len()).filter(|it| known(*it).is_none());
        let missing: Vec<_> = missing.map(|index| &incidents[index]).collect();
        let (new, load) =
            survey.cells_and_load(&missing, self.load.as_deref().cloned(), executor).await;
        let mut new = new.into_iter();
        let cells = (0..incidents.len()).filter_map(|it| known(it).cloned().or_else(|| new.next()));
        (cells.collect(), load)
    }
}

/// How much of a table is wanted.
#[derive(Clone, Copy, Debug)]
pub enum Scope<'a> {
    /// Its cells, to compare another table with.
    Cells,
    /// Also its headline, its load, and the cause of the selected cell, which has this id.
    Screen(Option<&'a str>),
}

/// The results of one design so far. Until a result arrives, that of an earlier design stands in for it.
#[derive(Clone, Debug)]
pub struct WeakPoints {
    key: SurveyKey,
    /// `None` until the design has been planned.
    design: Option<Arc<TestedDesign>>,
    /// By incident of `design`.
    cells: Vec<Option<Arc<Cell>>>,
    /// The results on the first seed of the cells that need further seeds, likewise.
    unsettled: Vec<Option<Arc<Cell>>>,
    /// The causes that have been traced, by the index of their cell.
    causes: Vec<(u32, Option<Arc<Explanation>>)>,
    load: Option<Arc<weak_points::LoadLimit>>,
    problem: Option<String>,
    earlier: Earlier,
}

/// What the screen showed before this design.
#[derive(Clone, Debug, Default)]
struct Earlier {
    design: Option<Arc<TestedDesign>>,
    cells: Vec<Arc<Cell>>,
    load: Option<Arc<weak_points::LoadLimit>>,
}

impl WeakPoints {
    /// A table without results, which follows `earlier` on the screen.
    pub fn new(key: SurveyKey, earlier: Option<&Self>) -> Self {
        let earlier = earlier.map_or_else(Earlier::default, |table| Earlier {
            design: table.design().cloned(),
            cells: table.known_cells().cloned().collect(),
            load: table.known_load().cloned(),
        });
        let (cells, unsettled, causes) = Default::default();
        Self { key, design: None, cells, unsettled, causes, load: None, problem: None, earlier }
    }

    /// Runs the jobs of a scope on this thread.
    ///
    /// # Errors
    /// If the design is invalid, or its run is truncated.
    pub fn measure(key: SurveyKey, scope: Scope<'_>) -> Result<Self, Issues> {
        let mut surveyor = Surveyor::default();
        surveyor.execute(SurveyRequest::Open(key.clone()));
        let mut table = Self::new(key, None);
        let mut next = |table: &Self| surveyor.execute(table.request(table.next_job(scope, &[])?));
        while let Some(result) = next(&table) {
            table.receive(result);
        }
        table.problem.take().map_or(Ok(table), |problem| Err(Issue::whole(problem).into()))
    }

    /// The design.
    pub fn key(&self) -> &SurveyKey {
        &self.key
    }

    /// The results so far.
    pub fn known_results(&self) -> KnownResults {
        KnownResults { cells: self.cells.clone(), load: self.load.clone() }
    }

    /// The parts to draw.
    pub fn design(&self) -> Option<&Arc<TestedDesign>> {
        self.design.as_ref().or(self.earlier.design.as_ref())
    }

    /// The reason why there are no further results.
    pub fn problem(&self) -> Option<&str> {
        self.problem.as_deref()
    }

    /// True once any result has arrived.
    pub fn has_started(&self) -> bool {
        self.design.is_some()
    }

    /// True if the missing cells take long enough to ask first.
    pub fn is_large(&self) -> bool {
        let (done, total) = self.progress();
        let events = self.design.as_ref().map_or(0, |design| design.events);
        events * (total - done) as u64 > LARGE_EVENT_COUNT
    }

    /// The number of finished cells, and of all cells.
    pub fn progress(&self) -> (usize, usize) {
        (self.cells.iter().flatten().count(), self.cells.len())
    }

    /// True once the cells and the headline are final.
    pub fn is_complete(&self) -> bool {
        self.has_all_cells() && self.headline_cells().iter().all(|index| self.is_traced(*index))
    }

    /// True if any finished cell does harm.
    pub fn has_harm(&self) -> bool {
        self.cells.iter().flatten().any(|cell| cell.is_harmful())
    }

    /// The most urgent job that has no result and is not among `started`. The cells that were worst before come first, then the hangs, and further seeds last.
    pub fn next_job(&self, scope: Scope<'_>, started: &[Job]) -> Option<Job> {
        let is_new = |job: &Job| self.problem.is_none() && !started.contains(job);
        let Some(design) = &self.design else { return Some(Job::Plan).filter(is_new) };
        let step = |index: u32| match self.unsettled[index as usize] {
            Some(_) => Job::Settle(index),
            None => Job::Cell(index),
        };
        let missing = (0..)
            .zip(&design.incidents)
            .filter(|(index, _)| self.cells[*index as usize].is_none() && is_new(&step(*index)));
        let cell = missing.min_by_key(|(index, incident)| {
            let earlier = self.earlier_cell(&incident.key).map(|cell| cell.rank);
            let has_run = self.unsettled[*index as usize].is_some();
            (has_run, Reverse(earlier), incident.key.failure != FailureMode::Hang)
        });
        let cell = cell.map(|(index, _)| step(index));
        let Scope::Screen(selected) = scope else { return cell };
        let selected = selected.and_then(|id| self.index_of(id));
        let harmful = selected.filter(|index| self.cell(*index).is_some_and(Cell::is_harmful));
        let wanted = harmful.into_iter().chain(self.headline_cells());
        let mut causes = wanted.filter(|index| !self.is_traced(*index)).map(Job::Cause);
        let load = Some(Job::Load).filter(|job| self.load.is_none() && is_new(job));
        causes.find(is_new).or(cell).or(load)
    }

    /// The message that asks a [`Surveyor`] for a job.
    pub fn request(&self, job: Job) -> SurveyRequest {
        match job {
            Job::Plan => SurveyRequest::Plan,
            Job::Cell(index) => SurveyRequest::Cell(index),
            Job::Settle(index) => {
                SurveyRequest::Settle(index, self.unsettled[index as usize].clone())
            }
            Job::Cause(index) => SurveyRequest::Cause(index, self.cells[index as usize].clone()),
            Job::Load => SurveyRequest::Load,
        }
    }

    /// Records the result of a job.
    pub fn receive(&mut self, result: JobResult) {
        match result {
            JobResult::Plan(design) => {
                self.cells.resize(design.incidents.len(), None);
                self.unsettled.resize(design.incidents.len(), None);
                self.design = Some(design);
            }
            JobResult::Cell(index, cell) => self.cells[index as usize] = Some(cell),
            JobResult::Unsettled(index, cell) => self.unsettled[index as usize] = Some(cell),
            JobResult::Cause(index, cause) => self.causes.push((index, cause)),
            JobResult::Load(limit) => self.load = Some(limit),
            JobResult::Failed(problem) => self.problem = Some(problem),
        }
    }

    fn has_all_cells(&self) -> bool {
        self.has_started() && self.cells.iter().all(Option::is_some)
    }

    fn cell(&self, index: u32) -> Option<&Cell> {
        self.cells.get(index as usize)?.as_deref()
    }

    /// The index of the cell with this id.
    fn index_of(&self, id: &str) -> Option<u32> {
        let incidents = &self.design.as_ref()?.incidents;
        Some(incidents.iter().position(|incident| content::cell_id(&incident.key) == id)? as u32)
    }

    fn is_traced(&self, index: u32) -> bool {
        self.causes.iter().any(|(traced, _)| *traced == index)
    }

    fn cause(&self, index: u32) -> Option<&Explanation> {
        self.causes.iter().find(|(traced, _)| *traced == index)?.1.as_deref()
    }

    /// The result of an incident so far. One without harm counts only once it is settled.
    fn latest_cell(&self, index: usize) -> Option<&Arc<Cell>> {
        let unsettled = self.unsettled.get(index)?.as_ref().filter(|cell| cell.is_harmful());
        self.cells[index].as_ref().or(unsettled)
    }

    /// The cells so far.
    fn table(&self) -> Table<'_> {
        Table::new((0..self.cells.len()).filter_map(|index| Some(&**self.latest_cell(index)?)))
    }

    /// The worst cell, and those that may share its cause; empty until all cells have finished.
    fn headline_cells(&self) -> Vec<u32> {
        if !self.has_all_cells() {
            return Vec::new();
        }
        let table = self.table();
        let index = |cell: &Cell| {
            (0..).zip(&self.cells).find(|(_, other)| {
                other.as_ref().is_some_and(|other| other.incident.key == cell.incident.key)
            })
        };
        let cells = table.worst().into_iter().chain(table.similar());
        cells.filter_map(index).map(|(index, _)| index).collect()
    }

    fn earlier_cell(&self, key: &CellKey) -> Option<&Arc<Cell>> {
        self.earlier.cells.iter().find(|cell| cell.incident.key == *key)
    }

    /// The latest result of an incident of [`Self::design`], which may be outdated.
    fn known_cell(&self, index: usize, key: &CellKey) -> Option<&Arc<Cell>> {
        self.latest_cell(index).or_else(|| self.earlier_cell(key))
    }

    fn known_cells(&self) -> impl Iterator<Item = &Arc<Cell>> {
        let incidents = self.design().into_iter().flat_map(|design| &design.incidents);
        incidents.enumerate().filter_map(|(index, incident)| self.known_cell(index, &incident.key))
    }

    fn known_load(&self) -> Option<&Arc<weak_points::LoadLimit>> {
        self.load.as_ref().or(self.earlier.load.as_ref())
    }
}
