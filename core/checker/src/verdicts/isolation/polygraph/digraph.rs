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

/// The end of an adjacency list.
const END: u32 = u32::MAX;

/// Adjacency lists, linked through the edges. Arrays of two are indexed by [`Direction`].
pub(super) struct Digraph {
    /// For each node, its latest edges.
    latest: Vec<[u32; 2]>,
    /// Each edge, with the previous edges of its two nodes.
    edges: Vec<(Edge, [u32; 2])>,
}

impl Digraph {
    pub(super) fn new(nodes: u32) -> Self {
        Self {
            latest: vec![[END; 2]; nodes as usize],
            edges: Vec::new(),
        }
    }

    pub(super) fn nodes(&self) -> u32 {
        self.latest.len() as u32
    }

    pub(super) fn add_node(&mut self) -> u32 {
        self.latest.push([END; 2]);
        self.nodes() - 1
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

    pub(super) fn push(&mut self, edge: Edge) {
        let index = self.edges.len() as u32;
        let previous = [
            std::mem::replace(&mut self.latest[edge.from as usize][0], index),
            std::mem::replace(&mut self.latest[edge.to as usize][1], index),
        ];
        self.edges.push((edge, previous));
    }

    /// Removes the latest edge.
    pub(super) fn pop(&mut self) {
        if let Some((edge, previous)) = self.edges.pop() {
            self.latest[edge.from as usize][0] = previous[0];
            self.latest[edge.to as usize][1] = previous[1];
        }
    }

    /// The edges of a node, each as its index and the node at its other end.
    pub(super) fn neighbours(
        &self,
        node: u32,
        direction: Direction,
    ) -> impl Iterator<Item = (u32, u32)> {
        let side = direction as usize;
        let present = |index: u32| (index != END).then_some(index);
        let first = present(self.latest[node as usize][side]);
        let indices = successors(first, move |index| {
            present(self.edges[*index as usize].1[side])
        });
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
        let mut waiting = vec![0_u32; self.latest.len()];
        for edge in self.edges() {
            waiting[edge.to as usize] += 1;
        }
        let sources = (0..self.nodes()).filter(|node| waiting[*node as usize] == 0);
        let mut available: BinaryHeap<_> =
            sources.map(|node| Reverse((rank(node), node))).collect();
        let mut order = Vec::with_capacity(waiting.len());
        while let Some(Reverse((_, node))) = available.pop() {
            order.push(node);
            for (_, next) in self.neighbours(node, Direction::Forward) {
                waiting[next as usize] -= 1;
                if waiting[next as usize] == 0 {
                    available.push(Reverse((rank(next), next)));
                }
            }
        }
        (order.len() == waiting.len()).then_some(order)
    }
}
