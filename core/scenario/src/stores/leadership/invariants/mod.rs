//! Checks the safety invariants of a replica group after each observation, and keeps the first violation of each.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::counted;
use netsplit_base::time::Instant;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};

use super::ReplicaLogs;
use netsplit_engine::protocols::LogEntry;

/// The result of checking one safety property.
pub struct Finding {
    /// The first violation.
    pub broken: Option<SafetyViolation>,
    /// A sentence that summarises the check if there is no violation.
    pub says: String,
    /// The number of cases that were examined, and their name.
    pub cases: (usize, &'static str),
}

/// A violation of a safety property.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SafetyViolation {
    /// The time of the violation.
    pub at: Instant,
    /// The processes involved.
    pub processes: Vec<u32>,
    /// The kind of violation.
    pub how: ViolationKind,
}

/// Kind of a violation.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(missing_docs, reason = "the comment of each variant names its fields")]
pub enum ViolationKind {
    /// Two replicas lead the same term.
    TwoLeaders { term: u32 },
    /// Two logs share an index and term, but differ in that entry or before it.
    Mismatch { index: u32, term: u32 },
    /// A leader lacks a committed entry.
    Incomplete { term: u32, index: u32, missing: LogEntry },
    /// Two replicas apply different entries at one index.
    Differs { index: u32, first: LogEntry, other: Option<LogEntry> },
}

/// An entry that was committed.
struct CommittedEntry {
    entry: LogEntry,
    /// The process that first applied the entry.
    applied_by: u32,
    /// A term by which the entry is known to have been committed.
    known_in: u32,
}

/// The first entry that any replica appended for a given index and term.
struct FirstAppend {
    appended_by: u32,
    entry: LogEntry,
    /// The term of the preceding entry.
    previous_term: u32,
}

/// Checks the observations of a group one by one.
pub struct InvariantChecker {
    first_process: u32,
    logs: ReplicaLogs,
    /// For each replica, the index up to which its log is known to match the committed entries.
    matching_lengths: Vec<u32>,
    /// The leader of each term.
    leader_by_term: SortedMap<u32, u32>,
    /// The number of elections won.
    elections_won: u32,
    /// The first entry seen for each index and term.
    first_appends: SortedMap<(u32, u32), FirstAppend>,
    committed_entries: Vec<CommittedEntry>,
    two_leaders: Option<SafetyViolation>,
    log_matching_violation: Option<SafetyViolation>,
    completeness_violation: Option<SafetyViolation>,
    state_machine_violation: Option<SafetyViolation>,
}

impl InvariantChecker {
    /// Checks the observations of `replicas` processes, starting at process `first`.
    pub fn of<'a>(
        first: u32,
        replicas: u32,
        observations: impl IntoIterator<Item = &'a Observation>,
    ) -> Self {
        let mut checker = Self {
            first_process: first,
            logs: ReplicaLogs::new(first, replicas),
            matching_lengths: vec![0; replicas as usize],
            leader_by_term: SortedMap::new(),
            elections_won: 0,
            first_appends: SortedMap::new(),
            committed_entries: Vec::new(),
            two_leaders: None,
            log_matching_violation: None,
            completeness_violation: None,
            state_machine_violation: None,
        };
        for observation in observations {
            checker.watch(observation);
        }
        checker
    }

    /// Checks the next observation of the run.
    pub fn watch(&mut self, observation: &Observation) {
        let replica = observation.process.wrapping_sub(self.first_process) as usize;
        let previous_applied = self.logs.all().get(replica).map_or(0, |log| log.applied);
        if self.logs.take(observation).is_none() {
            return;
        }
        let length = self.logs.all()[replica].length();
        self.matching_lengths[replica] = self.matching_lengths[replica].min(length);
        match observation.what {
            Observed::Became { role: ReplicaRole::Leader, term } => {
                self.elected(observation.at, replica, term);
            }
            Observed::Appended { index, .. } => self.appended(observation.at, replica, index),
            Observed::Applied { index } => {
                self.applied(observation.at, replica, previous_applied, index);
            }
            _ => {}
        }
    }

    pub(crate) fn elected(&mut self, at: Instant, replica: usize, term: u32) {
        let process = self.first_process + replica as u32;
        self.elections_won += 1;
        let leader = *self.leader_by_term.entry(term).or_insert(process);
        if leader != process {
            self.two_leaders.get_or_insert(SafetyViolation {
                at,
                processes: vec![leader, process],
                how: ViolationKind::TwoLeaders { term },
            });
        }
        self.agree(replica);
        let index = self.matching_lengths[replica];
        let first_missing = self.committed_entries.get(index as usize);
        if let Some(committed) = first_missing.filter(|committed| committed.known_in < term) {
            self.completeness_violation.get_or_insert(SafetyViolation {
                at,
                processes: vec![process, committed.applied_by],
                how: ViolationKind::Incomplete { term, index: index + 1, missing: committed.entry },
            });
        }
    }

    /// Extends the prefix of a replica's log that is known to match the committed entries.
    pub(crate) fn agree(&mut self, replica: usize) {
        let matching_length = &mut self.matching_lengths[replica];
        let unchecked_commits = self.committed_entries.iter().skip(*matching_length as usize);
        let entries = self.logs.all()[replica].entries.iter();
        let pairs = unchecked_commits.zip(entries.skip(*matching_length as usize));
        *matching_length +=
            pairs.take_while(|(committed, entry)| committed.entry == **entry).count() as u32;
    }

    pub(crate) fn appended(&mut self, at: Instant, replica: usize, index: u32) {
        let process = self.first_process + replica as u32;
        let log = &self.logs.all()[replica];
        let Some(entry) = log.get(index) else { return };
        let previous_term = log.get(index - 1).map_or(0, |previous| previous.term);
        let position = (index, entry.term);
        let first_append = self.first_appends.entry(position).or_insert(FirstAppend {
            appended_by: process,
            entry,
            previous_term,
        });
        if (first_append.entry, first_append.previous_term) != (entry, previous_term) {
            self.log_matching_violation.get_or_insert(SafetyViolation {
                at,
                processes: vec![first_append.appended_by, process],
                how: ViolationKind::Mismatch { index, term: entry.term },
            });
        }
    }

    /// Checks the entries after `previous_index`, up to `index`, that a replica has applied.
    pub fn applied(&mut self, at: Instant, replica: usize, previous_index: u32, index: u32) {
        // A restarted replica applies its whole log again; the part that matches the committed entries needs no second check.
        if index > previous_index + 1 {
            self.agree(replica);
        }
        for index in previous_index.max(self.matching_lengths[replica]) + 1..=index {
            self.check_applied_entry(at, replica, index);
        }
    }

    pub(crate) fn check_applied_entry(&mut self, at: Instant, replica: usize, index: u32) {
        let process = self.first_process + replica as u32;
        let log = &self.logs.all()[replica];
        let entry = log.get(index);
        match (self.committed_entries.get(index as usize - 1), entry) {
            (Some(committed_entry), entry) if entry != Some(committed_entry.entry) => {
                self.state_machine_violation.get_or_insert(SafetyViolation {
                    at,
                    processes: vec![committed_entry.applied_by, process],
                    how: ViolationKind::Differs {
                        index,
                        first: committed_entry.entry,
                        other: entry,
                    },
                });
            }
            (None, Some(entry)) => {
                let previous_term = self.committed_entries.last().map_or(0, |last| last.known_in);
                let term = log.role.map_or(0, |(_, term)| term);
                self.committed_entries.push(CommittedEntry {
                    entry,
                    applied_by: process,
                    known_in: previous_term.max(term),
                });
            }
            (Some(_) | None, _) => {}
        }
    }

    /// No term has two leaders.
    pub fn election_safety(&self) -> Finding {
        Finding {
            broken: self.two_leaders.clone(),
            cases: (self.leader_by_term.len(), "elected leaders"),
            says: format!(
                "{} had a leader, and no term had two.",
                counted(self.leader_by_term.len(), "term")
            ),
        }
    }

    /// Logs that share an entry agree up to it.
    pub fn log_matching(&self) -> Finding {
        let entries = entries_were(self.first_appends.len());
        Finding {
            broken: self.log_matching_violation.clone(),
            cases: (self.first_appends.len(), "log entries"),
            says: format!("{entries} appended, and logs that share an entry agree up to it."),
        }
    }

    /// A new leader has every committed entry.
    pub fn leader_completeness(&self) -> Finding {
        Finding {
            broken: self.completeness_violation.clone(),
            cases: (self.elections_won as usize, "elected leaders"),
            says: format!(
                "in {}, the new leader had every committed entry.",
                counted(self.elections_won as usize, "election")
            ),
        }
    }

    /// No two replicas apply different entries at one index.
    pub fn state_machine_safety(&self) -> Finding {
        let entries = entries_were(self.committed_entries.len());
        Finding {
            broken: self.state_machine_violation.clone(),
            cases: (self.committed_entries.len(), "committed entries"),
            says: format!(
                "{entries} applied, and no replica applied a different entry at the same index."
            ),
        }
    }
}

/// A count of log entries as the subject of a sentence.
fn entries_were(count: usize) -> String {
    format!("{} {}", counted(count, "entry"), if count == 1 { "was" } else { "were" })
}

impl ViolationKind {
    /// Describes the violation, given the names of the processes.
    pub fn says(&self, names: &[&str]) -> String {
        let first_process = names[0];
        let second_process = names[1];
        match self {
            Self::TwoLeaders { term } => {
                format!(
                    "{second_process} becomes a second leader of term {term}, after {first_process}"
                )
            }
            Self::Mismatch { index, term } => format!(
                "{second_process} appends an entry of term {term} at index {index}, but that entry or its predecessor differs from the log of {first_process}"
            ),
            Self::Incomplete { term, index, missing } => format!(
                "{first_process} becomes leader of term {term} without entry {index} of term {} ({}), which {second_process} has applied",
                missing.term,
                missing.says()
            ),
            Self::Differs { index, first, other: entry } => {
                let description = entry.map_or("no entry".to_owned(), |entry| {
                    format!("{} of term {}", entry.says(), entry.term)
                });
                format!(
                    "{second_process} applies {description} at index {index}, where {first_process} applied {} of term {}",
                    first.says(),
                    first.term
                )
            }
        }
    }
}
