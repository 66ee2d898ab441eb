//! Fits the user's labels into the grammar of a phrase, whose verbs are singular.

use netsplit_base::params::capitalize;
use netsplit_base::topology::{NodeShape, Topology};

use crate::sentence::is_member_noun;

/// The words after which a clause starts.
const CONJUNCTIONS: [&str; 6] = ["because", "before", "but", "so", "that", "while"];

/// The name of a whole node, between the texts `before` and `after`.
pub(super) fn node_name(node: &NodeShape, before: &str, after: &str) -> String {
    let label = &node.label;
    if node.replicas > 1 && is_member_noun(label) {
        let article = if before.is_empty() { "" } else { "the " };
        return format!("{article}{label} cluster");
    }
    let starts_clause = before
        .split_whitespace()
        .next_back()
        .is_none_or(|word| word.ends_with([':', ',', '.']) || CONJUNCTIONS.contains(&word));
    if starts_clause && after.starts_with(' ') { subject(label, &node.kind) } else { label.clone() }
}

/// A label as the subject of a singular verb. A plural is followed by the kind of its node: "Events broker is down".
pub fn subject(label: &str, kind: &str) -> String {
    let is_plural = label.strip_suffix('s').is_some_and(|stem| !stem.ends_with(['s', 'u', 'i']));
    let noun = match kind {
        _ if !is_plural => return label.to_owned(),
        "client" | "balancer" | "broker" | "cache" | "cluster" | "database" | "store" => kind,
        _ => "service",
    };
    format!("{label} {noun}")
}

/// The label of a process as the subject of a singular verb.
pub fn process_subject(topology: &Topology, process: u32) -> String {
    let process = &topology.processes[process as usize];
    subject(&process.label, &topology.nodes[process.node as usize].kind)
}

/// Restricts a plural noun to one request type. A mere letter is no adjective, so it follows, as in the names of metrics.
pub fn of_request_type(noun: &str, name: &str) -> String {
    match name.chars().count() {
        1 => format!("{noun} for {}", capitalize(name)),
        _ => format!("\u{201c}{name}\u{201d} {noun}"),
    }
}
