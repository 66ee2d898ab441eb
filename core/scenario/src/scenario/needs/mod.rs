//! Prerequisites (needs): the settings without which a key has no effect.
//!
//! Each row of the prerequisite table produces a notice in runs and in `lint`, a sentence in the reference, and a greyed-out field in the inspector.

mod table;

use std::cell::LazyCell;

use netsplit_base::params::{Field, Kind, item_name};
use netsplit_engine::plan::Notice;
use serde_json::Value;

use super::document::value_at;
use super::pattern::{each_schema, for_each_path};
use super::typed::input_text;
use super::{Document, FaultKind, Scenario, challenge, parameter};
use table::Condition::{self, Has, Is, IsNot, Lacks};
use table::{NEEDS, Prerequisite, Scope};

/// Appends each prerequisite to the schema descriptions of the keys that depend on it.
pub(super) fn add_to_schema(schema: &mut Value) {
    for (owner, needs) in NEEDS {
        each_schema(schema, owner, &mut |object| {
            for (keys, _, reason) in *needs {
                for key in *keys {
                    if let Some(Value::String(help)) =
                        object.pointer_mut(&format!("/properties/{key}/description"))
                    {
                        *help = format!("{help} It has no effect {reason}.");
                    }
                }
            }
        });
    }
}

/// Calls `visit(object path, key, prerequisite)` for each key in `scenario` that has a prerequisite.
fn for_each_prerequisite(scenario: &Value, visit: &mut dyn FnMut(&str, &str, &Prerequisite)) {
    for (pattern, needs) in NEEDS {
        for_each_path(scenario, pattern, &mut String::new(), &mut |owner| {
            let object = value_at(scenario, owner).unwrap_or(&Value::Null);
            // Controls and the inspector refer to a fault by its name.
            let name = item_name(object).filter(|_| pattern[0].matches_key("faults"));
            let named_path = name.map(|name| format!("faults.{name}"));
            let owner = named_path.as_deref().unwrap_or(owner);
            for need in *needs {
                for key in need.0.iter().filter(|key| object.get(key).is_some()) {
                    visit(owner, key, need);
                }
            }
        });
    }
}

/// Returns `(path, reason)` for each parameter that currently has no effect, whether or not the document sets it. The object at `part`, such as a
/// call, is included even if the document omits it.
pub fn inactive_parameters(document: &Document, part: &str) -> Vec<(String, String)> {
    let Ok(scenario) = parameter::create_parents(&mut document.clone(), &format!("{part}.")) else {
        return Vec::new();
    };
    inactive_parameters_in(&scenario, &scenario.write())
}

/// Like [`inactive_parameters`], for a scenario whose complete JSON is `json`.
pub fn inactive_parameters_in(scenario: &Scenario, json: &Value) -> Vec<(String, String)> {
    let mutable_paths = paths_set_by_faults(scenario);
    let mut inactive = Vec::new();
    for_each_prerequisite(json, &mut |owner, key, (_, conditions, reason)| {
        if !any_may_hold(conditions, owner, json, &mutable_paths) {
            inactive.push((format!("{owner}.{key}"), format!("No effect {reason}.")));
        }
    });
    inactive
}

/// A notice for each key that is set but has no effect, unless a control or a `set` fault can meet its prerequisite.
pub(crate) fn no_effect_notices(document: &Document, scenario: &Scenario) -> Vec<Notice> {
    // Serialise the scenario lazily, because doing so takes longer than the rest of planning.
    let json = LazyCell::new(|| scenario.write());
    let mutable_paths = LazyCell::new(|| variable_paths(scenario));
    let mut notices: Vec<Notice> = Vec::new();
    for_each_prerequisite(document.value(), &mut |owner, key, (_, conditions, reason)| {
        if any_may_hold(conditions, owner, &json, &mutable_paths)
            || !is_set_deliberately(document, scenario, &json, owner, key)
        {
            return;
        }
        let path = format!("{owner}.{key}");
        if notices.iter().all(|earlier| earlier.path != path) {
            let problem = format!("has no effect {reason}");
            let advice = "change that, or remove this setting".to_owned();
            notices.push(Notice { path, problem, advice });
        }
    });
    // In a challenge, drop notices about locked settings, because the user cannot change them.
    if let Some(challenge) = document.challenge().filter(|_| !notices.is_empty()) {
        let covers = |rule: &str, path: &str| {
            challenge::matches_path(rule, path) || challenge::matches_ancestor(rule, path)
        };
        notices.retain(|notice| {
            challenge.editable.iter().any(|rule| covers(&rule.path, &notice.path))
        });
    }
    notices
}

/// Returns true if the key appears to be set deliberately. A value equal to the default counts only if it is a non-zero duration or percentage (`base:
/// 100ms`) and its object does not list every key.
fn is_set_deliberately(
    document: &Document,
    scenario: &Scenario,
    json: &Value,
    owner: &str,
    key: &str,
) -> bool {
    let path = format!("{owner}.{key}");
    let (Some(value), Some(param)) =
        (value_at(json, &path), parameter::find_param(scenario, &path))
    else {
        return false;
    };
    let key_count =
        |root| value_at(root, owner).and_then(Value::as_object).map(serde_json::Map::len);
    let is_quantity = matches!(param.kind, Kind::Time | Kind::Share) && is_truthy(value);
    *value != param.default || is_quantity && key_count(document.value()) < key_count(json)
}

/// The paths that `set` faults change. A disabled fault counts if there are controls, which may enable it.
fn paths_set_by_faults(scenario: &Scenario) -> Vec<&str> {
    let faults =
        scenario.faults.iter().filter(|fault| fault.is_enabled() || !scenario.controls.is_empty());
    faults
        .filter_map(|fault| match &fault.kind {
            FaultKind::Set(set) => Some(set.path.as_str()),
            _ => None,
        })
        .collect()
}

/// Returns the paths that `set` faults, controls, story steps and claims can change.
fn variable_paths(scenario: &Scenario) -> Vec<&str> {
    let mut paths = paths_set_by_faults(scenario);
    let mut maps: Vec<_> = scenario.story.tries.0.iter().map(|step| &step.set).collect();
    maps.extend(scenario.claims.iter().map(|claim| &claim.set));
    for control in &scenario.controls {
        paths.extend(control.path.iter().chain(&control.also).map(String::as_str));
        maps.extend(control.options.iter().map(|option| &option.set));
    }
    for map in maps {
        paths.extend(map.keys().map(String::as_str));
    }
    paths
}

/// Returns true if a `set` fault, control, story step or claim changes a value at, above or below any of `patterns`. In a pattern, `*` matches any
/// key.
pub(crate) fn is_variable(scenario: &Scenario, patterns: &[&str]) -> bool {
    let paths = variable_paths(scenario);
    patterns
        .iter()
        .any(|pattern| overlaps_any_path(&pattern.split('.').collect::<Vec<_>>(), None, &paths))
}

/// Returns true if one of `conditions` holds for the object at `owner`, or could hold because it depends on one of `mutable_paths`.
fn any_may_hold(
    conditions: &[Condition],
    owner: &str,
    json: &Value,
    mutable_paths: &[&str],
) -> bool {
    let name = owner.split('.').nth(1).unwrap_or_default();
    conditions.iter().any(|condition| {
        let (Has(scope, path) | Lacks(scope, path) | Is(scope, path, _) | IsNot(scope, path, _)) =
            condition;
        let mut parts: Vec<_> = owner.split('.').collect();
        match scope {
            Scope::Own => {}
            Scope::Parent => drop(parts.pop()),
            Scope::Root => parts.clear(),
            Scope::Link => parts = vec!["network", "links", name],
            Scope::IncomingCall => parts = vec!["calls", "*"],
        }
        parts.extend(path.split('.'));
        let callee = matches!(scope, Scope::IncomingCall).then_some(name);
        let is_met = |value: &Value| match condition {
            Has(..) | Lacks(..) => is_truthy(value),
            Is(.., words) | IsNot(.., words) => words.contains(&&*input_text(value)),
        };
        any_match_at(json, &parts, callee, &is_met) == matches!(condition, Has(..) | Is(..))
            || overlaps_any_path(&parts, callee, mutable_paths)
    })
}

/// With a `callee`, `*` matches only the calls to it.
fn segment_matches(part: &str, callee: Option<&str>, key: &str) -> bool {
    part == key
        || part == "*" && (callee.is_none() || key.split_once("->").map(|(_, to)| to) == callee)
}

fn overlaps_any_path(parts: &[&str], callee: Option<&str>, paths: &[&str]) -> bool {
    let overlaps = |path: &&str| {
        parts.iter().zip(path.split('.')).all(|(part, key)| segment_matches(part, callee, key))
    };
    paths.iter().any(overlaps)
}

fn any_match_at(
    value: &Value,
    parts: &[&str],
    callee: Option<&str>,
    is_met: &dyn Fn(&Value) -> bool,
) -> bool {
    let Some((part, rest)) = parts.split_first() else {
        return is_met(value);
    };
    let child_matches = |inner: &Value| any_match_at(inner, rest, callee, is_met);
    match value {
        Value::Object(map) if *part == "*" => map
            .iter()
            .any(|(key, inner)| segment_matches(part, callee, key) && child_matches(inner)),
        Value::Array(items) if *part == "*" => items.iter().any(child_matches),
        _ => value_at(value, part).is_some_and(child_matches),
    }
}

fn is_truthy(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(is_on) => *is_on,
        Value::Number(number) => number.as_f64() != Some(0.0),
        Value::String(text) => !matches!(text.as_str(), "0s" | "0%"),
        Value::Array(items) => !items.is_empty(),
        Value::Object(map) => !map.is_empty(),
    }
}
