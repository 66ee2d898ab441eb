//! The causal order of a history: session order, and an edge from each write to the reads of its value.
//!
//! ```text
//!   session 0   write x 1 ---- write y 1
//!                                    \
//!   session 1                      read y 1 ---- read x nil     the write of x precedes this read, which missed it
//! ```
//!
//! Operations of a session that overlap are unordered. A join node stands for all that have completed, so no node has more than two
//! predecessors. An operation with an unknown outcome precedes only the reads of its value.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::accesses::{Access, Accesses, Source};

/// Steps that one check may spend on traversals: a fixed number, and a number for each node.
const MAX_STEPS: (u64, u64) = (400_000_000, 200);

/// The check has reached its step limit.
pub(super) struct Exhausted;

/// An order between two writes that reads imply: the later write, then the earlier one.
pub(super) type Edge = (u32, u32);

/// The causal order. The first nodes are the operations, and the others are joins.
pub(super) struct Graph<'d> {
    pub(super) accesses: &'d Accesses,
    /// Each node's predecessors: the previous node of its session, and the write that it read. A join has two session predecessors.
    pub(super) after: Vec<[Option<u32>; 2]>,
    /// The operations that surely took effect.
    pub(super) completed: Vec<u32>,
    /// For each session, the completed operations that observed a value.
    pub(super) reads: Vec<Vec<u32>>,
    /// A topological order, as the position of each node from 1. It is 0 for an operation that may have had no effect.
    pub(super) ranks: Vec<u32>,
    steps: Cell<u64>,
}

impl<'d> Graph<'d> {
    /// Builds the causal order of the selected operations. `None` if it has a cycle, or if a value was read that no operation wrote.
    pub(super) fn new(
        accesses: &'d Accesses,
        sources: &[Option<Source>],
        counts: &[bool],
    ) -> Option<Self> {
        let reads_from = |source: &Option<Source>| match source {
            Some(Source::Access(write)) => [None, Some(*write)],
            Some(Source::Start | Source::Unwritten) | None => [None; 2],
        };
        let is_certain =
            |index: &u32| counts[*index as usize] && accesses.list[*index as usize].is_known;
        let mut graph = Self {
            accesses,
            after: sources.iter().map(reads_from).collect(),
            completed: (0..sources.len() as u32).filter(is_certain).collect(),
            reads: Vec::new(),
            ranks: Vec::new(),
            steps: Cell::new(0),
        };
        for session in &accesses.sessions {
            let indices = session.iter().copied();
            graph.add_session(indices.clone().filter(|index| counts[*index as usize]));
            let reads =
                indices.filter(|index| is_certain(index) && sources[*index as usize].is_some());
            graph.reads.push(reads.collect());
        }
        graph.ranks = graph.sort(&[])?;
        let mut ranked_sources = sources.iter().zip(&graph.ranks);
        let has_garbage =
            ranked_sources.any(|(source, rank)| *rank > 0 && *source == Some(Source::Unwritten));
        (!has_garbage).then_some(graph)
    }

    fn add_session(&mut self, operations: impl Iterator<Item = u32>) {
        let (mut last, mut in_flight) = (None, BinaryHeap::<Reverse<(u32, u32)>>::new());
        for index in operations {
            while let Some(&Reverse((successor, ended))) = in_flight.peek()
                && successor <= index
            {
                in_flight.pop();
                last = Some(if self.previous(ended) == last {
                    ended
                } else {
                    self.after.push([last, Some(ended)]);
                    self.after.len() as u32 - 1
                });
            }
            self.after[index as usize][0] = last;
            in_flight.push(Reverse((self.access(index).successor, index)));
        }
    }

    /// The ranks of a topological order that also respects the sorted `edges`; `None` if there is a cycle.
    pub(super) fn sort(&self, edges: &[Edge]) -> Option<Vec<u32>> {
        const OPEN: u32 = u32::MAX;
        let (mut ranks, mut count) = (vec![0; self.after.len()], 0);
        let roots = self.completed.iter().rev();
        let mut stack: Vec<_> = roots.map(|node| (*node, false)).collect();
        while let Some((node, is_finished)) = stack.pop() {
            let rank = &mut ranks[node as usize];
            if is_finished {
                count += 1;
                *rank = count;
            } else if *rank == OPEN {
                return None;
            } else if *rank == 0 {
                *rank = OPEN;
                stack.push((node, true));
                stack.extend(
                    self.predecessors(node, edges)
                        .map(|predecessor| (predecessor, false)),
                );
            }
        }
        Some(ranks)
    }

    /// The direct predecessors of a node, including those by the sorted `edges`.
    pub(super) fn predecessors(&self, node: u32, edges: &[Edge]) -> impl Iterator<Item = u32> {
        let remaining = edges[edges.partition_point(|edge| edge.0 < node)..].iter();
        let implied = remaining
            .take_while(move |edge| edge.0 == node)
            .map(|edge| edge.1);
        self.after[node as usize]
            .into_iter()
            .flatten()
            .chain(implied)
    }

    pub(super) fn access(&self, operation: u32) -> &'d Access {
        &self.accesses.list[operation as usize]
    }

    pub(super) fn is_join(&self, node: u32) -> bool {
        node as usize >= self.accesses.list.len()
    }

    pub(super) fn is_write(&self, node: u32) -> bool {
        !self.is_join(node) && self.access(node).written.is_some()
    }

    /// The node that stands for everything that the session had completed before an operation.
    pub(super) fn previous(&self, operation: u32) -> Option<u32> {
        self.after[operation as usize][0]
    }

    /// The write that an operation read; `None` for the initial value.
    pub(super) fn source(&self, operation: u32) -> Option<u32> {
        self.after[operation as usize][1]
    }

    /// Starts a check with a full step budget.
    pub(super) fn reset_steps(&self) {
        self.steps
            .set(MAX_STEPS.0 + MAX_STEPS.1 * self.after.len() as u64);
    }

    pub(super) fn spend(&self, steps: usize) -> Result<(), Exhausted> {
        let left = self.steps.get().checked_sub(steps as u64);
        self.steps.set(left.ok_or(Exhausted)?);
        Ok(())
    }
}
