//! The categories of a latency breakdown, and their labels.

use netsplit_engine::plan::Shape;
use serde::{Deserialize, Serialize};

/// A category in the latency breakdown of a request.
#[doc(alias = "LatencyCategory")]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Spent {
    /// Queueing for a thread.
    Queue,
    /// Processing (service time) in a handler.
    Work,
    /// Waiting inside a process for its disk, locks or replicas.
    Inside,
    /// Network transit.
    Travel,
    /// Waiting at a bulkhead, connection pool or rate limiter.
    Gate,
    /// Backoff before a retry.
    Backoff,
    /// Time spent on a wasted attempt, such as one that had to be retried or that never reached a server.
    InVain,
    /// Waiting for a paused or crashed process.
    Standstill,
    /// The sum of the categories that are too small to list.
    Rest,
}

/// The process or call to which a part of the latency is attributed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Place {
    /// A process, identified by its index.
    Process(u32),
    /// A call, identified by the index of its route (caller-to-callee edge).
    Call(u16),
}

/// The label for the latency components that are too small to list individually.
pub const REST: &str = "other";

impl Spent {
    /// A short description of the request's activity: `queued for a thread`.
    #[doc(hidden)]
    pub fn does(self, place: Place, shape: &Shape) -> String {
        let words = match self {
            Self::Queue => "queued for a thread",
            Self::Work => "processing",
            Self::Inside => return format!("waiting for {}", place.awaits(shape)),
            Self::Travel => "network transit",
            Self::Gate => "waiting for a permit",
            Self::Backoff => "retry backoff",
            Self::InVain => "wasted attempt",
            Self::Standstill => "paused or down",
            Self::Rest => "other",
        };
        words.to_owned()
    }

    /// The label in a latency breakdown, including the location: `queueing for a thread at App`.
    #[doc(hidden)]
    pub fn says(self, place: Place, shape: &Shape) -> String {
        let (awaited, place) = (place.awaits(shape), place.name(shape));
        match self {
            Self::Queue => format!("queueing for a thread at {place}"),
            Self::Work => format!("processing at {place}"),
            Self::Inside => format!("waiting for {awaited} at {place}"),
            Self::Travel => format!("network transit from {place}"),
            Self::Gate => format!("waiting for a permit ({place})"),
            Self::Backoff => format!("retry backoff ({place})"),
            Self::InVain => format!("wasted attempts at {place}"),
            Self::Standstill => format!("downtime or pauses of {place}"),
            Self::Rest => REST.to_owned(),
        }
    }
}

impl Place {
    /// Display text for the resources that a request waits for at this process or call during [`Spent::Inside`], such as `a lock`.
    pub fn awaits(self, shape: &Shape) -> &'static str {
        let node = match self {
            Self::Process(process) => shape.processes[process as usize].node,
            Self::Call(route) => shape.routes[route as usize].from,
        } as usize;
        if shape.traits[node].grants_locks {
            "a lock"
        } else if shape.topology.nodes[node].kind == "orchestrator" {
            "the participants and the log"
        } else {
            "disks, replicas or locks"
        }
    }

    /// Maps a process to the first process of its node, so that times can be grouped by node.
    #[must_use]
    pub fn of_node(self, shape: &Shape) -> Self {
        match self {
            Self::Process(process) => {
                let node = shape.processes[process as usize].node;
                Self::Process(shape.topology.nodes[node as usize].first)
            }
            Self::Call(_) => self,
        }
    }

    /// The name of the node or the call.
    pub fn name(self, shape: &Shape) -> String {
        let topology = &shape.topology;
        match self {
            Self::Process(process) => {
                let node = shape.processes[process as usize].node;
                topology.nodes[node as usize].label.clone()
            }
            Self::Call(route) => {
                let route = &topology.routes[route as usize];
                let [from, to] =
                    [route.from, route.to].map(|node| &topology.nodes[node as usize].label);
                format!("{from} to {to}")
            }
        }
    }
}
