//! Checks Little's law exactly: the time integral of the requests in a node equals the sum of their residence times.
//!
//! The left side is measured by watching the node, the right side by following each request. They must agree
//! to the nanosecond, in every run. Source: Little 1961, "A proof for the queuing formula L = lambda W".

use netsplit_base::summary::Evidence;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::recording::NodeTotals;

/// Checks a recording.
pub fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let EvaluationContext { plan, recording, .. } = *facts;
    let nodes = &plan.shape.topology.nodes;
    let violating_node = recording.nodes.iter().position(|node| node.area != node.time_inside);
    let seconds = recording.end.as_secs();
    let sides = |index: usize| {
        let node = &recording.nodes[index];
        format!("{}: {}", nodes[index].label, format_equation(node, seconds))
    };
    let busiest = (0..nodes.len()).max_by_key(|index| recording.nodes[*index].area);
    let evidence = violating_node.map(|index| Evidence {
        at: 0.0,
        requests: Vec::new(),
        processes: nodes[index].processes().collect(),
        says: format!(
            "Little's law does not hold in {}: mean concurrency differs from the arrival rate times the mean time per request.",
            sides(index)
        ),
    });
    let message = match (violating_node, busiest) {
        (Some(index), _) => format!(
            "Little's law (concurrency = arrival rate x time per request) is violated in {}.",
            sides(index)
        ),
        (None, Some(index)) => format!(
            "Little's law holds in every node: mean concurrency equals the arrival rate times the mean time per request; {}.",
            sides(index)
        ),
        (None, None) => "The scenario has no nodes.".to_owned(),
    };
    let active_nodes = recording.nodes.iter().filter(|node| node.arrived > 0);
    CheckResult::checked(active_nodes.count(), "requests", message, evidence)
}

fn format_equation(node: &NodeTotals, seconds: f64) -> String {
    let seconds = seconds.max(1e-9);
    let arrival_rate = node.arrived as f64 / seconds;
    let time_per_request = node.time_inside as f64 / 1e9 / (node.arrived as f64).max(1.0);
    let concurrency = node.area as f64 / 1e9 / seconds;
    format!("{concurrency:.3} = {arrival_rate:.1}/s x {:.3} ms", time_per_request * 1e3)
}
