//! The messages that a session receives. Each holds all that its answer depends on.

use std::sync::Arc;

use netsplit_analysis::experiment::seeds::RunResults;
use netsplit_analysis::experiment::store::{RunStore, View};
use netsplit_analysis::views::{OperationsQuery, RequestQuery, SpaceTimeQuery};
use netsplit_base::panel::LogFilter;
use netsplit_base::params::Issues;
use netsplit_formats::run_export::Format;
use netsplit_labs::link::Link;
use netsplit_labs::link::baseline::with_short_baseline;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::delegation::{DelegatedRun, Ticket};
use super::edit_command::EditRequest;
use super::explainer::FindingRequest;
use super::moves::Move;
use super::prefetch::Prefetch;
use super::{Documents, EditResult, Response};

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
    /// Says that the page can pass on this many of [`Response::Delegate`] at a time.
    OfferHelpers(u32),
    /// Asks a helper for the results of a run.
    Measure(DelegatedRun),
    /// A helper's results.
    Measured(Ticket, RunResults),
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
pub enum RunQuery {
    /// The snapshots of the system at these times, in seconds.
    Frames(Vec<f64>),
    /// One figure, and the list of the run's figures.
    Figure(View),
    /// The next or previous event.
    Step {
        /// The time to step from, in seconds.
        at: f64,
        /// True for the next event.
        forward: bool,
    },
    /// The lines of the event log around a time.
    Log {
        /// The time, in seconds.
        at: f64,
        /// The most lines before and after it.
        lines: u32,
        /// The lines to include.
        filter: LogFilter,
    },
    /// The tables of a node's protocol state, such as replica logs.
    Inspect {
        /// The time, in seconds.
        at: f64,
        /// The node's index in the topology.
        node: u32,
    },
    /// The timeline of the operations in a time range.
    Operations(OperationsQuery),
    /// The space-time diagram of a time range.
    SpaceTime(SpaceTimeQuery),
    /// The causes of latency, failures and delayed events. It repeats the simulation, until a new run cancels it.
    Explain(RequestQuery),
    /// The run in another tool's format.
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
