//! The commit path, which every option shares.
//!
//! ```text
//! plain write --+                                                   +--> reply, store the idempotency key
//! transaction --+--> append one record --> wait until acknowledged --+--> hand the event to the outbox relay
//! 2PC branch  --+                                                   +--> answer the coordinator
//! ```
//!
//! Nothing leaves the primary before every record that it may depend on is durable. That includes aborts and read-only transactions.
//! As in PostgreSQL, a transaction keeps its locks, and its writes stay invisible, until its record is acknowledged.

use std::rc::Rc;

use netsplit_engine::driver::Runtime;
use netsplit_engine::packet::Request;
use netsplit_engine::protocols::saga::commands::Sender;
use netsplit_engine::vocabulary::{Observed, Outcome, written_by};
use netsplit_machines::transactions::two_phase::Answer;

use super::wal::{Committed, Lsn, Record};
use super::{DatabaseDriver, Query};

/// An effect that waits for the log.
#[derive(Clone, Copy)]
pub(super) enum Completion {
    Observe(Observed),
    /// The oldest committing transaction releases its locks.
    Unlock,
    Reply(Query, Outcome, u32),
    Answer(Sender, Answer),
    /// The write of a request is durable in this record.
    Stored(Lsn, Request),
}

impl DatabaseDriver {
    /// Logs a commit. `then` takes place once it is acknowledged.
    pub(super) fn commit(
        &mut self,
        committed: Committed,
        mut observations: Vec<Observed>,
        then: Completion,
        run: &mut dyn Runtime,
    ) {
        let (request, changes_data) = (committed.request, committed.changes_data());
        if changes_data && self.settings.observes_rows {
            self.writes += 1;
            observations.push(Observed::Stored {
                key: request.key,
                value: committed.value.unwrap_or(written_by(request.request)),
                timestamp: self.writes,
                coordinator: 0,
            });
        }
        let holds_locks = !committed.writes.is_empty();
        let record = Rc::new(Record::Committed(committed));
        let lsn = self.log.append(record, observations, run);
        if holds_locks {
            self.when_acknowledged(Completion::Unlock, run);
        }
        self.when_acknowledged(then, run);
        if changes_data {
            self.when_acknowledged(Completion::Stored(lsn, request), run);
        }
    }

    /// Holds an effect back until all records so far are acknowledged.
    pub(super) fn when_acknowledged(&mut self, completion: Completion, run: &mut dyn Runtime) {
        let last = self.log.last();
        if last == self.log.acknowledged() {
            self.complete(completion, run);
        } else {
            self.completions.push_back((last, completion));
        }
    }

    pub(super) fn acknowledged(&mut self, run: &mut dyn Runtime) {
        let acknowledged = self.log.acknowledged();
        while let Some((lsn, _)) = self.completions.front()
            && *lsn <= acknowledged
            && let Some((lsn, completion)) = self.completions.pop_front()
        {
            self.log.expose(lsn, run);
            self.complete(completion, run);
        }
        self.log.expose(acknowledged, run);
    }

    pub(super) fn complete(&mut self, completion: Completion, run: &mut dyn Runtime) {
        match completion {
            Completion::Observe(observed) => run.observe(observed),
            Completion::Unlock => self.database.finish_commit(),
            Completion::Reply(query, outcome, value) => self.reply(query, outcome, value, run),
            Completion::Answer(coordinator, answer) => {
                self.settings.coordinators.answer(coordinator, answer, run);
            }
            Completion::Stored(lsn, request) => self.stored(lsn, request, run),
        }
    }

    pub(super) fn stored(&mut self, lsn: Lsn, request: Request, run: &mut dyn Runtime) {
        if let Some(keys) = &mut self.keys
            && self
                .log
                .wal()
                .value(self.recovered.head, request.key)
                .is_none()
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
            run.note_seen(query.task, self.log.position());
        }
        run.reply(query.task, outcome, value);
        self.store_response(&query.request, outcome, run);
    }

    /// A demoted primary cannot know whether its unacknowledged records survive.
    pub(super) fn fail_completions(&mut self, run: &mut dyn Runtime) {
        for (_, completion) in std::mem::take(&mut self.completions) {
            if let Completion::Reply(query, ..) = completion {
                self.reply(query, Outcome::Deposed, 0, run);
            }
        }
    }
}
