//! Evaluates nginx variables that `set` assigns a constant value, or that `map` and `geo` define.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::config_import::directive::Directive;

/// Limits both the number of assignments in scope and the length of a value, in bytes.
const MAX_SIZE: usize = 256;

/// Maximum number of maps that are evaluated for one text. Maps may refer to each other in a cycle.
const MAX_LOOKUPS: usize = 32;

/// The assignments in scope, in order. A value is `None` if it depends on a condition.
#[derive(Clone, Default)]
pub(super) struct Variables(Rc<Vec<(String, Option<String>)>>);

impl Variables {
    /// Adds the assignments of a block.
    pub(super) fn add_assignments(&mut self, block: &[Directive]) {
        for directive in block {
            self.assign(directive, false);
            if directive.name == "if" {
                for inner in &directive.block {
                    self.assign(inner, true);
                }
            }
        }
    }

    fn assign(&mut self, directive: &Directive, is_conditional: bool) {
        let name = directive.arg(0).trim_start_matches('$');
        if directive.name != "set" || name.len() > MAX_SIZE {
            return;
        }
        let value = Some(self.substitute(directive.arg(1)));
        let value = value.filter(|value| !is_conditional && value.len() <= MAX_SIZE);
        let assignments = Rc::make_mut(&mut self.0);
        if assignments.len() == MAX_SIZE {
            assignments.remove(0);
        }
        assignments.push((name.to_owned(), value));
    }

    /// The text with each variable replaced by its value, if that is known.
    pub(super) fn substitute(&self, text: &str) -> String {
        substitute(text, |name| self.0.iter().rfind(|(variable, _)| variable == name)?.1.clone())
    }
}

/// The text with each `$name` and `${name}` replaced by its value, if it has one.
fn substitute(text: &str, mut value_of: impl FnMut(&str) -> Option<String>) -> String {
    let mut parts = text.splitn(MAX_SIZE, '$');
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let name_end = part.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let braced = part.strip_prefix('{').and_then(|rest| rest.split_once('}'));
        let (name, rest) = braced.unwrap_or(part.split_at(name_end.unwrap_or(part.len())));
        match value_of(name) {
            Some(value) => result.extend([&value, rest]),
            None => result.extend(["$", part]),
        }
    }
    result
}

/// The `map` and `geo` blocks, by the variable that each defines.
#[derive(Default)]
pub(super) struct Maps(BTreeMap<String, Map>);

struct Map {
    source: String,
    /// The values by pattern, including `default`.
    values: BTreeMap<String, String>,
    /// All distinct values that contain a variable, joined with spaces and truncated.
    values_with_variables: String,
}

impl Maps {
    /// Adds the maps of a block and of its `http` and `stream` blocks.
    pub(super) fn add_maps(&mut self, block: &[Directive]) {
        for directive in block {
            let (source, name) = match (directive.name.as_str(), &directive.args[..]) {
                ("map", [source, name]) => (truncated(source), name),
                ("geo", [.., name]) => ("$remote_addr".to_owned(), name),
                ("http" | "stream", _) => {
                    self.add_maps(&directive.block);
                    continue;
                }
                _ => continue,
            };
            let map = Map::new(source, &directive.block);
            self.0.insert(name.trim_start_matches('$').to_owned(), map);
        }
    }

    /// Expands the mapped variables in `text` as for a request that matches no pattern.
    pub(super) fn default_value(&self, text: &str) -> String {
        self.expand(text, false, &mut { MAX_LOOKUPS })
    }

    /// Expands the mapped variables in `text` into all the nginx variables that their values may contain.
    pub(super) fn possible_variables(&self, text: &str) -> String {
        self.expand(text, true, &mut { MAX_LOOKUPS })
    }

    fn expand(&self, text: &str, uses_all_values: bool, lookups_left: &mut usize) -> String {
        substitute(text, |name| {
            let map = self.0.get(name)?;
            *lookups_left = lookups_left.checked_sub(1)?;
            if uses_all_values {
                return Some(self.expand(&map.values_with_variables, true, lookups_left));
            }
            let source = self.expand(&map.source, false, lookups_left);
            let value = map.values.get(&source).or(map.values.get("default"));
            Some(self.expand(value.map_or("", String::as_str), false, lookups_left))
        })
    }
}

impl Map {
    fn new(source: String, entries: &[Directive]) -> Self {
        let parse_entry = |entry: &Directive| {
            let pattern = entry.name.as_str();
            let value = entry.arg(0);
            // A regular expression capture contains part of the map's source variable.
            let uses_capture =
                pattern.starts_with('~') && pattern.contains('(') && value.contains('$');
            let value = if uses_capture { format!("{value} {source}") } else { value.to_owned() };
            let pattern = if pattern == "0.0.0.0/0" { "default" } else { pattern };
            (pattern.to_owned(), truncated(&value))
        };
        let values: BTreeMap<_, _> = entries.iter().map(parse_entry).collect();
        let variables = values.values().filter(|value| value.contains('$'));
        let variables: BTreeSet<_> = variables.map(String::as_str).collect();
        Self {
            source,
            values_with_variables: truncated(&Vec::from_iter(variables).join(" ")),
            values,
        }
    }
}

fn truncated(text: &str) -> String {
    text.chars().take(MAX_SIZE).collect()
}
