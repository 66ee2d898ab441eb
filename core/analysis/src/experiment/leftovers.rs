//! Removes the controls, suggested experiments (`story.tries`) and claims that an edit has left with dangling references.

use netsplit_base::params::Issues;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use super::lint;

/// The lists whose items refer to other parts of a scenario.
const DEPENDENT_LISTS: [&str; 3] = ["controls", "claims", "story.tries"];

/// Drops every item of [`DEPENDENT_LISTS`] that fails validation.
pub(crate) fn drop_dangling_items(document: &mut Document) {
    drop_rejected_items(document, |document| lint(document).err());
}

/// Drops only the items that prevent a run. Unlike [`drop_dangling_items`], it does not plan the design of each claim and experiment.
pub(crate) fn drop_unplannable_items(document: &mut Document) {
    drop_rejected_items(document, |document| netsplit_scenario::runner::plan(document).err());
}

fn drop_rejected_items(document: &mut Document, find_issues: fn(&Document) -> Option<Issues>) {
    if DEPENDENT_LISTS.iter().all(|list| document.get(list).is_none()) {
        return;
    }
    // Dropping a control invalidates the claims and suggested experiments that set it, so repeat until nothing is dropped.
    while let Some(issues) = find_issues(document) {
        let drop_counts = DEPENDENT_LISTS.map(|list| drop_invalid(document, list, &issues));
        if drop_counts == [0; 3] {
            break;
        }
    }
}

/// Drops the items of a list that have a validation error, and returns their number.
fn drop_invalid(document: &mut Document, list: &str, issues: &Issues) -> usize {
    let Some(Value::Array(items)) = document.get(list).cloned() else {
        return 0;
    };
    let has_issue = |index: usize| {
        let path = format!("{list}.{index}");
        let mut issues = issues.0.iter();
        issues.any(|issue| {
            let rest = issue.path.strip_prefix(&path);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    };
    let original_count = items.len();
    let indexed_items = items.into_iter().enumerate();
    let valid_items: Vec<_> = indexed_items.filter(|(index, _)| !has_issue(*index)).collect();
    let drop_count = original_count - valid_items.len();
    let valid_items: Value = valid_items.into_iter().map(|(_, item)| item).collect();
    // Cannot fail: the list was just read from this path.
    let _ = document.set(list, valid_items);
    drop_count
}
