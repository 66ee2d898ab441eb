//! Builds the graph of known dependencies, in space linear in the history.
//!
//! At snapshot isolation a transaction is two nodes, its start and its commit. An rw edge leads from a start to a commit, and every
//! other edge from a commit to a start, so the cycles of the graph are the dependency cycles without two adjacent rw edges (Cerone and
//! Gotsman 2016, "Analysing Snapshot Isolation"). At the other levels a transaction is one node.
//!
//! Where each of many transactions precedes each of many others, the edges pass through a junction node.

use netsplit_base::internal::SortedMap;

use super::digraph::Digraph;
use super::{Interval, KeyVersions, Observations, VersionRead};
use crate::verdicts::isolation::model::{Isolation, Precedence};
use crate::verdicts::isolation::{Dependency, Edge};

/// The numbering of nodes: commits by the number of their transaction, then starts if they are separate, then junctions.
#[derive(Clone, Copy)]
pub(super) struct Layout {
    transactions: u32,
    start_offset: u32,
}

impl Layout {
    pub(super) fn start(self, transaction: u32) -> u32 {
        transaction + self.start_offset
    }

    pub(super) fn first_junction(self) -> u32 {
        self.transactions + self.start_offset
    }

    /// The dependencies between transactions that a cycle of nodes stands for.
    pub(super) fn dependencies(self, cycle: &[Edge]) -> Vec<Edge> {
        let is_transaction = |node| node < self.first_junction();
        let leaving = cycle.iter().filter(|edge| is_transaction(edge.from));
        let next = leaving.clone().cycle().skip(1);
        let edges = leaving.zip(next).map(|(edge, next)| Edge {
            from: edge.from % self.transactions,
            to: next.from % self.transactions,
            ..*edge
        });
        edges.filter(|edge| edge.from != edge.to).collect()
    }
}

/// Consecutive versions of a key: each writer but the first read the previous version, so no other version can come between them.
#[derive(Clone, Copy)]
pub(super) struct Chain {
    pub(super) key: u32,
    pub(super) first: u32,
    pub(super) last: u32,
    /// The junction that follows the readers of the last version, if it has any.
    pub(super) readers: Option<u32>,
}

impl Chain {
    /// The edges that put this chain before another chain of its key.
    pub(super) fn edges_to(&self, next: &Self, layout: Layout) -> impl Iterator<Item = Edge> {
        let start = layout.start(next.first);
        let ww = edge(self.last, start, Dependency::Overwritten, self.key);
        let rw = |readers| edge(readers, next.first, Dependency::ReadBefore, self.key);
        [ww].into_iter().chain(self.readers.map(rw))
    }
}

/// Known dependencies, and the chains whose order is still open.
pub(super) struct Polygraph {
    pub(super) graph: Digraph,
    pub(super) layout: Layout,
    pub(super) precedence: Precedence,
    pub(super) chains: Vec<Chain>,
}

fn edge(from: u32, to: u32, dependency: Dependency, item: u32) -> Edge {
    Edge {
        from,
        to,
        dependency,
        item,
    }
}

impl KeyVersions {
    fn reads_of(&self, version: Option<u32>) -> &[VersionRead] {
        let start = self.reads.partition_point(|read| read.version < version);
        let end = self.reads.partition_point(|read| read.version <= version);
        &self.reads[start..end]
    }

    /// The unordered writer that read a version.
    fn updater(&self, version: Option<u32>) -> Option<u32> {
        let mut readers = self.reads_of(version).iter().map(|read| read.reader);
        readers.find(|reader| self.unordered.binary_search(reader).is_ok())
    }
}

impl Polygraph {
    pub(super) fn new(
        observed: &Observations,
        isolation: Isolation,
        precedence: Precedence,
    ) -> Self {
        let transactions = observed.transactions.len() as u32;
        let layout = Layout {
            transactions,
            start_offset: transactions * u32::from(isolation == Isolation::Snapshot),
        };
        let mut polygraph = Self {
            graph: Digraph::new(layout.first_junction()),
            layout,
            precedence,
            chains: Vec::new(),
        };
        // `Layout::dependencies` drops these edges, so their label is arbitrary.
        for commit in 0..layout.start_offset {
            let start_to_commit = edge(layout.start(commit), commit, Dependency::Overwritten, 0);
            polygraph.graph.push(start_to_commit);
        }
        for (key, versions) in (0..).zip(&observed.keys) {
            polygraph.add_writes(key, versions);
            if isolation >= Isolation::Committed {
                polygraph.add_reads(key, versions);
            }
            if isolation >= Isolation::Snapshot {
                let chains = polygraph.add_chains(key, versions);
                polygraph.add_anti_dependencies(key, versions, &chains);
                // Any serial order of the transactions also orders single versions that have no readers.
                let constrains = |chain: &Chain| {
                    isolation == Isolation::Snapshot
                        || chain.readers.is_some()
                        || chain.first != chain.last
                };
                if chains.len() > 1 && chains.iter().any(constrains) {
                    polygraph.chains.extend(chains);
                }
            }
        }
        match precedence {
            Precedence::None => {}
            Precedence::Process => polygraph.add_process_order(&observed.transactions),
            Precedence::RealTime => polygraph.add_real_time_order(&observed.transactions),
        }
        polygraph
    }

    /// Adds an edge to the start of a transaction.
    fn add_before(&mut self, node: u32, transaction: u32, dependency: Dependency, key: u32) {
        let start = self.layout.start(transaction);
        self.graph.push(edge(node, start, dependency, key));
    }

    /// Adds rw edges from readers to a commit or a junction.
    fn add_rw(&mut self, reads: &[VersionRead], node: u32, key: u32) {
        for read in reads.iter().filter(|read| read.reader != node) {
            let start = self.layout.start(read.reader);
            let rw = edge(start, node, Dependency::ReadBefore, key);
            self.graph.push(rw);
        }
    }

    /// A new junction that follows some readers, if there are any.
    fn add_junction(&mut self, reads: &[VersionRead], key: u32) -> Option<u32> {
        let junction = (!reads.is_empty()).then(|| self.graph.add_node())?;
        self.add_rw(reads, junction, key);
        Some(junction)
    }

    fn add_writes(&mut self, key: u32, versions: &KeyVersions) {
        for pair in versions.ordered.windows(2) {
            self.add_before(pair[0], pair[1], Dependency::Overwritten, key);
        }
        if let Some(&last) = versions.ordered.last() {
            for &writer in &versions.unordered {
                self.add_before(last, writer, Dependency::Overwritten, key);
            }
        }
    }

    fn add_reads(&mut self, key: u32, versions: &KeyVersions) {
        for read in &versions.reads {
            if let Some(writer) = read.version {
                self.add_before(writer, read.reader, Dependency::Read, key);
            }
        }
    }

    /// Joins the unordered versions into chains, and adds the rw edges within each chain.
    fn add_chains(&mut self, key: u32, versions: &KeyVersions) -> Vec<Chain> {
        let writers = versions.unordered.iter().copied();
        let updaters = writers
            .clone()
            .filter_map(|writer| versions.updater(Some(writer)));
        let mut updaters: Vec<u32> = updaters.collect();
        updaters.sort_unstable();
        let firsts = writers.filter(|writer| updaters.binary_search(writer).is_err());
        let chains = firsts.map(|first| {
            let mut last = first;
            while let Some(next) = versions.updater(Some(last)) {
                self.add_rw(versions.reads_of(Some(last)), next, key);
                last = next;
            }
            Chain {
                key,
                first,
                last,
                readers: self.add_junction(versions.reads_of(Some(last)), key),
            }
        });
        chains.collect()
    }

    /// Adds the rw edges from the readers of the initial version and of the ordered versions.
    fn add_anti_dependencies(&mut self, key: u32, versions: &KeyVersions, chains: &[Chain]) {
        let mut previous = None;
        for &writer in &versions.ordered {
            self.add_rw(versions.reads_of(previous), writer, key);
            previous = Some(writer);
        }
        let (reads, updater) = (versions.reads_of(previous), versions.updater(previous));
        let Some(junction) = self.add_junction(reads, key) else {
            return;
        };
        for chain in chains {
            // Through the junction, a writer that is also a reader would precede itself.
            if Some(chain.first) == updater {
                self.add_rw(reads, chain.first, key);
            } else {
                let rw = edge(junction, chain.first, Dependency::ReadBefore, key);
                self.graph.push(rw);
            }
        }
    }

    fn add_process_order(&mut self, transactions: &[Interval]) {
        let mut latest = SortedMap::new();
        for (number, transaction) in (0..).zip(transactions) {
            if let Some(&previous) = latest.get(&transaction.process) {
                self.add_before(previous, number, Dependency::RealTime, 0);
            }
            if transaction.acknowledged.is_some() {
                latest.insert(transaction.process, number);
            }
        }
    }

    /// Invocations form a path of junctions, and a commit leads to the first invocation after its acknowledgement.
    fn add_real_time_order(&mut self, transactions: &[Interval]) {
        let invocations: Vec<u32> = transactions.iter().map(|_| self.graph.add_node()).collect();
        for (number, transaction) in (0..).zip(transactions) {
            let invocation = invocations[number as usize];
            self.add_before(invocation, number, Dependency::RealTime, 0);
            let end = transaction.acknowledged.unwrap_or(u32::MAX);
            let later = transactions.partition_point(|other| other.invoked <= end);
            for (from, next) in [(invocation, number as usize + 1), (number, later)] {
                if let Some(&to) = invocations.get(next) {
                    self.graph.push(edge(from, to, Dependency::RealTime, 0));
                }
            }
        }
    }
}
