//! Small scenarios with results derived by hand, from the files in `tests/behaviour`.
//!
//! A case has a `name`, a derivation (`why`) and a `scenario`. It gives either the objectives that must pass (`expect`) or part of the expected error
//! message (`error`). It may also list verdicts or SLOs that must fail (`fails`) or be `inconclusive`, and part of a `notice` that the run must
//! report. Two keys check metrics directly, where an objective would be inconclusive: `zero` lists metrics that must be 0 in a run with no successful
//! request, and `at_most` bounds durations that the end of the run cuts short. The scenario's own `objectives` need not pass; they only enable opt-in
//! verdicts. `cause` names a mechanism that must explain some harm.

use std::fs;

use netsplit_analysis::diagnosis::Profiler;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::cause::Harm;
use netsplit_scenario::runner;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

fn cases() -> Vec<Value> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/behaviour");
    let files = fs::read_dir(folder).expect("the folder exists");
    let read_cases = |file: std::io::Result<fs::DirEntry>| {
        let path = file.expect("a file").path();
        let text = fs::read_to_string(&path).expect("text");
        serde_json::from_str::<Vec<Value>>(&text)
            .unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    };
    files.flat_map(read_cases).collect()
}

/// The metrics that are missing, or above their bound in `at_most`.
fn exceeded_bounds(case: &Value, summary: &Summary) -> Vec<(String, String)> {
    let bounds = case["at_most"].as_object().into_iter().flatten();
    let check_bound = |(id, bound): (&String, &Value)| {
        let value = summary.metric(id).and_then(|metric| metric.value);
        (value.is_none() || value > bound.as_f64()).then(|| (id.clone(), format!("{value:?}")))
    };
    bounds.filter_map(check_bound).collect()
}

fn has_cause(run: &runner::Run, mechanism: &Value) -> bool {
    let profile = Profiler::new(&run.plan, &run.recording, run.summary.clone(), 1).finish();
    let mut parts = Harm::ALL.iter().flat_map(|harm| profile.parts(*harm));
    parts.any(|part| serde_json::to_value(part.cause.mechanism).is_ok_and(|id| id == *mechanism))
}

/// Runs a case and describes any difference from the expected result.
fn find_mismatch(case: &Value) -> Option<String> {
    let expectations = case["expect"].as_array().into_iter().flatten();
    let objectives: Vec<_> = expectations.map(|want| json!({ "want": want })).collect();
    let expected_error = case["error"].as_str();
    if !case["why"].is_string() || objectives.is_empty() == expected_error.is_none() {
        return Some("a case needs `why`, and either `expect` or `error`".to_owned());
    }
    let mut scenario = case["scenario"].clone();
    scenario["v"] = json!(1);
    scenario["title"] = case["name"].clone();
    let own_objectives = case["scenario"]["objectives"].as_array().into_iter().flatten();
    scenario["objectives"] = own_objectives.chain(&objectives).cloned().collect();
    match (runner::run(&labs::document(scenario), 1), expected_error) {
        (Ok(_), Some(_)) => Some("it was accepted".to_owned()),
        (Ok(run), None) => {
            let mut failures = labs::broken(&run);
            let optional_slos = case["scenario"]["objectives"].as_array();
            failures.retain(|(want, _)| {
                // A case asserts a number, whatever that says about its design.
                run.summary.warning(want).is_none()
                    && optional_slos.into_iter().flatten().all(|slo| slo["want"] != *want)
            });
            for (key, holds) in
                [("fails", CheckOutcome::No), ("inconclusive", CheckOutcome::Undecided)]
            {
                for id in case[key].as_array().into_iter().flatten() {
                    let mut verdicts = run.summary.verdicts.iter();
                    let mut slos = run.summary.objectives.iter();
                    if !verdicts.any(|verdict| *id == verdict.id && verdict.holds == holds)
                        && !slos.any(|slo| *id == slo.want && slo.holds == holds)
                    {
                        failures.push((id.to_string(), format!("expected {holds:?}")));
                    }
                }
            }
            for id in case["zero"].as_array().into_iter().flatten() {
                let metric = run.summary.metrics.iter().find(|metric| *id == metric.id);
                // Compare bit patterns, because `==` would also accept -0.0.
                if metric.and_then(|metric| metric.value).map(f64::to_bits) != Some(0) {
                    failures.push((id.to_string(), "expected 0".to_owned()));
                }
            }
            failures.extend(exceeded_bounds(case, &run.summary));
            if let Some(cause) = case.get("cause").filter(|cause| !has_cause(&run, cause)) {
                failures.push((cause.to_string(), "expected this cause".to_owned()));
            }
            if let Some(notice) = case["notice"].as_str()
                && !run.summary.notices.iter().any(|reported| reported.contains(notice))
            {
                failures.push((notice.to_owned(), "expected this notice".to_owned()));
            }
            (!failures.is_empty()).then(|| format!("{failures:?}"))
        }
        (Err(issues), Some(error)) if issues.to_string().contains(error) => None,
        (Err(issues), _) => Some(issues.to_string()),
    }
}

#[test]
fn every_case_has_its_derived_result() {
    let cases = cases();
    assert_ne!(cases, [] as [serde_json::Value; 0]);
    let describe_failure =
        |case: &Value| Some(format!("{}: {}", case["name"], find_mismatch(case)?));
    let failures: Vec<_> = cases.par_iter().filter_map(describe_failure).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
