//! A forbidden dependency cycle as evidence: its anomaly class and a bounded number of its edges.

use std::cmp::Reverse;

use crate::verdicts::isolation::model::Precedence;
use crate::verdicts::isolation::{Dependency, Edge};

/// The maximum number of edges that are kept as evidence.
const MAX_EVIDENCE_EDGES: usize = 8;

/// Adya's classes of cycles, most severe first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum CycleClass {
    G0,
    G1c,
    GSingle,
    GNonadjacent,
    G2Item,
}

/// A forbidden dependency cycle.
pub(crate) struct Cycle {
    /// The cycle's edges, truncated to [`MAX_EVIDENCE_EDGES`].
    pub(crate) edges: Vec<Edge>,
    /// The number of edges of the whole cycle.
    pub(crate) length: usize,
    /// Whether the cycle's [`Dependency::RealTime`] edges mean session order or real-time order; [`Precedence::None`] if there are no such edges.
    pub(crate) precedence: Precedence,
    /// True if this cycle occurs only under some version orders. The search found different cycles under all other orders.
    pub(crate) assumes_order: bool,
    class: CycleClass,
}

/// Ranks the cycles that together rule out every version order. The highest-ranked (least severe) cycle is reported, because the history does not
/// prove a more severe anomaly.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CycleRank(bool, Precedence, CycleClass, Reverse<usize>);

impl Cycle {
    pub(super) fn new(mut edges: Vec<Edge>, precedence: Precedence) -> Self {
        let has_type = |dependency| move |edge: &Edge| edge.dependency == dependency;
        let is_rw = has_type(Dependency::ReadBefore);
        let is_order_edge = has_type(Dependency::RealTime);
        let start_index = edges.iter().position(is_rw);
        let start_index =
            start_index.or_else(|| edges.iter().position(|edge| !is_order_edge(edge)));
        edges.rotate_left(start_index.unwrap_or_default());
        // Session order and real-time order are transitive, so consecutive edges of that type merge.
        edges.dedup_by(|next, previous| {
            let should_merge = is_order_edge(next) && is_order_edge(previous);
            if should_merge {
                previous.to = next.to;
            }
            should_merge
        });
        let mut pairs = edges.iter().zip(edges.iter().cycle().skip(1));
        let class = match edges.iter().filter(|edge| is_rw(edge)).count() {
            0 if edges.iter().any(has_type(Dependency::Read)) => CycleClass::G1c,
            0 => CycleClass::G0,
            1 => CycleClass::GSingle,
            _ if pairs.any(|(edge, next)| is_rw(edge) && is_rw(next)) => CycleClass::G2Item,
            _ => CycleClass::GNonadjacent,
        };
        let has_order_edge = edges.iter().any(is_order_edge);
        Self {
            edges: edges[..edges.len().min(MAX_EVIDENCE_EDGES)].to_vec(),
            length: edges.len(),
            precedence: if has_order_edge { precedence } else { Precedence::None },
            assumes_order: false,
            class,
        }
    }

    pub(super) fn rank(&self) -> CycleRank {
        let has_rw = self.class >= CycleClass::GSingle;
        CycleRank(has_rw, self.precedence, self.class, Reverse(self.length))
    }

    /// Elle's name of the anomaly, such as `G-single-realtime`.
    pub(crate) fn elle_name(&self) -> String {
        let class = match self.class {
            CycleClass::G0 => "G0",
            CycleClass::G1c => "G1c",
            CycleClass::GSingle => "G-single",
            CycleClass::GNonadjacent => "G-nonadjacent",
            CycleClass::G2Item => "G2-item",
        };
        let suffix = match self.precedence {
            Precedence::None => "",
            Precedence::Process => "-process",
            Precedence::RealTime => "-realtime",
        };
        format!("{class}{suffix}")
    }

    /// The common name of the anomaly.
    pub(crate) fn common_name(&self) -> &'static str {
        let overwrites_own_read = self.length == self.edges.len()
            && (self.edges.iter())
                .all(|edge| edge.item == self.edges[0].item && edge.dependency != Dependency::Read);
        match (self.class, self.precedence) {
            (CycleClass::G0, Precedence::None) => "A dirty write",
            (CycleClass::G0, _) => "An out-of-order write",
            (CycleClass::G1c, Precedence::None) => "Cyclic information flow",
            (CycleClass::G1c, _) => "A read from the future",
            (CycleClass::GSingle, Precedence::None) if overwrites_own_read => "A lost update",
            (CycleClass::GSingle, Precedence::None) => "Read skew",
            (CycleClass::GSingle, _) => "A stale read",
            (CycleClass::G2Item, Precedence::None) if self.length == 2 => "Write skew",
            (CycleClass::GNonadjacent | CycleClass::G2Item, _) => "An anti-dependency cycle",
        }
    }
}
