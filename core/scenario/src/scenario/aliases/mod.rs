//! Aliases: standard terms and other accepted spellings of keys and options.
//!
//! A [`Document`](super::Document) replaces each alias with the *canonical* spelling when it is read or edited, so no other code
//! sees one. Each alias belongs to one place in the scenario, so names that a user chose are never rewritten.

mod paths;
mod schema;
pub(crate) mod shorthands;
pub(crate) mod standard;
#[doc(hidden)]
pub(crate) mod table;

use netsplit_base::params::{Issues, is_same_term, option_of};
use serde_json::{Map, Value};

use super::document::step;
use super::pattern::{Pattern, admits, each_value};
pub(super) use paths::{normalize_paths, normalize_targets};
pub(super) use schema::{annotate, expand};
use table::{KEYS, Key, OPTIONS};

/// Resolves `key` to its canonical spelling if it is an alias, and otherwise returns it unchanged. `parent` is the canonical path of
/// the object that contains the key.
///
/// `scenario` is used only to look up tags, such as a node's `kind`, so it may contain aliases or be invalid.
pub fn canonical_key<'a>(scenario: &Value, parent: &[&str], key: &'a str) -> &'a str {
    Context::of(scenario).key(parent, key)
}

/// A dotted path in canonical spelling: `slos.0.want` becomes `objectives.0.want`.
pub fn canonical_path(scenario: &Value, path: &str) -> String {
    Context::of(scenario).path(path)
}

/// Rewrites a canonical dotted path with the key aliases used in `source`, the JSON that the user wrote. Keys that `source` lacks are
/// unchanged.
pub fn source_path(source: &Value, path: &str) -> String {
    let parts: Vec<_> = path.split('.').collect();
    let (mut spelled, mut here) = (parts.clone(), source);
    for (depth, part) in spelled.iter_mut().enumerate() {
        if let Some(map) = here.as_object().filter(|map| !map.contains_key(*part)) {
            let alias = map
                .keys()
                .find(|key| canonical_key(source, &parts[..depth], key) == *part);
            *part = alias.map_or(*part, String::as_str);
        }
        here = step(here, part).unwrap_or(&Value::Null);
    }
    spelled.join(".")
}

/// The aliases in the object at a canonical path, each as `(alias, canonical key, preferred spelling)`.
pub(super) fn of_object(scenario: &Value, path: &[&str]) -> Vec<[&'static str; 3]> {
    let mut aliases = Vec::new();
    for (owner, keys) in KEYS {
        if Context::of(scenario).matches(owner, path) {
            for key in *keys {
                aliases.extend(
                    key.aliases
                        .iter()
                        .map(|alias| [*alias, key.canonical, key.preferred]),
                );
            }
        }
    }
    aliases
}

/// The canonical value of the option `key` that a user's text stands for.
pub(super) fn canonical_word<'a>(key: &str, text: &str, words: &[&'a str]) -> Option<&'a str> {
    let same = words.iter().find(|word| is_same_term(word, text));
    same.copied().or_else(|| option_of(key, text, words))
}

/// Replaces the aliases in a value that is to be set at a canonical path. The path of a whole scenario is empty.
///
/// An alias stays if its key is given too, so that reading the scenario reports it.
pub(super) fn normalize(scenario: &Value, path: &str, value: &mut Value) {
    Context::of(scenario).value(path, value);
}

/// A whole scenario in canonical spelling.
pub(super) fn normalized(mut scenario: Value) -> Result<Value, Issues> {
    normalize(&Value::Null, "", &mut scenario);
    normalize_paths(&mut scenario, None).or(scenario)
}

/// The source of the tags that decide which aliases apply.
#[derive(Clone, Copy)]
struct Context<'a> {
    scenario: &'a Value,
    /// Values by path that take precedence: an option of a control may change a `mode` together with that mode's keys.
    overrides: &'a Value,
}

impl<'a> Context<'a> {
    fn of(scenario: &'a Value) -> Self {
        Self {
            scenario,
            overrides: &Value::Null,
        }
    }

    fn tag(self, owner: &[&str], tag: &str) -> &'a Value {
        let (mut here, mut path) = (self.scenario, String::new());
        for part in owner.iter().chain([&tag]) {
            path.push_str(part);
            here = self
                .overrides
                .get(&path)
                .or(step(here, part))
                .unwrap_or(&Value::Null);
            path.push('.');
        }
        here
    }

    /// The rest of a pattern whose start matches a path.
    fn below(self, mut pattern: Pattern, path: &[&str]) -> Option<Pattern> {
        for (depth, part) in path.iter().enumerate() {
            let (first, rest) = self
                .after_condition(pattern, &path[..depth])?
                .split_first()?;
            pattern = (*first == "*" || first == part).then_some(rest)?;
        }
        Some(pattern)
    }

    /// A pattern without its leading condition, unless the object at `path` fails it.
    fn after_condition(self, pattern: Pattern, path: &[&str]) -> Option<Pattern> {
        match pattern.first().and_then(|first| first.split_once('=')) {
            Some((tag, condition)) => {
                admits(tag, condition, self.tag(path, tag)).then(|| &pattern[1..])
            }
            None => Some(pattern),
        }
    }

    fn matches(self, pattern: Pattern, path: &[&str]) -> bool {
        let rest = self
            .below(pattern, path)
            .and_then(|rest| self.after_condition(rest, path));
        rest.is_some_and(<[_]>::is_empty)
    }

    fn key<'k>(self, parent: &[&str], name: &'k str) -> &'k str {
        let canonical = KEYS.iter().find_map(|(owner, keys)| {
            let key = keys.iter().find(|key| key.aliases.contains(&name))?;
            self.matches(owner, parent).then_some(key.canonical)
        });
        canonical.unwrap_or(name)
    }

    fn path(self, path: &str) -> String {
        let mut parts = Vec::new();
        for part in path.split('.') {
            parts.push(self.key(&parts, part));
        }
        parts.join(".")
    }

    fn value(self, path: &str, value: &mut Value) {
        let path: Vec<_> = path.split_terminator('.').collect();
        let visit_matches = |value: &mut Value, pattern, visit: &mut dyn FnMut(&mut Value)| {
            if let Some(rest) = self.below(pattern, &path) {
                each_value(value, rest, visit);
            }
        };
        if value.is_object() || value.is_array() {
            for (owner, keys) in KEYS {
                visit_matches(value, owner, &mut |object| {
                    if let Value::Object(object) = object {
                        rename(object, keys);
                    }
                });
            }
        }
        for (owner, key, words) in OPTIONS {
            let mut respell = |option: &mut Value| respell(option, key, words);
            match path.split_last() {
                Some((last, parent)) if last == key && self.matches(owner, parent) => {
                    respell(value);
                }
                _ => visit_matches(value, owner, &mut |object| {
                    each_value(object, &[key], &mut respell);
                }),
            }
        }
        self.shorthands(&path, value);
    }
}

fn rename(object: &mut Map<String, Value>, keys: &[Key]) {
    for key in keys {
        for alias in key.aliases {
            if !object.contains_key(key.canonical)
                && let Some(value) = object.remove(*alias)
            {
                object.insert(key.canonical.to_owned(), value);
            }
        }
    }
}

/// Gives an option, or each option in a list, its canonical spelling.
fn respell(option: &mut Value, key: &str, words: &[&str]) {
    if let Value::Array(items) = option {
        for item in items {
            respell(item, key, words);
        }
    } else if let Some(word) = option
        .as_str()
        .and_then(|text| canonical_word(key, text, words))
    {
        *option = word.into();
    }
}

/// The error for an alias beside another spelling of its key.
pub(super) fn duplicate(alias: &str, canonical: &str) -> String {
    format!("found both `{alias}` and another spelling of `{canonical}`; keep one of them")
}
