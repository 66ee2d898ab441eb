//! The idempotency keys of saga steps.
//!
//! An idempotent callee records each step's key in storage that its replicas share:
//!
//! ```text
//! recorded       action               compensation
//! nothing        runs                 is only recorded
//! running        conflict             conflict
//! interrupted    runs again           runs
//! applied        succeeds again       runs
//! rejected       is declined again    is only recorded
//! compensated    is declined          succeeds again
//! ```
//!
//! This table decides whether a handler runs. [`barrier`] then decides whether each of the handler's database transactions runs.

mod barrier;
mod handlers;

use netsplit_base::collections::{SortedMap, UnorderedMap};
use netsplit_base::random::RandomKey;
use netsplit_machines::transactions::saga::{Effect, IdempotencyKey};

use self::barrier::{Barrier, WriteId};
use self::handlers::HandlerLog;
use crate::driver::TaskId;
use crate::packet::{CallId, Request};
use crate::protocols::saga::pairing::Pairings;
use crate::protocols::saga::{StepCall, is_rejection};
use crate::recording::accesses::AccessId;
use crate::vocabulary::Outcome;

/// The idempotency state of saga steps. Empty unless a saga calls services or databases.
#[derive(Clone, Default)]
pub(crate) struct SagaSteps {
    /// The saga step of each call. Includes ended calls, whose requests may still arrive.
    context_by_call: UnorderedMap<CallId, StepContext>,
    /// In the order of their first calls.
    steps: Vec<StepState>,
    step_ids: SortedMap<IdempotencyKey, StepId>,
    pairings: Pairings,
    /// The newest timeline (leadership epoch) of each database, by node index.
    timelines: SortedMap<u16, u32>,
}

/// An index into [`SagaSteps::steps`].
#[derive(Clone, Copy)]
pub(crate) struct StepId(usize);

/// The saga step that a call belongs to. It propagates to downstream calls like a request header.
#[derive(Clone, Copy)]
struct StepContext {
    step: StepCall,
    id: StepId,
    /// The attempt whose handler caused the call; `None` for the orchestrator's own call, even if a proxy forwards it.
    execution: Option<(CallId, u16)>,
    /// The write transaction that the call runs, if any.
    write: Option<WriteId>,
    /// The access of a plain write.
    access: Option<AccessId>,
}

/// The history of one step.
#[derive(Clone, Default)]
pub(crate) struct StepState {
    /// The number of calls so far, as `[action, compensation]`.
    call_counts: [u32; 2],
    /// The tasks that have started and not finished, including those lost in a crash.
    pub(crate) running_tasks: Vec<TaskId>,
    /// Whether the `[action, compensation]` has started.
    started: [bool; 2],
    /// Whether the `[action, compensation]` has succeeded.
    succeeded: [bool; 2],
    is_rejected: bool,
    /// True if the compensation was rejected before the action had succeeded.
    was_undo_early: bool,
    /// True if the compensation's last attempt that has ended was no success.
    has_undo_failed: bool,
    barrier: Barrier,
    handlers: HandlerLog,
}

/// The position of a call's lineage (retry identity) among those of the earlier calls. A new lineage is appended.
fn occurrence(known: &mut Vec<RandomKey>, lineage: RandomKey) -> usize {
    known.iter().position(|other| *other == lineage).unwrap_or_else(|| {
        known.push(lineage);
        known.len() - 1
    })
}

impl SagaSteps {
    #[inline]
    pub(crate) fn is_empty(&self) -> bool {
        self.context_by_call.is_empty()
    }

    pub(crate) fn len(&self) -> u64 {
        self.context_by_call.len() as u64
    }

    /// The id of a step, which is added if it is new.
    pub(crate) fn register(&mut self, key: IdempotencyKey) -> StepId {
        *self.step_ids.entry(key).or_insert_with(|| {
            self.steps.push(StepState::default());
            StepId(self.steps.len() - 1)
        })
    }

    /// The steps in the order of their keys.
    fn in_order(&self) -> impl Iterator<Item = (IdempotencyKey, &StepState)> {
        self.step_ids.iter().map(|(key, id)| (*key, &self.steps[id.0]))
    }

    /// Counts a call, and returns the number of earlier calls of the same action or compensation.
    pub(crate) fn count_call(&mut self, id: StepId, call: &StepCall) -> u32 {
        let step = &mut self.steps[id.0];
        let count = &mut step.call_counts[usize::from(call.compensates)];
        // A compensation without a timeout is called again while it is still in flight.
        step.has_undo_failed |= call.compensates && *count > 0;
        *count += 1;
        *count - 1
    }

    /// Registers a call of the orchestrator.
    pub(crate) fn insert(&mut self, call: CallId, id: StepId, step: StepCall) {
        let context = StepContext { step, id, execution: None, write: None, access: None };
        self.context_by_call.insert(call, context);
    }

    /// Passes the step of a request, if it has one, to a call that the request causes.
    pub(crate) fn propagate(&mut self, request: &Request, id: CallId, is_forwarded: bool) {
        if let Some(mut context) = self.context_by_call.get(&request.call).copied() {
            if !is_forwarded {
                let attempt = (request.call, request.attempt);
                context.execution.get_or_insert(attempt);
            }
            self.context_by_call.insert(id, StepContext { access: None, ..context });
        }
    }

    pub(crate) fn set_access(&mut self, id: CallId, access: AccessId) {
        if let Some(context) = self.context_by_call.get_mut(&id) {
            context.access = Some(access);
        }
    }

    /// The access of a step's plain write, even after its call has ended.
    pub(crate) fn access_of(&self, id: CallId) -> Option<AccessId> {
        self.context_by_call.get(&id)?.access
    }

    /// The saga step that a call belongs to, directly or as a downstream call.
    pub(crate) fn step_of(&self, id: CallId) -> Option<StepCall> {
        self.context_by_call.get(&id).map(|context| context.step)
    }

    /// The steps that are undone only because their rejected compensation was retried until the action had arrived.
    pub(crate) fn overtaken(&self) -> Vec<IdempotencyKey> {
        let steps =
            self.in_order().filter(|(_, step)| step.was_undo_early && step.succeeded == [true; 2]);
        steps.map(|(key, _)| key).collect()
    }

    /// Notes the outcome of a call or of one of its attempts, if it is a compensation.
    #[cold]
    pub(crate) fn note_outcome(&mut self, id: CallId, outcome: Outcome) {
        if let Some((_, step)) = self.direct_step_mut(id).filter(|(call, _)| call.compensates) {
            step.has_undo_failed = !outcome.is_success();
        }
    }

    /// The steps whose last attempt to compensate has failed.
    pub(crate) fn failed_compensations(&self) -> Vec<IdempotencyKey> {
        self.in_order().filter(|(_, step)| step.has_undo_failed).map(|(key, _)| key).collect()
    }

    /// The saga step that a call executes directly, with its state; `None` for downstream calls made by the step's handler.
    pub(crate) fn direct_step_mut(&mut self, id: CallId) -> Option<(StepCall, &mut StepState)> {
        let context =
            self.context_by_call.get(&id).filter(|context| context.execution.is_none())?;
        Some((context.step, &mut self.steps[context.id.0]))
    }
}

impl StepState {
    /// Registers a task that executes the step, and returns `None`. If an idempotent callee skips the task instead, returns the response and any
    /// change to the step's state.
    pub(crate) fn start(
        &mut self,
        task: TaskId,
        call: &StepCall,
    ) -> Option<(Outcome, Option<Effect>)> {
        if call.step.idempotent
            && let Some(response) = self.deduplicate(call)
        {
            return Some(response);
        }
        self.running_tasks.push(task);
        self.started[usize::from(call.compensates)] = true;
        None
    }

    /// True if a compensation has succeeded without running.
    fn has_skipped_compensation(&self) -> bool {
        self.succeeded[1] && !self.started[1]
    }

    /// True if the action may no longer take effect.
    fn is_action_blocked(&self) -> bool {
        self.succeeded[1] || self.started[1] || self.is_rejected
    }

    fn deduplicate(&mut self, call: &StepCall) -> Option<(Outcome, Option<Effect>)> {
        let [is_applied, is_compensated] = self.succeeded;
        if !self.running_tasks.is_empty() {
            return Some((Outcome::Conflict, None));
        }
        if !call.compensates {
            let is_closed = self.is_action_blocked();
            let outcome = if is_closed { Outcome::Declined } else { Outcome::Success };
            return (is_closed || is_applied).then_some((outcome, None));
        }
        if is_compensated {
            return Some((Outcome::Success, None));
        }
        if is_applied || self.started[0] && !self.is_rejected {
            return None;
        }
        self.succeeded[1] = true;
        Some((Outcome::Success, Some(Effect::Compensated)))
    }

    /// Ends a task and returns its effect on the step. If the callee `deduplicates` requests itself, a repeated success is only a replay and has no
    /// effect.
    pub(crate) fn finish(
        &mut self,
        task: TaskId,
        call: &StepCall,
        outcome: Outcome,
        deduplicates: bool,
    ) -> Option<Effect> {
        let index = self.running_tasks.iter().position(|other| *other == task)?;
        self.running_tasks.swap_remove(index);
        if outcome.is_success() {
            let succeeded = &mut self.succeeded[usize::from(call.compensates)];
            let is_replay = std::mem::replace(succeeded, true) && deduplicates;
            let effect = if call.compensates { Effect::Compensated } else { Effect::Acted };
            return (!is_replay).then_some(effect);
        }
        self.was_undo_early |= call.compensates && is_rejection(outcome) && !self.succeeded[0];
        let is_step_rejected =
            !call.compensates && is_rejection(outcome) && self.succeeded == [false; 2];
        self.is_rejected |= is_step_rejected;
        is_step_rejected.then_some(Effect::Refused)
    }
}
