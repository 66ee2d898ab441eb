//! Records a replica's role changes and log changes as observations.

use crate::driver::Runtime;
use crate::vocabulary::{Observed, ReplicaRole};

/// The fields that identify an entry of a replicated log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct LogEntry {
    /// The term of the leader that created the entry.
    pub term: u32,
    /// The key that the entry writes.
    pub key: u32,
    /// The value that the entry writes; 0 if none.
    pub value: u32,
}

impl LogEntry {
    /// The observation of this entry being appended at `index`.
    pub(super) fn append_observation(self, index: u32) -> Observed {
        let Self { term, key, value } = self;
        Observed::Appended { index, term, key, value }
    }

    /// Describes the entry's write: `key 3 = 7`.
    pub fn says(&self) -> String {
        match self.value {
            0 => "no write".to_owned(),
            value => format!("key {} = {value}", self.key),
        }
    }
}

/// The last observed state of a replica, so that only changes are recorded.
#[derive(Clone, Default)]
pub(super) struct LogObserver {
    /// The replica's role and term; `None` while it is down.
    role_and_term: Option<(ReplicaRole, u32)>,
    /// The last index of the replica's log.
    log_len: u32,
    /// The last applied index.
    applied_index: u32,
}

impl LogObserver {
    /// Records the role and term if they have changed.
    pub(super) fn record_role(&mut self, role: ReplicaRole, term: u32, run: &mut dyn Runtime) {
        if self.role_and_term.replace((role, term)) != Some((role, term)) {
            run.observe(Observed::Became { role, term });
        }
    }

    /// Records that the log entries after index `after` were removed, if there were any.
    pub(super) fn record_truncation(&mut self, after: u32, run: &mut dyn Runtime) {
        if std::mem::replace(&mut self.log_len, after) > after {
            run.observe(Observed::Truncated { after });
        }
    }

    /// Records that an entry was appended to the log.
    pub(super) fn record_append(&mut self, entry: LogEntry, run: &mut dyn Runtime) {
        self.log_len += 1;
        run.observe(entry.append_observation(self.log_len));
    }

    /// Records a snapshot installation if the snapshot extends past the end of the log.
    pub(super) fn record_snapshot(&mut self, index: u32, term: u32, run: &mut dyn Runtime) {
        if self.log_len < index {
            self.log_len = index;
            run.observe(Observed::Installed { index, term });
        }
    }

    /// Records the applied index if it has changed.
    pub(super) fn record_applied(&mut self, index: u32, run: &mut dyn Runtime) {
        if std::mem::replace(&mut self.applied_index, index) != index {
            run.observe(Observed::Applied { index });
        }
    }

    /// Records a crash. The surviving log consists of the first `unchanged_len` entries, followed by `durable_suffix`.
    pub(super) fn record_crash(
        &mut self,
        unchanged_len: u32,
        durable_suffix: impl Iterator<Item = LogEntry>,
        run: &mut dyn Runtime,
    ) {
        run.observe(Observed::Crashed { after: unchanged_len });
        let mut length = unchanged_len;
        for entry in durable_suffix {
            length += 1;
            run.observe(entry.append_observation(length));
        }
        *self = Self { log_len: length, ..Self::default() };
    }
}

/// The length of the common prefix of two logs.
pub(super) fn common_prefix_len<E: PartialEq>(
    left: impl Iterator<Item = E>,
    right: impl Iterator<Item = E>,
) -> u32 {
    left.zip(right).take_while(|(left_entry, right_entry)| left_entry == right_entry).count() as u32
}
