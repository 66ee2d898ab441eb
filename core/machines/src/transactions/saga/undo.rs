//! The rule that decides which steps of an aborted saga are compensated, and when.

/// What the orchestrator knows about a step that it has started.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum StepState {
    Running,
    Done,
    /// The step has had no effect. After a recovery, this also stands for any other step that needs no compensation.
    Rejected,
    /// The step has failed without a rejection, so it may have taken effect.
    Unknown,
}

/// The choices in which saga frameworks differ when a saga aborts.
///
/// | state of a step | compensated |
/// |---|---|
/// | not started, or rejected | no |
/// | done | yes |
/// | unknown, or still running | if `compensates_unknown` |
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct UndoPolicy {
    /// Delays compensation until no step is running. Default: no.
    pub waits_for_steps: bool,
    /// Compensates a step whose outcome is unknown. Without this, a saga is not atomic. Default: yes.
    pub compensates_unknown: bool,
}

impl Default for UndoPolicy {
    fn default() -> Self {
        Self { waits_for_steps: false, compensates_unknown: true }
    }
}

impl UndoPolicy {
    pub(super) fn compensates(self, state: StepState) -> bool {
        match state {
            StepState::Done => true,
            StepState::Rejected => false,
            StepState::Running | StepState::Unknown => self.compensates_unknown,
        }
    }
}
