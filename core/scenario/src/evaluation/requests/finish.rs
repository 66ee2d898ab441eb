//! The completion time of a workload with a fixed number of requests.

use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::{Load, NodeSettings, Plan};
use netsplit_engine::recording::ClientRequest;

/// True if any user sends a limited number of requests.
pub(super) fn is_known(plan: &Plan) -> bool {
    let mut nodes = plan.settings[0].nodes.iter();
    nodes.any(|node| all_requests(node).is_some())
}

/// The total number of requests of a client's users, if it is finite.
fn all_requests(node: &NodeSettings) -> Option<u64> {
    match &node.workload.as_ref()?.load {
        Load::Closed {
            users,
            requests: Some(requests),
            ..
        } => Some(u64::from(*users) * u64::from(*requests)),
        Load::Closed { requests: None, .. } | Load::Open { .. } => None,
    }
}

/// End of the last request of these users, if all have ended.
pub(super) fn finished(facts: &Facts<'_>) -> Option<f64> {
    let expected: Vec<_> = facts.plan.settings[0]
        .nodes
        .iter()
        .map(all_requests)
        .collect();
    let limited = |operation: &&ClientRequest| expected[operation.client as usize].is_some();
    let ends = facts.recording.operations.iter().filter(limited);
    let ended = ends.clone().filter(|operation| operation.outcome.is_some());
    let all: u64 = expected.iter().flatten().sum();
    let last = ends.map(|operation| operation.completed).max();
    last.filter(|_| ended.count() as u64 == all)
        .map(Instant::as_secs)
}
