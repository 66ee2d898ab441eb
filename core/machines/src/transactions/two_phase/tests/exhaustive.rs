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
    pending_writes: VecDeque<PendingWrite<M, P, T, R, V>>,
}

impl<M, P: PartialEq, T, R, V> Disk<M, P, T, R, V> {
    const fn empty() -> Self {
        Self { log: Vec::new(), pending_writes: VecDeque::new() }
    }

    /// Queues a step's records, and returns the messages that need not wait for a sync.
    fn queue_outputs(&mut self, out: Vec<Output<M, P, T, R, V>>) -> Vec<(u32, M)> {
        let mut ready_messages = Vec::new();
        let mut awaits_sync = false;
        for output in out {
            match output {
                Output::Persist(record) => {
                    self.pending_writes.push_back((record, Vec::new()));
                    awaits_sync = true;
                }
                Output::Send { to, message } if !awaits_sync => ready_messages.push((to, message)),
                Output::Send { .. } => {
                    if let Some((_, deferred)) = self.pending_writes.back_mut() {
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
        let Some((record, deferred)) = self.pending_writes.pop_front() else {
            return Vec::new();
        };
        let mut newest_first = self.log.iter().rev();
        if newest_first.find(|other| has_same_subject(other, &record)) != Some(&record) {
            self.log.retain(|other| *other != record);
            self.log.push(record);
        }
        self.queue_outputs(deferred)
    }

    fn has_capacity(&self) -> bool {
        self.pending_writes.len() < MAX_UNSYNCED
    }
}

/// The ID of the transaction that a coordinator record belongs to.
fn transaction_id(record: &CoordinatorRecord<Command>) -> u64 {
    match record {
        CoordinatorRecord::Committed { transaction, .. }
        | CoordinatorRecord::Ended { transaction }
        | CoordinatorRecord::Begun { transaction, .. } => *transaction,
    }
}

type CoordinatorDisk =
    Disk<CoordinatorRequest<Command>, CoordinatorRecord<Command>, u64, u32, Decision>;
type ParticipantDisk = Disk<ParticipantMessage, BranchRecord, BranchId, (), ()>;

/// A message in flight to or from a participant.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Envelope {
    Order { to: u32, order: CoordinatorRequest<Command> },
    Answer { from: u32, answer: ParticipantReply },
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct World {
    coordinator: Coordinator<Command, u32>,
    coordinator_disk: CoordinatorDisk,
    participants: Vec<(Participant, ParticipantDisk)>,
    /// The sent messages, each with its hash, sorted by hash.
    sent_messages: Vec<(u64, Envelope)>,
    transactions_begun: u64,
    incarnation: u32,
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
    Doubt(u32, BranchId),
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
        let timeouts = Timeouts::default();
        let participant = |account| {
            let participant =
                Participant::recover(timeouts, &initial_balances(account), &[], &mut Vec::new());
            (participant, Disk::empty())
        };
        Self {
            coordinator: Coordinator::recover(timeouts, 0, &[], &mut Vec::new()),
            coordinator_disk: Disk::empty(),
            participants: (0..2).map(participant).collect(),
            sent_messages: Vec::new(),
            transactions_begun: 0,
            incarnation: 0,
            crashes: 0,
            timeouts: 0,
        }
    }

    fn enabled_actions(&self, bounds: Bounds) -> Vec<Action> {
        let deliverable =
            (0..self.sent_messages.len()).filter(|index| match self.sent_messages[*index].1 {
                Envelope::Order { to, .. } => self.participants[to as usize].1.has_capacity(),
                Envelope::Answer { .. } => self.coordinator_disk.has_capacity(),
            });
        let mut actions: Vec<_> = deliverable.map(Action::Deliver).collect();
        if self.transactions_begun < bounds.transactions {
            actions.push(Action::Begin);
        }
        if !self.coordinator_disk.pending_writes.is_empty() {
            actions.push(Action::SyncCoordinator);
        }
        for (process, (participant, disk)) in (0..).zip(&self.participants) {
            if !disk.pending_writes.is_empty() {
                actions.push(Action::Sync(process));
            }
            if self.timeouts < bounds.timeouts {
                actions.extend(participant.in_doubt().map(|key| Action::Doubt(process, key)));
            }
        }
        if self.timeouts < bounds.timeouts {
            actions.extend((0..self.transactions_begun).map(Action::TimeOut));
        }
        if self.crashes < bounds.crashes {
            actions.extend([Action::CrashCoordinator, Action::Crash(0), Action::Crash(1)]);
        }
        actions
    }

    fn apply_action(&mut self, action: Action) {
        match action {
            Action::Begin => {
                self.transactions_begun += 1;
                self.step_coordinator(CoordinatorInput::Begin {
                    request: 0,
                    transaction: self.transactions_begun - 1,
                    parts: Arc::new([(0, debit(0, 60)), (1, credit(1, 60))]),
                    phases: CommitProtocol::Two,
                });
            }
            Action::Deliver(index) => match self.sent_messages[index].1 {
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
                self.step_participant(process, ParticipantInput::TimedOut(key));
            }
            Action::SyncCoordinator => {
                let messages = self
                    .coordinator_disk
                    .sync(|left, right| transaction_id(left) == transaction_id(right));
                self.send_commands(messages);
            }
            Action::Sync(process) => {
                let messages = self.participants[process as usize]
                    .1
                    .sync(|left, right| left.branch.key == right.branch.key);
                self.send_responses(process, messages);
            }
            Action::CrashCoordinator => self.crash_coordinator(),
            Action::Crash(process) => self.crash_participant(process),
        }
    }

    /// Makes the oldest record of every disk durable. Returns false if there was none.
    fn sync_all(&mut self) -> bool {
        let mut had_unsynced = !self.coordinator_disk.pending_writes.is_empty();
        self.apply_action(Action::SyncCoordinator);
        for process in 0..self.participants.len() as u32 {
            had_unsynced |= !self.participants[process as usize].1.pending_writes.is_empty();
            self.apply_action(Action::Sync(process));
        }
        had_unsynced
    }

    fn step_coordinator(&mut self, input: CoordinatorInput<Command, u32>) {
        let mut out = Vec::new();
        self.coordinator.step(input, &mut out);
        let messages = self.coordinator_disk.queue_outputs(out);
        self.send_commands(messages);
    }

    fn deliver_request(&mut self, to: u32, order: CoordinatorRequest<Command>) {
        let input = ParticipantInput::Received { from: 0, order, willing: true };
        self.step_participant(to, input);
    }

    fn step_participant(&mut self, process: u32, input: ParticipantInput) {
        let (participant, disk) = &mut self.participants[process as usize];
        let mut out = Vec::new();
        participant.step(input, &mut out);
        let messages = disk.queue_outputs(out);
        self.send_responses(process, messages);
    }

    fn crash_coordinator(&mut self) {
        (self.crashes, self.incarnation) = (self.crashes + 1, self.incarnation + 1);
        self.coordinator_disk.pending_writes.clear();
        let mut out = Vec::new();
        let timeouts = Timeouts::default();
        let log = &self.coordinator_disk.log;
        self.coordinator = Coordinator::recover(timeouts, self.incarnation, log, &mut out);
        let messages = self.coordinator_disk.queue_outputs(out);
        self.send_commands(messages);
    }

    fn crash_participant(&mut self, process: u32) {
        self.crashes += 1;
        let (participant, disk) = &mut self.participants[process as usize];
        disk.pending_writes.clear();
        let mut out = Vec::new();
        let timeouts = Timeouts::default();
        *participant =
            Participant::recover(timeouts, &initial_balances(process), &disk.log, &mut out);
        let messages = disk.queue_outputs(out);
        self.send_responses(process, messages);
    }

    fn send_commands(&mut self, messages: Vec<(u32, CoordinatorRequest<Command>)>) {
        for (to, order) in messages {
            self.send(Envelope::Order { to, order });
        }
    }

    fn send_responses(&mut self, from: u32, messages: Vec<(u32, ParticipantMessage)>) {
        for (_, message) in messages {
            // In 2PC, participants do not message each other.
            if let ParticipantMessage::Answer(answer) = message {
                self.send(Envelope::Answer { from, answer });
            }
        }
    }

    fn send(&mut self, message: Envelope) {
        let message_hash = hash(&message);
        if let Err(index) =
            self.sent_messages.binary_search_by_key(&message_hash, |(hash, _)| *hash)
        {
            self.sent_messages.insert(index, (message_hash, message));
        }
    }

    /// Checks atomicity: a branch commits only if the other branch has committed or is prepared.
    fn check_atomicity(&self, last_action: Action) {
        for transaction in 0..self.transactions_begun {
            for life in 0..=self.incarnation {
                let key = |part| BranchId { transaction, life, part };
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
    fn spec_stages(&self) -> Stages {
        let coordinator = match self.coordinator.phase(0) {
            _ if self.coordinator_disk.log.iter().any(|record| transaction_id(record) == 0) => {
                Stage::Committed
            }
            None | Some((_, Phase::Ended(Decision::Aborted))) if self.transactions_begun > 0 => {
                Stage::Aborted
            }
            None | Some(_) => Stage::Working,
        };
        let stage = |(_, disk): &(Participant, ParticipantDisk)| {
            let records = disk.log.iter().filter(|record| record.branch.key.transaction == 0);
            records.fold(Stage::Working, |stage, record| match record.turn {
                // A late prepare command is executed again, and then aborted again.
                BranchState::Prepared | BranchState::PreCommitted => stage.max(Stage::Prepared),
                BranchState::Committed => Stage::Committed,
                BranchState::Aborted => Stage::Aborted,
            })
        };
        (coordinator, self.participants.iter().map(stage).collect())
    }

    fn is_done(&self) -> bool {
        let total: i64 = self.participants.iter().map(|(participant, _)| participant.total()).sum();
        self.transactions_begun > 0 && total == 200 && self.participants[0].0.total() < 100
    }
}

/// Breadth-first search of the states within the bounds. Returns the number of states, and of those in which money has moved.
fn search(bounds: Bounds) -> (usize, usize) {
    let initial_world = World::new();
    let mut seen = BTreeSet::from([hash(&initial_world)]);
    let mut frontier = VecDeque::from([initial_world]);
    let mut transfer_states = 0;
    let allowed_steps = specification::allowed_transitions(2);
    while let Some(world) = frontier.pop_front() {
        transfer_states += usize::from(world.is_done());
        for action in world.enabled_actions(bounds) {
            let mut successor = world.clone();
            successor.apply_action(action);
            while bounds.fast_disks && successor.sync_all() {}
            successor.check_atomicity(action);
            let transition = (world.spec_stages(), successor.spec_stages());
            assert!(
                transition.0 == transition.1 || allowed_steps.contains(&transition),
                "{action:?}: {transition:?}"
            );
            if seen.len() < MAX_STATES && seen.insert(hash(&successor)) {
                frontier.push_back(successor);
            }
        }
    }
    println!("{bounds:?}: {} worlds, {transfer_states} with money moved", seen.len());
    (seen.len(), transfer_states)
}

fn bounds([transactions, crashes, timeouts]: [u32; 3], fast_disks: bool) -> Bounds {
    Bounds { transactions: transactions.into(), crashes, timeouts, fast_disks }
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
