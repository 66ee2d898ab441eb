//! Checks the safety invariants of a replica group after each observation, and keeps the first violation of each.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};

use super::{LogEntry, ReplicaLogs};

/// The result of checking one safety property.
pub struct Finding {
    /// The first violation.
    pub broken: Option<Breach>,
    /// A sentence that summarises the check if there is no violation.
    pub says: String,
    /// The number of cases that were examined, and their name.
    pub cases: (usize, &'static str),
}

/// A violation of a safety property.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Breach {
    /// The time of the violation.
    pub at: Instant,
    /// The processes involved.
    pub processes: Vec<u32>,
    /// The kind of violation.
    pub how: How,
}

/// Kind of a violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum How {
    /// Two replicas lead the same term.
    TwoLeaders { term: u32 },
    /// Two logs share an index and term, but differ in that entry or before it.
    Mismatch { index: u32, term: u32 },
    /// A leader lacks a committed entry.
    Incomplete {
        term: u32,
        index: u32,
        missing: LogEntry,
    },
    /// Two replicas apply different entries at one index.
    Differs {
        index: u32,
        first: LogEntry,
        other: Option<LogEntry>,
    },
}

/// An entry that was committed.
struct CommittedEntry {
    entry: LogEntry,
    /// The process that first applied the entry.
    by: u32,
    /// A term by which the entry is known to have been committed.
    known_in: u32,
}

/// The first entry that any replica appended for a given index and term.
struct FirstAppend {
    by: u32,
    entry: LogEntry,
    /// The term of the preceding entry.
    after: u32,
}

/// Checks the observations of a group one by one.
pub struct InvariantChecker {
    first: u32,
    logs: ReplicaLogs,
    /// For each replica, the index up to which its log is known to match the committed entries.
    agreed: Vec<u32>,
    /// The leader of each term.
    leaders: SortedMap<u32, u32>,
    /// The number of elections won.
    elections: u32,
    /// The first entry seen for each index and term.
    originals: SortedMap<(u32, u32), FirstAppend>,
    committed: Vec<CommittedEntry>,
    two_leaders: Option<Breach>,
    mismatch: Option<Breach>,
    incomplete: Option<Breach>,
    differs: Option<Breach>,
}

impl InvariantChecker {
    /// Checks the observations of `replicas` processes, starting at process `first`.
    pub fn of<'a>(
        first: u32,
        replicas: u32,
        observations: impl IntoIterator<Item = &'a Observation>,
    ) -> Self {
        let mut checker = Self {
            first,
            logs: ReplicaLogs::new(first, replicas),
            agreed: vec![0; replicas as usize],
            leaders: SortedMap::new(),
            elections: 0,
            originals: SortedMap::new(),
            committed: Vec::new(),
            two_leaders: None,
            mismatch: None,
            incomplete: None,
            differs: None,
        };
        for observation in observations {
            checker.watch(observation);
        }
        checker
    }

    pub fn watch(&mut self, observation: &Observation) {
        let replica = observation.process.wrapping_sub(self.first) as usize;
        let previous_applied = self.logs.all().get(replica).map_or(0, |log| log.applied);
        if self.logs.take(observation).is_none() {
            return;
        }
        let length = self.logs.all()[replica].length();
        self.agreed[replica] = self.agreed[replica].min(length);
        match observation.what {
            Observed::Became {
                role: ReplicaRole::Leader,
                term,
            } => self.elected(observation.at, replica, term),
            Observed::Appended { index, .. } => self.appended(observation.at, replica, index),
            Observed::Applied { index } => {
                self.applied(observation.at, replica, previous_applied, index);
            }
            _ => {}
        }
    }

    pub fn elected(&mut self, at: Instant, replica: usize, term: u32) {
        let process = self.first + replica as u32;
        self.elections += 1;
        let leader = *self.leaders.entry(term).or_insert(process);
        if leader != process {
            self.two_leaders.get_or_insert(Breach {
                at,
                processes: vec![leader, process],
                how: How::TwoLeaders { term },
            });
        }
        self.agree(replica);
        let index = self.agreed[replica];
        let first_missing = self.committed.get(index as usize);
        if let Some(committed) = first_missing.filter(|committed| committed.known_in < term) {
            self.incomplete.get_or_insert(Breach {
                at,
                processes: vec![process, committed.by],
                how: How::Incomplete {
                    term,
                    index: index + 1,
                    missing: committed.entry,
                },
            });
        }
    }

    /// Extends the prefix of a replica's log that is known to match the committed entries.
    pub fn agree(&mut self, replica: usize) {
        let matching_length = &mut self.agreed[replica];
        let unchecked_commits = self.committed.iter().skip(*matching_length as usize);
        let entries = self.logs.all()[replica].entries.iter();
        let pairs = unchecked_commits.zip(entries.skip(*matching_length as usize));
        *matching_length += pairs
            .take_while(|(committed, entry)| committed.entry == **entry)
            .count() as u32;
    }

    pub fn appended(&mut self, at: Instant, replica: usize, index: u32) {
        let process = self.first + replica as u32;
        let log = &self.logs.all()[replica];
        let Some(entry) = log.get(index) else { return };
        let previous_term = log.get(index - 1).map_or(0, |previous| previous.term);
        let position = (index, entry.term);
        let original = self.originals.entry(position).or_insert(FirstAppend {
            by: process,
            entry,
            after: previous_term,
        });
        if (original.entry, original.after) != (entry, previous_term) {
            self.mismatch.get_or_insert(Breach {
                at,
                processes: vec![original.by, process],
                how: How::Mismatch {
                    index,
                    term: entry.term,
                },
            });
        }
    }

    pub fn applied(&mut self, at: Instant, replica: usize, previous_index: u32, index: u32) {
        // A restarted replica applies its whole log again; the part that matches the committed entries needs no second check.
        if index > previous_index + 1 {
            self.agree(replica);
        }
        for index in previous_index.max(self.agreed[replica]) + 1..=index {
            self.check_applied_entry(at, replica, index);
        }
    }

    pub fn check_applied_entry(&mut self, at: Instant, replica: usize, index: u32) {
        let process = self.first + replica as u32;
        let log = &self.logs.all()[replica];
        let entry = log.get(index);
        match (self.committed.get(index as usize - 1), entry) {
            (Some(committed_entry), entry) if entry != Some(committed_entry.entry) => {
                self.differs.get_or_insert(Breach {
                    at,
                    processes: vec![committed_entry.by, process],
                    how: How::Differs {
                        index,
                        first: committed_entry.entry,
                        other: entry,
                    },
                });
            }
            (None, Some(entry)) => {
                let previous_term = self.committed.last().map_or(0, |last| last.known_in);
                let term = log.role.map_or(0, |(_, term)| term);
                self.committed.push(CommittedEntry {
                    entry,
                    by: process,
                    known_in: previous_term.max(term),
                });
            }
            (Some(_) | None, _) => {}
        }
    }

    pub fn election_safety(&self) -> Finding {
        Finding {
            broken: self.two_leaders.clone(),
            cases: (self.leaders.len(), "elected leaders"),
            says: format!(
                "{} a leader, and no term had two.",
                counted(self.leaders.len(), "term had", "terms had")
            ),
        }
    }

    pub fn log_matching(&self) -> Finding {
        let entries = counted(self.originals.len(), "entry is", "entries are");
        Finding {
            broken: self.mismatch.clone(),
            cases: (self.originals.len(), "log entries"),
            says: format!("{entries} identical in all logs, including all preceding entries."),
        }
    }

    pub fn leader_completeness(&self) -> Finding {
        Finding {
            broken: self.incomplete.clone(),
            cases: (self.elections as usize, "elected leaders"),
            says: format!(
                "in {}, the new leader had every committed entry.",
                counted(self.elections as usize, "election", "elections")
            ),
        }
    }

    pub fn state_machine_safety(&self) -> Finding {
        let entries = counted(self.committed.len(), "entry was", "entries were");
        Finding {
            broken: self.differs.clone(),
            cases: (self.committed.len(), "committed entries"),
            says: format!(
                "{entries} applied, and no replica applied a different entry at the same index."
            ),
        }
    }
}

fn counted(count: usize, singular: &str, plural: &str) -> String {
    format!("{count} {}", if count == 1 { singular } else { plural })
}

impl How {
    /// Describes the violation, given the names of the processes.
    pub fn says(&self, names: &[&str]) -> String {
        let (first_process, second_process) = (names[0], names[1]);
        match self {
            Self::TwoLeaders { term } => {
                format!(
                    "{second_process} becomes a second leader of term {term}, after {first_process}"
                )
            }
            Self::Mismatch { index, term } => format!(
                "{second_process} appends an entry of term {term} at index {index}, but that entry or its predecessor differs from the log of {first_process}"
            ),
            Self::Incomplete {
                term,
                index,
                missing,
            } => format!(
                "{first_process} becomes leader of term {term} without entry {index} of term {} ({}), which {second_process} has applied",
                missing.term,
                missing.says()
            ),
            Self::Differs {
                index,
                first,
                other: entry,
            } => {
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
