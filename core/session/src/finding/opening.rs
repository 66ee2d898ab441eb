//! The part of the diagnosis that a custom design opens with. It leaves out the fix, whose search would enlarge the page's binary.

use std::cell::RefCell;

use netsplit_analysis::experiment;
use netsplit_analysis::internal::{
    Diagnosis, EXPERIMENT_EVENT_BUDGET, MAX_EXPERIMENTS, find_triggers,
};
use netsplit_base::params::Issues;
use netsplit_base::summary::{Holds, Summary};
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::Level;
use netsplit_model::internal::{evaluate, skip_fault_free_run};
use netsplit_model::runner::record;
use netsplit_model::scenario::Document;

/// The labelled trigger and cause of the first failed SLO, or else the cause of the worst symptom. Unknown parts are left out.
///
/// # Errors
/// If the document is invalid.
pub fn trigger_and_cause(document: &Document, seed: u32) -> Result<Vec<(String, String)>, Issues> {
    let run = experiment::run(document, seed)?;
    let mut answer = Diagnosis::of(&run, seed).answers.into_iter().next().unwrap_or_default();
    let max_reruns =
        MAX_EXPERIMENTS.min((EXPERIMENT_EVENT_BUDGET / run.summary.events.max(1) as f64) as u32);
    let known_runs = RefCell::new(vec![((document.clone(), seed), run.summary.clone())]);
    let rerun = |document: &Document, seed| {
        let key = (document.clone(), seed);
        let mut runs = known_runs.borrow_mut();
        if runs.len() as u32 <= max_reruns && runs.iter().all(|(known, _)| *known != key) {
            runs.push((key.clone(), summarize(document, seed)?));
        }
        runs.iter().find(|(known, _)| *known == key).map(|(_, summary)| summary.clone())
    };
    if let Some(slo) = run.summary.objectives.iter().position(|slo| slo.holds == Holds::No) {
        let triggers = find_triggers(document, (&run.plan, &run.summary), seed, slo, &rerun);
        answer.triggers = triggers.unwrap_or_default();
    }
    Ok(answer.parts().into_iter().map(|(label, text)| (label.into(), text.into())).collect())
}

fn summarize(document: &Document, seed: u32) -> Option<Summary> {
    let plan = experiment::plan(document).ok()?.into();
    let recording = record(&plan, seed, Level::Totals);
    let facts = Facts::new(&plan, &recording);
    skip_fault_free_run(&facts);
    Some(evaluate(&facts).0)
}
