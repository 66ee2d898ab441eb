//! The figure that a scenario opens with.

use netsplit_scenario::scenario::{DIAGRAM, Document};

use super::system;

/// The system figure follows requests, which takes too long in a larger system.
const MAX_NODES: usize = 60;

/// The id of the figure that a scenario opens with. If the story names no figure, the default is the system figure, or the architecture diagram if
/// there are no clients or too many nodes.
pub fn opening_figure(document: &Document) -> &str {
    let count = |key: &str| Some(document.get(key)?.as_object()?.len());
    let fits = count("workload") > Some(0) && count("nodes") <= Some(MAX_NODES);
    let story_figure = document.get("story.figure").and_then(|id| id.as_str());
    story_figure.unwrap_or(if fits { system::SYSTEM } else { DIAGRAM })
}
