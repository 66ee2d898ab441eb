//! The `idempotency` option. A write's idempotency key is part of its commit record, so the key survives exactly when the write does.

use netsplit_engine::driver::Runtime;
use netsplit_engine::packet::Request;
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::{NO_REQUEST, Outcome, written_by};

use super::wal::CommitLookupKey;
use super::{DatabaseDriver, Query};

/// Identifies a write across retries. All attempts have the same key, value, transaction and saga step.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct IdempotencyKey {
    key: u32,
    value: u32,
    transaction: Option<u32>,
    /// The step of a saga, and whether the write compensates it. Several steps may run the same transaction.
    saga_step: Option<(u32, bool)>,
}

impl IdempotencyKey {
    /// The key of a request; `None` for reads and for transactions without a client request.
    pub(super) fn of(request: &Request, run: &dyn Runtime) -> Option<Self> {
        let (value, transaction) = match request.payload() {
            Payload::Transaction(_) if request.request == NO_REQUEST => return None,
            Payload::Transaction(command) => {
                (written_by(request.request), Some(command.transaction))
            }
            _ => (request.written(), None),
        };
        let step = run.saga_step(request);
        request.verb.mutates().then_some(Self {
            key: request.key,
            value,
            transaction,
            saga_step: step.map(|call| (call.key.step, call.compensates)),
        })
    }
}

impl DatabaseDriver {
    /// True if a write is to be executed. A retry gets the response of the first attempt instead, now or later.
    pub(super) fn is_first_attempt(&mut self, query: Query, run: &mut dyn Runtime) -> bool {
        let Some(keys) = &mut self.idempotency else {
            return true;
        };
        let Some(key) = IdempotencyKey::of(&query.request, run) else {
            return true;
        };
        run.note_seen(query.task, self.log.session_position());
        let wal = self.log.wal();
        let earlier_commit =
            wal.find_commit(self.promotion_checkpoint.head, CommitLookupKey::Idempotency(key));
        earlier_commit
            .is_none_or(|commit| keys.admit_recovered_write(query.task, key, commit.at, run))
            && keys.admit_write(query.task, key, run)
    }

    pub(super) fn store_response(
        &mut self,
        request: &Request,
        outcome: Outcome,
        run: &mut dyn Runtime,
    ) {
        if let Some(keys) = &mut self.idempotency
            && let Some(key) = IdempotencyKey::of(request, run)
        {
            keys.record_outcome(key, request.request, (outcome, self.log.session_position()), run);
        }
    }
}
