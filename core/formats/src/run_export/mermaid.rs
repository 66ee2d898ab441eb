//! Exports the architecture as a Mermaid flowchart.

use std::fmt::Write;

use netsplit_base::topology::{NodeShape, Topology};

/// Renders the topology as a left-to-right flowchart.
pub(super) fn flowchart(topology: &Topology) -> String {
    let mut text = "flowchart LR\n".to_owned();
    for (index, node) in topology.nodes.iter().enumerate() {
        let (open, close) = shape_brackets(node);
        let label =
            format!("{}<br/>{}", escape_label(&node.label), escape_label(&node.detail.to_string()));
        // Writing to a `String` never fails.
        let _ = writeln!(text, "  n{index}{open}\"{label}\"{close}");
    }
    for route in &topology.routes {
        let _ = writeln!(text, "  n{} --> n{}", route.from, route.to);
    }
    text
}

/// The Mermaid brackets for a node's shape: a cylinder for storage, a stadium for a client, otherwise a box.
fn shape_brackets(node: &NodeShape) -> (&'static str, &'static str) {
    match node.kind.as_str() {
        "store" | "database" | "event-store" | "table" => ("[(", ")]"),
        "client" => ("([", "])"),
        _ => ("[", "]"),
    }
}

/// Escapes text for a quoted label. Characters that Mermaid reads as HTML, Markdown, maths, an icon or a directive become entity codes.
fn escape_label(text: &str) -> String {
    let mut label = String::new();
    for (index, character) in text.char_indices() {
        let starts_directive = character == '%' && text[index + 1..].starts_with('%');
        if character.is_control() {
            label.push(' ');
        } else if starts_directive || "\"#&<>`*_~$\\:[]".contains(character) {
            let _ = write!(label, "#{};", u32::from(character));
        } else {
            label.push(character);
        }
    }
    label
}

#[cfg(test)]
mod tests {
    #[test]
    fn markup_in_labels_is_escaped() {
        assert_eq!(
            super::escape_label("`a` #7; <b>\n\"%%{"),
            "#96;a#96; #35;7; #60;b#62; #34;#37;%{"
        );
        assert_eq!(super::escape_label("3 replicas, 50% (east)"), "3 replicas, 50% (east)");
    }
}
