//! Executes the commands of a script on our replicas.

use std::sync::Arc;

use netsplit_base::machine::Output;
use netsplit_base::time::{Instant, Span};

use super::super::super::super::Sessions;
use super::super::super::{
    Configuration, Durable, Input, Log, Members, Parameters, Position, RaftMessage,
    Reconfiguration, Role, Snapshot, Timer,
};
use super::super::{Journal, Replica, TestEffect, TestInput, write_request};
use super::{command_of, numbers};

/// A tick of etcd's test harness, which is also the heartbeat interval.
const TICK: Span = Span::from_millis(50);
const ELECTION_TICKS: u64 = 3;

struct Node {
    replica: Replica,
    /// Each node has its own clock, which only its ticks advance.
    now: Instant,
    /// The outputs that the script has not processed yet: etcd's `Ready`.
    ready: Vec<TestEffect>,
}

#[derive(Default)]
pub(super) struct Interpreter {
    nodes: Vec<Node>,
    in_flight: Vec<(u32, u32, RaftMessage<u32, Journal>)>,
}

/// The replicas whose node ids are in a text.
fn replicas(text: &str) -> Members {
    numbers(text).into_iter().map(|id| id as u32 - 1).collect()
}

impl Node {
    fn step(&mut self, input: TestInput) {
        self.replica.step(self.now, input, &mut self.ready);
    }

    fn tick(&mut self) {
        self.now += TICK;
        self.step(Input::Timer(Timer::Heartbeat));
    }

    fn change_members(&mut self, arguments: &[&str]) {
        let ids = |prefix| {
            let changes = arguments.iter().filter(|word| !word.contains('='));
            replicas(&changes.filter(|word| word.starts_with(prefix)).copied().collect::<String>())
        };
        let is_joint = ids('v').and(ids('r')).len() > 1
            || arguments.iter().any(|word| word.ends_with("plicit"));
        self.replica.parameters.transition =
            if is_joint { Reconfiguration::Joint } else { Reconfiguration::OneByOne };
        let members = self.replica.configuration().members;
        self.step(Input::Members(members.and(ids('v')).without(ids('r'))));
    }

    /// Takes a snapshot, and compacts the log up to `index`.
    fn compact(&mut self, index: u64) {
        let log = self.replica.log();
        let applied = self.replica.last_applied();
        let last = log.position(applied).unwrap();
        let start = log.position(index).unwrap();
        let state = self.replica.applied_state.clone();
        let snapshot = Snapshot { last, configuration: log.configuration_at(applied), state };
        self.replica.durable.snapshot = Some(Arc::new(snapshot));
        self.replica.durable.log.compact_through(start);
    }
}

impl Interpreter {
    /// The replica with this node id, unless the newest leader has removed it.
    pub(super) fn member(&self, id: u64) -> Option<&Replica> {
        let replica = &self.nodes.get(id as usize - 1)?.replica;
        let has_removed_it = |node: &Node| {
            node.replica.role() == Role::Leader
                && !node.replica.configuration().voters().contains(replica.me())
        };
        (!self.nodes.iter().any(has_removed_it)).then_some(replica)
    }

    pub(super) fn is_settled(&self) -> bool {
        self.in_flight.is_empty() && self.nodes.iter().all(|node| node.ready.is_empty())
    }

    /// Executes a command. Returns an error if it needs a feature that our Raft lacks.
    pub(super) fn execute(&mut self, words: &[&str]) -> Result<(), String> {
        let option = |key: &str| words.iter().find_map(|word| word.strip_prefix(key));
        let ids: Vec<_> = words.iter().filter_map(|word| word.parse::<u32>().ok()).collect();
        let named: Members = ids.iter().filter_map(|id| id.checked_sub(1)).collect();
        let first = ids.first().map_or(0, |id| *id as usize - 1);
        match words[0] {
            "add-nodes" => (0..ids[0]).for_each(|_| self.add_node(&option)),
            "campaign" => self.campaign(first),
            "propose" => self.nodes[first].step(write_request(command_of(words[2]))),
            "propose-conf-change" => self.nodes[first].change_members(&words[2..]),
            "compact" => self.nodes[first].compact(ids[1].into()),
            "tick-heartbeat" => self.nodes[first].tick(),
            "tick-election" => {
                (0..ELECTION_TICKS).for_each(|_| self.nodes[first].tick());
                if self.nodes[first].replica.parameters.check_quorum {
                    self.nodes[first].step(Input::Timer(Timer::Quorum));
                }
            }
            "process-ready" => named.iter().for_each(|node| self.process_ready(node)),
            "deliver-msgs" => {
                named.iter().for_each(|node| self.deliver(node));
                let dropped = replicas(option("drop=").unwrap_or_default());
                self.in_flight.retain(|(_, to, _)| !dropped.contains(*to));
            }
            "stabilize" if named.is_empty() => {
                self.stabilize(Members::first(self.nodes.len() as u32));
            }
            "stabilize" => self.stabilize(named),
            // Queries, and hints and threads that affect only timing.
            "log-level"
            | "raft-state"
            | "raft-log"
            | "status"
            | "report-unreachable"
            | "set-randomized-election-timeout"
            | "process-append-thread"
            | "process-apply-thread" => {}
            other => return Err(format!("no equivalent of {other}")),
        }
        Ok(())
    }

    /// Adds a node that starts from a snapshot, or empty.
    fn add_node<'a>(&mut self, option: &dyn Fn(&str) -> Option<&'a str>) {
        let number = |key| option(key).map(|text| numbers(text)[0]);
        let voters = replicas(option("voters=").unwrap_or_default());
        let mut durable = Durable::default();
        if let Some(index) = number("index=") {
            let last = Position { term: 1, index };
            let configuration = Some((index, Configuration::of(voters)));
            durable.log = Log::starting_after(last, configuration);
            durable.snapshot =
                Some(Arc::new(Snapshot { last, configuration, state: Sessions::default() }));
        }
        let parameters = Parameters {
            election_min: TICK * ELECTION_TICKS,
            pre_vote: option("prevote=").is_some(),
            check_quorum: option("checkquorum=").is_some(),
            in_flight: number("inflight=").map_or(u32::MAX, |limit| limit as u32),
            learners: false,
            announce_commits: true,
            ignore_candidates: option("checkquorum=").is_some(),
            ..Parameters::default()
        };
        let me = self.nodes.len() as u32;
        let replica = Replica::recover(me, voters, parameters, durable, &mut Vec::new());
        self.nodes.push(Node { replica, now: Instant::ZERO, ready: Vec::new() });
    }

    /// Lets a node's election timeout expire. Without check-quorum, etcd grants pre-votes although a leader is alive. We never do, so the timeout
    /// then passes on all nodes.
    fn campaign(&mut self, candidate: usize) {
        for (index, node) in self.nodes.iter_mut().enumerate() {
            if index == candidate || !node.replica.parameters.check_quorum {
                node.now += TICK * ELECTION_TICKS;
            }
        }
        self.nodes[candidate].step(Input::Timer(Timer::Election));
    }

    fn process_ready(&mut self, me: u32) {
        let node = &mut self.nodes[me as usize];
        for output in std::mem::take(&mut node.ready) {
            match output {
                Output::Send { to, message } => self.in_flight.push((me, to, message)),
                Output::Persist(_) => node.step(Input::Persisted { records: 1 }),
                Output::Reply { .. } | Output::SetTimer { .. } | Output::CancelTimer(_) => {}
            }
        }
    }

    fn deliver(&mut self, me: u32) {
        for (from, _, message) in self.in_flight.extract_if(.., |(_, to, _)| *to == me) {
            self.nodes[me as usize].step(Input::Received { from, message });
        }
    }

    fn stabilize(&mut self, nodes: Members) {
        while self.in_flight.iter().any(|(_, to, _)| nodes.contains(*to))
            || nodes.iter().any(|node| !self.nodes[node as usize].ready.is_empty())
        {
            nodes.iter().for_each(|node| self.process_ready(node));
            nodes.iter().for_each(|node| self.deliver(node));
        }
    }
}
