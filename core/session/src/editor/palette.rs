//! The editor's palette of node templates and connection rules.

use netsplit_base::params::{self, Issues, declare, join_names, shorten};
use netsplit_scenario::scenario::read_json;
use serde_json::Value;

use super::edit_error;

declare! {
    /// The node templates and connection rules of the editor.
    ///
    /// Both are scenario patches, listed in `palette.json`. In a patch, `$new`, `$from` and `$to` are replaced by node names, and `$topics
    /// of $to` by the first name in that node's `topics`.
    pub struct Palette {
        /// The scenario of a new design.
        blank: Value;
        /// The node templates, in display order.
        parts: Vec<Part>;
        /// The connection rules. The first rule that gives a valid scenario is used.
        wires: Vec<Wire>;
    }
}

declare! {
    /// A template for a new node.
    pub struct Part {
        /// Kind of the node.
        kind: String;
        /// The title in the palette, which becomes the node's label.
        title: String;
        /// Its purpose, in a few words.
        says: String;
        /// The patch that adds the node.
        adds: Value;
        /// A further patch that adds the node's dependencies, if it has no existing node to call.
        alone: Option<Value> = None;
        /// The node that callers connect to when `alone` is applied.
        entry: String = "$new".to_owned();
        /// True for a pass-through node, such as a load balancer: removing it connects its callers to its callee.
        passes: bool = false;
    }
}

declare! {
    /// A connection rule: the patch that makes one node kind call another.
    pub struct Wire {
        /// Kind of the caller.
        from: String;
        /// Kind of the callee; any if left out.
        to: Option<String> = None;
        /// The patch that adds the call.
        adds: Value;
        /// True if the caller can have only one callee.
        only: bool = false;
    }
}

/// The diagram editor's built-in palette: the templates for the nodes that a user can add.
///
/// # Panics
/// If the built-in JSON is invalid, which a test rules out.
pub fn palette() -> Palette {
    parse_palette().expect("a test reads the palette")
}

fn parse_palette() -> Result<Palette, Issues> {
    read_json(include_bytes!("../../palette.json")).and_then(|value| params::read(&value))
}

impl Palette {
    /// True if a node has the key and the label that a template has given it.
    pub(super) fn is_default_name(&self, kind: &str, key: &str, label: &str) -> bool {
        self.parts.iter().any(|part| {
            let Some(rest) = key.strip_prefix(&part.kind) else { return false };
            let suffix = rest.trim_start_matches(|digit: char| digit.is_ascii_digit());
            let is_dependency =
                |patch: &Value| patch["nodes"][format!("$new{suffix}")]["label"] == label;
            part.kind == kind && format!("{} {rest}", part.title).trim_end() == label
                || part.alone.as_ref().is_some_and(is_dependency)
        })
    }

    /// The template for a node kind.
    pub(super) fn template_for(&self, kind: &str) -> Result<&Part, Issues> {
        let template = self.parts.iter().find(|part| part.kind == kind);
        template.ok_or_else(|| {
            let known_kinds = join_names(self.parts.iter().map(|part| part.kind.as_str()));
            edit_error(format!("expected a node kind ({known_kinds}), found \"{}\"", shorten(kind)))
        })
    }

    /// The connection rules from one node kind to another, in order of preference.
    pub(super) fn connection_rules(&self, from: &str, to: &str) -> impl Iterator<Item = &Wire> {
        let matches_kinds =
            move |wire: &&Wire| wire.from == from && wire.to.as_ref().is_none_or(|kind| kind == to);
        self.wires.iter().filter(matches_kinds)
    }
}
