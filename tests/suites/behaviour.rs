//! Small scenarios with results derived by hand, from the files in `tests/behaviour`.
//!
//! A case has a `name`, the derivation (`why`), a `scenario`, and either the objectives that must pass (`expect`) or part of
//! the message that refuses it (`error`). It may also list verdicts or SLOs that must fail (`fails`) or be
//! `inconclusive`, and part of a `notice` that the run must report. `zero` lists metrics that must be 0, for a run without a
//! successful request: there, an objective on such a metric is inconclusive. So is an upper bound on a duration that the end of the run
//! cuts off, which `at_most` gives instead. The scenario's own `objectives` need not pass; they enable the verdicts that apply only on request.

use std::fs;

use netsplit_core::experiment;
use netsplit_core::summary::{Holds, Summary};
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

fn cases() -> Vec<Value> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/behaviour");
    let files = fs::read_dir(folder).expect("the folder exists");
    let read = |file: std::io::Result<fs::DirEntry>| {
        let path = file.expect("a file").path();
        let text = fs::read_to_string(&path).expect("text");
        serde_json::from_str::<Vec<Value>>(&text)
            .unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    };
    files.flat_map(read).collect()
}

/// The metrics that are missing, or above their bound in `at_most`.
fn exceeded(case: &Value, summary: &Summary) -> Vec<(String, String)> {
    let bounds = case["at_most"].as_object().into_iter().flatten();
    let check = |(id, bound): (&String, &Value)| {
        let value = summary.metric(id).and_then(|metric| metric.value);
        (value.is_none() || value > bound.as_f64()).then(|| (id.clone(), format!("{value:?}")))
    };
    bounds.filter_map(check).collect()
}

/// What is wrong with the result of a case, if anything.
fn problem(case: &Value) -> Option<String> {
    let wanted = case["expect"].as_array().into_iter().flatten();
    let objectives: Vec<_> = wanted.map(|want| json!({ "want": want })).collect();
    let error = case["error"].as_str();
    if !case["why"].is_string() || objectives.is_empty() == error.is_none() {
        return Some("a case needs `why`, and either `expect` or `error`".to_owned());
    }
    let mut scenario = case["scenario"].clone();
    scenario["v"] = json!(1);
    scenario["title"] = case["name"].clone();
    let enabling = case["scenario"]["objectives"]
        .as_array()
        .into_iter()
        .flatten();
    scenario["objectives"] = enabling.chain(&objectives).cloned().collect();
    match (experiment::run(&labs::document(scenario), 1), error) {
        (Ok(_), Some(_)) => Some("it was accepted".to_owned()),
        (Ok(run), None) => {
            let mut broken = labs::broken(&run);
            let optional = case["scenario"]["objectives"].as_array();
            broken.retain(|(want, _)| {
                optional
                    .into_iter()
                    .flatten()
                    .all(|slo| slo["want"] != *want)
            });
            for (key, holds) in [("fails", Holds::No), ("inconclusive", Holds::Undecided)] {
                for id in case[key].as_array().into_iter().flatten() {
                    let mut verdicts = run.summary.verdicts.iter();
                    let mut slos = run.summary.objectives.iter();
                    if !verdicts.any(|verdict| *id == verdict.id && verdict.holds == holds)
                        && !slos.any(|slo| *id == slo.want && slo.holds == holds)
                    {
                        broken.push((id.to_string(), format!("expected {holds:?}")));
                    }
                }
            }
            for id in case["zero"].as_array().into_iter().flatten() {
                let metric = run.summary.metrics.iter().find(|metric| *id == metric.id);
                // By its bits, because -0.0 equals 0.0.
                if metric.and_then(|metric| metric.value).map(f64::to_bits) != Some(0) {
                    broken.push((id.to_string(), "expected 0".to_owned()));
                }
            }
            broken.extend(exceeded(case, &run.summary));
            if let Some(notice) = case["notice"].as_str()
                && !run
                    .summary
                    .notices
                    .iter()
                    .any(|reported| reported.contains(notice))
            {
                broken.push((notice.to_owned(), "expected this notice".to_owned()));
            }
            (!broken.is_empty()).then(|| format!("{broken:?}"))
        }
        (Err(issues), Some(error)) if issues.to_string().contains(error) => None,
        (Err(issues), _) => Some(issues.to_string()),
    }
}

#[test]
fn every_case_has_its_derived_result() {
    let cases = cases();
    assert!(!cases.is_empty());
    let failed = |case: &Value| Some(format!("{}: {}", case["name"], problem(case)?));
    let failed: Vec<_> = cases.par_iter().filter_map(failed).collect();
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}
