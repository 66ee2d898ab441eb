//! Explores every run of a coordinator and two participants breadth first, with message reordering, loss and duplication, slow disks, and crashes of
//! any process at any moment.
//!
//! A sent message stays available, so that it may arrive at any time. Crashes and timeouts are bounded, so that runs end.

use netsplit_base::machine::Output;

use super::specification::{self, Stage, Stages};
use super::{credit, debit};
use crate::transactions::saga::Command;
use crate::transactions::two_phase::*;
use std::collections::{BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

/// A process with this many unsynced records takes no input until one is durable.
const MAX_UNSYNCED: usize = 2;

/// Maximum number of states to visit.
const MAX_STATES: usize = 100_000;

/// An unsynced record, and the outputs that wait for it.
type PendingWrite<M, P, T, R, V> = (P, Vec<Output<M, P, T, R, V>>);

/// A log, and its unsynced records with the outputs that wait for them.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Disk<M, P, T, R, V> {
    log: Vec<P>,
    writes: VecDeque<PendingWrite<M, P, T, R, V>>,
}

impl<M, P: PartialEq, T, R, V> Disk<M, P, T, R, V> {
    const fn empty() -> Self {
        Self {
            log: Vec::new(),
            writes: VecDeque::new(),
        }
    }

    /// Queues a step's records, and returns the messages that need not wait for a sync.
    fn take(&mut self, out: Vec<Output<M, P, T, R, V>>) -> Vec<(u32, M)> {
        let (mut ready_messages, mut awaits_sync) = (Vec::new(), false);
        for output in out {
            match output {
                Output::Persist(record) => {
                    self.writes.push_back((record, Vec::new()));
                    awaits_sync = true;
                }
                Output::Send { to, message } if !awaits_sync => ready_messages.push((to, message)),
                Output::Send { .. } => {
                    if let Some((_, deferred)) = self.writes.back_mut() {
                        deferred.push(output);
                    }
                }
                Output::Reply { .. } | Output::SetTimer { .. } | Output::CancelTimer(_) => {}
            }
        }
        ready_messages
    }

    /// Syncs the oldest record, and returns the messages that waited for it.
    /// Only the latest of duplicate records is kept, so that the state space is finite.
    fn sync(&mut self, has_same_subject: impl Fn(&P, &P) -> bool) -> Vec<(u32, M)> {
        let Some((record, deferred)) = self.writes.pop_front() else {
            return Vec::new();
        };
        let mut newest_first = self.log.iter().rev();
        if newest_first.find(|other| has_same_subject(other, &record)) != Some(&record) {
            self.log.retain(|other| *other != record);
            self.log.push(record);
        }
        self.take(deferred)
    }

    fn has_capacity(&self) -> bool {
        self.writes.len() < MAX_UNSYNCED
    }
}

/// The ID of the transaction that a coordinator record belongs to.
fn transaction(record: &CoordinatorRecord<Command>) -> u64 {
    match record {
        CoordinatorRecord::Committed { transaction, .. }
        | CoordinatorRecord::Ended { transaction }
        | CoordinatorRecord::Begun { transaction, .. } => *transaction,
    }
}

type CoordinatorDisk = Disk<Order<Command>, CoordinatorRecord<Command>, u64, u32, Decision>;
type ParticipantDisk = Disk<ParticipantMessage, BranchRecord, Key, (), ()>;

/// A message in flight to or from a participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Envelope {
    Order { to: u32, order: Order<Command> },
    Answer { from: u32, answer: Answer },
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct World {
    coordinator: Coordinator<Command, u32>,
    log: CoordinatorDisk,
    participants: Vec<(Participant, ParticipantDisk)>,
    /// The sent messages, each with its hash, sorted by hash.
    sent: Vec<(u64, Envelope)>,
    begun: u64,
    life: u32,
    crashes: u32,
    timeouts: u32,
}

/// Limits on the events of a run.
#[derive(Clone, Copy, Debug)]
struct Bounds {
    transactions: u64,
    crashes: u32,
    timeouts: u32,
    /// True if every record is durable at once; otherwise disks lag arbitrarily.
    fast_disks: bool,
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Begin,
    Deliver(usize),
    TimeOut(u64),
    Doubt(u32, Key),
    SyncCoordinator,
    Sync(u32),
    CrashCoordinator,
    Crash(u32),
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn initial_balances(account: u32) -> [(u32, i64); 1] {
    [(account, 100)]
}

impl World {
    fn new() -> Self {
        let timeouts = Patience::default();
        let participant = |account| {
            let participant =
                Participant::recover(timeouts, &initial_balances(account), &[], &mut Vec::new());
            (participant, Disk::empty())
        };
        Self {
            coordinator: Coordinator::recover(timeouts, 0, &[], &mut Vec::new()),
            log: Disk::empty(),
            participants: (0..2).map(participant).collect(),
            sent: Vec::new(),
            begun: 0,
            life: 0,
            crashes: 0,
            timeouts: 0,
        }
    }

    fn actions(&self, bounds: Bounds) -> Vec<Action> {
        let deliverable = (0..self.sent.len()).filter(|index| match self.sent[*index].1 {
            Envelope::Order { to, .. } => self.participants[to as usize].1.has_capacity(),
            Envelope::Answer { .. } => self.log.has_capacity(),
        });
        let mut actions: Vec<_> = deliverable.map(Action::Deliver).collect();
        if self.begun < bounds.transactions {
            actions.push(Action::Begin);
        }
        if !self.log.writes.is_empty() {
            actions.push(Action::SyncCoordinator);
        }
        for (process, (participant, disk)) in (0..).zip(&self.participants) {
            if !disk.writes.is_empty() {
                actions.push(Action::Sync(process));
            }
            if self.timeouts < bounds.timeouts {
                actions.extend(
                    participant
                        .in_doubt()
                        .map(|key| Action::Doubt(process, key)),
                );
            }
        }
        if self.timeouts < bounds.timeouts {
            actions.extend((0..self.begun).map(Action::TimeOut));
        }
        if self.crashes < bounds.crashes {
            actions.extend([Action::CrashCoordinator, Action::Crash(0), Action::Crash(1)]);
        }
        actions
    }

    fn act(&mut self, action: Action) {
        match action {
            Action::Begin => {
                self.begun += 1;
                self.step_coordinator(CoordinatorInput::Begin {
                    request: 0,
                    transaction: self.begun - 1,
                    parts: Arc::new([(0, debit(0, 60)), (1, credit(1, 60))]),
                    phases: Phases::Two,
                });
            }
            Action::Deliver(index) => match self.sent[index].1 {
                Envelope::Order { to, order } => self.deliver_request(to, order),
                Envelope::Answer { from, answer } => {
                    self.step_coordinator(CoordinatorInput::Received { from, answer });
                }
            },
            Action::TimeOut(transaction) => {
                self.timeouts += 1;
                self.step_coordinator(CoordinatorInput::TimedOut(transaction));
            }
            Action::Doubt(process, key) => {
                self.timeouts += 1;
                self.step(process, ParticipantInput::TimedOut(key));
            }
            Action::SyncCoordinator => {
                let messages = self
                    .log
                    .sync(|left, right| transaction(left) == transaction(right));
                self.send_orders(messages);
            }
            Action::Sync(process) => {
                let messages = self.participants[process as usize]
                    .1
                    .sync(|left, right| left.branch.key == right.branch.key);
                self.send_answers(process, messages);
            }
            Action::CrashCoordinator => self.crash_coordinator(),
            Action::Crash(process) => self.crash(process),
        }
    }

    /// Makes the oldest record of every disk durable. Returns false if there was none.
    fn sync_all(&mut self) -> bool {
        let mut had_unsynced = !self.log.writes.is_empty();
        self.act(Action::SyncCoordinator);
        for process in 0..self.participants.len() as u32 {
            had_unsynced |= !self.participants[process as usize].1.writes.is_empty();
            self.act(Action::Sync(process));
        }
        had_unsynced
    }

    fn step_coordinator(&mut self, input: CoordinatorInput<Command, u32>) {
        let mut out = Vec::new();
        self.coordinator.step(input, &mut out);
        let messages = self.log.take(out);
        self.send_orders(messages);
    }

    fn deliver_request(&mut self, to: u32, order: Order<Command>) {
        let input = ParticipantInput::Received {
            from: 0,
            order,
            willing: true,
        };
        self.step(to, input);
    }

    fn step(&mut self, process: u32, input: ParticipantInput) {
        let (participant, disk) = &mut self.participants[process as usize];
        let mut out = Vec::new();
        participant.step(input, &mut out);
        let messages = disk.take(out);
        self.send_answers(process, messages);
    }

    fn crash_coordinator(&mut self) {
        (self.crashes, self.life) = (self.crashes + 1, self.life + 1);
        self.log.writes.clear();
        let mut out = Vec::new();
        let (timeouts, log) = (Patience::default(), &self.log.log);
        self.coordinator = Coordinator::recover(timeouts, self.life, log, &mut out);
        let messages = self.log.take(out);
        self.send_orders(messages);
    }

    fn crash(&mut self, process: u32) {
        self.crashes += 1;
        let (participant, disk) = &mut self.participants[process as usize];
        disk.writes.clear();
        let mut out = Vec::new();
        let timeouts = Patience::default();
        *participant =
            Participant::recover(timeouts, &initial_balances(process), &disk.log, &mut out);
        let messages = disk.take(out);
        self.send_answers(process, messages);
    }

    fn send_orders(&mut self, messages: Vec<(u32, Order<Command>)>) {
        for (to, order) in messages {
            self.send(Envelope::Order { to, order });
        }
    }

    fn send_answers(&mut self, from: u32, messages: Vec<(u32, ParticipantMessage)>) {
        for (_, message) in messages {
            // In 2PC, participants do not message each other.
            if let ParticipantMessage::Answer(answer) = message {
                self.send(Envelope::Answer { from, answer });
            }
        }
    }

    fn send(&mut self, message: Envelope) {
        let message_hash = hash(&message);
        if let Err(index) = self
            .sent
            .binary_search_by_key(&message_hash, |(hash, _)| *hash)
        {
            self.sent.insert(index, (message_hash, message));
        }
    }

    /// Checks atomicity: a branch commits only if the other branch has committed or is prepared.
    fn check(&self, last_action: Action) {
        for transaction in 0..self.begun {
            for life in 0..=self.life {
                let key = |part| Key {
                    transaction,
                    life,
                    part,
                };
                let [(payer, _), (payee, _)] = &self.participants[..] else {
                    panic!("there are two");
                };
                let is_committed = [payer.is_done(key(0)), payee.is_done(key(1))];
                let is_prepared = [(payer, key(0)), (payee, key(1))]
                    .map(|(participant, key)| participant.in_doubt().any(|other| other == key));
                let violates_atomicity = is_committed[0] && !(is_committed[1] || is_prepared[1])
                    || is_committed[1] && !(is_committed[0] || is_prepared[0]);
                assert!(
                    !violates_atomicity,
                    "after {last_action:?}: done {is_committed:?}, promised {is_prepared:?}"
                );
            }
        }
    }

    /// Maps the first transaction to the states of the specification. Only durable state counts, and an unknown transaction is aborted.
    fn stages(&self) -> Stages {
        let coordinator = match self.coordinator.phase(0) {
            _ if self.log.log.iter().any(|record| transaction(record) == 0) => Stage::Committed,
            None | Some((_, Phase::Ended(Decision::Aborted))) if self.begun > 0 => Stage::Aborted,
            None | Some(_) => Stage::Working,
        };
        let stage = |(_, disk): &(Participant, ParticipantDisk)| {
            let records = disk
                .log
                .iter()
                .filter(|record| record.branch.key.transaction == 0);
            records.fold(Stage::Working, |stage, record| match record.turn {
                // A late prepare command is executed again, and then aborted again.
                Turn::Prepared | Turn::PreCommitted => stage.max(Stage::Prepared),
                Turn::Committed => Stage::Committed,
                Turn::Aborted => Stage::Aborted,
            })
        };
        (coordinator, self.participants.iter().map(stage).collect())
    }

    fn is_done(&self) -> bool {
        let total: i64 = self
            .participants
            .iter()
            .map(|(participant, _)| participant.total())
            .sum();
        self.begun > 0 && total == 200 && self.participants[0].0.total() < 100
    }
}

/// Breadth-first search of the states within the bounds. Returns the number of states, and of those in which money has moved.
fn search(bounds: Bounds) -> (usize, usize) {
    let initial_world = World::new();
    let mut seen = BTreeSet::from([hash(&initial_world)]);
    let mut frontier = VecDeque::from([initial_world]);
    let mut transfer_states = 0;
    let allowed_steps = specification::steps(2);
    while let Some(world) = frontier.pop_front() {
        transfer_states += usize::from(world.is_done());
        for action in world.actions(bounds) {
            let mut successor = world.clone();
            successor.act(action);
            while bounds.fast_disks && successor.sync_all() {}
            successor.check(action);
            let step = (world.stages(), successor.stages());
            assert!(
                step.0 == step.1 || allowed_steps.contains(&step),
                "{action:?}: {step:?}"
            );
            if seen.len() < MAX_STATES && seen.insert(hash(&successor)) {
                frontier.push_back(successor);
            }
        }
    }
    println!(
        "{bounds:?}: {} worlds, {transfer_states} with money moved",
        seen.len()
    );
    (seen.len(), transfer_states)
}

fn bounds([transactions, crashes, timeouts]: [u32; 3], fast_disks: bool) -> Bounds {
    Bounds {
        transactions: transactions.into(),
        crashes,
        timeouts,
        fast_disks,
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_run_of_one_transaction_is_atomic() {
    for (limits, fast_disks) in [([1, 0, 0], true), ([1, 2, 2], true), ([1, 1, 1], false)] {
        let (state_count, transfer_states) = search(bounds(limits, fast_disks));
        assert!(
            state_count < MAX_STATES && transfer_states > 0,
            "{limits:?}: {state_count} worlds"
        );
    }
}

/// The state space is too large to exhaust, so this test covers only the shortest runs.
#[test]
#[ignore = "slow: cargo xtask test"]
fn the_shortest_runs_of_two_transactions_are_atomic() {
    let (state_count, _) = search(bounds([2, 2, 1], false));
    assert_eq!(state_count, MAX_STATES);
}
