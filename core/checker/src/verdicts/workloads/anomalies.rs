//! The anomalies found in a history of transactions: their names, and a bounded amount of evidence.

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;

use super::transactions::Keys;
use super::{Fault, Link, Step};
use crate::verdicts::isolation::polygraph::Cycle;
use crate::verdicts::isolation::{Dependency, Edge, Precedence};

/// The number of examples that are kept of each kind of anomaly.
const MAX_EXAMPLES: usize = 3;

/// The kinds of anomaly that can be detected without searching for dependency cycles.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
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

impl Kind {
    /// The common name, and Elle's name.
    fn names(self) -> (&'static str, &'static str) {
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
    pub(super) kind: Kind,
    pub(super) key: u32,
    /// The transaction whose read exposes the anomaly.
    pub(super) reader: u32,
    /// The other transaction involved. Equals `reader` if there is no other transaction.
    pub(super) other: u32,
    pub(super) detail: Detail,
}

/// How an anomaly is explained.
pub(super) enum Detail {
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
    kinds: SortedMap<Kind, (usize, Vec<Anomaly>)>,
    pub(super) cycle: Option<Cycle>,
}

impl Anomalies {
    pub(super) fn add(&mut self, anomaly: Anomaly) {
        let (count, examples) = self.kinds.entry(anomaly.kind).or_default();
        *count += 1;
        if examples.len() < MAX_EXAMPLES {
            examples.push(anomaly);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.kinds.is_empty() && self.cycle.is_none()
    }

    /// Elle's names of the anomalies, sorted.
    pub(super) fn codes(&self) -> Vec<String> {
        let kinds = self.kinds.keys().map(|kind| kind.names().1.to_owned());
        let mut codes: Vec<_> = kinds.chain(self.cycle.iter().map(Cycle::code)).collect();
        sort::ascending(&mut codes);
        codes.dedup();
        codes
    }

    /// Formats the kept examples of each anomaly kind, followed by the dependency cycle if there is one.
    pub(super) fn evidence(&self, steps: &[Step], keys: &Keys<'_>) -> Vec<Fault> {
        let formatter = EvidenceFormatter { steps, keys };
        let mut evidence = Vec::new();
        for (kind, (count, examples)) in &self.kinds {
            evidence.extend(examples.iter().map(|anomaly| formatter.anomaly(anomaly)));
            if *count > examples.len() {
                let says = format!("{} more ({})", count - examples.len(), kind.names().1);
                evidence.push(Fault::involving(&[], says));
            }
        }
        evidence.extend(self.cycle.iter().map(|cycle| formatter.cycle(cycle)));
        evidence
    }
}

/// Maps transaction and key indices to the lines and keys of the history file.
struct EvidenceFormatter<'a> {
    steps: &'a [Step],
    keys: &'a Keys<'a>,
}

impl EvidenceFormatter<'_> {
    fn anomaly(&self, anomaly: &Anomaly) -> Fault {
        let Anomaly {
            key, reader, other, ..
        } = *anomaly;
        let (title, code) = anomaly.kind.names();
        let link = |from, to, dependency| {
            let edge = Edge {
                from,
                to,
                dependency,
                item: key,
            };
            self.link(&edge, Precedence::None)
        };
        let links = match &anomaly.detail {
            Detail::ReadFrom => vec![link(other, reader, Dependency::Read)],
            Detail::SameVersion => vec![
                link(other, reader, Dependency::ReadBefore),
                link(reader, other, Dependency::ReadBefore),
            ],
            Detail::Text(text) => {
                let step = |index: u32| &self.steps[index as usize];
                let (line, key) = (step(reader).line, self.keys.name(key));
                let mut involved_steps = vec![step(reader.min(other)), step(reader.max(other))];
                involved_steps.dedup();
                let says = format!(
                    "{title} ({code}): The transaction on line {line} read key {key} {text}."
                );
                return Fault::involving(&involved_steps, says);
            }
        };
        describe_edges(&format!("{title} ({code})"), links, "")
    }

    fn cycle(&self, cycle: &Cycle) -> Fault {
        let edges = cycle.edges.iter();
        let links = edges.map(|edge| self.link(edge, cycle.precedence));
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
        let heading = format!("{} ({})", cycle.title(), cycle.code());
        describe_edges(&heading, links.collect(), &(omission_note + order_note))
    }

    fn link(&self, edge: &Edge, precedence: Precedence) -> Link {
        let [earlier, later] = [edge.from, edge.to].map(|index| &self.steps[index as usize]);
        let (from, to) = (earlier.line, later.line);
        let key = match edge.dependency {
            Dependency::RealTime => String::new(),
            _ => self.keys.name(edge.item),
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
        Link {
            from: earlier.turns.0,
            to: later.turns.0,
            key,
            code,
            says,
        }
    }
}

/// Describes an anomaly with one sentence per dependency edge.
fn describe_edges(heading: &str, edges: Vec<Link>, remark: &str) -> Fault {
    let sentences: Vec<&str> = edges.iter().map(|link| link.says.as_str()).collect();
    let endpoints = edges.iter().flat_map(|link| [link.from, link.to]);
    let mut event_indices: Vec<u32> = endpoints.collect();
    sort::ascending(&mut event_indices);
    event_indices.dedup();
    Fault {
        says: format!("{heading}: {}{remark}", sentences.join(" ")),
        turns: event_indices,
        circle: edges,
    }
}
