//! Explores every run of a small group breadth first, with message reordering, loss and duplication, slow disks and crashes at any moment.
//!
//! A sent message stays available, so that it may arrive never, once or repeatedly, at any time, even after a restart. Requests,
//! ballots and crashes are bounded, so that runs end.

use netsplit_base::machine::Output;

use super::{Outputs, Process, parameters};
use crate::consensus::paxos::{Input, PaxosMessage, Proposal, Record, Timer};
use crate::consensus::{ClientCommand, Payload};
use std::collections::{BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

/// Maximum number of states to visit.
const MAX_STATES: usize = 10_000;

/// Limits on the events of a run.
#[derive(Clone, Copy, Debug)]
struct Bounds {
    acceptors: u32,
    /// Number of processes that propose but are not acceptors.
    proposers: u32,
    requests: u32,
    /// Number of ballots that timers may start.
    ballots: u32,
    crashes: u32,
    /// True if every record is durable at once; otherwise disks lag arbitrarily.
    fast_disks: bool,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Host {
    process: Process,
    log: Vec<Record<u32>>,
    /// Unsynced records, each with the outputs that wait for it.
    unsynced_writes: VecDeque<(Record<u32>, Outputs)>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct ModelState {
    hosts: Vec<Host>,
    /// Sent messages as `(hash, sender, receiver, message)`, sorted by hash.
    sent_messages: Vec<(u64, u32, u32, PaxosMessage<u32>)>,
    /// Values that a quorum has accepted in one ballot, by decree.
    chosen_values: Vec<Option<Proposal<u32>>>,
    request_count: u32,
    ballot_count: u32,
    crash_count: u32,
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Deliver(usize),
    Ask(u32),
    Timeout(u32),
    Sync(u32),
    Crash(u32),
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn recover(me: u32, bounds: Bounds, log: &[Record<u32>]) -> Process {
    let parameters = parameters(bounds.acceptors, bounds.proposers);
    Process::recover(me, parameters, log)
}

impl ModelState {
    fn new(bounds: Bounds) -> Self {
        let host = |me| Host {
            process: recover(me, bounds, &[]),
            log: Vec::new(),
            unsynced_writes: VecDeque::new(),
        };
        Self {
            hosts: (0..bounds.acceptors + bounds.proposers).map(host).collect(),
            sent_messages: Vec::new(),
            chosen_values: Vec::new(),
            request_count: 0,
            ballot_count: 0,
            crash_count: 0,
        }
    }

    fn enabled_actions(&self, bounds: Bounds) -> Vec<Action> {
        let mut actions: Vec<_> = (0..self.sent_messages.len()).map(Action::Deliver).collect();
        for (me, host) in (0..).zip(&self.hosts) {
            let candidates = [
                (self.request_count < bounds.requests, Action::Ask(me)),
                (self.ballot_count < bounds.ballots, Action::Timeout(me)),
                (!host.unsynced_writes.is_empty(), Action::Sync(me)),
                (self.crash_count < bounds.crashes, Action::Crash(me)),
            ];
            let enabled_actions = candidates.into_iter().filter(|(is_enabled, _)| *is_enabled);
            actions.extend(enabled_actions.map(|(_, action)| action));
        }
        actions
    }

    fn apply_action(&mut self, action: Action, bounds: Bounds) {
        match action {
            Action::Deliver(index) => {
                let (_, from, to, message) = self.sent_messages[index].clone();
                self.feed_input(to, Input::Received { from, message });
            }
            Action::Ask(me) => {
                self.request_count += 1;
                let command = ClientCommand::Execute { stamp: None, command: self.request_count };
                let request = self.request_count;
                self.feed_input(me, Input::Request { request, command });
            }
            Action::Timeout(me) => {
                self.ballot_count += 1;
                self.feed_input(me, Input::Timer(Timer::Ballot));
            }
            Action::Sync(me) => self.sync(me),
            Action::Crash(me) => {
                self.crash_count += 1;
                let host = &mut self.hosts[me as usize];
                host.unsynced_writes.clear();
                host.process = recover(me, bounds, &host.log);
            }
        }
        while bounds.fast_disks && self.has_unsynced_writes() {
            (0..self.hosts.len() as u32).for_each(|me| self.sync(me));
        }
    }

    fn has_unsynced_writes(&self) -> bool {
        self.hosts.iter().any(|host| !host.unsynced_writes.is_empty())
    }

    fn feed_input(&mut self, me: u32, input: Input<u32, (), u32>) {
        let mut out = Vec::new();
        self.hosts[me as usize].process.step(input, &mut out);
        self.execute_outputs(me, out);
    }

    fn execute_outputs(&mut self, me: u32, out: Outputs) {
        let mut awaits_sync = false;
        for effect in out {
            let writes = &mut self.hosts[me as usize].unsynced_writes;
            match effect {
                Output::Persist(record) => {
                    writes.push_back((record, Vec::new()));
                    awaits_sync = true;
                }
                Output::Send { .. } if awaits_sync => writes.back_mut().unwrap().1.push(effect),
                Output::Send { to, message } => {
                    let envelope = (hash(&(me, to, &message)), me, to, message);
                    if let Err(index) =
                        self.sent_messages.binary_search_by_key(&envelope.0, |sent| sent.0)
                    {
                        self.sent_messages.insert(index, envelope);
                    }
                }
                Output::Reply { .. } | Output::SetTimer { .. } | Output::CancelTimer(_) => {}
            }
        }
    }

    fn sync(&mut self, me: u32) {
        let host = &mut self.hosts[me as usize];
        if let Some((record, deferred_outputs)) = host.unsynced_writes.pop_front() {
            // Skip a duplicate of the last record, to keep the state space finite.
            if host.log.last() != Some(&record) {
                host.log.push(record);
            }
            self.execute_outputs(me, deferred_outputs);
        }
    }

    /// Checks the values that processes have learned against those accepted on disk.
    fn check_learned_values(&mut self, bounds: Bounds) {
        let quorum = bounds.acceptors as usize / 2 + 1;
        let acceptors = &self.hosts[..bounds.acceptors as usize];
        let records = || acceptors.iter().flat_map(|host| &host.log);
        for record in records() {
            let Record::Accepted { decree, value, .. } = record else {
                continue;
            };
            let has_record = |host: &&Host| host.log.contains(record);
            if acceptors.iter().filter(has_record).count() >= quorum {
                let index = *decree as usize - 1;
                self.chosen_values.resize(self.chosen_values.len().max(index + 1), None);
                let first_chosen = self.chosen_values[index].get_or_insert_with(|| value.clone());
                assert_eq!(first_chosen, value, "two values were chosen for decree {decree}");
            }
        }
        for host in &self.hosts {
            for (learned_value, chosen) in host.process.chosen().iter().zip(&self.chosen_values) {
                assert_eq!(Some(learned_value), chosen.as_ref(), "what is believed was not chosen");
            }
            assert!(host.process.chosen().len() <= self.chosen_values.len());
        }
    }
}

/// Breadth-first search of the states within the bounds, up to the limit.
/// Returns the number of states, and the largest number of values chosen in any of them.
fn explore_states(bounds: Bounds) -> (usize, usize) {
    let initial_world = ModelState::new(bounds);
    let mut seen = BTreeSet::from([hash(&initial_world)]);
    let mut frontier = VecDeque::from([initial_world]);
    let mut max_chosen = 0;
    while let Some(world) = frontier.pop_front() {
        for action in world.enabled_actions(bounds) {
            let mut successor = world.clone();
            successor.apply_action(action, bounds);
            successor.check_learned_values(bounds);
            max_chosen = max_chosen.max(successor.chosen_values.iter().flatten().count());
            if seen.len() < MAX_STATES && seen.insert(hash(&successor)) {
                frontier.push_back(successor);
            }
        }
    }
    println!("{bounds:?}: {} worlds, {max_chosen} values chosen", seen.len());
    (seen.len(), max_chosen)
}

fn bounds(
    [acceptors, proposers, requests, ballots, crashes]: [u32; 5],
    fast_disks: bool,
) -> Bounds {
    Bounds { acceptors, proposers, requests, ballots, crashes, fast_disks }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_run_of_one_request_chooses_one_value() {
    let (state_count, max_chosen) = explore_states(bounds([3, 0, 1, 0, 0], true));
    assert!(state_count < MAX_STATES && max_chosen == 1, "{state_count} worlds");
}

/// The state space is too large to exhaust, so this covers only the shortest runs.
#[test]
#[ignore = "slow: cargo xtask test"]
fn competing_proposers_crashes_and_slow_disks_change_no_chosen_value() {
    for (limits, fast_disks) in
        [([3, 0, 2, 1, 0], true), ([2, 1, 2, 1, 1], true), ([1, 1, 2, 1, 1], false)]
    {
        let (state_count, max_chosen) = explore_states(bounds(limits, fast_disks));
        assert!(max_chosen > 0, "{state_count} worlds, none with a value");
    }
}

#[test]
fn a_read_takes_a_decree_and_changes_no_state() {
    let mut process = Process::recover(0, parameters(1, 0), &[]);
    let mut world = ModelState::new(bounds([1, 0, 0, 0, 0], true));
    let mut out = Vec::new();
    let command = ClientCommand::Read(());
    process.step(Input::Request { request: 9, command }, &mut out);
    world.hosts[0].process = process;
    world.execute_outputs(0, out);
    for _ in 0..4 {
        world.sync(0);
        for (_, from, _, message) in std::mem::take(&mut world.sent_messages) {
            world.feed_input(0, Input::Received { from, message });
        }
    }
    let chosen = world.hosts[0].process.chosen();
    assert_eq!(chosen.len(), 1);
    assert_eq!(*chosen[0].commands, [Payload::Noop]);
}
