//! Totals of nodes over the measured window, and of routes over the whole run.

use std::ops::Range;

use netsplit_base::summary::{NodeSummary, RouteSummary};
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{EvaluationContext, checked_ratio};
use netsplit_engine::plan::Capacity;
use netsplit_engine::recording::{NodeTotals, NodeWindow};

use super::replica_counts;
use super::requests::is_between_replicas;

/// A summary of each node over the measured window.
pub(crate) fn node_summaries(facts: &EvaluationContext<'_>) -> Vec<NodeSummary> {
    let range = (facts.window().0, facts.plan.window.1.min(facts.recording.end));
    let nodes = facts.plan.shape.topology.nodes.iter();
    let rows = nodes.zip(&facts.recording.windows).enumerate();
    rows.map(|(index, (node, window))| {
        let utilisation = Capacity::of(facts.plan, index).and_then(|capacity| {
            replica_counts::utilisation(facts, (index, &capacity), window.slot_area as f64, range)
        });
        node_summary(node, utilisation, window, range)
    })
    .collect()
}

/// Summarises a node over a time range.
fn node_summary(
    node: &NodeShape,
    utilisation: Option<f64>,
    window: &NodeWindow,
    range: (Instant, Instant),
) -> NodeSummary {
    let range_nanos = range.1.0.saturating_sub(range.0.0) as f64;
    let over_time = |area: f64| {
        if range_nanos > 0.0 { area / range_nanos } else { 0.0 }
    };
    NodeSummary {
        node: node.name.clone(),
        utilisation,
        queue_mean: over_time(window.queue_area as f64),
        queue_max: window.queue_max,
        throughput: over_time(window.left as f64 * 1e9),
        time_in_node: window.mean_stay(),
    }
}

/// A summary of each route (caller-to-callee edge) over the whole run.
pub(crate) fn route_summaries(facts: &EvaluationContext<'_>) -> Vec<RouteSummary> {
    let routes = facts.plan.shape.topology.routes.iter();
    let route_series = routes.zip(&facts.recording.routes).enumerate();
    route_series
        .map(|(index, (route, series))| {
            let calls = RouteSummary {
                route: route.name.clone(),
                messages: None,
                attempts: series.total(),
                originals: series.originals,
                outcomes: series.outcomes.to_vec(),
            };
            if is_between_replicas(facts.plan, index) {
                RouteSummary { messages: Some(calls.attempts), attempts: 0, originals: 0, ..calls }
            } else {
                calls
            }
        })
        .collect()
}

/// Retry amplification: the highest ratio of all attempts to original attempts on any call.
pub(super) fn retry_amplification(facts: &EvaluationContext<'_>) -> Option<f64> {
    let is_call = |index: &usize| !is_between_replicas(facts.plan, *index);
    let calls = (0..facts.recording.routes.len()).filter(is_call);
    let windows = calls.map(|index| facts.recording.routes[index].window);
    windows.filter_map(|window| checked_ratio(window.attempts, window.originals)).reduce(f64::max)
}

/// Messages between the processes of one node, in the measured window.
pub(super) fn peer_message_count(facts: &EvaluationContext<'_>) -> u64 {
    let routes = facts.recording.routes.iter().enumerate();
    let peer_routes = routes.filter(|(index, _)| is_between_replicas(facts.plan, *index));
    peer_routes.map(|(_, series)| series.window.attempts).sum()
}

/// The peak attempt rate of any call in one bin, per second.
pub(super) fn peak_attempt_rate(facts: &EvaluationContext<'_>) -> Option<f64> {
    peak_attempt_rate_in(facts, 0..usize::MAX)
}

/// Like [`peak_attempt_rate`], within a range of bins.
pub(super) fn peak_attempt_rate_in(
    facts: &EvaluationContext<'_>,
    range: Range<usize>,
) -> Option<f64> {
    let is_call = |index: &usize| !is_between_replicas(facts.plan, *index);
    let calls = (0..facts.recording.routes.len()).filter(is_call);
    let sent = calls.flat_map(|index| {
        let series = &facts.recording.routes[index];
        let bins = series.attempts.iter().zip(&series.refused);
        bins.skip(range.start).take(range.len()).map(|(attempts, refused)| attempts - refused)
    });
    let max_attempts = f64::from(sent.max()?);
    Some(max_attempts / facts.recording.bin.as_secs())
}

/// The fraction of work that finished after its caller had given up.
pub(super) fn wasted_work_ratio(facts: &EvaluationContext<'_>) -> Option<f64> {
    let nodes = &facts.recording.nodes;
    let sum = |part: fn(&NodeTotals) -> u128| nodes.iter().map(part).sum::<u128>();
    let worked = sum(|node| node.worked);
    let wasted = sum(|node| node.wasted);
    (worked > 0).then(|| wasted as f64 / worked as f64)
}
