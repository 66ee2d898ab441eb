//! Attributes database commits and the runs of handlers to the saga steps that caused them.

use netsplit_base::time::Instant;
use netsplit_machines::transactions::saga::IdempotencyKey;

use super::Recording;
use crate::protocols::saga::pairing::Procedure;

/// A transaction that a saga step has called, with all its retries.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct SagaWrite {
    /// Identifies the saga and the step that ran the transaction.
    pub step: IdempotencyKey,
    /// True if the transaction belongs to the step's compensation; false if it belongs to the action.
    pub compensates: bool,
    /// The named database transaction that was called.
    pub procedure: Procedure,
    /// A `(database node index, commit number)` pair for each commit, including commits that were lost later.
    pub commits: Vec<(u16, u32)>,
}

/// A handler of a service that has run to its end for a saga step, even if its caller had given up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HandlerRun {
    /// The saga and its step.
    pub step: IdempotencyKey,
    /// True if the run belongs to the step's compensation.
    pub compensates: bool,
    /// Index of the service's node.
    pub node: u16,
    /// The id of the endpoint that the call named; 0 for none.
    pub endpoint: u16,
    /// The number of earlier calls of the handler in one execution of the step. A retry has the number of the call that it repeats.
    pub occurrence: u32,
    /// The time of the response.
    pub at: Instant,
}

/// The runs of handlers for all saga steps, ordered by step and then by time.
pub fn handler_runs(recording: &Recording) -> &[HandlerRun] {
    &recording.unfinished.handler_runs
}

/// The steps whose last attempt to compensate has failed, in order.
pub fn failed_compensations(recording: &Recording) -> &[IdempotencyKey] {
    &recording.unfinished.failed_compensations
}

/// The index of a step's transaction among those that its database declares.
pub fn transaction_index(write: &SagaWrite) -> u32 {
    write.procedure.index
}

/// The steps that are undone only because their rejected compensation was retried until the action had arrived.
pub fn overtaken_steps(recording: &Recording) -> &[IdempotencyKey] {
    &recording.unfinished.overtaken_steps
}

impl Recording {
    /// The transactions of all saga steps, ordered by step.
    #[doc(hidden)]
    pub fn saga_writes(&self) -> &[SagaWrite] {
        &self.unfinished.saga_writes
    }
}
