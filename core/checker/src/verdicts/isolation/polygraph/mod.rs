//! Checks transactions whose version orders are only partly known.
//!
//! A history satisfies a level if some version order leaves its dependency graph without a forbidden cycle. The `build` module encodes the
//! dependencies common to all version orders as a graph in which any cycle is a violation. If that graph is acyclic, `search` orders the remaining
//! versions. The problem is NP-complete, so the search has a step budget.
//!
//! Sources: Papadimitriou 1979, "The Serializability of Concurrent Database Updates" (polygraphs); Tan et al. 2020, "Cobra" (write
//! chains, pruning); Huang et al. 2023, "Efficient Black-box Checking of Snapshot Isolation in Databases".

mod build;
mod cycle;
mod digraph;
mod order;
mod sat;
mod search;

use super::graph::Graph;
use super::model::{Isolation, Precedence};
use super::{IsolationLevel, cycles};
use build::Polygraph;
pub(crate) use cycle::Cycle;

/// The facts that clients observed. Transactions and keys are numbered by their positions.
pub(crate) struct Observations {
    /// The transactions, in invocation order.
    pub(crate) transactions: Vec<TransactionSpan>,
    pub(crate) keys: Vec<KeyVersions>,
}

/// The process of a transaction and the time range in which it ran.
pub(crate) struct TransactionSpan {
    pub(crate) process: u32,
    pub(crate) invoked_at: u32,
    /// The time at which the commit was acknowledged, if it was.
    pub(crate) acknowledged_at: Option<u32>,
}

/// The committed versions of a key and their reads. A version is identified by the transaction that wrote it.
#[derive(Clone, Default)]
pub(crate) struct KeyVersions {
    /// The earliest versions, whose order is known.
    pub(crate) ordered: Vec<u32>,
    /// The later versions, whose order is unknown. They are sorted by transaction index.
    pub(crate) unordered: Vec<u32>,
    /// The reads, sorted. At snapshot isolation and above, at most one reader of a version also writes the key.
    pub(crate) reads: Vec<VersionRead>,
}

/// A read of another transaction's version.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct VersionRead {
    /// The writer of the version; `None` for the initial version.
    pub(crate) version: Option<u32>,
    pub(crate) reader: u32,
}

/// The result of a check.
pub(crate) enum Outcome {
    /// A version order without a forbidden cycle exists.
    Valid,
    /// Every version order has a forbidden cycle.
    Invalid(Cycle),
    /// The step budget ran out.
    Inconclusive,
}

/// Decides whether the observations satisfy a level, in at most `steps` search steps.
pub(crate) fn check(observations: &Observations, level: IsolationLevel, mut steps: u64) -> Outcome {
    let polygraph = Polygraph::new(observations, level.isolation(), level.precedence());
    if polygraph.graph.topological_order().is_none() {
        return known_cycle(observations, level).map_or(Outcome::Inconclusive, Outcome::Invalid);
    }
    if polygraph.chains.is_empty() {
        return Outcome::Valid;
    }
    // Most databases respect real time even where they do not guarantee it. Real-time edges leave far fewer version orders to try, and
    // an order that satisfies them also satisfies the level. This attempt gets half of the steps.
    if level.precedence() < Precedence::RealTime {
        let mut real_time_steps = steps / 2;
        steps -= real_time_steps;
        let real_time_graph = Polygraph::new(observations, level.isolation(), Precedence::RealTime);
        if let Outcome::Valid = search::run(real_time_graph, observations, &mut real_time_steps) {
            return Outcome::Valid;
        }
        steps += real_time_steps;
    }
    search::run(polygraph, observations, &mut steps)
}

/// Finds a short forbidden cycle that exists under every version order, preferring the most severe class.
pub(crate) fn known_cycle(observations: &Observations, level: IsolationLevel) -> Option<Cycle> {
    use Isolation::{Committed, Serial, Snapshot, Uncommitted};
    let mut precedences = vec![Precedence::None, level.precedence()];
    precedences.dedup();
    precedences.into_iter().find_map(|precedence| {
        let isolations = [Uncommitted, Committed, Snapshot, Serial].into_iter();
        let mut isolations = isolations.filter(|isolation| *isolation <= level.isolation());
        isolations.find_map(|isolation| {
            let Polygraph { graph, layout, .. } =
                Polygraph::new(observations, isolation, precedence);
            if graph.topological_order().is_some() {
                return None;
            }
            let edges: Vec<_> = graph.edges().collect();
            let graph = Graph::with_junctions(layout.first_junction(), graph.node_count(), &edges);
            let path = cycles::find_short_cycle(&graph)?;
            Some(Cycle::new(layout.transaction_edges(&path), precedence))
        })
    })
}
