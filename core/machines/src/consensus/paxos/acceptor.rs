//! The acceptor (phases 1b and 2b) and the learner, which fetches missed values from its peers.

use std::sync::Arc;

use netsplit_base::machine::Output;

use super::super::StateMachine;
use super::{Ballot, DecreeNumber, Effects, MAX_CATCH_UP, Paxos, PaxosMessage, Proposal, Record};

impl<C: Clone, S: StateMachine<C>, R> Paxos<C, S, R> {
    /// Phase 1b. The promise is sent once it is durable.
    pub(super) fn handle_prepare(
        &mut self,
        from: u32,
        decree: DecreeNumber,
        ballot: Ballot,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        if decree < self.next() {
            return self.send_catch_up(from, decree, out);
        }
        // Only undecided decrees get here. A decided one has no acceptor state left, and an empty promise would allow a second value.
        let message = match self.open_decrees.entry(decree).or_default().prepare(ballot) {
            Ok(accepted) => {
                self.yield_to_higher_ballot(decree, ballot, out);
                debug_assert!(
                    accepted.as_ref().is_none_or(|last| last.ballot < ballot),
                    "a promise reports only values of lower ballots"
                );
                // An acceptor that forgot its promise in a crash could help a lower ballot choose a second value.
                out.push(Output::Persist(Record::Promised { decree, ballot }));
                PaxosMessage::Promise { decree, ballot, accepted }
            }
            Err(promised) => PaxosMessage::Refused { decree, ballot, promised },
        };
        out.push(Output::Send { to: from, message });
    }

    /// Phase 2b. The reply is sent once the value is durable.
    pub(super) fn handle_accept(
        &mut self,
        from: u32,
        decree: DecreeNumber,
        ballot: Ballot,
        value: Proposal<C>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        if decree < self.next() {
            return self.send_catch_up(from, decree, out);
        }
        let instance = self.open_decrees.entry(decree).or_default();
        let message = match instance.accept(ballot, value.clone()) {
            Ok(()) => {
                self.yield_to_higher_ballot(decree, ballot, out);
                // This acceptor may be the only member that the current quorum shares with a later quorum, so the value must survive a crash.
                out.push(Output::Persist(Record::Accepted { decree, ballot, value }));
                PaxosMessage::Accepted { decree, ballot }
            }
            Err(promised) => PaxosMessage::Refused { decree, ballot, promised },
        };
        out.push(Output::Send { to: from, message });
    }

    /// Sends a lagging process the chosen values, starting at decree `first`.
    pub(super) fn send_catch_up(
        &self,
        to: u32,
        first: DecreeNumber,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let chosen_values = self.chosen.get(first as usize - 1..).unwrap_or_default();
        let values: Arc<[_]> = chosen_values.iter().take(MAX_CATCH_UP).cloned().collect();
        if !values.is_empty() {
            let message = PaxosMessage::Decided { first, values };
            out.push(Output::Send { to, message });
        }
    }

    /// Applies chosen values in decree order, and requests any that are missing.
    pub(super) fn learn(
        &mut self,
        from: u32,
        first_decree: DecreeNumber,
        values: &[Proposal<C>],
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let next_decree = self.next();
        let known_count = next_decree.saturating_sub(first_decree) as usize;
        if first_decree <= next_decree && known_count < values.len() {
            self.apply_chosen(&values[known_count..], out);
        }
        if first_decree > next_decree || values.len() == MAX_CATCH_UP {
            let message = PaxosMessage::Ask { first: self.next() };
            out.push(Output::Send { to: from, message });
        }
    }
}
