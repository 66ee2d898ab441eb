//! Checks a history against each guarantee, for both history files and simulated runs.

use std::cell::{Cell, OnceCell};

use netsplit_base::internal::SortedSet;

use super::accesses::{Accesses, Source};
use super::backjumping::{self, Failure};
use super::graph::{Exhausted, Graph};
use super::order::{self, SearchResult};
use super::{Guarantee, causal, sessions};

/// The step budget of the backjumping search, per operation.
pub(super) const STEPS_PER_OPERATION: u64 = 200;

/// The result of checking one guarantee.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
#[doc(hidden)]
pub enum Decision {
    /// No read violates the guarantee.
    Satisfied {
        /// Number of reads that the guarantee applied to.
        cases: usize,
    },
    /// The guarantee is violated. Holds the indices of the main operations involved, with the violating read last.
    Violated(Vec<u32>),
    /// Inconclusive: the search reached its step limit.
    Exhausted,
}

impl Decision {
    /// A violation whose operations have not been identified yet.
    const UNLOCATED: Self = Self::Violated(Vec::new());

    pub(super) fn violated(others: impl Iterator<Item = u32>, read: u32) -> Self {
        let others: SortedSet<_> = others.filter(|operation| *operation != read).collect();
        Self::Violated(others.into_iter().chain([read]).collect())
    }
}

/// Checks guarantees on the selected operations, and caches the results that several guarantees share.
pub(super) struct Decider<'d> {
    accesses: &'d Accesses,
    counts: &'d [bool],
    has_unique_values: bool,
    graph: Option<Graph<'d>>,
    backjumped: OnceCell<Decision>,
    is_causal: Cell<bool>,
    /// Steps left for the search for a total order.
    pub(super) steps: Cell<u64>,
}

impl<'d> Decider<'d> {
    pub(super) fn new(
        accesses: &'d Accesses,
        sources: Option<&[Option<Source>]>,
        selection: &'d [bool],
        steps: u64,
    ) -> Self {
        Self {
            accesses,
            counts: selection,
            has_unique_values: sources.is_some(),
            graph: sources.and_then(|sources| Graph::new(accesses, sources, selection)),
            backjumped: OnceCell::new(),
            is_causal: Cell::new(false),
            steps: Cell::new(steps),
        }
    }

    /// Checks a guarantee weaker than linearizability. Every guarantee except sequential consistency requires unique written values.
    pub(super) fn decide(&self, guarantee: Guarantee) -> Decision {
        let graph = match &self.graph {
            Some(graph) => graph,
            None if self.has_unique_values => return Decision::UNLOCATED,
            None => return self.search(),
        };
        graph.reset_steps();
        let decision = match guarantee {
            Guarantee::Linearizable | Guarantee::Sequential => Ok(self.sequential(graph)),
            // These checks traverse the history once per session, so they are skipped if a stronger guarantee is known to hold.
            Guarantee::Causal if self.is_known_causal(graph) => Ok(self.satisfied()),
            Guarantee::MonotonicWrites | Guarantee::WritesFollowReads
                if self.is_known_causal(graph)
                    && matches!(sessions::may_fail_in_real_time(graph, guarantee), Ok(false)) =>
            {
                Ok(self.satisfied())
            }
            Guarantee::Causal => self.causal(graph),
            session_guarantee => sessions::check(graph, session_guarantee),
        };
        decision.unwrap_or(Decision::Exhausted)
    }

    fn is_known_causal(&self, graph: &Graph<'_>) -> bool {
        self.is_causal.get() || matches!(self.backjump(graph), Decision::Satisfied { .. })
    }

    /// The passing result of a cross-key guarantee. Each read that follows another operation of its session counts as a checked case, unless the
    /// history has no writes.
    fn satisfied(&self) -> Decision {
        let cases = self.graph.as_ref().map_or(0, |graph| {
            let reads = graph.reads.iter().flatten();
            reads
                .filter(|read| graph.previous(**read).is_some())
                .count()
        });
        let has_writes = self
            .accesses
            .list
            .iter()
            .any(|access| access.written.is_some());
        Decision::Satisfied {
            cases: if has_writes { cases } else { 0 },
        }
    }

    fn causal(&self, graph: &Graph<'_>) -> Result<Decision, Exhausted> {
        if !causal::converges(graph)? {
            if let violation @ Decision::Violated(_) = sessions::check(graph, Guarantee::Causal)? {
                return Ok(violation);
            }
            if !causal::is_causal_memory(graph)? {
                return Ok(Decision::UNLOCATED);
            }
        }
        self.is_causal.set(true);
        Ok(self.satisfied())
    }

    fn sequential(&self, graph: &Graph<'_>) -> Decision {
        let decision = self.backjump(graph);
        if *decision != Decision::Exhausted {
            decision.clone()
        } else if matches!(causal::may_serialize(graph, &graph.reads), Ok(false)) {
            Decision::UNLOCATED
        } else {
            self.search()
        }
    }

    /// Runs the fast search for a total order once, and caches the result. This search cannot handle compare-and-set.
    fn backjump(&self, graph: &Graph<'_>) -> &Decision {
        self.backjumped.get_or_init(|| {
            let accesses = &self.accesses.list;
            if accesses
                .iter()
                .any(|access| access.read_value.is_some() == access.written.is_some())
            {
                return Decision::Exhausted;
            }
            let limit = self
                .steps
                .get()
                .min(STEPS_PER_OPERATION * accesses.len() as u64);
            let (mut steps, mut end) = (limit, accesses.len());
            let mut violation = None;
            // Each round leaves out the violating read and all later reads, to find the first violation.
            let decision = loop {
                match backjumping::order(graph, end, &mut steps) {
                    Ok(()) => break self.satisfied(),
                    Err(Failure::Exhausted) => break Decision::Exhausted,
                    Err(Failure::Cycle(nodes)) => {
                        let mut earlier_nodes = nodes.range(..end).copied();
                        end = earlier_nodes
                            .rfind(|node| accesses[*node].read_value.is_some())
                            .unwrap_or(0);
                        let cycle = nodes.range(..accesses.len()).map(|node| *node as u32);
                        violation = Some(Decision::violated(cycle, end as u32));
                    }
                }
            };
            self.steps.set(self.steps.get() - (limit - steps));
            violation.unwrap_or(decision)
        })
    }

    /// The general search for a total order.
    fn search(&self) -> Decision {
        let mut steps = self.steps.get();
        let result = order::search(self.accesses, self.counts, &mut steps);
        self.steps.set(steps);
        match result {
            SearchResult::Order => self.satisfied(),
            SearchResult::NoOrder => Decision::UNLOCATED,
            SearchResult::Undecided => Decision::Exhausted,
        }
    }
}
