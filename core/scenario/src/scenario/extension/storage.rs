//! Stores the values of extensions inside a `Scenario`.
//!
//! Released programs plan a `Scenario` without its `Document`, so the values must travel in it. It is exhaustive and has no private
//! state, so each value that differs from its default is a reserved entry of `provenance`: `$setting "<path>" <JSON>`. `v` records that
//! there are such entries, so the planner notices if a program clears the map. Neither appears in a document.

use netsplit_base::params::{Field, Issues, Path};
use serde_json::{Map, Value};

use crate::scenario::{Provenance, Scenario};

const PREFIX: &str = "$setting ";

/// The `v` of a scenario that has entries.
const EXTENDED: u32 = u32::MAX;

const ADVICE: &str = "change this scenario through its `Document`";

/// Extension values that differ from their defaults, by path.
pub type Settings = Map<String, Value>;

/// The entries for the paths that start with `path`.
fn entries<'a>(scenario: &'a Scenario, path: &str) -> impl Iterator<Item = &'a str> {
    let mut prefix = format!("{PREFIX}{}", Value::from(path));
    prefix.pop();
    let from = scenario.provenance.range(prefix.clone()..);
    from.map_while(move |(entry, _)| entry.starts_with(&prefix).then_some(entry.as_str()))
}

fn entry(path: &str, value: &Value) -> String {
    format!("{PREFIX}{} {value}", Value::from(path))
}

pub(super) fn store(scenario: &mut Scenario, settings: &Settings) {
    for (path, value) in settings {
        scenario.v = EXTENDED;
        scenario
            .provenance
            .insert(entry(path, value), Provenance::Declared);
    }
}

/// The stored values whose paths start with `path`.
pub(super) fn below(scenario: &Scenario, path: &str) -> Settings {
    if scenario.provenance.is_empty() {
        return Settings::new();
    }
    let parse = |entry: &str| {
        let (path, value) = entry[PREFIX.len()..].split_once("\" ")?;
        Some((path[1..].to_owned(), serde_json::from_str(value).ok()?))
    };
    entries(scenario, path).filter_map(parse).collect()
}

/// Removes the entries of these values from a scenario's JSON.
pub(super) fn erase<'a>(
    written: &mut Value,
    settings: impl Iterator<Item = (&'a String, &'a Value)>,
) {
    for (path, value) in settings {
        if let Some(provenance) = written["provenance"].as_object_mut() {
            provenance.remove(&entry(path, value));
        }
    }
}

/// Refuses an entry that was read from JSON. Writing a scenario leaves one only if its owner is missing.
pub(super) fn refuse_entries(scenario: &Scenario, issues: &mut Issues) {
    if let Some(entry) = entries(scenario, "").next() {
        let setting: String = entry[PREFIX.len()..]
            .chars()
            .filter(|c| !c.is_control())
            .take(200)
            .collect();
        let problem = format!(
            "expected the object that the setting {setting} belongs to, found none; {ADVICE}"
        );
        issues.add(&Path::root().child("provenance"), problem);
    }
}

/// Refuses a scenario from which a program has removed the entries, or the owner of one.
pub(crate) fn check(scenario: &Scenario, issues: &mut Issues) {
    if entries(scenario, "").next().is_some() {
        Scenario::read(&scenario.write(), &Path::root(), issues);
    } else if scenario.v == EXTENDED {
        let problem = format!(
            "expected the `$setting` entries that this scenario was read with, found none; {ADVICE}"
        );
        issues.add(&Path::root().child("provenance"), problem);
    }
}
