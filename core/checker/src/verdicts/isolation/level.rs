//! Levels of isolation, and the circles of dependencies that each forbids.

use std::str::FromStr;

use netsplit_base::params::choose;

use super::graph::Graph;
use super::{Dependency, Edge, cycles};

/// Level of isolation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Level {
    /// Nobody reads what is not committed, and writes do not mix.
    ReadCommitted,
    /// Each reads of one moment, and none of two overwrites what the other wrote meanwhile.
    Snapshot,
    /// As if they ran one after the other.
    #[default]
    Serializable,
    /// The same, each after all that had ended when it began.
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
        // A database of a scenario calls it so.
        if text == "snapshot" {
            return Ok(Self::Snapshot);
        }
        choose(text, &LEVELS.map(|(level, name)| (name, level)))
    }
}

impl Level {
    /// Its name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ReadCommitted => "read-committed",
            Self::Snapshot => "snapshot-isolation",
            Self::Serializable => "serializable",
            Self::StrictSerializable => "strict-serializable",
        }
    }

    /// One of the smallest circles that the level forbids beyond those of writes and committed reads.
    pub(super) fn circle(self, transactions: usize, edges: &[Edge]) -> Option<Vec<Edge>> {
        match self {
            Self::ReadCommitted => None,
            Self::Snapshot => {
                two_updates(transactions, edges).or_else(|| without_neighbours(transactions, edges))
            }
            Self::Serializable | Self::StrictSerializable => {
                cycles::smallest(&Graph::new(transactions, edges, |_| true))
            }
        }
    }
}

/// Two transactions that each read an item before the other wrote it, and wrote it: whichever came first, its update is lost.
fn two_updates(transactions: usize, edges: &[Edge]) -> Option<Vec<Edge>> {
    let is_read = |dependency| dependency == Dependency::ReadBefore;
    let reads = Graph::new(transactions, edges, is_read);
    reads.edges().iter().find_map(|edge| {
        let back = Edge {
            from: edge.to,
            to: edge.from,
            ..*edge
        };
        let is_there = reads.from(edge.to).binary_search(&back).is_ok();
        is_there.then(|| vec![*edge, back])
    })
}

/// A circle in which no two reads of what was overwritten follow one another: under snapshot isolation there is none (Fekete et al. 2005,
/// "Making Snapshot Isolation Serializable", theorem 2.1).
///
/// Each transaction stands for two, by how it was reached: from one that was reached by such a read no other such read goes on.
fn without_neighbours(transactions: usize, edges: &[Edge]) -> Option<Vec<Edge>> {
    let by_read = transactions as u32;
    let doubled = edges.iter().flat_map(|edge| {
        let twice = match edge.dependency {
            Dependency::ReadBefore => [
                Some(Edge {
                    to: edge.to + by_read,
                    ..*edge
                }),
                None,
            ],
            Dependency::Overwritten | Dependency::Read | Dependency::RealTime => [
                Some(*edge),
                Some(Edge {
                    from: edge.from + by_read,
                    ..*edge
                }),
            ],
        };
        twice.into_iter().flatten()
    });
    let doubled: Vec<_> = doubled.collect();
    let circle = cycles::smallest(&Graph::new(2 * transactions, &doubled, |_| true))?;
    let plain = circle.into_iter().map(|edge| Edge {
        from: edge.from % by_read,
        to: edge.to % by_read,
        ..edge
    });
    Some(plain.collect())
}
