//! The dependency graph and its strongly connected components.

use super::{Dependency, Edge};

/// The dependency graph, as edges sorted by source and target.
#[derive(Debug)]
pub(super) struct Graph {
    edges: Vec<Edge>,
    /// The offset of each node's first edge, followed by the total number of edges.
    first: Vec<u32>,
    /// Number of nodes that are transactions; those after them are junctions.
    transactions: u32,
}

/// The strongly connected component of each transaction.
#[derive(Debug)]
pub(super) struct Components {
    of: Vec<u32>,
    /// For each component, whether it has more than one transaction.
    is_cyclic: Vec<bool>,
}

impl Components {
    /// True if a transaction is on a cycle.
    pub(super) fn contains(&self, node: u32) -> bool {
        self.is_cyclic[self.of[node as usize] as usize]
    }

    /// True if an edge is on a cycle.
    pub(super) fn contains_edge(&self, edge: &Edge) -> bool {
        self.of[edge.from as usize] == self.of[edge.to as usize]
    }
}

/// The discovery index of an unvisited node.
const UNVISITED: u32 = u32::MAX;

impl Graph {
    /// A graph of `nodes` transactions, with the edges whose type satisfies `counts`.
    pub(super) fn new(nodes: usize, edges: &[Edge], counts: impl Fn(Dependency) -> bool) -> Self {
        let edges = edges.iter().filter(|edge| counts(edge.dependency));
        let mut edges: Vec<_> = edges.copied().collect();
        edges.sort_unstable();
        let mut first = vec![0; nodes + 1];
        for edge in &edges {
            first[edge.from as usize + 1] += 1;
        }
        for node in 0..nodes {
            first[node + 1] += first[node];
        }
        Self {
            edges,
            first,
            transactions: nodes as u32,
        }
    }

    /// A graph whose nodes from `transactions` on are junctions, such as moments: a path through them counts as one edge.
    pub(super) fn with_junctions(transactions: u32, nodes: u32, edges: &[Edge]) -> Self {
        Self {
            transactions,
            ..Self::new(nodes as usize, edges, |_| true)
        }
    }

    /// Number of transactions.
    pub(super) fn transactions(&self) -> u32 {
        self.transactions
    }

    /// Number of transactions and junctions.
    fn nodes(&self) -> u32 {
        self.first.len() as u32 - 1
    }

    /// All edges.
    pub(super) fn edges(&self) -> &[Edge] {
        &self.edges
    }

    /// The outgoing edges of a node, sorted by target.
    pub(super) fn from(&self, node: u32) -> &[Edge] {
        let (first, end) = (self.first[node as usize], self.first[node as usize + 1]);
        &self.edges[first as usize..end as usize]
    }

    /// Finds the strongly connected components with an iterative version of Tarjan's algorithm (1972).
    pub(super) fn cyclic_components(&self) -> Components {
        let nodes = self.nodes() as usize;
        let mut search = Search {
            order: vec![UNVISITED; nodes],
            lowest: vec![0; nodes],
            open: Vec::new(),
            seen: 0,
            found: Components {
                of: vec![UNVISITED; nodes],
                is_cyclic: Vec::new(),
            },
        };
        let mut path = Vec::new();
        for node in 0..nodes as u32 {
            if search.order[node as usize] == UNVISITED {
                search.from(self, node, &mut path);
            }
        }
        search.found
    }
}

/// The state of Tarjan's algorithm.
struct Search {
    /// The discovery index of each node.
    order: Vec<u32>,
    /// The low-link of each node.
    lowest: Vec<u32>,
    /// Tarjan's stack: the nodes that have no component yet.
    open: Vec<u32>,
    seen: u32,
    found: Components,
}

impl Search {
    /// Runs a depth-first search from `start`. `path` is a reusable stack of nodes, each with the index of its next edge.
    fn from(&mut self, graph: &Graph, start: u32, path: &mut Vec<(u32, usize)>) {
        self.discover(start);
        path.push((start, 0));
        while let Some((node, next)) = path.last_mut() {
            let node = *node;
            let Some(edge) = graph.from(node).get(*next) else {
                path.pop();
                self.finish_node(node, path.last().map(|(before, _)| *before));
                continue;
            };
            *next += 1;
            let to = edge.to as usize;
            if self.order[to] == UNVISITED {
                self.discover(edge.to);
                path.push((edge.to, 0));
            } else if self.found.of[to] == UNVISITED {
                self.lower_low_link(node, self.order[to]);
            }
        }
    }

    fn discover(&mut self, node: u32) {
        self.order[node as usize] = self.seen;
        self.lowest[node as usize] = self.seen;
        self.seen += 1;
        self.open.push(node);
    }

    fn lower_low_link(&mut self, node: u32, to: u32) {
        let low_link = &mut self.lowest[node as usize];
        *low_link = (*low_link).min(to);
    }

    /// Finishes a node, and pops its component if the node is the root.
    fn finish_node(&mut self, node: u32, before: Option<u32>) {
        let lowest = self.lowest[node as usize];
        if let Some(before) = before {
            self.lower_low_link(before, lowest);
        }
        if lowest != self.order[node as usize] {
            return;
        }
        let number = self.found.is_cyclic.len() as u32;
        let mut size = 0;
        while let Some(member) = self.open.pop() {
            self.found.of[member as usize] = number;
            size += 1;
            if member == node {
                break;
            }
        }
        self.found.is_cyclic.push(size > 1);
    }
}
