//! The standard terms of canonical keys, for everything that users read: messages, labels and the text of a new design.

use serde_json::Value;

use super::paths::fault_target;
use super::table::{KEYS, PATH_MAPS};
use super::{Context, normalized};
use crate::scenario::pattern::each_value;

/// A canonical dotted path in standard terms: `faults.0.lasts` becomes `faults.0.duration`.
///
/// It needs no scenario, because no renamed key has another meaning in another kind of node, fault or mode.
pub fn standard_path(path: &str) -> String {
    spell(path, &|owner, parent| {
        let mut owner = owner.iter().filter(|part| !part.contains('='));
        let is_next = |part: &&str| {
            owner
                .next()
                .is_some_and(|segment| *segment == "*" || segment == part)
        };
        parent.iter().all(is_next) && owner.next().is_none()
    })
}

/// Tests whether a pattern matches a canonical path.
type Matcher<'a> = &'a dyn Fn(&'static [&'static str], &[&str]) -> bool;

fn spell(path: &str, matches: Matcher<'_>) -> String {
    let parts: Vec<_> = path.split('.').collect();
    let mut spelled = parts.clone();
    for (depth, part) in spelled.iter_mut().enumerate() {
        let standard = KEYS.iter().find_map(|(owner, keys)| {
            let key = keys.iter().find(|key| key.canonical == *part)?;
            matches(owner, &parts[..depth]).then_some(key.preferred)
        });
        *part = standard.unwrap_or(part);
    }
    spelled.join(".")
}

/// A canonical scenario with the standard term for each key, also in the paths that it contains.
pub fn standardized(scenario: &Value) -> Value {
    let mut standard = scenario.clone();
    for pattern in PATH_MAPS {
        each_value(&mut standard, pattern, &mut |map| {
            let overrides = &map.clone();
            let context = Context {
                scenario,
                overrides,
            };
            let entry = |(path, value): (&String, &Value)| {
                let mut value = value.clone();
                // A name without a dot may be a control.
                if !path.contains('.') {
                    return (path.clone(), value);
                }
                context.standard_keys(path, &mut value);
                if let Some(target) = fault_target(path, &mut value) {
                    *target = context.standard_path(target);
                }
                (context.standard_path(path), value)
            };
            if let Some(entries) = overrides.as_object() {
                *map = entries.iter().map(entry).collect();
            }
        });
    }
    for section in ["controls", "faults"] {
        each_value(&mut standard, &[section, "*"], &mut |item| {
            let overrides = &item["when"].clone();
            let context = Context {
                scenario,
                overrides,
            };
            for pattern in [&["path"][..], &["also", "*"]] {
                each_value(item, pattern, &mut |path| {
                    if let Value::String(path) = path {
                        *path = context.standard_path(path);
                    }
                });
            }
        });
    }
    Context::of(scenario).standard_keys("", &mut standard);
    // An invalid scenario may have a key beside its alias.
    let is_same = normalized(standard.clone()).is_ok_and(|read| read == *scenario);
    if is_same { standard } else { scenario.clone() }
}

/// A new entry of a canonical scenario in standard terms: its key, and its value.
pub fn standard_entry(scenario: &Value, path: &str, value: &Value) -> (String, Value) {
    let (context, mut value) = (Context::of(scenario), value.clone());
    context.standard_keys(path, &mut value);
    let path = context.standard_path(path);
    (
        path.rsplit('.').next().unwrap_or_default().to_owned(),
        value,
    )
}

impl Context<'_> {
    fn standard_path(self, path: &str) -> String {
        spell(path, &|owner, parent| self.matches(owner, parent))
    }

    /// Renames the keys of a value at a canonical path. Inner objects come first, because patterns use canonical keys.
    fn standard_keys(self, path: &str, value: &mut Value) {
        let path: Vec<_> = path.split_terminator('.').collect();
        for (owner, keys) in KEYS.iter().rev() {
            let Some(rest) = self.below(owner, &path) else {
                continue;
            };
            each_value(value, rest, &mut |object| {
                for key in *keys {
                    if let Some(entry) = object
                        .as_object_mut()
                        .and_then(|fields| fields.remove(key.canonical))
                    {
                        object[key.preferred] = entry;
                    }
                }
            });
        }
    }
}
