//! Notes on a replica, taken as things happen: its role, and every change of its log.

use crate::driver::Runtime;
use crate::vocabulary::{Observed, ReplicaRole};

/// An entry of a replicated log, as far as it tells entries apart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct LogEntry {
    /// The term of the leader that made it.
    pub term: u32,
    /// The key that it writes.
    pub key: u32,
    /// The value that it writes; 0 if it writes none.
    pub value: u32,
}

impl LogEntry {
    /// The observation that it was appended at an index.
    pub(super) fn appended(self, index: u32) -> Observed {
        let Self { term, key, value } = self;
        Observed::Appended {
            index,
            term,
            key,
            value,
        }
    }

    /// Its write, in a few words.
    pub fn says(&self) -> String {
        match self.value {
            0 => "no write".to_owned(),
            value => format!("key {} = {value}", self.key),
        }
    }
}

/// The last observations of a replica, so that only changes are noted.
#[derive(Default)]
pub(super) struct Noted {
    /// Its role and term; `None` while it is down.
    role: Option<(ReplicaRole, u32)>,
    /// The last index of its log.
    length: u32,
    /// The last index that it has carried out.
    applied: u32,
}

impl Noted {
    /// How it stands.
    pub(super) fn role(&mut self, role: ReplicaRole, term: u32, run: &mut dyn Runtime) {
        if self.role.replace((role, term)) != Some((role, term)) {
            run.observe(Observed::Became { role, term });
        }
    }

    /// Its log ends at an index, whatever came after it.
    pub(super) fn ends(&mut self, after: u32, run: &mut dyn Runtime) {
        if std::mem::replace(&mut self.length, after) > after {
            run.observe(Observed::Truncated { after });
        }
    }

    /// An entry at the end of its log.
    pub(super) fn appended(&mut self, entry: LogEntry, run: &mut dyn Runtime) {
        self.length += 1;
        run.observe(entry.appended(self.length));
    }

    /// It has a state that stands for all entries up to an index, also for those that it lacks.
    pub(super) fn has_state(&mut self, index: u32, term: u32, run: &mut dyn Runtime) {
        if self.length < index {
            self.length = index;
            run.observe(Observed::Installed { index, term });
        }
    }

    /// It has carried out its log up to an index.
    pub(super) fn applied(&mut self, index: u32, run: &mut dyn Runtime) {
        if std::mem::replace(&mut self.applied, index) != index {
            run.observe(Observed::Applied { index });
        }
    }

    /// It crashed: what is on disk is the same as before up to an index, and goes on with these entries.
    pub(super) fn crashed(
        &mut self,
        same: u32,
        rest: impl Iterator<Item = LogEntry>,
        run: &mut dyn Runtime,
    ) {
        run.observe(Observed::Crashed { after: same });
        let mut length = same;
        for entry in rest {
            length += 1;
            run.observe(entry.appended(length));
        }
        *self = Self {
            length,
            ..Self::default()
        };
    }
}

/// Up to which index two logs are the same.
pub(super) fn shared<E: PartialEq>(
    one: impl Iterator<Item = E>,
    other: impl Iterator<Item = E>,
) -> u32 {
    one.zip(other)
        .take_while(|(own, theirs)| own == theirs)
        .count() as u32
}
