//! Topology: nodes, the processes they expand into, the calls between nodes, and the links between processes.
//!
//! The fixed part of a picture. A [`crate::frame::Frame`] adds what changes.

use std::ops::Range;

use serde::{Deserialize, Serialize};

/// Everything in the diagram.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Topology {
    /// Nodes, in the order of their names.
    pub nodes: Vec<NodeShape>,
    /// Processes, node by node.
    pub processes: Vec<ProcessShape>,
    /// Calls between nodes.
    pub routes: Vec<RouteShape>,
    /// Links between processes, one for each direction.
    pub links: Vec<LinkShape>,
}

impl Topology {
    /// The way of a link in words: `app/1 to db`.
    pub fn way(&self, link: u32) -> String {
        let link = &self.links[link as usize];
        let name = |process: u32| &self.processes[process as usize].label;
        format!("{} to {}", name(link.from), name(link.to))
    }

    /// True if a node, a process or a call has that name.
    pub fn has(&self, name: &str) -> bool {
        self.nodes.iter().any(|node| node.name == name)
            || self.processes.iter().any(|process| process.name == name)
            || self.routes.iter().any(|route| route.name == name)
    }
}

/// A node of the diagram.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct NodeShape {
    /// Its name, as in the scenario.
    pub name: String,
    /// Label in the diagram.
    pub label: String,
    /// Kind: `client`, `balancer`, `service`, `store`, `orchestrator`, `participant`.
    pub kind: String,
    /// A few words under the label: `3 replicas, 8 slots each`.
    pub detail: String,
    /// Index of its first process.
    pub first: u32,
    /// Number of its processes.
    pub replicas: u32,
    /// The last of its processes, which keep no data.
    pub auxiliaries: Auxiliaries,
    /// Requests that one process works on at once, where that is limited.
    pub concurrency: Option<u32>,
    /// Column and row in the diagram, where the author placed it.
    pub place: Option<(f64, f64)>,
}

/// Processes of a node in addition to those that keep its data.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Auxiliaries {
    /// Word for one of them: `coordinator`; its first letter is in their names, `db/c1`.
    pub role: String,
    /// Number of them.
    pub count: u32,
    /// True if they take the calls on behalf of those that keep the data.
    pub take_calls: bool,
}

impl Auxiliaries {
    /// The letter in their names.
    pub fn letter(&self) -> &str {
        self.role.get(..1).unwrap_or_default()
    }
}

impl NodeShape {
    /// Indices of its processes.
    pub fn processes(&self) -> Range<u32> {
        self.first..self.first + self.replicas
    }

    /// Number of processes that keep the data, or do the work.
    pub fn members(&self) -> u32 {
        self.replicas.saturating_sub(self.auxiliaries.count)
    }

    /// Indices of the processes that keep the data, or do the work.
    pub fn member_processes(&self) -> Range<u32> {
        self.first..self.first + self.members()
    }

    /// The processes that take calls, counted from 0.
    pub fn endpoints(&self) -> Range<u32> {
        if self.auxiliaries.take_calls && self.auxiliaries.count > 0 {
            self.members()..self.replicas
        } else {
            0..self.members()
        }
    }
}

/// A process of a node.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ProcessShape {
    /// Its name: `app/2`, or just `app` if the node has one process; `db/c1` is an auxiliary.
    pub name: String,
    /// Its name for people: `Database 2`, or the same as `name` if its node has no label.
    pub label: String,
    /// Index of its node.
    pub node: u32,
    /// The zone of its host, written `region/zone`.
    pub zone: String,
}

/// A call from one node to another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct RouteShape {
    /// Its name: `caller->callee`.
    pub name: String,
    /// Its name for people: `Shop → Database`, or the same as `name` if neither node has a label.
    pub label: String,
    /// Index of the calling node.
    pub from: u32,
    /// Index of the called node.
    pub to: u32,
}

impl RouteShape {
    /// True if it leads from processes of a node to others of the same node.
    pub fn is_between_peers(&self) -> bool {
        self.from == self.to
    }
}

/// One direction between two processes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct LinkShape {
    /// Index of the sending process.
    pub from: u32,
    /// Index of the receiving process.
    pub to: u32,
    /// Index of the route it belongs to.
    pub route: u32,
}
