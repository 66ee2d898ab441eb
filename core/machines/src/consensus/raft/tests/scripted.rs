//! Scripted runs that show why a rule or parameter is needed, by running with and without it.

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::super::key_value::{self, Command, KeyValue};
use super::super::super::{ClientCommand, ClientReply, CommandId};
use super::super::{
    Appended, Durable, Input, Members, Parameters, Raft, RaftMessage, ReadMode, Role, Timer,
};
use super::Journal;
use super::cluster::Cluster;

const WRITE_REQUEST: u64 = 1;
const READ_REQUEST: u64 = 2;

fn is_vote_message(message: &RaftMessage<u32, Journal>) -> bool {
    matches!(message, RaftMessage::RequestVote { .. } | RaftMessage::RequestVoteReply { .. })
}

/// Fires a replica's election timer until it becomes leader. Only vote messages are delivered.
fn elect_without_replicating(cluster: &mut Cluster, node: u32) {
    for _ in 0..3 {
        cluster.feed_input(node, Input::Timer(Timer::Election));
        cluster.deliver_matching(is_vote_message);
        if cluster.leader().is_some_and(|leader| leader.me() == node) {
            return;
        }
    }
    panic!("{node} is not elected");
}

/// Figure 8: replica 0 replicates its entry of term 1 to a majority in term 3 and crashes; replica 1, whose entry is of
/// term 2, leads next and overwrites it. Counting copies of earlier terms would commit an entry that is lost.
#[test]
fn an_earlier_terms_entry_on_a_majority_can_be_overwritten() {
    let parameters = Parameters { max_batch: 1, ..Parameters::default() };
    let mut cluster = Cluster::new(3, parameters, 0);
    elect_without_replicating(&mut cluster, 0);
    cluster.crash(0);
    elect_without_replicating(&mut cluster, 1);
    cluster.crash(1);
    cluster.restart(0);
    elect_without_replicating(&mut cluster, 0);
    cluster.feed_input(0, Input::Timer(Timer::Heartbeat));
    let mut is_replicated = false;
    cluster.deliver_matching(|message| {
        let matched = Appended::Matched { index: 1 };
        is_replicated |=
            matches!(message, RaftMessage::AppendEntriesReply { appended, .. } if *appended == matched);
        !is_replicated || matches!(message, RaftMessage::AppendEntriesReply { .. })
    });
    assert!(is_replicated);
    cluster.crash(0);
    cluster.restart(1);
    elect_without_replicating(&mut cluster, 1);
    let leader = cluster.leader().unwrap();
    assert_eq!((leader.term(), leader.commit_index()), (4, 0));
}

/// Partitions the leader, commits a command on the majority side, and reads from the old leader.
fn read_behind_a_partition(read_mode: ReadMode) -> Vec<(u64, ClientReply<u64>)> {
    let parameters = Parameters { read_mode, ..Parameters::default() };
    let mut cluster = Cluster::new(5, parameters, 1);
    let old_leader = cluster.run_until_elected();
    cluster.partition(1 << old_leader | 1 << ((old_leader + 1) % 5));
    (0..1_000).for_each(|_| cluster.run_fault_free_millisecond());
    let new_leader = cluster.leader().unwrap().me();
    assert_ne!(new_leader, old_leader);
    let command = ClientCommand::Execute { stamp: None, command: 42 };
    let request = WRITE_REQUEST;
    cluster.feed_input(new_leader, Input::Request { request, command });
    (0..100).for_each(|_| cluster.run_fault_free_millisecond());
    assert_eq!(cluster.replies, [(WRITE_REQUEST, ClientReply::Done(1))]);
    cluster.replies.clear();
    let command = ClientCommand::Read(());
    let request = READ_REQUEST;
    cluster.feed_input(old_leader, Input::Request { request, command });
    (0..300).for_each(|_| cluster.run_fault_free_millisecond());
    cluster.heal();
    (0..300).for_each(|_| cluster.run_fault_free_millisecond());
    cluster.replies
}

#[test]
fn a_leader_local_read_may_be_stale() {
    let replies = read_behind_a_partition(ReadMode::LeaderLocal);
    assert_eq!(replies, [(READ_REQUEST, ClientReply::Done(0))]);
}

#[test]
fn a_read_index_is_never_stale() {
    let replies = read_behind_a_partition(ReadMode::ReadIndex);
    assert_eq!(replies, [(READ_REQUEST, ClientReply::NotLeader { hint: None })]);
}

/// Partitions a follower for a second. Returns the increase in the term, and whether the leader remains.
fn isolate_and_rejoin_follower(parameters: Parameters) -> (u64, bool) {
    let mut cluster = Cluster::new(3, parameters, 3);
    let leader = cluster.run_until_elected();
    let term = cluster.leader().unwrap().term();
    cluster.partition(1 << ((leader + 1) % 3));
    (0..1_000).for_each(|_| cluster.run_fault_free_millisecond());
    cluster.heal();
    (0..1_000).for_each(|_| cluster.run_fault_free_millisecond());
    let current_leader = cluster.leader().unwrap();
    (current_leader.term() - term, current_leader.me() == leader)
}

#[test]
fn pre_vote_keeps_a_returning_replica_from_deposing_the_leader() {
    let pre_vote = Parameters { pre_vote: true, ..Parameters::default() };
    assert_eq!(isolate_and_rejoin_follower(pre_vote), (0, true));
    assert!(isolate_and_rejoin_follower(Parameters::default()).0 > 0);
}

#[test]
fn check_quorum_deposes_a_leader_without_a_majority() {
    for check_quorum in [false, true] {
        let parameters = Parameters { check_quorum, ..Parameters::default() };
        let mut cluster = Cluster::new(3, parameters, 4);
        let leader = cluster.run_until_elected();
        cluster.partition(1 << leader);
        (0..700).for_each(|_| cluster.run_fault_free_millisecond());
        let role = cluster.nodes[leader as usize].replica.as_ref().unwrap().role();
        assert_eq!(role != Role::Leader, check_quorum);
    }
}

/// A compare-and-set that is sent twice is applied once, and both attempts get the success reply.
#[test]
fn a_retried_compare_and_set_gets_the_first_reply() {
    let mut out = Vec::new();
    let parameters = Parameters::default();
    let disk = Durable::default();
    let mut store: Raft<Command, KeyValue, u64> =
        Raft::recover(0, Members::first(1), parameters, disk, &mut out);
    let attempt = |request| Input::Request {
        request,
        command: ClientCommand::Execute {
            stamp: Some(CommandId { session: 1, sequence: 0, unanswered: 0 }),
            command: Command::CompareAndSet { key: 1, expected: None, value: 5 },
        },
    };
    let synced = || Input::Persisted { records: 1 };
    let timeout = Input::Timer(Timer::Election);
    for input in [timeout, synced(), synced(), attempt(1), synced(), attempt(2), synced()] {
        store.step(Instant::ZERO, input, &mut out);
    }
    out.retain(|effect| matches!(effect, Output::Reply { .. }));
    let written_reply = |request| Output::Reply {
        request,
        answer: ClientReply::Done(key_value::CommandResult::Written),
    };
    assert_eq!(out, [1, 2].map(written_reply));
    assert_eq!(store.state().get(1), Some(5));
}
