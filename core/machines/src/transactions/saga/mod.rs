//! A saga is a transaction split into steps, each with a compensation: either all steps complete, or the completed ones are
//! compensated in reverse order.
//!
//! ```text
//! orchestrator                     A: debit 100   B: credit 100          log of the orchestrator
//!   | Act (7, 0) debit ------------->|              |                    Begun 7: steps
//!   |<---------------- Acted (7, 0) -|              |                    Done 7, 0
//!   | Act (7, 1) credit ------------------------->  |                    (the last Done ends the saga)
//!   |<------------------------------ Refused (7, 1) |                    Aborted 7: 1 left
//!   | Compensate (7, 0) credit ----->|              |
//!   |<---------- Compensated (7, 0) -|              |                    Compensated 7, 0: none left, ended
//! ```
//!
//! Every command carries the idempotency key (saga, step), and a participant repeats its first reply to a duplicate, so the
//! orchestrator can retry until it gets a reply. A log record is durable before the resulting commands are sent, so the log
//! shows where to resume after a crash. An action without a reply may or may not have happened, so it is compensated
//! too. A participant that receives the compensation first rejects the late action.
//!
//! Steps may be joined to run in parallel, and the next step waits for all of them. [`UndoPolicy`] decides from each step's state whether it
//! is compensated, alone or in parallel.
//!
//! Use it where a change spans services without a shared database and locks cannot be held for long. It gives up isolation:
//! other transactions see the money missing from A before it reaches B or is refunded. Every step also needs a compensation that
//! cannot fail, so here a compensation may overdraw an account. A compensation can still time out, and an orchestrator that
//! gives up then leaves the saga partly applied: [`SagaSettings::compensations`].
//!
//! Source: Garcia-Molina and Salem 1987, "Sagas", on logging the begin of the saga, the end of each transaction, the
//! abort and the end of each compensation; on backward recovery (compensate) and forward recovery (continue: a crash of
//! the orchestrator alone never aborts a saga). Keys and orchestration: Richardson 2018, "Microservices Patterns",
//! chapter 4.

mod orchestrator;
mod participant;
mod settings;
#[cfg(test)]
mod tests;
mod undo;

pub use orchestrator::{Input, Orchestrator, Output, Phase, Record, SagaState};
pub use participant::{Command, Effect, Entry, Participant, ParticipantOutput, transfer};
pub use settings::SagaSettings;
pub use undo::UndoPolicy;

/// The idempotency key of a saga command, by which participants detect duplicates.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct IdempotencyKey {
    /// The saga ID. The client chooses it, and reuses it when retrying.
    pub saga: u64,
    /// Zero-based index of the step within the saga.
    pub step: u32,
}

/// A saga step: a participant, an action and its compensation. `C` is the participants' command type.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Step<C> {
    /// ID of the participant service that executes the step.
    pub participant: u32,
    /// The command that performs the step.
    pub action: C,
    /// The command that undoes the action.
    pub compensation: C,
    /// True if this step runs in parallel with the previous step. The two steps' compensations then also run in parallel.
    #[doc(alias = "parallel")]
    pub joined: bool,
}

/// A saga command, sent from the orchestrator to a participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SagaCommand<C> {
    /// Asks the participant to execute a step's action, at most once per idempotency key.
    Act {
        /// The idempotency key.
        key: IdempotencyKey,
        /// The command that performs the step.
        command: C,
    },
    /// Asks the participant to undo a step's action. If the action has not arrived yet, the participant rejects it on arrival.
    Compensate {
        /// The idempotency key of the action to undo.
        key: IdempotencyKey,
        /// The compensating command, which undoes the step.
        command: C,
    },
}

/// A participant's reply to a saga command.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum CommandReply {
    /// The action succeeded.
    Acted(IdempotencyKey),
    /// The action was rejected, and will never be executed.
    Refused(IdempotencyKey),
    /// The step is compensated: its action was undone, or was never executed.
    Compensated(IdempotencyKey),
}

impl<C> SagaCommand<C> {
    /// The command's idempotency key.
    pub fn key(&self) -> IdempotencyKey {
        match self {
            Self::Act { key, .. } | Self::Compensate { key, .. } => *key,
        }
    }
}

impl CommandReply {
    /// The idempotency key of the command that this reply belongs to.
    pub fn key(self) -> IdempotencyKey {
        match self {
            Self::Acted(key) | Self::Refused(key) | Self::Compensated(key) => key,
        }
    }
}

/// Outcome of a saga.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SagaOutcome {
    /// Every step succeeded.
    Completed,
    /// The saga aborted, and every executed step was undone by its compensation.
    Compensated,
}

/// The orchestrator's response to the client that started a saga.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SagaReply {
    /// The saga completed or was fully compensated.
    Ended(SagaOutcome),
    /// A compensation ran out of attempts, so the saga may be partly applied.
    GivenUp,
}

impl SagaOutcome {
    /// True if this outcome matches the participants' records, given as one item per step. After `Completed` every step must be in effect, and
    /// after `Compensated` no step may be.
    pub fn agrees_with(self, steps: impl IntoIterator<Item = Option<Effect>>) -> bool {
        let mut steps_in_effect = steps.into_iter().map(|effect| effect == Some(Effect::Acted));
        match self {
            Self::Completed => steps_in_effect.all(|in_effect| in_effect),
            Self::Compensated => !steps_in_effect.any(|in_effect| in_effect),
        }
    }
}
