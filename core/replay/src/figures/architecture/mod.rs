//! The cards and wires of an architecture. The system figure and the diagram share them, so their nodes have the same order.
//!
//! ```text
//! bands:       the regions or zones, and each node's part in them
//! spans:       the same for a design, whose cards span their regions
//! rank:        the column of each node
//! order:       the order within columns, with few crossings
//! arrangement: all of these, from the topology alone
//! rearrange:   other columns for a finished drawing: the author's positions, or stacked chains
//! graph:       the cards and wires of the nodes that a figure shows
//! blueprint:   the roles and policies of a design
//! annotate:    those labels, and a row for each replica, on the cards and wires
//! conditions:  the faults and sliders, each at its own part
//! path:        the way from an incident to its victims
//! snapshot:    the diagram: the state of a `Frame` on those cards
//! ```
//!
//! The method follows Sugiyama, Tagawa and Toda, "Methods for Visual Understanding of Hierarchical System Structures", 1981.

pub(super) mod annotate;
mod arrangement;
mod bands;
pub mod blueprint;
pub(super) mod conditions;
mod detail;
pub(super) mod graph;
pub mod highlight;
mod order;
pub(super) mod partition;
pub(super) mod path;
mod rank;
mod rearrange;
pub(super) mod replicas;
pub mod snapshot;
mod spans;

pub(crate) use bands::latencies;
pub(super) use bands::{mean_latencies, region};
