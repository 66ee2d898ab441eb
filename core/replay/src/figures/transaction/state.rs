//! The states of a process in a transaction, and the words for states and messages.

use netsplit_base::panel::Tone;
use netsplit_engine::vocabulary::{CommitmentChange, MessageKind, Observed, SagaChange};
use netsplit_machines::events::Change;
use netsplit_machines::transactions::saga::{Effect, Phase, SagaOutcome};
use netsplit_machines::transactions::two_phase::{BranchState, Decision};
use netsplit_scenario::node_kinds::StepDefect;

use super::Protocol;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum State {
    // Coordinator states.
    Voting,
    DecidedCommit,
    DecidedAbort,
    PresumedAbort,
    // States of an atomic commit participant.
    Prepared,
    PreCommitted,
    VotedNo,
    Committed,
    Aborted,
    Lost,
    // Orchestrator states.
    Running,
    Compensating,
    Completed,
    RolledBack,
    GivenUp,
    // States of a saga participant.
    Done,
    /// A ledger holds several units for one order.
    Duplicated,
    Refused,
    Compensated,
    /// The step contradicts the outcome of its saga.
    Torn(StepDefect),
    /// A step that was applied twice has had its one compensation.
    UndoneOnce,
}

impl State {
    /// The id of the transaction that an observation concerns, and the state that it reports.
    pub(super) fn of(what: Observed) -> Option<(u64, Self)> {
        Some(match what {
            Observed::Commitment { transaction, change } => (transaction, Self::of_commit(change)?),
            Observed::Saga { saga, change } => (saga, Self::of_saga(change)),
            Observed::Order { order, change } => {
                let state = match change {
                    Change::Taken => Self::Done,
                    Change::Refused => Self::Refused,
                    Change::Returned => Self::Compensated,
                    Change::Entered(_) => return None,
                };
                (order.into(), state)
            }
            _ => return None,
        })
    }

    fn of_commit(change: CommitmentChange) -> Option<Self> {
        Some(match change {
            CommitmentChange::Begun { .. } => Self::Voting,
            CommitmentChange::Decided(Decision::Committed) => Self::DecidedCommit,
            CommitmentChange::Decided(Decision::Aborted) => Self::DecidedAbort,
            CommitmentChange::Part { turn, .. } => match turn {
                BranchState::Prepared => Self::Prepared,
                BranchState::PreCommitted => Self::PreCommitted,
                BranchState::Committed => Self::Committed,
                BranchState::Aborted => Self::Aborted,
            },
            CommitmentChange::Lost { .. } => Self::Lost,
            CommitmentChange::Ended { .. } | CommitmentChange::Routed { .. } => return None,
        })
    }

    fn of_saga(change: SagaChange) -> Self {
        match change {
            SagaChange::Phase(Phase::Acting { .. }) => Self::Running,
            SagaChange::Phase(Phase::Compensating { .. }) => Self::Compensating,
            SagaChange::Phase(Phase::Ended(SagaOutcome::Completed)) => Self::Completed,
            SagaChange::Phase(Phase::Ended(SagaOutcome::Compensated)) => Self::RolledBack,
            SagaChange::GivenUp => Self::GivenUp,
            SagaChange::Step { effect, .. } => match effect {
                Effect::Acted => Self::Done,
                Effect::Refused => Self::Refused,
                Effect::Compensated => Self::Compensated,
            },
        }
    }

    pub(super) fn holds_lock(self) -> bool {
        matches!(self, Self::Prepared | Self::PreCommitted)
    }

    pub(super) fn label(self) -> (&'static str, Tone) {
        match self {
            Self::Voting => ("undecided", Tone::Busy),
            Self::DecidedCommit => ("commit logged", Tone::Good),
            Self::DecidedAbort | Self::Aborted => ("aborted", Tone::Plain),
            Self::PresumedAbort => ("presumes abort", Tone::Plain),
            Self::Prepared => ("in doubt, locked", Tone::Busy),
            Self::PreCommitted => ("pre-committed, locked", Tone::Busy),
            Self::VotedNo => ("voted no", Tone::Bad),
            Self::Committed => ("committed", Tone::Good),
            Self::Lost => ("record lost", Tone::Bad),
            Self::Running => ("running steps", Tone::Busy),
            Self::Compensating => ("compensating", Tone::Busy),
            Self::Completed => ("completed", Tone::Good),
            Self::RolledBack | Self::Compensated => ("compensated", Tone::Plain),
            Self::GivenUp => ("abandoned", Tone::Bad),
            Self::Done => ("step committed", Tone::Good),
            Self::Duplicated => ("reserved twice", Tone::Bad),
            Self::Torn(StepDefect::Missing) => ("write missing", Tone::Bad),
            Self::Torn(StepDefect::Repeated) => ("applied twice", Tone::Bad),
            Self::Torn(StepDefect::NotUndone) => ("write stays", Tone::Bad),
            Self::Torn(StepDefect::Late) => ("late write stays", Tone::Bad),
            Self::Torn(StepDefect::Overcompensated) => ("extra undo", Tone::Bad),
            Self::UndoneOnce => ("undone once", Tone::Bad),
            Self::Refused => ("rejected", Tone::Bad),
        }
    }
}

pub(super) fn message_label(kind: MessageKind, protocol: Protocol) -> (&'static str, Tone) {
    match kind {
        MessageKind::Promise => ("yes", Tone::Good),
        MessageKind::Refused if protocol == Protocol::Orchestration => ("rejected", Tone::Bad),
        MessageKind::Refused => ("no", Tone::Bad),
        MessageKind::Acknowledge | MessageKind::Compensated => ("ack", Tone::Plain),
        MessageKind::Inquiry => ("decision?", Tone::Busy),
        MessageKind::Act => ("execute", Tone::Plain),
        MessageKind::Acted => ("done", Tone::Good),
        MessageKind::Compensate => ("compensate", Tone::Busy),
        other => (other.word(), Tone::Plain),
    }
}

/// A sentence on what a message means for its transaction; empty if its name says enough.
pub(super) fn explain_message(kind: MessageKind, protocol: Protocol) -> &'static str {
    match kind {
        MessageKind::Prepare => "It asks the participant to lock its data and vote.",
        MessageKind::Promise => "The participant keeps its lock until it learns the decision.",
        MessageKind::Refused if protocol == Protocol::Orchestration => {
            "The saga must undo its earlier steps."
        }
        MessageKind::Commit => "Every participant has voted yes.",
        MessageKind::Inquiry => "The participant is in doubt.",
        MessageKind::Acted => "The step is committed, and visible to other requests.",
        MessageKind::Compensate => "It asks the participant to undo its step, if that ran.",
        _ => "",
    }
}
