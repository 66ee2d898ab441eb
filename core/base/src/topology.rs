//! Topology: nodes, the processes they expand into, the calls between nodes, and the links between processes.
//!
//! The topology is the static part of the diagram. A [`crate::frame::Frame`] adds the state at one instant.

use std::ops::Range;

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The static structure of a simulated system: its nodes, their processes and the connections between them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Topology {
    /// The nodes (components such as services and stores), sorted by name.
    pub nodes: Vec<NodeShape>,
    /// All processes, grouped by node.
    pub processes: Vec<ProcessShape>,
    /// The routes: caller-to-callee edges between nodes.
    pub routes: Vec<RouteShape>,
    /// Links between processes, one for each direction.
    pub links: Vec<LinkShape>,
}

impl Topology {
    /// Describes the link with this index by its sender's and receiver's labels, such as `app/1 to db`.
    pub fn way(&self, link: u32) -> String {
        let link = &self.links[link as usize];
        let process_label = |process: u32| &self.processes[process as usize].label;
        format!("{} to {}", process_label(link.from), process_label(link.to))
    }

    /// True if a node, process or route (`caller->callee`) is named `name`.
    pub fn has(&self, name: &str) -> bool {
        self.nodes.iter().any(|node| node.name == name)
            || self.processes.iter().any(|process| process.name == name)
            || self.routes.iter().any(|route| route.name == name)
    }
}

/// A node of the topology: a component, such as a service or store, that runs as one or more processes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct NodeShape {
    /// The node's name in the scenario.
    pub name: String,
    /// Label in the diagram.
    pub label: String,
    /// The node's kind, such as `client`, `balancer`, `service` or `store`.
    pub kind: String,
    /// A short configuration summary shown under the label, such as the replica count.
    pub detail: Subtitle,
    /// Index of the node's first process in [`Topology::processes`].
    pub first: u32,
    /// Number of processes in the node, including auxiliary processes.
    pub replicas: u32,
    /// The node's auxiliary processes, such as coordinators. They store no data and come last in its process range.
    pub auxiliaries: Auxiliaries,
    /// Maximum number of concurrent requests per process; `None` if unlimited.
    pub concurrency: Option<u32>,
    /// The node's `(column, row)` in the diagram, if the scenario specifies it.
    pub place: Option<(f64, f64)>,
}

/// The main settings of a node, in a few words. JSON holds only the text; a binary format keeps the parts.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Subtitle {
    /// The number of processes, such as `3 replicas`, if it is stated.
    pub processes: Option<String>,
    /// The other facts. If the node's replicas exchange messages, the first one names their protocol.
    pub facts: Vec<String>,
}

impl Subtitle {
    /// Creates a subtitle from its parts.
    pub fn new(processes: Option<String>, facts: &[&str]) -> Self {
        Self { processes, facts: facts.iter().map(|fact| (*fact).to_owned()).collect() }
    }

    /// The number of processes, and then the other facts.
    pub fn parts(&self) -> impl Iterator<Item = &String> {
        self.processes.iter().chain(&self.facts)
    }
}

impl fmt::Display for Subtitle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.parts().map(String::as_str).collect::<Vec<_>>().join(", "))
    }
}

impl Serialize for Subtitle {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.collect_str(self)
        } else {
            (&self.processes, &self.facts).serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for Subtitle {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (processes, facts) = if deserializer.is_human_readable() {
            (None, vec![String::deserialize(deserializer)?])
        } else {
            Deserialize::deserialize(deserializer)?
        };
        Ok(Self { processes, facts })
    }
}

/// A node's auxiliary processes, such as coordinators, which run alongside its replicas and store no data.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Auxiliaries {
    /// Role name, such as `coordinator`. Its first letter appears in the process names, as in `db/c1`.
    pub role: String,
    /// Number of auxiliary processes.
    pub count: u32,
    /// True if incoming calls go to the auxiliary processes instead of the data replicas.
    pub take_calls: bool,
}

impl Auxiliaries {
    /// The first letter of the role, as used in process names: `c` in `db/c1`.
    pub fn letter(&self) -> &str {
        self.role.get(..1).unwrap_or_default()
    }
}

impl NodeShape {
    /// Indices of the node's processes in [`Topology::processes`].
    pub fn processes(&self) -> Range<u32> {
        self.first..self.first + self.replicas
    }

    /// Number of the node's processes, excluding auxiliary ones such as coordinators.
    pub fn members(&self) -> u32 {
        self.replicas.saturating_sub(self.auxiliaries.count)
    }

    /// Indices in [`Topology::processes`] of the node's processes, excluding auxiliary ones such as coordinators.
    pub fn member_processes(&self) -> Range<u32> {
        self.first..self.first + self.members()
    }

    /// Indices of the processes that accept incoming calls, relative to the node's first process.
    pub fn endpoints(&self) -> Range<u32> {
        if self.auxiliaries.take_calls && self.auxiliaries.count > 0 {
            self.members()..self.replicas
        } else {
            0..self.members()
        }
    }
}

/// One process (instance) of a node in the topology.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ProcessShape {
    /// The process's name: `app/2`, or just `app` if the node has one process. An auxiliary process has a role letter, as in `db/c1`.
    pub name: String,
    /// Display label, such as `Database 2`. Equals `name` if the node has no label.
    pub label: String,
    /// Index of the process's node in [`Topology::nodes`].
    pub node: u32,
    /// The zone of the process's host, written `region/zone`.
    pub zone: String,
}

/// A route: the edge from a calling node to the node that it calls.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct RouteShape {
    /// The route's name, written `caller->callee`.
    pub name: String,
    /// Display label, such as `Shop → Database`. Equals `name` if neither node has a label.
    pub label: String,
    /// Index of the calling node.
    pub from: u32,
    /// Index of the called node.
    pub to: u32,
}

impl RouteShape {
    /// True if this edge connects processes of the same node, such as a store's replicas.
    pub fn is_between_peers(&self) -> bool {
        self.from == self.to
    }
}

/// A one-way network link between two processes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct LinkShape {
    /// Index of the sending process.
    pub from: u32,
    /// Index of the receiving process.
    pub to: u32,
    /// Index of the route (caller-to-callee edge) that the link belongs to.
    pub route: u32,
}
