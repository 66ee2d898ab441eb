//! Prerequisites (needs): the settings without which a key has no effect.
//!
//! Each row of the table yields the notice of a run and of `lint`, a sentence in the reference, and the greyed field of the inspector.

mod table;

use std::cell::LazyCell;

use netsplit_base::params::{Field, Kind, item_name};
use netsplit_engine::plan::Notice;
use serde_json::Value;

use super::document::get;
use super::pattern::{each_path, each_schema};
use super::typed::typed;
use super::{Document, FaultKind, Scenario, challenge, parameter};
use table::{NEEDS, Need};

/// Adds each need to the description of its keys.
pub(super) fn describe(schema: &mut Value) {
    for (owner, needs) in NEEDS {
        each_schema(schema, owner, &mut |object| {
            for (keys, _, words) in *needs {
                for key in keys.split(' ') {
                    if let Some(Value::String(help)) =
                        object.pointer_mut(&format!("/properties/{key}/description"))
                    {
                        *help = format!("{help} It has no effect {words}.");
                    }
                }
            }
        });
    }
}

/// Calls `visit` with the path of the object, the key and the need, for each key of `scenario` that has a need.
fn each_need(scenario: &Value, visit: &mut dyn FnMut(&str, &str, &Need)) {
    for (pattern, needs) in NEEDS {
        each_path(scenario, pattern, &mut String::new(), &mut |owner| {
            let object = get(scenario, owner).unwrap_or(&Value::Null);
            // Controls and the inspector refer to a fault by its name.
            let name = item_name(object).filter(|_| pattern[0] == "faults");
            let named = name.map(|name| format!("faults.{name}"));
            let owner = named.as_deref().unwrap_or(owner);
            for need in *needs {
                for key in need.0.split(' ').filter(|key| object.get(key).is_some()) {
                    visit(owner, key, need);
                }
            }
        });
    }
}

/// The path of each parameter that has no effect now, whether or not the document sets it, with the reason as a sentence. The object
/// at `part`, such as a call, is included even if the document omits it.
pub fn inactive_parameters(document: &Document, part: &str) -> Vec<(String, String)> {
    let Ok(scenario) = parameter::create_parents(&mut document.clone(), &format!("{part}.")) else {
        return Vec::new();
    };
    let (full, variable, mut inactive) = (scenario.write(), fault_paths(&scenario), Vec::new());
    each_need(&full, &mut |owner, key, (_, condition, words)| {
        if !may_hold(condition, owner, &full, &variable) {
            inactive.push((format!("{owner}.{key}"), format!("No effect {words}.")));
        }
    });
    inactive
}

/// A notice for each key that is set but has no effect, unless a control or a `set` fault can meet its prerequisite.
pub(crate) fn notices(document: &Document, scenario: &Scenario) -> Vec<Notice> {
    // Writing a scenario takes longer than the rest of planning.
    let (full, variable) = (
        LazyCell::new(|| scenario.write()),
        LazyCell::new(|| variable_paths(scenario)),
    );
    let mut notices: Vec<Notice> = Vec::new();
    each_need(
        document.value(),
        &mut |owner, key, (_, condition, words)| {
            if may_hold(condition, owner, &full, &variable)
                || !is_chosen(document, scenario, &full, owner, key)
            {
                return;
            }
            let path = format!("{owner}.{key}");
            if notices.iter().all(|earlier| earlier.path != path) {
                let (problem, advice) = (
                    format!("has no effect {words}"),
                    "change that, or remove this setting".to_owned(),
                );
                notices.push(Notice {
                    path,
                    problem,
                    advice,
                });
            }
        },
    );
    // The solver of a challenge can do nothing about a locked setting.
    if let Some(challenge) = document.challenge().filter(|_| !notices.is_empty()) {
        let covers = |rule: &str, path: &str| {
            challenge::matches(rule, path) || challenge::contains(rule, path)
        };
        notices.retain(|notice| {
            challenge
                .editable
                .iter()
                .any(|rule| covers(&rule.path, &notice.path))
        });
    }
    notices
}

/// True if a key was set deliberately. A default value counts only if it is a quantity, as in `base: 100ms`, and the object was not
/// written out in full.
fn is_chosen(
    document: &Document,
    scenario: &Scenario,
    full: &Value,
    owner: &str,
    key: &str,
) -> bool {
    let path = format!("{owner}.{key}");
    let (Some(value), Some(param)) = (get(full, &path), parameter::find(scenario, &path)) else {
        return false;
    };
    let count = |root| {
        get(root, owner)
            .and_then(Value::as_object)
            .map(serde_json::Map::len)
    };
    let is_quantity = matches!(param.kind, Kind::Time | Kind::Share) && is_on(value);
    *value != param.default || is_quantity && count(document.value()) < count(full)
}

/// The paths that `set` faults change. A disabled fault counts if there are controls, which may enable it.
fn fault_paths(scenario: &Scenario) -> Vec<&str> {
    let faults = scenario
        .faults
        .iter()
        .filter(|fault| fault.is_enabled() || !scenario.controls.is_empty());
    faults
        .filter_map(|fault| match &fault.kind {
            FaultKind::Set(set) => Some(set.path.as_str()),
            _ => None,
        })
        .collect()
}

/// The paths that `set` faults, controls, tries and claims change.
fn variable_paths(scenario: &Scenario) -> Vec<&str> {
    let mut paths = fault_paths(scenario);
    let mut maps: Vec<_> = scenario
        .story
        .tries
        .0
        .iter()
        .map(|step| &step.set)
        .collect();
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

/// True if a `set` fault, control, try or claim changes something at, above or below one of these paths, in which `*` matches any key.
pub(crate) fn is_variable(scenario: &Scenario, patterns: &[&str]) -> bool {
    let paths = variable_paths(scenario);
    patterns
        .iter()
        .any(|pattern| overlaps(&pattern.split('.').collect::<Vec<_>>(), "", &paths))
}

/// True if a condition holds for the object at `owner`, or reads one of the `variable` paths.
fn may_hold(condition: &str, owner: &str, full: &Value, variable: &[&str]) -> bool {
    let name = owner.split('.').nth(1).unwrap_or_default();
    condition.split(" | ").any(|term| {
        let test = term.trim_start_matches('!');
        let (path, words) = test.split_once('=').unwrap_or((test, ""));
        let mut parts: Vec<_> = owner
            .split('.')
            .filter(|_| !path.starts_with('/'))
            .collect();
        for part in path.trim_start_matches('/').split('.') {
            match part {
                "^" => drop(parts.pop()),
                "$" => parts.push(name),
                _ => parts.push(part),
            }
        }
        let is_met = |value: &Value| match words {
            "" => is_on(value),
            _ => words.split('|').any(|word| word == typed(value)),
        };
        any_at(full, &parts, name, &is_met) != term.starts_with('!')
            || overlaps(&parts, name, variable)
    })
}

fn matches(part: &str, name: &str, key: &str) -> bool {
    part == "*"
        || part == key
        || part == "*->$"
            && key
                .split_once("->")
                .is_some_and(|(_, callee)| callee == name)
}

fn overlaps(parts: &[&str], name: &str, paths: &[&str]) -> bool {
    let overlaps = |path: &&str| {
        parts
            .iter()
            .zip(path.split('.'))
            .all(|(part, key)| matches(part, name, key))
    };
    paths.iter().any(overlaps)
}

fn any_at(value: &Value, parts: &[&str], name: &str, is_met: &dyn Fn(&Value) -> bool) -> bool {
    let Some((part, rest)) = parts.split_first() else {
        return is_met(value);
    };
    let inside = |inner: &Value| any_at(inner, rest, name, is_met);
    match value {
        Value::Object(map) if part.starts_with('*') => map
            .iter()
            .any(|(key, inner)| matches(part, name, key) && inside(inner)),
        Value::Array(items) if *part == "*" => items.iter().any(inside),
        _ => get(value, part).is_some_and(inside),
    }
}

fn is_on(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(is_on) => *is_on,
        Value::Number(number) => number.as_f64() != Some(0.0),
        Value::String(text) => !matches!(text.as_str(), "0s" | "0%"),
        Value::Array(items) => !items.is_empty(),
        Value::Object(map) => !map.is_empty(),
    }
}
