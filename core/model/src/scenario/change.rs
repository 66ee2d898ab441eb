//! Applies several settings at once.

use std::collections::BTreeMap;

use netsplit_base::params::Issues;
use serde_json::Value;

use super::{Document, apply};

/// Returns a copy of `document` with the values in `set` applied. Each key is a control's name or a parameter's dotted path.
///
/// # Errors
/// Returns the scenario's validation errors if it is invalid, and otherwise an error for each rejected setting.
pub fn changed(document: &Document, set: &BTreeMap<String, Value>) -> Result<Document, Issues> {
    let settings: Vec<_> = set
        .iter()
        .map(|(name, value)| (name.clone(), typed(value)))
        .collect();
    let mut changed = document.clone();
    change(&mut changed, &settings)?;
    Ok(changed)
}

/// A JSON value as a user would type it.
pub(super) fn typed(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

/// Applies `(name, value)` settings in order, as `--set` does. A rejected setting is retried after the others, because its
/// valid range may depend on them.
///
/// # Errors
/// Returns the scenario's validation errors if it is invalid, and otherwise an error for each rejected setting.
pub fn change(document: &mut Document, settings: &[(String, String)]) -> Result<(), Issues> {
    document.scenario()?;
    let mut pending: Vec<_> = settings.iter().collect();
    loop {
        let before = pending.len();
        let mut issues = Issues::default();
        pending.retain(|(name, value)| {
            let refused = apply(document, name, value).err();
            let is_refused = refused.is_some();
            issues.0.extend(refused);
            is_refused
        });
        if pending.is_empty() || pending.len() == before {
            return issues.or(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_are_all_tried_and_each_refusal_is_told() {
        let mut document = crate::presets::first().document();
        let settings = ["rate", "colour", "latency"].map(|name| (name.into(), "5ms".into()));
        let issues = change(&mut document, &settings).unwrap_err();
        let paths: Vec<_> = issues.0.iter().map(|issue| issue.path.as_str()).collect();
        assert_eq!(paths, ["rate", "colour"]);
    }
}
