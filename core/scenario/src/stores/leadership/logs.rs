//! A table of the replicas' logs at one instant.
//!
//! It shows only the tail of each log, which is found by scanning the observations backwards. Keyframes therefore need no copy of the logs.

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Moment, NodeTable};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{Observed, Status};

use super::LogEntry;
use super::log_lines::term_of;
use super::replica_log::{ReplicaLog, ReplicaLogs};

/// The maximum number of indices shown.
const MAX_COLUMNS: u32 = 14;

/// The maximum number of indices shown after the highest commit index.
const MAX_UNCOMMITTED_COLUMNS: u32 = 6;

/// The replicas of a store, with an index of their observations.
#[derive(Clone, Debug)]
pub struct Group {
    /// The first process of the store.
    first: u32,
    /// The store's name for a leadership epoch: `term` or `ballot`.
    term: &'static str,
    /// For each replica, the indices of its observations.
    places: Vec<Vec<u32>>,
    /// The committed entries, starting at index 1. Each is the first entry that any replica applied at its index.
    committed: Vec<CommittedEntry>,
}

#[derive(Clone, Copy, Debug)]
struct CommittedEntry {
    at: Instant,
    entry: LogEntry,
}

/// The end of a replica's log at a moment.
struct Tail {
    /// The index before the first of `entries`.
    before: u32,
    entries: Vec<LogEntry>,
}

/// A summary of a replica's state at an instant.
#[derive(Clone, Copy)]
struct Head {
    /// The last index of the replica's log.
    last: u32,
    /// The last applied index.
    applied: u32,
}

/// The logs of a node, if it is a store with a leader.
pub(super) fn of(plan: &Plan, recording: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let first = plan.shape.topology.nodes.get(node as usize)?.first;
    let (shape, _) = plan.led_stores().find(|(group, _)| group.first == first)?;
    let term = term_of(plan, first);
    Some(Box::new(Group::new(
        recording,
        first,
        shape.members(),
        term,
    )))
}

impl Group {
    pub fn new(recording: &Recording, first: u32, replicas: u32, term: &'static str) -> Self {
        let mut group = Self {
            first,
            term,
            places: vec![Vec::new(); replicas as usize],
            committed: Vec::new(),
        };
        let mut logs = ReplicaLogs::new(first, replicas);
        for (index, observation) in recording.observations.iter().enumerate() {
            if let Some(replica) = logs.take(observation) {
                group.places[replica].push(index as u32);
                group.commit(observation.at, &logs.all()[replica]);
            }
        }
        group
    }

    fn commit(&mut self, at: Instant, log: &ReplicaLog) {
        while (self.committed.len() as u32) < log.applied {
            let Some(entry) = log.get(self.committed.len() as u32 + 1) else {
                return;
            };
            self.committed.push(CommittedEntry { at, entry });
        }
    }

    /// The entry at `index`, if it was committed by time `at`.
    fn committed(&self, at: Instant, index: u32) -> Option<LogEntry> {
        let committed = self.committed.get(index as usize - 1)?;
        (committed.at <= at).then_some(committed.entry)
    }

    /// A replica's observations up to time `at`, newest first.
    fn newest_first<'a>(
        &'a self,
        recording: &'a Recording,
        replica: usize,
        at: Instant,
    ) -> impl Iterator<Item = &'a Observed> {
        let observation_at =
            |index: &u32| -> &'a Observation { &recording.observations[*index as usize] };
        let positions = &self.places[replica];
        let past_count = positions.partition_point(|index| observation_at(index).at <= at);
        positions[..past_count]
            .iter()
            .rev()
            .map(move |index| &observation_at(index).what)
    }

    fn head(&self, recording: &Recording, replica: usize, at: Instant) -> Head {
        let (mut last_index, mut applied_index) = (None, None);
        for observed in self.newest_first(recording, replica, at) {
            match *observed {
                Observed::Appended { index, .. } | Observed::Installed { index, .. } => {
                    last_index = last_index.or(Some(index));
                }
                Observed::Truncated { after } => last_index = last_index.or(Some(after)),
                Observed::Applied { index } => applied_index = applied_index.or(Some(index)),
                Observed::Crashed { after } => {
                    last_index = last_index.or(Some(after));
                    applied_index = applied_index.or(Some(0));
                }
                _ => {}
            }
            if last_index.is_some() && applied_index.is_some() {
                break;
            }
        }
        Head {
            last: last_index.unwrap_or(0),
            applied: applied_index.unwrap_or(0),
        }
    }

    /// The entries of a replica's log after index `before`.
    fn tail(&self, recording: &Recording, replica: usize, at: Instant, before: u32) -> Tail {
        let last_index = self.head(recording, replica, at).last;
        let mut next_needed = last_index;
        let mut entries = Vec::new();
        for observed in self.newest_first(recording, replica, at) {
            if next_needed <= before {
                break;
            }
            // A snapshot covers this entry and all earlier entries, which are committed.
            if let Observed::Installed { index, .. } = *observed
                && index == next_needed
            {
                let committed_entry = |index| Some(self.committed.get(index as usize)?.entry);
                let snapshot_entries = (before..next_needed).rev().map(committed_entry);
                entries.extend(snapshot_entries.map(Option::unwrap_or_default));
                next_needed = before;
            }
            // An entry that was later truncated has a higher index, or an index that is already filled.
            if let Observed::Appended {
                index,
                term,
                key,
                value,
            } = *observed
                && index == next_needed
            {
                entries.push(LogEntry { term, key, value });
                next_needed -= 1;
            }
        }
        entries.reverse();
        Tail { before, entries }
    }

    /// The first index at which a replica's log differs from the committed entry.
    fn first_conflict(
        &self,
        recording: &Recording,
        replica: usize,
        head: Head,
        at: Instant,
    ) -> Option<u32> {
        let tail = self.tail(recording, replica, at, head.applied);
        (head.applied + 1..=head.last).find(|index| {
            let committed = self.committed(at, *index);
            committed.is_some() && committed != tail.get(*index)
        })
    }

    /// The first index to show, so that the first conflict, or else the end of the log, is in view.
    fn first_column(&self, recording: &Recording, heads: &[Head], at: Instant) -> u32 {
        let max_applied = heads.iter().map(|head| head.applied).max().unwrap_or(0);
        let max_index = heads.iter().map(|head| head.last).max().unwrap_or(0);
        let default_start =
            (max_index.min(max_applied + MAX_UNCOMMITTED_COLUMNS) + 1).saturating_sub(MAX_COLUMNS);
        let conflicts = heads.iter().enumerate();
        let conflict = conflicts
            .filter_map(|(replica, head)| self.first_conflict(recording, replica, *head, at))
            .min();
        conflict
            .map_or(default_start, |index| {
                default_start.min(index.saturating_sub(2))
            })
            .max(1)
    }
}

/// The visible part of each replica's log.
#[derive(Debug)]
pub struct VisibleLogs {
    /// The first visible index.
    pub first: u32,
    /// The index to keep in view: the first conflict, or else the highest commit index.
    pub focus: u32,
    /// The log of each replica.
    pub replicas: Vec<VisibleLog>,
}

/// The visible part of one replica's log.
#[derive(Debug)]
pub struct VisibleLog {
    /// The term and the style of each entry.
    pub entries: Vec<(u32, Tone)>,
    /// The index of the last entry.
    pub last: u32,
    /// The commit index.
    pub applied: u32,
}

impl Group {
    /// The highest index that any replica has applied by an instant.
    pub fn commit_index(&self, at: Instant) -> u32 {
        self.committed.partition_point(|entry| entry.at <= at) as u32
    }

    /// The visible part of each log at an instant.
    pub fn visible(&self, moment: &Moment<'_>) -> VisibleLogs {
        let (recording, at) = (moment.recording, moment.at);
        let head = |replica| self.head(recording, replica, at);
        let heads: Vec<_> = (0..self.places.len()).map(head).collect();
        let first_index = self.first_column(recording, &heads, at);
        let mut focus = heads.iter().map(|head| head.applied).max().unwrap_or(0);
        let mut replicas = Vec::new();
        for (replica, head) in heads.into_iter().enumerate() {
            let is_up = moment.status(self.first + replica as u32) == Status::Up;
            let (tail, mut entries) = (
                self.tail(recording, replica, at, first_index - 1),
                Vec::new(),
            );
            for (index, entry) in (first_index..first_index + MAX_COLUMNS).zip(tail.entries) {
                let tone = cell(self, at, index, entry, (head, is_up)).tone;
                if tone == Tone::Bad {
                    focus = focus.min(index);
                }
                entries.push((entry.term, tone));
            }
            let (last, applied) = (head.last, head.applied);
            replicas.push(VisibleLog {
                entries,
                last,
                applied,
            });
        }
        VisibleLogs {
            first: first_index,
            focus,
            replicas,
        }
    }
}

impl Tail {
    fn get(&self, index: u32) -> Option<LogEntry> {
        let index = index.checked_sub(self.before + 1)?;
        self.entries.get(index as usize).copied()
    }
}

impl NodeTable for Group {
    fn at(&self, moment: &Moment<'_>) -> StateTable {
        let (recording, at) = (moment.recording, moment.at);
        let replicas = 0..self.places.len();
        let head = |replica| self.head(recording, replica, at);
        let heads: Vec<_> = replicas.map(head).collect();
        let first_index = self.first_column(recording, &heads, at);
        let max_index = heads.iter().map(|head| head.last).max().unwrap_or(0);
        let columns = first_index..=max_index.min(first_index + MAX_COLUMNS - 1);
        let mut rows = vec![indices(columns.clone())];
        for (replica, head) in heads.iter().enumerate() {
            let process = self.first + replica as u32;
            let is_up = moment.status(process) == Status::Up;
            let tail = self.tail(recording, replica, at, first_index - 1);
            let cell = |index| match tail.get(index) {
                Some(entry) => cell(self, at, index, entry, (*head, is_up)),
                None => Cell::default(),
            };
            rows.push(StateTableRow {
                label: moment.name(process).to_owned(),
                cells: columns.clone().map(cell).collect(),
            });
        }
        StateTable {
            title: "Logs".to_owned(),
            help: "Each row is a replica's log, and each column is a log index. Each cell shows the value that a log entry writes, or a dot if the entry writes nothing. Log entries from the same leader term have the same shade. Green entries are committed, amber entries are not known to be committed, and red entries conflict with a committed entry."
                .to_owned(),
            rows,
        }
    }
}

/// The header row, with the log indices.
fn indices(columns: std::ops::RangeInclusive<u32>) -> StateTableRow {
    let cell = |index: u32| Cell {
        text: index.to_string(),
        says: format!("index {index}"),
        ..Cell::default()
    };
    StateTableRow {
        label: "index".to_owned(),
        cells: columns.map(cell).collect(),
    }
}

fn cell(
    group: &Group,
    at: Instant,
    index: u32,
    entry: LogEntry,
    (head, is_up): (Head, bool),
) -> Cell {
    let conflict = group
        .committed(at, index)
        .filter(|committed| *committed != entry);
    let (tone, status) = match conflict {
        Some(committed_entry) => {
            let description = format!(
                "but conflicts with committed entry {index} of {} {}: {}",
                group.term,
                committed_entry.term,
                committed_entry.says()
            );
            (Tone::Bad, description)
        }
        None if index <= head.applied => (Tone::Good, "committed".to_owned()),
        None if is_up => (Tone::Busy, "not known to be committed".to_owned()),
        None => (Tone::Plain, "stored on disk".to_owned()),
    };
    Cell {
        text: match entry.value {
            0 => "\u{b7}".to_owned(),
            value => value.to_string(),
        },
        says: format!(
            "entry {index} of {} {}: {}, {status}",
            group.term,
            entry.term,
            entry.says()
        ),
        group: entry.term,
        tone,
    }
}
