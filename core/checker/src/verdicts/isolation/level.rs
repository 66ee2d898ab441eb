//! Isolation levels, and the dependency cycles that each forbids.

use std::str::FromStr;

use netsplit_base::params::choose;

use super::graph::Graph;
use super::{Dependency, Edge, cycles};

/// A transaction isolation level.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Level {
    /// No dirty reads and no dirty writes.
    ReadCommitted,
    /// Snapshot isolation: each transaction reads from one snapshot, and concurrent transactions write different items.
    Snapshot,
    /// Equivalent to a serial execution.
    #[default]
    Serializable,
    /// Serializable, in an order that respects real time.
    StrictSerializable,
}

/// All levels and their names, the weakest first.
pub const LEVELS: [(Level, &str); 4] = [
    (Level::ReadCommitted, "read-committed"),
    (Level::Snapshot, "snapshot-isolation"),
    (Level::Serializable, "serializable"),
    (Level::StrictSerializable, "strict-serializable"),
];

impl FromStr for Level {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // Scenario files use this shorter name for snapshot isolation.
        if text == "snapshot" {
            return Ok(Self::Snapshot);
        }
        choose(text, &LEVELS.map(|(level, name)| (name, level)))
    }
}

impl Level {
    /// The isolation level's command-line name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ReadCommitted => "read-committed",
            Self::Snapshot => "snapshot-isolation",
            Self::Serializable => "serializable",
            Self::StrictSerializable => "strict-serializable",
        }
    }

    /// Finds a short cycle that this level forbids. Write cycles (G0) and circular information flow (G1c) are checked separately.
    pub(super) fn forbidden_cycle(self, transactions: usize, edges: &[Edge]) -> Option<Vec<Edge>> {
        match self {
            Self::ReadCommitted => None,
            Self::Snapshot => find_lost_update(transactions, edges)
                .or_else(|| cycle_without_adjacent_rw(transactions, edges)),
            Self::Serializable | Self::StrictSerializable => {
                cycles::find_short_cycle(&Graph::new(transactions, edges, |_| true))
            }
        }
    }
}

/// Finds a lost update: two transactions with rw edges to each other on the same item.
fn find_lost_update(transactions: usize, edges: &[Edge]) -> Option<Vec<Edge>> {
    let is_rw = |dependency| dependency == Dependency::ReadBefore;
    let rw_graph = Graph::new(transactions, edges, is_rw);
    rw_graph.edges().iter().find_map(|edge| {
        let reverse = Edge { from: edge.to, to: edge.from, ..*edge };
        let has_reverse = rw_graph.outgoing_edges(edge.to).binary_search(&reverse).is_ok();
        has_reverse.then(|| vec![*edge, reverse])
    })
}

/// Finds a cycle without two adjacent rw edges, which snapshot isolation forbids (Fekete et al. 2005, "Making Snapshot Isolation
/// Serializable", theorem 2.1).
///
/// Each transaction becomes two nodes. The node entered by an rw edge has no outgoing rw edges.
fn cycle_without_adjacent_rw(transactions: usize, edges: &[Edge]) -> Option<Vec<Edge>> {
    let rw_offset = transactions as u32;
    let split_edges = edges.iter().flat_map(|edge| {
        let copies = match edge.dependency {
            Dependency::ReadBefore => [Some(Edge { to: edge.to + rw_offset, ..*edge }), None],
            Dependency::Overwritten | Dependency::Read | Dependency::RealTime => {
                [Some(*edge), Some(Edge { from: edge.from + rw_offset, ..*edge })]
            }
        };
        copies.into_iter().flatten()
    });
    let split_edges: Vec<_> = split_edges.collect();
    let cycle = cycles::find_short_cycle(&Graph::new(2 * transactions, &split_edges, |_| true))?;
    let original_edges = cycle.into_iter().map(|edge| Edge {
        from: edge.from % rw_offset,
        to: edge.to % rw_offset,
        ..edge
    });
    Some(original_edges.collect())
}
