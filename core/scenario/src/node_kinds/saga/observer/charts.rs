//! The charts of sagas.

use netsplit_base::summary::Line;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{ChartDefinition, EvaluationContext, TimeAxis, levels, quantiles};
use netsplit_engine::plan::Plan;

use super::AllSagas;
use super::guarantees::is_stuck;
use crate::censoring::censoring_time;

pub(super) const CHARTS: [ChartDefinition; 2] = [
    ChartDefinition {
        id: "saga_duration",
        title: "p99 saga duration",
        unit: Unit::Seconds,
        applies: Plan::has_sagas,
        lines: duration_lines,
    },
    ChartDefinition {
        id: "stuck_sagas",
        title: "Stuck sagas",
        unit: Unit::Count,
        applies: Plan::has_sagas,
        lines: stuck_lines,
    },
];

/// A saga counts when it starts.
fn duration_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let (axis, end) = (TimeAxis::of(facts.recording), censoring_time(facts));
    let mut bins = vec![Vec::new(); axis.bins()];
    for saga in &facts.get::<AllSagas>().0 {
        bins[axis.bin_of(saga.begun)].push(saga.duration(end));
    }
    let p99_at = |moment| {
        let [p99] = quantiles(&mut bins[axis.bins_before(moment)].concat(), [0.99]);
        p99.map_or(f64::NAN, Span::as_secs)
    };
    vec![Line::new("p99", axis.moments().map(p99_at).collect())]
}

/// A saga that ends up stuck counts from its last progress.
fn stuck_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let (axis, sagas) = (TimeAxis::of(facts.recording), facts.get::<AllSagas>());
    let mut changes = vec![0; axis.bins()];
    for saga in sagas.0.iter().filter(|saga| is_stuck(facts.plan, facts.recording, saga)) {
        changes[axis.bin_of(saga.progress)] += 1;
    }
    vec![Line::new("stuck", levels(0, &changes))]
}
