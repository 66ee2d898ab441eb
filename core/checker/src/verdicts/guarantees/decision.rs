//! Checks a history against each guarantee, for both history files and simulated runs.

use std::cell::{Cell, OnceCell};

use netsplit_base::collections::SortedSet;

use super::accesses::{Accesses, ReadSource};
use super::backjumping::{self, SearchFailure};
use super::graph::{CausalGraph, StepsExhausted};
use super::order::{self, SearchResult};
use super::{Guarantee, causal, sessions};

/// The step budget of the backjumping search, per operation.
pub(super) const STEPS_PER_OPERATION: u64 = 200;

/// The result of checking one guarantee.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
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
    const UNLOCATED_VIOLATION: Self = Self::Violated(Vec::new());

    pub(super) fn violated(others: impl Iterator<Item = u32>, read: u32) -> Self {
        let others: SortedSet<_> = others.filter(|operation| *operation != read).collect();
        Self::Violated(others.into_iter().chain([read]).collect())
    }
}

/// Checks guarantees on the selected operations, and caches the results that several guarantees share.
pub(super) struct GuaranteeChecker<'d> {
    accesses: &'d Accesses,
    selected: &'d [bool],
    has_unique_values: bool,
    graph: Option<CausalGraph<'d>>,
    backjump_result: OnceCell<Decision>,
    is_causal: Cell<bool>,
    /// Steps left for the search for a total order.
    pub(super) steps_left: Cell<u64>,
}

impl<'d> GuaranteeChecker<'d> {
    pub(super) fn new(
        accesses: &'d Accesses,
        sources: Option<&[Option<ReadSource>]>,
        selection: &'d [bool],
        steps: u64,
    ) -> Self {
        Self {
            accesses,
            selected: selection,
            has_unique_values: sources.is_some(),
            graph: sources.and_then(|sources| CausalGraph::new(accesses, sources, selection)),
            backjump_result: OnceCell::new(),
            is_causal: Cell::new(false),
            steps_left: Cell::new(steps),
        }
    }

    /// Checks a guarantee weaker than linearizability. Every guarantee except sequential consistency requires unique written values.
    pub(super) fn decide(&self, guarantee: Guarantee) -> Decision {
        let graph = match &self.graph {
            Some(graph) => graph,
            None if self.has_unique_values => return Decision::UNLOCATED_VIOLATION,
            None => return self.search_total_order(),
        };
        graph.reset_steps();
        let decision = match guarantee {
            Guarantee::Linearizable | Guarantee::Sequential => Ok(self.check_sequential(graph)),
            // These checks traverse the history once per session, so they are skipped if a stronger guarantee is known to hold.
            Guarantee::Causal if self.is_known_causal(graph) => Ok(self.passing_decision()),
            Guarantee::MonotonicWrites | Guarantee::WritesFollowReads
                if self.is_known_causal(graph)
                    && matches!(sessions::may_fail_in_real_time(graph, guarantee), Ok(false)) =>
            {
                Ok(self.passing_decision())
            }
            Guarantee::Causal => self.check_causal(graph),
            session_guarantee => sessions::check(graph, session_guarantee),
        };
        decision.unwrap_or(Decision::Exhausted)
    }

    fn is_known_causal(&self, graph: &CausalGraph<'_>) -> bool {
        self.is_causal.get() || matches!(self.backjump(graph), Decision::Satisfied { .. })
    }

    /// The passing result of a cross-key guarantee. Each read that follows another operation of its session counts as a checked case, unless the
    /// history has no writes.
    fn passing_decision(&self) -> Decision {
        let cases = self.graph.as_ref().map_or(0, |graph| {
            let reads = graph.reads_by_session.iter().flatten();
            reads.filter(|read| graph.session_predecessor(**read).is_some()).count()
        });
        let has_writes = self.accesses.list.iter().any(|access| access.written_value.is_some());
        Decision::Satisfied { cases: if has_writes { cases } else { 0 } }
    }

    fn check_causal(&self, graph: &CausalGraph<'_>) -> Result<Decision, StepsExhausted> {
        if !causal::is_causally_convergent(graph)? {
            if let violation @ Decision::Violated(_) = sessions::check(graph, Guarantee::Causal)? {
                return Ok(violation);
            }
            if !causal::is_causal_memory(graph)? {
                return Ok(Decision::UNLOCATED_VIOLATION);
            }
        }
        self.is_causal.set(true);
        Ok(self.passing_decision())
    }

    fn check_sequential(&self, graph: &CausalGraph<'_>) -> Decision {
        let decision = self.backjump(graph);
        if *decision != Decision::Exhausted {
            decision.clone()
        } else if matches!(causal::may_serialize(graph, &graph.reads_by_session), Ok(false)) {
            Decision::UNLOCATED_VIOLATION
        } else {
            self.search_total_order()
        }
    }

    /// Runs the fast search for a total order once, and caches the result. This search cannot handle compare-and-set.
    fn backjump(&self, graph: &CausalGraph<'_>) -> &Decision {
        self.backjump_result.get_or_init(|| {
            let accesses = &self.accesses.list;
            if accesses
                .iter()
                .any(|access| access.read_value.is_some() == access.written_value.is_some())
            {
                return Decision::Exhausted;
            }
            let step_limit = self.steps_left.get().min(STEPS_PER_OPERATION * accesses.len() as u64);
            let mut steps = step_limit;
            let mut end = accesses.len();
            let mut violation = None;
            // Each round leaves out the violating read and all later reads, to find the first violation.
            let decision = loop {
                match backjumping::find_total_order(graph, end, &mut steps) {
                    Ok(()) => break self.passing_decision(),
                    Err(SearchFailure::Exhausted) => break Decision::Exhausted,
                    Err(SearchFailure::Cycle(nodes)) => {
                        let mut earlier_nodes = nodes.range(..end).copied();
                        end = earlier_nodes
                            .rfind(|node| accesses[*node].read_value.is_some())
                            .unwrap_or(0);
                        let cycle = nodes.range(..accesses.len()).map(|node| *node as u32);
                        violation = Some(Decision::violated(cycle, end as u32));
                    }
                }
            };
            self.steps_left.set(self.steps_left.get() - (step_limit - steps));
            violation.unwrap_or(decision)
        })
    }

    /// The general search for a total order.
    fn search_total_order(&self) -> Decision {
        let mut steps = self.steps_left.get();
        let result = order::search(self.accesses, self.selected, &mut steps);
        self.steps_left.set(steps);
        match result {
            SearchResult::Order => self.passing_decision(),
            SearchResult::NoOrder => Decision::UNLOCATED_VIOLATION,
            SearchResult::Undecided => Decision::Exhausted,
        }
    }
}
