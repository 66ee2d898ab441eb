//! The completion time of a workload with a fixed number of requests.

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Load, NodeSettings, Plan};

use super::counts::Totals;

/// True if any user sends a limited number of requests.
pub(super) fn has_finite_workload(plan: &Plan) -> bool {
    let mut nodes = plan.settings[0].nodes.iter();
    nodes.any(|node| total_requests(node).is_some())
}

/// The total number of requests of a client's users, if it is finite.
fn total_requests(node: &NodeSettings) -> Option<u64> {
    match &node.workload.as_ref()?.load {
        Load::Closed { users, requests: Some(requests), .. } => {
            Some(u64::from(*users) * u64::from(*requests))
        }
        Load::Closed { requests: None, .. } | Load::Open { .. } => None,
    }
}

/// The completion time of the finite workloads; `None` if any of their requests is unfinished.
pub(super) fn completion_time(facts: &EvaluationContext<'_>) -> Option<f64> {
    let totals = facts.get::<Totals>();
    let mut last = Instant::ZERO;
    for (index, node) in facts.plan.settings[0].nodes.iter().enumerate() {
        match total_requests(node) {
            Some(total) if facts.recording.nodes[index].left < total => return None,
            Some(_) => last = last.max(totals.0.last_completion[index]),
            None => {}
        }
    }
    (last > Instant::ZERO).then(|| last.as_secs())
}
