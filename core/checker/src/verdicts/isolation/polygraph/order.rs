//! A topological order that is maintained while edges are added.
//!
//! Source: Pearce and Kelly 2006, "A Dynamic Topological Sort Algorithm for Directed Acyclic Graphs".

use std::collections::VecDeque;

use super::digraph::{Digraph, Direction};
use crate::verdicts::isolation::Edge;

/// An acyclic graph with a topological order. Removing an edge keeps the order valid.
pub(super) struct OrderedGraph {
    pub(super) graph: Digraph,
    /// The number of edges that are never removed.
    pub(super) fixed_edges: usize,
    position: Vec<u32>,
    /// For each node that the current traversal has reached, the edge that led to it.
    reached_by: Vec<Option<u32>>,
}

impl OrderedGraph {
    pub(super) fn new(graph: Digraph, order: &[u32]) -> Self {
        let mut position = vec![0; order.len()];
        for (index, node) in (0..).zip(order) {
            position[*node as usize] = index;
        }
        Self {
            fixed_edges: graph.edge_count(),
            graph,
            position,
            reached_by: vec![None; order.len()],
        }
    }

    pub(super) fn position(&self, node: u32) -> u32 {
        self.position[node as usize]
    }

    /// True if the edge points forward in the current order.
    pub(super) fn points_forward(&self, edge: &Edge) -> bool {
        self.position(edge.from) < self.position(edge.to)
    }

    /// Adds an edge and returns the nodes that may have moved.
    ///
    /// # Errors
    /// If the edge would close a cycle, returns the indices of the edges on a path from its target to its source.
    pub(super) fn insert_edge(
        &mut self,
        edge: Edge,
        steps: &mut u64,
    ) -> Result<Vec<u32>, Vec<u32>> {
        let mut moved_nodes = Vec::new();
        if !self.points_forward(&edge) {
            let descendants =
                self.reachable_between(edge.to, edge.from, Direction::Forward, steps)?;
            moved_nodes = self.reachable_between(edge.from, edge.to, Direction::Backward, steps)?;
            moved_nodes.extend(descendants);
            let mut positions: Vec<u32> =
                moved_nodes.iter().map(|node| self.position(*node)).collect();
            positions.sort_unstable();
            for (node, position) in moved_nodes.iter().zip(positions) {
                self.position[*node as usize] = position;
            }
        }
        self.graph.push_edge(edge);
        Ok(moved_nodes)
    }

    /// Returns the nodes reachable from `start` that lie between `start` and `goal`, sorted by position. If `goal` is reachable, returns the path to
    /// it as the error.
    fn reachable_between(
        &mut self,
        start: u32,
        goal: u32,
        direction: Direction,
        steps: &mut u64,
    ) -> Result<Vec<u32>, Vec<u32>> {
        let bounds = (self.position(start), self.position(goal));
        let window = bounds.0.min(bounds.1)..=bounds.0.max(bounds.1);
        let mut reached_nodes = vec![start];
        let mut queue = VecDeque::from([start]);
        while let Some(node) = queue.pop_front()
            && self.reached_by[goal as usize].is_none()
        {
            for (index, next) in self.graph.neighbours(node, direction) {
                *steps = steps.saturating_sub(1);
                let is_new = self.reached_by[next as usize].is_none();
                if is_new && window.contains(&self.position[next as usize]) {
                    self.reached_by[next as usize] = Some(index);
                    reached_nodes.push(next);
                    // Prefer fixed edges: a cycle through them depends on fewer decisions, so it prunes more of the search.
                    if (index as usize) < self.fixed_edges {
                        queue.push_front(next);
                    } else {
                        queue.push_back(next);
                    }
                }
            }
        }
        let path = self.path_to(goal);
        for node in &reached_nodes {
            self.reached_by[*node as usize] = None;
        }
        if !path.is_empty() {
            return Err(path);
        }
        reached_nodes.sort_unstable_by_key(|node| self.position(*node));
        Ok(reached_nodes)
    }

    /// The path of edges by which a forward traversal reached `node`; empty if the node was not reached.
    fn path_to(&self, mut node: u32) -> Vec<u32> {
        let mut path = Vec::new();
        while let Some(index) = self.reached_by[node as usize] {
            path.push(index);
            node = self.graph.edge(index).from;
        }
        path.reverse();
        path
    }
}
