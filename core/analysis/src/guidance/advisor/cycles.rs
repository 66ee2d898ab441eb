//! Cycles among services, which named endpoints allow.

use netsplit_base::internal::SortedSet;
use netsplit_engine::plan::Shape;

/// The back edges of a depth-first search that starts at the clients. Without them, synchronous calls form no cycle.
pub(super) fn back_edges(shape: &Shape) -> SortedSet<u16> {
    let mut search = Search {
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

struct Search<'a> {
    shape: &'a Shape,
    stack: Vec<u16>,
    visited: SortedSet<u16>,
    back_edges: SortedSet<u16>,
}

impl Search<'_> {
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
