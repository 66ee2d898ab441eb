//! A store that runs Paxos for each log entry, see [`netsplit_machines::consensus::paxos`].

use netsplit_base::time::Instant;
use netsplit_machines::consensus::ClientReply;
use netsplit_machines::consensus::key_value::{Command, CommandResult, KeyValue};
use netsplit_machines::consensus::paxos::{
    Ballot, Input, Parameters, Paxos, PaxosMessage, Proposal, Record, Timer,
};

use crate::driver::{Driver, Replica};
use crate::driver::{Effect, MachineSettings, Protocol, Runtime, TaskId, TimerKey};
use crate::packet::Request;
use crate::protocols::commands::{command_of, outcome_of, written_key_value};
use crate::vocabulary::{
    BallotId, DecreeChange, DecreeValue, MessageKind, Observed, Outcome, ReportName,
};

/// A Paxos process: an acceptor that also proposes, or a non-voting proposer. Non-voting proposers are numbered after the acceptors.
#[derive(Clone)]
pub(super) struct PaxosProcess {
    paxos: Paxos<Command, KeyValue, TaskId>,
    process_index: u32,
    parameters: Parameters,
    /// The current generation of the ballot timer. Expiries of earlier generations are ignored.
    timer_generation: u32,
    /// Number of records observed so far.
    observed_count: usize,
}

impl PaxosProcess {
    pub(super) fn new(me: u32, parameters: Parameters) -> Self {
        Self {
            paxos: Paxos::recover(me, parameters, &[]),
            process_index: me,
            parameters,
            timer_generation: 0,
            observed_count: 0,
        }
    }
}

impl Protocol for PaxosProcess {
    type Message = PaxosMessage<Command>;
    type Record = Record<Command>;
    type Timer = Timer;
    type Reply = ClientReply<CommandResult>;
    /// The input is `None` for a completed disk sync, which only releases held messages.
    type Input = Option<Input<Command, u32, TaskId>>;

    fn recover(&mut self, _: u32, log: &[Self::Record], _: &mut Vec<Effect<Self>>) {
        // An acceptor that forgot a promise or an accepted value could let a second value be chosen.
        self.paxos = Paxos::recover(self.process_index, self.parameters, log);
        self.observed_count = log.len();
    }

    fn step(&mut self, _: Instant, input: Self::Input, outputs: &mut Vec<Effect<Self>>) {
        if let Some(input) = input {
            let first_undecided = self.paxos.next();
            self.paxos.step(input, outputs);
            debug_assert!(self.paxos.next() >= first_undecided, "a chosen value was forgotten");
        }
    }

    fn stop(&mut self, _: &[Self::Record], _: &mut dyn Runtime) {
        self.timer_generation += 1;
    }

    fn requested(task: TaskId, request: &Request, _: u64) -> Result<Self::Input, Outcome> {
        Ok(Some(Input::Request { request: task, command: command_of(request) }))
    }

    fn received(from: u32, message: Self::Message) -> Self::Input {
        Some(Input::Received { from, message })
    }

    fn synced(&mut self, _: u64, _: u64) -> Self::Input {
        None
    }

    fn setting(&mut self, _: Timer) -> TimerKey {
        self.timer_generation += 1;
        TimerKey { timer: 0, setting: self.timer_generation }
    }

    fn expired(&mut self, key: TimerKey) -> Option<Self::Input> {
        (self.timer_generation == key.setting).then_some(Some(Input::Timer(Timer::Ballot)))
    }

    fn kind(message: &Self::Message) -> MessageKind {
        match message {
            PaxosMessage::Prepare { .. } => MessageKind::Prepare,
            PaxosMessage::Promise { .. } => MessageKind::Promise,
            PaxosMessage::Accept { .. } => MessageKind::Accept,
            PaxosMessage::Accepted { .. } => MessageKind::Accepted,
            PaxosMessage::Refused { .. } => MessageKind::Overtaken,
            PaxosMessage::Decided { .. } => MessageKind::Decided,
            PaxosMessage::Ask { .. } => MessageKind::Inquiry,
        }
    }

    fn outcome(reply: &Self::Reply) -> (Outcome, u32) {
        outcome_of(reply)
    }

    /// There is no leader: the process that receives a request proposes it.
    fn leads(&self) -> Option<u64> {
        None
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(parameters) = settings.downcast::<Parameters>() {
            self.parameters = *parameters;
            self.paxos.configure(*parameters);
        }
    }

    fn observe_durable(&mut self, log: &[Self::Record], run: &mut dyn Runtime) {
        // Only durable records are observed: an acceptance that a crash can undo must not count towards a chosen value.
        for record in &log[self.observed_count..] {
            run.observe(observation_of(self.process_index, record));
        }
        self.observed_count = log.len();
    }

    fn report(&mut self, run: &mut dyn Runtime) {
        run.report(&[
            (ReportName::Ballot, ballot_id(self.paxos.ballot()).0.into()),
            (ReportName::Decrees, self.paxos.next() - 1),
            (ReportName::Proposals, self.paxos.waiting()),
        ]);
    }
}

/// Converts a process's log record to an observation.
fn observation_of(me: u32, record: &Record<Command>) -> Observed {
    let (decree, ballot, change) = match record {
        Record::Promised { decree, ballot } if ballot.proposer == me => {
            (decree, *ballot, DecreeChange::Begun)
        }
        Record::Promised { decree, ballot } => (decree, *ballot, DecreeChange::Promised),
        Record::Accepted { decree, ballot, value } => {
            (decree, *ballot, DecreeChange::Accepted(value_of(value)))
        }
        Record::Chosen { decree, value } => {
            let change = DecreeChange::Learned(value_of(value));
            (decree, Ballot::default(), change)
        }
    };
    Observed::Decree { decree: *decree as u32, ballot: ballot_id(ballot), change }
}

fn ballot_id(ballot: Ballot) -> BallotId {
    BallotId::new(ballot.round as u32, ballot.proposer)
}

fn value_of(value: &Proposal<Command>) -> DecreeValue {
    let written_values = value.commands.iter().map(|payload| written_key_value(payload).1);
    DecreeValue {
        proposed: ballot_id(value.ballot),
        writes: written_values.into_iter().find(|value| *value > 0).unwrap_or(0),
    }
}

impl MachineSettings for Parameters {
    fn driver(&self, process_index: u32, _: u32) -> Box<dyn Driver> {
        Box::new(Replica::new(process_index, PaxosProcess::new(process_index, *self)))
    }

    /// Counts two round trips and two syncs per acceptor, plus a decision message and a sync per process.
    fn expected_events(&self) -> f64 {
        6.0 * f64::from(self.acceptors) + 2.0 * f64::from(self.processes)
    }

    fn deduplicates_attempts(&self) -> bool {
        true
    }
}
