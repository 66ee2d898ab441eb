//! Every run of a coordinator and two participants, breadth first: messages arrive in any order, never, or repeatedly; disks lag;
//! any process crashes at any moment.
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
const WRITES: usize = 2;

/// Maximum number of states to visit.
const LIMIT: usize = 100_000;

/// An unsynced record, and the outputs that wait for it.
type Write<M, P, T, R, V> = (P, Vec<Output<M, P, T, R, V>>);

/// A log, and its unsynced records with the outputs that wait for them.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Disk<M, P, T, R, V> {
    log: Vec<P>,
    writes: VecDeque<Write<M, P, T, R, V>>,
}

impl<M, P: PartialEq, T, R, V> Disk<M, P, T, R, V> {
    const fn empty() -> Self {
        Self {
            log: Vec::new(),
            writes: VecDeque::new(),
        }
    }

    /// Takes the outputs of a step. Returns the messages that need no sync.
    fn take(&mut self, out: Vec<Output<M, P, T, R, V>>) -> Vec<(u32, M)> {
        let (mut now, mut waits) = (Vec::new(), false);
        for output in out {
            match output {
                Output::Persist(record) => {
                    self.writes.push_back((record, Vec::new()));
                    waits = true;
                }
                Output::Send { to, message } if !waits => now.push((to, message)),
                Output::Send { .. } => {
                    if let Some((_, waiting)) = self.writes.back_mut() {
                        waiting.push(output);
                    }
                }
                Output::Reply { .. } | Output::SetTimer { .. } | Output::CancelTimer(_) => {}
            }
        }
        now
    }

    /// Syncs the oldest record, and returns the messages that waited for it.
    /// Only the latest of duplicate records is kept, so that the state space is finite.
    fn sync(&mut self, same: impl Fn(&P, &P) -> bool) -> Vec<(u32, M)> {
        let Some((record, waiting)) = self.writes.pop_front() else {
            return Vec::new();
        };
        let mut known = self.log.iter().rev();
        if known.find(|other| same(other, &record)) != Some(&record) {
            self.log.retain(|other| *other != record);
            self.log.push(record);
        }
        self.take(waiting)
    }

    fn is_free(&self) -> bool {
        self.writes.len() < WRITES
    }
}

/// The transaction that a record of the coordinator is about.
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
enum Sent {
    Order { to: u32, order: Order<Command> },
    Answer { from: u32, answer: Answer },
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct World {
    coordinator: Coordinator<Command, u32>,
    log: CoordinatorDisk,
    participants: Vec<(Participant, ParticipantDisk)>,
    /// Messages with their hashes, by which they are ordered.
    sent: Vec<(u64, Sent)>,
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

fn opened(account: u32) -> [(u32, i64); 1] {
    [(account, 100)]
}

impl World {
    fn new() -> Self {
        let patience = Patience::default();
        let participant = |account| {
            let participant =
                Participant::recover(patience, &opened(account), &[], &mut Vec::new());
            (participant, Disk::empty())
        };
        Self {
            coordinator: Coordinator::recover(patience, 0, &[], &mut Vec::new()),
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
        let sent = (0..self.sent.len()).filter(|index| match self.sent[*index].1 {
            Sent::Order { to, .. } => self.participants[to as usize].1.is_free(),
            Sent::Answer { .. } => self.log.is_free(),
        });
        let mut actions: Vec<_> = sent.map(Action::Deliver).collect();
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
                Sent::Order { to, order } => self.order(to, order),
                Sent::Answer { from, answer } => {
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
                let sent = self
                    .log
                    .sync(|left, right| transaction(left) == transaction(right));
                self.send_orders(sent);
            }
            Action::Sync(process) => {
                let sent = self.participants[process as usize]
                    .1
                    .sync(|left, right| left.branch.key == right.branch.key);
                self.send_answers(process, sent);
            }
            Action::CrashCoordinator => self.crash_coordinator(),
            Action::Crash(process) => self.crash(process),
        }
    }

    /// Makes the oldest record of every disk durable. Returns false if there was none.
    fn sync_all(&mut self) -> bool {
        let mut lags = !self.log.writes.is_empty();
        self.act(Action::SyncCoordinator);
        for process in 0..self.participants.len() as u32 {
            lags |= !self.participants[process as usize].1.writes.is_empty();
            self.act(Action::Sync(process));
        }
        lags
    }

    fn step_coordinator(&mut self, input: CoordinatorInput<Command, u32>) {
        let mut out = Vec::new();
        self.coordinator.step(input, &mut out);
        let sent = self.log.take(out);
        self.send_orders(sent);
    }

    fn order(&mut self, to: u32, order: Order<Command>) {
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
        let sent = disk.take(out);
        self.send_answers(process, sent);
    }

    fn crash_coordinator(&mut self) {
        (self.crashes, self.life) = (self.crashes + 1, self.life + 1);
        self.log.writes.clear();
        let mut out = Vec::new();
        let (patience, log) = (Patience::default(), &self.log.log);
        self.coordinator = Coordinator::recover(patience, self.life, log, &mut out);
        let sent = self.log.take(out);
        self.send_orders(sent);
    }

    fn crash(&mut self, process: u32) {
        self.crashes += 1;
        let (participant, disk) = &mut self.participants[process as usize];
        disk.writes.clear();
        let mut out = Vec::new();
        let patience = Patience::default();
        *participant = Participant::recover(patience, &opened(process), &disk.log, &mut out);
        let sent = disk.take(out);
        self.send_answers(process, sent);
    }

    fn send_orders(&mut self, sent: Vec<(u32, Order<Command>)>) {
        for (to, order) in sent {
            self.send(Sent::Order { to, order });
        }
    }

    fn send_answers(&mut self, from: u32, sent: Vec<(u32, ParticipantMessage)>) {
        for (_, message) in sent {
            // In 2PC, participants do not message each other.
            if let ParticipantMessage::Answer(answer) = message {
                self.send(Sent::Answer { from, answer });
            }
        }
    }

    fn send(&mut self, message: Sent) {
        let message_hash = hash(&message);
        if let Err(index) = self
            .sent
            .binary_search_by_key(&message_hash, |(hash, _)| *hash)
        {
            self.sent.insert(index, (message_hash, message));
        }
    }

    /// Checks atomicity: a branch commits only if the other branch has committed or is prepared.
    fn check(&self, after: Action) {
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
                let done = [payer.is_done(key(0)), payee.is_done(key(1))];
                let promised = [(payer, key(0)), (payee, key(1))]
                    .map(|(participant, key)| participant.in_doubt().any(|other| other == key));
                let parted =
                    done[0] && !(done[1] || promised[1]) || done[1] && !(done[0] || promised[0]);
                assert!(
                    !parted,
                    "after {after:?}: done {done:?}, promised {promised:?}"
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
    let first = World::new();
    let mut seen = BTreeSet::from([hash(&first)]);
    let mut next = VecDeque::from([first]);
    let mut moved = 0;
    let allowed = specification::steps(2);
    while let Some(world) = next.pop_front() {
        moved += usize::from(world.is_done());
        for action in world.actions(bounds) {
            let mut after = world.clone();
            after.act(action);
            while bounds.fast_disks && after.sync_all() {}
            after.check(action);
            let step = (world.stages(), after.stages());
            assert!(
                step.0 == step.1 || allowed.contains(&step),
                "{action:?}: {step:?}"
            );
            if seen.len() < LIMIT && seen.insert(hash(&after)) {
                next.push_back(after);
            }
        }
    }
    println!(
        "{bounds:?}: {} worlds, {moved} with money moved",
        seen.len()
    );
    (seen.len(), moved)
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
    for (size, fast_disks) in [([1, 0, 0], true), ([1, 2, 2], true), ([1, 1, 1], false)] {
        let (worlds, moved) = search(bounds(size, fast_disks));
        assert!(worlds < LIMIT && moved > 0, "{size:?}: {worlds} worlds");
    }
}

/// The state space is too large to exhaust.
#[test]
#[ignore = "slow: cargo xtask test"]
fn the_shortest_runs_of_two_transactions_are_atomic() {
    let (worlds, _) = search(bounds([2, 2, 1], false));
    assert_eq!(worlds, LIMIT);
}
