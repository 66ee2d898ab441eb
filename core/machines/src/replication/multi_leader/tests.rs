//! Replica groups with instant disk syncs, in which each test controls message delivery.

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

use super::*;

struct Group {
    settings: MultiLeaderSettings,
    replicas: Vec<MultiLeader<()>>,
    disks: Vec<Vec<Write>>,
    /// Number of records written since the last restart.
    record_counts: Vec<u64>,
    /// Messages in flight, as `(receiver, sender, message)`.
    in_flight: Vec<(u32, u32, Message)>,
    now: u64,
    /// How far each replica's clock is ahead of `now`.
    clock_offsets: [u64; 3],
}

impl Group {
    fn new(settings: MultiLeaderSettings) -> Self {
        let start = |me| MultiLeader::recover(settings, me, &[], &mut Vec::new());
        Self {
            settings,
            replicas: (0..3).map(start).collect(),
            disks: vec![Vec::new(); 3],
            record_counts: vec![0; 3],
            in_flight: Vec::new(),
            now: 100,
            clock_offsets: [0; 3],
        }
    }

    fn with_conflicts(conflicts: Conflicts) -> Self {
        Self::new(MultiLeaderSettings { conflicts, ..MultiLeaderSettings::default() })
    }

    fn step(&mut self, me: u32, input: Input<()>) -> Vec<Output<()>> {
        let mut out = Vec::new();
        let index = me as usize;
        let now = Instant(self.now + self.clock_offsets[index]);
        self.replicas[index].step(now, input, &mut out);
        for output in &out {
            match output {
                Output::Persist(write) => {
                    self.disks[index].push(*write);
                    self.record_counts[index] += 1;
                }
                Output::Send { to, message } => self.in_flight.push((*to, me, message.clone())),
                Output::SetTimer { .. } | Output::CancelTimer(_) | Output::Reply { .. } => {}
            }
        }
        if out.iter().any(|output| matches!(output, Output::Persist(_))) {
            let records = self.record_counts[index];
            out.extend(self.step(me, Input::Synced { records }));
        }
        out
    }

    fn write(&mut self, me: u32, key: u32, value: u32) {
        self.now += 1;
        let request = ();
        self.step(me, Input::Write { request, key, value, seen: 0 });
    }

    /// Delivers the message at this index.
    fn deliver(&mut self, index: usize) {
        let (to, from, message) = self.in_flight.remove(index);
        self.step(to, Input::Received { from, message });
    }

    fn deliver_all(&mut self) {
        while !self.in_flight.is_empty() {
            self.deliver(0);
        }
    }

    /// Runs an anti-entropy round on every replica.
    fn run_anti_entropy(&mut self) {
        (0..3).for_each(|me| drop(self.step(me, Input::Timer(Timer::Exchange))));
        self.deliver_all();
    }

    fn restart(&mut self, me: u32) {
        let disk = &self.disks[me as usize];
        let recovered_replica = MultiLeader::recover(self.settings, me, disk, &mut Vec::new());
        self.replicas[me as usize] = recovered_replica;
        self.record_counts[me as usize] = 0;
    }

    fn values_by_replica(&self, key: u32) -> [Option<u32>; 3] {
        [0, 1, 2].map(|me: usize| self.replicas[me].value(key))
    }

    /// The surviving values of a key at a replica.
    fn surviving_values(&self, me: usize, key: u32) -> Vec<u32> {
        let versions = self.replicas[me].versions_by_key.get(&key);
        versions.map_or_else(Vec::new, Versions::values)
    }
}

const STRATEGIES: [Conflicts; 3] =
    [Conflicts::LastWriteWins, Conflicts::Siblings, Conflicts::Union];

#[test]
fn a_write_is_confirmed_by_one_replica_and_reaches_the_others_later() {
    for conflicts in STRATEGIES {
        let mut group = Group::with_conflicts(conflicts);
        group.write(0, 7, 5);
        assert_eq!(group.values_by_replica(7), [Some(5), None, None]);
        group.deliver_all();
        assert_eq!(group.values_by_replica(7), [Some(5); 3]);
    }
}

#[test]
fn concurrent_writes_resolve_to_the_last_writer_or_to_siblings() {
    for (conflicts, survivors) in STRATEGIES.into_iter().zip([vec![6], vec![5, 6], vec![5, 6]]) {
        let mut group = Group::with_conflicts(conflicts);
        group.write(0, 7, 5);
        group.write(1, 7, 6);
        group.deliver_all();
        (0..3).for_each(|me| assert_eq!(group.surviving_values(me, 7), survivors, "{conflicts:?}"));
    }
}

#[test]
fn a_write_supersedes_visible_versions_unless_the_key_is_a_set() {
    for (conflicts, survivors) in STRATEGIES.into_iter().zip([vec![8], vec![8], vec![5, 6, 8]]) {
        let mut group = Group::with_conflicts(conflicts);
        group.write(0, 7, 5);
        group.write(1, 7, 6);
        group.deliver_all();
        group.write(2, 7, 8);
        group.deliver_all();
        (0..3).for_each(|me| assert_eq!(group.surviving_values(me, 7), survivors, "{conflicts:?}"));
    }
}

#[test]
fn clock_skew_loses_even_a_causally_later_write() {
    for (hybrid_clock, winner) in [(false, 5), (true, 6)] {
        let mut group =
            Group::new(MultiLeaderSettings { hybrid_clock, ..MultiLeaderSettings::default() });
        group.clock_offsets[0] = 50;
        group.write(0, 7, 5);
        group.deliver_all();
        group.write(1, 7, 6);
        group.deliver_all();
        assert_eq!(group.values_by_replica(7), [Some(winner); 3]);
    }
}

#[test]
fn causal_order_hides_a_write_until_its_dependencies_arrive() {
    for (causal, early_value) in [(false, Some(6)), (true, None)] {
        let mut group =
            Group::new(MultiLeaderSettings { causal, ..MultiLeaderSettings::default() });
        group.write(0, 1, 5);
        // Deliver the write to replica 1, but not yet to replica 2.
        group.deliver(0);
        group.write(1, 2, 6);
        let dependent_write = group.in_flight.iter().rposition(|(to, ..)| *to == 2);
        group.deliver(dependent_write.unwrap());
        assert_eq!(group.replicas[2].value(2), early_value);
        group.deliver_all();
        assert_eq!(group.replicas[2].value(2), Some(6));
    }
}

#[test]
fn a_delayed_write_is_not_sent_by_anti_entropy_either() {
    let mut group =
        Group::new(MultiLeaderSettings { lag: Span(10), ..MultiLeaderSettings::default() });
    group.write(0, 7, 5);
    group.run_anti_entropy();
    assert_eq!(group.values_by_replica(7), [Some(5), None, None]);
    group.step(0, Input::Timer(Timer::Release(1)));
    group.deliver_all();
    assert_eq!(group.values_by_replica(7), [Some(5); 3]);
}

#[test]
fn an_unsynced_write_is_neither_visible_nor_replicated() {
    let mut replica = MultiLeader::recover(MultiLeaderSettings::default(), 0, &[], &mut Vec::new());
    let mut out = Vec::new();
    let write = Input::Write { request: (), key: 7, value: 5, seen: 0 };
    replica.step(Instant(1), write, &mut out);
    assert!(matches!(out[..], [Output::Persist(_), Output::Reply { .. }]));
    out.clear();
    replica.step(Instant(1), Input::Timer(Timer::Release(1)), &mut out);
    let message = Message::Digest(VersionVector::default());
    replica.step(Instant(1), Input::Received { from: 1, message }, &mut out);
    assert_eq!((out.len(), replica.value(7)), (0, None));
    replica.step(Instant(1), Input::Synced { records: 1 }, &mut out);
    assert_eq!((out.len(), replica.value(7)), (2, Some(5)));
}

#[test]
fn anti_entropy_recovers_lost_writes_from_any_replica() {
    let mut group = Group::with_conflicts(Conflicts::LastWriteWins);
    for value in 1..=200 {
        group.write(0, value, value);
    }
    group.in_flight.retain(|(to, ..)| *to == 1);
    group.deliver_all();
    // Replica 0 stays unreachable, but replica 1 has all its acknowledged writes.
    group.step(2, Input::Timer(Timer::Exchange));
    group.in_flight.retain(|(to, ..)| *to == 1);
    group.deliver(0);
    assert_eq!(group.in_flight.len(), 4, "in batches of 64");
    // The second batch waits for the first.
    group.deliver(1);
    assert_eq!(group.replicas[2].writes(), 0);
    group.deliver(0);
    assert_eq!(group.replicas[2].writes(), 128);
    group.in_flight.clear();
    group.run_anti_entropy();
    assert_eq!(group.replicas[2].writes(), 200);
    assert_eq!(group.replicas[2].keys(), 200);
}

#[test]
fn a_restarted_replica_recovers_from_disk_and_catches_up() {
    let mut group = Group::with_conflicts(Conflicts::Siblings);
    group.write(0, 7, 5);
    group.write(1, 7, 6);
    group.deliver_all();
    group.restart(0);
    assert_eq!(group.surviving_values(0, 7), [5, 6]);
    group.write(1, 7, 8);
    group.in_flight.clear();
    group.write(0, 9, 1);
    group.run_anti_entropy();
    assert_eq!(
        (group.values_by_replica(7), group.values_by_replica(9)),
        ([Some(8); 3], [Some(1); 3])
    );
}

#[test]
fn replicas_converge_despite_clock_skew_loss_and_reordering() {
    for (index, conflicts) in STRATEGIES.into_iter().cycle().take(300).enumerate() {
        let rng = Rng::new(Seed(index as u64));
        let mut draws = 0;
        let mut random_below = |bound: u32| {
            draws += 1;
            let draw = rng.draw(Entity::named("test"), Purpose::Key, DrawKey::ordinal(draws));
            draw.below(bound)
        };
        let mut group = Group::new(MultiLeaderSettings {
            conflicts,
            causal: index % 2 == 0,
            hybrid_clock: index % 5 == 0,
            ..MultiLeaderSettings::default()
        });
        group.clock_offsets = [0, 5, 20];
        for value in 1..=40 {
            group.write(random_below(3), random_below(3), value);
            for _ in 0..random_below(4) {
                if !group.in_flight.is_empty() {
                    let message_index = random_below(group.in_flight.len() as u32) as usize;
                    group.deliver(message_index);
                }
            }
            if random_below(10) == 0 {
                group.restart(random_below(3));
                group.in_flight.clear();
            }
        }
        group.run_anti_entropy();
        group.run_anti_entropy();
        for key in 0..3 {
            let survivors = [0, 1, 2].map(|me| group.surviving_values(me, key));
            assert!(
                survivors[0] == survivors[1] && survivors[1] == survivors[2],
                "{conflicts:?} {survivors:?}"
            );
        }
    }
}

/// The answers among the outputs.
fn replies(out: &[Output<()>]) -> Vec<Reply> {
    let extract_reply = |output: &Output<()>| match output {
        Output::Reply { answer, .. } => Some(*answer),
        Output::Persist(_)
        | Output::Send { .. }
        | Output::SetTimer { .. }
        | Output::CancelTimer(_) => None,
    };
    out.iter().filter_map(extract_reply).collect()
}

#[test]
fn a_read_waits_for_the_session_version_until_a_timeout() {
    let mut group = Group::new(MultiLeaderSettings {
        sessions: true,
        wait: Span(50),
        ..MultiLeaderSettings::default()
    });
    group.write(0, 7, 5);
    let timestamp = group.replicas[0].newest_timestamp(7);
    let read = |seen| Input::Read { request: (), key: 7, seen };
    let empty_reply = Reply::Value { value: None, timestamp: 0 };
    let value = Some(5);
    let value_reply = Reply::Value { value, timestamp };
    assert_eq!(replies(&group.step(0, read(timestamp))), [value_reply]);
    assert_eq!(replies(&group.step(1, read(0))), [empty_reply]);
    assert_eq!(replies(&group.step(1, read(timestamp))), []);
    assert_eq!(replies(&group.step(1, read(timestamp + 1))), []);
    let (_, from, message) = group.in_flight.remove(0);
    let delivery = Input::Received { from, message };
    assert_eq!(replies(&group.step(1, delivery)), [value_reply]);
    let fire_timeout = |group: &mut Group| replies(&group.step(1, Input::Timer(Timer::Refuse)));
    group.now += 49;
    assert_eq!(fire_timeout(&mut group), []);
    group.now += 1;
    assert_eq!(fire_timeout(&mut group), [Reply::Behind]);
}

#[test]
fn a_write_is_newer_than_the_session_version() {
    let mut group =
        Group::new(MultiLeaderSettings { sessions: true, ..MultiLeaderSettings::default() });
    let write = Input::Write { request: (), key: 7, value: 5, seen: 1_000 };
    let expected = Reply::Written { timestamp: 1_001 };
    assert_eq!(replies(&group.step(0, write)), [expected]);
}

fn group_with_data(data: Data, conflicts: Conflicts) -> Group {
    Group::new(MultiLeaderSettings { data, conflicts, ..MultiLeaderSettings::default() })
}

/// Checks the merge table in the documentation of `Data`.
#[test]
fn only_a_crdt_keeps_the_updates_of_both_sides() {
    for (data, conflicts, content) in [
        (Data::Counter, Conflicts::LastWriteWins, 2),
        (Data::Counter, Conflicts::Siblings, 2),
        (Data::Counter, Conflicts::Crdt, 3),
        (Data::Set, Conflicts::LastWriteWins, 0b00),
        (Data::Set, Conflicts::Siblings, 0b11),
        (Data::Set, Conflicts::Crdt, 0b10),
    ] {
        let mut group = group_with_data(data, conflicts);
        group.write(0, 7, 0);
        group.deliver_all();
        group.write(0, 7, 1);
        group.write(1, 7, 0);
        group.deliver_all();
        for replica in &group.replicas {
            assert_eq!(replica.content(7), Some(content), "{data:?}, {conflicts:?}");
        }
    }
}

/// The reference observed-remove set: the items with an addition that no removal has observed.
fn reference_or_set(writes: &[Write]) -> u32 {
    let is_in_set = |item: &u8| {
        let writes_with = |update| writes.iter().filter(move |write| write.update == Some(update));
        let is_removed =
            |dot| writes_with(Update::Remove(*item)).any(|removal| removal.after.covers(dot));
        writes_with(Update::Add(*item)).any(|addition| !is_removed(addition.dot))
    };
    (0..ITEMS).filter(is_in_set).map(|item| 1 << item).sum()
}

#[test]
fn a_set_matches_the_reference_in_any_delivery_order() {
    for seed in 0..100 {
        let rng = Rng::new(Seed(seed));
        let mut group = group_with_data(Data::Set, Conflicts::Crdt);
        for turn in 0..150 {
            let draw = |purpose| rng.draw(Entity::named("test"), purpose, DrawKey::ordinal(turn));
            let (me, item) = draw(Purpose::Key).two_below(3, 2);
            match (draw(Purpose::Operation).below(20), group.in_flight.len() as u32) {
                (0, _) => group.restart(me),
                (1..8, _) | (_, 0) => group.write(me, 7, item),
                (_, in_flight) => group.deliver(draw(Purpose::Reorder).below(in_flight) as usize),
            }
            for (replica, disk) in group.replicas.iter().zip(&group.disks) {
                assert_eq!(replica.content(7), Some(reference_or_set(disk)), "seed {seed}");
            }
        }
    }
}

#[test]
fn an_empty_replica_takes_no_write_until_it_has_its_own_writes_back() {
    let mut group = Group::with_conflicts(Conflicts::Siblings);
    group.write(0, 1, 5);
    group.deliver_all();
    group.disks[0].clear();
    group.restart(0);
    group.replicas[0].resync();
    let write = Input::Write { request: (), key: 2, value: 6, seen: 0 };
    assert_eq!(replies(&group.step(0, write)), [Reply::Behind]);
    group.run_anti_entropy();
    group.deliver_all();
    group.write(0, 2, 7);
    group.deliver_all();
    assert_eq!([1, 2].map(|key| group.values_by_replica(key)), [[Some(5); 3], [Some(7); 3]]);
}
