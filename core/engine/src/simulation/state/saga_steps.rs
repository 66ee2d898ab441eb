//! What the callees of saga steps have executed. Verdicts rely on this, never on the orchestrator's view.
//!
//! An idempotent callee records each step's key in storage that its replicas share:
//!
//! ```text
//! recorded       action               compensation
//! nothing        runs                 is only recorded
//! running        conflict             conflict
//! interrupted    runs again           runs, unless the action was a transaction, which has rolled back
//! applied        succeeds again       runs
//! rejected       is declined again    is only recorded
//! compensated    is declined          succeeds again
//! ```

use std::collections::BTreeMap;

use netsplit_machines::transactions::saga::{Effect, Key};

use crate::driver::TaskId;
use crate::packet::CallId;
use crate::protocols::saga::{StepCall, is_rejection};
use crate::vocabulary::Outcome;

/// Empty unless a saga has steps that are calls.
#[derive(Default)]
pub(crate) struct SagaSteps {
    /// Includes ended calls, whose requests may still arrive.
    calls: BTreeMap<CallId, StepCall>,
    steps: BTreeMap<Key, StepState>,
}

/// The history of one step.
#[derive(Default)]
pub(crate) struct StepState {
    /// The number of calls of the action, and of the compensation.
    calls: [u32; 2],
    /// The tasks that have started and not finished, including those lost in a crash.
    pub(crate) running: Vec<TaskId>,
    /// True once the action, or the compensation, has started.
    started: [bool; 2],
    /// True once the action, or the compensation, has succeeded.
    succeeded: [bool; 2],
    is_rejected: bool,
}

impl SagaSteps {
    #[inline]
    pub(crate) fn is_empty(&self) -> bool {
        self.calls.is_empty()
    }

    pub(crate) fn len(&self) -> u64 {
        self.calls.len() as u64
    }

    /// Counts a call, and returns the number of earlier calls of the same action or compensation.
    pub(crate) fn count(&mut self, call: &StepCall) -> u32 {
        let calls = &mut self.steps.entry(call.key).or_default().calls;
        let count = &mut calls[usize::from(call.compensates)];
        *count += 1;
        *count - 1
    }

    pub(crate) fn insert(&mut self, id: CallId, call: StepCall) {
        self.calls.insert(id, call);
    }

    pub(crate) fn call(&self, id: CallId) -> Option<StepCall> {
        self.calls.get(&id).copied()
    }

    pub(crate) fn get_mut(&mut self, id: CallId) -> Option<(StepCall, &mut StepState)> {
        let call = self.call(id)?;
        Some((call, self.steps.get_mut(&call.key)?))
    }
}

impl StepState {
    /// Starts a task, or returns the response of an idempotent callee that does not run it, with any new effect.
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
        self.running.push(task);
        self.started[usize::from(call.compensates)] = true;
        None
    }

    /// True if a compensation has succeeded without running.
    pub(crate) fn has_skipped_compensation(&self) -> bool {
        self.succeeded[1] && !self.started[1]
    }

    fn deduplicate(&mut self, call: &StepCall) -> Option<(Outcome, Option<Effect>)> {
        let [applied, compensated] = self.succeeded;
        if !self.running.is_empty() {
            return Some((Outcome::Conflict, None));
        }
        if !call.compensates {
            let is_closed = compensated || self.started[1] || self.is_rejected;
            let outcome = if is_closed {
                Outcome::Declined
            } else {
                Outcome::Success
            };
            return (is_closed || applied).then_some((outcome, None));
        }
        if compensated {
            return Some((Outcome::Success, None));
        }
        let is_interrupted =
            self.started[0] && !self.is_rejected && call.step.action.transaction.is_none();
        if applied || is_interrupted {
            return None;
        }
        self.succeeded[1] = true;
        Some((Outcome::Success, Some(Effect::Compensated)))
    }

    /// Ends a task and returns its effect. A callee that `deduplicates` by itself has only replayed any further success.
    pub(crate) fn finish(
        &mut self,
        task: TaskId,
        call: &StepCall,
        outcome: Outcome,
        deduplicates: bool,
    ) -> Option<Effect> {
        let index = self.running.iter().position(|other| *other == task)?;
        self.running.swap_remove(index);
        if outcome.is_success() {
            let succeeded = &mut self.succeeded[usize::from(call.compensates)];
            let is_replay = std::mem::replace(succeeded, true) && deduplicates;
            let effect = if call.compensates {
                Effect::Compensated
            } else {
                Effect::Acted
            };
            return (!is_replay).then_some(effect);
        }
        let rejects = !call.compensates && is_rejection(outcome) && self.succeeded == [false; 2];
        self.is_rejected |= rejects;
        rejects.then_some(Effect::Refused)
    }
}
