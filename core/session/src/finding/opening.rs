//! The part of the diagnosis that a custom design opens with. It leaves out the fix, whose search would enlarge the page's binary.

use std::cell::RefCell;

use netsplit_analysis::experiment;
use netsplit_analysis::internal::{
    Detail, Diagnosis, EXPERIMENT_EVENT_BUDGET, RunStore, find_triggers,
};
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::scenario::Document;

/// The labelled trigger and cause of the first failed SLO, or else the cause of the worst symptom. Unknown parts are left out.
///
/// # Errors
/// If the document is invalid.
pub fn trigger_and_cause(document: &Document, seed: u32) -> Result<Vec<(String, String)>, Issues> {
    let run = experiment::run(document, seed)?;
    let mut answer = Diagnosis::of(&run, seed).answers.into_iter().next().unwrap_or_default();
    let max_reruns = (EXPERIMENT_EVENT_BUDGET / 3.0 / run.summary.events.max(1) as f64) as u32;
    let store = RefCell::new(RunStore::for_studies());
    let rerun = |document: &Document, seed| {
        let mut store = store.borrow_mut();
        let planned = store.plan(document, seed).ok()?;
        if store.simulation_count() < max_reruns {
            store.complete(&planned, Detail::Summary);
        }
        Some(store.peek(&planned.key, Detail::Summary)?.summary.as_ref()?.0.clone())
    };
    if let Some(slo) = run.summary.objectives.iter().position(|slo| slo.holds == CheckOutcome::No) {
        let triggers = find_triggers(document, (&run.plan, &run.summary), seed, slo, &rerun);
        answer.triggers = triggers.unwrap_or_default();
    }
    Ok(answer.parts().into_iter().map(|(label, text)| (label.into(), text.into())).collect())
}
