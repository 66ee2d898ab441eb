//! Validates the `challenge` section.

use netsplit_base::params::{Field, Issues, Kind, Object, Param, Path, shorten};
use serde_json::Value;

use super::{CHALLENGE_KEY, Challenge, ChallengeSection, Editable, matches_ancestor};
use crate::scenario::{Call, Scenario, defaults, unknown_path_error};

/// The maximum combined number of `editable` entries and their `values`. Checking each value parses the scenario again.
const MAX_EDITABLE_ENTRIES: usize = 200;

/// Keys that require an explicit `values` list, because a solution could otherwise use them to skip work or avoid its cost.
const RESTRICTED_KEYS: [&str; 6] = ["kind", "price", "handlers", "steps", "fallback", "to"];

/// Validates the `challenge` section while the scenario's top-level object is being parsed.
pub(in crate::scenario) fn check_section(
    object: &mut Object<'_>,
    source: &Value,
    scenario: Option<&Scenario>,
    root: &Path,
    issues: &mut Issues,
) {
    let challenge =
        ChallengeSection::read_fields(object, issues).and_then(|section| section.challenge);
    let Some((challenge, scenario)) = challenge.zip(scenario) else {
        return;
    };
    let challenge = challenge.with_canonical_paths(source);
    if scenario.objectives.is_empty() {
        let problem = "expected at least one SLO in a challenge, found none";
        issues.add(&root.child("objectives"), problem);
    }
    let rules = &challenge.editable;
    let path = root.child(CHALLENGE_KEY).child("editable");
    let entry_count: usize = rules.iter().map(|rule| 1 + rule.values.len()).sum();
    if !(1..=MAX_EDITABLE_ENTRIES).contains(&entry_count) {
        let problem = format!(
            "expected 1 to {MAX_EDITABLE_ENTRIES} settings and values, found {entry_count}"
        );
        return issues.add(&path, problem);
    }
    for (index, rule) in rules.iter().enumerate() {
        if let Err(problem) = check_rule(rule, &challenge, scenario) {
            issues.add(&path.child(&index.to_string()), problem);
        }
    }
}

fn check_rule(rule: &Editable, challenge: &Challenge, scenario: &Scenario) -> Result<(), String> {
    let path_error =
        |expected| Err(format!("expected {expected}, found \"{}\"", shorten(&rule.path)));
    let keys: Vec<_> = rule.path.split('.').collect();
    if !matches!(keys[..], ["nodes" | "calls", _, ..] | ["workload", _, "to"]) {
        return path_error(
            "a path under nodes or calls (load, faults, network and SLOs are always locked)",
        );
    }
    let has_values = !rule.values.is_empty();
    if keys[if has_values { 1 } else { 2 }..].contains(&"*") {
        return path_error("* only as the name of a node or call, and not with `values`");
    }
    let kind = first_matching_param(scenario, &rule.path).map(|param| param.kind);
    let needs_values = keys.get(2).is_none_or(|key| RESTRICTED_KEYS.contains(key))
        || kind == Some(Kind::Distribution);
    if needs_values && !has_values {
        return path_error(
            "`values` for a whole node or call, a handler, a fallback, a price or a service time",
        );
    }
    // The path may not exist yet if it belongs to a node or policy that the solution is allowed to add.
    let mut rules = challenge.editable.iter();
    let is_parent_rule = |other: &Editable| matches_ancestor(&other.path, &rule.path);
    match kind {
        Some(kind) => rule.numeric_range(kind).map(drop),
        None if needs_values || rules.any(is_parent_rule) => Ok(()),
        None => Err(unknown_path_error(scenario, &rule.path)),
    }
}

/// The declaration of the first setting that a path matches.
pub(crate) fn first_matching_param(scenario: &Scenario, path: &str) -> Option<Param> {
    let keys: Vec<_> = path.split('.').collect();
    let name = *keys.get(1)?;
    let rest = &keys[2..];
    let is_match = |candidate: &&String| name == "*" || *candidate == name;
    let find_param = |entry: &String| scenario.find(&[&[keys[0], entry], rest].concat());
    let names = scenario.nodes.keys().chain(scenario.calls.keys());
    names.filter(is_match).find_map(find_param).or_else(|| {
        let is_node = |endpoint| scenario.nodes.contains_key(endpoint);
        let is_call = name == "*" || name.contains("->") && name.split("->").all(is_node);
        (keys[0] == "calls" && is_call).then(|| defaults::<Call>().find(rest))?
    })
}

impl Editable {
    /// Returns `min` and `max` as numbers in the unit of `kind`.
    pub(crate) fn numeric_range(&self, kind: Kind) -> Result<(f64, f64), String> {
        let parse_bound = |value: &Option<Value>, default| match value {
            Some(value) => kind.magnitude(value),
            None => Some(default),
        };
        let range = parse_bound(&self.min, 0.0).zip(parse_bound(&self.max, f64::INFINITY));
        range.filter(|(min, max)| min <= max).ok_or_else(|| {
            let path = shorten(&self.path);
            let found = self.range_text();
            format!("expected `min` and `max` in the unit of {path} and in order, found {found}")
        })
    }
}
