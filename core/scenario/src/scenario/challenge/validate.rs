//! Validates the `challenge` section.

use netsplit_base::params::{Field, Issues, Kind, Object, Param, Path, shorten};
use serde_json::Value;

use super::{Challenge, Editable, KEY, Section, contains};
use crate::scenario::{Call, Scenario, defaults, unknown_path};

/// Limits the entries of `editable` plus their `values`, because checking a value parses the scenario.
const MAX_ENTRIES: usize = 200;

/// Keys that would let a solution skip work or avoid its cost.
const NEED_VALUES: [&str; 6] = ["kind", "price", "handlers", "steps", "fallback", "to"];

/// Validates the challenge of a scenario whose top level is being read.
pub(in crate::scenario) fn check(
    object: &mut Object<'_>,
    source: &Value,
    scenario: Option<&Scenario>,
    root: &Path,
    issues: &mut Issues,
) {
    let challenge = Section::read_fields(object, issues).and_then(|section| section.challenge);
    let Some((challenge, scenario)) = challenge.zip(scenario) else {
        return;
    };
    let challenge = challenge.canonical(source);
    if scenario.objectives.is_empty() {
        let problem = "expected at least one SLO in a challenge, found none";
        issues.add(&root.child("objectives"), problem);
    }
    let (rules, path) = (&challenge.editable, root.child(KEY).child("editable"));
    let entries: usize = rules.iter().map(|rule| 1 + rule.values.len()).sum();
    if !(1..=MAX_ENTRIES).contains(&entries) {
        let problem = format!("expected 1 to {MAX_ENTRIES} settings and values, found {entries}");
        return issues.add(&path, problem);
    }
    for (index, rule) in rules.iter().enumerate() {
        if let Err(problem) = check_rule(rule, &challenge, scenario) {
            issues.add(&path.child(&index.to_string()), problem);
        }
    }
}

fn check_rule(rule: &Editable, challenge: &Challenge, scenario: &Scenario) -> Result<(), String> {
    let refuse = |wanted| {
        Err(format!(
            "expected {wanted}, found \"{}\"",
            shorten(&rule.path)
        ))
    };
    let keys: Vec<_> = rule.path.split('.').collect();
    if !matches!(keys[..], ["nodes" | "calls", _, ..] | ["workload", _, "to"]) {
        return refuse(
            "a path under nodes or calls (load, faults, network and SLOs are always locked)",
        );
    }
    let has_values = !rule.values.is_empty();
    if keys[if has_values { 1 } else { 2 }..].contains(&"*") {
        return refuse("* only as the name of a node or call, and not with `values`");
    }
    let kind = declaration(scenario, &rule.path).map(|param| param.kind);
    let needs_values =
        keys.get(2).is_none_or(|key| NEED_VALUES.contains(key)) || kind == Some(Kind::Distribution);
    if needs_values && !has_values {
        return refuse(
            "`values` for a whole node or call, a handler, a fallback, a price or a service time",
        );
    }
    // The settings of a node or policy that a solution may add do not exist yet.
    let mut others = challenge.editable.iter();
    let is_addable = |other: &Editable| contains(&other.path, &rule.path);
    match kind {
        Some(kind) => rule.range(kind).map(drop),
        None if needs_values || others.any(is_addable) => Ok(()),
        None => Err(unknown_path(scenario, &rule.path)),
    }
}

/// The declaration of the first setting that a path matches.
pub(crate) fn declaration(scenario: &Scenario, path: &str) -> Option<Param> {
    let keys: Vec<_> = path.split('.').collect();
    let (name, rest) = (*keys.get(1)?, &keys[2..]);
    let is_match = |candidate: &&String| name == "*" || *candidate == name;
    let find = |entry: &String| scenario.find(&[&[keys[0], entry], rest].concat());
    let names = scenario.nodes.keys().chain(scenario.calls.keys());
    names.filter(is_match).find_map(find).or_else(|| {
        let is_node = |end| scenario.nodes.contains_key(end);
        let is_call = name == "*" || name.contains("->") && name.split("->").all(is_node);
        (keys[0] == "calls" && is_call).then(|| defaults::<Call>().find(rest))?
    })
}

impl Editable {
    /// The magnitudes of `min` and `max`.
    pub(crate) fn range(&self, kind: Kind) -> Result<(f64, f64), String> {
        let end = |value: &Option<Value>, default| match value {
            Some(value) => kind.magnitude(value),
            None => Some(default),
        };
        let range = end(&self.min, 0.0).zip(end(&self.max, f64::INFINITY));
        range.filter(|(min, max)| min <= max).ok_or_else(|| {
            let (path, found) = (shorten(&self.path), self.range_text());
            format!("expected `min` and `max` in the unit of {path} and in order, found {found}")
        })
    }
}
