//! Checks transaction isolation with Adya's dependency graph.
//!
//! ```text
//! T1 wrote a version, T2 wrote the next one     T1 -ww-> T2
//! T1 wrote a version, T2 read it                T1 -wr-> T2
//! T1 read a version,  T2 wrote the next one     T1 -rw-> T2
//! ```
//!
//! Each edge means that T1 precedes T2 in any serial order that explains all reads. A dependency cycle therefore rules out such an order, and its edge
//! types name the anomaly. Given the version order, which the simulator knows, the check is exact and linear in the number of reads and writes.
//! External histories reveal only part of the version order, so `polygraph` checks them instead, by searching for a version order without a forbidden
//! cycle.
//!
//! Sources: Adya 1999, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions",
//! chapters 3 and 4; Alvaro and Kingsbury 2020, "Elle" (names of anomalies).

mod cycles;
mod graph;
mod level;
mod model;
pub(super) mod polygraph;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use netsplit_base::sort;

use graph::Graph;
pub use level::{LEVELS, Level};
pub use model::IsolationLevel;
pub(super) use model::{Isolation, Precedence};

/// A transaction history with its version order. Transactions are identified by index.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct History {
    /// All transactions.
    pub transactions: Vec<Transaction>,
    /// For each data item (key), the indices of the committed transactions that wrote it, in version order.
    pub versions: BTreeMap<u32, Vec<u32>>,
    /// Additional ordering constraints, for versions whose total order is unknown.
    pub updates: Vec<Update>,
}

/// A version order constraint: a transaction wrote an item after a given version, not necessarily directly after it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Update {
    /// ID of the data item (key) that was written.
    pub item: u32,
    /// Index of the transaction that wrote the earlier version; `None` for the initial version.
    pub before: Option<u32>,
    /// Index of the transaction that wrote the later version.
    pub by: u32,
}

/// A transaction's abort status and reads. Committed writes are recorded in [`History::versions`].
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Transaction {
    /// True if the transaction aborted, so that its writes must not be read.
    pub aborted: bool,
    /// The transaction's external reads: those of versions that it did not write itself.
    pub reads: Vec<Read>,
}

/// A read of a version written by another transaction, or of the initial version.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Read {
    /// ID of the data item (key) that was read.
    pub item: u32,
    /// Index of the transaction that wrote the version read; `None` for the initial version.
    pub writer: Option<u32>,
    /// True if the writing transaction later overwrote this version, which makes this an intermediate read (G1b).
    pub intermediate: bool,
}

/// The type of a dependency edge from an earlier transaction to a later one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Dependency {
    /// A write dependency (ww): the later transaction overwrote the earlier one's version.
    #[doc(alias = "ww")]
    Overwritten,
    /// A read dependency (wr): the later transaction read the earlier one's version.
    #[doc(alias = "wr")]
    Read,
    /// An anti-dependency (rw): the later transaction overwrote a version that the earlier one read.
    #[doc(alias = "rw")]
    #[doc(alias = "anti-dependency")]
    ReadBefore,
    /// Real-time order: the earlier transaction completed before the later one began. It involves no item.
    RealTime,
}

/// A dependency between two transactions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Edge {
    /// Index of the transaction that must be ordered first.
    pub from: u32,
    /// Index of the dependent transaction, which must be ordered after `from`.
    pub to: u32,
    /// The dependency type.
    pub dependency: Dependency,
    /// ID of the data item (key) that both transactions accessed. Unused, and 0, for a real-time edge.
    pub item: u32,
}

/// An isolation anomaly, such as a lost update.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Anomaly {
    /// A cycle of write dependencies (G0).
    DirtyWrite,
    /// A transaction read a version written by an aborted transaction (G1a).
    AbortedRead,
    /// A transaction read a version that was not its writer's final one (G1b).
    IntermediateRead,
    /// A cycle of write and read dependencies (G1c).
    CircularInformation,
    /// Two transactions read the same version and both wrote the next.
    LostUpdate,
    /// A transaction read an inconsistent snapshot: a cycle with exactly one anti-dependency (G-single).
    ReadSkew,
    /// Two transactions each read what the other overwrote.
    WriteSkew,
    /// A dependency cycle with two or more anti-dependencies (G2), other than a lost update or a two-transaction write skew.
    AntiDependencyCycle,
}

impl Anomaly {
    /// The common name, such as "a lost update".
    pub const fn name(self) -> &'static str {
        match self {
            Self::DirtyWrite => "a dirty write",
            Self::AbortedRead => "an aborted read",
            Self::IntermediateRead => "an intermediate read",
            Self::CircularInformation => "cyclic information flow",
            Self::LostUpdate => "a lost update",
            Self::ReadSkew => "read skew",
            Self::WriteSkew => "write skew",
            Self::AntiDependencyCycle => "an anti-dependency cycle",
        }
    }

    /// The anomaly's code in Adya's classification, as Elle prints it, such as `G1a`.
    pub const fn code(self) -> &'static str {
        match self {
            Self::DirtyWrite => "G0",
            Self::AbortedRead => "G1a",
            Self::IntermediateRead => "G1b",
            Self::CircularInformation => "G1c",
            Self::LostUpdate => "lost-update",
            Self::ReadSkew => "G-single",
            Self::WriteSkew | Self::AntiDependencyCycle => "G2-item",
        }
    }

    /// Classifies a dependency cycle.
    fn classify(cycle: &[Edge]) -> Self {
        let count = |dependency| {
            let edges = cycle.iter().filter(|edge| edge.dependency == dependency);
            edges.count()
        };
        let is_single_item = cycle.iter().all(|edge| edge.item == cycle[0].item);
        match (count(Dependency::ReadBefore), count(Dependency::Read)) {
            (0, 0) => Self::DirtyWrite,
            (0, _) => Self::CircularInformation,
            (1 | 2, 0) if is_single_item => Self::LostUpdate,
            (1, _) => Self::ReadSkew,
            (2, 0) if cycle.len() == 2 => Self::WriteSkew,
            (_, _) => Self::AntiDependencyCycle,
        }
    }
}

/// An isolation anomaly and the dependency edges that prove it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    /// The type of anomaly found.
    pub anomaly: Anomaly,
    /// A short dependency cycle, or the single wr edge of an aborted or intermediate read.
    pub edges: Vec<Edge>,
}

/// Result of the analysis of a history's dependencies.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Report {
    /// The most severe anomaly; `None` if the history satisfies the checked level.
    pub finding: Option<Finding>,
    /// Indices of the transactions that are part of a dependency cycle, in ascending order.
    pub entangled: Vec<u32>,
}

/// Checks a history for serializability.
pub fn check(history: &History) -> Report {
    check_at(history, Level::Serializable)
}

/// Checks a history against an isolation level. It ignores real-time order.
pub fn check_at(history: &History, level: Level) -> Report {
    let mut edges = dependency_edges(history);
    let full_graph = Graph::new(history.transactions.len(), &edges, |_| true);
    let cyclic_components = full_graph.cyclic_components();
    // Keep only the edges on cycles, which are usually few.
    edges.retain(|edge| cyclic_components.is_edge_on_cycle(edge));
    let cyclic_transactions =
        (0..history.transactions.len() as u32).filter(|node| cyclic_components.is_on_cycle(*node));
    let edge_filters = [
        |dependency| dependency == Dependency::Overwritten,
        |dependency| dependency != Dependency::ReadBefore,
    ];
    let [write_cycle, flow_cycle] = edge_filters.map(|include| {
        let graph = Graph::new(history.transactions.len(), &edges, include);
        cycles::find_short_cycle(&graph)
    });
    let to_finding = |mut edges: Vec<Edge>| {
        // Start the cycle at an rw edge, if it has one.
        let mut edge_iter = edges.iter();
        let first_rw = edge_iter.position(|edge| edge.dependency == Dependency::ReadBefore);
        edges.rotate_left(first_rw.unwrap_or_default());
        Finding { anomaly: Anomaly::classify(&edges), edges }
    };
    let finding = write_cycle
        .map(to_finding)
        .or_else(|| first_dirty_read(history))
        .or_else(|| flow_cycle.map(to_finding))
        .or_else(|| {
            let forbidden_cycle = level.forbidden_cycle(history.transactions.len(), &edges);
            forbidden_cycle.map(to_finding)
        });
    Report { entangled: cyclic_transactions.collect(), finding }
}

/// The first aborted or intermediate read.
fn first_dirty_read(history: &History) -> Option<Finding> {
    let transactions = history.transactions.iter().enumerate();
    let committed = transactions.filter(|(_, transaction)| !transaction.aborted);
    let mut reads = committed
        .flat_map(|(to, transaction)| transaction.reads.iter().map(move |read| (to, read)));
    reads.find_map(|(to, read)| {
        let from = read.writer?;
        let anomaly = if history.transactions[from as usize].aborted {
            Anomaly::AbortedRead
        } else if read.intermediate {
            Anomaly::IntermediateRead
        } else {
            return None;
        };
        let edges =
            vec![Edge { from, to: to as u32, dependency: Dependency::Read, item: read.item }];
        Some(Finding { anomaly, edges })
    })
}

/// All dependencies between different transactions that have committed.
fn dependency_edges(history: &History) -> Vec<Edge> {
    let mut edges = Vec::new();
    // The successors of each version, sorted by item and writer. A version can have several.
    let mut successors: Vec<(u32, Option<u32>, u32)> = Vec::new();
    for (item, writers) in &history.versions {
        let item = *item;
        successors.extend(writers.first().map(|first| (item, None, *first)));
        successors.extend(writers.windows(2).map(|pair| (item, Some(pair[0]), pair[1])));
    }
    let updates = history.updates.iter();
    successors.extend(updates.map(|update| (update.item, update.before, update.by)));
    sort::by_key(&mut successors, |entry| *entry);
    for (item, previous_writer, next_writer) in &successors {
        edges.extend(
            previous_writer.map(|writer| (writer, *next_writer, Dependency::Overwritten, *item)),
        );
    }
    for (reader, transaction) in history.transactions.iter().enumerate() {
        let reader = reader as u32;
        for read in transaction.reads.iter().filter(|_| !transaction.aborted) {
            let item = read.item;
            let writer = read.writer;
            edges.extend(writer.map(|writer| (writer, reader, Dependency::Read, item)));
            let start = successors.partition_point(|entry| (entry.0, entry.1) < (item, writer));
            let overwriters = successors[start..].iter();
            let overwriters = overwriters.take_while(|entry| (entry.0, entry.1) == (item, writer));
            edges.extend(overwriters.map(|entry| (reader, entry.2, Dependency::ReadBefore, item)));
        }
    }
    let is_valid_edge = |(from, to, ..): &(u32, u32, Dependency, u32)| {
        from != to && !history.transactions[*from as usize].aborted
    };
    let edges = edges.into_iter().filter(is_valid_edge);
    let edges = edges.map(|(from, to, dependency, item)| Edge { from, to, dependency, item });
    edges.collect()
}
