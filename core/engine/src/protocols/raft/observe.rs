//! Derives observations from a Raft replica's log records and state.

use netsplit_machines::consensus::key_value::{Command, KeyValue};
use netsplit_machines::consensus::raft::{Configuration, Content, Entry, Members, Record};

use super::RaftReplica;
use crate::driver::Runtime;
use crate::protocols::commands::written_by;
use crate::protocols::log_observer::LogEntry;
use crate::vocabulary::{GroupMembers, Observed, ReportName};

impl RaftReplica {
    /// Observes the log changes in a record.
    pub(super) fn observe_changes(
        &mut self,
        record: &Record<Command, KeyValue>,
        run: &mut dyn Runtime,
    ) {
        if let Some(suffix) = &record.suffix {
            self.observer.truncated(suffix.after as u32, run);
            for entry in suffix.entries.iter() {
                self.observer.appended(log_entry(entry), run);
            }
        }
        if let Some(snapshot) = &record.snapshot {
            let last = snapshot.last;
            self.observer
                .installed_snapshot(last.index as u32, last.term as u32, run);
        }
    }

    /// Observes the log after a crash: its unchanged prefix, and the durable entries that follow.
    pub(super) fn observe_crash(&mut self, unchanged: u64, run: &mut dyn Runtime) {
        let log = self.raft.log();
        let rest = (unchanged + 1..).map_while(|index| log.get(index));
        self.observer
            .crashed(unchanged as u32, rest.map(log_entry), run);
    }

    /// Observes this replica's view of the membership.
    pub(super) fn observe_members(&mut self, run: &mut dyn Runtime) {
        let Configuration { members, outgoing } = self.raft.configuration();
        let known = GroupMembers {
            members: bits(members),
            outgoing: bits(outgoing),
            learners: bits(self.raft.learners()),
        };
        if std::mem::replace(&mut self.members, known) != known {
            run.observe(Observed::Configured(known));
            run.report(&[(ReportName::Group, known.packed())]);
        }
    }
}

/// The members as a bit mask. A store has at most nine replicas.
fn bits(members: Members) -> u16 {
    members.bits() as u16
}

fn log_entry(entry: &Entry<Command>) -> LogEntry {
    let (key, value) = match &entry.content {
        Content::Payload(payload) => written_by(payload),
        Content::Configuration(_) => (0, 0),
    };
    LogEntry {
        term: entry.term as u32,
        key,
        value,
    }
}
