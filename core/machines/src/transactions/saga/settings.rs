//! The settings of a saga orchestrator.

use netsplit_base::time::Span;

use super::UndoPolicy;

/// The timeouts, retry limits and undo policy of a saga [`Orchestrator`](super::Orchestrator).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SagaSettings {
    /// Timeout of the first attempt. It doubles with each retry, and up to 50% jitter is added. Default: 1 s.
    pub timeout: Span,
    /// Maximum timeout, before jitter. Default: 30 s.
    pub longest: Span,
    /// Maximum number of attempts of a step's action before the saga is aborted, at least 1. Default: 5.
    pub attempts: u32,
    /// Maximum number of attempts of a compensation before the orchestrator gives up, leaving the saga partly applied. Default: `None`, for no
    /// limit.
    pub compensations: Option<u32>,
    /// Which steps of an aborted saga are compensated, and when.
    pub undo: UndoPolicy,
}

impl Default for SagaSettings {
    fn default() -> Self {
        Self {
            timeout: Span::from_millis(1_000),
            longest: Span::from_millis(30_000),
            attempts: 5,
            compensations: None,
            undo: UndoPolicy::default(),
        }
    }
}

impl SagaSettings {
    pub(super) fn gives_up_after(self, attempt: u32) -> bool {
        self.compensations.is_some_and(|limit| attempt >= limit)
    }
}
