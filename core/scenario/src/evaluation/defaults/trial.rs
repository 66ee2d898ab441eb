//! Tests the advice on a call policy by repeating the run with it. Such a policy can contribute to a cause and still decide nothing: a timeout frees
//! the threads that wait for a paused store, but their requests fail anyway.

use std::sync::Arc;

use netsplit_base::summary::{CheckOutcome, Metric, Polarity, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Level;
use netsplit_engine::simulation::Simulation;

use super::symptom::Symptom;
use super::{Context, Finding};
use crate::cause::Family;
use crate::evaluation::{check, measure};

/// A run with more events than this is not repeated, and so gets no advice on call policies.
const MAX_EVENTS: u64 = 500_000;

/// The fraction of a harm that a line must remove.
const MIN_GAIN: f64 = 0.1;

/// The result that a finding's line improves on the same seed, as a clause; `None` if it improves no symptom.
pub(super) fn improvement(
    context: &Context<'_>,
    finding: &Finding,
    summary: &Summary,
    symptoms: &[Symptom<'_>],
) -> Option<String> {
    let original = context.facts.recording;
    let seed = original.seed.filter(|_| original.events <= MAX_EVENTS)?;
    let setting = (finding.path.clone(), finding.suggested_value.clone()?);
    let plan = Arc::new((context.replan)(context.document, setting)?);
    let recording = Simulation::at_level(Arc::clone(&plan), seed, Level::Totals)
        .with_budget(2 * MAX_EVENTS)
        .run();
    if recording.truncated.is_some() {
        return None;
    }
    let facts = EvaluationContext::new(&plan, &recording);
    // A line that only makes requests fail sooner lowers the latency, but fixes nothing.
    let has_failures = symptoms.iter().any(|symptom| symptom.family == Family::Failures);
    let mut ids = vec!["availability"];
    ids.extend(symptoms.iter().map(|symptom| symptom.id.as_str()));
    let metrics = measure(&facts, Some(&ids));
    let compare = |id: &str| {
        Some((
            summary.metric(id)?,
            metrics.iter().find(|metric| metric.id == id && metric.value.is_some())?,
        ))
    };
    let adds_failures =
        compare("availability").is_some_and(|(before, after)| after.value < before.value);
    symptoms
        .iter()
        .filter(|symptom| {
            symptom.family != Family::Latency
                || (!adds_failures && (!has_failures || symptom.is_violation))
        })
        .find_map(|symptom| match compare(&symptom.id) {
            Some((metric, after)) => improved_metric(metric, after),
            None => fixed_verdict(&facts, &symptom.id),
        })
}

fn fixed_verdict(trial: &EvaluationContext<'_>, id: &str) -> Option<String> {
    let verdict = check(trial, &|other| other == id).pop()?;
    (verdict.holds == CheckOutcome::Yes).then(|| format!("`{id}` passes"))
}

fn improved_metric(metric: &Metric, trial: &Metric) -> Option<String> {
    // A lower bound shows no improvement.
    let after = trial.value.filter(|_| !trial.is_lower_bound)?;
    let id = &metric.id;
    let before = metric.value?;
    let (gain, harm) = match (metric.better, metric.unit) {
        (Polarity::Higher, Unit::Share) => (after - before, 1.0 - before),
        (Polarity::Higher, _) => (after - before, before),
        _ => (before - after, before),
    };
    (gain > MIN_GAIN * harm).then(|| format!("`{id}` is {}", metric.unit.print(after)))
}
