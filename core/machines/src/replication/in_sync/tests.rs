//! Replica groups under crashes and network partitions. Disk writes and messages each take 1 ms.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

use super::*;

const CONTROLLER: u32 = 3;

enum Event {
    Arrive { from: u32, message: Message<u32> },
    Leave(Output<u32, u32>),
    Synced(u64),
    Timer(Timer, u32),
}

/// Three replicas and their controller. Entries and request IDs are numbers.
struct Group {
    settings: InSyncSettings,
    now: Instant,
    processes: Vec<Option<InSync<u32, u32>>>,
    disks: Vec<Vec<Record<u32>>>,
    /// Number of records written since the last restart.
    record_counts: Vec<u64>,
    incarnations: Vec<u32>,
    timer_generations: BTreeMap<(u32, Timer), u32>,
    /// Pending events by time, each with its process and incarnation.
    events: BTreeMap<(Instant, u32), (u32, u32, Event)>,
    event_count: u32,
    /// Pairs of processes that a network partition separates.
    partitioned_pairs: BTreeSet<(u32, u32)>,
    replies: BTreeMap<u32, Reply>,
}

const SETTINGS: InSyncSettings = InSyncSettings {
    replicas: 3,
    acknowledge: Acks::All,
    minimum: 2,
    unclean: false,
    lag: Span::from_millis(1_000),
    heartbeat: Span::from_millis(50),
    timeout: Span::from_millis(300),
};

impl Group {
    fn new(settings: InSyncSettings) -> Self {
        let mut group = Self {
            settings,
            now: Instant::ZERO,
            processes: vec![None; 4],
            disks: vec![Vec::new(); 4],
            record_counts: vec![0; 4],
            incarnations: vec![0; 4],
            timer_generations: BTreeMap::new(),
            events: BTreeMap::new(),
            event_count: 0,
            partitioned_pairs: BTreeSet::new(),
            replies: BTreeMap::new(),
        };
        (0..4).for_each(|process| group.start(process));
        group.run_for_millis(100);
        group
    }

    fn start(&mut self, process: u32) {
        let mut out = Vec::new();
        let disk = &self.disks[process as usize];
        let machine = InSync::recover(self.settings, process, disk, &mut out);
        self.processes[process as usize] = Some(machine);
        self.handle_outputs(process, out);
    }

    /// Crashes a process, dropping its unsynced records.
    fn crash(&mut self, process: u32) {
        self.processes[process as usize] = None;
        self.incarnations[process as usize] += 1;
        self.record_counts[process as usize] = 0;
    }

    fn schedule(&mut self, millis: u64, process: u32, event: Event) {
        self.event_count += 1;
        let event_time = self.now + Span::from_millis(millis);
        let incarnation = self.incarnations[process as usize];
        self.events.insert((event_time, self.event_count), (process, incarnation, event));
    }

    fn handle_outputs(&mut self, process: u32, outputs: Vec<Output<u32, u32>>) {
        let mut awaits_sync = false;
        for output in outputs {
            match output {
                Output::Persist(record) => {
                    self.record_counts[process as usize] += 1;
                    let records = self.record_counts[process as usize];
                    // The record reaches the disk a millisecond later, unless the process crashes first.
                    self.schedule(1, process, Event::Leave(Output::Persist(record)));
                    self.schedule(1, process, Event::Synced(records));
                    awaits_sync = true;
                }
                Output::Send { .. } | Output::Reply { .. } if awaits_sync => {
                    self.schedule(1, process, Event::Leave(output));
                }
                output => self.execute_output(process, output),
            }
        }
    }

    fn execute_output(&mut self, process: u32, output: Output<u32, u32>) {
        match output {
            Output::Send { to, message } => {
                let from = process;
                self.schedule(1, to, Event::Arrive { from, message });
            }
            Output::Reply { request, answer } => {
                self.replies.insert(request, answer);
            }
            Output::Persist(record) => self.disks[process as usize].push(record),
            Output::SetTimer { timer, min, .. } => {
                let generation = self.timer_generations.entry((process, timer)).or_default();
                *generation += 1;
                let event = Event::Timer(timer, *generation);
                self.schedule(min.0 / 1_000_000, process, event);
            }
            Output::CancelTimer(timer) => {
                *self.timer_generations.entry((process, timer)).or_default() += 1;
            }
        }
    }

    /// Runs for this many milliseconds.
    fn run_for_millis(&mut self, millis: u64) {
        let end = self.now + Span::from_millis(millis);
        while let Some(entry) = self.events.first_entry()
            && entry.key().0 <= end
        {
            let ((event_time, _), (process, incarnation, event)) = entry.remove_entry();
            self.now = event_time;
            if incarnation == self.incarnations[process as usize] {
                self.handle_event(process, event);
            }
        }
        self.now = end;
    }

    fn handle_event(&mut self, process: u32, event: Event) {
        let input = match event {
            Event::Leave(output) => return self.execute_output(process, output),
            Event::Arrive { from, .. } if self.is_partitioned(from, process) => return,
            Event::Arrive { from, message } => Input::Received { from, message },
            Event::Synced(records) => Input::Synced { records },
            Event::Timer(timer, generation) => {
                if self.timer_generations[&(process, timer)] != generation {
                    return;
                }
                Input::Timer(timer)
            }
        };
        self.step(process, input);
    }

    fn is_partitioned(&self, from: u32, to: u32) -> bool {
        self.partitioned_pairs.contains(&(from, to)) || self.partitioned_pairs.contains(&(to, from))
    }

    fn step(&mut self, process: u32, input: Input<u32, u32>) {
        let mut out = Vec::new();
        if let Some(machine) = &mut self.processes[process as usize] {
            machine.step(self.now, input, &mut out);
        }
        self.handle_outputs(process, out);
    }

    /// Appends a number at a replica, and lets ten milliseconds pass.
    fn append(&mut self, replica: u32, value: u32) -> Option<Reply> {
        let request = Some(value);
        self.step(replica, Input::Append { request, what: value });
        self.run_for_millis(10);
        self.replies.get(&value).copied()
    }

    fn replica(&self, index: u32) -> Option<&Replica<u32, u32>> {
        match &self.processes[index as usize] {
            Some(InSync::Replica(replica)) => Some(replica),
            Some(InSync::Controller(_)) | None => None,
        }
    }

    /// The replica that leads the latest term.
    fn leader(&self) -> Option<u32> {
        let is_leader = |process: &u32| self.replica(*process).is_some_and(Replica::leads);
        let term = |process: &u32| self.replica(*process).map(|replica| replica.election().term);
        (0..3).filter(is_leader).max_by_key(term)
    }

    fn log_values(&self, index: u32) -> Vec<u32> {
        let entries = self.replica(index).map(|replica| replica.entries(0, u64::MAX));
        let entries = entries.into_iter().flatten();
        entries.map(|entry| entry.what).collect()
    }

    fn in_sync_mask(&self) -> u32 {
        match &self.processes[CONTROLLER as usize] {
            Some(InSync::Controller(controller)) => controller.election().in_sync,
            Some(InSync::Replica(_)) | None => 0,
        }
    }
}

const ACKNOWLEDGED: Option<Reply> = Some(Reply::Kept);

#[test]
fn an_entry_is_acknowledged_once_the_whole_isr_has_it() {
    let mut group = Group::new(SETTINGS);
    assert_eq!(group.leader(), Some(0));
    assert_eq!(group.append(0, 7), ACKNOWLEDGED);
    assert_eq!([0, 1, 2].map(|process| group.log_values(process)), [[7], [7], [7]]);
    let redirect = Reply::NotLeader { hint: Some(0) };
    assert_eq!(group.append(1, 8), Some(redirect));
}

#[test]
fn an_unresponsive_follower_stalls_commits_until_it_leaves_the_isr() {
    let mut group = Group::new(SETTINGS);
    group.partitioned_pairs = [(0, 2)].into();
    assert_eq!(group.append(0, 7), None, "it waits for 2");
    group.run_for_millis(800);
    assert_eq!(group.in_sync_mask(), 0b111);
    group.run_for_millis(800);
    assert_eq!(group.in_sync_mask(), 0b011, "a second and up to half of one");
    assert_eq!(group.replies.get(&7), ACKNOWLEDGED.as_ref());
    group.crash(1);
    assert_eq!(group.append(0, 8), None);
    group.run_for_millis(500);
    assert_eq!(group.in_sync_mask(), 0b001, "the controller's timeout applies");
    assert_eq!(group.replies.get(&8), Some(&Reply::TooFew), "it has one copy");
    assert_eq!(group.append(0, 9), Some(Reply::TooFew), "two are wanted");
    group.partitioned_pairs.clear();
    group.run_for_millis(200);
    assert_eq!(group.in_sync_mask(), 0b101, "it has caught up");
    assert_eq!(group.append(0, 10), ACKNOWLEDGED);
    assert_eq!(group.log_values(2), [7, 8, 10]);
}

#[test]
fn only_an_in_sync_replica_may_lead_unless_elections_are_unclean() {
    for (unclean, leader, log) in [(false, None, vec![7, 8]), (true, Some(1), vec![7])] {
        let mut group = Group::new(InSyncSettings { unclean, minimum: 1, ..SETTINGS });
        assert_eq!(group.append(0, 7), ACKNOWLEDGED);
        group.crash(1);
        group.crash(2);
        group.run_for_millis(3_000);
        assert_eq!(group.append(0, 8), ACKNOWLEDGED, "one copy is all copies");
        group.crash(0);
        group.start(1);
        group.start(2);
        group.run_for_millis(1_000);
        assert_eq!(group.leader(), leader, "unclean: {unclean}");
        group.start(0);
        group.run_for_millis(1_000);
        assert_eq!([0, 1, 2].map(|process| group.log_values(process)), [0; 3].map(|_| log.clone()));
    }
}

#[test]
fn a_partitioned_leader_acknowledges_nothing_under_acks_all() {
    for (acknowledge, reply) in [(Acks::All, None), (Acks::Leader, ACKNOWLEDGED)] {
        let mut group = Group::new(InSyncSettings { acknowledge, ..SETTINGS });
        group.partitioned_pairs = [(0, 1), (0, 2), (0, 3)].into();
        assert_eq!(group.append(0, 7), reply);
        group.run_for_millis(500);
        assert_eq!(group.leader(), Some(1));
        group.partitioned_pairs.clear();
        group.run_for_millis(500);
        assert_eq!(group.append(1, 8), ACKNOWLEDGED);
        assert_eq!(group.log_values(0), [8], "what it had taken alone is gone");
    }
}

#[test]
fn a_leader_that_restarts_within_the_timeout_keeps_leading() {
    let mut group = Group::new(SETTINGS);
    assert_eq!(group.append(0, 7), ACKNOWLEDGED);
    group.crash(0);
    group.run_for_millis(50);
    group.start(0);
    group.run_for_millis(100);
    assert_eq!(group.leader(), Some(0));
    assert_eq!(group.append(0, 8), ACKNOWLEDGED);
    assert_eq!(group.log_values(1), [7, 8]);
}

/// Appends to the current leader under random crashes, restarts and partitions. Returns the number of acknowledged entries
/// that are missing after every process has recovered.
fn count_lost_entries(settings: InSyncSettings, seed: u64) -> usize {
    let rng = Rng::new(Seed(seed));
    let draw = |turn: u64, bound| {
        let key = DrawKey::ordinal(turn);
        rng.draw(Entity::named("test"), Purpose::Timer, key).below(bound)
    };
    let mut group = Group::new(settings);
    for turn in 0..150 {
        let replica = draw(turn << 2, 3);
        match draw(turn << 2 | 1, 12) {
            0 | 1 if group.processes[replica as usize].is_some() => group.crash(replica),
            0..=3 if group.processes[replica as usize].is_none() => group.start(replica),
            4 => group.partitioned_pairs = [(replica, draw(turn << 2 | 2, 4))].into(),
            5 => group.partitioned_pairs.clear(),
            0..=3 | 6.. => {
                let is_leader = |process: &u32| group.replica(*process).is_some_and(Replica::leads);
                if let Some(leader) = (0..3).find(is_leader) {
                    group.append(leader, 1_000 + turn as u32);
                }
            }
        }
        group.run_for_millis(u64::from(draw(turn << 2 | 3, 400)));
    }
    group.partitioned_pairs.clear();
    for process in 0..3 {
        if group.processes[process as usize].is_none() {
            group.start(process);
        }
    }
    group.run_for_millis(5_000);
    let leader = group.leader().expect("all are there");
    let log = group.log_values(leader);
    assert!([0, 1, 2].iter().all(|process| group.log_values(*process) == log), "{seed}");
    let acks = group.replies.iter().filter(|(_, reply)| **reply == Reply::Kept);
    let acks: Vec<_> = acks.collect();
    assert!(acks.len() > 10, "{seed}: {} were kept", acks.len());
    acks.iter().filter(|(value, _)| !log.contains(value)).count()
}

#[test]
fn acks_all_loses_no_acknowledged_entry() {
    for seed in 0..200 {
        assert_eq!(count_lost_entries(SETTINGS, seed), 0, "seed {seed}");
        let min_isr_one = InSyncSettings { minimum: 1, ..SETTINGS };
        assert_eq!(count_lost_entries(min_isr_one, seed), 0, "seed {seed}, one copy is enough");
    }
}

#[test]
fn weaker_acks_and_unclean_elections_lose_acknowledged_entries() {
    for weak_settings in [
        InSyncSettings { acknowledge: Acks::None, ..SETTINGS },
        InSyncSettings { acknowledge: Acks::Leader, ..SETTINGS },
        InSyncSettings { minimum: 1, unclean: true, ..SETTINGS },
    ] {
        let lost_count: usize = (0..40).map(|seed| count_lost_entries(weak_settings, seed)).sum();
        assert!(lost_count > 0, "{weak_settings:?}");
    }
}
