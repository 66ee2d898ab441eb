//! Explores runs of a small group, breadth first and at random, with message reordering, loss and duplication, slow disks and crashes.
//!
//! A sent message stays available, so that it may arrive never, once or repeatedly, at any time, even after a restart.

use netsplit_base::machine::Output;

use super::{Host, Outputs, TestInput, parameters, write_request};
use crate::consensus::multi_paxos::{Input, MultiPaxosMessage, Parameters, Role, Timer};
use std::collections::{BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

/// Maximum number of states to visit.
const MAX_STATES: usize = 10_000;

/// Limits on the events of a run.
#[derive(Clone, Copy, Debug)]
struct Bounds {
    parameters: Parameters,
    elections: u32,
    heartbeats: u32,
    requests: u32,
    crashes: u32,
    /// True if every record is durable at once; otherwise disks lag arbitrarily.
    fast_disks: bool,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct ModelState {
    hosts: Vec<Host>,
    /// Sent messages as `(hash, sender, receiver, message)`, sorted by hash.
    sent_messages: Vec<(u64, u32, u32, MultiPaxosMessage<u32>)>,
    /// The first command applied at each index.
    applied_commands: Vec<u32>,
    election_count: u32,
    heartbeat_count: u32,
    request_count: u32,
    crash_count: u32,
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Deliver(usize),
    Stand(u32),
    Heartbeat(u32),
    Ask(u32),
    Sync(u32),
    Crash(u32),
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

impl ModelState {
    fn new(bounds: Bounds) -> Self {
        let host = |me| Host::new(me, bounds.parameters);
        Self {
            hosts: (0..bounds.parameters.replicas).map(host).collect(),
            sent_messages: Vec::new(),
            applied_commands: Vec::new(),
            election_count: 0,
            heartbeat_count: 0,
            request_count: 0,
            crash_count: 0,
        }
    }

    fn enabled_actions(&self, bounds: Bounds) -> Vec<Action> {
        let mut actions: Vec<_> = (0..self.sent_messages.len()).map(Action::Deliver).collect();
        for (me, host) in (0..).zip(&self.hosts) {
            let is_leader = host.replica.role() == Role::Leader;
            let candidates = [
                (!is_leader && self.election_count < bounds.elections, Action::Stand(me)),
                (is_leader && self.heartbeat_count < bounds.heartbeats, Action::Heartbeat(me)),
                (is_leader && self.request_count < bounds.requests, Action::Ask(me)),
                (!host.unsynced_writes.is_empty(), Action::Sync(me)),
                (self.crash_count < bounds.crashes, Action::Crash(me)),
            ];
            let enabled_actions = candidates.into_iter().filter(|(is_enabled, _)| *is_enabled);
            actions.extend(enabled_actions.map(|(_, action)| action));
        }
        actions
    }

    fn apply_action(&mut self, action: Action, bounds: Bounds) -> Result<(), String> {
        match action {
            Action::Deliver(index) => {
                let (_, from, to, message) = self.sent_messages[index].clone();
                self.feed_input(to, Input::Received { from, message });
            }
            Action::Stand(me) => {
                self.election_count += 1;
                self.feed_input(me, Input::Timer(Timer::Election));
            }
            Action::Heartbeat(me) => {
                self.heartbeat_count += 1;
                self.feed_input(me, Input::Timer(Timer::Heartbeat));
            }
            Action::Ask(me) => {
                self.request_count += 1;
                self.feed_input(me, write_request(self.request_count));
            }
            Action::Sync(me) => self.sync(me),
            Action::Crash(me) => {
                self.crash_count += 1;
                self.hosts[me as usize].crash_and_recover(me, bounds.parameters);
            }
        }
        while bounds.fast_disks && self.hosts.iter().any(|host| !host.unsynced_writes.is_empty()) {
            (0..bounds.parameters.replicas).for_each(|me| self.sync(me));
        }
        self.check_common_prefix()
    }

    fn sync(&mut self, me: u32) {
        let out = self.hosts[me as usize].sync();
        self.send(me, out);
    }

    fn feed_input(&mut self, me: u32, input: TestInput) {
        let out = self.hosts[me as usize].feed_input(input);
        self.send(me, out);
    }

    fn send(&mut self, me: u32, out: Outputs) {
        for effect in out {
            if let Output::Send { to, message } = effect {
                let envelope = (hash(&(me, to, &message)), me, to, message);
                if let Err(index) =
                    self.sent_messages.binary_search_by_key(&envelope.0, |sent| sent.0)
                {
                    self.sent_messages.insert(index, envelope);
                }
            }
        }
    }

    /// Checks that the commands applied by each replica are a prefix of one sequence.
    fn check_common_prefix(&mut self) -> Result<(), String> {
        for host in &self.hosts {
            let journal = &host.replica.state().0;
            let common_len = self.applied_commands.len().min(journal.len());
            if journal[..common_len] != self.applied_commands[..common_len] {
                let earlier_commands = &self.applied_commands;
                return Err(format!(
                    "{journal:?} was carried out, and {earlier_commands:?} before"
                ));
            }
            self.applied_commands.extend(&journal[common_len..]);
        }
        Ok(())
    }
}

/// Breadth-first search of the states within the bounds, up to the limit.
fn explore_states(bounds: Bounds) -> usize {
    let initial_world = ModelState::new(bounds);
    let mut seen = BTreeSet::from([hash(&initial_world)]);
    let mut frontier = VecDeque::from([initial_world]);
    let mut max_applied = 0;
    while let Some(world) = frontier.pop_front() {
        max_applied = max_applied.max(world.applied_commands.len());
        for action in world.enabled_actions(bounds) {
            let mut successor = world.clone();
            let result = successor.apply_action(action, bounds);
            result.unwrap_or_else(|violation| panic!("{violation}, after {action:?}"));
            if seen.len() < MAX_STATES && seen.insert(hash(&successor)) {
                frontier.push_back(successor);
            }
        }
    }
    println!("{bounds:?}: {} worlds, {max_applied} commands", seen.len());
    max_applied
}

/// A long random run, driven by `SplitMix64`. Returns the number of commands applied.
fn random_run(bounds: Bounds, seed: u64) -> Result<usize, String> {
    let mut rng_state = seed;
    let mut random_below = |bound: usize| {
        rng_state = rng_state.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (rng_state ^ (rng_state >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        (mixed ^ (mixed >> 31)) as usize % bound
    };
    let mut world = ModelState::new(bounds);
    for _ in 0..1_500 {
        let actions = world.enabled_actions(bounds);
        let message_count = world.sent_messages.len();
        // Half of the steps deliver a message, which may be an old one.
        let index = if message_count > 0 && random_below(2) == 0 {
            random_below(message_count)
        } else {
            message_count + random_below(actions.len() - message_count + 1)
        };
        if let Some(action) = actions.get(index) {
            world.apply_action(*action, bounds)?;
        }
        while world.sent_messages.len() > 12 {
            world.sent_messages.remove(random_below(world.sent_messages.len()));
        }
    }
    Ok(world.applied_commands.len())
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn replicas_apply_the_same_commands_in_the_shortest_runs() {
    for (parameters, fast_disks) in
        [(parameters(2, 2, 1), false), (parameters(2, 2, 2), true), (parameters(2, 1, 2), true)]
    {
        let bounds =
            Bounds { parameters, elections: 2, heartbeats: 0, requests: 2, crashes: 1, fast_disks };
        assert!(explore_states(bounds) > 0);
    }
}

#[test]
fn replicas_apply_the_same_commands_in_long_random_runs() {
    for (replicas, election_quorum, commit_quorum) in [(3, 2, 2), (3, 3, 1), (5, 4, 2)] {
        let bounds = Bounds {
            parameters: parameters(replicas, election_quorum, commit_quorum),
            elections: 30,
            heartbeats: 200,
            requests: 200,
            crashes: 10,
            fast_disks: false,
        };
        let runs = (0..100).map(|seed| random_run(bounds, seed));
        let commands: usize = runs.map(|run| run.unwrap()).sum();
        println!(
            "{replicas} replicas, quorums of {election_quorum} and {commit_quorum}: {commands} commands"
        );
        assert!(commands > 100, "{commands} commands");
    }
}
