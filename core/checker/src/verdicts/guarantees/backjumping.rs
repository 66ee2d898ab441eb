//! Searches for a total order of reads and writes with unique values. The search tries completion order first, and learns from each dead end.
//!
//! ```text
//! any node waits for    the earlier operations of its session
//! a read                the write of its value
//! a write               all reads of the value that it would replace
//! ```
//!
//! Only the third kind of dependency involves a choice: the order of two writes to a key. The choices on a wait-for cycle contradict each other, so
//! the search records them as a nogood (a combination to avoid) and undoes the latest choice. A cycle that involves no choice proves that no order
//! exists.
//!
//! Source: Dechter 1990, "Enhancement schemes for constraint processing: backjumping, learning, and cutset decomposition".

use netsplit_base::collections::{SortedMap, SortedSet};

use super::graph::CausalGraph;

/// The position of a node that is not ordered yet. It sorts after all real positions.
const UNPLACED: usize = usize::MAX;

/// A node to order: an operation, a join or an initial value.
#[derive(Clone, Default)]
struct Node {
    /// The node's predecessors.
    predecessors: [Option<usize>; 2],
    /// The key that this node writes, identified by the node of the key's initial value. `None` if this node is not a write.
    written_key: Option<usize>,
    /// The reads that return this node's value, in ascending order. Only writes and initial values have reads.
    reads: Vec<usize>,
}

/// Why a search has found no order.
pub(super) enum SearchFailure {
    /// These nodes cannot be ordered.
    Cycle(SortedSet<usize>),
    /// The step budget ran out.
    Exhausted,
}

/// A set of write-order choices that is known to be inconsistent.
#[derive(Default)]
struct Nogood {
    /// The chosen write orders, as `(earlier, later)` pairs.
    choices: SortedSet<(usize, usize)>,
    /// The nodes that prove the inconsistency.
    nodes: SortedSet<usize>,
}

/// The reason why a node waits.
enum WaitReason<'a> {
    /// The node waits for a predecessor that must precede it in every order.
    Node(usize),
    /// The node is a write that waits for a read of the value it would overwrite.
    Read { read: usize, write: usize },
    /// The node is a write that waits for another write, because placing it first would repeat a nogood.
    Learned(&'a Nogood),
}

impl WaitReason<'_> {
    /// The nodes that block the node `waiter`. At least one must be ordered before it.
    fn blocking_nodes(&self, waiter: usize) -> Vec<usize> {
        match self {
            Self::Node(node) | Self::Read { read: node, .. } => vec![*node],
            Self::Learned(nogood) => {
                let choices = nogood.choices.range((waiter, 0)..(waiter + 1, 0));
                choices.map(|(_, later)| *later).collect()
            }
        }
    }
}

struct Search<'a> {
    nodes: &'a [Node],
    steps_left: &'a mut u64,
    /// The nodes placed so far. Each is paired with the number of goals (completed operations to place) already reached, for backtracking.
    order: Vec<(usize, usize)>,
    positions: Vec<usize>,
    /// For each key, its writes in the order so far.
    writes_by_key: SortedMap<usize, Vec<usize>>,
    /// For each value, the length of the prefix of its reads that has been placed.
    placed_read_counts: Vec<usize>,
    /// Nogoods, keyed by the write that they caused to be undone.
    learned_nogoods: SortedMap<usize, Vec<Nogood>>,
    goals_reached: usize,
}

/// Builds a search node for each graph node, followed by a node for each key's initial value. Reads at or after index `end` are unconstrained.
fn build_nodes(graph: &CausalGraph<'_>, end: usize) -> Vec<Node> {
    let initial_node =
        |operation: u32| graph.causal_predecessors.len() + graph.access(operation).key as usize;
    let node = |(node, [first, second]): (u32, &[Option<u32>; 2])| Node {
        predecessors: [*first, second.filter(|_| graph.is_join(node))]
            .map(|predecessor| predecessor.map(|id| id as usize)),
        written_key: graph.is_write(node).then(|| initial_node(node)),
        reads: Vec::new(),
    };
    let mut nodes: Vec<_> = (0..).zip(&graph.causal_predecessors).map(node).collect();
    nodes.resize(nodes.len() + graph.accesses.initial_values.len(), Node::default());
    for &read in &graph.completed {
        if (read as usize) < end && !graph.is_write(read) {
            let value = graph.source_write(read).map_or(initial_node(read), |write| write as usize);
            nodes[read as usize].predecessors[1] = Some(value);
            nodes[value].reads.push(read as usize);
        }
    }
    nodes
}

/// Orders the completed operations, each after its dependencies. Ignores the values returned by reads at or after index `end`.
pub(super) fn find_total_order(
    graph: &CausalGraph<'_>,
    end: usize,
    steps: &mut u64,
) -> Result<(), SearchFailure> {
    let nodes = &build_nodes(graph, end);
    let by_completion = |goal: &u32| (graph.access(*goal).real_time_successor, *goal);
    let mut goals: Vec<_> = graph.completed.iter().map(by_completion).collect();
    goals.sort_unstable();
    let mut search = Search {
        nodes,
        steps_left: steps,
        order: Vec::new(),
        positions: vec![UNPLACED; nodes.len()],
        writes_by_key: SortedMap::new(),
        placed_read_counts: vec![0; nodes.len()],
        learned_nogoods: SortedMap::new(),
        goals_reached: 0,
    };
    search.spend_steps(nodes.len())?;
    while let Some((_, goal)) = goals.get(search.goals_reached) {
        search.spend_steps(1)?;
        if search.is_placed(*goal as usize) {
            search.goals_reached += 1;
        } else {
            search.place_with_dependencies(*goal as usize)?;
        }
    }
    Ok(())
}

impl Search<'_> {
    fn spend_steps(&mut self, steps: usize) -> Result<(), SearchFailure> {
        *self.steps_left =
            self.steps_left.checked_sub(steps as u64).ok_or(SearchFailure::Exhausted)?;
        Ok(())
    }

    fn is_placed(&self, node: usize) -> bool {
        self.positions[node] != UNPLACED
    }

    /// Follows the wait-for edges from `goal` until it is placed or a cycle is found.
    fn place_with_dependencies(&mut self, goal: usize) -> Result<(), SearchFailure> {
        let mut path = vec![goal];
        let mut visited = SortedSet::from([goal]);
        while let Some(&node) = path.last() {
            self.spend_steps(1 + self.learned_nogoods.get(&node).map_or(0, Vec::len))?;
            match self.wait_reason(node).map(|wait| wait.blocking_nodes(node)[0]) {
                Some(next) if visited.insert(next) => path.push(next),
                Some(next) => return self.resolve_cycle(next),
                None => {
                    self.place(node)?;
                    path.pop();
                }
            }
        }
        Ok(())
    }

    fn wait_reason(&self, node: usize) -> Option<WaitReason<'_>> {
        let mut predecessors = self.nodes[node].predecessors.into_iter().flatten();
        if let Some(predecessor) = predecessors.find(|predecessor| !self.is_placed(*predecessor)) {
            return Some(WaitReason::Node(predecessor));
        }
        let key = self.nodes[node].written_key?;
        let mut nogoods = self.learned_nogoods.get(&node).into_iter().flatten();
        if let Some(nogood) = nogoods.find(|nogood| self.would_complete_nogood(nogood, node)) {
            return Some(WaitReason::Learned(nogood));
        }
        let last_write = self.writes_by_key.get(&key).and_then(|writes| writes.last().copied());
        let value = last_write.unwrap_or(key);
        let read = *self.nodes[value].reads.get(self.placed_read_counts[value])?;
        Some(last_write.map_or(WaitReason::Node(read), |write| WaitReason::Read { read, write }))
    }

    /// True if ordering `write` next would make all the choices of a nogood.
    fn would_complete_nogood(&self, nogood: &Nogood, write: usize) -> bool {
        nogood.choices.iter().all(|&(earlier, later)| {
            self.positions[earlier] < self.positions[later]
                || earlier == write && !self.is_placed(later)
        })
    }

    fn place(&mut self, node: usize) -> Result<(), SearchFailure> {
        self.positions[node] = self.order.len();
        self.order.push((node, self.goals_reached));
        if let Some(key) = self.nodes[node].written_key {
            self.writes_by_key.entry(key).or_default().push(node);
        }
        let Some(value) = self.nodes[node].predecessors[1] else {
            return Ok(());
        };
        let remaining_reads = self.nodes[value].reads[self.placed_read_counts[value]..].iter();
        let placed_count = remaining_reads.take_while(|read| self.is_placed(**read)).count();
        self.placed_read_counts[value] += placed_count;
        self.spend_steps(placed_count)
    }

    /// Explores the wait-for graph from a node on a cycle. Either places a node, or learns a nogood and backjumps.
    fn resolve_cycle(&mut self, start: usize) -> Result<(), SearchFailure> {
        let mut nogood = Nogood::default();
        let mut stack = vec![start];
        let mut visited = SortedSet::from([start]);
        while let Some(node) = stack.pop() {
            let Some(wait) = self.wait_reason(node) else {
                return self.place(node);
            };
            stack.extend(
                wait.blocking_nodes(node).into_iter().filter(|blocker| visited.insert(*blocker)),
            );
            let steps = nogood.add_wait_reason(node, &wait);
            self.spend_steps(steps)?;
        }
        let chosen_writes = nogood.choices.iter().map(|(earlier, _)| *earlier);
        let Some(latest_choice) = chosen_writes.max_by_key(|write| self.positions[*write]) else {
            return Err(SearchFailure::Cycle(nogood.nodes));
        };
        self.learned_nogoods.entry(latest_choice).or_default().push(nogood);
        self.backtrack_to(self.positions[latest_choice]);
        Ok(())
    }

    /// Backtracks to `position` in the order.
    fn backtrack_to(&mut self, position: usize) {
        self.goals_reached = self.order[position].1;
        for (node, _) in self.order.drain(position..) {
            self.positions[node] = UNPLACED;
            if let Some(key) = self.nodes[node].written_key {
                self.writes_by_key.entry(key).or_default().pop();
            }
            if let Some(value) = self.nodes[node].predecessors[1]
                && let Ok(read_index) = self.nodes[value].reads.binary_search(&node)
            {
                self.placed_read_counts[value] = self.placed_read_counts[value].min(read_index);
            }
        }
    }
}

impl Nogood {
    /// Adds the reason for a node's wait to the nogood. Returns the cost in search steps.
    fn add_wait_reason(&mut self, node: usize, wait: &WaitReason<'_>) -> usize {
        self.nodes.insert(node);
        match wait {
            WaitReason::Node(_) => 1,
            WaitReason::Read { write, .. } => {
                self.choices.insert((*write, node));
                1
            }
            WaitReason::Learned(nogood) => {
                let other_choices = nogood.choices.iter().filter(|(earlier, _)| *earlier != node);
                self.choices.extend(other_choices);
                self.nodes.extend(&nogood.nodes);
                nogood.nodes.len()
            }
        }
    }
}
