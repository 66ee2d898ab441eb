//! Searches for an order of each key's chains that keeps the graph acyclic.
//!
//! A topological order in which no two chains of a key overlap proves the history valid. The search starts from the order that completion times
//! suggest. It decides the order of two chains only when they overlap, so it never builds the quadratic set of all pairs. A decision that closes a
//! cycle with known edges is ruled out permanently; other cycles cause backtracking.

use netsplit_base::collections::{SortedMap, SortedSet};

use super::build::{NodeLayout, Polygraph, VersionChain};
use super::cycle::CycleRank;
use super::digraph::Direction;
use super::order::OrderedGraph;
use super::sat::{Literal, Nogood, Solver};
use super::{Cycle, Observations, Outcome};
use crate::verdicts::isolation::model::Precedence;
use crate::verdicts::isolation::{Dependency, Edge};

/// Steps charged for a decision and for a conflict. Both allocate, so the step budget also bounds memory.
const DECISION_STEPS: u64 = 20;
const CONFLICT_STEPS: u64 = 100;

/// The rank of a cycle and its index in [`Search::cycles`].
type CycleTag = (CycleRank, usize);

/// The indices of two chains, as `(earlier, later)`.
type ChainPair = (usize, usize);

/// Searches within a step budget, and leaves the unused steps in `steps`.
pub(super) fn run(polygraph: Polygraph, observations: &Observations, steps: &mut u64) -> Outcome {
    let Some(order) = suggested_order(&polygraph, observations) else {
        return Outcome::Inconclusive;
    };
    let graph = OrderedGraph::new(polygraph.graph, &order);
    let mut search = Search {
        chains: ChainOrder::new(polygraph.chains, polygraph.layout, &graph),
        graph,
        precedence: polygraph.precedence,
        solver: Solver::new(),
        literal_by_pair: SortedMap::new(),
        pair_by_variable: Vec::new(),
        edge_literals: Vec::new(),
        cycles: Vec::new(),
    };
    search.solve(steps)
}

/// A topological order that sorts writers by completion time and places all other nodes as early as possible; `None` if the graph has a cycle.
fn suggested_order(polygraph: &Polygraph, observations: &Observations) -> Option<Vec<u32>> {
    let Polygraph { graph, layout, .. } = polygraph;
    let nodes_of =
        |transaction| [transaction, layout.start_node(transaction)].map(|node| node as usize);
    let mut deadline = vec![u32::MAX; graph.node_count() as usize];
    for (number, transaction) in (0..).zip(&observations.transactions) {
        deadline[number] = transaction.acknowledged_at.unwrap_or(u32::MAX);
    }
    // A transaction took effect before any transaction that depends on it completed.
    for node in graph.topological_order()?.into_iter().rev() {
        for (_, next) in graph.neighbours(node, Direction::Forward) {
            deadline[node as usize] = deadline[node as usize].min(deadline[next as usize]);
        }
    }
    let mut rank = vec![0; deadline.len()];
    let keys = observations.keys.iter();
    for writer in keys.flat_map(|key| key.ordered.iter().chain(&key.unordered)) {
        for node in nodes_of(*writer) {
            rank[node] = deadline[node];
        }
    }
    graph.topological_order_by(|node| rank[node as usize])
}

/// The chains of each key in the current topological order. It tracks the chains that may overlap a neighbour.
struct ChainOrder {
    /// All chains, in the suggested order.
    chains: Vec<VersionChain>,
    layout: NodeLayout,
    /// A `(key, position of the first commit, chain index)` entry for each chain.
    sorted_entries: SortedSet<(u32, u32, usize)>,
    /// The position stored in each chain's entry in `sorted_entries`.
    positions: Vec<u32>,
    /// Sorted `(node, chain index)` pairs for the nodes at either end of each chain.
    end_nodes: Vec<(u32, usize)>,
    /// A stack of the chains to compare with their neighbours.
    unchecked: Vec<usize>,
    is_unchecked: Vec<bool>,
}

impl ChainOrder {
    fn new(mut chains: Vec<VersionChain>, layout: NodeLayout, graph: &OrderedGraph) -> Self {
        chains.sort_by_key(|chain| graph.position(chain.first_writer));
        let positions: Vec<u32> =
            chains.iter().map(|chain| graph.position(chain.first_writer)).collect();
        let mut ends = Vec::new();
        for (index, chain) in chains.iter().enumerate() {
            let nodes =
                [chain.first_writer, layout.start_node(chain.first_writer), chain.last_writer]
                    .into_iter();
            ends.extend(nodes.chain(chain.reader_junction).map(|node| (node, index)));
        }
        ends.sort_unstable();
        ends.dedup();
        let entry = |index: usize| (chains[index].key, positions[index], index);
        Self {
            sorted_entries: (0..chains.len()).map(entry).collect(),
            unchecked: (0..chains.len()).rev().collect(),
            is_unchecked: vec![true; chains.len()],
            chains,
            layout,
            positions,
            end_nodes: ends,
        }
    }

    fn sort_entry(&self, index: usize) -> (u32, u32, usize) {
        (self.chains[index].key, self.positions[index], index)
    }

    fn previous_chain(&self, index: usize) -> Option<usize> {
        let (key, _, previous) = self.sorted_entries.range(..self.sort_entry(index)).next_back()?;
        (*key == self.chains[index].key).then_some(*previous)
    }

    fn next_chain(&self, index: usize) -> Option<usize> {
        let (key, _, next) = self.sorted_entries.range(self.sort_entry(index)..).nth(1)?;
        (*key == self.chains[index].key).then_some(*next)
    }

    fn ordering_edges(&self, (earlier, later): ChainPair) -> impl Iterator<Item = Edge> {
        self.chains[earlier].edges_to(&self.chains[later], self.layout)
    }

    fn mark_unchecked(&mut self, index: usize) {
        if !std::mem::replace(&mut self.is_unchecked[index], true) {
            self.unchecked.push(index);
        }
    }

    /// Updates the chains that start or end at `node`, whose position may have changed.
    fn update_positions(&mut self, node: u32, graph: &OrderedGraph, steps: &mut u64) {
        let mut cursor = self.end_nodes.partition_point(|(end, _)| *end < node);
        while let Some(&(_, index)) = self.end_nodes.get(cursor).filter(|(end, _)| *end == node) {
            *steps = steps.saturating_sub(1);
            let position = graph.position(self.chains[index].first_writer);
            if position != self.positions[index] {
                if let Some(previous) = self.previous_chain(index) {
                    self.mark_unchecked(previous);
                }
                self.sorted_entries.remove(&self.sort_entry(index));
                self.positions[index] = position;
                self.sorted_entries.insert(self.sort_entry(index));
            }
            self.mark_unchecked(index);
            cursor += 1;
        }
    }

    /// Finds two neighbouring chains that overlap. `None` means that the current order proves the history valid.
    fn find_overlap(&mut self, graph: &OrderedGraph) -> Option<ChainPair> {
        while let Some(&index) = self.unchecked.last() {
            let previous_pair = self.previous_chain(index).map(|previous| (previous, index));
            let next_pair = self.next_chain(index).map(|next| (index, next));
            let mut pairs = previous_pair.into_iter().chain(next_pair);
            let overlapping_pair = pairs
                .find(|pair| !self.ordering_edges(*pair).all(|edge| graph.points_forward(&edge)));
            if overlapping_pair.is_some() {
                return overlapping_pair;
            }
            self.is_unchecked[index] = false;
            self.unchecked.pop();
        }
        None
    }
}

struct Search {
    graph: OrderedGraph,
    chains: ChainOrder,
    precedence: Precedence,
    solver: Solver<CycleTag>,
    /// The positive literal of each pair in `pair_by_variable`.
    literal_by_pair: SortedMap<ChainPair, Literal>,
    /// For each variable, the order that its positive literal stands for.
    pair_by_variable: Vec<ChainPair>,
    /// The literal that added each removable edge, in edge order.
    edge_literals: Vec<Literal>,
    /// The cycles that caused conflicts.
    cycles: Vec<Cycle>,
}

impl Search {
    fn solve(&mut self, steps: &mut u64) -> Outcome {
        loop {
            let conflict = match self.solver.propagate(steps) {
                Ok(Some(literal)) => self.add_edges(literal, steps).err(),
                Ok(None) => {
                    let Some(pair) = self.chains.find_overlap(&self.graph) else {
                        return Outcome::Valid;
                    };
                    *steps = steps.saturating_sub(DECISION_STEPS);
                    let literal = self.suggested_literal(pair);
                    self.solver.decide(literal);
                    None
                }
                Err(conflict) => Some(conflict),
            };
            if let Some(conflict) = conflict {
                *steps = steps.saturating_sub(CONFLICT_STEPS);
                if let Err((_, index)) = self.solver.learn(&conflict, steps) {
                    return Outcome::Invalid(self.cycles.swap_remove(index));
                }
                let is_undone = |literal: &mut Literal| !self.solver.is_true(*literal);
                while self.edge_literals.pop_if(is_undone).is_some() {
                    self.graph.graph.pop_edge();
                }
            }
            if *steps == 0 {
                return Outcome::Inconclusive;
            }
        }
    }

    /// The literal that orders two chains as [`suggested_order`] did. Using the current order instead would let one wrong decision bias later
    /// decisions.
    fn suggested_literal(&mut self, (left, right): ChainPair) -> Literal {
        let pair = (left.min(right), left.max(right));
        *self.literal_by_pair.entry(pair).or_insert_with(|| {
            self.pair_by_variable.push(pair);
            self.solver.add_variable()
        })
    }

    fn ordered_pair(&self, literal: Literal) -> ChainPair {
        let (earlier, later) = self.pair_by_variable[literal.variable()];
        if literal.is_positive() { (earlier, later) } else { (later, earlier) }
    }

    /// Adds the edges that a true literal implies. If an edge would close a cycle, returns that cycle's literals as the error.
    fn add_edges(&mut self, literal: Literal, steps: &mut u64) -> Result<(), Nogood<CycleTag>> {
        let edges: Vec<Edge> = self.chains.ordering_edges(self.ordered_pair(literal)).collect();
        for edge in edges {
            *steps = steps.saturating_sub(1);
            let insertion = self.graph.insert_edge(edge, steps);
            for node in insertion.map_err(|path| self.record_conflict(edge, literal, &path))? {
                self.chains.update_positions(node, &self.graph, steps);
            }
            self.edge_literals.push(literal);
        }
        Ok(())
    }

    /// Records the cycle formed by `path` and `closing_edge`, and returns its literals as a nogood.
    fn record_conflict(
        &mut self,
        closing_edge: Edge,
        literal: Literal,
        path: &[u32],
    ) -> Nogood<CycleTag> {
        let path = path.iter().map(|index| {
            let literal_index = (*index as usize).checked_sub(self.graph.fixed_edges);
            let literal = literal_index.map(|position| self.edge_literals[position]);
            (self.graph.graph.edge(*index), literal)
        });
        let (mut edges, literals): (Vec<_>, Vec<_>) =
            path.chain([(closing_edge, Some(literal))]).unzip();
        // A write in the middle of a chain is an anomaly only because the chain's next writer did not read it. Report that stale read as an rw edge.
        if !(edges.iter()).any(|edge| edge.dependency == Dependency::ReadBefore) {
            let earlier_chain = |literal| self.chains.chains[self.ordered_pair(literal).0];
            let mut chains = literals.iter().map(|literal| literal.map(earlier_chain));
            if let Some(edge_index) = chains.position(|chain| {
                chain.is_some_and(|chain| chain.first_writer != chain.last_writer)
            }) {
                edges[edge_index].dependency = Dependency::ReadBefore;
            }
        }
        let mut cycle = Cycle::new(self.chains.layout.transaction_edges(&edges), self.precedence);
        cycle.assumes_order = true;
        let tag = (cycle.rank(), self.cycles.len());
        self.cycles.push(cycle);
        Nogood { literals: literals.into_iter().flatten().collect(), tag }
    }
}
