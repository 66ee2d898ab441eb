//! The question that a lab opens with. It stays in the [`Document`], because it does not change a run.

use netsplit_base::params::{Field, Issues, Object, declare};
use serde_json::Value;

use super::Document;

const KEY: &str = "question";

declare! {
    /// The top-level key that only the page reads.
    pub(super) struct Opening {
        /// The question that the page asks above the figure, such as "The server is back. Why is the site still down?".
        /// `story.claim` is its answer.
        question: String = String::new(), @fixed;
    }
}

/// Validates the key in a scenario whose top level is being read.
pub(super) fn check(object: &mut Object<'_>, issues: &mut Issues) {
    Opening::read_fields(object, issues);
}

/// Adds the key to the scenario's schema.
pub(super) fn describe(schema: &mut Value) {
    schema["properties"][KEY] = Opening::schema()["properties"][KEY].take();
}

/// The scenario's `question`; empty if it has none.
pub fn question(document: &Document) -> &str {
    document
        .get(KEY)
        .and_then(Value::as_str)
        .unwrap_or_default()
}
