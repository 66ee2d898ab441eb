//! State of the whole system at one moment, as the diagram draws it.

use serde::{Deserialize, Serialize};

use crate::panel::Mark;

/// The whole system at one moment.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Frame {
    /// The moment, in seconds since the start of the run.
    pub at: f64,
    /// Length in seconds of the trailing window over which rates and utilisation are measured. It covers only completed time bins.
    pub window: f64,
    /// Each process, in the order of the topology.
    pub processes: Vec<ProcessFrame>,
    /// Each route, in the order of the topology.
    pub routes: Vec<RouteFrame>,
    /// Messages in flight.
    pub messages: Vec<Flight>,
    /// Indices of the faults that are active, in the order of the scenario.
    pub faults: Vec<u32>,
    /// Indices of the partitioned links within a node. [`RouteFrame::cut`] covers the links between nodes.
    pub cut: Vec<u32>,
}

/// A process at one moment.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct ProcessFrame {
    /// `up`, `paused`, `crashed`, `host down`.
    pub status: String,
    /// Number of running requests.
    pub busy: u32,
    /// Number of queued requests.
    pub queued: u32,
    /// Mean fraction of busy workers over the window, from 0 to 1; 0 without a concurrency limit.
    pub utilisation: f64,
    /// Values that its machine reports, for the inspector.
    pub rows: Vec<Row>,
    /// A badge that distinguishes the process from its node's other replicas.
    pub mark: Option<Mark>,
    /// The faults that degrade the process without stopping it.
    pub impairments: Vec<Impairment>,
}

/// Effect of a fault on a process or a call that keeps working.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Impairment {
    /// Kind.
    pub kind: Kind,
    /// Description in a few words: `work takes 10 times as long`.
    pub says: String,
}

/// Kind of an impairment.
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

/// A line of the inspector.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// Name of the value.
    pub label: String,
    /// The value, formatted for display.
    pub value: String,
}

/// A route at one moment, over the window before it.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RouteFrame {
    /// Attempts per second, or messages per second on a route between protocol state machines.
    pub rate: f64,
    /// Fraction of completed attempts that failed, from 0 to 1.
    pub failed: f64,
    /// Fraction of the route's links that are partitioned, from 0 to 1.
    pub cut: f64,
    /// A badge for the most significant state among the route's callers.
    pub mark: Option<Mark>,
    /// The faults that degrade the route, each as measured on its worst link.
    pub impairments: Vec<Impairment>,
}

/// A message in flight.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Flight {
    /// Index of the link in the topology.
    pub link: u32,
    /// Fraction of the link travelled, from 0 to 1.
    pub progress: f64,
    /// `read`, `write`, `success`, `failure`.
    pub kind: String,
    /// The client request that the message belongs to.
    pub request: u32,
    /// Attempt of the call that it belongs to, from 1.
    pub attempt: u16,
}
