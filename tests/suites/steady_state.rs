//! The steady state of a system does not depend on its past. Two seeded properties check that, over every node kind, store mode and policy:
//!
//! - [`recovery`]: at low load, with timeouts and cancellation, results return to normal after any short fault.
//! - [`settling`]: long after a `set`, the system behaves as one that started with the new value.
//!
//! `exceptions.json` lists the cases in which a real system also depends on its past. The tests run one round of cases per 25 `NETSPLIT_SEEDS`.
//! `NETSPLIT_CASE` selects cases by a substring of their name.

mod designs;
mod recovery;
mod settling;

use std::collections::BTreeMap;

use netsplit_engine::observer::EvaluationContext;
use netsplit_scenario::evaluation;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::Value;

/// The metrics that cover only the measurement window, each with its absolute and relative tolerance.
const METRIC_TOLERANCES: [(&str, f64, f64); 13] = [
    ("availability", 0.03, 0.0),
    ("fallbacks", 0.03, 0.0),
    ("stale_reads", 0.06, 0.2),
    ("stale_answers", 0.06, 0.2),
    ("hit_ratio", 0.08, 0.0),
    ("sagas_compensated", 0.05, 0.0),
    ("offered", 0.5, 0.2),
    ("mean", 0.003, 0.25),
    ("saga_p99", 0.05, 0.5),
    ("event_mean", 0.01, 0.3),
    ("outbox_p99", 0.05, 0.5),
    ("projection_mean", 0.02, 0.3),
    ("amplification", 0.0, 0.1),
];

/// The results of a run in its measurement window, each with its tolerance.
#[derive(PartialEq)]
struct WindowResults(BTreeMap<String, (f64, f64)>);

impl WindowResults {
    fn measure(document: &Document, seed: u32) -> Self {
        let plan = labs::plan(document).expect("a valid scenario");
        let recording = labs::record(document, seed);
        let ids = METRIC_TOLERANCES.map(|(id, ..)| id);
        let metrics = evaluation::measure(&EvaluationContext::new(&plan, &recording), Some(&ids));
        let mut results = BTreeMap::new();
        for (id, absolute, relative) in METRIC_TOLERANCES {
            let value =
                metrics.iter().find(|metric| metric.id == id).and_then(|metric| metric.value);
            results
                .extend(value.map(|value| (id.to_owned(), (value, absolute + relative * value))));
        }
        // Also compare the attempts on each route: stalled or endless background work shows up in no metric.
        for (route, series) in plan.shape.topology.routes.iter().zip(&recording.routes) {
            let attempts = series.window.attempts as f64;
            results.insert(route.name.clone(), (attempts, 15.0 + 0.25 * attempts));
        }
        Self(results)
    }

    /// The results that are out of tolerance, by name and direction.
    fn differences(&self, expected: &Self) -> BTreeMap<(String, bool), String> {
        let differences = expected.0.iter().filter_map(|(name, &(expected, tolerance))| {
            let actual = self.0.get(name).map_or(0.0, |(value, _)| *value);
            let text = format!("{name}: expected {expected:.3}, found {actual:.3}");
            ((actual - expected).abs() > tolerance)
                .then(|| ((name.clone(), actual > expected), text))
        });
        differences.collect()
    }
}

/// Two scenarios that must end in the same steady state.
struct ScenarioPair {
    name: String,
    disturbed: Document,
    reference: Document,
    /// The scenario without the `set` fault. If the disturbed run matches it but not the reference, the `set` was ignored.
    without_set_fault: Option<Document>,
    /// A difference counts if it occurs on each of these seeds.
    seeds: std::ops::Range<u32>,
}

impl ScenarioPair {
    fn consistent_differences(&self) -> Vec<String> {
        let compare_on_seed = |seed| {
            let [actual, expected] = [&self.disturbed, &self.reference]
                .map(|document| WindowResults::measure(document, seed));
            let mut differences = actual.differences(&expected);
            if actual != expected
                && self
                    .without_set_fault
                    .as_ref()
                    .is_some_and(|document| WindowResults::measure(document, seed) == actual)
            {
                differences.insert((String::new(), true), "no effect".to_owned());
            }
            differences
        };
        let mut differences = compare_on_seed(self.seeds.start);
        for seed in self.seeds.clone().skip(1) {
            if !differences.is_empty() {
                let seed_differences = compare_on_seed(seed);
                differences.retain(|key, _| seed_differences.contains_key(key));
            }
        }
        differences.into_values().collect()
    }

    /// Whether `exception` excuses a difference. The case name must contain every entry of `case`, and `results`, if present, must list the result.
    fn is_excepted(&self, difference: &str, exception: &Value) -> bool {
        let texts =
            |key: &str| exception[key].as_array().into_iter().flatten().filter_map(Value::as_str);
        assert!(exception["why"].is_string(), "an exception needs a reason");
        texts("case").all(|part| part.split('|').any(|option| self.name.contains(option)))
            && (exception["results"].is_null()
                || texts("results").any(|name| difference.starts_with(name)))
    }
}

/// The seeds of one case. They depend only on its name, so a new design or parameter changes no other case.
fn case_seeds(name: &str) -> impl Iterator<Item = u32> + use<> {
    let hash = name.bytes().fold(0, |hash, byte| (hash * 131 + u32::from(byte)) % 1_000_003);
    (0..netsplit_tests::seeds(1).div_ceil(25)).map(move |round| hash + 1_000_003 * round)
}

fn read_fixture(file: &str) -> Value {
    let path = format!("{}/suites/{file}", env!("CARGO_MANIFEST_DIR"));
    serde_json::from_str(&std::fs::read_to_string(path).expect("the file exists"))
        .expect("valid JSON")
}

fn assert_same_steady_state(cases: impl ParallelIterator<Item = ScenarioPair>) {
    let exceptions = read_fixture("steady_state/exceptions.json");
    let exceptions = exceptions.as_array().expect("a list");
    let name_filter = std::env::var("NETSPLIT_CASE").ok();
    let case_fails = |case: ScenarioPair| {
        let run = std::panic::AssertUnwindSafe(|| case.consistent_differences());
        let mut differences =
            std::panic::catch_unwind(run).unwrap_or_else(|_| vec!["panicked".to_owned()]);
        differences.retain(|difference| {
            !exceptions.iter().any(|exception| case.is_excepted(difference, exception))
        });
        if !differences.is_empty() {
            println!(
                "{}, seed {}: {}\n{}",
                case.name,
                case.seeds.start,
                differences.join("; "),
                case.disturbed.text()
            );
        }
        !differences.is_empty()
    };
    let selected_cases =
        cases.filter(|case| name_filter.as_ref().is_none_or(|part| case.name.contains(part)));
    let results: Vec<_> = selected_cases.map(case_fails).collect();
    println!("{} cases", results.len());
    assert_ne!(results, [] as [bool; 0]);
    assert_eq!(results.iter().filter(|fails| **fails).count(), 0);
}
