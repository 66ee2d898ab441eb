//! The dependency graph and its strongly connected components.

use super::{Dependency, Edge};

/// The dependency graph, as edges sorted by source and target.
#[derive(Debug)]
pub(super) struct Graph {
    edges: Vec<Edge>,
    /// The offset of each node's first edge, followed by the total number of edges.
    edge_offsets: Vec<u32>,
    /// The number of transaction nodes. Nodes with higher indices are junctions: auxiliary nodes that connect transactions.
    transaction_count: u32,
}

/// The strongly connected component of each transaction.
#[derive(Debug)]
pub(super) struct Components {
    by_node: Vec<u32>,
    /// For each component, whether it has more than one transaction.
    is_cyclic: Vec<bool>,
}

impl Components {
    /// True if a transaction is on a cycle.
    pub(super) fn is_on_cycle(&self, node: u32) -> bool {
        self.is_cyclic[self.by_node[node as usize] as usize]
    }

    /// True if an edge is on a cycle.
    pub(super) fn is_edge_on_cycle(&self, edge: &Edge) -> bool {
        self.by_node[edge.from as usize] == self.by_node[edge.to as usize]
    }
}

/// The discovery index of an unvisited node.
const UNVISITED: u32 = u32::MAX;

impl Graph {
    /// Builds a graph of `nodes` transactions from the edges whose dependency type satisfies `include`.
    pub(super) fn new(nodes: usize, edges: &[Edge], include: impl Fn(Dependency) -> bool) -> Self {
        let edges = edges.iter().filter(|edge| include(edge.dependency));
        let mut edges: Vec<_> = edges.copied().collect();
        edges.sort_unstable();
        let mut offsets = vec![0; nodes + 1];
        for edge in &edges {
            offsets[edge.from as usize + 1] += 1;
        }
        for node in 0..nodes {
            offsets[node + 1] += offsets[node];
        }
        Self { edges, edge_offsets: offsets, transaction_count: nodes as u32 }
    }

    /// Builds a graph in which nodes at or above index `transactions` are junctions, such as points in time. A path through junctions counts as one
    /// edge.
    pub(super) fn with_junctions(transactions: u32, nodes: u32, edges: &[Edge]) -> Self {
        Self { transaction_count: transactions, ..Self::new(nodes as usize, edges, |_| true) }
    }

    /// Number of transactions.
    pub(super) fn transaction_count(&self) -> u32 {
        self.transaction_count
    }

    /// Number of transactions and junctions.
    fn node_count(&self) -> u32 {
        self.edge_offsets.len() as u32 - 1
    }

    /// All edges.
    pub(super) fn edges(&self) -> &[Edge] {
        &self.edges
    }

    /// The outgoing edges of a node, sorted by target.
    pub(super) fn outgoing_edges(&self, node: u32) -> &[Edge] {
        let (start, end) = (self.edge_offsets[node as usize], self.edge_offsets[node as usize + 1]);
        &self.edges[start as usize..end as usize]
    }

    /// Finds the strongly connected components with an iterative version of Tarjan's algorithm (1972).
    pub(super) fn cyclic_components(&self) -> Components {
        let nodes = self.node_count() as usize;
        let mut search = TarjanSearch {
            discovery_indices: vec![UNVISITED; nodes],
            low_links: vec![0; nodes],
            open: Vec::new(),
            discovered_count: 0,
            components: Components { by_node: vec![UNVISITED; nodes], is_cyclic: Vec::new() },
        };
        let mut path = Vec::new();
        for node in 0..nodes as u32 {
            if search.discovery_indices[node as usize] == UNVISITED {
                search.search_from(self, node, &mut path);
            }
        }
        search.components
    }
}

/// The state of Tarjan's algorithm.
struct TarjanSearch {
    /// The discovery index of each node.
    discovery_indices: Vec<u32>,
    /// The low-link of each node.
    low_links: Vec<u32>,
    /// Tarjan's stack: the nodes that have no component yet.
    open: Vec<u32>,
    discovered_count: u32,
    components: Components,
}

impl TarjanSearch {
    /// Runs a depth-first search from `start`. `path` is a reusable stack of nodes, each with the index of its next edge.
    fn search_from(&mut self, graph: &Graph, start: u32, path: &mut Vec<(u32, usize)>) {
        self.discover(start);
        path.push((start, 0));
        while let Some((node, next_edge)) = path.last_mut() {
            let node = *node;
            let Some(edge) = graph.outgoing_edges(node).get(*next_edge) else {
                path.pop();
                self.finish_node(node, path.last().map(|(parent, _)| *parent));
                continue;
            };
            *next_edge += 1;
            let to = edge.to as usize;
            if self.discovery_indices[to] == UNVISITED {
                self.discover(edge.to);
                path.push((edge.to, 0));
            } else if self.components.by_node[to] == UNVISITED {
                self.lower_low_link(node, self.discovery_indices[to]);
            }
        }
    }

    fn discover(&mut self, node: u32) {
        self.discovery_indices[node as usize] = self.discovered_count;
        self.low_links[node as usize] = self.discovered_count;
        self.discovered_count += 1;
        self.open.push(node);
    }

    fn lower_low_link(&mut self, node: u32, candidate: u32) {
        let low_link = &mut self.low_links[node as usize];
        *low_link = (*low_link).min(candidate);
    }

    /// Finishes a node, and pops its component if the node is the root.
    fn finish_node(&mut self, node: u32, parent: Option<u32>) {
        let low_link = self.low_links[node as usize];
        if let Some(parent) = parent {
            self.lower_low_link(parent, low_link);
        }
        if low_link != self.discovery_indices[node as usize] {
            return;
        }
        let component = self.components.is_cyclic.len() as u32;
        let mut size = 0;
        while let Some(member) = self.open.pop() {
            self.components.by_node[member as usize] = component;
            size += 1;
            if member == node {
                break;
            }
        }
        self.components.is_cyclic.push(size > 1);
    }
}
