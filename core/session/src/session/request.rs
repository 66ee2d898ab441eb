//! The released requests to a session, and its responses.

use netsplit_analysis::views::{
    Explanation, LatencyBreakdown, Operations, OperationsQuery, RequestQuery, SpaceTime,
    SpaceTimeQuery,
};
use netsplit_base::frame::Frame;
use netsplit_base::panel::{LogFilter, LogLine, StateTable};
use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_base::topology::Topology;
use netsplit_formats::run_export::Format;
use netsplit_model::link::LinkPrefix;
use netsplit_replay::figures::{Figure, FigureName};
use serde::{Deserialize, Serialize};

use super::message::Reading;
use super::{Documents, EditCommand, EditResult, LinkRequest};

/// A request from the browser UI to the Web Worker that runs simulations.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Request {
    /// Runs a scenario, and cancels any unfinished run.
    Run {
        /// ID for the new run. It increases with each run request.
        run: u32,
        /// The scenario as JSON text.
        scenario: String,
        /// The random seed of the run.
        seed: u32,
        /// The playback position, in seconds. The response includes a snapshot of the system at that time.
        at: f64,
    },
    /// Requests frames (system snapshots) of a run at the given times.
    Frames {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// The snapshot times, in seconds.
        at: Vec<f64>,
    },
    /// Steps to the next or previous event.
    Step {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// Simulation time to step from, in seconds.
        at: f64,
        /// True to step to the next event, false for the previous event.
        forward: bool,
    },
    /// Requests the event log lines around a given time.
    Log {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// Simulation time around which to read the log, in seconds.
        at: f64,
        /// The maximum number of lines before and after `at`.
        lines: u32,
        /// The log filter.
        sought: LogFilter,
    },
    /// Requests tables of a node's protocol state, such as replica logs, at a given time.
    Inspect {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// Simulation time of the snapshot, in seconds.
        at: f64,
        /// Index of the node in the topology.
        node: u32,
    },
    /// Requests a timeline of the operations in a time range.
    Operations {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// Selects the operations to include.
        wanted: OperationsQuery,
    },
    /// Requests the space-time (Lamport) diagram of a time range.
    SpaceTime {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// Selects the messages and events to include.
        wanted: SpaceTimeQuery,
    },
    /// Requests the latency breakdown of slow requests. Computing it repeats the simulation; a new run request cancels that work.
    Why {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// The requests to show as waterfalls.
        wanted: RequestQuery,
    },
    /// Exports a run in another tool's format.
    Write {
        /// ID of the run to export.
        run: u32,
        /// The export format.
        format: Format,
    },
    /// A request that needs no simulation: editing a scenario or building a URL.
    Read(ScenarioRequest),
    /// Like [`Self::Why`], but also requests the causes of request failures and of event delivery delays.
    Explain {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// The requests to show as waterfalls.
        wanted: RequestQuery,
    },
    /// Requests one figure (a visualisation of a mechanism's internal state) at a given time, and the list of available figures.
    Figure {
        /// ID of the run to query, as given in [`Request::Run`].
        run: u32,
        /// Simulation time of the snapshot, in seconds.
        at: f64,
        /// ID of the figure, or the name of its family (figure type).
        id: String,
    },
}

impl Request {
    /// ID of the run whose recorded events this request reads, if any.
    pub fn recording(&self) -> Option<u32> {
        match self {
            Self::Frames { run, .. }
            | Self::Step { run, .. }
            | Self::Log { run, .. }
            | Self::Inspect { run, .. }
            | Self::Operations { run, .. }
            | Self::SpaceTime { run, .. }
            | Self::Why { run, .. }
            | Self::Explain { run, .. }
            | Self::Figure { run, .. }
            | Self::Write { run, .. } => Some(*run),
            Self::Run { .. } | Self::Read(_) => None,
        }
    }
}

/// A stateless request that needs no simulation. It carries the scenario texts, so any Web Worker can handle it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum ScenarioRequest {
    /// Applies an edit command.
    Amend {
        /// The edit command.
        intention: EditCommand,
        /// JSON text of the scenario to edit.
        scenario: String,
        /// JSON text of the scenario before any of the user's edits.
        original: String,
        /// The seed with which the result will be run.
        seed: u32,
    },
    /// Builds a shareable URL for a run's settings.
    Link {
        /// ID of the run to link to.
        run: u32,
        /// The scenarios to encode in the URL.
        wanted: LinkRequest,
    },
}

impl ScenarioRequest {
    /// Computes the response to this request.
    pub fn answer(&self, documents: &Documents) -> Response {
        Reading::from(self.clone()).answer(documents)
    }
}

/// A response from the simulation's Web Worker to the browser UI.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Response {
    /// A run has finished. Its chart values are transferred separately; see [`Summary::detach`].
    Ran {
        /// ID of the run that this response refers to.
        run: u32,
        /// Summary of the run.
        summary: Box<Summary>,
        /// Snapshot of the system at the playback position.
        frame: Frame,
    },
    /// The scenario failed validation and was not run.
    Refused {
        /// ID of the run that this response refers to.
        run: u32,
        /// Every validation error.
        issues: Issues,
    },
    /// The system snapshots requested by [`Request::Frames`].
    Frames {
        /// ID of the run that this response refers to.
        run: u32,
        /// One snapshot for each requested time, in request order.
        frames: Vec<Frame>,
    },
    /// The response to [`Request::Step`]: the system's state at the next or previous event.
    Stepped {
        /// ID of the run that this response refers to.
        run: u32,
        /// Snapshot of the system at the event reached.
        frame: Frame,
        /// Description of the event reached, if any.
        says: Option<String>,
    },
    /// Lines of the log, oldest first.
    Log {
        /// ID of the run that this response refers to.
        run: u32,
        /// The matching log lines, oldest first.
        lines: Vec<LogLine>,
    },
    /// State of the processes of a node, as tables.
    Inspected {
        /// ID of the run that this response refers to.
        run: u32,
        /// Index of the node in the topology.
        node: u32,
        /// Simulation time of the snapshot, in seconds.
        at: f64,
        /// Tables of the node's protocol state, such as logs or stored versions; empty if the node has no such state.
        state_tables: Vec<StateTable>,
    },
    /// The operation timeline of a time range.
    Operations {
        /// ID of the run that this response refers to.
        run: u32,
        /// The timeline of the selected operations.
        operations: Operations,
    },
    /// The space-time diagram of a time range.
    SpaceTime {
        /// ID of the run that this response refers to.
        run: u32,
        /// The space-time (Lamport) diagram of the selected messages and events.
        diagram: SpaceTime,
    },
    /// The latency breakdown of slow requests, in response to [`Request::Why`].
    Why {
        /// ID of the run that this response refers to.
        run: u32,
        /// The latency breakdown.
        why: LatencyBreakdown,
    },
    /// A run in a format that other tools read.
    Written {
        /// ID of the run that this response refers to.
        run: u32,
        /// The export format.
        format: Format,
        /// The exported text, or an error message.
        text: Result<String, String>,
    },
    /// The result of an edit command.
    Amended(EditResult),
    /// A shareable URL for a run's settings.
    Linked {
        /// ID of the run that this response refers to.
        run: u32,
        /// The URL prefix that encodes the scenarios; `None` if a scenario text was invalid.
        stem: Option<LinkPrefix>,
    },
    /// The answer to [`Request::Explain`].
    Explained {
        /// ID of the run that this response refers to.
        run: u32,
        /// The analysis of why requests were slow or failed, and why events were delivered late.
        explanation: Box<Explanation>,
    },
    /// The answer to [`Request::Figure`].
    Figure {
        /// ID of the run that this response refers to.
        run: u32,
        /// Names of all figures (visualisations) available for the run.
        names: Vec<FigureName>,
        /// The requested figure; `None` if the run has no such figure.
        figure: Option<Box<Figure>>,
    },
    /// A preview of an unfinished run at the playback position. It is sent only if a [`Hint`](super::Hint) asks for it.
    EarlyFrame(Box<EarlyFrame>),
}

/// A preview of the system at the playback position, sent before the run finishes. The run's final result replaces it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EarlyFrame {
    /// ID of the run being previewed.
    pub run: u32,
    /// The topology that the frame refers to.
    pub topology: Topology,
    /// Snapshot of the system at the playback position.
    pub frame: Frame,
    /// The most recently requested figure (visualisation), if the run has it.
    pub figure: Option<Figure>,
}
