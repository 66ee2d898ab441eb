//! The commit path that plain writes, transactions and 2PC branches share.
//!
//! ```text
//! plain write --+                                                   +--> reply, store the idempotency key
//! transaction --+--> append one record --> wait until acknowledged --+--> hand the event to the outbox relay
//! 2PC branch  --+                                                   +--> answer the coordinator
//! ```
//!
//! The primary sends no response or event until every record that it may depend on is durable, even for aborts and read-only transactions. As in
//! PostgreSQL, a transaction keeps its locks, and its writes stay invisible, until its record is acknowledged.

use std::sync::Arc;

use netsplit_engine::driver::Runtime;
use netsplit_engine::packet::Request;
use netsplit_engine::protocols::saga::commands::Sender;
use netsplit_engine::vocabulary::{Observed, Outcome, written_by};
use netsplit_machines::transactions::two_phase::ParticipantReply;

use super::wal::{CommitRecord, Lsn, Record};
use super::{DatabaseDriver, Query};

/// An action that is deferred until the log is acknowledged.
#[derive(Clone, Copy)]
pub(super) enum Completion {
    Observe(Observed),
    /// The oldest committing transaction releases its locks.
    Unlock,
    Reply(Query, Outcome, u32),
    Answer(Sender, ParticipantReply),
    /// The write of a request is durable in this record.
    Stored(Lsn, Request),
}

impl DatabaseDriver {
    /// Logs a commit, and runs `completion` once the record is acknowledged.
    pub(super) fn commit(
        &mut self,
        commit: CommitRecord,
        mut observations: Vec<Observed>,
        completion: Completion,
        run: &mut dyn Runtime,
    ) {
        let request = commit.request;
        let changes_data = commit.changes_data();
        if changes_data && self.settings.observes_rows {
            self.reported_writes += 1;
            observations.push(Observed::Stored {
                key: request.key,
                value: commit.value.unwrap_or(written_by(request.request)),
                timestamp: self.reported_writes,
                coordinator: 0,
            });
        }
        let holds_locks = !commit.writes.is_empty();
        let record = Arc::new(Record::Committed(commit));
        let lsn = self.log.append(record, observations, run);
        if holds_locks {
            self.when_acknowledged(Completion::Unlock, run);
        }
        self.when_acknowledged(completion, run);
        if changes_data {
            self.when_acknowledged(Completion::Stored(lsn, request), run);
        }
    }

    /// Defers `completion` until all records appended so far are acknowledged.
    pub(super) fn when_acknowledged(&mut self, completion: Completion, run: &mut dyn Runtime) {
        let last_lsn = self.log.last_lsn();
        if last_lsn == self.log.acknowledged_lsn() {
            self.complete(completion, run);
        } else {
            self.completions.push_back((last_lsn, completion));
        }
    }

    pub(super) fn complete_acknowledged(&mut self, run: &mut dyn Runtime) {
        let acknowledged_lsn = self.log.acknowledged_lsn();
        while let Some((lsn, _)) = self.completions.front()
            && *lsn <= acknowledged_lsn
            && let Some((lsn, completion)) = self.completions.pop_front()
        {
            self.log.emit_observations(lsn, run);
            self.complete(completion, run);
        }
        self.log.emit_observations(acknowledged_lsn, run);
    }

    pub(super) fn complete(&mut self, completion: Completion, run: &mut dyn Runtime) {
        match completion {
            Completion::Observe(observation) => run.observe(observation),
            Completion::Unlock => self.database.finish_commit(),
            Completion::Reply(query, outcome, value) => self.reply(query, outcome, value, run),
            Completion::Answer(coordinator, answer) => {
                self.settings.coordinators.send_response(coordinator, answer, run);
            }
            Completion::Stored(lsn, request) => self.handle_stored(lsn, request, run),
        }
    }

    pub(super) fn handle_stored(&mut self, lsn: Lsn, request: Request, run: &mut dyn Runtime) {
        if let Some(keys) = &mut self.stored_keys
            && self.log.wal().value_at(self.promotion_checkpoint.head, request.key).is_none()
        {
            keys.insert(request.key);
        }
        self.relay_event(lsn, request, run);
    }

    pub(super) fn reply(
        &mut self,
        query: Query,
        outcome: Outcome,
        value: u32,
        run: &mut dyn Runtime,
    ) {
        if query.request.verb.mutates() {
            run.note_seen(query.task, self.log.session_position());
        }
        run.reply(query.task, outcome, value);
        self.store_response(&query.request, outcome, run);
    }

    /// Fails the pending responses, because a demoted primary cannot know whether its unacknowledged records will survive.
    pub(super) fn fail_completions(&mut self, run: &mut dyn Runtime) {
        for (_, completion) in std::mem::take(&mut self.completions) {
            if let Completion::Reply(query, ..) = completion {
                self.reply(query, Outcome::Deposed, 0, run);
            }
        }
    }
}
