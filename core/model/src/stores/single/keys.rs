//! Idempotency keys of a store, see [`netsplit_machines::transactions::idempotency`].

use std::collections::BTreeSet;

use netsplit_engine::driver::{Runtime, TaskId};
use netsplit_engine::vocabulary::{Observed, Outcome, written_by};
use netsplit_machines::replication::Record;
use netsplit_machines::transactions::idempotency::{Admission, IdempotencyKeys, Overlap};

use super::params::{self, Idempotency};

/// The keys of a store. Each request writes a value of its own, so its record is its key.
pub(super) struct Keys {
    settings: Idempotency,
    known: IdempotencyKeys<Record, TaskId, Outcome>,
    /// Every write that was confirmed and not lost. The store does not know this; it is there to count what the keys let through.
    confirmed: BTreeSet<Record>,
}

impl Keys {
    pub(super) fn new(settings: Idempotency) -> Self {
        Self {
            settings,
            known: IdempotencyKeys::default(),
            confirmed: BTreeSet::new(),
        }
    }

    /// True if a write is to be carried out; any other is answered, now or later.
    pub(super) fn admits(&mut self, task: TaskId, record: Record, run: &mut dyn Runtime) -> bool {
        let overlap = match self.settings.overlap {
            params::Overlap::Wait => Overlap::Wait,
            params::Overlap::Refuse => Overlap::Refuse,
            params::Overlap::Ignore => Overlap::Ignore,
        };
        match self.known.admit(run.local_now(), record, task, overlap) {
            Admission::Runs => return true,
            Admission::Waits => {}
            Admission::Busy => run.reply(task, Outcome::ServiceUnavailable, 0),
            Admission::Done(outcome) => run.reply(task, outcome, 0),
        }
        false
    }

    /// A write that was carried out has its answer.
    pub(super) fn finish(&mut self, record: Record, outcome: Outcome, run: &mut dyn Runtime) {
        if outcome.is_success() && !self.confirmed.insert(record) {
            let request = record.value.saturating_sub(written_by(0));
            run.observe(Observed::Repeated { request });
        }
        let kept = if self.settings.answers {
            outcome
        } else {
            Outcome::Conflict
        };
        // A compare-and-set that has done nothing may be tried again, with another expectation.
        let until = outcome
            .is_success()
            .then(|| run.local_now() + self.settings.lasts);
        for task in self.known.finish(record, kept, until) {
            run.reply(task, kept, 0);
        }
    }

    /// The process is gone; its disk has this log.
    // Not inlined, so that the page loads it later.
    #[inline(never)]
    pub(super) fn crash(&mut self, log: &[Record]) {
        let log: BTreeSet<_> = log.iter().collect();
        self.confirmed.retain(|record| log.contains(record));
        let is_durable = self.settings.durable;
        self.known
            .crash(|record| is_durable && log.contains(record));
    }
}
