//! Tests the advice on a call policy by repeating the run with it. Such a policy can contribute to a cause and still decide nothing: a timeout frees
//! the threads that wait for a paused store, but their requests fail anyway.

use std::sync::Arc;

use netsplit_base::summary::{Better, Holds, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::Level;
use netsplit_engine::simulation::Simulation;

use super::symptom::{MetricFamily, Symptom};
use super::{Context, Finding};
use crate::evaluation::{check_only, measure_only};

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
    let seed = original.seed().filter(|_| original.events <= MAX_EVENTS)?;
    let setting = (finding.path.clone(), finding.suggested_value.clone()?);
    let plan = Arc::new((context.replan)(context.document, setting)?);
    let recording = Simulation::at_level(Arc::clone(&plan), seed, Level::Totals)
        .with_budget(2 * MAX_EVENTS)
        .run();
    if recording.truncated.is_some() {
        return None;
    }
    let facts = Facts::new(&plan, &recording);
    // A line that only makes requests fail sooner lowers the latency, but fixes nothing.
    let has_failures = symptoms
        .iter()
        .any(|symptom| symptom.family == MetricFamily::Failures);
    let adds_failures = lowers_availability(&facts, summary);
    symptoms
        .iter()
        .filter(|symptom| {
            symptom.family != MetricFamily::Latency
                || (!adds_failures && (!has_failures || symptom.is_violation))
        })
        .find_map(|symptom| improved_result(&facts, summary, &symptom.id))
}

fn lowers_availability(trial: &Facts<'_>, original: &Summary) -> bool {
    const ID: &str = "availability";
    let before = original.metric(ID).and_then(|metric| metric.value);
    let metrics = measure_only(trial, Some(&[ID]));
    let mut after = metrics.iter().filter(|metric| metric.id == ID);
    after.any(|metric| metric.value < before)
}

fn improved_result(trial: &Facts<'_>, original: &Summary, id: &str) -> Option<String> {
    let Some(metric) = original.metric(id) else {
        let verdict = check_only(trial, &|other| other == id).pop()?;
        return (verdict.holds == Holds::Yes).then(|| format!("`{id}` passes"));
    };
    let metrics = measure_only(trial, Some(&[id]));
    let (before, after) = (
        metric.value?,
        metrics.iter().find(|other| other.id == id)?.value?,
    );
    let (gain, harm) = match (metric.better, metric.unit) {
        (Better::Higher, Unit::Share) => (after - before, 1.0 - before),
        (Better::Higher, _) => (after - before, before),
        _ => (before - after, before),
    };
    (gain > MIN_GAIN * harm).then(|| format!("`{id}` is {}", metric.unit.print(after)))
}
