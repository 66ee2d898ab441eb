//! Layer assignment: a node's explicit column, or else its longest path from the clients, ignoring back edges.

use netsplit_base::sort;
use netsplit_base::topology::{NodeShape, Topology};

/// The column of each node. Columns are numbered consecutively from 0.
///
/// A node moves next to its callees if they outnumber its callers by `surplus` or more. A surplus of 1 or 0 shortens the calls in total.
pub(super) fn ranks(topology: &Topology, calls: &[(usize, usize)], surplus: isize) -> Vec<usize> {
    let mut callees = vec![Vec::new(); topology.nodes.len()];
    for (from, to) in calls {
        callees[*from].push(*to);
    }
    let order = topological_order(topology, &mut callees);
    let mut depths = vec![0; order.len()];
    let mut caller_counts = vec![0; order.len()];
    for node in &order {
        for callee in &callees[*node] {
            depths[*callee] = depths[*callee].max(depths[*node] + 1);
            caller_counts[*callee] += 1;
        }
    }
    // A tree follows its root and moves no other node, so that a new leaf changes no column.
    let mut is_in_tree = vec![false; order.len()];
    for &node in order.iter().rev() {
        let others = callees[node].iter().filter(|callee| !is_in_tree[**callee]);
        let may_move = others.clone().count().cast_signed() - caller_counts[node] >= surplus
            && topology.nodes[node].kind != "client";
        match others.map(|callee| depths[*callee] - 1).min() {
            Some(depth) if may_move => depths[node] = depth,
            Some(_) => {}
            None => is_in_tree[node] = caller_counts[node] == 1,
        }
    }
    for &node in &order {
        for &callee in callees[node].iter().filter(|callee| is_in_tree[**callee]) {
            depths[callee] = depths[node] + 1;
        }
    }
    let column_of = |(node, depth): (&NodeShape, usize)| {
        let column = node.place.map(|place| place.0).filter(|column| column.is_finite());
        column.unwrap_or(depth as f64)
    };
    numbered(&topology.nodes.iter().zip(depths).map(column_of).collect::<Vec<_>>())
}

/// Numbers the distinct values from 0, in ascending order.
pub(super) fn numbered(columns: &[f64]) -> Vec<usize> {
    let columns: Vec<_> = columns.iter().map(|column| (column * 1e3).round() as i64).collect();
    let mut distinct = columns.clone();
    sort::ascending(&mut distinct);
    distinct.dedup();
    columns.iter().map(|column| distinct.partition_point(|other| other < column)).collect()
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

/// The reverse postorder of a depth-first search from the clients. Removes the calls that close a cycle from `callees`.
fn topological_order(topology: &Topology, callees: &mut [Vec<usize>]) -> Vec<usize> {
    let count = callees.len();
    let mut has_caller = vec![false; count];
    callees.iter().flatten().for_each(|callee| has_caller[*callee] = true);
    let mut roots: Vec<_> = (0..count).collect();
    sort::by_key(&mut roots, |node| (topology.nodes[*node].kind != "client", has_caller[*node]));
    let mut is_seen = vec![false; count];
    let mut is_finished = vec![false; count];
    let mut order = Vec::new();
    // Each entry is a node and the index of its next call. Recursion could overflow on a long chain of calls.
    let mut stack: Vec<_> = roots.into_iter().rev().map(|root| (root, 0)).collect();
    while let Some((node, next)) = stack.pop() {
        if next == 0 && std::mem::replace(&mut is_seen[node], true) {
            continue;
        }
        if let Some(callee) = callees[node].get(next) {
            stack.extend([(node, next + 1), (*callee, 0)]);
        } else {
            callees[node].retain(|callee| is_finished[*callee]);
            is_finished[node] = true;
            order.push(node);
        }
    }
    order.reverse();
    order
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_base::topology::{Auxiliaries, RouteShape, Subtitle};

    fn topology(kinds: &[&str], calls: &[(u32, u32)]) -> Topology {
        let node = |kind: &&str| NodeShape {
            name: String::new(),
            label: String::new(),
            kind: (*kind).to_owned(),
            detail: Subtitle::default(),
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
        super::ranks(shape, &call_edges(shape), 1)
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
