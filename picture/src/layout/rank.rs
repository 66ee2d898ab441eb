//! Layer assignment: a node's explicit column, or else its longest path from the clients, ignoring back edges.

use netsplit_base::sort;
use netsplit_base::topology::{NodeShape, Topology};

use super::neighbours::Neighbours;

/// The layer of each node, from 0 without gaps.
pub(super) fn ranks(topology: &Topology, calls: &[(usize, usize)]) -> Vec<usize> {
    let forward = forward(topology, calls);
    let depths = depths(topology.nodes.len(), &forward);
    let depths = pull_towards_callees(topology, &forward, depths);
    let columns: Vec<f64> = topology
        .nodes
        .iter()
        .zip(&depths)
        .map(|(node, depth)| column(node).unwrap_or(*depth as f64))
        .collect();
    dense(&columns)
}

/// The column where the author placed a node.
fn column(node: &NodeShape) -> Option<f64> {
    node.place
        .map(|place| place.0)
        .filter(|column| column.is_finite())
}

/// The distinct caller-callee pairs, excluding self-calls and missing nodes.
pub(super) fn calls(topology: &Topology) -> Vec<(usize, usize)> {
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
fn forward(topology: &Topology, calls: &[(usize, usize)]) -> Vec<(usize, usize)> {
    let places = topological_order(topology, calls);
    let ahead = |call: &&(usize, usize)| places[call.0] < places[call.1];
    let mut forward: Vec<(usize, usize)> = calls.iter().filter(ahead).copied().collect();
    sort::by_key(&mut forward, |call| places[call.0]);
    forward
}

/// Each node's index in a topological order that ignores the back edges of a depth-first search from the clients.
fn topological_order(topology: &Topology, calls: &[(usize, usize)]) -> Vec<usize> {
    let count = topology.nodes.len();
    let callees = Neighbours::new(count, calls.iter().copied());
    let mut called = vec![false; count];
    for call in calls {
        called[call.1] = true;
    }
    let is_client = |node: &usize| topology.nodes[*node].kind == "client";
    let clients = (0..count).filter(is_client);
    let uncalled = (0..count).filter(|node| !called[*node]);
    let mut walk = DepthFirstSearch {
        callees: &callees,
        seen: vec![false; count],
        places: vec![0; count],
        left: count,
    };
    for node in clients.chain(uncalled).chain(0..count) {
        walk.visit(node);
    }
    walk.places
}

/// A depth-first search that numbers nodes in reverse postorder.
struct DepthFirstSearch<'a> {
    callees: &'a Neighbours,
    seen: Vec<bool>,
    places: Vec<usize>,
    left: usize,
}

impl DepthFirstSearch<'_> {
    fn visit(&mut self, start: usize) {
        // A list instead of recursion: a chain of calls may be longer than the stack is deep.
        let mut stack = Vec::new();
        self.enter(start, &mut stack);
        while let Some((node, rest)) = stack.last_mut() {
            let node = *node;
            if let Some(next) = rest.next() {
                self.enter(*next, &mut stack);
            } else {
                self.left -= 1;
                self.places[node] = self.left;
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

/// Length of the longest path to each node; each call must come after those that lead to its caller.
fn depths(count: usize, forward: &[(usize, usize)]) -> Vec<usize> {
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
    let mut called = vec![false; depths.len()];
    let mut nearest = vec![usize::MAX; depths.len()];
    for (from, to) in forward {
        called[*to] = true;
        nearest[*from] = nearest[*from].min(depths[*to]);
    }
    let mut pulled = depths;
    for (index, node) in topology.nodes.iter().enumerate() {
        if !called[index] && node.kind != "client" && nearest[index] < usize::MAX {
            pulled[index] = nearest[index].saturating_sub(1);
        }
    }
    pulled
}

/// Numbers the different columns from 0.
fn dense(columns: &[f64]) -> Vec<usize> {
    let mut known = columns.to_vec();
    sort::by(&mut known, f64::total_cmp);
    known.dedup_by(|a, b| (*a - *b).abs() < 1e-3);
    let place = |column: &f64| known.partition_point(|other| *other < *column - 1e-3);
    columns.iter().map(place).collect()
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
        super::ranks(shape, &calls(shape))
    }

    #[test]
    fn a_node_is_ranked_by_its_longest_path() {
        let shape = topology(&["client", "service", "store"], &[(0, 1), (1, 2), (0, 2)]);
        assert_eq!(ranks(&shape), [0, 1, 2]);
    }

    #[test]
    fn cycles_are_tolerated() {
        let shape = topology(
            &["client", "a", "b"],
            &[(0, 1), (1, 2), (2, 1), (2, 2), (9, 1)],
        );
        assert_eq!(ranks(&shape), [0, 1, 2]);
    }

    #[test]
    fn an_explicit_column_overrides_the_rank() {
        let mut shape = topology(&["client", "a", "b"], &[(0, 1), (1, 2)]);
        shape.nodes[2].place = Some((0.5, 0.0));
        assert_eq!(ranks(&shape), [0, 2, 1]);
    }

    #[test]
    fn a_node_without_callers_is_placed_next_to_its_callee() {
        let shape = topology(&["client", "a", "b", "cron"], &[(0, 1), (1, 2), (3, 2)]);
        assert_eq!(ranks(&shape), [0, 1, 2, 1]);
    }
}
