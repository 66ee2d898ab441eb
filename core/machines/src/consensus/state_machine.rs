//! The interface of a replicated state machine.

use std::fmt::Debug;
use std::hash::Hash;

/// A deterministic state machine with commands `C`.
///
/// Replicas start from `Default`, and must be equal after applying the same commands in the same order.
///
/// Source: Schneider 1990, "Implementing fault-tolerant services using the state machine approach".
pub trait StateMachine<C>: Clone + Eq + Hash + Debug + Default {
    /// A read-only query.
    type Query: Clone + Eq + Hash + Debug;
    /// Reply to a command or query.
    type Reply: Clone + Eq + Hash + Debug;

    /// Applies a command.
    fn apply(&mut self, command: &C) -> Self::Reply;

    /// Answers a query about the state.
    fn query(&self, query: &Self::Query) -> Self::Reply;

    /// Number of items in the state, which estimates the cost of a snapshot.
    fn size(&self) -> u64;
}
