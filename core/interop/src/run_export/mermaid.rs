//! The architecture as a flowchart of Mermaid.

use std::fmt::Write;

use netsplit_base::topology::{NodeShape, Topology};

/// A flowchart from left to right.
pub(super) fn flowchart(topology: &Topology) -> String {
    let mut text = "flowchart LR\n".to_owned();
    for (index, node) in topology.nodes.iter().enumerate() {
        let (open, close) = form(node);
        let words = format!(
            "{}<br/><small>{}</small>",
            quoted(&node.label),
            quoted(&node.detail)
        );
        // Writing to a text never fails.
        let _ = writeln!(text, "  n{index}{open}\"{words}\"{close}");
    }
    for route in &topology.routes {
        let _ = writeln!(text, "  n{} --> n{}", route.from, route.to);
    }
    text
}

/// A cylinder for what keeps data, a stadium for who only asks, else a box.
fn form(node: &NodeShape) -> (&'static str, &'static str) {
    match node.kind.as_str() {
        "store" | "database" | "event-store" | "table" => ("[(", ")]"),
        "client" => ("([", "])"),
        _ => ("[", "]"),
    }
}

fn quoted(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('"', "&quot;")
        .replace('<', "&lt;")
}
