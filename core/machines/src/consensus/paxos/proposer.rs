//! The proposer role. It proposes pending requests for the next decree, and retries in a later decree if another value is chosen.
//!
//! A proposal takes requests from the front of the queue, so a chosen value completes as many requests as it has commands. A read is
//! proposed as a no-op: once that is chosen, every write acknowledged before the read arrived has been applied.

use std::collections::VecDeque;
use std::sync::Arc;

use netsplit_base::collections::SortedSet;
use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::{ClientCommand, ClientReply, Payload, StateMachine};
use super::{
    Accepted, Ballot, DecreeNumber, Effects, Paxos, PaxosMessage, Proposal, Record, Timer,
};

/// Volatile state of a proposer.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Proposer<C, Q, R> {
    /// Pending requests, oldest first.
    pending_requests: VecDeque<(R, ClientCommand<C, Q>)>,
    /// The current ballot; `None` while backing off or idle.
    current_ballot: Option<Ballot>,
    /// The ballots of the next decree in which this process proposed its pending requests.
    proposed_in: Vec<Ballot>,
    /// Acceptors that rejected the current ballot.
    rejected_by: SortedSet<u32>,
    /// The highest ballot reported in a rejection for the next decree.
    highest_seen: Ballot,
}

impl<C, Q, R> Default for Proposer<C, Q, R> {
    fn default() -> Self {
        Self {
            pending_requests: VecDeque::new(),
            current_ballot: None,
            proposed_in: Vec::new(),
            rejected_by: SortedSet::new(),
            highest_seen: Ballot::default(),
        }
    }
}

impl<C, Q, R> Proposer<C, Q, R> {
    pub(super) fn pending_count(&self) -> u64 {
        self.pending_requests.len() as u64
    }
}

impl<C: Clone, Q, R> Proposer<C, Q, R> {
    /// Builds a proposal from at most `limit` pending requests.
    fn build_proposal(&mut self, ballot: Ballot, limit: u32) -> Proposal<C> {
        self.proposed_in.push(ballot);
        let to_payload = |(_, command): &(R, ClientCommand<C, Q>)| match command {
            ClientCommand::Read(_) => Payload::Noop,
            ClientCommand::Execute { stamp, command } => {
                Payload::Command { stamp: *stamp, command: command.clone() }
            }
        };
        let commands = self.pending_requests.iter().take(limit.max(1) as usize);
        let commands: Arc<[_]> = commands.map(to_payload).collect();
        Proposal { ballot, commands }
    }
}

impl<C: Clone, S: StateMachine<C>, R> Paxos<C, S, R> {
    pub(super) fn handle_request(
        &mut self,
        request: R,
        command: ClientCommand<C, S::Query>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        self.proposer.pending_requests.push_back((request, command));
        if self.proposer.pending_requests.len() == 1 {
            self.begin_ballot(out);
        }
    }

    /// Phase 1a: persists a new ballot, then requests promises from all acceptors, including the local one.
    pub(super) fn begin_ballot(&mut self, out: &mut Effects<C, S::Reply, R>) {
        if self.proposer.pending_requests.is_empty() {
            return;
        }
        let decree = self.next();
        self.proposer.rejected_by.clear();
        let instance = self.open_decrees.entry(decree).or_default();
        let ballot = instance.stand(self.me, self.proposer.highest_seen);
        let accepted = instance.accepted().cloned();
        self.proposer.current_ballot = Some(ballot);
        out.push(Output::Persist(Record::Promised { decree, ballot }));
        for to in 0..self.parameters.acceptors {
            let message = if to == self.me {
                let accepted = accepted.clone();
                PaxosMessage::Promise { decree, ballot, accepted }
            } else {
                PaxosMessage::Prepare { decree, ballot }
            };
            out.push(Output::Send { to, message });
        }
        let timeout = self.parameters.timeout;
        out.push(ballot_timer(timeout, timeout));
    }

    /// Abandons the current ballot and backs off for a random time.
    fn back_off(&mut self, out: &mut Effects<C, S::Reply, R>) {
        self.proposer.current_ballot = None;
        out.push(ballot_timer(Span::ZERO, self.parameters.backoff));
    }

    /// Backs off if the local acceptor has promised another proposer's ballot.
    pub(super) fn yield_to_higher_ballot(
        &mut self,
        decree: DecreeNumber,
        higher_ballot: Ballot,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let is_proposing = decree == self.next() && self.proposer.current_ballot.is_some();
        if is_proposing && higher_ballot.proposer != self.me {
            self.back_off(out);
        }
    }

    /// Counts a promise, and starts phase 2a once a quorum has promised.
    pub(super) fn count_promise(
        &mut self,
        from: u32,
        decree: DecreeNumber,
        ballot: Ballot,
        accepted: Option<Accepted<Proposal<C>>>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        // Ignore promises for a ballot from before a restart: a value may already have been proposed in it.
        if self.proposer.current_ballot != Some(ballot) {
            return;
        }
        debug_assert_eq!(ballot.proposer, self.me, "a ballot has one proposer");
        let quorum = self.quorum_size();
        let batch = self.parameters.batch;
        let Some(instance) = self.open_decrees.get_mut(&decree) else {
            return;
        };
        let new_proposal = || self.proposer.build_proposal(ballot, batch);
        if let Some(value) = instance.count_promise(from, ballot, accepted, quorum, new_proposal) {
            let accept_request = |to| Output::Send {
                to,
                message: PaxosMessage::Accept { decree, ballot, value: value.clone() },
            };
            out.extend((0..self.parameters.acceptors).map(accept_request));
        }
    }

    /// Counts an acceptance, and broadcasts the value once it is chosen.
    pub(super) fn count_accept(
        &mut self,
        from: u32,
        decree: DecreeNumber,
        ballot: Ballot,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let quorum = self.quorum_size();
        let instance = self.open_decrees.get_mut(&decree);
        let chosen = instance.and_then(|open| open.count_accept(from, ballot, quorum));
        if let Some(value) = chosen {
            let values: Arc<[_]> = [value].into();
            let me = self.me;
            let values = &values;
            let others = (0..self.parameters.processes).filter(|other| *other != me);
            out.extend(others.map(|to| Output::Send {
                to,
                message: PaxosMessage::Decided { first: decree, values: values.clone() },
            }));
            self.apply_chosen(values, out);
        }
    }

    /// Counts a rejection, and backs off once a quorum is out of reach.
    pub(super) fn count_rejection(
        &mut self,
        from: u32,
        decree: DecreeNumber,
        ballot: Ballot,
        promised: Ballot,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        if decree != self.next() || self.proposer.current_ballot != Some(ballot) {
            return;
        }
        let quorum_size = self.quorum_size();
        let proposer = &mut self.proposer;
        proposer.highest_seen = proposer.highest_seen.max(promised);
        proposer.rejected_by.insert(from);
        if self.parameters.acceptors - (proposer.rejected_by.len() as u32) < quorum_size {
            self.back_off(out);
        }
    }

    /// Applies and persists the next chosen values. Remaining requests are proposed immediately if this proposer won the last decree, and
    /// after a random backoff otherwise.
    pub(super) fn apply_chosen(
        &mut self,
        values: &[Proposal<C>],
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let mut won_last_decree = false;
        for value in values {
            let decree = self.next();
            won_last_decree = self.proposer.proposed_in.contains(&value.ballot);
            self.execute_proposal(value, out);
            self.open_decrees.remove(&decree);
            self.chosen.push(value.clone());
            self.proposer.proposed_in.clear();
            self.proposer.highest_seen = Ballot::default();
        }
        let first_decree = self.next() - values.len() as DecreeNumber;
        let records = (first_decree..).zip(values.iter().cloned());
        out.extend(
            records.map(|(decree, value)| Output::Persist(Record::Chosen { decree, value })),
        );
        self.proposer.current_ballot = None;
        if self.proposer.pending_requests.is_empty() {
            out.push(Output::CancelTimer(Timer::Ballot));
        } else if won_last_decree {
            self.begin_ballot(out);
        } else {
            self.back_off(out);
        }
    }

    /// Applies a value's commands, and replies to their clients if this process proposed it.
    pub(super) fn execute_proposal(
        &mut self,
        value: &Proposal<C>,
        out: &mut Effects<C, S::Reply, R>,
    ) {
        let proposed_here = self.proposer.proposed_in.contains(&value.ballot);
        for payload in value.commands.iter() {
            let reply = match payload {
                Payload::Noop => None,
                Payload::Command { stamp, command } => self.applied_state.apply(*stamp, command),
            };
            let pending_request =
                proposed_here.then(|| self.proposer.pending_requests.pop_front()).flatten();
            if let Some((request, command)) = pending_request {
                let reply = match command {
                    ClientCommand::Read(query) => Some(self.applied_state.machine().query(&query)),
                    ClientCommand::Execute { .. } => reply,
                };
                let answer = reply.map_or(ClientReply::Expired, ClientReply::Done);
                out.push(Output::Reply { request, answer });
            }
        }
    }
}

/// Sets the timer that starts the next ballot, with a random delay between `min` and `max`.
const fn ballot_timer<M, P, R, V>(min: Span, max: Span) -> Output<M, P, Timer, R, V> {
    let timer = Timer::Ballot;
    Output::SetTimer { timer, min, max }
}
