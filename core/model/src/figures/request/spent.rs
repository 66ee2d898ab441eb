//! The ways in which a request spends time, and their names.

use netsplit_engine::plan::Shape;
use serde::{Deserialize, Serialize};

/// Ways in which a request spends time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Spent {
    /// It waits for a slot of a process.
    Queue,
    /// A process works on it.
    Work,
    /// A process has begun, and waits for its disk, for locks or for its replicas.
    Inside,
    /// Messages are on their way.
    Travel,
    /// A gate lets it wait: a bulkhead, a pool of connections, a limit.
    Gate,
    /// A caller waits before it tries again.
    Backoff,
    /// An attempt is under way that another one follows, or that reaches nobody.
    InVain,
    /// A process stands still or is down.
    Standstill,
    /// Several ways, each of them small.
    Rest,
}

/// Process or call that a stretch of time belongs to.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Place {
    /// A process.
    Process(u32),
    /// A call, by its route.
    Call(u16),
}

/// Description of the parts that are too small to be listed.
pub const REST: &str = "other";

impl Spent {
    /// Description of a request meanwhile, in a few words.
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

    /// The same as a part of a latency, with the name of the place.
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
    /// What a request waits for here while it neither works nor waits for a call.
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

    /// The node that a process belongs to, named by its first one.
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
