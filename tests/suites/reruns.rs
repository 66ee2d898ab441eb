//! Sharing runs and spreading them over threads changes no result.

use std::sync::Arc;

use netsplit_analysis::diagnosis::answer::Diagnosis;
use netsplit_analysis::executor::{Executor, Serial, block_on};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Level;
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::json;

use crate::diagnosis::failing_design;
use crate::sample::{Sample, property_test};

/// The design with every fault disabled.
fn calm(document: &Document) -> Document {
    let mut calm = document.clone();
    for index in 0..document.value()["faults"].as_array().map_or(0, Vec::len) {
        calm.set(&format!("faults.{index}.enabled"), json!(false)).expect("the path exists");
    }
    calm
}

/// A random architecture without the faults that change its settings, since such a design shares no run.
pub(crate) fn steady_architecture(seed: u64) -> Document {
    let mut document = architecture(seed);
    let mut faults = document.value()["faults"].as_array().cloned().unwrap_or_default();
    faults.retain(|fault| fault["fault"] != "set");
    document.set("faults", faults.into()).expect("the path exists");
    document
}

fn the_baseline_of_a_verdict_is_the_run_without_faults(sample: Sample) {
    let is_shared = |seed: &u64| {
        let mut document = steady_architecture(*seed);
        // A verdict on recovery needs some seconds after the last fault.
        document.set("duration", json!("6s")).expect("the path exists");
        document.set("objectives", json!([{ "want": "recovers" }])).expect("the path exists");
        let (Ok(plan), Ok(calm_plan)) = (runner::plan(&document), runner::plan(&calm(&document)))
        else {
            return false;
        };
        let (plan, calm_plan, runs) = (Arc::new(plan), Arc::new(calm_plan), Recordings::default());
        let recording = runner::record(&plan, 1, Level::Totals);
        let facts = EvaluationContext::new(&plan, &recording);
        runs.offer_to(&facts);
        let summary = runner::evaluate_trial(&facts);
        let alone = runner::evaluate_trial(&EvaluationContext::new(&plan, &recording));
        assert_eq!(summary.objectives, alone.objectives, "design {seed}");
        assert!(runs.find(&calm_plan, 2).is_none(), "another seed is another run");
        let Some(shared) = runs.find(&calm_plan, 1) else { return false };
        let expected = runner::record(&calm_plan, 1, Level::Totals);
        assert_eq!(shared.digest(), expected.digest(), "design {seed}");
        true
    };
    let shared_count = sample.campaign(1..=240).into_par_iter().filter(is_shared).count();
    let enough = if sample.is_whole_campaign() { 15 } else { 1 };
    assert!(shared_count >= enough, "{shared_count} shared runs");
}

property_test!(the_baseline_of_a_verdict_is_the_run_without_faults);

/// Claims five threads, and executes its tasks backwards.
struct Backwards;

impl Executor for Backwards {
    fn thread_count(&self) -> usize {
        5
    }

    fn for_each(&self, count: usize, task: &(dyn Fn(usize) + Sync)) {
        (0..count).rev().for_each(task);
    }
}

fn an_answer_does_not_depend_on_the_number_of_threads(sample: Sample) {
    sample.campaign(1..=20).into_par_iter().filter_map(failing_design).for_each(|document| {
        let run = labs::run(&document, 1);
        let answers = |executor: &dyn Executor| {
            let mut diagnosis = Diagnosis::of(&run, 1);
            block_on(diagnosis.experiment(&document, (&run, 1), executor, &|| false));
            json!(diagnosis.answers)
        };
        assert_eq!(answers(&Backwards), answers(&Serial), "{}", document.text());
    });
}

property_test!(an_answer_does_not_depend_on_the_number_of_threads);
