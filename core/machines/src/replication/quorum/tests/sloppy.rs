//! Sloppy quorums, hinted handoff and anti-entropy.

use super::*;
use std::collections::VecDeque;

/// Processes with instant messages and syncs. Unreachable processes receive nothing.
struct InstantCluster {
    settings: QuorumSettings,
    processes: Vec<Quorum<char>>,
    logs: Vec<Vec<Record>>,
    unreachable: Vec<u32>,
    now: u64,
    /// Number of messages delivered.
    delivered_count: u32,
    replies: Vec<QuorumReply>,
    /// Timers that were set, with their processes.
    timers: Vec<(u32, Timer)>,
}

impl InstantCluster {
    fn new(settings: QuorumSettings) -> Self {
        let process_count = settings.replicas + settings.spares;
        let process = |me| Quorum::recover(settings, me, 0, &[]);
        Self {
            settings,
            processes: (0..process_count).map(process).collect(),
            logs: vec![Vec::new(); process_count as usize],
            unreachable: Vec::new(),
            now: 0,
            delivered_count: 0,
            replies: Vec::new(),
            timers: Vec::new(),
        }
    }

    /// Passes an input to a process, and delivers messages until none is left.
    fn feed_input(&mut self, to: u32, input: Input<char>) {
        let mut inputs = VecDeque::from([(to, input)]);
        while let Some((me, input)) = inputs.pop_front() {
            for output in step(&mut self.processes[me as usize], self.now, input) {
                match output {
                    Output::Send { to, message } => {
                        if !self.unreachable.contains(&to) {
                            self.delivered_count += 1;
                            inputs.push_back((to, received_from(me, message)));
                        }
                    }
                    Output::Persist(record) => self.logs[me as usize].push(record),
                    Output::Reply { answer, .. } => self.replies.push(answer),
                    Output::SetTimer { timer, .. } => self.timers.push((me, timer)),
                    Output::CancelTimer(_) => {}
                }
            }
        }
    }

    /// Process 0 coordinates a write, and detects the unresponsive replicas.
    fn write(&mut self, key: u32, value: u32) -> Option<QuorumReply> {
        let request = 'a';
        self.run_request(Input::Write { request, key, value, seen: 0 })
    }

    fn read(&mut self, key: u32) -> Option<QuorumReply> {
        self.run_request(Input::Read { request: 'a', key, seen: 0 })
    }

    fn run_request(&mut self, input: Input<char>) -> Option<QuorumReply> {
        self.replies.clear();
        self.timers.clear();
        self.feed_input(0, input);
        for _ in 0..4 {
            self.now += 200;
            let pending_timers = std::mem::take(&mut self.timers).into_iter();
            for (me, timer) in
                pending_timers.filter(|(_, timer)| matches!(timer, Timer::Silence { .. }))
            {
                self.feed_input(me, Input::Timer(timer));
            }
        }
        self.replies.first().copied()
    }

    /// Crashes a process and recovers it from its disk.
    fn restart(&mut self, me: u32) {
        let log = &self.logs[me as usize];
        self.processes[me as usize] = Quorum::recover(self.settings, me, 1, log);
    }

    fn value(&self, replica: u32, key: u32) -> Option<u32> {
        let copy = self.processes[replica as usize].copy(key);
        copy.map(|copy| copy.value)
    }
}

fn sloppy_settings(write: u32, read: u32, spares: u32) -> QuorumSettings {
    QuorumSettings { write, read, spares, ..QuorumSettings::default() }
}

#[test]
fn a_spare_stores_a_hint_for_an_unreachable_replica_and_hands_it_off() {
    let mut cluster = InstantCluster::new(sloppy_settings(3, 1, 1));
    cluster.unreachable = vec![2];
    assert!(matches!(cluster.write(7, 42), Some(QuorumReply::Written(_))));
    assert_eq!((cluster.processes[3].hints(), cluster.value(2, 7)), (1, None));
    cluster.feed_input(3, Input::Timer(Timer::HandOver));
    assert_eq!(cluster.processes[3].hints(), 1, "it is still away");
    cluster.unreachable.clear();
    cluster.restart(3);
    assert_eq!(cluster.processes[3].hints(), 1, "a crash takes no hint away");
    cluster.feed_input(3, Input::Timer(Timer::HandOver));
    assert_eq!((cluster.processes[3].hints(), cluster.value(2, 7)), (0, Some(42)));
    cluster.restart(3);
    assert_eq!(cluster.processes[3].hints(), 0, "nor brings one back");
}

#[test]
fn an_acknowledged_write_still_reaches_all_replicas() {
    let mut cluster = InstantCluster::new(sloppy_settings(1, 1, 1));
    cluster.unreachable = vec![2];
    assert!(cluster.write(7, 42).is_some());
    assert_eq!(cluster.replies.len(), 1, "it is confirmed once");
    assert_eq!(cluster.processes[3].hints(), 1);
    assert_eq!(cluster.processes[0].under_way(), 0);
}

#[test]
fn a_sloppy_quorum_fails_with_too_few_spares() {
    for spares in [0, 1] {
        let mut cluster = InstantCluster::new(sloppy_settings(3, 1, spares));
        cluster.unreachable = vec![1, 2];
        assert_eq!(cluster.write(7, 42), None);
    }
    let mut cluster = InstantCluster::new(sloppy_settings(3, 1, 2));
    cluster.unreachable = vec![1, 2];
    assert!(cluster.write(7, 42).is_some());
    let hint_counts = [3, 4].map(|spare: usize| cluster.processes[spare].hints());
    assert_eq!(hint_counts, [1, 1], "one for each replica");
}

#[test]
fn an_unreachable_spare_is_skipped_until_it_recovers() {
    let mut cluster = InstantCluster::new(sloppy_settings(3, 1, 2));
    cluster.unreachable = vec![2, 3];
    assert!(cluster.write(7, 42).is_some());
    assert_eq!(cluster.processes[4].hints(), 1);
    cluster.unreachable = vec![2, 4];
    assert!(cluster.write(8, 43).is_some());
    assert_eq!(cluster.processes[3].hints(), 1);
}

#[test]
fn a_replica_counts_as_unreachable_until_it_sends_a_message() {
    let mut cluster = InstantCluster::new(sloppy_settings(3, 1, 1));
    cluster.unreachable = vec![2];
    cluster.write(7, 42);
    let hints_added_by_write = |ring: &mut InstantCluster| {
        let hints_before = ring.processes[3].hints();
        ring.timers.clear();
        let request = 'a';
        let value = 1;
        let key = 100 + ring.now as u32;
        ring.feed_input(0, Input::Write { request, key, value, seen: 0 });
        ring.processes[3].hints() - hints_before
    };
    assert_eq!(hints_added_by_write(&mut cluster), 1, "at once, without a timer");
    cluster.unreachable.clear();
    cluster.read(7);
    assert_eq!(hints_added_by_write(&mut cluster), 0);
}

#[test]
fn quorums_that_overlap_may_miss_a_write_that_spares_took() {
    let mut cluster = InstantCluster::new(sloppy_settings(2, 2, 2));
    // Only the first replica and the spares are reachable.
    cluster.unreachable = vec![1, 2];
    assert!(cluster.write(7, 42).is_some());
    // Now only the processes without the write are reachable.
    cluster.unreachable = vec![0, 3, 4];
    cluster.replies.clear();
    cluster.feed_input(1, Input::Read { request: 'a', key: 7, seen: 0 });
    assert_eq!(cluster.replies, [QuorumReply::Value(None)]);
}

#[test]
fn a_spare_serves_reads_from_its_hints() {
    let mut cluster = InstantCluster::new(sloppy_settings(3, 3, 1));
    cluster.unreachable = vec![2];
    cluster.write(7, 42);
    let Some(QuorumReply::Value(Some(read_copy))) = cluster.read(7) else {
        panic!("the spare stands in for the third replica");
    };
    assert_eq!(read_copy.value, 42);
    let read_request = received_from(0, QuorumMessage::Read { round: ROUND, key: 7 });
    let out = step(&mut cluster.processes[3], 0, read_request);
    assert!(
        matches!(out[..], [Output::Persist(Record::Hint { .. }), Output::Send { .. }]),
        "only what a crash cannot take away: {out:?}"
    );
}

#[test]
fn the_first_acknowledged_hint_triggers_handoff_of_the_rest() {
    let mut cluster = InstantCluster::new(sloppy_settings(3, 1, 1));
    cluster.unreachable = vec![2];
    (0..100).for_each(|key| {
        cluster.write(key, key + 1);
    });
    assert_eq!(cluster.processes[3].hints(), 100);
    cluster.unreachable.clear();
    cluster.feed_input(3, Input::Timer(Timer::HandOver));
    assert_eq!(cluster.processes[3].hints(), 0);
    assert!((0..100).all(|key| cluster.value(2, key) == Some(key + 1)));
}

#[test]
fn a_newer_hint_is_not_dropped_with_the_older_one() {
    let settings = sloppy_settings(3, 1, 1);
    let mut spare: Quorum<char> = Quorum::recover(settings, 3, 0, &[]);
    let hint = |copy| received_from(0, QuorumMessage::Hint { round: ROUND, home: 2, key: 7, copy });
    step(&mut spare, 0, hint(versioned(1, 41)));
    let out = step(&mut spare, 1, Input::Timer(Timer::HandOver));
    step(&mut spare, 2, hint(versioned(2, 42)));
    let Output::Send { to: 2, message: QuorumMessage::Write { round, .. } } = out[0] else {
        panic!("it hands over: {out:?}");
    };
    step(&mut spare, 3, received_from(2, QuorumMessage::Written { round }));
    assert_eq!(spare.hints(), 1);
}

fn anti_entropy_settings(replicas: u32) -> QuorumSettings {
    QuorumSettings {
        replicas,
        write: 1,
        read: 1,
        anti_entropy: Some(Span::from_millis(1_000)),
        ..QuorumSettings::default()
    }
}

#[test]
fn anti_entropy_makes_replicas_converge() {
    let mut cluster = InstantCluster::new(anti_entropy_settings(3));
    (0..500).for_each(|key| {
        cluster.write(key, key + 1);
    });
    cluster.unreachable = vec![2];
    (0..5).for_each(|key| {
        cluster.write(key, 1000 + key);
    });
    cluster.unreachable.clear();
    cluster.delivered_count = 0;
    let compare = Input::Timer(Timer::Compare);
    cluster.feed_input(2, compare);
    assert!((0..5).all(|key| cluster.value(2, key) == Some(1000 + key)));
    assert!(cluster.delivered_count < 60, "{} messages for 5 of 500 keys", cluster.delivered_count);
    cluster.delivered_count = 0;
    cluster.feed_input(2, compare);
    assert_eq!(cluster.delivered_count, 1, "nothing is left to say");
}

#[test]
fn anti_entropy_picks_peers_round_robin() {
    let mut cluster = InstantCluster::new(anti_entropy_settings(4));
    let mut peers = Vec::new();
    for _ in 0..4 {
        let out = step(&mut cluster.processes[1], 0, Input::Timer(Timer::Compare));
        peers.extend(out.iter().filter_map(|output| match output {
            Output::Send { to, .. } => Some(*to),
            Output::Persist(_)
            | Output::SetTimer { .. }
            | Output::CancelTimer(_)
            | Output::Reply { .. } => None,
        }));
    }
    assert_eq!(peers, [2, 3, 0, 2]);
}

#[test]
fn only_a_process_with_a_background_task_sets_a_timer() {
    let timer_count = |settings, me| {
        let mut out = Vec::new();
        Quorum::<char>::recover(settings, me, 0, &[]).start(&mut out);
        out.len()
    };
    assert_eq!(timer_count(QuorumSettings::default(), 0), 0);
    assert_eq!(timer_count(QuorumSettings::default(), 3), 0, "a coordinator");
    assert_eq!(timer_count(anti_entropy_settings(3), 0), 1);
    assert_eq!([0, 3].map(|me| timer_count(sloppy_settings(2, 2, 1), me)), [0, 1]);
    let no_handoff = QuorumSettings { handoff: None, ..sloppy_settings(2, 2, 1) };
    assert_eq!(timer_count(no_handoff, 3), 0);
}
