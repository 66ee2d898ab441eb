//! Termination: participants that have waited too long for a decision make one, in transactions of three phases.
//!
//! ```text
//! whose time runs out first         the others
//!   | Follow: I am ready ------------->|       or not: all are as it is, so that whoever comes next decides the same
//!   |<----------------------- Follows -|       who is silent for long has crashed
//!   | Decided: committed ------------->|       aborted, if it was not ready
//! ```
//!
//! Who is ready knows that everybody has promised; who is not knows that nobody has committed: the coordinator does so only when all that
//! have not crashed are ready. A participant that has crashed since its promise may have missed the end of it: it takes part in
//! no decision, and asks until somebody knows.
//!
//! Source: Skeen 1981, "Nonblocking commit protocols", section 6. There the processes stand in line to decide; here a later claim counts
//! more than an earlier one, as a ballot does.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use netsplit_base::machine;
use netsplit_base::time::Span;

use super::{Branch, Participant, ParticipantMessage, ParticipantOutput, Turn, answer};
use crate::transactions::two_phase::{Answer, Decision, Key, Patience};

/// Message between two participants of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PeerMessage {
    /// The part of the receiver.
    pub key: Key,
    /// The part of the sender.
    pub from: u32,
    /// Its content.
    pub word: PeerWord,
}

/// Content of such a message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum PeerWord {
    /// I am about to decide: be as I am.
    Follow {
        /// Number of the claim: the higher one counts, and among equal ones that of the lower part.
        round: u32,
        /// True if everybody has promised.
        ready: bool,
    },
    /// I am.
    Follows,
    /// It is settled.
    Decided(Decision),
    /// Do you know the decision?
    Asks,
}

/// A claim to decide: its round, and the part of who makes it.
pub(super) type Claim = (u32, Reverse<u32>);

/// The conduct of a participant when the decision on a part does not come.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Stance {
    /// It asks who may know it, and has done so that many times.
    Ask(u32),
    /// It decides in place of the coordinator.
    TakeOver,
    /// It is about to decide, and waits for these parts to follow.
    Lead(BTreeSet<u32>),
}

impl Stance {
    /// The stance on a part that has just been promised.
    pub(super) fn of(branch: &Branch) -> Self {
        if branch.peers.is_some_and(|peers| peers.decide) {
            Self::TakeOver
        } else {
            Self::Ask(0)
        }
    }

    /// The shortest and the longest wait.
    pub(super) fn wait(&self, patience: Patience) -> (Span, Span) {
        match self {
            Self::Ask(asked) => patience.wait(asked + 1),
            Self::TakeOver => patience.outlast(),
            Self::Lead(_) => patience.wait(1),
        }
    }
}

impl Participant {
    /// The outcome of a part, as far as it is settled and remembered.
    pub fn decision(&self, key: Key) -> Option<Decision> {
        if self.is_done(key) {
            Some(Decision::Committed)
        } else if self.forgotten.contains(&key) {
            Some(Decision::Aborted)
        } else {
            None
        }
    }

    /// A part has been in doubt for long.
    pub(super) fn time_out(&mut self, key: Key, out: &mut Vec<ParticipantOutput>) {
        match self.prepared.get(&key).map(|doubt| &doubt.stance) {
            Some(Stance::Ask(_)) => self.ask(key, out),
            Some(Stance::TakeOver) => self.take_over(key, out),
            Some(Stance::Lead(_)) => self.decide(key, out),
            None => {}
        }
    }

    /// Asks everybody who may know the decision on a part.
    pub(super) fn ask(&mut self, key: Key, out: &mut Vec<ParticipantOutput>) {
        let Some(doubt) = self.prepared.get_mut(&key) else {
            return;
        };
        let asked = match doubt.stance {
            Stance::Ask(asked) => asked,
            Stance::TakeOver | Stance::Lead(_) => 0,
        };
        doubt.stance = Stance::Ask(asked + 1);
        out.push(answer(doubt.branch.coordinator, Answer::Ask(key)));
        tell_peers(&doubt.branch, PeerWord::Asks, out);
        self.wait(key, out);
    }

    /// The coordinator says that everybody has promised.
    pub(super) fn pre_commit(&mut self, from: u32, key: Key, out: &mut Vec<ParticipantOutput>) {
        match self.prepared.get(&key) {
            // It was taken for gone, and comes too late.
            Some(doubt) if matches!(doubt.stance, Stance::Lead(_)) => {}
            Some(doubt) => {
                self.persist(doubt.branch, Turn::PreCommitted, out);
                out.push(answer(from, Answer::Ready(key)));
                self.wait(key, out);
            }
            None => self.inform(from, key, out),
        }
    }

    /// Tells a coordinator that was gone what has become of a part.
    pub(super) fn inform(&mut self, from: u32, key: Key, out: &mut Vec<ParticipantOutput>) {
        let says = match self.decision(key) {
            Some(Decision::Committed) => Answer::Done(key),
            Some(Decision::Aborted) => Answer::No(key),
            None => match self.prepared.get(&key).map(|doubt| &doubt.stance) {
                Some(Stance::Ask(_)) => Answer::Ask(key),
                // It will be settled soon, whatever the coordinator thinks.
                Some(Stance::TakeOver | Stance::Lead(_)) => return,
                None => {
                    // It has promised nothing, and will not.
                    self.abort(key, out);
                    Answer::No(key)
                }
            },
        };
        out.push(answer(from, says));
    }

    /// Another participant of the transaction says something.
    pub(super) fn hear(&mut self, message: PeerMessage, out: &mut Vec<ParticipantOutput>) {
        let PeerMessage { key, from, word } = message;
        match word {
            PeerWord::Follow { round, ready } => {
                self.follow(key, (round, Reverse(from)), ready, out);
            }
            PeerWord::Follows => self.count_follower(key, from, out),
            PeerWord::Decided(decision) => self.settle(key, decision, out),
            PeerWord::Asks => {
                if let Some(decision) = self.decision(key) {
                    out.push(tell(key, from, PeerWord::Decided(decision)));
                }
            }
        }
    }

    /// Claims to decide. Before it does, all must be as it is: else the next one could decide otherwise, if this one crashes.
    fn take_over(&mut self, key: Key, out: &mut Vec<ParticipantOutput>) {
        let Some(doubt) = self.prepared.get_mut(&key) else {
            return;
        };
        let round = doubt.claim.0 + 1;
        doubt.claim = (round, Reverse(key.part));
        doubt.stance = Stance::Lead(others(&doubt.branch).collect());
        let ready = doubt.ready;
        tell_peers(&doubt.branch, PeerWord::Follow { round, ready }, out);
        self.wait(key, out);
    }

    /// Another participant is about to decide.
    fn follow(&mut self, key: Key, claim: Claim, ready: bool, out: &mut Vec<ParticipantOutput>) {
        let (_, Reverse(from)) = claim;
        let says = if let Some(decision) = self.decision(key) {
            PeerWord::Decided(decision)
        } else if let Some(doubt) = self.prepared.get_mut(&key) {
            if claim <= doubt.claim {
                return;
            }
            doubt.claim = claim;
            if let Stance::Lead(_) = doubt.stance {
                doubt.stance = Stance::TakeOver;
            }
            let branch = doubt.branch;
            self.persist(branch, Turn::promised(ready), out);
            self.wait(key, out);
            PeerWord::Follows
        } else {
            // It has promised nothing, and will not.
            self.abort(key, out);
            PeerWord::Follows
        };
        out.push(tell(key, from, says));
    }

    fn count_follower(&mut self, key: Key, from: u32, out: &mut Vec<ParticipantOutput>) {
        if let Some(doubt) = self.prepared.get_mut(&key)
            && let Stance::Lead(missing) = &mut doubt.stance
        {
            missing.remove(&from);
            if missing.is_empty() {
                self.decide(key, out);
            }
        }
    }

    /// All that have not crashed are as this one is.
    fn decide(&mut self, key: Key, out: &mut Vec<ParticipantOutput>) {
        let decision = match self.prepared.get(&key) {
            Some(doubt) if doubt.ready => Decision::Committed,
            Some(_) | None => Decision::Aborted,
        };
        self.settle(key, decision, out);
    }

    /// Carries out a decision of the participants. Who leads tells the others.
    fn settle(&mut self, key: Key, decision: Decision, out: &mut Vec<ParticipantOutput>) {
        let Some(doubt) = self.prepared.get(&key) else {
            return;
        };
        let branch = doubt.branch;
        let leads = matches!(doubt.stance, Stance::Lead(_));
        match decision {
            Decision::Committed => self.commit(branch.coordinator, key, out),
            Decision::Aborted => self.abort(key, out),
        }
        if leads {
            tell_peers(&branch, PeerWord::Decided(decision), out);
        }
    }
}

/// The other parts of a transaction, if its participants may turn to each other.
fn others(branch: &Branch) -> impl Iterator<Item = u32> + use<> {
    let own = branch.key.part;
    (0..branch.peers.map_or(0, |peers| peers.parts)).filter(move |part| *part != own)
}

fn tell_peers(branch: &Branch, word: PeerWord, out: &mut Vec<ParticipantOutput>) {
    out.extend(others(branch).map(|part| tell(branch.key, part, word)));
}

fn tell(own: Key, to: u32, word: PeerWord) -> ParticipantOutput {
    let message = PeerMessage {
        key: Key { part: to, ..own },
        from: own.part,
        word,
    };
    machine::Output::Send {
        to,
        message: ParticipantMessage::Peer(message),
    }
}
