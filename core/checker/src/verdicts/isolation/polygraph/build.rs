//! Builds the graph of known dependencies, in space linear in the history.
//!
//! At snapshot isolation a transaction is two nodes, its start and its commit. An rw edge leads from a start to a commit, and every
//! other edge from a commit to a start, so the cycles of the graph are the dependency cycles without two adjacent rw edges (Cerone and
//! Gotsman 2016, "Analysing Snapshot Isolation"). At the other levels a transaction is one node.
//!
//! When every transaction in one set precedes every transaction in another, the edges pass through an auxiliary junction node. This avoids a quadratic
//! number of edges.

use netsplit_base::collections::SortedMap;

use super::digraph::Digraph;
use super::{KeyVersions, Observations, TransactionSpan, VersionRead};
use crate::verdicts::isolation::model::{Isolation, Precedence};
use crate::verdicts::isolation::{Dependency, Edge};

/// The numbering of graph nodes. Commit nodes come first and use their transaction's index. Start nodes, if separate, come next, and junctions come
/// last.
#[derive(Clone, Copy)]
pub(super) struct NodeLayout {
    transaction_count: u32,
    start_offset: u32,
}

impl NodeLayout {
    pub(super) fn start_node(self, transaction: u32) -> u32 {
        transaction + self.start_offset
    }

    pub(super) fn first_junction(self) -> u32 {
        self.transaction_count + self.start_offset
    }

    /// Converts a cycle of graph nodes into dependencies between transactions.
    pub(super) fn transaction_edges(self, cycle: &[Edge]) -> Vec<Edge> {
        let is_transaction = |node| node < self.first_junction();
        let outgoing_edges = cycle.iter().filter(|edge| is_transaction(edge.from));
        let next_edges = outgoing_edges.clone().cycle().skip(1);
        let edges = outgoing_edges.zip(next_edges).map(|(edge, next)| Edge {
            from: edge.from % self.transaction_count,
            to: next.from % self.transaction_count,
            ..*edge
        });
        edges.filter(|edge| edge.from != edge.to).collect()
    }
}

/// A run of consecutive versions of a key. Each writer after the first read the previous version, so no other version can come between them.
#[derive(Clone, Copy)]
pub(super) struct VersionChain {
    pub(super) key: u32,
    pub(super) first_writer: u32,
    pub(super) last_writer: u32,
    /// The junction node that comes after all readers of the chain's last version; `None` if that version has no readers.
    pub(super) reader_junction: Option<u32>,
}

impl VersionChain {
    /// The edges that put this chain before another chain of its key.
    pub(super) fn edges_to(&self, next: &Self, layout: NodeLayout) -> impl Iterator<Item = Edge> {
        let start = layout.start_node(next.first_writer);
        let ww = edge(self.last_writer, start, Dependency::Overwritten, self.key);
        let rw = |readers| edge(readers, next.first_writer, Dependency::ReadBefore, self.key);
        [ww].into_iter().chain(self.reader_junction.map(rw))
    }
}

/// The known dependencies, and the version chains whose relative order is still undecided.
pub(super) struct Polygraph {
    pub(super) graph: Digraph,
    pub(super) layout: NodeLayout,
    pub(super) precedence: Precedence,
    pub(super) chains: Vec<VersionChain>,
}

fn edge(from: u32, to: u32, dependency: Dependency, item: u32) -> Edge {
    Edge { from, to, dependency, item }
}

impl KeyVersions {
    fn reads_of(&self, version: Option<u32>) -> &[VersionRead] {
        let start = self.reads.partition_point(|read| read.version < version);
        let end = self.reads.partition_point(|read| read.version <= version);
        &self.reads[start..end]
    }

    /// Finds a transaction that read `version` and also wrote one of the key's unordered versions.
    fn find_updater(&self, version: Option<u32>) -> Option<u32> {
        let mut readers = self.reads_of(version).iter().map(|read| read.reader);
        readers.find(|reader| self.unordered.binary_search(reader).is_ok())
    }
}

impl Polygraph {
    pub(super) fn new(
        observations: &Observations,
        isolation: Isolation,
        precedence: Precedence,
    ) -> Self {
        let transaction_count = observations.transactions.len() as u32;
        let layout = NodeLayout {
            transaction_count,
            start_offset: transaction_count * u32::from(isolation == Isolation::Snapshot),
        };
        let mut polygraph = Self {
            graph: Digraph::new(layout.first_junction()),
            layout,
            precedence,
            chains: Vec::new(),
        };
        // `NodeLayout::transaction_edges` drops these edges, so their label is arbitrary.
        for commit in 0..layout.start_offset {
            let start_to_commit =
                edge(layout.start_node(commit), commit, Dependency::Overwritten, 0);
            polygraph.graph.push_edge(start_to_commit);
        }
        for (key, versions) in (0..).zip(&observations.keys) {
            polygraph.add_writes(key, versions);
            if isolation >= Isolation::Committed {
                polygraph.add_reads(key, versions);
            }
            if isolation >= Isolation::Snapshot {
                let chains = polygraph.add_chains(key, versions);
                polygraph.add_anti_dependencies(key, versions, &chains);
                // A serial order of the transactions already orders any single-version chains without readers, so such chains need no search.
                let needs_ordering = |chain: &VersionChain| {
                    isolation == Isolation::Snapshot
                        || chain.reader_junction.is_some()
                        || chain.first_writer != chain.last_writer
                };
                if chains.len() > 1 && chains.iter().any(needs_ordering) {
                    polygraph.chains.extend(chains);
                }
            }
        }
        match precedence {
            Precedence::None => {}
            Precedence::Process => polygraph.add_process_order(&observations.transactions),
            Precedence::RealTime => polygraph.add_real_time_order(&observations.transactions),
        }
        polygraph
    }

    /// Adds an edge to the start of a transaction.
    fn add_edge_to_start(&mut self, node: u32, transaction: u32, dependency: Dependency, key: u32) {
        let start = self.layout.start_node(transaction);
        self.graph.push_edge(edge(node, start, dependency, key));
    }

    /// Adds rw edges from readers to a commit or a junction.
    fn add_rw_edges(&mut self, reads: &[VersionRead], node: u32, key: u32) {
        for read in reads.iter().filter(|read| read.reader != node) {
            let start = self.layout.start_node(read.reader);
            let rw = edge(start, node, Dependency::ReadBefore, key);
            self.graph.push_edge(rw);
        }
    }

    /// Adds a junction node that comes after all the readers in `reads`. Returns `None` if `reads` is empty.
    fn add_junction(&mut self, reads: &[VersionRead], key: u32) -> Option<u32> {
        let junction = (!reads.is_empty()).then(|| self.graph.add_node())?;
        self.add_rw_edges(reads, junction, key);
        Some(junction)
    }

    fn add_writes(&mut self, key: u32, versions: &KeyVersions) {
        for pair in versions.ordered.windows(2) {
            self.add_edge_to_start(pair[0], pair[1], Dependency::Overwritten, key);
        }
        if let Some(&last) = versions.ordered.last() {
            for &writer in &versions.unordered {
                self.add_edge_to_start(last, writer, Dependency::Overwritten, key);
            }
        }
    }

    fn add_reads(&mut self, key: u32, versions: &KeyVersions) {
        for read in &versions.reads {
            if let Some(writer) = read.version {
                self.add_edge_to_start(writer, read.reader, Dependency::Read, key);
            }
        }
    }

    /// Joins the unordered versions into chains, and adds the rw edges within each chain.
    fn add_chains(&mut self, key: u32, versions: &KeyVersions) -> Vec<VersionChain> {
        let writers = versions.unordered.iter().copied();
        let updaters = writers.clone().filter_map(|writer| versions.find_updater(Some(writer)));
        let mut updaters: Vec<u32> = updaters.collect();
        updaters.sort_unstable();
        let chain_heads = writers.filter(|writer| updaters.binary_search(writer).is_err());
        let chains = chain_heads.map(|first| {
            let mut last = first;
            while let Some(next) = versions.find_updater(Some(last)) {
                self.add_rw_edges(versions.reads_of(Some(last)), next, key);
                last = next;
            }
            VersionChain {
                key,
                first_writer: first,
                last_writer: last,
                reader_junction: self.add_junction(versions.reads_of(Some(last)), key),
            }
        });
        chains.collect()
    }

    /// Adds the rw edges from the readers of the initial version and of the ordered versions.
    fn add_anti_dependencies(&mut self, key: u32, versions: &KeyVersions, chains: &[VersionChain]) {
        let mut previous = None;
        for &writer in &versions.ordered {
            self.add_rw_edges(versions.reads_of(previous), writer, key);
            previous = Some(writer);
        }
        let reads = versions.reads_of(previous);
        let updater = versions.find_updater(previous);
        let Some(junction) = self.add_junction(reads, key) else {
            return;
        };
        for chain in chains {
            // Bypass the junction if the writer is also one of the readers, because the writer would otherwise precede itself.
            if Some(chain.first_writer) == updater {
                self.add_rw_edges(reads, chain.first_writer, key);
            } else {
                let rw = edge(junction, chain.first_writer, Dependency::ReadBefore, key);
                self.graph.push_edge(rw);
            }
        }
    }

    fn add_process_order(&mut self, transactions: &[TransactionSpan]) {
        let mut latest_by_process = SortedMap::new();
        for (index, transaction) in (0..).zip(transactions) {
            if let Some(&previous) = latest_by_process.get(&transaction.process) {
                self.add_edge_to_start(previous, index, Dependency::RealTime, 0);
            }
            if transaction.acknowledged_at.is_some() {
                latest_by_process.insert(transaction.process, index);
            }
        }
    }

    /// Adds real-time edges. Each invocation gets a junction, and the junctions form a path. Each commit points to the first invocation after its
    /// acknowledgement.
    fn add_real_time_order(&mut self, transactions: &[TransactionSpan]) {
        let invocation_nodes: Vec<u32> =
            transactions.iter().map(|_| self.graph.add_node()).collect();
        for (index, transaction) in (0..).zip(transactions) {
            let invocation = invocation_nodes[index as usize];
            self.add_edge_to_start(invocation, index, Dependency::RealTime, 0);
            let ack_time = transaction.acknowledged_at.unwrap_or(u32::MAX);
            let first_after_ack =
                transactions.partition_point(|other| other.invoked_at <= ack_time);
            for (from, next) in [(invocation, index as usize + 1), (index, first_after_ack)] {
                if let Some(&to) = invocation_nodes.get(next) {
                    self.graph.push_edge(edge(from, to, Dependency::RealTime, 0));
                }
            }
        }
    }
}
