//! Finds short dependency cycles to show as evidence.
//!
//! Two-transaction cycles, the most common kind, are always found. The search for longer ones has a step budget, so in a large component
//! the result may not be the shortest.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;

use super::graph::{Components, Graph};
use super::{Dependency, Edge};

/// The step budget of the search for longer cycles, per dependency edge.
const STEPS_PER_EDGE: usize = 20;

/// Finds a short cycle, if any exists. Among two-transaction cycles, it prefers those with fewer anti-dependency (rw) edges.
pub(super) fn find_short_cycle(graph: &Graph) -> Option<Vec<Edge>> {
    let components = graph.cyclic_components();
    let mut edges = graph.edges().iter();
    if !edges.any(|edge| components.is_edge_on_cycle(edge)) {
        return None;
    }
    two_edge_cycle(graph).or_else(|| longer_cycle(graph, &components))
}

/// Finds a cycle of two transactions.
fn two_edge_cycle(graph: &Graph) -> Option<Vec<Edge>> {
    let pairs = graph.edges().iter().flat_map(|edge| {
        let outgoing = graph.outgoing_edges(edge.to);
        // Parallel edges are sorted by dependency and item. Try the first reverse edge, and the one on the same item.
        let same_item_key = (edge.from, Dependency::Overwritten, edge.item);
        let indices = [(edge.from, Dependency::Overwritten, 0), same_item_key].map(|sort_key| {
            outgoing.partition_point(|candidate| {
                (candidate.to, candidate.dependency, candidate.item) < sort_key
            })
        });
        let candidates = indices.into_iter().filter_map(|index| outgoing.get(index));
        let reverse_edges = candidates.filter(|candidate| candidate.to == edge.from);
        reverse_edges.map(|reverse| [*edge, *reverse])
    });
    let preference = |[edge, reverse]: &[Edge; 2]| {
        let rw_flags = [edge, reverse].map(|edge| edge.dependency == Dependency::ReadBefore);
        let rw_count = rw_flags.into_iter().filter(|is_rw| *is_rw).count();
        (rw_count, edge.item != reverse.item, edge.from.max(edge.to))
    };
    pairs.min_by_key(preference).map(Vec::from)
}

/// The shortest cycle found within the step budget.
fn longer_cycle(graph: &Graph, components: &Components) -> Option<Vec<Edge>> {
    let mut steps = graph.edges().len() * STEPS_PER_EDGE;
    let mut shortest_cycle: Option<Vec<Edge>> = None;
    for start in (0..graph.transaction_count()).filter(|node| components.is_on_cycle(*node)) {
        let candidate = shortest_cycle_through(graph, components, start, &mut steps);
        let is_better =
            |cycle: &Vec<Edge>| shortest_cycle.as_ref().is_none_or(|best| cycle.len() < best.len());
        if let Some(shorter) = candidate.filter(is_better) {
            shortest_cycle = Some(shorter);
        }
        if steps == 0 && shortest_cycle.is_some() {
            break;
        }
    }
    shortest_cycle
}

/// The shortest cycle through `start`, by breadth-first search. It finishes even if the budget runs out.
fn shortest_cycle_through(
    graph: &Graph,
    components: &Components,
    start: u32,
    steps: &mut usize,
) -> Option<Vec<Edge>> {
    let is_junction = |node| node >= graph.transaction_count();
    let mut parent_edges: SortedMap<u32, Edge> = SortedMap::new();
    let mut queue = VecDeque::from([start]);
    while let Some(node) = queue.pop_front() {
        for edge in
            graph.outgoing_edges(node).iter().filter(|edge| components.is_edge_on_cycle(edge))
        {
            *steps = steps.saturating_sub(1);
            if parent_edges.contains_key(&edge.to) {
                continue;
            }
            // A path through junctions (auxiliary nodes that are not transactions) counts as one edge.
            let from = if is_junction(node) { parent_edges[&node].from } else { node };
            parent_edges.insert(edge.to, Edge { from, ..*edge });
            if edge.to == start {
                return Some(trace_cycle(start, &parent_edges));
            }
            if is_junction(edge.to) {
                queue.push_front(edge.to);
            } else {
                queue.push_back(edge.to);
            }
        }
    }
    None
}

/// Reconstructs the cycle through `start` from the search's parent edges.
fn trace_cycle(start: u32, parent_edges: &SortedMap<u32, Edge>) -> Vec<Edge> {
    let mut cycle = Vec::new();
    let mut node = start;
    while let Some(edge) = parent_edges.get(&node) {
        cycle.push(*edge);
        node = edge.from;
        if node == start {
            break;
        }
    }
    cycle.reverse();
    cycle
}
