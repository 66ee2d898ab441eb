//! Finds the calls that follow a cache miss, so that simulated requests also make those calls when the cache is down.

use super::graph::{EndpointId, Graph, NodeId};
use super::shape::ShapeStep;
use super::variants::Variant;
use crate::system_import::traces::Role;

/// The extra steps of a request whose cache lookup misses.
pub(super) struct CacheMissPath {
    pub(super) cache: NodeId,
    pub(super) load_steps: Vec<ShapeStep>,
    /// The extra self time, in nanoseconds.
    pub(super) extra_self_nanos: u64,
}

/// Finds the cache miss path for the lookup at `position`. This is the most frequent variant that equals `hit` except for extra calls after that
/// lookup.
pub(super) fn find_miss_path(
    hit: &Variant,
    position: usize,
    variants: &[Variant],
    graph: &Graph,
) -> Option<CacheMissPath> {
    let node_of = |endpoint: &EndpointId| graph.endpoints[*endpoint].node;
    let cache = match &hit.shape[position] {
        ShapeStep::Call(callee) if graph.nodes[node_of(callee)].role == Role::Cache => {
            node_of(callee)
        }
        _ => return None,
    };
    let (prefix, suffix) = hit.shape.split_at(position + 1);
    variants.iter().find_map(|variant| {
        let extra_steps = variant.shape.strip_prefix(prefix)?.strip_suffix(suffix)?;
        let is_cache =
            |part: &ShapeStep| part.callees().iter().all(|callee| node_of(callee) == cache);
        // A lookup that is not followed by a write may be a session check or a rate limit.
        let refills_cache = extra_steps.iter().skip(1).any(is_cache);
        let load_steps: Vec<_> =
            extra_steps.iter().filter(|part| !is_cache(part)).cloned().collect();
        let extra_self_nanos =
            (variant.self_times.quantile(0.5)).saturating_sub(hit.self_times.quantile(0.5));
        (refills_cache && !load_steps.is_empty()).then_some(CacheMissPath {
            cache,
            load_steps,
            extra_self_nanos,
        })
    })
}
