//! Snapshots: a follower that needs compacted entries, and recovery from a snapshot.

use super::super::super::{ClientCommand, ClientReply};
use super::super::{Input, Members, Parameters};
use super::cluster::Cluster;

fn parameters() -> Parameters {
    Parameters { snapshot_after: Some(1), max_batch: 4, ..Parameters::default() }
}

fn write_commands(cluster: &mut Cluster, leader: u32, commands: std::ops::Range<u32>) {
    for value in commands {
        let command = ClientCommand::Execute { stamp: None, command: value };
        let request = value.into();
        cluster.feed_input(leader, Input::Request { request, command });
        (0..3).for_each(|_| cluster.run_fault_free_millisecond());
    }
}

#[test]
fn a_lagging_follower_gets_a_snapshot_and_the_later_entries() {
    let mut cluster = Cluster::new(3, parameters(), 0);
    let leader = cluster.run_until_elected();
    let crashed_follower = (leader + 1) % 3;
    cluster.crash(crashed_follower);
    write_commands(&mut cluster, leader, 0..100);
    let log = cluster.leader().unwrap().log();
    assert!(log.start().index > 20 && log.iter().count() < 80);
    cluster.restart(crashed_follower);
    (0..100).for_each(|_| cluster.run_fault_free_millisecond());
    write_commands(&mut cluster, leader, 100..101);
    (0..100).for_each(|_| cluster.run_fault_free_millisecond());
    let journal: Vec<u32> = (0..101).collect();
    assert!(cluster.running_replicas().all(|replica| replica.state().0 == journal));
}

#[test]
fn after_a_crash_the_state_is_that_of_the_snapshot() {
    let mut cluster = Cluster::new(1, parameters(), 0);
    cluster.run_until_elected();
    write_commands(&mut cluster, 0, 0..50);
    let snapshot_index = cluster.leader().unwrap().log().start().index;
    assert!(snapshot_index > 0);
    cluster.crash(0);
    cluster.restart(0);
    let replica = cluster.running_replicas().next().unwrap();
    assert!(replica.last_applied() >= snapshot_index);
    assert!(replica.state().0.len() as u64 >= snapshot_index - 1);
    cluster.run_until_elected();
    write_commands(&mut cluster, 0, 50..51);
    assert_eq!(cluster.replies.last(), Some(&(50, ClientReply::Done(51))));
}

/// A snapshot includes the membership, so a replica that catches up from a snapshot can follow a leader and be elected.
#[test]
fn a_snapshot_includes_the_membership() {
    let initial_members = Members::first(1);
    let mut cluster = Cluster::with_members(initial_members, 3, parameters(), 0);
    cluster.run_until_elected();
    write_commands(&mut cluster, 0, 0..50);
    cluster.feed_input(0, Input::Members(Members::first(2)));
    (0..200).for_each(|_| cluster.run_fault_free_millisecond());
    write_commands(&mut cluster, 0, 50..120);
    cluster.feed_input(0, Input::Members(Members::first(3)));
    (0..200).for_each(|_| cluster.run_fault_free_millisecond());
    write_commands(&mut cluster, 0, 120..200);
    (0..100).for_each(|_| cluster.run_fault_free_millisecond());
    for node in &cluster.nodes {
        let replica = node.replica.as_ref().unwrap();
        assert_eq!(replica.configuration().members, Members::first(3));
        assert_eq!(replica.state().0.len(), 200);
    }
}
