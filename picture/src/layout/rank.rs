//! Layer assignment: a node's explicit column, or else its longest path from the clients, ignoring back edges.

use netsplit_base::sort;
use netsplit_base::topology::{NodeShape, Topology};

use super::neighbours::Neighbours;

/// The layer of each node. Layers are numbered consecutively from 0.
pub(super) fn ranks(topology: &Topology, calls: &[(usize, usize)]) -> Vec<usize> {
    let forward_edges = forward_calls(topology, calls);
    let depths = longest_path_depths(topology.nodes.len(), &forward_edges);
    let depths = pull_towards_callees(topology, &forward_edges, depths);
    let columns: Vec<f64> = topology
        .nodes
        .iter()
        .zip(&depths)
        .map(|(node, depth)| explicit_column(node).unwrap_or(*depth as f64))
        .collect();
    dense_ranks(&columns)
}

/// The column where the author placed a node.
fn explicit_column(node: &NodeShape) -> Option<f64> {
    node.place.map(|place| place.0).filter(|column| column.is_finite())
}

/// The distinct caller-callee pairs, excluding self-calls and missing nodes.
pub(super) fn call_edges(topology: &Topology) -> Vec<(usize, usize)> {
    let count = topology.nodes.len();
    let mut pairs: Vec<(usize, usize)> = topology
        .routes
        .iter()
        .map(|route| (route.from as usize, route.to as usize))
        .filter(|(from, to)| *from < count && *to < count && from != to)
        .collect();
    sort::ascending(&mut pairs);
    pairs.dedup();
    pairs
}

/// The calls in topological order, without back edges.
fn forward_calls(topology: &Topology, calls: &[(usize, usize)]) -> Vec<(usize, usize)> {
    let positions = topological_order(topology, calls);
    let is_forward = |call: &&(usize, usize)| positions[call.0] < positions[call.1];
    let mut forward: Vec<(usize, usize)> = calls.iter().filter(is_forward).copied().collect();
    sort::by_key(&mut forward, |call| positions[call.0]);
    forward
}

/// Each node's index in a topological order that ignores the back edges of a depth-first search from the clients.
fn topological_order(topology: &Topology, calls: &[(usize, usize)]) -> Vec<usize> {
    let count = topology.nodes.len();
    let callees = Neighbours::new(count, calls.iter().copied());
    let mut has_caller = vec![false; count];
    for call in calls {
        has_caller[call.1] = true;
    }
    let is_client = |node: &usize| topology.nodes[*node].kind == "client";
    let clients = (0..count).filter(is_client);
    let roots = (0..count).filter(|node| !has_caller[*node]);
    let mut walk = DepthFirstSearch {
        callees: &callees,
        seen: vec![false; count],
        order_indices: vec![0; count],
        unnumbered_count: count,
    };
    for node in clients.chain(roots).chain(0..count) {
        walk.visit(node);
    }
    walk.order_indices
}

/// A depth-first search that numbers nodes in reverse postorder.
struct DepthFirstSearch<'a> {
    callees: &'a Neighbours,
    seen: Vec<bool>,
    order_indices: Vec<usize>,
    unnumbered_count: usize,
}

impl DepthFirstSearch<'_> {
    fn visit(&mut self, start: usize) {
        // Use an explicit stack, because recursion could overflow on a long chain of calls.
        let mut stack = Vec::new();
        self.enter(start, &mut stack);
        while let Some((node, remaining_callees)) = stack.last_mut() {
            let node = *node;
            if let Some(next) = remaining_callees.next() {
                self.enter(*next, &mut stack);
            } else {
                self.unnumbered_count -= 1;
                self.order_indices[node] = self.unnumbered_count;
                stack.pop();
            }
        }
    }
}

impl<'a> DepthFirstSearch<'a> {
    fn enter(&mut self, node: usize, stack: &mut Vec<(usize, std::slice::Iter<'a, usize>)>) {
        if !std::mem::replace(&mut self.seen[node], true) {
            stack.push((node, self.callees.of(node).iter()));
        }
    }
}

/// The length of the longest path to each node. The calls must be in topological order.
fn longest_path_depths(count: usize, forward: &[(usize, usize)]) -> Vec<usize> {
    let mut depths = vec![0; count];
    for (from, to) in forward {
        depths[*to] = depths[*to].max(depths[*from] + 1);
    }
    depths
}

/// Moves each node without callers, except clients, next to its first callee.
fn pull_towards_callees(
    topology: &Topology,
    forward: &[(usize, usize)],
    depths: Vec<usize>,
) -> Vec<usize> {
    let mut has_caller = vec![false; depths.len()];
    let mut min_callee_depth = vec![usize::MAX; depths.len()];
    for (from, to) in forward {
        has_caller[*to] = true;
        min_callee_depth[*from] = min_callee_depth[*from].min(depths[*to]);
    }
    let mut new_depths = depths;
    for (index, node) in topology.nodes.iter().enumerate() {
        if !has_caller[index] && node.kind != "client" && min_callee_depth[index] < usize::MAX {
            new_depths[index] = min_callee_depth[index].saturating_sub(1);
        }
    }
    new_depths
}

/// Replaces each column with its index among the distinct columns.
fn dense_ranks(columns: &[f64]) -> Vec<usize> {
    let mut distinct_columns = columns.to_vec();
    sort::by(&mut distinct_columns, f64::total_cmp);
    distinct_columns.dedup_by(|a, b| (*a - *b).abs() < 1e-3);
    let rank_of = |column: &f64| distinct_columns.partition_point(|other| *other < *column - 1e-3);
    columns.iter().map(rank_of).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_base::topology::{Auxiliaries, RouteShape};

    fn topology(kinds: &[&str], calls: &[(u32, u32)]) -> Topology {
        let node = |kind: &&str| NodeShape {
            name: String::new(),
            label: String::new(),
            kind: (*kind).to_owned(),
            detail: String::new(),
            first: 0,
            replicas: 0,
            auxiliaries: Auxiliaries::default(),
            concurrency: None,
            place: None,
        };
        let route = |(from, to): &(u32, u32)| RouteShape {
            name: String::new(),
            label: String::new(),
            from: *from,
            to: *to,
        };
        Topology {
            nodes: kinds.iter().map(node).collect(),
            routes: calls.iter().map(route).collect(),
            ..Topology::default()
        }
    }

    fn ranks(shape: &Topology) -> Vec<usize> {
        super::ranks(shape, &call_edges(shape))
    }

    #[test]
    fn a_node_is_ranked_by_its_longest_path() {
        let graph = topology(&["client", "service", "store"], &[(0, 1), (1, 2), (0, 2)]);
        assert_eq!(ranks(&graph), [0, 1, 2]);
    }

    #[test]
    fn cycles_are_tolerated() {
        let graph = topology(&["client", "a", "b"], &[(0, 1), (1, 2), (2, 1), (2, 2), (9, 1)]);
        assert_eq!(ranks(&graph), [0, 1, 2]);
    }

    #[test]
    fn an_explicit_column_overrides_the_rank() {
        let mut graph = topology(&["client", "a", "b"], &[(0, 1), (1, 2)]);
        graph.nodes[2].place = Some((0.5, 0.0));
        assert_eq!(ranks(&graph), [0, 2, 1]);
    }

    #[test]
    fn a_node_without_callers_is_placed_next_to_its_callee() {
        let graph = topology(&["client", "a", "b", "cron"], &[(0, 1), (1, 2), (3, 2)]);
        assert_eq!(ranks(&graph), [0, 1, 2, 1]);
    }
}
