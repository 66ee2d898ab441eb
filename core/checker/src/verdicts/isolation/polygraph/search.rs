//! Searches for an order of each key's chains that keeps the graph acyclic.
//!
//! A topological order in which no two chains of a key overlap proves the history valid. The search starts from the order that completion times
//! suggest. It decides the order of two chains only when they overlap, so it never builds the quadratic set of all pairs. A decision that closes a
//! cycle with known edges is ruled out permanently; other cycles cause backtracking.

use netsplit_base::internal::{SortedMap, SortedSet};

use super::build::{Chain, Layout, Polygraph};
use super::cycle::Rank;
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
type CycleTag = (Rank, usize);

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
        variables: SortedMap::new(),
        pairs: Vec::new(),
        edge_literals: Vec::new(),
        cycles: Vec::new(),
    };
    search.solve(steps)
}

/// A topological order that sorts writers by completion time and places all other nodes as early as possible; `None` if the graph has a cycle.
fn suggested_order(polygraph: &Polygraph, observations: &Observations) -> Option<Vec<u32>> {
    let Polygraph { graph, layout, .. } = polygraph;
    let nodes_of = |transaction| [transaction, layout.start(transaction)].map(|node| node as usize);
    let mut deadline = vec![u32::MAX; graph.nodes() as usize];
    for (number, transaction) in (0..).zip(&observations.transactions) {
        deadline[number] = transaction.acknowledged.unwrap_or(u32::MAX);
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
    chains: Vec<Chain>,
    layout: Layout,
    /// A `(key, position of the first commit, chain index)` entry for each chain.
    sorted: SortedSet<(u32, u32, usize)>,
    /// The position stored in each chain's entry in `sorted`.
    positions: Vec<u32>,
    /// Sorted `(node, chain index)` pairs for the nodes at either end of each chain.
    ends: Vec<(u32, usize)>,
    /// A stack of the chains to compare with their neighbours.
    unchecked: Vec<usize>,
    is_unchecked: Vec<bool>,
}

impl ChainOrder {
    fn new(mut chains: Vec<Chain>, layout: Layout, graph: &OrderedGraph) -> Self {
        chains.sort_by_key(|chain| graph.position(chain.first));
        let positions: Vec<u32> = chains
            .iter()
            .map(|chain| graph.position(chain.first))
            .collect();
        let mut ends = Vec::new();
        for (index, chain) in chains.iter().enumerate() {
            let nodes = [chain.first, layout.start(chain.first), chain.last].into_iter();
            ends.extend(nodes.chain(chain.readers).map(|node| (node, index)));
        }
        ends.sort_unstable();
        ends.dedup();
        let entry = |index: usize| (chains[index].key, positions[index], index);
        Self {
            sorted: (0..chains.len()).map(entry).collect(),
            unchecked: (0..chains.len()).rev().collect(),
            is_unchecked: vec![true; chains.len()],
            chains,
            layout,
            positions,
            ends,
        }
    }

    fn entry(&self, index: usize) -> (u32, u32, usize) {
        (self.chains[index].key, self.positions[index], index)
    }

    fn previous(&self, index: usize) -> Option<usize> {
        let (key, _, previous) = self.sorted.range(..self.entry(index)).next_back()?;
        (*key == self.chains[index].key).then_some(*previous)
    }

    fn next(&self, index: usize) -> Option<usize> {
        let (key, _, next) = self.sorted.range(self.entry(index)..).nth(1)?;
        (*key == self.chains[index].key).then_some(*next)
    }

    fn edges(&self, (earlier, later): ChainPair) -> impl Iterator<Item = Edge> {
        self.chains[earlier].edges_to(&self.chains[later], self.layout)
    }

    fn mark_unchecked(&mut self, index: usize) {
        if !std::mem::replace(&mut self.is_unchecked[index], true) {
            self.unchecked.push(index);
        }
    }

    /// Updates the chains that start or end at `node`, whose position may have changed.
    fn update(&mut self, node: u32, graph: &OrderedGraph, steps: &mut u64) {
        let mut cursor = self.ends.partition_point(|(end, _)| *end < node);
        while let Some(&(_, index)) = self.ends.get(cursor).filter(|(end, _)| *end == node) {
            *steps = steps.saturating_sub(1);
            let position = graph.position(self.chains[index].first);
            if position != self.positions[index] {
                if let Some(previous) = self.previous(index) {
                    self.mark_unchecked(previous);
                }
                self.sorted.remove(&self.entry(index));
                self.positions[index] = position;
                self.sorted.insert(self.entry(index));
            }
            self.mark_unchecked(index);
            cursor += 1;
        }
    }

    /// Finds two neighbouring chains that overlap. `None` means that the current order proves the history valid.
    fn overlap(&mut self, graph: &OrderedGraph) -> Option<ChainPair> {
        while let Some(&index) = self.unchecked.last() {
            let previous_pair = self.previous(index).map(|previous| (previous, index));
            let next_pair = self.next(index).map(|next| (index, next));
            let mut pairs = previous_pair.into_iter().chain(next_pair);
            let overlapping_pair =
                pairs.find(|pair| !self.edges(*pair).all(|edge| graph.agrees(&edge)));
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
    /// The positive literal of each pair in `pairs`.
    variables: SortedMap<ChainPair, Literal>,
    /// For each variable, the order that its positive literal stands for.
    pairs: Vec<ChainPair>,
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
                    let Some(pair) = self.chains.overlap(&self.graph) else {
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
                    self.graph.graph.pop();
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
        *self.variables.entry(pair).or_insert_with(|| {
            self.pairs.push(pair);
            self.solver.add_variable()
        })
    }

    fn pair(&self, literal: Literal) -> ChainPair {
        let (earlier, later) = self.pairs[literal.variable()];
        if literal.is_positive() {
            (earlier, later)
        } else {
            (later, earlier)
        }
    }

    /// Adds the edges that a true literal implies. If an edge would close a cycle, returns that cycle's literals as the error.
    fn add_edges(&mut self, literal: Literal, steps: &mut u64) -> Result<(), Nogood<CycleTag>> {
        let edges: Vec<Edge> = self.chains.edges(self.pair(literal)).collect();
        for edge in edges {
            *steps = steps.saturating_sub(1);
            let insertion = self.graph.insert(edge, steps);
            for node in insertion.map_err(|path| self.conflict(edge, literal, &path))? {
                self.chains.update(node, &self.graph, steps);
            }
            self.edge_literals.push(literal);
        }
        Ok(())
    }

    /// Records the cycle formed by `path` and `closing_edge`, and returns its literals as a nogood.
    fn conflict(&mut self, closing_edge: Edge, literal: Literal, path: &[u32]) -> Nogood<CycleTag> {
        let path = path.iter().map(|index| {
            let literal_index = (*index as usize).checked_sub(self.graph.fixed_edges);
            let literal = literal_index.map(|position| self.edge_literals[position]);
            (self.graph.graph.edge(*index), literal)
        });
        let (mut edges, literals): (Vec<_>, Vec<_>) =
            path.chain([(closing_edge, Some(literal))]).unzip();
        // A write in the middle of a chain is an anomaly only because the chain's next writer did not read it. Report that stale read as an rw edge.
        if !(edges.iter()).any(|edge| edge.dependency == Dependency::ReadBefore) {
            let earlier_chain = |literal| self.chains.chains[self.pair(literal).0];
            let mut chains = literals.iter().map(|literal| literal.map(earlier_chain));
            if let Some(edge_index) =
                chains.position(|chain| chain.is_some_and(|chain| chain.first != chain.last))
            {
                edges[edge_index].dependency = Dependency::ReadBefore;
            }
        }
        let mut cycle = Cycle::new(self.chains.layout.dependencies(&edges), self.precedence);
        cycle.assumes_order = true;
        let tag = (cycle.rank(), self.cycles.len());
        self.cycles.push(cycle);
        Nogood {
            literals: literals.into_iter().flatten().collect(),
            tag,
        }
    }
}
