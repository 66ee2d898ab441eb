//! The paths that a control sets. A control whose target is gone is hidden; a mistyped path is an error.

use std::ops::Deref;

use netsplit_base::params::{Field, Kind, nearest};
use serde_json::Value;

use super::aliases::aliases_at;
use super::control::{may_set, unmet_condition};
use super::document::value_at;
use super::parameter::find_param;
use super::{Control, Document, Scenario};

/// The paths of a control that the scenario lacks. `json` is the serialised scenario.
pub(crate) fn missing_targets<'a>(
    control: &'a Control,
    scenario: &Scenario,
    json: &impl Deref<Target = Value>,
) -> Vec<&'a String> {
    let paths = control.path.iter().chain(&control.also);
    let option_paths = control.options.iter().flat_map(|option| option.set.keys());
    let missing = paths.filter(|path| find_param(scenario, path).is_none());
    missing.chain(option_paths.filter(|path| !may_set(scenario, json, path))).collect()
}

/// The index of each control that is hidden only because its target is gone, with that target.
pub fn dangling_controls(document: &Document) -> Vec<(usize, String)> {
    let Ok(scenario) = document.scenario() else {
        return Vec::new();
    };
    let json = &scenario.write();
    let controls = scenario.controls.iter().enumerate();
    let active = controls.filter(|(_, control)| unmet_condition(control, json).is_none());
    let first_target = |(index, control)| {
        Some((index, missing_targets(control, &scenario, &json).into_iter().next()?.clone()))
    };
    active.filter_map(first_target).collect()
}

/// True if a path that the scenario lacks leads through a part that a setting can remove: an optional group, an entry such as a fault or a node, or a
/// key of another mode. Outside a lab, a name that resembles an existing name counts as mistyped.
pub(crate) fn is_gone(scenario: &Scenario, json: &Value, path: &str) -> bool {
    let mut prefixes = path.match_indices('.').map(|(end, _)| &path[..end]).chain([path]);
    let Some(missing) = prefixes.find(|prefix| value_at(json, prefix).is_none_or(Value::is_null))
    else {
        return false;
    };
    if let Some(param) = find_param(scenario, missing) {
        return param.kind == Kind::Group;
    }
    let (parent, key) = missing.rsplit_once('.').unwrap_or_default();
    let mut siblings: Vec<&str> = match value_at(json, parent) {
        Some(Value::Array(items)) => {
            items.iter().filter_map(|item| item["name"].as_str()).collect()
        }
        Some(Value::Object(entries)) => entries.keys().map(String::as_str).collect(),
        _ => return false,
    };
    let mut fields = Vec::new();
    scenario.list("", &mut fields);
    fields.retain(|(path, _)| path.rsplit_once('.').is_some_and(|(group, _)| group == parent));
    let aliases = aliases_at(json, &parent.split('.').collect::<Vec<_>>());
    siblings.extend(aliases.iter().map(|[alias, ..]| *alias));
    siblings.extend(fields.iter().map(|(_, field)| field.name));
    let has_modes = fields.iter().any(|(_, field)| field.tag && field.name != "kind");
    (fields.is_empty() || has_modes) && (scenario.id.is_some() || nearest(key, &siblings).is_none())
}
