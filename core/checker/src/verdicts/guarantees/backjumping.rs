//! The search for a total order of reads and writes with unique values. It follows completion order, and learns from each dead end.
//!
//! ```text
//! any node waits for    the earlier operations of its session
//! a read                the write of its value
//! a write               all reads of the value that it would replace
//! ```
//!
//! Only the last depends on a choice: which of two writes of a key came first. If nodes wait for each other in a cycle, the choices in
//! it cannot all be right. That is noted, and the latest of them is undone. A cycle without a choice proves that there is no order.
//!
//! Source: Dechter 1990, "Enhancement schemes for constraint processing: backjumping, learning, and cutset decomposition".

use netsplit_base::internal::{SortedMap, SortedSet};

use super::graph::Graph;

/// The place of a node that is not in the order yet: after all others.
const UNPLACED: usize = usize::MAX;

/// A node to order: an operation, a join or an initial value.
#[derive(Clone, Default)]
struct Node {
    /// Nodes that must come before it.
    after: [Option<usize>; 2],
    /// Of a write: its key, as the node that stands for the key's initial value.
    key: Option<usize>,
    /// Of a write or an initial value: its reads, in ascending order.
    reads: Vec<usize>,
}

/// Why a search has found no order.
pub(super) enum Failure {
    /// These nodes cannot be ordered.
    Cycle(SortedSet<usize>),
    /// The step budget ran out.
    Exhausted,
}

/// Choices that cannot all be right.
#[derive(Default)]
struct Nogood {
    /// Pairs of writes, of which the first comes before the second.
    choices: SortedSet<(usize, usize)>,
    /// The nodes that show it.
    nodes: SortedSet<usize>,
}

/// The reason why a node waits.
enum Wait<'a> {
    /// A node that comes first in every order.
    Node(usize),
    /// A read of the write that it would replace.
    Read { read: usize, write: usize },
    /// Any of the writes that a nogood has after it.
    Learned(&'a Nogood),
}

impl Wait<'_> {
    /// The nodes of which one must come before the node that waits.
    fn nodes(&self, waits: usize) -> Vec<usize> {
        match self {
            Self::Node(node) | Self::Read { read: node, .. } => vec![*node],
            Self::Learned(nogood) => {
                let own = nogood.choices.range((waits, 0)..(waits + 1, 0));
                own.map(|(_, other)| *other).collect()
            }
        }
    }
}

struct Search<'a> {
    nodes: &'a [Node],
    steps: &'a mut u64,
    /// The order so far: each node, and the number of goals that were reached before it.
    order: Vec<(usize, usize)>,
    places: Vec<usize>,
    /// The writes of each key in that order.
    writes: SortedMap<usize, Vec<usize>>,
    /// For each value, the number of its leading reads that are placed.
    read: Vec<usize>,
    /// Nogoods, keyed by the write that they caused to be undone.
    learned: SortedMap<usize, Vec<Nogood>>,
    reached: usize,
}

/// The nodes of the graph, then one for the initial value of each key. Only the reads before `end` must return their values.
fn nodes(graph: &Graph<'_>, end: usize) -> Vec<Node> {
    let initial = |operation: u32| graph.after.len() + graph.access(operation).key as usize;
    let node = |(node, [first, second]): (u32, &[Option<u32>; 2])| Node {
        after: [*first, second.filter(|_| graph.is_join(node))]
            .map(|other| other.map(|other| other as usize)),
        key: graph.is_write(node).then(|| initial(node)),
        reads: Vec::new(),
    };
    let mut nodes: Vec<_> = (0..).zip(&graph.after).map(node).collect();
    nodes.resize(nodes.len() + graph.accesses.initial.len(), Node::default());
    for &read in &graph.completed {
        if (read as usize) < end && !graph.is_write(read) {
            let value = graph
                .source(read)
                .map_or(initial(read), |write| write as usize);
            nodes[read as usize].after[1] = Some(value);
            nodes[value].reads.push(read as usize);
        }
    }
    nodes
}

/// Places the completed operations, each with all that it waits for. The values of the reads from `end` on are ignored.
pub(super) fn order(graph: &Graph<'_>, end: usize, steps: &mut u64) -> Result<(), Failure> {
    let nodes = &nodes(graph, end);
    let by_completion = |goal: &u32| (graph.access(*goal).successor, *goal);
    let mut goals: Vec<_> = graph.completed.iter().map(by_completion).collect();
    goals.sort_unstable();
    let mut search = Search {
        nodes,
        steps,
        order: Vec::new(),
        places: vec![UNPLACED; nodes.len()],
        writes: SortedMap::new(),
        read: vec![0; nodes.len()],
        learned: SortedMap::new(),
        reached: 0,
    };
    search.spend(nodes.len())?;
    while let Some((_, goal)) = goals.get(search.reached) {
        search.spend(1)?;
        if search.is_placed(*goal as usize) {
            search.reached += 1;
        } else {
            search.pursue(*goal as usize)?;
        }
    }
    Ok(())
}

impl Search<'_> {
    fn spend(&mut self, steps: usize) -> Result<(), Failure> {
        *self.steps = self
            .steps
            .checked_sub(steps as u64)
            .ok_or(Failure::Exhausted)?;
        Ok(())
    }

    fn is_placed(&self, node: usize) -> bool {
        self.places[node] != UNPLACED
    }

    /// Follows what a goal waits for, until it is placed or a cycle is met.
    fn pursue(&mut self, goal: usize) -> Result<(), Failure> {
        let (mut path, mut met) = (vec![goal], SortedSet::from([goal]));
        while let Some(&node) = path.last() {
            self.spend(1 + self.learned.get(&node).map_or(0, Vec::len))?;
            match self.wait(node).map(|wait| wait.nodes(node)[0]) {
                Some(next) if met.insert(next) => path.push(next),
                Some(next) => return self.resolve(next),
                None => {
                    self.place(node)?;
                    path.pop();
                }
            }
        }
        Ok(())
    }

    fn wait(&self, node: usize) -> Option<Wait<'_>> {
        let mut before = self.nodes[node].after.into_iter().flatten();
        if let Some(other) = before.find(|other| !self.is_placed(*other)) {
            return Some(Wait::Node(other));
        }
        let key = self.nodes[node].key?;
        let mut learned = self.learned.get(&node).into_iter().flatten();
        if let Some(nogood) = learned.find(|nogood| self.would_repeat(nogood, node)) {
            return Some(Wait::Learned(nogood));
        }
        let last = self.writes.get(&key).and_then(|all| all.last().copied());
        let value = last.unwrap_or(key);
        let read = *self.nodes[value].reads.get(self.read[value])?;
        Some(last.map_or(Wait::Node(read), |write| Wait::Read { read, write }))
    }

    /// True if all choices of a nogood would be made with that write as the next.
    fn would_repeat(&self, nogood: &Nogood, write: usize) -> bool {
        nogood.choices.iter().all(|&(first, second)| {
            self.places[first] < self.places[second] || first == write && !self.is_placed(second)
        })
    }

    fn place(&mut self, node: usize) -> Result<(), Failure> {
        self.places[node] = self.order.len();
        self.order.push((node, self.reached));
        if let Some(key) = self.nodes[node].key {
            self.writes.entry(key).or_default().push(node);
        }
        let Some(value) = self.nodes[node].after[1] else {
            return Ok(());
        };
        let rest = self.nodes[value].reads[self.read[value]..].iter();
        let placed = rest.take_while(|read| self.is_placed(**read)).count();
        self.read[value] += placed;
        self.spend(placed)
    }

    /// Explores the wait-for graph from a node on a cycle. Either places a node, or learns a nogood and backjumps.
    fn resolve(&mut self, start: usize) -> Result<(), Failure> {
        let mut found = Nogood::default();
        let (mut open, mut met) = (vec![start], SortedSet::from([start]));
        while let Some(node) = open.pop() {
            let Some(wait) = self.wait(node) else {
                return self.place(node);
            };
            open.extend(wait.nodes(node).into_iter().filter(|one| met.insert(*one)));
            let steps = found.add(node, &wait);
            self.spend(steps)?;
        }
        let chosen = found.choices.iter().map(|(first, _)| *first);
        let Some(latest) = chosen.max_by_key(|write| self.places[*write]) else {
            return Err(Failure::Cycle(found.nodes));
        };
        self.learned.entry(latest).or_default().push(found);
        self.undo(self.places[latest]);
        Ok(())
    }

    /// Backtracks to position `place`.
    fn undo(&mut self, place: usize) {
        self.reached = self.order[place].1;
        for (node, _) in self.order.drain(place..) {
            self.places[node] = UNPLACED;
            if let Some(key) = self.nodes[node].key {
                self.writes.entry(key).or_default().pop();
            }
            if let Some(value) = self.nodes[node].after[1]
                && let Ok(read) = self.nodes[value].reads.binary_search(&node)
            {
                self.read[value] = self.read[value].min(read);
            }
        }
    }
}

impl Nogood {
    /// Adds why a node waits. Returns the steps that this took.
    fn add(&mut self, node: usize, wait: &Wait<'_>) -> usize {
        self.nodes.insert(node);
        match wait {
            Wait::Node(_) => 1,
            Wait::Read { write, .. } => {
                self.choices.insert((*write, node));
                1
            }
            Wait::Learned(other) => {
                let others = other.choices.iter().filter(|(first, _)| *first != node);
                self.choices.extend(others);
                self.nodes.extend(&other.nodes);
                other.nodes.len()
            }
        }
    }
}
