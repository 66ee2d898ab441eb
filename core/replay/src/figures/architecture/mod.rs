//! The cards and wires of an architecture. The system figure and the diagram share them, so their nodes have the same order.
//!
//! ```text
//! bands:       the regions or zones, and each node's part in them
//! rank:        the column of each node
//! order:       the order within columns, with few crossings
//! arrangement: these three, from the topology alone
//! graph:       the cards and wires of the nodes that a figure shows
//! snapshot:    the diagram: the state of a `Frame` on those cards
//! ```
//!
//! The method follows Sugiyama, Tagawa and Toda, "Methods for Visual Understanding of Hierarchical System Structures", 1981.

mod arrangement;
mod bands;
pub(crate) mod blueprint;
mod detail;
pub(super) mod graph;
pub(crate) mod highlight;
mod order;
pub(super) mod partition;
mod rank;
pub(super) mod replicas;
pub(crate) mod snapshot;

pub use bands::latencies;
pub(super) use bands::region;
