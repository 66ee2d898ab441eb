//! Tests against closed-form results: the formulas behind the validation table, and a few checks that do not fit in that table.
//!
//! Each quantity is measured on several seeds. It passes if its mean is within `MAX_STANDARD_ERRORS` standard errors of the theoretical value, and the
//! standard error is small enough to be meaningful. A mismatch is a finding to investigate. `docs/validation.md` lists the calibrated rows.

mod elections;
mod formulas;
mod loops;
mod outages;

use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;

const SEED_COUNT: u32 = 10;
const MAX_STANDARD_ERRORS: f64 = 4.0;

/// The largest acceptable standard error, relative to the expected value. With a larger error, almost any result would pass.
const MAX_RELATIVE_ERROR: f64 = 0.05;

/// A function that measures one quantity in a run.
type MeasureFn<'a> = &'a dyn Fn(&Run) -> f64;

/// Runs a scenario on every seed.
fn run_all_seeds(document: &Document) -> Vec<Run> {
    let run = |seed| {
        let run = labs::run(document, seed);
        assert_eq!(run.summary.truncated, None, "a run cut short measures something else");
        run
    };
    (1..=SEED_COUNT).map(run).collect()
}

/// Asserts that each quantity matches theory. An entry of `figures` has a name, the theoretical value, and a function that measures it.
fn assert_matches_theory(system: &str, runs: &[Run], figures: &[(&str, f64, MeasureFn<'_>)]) {
    for (name, expected, measure) in figures {
        let measurements: Vec<_> = runs.iter().map(measure).collect();
        let (mean, error) = mean_and_error(&measurements);
        println!("{system}, {name}: expected {expected:.6}, measured {mean:.6} +- {error:.6}");
        assert!(
            error <= MAX_RELATIVE_ERROR * expected,
            "{system}, {name}: {mean} +- {error} says too little"
        );
        assert!(
            (mean - expected).abs() <= MAX_STANDARD_ERRORS * error + 1e-9,
            "{system}, {name}: expected {expected}, measured {mean} +- {error}"
        );
    }
}

/// Mean of independent measurements, and its standard error.
fn mean_and_error(readings: &[f64]) -> (f64, f64) {
    let count = readings.len() as f64;
    let mean = readings.iter().sum::<f64>() / count;
    let sum_of_squares: f64 =
        readings.iter().map(|reading| (reading - mean) * (reading - mean)).sum();
    (mean, (sum_of_squares / (count - 1.0) / count).sqrt())
}

/// A metric of a run.
fn metric(run: &Run, id: &str) -> f64 {
    let metric = run.summary.metric(id).and_then(|metric| metric.value);
    metric.unwrap_or_else(|| panic!("{id} was not measured"))
}
