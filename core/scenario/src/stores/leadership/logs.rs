//! A table of the replicas' logs at one instant.
//!
//! It shows only the tail of each log, which is found by scanning the observations backwards. Keyframes therefore need no copy of the logs.

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::Observed;

use super::log_lines::epoch_name;
use super::replica_log::{ReplicaLog, ReplicaLogs};
use netsplit_engine::protocols::LogEntry;

/// The maximum number of indices shown.
const MAX_COLUMNS: u32 = 14;

/// The maximum number of indices shown after the highest commit index.
const MAX_UNCOMMITTED_COLUMNS: u32 = 6;

/// The replicas of a store, with an index of their observations.
#[derive(Clone, Debug)]
pub struct Group {
    /// The first process of the store.
    first_process: u32,
    /// The store's name for a leadership epoch: `term` or `ballot`.
    term_name: &'static str,
    /// For each replica, the indices of its observations.
    observation_indices: Vec<Vec<u32>>,
    /// The committed entries, starting at index 1. Each is the first entry that any replica applied at its index.
    committed_entries: Vec<CommittedEntry>,
}

#[derive(Clone, Copy, Debug)]
struct CommittedEntry {
    at: Instant,
    entry: LogEntry,
}

/// The end of a replica's log at a moment.
struct LogSuffix {
    /// The index before the first of `entries`.
    previous_index: u32,
    entries: Vec<LogEntry>,
}

/// A summary of a replica's state at an instant.
#[derive(Clone, Copy)]
struct LogProgress {
    /// The last index of the replica's log.
    last_index: u32,
    /// The last applied index.
    applied_index: u32,
}

/// The logs of a node, if it is a store with a leader.
pub(super) fn build_table(
    plan: &Plan,
    recording: &Recording,
    node: u32,
) -> Option<Box<dyn NodeTable>> {
    let first = plan.shape.topology.nodes.get(node as usize)?.first;
    let (shape, _) = plan.led_stores().find(|(group, _)| group.first == first)?;
    let term_name = epoch_name(plan, first);
    Some(Box::new(Group::new(recording, first, shape.members(), term_name)))
}

impl Group {
    /// Indexes the observations of the replicas that start at process `first`. `term` is the protocol's word for a term.
    pub fn new(recording: &Recording, first: u32, replicas: u32, term: &'static str) -> Self {
        let mut group = Self {
            first_process: first,
            term_name: term,
            observation_indices: vec![Vec::new(); replicas as usize],
            committed_entries: Vec::new(),
        };
        let mut logs = ReplicaLogs::new(first, replicas);
        for (index, observation) in recording.observations.iter().enumerate() {
            if let Some(replica) = logs.take(observation) {
                group.observation_indices[replica].push(index as u32);
                group.record_commits(observation.at, &logs.all()[replica]);
            }
        }
        group
    }

    fn record_commits(&mut self, at: Instant, log: &ReplicaLog) {
        while (self.committed_entries.len() as u32) < log.applied {
            let Some(entry) = log.get(self.committed_entries.len() as u32 + 1) else {
                return;
            };
            self.committed_entries.push(CommittedEntry { at, entry });
        }
    }

    /// The entry at `index`, if it was committed by time `at`.
    fn committed_entry(&self, at: Instant, index: u32) -> Option<LogEntry> {
        let committed = self.committed_entries.get(index as usize - 1)?;
        (committed.at <= at).then_some(committed.entry)
    }

    /// A replica's observations up to time `at`, newest first.
    fn observations_newest_first<'a>(
        &'a self,
        recording: &'a Recording,
        replica: usize,
        at: Instant,
    ) -> impl Iterator<Item = &'a Observed> {
        let observation_at =
            |index: &u32| -> &'a Observation { &recording.observations[*index as usize] };
        let positions = &self.observation_indices[replica];
        let past_count = positions.partition_point(|index| observation_at(index).at <= at);
        positions[..past_count].iter().rev().map(move |index| &observation_at(index).what)
    }

    fn log_progress(&self, recording: &Recording, replica: usize, at: Instant) -> LogProgress {
        let mut last_index = None;
        let mut applied_index = None;
        for observed in self.observations_newest_first(recording, replica, at) {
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
        LogProgress {
            last_index: last_index.unwrap_or(0),
            applied_index: applied_index.unwrap_or(0),
        }
    }

    /// The entries of a replica's log after index `before`.
    fn log_suffix(
        &self,
        recording: &Recording,
        replica: usize,
        at: Instant,
        before: u32,
    ) -> LogSuffix {
        let last_index = self.log_progress(recording, replica, at).last_index;
        let mut next_needed = last_index;
        let mut entries = Vec::new();
        for observed in self.observations_newest_first(recording, replica, at) {
            if next_needed <= before {
                break;
            }
            // A snapshot covers this entry and all earlier entries, which are committed.
            if let Observed::Installed { index, .. } = *observed
                && index == next_needed
            {
                let committed_entry =
                    |index| Some(self.committed_entries.get(index as usize)?.entry);
                let snapshot_entries = (before..next_needed).rev().map(committed_entry);
                entries.extend(snapshot_entries.map(Option::unwrap_or_default));
                next_needed = before;
            }
            // An entry that was later truncated has a higher index, or an index that is already filled.
            if let Observed::Appended { index, term, key, value } = *observed
                && index == next_needed
            {
                entries.push(LogEntry { term, key, value });
                next_needed -= 1;
            }
        }
        entries.reverse();
        LogSuffix { previous_index: before, entries }
    }

    /// The first index at which a replica's log differs from the committed entry.
    fn first_conflict(
        &self,
        recording: &Recording,
        replica: usize,
        head: LogProgress,
        at: Instant,
    ) -> Option<u32> {
        let tail = self.log_suffix(recording, replica, at, head.applied_index);
        (head.applied_index + 1..=head.last_index).find(|index| {
            let committed = self.committed_entry(at, *index);
            committed.is_some() && committed != tail.get(*index)
        })
    }

    /// The first index to show, so that the first conflict, or else the end of the log, is in view.
    fn first_column(&self, recording: &Recording, heads: &[LogProgress], at: Instant) -> u32 {
        let max_applied = heads.iter().map(|head| head.applied_index).max().unwrap_or(0);
        let max_index = heads.iter().map(|head| head.last_index).max().unwrap_or(0);
        let default_start =
            (max_index.min(max_applied + MAX_UNCOMMITTED_COLUMNS) + 1).saturating_sub(MAX_COLUMNS);
        let indexed_heads = heads.iter().enumerate();
        let conflict = indexed_heads
            .filter_map(|(replica, head)| self.first_conflict(recording, replica, *head, at))
            .min();
        conflict.map_or(default_start, |index| default_start.min(index.saturating_sub(2))).max(1)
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
        self.committed_entries.partition_point(|entry| entry.at <= at) as u32
    }

    /// The number of committed entries that a replica lacks. An entry that conflicts with a committed entry does not make up for it.
    pub fn missing_entries(&self, recording: &Recording, replica: usize, at: Instant) -> u32 {
        let applied = self.log_progress(recording, replica, at).applied_index;
        let tail = self.log_suffix(recording, replica, at, applied);
        let matching = (applied + 1..)
            .zip(tail.entries)
            .filter(|(index, entry)| self.committed_entry(at, *index) == Some(*entry));
        self.commit_index(at).saturating_sub(applied + matching.count() as u32)
    }

    /// The visible part of each log at an instant.
    pub fn visible(&self, moment: &RunSnapshot<'_>) -> VisibleLogs {
        let recording = moment.recording;
        let at = moment.at;
        let progress_of = |replica| self.log_progress(recording, replica, at);
        let heads: Vec<_> = (0..self.observation_indices.len()).map(progress_of).collect();
        let first_index = self.first_column(recording, &heads, at);
        let mut max_applied_index = heads.iter().map(|head| head.applied_index).max().unwrap_or(0);
        let mut replicas = Vec::new();
        for (replica, head) in heads.into_iter().enumerate() {
            let is_up = moment.status(self.first_process + replica as u32) == Status::Up;
            let tail = self.log_suffix(recording, replica, at, first_index - 1);
            let mut entries = Vec::new();
            for (index, entry) in (first_index..first_index + MAX_COLUMNS).zip(tail.entries) {
                let tone = entry_cell(self, at, index, entry, (head, is_up)).tone;
                if tone == Tone::Bad {
                    max_applied_index = max_applied_index.min(index);
                }
                entries.push((entry.term, tone));
            }
            let last = head.last_index;
            let applied = head.applied_index;
            replicas.push(VisibleLog { entries, last, applied });
        }
        VisibleLogs { first: first_index, focus: max_applied_index, replicas }
    }
}

impl LogSuffix {
    fn get(&self, index: u32) -> Option<LogEntry> {
        let index = index.checked_sub(self.previous_index + 1)?;
        self.entries.get(index as usize).copied()
    }
}

impl NodeTable for Group {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let recording = moment.recording;
        let at = moment.at;
        let replicas = 0..self.observation_indices.len();
        let progress_of = |replica| self.log_progress(recording, replica, at);
        let heads: Vec<_> = replicas.map(progress_of).collect();
        let first_index = self.first_column(recording, &heads, at);
        let max_index = heads.iter().map(|head| head.last_index).max().unwrap_or(0);
        let columns = first_index..=max_index.min(first_index + MAX_COLUMNS - 1);
        let mut rows = vec![header_row(columns.clone())];
        for (replica, head) in heads.iter().enumerate() {
            let process = self.first_process + replica as u32;
            let is_up = moment.status(process) == Status::Up;
            let tail = self.log_suffix(recording, replica, at, first_index - 1);
            let cell = |index| match tail.get(index) {
                Some(entry) => entry_cell(self, at, index, entry, (*head, is_up)),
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
fn header_row(columns: std::ops::RangeInclusive<u32>) -> StateTableRow {
    let cell = |index: u32| Cell {
        text: index.to_string(),
        says: format!("index {index}"),
        ..Cell::default()
    };
    StateTableRow { label: "index".to_owned(), cells: columns.map(cell).collect() }
}

fn entry_cell(
    group: &Group,
    at: Instant,
    index: u32,
    entry: LogEntry,
    (head, is_up): (LogProgress, bool),
) -> Cell {
    let conflict = group.committed_entry(at, index).filter(|committed| *committed != entry);
    let (tone, status) = match conflict {
        Some(committed_entry) => {
            let description = format!(
                "but conflicts with committed entry {index} of {} {}: {}",
                group.term_name,
                committed_entry.term,
                committed_entry.says()
            );
            (Tone::Bad, description)
        }
        None if index <= head.applied_index => (Tone::Good, "committed".to_owned()),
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
            group.term_name,
            entry.term,
            entry.says()
        ),
        group: entry.term,
        tone,
    }
}
