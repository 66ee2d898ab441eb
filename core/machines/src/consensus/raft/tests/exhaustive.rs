//! Every run of a small group, breadth first: any order, loss and repetition of messages, crashes at any moment.
//!
//! A sent message stays available, so that it may arrive never, once or repeatedly, at any time; two worlds are equal if
//! their replicas, disks, messages and checkers are. Terms, log length, heartbeats and crashes are bounded, so that runs
//! end.

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::super::ClientCommand;
use super::super::{
    Durable, Effects, Input, Members, Parameters, RaftMessage, Record, Role, Transition,
};
use super::super::{Term, Timer};
use super::invariants::InvariantChecker;
use super::{Journal, Replica, TestEffect, TestInput, VARIANTS, Variant, step};
use std::collections::{BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

/// A process with this many unsynced records takes no input until one is durable.
const WRITES: usize = 2;

/// Bounds of runs.
#[derive(Clone, Copy, Debug)]
struct Bounds {
    replicas: u32,
    /// Highest term of an election.
    term: Term,
    /// Maximum log length at which a command is still accepted.
    log: u64,
    /// Number of crashes in one run.
    crashes: u32,
    /// Number of heartbeats in one run.
    heartbeats: u32,
    /// True if every record is durable at once; otherwise disks lag arbitrarily.
    fast_disks: bool,
    /// The members at the start.
    initial: Members,
    parameters: Parameters,
    variant: Variant,
    /// True if a leader may transfer leadership at any time.
    transfers: bool,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Process {
    replica: Replica,
    disk: Durable<u32, Journal>,
    /// Unsynced records, each with the outputs that wait for it.
    writes: VecDeque<(Record<u32, Journal>, Vec<TestEffect>)>,
}

/// A sent message with its hash, which gives the messages of a state a canonical order.
type Sent = (u64, u32, u32, RaftMessage<u32, Journal>);

#[derive(Clone, PartialEq, Eq, Hash)]
struct World {
    processes: Vec<Process>,
    sent: Vec<Sent>,
    checker: InvariantChecker,
    crashes: u32,
    heartbeats: u32,
}

#[derive(Clone, Copy, Debug)]
enum Action {
    Deliver(usize),
    Timeout(u32, Timer),
    Ask(u32),
    Sync(u32),
    Crash(u32),
    Transfer(u32),
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

impl World {
    fn new(bounds: Bounds) -> Self {
        let process = |me| Process {
            replica: recover(me, bounds, Durable::default()),
            disk: Durable::default(),
            writes: VecDeque::new(),
        };
        Self {
            processes: (0..bounds.replicas).map(process).collect(),
            sent: Vec::new(),
            checker: InvariantChecker::default(),
            crashes: 0,
            heartbeats: 0,
        }
    }

    /// Possible next actions.
    fn actions(&self, bounds: Bounds) -> Vec<Action> {
        let free = |me: u32| self.processes[me as usize].writes.len() < WRITES;
        let sent = self.sent.iter().enumerate();
        let arrives =
            |(at, (_, _, to, _)): (usize, &Sent)| free(*to).then_some(Action::Deliver(at));
        let mut actions: Vec<Action> = sent.filter_map(arrives).collect();
        for (me, process) in (0..).zip(&self.processes) {
            let replica = &process.replica;
            let (free, leads) = (free(me), replica.role() == Role::Leader);
            let asks = free && leads && replica.log().last().index < bounds.log;
            let stands = free && !leads && replica.term() < bounds.term;
            let beats = free && leads && self.heartbeats < bounds.heartbeats;
            let crashes = self.crashes < bounds.crashes;
            let transfers = bounds.transfers && free && leads && replica.term() < bounds.term;
            let may = [
                (stands, Action::Timeout(me, Timer::Election)),
                (beats, Action::Timeout(me, Timer::Heartbeat)),
                (asks, Action::Ask(me)),
                (!process.writes.is_empty(), Action::Sync(me)),
                (crashes, Action::Crash(me)),
                (transfers, Action::Transfer(me)),
            ];
            actions.extend(
                may.into_iter()
                    .filter_map(|(may, action)| may.then_some(action)),
            );
        }
        actions
    }

    fn act(&mut self, action: Action, bounds: Bounds) -> Result<(), String> {
        match action {
            Action::Deliver(at) => {
                let (_, from, to, message) = self.sent[at].clone();
                self.feed_input(to, Input::Received { from, message }, bounds)
            }
            Action::Timeout(me, timer) => {
                self.heartbeats += u32::from(timer == Timer::Heartbeat);
                self.feed_input(me, Input::Timer(timer), bounds)
            }
            Action::Ask(me) => {
                let command = ClientCommand::Execute {
                    stamp: None,
                    command: me,
                };
                let request = 0;
                self.feed_input(me, Input::Request { request, command }, bounds)
            }
            Action::Transfer(me) => {
                let mut out = Vec::new();
                self.processes[me as usize]
                    .replica
                    .transfer_leadership(&mut out);
                self.execute(me, out);
                Ok(())
            }
            Action::Sync(me) => self.sync(me, bounds),
            Action::Crash(me) => {
                self.crashes += 1;
                let process = &mut self.processes[me as usize];
                process.writes.clear();
                process.replica = recover(me, bounds, process.disk.clone());
                Ok(())
            }
        }
    }

    fn feed_input(&mut self, me: u32, input: TestInput, bounds: Bounds) -> Result<(), String> {
        let out = step(&mut self.processes[me as usize].replica, input);
        self.execute(me, out);
        let all = self.processes.iter().map(|process| &process.replica);
        self.checker
            .check(&self.processes[me as usize].replica, all)?;
        while bounds.fast_disks && !self.processes[me as usize].writes.is_empty() {
            self.sync(me, bounds)?;
        }
        Ok(())
    }

    fn execute(&mut self, me: u32, out: Effects<u32, Journal, u64>) {
        let mut waits = false;
        for effect in out {
            let writes = &mut self.processes[me as usize].writes;
            match effect {
                Output::Persist(record) => {
                    writes.push_back((record, Vec::new()));
                    waits = true;
                }
                Output::Send { .. } if waits => writes.back_mut().unwrap().1.push(effect),
                Output::Send { to, message } => {
                    let sent = (hash(&(me, to, &message)), me, to, message);
                    if let Err(at) = self.sent.binary_search_by_key(&sent.0, |sent| sent.0) {
                        self.sent.insert(at, sent);
                    }
                }
                Output::Reply { .. } | Output::SetTimer { .. } | Output::CancelTimer(_) => {}
            }
        }
    }

    fn sync(&mut self, me: u32, bounds: Bounds) -> Result<(), String> {
        let process = &mut self.processes[me as usize];
        let Some((record, waiting)) = process.writes.pop_front() else {
            return Ok(());
        };
        process.disk.write(&record);
        self.execute(me, waiting);
        self.feed_input(me, Input::Persisted { records: 1 }, bounds)
    }
}

fn recover(me: u32, bounds: Bounds, disk: Durable<u32, Journal>) -> Replica {
    let replica = Replica::recover(me, bounds.initial, bounds.parameters, disk, &mut Vec::new());
    (bounds.variant)(replica)
}

/// Result of a search.
#[derive(Debug)]
struct SearchResult {
    worlds: usize,
    /// Number of states with a leader.
    led: usize,
    /// Length of the longest committed log.
    committed: usize,
    /// True if the search visited every state within the bounds.
    complete: bool,
}

/// Breadth-first search of at most `limit` states within the bounds.
fn search(bounds: Bounds, limit: usize) -> SearchResult {
    let first = World::new(bounds);
    let mut seen = BTreeSet::from([hash(&first)]);
    let mut next = VecDeque::from([first]);
    let (mut led, mut committed) = (0, 0);
    while let Some(world) = next.pop_front() {
        let mut processes = world.processes.iter();
        led += usize::from(processes.any(|process| process.replica.role() == Role::Leader));
        committed = committed.max(world.checker.committed().count());
        for action in world.actions(bounds) {
            let mut after = world.clone();
            let promises = after.act(action, bounds);
            promises.unwrap_or_else(|broken| panic!("{broken}, after {action:?}"));
            if seen.len() < limit && seen.insert(hash(&after)) {
                next.push_back(after);
            }
        }
    }
    let found = SearchResult {
        worlds: seen.len(),
        led,
        committed,
        complete: seen.len() < limit,
    };
    println!("{bounds:?}: {found:?}");
    found
}

/// Bounds of replicas, term, log, crashes and heartbeats.
fn bounds([replicas, term, log, crashes, heartbeats]: [u32; 5], fast_disks: bool) -> Bounds {
    Bounds {
        initial: Members::first(replicas),
        parameters: Parameters::default(),
        variant: |replica| replica,
        transfers: false,
        replicas,
        term: term.into(),
        log: log.into(),
        crashes,
        heartbeats,
        fast_disks,
    }
}

/// Checks the invariants in every run, and that some run commits this many entries.
fn every_run(size: [u32; 5], fast_disks: bool, committed: usize) {
    let found = search(bounds(size, fast_disks), 100_000);
    assert!(found.complete && found.worlds > 1_000 && found.led > 0);
    assert_eq!(found.committed, committed);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_of_two_replicas() {
    every_run([2, 3, 1, 0, 0], true, 3);
    every_run([2, 2, 2, 1, 1], true, 3);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_of_three_replicas() {
    every_run([3, 1, 2, 0, 0], true, 2);
    every_run([3, 1, 1, 1, 0], true, 1);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_with_slow_disks() {
    every_run([2, 2, 1, 0, 0], false, 2);
    every_run([2, 1, 2, 1, 0], false, 2);
    every_run([3, 1, 1, 0, 0], false, 1);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_the_shortest_runs_of_two_terms_and_three_replicas() {
    let found = search(bounds([3, 2, 1, 0, 0], true), 50_000);
    assert!(found.led > 0 && found.committed > 0);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_with_snapshots() {
    for size in [[2, 3, 1, 0, 0], [2, 2, 2, 1, 1], [3, 1, 1, 1, 0]] {
        let parameters = Parameters {
            snapshot_after: Some(1),
            ..Parameters::default()
        };
        let bounds = Bounds {
            parameters,
            ..bounds(size, true)
        };
        let found = search(bounds, 200_000);
        assert!(found.complete && found.committed > 0);
    }
}

/// Bounds of runs in which the members change.
fn change(from: &[u32], to: &[u32], transition: Transition, size: [u32; 5]) -> Bounds {
    let members = |replicas: &[u32]| replicas.iter().copied().collect();
    Bounds {
        initial: members(from),
        parameters: Parameters {
            members: Some(members(to)),
            transition,
            ..Parameters::default()
        },
        ..bounds(size, true)
    }
}

/// Searches the shortest runs that shrink three replicas to one. They suffice to show that a direct change is unsafe.
fn three_become_one(transition: Transition) -> SearchResult {
    let bounds = change(&[0, 1, 2], &[0], transition, [3, 2, 0, 0, 0]);
    search(bounds, 30_000)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_while_one_replica_replaces_another() {
    for transition in [Transition::Joint, Transition::OneByOne] {
        let found = search(change(&[0], &[1], transition, [2, 3, 0, 1, 0]), 100_000);
        assert!(found.complete && found.led > 0, "{transition:?}");
        assert!(found.committed >= 3, "{transition:?}");
    }
}

/// The first replica commits alone under the new configuration, which the others have not seen.
#[test]
#[should_panic(expected = "leader completeness")]
#[ignore = "slow: cargo xtask test"]
fn a_direct_membership_change_violates_leader_completeness() {
    three_become_one(Transition::Direct);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_the_shortest_runs_of_a_safe_membership_change() {
    for transition in [Transition::Joint, Transition::OneByOne] {
        let found = three_become_one(transition);
        assert!(found.led > 0 && found.committed >= 2, "{transition:?}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_with_leadership_transfers() {
    // The clock stands still, so only a timeout of zero lets a follower give up on its leader.
    let parameters = Parameters {
        election_min: Span::ZERO,
        ..Parameters::default()
    };
    for &variant in VARIANTS {
        let bounds = Bounds {
            parameters,
            variant,
            transfers: true,
            ..bounds([2, 2, 2, 0, 0], true)
        };
        let found = search(bounds, 200_000);
        assert!(found.complete && found.committed == 3, "{found:?}");
    }
}
