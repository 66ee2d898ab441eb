//! Messages between the page and its worker.

use netsplit_analysis::views::{
    Explanation, Operations, SpaceTime, WantedOperations, WantedRequests, WantedSpaceTime, Why,
};
use netsplit_base::frame::Frame;
use netsplit_base::panel::{LogLine, Sought, StateTable};
use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_base::topology::Topology;
use netsplit_interop::run_export::Format;
use netsplit_model::figures::{Figure, FigureName};
use netsplit_model::link::Stem;
use serde::{Deserialize, Serialize};

use super::{Amended, Documents, Intention, WantedLink};

/// Request from the page to the worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Request {
    /// Run a scenario. A newer run replaces one that is not done.
    Run {
        /// Number of the run, which increases with each request.
        run: u32,
        /// The scenario as JSON text.
        scenario: String,
        /// The seed.
        seed: u32,
        /// The cursor, in seconds. The response includes the frame at that time.
        at: f64,
    },
    /// Frames of a run at these moments, in seconds.
    Frames {
        /// Number of the run.
        run: u32,
        /// The moments, in seconds.
        at: Vec<f64>,
    },
    /// Steps to the next or previous event.
    Step {
        /// Number of the run.
        run: u32,
        /// Moment to step from, in seconds.
        at: f64,
        /// True for the next moment, false for the previous one.
        forward: bool,
    },
    /// The log lines around a time.
    Log {
        /// Number of the run.
        run: u32,
        /// The moment, in seconds.
        at: f64,
        /// The maximum number of lines before and after that time.
        lines: u32,
        /// The log filter.
        sought: Sought,
    },
    /// State of the processes of a node at a moment, as tables.
    Inspect {
        /// Number of the run.
        run: u32,
        /// The moment, in seconds.
        at: f64,
        /// Index of the node in the topology.
        node: u32,
    },
    /// The operation timeline of a time range.
    Operations {
        /// Number of the run.
        run: u32,
        /// Selection of operations.
        wanted: WantedOperations,
    },
    /// The space-time diagram of a time range.
    SpaceTime {
        /// Number of the run.
        run: u32,
        /// Selection of messages and events.
        wanted: WantedSpaceTime,
    },
    /// The latency breakdown of slow requests. It repeats the run, and a newer run cancels it.
    Why {
        /// Number of the run.
        run: u32,
        /// The requests to show as waterfalls.
        wanted: WantedRequests,
    },
    /// Exports a run in another tool's format.
    Write {
        /// Number of the run.
        run: u32,
        /// The format.
        format: Format,
    },
    /// A request that needs no run.
    Read(Reading),
    /// The same as [`Self::Why`], with the causes of failed requests and the delays of events.
    Explain {
        /// Number of the run.
        run: u32,
        /// The requests to show as waterfalls.
        wanted: WantedRequests,
    },
    /// A mechanism figure at an instant, and the list of all figures.
    Figure {
        /// Number of the run.
        run: u32,
        /// The instant, in seconds.
        at: f64,
        /// Id or family of the figure.
        id: String,
    },
}

impl Request {
    /// The number of the run whose recording this request reads.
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

/// A request that needs no run. It carries the scenario texts, so any worker can handle it.
#[doc(alias = "ScenarioRequest")]
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Reading {
    /// Applies an edit command.
    Amend {
        /// The edit command.
        intention: Intention,
        /// Text of the scenario.
        scenario: String,
        /// Text of the scenario without changes.
        original: String,
        /// The seed with which the result will be run.
        seed: u32,
    },
    /// The link to the settings of a run.
    Link {
        /// Number of the run.
        run: u32,
        /// Its scenarios.
        wanted: WantedLink,
    },
}

impl Reading {
    /// Computes the response to this request.
    pub fn answer(&self, documents: &Documents) -> Response {
        match self {
            Self::Amend {
                intention,
                scenario,
                original,
                ..
            } => {
                let amended = intention.carry_out(scenario, original, documents);
                Response::Amended(amended.unwrap_or_else(Amended::Refused))
            }
            Self::Link { run, wanted } => Response::Linked {
                run: *run,
                stem: wanted.link(documents).ok().map(|link| link.stem()),
            },
        }
    }
}

/// Response of the worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Response {
    /// A run is done. The values of the charts travel beside it, see [`Summary::detach`].
    Ran {
        /// Number of the run.
        run: u32,
        /// Summary of the run.
        summary: Box<Summary>,
        /// The frame at the cursor.
        frame: Frame,
    },
    /// A scenario was refused.
    Refused {
        /// Number of the run.
        run: u32,
        /// Every validation error.
        issues: Issues,
    },
    /// The frames, in the requested order.
    Frames {
        /// Number of the run.
        run: u32,
        /// The frames.
        frames: Vec<Frame>,
    },
    /// The frame at the moment that was stepped to.
    Stepped {
        /// Number of the run.
        run: u32,
        /// The frame.
        frame: Frame,
        /// A description of the event at that time.
        says: Option<String>,
    },
    /// Lines of the log, oldest first.
    Log {
        /// Number of the run.
        run: u32,
        /// The lines.
        lines: Vec<LogLine>,
    },
    /// State of the processes of a node, as tables.
    Inspected {
        /// Number of the run.
        run: u32,
        /// Index of the node in the topology.
        node: u32,
        /// The moment, in seconds.
        at: f64,
        /// Their logs, versions or steps, as rows; empty if the node has no such state.
        state_tables: Vec<StateTable>,
    },
    /// The operation timeline of a time range.
    Operations {
        /// Number of the run.
        run: u32,
        /// The operations.
        operations: Operations,
    },
    /// The space-time diagram of a time range.
    SpaceTime {
        /// Number of the run.
        run: u32,
        /// The diagram.
        diagram: SpaceTime,
    },
    /// Where the time of slow requests went.
    Why {
        /// Number of the run.
        run: u32,
        /// The latency breakdown.
        why: Why,
    },
    /// A run in a format that other tools read.
    Written {
        /// Number of the run.
        run: u32,
        /// The format.
        format: Format,
        /// The exported text, or an error message.
        text: Result<String, String>,
    },
    /// The result of an edit command.
    Amended(Amended),
    /// The link to the settings of a run.
    Linked {
        /// Number of the run.
        run: u32,
        /// The link; `None` if a scenario text was invalid.
        stem: Option<Stem>,
    },
    /// The answer to [`Request::Explain`].
    Explained {
        /// Number of the run.
        run: u32,
        /// Slow requests, failed requests and late events.
        explanation: Box<Explanation>,
    },
    /// The answer to [`Request::Figure`].
    Figure {
        /// Number of the run.
        run: u32,
        /// Every figure that the run offers.
        names: Vec<FigureName>,
        /// The requested figure; `None` if the run has no such figure.
        figure: Option<Box<Figure>>,
    },
    /// The picture at the cursor of a run that is still in progress. It is sent only if a [`Hint`](super::Hint) asks for it.
    EarlyFrame(Box<EarlyFrame>),
}

/// The picture at the cursor, from the part of a run that has been simulated. The result of the run replaces it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EarlyFrame {
    /// Number of the run.
    pub run: u32,
    /// The topology that the frame refers to.
    pub topology: Topology,
    /// The frame at the cursor.
    pub frame: Frame,
    /// The figure that was requested last, if the run offers it.
    pub figure: Option<Figure>,
}
