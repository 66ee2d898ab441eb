//! The real-time check of strict serializability.

use netsplit_base::internal::SortedMap;

use super::graph::Graph;
use super::{Anomaly, Dependency, Edge, Finding, History, Update, cycles, dependency_edges};

/// A transaction's execution interval and write set.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Period {
    /// Start time, as a logical timestamp such as an event index.
    pub began: u32,
    /// Logical timestamp at which the commit was acknowledged; `u32::MAX` if it never was.
    pub ended: u32,
    /// IDs of the data items (keys) that the transaction is known to have written.
    pub written: Vec<u32>,
}

/// Finds a strict serializability violation in a serializable history. `periods` has one entry per transaction, and must be sorted by start
/// time.
///
/// ```text
/// T1 ---------------.        T2        T3
/// ^                  \       ^         ^
/// start of T1 ------> start of T2 --> start of T3
/// ```
///
/// One edge per ordered pair would take quadratic space. Instead, start times form a chain of extra nodes, and each transaction points to
/// the first start after its end. That takes three edges per transaction.
pub fn check_real_time(history: &History, periods: &[Period]) -> Option<Finding> {
    let edges = find_cycle(history, periods).or_else(|| {
        let mut history = history.clone();
        history.updates.extend(infer_version_order(&history, periods));
        find_cycle(&history, periods)
    })?;
    let anomaly = classify_cycle(&edges);
    Some(Finding { anomaly, edges })
}

fn classify_cycle(cycle: &[Edge]) -> Anomaly {
    let count = |kind| cycle.iter().filter(|edge| edge.dependency == kind).count();
    match (count(Dependency::ReadBefore), count(Dependency::Read)) {
        (0, 0) => Anomaly::ReorderedWrite,
        (0, _) => Anomaly::FutureRead,
        (1, _) => Anomaly::StaleRead,
        (_, _) => Anomaly::StaleReads,
    }
}

fn find_cycle(history: &History, periods: &[Period]) -> Option<Vec<Edge>> {
    let mut edges = dependency_edges(history);
    two_edge_cycle(&edges, periods).or_else(|| {
        edges.extend(start_chain_edges(periods));
        let transaction_count = periods.len() as u32;
        cycles::find_short_cycle(&Graph::with_junctions(
            transaction_count,
            2 * transaction_count,
            &edges,
        ))
    })
}

/// A two-edge cycle: a dependency that contradicts real time, and the real-time edge.
fn two_edge_cycle(edges: &[Edge], periods: &[Period]) -> Option<Vec<Edge>> {
    let contradicts_real_time =
        |edge: &&Edge| periods[edge.to as usize].ended < periods[edge.from as usize].began;
    let backward_edge =
        edges.iter().filter(contradicts_real_time).min_by_key(|edge| edge.dependency)?;
    Some(vec![*backward_edge, real_time_edge(backward_edge.to, backward_edge.from)])
}

/// The edges that connect transactions through the chain of start-time nodes.
fn start_chain_edges(periods: &[Period]) -> impl Iterator<Item = Edge> {
    let transaction_count = periods.len() as u32;
    let edges = (0..).zip(periods).flat_map(move |(transaction, period)| {
        let first_after_end = periods.partition_point(|other| other.began <= period.ended) as u32;
        let start_node = transaction_count + transaction;
        [
            real_time_edge(start_node, transaction),
            real_time_edge(start_node, start_node + 1),
            real_time_edge(transaction, transaction_count + first_after_end),
        ]
    });
    edges.filter(move |edge| edge.to < 2 * transaction_count)
}

fn real_time_edge(from: u32, to: u32) -> Edge {
    Edge { from, to, dependency: Dependency::RealTime, item: 0 }
}

/// Infers version order from real time. Among the writers that began after a version was known to exist, the earliest to finish is ordered after that
/// version.
fn infer_version_order(history: &History, periods: &[Period]) -> Vec<Update> {
    let writers = earliest_finishing_writers(periods);
    let update = |((item, before), since)| {
        let (_, &by) = writers.range((item, since)..=(item, u32::MAX)).next()?;
        Some(Update { item, before, by })
    };
    version_known_times(history, periods).into_iter().filter_map(update).collect()
}

/// Maps each `(item, start time)` of a writer to the item's earliest-finishing writer that began at or after that time.
fn earliest_finishing_writers(periods: &[Period]) -> SortedMap<(u32, u32), u32> {
    let mut earliest_by_item = SortedMap::new();
    let mut writers = SortedMap::new();
    for (index, period) in periods.iter().enumerate().rev() {
        let candidate = (period.ended, index as u32);
        for &item in &period.written {
            let earliest = earliest_by_item.entry(item).or_insert(candidate);
            *earliest = candidate.min(*earliest);
            writers.insert((item, period.began), earliest.1);
        }
    }
    writers
}

/// The time by which each read version is known to have existed, keyed by `(item, writer)`. This is the earliest end time of its writer or any reader.
fn version_known_times(
    history: &History,
    periods: &[Period],
) -> SortedMap<(u32, Option<u32>), u32> {
    let mut times = SortedMap::new();
    for (reader, period) in history.transactions.iter().zip(periods) {
        for read in &reader.reads {
            let write_time = read.writer.map_or(0, |writer| periods[writer as usize].ended);
            let since = times.entry((read.item, read.writer)).or_insert(write_time);
            *since = period.ended.min(*since);
        }
    }
    times
}
