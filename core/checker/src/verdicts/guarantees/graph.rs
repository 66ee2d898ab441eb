//! The causal order of a history: session order, and an edge from each write to the reads of its value.
//!
//! ```text
//!   session 0   write x 1 ---- write y 1
//!                                    \
//!   session 1                      read y 1 ---- read x nil     the write of x precedes this read, which missed it
//! ```
//!
//! Overlapping operations of a session are unordered. A join node represents all the session's operations that have completed so far, so no node needs
//! more than two predecessors. An operation with an unknown outcome precedes only the reads of its value.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::accesses::{Access, Accesses, ReadSource};

/// The traversal budget of one check, as `(base steps, additional steps per node)`.
const MAX_STEPS: (u64, u64) = (400_000_000, 200);

/// The check has reached its step limit.
pub(super) struct StepsExhausted;

/// An ordering of two writes that is implied by reads, as `(later write, earlier write)`.
pub(super) type WriteOrderEdge = (u32, u32);

/// The causal order as a graph. Operation nodes have the lowest indices, followed by join nodes.
pub(super) struct CausalGraph<'d> {
    pub(super) accesses: &'d Accesses,
    /// Each node's predecessors: the previous node of its session, and the write that it read. A join has two session predecessors.
    pub(super) causal_predecessors: Vec<[Option<u32>; 2]>,
    /// The operations that are known to have taken effect.
    pub(super) completed: Vec<u32>,
    /// For each session, the completed operations that observed a value.
    pub(super) reads_by_session: Vec<Vec<u32>>,
    /// Each node's one-based position in a topological order, or 0 for an operation that may have had no effect.
    pub(super) ranks: Vec<u32>,
    steps_left: Cell<u64>,
}

impl<'d> CausalGraph<'d> {
    /// Builds the causal order of the selected operations. `None` if it has a cycle, or if a value was read that no operation wrote.
    pub(super) fn new(
        accesses: &'d Accesses,
        sources: &[Option<ReadSource>],
        selection: &[bool],
    ) -> Option<Self> {
        let reads_from = |source: &Option<ReadSource>| match source {
            Some(ReadSource::Access(write)) => [None, Some(*write)],
            Some(ReadSource::Start | ReadSource::Unwritten) | None => [None; 2],
        };
        let took_effect =
            |index: &u32| selection[*index as usize] && accesses.list[*index as usize].is_known;
        let mut graph = Self {
            accesses,
            causal_predecessors: sources.iter().map(reads_from).collect(),
            completed: (0..sources.len() as u32).filter(took_effect).collect(),
            reads_by_session: Vec::new(),
            ranks: Vec::new(),
            steps_left: Cell::new(0),
        };
        for session in &accesses.by_session {
            let indices = session.iter().copied();
            graph.add_session(indices.clone().filter(|index| selection[*index as usize]));
            let reads =
                indices.filter(|index| took_effect(index) && sources[*index as usize].is_some());
            graph.reads_by_session.push(reads.collect());
        }
        graph.ranks = graph.topological_ranks(&[])?;
        let mut ranked_sources = sources.iter().zip(&graph.ranks);
        let reads_unwritten_value = ranked_sources
            .any(|(source, rank)| *rank > 0 && *source == Some(ReadSource::Unwritten));
        (!reads_unwritten_value).then_some(graph)
    }

    fn add_session(&mut self, operations: impl Iterator<Item = u32>) {
        let mut frontier = None;
        let mut in_flight = BinaryHeap::<Reverse<(u32, u32)>>::new();
        for index in operations {
            while let Some(&Reverse((successor, completed_index))) = in_flight.peek()
                && successor <= index
            {
                in_flight.pop();
                frontier = Some(if self.session_predecessor(completed_index) == frontier {
                    completed_index
                } else {
                    self.causal_predecessors.push([frontier, Some(completed_index)]);
                    self.causal_predecessors.len() as u32 - 1
                });
            }
            self.causal_predecessors[index as usize][0] = frontier;
            in_flight.push(Reverse((self.access(index).real_time_successor, index)));
        }
    }

    /// The ranks of a topological order that also respects the sorted `edges`; `None` if there is a cycle.
    pub(super) fn topological_ranks(&self, edges: &[WriteOrderEdge]) -> Option<Vec<u32>> {
        const IN_PROGRESS: u32 = u32::MAX;
        let mut ranks = vec![0; self.causal_predecessors.len()];
        let mut count = 0;
        let roots = self.completed.iter().rev();
        let mut stack: Vec<_> = roots.map(|node| (*node, false)).collect();
        while let Some((node, is_finished)) = stack.pop() {
            let rank = &mut ranks[node as usize];
            if is_finished {
                count += 1;
                *rank = count;
            } else if *rank == IN_PROGRESS {
                return None;
            } else if *rank == 0 {
                *rank = IN_PROGRESS;
                stack.push((node, true));
                stack
                    .extend(self.predecessors(node, edges).map(|predecessor| (predecessor, false)));
            }
        }
        Some(ranks)
    }

    /// The direct predecessors of a node, including any that `edges` adds. `edges` must be sorted.
    pub(super) fn predecessors(
        &self,
        node: u32,
        edges: &[WriteOrderEdge],
    ) -> impl Iterator<Item = u32> {
        let remaining_edges = edges[edges.partition_point(|edge| edge.0 < node)..].iter();
        let implied_predecessors =
            remaining_edges.take_while(move |edge| edge.0 == node).map(|edge| edge.1);
        self.causal_predecessors[node as usize].into_iter().flatten().chain(implied_predecessors)
    }

    pub(super) fn access(&self, operation: u32) -> &'d Access {
        &self.accesses.list[operation as usize]
    }

    pub(super) fn is_join(&self, node: u32) -> bool {
        node as usize >= self.accesses.list.len()
    }

    pub(super) fn is_write(&self, node: u32) -> bool {
        !self.is_join(node) && self.access(node).written_value.is_some()
    }

    /// The node that represents all operations that the session completed before invoking `operation`.
    pub(super) fn session_predecessor(&self, operation: u32) -> Option<u32> {
        self.causal_predecessors[operation as usize][0]
    }

    /// The write that an operation read; `None` for the initial value.
    pub(super) fn source_write(&self, operation: u32) -> Option<u32> {
        self.causal_predecessors[operation as usize][1]
    }

    /// Starts a check with a full step budget.
    pub(super) fn reset_steps(&self) {
        self.steps_left.set(MAX_STEPS.0 + MAX_STEPS.1 * self.causal_predecessors.len() as u64);
    }

    pub(super) fn spend_steps(&self, steps: usize) -> Result<(), StepsExhausted> {
        let remaining_steps = self.steps_left.get().checked_sub(steps as u64);
        self.steps_left.set(remaining_steps.ok_or(StepsExhausted)?);
        Ok(())
    }
}
