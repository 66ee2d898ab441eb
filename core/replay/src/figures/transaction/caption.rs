//! Explains the state of a transaction in words.

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_machines::transactions::two_phase::CommitProtocol;
use netsplit_scenario::node_kinds::StepDefect;

use super::index::TransactionIndex;
use super::record::TransactionRecord;
use super::state::State;
use super::{Lane, Protocol, torn};
use crate::figures::consensus::{Caption, join_names, outage_label};

/// A transaction at an instant.
struct TransactionView<'a> {
    record: &'a TransactionRecord,
    lanes: &'a [Lane],
    at: Instant,
    outcome: Tone,
    /// True if the coordinator has been down or paused since the transaction began.
    was_interrupted: bool,
}

/// The stage that a transaction has reached.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Preparing,
    PreCommitting,
    Committing,
    Aborting,
    Recovering,
    AwaitingTimeout,
    Blocked,
    Committed,
    Aborted,
    Inconsistent,
    Running,
    PartlyApplied,
    Suspended,
    Compensating,
    Completed,
    Compensated,
    Abandoned,
    Torn,
}

impl Stage {
    fn headline(self) -> &'static str {
        match self {
            Self::Preparing => "Prepare phase",
            Self::PreCommitting => "Pre-commit phase",
            Self::Committing => "Commit phase",
            Self::Aborting => "Aborting",
            Self::Recovering => "Recovery",
            Self::AwaitingTimeout => "In doubt: waiting for a timeout",
            Self::Blocked => "Blocked: in doubt, holding locks",
            Self::Committed => "Committed",
            Self::Aborted => "Aborted",
            Self::Inconsistent => "Atomicity violated",
            Self::Running => "Saga in progress",
            Self::PartlyApplied => "Saga partly applied",
            Self::Suspended => "Saga suspended",
            Self::Compensating => "Saga compensating",
            Self::Completed => "Saga completed",
            Self::Compensated => "Saga compensated",
            Self::Abandoned => "Saga abandoned",
            Self::Torn => "Saga torn",
        }
    }
}

/// A tone, a stage and a reason.
type CaptionParts = (Tone, Stage, String);

pub(super) fn stage_and_caption(
    index: &TransactionIndex,
    record: &TransactionRecord,
    lanes: &[Lane],
    at: Instant,
) -> (Stage, Caption) {
    let was_interrupted =
        index.status_history[record.lane_processes[0] as usize].iter().any(|state| {
            (record.started..=at).contains(&state.since) && outage_label(state.status).is_some()
        });
    let outcome = index.outcome_tone(record, at);
    let view = TransactionView { record, lanes, at, outcome, was_interrupted };
    let (tone, stage, reason) = match index.protocol {
        Protocol::Commit(phases) if view.outcome == Tone::Busy => view.open_commit_caption(phases),
        Protocol::Commit(_) => view.ended_commit_caption(),
        Protocol::Orchestration | Protocol::Choreography => view.saga_caption(index.protocol),
    };
    (stage, Caption::new(tone, stage.headline().to_owned(), reason))
}

impl TransactionView<'_> {
    /// The names of the participants that are in one of these states; empty if none is.
    fn names_in_states(&self, states: &[Option<State>]) -> String {
        let mut names = Vec::new();
        for (process, lane) in self.record.lane_processes.iter().zip(self.lanes) {
            let state = self.record.state_at(*process, self.at);
            if self.record.participants.contains(process) && states.contains(&state) {
                names.push(match &*lane.fault {
                    "" => lane.name.clone(),
                    fault => format!("{} ({fault})", lane.name),
                });
            }
        }
        join_names(&names)
    }

    fn has_reached(&self, state: State) -> bool {
        self.record.has_reached(state, self.at)
    }

    /// True once another replica of the coordinator has sent a message.
    fn is_taken_over(&self) -> bool {
        let record = self.record;
        record.messages.iter().any(|message| {
            message.sent <= self.at
                && message.from != record.lane_processes[0]
                && !record.participants.contains(&message.from)
        })
    }

    fn open_commit_caption(&self, phases: CommitProtocol) -> CaptionParts {
        let lock_holders =
            self.names_in_states(&[Some(State::Prepared), Some(State::PreCommitted)]);
        let non_voters = self.names_in_states(&[None]);
        let coordinator = &self.lanes[0];
        let fault = &coordinator.fault;
        if !fault.is_empty() && !lock_holders.is_empty() && !self.is_taken_over() {
            return if phases == CommitProtocol::Three {
                let reason = format!(
                    "{lock_holders} voted yes, and the coordinator is {fault}. After a timeout, 3PC participants commit or abort without the coordinator."
                );
                (Tone::Busy, Stage::AwaitingTimeout, reason)
            } else {
                let reason = format!(
                    "{lock_holders} voted yes and may neither commit nor abort alone. They hold their locks while the coordinator is {fault}."
                );
                (Tone::Bad, Stage::Blocked, reason)
            };
        }
        let (stage, reason) = if self.has_reached(State::DecidedCommit) {
            (
                Stage::Committing,
                format!(
                    "The coordinator has logged the commit. The locks stay held until the commit decision reaches {lock_holders}."
                ),
            )
        } else if self.has_reached(State::DecidedAbort) || self.has_reached(State::PresumedAbort) {
            (
                Stage::Aborting,
                format!(
                    "The coordinator has aborted the transaction. The locks stay held until the abort decision reaches {lock_holders}."
                ),
            )
        } else if self.was_interrupted {
            (Stage::Recovering, "The coordinator was interrupted before it logged a decision. In-doubt participants voted yes but do not know the outcome, so they must request the decision before they can commit or abort.".to_owned())
        } else if self.has_reached(State::PreCommitted) {
            (
                Stage::PreCommitting,
                "All participants voted yes. Before it commits, the coordinator sends a pre-commit message to every participant."
                    .to_owned(),
            )
        } else if non_voters.is_empty() {
            (
                Stage::Preparing,
                format!(
                    "{lock_holders} voted yes and must hold the locks until the coordinator decides."
                ),
            )
        } else {
            (
                Stage::Preparing,
                format!(
                    "The coordinator needs a yes vote from every participant, and is waiting for {non_voters}."
                ),
            )
        };
        (Tone::Busy, stage, reason)
    }

    fn ended_commit_caption(&self) -> CaptionParts {
        let committed = self.names_in_states(&[Some(State::Committed)]);
        let no_voters = self.names_in_states(&[Some(State::VotedNo)]);
        let non_voters = self.names_in_states(&[None]);
        let (stage, reason) = match self.outcome {
            Tone::Good => (Stage::Committed, format!("Every participant voted yes, so {committed} committed and released the locks.")),
            Tone::Bad if self.has_reached(State::Lost) => (Stage::Inconsistent, "The transaction committed, but a participant's store has lost the commit record.".to_owned()),
            Tone::Bad => (Stage::Inconsistent, format!("{committed} committed, but {} aborted.", self.names_in_states(&[Some(State::Aborted)]))),
            _ if !no_voters.is_empty() => (Stage::Aborted, format!("{no_voters} voted no, and a single no vote aborts the transaction.")),
            _ if !non_voters.is_empty() => (Stage::Aborted, format!("{non_voters} did not vote yes in time, and a commit needs every vote.")),
            _ => (Stage::Aborted, "The coordinator did not decide to commit in time, so the participants rolled back and released their locks.".to_owned()),
        };
        (self.outcome, stage, reason)
    }

    fn saga_caption(&self, protocol: Protocol) -> CaptionParts {
        if let Some((process, defect)) = self.record.torn.filter(|_| self.outcome == Tone::Bad) {
            let clause =
                torn::clause(defect, &self.lanes[self.record.lane_index(process) as usize].name);
            return (Tone::Bad, Stage::Torn, format!("The saga has ended, but {clause}."));
        }
        let done = self.names_in_states(&[
            Some(State::Done),
            Some(State::Duplicated),
            Some(State::Torn(StepDefect::Repeated)),
        ]);
        let pending = self.names_in_states(&[None]);
        let refused = self.names_in_states(&[Some(State::Refused)]);
        let cause = if refused.is_empty() {
            "A step failed or timed out".to_owned()
        } else {
            format!("{refused} rejected its step")
        };
        let fault = &self.lanes[0].fault;
        let is_orchestrated = protocol == Protocol::Orchestration;
        let (stage, reason) = match self.outcome {
            Tone::Good => (Stage::Completed, format!("{done} each committed a local transaction. The saga held no locks between its steps.")),
            Tone::Plain => (Stage::Compensated, format!("{cause}, so the saga rolled back and none of its steps remains in effect.")),
            Tone::Bad => (Stage::Abandoned, "A compensating transaction failed and exhausted its retries. An operator must manually undo the saga steps that have not been compensated.".to_owned()),
            Tone::Busy if is_orchestrated && !fault.is_empty() => (Stage::Suspended, format!("The orchestrator is {fault}. When the orchestrator recovers, it resumes the saga from its log.")),
            Tone::Busy if self.has_reached(State::Compensating) => (Stage::Compensating, format!("{cause}. The orchestrator retries each compensation until the participant confirms it.")),
            Tone::Busy if !refused.is_empty() && !done.is_empty() => (Stage::PartlyApplied, format!("{cause}, so the committed step of {done} still has to be compensated.")),
            Tone::Busy if pending.is_empty() => (Stage::Running, "Every participant has run its step, but the saga has not finished yet.".to_owned()),
            Tone::Busy if done.is_empty() => (Stage::Running, format!("The saga is waiting for {pending}.")),
            Tone::Busy if is_orchestrated => (Stage::PartlyApplied, format!("{done} committed, and other requests can see the change. The saga is waiting for {pending}.")),
            Tone::Busy => (Stage::PartlyApplied, format!("{done} committed, but {pending} did not act on the order yet. A choreographed saga has no orchestrator to notice that it is incomplete.")),
        };
        (self.outcome, stage, reason)
    }
}
