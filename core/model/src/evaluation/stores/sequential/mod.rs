//! Sequential consistency: one total order of all requests explains every read and respects each user's program order.
//!
//! ```text
//! user 1   write x --- read y: none
//! user 2   write y --- read x: none        causal, but whichever write was first, the other user must have seen it
//! ```
//!
//! Unlike a client in a history, a user may have several requests in flight, and those are unordered. The problem is NP-hard, so the search
//! has a step budget for each request. A decided result is exact.
//!
//! Sources: Lamport 1979, "How to make a multiprocessor computer that correctly executes multiprocess programs"; Gibbons and Korach 1997,
//! "Testing shared memories", section 4.

mod search;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::params::listed;
use netsplit_base::summary::Evidence;
use netsplit_engine::observer::{Derived, Facts, Judgement};
use netsplit_engine::recording::ClientRequest;

use super::causal::NOBODY_CAME_BACK;
use super::sessions::{Turn, Turns, source};
use search::{Failure, Node};

/// Steps of the search for each request.
const STEPS: usize = 200;

/// The most requests of the evidence.
const SHOWN: usize = 20;

struct Judged(Judgement);

impl Derived for Judged {
    fn of(facts: &Facts<'_>) -> Self {
        Self(judge(&facts.recording.operations, &facts.get::<Turns>().0))
    }
}

pub(super) fn check(facts: &Facts<'_>) -> Judgement {
    facts.get::<Judged>().0.clone()
}

/// The constraints on the order. The first nodes are the requests; the others are initial values, and the ends of requests.
struct Graph {
    nodes: Vec<Node>,
    /// The successful requests, as they ended. Any other write needs a place only if somebody has read it.
    goals: Vec<usize>,
}

impl Graph {
    /// The graph of all writes, and of the reads among so many first requests.
    fn new(operations: &[ClientRequest], turns: &[Turn], first: usize) -> Self {
        let mut graph = Self {
            nodes: vec![Node::default(); operations.len()],
            goals: Vec::new(),
        };
        graph.add_users(operations, turns);
        graph.add_values(operations, first);
        graph
    }

    fn add(&mut self, after: [Option<usize>; 2]) -> usize {
        self.nodes.push(Node {
            after,
            ..Node::default()
        });
        self.nodes.len() - 1
    }

    /// The ends of a user's requests are a chain, and each request comes after the last end before its beginning.
    fn add_users(&mut self, operations: &[ClientRequest], turns: &[Turn]) {
        let mut ends = turns.iter().copied().filter(|turn| turn.2).peekable();
        let mut last = BTreeMap::new();
        for (request, own) in (0..).zip(operations) {
            while let Some((_, ended, _)) = ends.next_if(|end| *end < (own.arrived, request, false))
            {
                let other = &operations[ended as usize];
                let last = last.entry((other.client, other.user)).or_insert(None);
                *last = Some(self.add([*last, Some(ended as usize)]));
                self.goals.push(ended as usize);
            }
            self.nodes[request as usize].after[0] =
                last.get(&(own.client, own.user)).copied().flatten();
        }
        self.goals.extend(ends.map(|(_, ended, _)| ended as usize));
    }

    fn add_values(&mut self, operations: &[ClientRequest], first: usize) {
        let mut keys = BTreeMap::new();
        for (request, own) in operations.iter().enumerate() {
            let key = *keys.entry(own.key).or_insert_with(|| self.add([None; 2]));
            let written = source(operations, own).map(|write| write as usize);
            if own.kind.mutates() {
                self.nodes[request].key = Some(key);
            } else if own.is_full()
                && request < first
                && let Some(value) = written.or((own.value == 0).then_some(key))
            {
                self.nodes[request].after[1] = Some(value);
                self.nodes[value].reads.push(request);
            }
        }
    }

    fn order(&self, steps: &mut usize) -> Result<(), Failure> {
        search::order(&self.nodes, &self.goals, steps)
    }
}

fn judge(operations: &[ClientRequest], turns: &[Turn]) -> Judgement {
    let all = operations.len();
    let (graph, mut steps) = (
        Graph::new(operations, turns, all),
        STEPS.saturating_mul(all),
    );
    if graph.nodes[..all].iter().all(|one| one.after[0].is_none()) {
        return Judgement::inconclusive(NOBODY_CAME_BACK.to_owned());
    }
    match graph.order(&mut steps) {
        Ok(()) => {
            let says = "The history is sequentially consistent: a single total order of all requests matches every read result and preserves each user's program order.";
            let reads = operations
                .iter()
                .filter(|own| own.is_full() && !own.kind.mutates());
            Judgement::checked(reads.count(), "successful reads", says.to_owned(), None)
        }
        Err(Failure::Cycle(nodes)) => earliest(operations, turns, nodes, steps),
        Err(Failure::Exhausted) => Judgement::inconclusive(format!(
            "The sequential consistency check is inconclusive, because it reached its limit of {STEPS} search steps per request."
        )),
    }
}

/// The verdict by the first read that no order explains, as far as the steps reach.
fn earliest(
    operations: &[ClientRequest],
    turns: &[Turn],
    mut nodes: BTreeSet<usize>,
    mut steps: usize,
) -> Judgement {
    let mut read = operations.len();
    loop {
        let mut before = nodes.range(..read).copied();
        read = before
            .rfind(|one| !operations[*one].kind.mutates())
            .unwrap_or(0);
        match Graph::new(operations, turns, read).order(&mut steps) {
            Err(Failure::Cycle(earlier)) => nodes = earlier,
            Ok(()) | Err(Failure::Exhausted) => return broken(operations, &nodes, read),
        }
    }
}

fn broken(operations: &[ClientRequest], nodes: &BTreeSet<usize>, read: usize) -> Judgement {
    let all = nodes.range(..operations.len()).map(|one| *one as u32);
    let mut requests: Vec<_> = all.filter(|one| *one as usize != read).collect();
    let others: Vec<_> = requests.iter().map(|one| format!("#{one}")).collect();
    let (at, key) = (operations[read].arrived.as_secs(), operations[read].key);
    let says = format!(
        "At {at:.3} s, a user read key {key} (request #{read}). Request #{read} violates sequential consistency: no total order that preserves each user's program order matches the results of both that request and these requests: {}.",
        listed(others.iter().map(String::as_str))
    );
    requests.drain(..requests.len().saturating_sub(SHOWN - 1));
    requests.push(read as u32);
    let evidence = Evidence {
        at,
        requests,
        processes: Vec::new(),
        says: says.clone(),
    };
    Judgement::failed(says, evidence)
}
