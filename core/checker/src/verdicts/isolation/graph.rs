//! The dependency graph and its strongly connected components.

use super::{Dependency, Edge};

/// Dependencies, sorted by the transactions that they go from and to.
#[derive(Debug)]
pub(super) struct Graph {
    edges: Vec<Edge>,
    /// For each transaction the place of its first edge, and the end of the last.
    first: Vec<u32>,
    /// Number of nodes that are transactions; those after them are junctions.
    transactions: u32,
}

/// The strongly connected component of each transaction.
#[derive(Debug)]
pub(super) struct Components {
    of: Vec<u32>,
    /// For each component, whether it has more than one transaction.
    is_circle: Vec<bool>,
}

impl Components {
    /// True if a transaction is on a cycle.
    pub(super) fn contains(&self, node: u32) -> bool {
        self.is_circle[self.of[node as usize] as usize]
    }

    /// True if an edge is on a cycle.
    pub(super) fn contains_edge(&self, edge: &Edge) -> bool {
        self.of[edge.from as usize] == self.of[edge.to as usize]
    }
}

/// A transaction that no search has reached.
const UNSEEN: u32 = u32::MAX;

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

    /// The edges from a transaction, sorted by where they go to.
    pub(super) fn from(&self, node: u32) -> &[Edge] {
        let (first, end) = (self.first[node as usize], self.first[node as usize + 1]);
        &self.edges[first as usize..end as usize]
    }

    /// Finds the strongly connected components with an iterative version of Tarjan's algorithm (1972).
    pub(super) fn on_circles(&self) -> Components {
        let nodes = self.nodes() as usize;
        let mut search = Search {
            order: vec![UNSEEN; nodes],
            lowest: vec![0; nodes],
            open: Vec::new(),
            seen: 0,
            found: Components {
                of: vec![UNSEEN; nodes],
                is_circle: Vec::new(),
            },
        };
        let mut path = Vec::new();
        for node in 0..nodes as u32 {
            if search.order[node as usize] == UNSEEN {
                search.from(self, node, &mut path);
            }
        }
        search.found
    }
}

/// A search for components.
struct Search {
    /// The discovery index of each node.
    order: Vec<u32>,
    /// The low-link of each node.
    lowest: Vec<u32>,
    /// Transactions whose component is not complete.
    open: Vec<u32>,
    seen: u32,
    found: Components,
}

impl Search {
    /// `path` is the stack of the search: transactions, each with the index of its next edge. It is empty before and after.
    fn from(&mut self, graph: &Graph, start: u32, path: &mut Vec<(u32, usize)>) {
        self.reach(start);
        path.push((start, 0));
        while let Some((node, next)) = path.last_mut() {
            let node = *node;
            let Some(edge) = graph.from(node).get(*next) else {
                path.pop();
                self.leave(node, path.last().map(|(before, _)| *before));
                continue;
            };
            *next += 1;
            let to = edge.to as usize;
            if self.order[to] == UNSEEN {
                self.reach(edge.to);
                path.push((edge.to, 0));
            } else if self.found.of[to] == UNSEEN {
                self.lower(node, self.order[to]);
            }
        }
    }

    fn reach(&mut self, node: u32) {
        self.order[node as usize] = self.seen;
        self.lowest[node as usize] = self.seen;
        self.seen += 1;
        self.open.push(node);
    }

    fn lower(&mut self, node: u32, to: u32) {
        let own = &mut self.lowest[node as usize];
        *own = (*own).min(to);
    }

    /// Finishes a node, and pops its component if the node is the root.
    fn leave(&mut self, node: u32, before: Option<u32>) {
        let lowest = self.lowest[node as usize];
        if let Some(before) = before {
            self.lower(before, lowest);
        }
        if lowest != self.order[node as usize] {
            return;
        }
        let number = self.found.is_circle.len() as u32;
        let mut size = 0;
        while let Some(member) = self.open.pop() {
            self.found.of[member as usize] = number;
            size += 1;
            if member == node {
                break;
            }
        }
        self.found.is_circle.push(size > 1);
    }
}
