//! Each declared setting changes a result in the direction that its description states.
//!
//! The files in `directions/` map the name of a situation to a `design`, which is built from the recipes of `docs/one-page.md`, and its `cases`.
//!
//! | key of a case | value |
//! |---|---|
//! | `set` | the setting under test, by its path below the situation's `at` |
//! | `given` | optional: values that both runs have, by their paths below `at`, or by full paths |
//! | `raises` or `lowers` | a metric |
//!
//! `NETSPLIT_CASE=TEXT` selects cases by their situation and path.

use std::collections::BTreeMap;
use std::path::Path;
use std::{env, fs};

use netsplit_formats::input::scenario_json;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::settings::{Role, Setting};
use netsplit_scenario::scenario::{Document, strict_json};
use rayon::prelude::*;
use serde_json::{Value, json};

const SEEDS: [u32; 2] = [1, 2];
/// The ratio by which the metric must change on every seed.
const MIN_CHANGE: f64 = 0.005;

/// As in Kubernetes, this setting accepts only its default.
const FIXED_SETTING: &str = "nodes.*.liveness.successes";

struct Case {
    name: String,
    path: String,
    before: Document,
    after: Document,
    metric: String,
    raises: bool,
}

impl Case {
    fn new(name: &str, situation: &Value, case: &Value) -> Self {
        let at = situation["at"].as_str().expect(name);
        let by_full_path = |values: &Value| -> BTreeMap<String, Value> {
            let entries = values.as_object().into_iter().flatten();
            let resolve = |(path, value): (&String, &Value)| {
                let is_full = Setting::sections().any(|it| path.split('.').next() == Some(it));
                (if is_full { path.clone() } else { format!("{at}.{path}") }, value.clone())
            };
            entries.map(resolve).collect()
        };
        let changed = |mut document: Document, values: &Value| {
            for (path, value) in by_full_path(values) {
                document.set(&path, value).unwrap_or_else(|issue| panic!("{case}: {issue}"));
            }
            document
        };
        let metric = case.get("raises").unwrap_or(&case["lowers"]).as_str().expect(name);
        let mut design = situation["design"].clone();
        design["v"] = 1.into();
        // Some metrics are measured only for an SLO.
        design["objectives"] = json!([{ "want": format!("{metric} >= 0") }]);
        let before = changed(Document::from_value(design).expect(name), &case["given"]);
        let (path, _) = by_full_path(&case["set"]).pop_first().expect(name);
        Self {
            name: format!("{name}: {path}"),
            path,
            after: changed(before.clone(), &case["set"]),
            before,
            metric: metric.to_owned(),
            raises: case.get("raises").is_some(),
        }
    }

    fn check(&self, seed: u32) -> Result<(), String> {
        let measure = |document| {
            let summary = runner::summarise(document, seed).map_err(|it| it.to_string())?;
            let value = summary.metric(&self.metric).and_then(|metric| metric.value);
            value.ok_or(format!("{} has no value", self.metric))
        };
        let (before, after) = (measure(&self.before)?, measure(&self.after)?);
        let gain = if self.raises { after - before } else { before - after };
        if gain > MIN_CHANGE * before.max(after) {
            return Ok(());
        }
        Err(format!("{} goes from {before} to {after} on seed {seed}", self.metric))
    }
}

fn cases() -> Vec<Case> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("suites/settings/directions");
    let mut cases = Vec::new();
    for file in fs::read_dir(folder).expect("a folder") {
        let text = fs::read_to_string(file.expect("a file").path()).expect("text");
        let json = scenario_json(&text).expect("it is YAML");
        let json = strict_json(&json);
        let situations: BTreeMap<String, Value> = serde_json::from_str(&json).expect("a map");
        for (name, situation) in &situations {
            let rows = situation["cases"].as_array().expect(name);
            cases.extend(rows.iter().map(|case| Case::new(name, situation, case)));
        }
    }
    cases
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_setting_moves_its_metric_in_the_stated_direction() {
    let filter = env::var("NETSPLIT_CASE").unwrap_or_default();
    let failure = |case: &Case| {
        let cause = SEEDS.into_iter().try_for_each(|seed| case.check(seed)).err()?;
        Some(format!("{}: {cause}", case.name))
    };
    let cases = cases();
    let selected = cases.par_iter().filter(|case| case.name.contains(&filter));
    let failures: Vec<_> = selected.filter_map(failure).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn each_declared_setting_has_a_case() {
    let cases = cases();
    // A case for a key also covers the objects around it.
    let tested: Vec<_> = cases
        .iter()
        .flat_map(|case| {
            let ends = case.path.match_indices('.').map(|(end, _)| end).chain([case.path.len()]);
            ends.filter_map(|end| Setting::in_design(case.after.value(), &case.path[..end]))
        })
        .collect();
    let choices = Setting::all()
        .iter()
        .filter(|it| matches!(it.role, Role::Policy | Role::Guarantee | Role::Size))
        .filter(|it| it.pattern != FIXED_SETTING);
    let untested: Vec<_> = choices.filter(|it| !tested.contains(it)).map(|it| it.pattern).collect();
    assert!(untested.is_empty(), "add cases to tests/suites/settings/directions: {untested:?}");
}
