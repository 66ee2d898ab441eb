//! A directed graph whose edges are added and removed in stack order.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::iter::successors;

use crate::verdicts::isolation::Edge;

/// The direction in which edges are followed.
#[derive(Clone, Copy)]
pub(super) enum Direction {
    Forward,
    Backward,
}

/// The sentinel index that ends an adjacency list.
const END_OF_LIST: u32 = u32::MAX;

/// A graph whose adjacency lists are linked lists threaded through `edges`. The two-element arrays are indexed by [`Direction`].
pub(super) struct Digraph {
    /// The list heads: each node's most recently added outgoing and incoming edge.
    list_heads: Vec<[u32; 2]>,
    /// Each edge, with links to its source's previous outgoing edge and its target's previous incoming edge.
    edges: Vec<(Edge, [u32; 2])>,
}

impl Digraph {
    pub(super) fn new(nodes: u32) -> Self {
        Self { list_heads: vec![[END_OF_LIST; 2]; nodes as usize], edges: Vec::new() }
    }

    pub(super) fn node_count(&self) -> u32 {
        self.list_heads.len() as u32
    }

    pub(super) fn add_node(&mut self) -> u32 {
        self.list_heads.push([END_OF_LIST; 2]);
        self.node_count() - 1
    }

    pub(super) fn edge_count(&self) -> usize {
        self.edges.len()
    }

    pub(super) fn edge(&self, index: u32) -> Edge {
        self.edges[index as usize].0
    }

    pub(super) fn edges(&self) -> impl Iterator<Item = Edge> {
        self.edges.iter().map(|(edge, _)| *edge)
    }

    pub(super) fn push_edge(&mut self, edge: Edge) {
        let index = self.edges.len() as u32;
        let previous = [
            std::mem::replace(&mut self.list_heads[edge.from as usize][0], index),
            std::mem::replace(&mut self.list_heads[edge.to as usize][1], index),
        ];
        self.edges.push((edge, previous));
    }

    /// Removes the latest edge.
    pub(super) fn pop_edge(&mut self) {
        if let Some((edge, previous)) = self.edges.pop() {
            self.list_heads[edge.from as usize][0] = previous[0];
            self.list_heads[edge.to as usize][1] = previous[1];
        }
    }

    /// The edges of a node, each as its index and the node at its other end.
    pub(super) fn neighbours(
        &self,
        node: u32,
        direction: Direction,
    ) -> impl Iterator<Item = (u32, u32)> {
        let side = direction as usize;
        let valid_index = |index: u32| (index != END_OF_LIST).then_some(index);
        let head = valid_index(self.list_heads[node as usize][side]);
        let indices =
            successors(head, move |index| valid_index(self.edges[*index as usize].1[side]));
        indices.map(move |index| match direction {
            Direction::Forward => (index, self.edge(index).to),
            Direction::Backward => (index, self.edge(index).from),
        })
    }

    /// The nodes in a topological order; `None` if the graph has a cycle.
    pub(super) fn topological_order(&self) -> Option<Vec<u32>> {
        self.topological_order_by(|_| 0)
    }

    /// The topological order that always takes an available node of the lowest rank (Kahn's algorithm).
    pub(super) fn topological_order_by(&self, rank: impl Fn(u32) -> u32) -> Option<Vec<u32>> {
        let mut in_degrees = vec![0_u32; self.list_heads.len()];
        for edge in self.edges() {
            in_degrees[edge.to as usize] += 1;
        }
        let sources = (0..self.node_count()).filter(|node| in_degrees[*node as usize] == 0);
        let mut ready_nodes: BinaryHeap<_> =
            sources.map(|node| Reverse((rank(node), node))).collect();
        let mut order = Vec::with_capacity(in_degrees.len());
        while let Some(Reverse((_, node))) = ready_nodes.pop() {
            order.push(node);
            for (_, next) in self.neighbours(node, Direction::Forward) {
                in_degrees[next as usize] -= 1;
                if in_degrees[next as usize] == 0 {
                    ready_nodes.push(Reverse((rank(next), next)));
                }
            }
        }
        (order.len() == in_degrees.len()).then_some(order)
    }
}
