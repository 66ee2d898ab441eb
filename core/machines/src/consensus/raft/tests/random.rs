//! Randomised runs with message loss, duplication, reordering, slow disks, crashes and partitions, followed by recovery.

use netsplit_base::time::Span;

use super::super::super::{ClientCommand, ClientReply, Payload, Stamp};
use super::super::{Configuration, Content, Entry, Input, Members, Parameters, Transition};
use super::cluster::Cluster;
use super::{Replica, VARIANTS};
use std::collections::BTreeMap;

/// Request IDs at or above this value identify reads.
const FIRST_READ_ID: u64 = 1 << 32;

/// A client that sends each command repeatedly, to any replica. The value of a command is its sequence number.
struct Client {
    /// Next sequence number.
    next: u64,
    /// The journal position of each acknowledged command.
    confirmed: BTreeMap<u64, u64>,
    /// Minimum length of the journal that each read must show.
    floors: BTreeMap<u64, u64>,
    /// Number of answered reads.
    reads: u64,
}

impl Client {
    fn new() -> Self {
        Self {
            next: 0,
            confirmed: BTreeMap::new(),
            floors: BTreeMap::new(),
            reads: 0,
        }
    }

    fn unanswered(&self) -> u64 {
        let first_unconfirmed =
            (0..self.next).find(|sequence| !self.confirmed.contains_key(sequence));
        first_unconfirmed.unwrap_or(self.next)
    }

    /// Retries an unacknowledged command, or sends a new one.
    fn write(&mut self, cluster: &mut Cluster, node: u32) {
        let unanswered = self.unanswered();
        let sequence = unanswered + cluster.rng.below(self.next - unanswered + 1);
        self.send_command(cluster, node, sequence);
    }

    fn send_command(&mut self, cluster: &mut Cluster, node: u32, sequence: u64) {
        self.next = self.next.max(sequence + 1);
        let stamp = Some(Stamp {
            session: 7,
            sequence,
            unanswered: self.unanswered(),
        });
        let command = ClientCommand::Execute {
            stamp,
            command: sequence as u32,
        };
        let request = sequence;
        cluster.feed_input(node, Input::Request { request, command });
    }

    fn read(&mut self, cluster: &mut Cluster, node: u32) {
        let request = FIRST_READ_ID + self.floors.len() as u64;
        let min_length = self.confirmed.values().max().copied().unwrap_or(0);
        self.floors.insert(request, min_length);
        let command = ClientCommand::Read(());
        cluster.feed_input(node, Input::Request { request, command });
    }

    /// Checks the replies: a retry returns the position of the first attempt, and no read misses an earlier acknowledged command.
    fn check_replies(&mut self, cluster: &mut Cluster) {
        for (request, answer) in cluster.replies.drain(..) {
            let ClientReply::Done(length) = answer else {
                continue;
            };
            if let Some(min_length) = self.floors.get(&request) {
                self.reads += 1;
                assert!(
                    length >= *min_length,
                    "a read shows {length}, {min_length} were confirmed"
                );
            } else {
                let index = *self.confirmed.entry(request).or_insert(length);
                assert_eq!(index, length, "{request} was carried out twice");
            }
        }
    }

    /// Checks that acknowledged commands are committed, and that replicas apply them exactly once, at their position.
    fn check_exactly_once(&self, cluster: &Cluster) {
        for (sequence, index) in &self.confirmed {
            let mut committed = cluster.checker.committed().map(value);
            let is_lost = !committed.any(|value| value == Some(*sequence));
            assert!(!is_lost, "{sequence} was confirmed and is not committed");
            for replica in cluster.up() {
                let journal = &replica.state().0;
                let applied_command = journal.get(*index as usize - 1);
                assert!(applied_command.is_none_or(|command| u64::from(*command) == *sequence));
            }
        }
        for replica in cluster.up() {
            let mut journal = replica.state().0.clone();
            journal.sort_unstable();
            journal.dedup();
            assert_eq!(
                journal.len(),
                replica.state().0.len(),
                "a command was carried out twice"
            );
        }
    }
}

/// The value of the command in `entry`; `None` for a no-op or a configuration entry.
fn value(entry: &Entry<u32>) -> Option<u64> {
    match entry.content {
        Content::Payload(Payload::Command { command, .. }) => Some(command.into()),
        Content::Payload(Payload::Noop) | Content::Configuration(_) => None,
    }
}

/// Executes one random event, such as a message delivery, a client request or a fault.
fn random_event(cluster: &mut Cluster, client: &mut Client) {
    let node = cluster.any_node();
    match cluster.rng.below(1_000) {
        0..550 => deliver_random_message(cluster),
        550..770 => cluster.sync(node),
        770..930 => {
            let span = Span::from_millis(cluster.rng.below(12));
            cluster.advance_clock(span);
        }
        930..965 => client.write(cluster, node),
        965..975 => client.read(cluster, node),
        975..980 => cluster.crash(node),
        980..994 => cluster.restart(node),
        994..997 => {
            let side = cluster.rng.below(1 << cluster.size());
            cluster.partition(side);
        }
        997.. => cluster.heal(),
    }
    client.check_replies(cluster);
}

/// Delivers, drops or duplicates a message in flight.
fn deliver_random_message(cluster: &mut Cluster) {
    let count = cluster.network.len() as u64;
    if count == 0 {
        return;
    }
    let index = cluster.rng.below(count) as usize;
    match cluster.rng.below(20) {
        0 => drop(cluster.network.swap_remove(index)),
        1 => {
            let duplicate = cluster.network[index].clone();
            cluster.network.push(duplicate);
            cluster.deliver(index);
        }
        2.. => cluster.deliver(index),
    }
}

/// Requests a random membership change at a replica.
fn request_membership_change(cluster: &mut Cluster) {
    let bits = 1 + cluster.rng.below((1 << cluster.size()) - 1);
    let members = (0..cluster.size()).filter(|node| bits >> node & 1 == 1);
    let (members, node) = (members.collect(), cluster.any_node());
    cluster.feed_input(node, Input::Members(members));
}

fn request_transfer(cluster: &mut Cluster) {
    let node = cluster.any_node();
    cluster.act(node, Replica::transfer_leadership);
}

/// Ends all faults and restores full membership, then checks that a leader is elected and commits a new command.
fn recover(cluster: &mut Cluster, client: &mut Client) {
    cluster.heal();
    let all_members = Members::first(cluster.size());
    for node in 0..cluster.size() {
        cluster.restart(node);
        cluster.feed_input(node, Input::Members(all_members));
    }
    let has_full_membership = |cluster: &Cluster| {
        let mut replicas = cluster.up().map(Replica::configuration);
        replicas.all(|configuration| configuration == Configuration::of(all_members))
    };
    let sequence = client.next;
    while !client.confirmed.contains_key(&sequence) || !has_full_membership(cluster) {
        assert!(cluster.now < DEADLINE, "nothing commits after healing");
        let leader = cluster.elect();
        client.send_command(cluster, leader, sequence);
        (0..100).for_each(|_| cluster.fault_free_millisecond());
        client.check_replies(cluster);
    }
    (0..100).for_each(|_| cluster.fault_free_millisecond());
    let commit_index = cluster.leader().unwrap().commit_index();
    assert!(
        cluster
            .up()
            .all(|replica| replica.last_applied() == commit_index)
    );
}

const DEADLINE: netsplit_base::time::Instant =
    netsplit_base::time::Instant(600 * netsplit_base::time::SECOND);

/// One run with random faults. Returns the numbers of terms with a leader, acknowledged commands and answered reads.
fn random_run(mut cluster: Cluster, requests: &[fn(&mut Cluster)]) -> (u64, u64, u64) {
    let mut client = Client::new();
    for _ in 0..8_000 {
        random_event(&mut cluster, &mut client);
        for request in requests {
            if cluster.rng.below(200) == 0 {
                request(&mut cluster);
            }
        }
    }
    let terms = cluster.checker.terms_led();
    client.check_exactly_once(&cluster);
    recover(&mut cluster, &mut client);
    client.check_exactly_once(&cluster);
    (terms, client.confirmed.len() as u64, client.reads)
}

/// Executes one run with random faults per seed, and checks that the average run includes elections, acknowledged commands and reads.
fn random_runs(replicas: u32, parameters: Parameters, change_membership: bool, seeds: u64) {
    let requests: &[fn(&mut Cluster)] = if change_membership {
        &[request_membership_change]
    } else {
        &[]
    };
    let runs =
        (0..seeds).map(|seed| random_run(Cluster::new(replicas, parameters, seed), requests));
    let total = runs.fold((0, 0, 0), |sum, run| {
        (sum.0 + run.0, sum.1 + run.1, sum.2 + run.2)
    });
    let mean = (total.0 / seeds, total.1 / seeds, total.2 / seeds);
    println!("{replicas} replicas, a day: {mean:?} terms with a leader, commands, reads");
    assert!(mean.0 >= 2 && mean.1 >= 5 && mean.2 >= 1);
}

#[test]
fn invariants_hold_under_random_faults() {
    random_runs(3, Parameters::default(), false, 60);
    random_runs(5, Parameters::default(), false, 20);
    random_runs(1, Parameters::default(), false, 10);
    random_runs(2, Parameters::default(), false, 10);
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
    random_runs(3, parameters, false, 40);
    random_runs(5, parameters, false, 20);
}

#[test]
fn invariants_hold_while_members_change_and_logs_are_compacted() {
    for transition in [Transition::Joint, Transition::OneByOne] {
        for learners in [false, true] {
            let parameters = Parameters {
                transition,
                learners,
                snapshot_after: Some(1),
                ..Parameters::default()
            };
            random_runs(3, parameters, true, 15);
            random_runs(5, parameters, true, 10);
        }
    }
}

#[test]
fn invariants_hold_with_leadership_transfers_in_every_variant() {
    let requests = [request_transfer, request_membership_change];
    for variant in VARIANTS {
        let run = |seed: u64| {
            let parameters = Parameters {
                pre_vote: seed % 4 < 2,
                ..Parameters::default()
            };
            let cluster = Cluster::new(3 + seed as u32 % 3, parameters, seed).with(*variant);
            let (_, commands, _) = random_run(cluster, &requests[..=seed as usize % 2]);
            commands
        };
        assert!((0..12).map(run).sum::<u64>() >= 60);
    }
}
