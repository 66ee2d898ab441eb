//! A crash or pause of a node's only instance is the loss of one machine. When the node gains replicas, such a fault still hits one machine.

use serde_json::Value;

/// The machine that a fault hits in a replicated node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Instance {
    /// The first of several equal replicas.
    Replica,
    /// The replica that leads when the fault starts.
    Leader,
}

impl Instance {
    /// The fault's `target`.
    pub fn target(self, node: &str) -> String {
        match self {
            Self::Replica => format!("{node}/1"),
            Self::Leader => format!("leader:{node}"),
        }
    }

    /// The machine in prose.
    pub fn words(self) -> &'static str {
        match self {
            Self::Replica => "one replica",
            Self::Leader => "the leader",
        }
    }
}

/// True if a fault, in canonical form, stops the whole of `node`, which has one instance.
pub fn stops_only_instance(fault: &Value, node: &str) -> bool {
    fault["target"] == node
        && matches!(fault["fault"].as_str(), Some("crash" | "restart" | "pause"))
}
