//! Scripted membership changes: disjoint majorities, the rules that prevent them, learners and removed replicas.

use super::super::super::ClientCommand;
use super::super::{
    Configuration, Input, Members, Parameters, RaftMessage, Reconfiguration, Role, Timer,
};
use super::Journal;
use super::cluster::Cluster;

fn members(replicas: &[u32]) -> Members {
    replicas.iter().copied().collect()
}

/// Partitions these nodes from the others.
fn isolate(cluster: &mut Cluster, side: &[u32]) {
    cluster.partition(members(side).bits());
}

/// Delivers every message that no partition blocks.
fn deliver_all(cluster: &mut Cluster) {
    cluster.deliver_matching(|_| true);
}

/// Repeats elections until the replica leads. Only vote messages are delivered.
fn elect(cluster: &mut Cluster, node: u32) {
    let is_vote_message = |message: &RaftMessage<u32, Journal>| {
        matches!(message, RaftMessage::RequestVote { .. } | RaftMessage::RequestVoteReply { .. })
    };
    for _ in 0..3 {
        cluster.feed_input(node, Input::Timer(Timer::Election));
        cluster.deliver_matching(is_vote_message);
        if role(cluster, node) == Role::Leader {
            return;
        }
    }
    panic!("{node} is not elected");
}

fn role(cluster: &Cluster, node: u32) -> Role {
    cluster.nodes[node as usize].replica.as_ref().unwrap().role()
}

fn configuration(cluster: &Cluster, node: u32) -> Configuration {
    let replica = cluster.nodes[node as usize].replica.as_ref();
    replica.unwrap().configuration()
}

/// Grows the group to five, with the leader and two new replicas partitioned from the two old followers.
fn grow_during_partition(transition: Reconfiguration) -> Cluster {
    let parameters = Parameters { transition, ..Parameters::default() };
    let mut cluster = Cluster::with_members(members(&[0, 1, 2]), 5, parameters, 0);
    elect(&mut cluster, 0);
    cluster.feed_input(0, Input::Timer(Timer::Heartbeat));
    deliver_all(&mut cluster);
    isolate(&mut cluster, &[1, 2]);
    cluster.feed_input(0, Input::Members(members(&[0, 1, 2, 3, 4])));
    deliver_all(&mut cluster);
    let command = ClientCommand::Execute { stamp: None, command: 42 };
    let request = 1;
    cluster.feed_input(0, Input::Request { request, command });
    deliver_all(&mut cluster);
    elect(&mut cluster, 1);
    cluster.feed_input(1, Input::Timer(Timer::Heartbeat));
    deliver_all(&mut cluster);
    cluster
}

/// As in figure 10 of the Raft paper, a majority of the three old members can be disjoint from a majority of the five new members.
#[test]
#[should_panic(expected = "leader completeness")]
fn a_direct_change_allows_two_disjoint_majorities() {
    grow_during_partition(Reconfiguration::Direct);
}

#[test]
fn joint_and_single_server_changes_let_only_one_side_commit() {
    for transition in [Reconfiguration::Joint, Reconfiguration::OneByOne] {
        let mut cluster = grow_during_partition(transition);
        assert!(cluster.replies.is_empty(), "{transition:?}");
        assert_eq!(cluster.leader().unwrap().commit_index(), 2);
        cluster.heal();
        cluster.feed_input(1, Input::Members(Members::first(5)));
        (0..1_000).for_each(|_| cluster.run_fault_free_millisecond());
        for node in 0..5 {
            let expected = Configuration::of(Members::first(5));
            assert_eq!(configuration(&cluster, node), expected, "{transition:?}");
        }
    }
}

/// Two leaders concurrently add a replica to a group of four and remove one from it (Ongaro 2015, raft-dev).
fn join_and_leave(own_entry_first: bool) {
    let parameters = Parameters {
        transition: Reconfiguration::OneByOne,
        own_entry_first,
        learners: false,
        ..Parameters::default()
    };
    let mut cluster = Cluster::with_members(Members::first(4), 5, parameters, 0);
    elect(&mut cluster, 0);
    cluster.feed_input(0, Input::Timer(Timer::Heartbeat));
    deliver_all(&mut cluster);
    isolate(&mut cluster, &[0, 4]);
    cluster.feed_input(0, Input::Members(Members::first(5)));
    deliver_all(&mut cluster);
    assert_eq!(configuration(&cluster, 4).members.len(), 5);
    elect(&mut cluster, 1);
    isolate(&mut cluster, &[1, 2]);
    cluster.feed_input(1, Input::Members(members(&[1, 2, 3])));
    cluster.feed_input(1, Input::Timer(Timer::Heartbeat));
    deliver_all(&mut cluster);
    let has_changed = configuration(&cluster, 2).members == members(&[1, 2, 3]);
    assert_eq!(has_changed, !own_entry_first);
    isolate(&mut cluster, &[0, 3, 4]);
    cluster.crash(0);
    cluster.restart(0);
    elect(&mut cluster, 0);
}

#[test]
#[should_panic(expected = "leader completeness")]
fn concurrent_single_server_changes_can_have_disjoint_majorities() {
    join_and_leave(false);
}

#[test]
fn committing_in_the_new_term_first_makes_single_server_changes_safe() {
    join_and_leave(true);
}

/// A joining replica does not vote until it has caught up, so it cannot delay commits.
#[test]
fn a_learner_gets_the_log_before_it_has_a_vote() {
    for learners in [false, true] {
        let parameters = Parameters { learners, max_batch: 1, ..Parameters::default() };
        let mut cluster = Cluster::with_members(members(&[0]), 2, parameters, 0);
        let leader = cluster.run_until_elected();
        for request in 0..20 {
            let command = ClientCommand::Execute { stamp: None, command: 1 };
            cluster.feed_input(leader, Input::Request { request, command });
        }
        (0..5).for_each(|_| cluster.run_fault_free_millisecond());
        cluster.feed_input(leader, Input::Members(Members::first(2)));
        assert_eq!(configuration(&cluster, leader).is_joint(), !learners);
        (0..200).for_each(|_| cluster.run_fault_free_millisecond());
        let expected = Configuration::of(Members::first(2));
        assert_eq!(configuration(&cluster, 1), expected);
        assert_eq!(cluster.running_replicas().last().unwrap().state().0.len(), 20);
    }
}

/// A removed leader steps down once its removal is committed.
#[test]
fn a_leader_may_remove_itself() {
    for transition in [Reconfiguration::Joint, Reconfiguration::OneByOne] {
        let parameters = Parameters { transition, ..Parameters::default() };
        let mut cluster = Cluster::new(3, parameters, 0);
        let leader = cluster.run_until_elected();
        let remaining_members = Members::first(3).without(members(&[leader]));
        for node in 0..3 {
            cluster.feed_input(node, Input::Members(remaining_members));
        }
        (0..1_000).for_each(|_| cluster.run_fault_free_millisecond());
        assert_eq!(role(&cluster, leader), Role::Follower);
        let new_leader = cluster.leader().unwrap();
        assert!(remaining_members.contains(new_leader.me()));
        assert_eq!(new_leader.configuration(), Configuration::of(remaining_members));
    }
}

/// Removes a replica that never learns of its removal, and returns how much the term increases in the next ten seconds.
fn terms_after_a_removal(pre_vote: bool) -> u64 {
    let parameters = Parameters { pre_vote, ..Parameters::default() };
    let mut cluster = Cluster::new(4, parameters, 2);
    let leader = cluster.run_until_elected();
    let term = cluster.leader().unwrap().term();
    let removed_replica = (leader + 1) % 4;
    let remaining_members = Members::first(4).without(members(&[removed_replica]));
    for node in 0..4 {
        cluster.feed_input(node, Input::Members(remaining_members));
    }
    (0..10_000).for_each(|_| cluster.run_fault_free_millisecond());
    cluster.leader().unwrap().term() - term
}

/// Reproduces the disruptive servers described in section 4.2.3 of Ongaro's dissertation.
#[test]
fn a_removed_replica_disrupts_the_group_without_pre_vote() {
    assert!(terms_after_a_removal(false) > 10);
    assert_eq!(terms_after_a_removal(true), 0);
}
