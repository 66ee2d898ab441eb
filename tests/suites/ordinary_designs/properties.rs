//! Properties of random architectures. `NETSPLIT_SEEDS` sets their number.

use netsplit_base::summary::Summary;
use netsplit_base::unit::Unit;
use netsplit_tests::architecture::architecture;
use netsplit_tests::architecture::light::LightDesign;
use netsplit_tests::seeds;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::{metric, summarise};
use crate::sample::{Sample, property_test};

/// Ratios that may exceed 1 by definition: an error budget can be overspent.
const UNBOUNDED_RATIOS: [&str; 1] = ["error_budget"];

/// Every ratio of a run with its name: metrics, utilisations, charts and curves.
fn named_ratios(summary: &Summary) -> Vec<(String, f64)> {
    let mut ratios = Vec::new();
    for metric in summary.metrics.iter().filter(|metric| metric.unit == Unit::Share) {
        ratios.extend(metric.value.map(|value| (metric.id.clone(), value)));
    }
    for node in &summary.nodes {
        ratios
            .extend(node.utilisation.map(|value| (format!("utilisation of {}", node.node), value)));
    }
    for chart in summary.charts.iter().filter(|chart| chart.unit == Unit::Share) {
        // NaN marks a gap in a chart line.
        let values =
            chart.lines.iter().flat_map(|line| &line.values).filter(|value| !value.is_nan());
        ratios.extend(values.map(|value| (format!("chart {}", chart.id), *value)));
    }
    for curve in summary.curves.iter().filter(|curve| curve.unit == Unit::Share) {
        ratios
            .extend(curve.points.iter().map(|(_, value)| (format!("curve {}", curve.id), *value)));
    }
    ratios.retain(|(name, _)| !UNBOUNDED_RATIOS.contains(&name.as_str()));
    ratios
}

/// Runs `check` on each sampled design number, and fails with all the problems it reports.
fn check_each_design(
    sample: Sample,
    default_count: u32,
    check: impl Fn(u64) -> Option<String> + Sync,
) {
    let design_numbers = sample.campaign(0..u64::from(seeds(default_count))).into_par_iter();
    let problems: Vec<_> = design_numbers
        .filter_map(|number| Some(format!("design {number}: {}", check(number)?)))
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn ratios_stay_between_zero_and_one(sample: Sample) {
    check_each_design(sample, 60, |number| {
        let ratios = named_ratios(&summarise(architecture(number).value(), 1));
        assert_ne!(ratios, [] as [(std::string::String, f64); 0]);
        let out_of_range = ratios.into_iter().find(|(_, value)| !(0.0..=1.0).contains(value));
        out_of_range.map(|(name, value)| format!("{name} is {value}"))
    });
}
property_test!(ratios_stay_between_zero_and_one);

fn a_lightly_loaded_design_without_faults_serves_everything(sample: Sample) {
    check_each_design(sample, 40, |number| {
        let scenario = LightDesign::new(number).scenario();
        let summary = summarise(&scenario, 1);
        let measured = (metric(&summary, "availability"), metric(&summary, "p99"));
        (measured.0 < 1.0 || measured.1 > 0.3)
            .then(|| format!("availability and p99 are {measured:?}: {scenario}"))
    });
}
property_test!(a_lightly_loaded_design_without_faults_serves_everything);

/// The number of seeds used to compare two variants of a design.
const SEED_COUNT: u32 = 6;

/// Mean and squared standard error of availability and median latency.
fn metric_estimates(scenario: &Value) -> [(f64, f64); 2] {
    let runs: Vec<_> = (1..=SEED_COUNT).map(|seed| summarise(scenario, seed)).collect();
    let count = f64::from(SEED_COUNT);
    ["availability", "p50"].map(|id| {
        let values = runs.iter().map(|summary| metric(summary, id));
        let mean = values.clone().sum::<f64>() / count;
        let sum_of_squares: f64 = values.map(|value| (value - mean) * (value - mean)).sum();
        (mean, sum_of_squares / (count - 1.0) / count)
    })
}

/// Describes a difference of more than five standard errors and more than 2 %.
fn significant_difference(left: &Value, right: &Value) -> Option<String> {
    let mut pairs = metric_estimates(left).into_iter().zip(metric_estimates(right));
    let mismatch = pairs.find(|((left, left_variance), (right, right_variance))| {
        (left - right).abs() > (5.0 * (left_variance + right_variance).sqrt()).max(0.02 * left)
    });
    mismatch.map(|(first, second)| format!("{} against {}: {left}\n{right}", first.0, second.0))
}

fn renaming_nodes_changes_nothing_beyond_chance(sample: Sample) {
    check_each_design(sample, 8, |number| {
        let design = LightDesign::new(number);
        significant_difference(&design.scenario(), &design.renamed().scenario())
    });
}
property_test!(renaming_nodes_changes_nothing_beyond_chance);

/// Crashes a zone early in the warm-up.
///
/// The order of zones decides whether a leader is lost. Errors during the failover would make outlier detection eject healthy upstream instances for
/// the rest of the run, so only refused connections trigger ejection here. `behaviour/proxies.json` tests ejection on such errors.
fn add_zone_crash(scenario: &mut Value) {
    scenario["faults"] = json!([{ "fault": "crash", "at": "500ms", "target": "zone:eu/a" }]);
    for call in scenario["calls"].as_object_mut().expect("calls").values_mut() {
        call["eject"]["on"] = json!(["refused"]);
    }
}

/// Compares the designs twice: without faults, and after failing over from the loss of a zone.
fn reordering_zones_changes_nothing_beyond_chance(sample: Sample) {
    check_each_design(sample, 24, |number| {
        let design = LightDesign::new(number);
        let [mut left, mut right] = [design.scenario(), design.with_rotated_zones().scenario()];
        let without_faults = significant_difference(&left, &right);
        add_zone_crash(&mut left);
        add_zone_crash(&mut right);
        without_faults.or_else(|| significant_difference(&left, &right))
    });
}
property_test!(reordering_zones_changes_nothing_beyond_chance);
