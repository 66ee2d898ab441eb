//! Finds call cycles among services. Such cycles are valid when the calls use named endpoints.

use netsplit_base::collections::SortedSet;
use netsplit_engine::plan::Shape;

/// Returns the back edges of a depth-first search from the clients. Removing them makes the synchronous call graph acyclic.
pub(super) fn back_edges(shape: &Shape) -> SortedSet<u16> {
    let mut search = DepthFirstSearch {
        shape,
        stack: Vec::new(),
        visited: SortedSet::new(),
        back_edges: SortedSet::new(),
    };
    let nodes = 0..shape.traits.len() as u16;
    let clients = nodes.clone().filter(|node| shape.is_client(*node));
    clients.chain(nodes).for_each(|node| search.visit(node));
    search.back_edges
}

struct DepthFirstSearch<'a> {
    shape: &'a Shape,
    stack: Vec<u16>,
    visited: SortedSet<u16>,
    back_edges: SortedSet<u16>,
}

impl DepthFirstSearch<'_> {
    fn visit(&mut self, node: u16) {
        let shape = self.shape;
        if !self.visited.insert(node) || shape.traits[usize::from(node)].calls_later {
            return;
        }
        self.stack.push(node);
        for route in &shape.routes_of[usize::from(node)] {
            let callee = shape.routes[usize::from(*route)].to;
            if self.stack.contains(&callee) {
                self.back_edges.insert(*route);
            }
            self.visit(callee);
        }
        self.stack.pop();
    }
}
