//! Idempotency keys of stores and databases, see [`netsplit_machines::transactions::idempotency`].

use netsplit_base::collections::SortedSet;
use netsplit_base::time::Instant;
use netsplit_engine::driver::{Runtime, TaskId};
use netsplit_engine::vocabulary::{Observed, Outcome};
use netsplit_machines::transactions::idempotency::{Admission, IdempotencyKeys, Overlap};

use super::params::{self, Idempotency};

/// The idempotency keys of one process.
#[derive(Clone)]
pub(crate) struct Deduplicator<K> {
    settings: Idempotency,
    known_keys: IdempotencyKeys<K, TaskId, Outcome>,
    /// Every write that was acknowledged and not lost. Used only to count duplicates that the idempotency keys miss.
    acknowledged_writes: SortedSet<K>,
}

impl<K: Ord + Copy> Deduplicator<K> {
    pub(crate) fn new(settings: Idempotency) -> Self {
        Self {
            settings,
            known_keys: IdempotencyKeys::default(),
            acknowledged_writes: SortedSet::new(),
        }
    }

    /// True if a write must be executed. A duplicate gets its response now or later instead.
    pub(crate) fn admit_write(&mut self, task: TaskId, key: K, run: &mut dyn Runtime) -> bool {
        let overlap = match self.settings.overlap {
            params::Overlap::Wait => Overlap::Wait,
            params::Overlap::Refuse => Overlap::Refuse,
            params::Overlap::Ignore => Overlap::Ignore,
        };
        match self.known_keys.admit(run.local_now(), key, task, overlap) {
            Admission::Runs => return true,
            Admission::Waits => {}
            Admission::Busy => run.reply(task, Outcome::ServiceUnavailable, 0),
            Admission::Done(outcome) => run.reply(task, outcome, 0),
        }
        run.note_deduplicated(task);
        false
    }

    /// Stores the outcome of an executed write, with its session position (0 if none).
    pub(crate) fn record_outcome(
        &mut self,
        key: K,
        request: u32,
        (outcome, position): (Outcome, u32),
        run: &mut dyn Runtime,
    ) {
        if outcome.is_success() && !self.acknowledged_writes.insert(key) {
            run.observe(Observed::Repeated { request });
        }
        let retry_response = self.retry_response(outcome);
        // A failed compare-and-set may be retried with another expected value.
        let expires_at = outcome.is_success().then(|| run.local_now() + self.settings.lasts);
        for task in self.known_keys.finish(key, retry_response, expires_at) {
            run.note_seen(task, position);
            run.reply(task, retry_response, 0);
        }
    }

    /// The response to a retry.
    fn retry_response(&self, outcome: Outcome) -> Outcome {
        if self.settings.answers { outcome } else { Outcome::Conflict }
    }

    /// Checks the retry of a write that committed at local time `at`, before the last recovery. If its idempotency key is still valid, responds and
    /// returns false.
    pub(crate) fn admit_recovered_write(
        &mut self,
        task: TaskId,
        key: K,
        at: Instant,
        run: &mut dyn Runtime,
    ) -> bool {
        self.acknowledged_writes.insert(key);
        let is_known = self.settings.durable && run.local_now() < at + self.settings.lasts;
        if is_known {
            run.reply(task, self.retry_response(Outcome::Success), 0);
            run.note_deduplicated(task);
        }
        !is_known
    }

    /// Drops the keys that do not survive a crash. `log` holds the durable writes.
    pub(super) fn crash(&mut self, log: &[K]) {
        let log: SortedSet<_> = log.iter().collect();
        self.acknowledged_writes.retain(|record| log.contains(record));
        let is_durable = self.settings.durable;
        self.known_keys.crash(|record| is_durable && log.contains(record));
    }
}
