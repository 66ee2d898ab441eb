//! Finds out whether a request can reach stored values.

use netsplit_base::collections::SortedSet;

use super::{Op, Settings, Shape};
use crate::vocabulary::{RequestKind, Verb};

/// True if the calls of `ops` can reach a node whose reads return previously written values, such as a store.
///
/// A service follows its handler for `verb` and `kind`; other nodes may call any of their dependencies.
pub(crate) fn reaches_values<'a>(
    shape: &Shape,
    settings: &Settings,
    ops: impl IntoIterator<Item = &'a Op>,
    verb: Verb,
    kind: RequestKind,
) -> bool {
    let mut visited = SortedSet::new();
    // Each entry is `(route, any_handler)`. Any handler may run downstream of a node that initiates its own calls, such as a broker.
    let mut pending_routes: Vec<_> = called_routes(ops, verb).map(|route| (route, false)).collect();
    while let Some((route, any_handler)) = pending_routes.pop() {
        let node = shape.routes[route as usize].to;
        if !visited.insert((node, any_handler)) {
            continue;
        }
        let traits = shape.traits[node as usize];
        if traits.is_store || traits.returns_values {
            return true;
        }
        // The handler is known only if the scenario has no named endpoints, because a call could target any of them.
        if traits.takes_events && !any_handler && shape.endpoints.is_empty() {
            let handler = settings.nodes[node as usize].handlers.of(verb, kind);
            pending_routes.extend(called_routes(handler.ops(), verb).map(|route| (route, false)));
        } else {
            let any_handler = any_handler || traits.calls_later;
            let routes = shape.routes_of[node as usize].iter();
            pending_routes.extend(routes.map(|route| (*route, any_handler)));
        }
    }
    false
}

/// The routes that the instructions call. For a read, asynchronous calls and publishes are excluded, because they cannot affect the response.
fn called_routes<'a>(
    ops: impl IntoIterator<Item = &'a Op>,
    verb: Verb,
) -> impl Iterator<Item = u16> {
    let is_relevant =
        move |op: &&Op| verb.mutates() || !matches!(op, Op::Async(_) | Op::Publish { .. });
    ops.into_iter().filter(is_relevant).flat_map(Op::routes).copied()
}
