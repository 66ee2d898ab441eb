//! Maps canonical (internal) keys to the standard terms that users see in messages, labels and newly written scenarios.

use serde_json::Value;

use super::paths::fault_path_mut;
use super::table::{KEYS, PATH_MAPS, TARGET_PATHS};
use super::{AliasResolver, normalize_scenario};
use crate::scenario::pattern::Segment::{Any, At};
use crate::scenario::pattern::{Pattern, each_value};

/// A canonical dotted path in standard terms: `faults.0.lasts` becomes `faults.0.duration`.
///
/// No scenario is needed, because a renamed key means the same in every kind of node, fault or mode.
pub fn standard_path(path: &str) -> String {
    preferred_path(path, &|owner, parent| {
        let mut owner = owner.iter().filter(|segment| segment.tag().is_none());
        let matches_next =
            |part: &&str| owner.next().is_some_and(|segment| segment.matches_key(part));
        parent.iter().all(matches_next) && owner.next().is_none()
    })
}

/// Tests whether a pattern matches a canonical path.
type PathMatcher<'a> = &'a dyn Fn(Pattern, &[&str]) -> bool;

fn preferred_path(path: &str, matches: PathMatcher<'_>) -> String {
    let parts: Vec<_> = path.split('.').collect();
    let mut standard_parts = parts.clone();
    for (depth, part) in standard_parts.iter_mut().enumerate() {
        let preferred_key = KEYS.iter().find_map(|(owner, keys)| {
            let key = keys.iter().find(|key| key.canonical == *part)?;
            matches(owner, &parts[..depth]).then_some(key.preferred)
        });
        *part = preferred_key.unwrap_or(part);
    }
    standard_parts.join(".")
}

/// Converts every key of a canonical scenario to its standard term, including the keys in embedded paths.
pub fn standardized(scenario: &Value) -> Value {
    let mut standard_json = scenario.clone();
    for pattern in PATH_MAPS {
        each_value(&mut standard_json, pattern, &mut |map| {
            let overrides = &map.clone();
            let context = AliasResolver { scenario, overrides };
            let standardize_entry = |(path, value): (&String, &Value)| {
                let mut value = value.clone();
                // A name without a dot may be a control.
                if !path.contains('.') {
                    return (path.clone(), value);
                }
                context.standardize_keys(path, &mut value);
                if let Some(target) = fault_path_mut(path, &mut value) {
                    *target = context.standard_path(target);
                }
                (context.standard_path(path), value)
            };
            if let Some(entries) = overrides.as_object() {
                *map = entries.iter().map(standardize_entry).collect();
            }
        });
    }
    for section in ["controls", "faults"] {
        each_value(&mut standard_json, &[At(section), Any], &mut |item| {
            let overrides = &item["when"].clone();
            let context = AliasResolver { scenario, overrides };
            for pattern in TARGET_PATHS {
                each_value(item, pattern, &mut |path| {
                    if let Value::String(path) = path {
                        *path = context.standard_path(path);
                    }
                });
            }
        });
    }
    AliasResolver::without_overrides(scenario).standardize_keys("", &mut standard_json);
    // An invalid scenario may contain both a key and its alias. Leave it unchanged if renaming does not round-trip.
    let round_trips =
        normalize_scenario(standard_json.clone()).is_ok_and(|canonical| canonical == *scenario);
    if round_trips { standard_json } else { scenario.clone() }
}

/// Returns the key and value, in standard terms, for a new entry at `path` in a canonical scenario.
pub fn standard_entry(scenario: &Value, path: &str, value: &Value) -> (String, Value) {
    let context = AliasResolver::without_overrides(scenario);
    let mut value = value.clone();
    context.standardize_keys(path, &mut value);
    let path = context.standard_path(path);
    (path.rsplit('.').next().unwrap_or_default().to_owned(), value)
}

impl AliasResolver<'_> {
    fn standard_path(self, path: &str) -> String {
        preferred_path(path, &|owner, parent| self.matches(owner, parent))
    }

    /// Renames the keys of the value at `path` to standard terms. Inner objects are renamed first, because patterns match canonical keys.
    fn standardize_keys(self, path: &str, value: &mut Value) {
        let path: Vec<_> = path.split_terminator('.').collect();
        for (owner, keys) in KEYS.iter().rev() {
            let Some(rest) = self.remaining_pattern(owner, &path) else {
                continue;
            };
            each_value(value, rest, &mut |object| {
                for key in *keys {
                    if let Some(entry) =
                        object.as_object_mut().and_then(|fields| fields.remove(key.canonical))
                    {
                        object[key.preferred] = entry;
                    }
                }
            });
        }
    }
}
