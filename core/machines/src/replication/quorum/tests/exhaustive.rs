//! Explores every run of a write followed by a read, with all variants enabled. Messages may be reordered or lost, timers may fire at any moment, and
//! runs with two replicas may include one crash.
//!
//! Records are durable at once. The random tests cover lagging disks and duplicated messages.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::variants::cassandra_variants;
use super::*;

/// A key whose replicas are the first nodes, so the last node only coordinates.
const KEY: u32 = 0;

#[derive(Clone, Hash)]
struct World {
    processes: Vec<(Quorum<()>, Vec<Record>)>,
    /// Messages, timers and requests. Each may happen next, or never.
    pending_inputs: Vec<(u32, Input<()>)>,
    may_crash: bool,
}

struct Search {
    settings: QuorumSettings,
    reader: u32,
    /// True if a replica counts as down while any request to it is unanswered, and a crash erases its disk.
    is_harsh: bool,
    /// The read outcomes seen so far: true if a read returned the write, and false if a read missed it.
    read_outcomes: BTreeSet<bool>,
    has_handed_over: bool,
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

impl Search {
    fn recover(&self, me: u32, incarnation: u32, log: &[Record]) -> Quorum<()> {
        let mut variants = cassandra_variants(self.settings.replicas + 1);
        if self.is_harsh {
            variants.fail_fast_after = Some(Span::ZERO);
        }
        Quorum::recover(QuorumSettings { variants, ..self.settings }, me, incarnation, log)
    }

    fn deliver(&mut self, world: &mut World, me: u32, input: Input<()>) {
        let (process, log) = &mut world.processes[me as usize];
        let mut outputs = Vec::new();
        process.step(Instant::ZERO, input, &mut outputs);
        let pending = &mut world.pending_inputs;
        for output in outputs {
            match output {
                Output::Send { to, message } => {
                    pending.push((to, Input::Received { from: me, message }));
                }
                Output::Persist(record) if !log.contains(&record) => log.push(record),
                Output::SetTimer { timer, .. } if timer != Timer::HandOver => {
                    pending.push((me, Input::Timer(timer)));
                }
                Output::CancelTimer(timer) => {
                    pending.retain(|event| *event != (me, Input::Timer(timer)));
                }
                Output::Reply { answer: QuorumReply::Written(_), .. } => {
                    pending.push((self.reader, Input::Read { request: (), key: KEY, seen: 0 }));
                }
                Output::Reply { answer: QuorumReply::Value(read_value), .. } => {
                    self.read_outcomes.insert(read_value.is_some());
                    return pending.clear();
                }
                Output::Persist(_) | Output::SetTimer { .. } | Output::Reply { .. } => {}
            }
        }
        pending.sort_by_cached_key(hash);
        for record in log.clone() {
            if let Record::HandedOver { home, key } = record {
                assert!(self.is_harsh || world.processes[home as usize].0.copy(key).is_some());
                self.has_handed_over = true;
            }
        }
    }

    fn run(&mut self, writer: u32) {
        let nodes = 0..=self.settings.replicas;
        let write = Input::Write { request: (), key: KEY, value: 1, seen: 0 };
        let mut frontier = vec![World {
            processes: nodes.clone().map(|me| (self.recover(me, 0, &[]), Vec::new())).collect(),
            pending_inputs: vec![(writer, write), (writer, Input::Timer(Timer::HandOver))],
            may_crash: self.settings.replicas == 2,
        }];
        let mut visited = BTreeSet::new();
        while let Some(world) = frontier.pop() {
            if world.pending_inputs.is_empty() || !visited.insert(hash(&world)) {
                continue;
            }
            for index in 0..world.pending_inputs.len() {
                let mut successor = world.clone();
                let (me, input) = successor.pending_inputs.remove(index);
                self.deliver(&mut successor, me, input);
                frontier.push(successor);
            }
            for me in nodes.clone().filter(|_| world.may_crash) {
                let mut successor = World { may_crash: false, ..world.clone() };
                let (process, log) = &mut successor.processes[me as usize];
                log.retain(|_| !self.is_harsh);
                *process = self.recover(me, 1, log);
                frontier.push(successor);
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_read_can_miss_an_acknowledged_write_only_without_overlap() {
    for (replicas, write, read, writer, reader) in
        [(2, 1, 1, 0, 2), (2, 2, 1, 2, 2), (2, 1, 2, 0, 0), (3, 2, 2, 0, 3)]
    {
        let settings = QuorumSettings { replicas, write, read, ..QuorumSettings::default() };
        let mut search = Search {
            settings,
            reader,
            is_harsh: false,
            read_outcomes: BTreeSet::new(),
            has_handed_over: false,
        };
        search.run(writer);
        assert!(search.read_outcomes.contains(&true) && search.has_handed_over);
        assert_eq!(search.read_outcomes.contains(&false), write + read <= replicas, "{settings:?}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_read_can_miss_a_write_after_a_disk_loss_unless_it_asks_another_copy() {
    for read in [1, 2] {
        let settings = QuorumSettings { replicas: 2, write: 2, read, ..QuorumSettings::default() };
        let read_outcomes = BTreeSet::new();
        let mut search =
            Search { settings, reader: 2, is_harsh: true, read_outcomes, has_handed_over: false };
        search.run(2);
        assert!(search.read_outcomes.contains(&true));
        assert_eq!(search.read_outcomes.contains(&false), read == 1);
    }
}
