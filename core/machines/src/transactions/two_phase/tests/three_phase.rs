//! Breadth-first search of three-phase commit under crashes, with timely and with late messages.
//!
//! With timely messages, a timer expires only when no message is in flight and no strictly shorter timer is set. A crash may lose any of
//! the messages that the process has just sent, so a broadcast can be partial.

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::{credit, debit, key};
use crate::transactions::saga::Command;
use crate::transactions::two_phase::*;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

const TIMEOUTS: Timeouts =
    Timeouts { timeout: Span::from_millis(1_000), longest: Span::from_millis(2_000), attempts: 1 };

/// Maximum number of states to visit, shortest runs first.
const MAX_STATES: usize = 2_000;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Payload {
    Order(CoordinatorRequest<Command>),
    Said(ParticipantMessage),
}

/// A message in flight.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Envelope {
    from: u32,
    to: u32,
    payload: Payload,
}

/// A transaction with one participant per branch. The coordinator is numbered after the participants.
#[derive(Clone, PartialEq, Eq, Hash)]
struct World {
    /// The coordinator; `None` while it is down.
    coordinator: Option<Coordinator<Command, ()>>,
    coordinator_log: Vec<CoordinatorRecord<Command>>,
    participants: Vec<Option<Participant>>,
    participant_logs: Vec<Vec<BranchRecord>>,
    /// The messages in flight, sorted by hash.
    in_flight: Vec<Envelope>,
    /// The minimum and maximum delay of each process's timer.
    timers: BTreeMap<u32, (Span, Span)>,
    client_reply: Option<Decision>,
    /// How many times each process has crashed.
    crash_counts: Vec<u32>,
    timeouts: u32,
}

#[derive(Clone, Copy, Debug)]
struct Bounds {
    participants: u32,
    crashes: u32,
    timeouts: u32,
    /// True if messages arrive before any timeout.
    is_synchronous: bool,
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Deliver(usize),
    /// Drops a message whose sender has crashed.
    Lose(usize),
    TimeOut(u32),
    Crash(u32),
    Restart(u32),
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn command(part: u32) -> Command {
    if part == 0 { debit(part, 60) } else { credit(part, 30) }
}

impl World {
    fn new(participants: u32) -> Self {
        let mut world = Self {
            coordinator: None,
            coordinator_log: Vec::new(),
            participants: vec![None; participants as usize],
            participant_logs: vec![Vec::new(); participants as usize],
            in_flight: Vec::new(),
            timers: BTreeMap::new(),
            client_reply: None,
            crash_counts: vec![0; participants as usize + 1],
            timeouts: 0,
        };
        for process in 0..=participants {
            world.restart(process);
        }
        let begin = CoordinatorInput::Begin {
            request: (),
            transaction: 7,
            parts: (0..participants).map(|part| (part, command(part))).collect::<Arc<[_]>>(),
            phases: CommitProtocol::Three,
        };
        world.step_coordinator(begin);
        world
    }

    fn coordinator_id(&self) -> u32 {
        self.participants.len() as u32
    }

    fn is_up(&self, process: u32) -> bool {
        let participant = self.participants.get(process as usize);
        participant.map_or(self.coordinator.is_some(), Option::is_some)
    }

    fn enabled_actions(&self, bounds: Bounds) -> Vec<Action> {
        let message_indexes = 0..self.in_flight.len();
        let losable =
            message_indexes.clone().filter(|index| !self.is_up(self.in_flight[*index].from));
        let mut actions: Vec<_> =
            losable.map(Action::Lose).chain(message_indexes.map(Action::Deliver)).collect();
        if self.timeouts < bounds.timeouts {
            let timers = self.timers.keys().copied();
            let timers = timers.filter(|timer| !bounds.is_synchronous || self.may_expire(*timer));
            actions.extend(timers.map(Action::TimeOut));
        }
        for process in 0..=self.coordinator_id() {
            if !self.is_up(process) {
                actions.push(Action::Restart(process));
            } else if self.crash_counts.iter().sum::<u32>() < bounds.crashes {
                actions.push(Action::Crash(process));
            }
        }
        actions
    }

    fn may_expire(&self, timer: u32) -> bool {
        let (min_delay, _) = self.timers[&timer];
        self.in_flight.is_empty()
            && self.timers.values().all(|(_, max_delay)| min_delay <= *max_delay)
    }

    fn apply_action(&mut self, action: Action) {
        match action {
            Action::Deliver(index) => {
                let envelope = self.in_flight.remove(index);
                self.deliver(envelope);
            }
            Action::Lose(index) => {
                self.in_flight.remove(index);
            }
            Action::TimeOut(process) => {
                self.timeouts += 1;
                self.timers.remove(&process);
                if process == self.coordinator_id() {
                    self.step_coordinator(CoordinatorInput::TimedOut(7));
                } else {
                    self.step_participant(process, ParticipantInput::TimedOut(key(process)));
                }
            }
            Action::Crash(process) => {
                self.crash_counts[process as usize] += 1;
                self.timers.remove(&process);
                match self.participants.get_mut(process as usize) {
                    Some(participant) => *participant = None,
                    None => self.coordinator = None,
                }
            }
            Action::Restart(process) => self.restart(process),
        }
    }

    /// Delivers a message, unless its receiver is down.
    fn deliver(&mut self, Envelope { from, to, payload: word }: Envelope) {
        if !self.is_up(to) {
            return;
        }
        match word {
            Payload::Order(order) => {
                let willing = true;
                self.step_participant(to, ParticipantInput::Received { from, order, willing });
            }
            Payload::Said(ParticipantMessage::Peer(message)) => {
                self.step_participant(to, ParticipantInput::Heard(message));
            }
            Payload::Said(ParticipantMessage::Answer(answer)) => {
                self.step_coordinator(CoordinatorInput::Received { from, answer });
            }
        }
    }

    fn restart(&mut self, process: u32) {
        if let Some(participant) = self.participants.get_mut(process as usize) {
            let mut out = Vec::new();
            let log = &self.participant_logs[process as usize];
            let balances = [(process, 100)];
            *participant = Some(Participant::recover(TIMEOUTS, &balances, log, &mut out));
            self.execute_participant_outputs(process, out);
        } else {
            let mut out = Vec::new();
            let incarnation = self.crash_counts[process as usize];
            let coordinator =
                Coordinator::recover(TIMEOUTS, incarnation, &self.coordinator_log, &mut out);
            self.coordinator = Some(coordinator);
            self.execute_coordinator_outputs(out);
        }
    }

    fn step_coordinator(&mut self, input: CoordinatorInput<Command, ()>) {
        let mut out = Vec::new();
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.step(input, &mut out);
        }
        self.execute_coordinator_outputs(out);
    }

    fn step_participant(&mut self, process: u32, input: ParticipantInput) {
        let mut out = Vec::new();
        if let Some(participant) = &mut self.participants[process as usize] {
            participant.step(input, &mut out);
        }
        self.execute_participant_outputs(process, out);
    }

    fn execute_coordinator_outputs(&mut self, out: Vec<CoordinatorOutput<Command, ()>>) {
        let from = self.coordinator_id();
        for output in out {
            match output {
                Output::Persist(record) => self.coordinator_log.push(record),
                Output::Send { to, message } => self.send(from, to, Payload::Order(message)),
                Output::SetTimer { min, max, .. } => {
                    self.timers.insert(from, (min, max));
                }
                Output::CancelTimer(_) => {
                    self.timers.remove(&from);
                }
                Output::Reply { answer, .. } => self.client_reply = Some(answer),
            }
        }
    }

    fn execute_participant_outputs(&mut self, from: u32, out: Vec<ParticipantOutput>) {
        for output in out {
            match output {
                // Skip a duplicate of the last record.
                Output::Persist(record) => {
                    let log = &mut self.participant_logs[from as usize];
                    if log.last() != Some(&record) {
                        log.push(record);
                    }
                }
                Output::Send { to, message } => self.send(from, to, Payload::Said(message)),
                Output::SetTimer { min, max, .. } => {
                    self.timers.insert(from, (min, max));
                }
                Output::CancelTimer(_) => {
                    self.timers.remove(&from);
                }
                Output::Reply { .. } => {}
            }
        }
    }

    fn send(&mut self, from: u32, to: u32, word: Payload) {
        let envelope = Envelope { from, to, payload: word };
        let index = self.in_flight.partition_point(|other| hash(other) < hash(&envelope));
        self.in_flight.insert(index, envelope);
    }

    /// The distinct final decisions of all processes. More than one decision violates atomicity.
    fn outcomes(&self) -> BTreeSet<Decision> {
        let last_records = self.participant_logs.iter().filter_map(|log| log.last());
        let decisions = last_records.filter_map(|record| match record.turn {
            BranchState::Committed => Some(Decision::Committed),
            BranchState::Aborted => Some(Decision::Aborted),
            BranchState::Prepared | BranchState::PreCommitted => None,
        });
        decisions.chain(self.client_reply).collect()
    }

    /// Runs without further faults. Returns the running participants that are still in doubt.
    fn run_without_faults(mut self) -> Vec<u32> {
        let mut expiry_counts = vec![1_u64; self.crash_counts.len()];
        for _ in 0..200 {
            let timers = self.timers.iter();
            let next_timer = timers.min_by_key(|(process, (_, max_delay))| {
                *max_delay * expiry_counts[**process as usize]
            });
            match (self.in_flight.is_empty(), next_timer) {
                (false, _) => self.apply_action(Action::Deliver(0)),
                (true, Some((&process, _))) => {
                    expiry_counts[process as usize] += 1;
                    self.apply_action(Action::TimeOut(process));
                }
                (true, None) => break,
            }
        }
        let participants = (0..).zip(&self.participants);
        let in_doubt = participants.filter(|(_, participant)| {
            participant.as_ref().is_some_and(|participant| participant.in_doubt().next().is_some())
        });
        in_doubt.map(|(process, _)| process).collect()
    }

    /// Checks that no participant blocks on a crashed process, and that all learn the outcome after recovery.
    fn check_termination(&self) {
        for process in self.clone().run_without_faults() {
            let has_crashed = self.crash_counts[process as usize] > 0;
            assert!(has_crashed, "{process} has not crashed, and does not decide");
        }
        let mut recovered_world = self.clone();
        for process in 0..=self.coordinator_id() {
            if !recovered_world.is_up(process) {
                recovered_world.restart(process);
            }
        }
        assert_eq!(recovered_world.run_without_faults(), [0; 0], "all are back");
    }
}

/// Breadth-first search of the states within the bounds. Returns the number of states, and the shortest path to an atomicity violation.
fn search(bounds: Bounds) -> (usize, Option<Vec<Action>>) {
    let initial_world = World::new(bounds.participants);
    let mut seen = BTreeSet::from([hash(&initial_world)]);
    let mut frontier = VecDeque::from([(initial_world, Vec::new())]);
    while let Some((world, path)) = frontier.pop_front() {
        if world.outcomes().len() > 1 {
            return (seen.len(), Some(path));
        }
        if let (true, Some(Action::Crash(_))) = (bounds.is_synchronous, path.last()) {
            world.check_termination();
        }
        for action in world.enabled_actions(bounds) {
            let mut successor = world.clone();
            successor.apply_action(action);
            if seen.len() < MAX_STATES && seen.insert(hash(&successor)) {
                let longer_path = path.iter().copied().chain([action]).collect();
                frontier.push_back((successor, longer_path));
            }
        }
    }
    println!("{bounds:?}: {} worlds", seen.len());
    (seen.len(), None)
}

#[test]
fn crashes_neither_violate_atomicity_nor_block() {
    for (participants, crashes, timeouts) in [(2, 1, 2), (2, 2, 3), (3, 1, 2)] {
        let (state_count, counterexample) =
            search(Bounds { participants, crashes, timeouts, is_synchronous: true });
        assert!(state_count > 1_000, "{state_count} worlds");
        assert!(counterexample.is_none(), "{counterexample:?}");
    }
}

#[test]
fn late_messages_violate_atomicity() {
    let (_, counterexample) =
        search(Bounds { participants: 2, crashes: 0, timeouts: 2, is_synchronous: false });
    assert!(counterexample.is_some());
}
