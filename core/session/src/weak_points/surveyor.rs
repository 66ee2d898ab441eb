//! Runs the jobs of a design's weak points, one at a time. Several workers share a table, each with its own surveyor.

use std::sync::Arc;

use netsplit_analysis::weak_points::{
    Cell, Explanation, Incident, LoadLimit, Survey, has_incidents, without_incidents,
};
use netsplit_base::params::Issues;
use netsplit_base::topology::Topology;
use netsplit_replay::figures::architecture::blueprint::{Blueprint, LabelChange};
use netsplit_replay::figures::tags::Tag;
use netsplit_scenario::assumptions::raised_sliders;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::part_slider::fault_values;
use serde::{Deserialize, Serialize};

use super::{SurveyKey, assignments};
use crate::session::EditCommand;

/// A piece of work. An index is that of an incident of the [`TestedDesign`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Job {
    /// Lists the incidents.
    Plan,
    /// Runs an incident.
    Cell(u32),
    /// Repeats it on further seeds.
    Settle(u32),
    /// Traces the cause of its harm.
    Cause(u32),
    /// Finds the highest load.
    Load,
}

/// A message to a [`Surveyor`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum SurveyRequest {
    /// Names the design of the requests that follow. It has no result.
    Open(SurveyKey),
    /// See [`Job::Plan`].
    Plan,
    /// See [`Job::Cell`].
    Cell(u32),
    /// See [`Job::Settle`].
    Settle(u32, Option<Arc<Cell>>),
    /// See [`Job::Cause`]. Another worker may have run the cell.
    Cause(u32, Option<Arc<Cell>>),
    /// See [`Job::Load`].
    Load,
}

/// The result of a [`Job`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum JobResult {
    /// The parts and their incidents.
    Plan(Arc<TestedDesign>),
    /// The result of an incident.
    Cell(u32, Arc<Cell>),
    /// Its result on the first seed, which further seeds may still replace.
    Unsettled(u32, Arc<Cell>),
    /// Its cause, unless that is unknown.
    Cause(u32, Option<Arc<Explanation>>),
    /// The highest load.
    Load(Arc<LoadLimit>),
    /// The reason why the design cannot be tested.
    Failed(String),
}

/// A design with its proposed changes, and without its own incidents.
#[derive(Debug, Serialize, Deserialize)]
pub struct TestedDesign {
    /// Its nodes and calls.
    pub topology: Topology,
    /// Their labels.
    pub blueprint: Blueprint,
    /// The values of their sliders.
    pub tags: Vec<Tag>,
    /// The labels that the proposed changes alter.
    pub changes: Vec<LabelChange>,
    pub(super) incidents: Vec<Incident>,
    /// The number of events in one run.
    pub(super) events: u64,
    /// Whether the author's design has faults that the tests leave out.
    pub(super) omits_faults: bool,
}

/// Keeps the run without failures between jobs.
#[derive(Default)]
pub struct Surveyor {
    key: Option<SurveyKey>,
    survey: Option<Survey>,
}

impl Surveyor {
    /// Executes a request; `None` if it has no result.
    pub fn execute(&mut self, request: SurveyRequest) -> Option<JobResult> {
        if let SurveyRequest::Open(key) = request {
            *self = Self { key: Some(key), survey: None };
            return None;
        }
        let failed = |issues: Issues| {
            Some(JobResult::Failed(format!("The parts could not be tested: {issues}")))
        };
        self.run(request).unwrap_or_else(failed)
    }

    fn run(&mut self, request: SurveyRequest) -> Result<Option<JobResult>, Issues> {
        let Some(key) = &self.key else { return Ok(None) };
        let survey = match &mut self.survey {
            Some(survey) => survey,
            empty => empty.insert(Survey::new(&key.document()?, key.seed)?),
        };
        Ok(match request {
            SurveyRequest::Open(_) => None,
            SurveyRequest::Plan => Some(JobResult::Plan(Arc::new(tested_design(key, survey)?))),
            SurveyRequest::Cell(index) => {
                let incident = survey.incidents().get(index as usize);
                incident.map(|incident| Arc::new(survey.unsettled_cell(incident))).map(|cell| {
                    if survey.needs_seeds(&cell) {
                        JobResult::Unsettled(index, cell)
                    } else {
                        JobResult::Cell(index, cell)
                    }
                })
            }
            SurveyRequest::Settle(index, cell) => cell
                .map(|it| JobResult::Cell(index, survey.settle(Arc::unwrap_or_clone(it)).into())),
            SurveyRequest::Cause(index, cell) => {
                let cause = cell.and_then(|cell| survey.explain(&cell));
                Some(JobResult::Cause(index, cause.map(Arc::new)))
            }
            SurveyRequest::Load => Some(JobResult::Load(Arc::new(survey.load()))),
        })
    }
}

impl SurveyKey {
    /// The scenario with the changes.
    pub(super) fn document(&self) -> Result<Document, Issues> {
        with_changes(&self.scenario.parse()?, &self.changes)
    }
}

fn with_changes(design: &Document, changes: &[String]) -> Result<Document, Issues> {
    if changes.is_empty() {
        return Ok(design.clone());
    }
    EditCommand::Change(assignments(changes)).apply_to(design)
}

fn tested_design(key: &SurveyKey, survey: &Survey) -> Result<TestedDesign, Issues> {
    let plan = runner::plan(survey.design())?;
    let blueprint = Blueprint::of(survey.design(), Some(&plan));
    let mut changes = Vec::new();
    if !key.changes.is_empty() {
        let unchanged = without_incidents(&key.scenario.parse()?)?;
        let before = Blueprint::of(&unchanged, Some(&runner::plan(&unchanged)?));
        changes = blueprint.changes_from(&before);
    }
    let topology = survey.calm().topology.clone();
    Ok(TestedDesign {
        tags: Tag::all(raised_sliders(&plan), &topology),
        topology,
        blueprint,
        changes,
        incidents: survey.incidents().to_vec(),
        events: survey.calm().events,
        omits_faults: fault_values(&key.scenario.parse()?).len()
            > fault_values(survey.design()).len(),
    })
}

/// The design with these changes, and with a cell's incident in place of its own. A design that has none keeps its story.
pub(crate) fn incident_scenario(
    design: &Document,
    changes: &[String],
    incident: &Incident,
) -> Result<Document, Issues> {
    let design = with_changes(design, changes)?;
    let calm = without_incidents(&design)?;
    Ok(incident.scenario(if has_incidents(&design, &calm) { &calm } else { &design }))
}
