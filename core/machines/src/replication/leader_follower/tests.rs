//! Replica groups under crashes and network partitions. Disk writes and messages each take 1 ms.

use std::collections::{BTreeMap, BTreeSet};

use super::*;

const MONITOR: u32 = 3;

enum Event {
    Arrive { from: u32, message: Message },
    Leave(Output<u32>),
    Synced(u64),
    Timer(Timer, u32),
}

/// Three replicas and their monitor.
struct Group {
    settings: LeaderFollowerSettings,
    now: Instant,
    processes: Vec<Option<LeaderFollower<u32>>>,
    disks: Vec<Vec<Record>>,
    /// Number of records written since the last restart.
    record_counts: Vec<u64>,
    incarnations: Vec<u32>,
    timer_generations: BTreeMap<(u32, Timer), u32>,
    /// Pending events by time, each with its process and incarnation.
    events: BTreeMap<(Instant, u32), (u32, u32, Event)>,
    event_count: u32,
    /// Pairs of processes that a network partition separates.
    partitioned_pairs: BTreeSet<(u32, u32)>,
    replies: BTreeMap<u32, SessionReply>,
    /// The ID of the last request sent.
    last_request_id: u32,
}

impl Group {
    fn new(acknowledge: AckMode, fencing: bool) -> Self {
        let settings =
            LeaderFollowerSettings { acknowledge, fencing, ..LeaderFollowerSettings::default() };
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
            last_request_id: 0,
        };
        (0..4).for_each(|process| group.start(process));
        group.run_for_millis(100);
        group
    }

    fn start(&mut self, process: u32) {
        let mut out = Vec::new();
        let disk = &self.disks[process as usize];
        let machine = LeaderFollower::recover(self.settings, process, disk, &mut out);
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

    fn handle_outputs(&mut self, process: u32, outputs: Vec<Output<u32>>) {
        let mut awaits_sync = false;
        for output in outputs {
            match output {
                Output::Persist(record) => {
                    self.record_counts[process as usize] += 1;
                    let records = self.record_counts[process as usize];
                    // The record is durable a millisecond later, unless the process crashes first.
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

    fn execute_output(&mut self, process: u32, output: Output<u32>) {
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

    fn step(&mut self, process: u32, input: Input<u32>) {
        let mut out = Vec::new();
        if let Some(machine) = &mut self.processes[process as usize] {
            machine.step(self.now, input, &mut out);
        }
        self.handle_outputs(process, out);
    }

    /// Sends a request to a replica, and runs for ten milliseconds.
    fn send_request(&mut self, replica: u32, what: Request) -> Option<Reply> {
        self.event_count += 1;
        let request = self.event_count;
        self.last_request_id = request;
        self.step(replica, Input::Request { request, what });
        self.run_for_millis(10);
        self.last_reply().map(|answer| answer.reply)
    }

    /// The reply to the last request, if it has arrived.
    fn last_reply(&self) -> Option<SessionReply> {
        self.replies.get(&self.last_request_id).copied()
    }

    /// A read in a session that has seen the log up to `seen`.
    fn session_read(&mut self, replica: u32, seen: u64) -> Option<Reply> {
        self.send_request(replica, Request::Read { key: 1, seen })
    }

    /// Applies new settings to all processes.
    fn configure(&mut self, settings: LeaderFollowerSettings) {
        self.settings = settings;
        for process in self.processes.iter_mut().flatten() {
            process.configure(settings);
        }
    }

    fn write(&mut self, replica: u32, value: u32) -> Option<Reply> {
        self.send_request(replica, Request::Write { key: 1, value })
    }

    fn read(&mut self, replica: u32) -> Option<Reply> {
        self.send_request(replica, Request::Read { key: 1, seen: 0 })
    }

    fn replica(&self, index: u32) -> &Replica<u32> {
        let Some(LeaderFollower::Replica(replica)) = &self.processes[index as usize] else {
            panic!("{index} is no replica that runs");
        };
        replica
    }

    fn leaders(&self) -> Vec<u32> {
        let running = (0..3).filter(|process| self.processes[*process as usize].is_some());
        running.filter(|process| self.replica(*process).leads()).collect()
    }

    fn log_values(&self, index: u32) -> Vec<u32> {
        let entries = self.replica(index).entries();
        entries.iter().map(|entry| entry.value).collect()
    }
}

const WRITTEN: Option<Reply> = Some(Reply::Written);

#[test]
fn the_first_replica_leads_and_the_others_copy_it() {
    let mut group = Group::new(AckMode::Async, false);
    assert_eq!(group.leaders(), [0]);
    assert_eq!(group.write(0, 7), WRITTEN);
    assert_eq!(group.write(0, 8), WRITTEN);
    assert_eq!(group.read(0), Some(Reply::Value(Some(8))));
    let redirect = Some(Reply::NotLeader { hint: Some(0) });
    assert_eq!((group.write(1, 9), group.read(2)), (redirect, redirect));
    for replica in 0..3 {
        assert_eq!(group.log_values(replica), [7, 8]);
        assert_eq!(group.replica(replica).value(1), Some(8));
    }
}

#[test]
fn followers_serve_reads_if_enabled() {
    let mut group = Group::new(AckMode::Async, false);
    let reads = Reads::Any;
    group.configure(LeaderFollowerSettings { reads, ..group.settings });
    group.partitioned_pairs.insert((0, 2));
    assert_eq!(group.write(0, 7), WRITTEN);
    assert_eq!(group.read(1), Some(Reply::Value(Some(7))));
    assert_eq!(group.read(2), Some(Reply::Value(None)), "behind");
}

/// Creates a group with the given follower read mode. A read waits up to `wait_ms` for its session's position.
fn with_read_mode(reads: Reads, wait_ms: u64) -> Group {
    let mut group = Group::new(AckMode::Async, false);
    group.configure(LeaderFollowerSettings {
        reads,
        wait: Span::from_millis(wait_ms),
        ..group.settings
    });
    group
}

const REDIRECTED: Option<Reply> = Some(Reply::NotLeader { hint: Some(0) });

#[test]
fn a_session_never_reads_behind_its_position() {
    let mut group = with_read_mode(Reads::OwnWrites, 0);
    group.partitioned_pairs.insert((0, 2));
    assert_eq!(group.write(0, 7), WRITTEN);
    assert_eq!(group.last_reply().map(|answer| answer.seen), Some(1));
    assert_eq!(group.session_read(1, 1), Some(Reply::Value(Some(7))));
    assert_eq!(group.session_read(2, 1), REDIRECTED);
    assert_eq!(group.session_read(2, 0), Some(Reply::Value(None)), "a stranger");
}

#[test]
fn only_causal_reads_advance_the_session_token() {
    for (reads, seen) in [(Reads::OwnWrites, 0), (Reads::Causal, 2), (Reads::Any, 0)] {
        let mut group = with_read_mode(reads, 0);
        group.write(0, 7);
        group.write(0, 8);
        for replica in 0..3 {
            group.session_read(replica, 0);
            assert_eq!(group.last_reply().map(|answer| answer.seen), Some(seen));
        }
    }
}

#[test]
fn a_follower_waits_for_the_session_position_until_a_timeout() {
    let mut group = with_read_mode(Reads::Causal, 500);
    group.partitioned_pairs.insert((0, 2));
    group.write(0, 7);
    assert_eq!(group.session_read(2, 1), None);
    group.partitioned_pairs.clear();
    group.run_for_millis(400);
    let answer = group.last_reply().map(|answer| answer.reply);
    assert_eq!(answer, Some(Reply::Value(Some(7))), "the leader repeats it");
    assert_eq!(group.session_read(2, 2), None);
    group.run_for_millis(480);
    assert_eq!(group.last_reply(), None);
    group.run_for_millis(20);
    assert_eq!(group.last_reply().map(|answer| answer.reply), REDIRECTED);
}

#[test]
fn a_promoted_follower_serves_its_waiting_reads() {
    let mut group = with_read_mode(Reads::Causal, 60_000);
    group.write(0, 7);
    group.crash(0);
    assert_eq!(group.session_read(1, 9), None);
    group.run_for_millis(3_000);
    assert_eq!(group.leaders(), [1]);
    group.run_for_millis(500);
    let answer = group.last_reply().map(|answer| answer.reply);
    assert_eq!(answer, Some(Reply::Value(Some(7))));
}

#[test]
fn a_follower_tracks_its_maximum_staleness() {
    let mut group = with_read_mode(Reads::Bounded, 0);
    assert_eq!(group.read(2), REDIRECTED, "it has not asked yet");
    group.write(0, 7);
    group.run_for_millis(400);
    assert_eq!(group.read(2), Some(Reply::Value(Some(7))));
    group.partitioned_pairs.insert((0, 2));
    group.write(0, 8);
    group.run_for_millis(200);
    assert_eq!(group.read(2), Some(Reply::Value(Some(7))), "not for long");
    group.run_for_millis(400);
    assert_eq!(group.read(2), REDIRECTED);
    group.partitioned_pairs.clear();
    group.run_for_millis(600);
    assert_eq!(group.read(2), Some(Reply::Value(Some(8))));
}

#[test]
fn a_follower_behind_the_announced_position_is_stale() {
    let mut group = with_read_mode(Reads::Bounded, 0);
    // The replication lag exceeds the staleness bound.
    group.configure(LeaderFollowerSettings { lag: Span::from_millis(900), ..group.settings });
    group.run_for_millis(400);
    assert_eq!(group.read(2), Some(Reply::Value(None)));
    group.write(0, 7);
    group.run_for_millis(600);
    assert_eq!(group.read(2), REDIRECTED);
    group.run_for_millis(1_000);
    assert_eq!(group.read(2), Some(Reply::Value(Some(7))));
}

#[test]
fn writes_wait_while_a_readable_follower_would_exceed_the_version_bound() {
    let mut group = with_read_mode(Reads::Bounded, 0);
    let version_bound = Some(2);
    group.configure(LeaderFollowerSettings { versions: version_bound, ..group.settings });
    group.run_for_millis(400);
    group.partitioned_pairs.insert((0, 2));
    let written = Some(Reply::Written);
    assert_eq!([7, 8, 9].map(|value| group.write(0, value)), [written, written, None]);
    let third_write = group.last_request_id;
    assert_eq!(group.read(2), Some(Reply::Value(None)), "two behind");
    group.run_for_millis(700);
    assert_eq!(group.replies[&third_write].reply, Reply::Written);
    assert_eq!(group.read(2), REDIRECTED);
}

#[test]
fn compare_and_set_sees_unapplied_writes() {
    let mut group = Group::new(AckMode::Sync, false);
    let cas = |expected, value| Request::CompareAndSet { key: 1, expected, value };
    assert_eq!(group.send_request(0, cas(None, 7)), WRITTEN);
    assert_eq!(group.send_request(0, cas(Some(6), 8)), Some(Reply::Other));
    assert_eq!(group.send_request(0, cas(Some(7), 8)), WRITTEN);
    group.partitioned_pairs.extend([(0, 1), (0, 2)]);
    assert_eq!(group.send_request(0, cas(Some(8), 9)), None, "nobody else has it");
    assert_eq!(group.send_request(0, cas(Some(8), 10)), None, "9 comes first");
    group.partitioned_pairs.clear();
    group.run_for_millis(300);
    assert_eq!(group.log_values(1), [7, 8, 9]);
}

/// Crashes a leader that has not replicated its last write. Returns the reply to the write and the result after failover.
fn crash_unreplicated_leader(acknowledge: AckMode) -> (Option<Reply>, Vec<u32>, Group) {
    let mut group = Group::new(acknowledge, false);
    assert_eq!(group.write(0, 7), WRITTEN);
    group.partitioned_pairs.extend([(0, 1), (0, 2)]);
    let reply = group.write(0, 8);
    group.crash(0);
    group.partitioned_pairs.clear();
    group.run_for_millis(2_500);
    assert_eq!(group.leaders(), [1]);
    assert_eq!(group.write(1, 9), WRITTEN);
    let values = group.log_values(2);
    (reply, values, group)
}

#[test]
fn a_failover_loses_unreplicated_writes() {
    let (reply, values, mut group) = crash_unreplicated_leader(AckMode::Async);
    assert_eq!((reply, values), (WRITTEN, vec![7, 9]));
    group.start(0);
    assert_eq!(group.log_values(0), [7, 8]);
    group.run_for_millis(500);
    assert_eq!(group.log_values(0), [7, 9], "it rewinds");
    assert_eq!(group.replica(0).value(1), Some(9));
    assert_eq!(group.leaders(), [1]);
}

#[test]
fn a_failover_keeps_replicated_writes() {
    for acknowledge in [AckMode::SemiSync, AckMode::Sync] {
        let (reply, values, _) = crash_unreplicated_leader(acknowledge);
        assert_eq!((reply, values), (None, vec![7, 9]), "{acknowledge:?}");
    }
}

#[test]
fn the_acknowledgement_mode_decides_how_many_followers_a_write_needs() {
    for (acknowledge, expected) in [(AckMode::SemiSync, WRITTEN), (AckMode::Sync, None)] {
        let mut group = Group::new(acknowledge, false);
        group.partitioned_pairs.insert((0, 2));
        assert_eq!(group.write(0, 7), expected, "{acknowledge:?}");
        // Once the monitor declares the follower failed, writes stop waiting for it.
        group.crash(2);
        group.run_for_millis(2_500);
        assert_eq!(group.write(0, 8), WRITTEN, "{acknowledge:?}");
        group.partitioned_pairs.clear();
        group.start(2);
        group.run_for_millis(500);
        assert_eq!(group.log_values(2), [7, 8], "it catches up");
    }
}

#[test]
fn the_follower_with_the_longest_log_is_appointed() {
    let mut group = Group::new(AckMode::SemiSync, false);
    group.partitioned_pairs.insert((0, 1));
    assert_eq!(group.write(0, 7), WRITTEN);
    group.run_for_millis(300);
    group.crash(0);
    group.run_for_millis(2_500);
    assert_eq!(group.leaders(), [2]);
    group.partitioned_pairs.clear();
    assert_eq!(group.read(2), Some(Reply::Value(Some(7))));
    assert_eq!(group.log_values(1), [7]);
}

#[test]
fn a_restarted_leader_needs_a_new_promotion() {
    let mut group = Group::new(AckMode::Async, false);
    assert_eq!(group.write(0, 7), WRITTEN);
    group.crash(0);
    group.start(0);
    assert_eq!(group.leaders(), [] as [u32; 0]);
    group.run_for_millis(500);
    assert_eq!(group.leaders(), [0]);
    assert_eq!(group.replica(0).term(), 2);
    assert_eq!(group.write(0, 8), WRITTEN);
    assert_eq!(group.log_values(2), [7, 8]);
}

#[test]
fn an_empty_leader_wipes_its_followers_and_an_empty_follower_is_refilled() {
    for acknowledge in [AckMode::Async, AckMode::SemiSync, AckMode::Sync] {
        for (wiped, kept) in [(0, vec![]), (1, vec![7])] {
            let mut group = Group::new(acknowledge, false);
            assert_eq!(group.write(0, 7), WRITTEN);
            group.crash(wiped);
            group.disks[wiped as usize].clear();
            group.start(wiped);
            if let Some(LeaderFollower::Replica(replica)) = &mut group.processes[wiped as usize] {
                replica.note_disk_loss();
            }
            group.run_for_millis(1_000);
            assert!((0..3).all(|replica| group.log_values(replica) == kept));
            assert_eq!(group.write(0, 8), WRITTEN);
        }
    }
}

/// Partitions the leader from the other replicas and the monitor, but not from its clients.
fn isolate_leader(fencing: bool) -> Group {
    let mut group = Group::new(AckMode::Async, fencing);
    assert_eq!(group.write(0, 7), WRITTEN);
    group.partitioned_pairs.extend([(0, 1), (0, 2), (0, MONITOR)]);
    group.run_for_millis(2_500);
    group
}

#[test]
fn a_failover_without_fencing_causes_split_brain() {
    let mut group = isolate_leader(false);
    assert_eq!(group.leaders(), [0, 1]);
    assert_eq!((group.write(0, 8), group.write(1, 9)), (WRITTEN, WRITTEN));
    group.partitioned_pairs.clear();
    group.run_for_millis(500);
    assert_eq!(group.leaders(), [1]);
    assert_eq!(group.log_values(0), [7, 9], "8 was confirmed, and is gone");
}

#[test]
fn a_fenced_leader_stops_before_another_begins() {
    let mut group = Group::new(AckMode::Async, true);
    group.partitioned_pairs.extend([(0, 1), (0, 2), (0, MONITOR)]);
    for _ in 0..250 {
        assert!(group.leaders().len() <= 1);
        // The next request makes the leader notice that its lease has expired.
        group.write(0, 8);
    }
    assert_eq!(group.leaders(), [1]);
    assert_eq!(group.write(0, 8), Some(Reply::NotLeader { hint: None }));
}

#[test]
fn the_monitor_keeps_its_term_across_a_restart() {
    let mut group = Group::new(AckMode::Async, false);
    group.crash(0);
    group.run_for_millis(2_500);
    assert_eq!(group.leaders(), [1]);
    group.crash(MONITOR);
    group.start(MONITOR);
    group.start(0);
    group.run_for_millis(2_500);
    assert_eq!((group.leaders(), group.replica(1).term()), (vec![1], 2));
}

#[test]
fn a_lagging_follower_gets_the_log_in_batches() {
    let mut group = Group::new(AckMode::Async, false);
    group.crash(2);
    for value in 0..300 {
        assert_eq!(group.write(0, value + 1), WRITTEN);
    }
    group.start(2);
    group.run_for_millis(800);
    assert_eq!(group.log_values(2).len(), 300);
}

#[test]
fn logs_that_diverged_twice_converge() {
    let mut group = isolate_leader(false);
    assert_eq!(group.write(0, 8), WRITTEN);
    assert_eq!(group.write(1, 9), WRITTEN);
    // The second leader also fails with an unreplicated entry.
    group.partitioned_pairs.insert((1, 2));
    assert_eq!(group.write(1, 10), WRITTEN);
    group.crash(1);
    group.run_for_millis(2_500);
    assert_eq!(group.leaders(), [0, 2]);
    assert_eq!(group.write(2, 11), WRITTEN);
    group.partitioned_pairs.clear();
    group.start(1);
    group.run_for_millis(1_000);
    for replica in 0..3 {
        assert_eq!(group.log_values(replica), [7, 9, 11], "{replica}");
    }
}

#[test]
fn a_causal_read_shows_nothing_that_a_failover_may_drop() {
    let mut group = Group::new(AckMode::Sync, true);
    group.settings.reads = Reads::Causal;
    group.configure(group.settings);
    assert_eq!(group.write(0, 7), WRITTEN);
    group.partitioned_pairs.insert((0, 2));
    assert_eq!(group.write(0, 8), None);
    assert_eq!(group.log_values(1), [7, 8]);
    assert_eq!(group.read(1), Some(Reply::Value(Some(7))));
    group.crash(1);
    group.start(1);
    group.run_for_millis(500);
    assert_eq!(group.read(1), REDIRECTED, "a restart carries out all");
    group.partitioned_pairs.clear();
    group.run_for_millis(500);
    assert_eq!(group.read(1), Some(Reply::Value(Some(8))));
}
