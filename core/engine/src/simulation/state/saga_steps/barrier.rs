//! Ensures that each database transaction of an idempotent saga step takes effect at most once, and is compensated only if it committed.
//!
//! This models a subtransaction barrier: a row that holds the step's idempotency key and commits with the transaction. The row survives a crash or
//! failover exactly when the transaction does, even if responses are lost.
//!
//! ```text
//! the transaction      in an action                          in a compensation
//! has committed        succeeds again                        succeeds again
//! may still commit     conflict                              conflict
//! otherwise            runs, unless the step is closed       runs if a transaction that it undoes has committed
//! ```

use netsplit_base::collections::SortedMap;
use netsplit_base::random::RandomKey;

use super::{SagaSteps, StepCall, StepState};
use crate::driver::TaskId;
use crate::packet::CallId;
use crate::plan::Plan;
use crate::protocols::saga::pairing::{Pairing, Procedure, Scope};
use crate::recording::SagaWrite;
use crate::vocabulary::{Outcome, RequestKind};

/// Identifies one transaction of a saga step. The id is the same in every execution of the step's handler.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct WriteId {
    compensates: bool,
    procedure: Procedure,
    /// The number of earlier calls of the same procedure in one execution.
    occurrence: usize,
}

/// An attempt that a primary has begun, and whose outcome is unknown.
#[derive(Clone)]
struct InDoubtAttempt {
    task: TaskId,
    node: u16,
    timeline: u32,
}

#[derive(Clone, Default)]
struct WriteState {
    /// The `(database node index, commit number)` of each commit.
    commits: Vec<(u16, u32)>,
    lost_commits: usize,
    in_doubt: Vec<InDoubtAttempt>,
    /// True once an attempt has been answered with a success without running the transaction.
    was_skipped: bool,
}

type Timelines = SortedMap<u16, u32>;

impl WriteState {
    fn is_committed(&self) -> bool {
        self.commits.len() > self.lost_commits
    }

    /// True if the transaction has not committed, but still may.
    fn is_in_doubt(&self, timelines: &Timelines) -> bool {
        let is_current =
            |attempt: &InDoubtAttempt| timelines.get(&attempt.node) == Some(&attempt.timeline);
        !self.is_committed() && self.in_doubt.iter().any(is_current)
    }
}

/// Identifies the calls of one procedure within one execution of a handler.
type ProcedureCallKey = ((CallId, u16), Procedure);

/// The transactions of one step.
#[derive(Clone, Default)]
pub(super) struct Barrier {
    writes: SortedMap<WriteId, WriteState>,
    /// The lineage (retry identity) of each distinct call, in order. A downstream retry shares the lineage of the call that it repeats.
    lineages: SortedMap<ProcedureCallKey, Vec<RandomKey>>,
}

impl Barrier {
    /// Counts the transactions that match `select`, as `(committed, in doubt)`.
    fn count_transactions(
        &self,
        timelines: &Timelines,
        select: impl Fn(&WriteId) -> bool,
    ) -> (usize, usize) {
        let matching_writes = self.writes.iter().filter(|(id, _)| select(id));
        matching_writes.fold((0, 0), |(committed, in_doubt), (_, write)| {
            (
                committed + usize::from(write.is_committed()),
                in_doubt + usize::from(write.is_in_doubt(timelines)),
            )
        })
    }
}

impl StepState {
    /// Returns the response for a transaction that must be skipped, or `None` if it may run.
    fn skip_outcome(
        &self,
        id: WriteId,
        pairing: &Pairing,
        timelines: &Timelines,
    ) -> Option<Outcome> {
        let write = self.barrier.writes.get(&id)?;
        if write.is_committed() {
            Some(Outcome::Success)
        } else if write.is_in_doubt(timelines) {
            Some(Outcome::Conflict)
        } else if id.compensates {
            self.check_compensation(id.procedure, pairing, timelines)
        } else {
            self.is_action_blocked().then_some(Outcome::Declined)
        }
    }

    fn check_compensation(
        &self,
        procedure: Procedure,
        pairing: &Pairing,
        timelines: &Timelines,
    ) -> Option<Outcome> {
        let compensation = pairing.compensations.get(&procedure)?;
        if compensation.actions.is_empty() {
            return (!self.succeeded[0]).then_some(Outcome::Success);
        }
        let is_action =
            |id: &WriteId| !id.compensates && compensation.actions.contains(&id.procedure);
        let is_equivalent = |id: &WriteId| {
            let is_inverse = id.compensates && compensation.scope == Scope::Commit;
            is_inverse && pairing.compensations.get(&id.procedure) == Some(compensation)
        };
        let (committed_actions, pending_actions) =
            self.barrier.count_transactions(timelines, is_action);
        let (committed_undos, pending_undos) =
            self.barrier.count_transactions(timelines, is_equivalent);
        if pending_actions == 0 && committed_actions <= committed_undos {
            Some(Outcome::Success)
        } else {
            (pending_actions > 0 || committed_actions <= committed_undos + pending_undos)
                .then_some(Outcome::Conflict)
        }
    }
}

impl SagaSteps {
    /// Registers a transaction call, if it belongs to a saga step and writes data.
    pub(crate) fn register_transaction(
        &mut self,
        (id, lineage): (CallId, RandomKey),
        procedure: Procedure,
        (plan, kind): (&Plan, RequestKind),
    ) {
        let Some(context) =
            self.context_by_call.get_mut(&id).filter(|context| context.write.is_none())
        else {
            return;
        };
        let StepCall { key, compensates, .. } = context.step;
        let pairing = self.pairings.get(plan, key, kind);
        if !pairing.actions.contains(&procedure) && !pairing.compensations.contains_key(&procedure)
        {
            return;
        }
        let barrier = &mut self.steps[context.id.0].barrier;
        let occurrence = context.execution.map_or(0, |execution| {
            super::occurrence(barrier.lineages.entry((execution, procedure)).or_default(), lineage)
        });
        let write = WriteId { compensates, procedure, occurrence };
        barrier.writes.entry(write).or_default();
        context.write = Some(write);
    }

    fn write_mut(&mut self, id: CallId) -> Option<&mut WriteState> {
        let context = self.context_by_call.get(&id)?;
        let barrier = &mut self.steps[context.id.0].barrier;
        barrier.writes.get_mut(&context.write?)
    }

    /// Begins a transaction at a primary. Returns the response instead if the barrier forbids running it.
    pub(crate) fn begin_transaction(
        &mut self,
        (id, task): (CallId, TaskId),
        (node, timeline): (u16, u32),
        (plan, kind): (&Plan, RequestKind),
    ) -> Option<Outcome> {
        let context =
            self.context_by_call.get(&id).filter(|context| context.step.step.idempotent)?;
        let pairing = self.pairings.get(plan, context.step.key, kind);
        let state = &self.steps[context.id.0];
        let response = state.skip_outcome(context.write?, pairing, &self.timelines);
        let write = self.write_mut(id)?;
        write.was_skipped |= response == Some(Outcome::Success);
        if response.is_none() {
            write.in_doubt.push(InDoubtAttempt { task, node, timeline });
        }
        response
    }

    /// Ends a task's transaction attempt. Only a deposed primary leaves its transaction in doubt.
    pub(crate) fn end_transaction(&mut self, id: CallId, task: TaskId, outcome: Outcome) {
        if let Some(write) = self.write_mut(id).filter(|_| outcome != Outcome::Deposed) {
            write.in_doubt.retain(|attempt| attempt.task != task);
        }
    }

    pub(crate) fn record_commit(&mut self, id: CallId, node: u16, commit: u32) {
        match self.write_mut(id) {
            // A second failover has restored a commit that the first failover lost.
            Some(write) if commit > 0 && write.commits.contains(&(node, commit)) => {
                write.lost_commits = write.lost_commits.saturating_sub(1);
            }
            Some(write) => write.commits.push((node, commit)),
            None => {}
        }
    }

    /// Records that a crash or failover has lost a commit, and the step's idempotency key with it.
    pub(crate) fn lose_commit(&mut self, id: CallId) {
        let Some(write) = self.write_mut(id) else {
            return;
        };
        write.lost_commits += 1;
        if let Some(context) = self.context_by_call.get(&id) {
            self.steps[context.id.0].succeeded[usize::from(context.step.compensates)] = false;
        }
    }

    pub(crate) fn start_timeline(&mut self, node: u16, timeline: u32) {
        self.timelines.insert(node, timeline);
    }

    /// True if a call may have been answered with a success although its write was skipped.
    pub(crate) fn was_skipped(&mut self, id: CallId) -> bool {
        let step = self.direct_step_mut(id);
        step.is_some_and(|(call, state)| call.compensates && state.has_skipped_compensation())
            || self.write_mut(id).is_some_and(|write| write.was_skipped)
    }

    /// True if a transaction of a step's action has committed, or still may.
    pub(crate) fn may_have_written(&self, call: &StepCall) -> bool {
        let state = self.step_ids.get(&call.key).map(|id| &self.steps[id.0]);
        state.is_some_and(|state| {
            state.barrier.count_transactions(&self.timelines, |id| !id.compensates) != (0, 0)
        })
    }

    /// The commits of every step, for the recording.
    pub(crate) fn writes(&self) -> Vec<SagaWrite> {
        let saga_writes = self.in_order().flat_map(|(step, state)| {
            let writes = state.barrier.writes.iter();
            writes.map(move |(id, write)| SagaWrite {
                step,
                compensates: id.compensates,
                procedure: id.procedure,
                commits: write.commits.clone(),
            })
        });
        saga_writes.collect()
    }
}
