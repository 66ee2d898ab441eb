//! The names of a design's parts, as its diagram shows them.

use netsplit_base::topology::{NodeShape, Topology};
use serde::{Deserialize, Serialize};

use super::{Piece, Sentence};
use crate::scenario::aliases::standard::standard_path;
use crate::scenario::part_slider::PartSlider;
use crate::sentence;

/// Labels that name one member of a node, as in "Server 5", and cannot stand for all of them.
const MEMBER_NOUNS: [&str; 5] = ["server", "node", "replica", "member", "acceptor"];

/// True for a label that names one member of a node.
pub(crate) fn is_member_noun(label: &str) -> bool {
    MEMBER_NOUNS.iter().any(|noun| label.eq_ignore_ascii_case(noun))
}

/// What the renderer needs to name a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct NodeName {
    /// The node's name in the scenario.
    pub key: String,
    pub(super) label: String,
    kind: String,
    /// True if another node has the same label.
    is_ambiguous: bool,
    is_replicated: bool,
}

impl NodeName {
    /// The name of the whole node. A plural subject is followed by its kind, as in "Events broker is down".
    pub(super) fn text(&self, is_subject: bool) -> String {
        let label = &self.label;
        if self.needs_article() {
            return self.with_key(format!("{} cluster", label.to_lowercase()));
        }
        let is_plural =
            label.strip_suffix('s').is_some_and(|stem| !stem.ends_with(['s', 'u', 'i']));
        let noun = match &*self.kind {
            _ if !is_subject || !is_plural || self.is_ambiguous => {
                return self.with_key(label.clone());
            }
            kind @ ("client" | "balancer" | "broker" | "cache" | "cluster" | "database"
            | "store") => kind,
            _ => "service",
        };
        format!("{label} {noun}")
    }

    /// True if the name is a common noun, as in "the server cluster".
    pub(super) fn needs_article(&self) -> bool {
        self.is_replicated && is_member_noun(&self.label)
    }

    pub(super) fn with_key(&self, label: String) -> String {
        if self.is_ambiguous && self.label != self.key {
            format!("{label} ({})", self.key)
        } else {
            label
        }
    }

    /// The name as the subject of a singular verb, for a label that is no [`Sentence`].
    pub fn subject(&self) -> String {
        if self.needs_article() { self.label.clone() } else { self.text(true) }
    }
}

/// Names the parts of one topology.
#[derive(Clone, Copy)]
pub struct Names<'a>(pub &'a Topology);

impl Names<'_> {
    /// The node with this index.
    pub fn node(self, index: usize) -> NodeName {
        self.name_of(&self.0.nodes[index])
    }

    /// The node with this key. A node that the topology lacks is named by its key.
    pub fn node_with_key(self, key: &str) -> NodeName {
        let node = self.0.nodes.iter().find(|node| node.name == key);
        let unknown = || NodeName {
            key: key.to_owned(),
            label: key.to_owned(),
            kind: String::new(),
            is_ambiguous: false,
            is_replicated: false,
        };
        node.map_or_else(unknown, |node| self.name_of(node))
    }

    /// The process with this index, or its node if that has no other.
    pub fn process(self, index: u32) -> Piece {
        let process = &self.0.processes[index as usize];
        let node = self.node(process.node as usize);
        if node.is_replicated {
            Piece::Replica { node, key: process.name.clone(), label: process.label.clone() }
        } else {
            Piece::Node(node)
        }
    }

    /// The process with this index as the subject of a singular verb, for a label that is no [`Sentence`].
    pub fn subject(self, process: u32) -> String {
        match self.process(process) {
            Piece::Node(node) => node.subject(),
            _ => self.0.processes[process as usize].label.clone(),
        }
    }

    /// The call on the route with this index.
    pub fn call(self, route: usize) -> Piece {
        let route = &self.0.routes[route];
        Piece::Call(self.node(route.from as usize), self.node(route.to as usize))
    }

    /// The node, the process (`app/2`) or the call (`app->db`) with this key.
    pub fn part(self, key: &str) -> Piece {
        if let Some((from, to)) = key.split_once("->") {
            return Piece::Call(self.node_with_key(from), self.node_with_key(to));
        }
        match (0..).zip(&self.0.processes).find(|(_, process)| process.name == key) {
            Some((index, _)) => self.process(index),
            None => Piece::Node(self.node_with_key(key.strip_suffix("/1").unwrap_or(key))),
        }
    }

    /// The noun phrase for a dotted path or a part's slider: "the retry attempts of Shop → Database".
    pub fn setting(self, path: &str) -> Sentence {
        let setting = |words: String| Piece::Setting { path: path.to_owned(), words };
        if let Some(slider) = PartSlider::parse(path) {
            let ends: Vec<_> = slider.ends().map(|end| sentence![self.part(end)]).collect();
            let preposition = if ends.len() > 1 { "between" } else { "of" };
            let noun = setting(slider.setting.noun().to_owned());
            return sentence!["the", noun, preposition, Sentence::list(&ends, "and")];
        }
        let standard = standard_path(path);
        let keys: Vec<_> = standard.split('.').collect();
        let (owner, keys) = match &keys[..] {
            ["nodes" | "calls" | "workload", owner] => return sentence![self.part(owner)],
            ["nodes" | "calls" | "workload", owner, keys @ ..] => {
                (Some(sentence!["of", self.part(owner)]), keys)
            }
            ["faults", _] => return sentence!["a", setting("fault".to_owned())],
            ["faults", _, keys @ ..] => (Some("of a fault".into()), keys),
            all => (None, all),
        };
        let words = keys.iter().filter(|key| key.parse::<usize>().is_err());
        let words = words.map(|key| key.replace('_', " ")).collect::<Vec<_>>().join(" ");
        sentence!["the", setting(words), owner]
    }

    fn name_of(self, node: &NodeShape) -> NodeName {
        let mut others = self.0.nodes.iter().filter(|other| other.name != node.name);
        NodeName {
            key: node.name.clone(),
            label: node.label.clone(),
            kind: node.kind.clone(),
            is_ambiguous: others.any(|other| other.label == node.label),
            is_replicated: node.replicas > 1,
        }
    }
}
