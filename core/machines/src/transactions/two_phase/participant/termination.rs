//! The termination protocol, which resolves in-doubt branches without the coordinator.

use std::cmp::Reverse;

use netsplit_base::collections::SortedSet;
use netsplit_base::machine;
use netsplit_base::time::Span;

use super::{
    Branch, BranchState, Participant, ParticipantMessage, ParticipantOutput, coordinator_response,
};
use crate::transactions::two_phase::{BranchId, Decision, ParticipantReply, Timeouts};

/// Message between two participants of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct PeerMessage {
    /// ID of the receiving participant's transaction branch.
    pub key: BranchId,
    /// The sender's branch index.
    pub from: u32,
    /// The termination protocol request or response.
    pub word: TerminationMessage,
}

/// The payload of a termination protocol message, by which participants resolve a transaction without the coordinator.
///
/// ```text
/// backup coordinator               other participants
///   | Follow: pre-committed or not --->|    adopt that state, so that a later backup decides the same
///   |<----------------------- Follows -|    a participant that times out is assumed to have crashed
///   | Decided ------------------------>|    commit if pre-committed, otherwise abort
/// ```
///
/// In 3PC, the first participant to time out becomes the backup coordinator. If it is pre-committed, all participants voted yes. If it is
/// not, none has committed, because the coordinator commits only after every live participant is pre-committed. A participant that
/// restarted after voting may have missed the decision, so it never takes over, and polls until it learns the outcome.
///
/// Source: Skeen 1981, "Nonblocking commit protocols", section 6. The paper ranks the backups in a fixed order; here the highest ballot
/// wins.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum TerminationMessage {
    /// A backup coordinator asks the receiver to adopt the backup's state (prepared or pre-committed) before the decision is made.
    Follow {
        /// The backup coordinator's election round. Among competing backups the higher round wins, and the lower branch index breaks ties.
        round: u32,
        /// True if the backup coordinator is pre-committed, meaning that it knows that all participants voted yes.
        ready: bool,
    },
    /// Acknowledges `Follow`: the sender has adopted the backup coordinator's state.
    Follows,
    /// Announces the decision.
    Decided(Decision),
    /// Requests the decision, if the receiver knows it.
    Asks,
}

/// A backup coordinator's ballot: its round and branch index.
pub(super) type BackupBallot = (u32, Reverse<u32>);

/// The action that a participant takes when the decision times out.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum TimeoutAction {
    /// Polls for the decision. The number counts the polls sent so far.
    Ask(u32),
    /// Becomes the backup coordinator.
    TakeOver,
    /// Acts as backup coordinator, and awaits acknowledgements from these branches.
    Lead(SortedSet<u32>),
}

impl TimeoutAction {
    /// The initial action for a newly prepared branch.
    pub(super) fn initial(branch: &Branch) -> Self {
        if branch.peers.is_some_and(|peers| peers.decide) { Self::TakeOver } else { Self::Ask(0) }
    }

    /// The minimum and maximum time to wait before this action is taken.
    pub(super) fn delay_range(&self, timeouts: Timeouts) -> (Span, Span) {
        match self {
            Self::Ask(polls) => timeouts.wait(polls + 1),
            Self::TakeOver => timeouts.takeover_timeout(),
            Self::Lead(_) => timeouts.wait(1),
        }
    }
}

impl Participant {
    /// The commit or abort decision that this participant has recorded for the transaction branch `key`, if any.
    ///
    /// An abort is recorded only if the branch was prepared under cooperative termination or 3PC, where other participants may ask for it.
    pub fn decision(&self, key: BranchId) -> Option<Decision> {
        if self.is_done(key) {
            Some(Decision::Committed)
        } else if self.aborted.contains(&key) {
            Some(Decision::Aborted)
        } else {
            None
        }
    }

    /// Handles the timeout of an in-doubt branch.
    pub(super) fn handle_timeout(&mut self, key: BranchId, out: &mut Vec<ParticipantOutput>) {
        match self.prepared.get(&key).map(|prepared| &prepared.on_timeout) {
            Some(TimeoutAction::Ask(_)) => self.request_decision(key, out),
            Some(TimeoutAction::TakeOver) => self.become_backup_coordinator(key, out),
            Some(TimeoutAction::Lead(_)) => self.decide_as_backup(key, out),
            None => {}
        }
    }

    /// Requests the decision from the coordinator and any peers.
    pub(super) fn request_decision(&mut self, key: BranchId, out: &mut Vec<ParticipantOutput>) {
        let Some(prepared) = self.prepared.get_mut(&key) else {
            return;
        };
        let polls = match prepared.on_timeout {
            TimeoutAction::Ask(count) => count,
            TimeoutAction::TakeOver | TimeoutAction::Lead(_) => 0,
        };
        prepared.on_timeout = TimeoutAction::Ask(polls + 1);
        out.push(coordinator_response(prepared.branch.coordinator, ParticipantReply::Ask(key)));
        broadcast(&prepared.branch, TerminationMessage::Asks, out);
        self.set_decision_timer(key, out);
    }

    /// Handles the coordinator's `PreCommit`.
    pub(super) fn pre_commit(
        &mut self,
        from: u32,
        key: BranchId,
        out: &mut Vec<ParticipantOutput>,
    ) {
        match self.prepared.get(&key) {
            // Too late: this participant has already taken over as backup coordinator.
            Some(prepared) if matches!(prepared.on_timeout, TimeoutAction::Lead(_)) => {}
            Some(prepared) => {
                self.persist(prepared.branch, BranchState::PreCommitted, out);
                out.push(coordinator_response(from, ParticipantReply::Ready(key)));
                self.set_decision_timer(key, out);
            }
            None => self.report_state(from, key, out),
        }
    }

    /// Reports the state of a branch to the coordinator.
    pub(super) fn report_state(
        &mut self,
        from: u32,
        key: BranchId,
        out: &mut Vec<ParticipantOutput>,
    ) {
        let reply = match self.decision(key) {
            Some(Decision::Committed) => ParticipantReply::Done(key),
            Some(Decision::Aborted) => ParticipantReply::No(key),
            None => match self.prepared.get(&key).map(|prepared| &prepared.on_timeout) {
                Some(TimeoutAction::Ask(_)) => ParticipantReply::Ask(key),
                // The termination protocol will decide this branch.
                Some(TimeoutAction::TakeOver | TimeoutAction::Lead(_)) => return,
                None => {
                    // The branch is not prepared. Remove it from any lock queue.
                    self.abort(key, out);
                    ParticipantReply::No(key)
                }
            },
        };
        out.push(coordinator_response(from, reply));
    }

    /// Handles a message from another participant.
    pub(super) fn handle_peer_message(
        &mut self,
        message: PeerMessage,
        out: &mut Vec<ParticipantOutput>,
    ) {
        let PeerMessage { key, from, word } = message;
        match word {
            TerminationMessage::Follow { round, ready } => {
                self.adopt_backup_state(key, (round, Reverse(from)), ready, out);
            }
            TerminationMessage::Follows => self.record_peer_ack(key, from, out),
            TerminationMessage::Decided(decision) => self.apply_decision(key, decision, out),
            TerminationMessage::Asks => {
                if let Some(decision) = self.decision(key) {
                    out.push(send_to_peer(key, from, TerminationMessage::Decided(decision)));
                }
            }
        }
    }

    /// Becomes the backup coordinator. Peers must adopt its state before it decides, so that a successor would decide the same.
    fn become_backup_coordinator(&mut self, key: BranchId, out: &mut Vec<ParticipantOutput>) {
        let Some(prepared) = self.prepared.get_mut(&key) else {
            return;
        };
        let round = prepared.ballot.0 + 1;
        prepared.ballot = (round, Reverse(key.part));
        prepared.on_timeout = TimeoutAction::Lead(other_branches(&prepared.branch).collect());
        let ready = prepared.is_pre_committed;
        broadcast(&prepared.branch, TerminationMessage::Follow { round, ready }, out);
        self.set_decision_timer(key, out);
    }

    /// Adopts the state of a backup coordinator with a higher ballot.
    fn adopt_backup_state(
        &mut self,
        key: BranchId,
        ballot: BackupBallot,
        is_pre_committed: bool,
        out: &mut Vec<ParticipantOutput>,
    ) {
        let (_, Reverse(from)) = ballot;
        let reply = if let Some(decision) = self.decision(key) {
            TerminationMessage::Decided(decision)
        } else if let Some(prepared) = self.prepared.get_mut(&key) {
            if ballot <= prepared.ballot {
                return;
            }
            prepared.ballot = ballot;
            if let TimeoutAction::Lead(_) = prepared.on_timeout {
                prepared.on_timeout = TimeoutAction::TakeOver;
            }
            let branch = prepared.branch;
            self.persist(branch, BranchState::in_doubt_state(is_pre_committed), out);
            self.set_decision_timer(key, out);
            TerminationMessage::Follows
        } else {
            // The branch is not prepared. Remove it from any lock queue.
            self.abort(key, out);
            TerminationMessage::Follows
        };
        out.push(send_to_peer(key, from, reply));
    }

    fn record_peer_ack(&mut self, key: BranchId, from: u32, out: &mut Vec<ParticipantOutput>) {
        if let Some(prepared) = self.prepared.get_mut(&key)
            && let TimeoutAction::Lead(pending_peers) = &mut prepared.on_timeout
        {
            pending_peers.remove(&from);
            if pending_peers.is_empty() {
                self.decide_as_backup(key, out);
            }
        }
    }

    /// Decides as backup coordinator, once all live peers have adopted its state.
    fn decide_as_backup(&mut self, key: BranchId, out: &mut Vec<ParticipantOutput>) {
        let decision = match self.prepared.get(&key) {
            Some(prepared) if prepared.is_pre_committed => Decision::Committed,
            Some(_) | None => Decision::Aborted,
        };
        self.apply_decision(key, decision, out);
    }

    /// Applies a decision of the termination protocol. The backup coordinator also broadcasts it.
    fn apply_decision(
        &mut self,
        key: BranchId,
        decision: Decision,
        out: &mut Vec<ParticipantOutput>,
    ) {
        let Some(prepared) = self.prepared.get(&key) else {
            return;
        };
        let branch = prepared.branch;
        let is_backup = matches!(prepared.on_timeout, TimeoutAction::Lead(_));
        match decision {
            Decision::Committed => self.commit(branch.coordinator, key, out),
            Decision::Aborted => self.abort(key, out),
        }
        if is_backup {
            broadcast(&branch, TerminationMessage::Decided(decision), out);
        }
    }
}

/// The indices of the other branches; empty without a termination protocol.
fn other_branches(branch: &Branch) -> impl Iterator<Item = u32> + use<> {
    let local_part = branch.key.part;
    (0..branch.peers.map_or(0, |peers| peers.parts)).filter(move |part| *part != local_part)
}

fn broadcast(branch: &Branch, payload: TerminationMessage, out: &mut Vec<ParticipantOutput>) {
    out.extend(other_branches(branch).map(|part| send_to_peer(branch.key, part, payload)));
}

fn send_to_peer(sender: BranchId, to: u32, word: TerminationMessage) -> ParticipantOutput {
    let message = PeerMessage { key: BranchId { part: to, ..sender }, from: sender.part, word };
    machine::Output::Send { to, message: ParticipantMessage::Peer(message) }
}
