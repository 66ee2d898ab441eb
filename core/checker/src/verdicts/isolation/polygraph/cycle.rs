//! A forbidden dependency cycle as evidence: its anomaly class and a bounded number of its edges.

use std::cmp::Reverse;

use crate::verdicts::isolation::model::Precedence;
use crate::verdicts::isolation::{Dependency, Edge};

/// The maximum number of edges that are kept as evidence.
const MAX_EDGES: usize = 8;

/// Adya's classes of cycles, most severe first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    G0,
    G1c,
    GSingle,
    GNonadjacent,
    G2Item,
}

/// A forbidden dependency cycle.
pub(crate) struct Cycle {
    /// The first edges of the cycle.
    pub(crate) edges: Vec<Edge>,
    /// The number of edges of the whole cycle.
    pub(crate) length: usize,
    /// The meaning of its [`Dependency::RealTime`] edges; [`Precedence::None`] if it has none.
    pub(crate) precedence: Precedence,
    /// True if the cycle is in some version orders only, and the search found other cycles in the rest.
    pub(crate) assumes_order: bool,
    class: Class,
}

/// Orders the cycles of a refutation. The greatest is reported, because the history does not prove a more severe anomaly.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank(bool, Precedence, Class, Reverse<usize>);

impl Cycle {
    pub(super) fn new(mut edges: Vec<Edge>, precedence: Precedence) -> Self {
        let has_type = |dependency| move |edge: &Edge| edge.dependency == dependency;
        let (is_rw, is_order) = (
            has_type(Dependency::ReadBefore),
            has_type(Dependency::RealTime),
        );
        let first = edges.iter().position(is_rw);
        let first = first.or_else(|| edges.iter().position(|edge| !is_order(edge)));
        edges.rotate_left(first.unwrap_or_default());
        // Session order and real-time order are transitive, so consecutive edges of that type merge.
        edges.dedup_by(|next, previous| {
            let merges = is_order(next) && is_order(previous);
            if merges {
                previous.to = next.to;
            }
            merges
        });
        let mut pairs = edges.iter().zip(edges.iter().cycle().skip(1));
        let class = match edges.iter().filter(|edge| is_rw(edge)).count() {
            0 if edges.iter().any(has_type(Dependency::Read)) => Class::G1c,
            0 => Class::G0,
            1 => Class::GSingle,
            _ if pairs.any(|(edge, next)| is_rw(edge) && is_rw(next)) => Class::G2Item,
            _ => Class::GNonadjacent,
        };
        let is_ordered = edges.iter().any(is_order);
        Self {
            edges: edges[..edges.len().min(MAX_EDGES)].to_vec(),
            length: edges.len(),
            precedence: if is_ordered {
                precedence
            } else {
                Precedence::None
            },
            assumes_order: false,
            class,
        }
    }

    pub(super) fn rank(&self) -> Rank {
        let has_rw = self.class >= Class::GSingle;
        Rank(has_rw, self.precedence, self.class, Reverse(self.length))
    }

    /// Elle's name of the anomaly, such as `G-single-realtime`.
    pub(crate) fn code(&self) -> String {
        let class = match self.class {
            Class::G0 => "G0",
            Class::G1c => "G1c",
            Class::GSingle => "G-single",
            Class::GNonadjacent => "G-nonadjacent",
            Class::G2Item => "G2-item",
        };
        let suffix = match self.precedence {
            Precedence::None => "",
            Precedence::Process => "-process",
            Precedence::RealTime => "-realtime",
        };
        format!("{class}{suffix}")
    }

    /// The common name of the anomaly.
    pub(crate) fn title(&self) -> &'static str {
        let overwrites_own_read = self.length == self.edges.len()
            && (self.edges.iter())
                .all(|edge| edge.item == self.edges[0].item && edge.dependency != Dependency::Read);
        match (self.class, self.precedence) {
            (Class::G0, Precedence::None) => "A dirty write",
            (Class::G0, _) => "An out-of-order write",
            (Class::G1c, Precedence::None) => "Cyclic information flow",
            (Class::G1c, _) => "A read from the future",
            (Class::GSingle, Precedence::None) if overwrites_own_read => "A lost update",
            (Class::GSingle, Precedence::None) => "Read skew",
            (Class::GSingle, _) => "A stale read",
            (Class::G2Item, Precedence::None) if self.length == 2 => "Write skew",
            (Class::GNonadjacent | Class::G2Item, _) => "An anti-dependency cycle",
        }
    }
}
