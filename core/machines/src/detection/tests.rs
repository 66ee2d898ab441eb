//! Groups of failure detectors on a minimal simulated network.

use std::collections::BTreeMap;

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

use super::*;

const SECOND: Span = Span::from_millis(1000);

const TIMING: Timing = Timing { interval: SECOND, grace: Span::ZERO, together: false };

const PROBE: ProbeSettings =
    ProbeSettings { timeout: Span::from_millis(300), failures: 3, successes: 1 };

const SWIM: SwimSettings =
    SwimSettings { timeout: Span::from_millis(200), helpers: 3, in_turn: true };

/// Pending inputs with their members, ordered by time and then by send order.
type Queue<D> = BTreeMap<(Instant, u64), (u32, Input<<D as Detector>::Message>)>;

/// A group whose messages take 10 ms, or are lost.
struct Group<D: Detector> {
    members: Vec<D>,
    /// Pending inputs.
    queue: Queue<D>,
    now: Instant,
    steps: u64,
    rng: Rng,
    crashed_members: Vec<u32>,
    is_lost: fn(u32, u32) -> bool,
    /// Every status change: time, observer, observed member and status.
    status_changes: Vec<(Instant, u32, u32, MemberStatus)>,
}

impl<D: Detector> Group<D> {
    fn new(size: u32, make_detector: impl Fn(u32) -> D) -> Self {
        let start = |member| ((Instant::ZERO, u64::from(member)), (member, Input::Started));
        Self {
            members: (0..size).map(make_detector).collect(),
            queue: (0..size).map(start).collect(),
            now: Instant::ZERO,
            steps: u64::from(size),
            rng: Rng::new(Seed(1)),
            crashed_members: Vec::new(),
            is_lost: |_, _| false,
            status_changes: Vec::new(),
        }
    }

    fn draw(&self) -> Draw {
        let key = DrawKey::ordinal(self.steps);
        self.rng.draw(Entity::named("group"), Purpose::Timer, key)
    }

    fn schedule(&mut self, delay: Span, receiver: u32, input: Input<D::Message>) {
        self.steps += 1;
        self.queue.insert((self.now + delay, self.steps), (receiver, input));
    }

    /// Runs until this time, in seconds.
    fn run_until(&mut self, seconds: f64) {
        let end = Instant::ZERO + Span::from_secs(seconds);
        while let Some(next) = self.queue.first_entry() {
            if next.key().0 > end {
                break;
            }
            let ((now, _), (me, input)) = next.remove_entry();
            self.now = now;
            if !self.crashed_members.contains(&me) {
                self.step(me, input);
            }
        }
        self.now = end;
    }

    fn step(&mut self, me: u32, input: Input<D::Message>) {
        let mut out = Vec::new();
        let draw = self.draw();
        self.members[me as usize].step(self.now, input, draw, &mut out);
        for output in out {
            match output {
                Output::Send { to, message } if !(self.is_lost)(me, to) => {
                    let message = Input::Received { from: me, message };
                    self.schedule(Span::from_millis(10), to, message);
                }
                Output::Send { .. } => {}
                Output::Wake { wake, min, max } => {
                    let delay = min + (max - min).scaled(self.draw().second());
                    self.schedule(delay, me, Input::Woken(wake));
                }
                Output::Thinks { of, opinion } => {
                    self.status_changes.push((self.now, me, of, opinion));
                }
            }
        }
    }

    fn crash(&mut self, member: u32) {
        self.crashed_members.push(member);
    }

    fn restart(&mut self, member: u32) {
        self.crashed_members.retain(|other| *other != member);
        self.queue.retain(|_, (receiver, _)| *receiver != member);
        self.schedule(Span::ZERO, member, Input::Started);
    }

    /// The status of a member according to every other running member.
    fn statuses_of(&self, subject: u32) -> Vec<MemberStatus> {
        let others = other_members(self.members.len() as u32, subject);
        others
            .filter(|member| !self.crashed_members.contains(member))
            .map(|member| self.members[member as usize].opinion(subject))
            .collect()
    }

    /// The time at which a member was first declared failed, in seconds.
    fn first_detection_secs(&self, member: u32) -> Option<f64> {
        let mut status_changes = self.status_changes.iter();
        let first_failure =
            status_changes.find(|change| (change.2, change.3) == (member, MemberStatus::Failed));
        first_failure.map(|change| change.0.as_secs())
    }
}

/// Checks that a detector notices a crash and a recovery.
fn check_crash_and_recovery<D: Detector>(
    make_detector: impl Fn(u32) -> D,
    max_detection_secs: f64,
) {
    let mut group = Group::new(8, make_detector);
    group.run_until(20.0);
    assert_eq!(group.status_changes, [], "nobody is doubted without a reason");
    group.crash(3);
    group.run_until(20.0 + max_detection_secs);
    let detected_at = group.first_detection_secs(3).expect("somebody has noticed it");
    assert!(detected_at > 20.0, "{detected_at}");
    group.run_until(40.0);
    assert_eq!(group.statuses_of(3), [MemberStatus::Failed; 7]);
    group.restart(3);
    group.run_until(60.0);
    for member in 0..8 {
        assert_eq!(group.statuses_of(member), [MemberStatus::Up; 7], "of {member}");
    }
    let is_false_positive = |change: &&(Instant, u32, u32, MemberStatus)| change.2 != 3;
    assert_eq!(group.status_changes.iter().find(is_false_positive), None);
}

#[test]
fn every_detector_notices_a_crash_and_a_recovery() {
    let timeout = Span::from_millis(3000);
    check_crash_and_recovery(|me| Heartbeats::<FixedTimeout>::new(TIMING, timeout, me, 8), 3.1);
    let phi = PhiSettings {
        threshold: 8000,
        window: 100,
        least_deviation: Span::from_millis(100),
        expected: SECOND,
    };
    check_crash_and_recovery(|me| Heartbeats::<PhiAccrual>::new(TIMING, phi, me, 8), 2.5);
    check_crash_and_recovery(|me| Probes::new(TIMING, PROBE, me, 8), 3.4);
    check_crash_and_recovery(|me| Swim::new(TIMING, SWIM, me, 8), 15.0);
}

#[test]
fn silence_within_the_grace_period_is_no_failure() {
    let pace = Timing { grace: Span::from_millis(4000), ..TIMING };
    let timeout = Span::from_millis(2000);
    for (silent_secs, expected_failures) in [(4.0, 0), (8.0, 4)] {
        let mut group = Group::new(5, |me| Heartbeats::<FixedTimeout>::new(pace, timeout, me, 5));
        group.run_until(10.0);
        group.is_lost = |from, _| from == 2;
        group.run_until(10.0 + silent_secs);
        group.is_lost = |_, _| false;
        group.run_until(30.0);
        let status_changes = group.status_changes.iter();
        let failures = status_changes.filter(|change| change.3 == MemberStatus::Failed);
        assert_eq!(failures.count(), expected_failures, "silent for {silent_secs} s");
        assert_eq!(group.statuses_of(2), [MemberStatus::Up; 4]);
    }
}

#[test]
fn a_probe_fails_at_its_failure_threshold() {
    let mut probe = Probe::new(true);
    let results = [false, false, true, false, false, false, false, true];
    let changes = results.map(|answered| probe.ended(PROBE, answered));
    let expected = [false, false, false, false, false, true, false, true];
    assert_eq!(changes, expected);
    assert!(probe.is_ready());
}

#[test]
fn swim_pings_indirectly_before_it_suspects() {
    let count_status_changes = |helpers| {
        let settings = SwimSettings { helpers, ..SWIM };
        let mut group = Group::new(6, |me| Swim::new(TIMING, settings, me, 6));
        // Only the link between members 0 and 1 loses messages.
        group.is_lost = |from, to| from + to == 1;
        group.run_until(60.0);
        group.status_changes.len()
    };
    assert!(count_status_changes(0) > 0);
    assert_eq!(count_status_changes(1), 0);
}

#[test]
fn a_suspected_member_refutes_the_suspicion() {
    let pace = Timing { grace: Span::from_millis(6000), ..TIMING };
    let mut group = Group::new(6, |me| Swim::new(pace, SWIM, me, 6));
    group.is_lost = |_, to| to == 4;
    group.run_until(8.0);
    assert!(group.statuses_of(4).contains(&MemberStatus::Suspected));
    group.is_lost = |_, _| false;
    group.run_until(20.0);
    assert_eq!(group.statuses_of(4), [MemberStatus::Up; 5]);
}

#[test]
fn a_group_merges_after_a_partition_heals() {
    let mut group = Group::new(8, |me| Swim::new(TIMING, SWIM, me, 8));
    group.is_lost = |from, to| (from < 4) != (to < 4);
    group.run_until(60.0);
    assert_eq!(group.statuses_of(0)[3..], [MemberStatus::Failed; 4]);
    group.is_lost = |_, _| false;
    group.run_until(120.0);
    for member in 0..8 {
        assert_eq!(group.statuses_of(member), [MemberStatus::Up; 7], "of {member}");
    }
}

#[test]
fn round_robin_probes_each_member_within_two_rounds() {
    for seed in 0..50 {
        let mut detector = Swim::new(TIMING, SWIM, 0, 8);
        let mut last_probe_period = [0; 8];
        for period in 1..200 {
            let key = DrawKey::ordinal(period);
            let draw = Rng::new(Seed(seed)).draw(Entity::named("swim"), Purpose::Timer, key);
            let mut out = Vec::new();
            detector.step(Instant::ZERO, Input::Woken(NEXT_INTERVAL), draw, &mut out);
            let Some(Output::Send { to, message: SwimMessage::Ping(number, _) }) =
                out.first().cloned()
            else {
                panic!("{out:?}");
            };
            assert!(period - last_probe_period[to as usize] < 2 * 8);
            last_probe_period[to as usize] = period;
            let message = SwimMessage::Ack(number, Vec::new());
            let ack = Input::Received { from: to, message };
            detector.step(Instant::ZERO, ack, draw, &mut out);
        }
    }
}
