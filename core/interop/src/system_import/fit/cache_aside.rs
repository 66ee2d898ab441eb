//! Finds the calls that follow a cache miss, so that requests make them while the cache is down.

use super::graph::{EndpointId, Graph, NodeId};
use super::shape::Part;
use super::variants::Variant;
use crate::system_import::traces::Role;

/// The extra steps of a request whose cache lookup misses.
pub(super) struct Miss {
    pub(super) cache: NodeId,
    pub(super) load: Vec<Part>,
    /// The extra self time, in nanoseconds.
    pub(super) work: u64,
}

/// The miss path of the step at `position`: the most frequent variant that is `hit` with more calls after that lookup.
pub(super) fn miss(
    hit: &Variant,
    position: usize,
    variants: &[Variant],
    graph: &Graph,
) -> Option<Miss> {
    let node = |endpoint: &EndpointId| graph.endpoints[*endpoint].node;
    let cache = match &hit.shape[position] {
        Part::Call(callee) if graph.nodes[node(callee)].role == Role::Cache => node(callee),
        _ => return None,
    };
    let (before, after) = hit.shape.split_at(position + 1);
    variants.iter().find_map(|other| {
        let extra = other.shape.strip_prefix(before)?.strip_suffix(after)?;
        let is_cache = |part: &Part| part.callees().iter().all(|callee| node(callee) == cache);
        // A lookup that is not followed by a write may be a session check or a rate limit.
        let is_filled = extra.iter().skip(1).any(is_cache);
        let load: Vec<_> = extra
            .iter()
            .filter(|part| !is_cache(part))
            .cloned()
            .collect();
        let work = (other.self_times.quantile(0.5)).saturating_sub(hit.self_times.quantile(0.5));
        (is_filled && !load.is_empty()).then_some(Miss { cache, load, work })
    })
}
