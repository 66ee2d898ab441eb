//! Paxos: replicas choose one value for each decree, from any proposer, and apply the values in decree order.
//!
//! ```text
//! client    proposer      acceptor   acceptor
//!   |--request->|                                persist a new ballot
//!   |           |---Prepare---->|-------->|      durably promise to reject lower ballots
//!   |           |<---Promise----|---------|      with any previously accepted value
//!   |           |                                quorum: adopt the latest such value, or propose a pending one
//!   |           |----Accept---->|-------->|      durably accept unless a higher ballot was promised
//!   |           |<---Accepted---|---------|      quorum: the value is chosen
//!   |<--reply---|----Decided--->|-------->|      apply it
//! ```
//!
//! Any process may propose at any time, so there is no leader or election. Duelling proposers can livelock, because each promise to one
//! aborts the other's round. Randomised backoff eventually ends a duel, and a single proposer avoids it. A value costs two round trips and
//! two disk writes; [Multi-Paxos](super::multi_paxos) skips phase one while a leader is stable.
//!
//! Safety, for each decree: **agreement** (at most one value is chosen), **stability** (it stays chosen in every later ballot),
//! **validity** (it was proposed). Liveness, while a majority is up and connected: a proposer that is not preempted for two
//! round trips gets its value chosen.
//!
//! Driver requirements: the durability rule of [`machine`](netsplit_base::machine), also for messages that a process sends to itself; a crash
//! loses everything but the durable records, from which [`Paxos::recover`] restarts. Messages may be lost, duplicated and
//! reordered.
//!
//! Source: Lamport 1998, "The part-time parliament", and 2001, "Paxos made simple", sections 2.2 to 2.5.

mod acceptor;
mod decree;
mod message;
mod proposer;
#[cfg(test)]
mod tests;

pub use decree::{Accepted, Ballot, Decree, highest};
pub use message::{
    DecreeNumber, Effect, Effects, Input, Parameters, PaxosMessage, Proposal, Record, Timer,
};

use netsplit_base::collections::SortedMap;

use super::{Sessions, StateMachine, quorum};
use proposer::Proposer;

/// Maximum number of values per catch-up message.
const MAX_CATCH_UP: usize = 64;

/// A Paxos process, which acts as proposer, acceptor and learner.
///
/// The [module documentation](self) describes the protocol, its guarantees and the driver's duties.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Paxos<C, S: StateMachine<C>, R> {
    me: u32,
    parameters: Parameters,
    /// Durable: the chosen values, in decree order.
    chosen: Vec<Proposal<C>>,
    /// Durable: the undecided decrees in which this process has taken part.
    open_decrees: SortedMap<DecreeNumber, Decree<Proposal<C>>>,
    /// Volatile: the state after applying all chosen values.
    applied_state: Sessions<S, S::Reply>,
    /// Volatile: pending client requests and the current ballot.
    proposer: Proposer<C, S::Query, R>,
}

impl<C: Clone, S: StateMachine<C>, R> Paxos<C, S, R> {
    /// Starts a process from its persisted records, which are empty on the first start.
    pub fn recover(me: u32, parameters: Parameters, log: &[Record<C>]) -> Self {
        let mut paxos = Self {
            me,
            parameters,
            chosen: Vec::new(),
            open_decrees: SortedMap::new(),
            applied_state: Sessions::default(),
            proposer: Proposer::default(),
        };
        for record in log {
            paxos.restore(record);
        }
        paxos
    }

    fn restore(&mut self, record: &Record<C>) {
        match record.clone() {
            Record::Promised { decree, ballot } => {
                let instance = self.open_decrees.remove(&decree);
                let accepted = instance.and_then(|decree| decree.accepted().cloned());
                self.open_decrees.insert(decree, Decree::restored(ballot, accepted));
            }
            Record::Accepted { decree, ballot, value } => {
                let accepted = Some(Accepted { ballot, value });
                self.open_decrees.insert(decree, Decree::restored(ballot, accepted));
            }
            Record::Chosen { decree, value } => {
                self.open_decrees.remove(&decree);
                self.execute_proposal(&value, &mut Vec::new());
                self.chosen.push(value);
            }
        }
    }

    /// Replaces the parameters. The number of acceptors must not change.
    pub fn configure(&mut self, parameters: Parameters) {
        self.parameters = parameters;
    }

    /// Handles one input, and appends the resulting outputs to `out`.
    pub fn step(&mut self, input: Input<C, S::Query, R>, out: &mut Effects<C, S::Reply, R>) {
        match input {
            Input::Received { from, message } => self.receive(from, message, out),
            Input::Timer(Timer::Ballot) => self.begin_ballot(out),
            Input::Request { request, command } => self.handle_request(request, command, out),
        }
    }

    fn receive(&mut self, from: u32, message: PaxosMessage<C>, out: &mut Effects<C, S::Reply, R>) {
        match message {
            PaxosMessage::Prepare { decree, ballot } => {
                self.handle_prepare(from, decree, ballot, out);
            }
            PaxosMessage::Accept { decree, ballot, value } => {
                self.handle_accept(from, decree, ballot, value, out);
            }
            PaxosMessage::Promise { decree, ballot, accepted } => {
                self.count_promise(from, decree, ballot, accepted, out);
            }
            PaxosMessage::Accepted { decree, ballot } => {
                self.count_accept(from, decree, ballot, out);
            }
            PaxosMessage::Refused { decree, ballot, promised } => {
                self.count_rejection(from, decree, ballot, promised, out);
            }
            PaxosMessage::Decided { first, values } => self.learn(from, first, &values, out),
            PaxosMessage::Ask { first } => self.send_catch_up(from, first, out),
        }
    }

    fn quorum_size(&self) -> u32 {
        quorum::majority(self.parameters.acceptors.into()) as u32
    }
}

/// Read-only accessors.
impl<C, S: StateMachine<C>, R> Paxos<C, S, R> {
    /// The first log index (decree number) whose chosen value this process has not learned.
    pub fn next(&self) -> DecreeNumber {
        self.chosen.len() as DecreeNumber + 1
    }

    /// The chosen values that this process has learned, in log order.
    pub fn chosen(&self) -> &[Proposal<C>] {
        &self.chosen
    }

    /// The highest ballot that this process has promised, accepted or started for the first undecided log index, [`Self::next`].
    pub fn ballot(&self) -> Ballot {
        let next_decree = self.open_decrees.get(&self.next());
        next_decree.map_or_else(Ballot::default, Decree::ballot)
    }

    /// Number of pending client requests.
    pub fn waiting(&self) -> u64 {
        self.proposer.pending_count()
    }

    /// The state machine, with all learned values applied.
    pub fn state(&self) -> &S {
        self.applied_state.machine()
    }
}
