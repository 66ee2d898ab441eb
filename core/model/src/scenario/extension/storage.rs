//! Stores the values of extensions inside a `Scenario`.
//!
//! Released programs plan a `Scenario` without its `Document`, so the values must travel in it. It is exhaustive and has no private
//! state, so each value that differs from its default is a reserved entry of `provenance`: `$setting "<path>" <JSON>`. `v` records that
//! there are such entries, so the planner notices if a program clears the map. Neither appears in a document.

use netsplit_base::params::{Field, Issues, Path};
use serde_json::Value;

use crate::scenario::{Provenance, Scenario};

const PREFIX: &str = "$setting ";

/// The `v` of a scenario that has entries.
const EXTENDED: u32 = u32::MAX;

const ADVICE: &str = "change this scenario through its `Document`";

fn prefix(path: &str) -> String {
    format!("{PREFIX}{} ", Value::from(path))
}

/// The first entry that starts with a prefix.
fn entry<'a>(scenario: &'a Scenario, prefix: &str) -> Option<&'a str> {
    let (entry, _) = scenario.provenance.range(prefix.to_owned()..).next()?;
    entry.starts_with(prefix).then_some(entry)
}

pub(super) fn insert(scenario: &mut Scenario, path: &str, value: &Value) {
    scenario.v = EXTENDED;
    scenario
        .provenance
        .insert(format!("{}{value}", prefix(path)), Provenance::Declared);
}

/// The entry for a path, and its value.
pub(super) fn get<'a>(scenario: &'a Scenario, path: &str) -> Option<(&'a str, Value)> {
    let prefix = prefix(path);
    let entry = entry(scenario, &prefix)?;
    Some((entry, serde_json::from_str(&entry[prefix.len()..]).ok()?))
}

pub(super) fn is_empty(scenario: &Scenario) -> bool {
    entry(scenario, PREFIX).is_none()
}

/// Refuses an entry that was read from JSON. Writing a scenario leaves one only if its owner is missing.
pub(super) fn refuse_entries(scenario: &Scenario, issues: &mut Issues) {
    if let Some(entry) = entry(scenario, PREFIX) {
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
    if !is_empty(scenario) {
        Scenario::read(&scenario.write(), &Path::root(), issues);
    } else if scenario.v == EXTENDED {
        let problem = format!(
            "expected the `$setting` entries that this scenario was read with, found none; {ADVICE}"
        );
        issues.add(&Path::root().child("provenance"), problem);
    }
}
