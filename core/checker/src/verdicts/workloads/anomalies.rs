//! The anomalies found in a history of transactions: their names, and a bounded amount of evidence.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;

use super::transactions::KeyInterner;
use super::{CycleEdge, WorkloadAnomaly, WorkloadOperation};
use crate::verdicts::isolation::polygraph::Cycle;
use crate::verdicts::isolation::{Dependency, Edge, Precedence};

/// The number of examples that are kept of each kind of anomaly.
const MAX_EXAMPLES: usize = 3;

/// The kinds of anomaly that can be detected without searching for dependency cycles.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AnomalyKind {
    DirtyWrite,
    AbortedRead,
    IntermediateRead,
    GarbageRead,
    DuplicateElements,
    FutureRead,
    IncompatibleOrder,
    Internal,
    LostUpdate,
}

impl AnomalyKind {
    /// The common name, and Elle's name.
    fn common_and_elle_names(self) -> (&'static str, &'static str) {
        match self {
            Self::DirtyWrite => ("A dirty write", "G0"),
            Self::AbortedRead => ("An aborted read", "G1a"),
            Self::IntermediateRead => ("An intermediate read", "G1b"),
            Self::GarbageRead => ("A garbage read", "garbage-read"),
            Self::DuplicateElements => ("A duplicate write", "duplicate-elements"),
            Self::FutureRead => (
                "Future read: a transaction reads a value that it only writes later",
                "future-read",
            ),
            Self::IncompatibleOrder => ("An inconsistent version order", "incompatible-order"),
            Self::Internal => ("An internal inconsistency", "internal"),
            Self::LostUpdate => ("A lost update", "lost-update"),
        }
    }
}

/// An anomaly, identified by indices. It is formatted only if it is kept as an example.
pub(super) struct Anomaly {
    pub(super) kind: AnomalyKind,
    pub(super) key: u32,
    /// The transaction whose read exposes the anomaly.
    pub(super) reader: u32,
    /// The other transaction involved. Equals `reader` if there is no other transaction.
    pub(super) other_transaction: u32,
    pub(super) detail: AnomalyDetail,
}

/// How an anomaly is explained.
pub(super) enum AnomalyDetail {
    /// The reader read the other transaction's write.
    ReadFrom,
    /// Both transactions read the same version and wrote the key.
    SameVersion,
    /// The rest of a sentence that begins "The transaction on line 3 read key 7".
    Text(String),
}

/// The anomalies of a history.
#[derive(Default)]
pub(super) struct Anomalies {
    /// The count of each kind, and its first examples.
    by_kind: SortedMap<AnomalyKind, (usize, Vec<Anomaly>)>,
    pub(super) cycle: Option<Cycle>,
}

impl Anomalies {
    pub(super) fn add(&mut self, anomaly: Anomaly) {
        let (count, examples) = self.by_kind.entry(anomaly.kind).or_default();
        *count += 1;
        if examples.len() < MAX_EXAMPLES {
            examples.push(anomaly);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.by_kind.is_empty() && self.cycle.is_none()
    }

    /// Elle's names of the anomalies, sorted.
    pub(super) fn elle_names(&self) -> Vec<String> {
        let kinds = self.by_kind.keys().map(|kind| kind.common_and_elle_names().1.to_owned());
        let mut codes: Vec<_> = kinds.chain(self.cycle.iter().map(Cycle::elle_name)).collect();
        sort::ascending(&mut codes);
        codes.dedup();
        codes
    }

    /// Formats the kept examples of each anomaly kind, followed by the dependency cycle if there is one.
    pub(super) fn evidence(
        &self,
        steps: &[WorkloadOperation],
        keys: &KeyInterner<'_>,
    ) -> Vec<WorkloadAnomaly> {
        let formatter = EvidenceFormatter { steps, keys };
        let mut evidence = Vec::new();
        for (kind, (count, examples)) in &self.by_kind {
            evidence.extend(examples.iter().map(|anomaly| formatter.describe_anomaly(anomaly)));
            if *count > examples.len() {
                let message =
                    format!("{} more ({})", count - examples.len(), kind.common_and_elle_names().1);
                evidence.push(WorkloadAnomaly::involving(&[], message));
            }
        }
        evidence.extend(self.cycle.iter().map(|cycle| formatter.describe_cycle(cycle)));
        evidence
    }
}

/// Maps transaction and key indices to the lines and keys of the history file.
struct EvidenceFormatter<'a> {
    steps: &'a [WorkloadOperation],
    keys: &'a KeyInterner<'a>,
}

impl EvidenceFormatter<'_> {
    fn describe_anomaly(&self, anomaly: &Anomaly) -> WorkloadAnomaly {
        let Anomaly { key, reader, other_transaction: other, .. } = *anomaly;
        let (title, code) = anomaly.kind.common_and_elle_names();
        let link = |from, to, dependency| {
            let edge = Edge { from, to, dependency, item: key };
            self.describe_edge(&edge, Precedence::None)
        };
        let links = match &anomaly.detail {
            AnomalyDetail::ReadFrom => vec![link(other, reader, Dependency::Read)],
            AnomalyDetail::SameVersion => vec![
                link(other, reader, Dependency::ReadBefore),
                link(reader, other, Dependency::ReadBefore),
            ],
            AnomalyDetail::Text(text) => {
                let step = |index: u32| &self.steps[index as usize];
                let line = step(reader).line;
                let key = self.keys.name_of(key);
                let mut involved_steps = vec![step(reader.min(other)), step(reader.max(other))];
                involved_steps.dedup();
                let message = format!(
                    "{title} ({code}): The transaction on line {line} read key {key} {text}."
                );
                return WorkloadAnomaly::involving(&involved_steps, message);
            }
        };
        describe_edges(&format!("{title} ({code})"), links, "")
    }

    fn describe_cycle(&self, cycle: &Cycle) -> WorkloadAnomaly {
        let edges = cycle.edges.iter();
        let links = edges.map(|edge| self.describe_edge(edge, cycle.precedence));
        let omission_note = match cycle.length - cycle.edges.len() {
            0 => String::new(),
            _ => format!(
                " The remaining dependencies lead back to the transaction on line {}; the cycle has {} edges in total.",
                self.steps[cycle.edges[0].from as usize].line, cycle.length
            ),
        };
        let order_note = if cycle.assumes_order {
            " The order of some writes is unknown, but every possible order creates a dependency cycle that the isolation level forbids."
        } else {
            ""
        };
        let heading = format!("{} ({})", cycle.common_name(), cycle.elle_name());
        describe_edges(&heading, links.collect(), &(omission_note + order_note))
    }

    fn describe_edge(&self, edge: &Edge, precedence: Precedence) -> CycleEdge {
        let [earlier, later] = [edge.from, edge.to].map(|index| &self.steps[index as usize]);
        let (from, to) = (earlier.line, later.line);
        let key = match edge.dependency {
            Dependency::RealTime => String::new(),
            _ => self.keys.name_of(edge.item),
        };
        let (code, says) = match edge.dependency {
            Dependency::Overwritten => (
                "ww",
                format!(
                    "The transaction on line {to} wrote key {key} after the transaction on line {from} did."
                ),
            ),
            Dependency::Read => (
                "wr",
                format!(
                    "The transaction on line {to} read the value of key {key} written by the transaction on line {from}."
                ),
            ),
            Dependency::ReadBefore => (
                "rw",
                format!(
                    "The transaction on line {from} read key {key} before the transaction on line {to} wrote it."
                ),
            ),
            Dependency::RealTime if precedence == Precedence::Process => (
                "so",
                format!(
                    "The same client ran the transaction on line {from} before the transaction on line {to}."
                ),
            ),
            Dependency::RealTime => (
                "rt",
                format!(
                    "The transaction on line {from} completed before the transaction on line {to} started."
                ),
            ),
        };
        CycleEdge { from: earlier.turns.0, to: later.turns.0, key, code, says }
    }
}

/// Describes an anomaly with one sentence per dependency edge.
fn describe_edges(heading: &str, edges: Vec<CycleEdge>, remark: &str) -> WorkloadAnomaly {
    let sentences: Vec<&str> = edges.iter().map(|link| link.says.as_str()).collect();
    let endpoints = edges.iter().flat_map(|link| [link.from, link.to]);
    let mut event_indices: Vec<u32> = endpoints.collect();
    sort::ascending(&mut event_indices);
    event_indices.dedup();
    WorkloadAnomaly {
        says: format!("{heading}: {}{remark}", sentences.join(" ")),
        turns: event_indices,
        circle: edges,
    }
}
