//! Tests that each of a lab's initial sliders clearly changes a displayed metric, unless the lab lists the slider under `immune_to`.

use netsplit_base::summary::{Metric, Summary};
use netsplit_labs::presets;
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::Document;
use netsplit_session::session::Source;
use netsplit_session::session::curves::{coarse_scale, is_clear_change};
use netsplit_session::session::simple_view::{
    default_controls, default_metrics, is_immune, opening_controls,
};
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::json;

const SEED_COUNT: u32 = 5;

/// Without `--full`, one lab in this many is tested.
const SAMPLE_STEP: usize = 8;

/// True if the metric clearly changes on every seed, and always in the same direction.
fn changes_consistently(metric: &Metric, from: &[Summary], to: &[Summary]) -> bool {
    let change_direction = |(from, to): (&Summary, &Summary)| {
        let [from, to] = [from, to].map(|summary| summary.metric(&metric.id)?.value);
        is_clear_change(metric, from?, to?).then_some(to > from)
    };
    let directions: Vec<_> = from.iter().zip(to).map(change_direction).collect();
    directions[0].is_some() && directions.iter().all(|rises| *rises == directions[0])
}

/// Describes each slider whose effect contradicts the lab's `immune_to` list. Compares the slider's two ends, and then each end with the midpoint.
fn slider_problems(document: &Document) -> Vec<String> {
    let file = Source::File { name: "lab.json".to_owned(), text: document.pretty() };
    let design = file.open().expect("a lab opens").first.0;
    let summary = labs::run(document, 1).summary;
    let metrics = default_metrics(&summary, &design.outline.tiles);
    let any_metric_changes = |from: &[Summary], to: &[Summary]| {
        metrics.iter().any(|metric| changes_consistently(metric, from, to))
    };
    let mut problems = Vec::new();
    for control in default_controls(&design, opening_controls(&design, 1)) {
        let Some((kind, scale)) = coarse_scale(&design, control) else {
            continue;
        };
        let runs_at = |position| -> Vec<Summary> {
            let mut changed = document.clone();
            let text = kind.print(scale.value(position));
            apply(&mut changed, &control.name, &text).expect("the slider offers this value");
            (1..=SEED_COUNT).map(|seed| labs::run(&changed, seed).summary).collect()
        };
        let min_runs = runs_at(0);
        let max_runs = runs_at(scale.last());
        let has_effect = any_metric_changes(&min_runs, &max_runs) || {
            let middle_runs = runs_at(scale.last() / 2);
            any_metric_changes(&min_runs, &middle_runs)
                || any_metric_changes(&middle_runs, &max_runs)
        };
        match (has_effect, is_immune(&design, control)) {
            (false, false) => problems.push(format!("{} has no effect", control.name)),
            (true, true) => problems.push(format!("{} has an effect", control.name)),
            _ => {}
        }
    }
    problems
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn opening_sliders_change_a_displayed_metric() {
    let step = if netsplit_tests::is_full() { 1 } else { SAMPLE_STEP };
    let sample = crate::claims::selected_labs().into_par_iter().step_by(step);
    let mut failures: Vec<_> =
        sample.map(|lab| (lab.id, slider_problems(&lab.document()))).collect();
    failures.retain(|(_, problems)| !problems.is_empty());
    assert!(failures.is_empty(), "{failures:?}");
}

/// Latency does not change which keys move. At the lowest migration rate, the run ends before they have all moved.
#[test]
#[ignore = "slow: cargo xtask test"]
fn an_ineffective_slider_and_a_wrong_immune_to_entry_are_reported() {
    let mut document = presets::find("partitioning").expect("a lab").document();
    for (path, value) in [
        ("story.tiles", json!(["keys_moved", "cost"])),
        ("default_sliders", json!(["global.latency", "pace"])),
        ("immune_to", json!(["pace"])),
    ] {
        document.set(path, value).expect("the path is there");
    }
    assert_eq!(slider_problems(&document), ["global.latency has no effect", "pace has an effect"]);
}
