//! Randomised runs with message loss, duplication, reordering, slow disks, crashes and partitions, followed by recovery.

use netsplit_base::time::Span;

use super::super::super::{ClientCommand, ClientReply, CommandId, Payload};
use super::super::{Configuration, Content, Entry, Input, Members, Parameters, Reconfiguration};
use super::cluster::Cluster;
use super::{Replica, variants};
use std::collections::BTreeMap;

/// Request IDs at or above this value identify reads.
const FIRST_READ_ID: u64 = 1 << 32;

/// A client that sends each command repeatedly, to any replica. The value of a command is its sequence number.
struct Client {
    /// Next sequence number.
    next_sequence: u64,
    /// The journal position of each acknowledged command.
    acked_positions: BTreeMap<u64, u64>,
    /// Minimum length of the journal that each read must show.
    min_length_by_read: BTreeMap<u64, u64>,
    /// Number of answered reads.
    completed_reads: u64,
}

impl Client {
    fn new() -> Self {
        Self {
            next_sequence: 0,
            acked_positions: BTreeMap::new(),
            min_length_by_read: BTreeMap::new(),
            completed_reads: 0,
        }
    }

    fn first_unacked_sequence(&self) -> u64 {
        let first_unconfirmed =
            (0..self.next_sequence).find(|sequence| !self.acked_positions.contains_key(sequence));
        first_unconfirmed.unwrap_or(self.next_sequence)
    }

    /// Retries an unacknowledged command, or sends a new one.
    fn write(&mut self, cluster: &mut Cluster, node: u32) {
        let unanswered = self.first_unacked_sequence();
        let sequence = unanswered + cluster.rng.next_below(self.next_sequence - unanswered + 1);
        self.send_command(cluster, node, sequence);
    }

    fn send_command(&mut self, cluster: &mut Cluster, node: u32, sequence: u64) {
        self.next_sequence = self.next_sequence.max(sequence + 1);
        let stamp =
            Some(CommandId { session: 7, sequence, unanswered: self.first_unacked_sequence() });
        let command = ClientCommand::Execute { stamp, command: sequence as u32 };
        let request = sequence;
        cluster.feed_input(node, Input::Request { request, command });
    }

    fn read(&mut self, cluster: &mut Cluster, node: u32) {
        let request = FIRST_READ_ID + self.min_length_by_read.len() as u64;
        let min_length = self.acked_positions.values().max().copied().unwrap_or(0);
        self.min_length_by_read.insert(request, min_length);
        let command = ClientCommand::Read(());
        cluster.feed_input(node, Input::Request { request, command });
    }

    /// Checks the replies: a retry returns the position of the first attempt, and no read misses an earlier acknowledged command.
    fn check_replies(&mut self, cluster: &mut Cluster) {
        for (request, answer) in cluster.replies.drain(..) {
            let ClientReply::Done(length) = answer else {
                continue;
            };
            if let Some(min_length) = self.min_length_by_read.get(&request) {
                self.completed_reads += 1;
                assert!(
                    length >= *min_length,
                    "a read shows {length}, {min_length} were confirmed"
                );
            } else {
                let index = *self.acked_positions.entry(request).or_insert(length);
                assert_eq!(index, length, "{request} was carried out twice");
            }
        }
    }

    /// Checks that acknowledged commands are committed, and that replicas apply them exactly once, at their position.
    fn check_exactly_once(&self, cluster: &Cluster) {
        for (sequence, index) in &self.acked_positions {
            let mut committed = cluster.checker.committed().map(command_value);
            let is_lost = !committed.any(|value| value == Some(*sequence));
            assert!(!is_lost, "{sequence} was confirmed and is not committed");
            for replica in cluster.running_replicas() {
                let journal = &replica.state().0;
                let applied_command = journal.get(*index as usize - 1);
                assert!(applied_command.is_none_or(|command| u64::from(*command) == *sequence));
            }
        }
        for replica in cluster.running_replicas() {
            let mut journal = replica.state().0.clone();
            journal.sort_unstable();
            journal.dedup();
            assert_eq!(journal.len(), replica.state().0.len(), "a command was carried out twice");
        }
    }
}

/// The value of the command in `entry`; `None` for a no-op or a configuration entry.
fn command_value(entry: &Entry<u32>) -> Option<u64> {
    match entry.content {
        Content::Payload(Payload::Command { command, .. }) => Some(command.into()),
        Content::Payload(Payload::Noop) | Content::Configuration(_) => None,
    }
}

/// Executes one random event, such as a message delivery, a client request or a fault.
fn run_random_event(cluster: &mut Cluster, client: &mut Client) {
    let node = cluster.random_node();
    match cluster.rng.next_below(1_000) {
        0..550 => deliver_random_message(cluster),
        550..770 => cluster.sync(node),
        770..930 => {
            let span = Span::from_millis(cluster.rng.next_below(12));
            cluster.advance_clock(span);
        }
        930..965 => client.write(cluster, node),
        965..975 => client.read(cluster, node),
        975..980 => cluster.crash(node),
        980..994 => cluster.restart(node),
        994..997 => {
            let side = cluster.rng.next_below(1 << cluster.size());
            cluster.partition(side);
        }
        997.. => cluster.heal(),
    }
    if cluster.violations.is_none() {
        client.check_replies(cluster);
    }
}

/// Delivers, drops or duplicates a message in flight.
fn deliver_random_message(cluster: &mut Cluster) {
    let count = cluster.in_flight.len() as u64;
    if count == 0 {
        return;
    }
    let index = cluster.rng.next_below(count) as usize;
    match cluster.rng.next_below(20) {
        0 => drop(cluster.in_flight.swap_remove(index)),
        1 => {
            let duplicate = cluster.in_flight[index].clone();
            cluster.in_flight.push(duplicate);
            cluster.deliver(index);
        }
        2.. => cluster.deliver(index),
    }
}

/// Requests a random membership change at a replica.
fn request_membership_change(cluster: &mut Cluster) {
    let bits = 1 + cluster.rng.next_below((1 << cluster.size()) - 1);
    let members = (0..cluster.size()).filter(|node| bits >> node & 1 == 1);
    let members = members.collect();
    let node = cluster.random_node();
    cluster.feed_input(node, Input::Members(members));
}

fn request_transfer(cluster: &mut Cluster) {
    let node = cluster.random_node();
    cluster.run_on_replica(node, Replica::transfer_leadership);
}

/// Ends all faults and restores full membership, then checks that a leader is elected and commits a new command.
fn heal_and_check_progress(cluster: &mut Cluster, client: &mut Client) {
    cluster.heal();
    let all_members = Members::first(cluster.size());
    for node in 0..cluster.size() {
        cluster.restart(node);
        cluster.feed_input(node, Input::Members(all_members));
    }
    let has_full_membership = |cluster: &Cluster| {
        let mut replicas = cluster.running_replicas().map(Replica::configuration);
        replicas.all(|configuration| configuration == Configuration::of(all_members))
    };
    let sequence = client.next_sequence;
    while !client.acked_positions.contains_key(&sequence) || !has_full_membership(cluster) {
        assert!(cluster.now < DEADLINE, "nothing commits after healing");
        let leader = cluster.run_until_elected();
        client.send_command(cluster, leader, sequence);
        (0..100).for_each(|_| cluster.run_fault_free_millisecond());
        client.check_replies(cluster);
    }
    (0..100).for_each(|_| cluster.run_fault_free_millisecond());
    let commit_index = cluster.leader().unwrap().commit_index();
    assert!(cluster.running_replicas().all(|replica| replica.last_applied() == commit_index));
}

const DEADLINE: netsplit_base::time::Instant =
    netsplit_base::time::Instant(600 * netsplit_base::time::SECOND);

/// One run with random faults. Returns the numbers of terms with a leader, acknowledged commands and answered reads.
fn random_run(mut cluster: Cluster, requests: &[fn(&mut Cluster)]) -> (u64, u64, u64) {
    let mut client = Client::new();
    for _ in 0..8_000 {
        run_random_event(&mut cluster, &mut client);
        for request in requests {
            if cluster.rng.next_below(200) == 0 {
                request(&mut cluster);
            }
        }
    }
    let terms = cluster.checker.terms_with_leader();
    client.check_exactly_once(&cluster);
    heal_and_check_progress(&mut cluster, &mut client);
    client.check_exactly_once(&cluster);
    (terms, client.acked_positions.len() as u64, client.completed_reads)
}

/// Executes one run with random faults per seed, and checks that the average run includes elections, acknowledged commands and reads.
fn check_random_runs(replicas: u32, parameters: Parameters, change_membership: bool, seeds: u64) {
    let requests: &[fn(&mut Cluster)] =
        if change_membership { &[request_membership_change] } else { &[] };
    let runs =
        (0..seeds).map(|seed| random_run(Cluster::new(replicas, parameters, seed), requests));
    let total = runs.fold((0, 0, 0), |sum, run| (sum.0 + run.0, sum.1 + run.1, sum.2 + run.2));
    let mean = (total.0 / seeds, total.1 / seeds, total.2 / seeds);
    println!("{replicas} replicas, a day: {mean:?} terms with a leader, commands, reads");
    assert!(mean.0 >= 2 && mean.1 >= 5 && mean.2 >= 1);
}

#[test]
fn invariants_hold_under_random_faults() {
    check_random_runs(3, Parameters::default(), false, 60);
    check_random_runs(5, Parameters::default(), false, 20);
    check_random_runs(1, Parameters::default(), false, 10);
    check_random_runs(2, Parameters::default(), false, 10);
}

#[test]
fn invariants_hold_with_every_parameter() {
    let parameters = Parameters {
        pre_vote: true,
        check_quorum: true,
        max_batch: 2,
        in_flight: 1,
        ..Parameters::default()
    };
    check_random_runs(3, parameters, false, 40);
    check_random_runs(5, parameters, false, 20);
}

#[test]
fn invariants_hold_while_members_change_and_logs_are_compacted() {
    for transition in [Reconfiguration::Joint, Reconfiguration::OneByOne] {
        for learners in [false, true] {
            let parameters = Parameters {
                transition,
                learners,
                snapshot_after: Some(1),
                ..Parameters::default()
            };
            check_random_runs(3, parameters, true, 15);
            check_random_runs(5, parameters, true, 10);
        }
    }
}

#[test]
fn invariants_hold_with_leadership_transfers_in_every_variant() {
    let requests = [request_transfer, request_membership_change];
    for variant in variants(Parameters::default()) {
        let run = |seed: u64| {
            let parameters = Parameters { pre_vote: seed % 4 < 2, ..variant };
            let cluster = Cluster::new(3 + seed as u32 % 3, parameters, seed);
            let (_, commands, _) = random_run(cluster, &requests[..=seed as usize % 2]);
            commands
        };
        assert!((0..12).map(run).sum::<u64>() >= 60);
    }
}

#[test]
fn empty_disks_break_the_invariants_without_a_panic() {
    let is_violated = |seed: &u64| {
        let snapshot_after = seed.is_multiple_of(2).then_some(1);
        let mut cluster =
            Cluster::new(3, Parameters { snapshot_after, ..Parameters::default() }, *seed);
        cluster.violations = Some(Vec::new());
        let mut client = Client::new();
        for _ in 0..4_000 {
            run_random_event(&mut cluster, &mut client);
            if cluster.rng.next_below(300) == 0 {
                let node = cluster.random_node();
                cluster.wipe(node);
            }
        }
        cluster.violations.is_some_and(|violations| !violations.is_empty())
    };
    assert!((0..20).filter(is_violated).count() >= 5);
}
