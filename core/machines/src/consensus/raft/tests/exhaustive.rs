//! Explores every run of a small group breadth first, with message reordering, loss and duplication, and crashes at any moment.
//!
//! A sent message stays available, so that it may arrive never, once or repeatedly, at any time; two worlds are equal if
//! their replicas, disks, messages and checkers are. Terms, log length, heartbeats and crashes are bounded, so that runs
//! end.

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::super::ClientCommand;
use super::super::{
    Durable, Effects, Input, Members, Parameters, RaftMessage, Reconfiguration, Record, Role,
};
use super::super::{Term, Timer};
use super::invariants::InvariantChecker;
use super::{Journal, Replica, TestEffect, TestInput, step, variants};
use std::collections::{BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

/// A process with this many unsynced records takes no input until one is durable.
const MAX_UNSYNCED: usize = 2;

/// The configuration of a search, and the limits that keep its runs finite.
#[derive(Clone, Copy, Debug)]
struct Bounds {
    replicas: u32,
    /// Highest term of an election.
    max_term: Term,
    /// Maximum log length at which a command is still accepted.
    max_log_length: u64,
    /// Number of crashes in one run.
    max_crashes: u32,
    /// Number of heartbeats in one run.
    max_heartbeats: u32,
    /// True if every record is durable at once; otherwise disks lag arbitrarily.
    fast_disks: bool,
    /// The members at the start.
    initial_members: Members,
    parameters: Parameters,
    /// True if a leader may transfer leadership at any time.
    allows_transfers: bool,
    /// True if a crash also erases the disk.
    wipes_disks: bool,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Process {
    replica: Replica,
    disk: Durable<u32, Journal>,
    /// Unsynced records, each with the outputs that wait for it.
    unsynced_writes: VecDeque<(Record<u32, Journal>, Vec<TestEffect>)>,
}

/// A sent message with its hash, which gives the messages of a state a canonical order.
type SentMessage = (u64, u32, u32, RaftMessage<u32, Journal>);

#[derive(Clone, PartialEq, Eq, Hash)]
struct ModelState {
    processes: Vec<Process>,
    sent_messages: Vec<SentMessage>,
    checker: InvariantChecker,
    crash_count: u32,
    heartbeat_count: u32,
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

impl ModelState {
    fn new(bounds: Bounds) -> Self {
        let process = |me| Process {
            replica: recover(me, bounds, Durable::default()),
            disk: Durable::default(),
            unsynced_writes: VecDeque::new(),
        };
        Self {
            processes: (0..bounds.replicas).map(process).collect(),
            sent_messages: Vec::new(),
            checker: InvariantChecker::default(),
            crash_count: 0,
            heartbeat_count: 0,
        }
    }

    /// Possible next actions.
    fn enabled_actions(&self, bounds: Bounds) -> Vec<Action> {
        let accepts_input =
            |me: u32| self.processes[me as usize].unsynced_writes.len() < MAX_UNSYNCED;
        let sent = self.sent_messages.iter().enumerate();
        let delivery_action = |(index, (_, _, to, _)): (usize, &SentMessage)| {
            accepts_input(*to).then_some(Action::Deliver(index))
        };
        let mut actions: Vec<Action> = sent.filter_map(delivery_action).collect();
        for (me, process) in (0..).zip(&self.processes) {
            let replica = &process.replica;
            let is_ready = accepts_input(me);
            let is_leader = replica.role() == Role::Leader;
            let can_request =
                is_ready && is_leader && replica.log().last().index < bounds.max_log_length;
            let can_campaign = is_ready && !is_leader && replica.term() < bounds.max_term;
            let can_heartbeat =
                is_ready && is_leader && self.heartbeat_count < bounds.max_heartbeats;
            let can_crash = self.crash_count < bounds.max_crashes;
            let can_transfer = bounds.allows_transfers
                && is_ready
                && is_leader
                && replica.term() < bounds.max_term;
            let candidates = [
                (can_campaign, Action::Timeout(me, Timer::Election)),
                (can_heartbeat, Action::Timeout(me, Timer::Heartbeat)),
                (can_request, Action::Ask(me)),
                (!process.unsynced_writes.is_empty(), Action::Sync(me)),
                (can_crash, Action::Crash(me)),
                (can_transfer, Action::Transfer(me)),
            ];
            actions.extend(
                candidates
                    .into_iter()
                    .filter_map(|(is_enabled, action)| is_enabled.then_some(action)),
            );
        }
        actions
    }

    fn apply_action(&mut self, action: Action, bounds: Bounds) -> Result<(), String> {
        match action {
            Action::Deliver(index) => {
                let (_, from, to, message) = self.sent_messages[index].clone();
                self.feed_input(to, Input::Received { from, message }, bounds)
            }
            Action::Timeout(me, timer) => {
                self.heartbeat_count += u32::from(timer == Timer::Heartbeat);
                self.feed_input(me, Input::Timer(timer), bounds)
            }
            Action::Ask(me) => {
                let command = ClientCommand::Execute { stamp: None, command: me };
                let request = 0;
                self.feed_input(me, Input::Request { request, command }, bounds)
            }
            Action::Transfer(me) => {
                let mut out = Vec::new();
                self.processes[me as usize].replica.transfer_leadership(&mut out);
                self.execute_outputs(me, out);
                Ok(())
            }
            Action::Sync(me) => self.sync(me, bounds),
            Action::Crash(me) => {
                self.crash_count += 1;
                let process = &mut self.processes[me as usize];
                process.unsynced_writes.clear();
                if bounds.wipes_disks {
                    process.disk = Durable::default();
                }
                process.replica = recover(me, bounds, process.disk.clone());
                Ok(())
            }
        }
    }

    fn feed_input(&mut self, me: u32, input: TestInput, bounds: Bounds) -> Result<(), String> {
        let out = step(&mut self.processes[me as usize].replica, input);
        self.execute_outputs(me, out);
        let replicas = self.processes.iter().map(|process| &process.replica);
        self.checker.check(&self.processes[me as usize].replica, replicas)?;
        while bounds.fast_disks && !self.processes[me as usize].unsynced_writes.is_empty() {
            self.sync(me, bounds)?;
        }
        Ok(())
    }

    fn execute_outputs(&mut self, me: u32, out: Effects<u32, Journal, u64>) {
        let mut awaits_sync = false;
        for effect in out {
            let writes = &mut self.processes[me as usize].unsynced_writes;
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

    fn sync(&mut self, me: u32, bounds: Bounds) -> Result<(), String> {
        let process = &mut self.processes[me as usize];
        let Some((record, deferred_outputs)) = process.unsynced_writes.pop_front() else {
            return Ok(());
        };
        process.disk.write(&record);
        self.execute_outputs(me, deferred_outputs);
        self.feed_input(me, Input::Persisted { records: 1 }, bounds)
    }
}

fn recover(me: u32, bounds: Bounds, disk: Durable<u32, Journal>) -> Replica {
    Replica::recover(me, bounds.initial_members, bounds.parameters, disk, &mut Vec::new())
}

/// Result of a search.
#[derive(Debug)]
struct SearchResult {
    state_count: usize,
    /// Number of states with a leader.
    states_with_leader: usize,
    /// Length of the longest committed log.
    max_committed: usize,
    /// True if the search visited every state within the bounds.
    is_exhaustive: bool,
}

/// Breadth-first search of at most `limit` states within the bounds.
fn explore_states(bounds: Bounds, limit: usize) -> SearchResult {
    let initial_world = ModelState::new(bounds);
    let mut seen = BTreeSet::from([hash(&initial_world)]);
    let mut frontier = VecDeque::from([initial_world]);
    let mut states_with_leader = 0;
    let mut max_committed = 0;
    while let Some(world) = frontier.pop_front() {
        let mut processes = world.processes.iter();
        states_with_leader +=
            usize::from(processes.any(|process| process.replica.role() == Role::Leader));
        max_committed = max_committed.max(world.checker.committed().count());
        for action in world.enabled_actions(bounds) {
            let mut successor = world.clone();
            let check_result = successor.apply_action(action, bounds);
            check_result.unwrap_or_else(|violation| panic!("{violation}, after {action:?}"));
            if seen.len() < limit && seen.insert(hash(&successor)) {
                frontier.push_back(successor);
            }
        }
    }
    let result = SearchResult {
        state_count: seen.len(),
        states_with_leader,
        max_committed,
        is_exhaustive: seen.len() < limit,
    };
    println!("{bounds:?}: {result:?}");
    result
}

/// Builds search bounds from the limits on replicas, term, log length, crashes and heartbeats.
fn bounds([replicas, term, log, crashes, heartbeats]: [u32; 5], fast_disks: bool) -> Bounds {
    Bounds {
        initial_members: Members::first(replicas),
        parameters: Parameters::default(),
        allows_transfers: false,
        wipes_disks: false,
        replicas,
        max_term: term.into(),
        max_log_length: log.into(),
        max_crashes: crashes,
        max_heartbeats: heartbeats,
        fast_disks,
    }
}

/// Checks the invariants in every run, and that the longest committed log has `max_committed` entries.
fn check_every_run(limits: [u32; 5], fast_disks: bool, max_committed: usize) {
    let result = explore_states(bounds(limits, fast_disks), 100_000);
    assert!(result.is_exhaustive && result.state_count > 1_000 && result.states_with_leader > 0);
    assert_eq!(result.max_committed, max_committed);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_of_two_replicas() {
    check_every_run([2, 3, 1, 0, 0], true, 3);
    check_every_run([2, 2, 2, 1, 1], true, 3);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_of_three_replicas() {
    check_every_run([3, 1, 2, 0, 0], true, 2);
    check_every_run([3, 1, 1, 1, 0], true, 1);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_with_slow_disks() {
    check_every_run([2, 2, 1, 0, 0], false, 2);
    check_every_run([2, 1, 2, 1, 0], false, 2);
    check_every_run([3, 1, 1, 0, 0], false, 1);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_the_shortest_runs_of_two_terms_and_three_replicas() {
    let result = explore_states(bounds([3, 2, 1, 0, 0], true), 50_000);
    assert!(result.states_with_leader > 0 && result.max_committed > 0);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_with_snapshots() {
    for limits in [[2, 3, 1, 0, 0], [2, 2, 2, 1, 1], [3, 1, 1, 1, 0]] {
        let parameters = Parameters { snapshot_after: Some(1), ..Parameters::default() };
        let bounds = Bounds { parameters, ..bounds(limits, true) };
        let result = explore_states(bounds, 200_000);
        assert!(result.is_exhaustive && result.max_committed > 0);
    }
}

/// Bounds of runs in which the members change.
fn membership_change_bounds(
    from: &[u32],
    to: &[u32],
    transition: Reconfiguration,
    limits: [u32; 5],
) -> Bounds {
    let members = |replicas: &[u32]| replicas.iter().copied().collect();
    Bounds {
        initial_members: members(from),
        parameters: Parameters { members: Some(members(to)), transition, ..Parameters::default() },
        ..bounds(limits, true)
    }
}

/// Searches the shortest runs that shrink three replicas to one. They suffice to show that a direct change is unsafe.
fn search_shrink_to_one(transition: Reconfiguration) -> SearchResult {
    let bounds = membership_change_bounds(&[0, 1, 2], &[0], transition, [3, 2, 0, 0, 0]);
    explore_states(bounds, 30_000)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_while_one_replica_replaces_another() {
    for transition in [Reconfiguration::Joint, Reconfiguration::OneByOne] {
        let result = explore_states(
            membership_change_bounds(&[0], &[1], transition, [2, 3, 0, 1, 0]),
            100_000,
        );
        assert!(result.is_exhaustive && result.states_with_leader > 0, "{transition:?}");
        assert!(result.max_committed >= 3, "{transition:?}");
    }
}

/// The first replica commits alone under the new configuration, which the others have not seen.
#[test]
#[should_panic(expected = "leader completeness")]
#[ignore = "slow: cargo xtask test"]
fn a_direct_membership_change_violates_leader_completeness() {
    search_shrink_to_one(Reconfiguration::Direct);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_the_shortest_runs_of_a_safe_membership_change() {
    for transition in [Reconfiguration::Joint, Reconfiguration::OneByOne] {
        let result = search_shrink_to_one(transition);
        assert!(result.states_with_leader > 0 && result.max_committed >= 2, "{transition:?}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_with_leadership_transfers() {
    // The clock stands still, so only a timeout of zero lets a follower give up on its leader.
    let parameters = Parameters { election_min: Span::ZERO, ..Parameters::default() };
    for parameters in variants(parameters) {
        let bounds = Bounds { parameters, allows_transfers: true, ..bounds([2, 2, 2, 0, 0], true) };
        let result = explore_states(bounds, 200_000);
        assert!(result.is_exhaustive && result.max_committed == 3, "{result:?}");
    }
}

#[test]
#[should_panic(expected = "election safety")]
#[ignore = "slow: cargo xtask test"]
fn a_voter_with_an_empty_disk_elects_a_second_leader() {
    explore_states(Bounds { wipes_disks: true, ..bounds([3, 1, 1, 1, 0], true) }, 100_000);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn invariants_hold_in_every_run_with_a_window_of_one_entry() {
    let parameters = Parameters { max_batch: 1, in_flight: 1, ..Parameters::default() };
    let result = explore_states(Bounds { parameters, ..bounds([2, 1, 3, 0, 2], true) }, 100_000);
    assert!(result.is_exhaustive && result.max_committed == 3, "{result:?}");
}
