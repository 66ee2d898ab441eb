//! An in-memory cluster that simulates message reordering, slow disks, crashes, partitions and a clock.

use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};

use super::super::super::ClientReply;
use super::super::{Durable, Effects, Input, Members, Parameters, RaftMessage, Record, Timer};
use super::invariants::InvariantChecker;
use super::{Journal, Replica, TestEffect, TestInput};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// A `SplitMix64` generator, so that a seed determines a whole run.
pub(super) struct Rng(pub(super) u64);

impl Rng {
    pub(super) fn next_below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        (mixed ^ (mixed >> 31)) % bound
    }
}

/// An unsynced record, and the outputs that wait for it.
type PendingWrite = (Record<u32, Journal>, Vec<TestEffect>);

pub(super) struct Node {
    /// The running replica; `None` while the node is down.
    pub(super) replica: Option<Replica>,
    disk: Durable<u32, Journal>,
    unsynced_writes: VecDeque<PendingWrite>,
    timers: BTreeMap<Timer, Instant>,
}

pub(super) struct Cluster {
    pub(super) now: Instant,
    pub(super) nodes: Vec<Node>,
    pub(super) in_flight: Vec<(u32, u32, RaftMessage<u32, Journal>)>,
    /// Partitioned links, by sender and receiver.
    pub(super) partitioned_links: BTreeSet<(u32, u32)>,
    pub(super) rng: Rng,
    /// Replies that the test has not consumed yet.
    pub(super) replies: Vec<(u64, ClientReply<u64>)>,
    pub(super) checker: InvariantChecker,
    /// The violations of invariants, if they are expected. Otherwise the first one panics.
    pub(super) violations: Option<Vec<String>>,
    /// The members at the start.
    initial_members: Members,
    parameters: Parameters,
}

impl Cluster {
    pub(super) fn new(replicas: u32, parameters: Parameters, seed: u64) -> Self {
        Self::with_members(Members::first(replicas), replicas, parameters, seed)
    }

    /// A cluster of `nodes` nodes, of which `initial` are members.
    pub(super) fn with_members(
        initial: Members,
        nodes: u32,
        parameters: Parameters,
        seed: u64,
    ) -> Self {
        let node = |_| Node {
            replica: None,
            disk: Durable::default(),
            unsynced_writes: VecDeque::new(),
            timers: BTreeMap::new(),
        };
        let mut cluster = Self {
            now: Instant::ZERO,
            nodes: (0..nodes).map(node).collect(),
            in_flight: Vec::new(),
            partitioned_links: BTreeSet::new(),
            rng: Rng(seed),
            replies: Vec::new(),
            checker: InvariantChecker::default(),
            violations: None,
            initial_members: initial,
            parameters,
        };
        (0..nodes).for_each(|node| cluster.restart(node));
        cluster
    }

    pub(super) fn size(&self) -> u32 {
        self.nodes.len() as u32
    }

    pub(super) fn random_node(&mut self) -> u32 {
        let size = self.nodes.len() as u64;
        self.rng.next_below(size) as u32
    }

    pub(super) fn running_replicas(&self) -> impl Iterator<Item = &Replica> {
        self.nodes.iter().filter_map(|node| node.replica.as_ref())
    }

    /// Passes an input to a running process, executes its outputs, and checks the invariants.
    pub(super) fn feed_input(&mut self, node: u32, input: TestInput) {
        let now = self.now;
        self.run_on_replica(node, |replica, out| replica.step(now, input, out));
    }

    /// Like [`Self::feed_input`], but runs an arbitrary `action` on the replica.
    pub(super) fn run_on_replica(
        &mut self,
        node: u32,
        action: impl FnOnce(&mut Replica, &mut Vec<TestEffect>),
    ) {
        let mut out = Vec::new();
        let Some(replica) = &mut self.nodes[node as usize].replica else {
            return;
        };
        action(replica, &mut out);
        self.execute_outputs(node, out);
        let replicas = self.nodes.iter().filter_map(|node| node.replica.as_ref());
        let replica = self.nodes[node as usize].replica.as_ref().unwrap();
        if let Err(violation) = self.checker.check(replica, replicas) {
            self.violations.as_mut().unwrap_or_else(|| panic!("{violation}")).push(violation);
        }
    }

    fn execute_outputs(&mut self, node: u32, out: Effects<u32, Journal, u64>) {
        let mut awaits_sync = false;
        for effect in out {
            match effect {
                Output::Persist(record) => {
                    self.nodes[node as usize].unsynced_writes.push_back((record, vec![]));
                    awaits_sync = true;
                }
                Output::Send { .. } | Output::Reply { .. } if awaits_sync => {
                    let write = self.nodes[node as usize].unsynced_writes.back_mut();
                    write.unwrap().1.push(effect);
                }
                Output::Send { to, message } => self.in_flight.push((node, to, message)),
                Output::Reply { request, answer } => self.replies.push((request, answer)),
                Output::SetTimer { timer, min, max } => {
                    let deadline = self.now + min + Span(self.rng.next_below(max.0 - min.0 + 1));
                    self.nodes[node as usize].timers.insert(timer, deadline);
                }
                Output::CancelTimer(timer) => {
                    self.nodes[node as usize].timers.remove(&timer);
                }
            }
        }
    }

    /// Syncs the oldest record of a node.
    pub(super) fn sync(&mut self, node: u32) {
        let host = &mut self.nodes[node as usize];
        if let Some((record, deferred_outputs)) = host.unsynced_writes.pop_front() {
            host.disk.write(&record);
            self.execute_outputs(node, deferred_outputs);
            self.feed_input(node, Input::Persisted { records: 1 });
        }
    }

    /// Delivers the message at this index, or drops it if its link is partitioned.
    pub(super) fn deliver(&mut self, index: usize) {
        let (from, to, message) = self.in_flight.swap_remove(index);
        if !self.partitioned_links.contains(&(from, to)) {
            self.feed_input(to, Input::Received { from, message });
        }
    }

    /// Delivers the messages that `should_deliver` selects, oldest first, and drops the rest, until the network is empty. Disks sync immediately.
    pub(super) fn deliver_matching(
        &mut self,
        mut should_deliver: impl FnMut(&RaftMessage<u32, Journal>) -> bool,
    ) {
        self.sync_all();
        while !self.in_flight.is_empty() {
            let (from, to, message) = self.in_flight.remove(0);
            if !self.partitioned_links.contains(&(from, to)) && should_deliver(&message) {
                self.feed_input(to, Input::Received { from, message });
                self.sync_all();
            }
        }
    }

    fn sync_all(&mut self) {
        for node in 0..self.size() {
            while !self.nodes[node as usize].unsynced_writes.is_empty() {
                self.sync(node);
            }
        }
    }

    /// Crashes a node, which loses all state that is not durable.
    pub(super) fn crash(&mut self, node: u32) {
        let host = &mut self.nodes[node as usize];
        host.replica = None;
        host.unsynced_writes.clear();
        host.timers.clear();
    }

    /// Restarts a node with an empty disk.
    pub(super) fn wipe(&mut self, node: u32) {
        self.crash(node);
        self.nodes[node as usize].disk = Durable::default();
        self.restart(node);
    }

    pub(super) fn restart(&mut self, node: u32) {
        let mut out = Vec::new();
        let host = &mut self.nodes[node as usize];
        if host.replica.is_none() {
            let parameters = self.parameters;
            let disk = host.disk.clone();
            let replica = Replica::recover(node, self.initial_members, parameters, disk, &mut out);
            self.nodes[node as usize].replica = Some(replica);
            self.execute_outputs(node, out);
        }
    }

    /// Partitions the nodes in the bit mask `side` from the others, in both directions.
    pub(super) fn partition(&mut self, side: u64) {
        let is_on_side = |node: u32| side >> node & 1 == 1;
        let size = self.size();
        let links = (0..size).flat_map(|from| (0..size).map(move |to| (from, to)));
        self.partitioned_links =
            links.filter(|(from, to)| is_on_side(*from) != is_on_side(*to)).collect();
    }

    pub(super) fn heal(&mut self) {
        self.partitioned_links.clear();
    }

    /// Advances the clock and fires the expired timers.
    pub(super) fn advance_clock(&mut self, span: Span) {
        self.now += span;
        for node in 0..self.size() {
            let if_expired =
                |(timer, deadline): (&Timer, &Instant)| (*deadline <= self.now).then_some(*timer);
            let timers = &self.nodes[node as usize].timers;
            let expired_timers: Vec<Timer> = timers.iter().filter_map(if_expired).collect();
            for timer in expired_timers {
                if self.nodes[node as usize].timers.remove(&timer).is_some() {
                    self.feed_input(node, Input::Timer(timer));
                }
            }
        }
    }

    /// Runs one millisecond without message loss or disk lag.
    pub(super) fn run_fault_free_millisecond(&mut self) {
        for _ in 0..self.in_flight.len() {
            let index = self.rng.next_below(self.in_flight.len() as u64) as usize;
            self.deliver(index);
        }
        self.sync_all();
        self.advance_clock(Span::from_millis(1));
    }

    /// The leader of the highest term.
    pub(super) fn leader(&self) -> Option<&Replica> {
        let leaders =
            self.running_replicas().filter(|replica| replica.role() == super::super::Role::Leader);
        leaders.max_by_key(|replica| replica.term())
    }

    /// Runs without faults until all members follow one leader.
    pub(super) fn run_until_elected(&mut self) -> u32 {
        for _ in 0..5_000 {
            let is_followed_by_all = |leader: &&Replica| {
                let members = leader.configuration().voters();
                let mut others =
                    self.running_replicas().filter(|other| members.contains(other.me()));
                others.all(|other| other.leader() == Some(leader.me()))
            };
            if let Some(leader) = self.leader().filter(is_followed_by_all) {
                return leader.me();
            }
            self.run_fault_free_millisecond();
        }
        panic!("no leader emerges in five calm seconds");
    }
}
