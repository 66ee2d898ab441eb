//! Resolves aliases in the paths that appear in controls, `set` faults, claims, story steps and provenance.

use netsplit_base::params::{Issues, Path, shorten};
use serde_json::{Map, Value};

use super::table::{PATH_MAPS, TARGET_PATHS};
use super::{AliasResolver, duplicate_key_error};
use crate::scenario::pattern::Segment::Any;
use crate::scenario::pattern::each_value;

/// Normalises embedded paths, and the values set at them, in one top-level section or in all sections. Returns an issue for each duplicate path.
pub(in crate::scenario) fn normalize_paths(
    scenario: &mut Value,
    only_section: Option<&str>,
) -> Issues {
    let mut issues = Issues::default();
    for name in ["faults", "controls", "claims", "story", "introduction", "provenance"] {
        let section =
            scenario.get_mut(name).filter(|_| only_section.is_none_or(|selected| selected == name));
        let Some(mut section) = section.map(Value::take) else {
            continue;
        };
        for pattern in PATH_MAPS.iter().filter(|pattern| pattern[0].matches_key(name)) {
            each_value(&mut section, &pattern[1..], &mut |map| {
                normalize_path_map(scenario, name, map, &mut issues);
            });
        }
        if matches!(name, "faults" | "controls") {
            each_value(&mut section, &[Any], &mut |item| {
                normalize_targets(scenario, item);
            });
        }
        scenario[name] = section;
    }
    issues
}

/// Normalises the targets of a control or a `set` fault.
pub(in crate::scenario) fn normalize_targets(scenario: &Value, item: &mut Value) {
    let overrides = &item["when"].clone();
    let context = AliasResolver { scenario, overrides };
    for pattern in TARGET_PATHS {
        each_value(item, pattern, &mut |path| {
            if let Value::String(path) = path {
                *path = context.resolve_path(path);
            }
        });
    }
    if let (Value::String(path), Some(value)) = (item["path"].clone(), item.get_mut("value")) {
        context.normalize_value(&path, value);
    }
}

/// Returns `value` as a mutable string if `path` addresses the `path` key of a `set` fault.
pub(super) fn fault_path_mut<'a>(path: &str, value: &'a mut Value) -> Option<&'a mut String> {
    match (&path.split('.').collect::<Vec<_>>()[..], value) {
        (["faults", _, "path"], Value::String(target)) => Some(target),
        _ => None,
    }
}

fn normalize_path_map(scenario: &Value, section: &str, map: &mut Value, issues: &mut Issues) {
    let Value::Object(entries) = &*map else {
        return;
    };
    let resolver = AliasResolver { scenario, overrides: map };
    let mut normalized = Map::new();
    for (name, value) in entries {
        let mut path = name.clone();
        let mut value = value.clone();
        // A name without a dot may be a control. `apply` resolves it when the setting is used.
        let is_path = section == "controls" || name.contains('.');
        if section == "provenance" {
            path = resolver.resolve_path(name);
        } else if is_path {
            path = resolver.resolve_path(name);
            resolver.normalize_value(&path, &mut value);
            if let Some(target) = fault_path_mut(&path, &mut value) {
                *target = resolver.resolve_path(target);
            }
        }
        if path != *name && (entries.contains_key(&path) || normalized.contains_key(&path)) {
            issues.add(
                &Path::root().child(section),
                duplicate_key_error(&shorten(name), &shorten(&path)),
            );
            path.clone_from(name);
        }
        normalized.insert(path, value);
    }
    *map = Value::Object(normalized);
}
