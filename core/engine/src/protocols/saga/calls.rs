//! Saga steps that are ordinary calls, to a service or to a transaction of a database.

use netsplit_base::collections::{IdMap, SortedMap, SortedSet};
use netsplit_base::time::Span;
use netsplit_machines::transactions::saga::{CommandReply, IdempotencyKey};

use crate::driver::OutboundCall;
use crate::packet::TransactionCall;
use crate::payload::Payload;
use crate::vocabulary::{Outcome, Verb, written_by};

/// A saga step whose action and compensation are calls to other nodes.
///
/// An action is one call, whose policies decide on timeouts and retries. If the call fails, the action may have taken effect, so it is
/// compensated unless the callee has rejected it. A compensation is called again until it succeeds or the saga is abandoned.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CallStep {
    /// The call that performs the step.
    pub action: CallTarget,
    /// The compensating call that undoes the step, if there is one.
    pub compensation: Option<CallTarget>,
    /// True if the callee deduplicates by the step's idempotency key.
    pub idempotent: bool,
}

/// The destination of an action or a compensation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CallTarget {
    /// Index of the route (caller-to-callee edge) to the callee.
    pub route: u16,
    /// The id of the callee's named API endpoint; 0 for none.
    pub endpoint: u16,
    /// The index of the transaction, if the callee is a database.
    pub transaction: Option<u32>,
    /// The maximum duration of the call under its timeout, retry and deadline settings; `None` if it has no timeout or deadline.
    pub limit: Option<Span>,
}

/// One call of an action or a compensation.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct StepCall {
    /// The idempotency key of the step.
    pub key: IdempotencyKey,
    /// The definition of the saga step that the call belongs to.
    pub step: CallStep,
    /// The destination of this call: that of the step's action, or of its compensation.
    pub target: CallTarget,
    /// True for a compensation.
    pub compensates: bool,
    /// The data key of the client request that started the saga.
    pub request_key: u32,
}

impl StepCall {
    pub(crate) fn outbound_call(&self, number: u32) -> OutboundCall {
        OutboundCall {
            number,
            route: self.target.route,
            task: None,
            writer: Some(self.key.saga as u32),
            verb: Verb::Write,
            key: self.request_key,
            value: 0,
        }
    }

    pub(crate) fn payload(&self) -> Payload {
        match self.target.transaction {
            Some(transaction) => Payload::Transaction(TransactionCall { transaction, token: 0 }),
            None => Payload::Value(written_by(self.key.saga as u32)),
        }
    }

    /// The report that the state machine receives if this call succeeds.
    pub(super) fn success_report(&self) -> CommandReply {
        if self.compensates {
            CommandReply::Compensated(self.key)
        } else {
            CommandReply::Acted(self.key)
        }
    }
}

/// True if the callee has permanently rejected an action without applying it.
pub(crate) fn is_rejection(outcome: Outcome) -> bool {
    matches!(
        outcome,
        Outcome::Declined
            | Outcome::BadRequest
            | Outcome::Unauthorized
            | Outcome::Forbidden
            | Outcome::NotFound
    )
}

/// The calls that an orchestrator has in flight.
#[derive(Clone, Default)]
pub(super) struct PendingCalls {
    by_number: IdMap<StepCall>,
    /// The id of each step's latest in-flight call.
    latest_by_step: SortedMap<IdempotencyKey, u32>,
    /// The sagas whose command timeout has expired, but that are waiting for a call that has its own timeout.
    pub(super) overdue_sagas: SortedSet<u64>,
    /// Number of calls so far, across restarts.
    started_count: u32,
}

impl PendingCalls {
    /// Registers a call and returns its id.
    pub(super) fn start(&mut self, call: StepCall) -> u32 {
        self.started_count += 1;
        self.by_number.push(self.started_count, call);
        self.latest_by_step.insert(call.key, self.started_count);
        self.started_count
    }

    pub(super) fn finish(&mut self, call_id: u32) -> Option<StepCall> {
        let call = self.by_number.remove(call_id)?;
        if self.latest_by_step.get(&call.key) == Some(&call_id) {
            self.latest_by_step.remove(&call.key);
        }
        Some(call)
    }

    /// The latest call in flight of each step of a saga.
    pub(super) fn of_saga(&self, saga: u64) -> impl Iterator<Item = &StepCall> {
        let key = |step| IdempotencyKey { saga, step };
        let call_ids = self.latest_by_step.range(key(0)..=key(u32::MAX));
        call_ids.filter_map(|(_, call_id)| self.by_number.get(*call_id))
    }

    pub(super) fn clear(&mut self) {
        *self = Self { started_count: self.started_count, ..Self::default() };
    }
}
