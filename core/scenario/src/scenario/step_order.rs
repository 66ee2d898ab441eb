//! A form field for the order of an orchestrator's steps. The order is not a scenario key; setting it rearranges `steps`.

use netsplit_base::params::{self, join_names, shorten};
use serde_json::Value;

use super::control::editor_for_kind;
use super::{ControlState, Document, Kind};

/// Returns each step's participant, or `None` if `steps_path` does not point to an orchestrator's steps.
fn participants(document: &Document, steps_path: &str) -> Option<Vec<String>> {
    let name = steps_path.strip_prefix("nodes.")?.strip_suffix(".steps")?;
    let scenario = document.scenario().ok()?;
    let Kind::Orchestrator(node) = &scenario.nodes.get(name)?.kind else {
        return None;
    };
    Some(node.steps.iter().map(|step| step.participant().to_owned()).collect())
}

/// Returns the order field for the list at `steps_path`, or `None` if the list has fewer than two steps.
pub(super) fn order_field(
    document: &Document,
    original: &Document,
    steps_path: &str,
) -> Option<ControlState> {
    let current_order = participants(document, steps_path).filter(|names| names.len() > 1)?;
    let original_order = participants(original, steps_path).filter(|order| {
        order.len() == current_order.len() && order.iter().all(|name| current_order.contains(name))
    });
    let text = current_order.join(", ");
    Some(ControlState {
        name: format!("{steps_path}.order"),
        label: "Order".to_owned(),
        help: "The nodes of the steps, in the order in which they run. Compensations run in reverse order.".to_owned(),
        editor: editor_for_kind(params::Kind::Names, (0.0, 0.0), &text),
        original: original_order.unwrap_or(current_order).join(", "),
        text,
        optional: false,
        live: false,
        standard: None,
        labels: Vec::new(),
    })
}

/// Reorders the steps to match the node names in `text`. Steps on the same node keep their relative order. Returns `None` if `steps_path` does not
/// point to an orchestrator's steps.
pub(super) fn rearranged(
    document: &Document,
    steps_path: &str,
    text: &str,
) -> Option<Result<Value, String>> {
    let names = participants(document, steps_path)?;
    let mut remaining_steps: Vec<_> =
        names.iter().zip(document.get(steps_path)?.as_array()?).collect();
    let take_step = |name: &str| {
        let index = remaining_steps.iter().position(|(known, _)| *known == name.trim())?;
        Some(remaining_steps.remove(index).1.clone())
    };
    let ordered_steps: Option<Value> = text.split(',').map(take_step).collect();
    Some(ordered_steps.filter(|_| remaining_steps.is_empty()).ok_or_else(|| {
        format!(
            "expected {} in any order, found \"{}\"",
            join_names(names.iter().map(String::as_str)),
            shorten(text)
        )
    }))
}
