//! Finds the caches and stores that a request can reach.

use netsplit_base::internal::SortedSet;

use super::{Op, Settings, Shape};
use crate::vocabulary::{RequestKind, Verb};

/// The caches and backends (nodes that persist writes) that one type of request can reach.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[doc(hidden)]
pub struct DataPath {
    caches: SortedSet<u16>,
    /// The nodes that store writes.
    backends: SortedSet<u16>,
    has_values: bool,
}

impl DataPath {
    /// Finds the caches and backends that a request can reach, starting from `routes` (caller-to-callee edges).
    ///
    /// A service follows its handler for `verb` and `kind`; other nodes may call any of their dependencies.
    #[doc(hidden)]
    pub fn new(
        shape: &Shape,
        settings: &Settings,
        routes: impl IntoIterator<Item = u16>,
        verb: Verb,
        kind: RequestKind,
    ) -> Self {
        let mut path = Self::default();
        let mut visited = SortedSet::new();
        // Each entry is `(route, any_handler)`. Any handler may run downstream of a node that initiates its own calls, such as a broker.
        let mut pending_routes: Vec<_> = routes.into_iter().map(|route| (route, false)).collect();
        while let Some((route, any_handler)) = pending_routes.pop() {
            let node = shape.routes[route as usize].to;
            if !visited.insert((node, any_handler)) {
                continue;
            }
            let traits = shape.traits[node as usize];
            path.caches.extend(traits.is_cache.then_some(node));
            path.backends.extend(traits.keeps_writes.then_some(node));
            path.has_values |= traits.is_store || traits.returns_values;
            // The handler is known only if the scenario has no named endpoints, because a call could target any of them.
            if traits.takes_events && !any_handler && shape.endpoints.is_empty() {
                let handler = settings.nodes[node as usize].handlers.of(verb, kind);
                pending_routes
                    .extend(Self::called_routes(handler.ops(), verb).map(|route| (route, false)));
            } else {
                let any_handler = any_handler || traits.calls_later;
                let routes = shape.routes_of[node as usize].iter();
                pending_routes.extend(routes.map(|route| (*route, any_handler)));
            }
        }
        path
    }

    /// The routes that the instructions call. For a read, asynchronous calls and publishes are excluded, because they cannot affect the response.
    pub(crate) fn called_routes<'a>(
        ops: impl IntoIterator<Item = &'a Op>,
        verb: Verb,
    ) -> impl Iterator<Item = u16> {
        let is_relevant =
            move |op: &&Op| verb.mutates() || !matches!(op, Op::Async(_) | Op::Publish { .. });
        ops.into_iter().filter(is_relevant).flat_map(Op::routes).copied()
    }

    /// True if the path includes a node whose reads return previously written values, such as a store.
    #[doc(hidden)]
    pub fn has_values(&self) -> bool {
        self.has_values
    }

    /// True if the two paths access separate data: each reaches a backend (a node that persists writes), and they share no backend or cache.
    #[doc(hidden)]
    pub fn is_unrelated_to(&self, other: &Self) -> bool {
        !self.backends.is_empty()
            && !other.backends.is_empty()
            && self.backends.is_disjoint(&other.backends)
            && self.caches.is_disjoint(&other.caches)
    }
}
