//! The logs of replicas, rebuilt from observations.

use netsplit_base::topology::NodeShape;
use netsplit_engine::protocols::LogEntry;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};

/// A replica's log and role, rebuilt from the events (observations) recorded during a run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ReplicaLog {
    /// The log entries; the first has index 1.
    pub entries: Vec<LogEntry>,
    /// The last applied index.
    pub applied: u32,
    /// The replica's role and term; `None` while it is down.
    pub role: Option<(ReplicaRole, u32)>,
}

impl ReplicaLog {
    /// Updates the log and role from the next recorded event. To also handle snapshot installation, which needs the other replicas'
    /// logs, use [`ReplicaLogs`].
    pub fn take(&mut self, observed: &Observed) {
        match *observed {
            Observed::Became { role, term } => self.role = Some((role, term)),
            Observed::Appended { term, key, value, .. } => {
                self.entries.push(LogEntry { term, key, value });
            }
            Observed::Truncated { after } => self.entries.truncate(after as usize),
            Observed::Applied { index } => self.applied = index,
            Observed::Crashed { after } => {
                self.entries.truncate(after as usize);
                (self.applied, self.role) = (0, None);
            }
            _ => {}
        }
    }

    /// The index of the last log entry, which equals the number of entries.
    pub fn length(&self) -> u32 {
        self.entries.len() as u32
    }

    /// The log entry at the 1-based `index`, if there is one.
    pub fn get(&self, index: u32) -> Option<LogEntry> {
        self.entries.get((index as usize).checked_sub(1)?).copied()
    }
}

/// The logs of all replicas of a store, rebuilt from observations.
pub struct ReplicaLogs {
    /// The store's first process.
    first_process: u32,
    logs: Vec<ReplicaLog>,
}

impl ReplicaLogs {
    /// Creates an empty log for each replica of `store`.
    pub fn of(store: &NodeShape) -> Self {
        Self::new(store.first, store.members())
    }

    /// Creates empty logs for `replicas` processes, starting at process `first`.
    pub fn new(first: u32, replicas: u32) -> Self {
        Self { first_process: first, logs: vec![ReplicaLog::default(); replicas as usize] }
    }

    /// The logs, by replica.
    pub fn all(&self) -> &[ReplicaLog] {
        &self.logs
    }

    /// Applies the next recorded event. Returns the index of the affected replica, or `None` if the event is not from one of this store's replicas.
    pub fn take(&mut self, observation: &Observation) -> Option<usize> {
        let replica = observation.process.wrapping_sub(self.first_process) as usize;
        self.logs.get_mut(replica)?.take(&observation.what);
        if let Observed::Installed { index, term } = observation.what {
            self.install_snapshot(replica, index, term);
        }
        Some(replica)
    }

    /// Fills in the entries that a snapshot covers from another replica's log. If no replica has them, they stay unknown.
    fn install_snapshot(&mut self, replica: usize, index: u32, term: u32) {
        let known_length = self.logs[replica].entries.len();
        let matches_snapshot =
            |log: &&ReplicaLog| log.get(index).is_some_and(|last| last.term == term);
        let source_log = self.logs.iter().find(matches_snapshot);
        let missing_entries =
            source_log.and_then(|log| log.entries.get(known_length..index as usize));
        let missing_entries = missing_entries.map_or_default(<[_]>::to_vec);
        let entries = &mut self.logs[replica].entries;
        entries.extend(missing_entries);
        entries.resize(index as usize, LogEntry::default());
    }
}
