//! State of the whole system at one moment, as the diagram draws it.

use serde::{Deserialize, Serialize};

use crate::panel::{Mark, Tone};
use crate::status::Status;

/// A snapshot of the simulated system at one instant: its processes, traffic and active faults.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Frame {
    /// Time of the snapshot, in seconds since the start of the run.
    pub at: f64,
    /// Length in seconds of the trailing window over which rates and utilisation are measured. It covers only completed time bins.
    pub window: f64,
    /// State of each process, indexed like `Topology::processes`.
    pub processes: Vec<ProcessFrame>,
    /// Traffic on each route (caller-to-callee edge), indexed like `Topology::routes`.
    pub routes: Vec<RouteFrame>,
    /// Messages in flight.
    pub messages: Vec<InFlightMessage>,
    /// Indices of the faults that are active, in the order of the scenario.
    pub faults: Vec<u32>,
    /// Indices of the partitioned links between processes of the same node. [`RouteFrame::cut`] covers the links between nodes.
    pub cut: Vec<u32>,
}

/// A snapshot of one process's status and load.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct ProcessFrame {
    /// Whether the process runs, and if not, why.
    pub status: Status,
    /// Number of running requests.
    pub busy: u32,
    /// Number of queued requests.
    pub queued: u32,
    /// Mean fraction of busy workers over the window, from 0 to 1; 0 without a concurrency limit.
    pub utilisation: f64,
    /// Labelled values that the process's state machine reports, shown in the UI's inspector panel.
    pub rows: Vec<Row>,
    /// A status badge that distinguishes this process from the other replicas, such as a leader badge; `None` if there is none.
    pub mark: Option<Mark>,
    /// The faults that degrade the process without stopping it.
    pub impairments: Vec<Impairment>,
}

/// A degradation, such as added latency, that a fault causes in a process or call without stopping it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Impairment {
    /// The type of degradation.
    pub kind: Kind,
    /// A short description, such as `work takes 10 times as long`.
    pub says: String,
}

/// The way in which a fault degrades a process or call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// Work or messages take longer.
    Slow,
    /// Requests get errors.
    Faulty,
    /// The clock is wrong.
    Clock,
    /// Messages are lost.
    Lossy,
}

/// A labelled value in the UI's inspector panel.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// Name of the value.
    pub label: String,
    /// The value, formatted for display.
    pub value: String,
}

/// Traffic on a route (caller-to-callee edge) at one instant. Rates cover the trailing [`Frame::window`].
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RouteFrame {
    /// Attempts per second, or messages per second on a route between protocol state machines.
    pub rate: f64,
    /// Fraction of completed attempts that failed, from 0 to 1.
    pub failed: f64,
    /// Fraction of the route's links that are partitioned, from 0 to 1.
    pub cut: f64,
    /// A status badge for the most significant state of the caller's resilience policies on this edge, if any.
    pub mark: Option<Mark>,
    /// The faults that degrade this caller-to-callee edge, each measured on the worst affected network link.
    pub impairments: Vec<Impairment>,
}

/// A message in flight.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct InFlightMessage {
    /// Index of the link in the topology.
    pub link: u32,
    /// Fraction of the link travelled, from 0 to 1.
    pub progress: f64,
    /// [`Tone::Good`] for a response that reports success, [`Tone::Bad`] for one that reports failure, and otherwise [`Tone::Plain`].
    pub tone: Tone,
    /// ID of the client request that the message belongs to; `u32::MAX` if it belongs to no request.
    pub request: u32,
    /// Number of the call attempt that the message belongs to, starting at 1.
    pub attempt: u16,
}
