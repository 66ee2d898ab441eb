//! Finds short dependency cycles to show as evidence.
//!
//! Two-transaction cycles, the most common kind, are always found. The search for longer ones has a step budget, so in a large component
//! the result may not be the shortest.

use std::collections::VecDeque;

use netsplit_base::internal::SortedMap;

use super::graph::{Components, Graph};
use super::{Dependency, Edge};

/// The step budget of the search for longer cycles, per dependency edge.
const STEPS_PER_EDGE: usize = 20;

/// A short cycle, if there is any. Among two-transaction cycles, prefers fewer rw edges.
pub(super) fn smallest(graph: &Graph) -> Option<Vec<Edge>> {
    let components = graph.cyclic_components();
    let mut edges = graph.edges().iter();
    if !edges.any(|edge| components.contains_edge(edge)) {
        return None;
    }
    two_edge_cycle(graph).or_else(|| longer_cycle(graph, &components))
}

/// Finds a cycle of two transactions.
fn two_edge_cycle(graph: &Graph) -> Option<Vec<Edge>> {
    let pairs = graph.edges().iter().flat_map(|edge| {
        let outgoing = graph.from(edge.to);
        // Parallel edges are sorted by dependency and item. Try the first reverse edge, and the one on the same item.
        let same = (edge.from, Dependency::Overwritten, edge.item);
        let places = [(edge.from, Dependency::Overwritten, 0), same].map(|wanted| {
            outgoing.partition_point(|candidate| {
                (candidate.to, candidate.dependency, candidate.item) < wanted
            })
        });
        let candidates = places.into_iter().filter_map(|index| outgoing.get(index));
        let reverse_edges = candidates.filter(|candidate| candidate.to == edge.from);
        reverse_edges.map(|reverse| [*edge, *reverse])
    });
    let preference = |[edge, reverse]: &[Edge; 2]| {
        let reads = [edge, reverse].map(|edge| edge.dependency == Dependency::ReadBefore);
        let reads = reads.into_iter().filter(|is_read| *is_read).count();
        (reads, edge.item != reverse.item, edge.from.max(edge.to))
    };
    pairs.min_by_key(preference).map(Vec::from)
}

/// The shortest cycle found within the step budget.
fn longer_cycle(graph: &Graph, components: &Components) -> Option<Vec<Edge>> {
    let mut steps = graph.edges().len() * STEPS_PER_EDGE;
    let mut best: Option<Vec<Edge>> = None;
    for start in (0..graph.transactions()).filter(|node| components.contains(*node)) {
        let candidate = shortest_through(graph, components, start, &mut steps);
        let is_better =
            |cycle: &Vec<Edge>| best.as_ref().is_none_or(|best| cycle.len() < best.len());
        if let Some(shorter) = candidate.filter(is_better) {
            best = Some(shorter);
        }
        if steps == 0 && best.is_some() {
            break;
        }
    }
    best
}

/// The shortest cycle through `start`, by breadth-first search. It finishes even if the budget runs out.
fn shortest_through(
    graph: &Graph,
    components: &Components,
    start: u32,
    steps: &mut usize,
) -> Option<Vec<Edge>> {
    let is_moment = |node| node >= graph.transactions();
    let mut parent_edges: SortedMap<u32, Edge> = SortedMap::new();
    let mut next = VecDeque::from([start]);
    while let Some(node) = next.pop_front() {
        for edge in graph
            .from(node)
            .iter()
            .filter(|edge| components.contains_edge(edge))
        {
            *steps = steps.saturating_sub(1);
            if parent_edges.contains_key(&edge.to) {
                continue;
            }
            // A path through junctions counts as one edge.
            let from = if is_moment(node) {
                parent_edges[&node].from
            } else {
                node
            };
            parent_edges.insert(edge.to, Edge { from, ..*edge });
            if edge.to == start {
                return Some(trace_cycle(start, &parent_edges));
            }
            if is_moment(edge.to) {
                next.push_front(edge.to);
            } else {
                next.push_back(edge.to);
            }
        }
    }
    None
}

/// Reconstructs the cycle through `start` from the search's parent edges.
fn trace_cycle(start: u32, parent_edges: &SortedMap<u32, Edge>) -> Vec<Edge> {
    let (mut way, mut at) = (Vec::new(), start);
    while let Some(edge) = parent_edges.get(&at) {
        way.push(*edge);
        at = edge.from;
        if at == start {
            break;
        }
    }
    way.reverse();
    way
}
