//! Computes metrics, charts and verdicts from a recording. It lists every observer: the general ones here, and those of store modes,
//! node kinds and call policies.

pub mod accounting;
pub mod backlog;
pub mod confidence;
mod containment;
mod cost;
mod counts;
pub mod defaults;
mod deployments;
pub mod doubts;
pub(crate) mod duplicates;
mod effects;
pub mod fault_free;
mod forgery;
pub mod harm_list;
pub(crate) mod harms;
mod health;
pub mod incident;
mod losses;
mod lower_bounds;
pub mod metric_series;
mod missed_faults;
mod processes;
mod proportion;
pub mod recordings;
mod recovery;
mod replica_counts;
pub mod requests;
pub mod stores;
mod totals;

pub(crate) use deployments::postponed_replica_notice;
pub use missed_faults::missed_faults;
pub(crate) use proportion::{InFlightEffect, SloSample};
pub use stores::{completion, deciding_history, session_history, users_of};
pub(crate) use totals::{node_summaries, route_summaries};

use netsplit_base::panel::StateTimeline;
use netsplit_base::summary::{Chart, Curve, Metric, Verdict};
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimeAxis, VerdictDefinition,
};
use netsplit_engine::plan::Slo;
use netsplit_engine::recording::Recording;

use crate::assumptions;
use crate::node_kinds::{self, topics};
use crate::policies;
use crate::results::counted_verdict;
use crate::violations;

/// Observers that need only client requests and totals.
const REQUEST_OBSERVERS: &[Observer] =
    &[processes::PROCESSES, requests::REQUESTS, requests::ERROR_BUDGET, incident::INCIDENT];

/// Observers of prices and replica counts.
const COST_OBSERVERS: &[Observer] = &[cost::COST, deployments::DEPLOYMENTS];

/// Observers of request totals and prices, which sampling leaves exact.
const EXACT_WHEN_SAMPLED: [&[Observer]; 2] = [REQUEST_OBSERVERS, COST_OBSERVERS];

/// Every observer (a set of metric, check and chart definitions), in groups and in display order.
pub(crate) const ALL: [&[Observer]; 8] = [
    REQUEST_OBSERVERS,
    &[stores::STORES],
    COST_OBSERVERS,
    &[losses::LOSSES, counts::VIOLATIONS],
    crate::stores::OBSERVERS,
    node_kinds::OBSERVERS,
    policies::OBSERVERS,
    &[
        accounting::ACCOUNTING,
        effects::FAULT_EFFECTS,
        health::HEALTH,
        forgery::FORGERY,
        metric_series::METRIC_SERIES,
    ],
];

/// Iterates over every observer (a set of metric, check and chart definitions), in display order.
pub fn all() -> impl Iterator<Item = &'static Observer> + Clone {
    ALL.iter().copied().flatten()
}

/// The observers that the recording's level of detail supports.
fn supported_observers(recording: &Recording) -> impl Iterator<Item = &'static Observer> + Clone {
    let groups = if recording.sampled == 0 { &ALL[..] } else { &EXACT_WHEN_SAMPLED[..] };
    groups.iter().copied().flatten()
}

/// True if the metric or verdict `id` applies to a run, but needs records that sampling has dropped.
pub(crate) fn needs_all_requests(facts: &EvaluationContext<'_>, id: &str) -> bool {
    let (id, _) = netsplit_base::result_names::split_metric_id(id);
    let metrics = metrics().map(|metric| (metric.id, metric.applies));
    let mut definitions = metrics.chain(verdicts().map(|verdict| (verdict.id, verdict.applies)));
    let mut exact_metrics = REQUEST_OBSERVERS.iter().flat_map(|observer| observer.metrics);
    facts.recording.sampled > 0
        && definitions.any(|(known_id, applies)| known_id == id && applies(facts.plan))
        && !exact_metrics.any(|metric| metric.id == id)
}

/// True if any request succeeded, measured or not.
pub(crate) fn has_successes(facts: &EvaluationContext<'_>) -> bool {
    let totals = facts.get::<requests::Totals>();
    let mut bins = totals.0.types.iter().flat_map(|request_type| &request_type.ended);
    bins.any(|(_, successes)| *successes > 0)
}

/// The metrics of some observers, in the order in which they are shown.
fn metrics_of(
    observers: impl Iterator<Item = &'static Observer> + Clone,
) -> impl Iterator<Item = &'static MetricDefinition> {
    let shown_at = move |place| {
        let metrics = observers.clone().flat_map(|observer| observer.metrics);
        metrics.filter(move |metric| metric.shown == place)
    };
    shown_at(DisplayPriority::First).chain(shown_at(DisplayPriority::Later))
}

/// Every metric definition, in display order.
pub fn metrics() -> impl Iterator<Item = &'static MetricDefinition> {
    metrics_of(all())
}

/// The definition of every verdict (built-in check, such as linearizability), in display order.
pub fn verdicts() -> impl Iterator<Item = &'static VerdictDefinition> {
    all().flat_map(|observer| observer.verdicts)
}

/// Computes the metrics of a run. Metrics that an SLO refers to come first, then the other overall metrics, then the metrics per
/// request type.
///
/// If `ids` is `Some`, it computes only those metrics.
pub fn measure(facts: &EvaluationContext<'_>, ids: Option<&[&str]>) -> Vec<Metric> {
    let is_asked = |id: &str| ids.is_none_or(|ids| ids.contains(&id));
    let selected =
        metrics_of(supported_observers(facts.recording)).filter(|metric| is_asked(metric.id));
    let mut measured: Vec<_> = selected.filter_map(|metric| metric.of(facts)).collect();
    let is_missing = |id: &&str| measured.iter().all(|metric| metric.id != *id);
    if ids.is_none_or(|ids| ids.iter().any(is_missing)) {
        let per_type = requests::metrics_of_types(facts).into_iter();
        measured.extend(per_type.filter(|metric| is_asked(&metric.id)));
        let slos = facts.plan.goals.iter().map(|(_, goal)| goal.id());
        for id in slos.chain(ids.into_iter().flatten().copied()).filter(|id| is_asked(id)) {
            if facts.recording.sampled == 0 && measured.iter().all(|metric| metric.id != id) {
                measured.extend(topics::metric(facts, id));
            }
        }
    }
    let (mut metrics, others): (Vec<_>, Vec<_>) = measured.into_iter().partition(|metric| {
        facts.plan.wants(&metric.id)
            || counted_verdict(&metric.id).is_some_and(|id| facts.plan.wants(id))
    });
    metrics.extend(others);
    lower_bounds::mark(facts, &mut metrics);
    incident::mark_upper_bound(facts, &mut metrics);
    assumptions::mark_placeholder_costs(facts.plan, &mut metrics);
    for (_, goal) in &facts.plan.goals {
        add_decimals(goal, &mut metrics);
    }
    metrics
}

/// Gives the metric of an SLO enough decimals to agree with its outcome.
fn add_decimals(goal: &Slo, metrics: &mut [Metric]) {
    if let Slo::Metric { id, bound, .. } = goal
        && let Some(metric) = metrics.iter_mut().find(|metric| metric.id == *id)
        && let Some(value) = metric.value
    {
        let needed = metric.unit.decimals_to_separate(value, *bound);
        metric.extra_decimals = metric.extra_decimals.max(needed);
    }
}

/// Evaluates the built-in checks that apply to a run and whose id satisfies `is_asked`.
pub fn check(facts: &EvaluationContext<'_>, is_asked: &dyn Fn(&str) -> bool) -> Vec<Verdict> {
    let verdicts = supported_observers(facts.recording).flat_map(|observer| observer.verdicts);
    let selected = verdicts.filter(|verdict| is_asked(verdict.id));
    selected.filter_map(|verdict| Some(violations::check(facts, verdict)?.0)).collect()
}

/// Computes the time series charts of a run whose id satisfies `is_asked`.
pub fn charts(facts: &EvaluationContext<'_>, is_asked: &dyn Fn(&str) -> bool) -> Vec<Chart> {
    let charts = supported_observers(facts.recording).flat_map(|observer| observer.charts);
    let applicable = charts.filter(|chart| is_asked(chart.id) && (chart.applies)(facts.plan));
    let time_axis = TimeAxis::of(facts.recording);
    let chart = applicable.map(|chart| Chart {
        id: chart.id.to_owned(),
        title: chart.title.to_owned(),
        unit: chart.unit,
        bin: facts.recording.bin.as_secs(),
        window: time_axis.window().as_secs(),
        lines: (chart.lines)(facts),
    });
    chart.collect()
}

/// Computes the curves of a run: plots whose x axis is not simulated time, such as read freshness.
pub(crate) fn curves(facts: &EvaluationContext<'_>) -> Vec<Curve> {
    let curves = supported_observers(facts.recording).flat_map(|observer| observer.curves);
    let mut curves: Vec<Curve> = curves.filter_map(|curve| curve.of(facts)).collect();
    for model in supported_observers(facts.recording).flat_map(|observer| observer.expectations) {
        for curve in &mut curves {
            model.add_to(curve, facts);
        }
    }
    curves
}

/// Computes a run's state timelines, which show how the states of components change over time.
pub(crate) fn timelines(facts: &EvaluationContext<'_>) -> Vec<StateTimeline> {
    let definitions = supported_observers(facts.recording).flat_map(|observer| observer.timelines);
    let applicable = definitions.filter(|timelines| (timelines.applies)(facts.plan));
    applicable.flat_map(|timelines| (timelines.find)(facts)).collect()
}
