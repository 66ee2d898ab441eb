//! Finds short dependency cycles to show as evidence.
//!
//! Two-transaction cycles, the most common kind, are always found. The search for longer ones has a step budget, so in a large component
//! the result may not be the shortest.

use std::collections::VecDeque;

use netsplit_base::internal::SortedMap;

use super::graph::{Components, Graph};
use super::{Dependency, Edge};

/// Steps of the search for longer cycles, for each dependency.
const STEPS: usize = 20;

/// A short cycle, if there is any. Among two-transaction cycles, prefers fewer rw edges.
pub(super) fn smallest(graph: &Graph) -> Option<Vec<Edge>> {
    let circles = graph.on_circles();
    let mut edges = graph.edges().iter();
    if !edges.any(|edge| circles.contains_edge(edge)) {
        return None;
    }
    pair(graph).or_else(|| longer(graph, &circles))
}

/// Two transactions each of which depends on the other.
fn pair(graph: &Graph) -> Option<Vec<Edge>> {
    let pairs = graph.edges().iter().flat_map(|edge| {
        let back = graph.from(edge.to);
        // Edges between the same two are sorted by dependency and item: the plainest one back, and the one of the same item.
        let same = (edge.from, Dependency::Overwritten, edge.item);
        let places = [(edge.from, Dependency::Overwritten, 0), same].map(|wanted| {
            back.partition_point(|back| (back.to, back.dependency, back.item) < wanted)
        });
        let back = places.into_iter().filter_map(|place| back.get(place));
        let back = back.filter(|back| back.to == edge.from);
        back.map(|back| [*edge, *back])
    });
    let plainness = |[edge, back]: &[Edge; 2]| {
        let reads = [edge, back].map(|edge| edge.dependency == Dependency::ReadBefore);
        let reads = reads.into_iter().filter(|is_read| *is_read).count();
        (reads, edge.item != back.item, edge.from.max(edge.to))
    };
    pairs.min_by_key(plainness).map(Vec::from)
}

/// The shortest cycle found within the step budget.
fn longer(graph: &Graph, circles: &Components) -> Option<Vec<Edge>> {
    let mut steps = graph.edges().len() * STEPS;
    let mut best: Option<Vec<Edge>> = None;
    for start in (0..graph.transactions()).filter(|node| circles.contains(*node)) {
        let found = shortest(graph, circles, start, &mut steps);
        let is_better =
            |circle: &Vec<Edge>| best.as_ref().is_none_or(|best| circle.len() < best.len());
        if let Some(found) = found.filter(is_better) {
            best = Some(found);
        }
        if steps == 0 && best.is_some() {
            break;
        }
    }
    best
}

/// The shortest cycle through `start`, by breadth-first search. It finishes even if the budget runs out.
fn shortest(
    graph: &Graph,
    circles: &Components,
    start: u32,
    steps: &mut usize,
) -> Option<Vec<Edge>> {
    let is_moment = |node| node >= graph.transactions();
    let mut came_by: SortedMap<u32, Edge> = SortedMap::new();
    let mut next = VecDeque::from([start]);
    while let Some(node) = next.pop_front() {
        for edge in graph
            .from(node)
            .iter()
            .filter(|edge| circles.contains_edge(edge))
        {
            *steps = steps.saturating_sub(1);
            if came_by.contains_key(&edge.to) {
                continue;
            }
            // A path through junctions counts as one edge.
            let from = if is_moment(node) {
                came_by[&node].from
            } else {
                node
            };
            came_by.insert(edge.to, Edge { from, ..*edge });
            if edge.to == start {
                return Some(way_to(start, &came_by));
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

/// The edges of a cycle, from its start on.
fn way_to(start: u32, came_by: &SortedMap<u32, Edge>) -> Vec<Edge> {
    let (mut way, mut at) = (Vec::new(), start);
    while let Some(edge) = came_by.get(&at) {
        way.push(*edge);
        at = edge.from;
        if at == start {
            break;
        }
    }
    way.reverse();
    way
}
