//! Aliases: standard terms and other accepted spellings of keys and options.
//!
//! A [`Document`](super::Document) replaces each alias with the *canonical* spelling when it is read or edited, so other code never sees aliases. An
//! alias applies only at a specific place in the scenario, so user-chosen names are never rewritten.

mod drafts;
mod paths;
mod schema;
pub(crate) mod shorthands;
pub(crate) mod standard;
pub(crate) mod table;

use netsplit_base::params::{Issues, is_same_term, option_of};
use serde_json::{Map, Value};

use super::document::child_value;
use super::part_slider::migration::with_slider_index;
use super::pattern::Segment::{Any, At};
use super::pattern::{NODES, Pattern, each_value};
use super::products;
pub(super) use paths::{normalize_paths, normalize_targets};
pub(super) use schema::{annotate_spellings, expand_aliases};
use table::{KEYS, Key, OPTIONS};

/// Resolves `key` to its canonical spelling if it is an alias, and otherwise returns it unchanged. `parent` is the canonical path of
/// the object that contains the key.
///
/// `scenario` is used only to look up tags, such as a node's `kind`, so it may contain aliases or be invalid.
pub fn canonical_key<'a>(scenario: &Value, parent: &[&str], key: &'a str) -> &'a str {
    AliasResolver::without_overrides(scenario).resolve_key(parent, key)
}

/// A dotted path in canonical spelling: `slos.0.want` becomes `objectives.0.want`.
pub fn canonical_path(scenario: &Value, path: &str) -> String {
    AliasResolver::without_overrides(scenario).resolve_path(path)
}

/// Rewrites a canonical dotted path with the key aliases used in `source`, the JSON that the user wrote. Keys that `source` lacks are
/// unchanged.
pub fn source_path(source: &Value, path: &str) -> String {
    let parts: Vec<_> = path.split('.').collect();
    let mut source_parts = parts.clone();
    let mut current = source;
    for (depth, part) in source_parts.iter_mut().enumerate() {
        if let Some(map) = current.as_object().filter(|map| !map.contains_key(*part)) {
            let alias = map.keys().find(|key| canonical_key(source, &parts[..depth], key) == *part);
            *part = alias.map_or(*part, String::as_str);
        }
        current = child_value(current, part).unwrap_or(&Value::Null);
    }
    source_parts.join(".")
}

/// The aliases in the object at a canonical path, each as `(alias, canonical key, preferred spelling)`.
pub(super) fn aliases_at(scenario: &Value, path: &[&str]) -> Vec<[&'static str; 3]> {
    let mut aliases = Vec::new();
    for (owner, keys) in KEYS {
        if AliasResolver::without_overrides(scenario).matches(owner, path) {
            for key in *keys {
                aliases
                    .extend(key.aliases.iter().map(|alias| [*alias, key.canonical, key.preferred]));
            }
        }
    }
    aliases
}

/// Returns the canonical word among `words` that the user's `text` means for the option `key`.
pub(super) fn canonical_word<'a>(key: &str, text: &str, words: &[&'a str]) -> Option<&'a str> {
    let direct_match = words.iter().find(|word| is_same_term(word, text));
    direct_match.copied().or_else(|| option_of(key, text, words))
}

/// Replaces the aliases in `value`, which is about to be set at the canonical `path`. An empty path means the whole scenario.
///
/// An alias is kept if its canonical key is also present, so that validation reports the duplicate.
pub(super) fn normalize_at(scenario: &Value, path: &str, value: &mut Value) {
    AliasResolver::without_overrides(scenario).normalize_value(path, value);
}

/// Converts a whole scenario to canonical spelling.
pub(super) fn normalize_scenario(mut scenario: Value) -> Result<Value, Issues> {
    normalize_at(&Value::Null, "", &mut scenario);
    normalize_paths(&mut scenario, None).or(scenario)
}

/// Looks up the tags, such as `kind` and `mode`, that determine which aliases apply.
#[derive(Clone, Copy)]
struct AliasResolver<'a> {
    scenario: &'a Value,
    /// Values that override the scenario, keyed by path. A control's option needs them when it changes a `mode` together with that mode's keys.
    overrides: &'a Value,
}

impl<'a> AliasResolver<'a> {
    fn without_overrides(scenario: &'a Value) -> Self {
        Self { scenario, overrides: &Value::Null }
    }

    fn tag_value(self, owner: &[&str], tag: &str) -> &'a Value {
        let mut current = self.scenario;
        let mut path = String::new();
        for part in owner.iter().chain([&tag]) {
            path.push_str(part);
            current =
                self.overrides.get(&path).or(child_value(current, part)).unwrap_or(&Value::Null);
            path.push('.');
        }
        current
    }

    /// Matches the start of `pattern` against `path`, and returns the rest of the pattern.
    fn remaining_pattern(self, mut pattern: Pattern, path: &[&str]) -> Option<Pattern> {
        for (depth, part) in path.iter().enumerate() {
            let (segment, rest) = self.strip_condition(pattern, &path[..depth])?.split_first()?;
            pattern = segment.matches_key(part).then_some(rest)?;
        }
        Some(pattern)
    }

    /// Strips a leading condition from `pattern`. Returns `None` if the object at `path` does not meet the condition.
    fn strip_condition(self, pattern: Pattern, path: &[&str]) -> Option<Pattern> {
        match pattern.first().and_then(|first| first.tag()) {
            Some(tag) => pattern[0].matches_tag(self.tag_value(path, tag)).then(|| &pattern[1..]),
            None => Some(pattern),
        }
    }

    fn matches(self, pattern: Pattern, path: &[&str]) -> bool {
        let rest =
            self.remaining_pattern(pattern, path).and_then(|rest| self.strip_condition(rest, path));
        rest.is_some_and(<[_]>::is_empty)
    }

    fn resolve_key<'k>(self, parent: &[&str], name: &'k str) -> &'k str {
        let canonical = KEYS.iter().find_map(|(owner, keys)| {
            let key = keys.iter().find(|key| key.aliases.contains(&name))?;
            self.matches(owner, parent).then_some(key.canonical)
        });
        canonical.unwrap_or(name)
    }

    fn resolve_path(self, path: &str) -> String {
        let indexed = with_slider_index(self.scenario, path);
        let mut parts = Vec::new();
        for part in indexed.as_deref().unwrap_or(path).split('.') {
            parts.push(self.resolve_key(&parts, part));
        }
        if let ["nodes", node, key @ ("replicas" | "instances")] = &mut parts[..] {
            *key = products::replica_key(&self.scenario["nodes"][*node]).unwrap_or(key);
        }
        parts.join(".")
    }

    fn normalize_value(self, path: &str, value: &mut Value) {
        let path: Vec<_> = path.split_terminator('.').collect();
        let visit_matches = |value: &mut Value, pattern, visit: &mut dyn FnMut(&mut Value)| {
            if let Some(rest) = self.remaining_pattern(pattern, &path) {
                each_value(value, rest, visit);
            }
        };
        let rewrite_drafts = |value: &mut Value, rewrites: &[drafts::Rewrite]| {
            for (owner, rewrite) in rewrites {
                visit_matches(value, owner, &mut |object| {
                    object.as_object_mut().into_iter().for_each(rewrite);
                });
            }
        };
        if value.is_object() || value.is_array() {
            products::add_implied_tags(self.scenario, &path, value);
            rewrite_drafts(value, drafts::BEFORE_ALIASES);
            for (owner, keys) in KEYS {
                visit_matches(value, owner, &mut |object| {
                    if let Value::Object(object) = object {
                        rename_aliases(object, keys);
                    }
                });
            }
            visit_matches(value, &[NODES, Any], &mut products::move_replicas);
            rewrite_drafts(value, drafts::AFTER_ALIASES);
        }
        for (owner, key, words) in OPTIONS {
            let mut normalize_spelling = |option: &mut Value| normalize_option(option, key, words);
            match path.split_last() {
                Some((last, parent)) if last == key && self.matches(owner, parent) => {
                    normalize_spelling(value);
                }
                _ => visit_matches(value, owner, &mut |object| {
                    each_value(object, &[At(key)], &mut normalize_spelling);
                }),
            }
        }
        self.expand_shorthands(&path, value);
    }
}

fn rename_aliases(object: &mut Map<String, Value>, keys: &[Key]) {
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
fn normalize_option(option: &mut Value, key: &str, words: &[&str]) {
    if let Value::Array(items) = option {
        for item in items {
            normalize_option(item, key, words);
        }
    } else if let Some(word) = option.as_str().and_then(|text| canonical_word(key, text, words)) {
        *option = word.into();
    }
}

/// Builds the error message for an alias that appears together with another spelling of the same key.
pub(super) fn duplicate_key_error(alias: &str, canonical: &str) -> String {
    format!("found both `{alias}` and another spelling of `{canonical}`; keep one of them")
}
