//! Derives observations from a Raft replica's log records and state.

use netsplit_machines::consensus::key_value::{Command, KeyValue};
use netsplit_machines::consensus::raft::{Configuration, Content, Entry, Members, Record};

use super::RaftReplica;
use crate::driver::Runtime;
use crate::protocols::commands::written_key_value;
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
            self.observer.record_truncation(suffix.after as u32, run);
            for entry in suffix.entries.iter() {
                self.observer.record_append(log_entry(entry), run);
            }
        }
        if let Some(snapshot) = &record.snapshot {
            let last_included = snapshot.last;
            self.observer.record_snapshot(
                last_included.index as u32,
                last_included.term as u32,
                run,
            );
        }
    }

    /// Observes the log after a crash: its unchanged prefix, and the durable entries that follow.
    pub(super) fn observe_crash(&mut self, unchanged_len: u64, run: &mut dyn Runtime) {
        let log = self.raft.log();
        let durable_suffix = (unchanged_len + 1..).map_while(|index| log.get(index));
        self.observer.record_crash(unchanged_len as u32, durable_suffix.map(log_entry), run);
    }

    /// Observes this replica's view of the membership.
    pub(super) fn observe_members(&mut self, run: &mut dyn Runtime) {
        let Configuration { members, outgoing } = self.raft.configuration();
        let membership = GroupMembers {
            members: member_mask(members),
            outgoing: member_mask(outgoing),
            learners: member_mask(self.raft.learners()),
        };
        if std::mem::replace(&mut self.observed_members, membership) != membership {
            run.observe(Observed::Configured(membership));
            run.report(&[(ReportName::Group, membership.packed())]);
        }
    }
}

/// Converts a member set to a bit mask. Sixteen bits suffice, because a store has at most nine replicas.
fn member_mask(members: Members) -> u16 {
    members.bits() as u16
}

fn log_entry(entry: &Entry<Command>) -> LogEntry {
    let (key, value) = match &entry.content {
        Content::Payload(payload) => written_key_value(payload),
        Content::Configuration(_) => (0, 0),
    };
    LogEntry { term: entry.term as u32, key, value }
}
