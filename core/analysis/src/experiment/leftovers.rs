//! Removes the controls, tries and claims that a change has left with dangling references.

use netsplit_base::params::Issues;
use netsplit_model::scenario::Document;
use serde_json::Value;

use super::lint;

/// The lists whose items refer to other parts of a scenario.
const LISTS: [&str; 3] = ["controls", "claims", "story.tries"];

/// Drops every item of [`LISTS`] that fails validation.
pub(crate) fn drop_leftovers(document: &mut Document) {
    // Dropping a control invalidates the claims and tries that set it, so repeat until nothing is dropped.
    while let Err(issues) = lint(document) {
        let dropped = LISTS.map(|list| drop_invalid(document, list, &issues));
        if dropped == [0; 3] {
            break;
        }
    }
}

/// Drops the items of a list that have a validation error, and returns their number.
fn drop_invalid(document: &mut Document, list: &str, issues: &Issues) -> usize {
    let Some(Value::Array(items)) = document.get(list).cloned() else {
        return 0;
    };
    let is_named = |place: usize| {
        let path = format!("{list}.{place}");
        let mut issues = issues.0.iter();
        issues.any(|issue| {
            let rest = issue.path.strip_prefix(&path);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    };
    let before = items.len();
    let left = items.into_iter().enumerate();
    let left: Vec<_> = left.filter(|(place, _)| !is_named(*place)).collect();
    let dropped = before - left.len();
    let left: Value = left.into_iter().map(|(_, item)| item).collect();
    // Cannot fail: the list was just read from this path.
    let _ = document.set(list, left);
    dropped
}
