//! The responses of a session.

use netsplit_analysis::diagnosis::review::Review;
use netsplit_analysis::experiment::other_seeds::SeedFindings;
use netsplit_analysis::experiment::seeds::RunResults;
use netsplit_analysis::views::{Explanation, Operations, SpaceTime};
use netsplit_base::frame::Frame;
use netsplit_base::panel::{LogLine, StateTable};
use netsplit_base::params::Issues;
use netsplit_base::summary::Summary;
use netsplit_base::topology::Topology;
use netsplit_formats::run_export::Format;
use netsplit_labs::link::LinkPrefix;
use netsplit_replay::figures::{Figure, FigureName};
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use super::EditResult;
use super::curves::Point;
use super::delegation::{DelegatedRun, Ticket};
use super::explainer::FindingKey;
use super::message::RunRequest;
use crate::finding::Finding;

/// A response from the simulation's Web Worker to the browser UI.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Response {
    /// A run has finished.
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
    /// The system snapshots requested by `RunQuery::Frames`.
    Frames {
        /// ID of the run that this response refers to.
        run: u32,
        /// One snapshot for each requested time, in request order.
        frames: Vec<Frame>,
    },
    /// The response to `RunQuery::Step`: the system's state at the next or previous event.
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
    /// The answer to `RunQuery::Explain`.
    Explained {
        /// ID of the run that this response refers to.
        run: u32,
        /// The analysis of why requests were slow or failed, and why events were delivered late.
        explanation: Box<Explanation>,
    },
    /// The answer to `RunQuery::Figure`.
    Figure {
        /// ID of the run that this response refers to.
        run: u32,
        /// Names of all figures (visualisations) available for the run.
        names: Vec<FigureName>,
        /// The requested figure; `None` if the run has no such figure.
        figure: Option<Box<Figure>>,
    },
    /// A preview of an unfinished run at the playback position. It is sent only if a `Prefetch` asks for it.
    EarlyFrame(Box<EarlyFrame>),
    /// The results at a slider position.
    Point {
        /// The number of the run whose settings the point starts from.
        run: u32,
        /// The name of the control.
        control: String,
        /// The value of the control.
        text: String,
        /// The metrics and check outcomes at this value.
        point: Point,
    },
    /// The answer to `Message::Find`.
    Found(Box<(FindingKey, Finding)>),
    /// The sentence of a finding from its first seed, if the effect is obvious. The finding replaces it.
    Drafted(Box<(FindingKey, Sentence)>),
    /// The review of the run with this number. It follows the first finding of an own design's run.
    Reviewed(u32, Box<Review>),
    /// The results of further seeds for the run with this number, whose passes were pending.
    Settled(u32, SeedFindings),
    /// A simulation request that the page forwards to a helper.
    Delegate(DelegatedRun),
    /// The answer to `Message::Measure`.
    Measured(Ticket, RunResults),
    /// The answer to `Message::Checkpoint`.
    Checkpoint(RunRequest),
}

impl Response {
    /// True for a result of background work, which ends no request that the page waits for.
    pub fn is_background(&self) -> bool {
        matches!(
            self,
            Self::EarlyFrame(_)
                | Self::Point { .. }
                | Self::Found(_)
                | Self::Drafted(_)
                | Self::Reviewed(..)
                | Self::Settled(..)
                | Self::Delegate(..)
                | Self::Checkpoint(_)
        )
    }
}

/// A preview of the system at the playback position, sent before the run finishes. The run's final result replaces it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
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
