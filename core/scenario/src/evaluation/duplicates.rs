//! The number of duplicate writes, and their causes.

use netsplit_engine::observer::EvaluationContext;

use crate::cause::{Mechanism, Part};
use crate::stores::duplicates::counts_by_request;

pub(super) fn count(facts: &EvaluationContext<'_>) -> u32 {
    counts_by_request(facts).values().sum()
}

pub(super) fn attribute_duplicates(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let mut parts = Vec::new();
    for ((node, request), count) in counts_by_request(facts) {
        let cause = Mechanism::Unknown.at(facts.plan.shape.topology.nodes[usize::from(node)].first);
        let operation = facts.recording.operations.get(request as usize);
        let at = operation.map_or(facts.recording.end, |operation| operation.arrived);
        parts.extend(std::iter::repeat_n(cause.hits(request, at), count as usize));
    }
    parts
}
