//! The behaviour that etcd's scripts and incident reports depend on: the window, ignored candidates and empty disks.

use netsplit_base::time::Span;

use super::super::super::ClientCommand;
use super::super::{Input, MessageKind, Parameters, Timer};
use super::cluster::Cluster;
use super::{Replica, write_request};

/// A cluster of three without messages in flight, and its leader.
fn settled_cluster(parameters: Parameters) -> (Cluster, u32) {
    let mut cluster = Cluster::new(3, parameters, 1);
    let leader = cluster.run_until_elected();
    cluster.deliver_matching(|_| true);
    (cluster, leader)
}

fn count_in_flight(cluster: &Cluster, kind: MessageKind) -> usize {
    cluster.in_flight.iter().filter(|(.., message)| message.kind() == kind).count()
}

#[test]
fn heartbeats_and_read_rounds_send_no_entries_past_a_full_window() {
    let parameters = Parameters { max_batch: 1, in_flight: 1, ..Parameters::default() };
    let (mut cluster, leader) = settled_cluster(parameters);
    (0..5).for_each(|command| cluster.feed_input(leader, write_request(command)));
    cluster.feed_input(leader, Input::Timer(Timer::Heartbeat));
    cluster.feed_input(leader, Input::Request { request: 9, command: ClientCommand::Read(()) });
    assert_eq!(count_in_flight(&cluster, MessageKind::Entries), 2);
    assert_eq!(count_in_flight(&cluster, MessageKind::Heartbeat), 4);
    // A heartbeat reveals that the entries in the window were lost.
    cluster.in_flight.retain(|(.., message)| message.kind() == MessageKind::Heartbeat);
    cluster.deliver_matching(|_| true);
    assert_eq!(cluster.leader().unwrap().state().0, [0, 1, 2, 3, 4]);
}

#[test]
fn one_cut_link_deposes_the_leader_unless_candidates_are_ignored() {
    let keeps_leader = |ignore_candidates| {
        let parameters =
            Parameters { check_quorum: true, ignore_candidates, ..Parameters::default() };
        let (mut cluster, leader) = settled_cluster(parameters);
        let term = cluster.leader().unwrap().term();
        let follower = (leader + 1) % 3;
        cluster.partitioned_links.extend([(leader, follower), (follower, leader)]);
        (0..2_000).for_each(|_| cluster.run_fault_free_millisecond());
        cluster.leader().map(Replica::term) == Some(term)
    };
    assert!(!keeps_leader(false));
    assert!(keeps_leader(true));
}

#[test]
fn a_commit_is_announced_to_the_follower_that_answers_its_probe_last() {
    let parameters = Parameters { announce_commits: true, ..Parameters::default() };
    let mut cluster = Cluster::new(3, parameters, 1);
    cluster.feed_input(0, Input::Timer(Timer::Election));
    cluster.deliver_matching(|_| true);
    assert!(cluster.running_replicas().all(|replica| replica.commit_index() == 1));
}

#[test]
fn a_transfer_is_announced_as_such() {
    let (mut cluster, leader) = settled_cluster(Parameters::default());
    cluster.run_on_replica(leader, Replica::transfer_leadership);
    assert_eq!(count_in_flight(&cluster, MessageKind::LeadershipTransfer), 2);
}

#[test]
fn an_idle_leader_refills_a_follower_with_an_empty_disk() {
    for snapshot_after in [None, Some(1)] {
        let parameters = Parameters { snapshot_after, ..Parameters::default() };
        let (mut cluster, leader) = settled_cluster(parameters);
        for command in 0..5 {
            cluster.feed_input(leader, write_request(command));
            cluster.deliver_matching(|_| true);
        }
        cluster.wipe((leader + 1) % 3);
        for _ in 0..2 {
            cluster.advance_clock(Span::from_millis(50));
            cluster.deliver_matching(|_| true);
        }
        assert!(cluster.running_replicas().all(|replica| replica.state().0 == [0, 1, 2, 3, 4]));
    }
}
