//! The messages that a session receives. Each holds all that its answer depends on, and the released [`Request`] converts into them.

use std::sync::Arc;

use netsplit_analysis::experiment::seeds::RunResults;
use netsplit_analysis::internal::{RunStore, View};
use netsplit_analysis::views::{OperationsQuery, RequestQuery, SpaceTimeQuery};
use netsplit_base::panel::LogFilter;
use netsplit_base::params::Issues;
use netsplit_base::time::Instant;
use netsplit_formats::run_export::Format;
use netsplit_model::internal::with_short_baseline;
use netsplit_model::link::Link;
use netsplit_scenario::internal::ScenarioText;
use serde::{Deserialize, Serialize};

use super::edit_command::{Command, EditRequest};
use super::explainer::FindingRequest;
use super::moves::Move;
use super::prefetch::Prefetch;
use super::{Documents, EditResult, LinkRequest, Request, Response, ScenarioRequest};

/// A message from the page to a session.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Starts a run, and cancels any unfinished one.
    Run(RunRequest),
    /// Applies an edit and starts its run.
    Move(Move),
    /// Needs no run.
    Read(Reading),
    /// Queries the recording of the run with this number.
    Query(u32, RunQuery),
    /// Replaces the speculative work.
    Prefetch(Prefetch),
    /// Computes a finding.
    Find(FindingRequest),
    /// Says that the page can pass on an [`Update::Delegate`](super::moves::Update::Delegate).
    OfferHelper,
    /// Asks a helper for the results of a scenario and a seed.
    Measure(ScenarioText, u32),
    /// The helper's results of the run that was last delegated.
    Measured(RunResults),
    /// Asks for the request from which a new session can resume. There is none while work remains, or if the last run is not reproducible.
    Checkpoint,
    /// Repeats another session's last run, without sending its result.
    Resume(RunRequest),
}

/// A run, and the picture that comes with its result.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct RunRequest {
    /// The number of the run.
    pub run: u32,
    /// The scenario.
    pub scenario: ScenarioText,
    /// The seed.
    pub seed: u32,
    /// The time and the figure of the picture.
    pub view: View,
}

/// A query about a recording.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[expect(missing_docs, reason = "`Request` documents the variants of the same names")]
pub enum RunQuery {
    Frames(Vec<f64>),
    Figure(View),
    Step { at: f64, forward: bool },
    Log { at: f64, lines: u32, filter: LogFilter },
    Inspect { at: f64, node: u32 },
    Operations(OperationsQuery),
    SpaceTime(SpaceTimeQuery),
    Why(RequestQuery),
    Explain(RequestQuery),
    Write(Format),
}

/// A request that needs no simulation, so any thread can answer it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Reading {
    /// Applies an edit.
    Edit(EditRequest),
    /// Encodes the link to the run with this number.
    Link(u32, LinkedDesigns),
}

/// The scenarios of a link.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LinkedDesigns {
    /// The id of the lab that they derive from.
    pub lab: Option<String>,
    /// The scenario before the user's edits.
    pub original: ScenarioText,
    /// The current scenario.
    pub scenario: ScenarioText,
    /// The scenario and the seed to compare with.
    pub baseline: Option<(ScenarioText, u32)>,
}

impl LinkedDesigns {
    /// Builds the link, with the default seed.
    ///
    /// # Errors
    /// If a scenario cannot be parsed.
    pub fn link(&self, documents: &Documents) -> Result<Link, Issues> {
        let parse = |text| documents.parse(text).map(Arc::unwrap_or_clone);
        let original = parse(&self.original)?;
        let link = Link { lab: self.lab.clone(), original, ..Link::to(parse(&self.scenario)?) };
        Ok(match &self.baseline {
            Some((baseline, seed)) => with_short_baseline(link, &parse(baseline)?, *seed),
            None => link,
        })
    }
}

impl Reading {
    /// Computes the response.
    pub fn answer(&self, documents: &Documents) -> Response {
        self.answer_with(documents, &RunStore::default())
    }

    pub(super) fn answer_with(&self, documents: &Documents, store: &RunStore) -> Response {
        match self {
            Self::Edit(edit) => Response::Amended(
                edit.execute(documents, store).unwrap_or_else(EditResult::Refused),
            ),
            Self::Link(run, designs) => Response::Linked {
                run: *run,
                stem: designs.link(documents).ok().map(|link| link.stem()),
            },
        }
    }
}

impl From<&LinkRequest> for LinkedDesigns {
    fn from(request: &LinkRequest) -> Self {
        let read = ScenarioText::from_released;
        Self {
            lab: request.lab.clone(),
            original: read(&request.original),
            scenario: read(&request.scenario),
            baseline: request.baseline.as_ref().map(|(text, seed)| (read(text), *seed)),
        }
    }
}

impl From<ScenarioRequest> for Reading {
    fn from(request: ScenarioRequest) -> Self {
        match request {
            ScenarioRequest::Amend { intention, scenario, original, seed } => {
                let [scenario, original] = [&*scenario, &original].map(ScenarioText::from_released);
                Self::Edit(EditRequest {
                    command: Command::Scenario(intention),
                    scenario,
                    original,
                    seed,
                })
            }
            ScenarioRequest::Link { run, wanted } => Self::Link(run, (&wanted).into()),
        }
    }
}

impl From<Request> for Message {
    fn from(request: Request) -> Self {
        let view = |at, id: &str| View { at: Instant::from_secs(at), figure: id.into() };
        let (run, query) = match request {
            Request::Run { run, scenario, seed, at } => {
                let scenario = ScenarioText::from_released(&scenario);
                return Self::Run(RunRequest { run, scenario, seed, view: view(at, "") });
            }
            Request::Read(request) => return Self::Read(request.into()),
            Request::Frames { run, at } => (run, RunQuery::Frames(at)),
            Request::Figure { run, at, id } => (run, RunQuery::Figure(view(at, &id))),
            Request::Step { run, at, forward } => (run, RunQuery::Step { at, forward }),
            Request::Log { run, at, lines, sought } => {
                (run, RunQuery::Log { at, lines, filter: sought })
            }
            Request::Inspect { run, at, node } => (run, RunQuery::Inspect { at, node }),
            Request::Operations { run, wanted } => (run, RunQuery::Operations(wanted)),
            Request::SpaceTime { run, wanted } => (run, RunQuery::SpaceTime(wanted)),
            Request::Why { run, wanted } => (run, RunQuery::Why(wanted)),
            Request::Explain { run, wanted } => (run, RunQuery::Explain(wanted)),
            Request::Write { run, format } => (run, RunQuery::Write(format)),
        };
        Self::Query(run, query)
    }
}
