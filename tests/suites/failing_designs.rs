//! Every verdict fails on a small design, and no change that leaves the harm in place makes it pass.
//!
//! Each YAML file in `failing_designs/` maps the name of a case to these keys:
//!
//! | key | value |
//! |---|---|
//! | `design` | a scenario whose `slos` list the verdicts that it fails, and whose `duration` is in whole seconds |
//! | `fix` | optional: values by path, with which those verdicts pass |
//! | `inconclusive` | optional: `true` if the verdicts cannot prove the harm, and so must be inconclusive |
//! | `liveness` | optional: `true` if more time may repair the harm, which skips the longer run |
//!
//! `NETSPLIT_CASE=TEXT` selects cases by `file/name`. A verdict that no design can fail has a bug in `planted_bugs` instead.

mod variations;

use std::collections::BTreeSet;
use std::path::Path;
use std::{env, fs};

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_formats::input::scenario_json;
use netsplit_scenario::evaluation;
use netsplit_scenario::scenario::strict_json;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Map, Value};

use crate::planted_bugs;

const FAILED: &[CheckOutcome] = &[CheckOutcome::No];
const INCONCLUSIVE: &[CheckOutcome] = &[CheckOutcome::Undecided];
const NOT_PASSED: &[CheckOutcome] = &[CheckOutcome::No, CheckOutcome::Undecided];
const PASSED: &[CheckOutcome] = &[CheckOutcome::Yes];

fn cases() -> Vec<(String, Value)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("suites/failing_designs");
    let paths = fs::read_dir(folder).expect("a folder").map(|file| file.expect("a file").path());
    let mut cases = Vec::new();
    for path in paths.filter(|path| path.extension().is_some_and(|suffix| suffix == "yaml")) {
        let file = path.file_stem().expect("a name").to_string_lossy();
        let json = scenario_json(&fs::read_to_string(&path).expect("a text"));
        let json = json.unwrap_or_else(|error| panic!("{file}: {error:?}"));
        let json = strict_json(&json);
        let named: Map<String, Value> = serde_json::from_str(&json).expect("cases by name");
        cases.extend(named.into_iter().map(|(name, case)| (format!("{file}/{name}"), case)));
    }
    cases
}

fn verdicts_of(design: &Value) -> Vec<&str> {
    let slos = design["slos"].as_array().expect("a list of verdicts");
    slos.iter().map(|slo| slo.as_str().expect("a verdict")).collect()
}

/// Describes each verdict of a design that does not apply, or has none of the `allowed` outcomes.
fn wrong_verdicts(design: &Value, fix: &Value, allowed: &[CheckOutcome]) -> Vec<String> {
    let mut document = labs::document(design.clone());
    for (path, value) in fix.as_object().into_iter().flatten() {
        document.set(path, value.clone()).expect("a path");
    }
    let plan = match labs::plan(&document) {
        Ok(plan) => plan,
        Err(issues) => return vec![format!("refused: {issues}")],
    };
    let ids = verdicts_of(design);
    let recording = labs::record(&document, 1);
    let facts = EvaluationContext::new(&plan, &recording);
    let verdicts = evaluation::check(&facts, &|id| ids.contains(&id));
    let describe = |id: &&str| match verdicts.iter().find(|verdict| verdict.id == *id) {
        Some(verdict) if allowed.contains(&verdict.holds) => None,
        Some(verdict) => Some(format!("{id} is {:?}: {}", verdict.holds, verdict.says)),
        None => Some(format!("{id} does not apply")),
    };
    ids.iter().filter_map(describe).collect()
}

/// Fails with the problems that `check` finds in the selected cases.
fn check_cases(check: impl Fn(&Value) -> Vec<String> + Sync) {
    let selection = env::var("NETSPLIT_CASE").unwrap_or_default();
    let selected = cases().into_par_iter().filter(|(name, _)| name.contains(&selection));
    let problems: Vec<_> = selected
        .flat_map_iter(|(name, case)| {
            check(&case).into_iter().map(move |problem| format!("{name}: {problem}"))
        })
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn wrong_passes(case: &Value, vary: fn(Value) -> Value) -> Vec<String> {
    wrong_verdicts(&vary(case["design"].clone()), &Value::Null, NOT_PASSED)
}

#[test]
fn each_design_fails_its_verdicts() {
    check_cases(|case| {
        let expected = if case["inconclusive"] == true { INCONCLUSIVE } else { FAILED };
        wrong_verdicts(&case["design"], &Value::Null, expected)
    });
}

#[test]
fn each_fixed_design_passes() {
    check_cases(|case| match &case["fix"] {
        Value::Null => Vec::new(),
        fix => wrong_verdicts(&case["design"], fix, PASSED),
    });
}

#[test]
fn an_idle_replica_hides_no_failure() {
    check_cases(|case| wrong_passes(case, variations::with_idle_replica));
}

#[test]
fn a_pass_through_service_hides_no_failure() {
    check_cases(|case| wrong_passes(case, variations::with_pass_through));
}

#[test]
fn an_unrelated_failing_call_hides_no_failure() {
    check_cases(|case| wrong_passes(case, variations::with_failing_call));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_longer_run_hides_no_safety_violation() {
    check_cases(|case| match case["liveness"] {
        Value::Bool(true) => Vec::new(),
        _ => wrong_passes(case, variations::with_longer_run),
    });
}

#[test]
fn every_verdict_has_a_failing_design_or_a_planted_bug() {
    let mut cases = cases();
    cases.retain(|(_, case)| case["inconclusive"] != true);
    let mut tested: BTreeSet<_> =
        cases.iter().flat_map(|(_, case)| verdicts_of(&case["design"])).collect();
    tested.extend(planted_bugs::BUGS.map(|bug| bug.0));
    let catalogue: BTreeSet<_> = evaluation::verdicts().map(|verdict| verdict.id).collect();
    let unmatched: Vec<_> = catalogue.symmetric_difference(&tested).collect();
    assert!(unmatched.is_empty(), "{unmatched:?}");
}
