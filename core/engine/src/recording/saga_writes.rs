//! Attributes database commits and the runs of handlers to the saga steps that caused them.

use netsplit_base::time::Instant;
use netsplit_machines::transactions::saga::IdempotencyKey;

use crate::protocols::saga::pairing::Procedure;

/// The effects of the saga steps that call services and databases.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SagaEffects {
    /// The transactions of all steps, ordered by step.
    pub writes: Vec<SagaWrite>,
    /// The runs of handlers for all steps, ordered by step and then by time.
    pub handler_runs: Vec<HandlerRun>,
    /// The steps whose last attempt to compensate has failed, in order.
    pub failed_compensations: Vec<IdempotencyKey>,
    /// The steps that are undone only because their rejected compensation was retried until the action had arrived.
    pub overtaken_steps: Vec<IdempotencyKey>,
}

/// A transaction that a saga step has called, with all its retries.
#[derive(Clone, PartialEq, Eq, Debug)]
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
