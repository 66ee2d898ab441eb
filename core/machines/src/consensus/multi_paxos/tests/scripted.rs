//! Scripted runs: the entries that phase one adopts, and the quorums that a leader needs.

use netsplit_base::machine::Output;

use super::{Host, parameters, write_request};
use crate::consensus::multi_paxos::{Input, MultiPaxosMessage, Parameters, Role, Timer};
use crate::consensus::{ClientCommand, ClientReply};

/// A group of replicas with instant message delivery. Messages to or from an unreachable replica are dropped.
struct Cluster {
    hosts: Vec<Host>,
    unreachable: Vec<u32>,
    replies: Vec<(u32, ClientReply<u64>)>,
    /// Number of messages between replicas so far.
    message_count: u32,
}

impl Cluster {
    fn new(replicas: u32, election_quorum: u32, commit_quorum: u32) -> Self {
        let host = |me| Host::new(me, parameters(replicas, election_quorum, commit_quorum));
        Self {
            hosts: (0..replicas).map(host).collect(),
            unreachable: Vec::new(),
            replies: Vec::new(),
            message_count: 0,
        }
    }

    /// Passes an input to a replica, and delivers messages until none is left.
    fn feed_input(&mut self, me: u32, input: Input<u32, (), u32>) {
        let mut inputs = vec![(me, input)];
        while !inputs.is_empty() {
            let (me, input) = inputs.remove(0);
            let mut out = self.hosts[me as usize].feed_input(input);
            while !self.hosts[me as usize].unsynced_writes.is_empty() {
                out.extend(self.hosts[me as usize].sync());
            }
            for effect in out {
                match effect {
                    Output::Reply { request, answer } => self.replies.push((request, answer)),
                    Output::Send { to, message } if !self.is_partitioned(me, to) => {
                        self.message_count += u32::from(me != to);
                        inputs.push((to, Input::Received { from: me, message }));
                    }
                    Output::Send { .. }
                    | Output::Persist(_)
                    | Output::SetTimer { .. }
                    | Output::CancelTimer(_) => {}
                }
            }
        }
    }

    fn is_partitioned(&self, from: u32, to: u32) -> bool {
        from != to && (self.unreachable.contains(&from) || self.unreachable.contains(&to))
    }

    fn start_election(&mut self, me: u32) -> bool {
        self.feed_input(me, Input::Timer(Timer::Election));
        self.hosts[me as usize].replica.role() == Role::Leader
    }

    fn journal(&self, me: u32) -> &[u32] {
        &self.hosts[me as usize].replica.state().0
    }
}

fn read_request(request: u32) -> Input<u32, (), u32> {
    let command = ClientCommand::Read(());
    Input::Request { request, command }
}

#[test]
fn a_leader_skips_phase_one_for_each_command() {
    let mut cluster = Cluster::new(3, 2, 2);
    assert!(cluster.start_election(0));
    cluster.message_count = 0;
    for command in 1..=10 {
        cluster.feed_input(0, write_request(command));
    }
    assert_eq!(cluster.message_count, 10 * 4, "two are asked, and both answer");
    assert_eq!(cluster.replies.last(), Some(&(10, ClientReply::Done(10))));
    cluster.feed_input(0, Input::Timer(Timer::Heartbeat));
    assert_eq!(cluster.journal(2).len(), 10, "others hear of it next");
}

#[test]
fn phase_one_adopts_possibly_chosen_entries() {
    let mut cluster = Cluster::new(3, 2, 2);
    assert!(cluster.start_election(0));
    cluster.feed_input(0, write_request(7));
    // Neither follower has learned that the command was chosen.
    cluster.unreachable = vec![0];
    assert!(cluster.start_election(2));
    cluster.feed_input(2, write_request(8));
    assert_eq!(cluster.journal(2), [7, 8]);
    cluster.unreachable.clear();
    cluster.feed_input(0, write_request(9));
    let old_leader_reply = cluster.replies.iter().find(|(request, _)| *request == 9);
    assert_eq!(old_leader_reply, Some(&(9, ClientReply::Deposed)));
    cluster.feed_input(2, Input::Timer(Timer::Heartbeat));
    assert_eq!(cluster.journal(0), [7, 8], "its own entry gave way");
}

#[test]
fn a_read_waits_until_a_quorum_confirms_the_leader() {
    let mut cluster = Cluster::new(3, 2, 2);
    assert!(cluster.start_election(0));
    cluster.feed_input(0, write_request(7));
    cluster.feed_input(0, read_request(50));
    assert_eq!(cluster.replies.last(), Some(&(50, ClientReply::Done(1))));
    cluster.unreachable = vec![0];
    assert!(cluster.start_election(1));
    cluster.feed_input(1, write_request(8));
    cluster.feed_input(0, read_request(51));
    assert_eq!(cluster.replies.last(), Some(&(8, ClientReply::Done(2))));
    cluster.unreachable.clear();
    cluster.feed_input(0, Input::Timer(Timer::Heartbeat));
    let answer = cluster.replies.iter().find(|(request, _)| *request == 51);
    let is_redirected = matches!(answer, Some((_, ClientReply::NotLeader { .. })));
    assert!(is_redirected, "{answer:?}");
}

#[test]
fn small_commit_quorums_need_large_elections() {
    let mut cluster = Cluster::new(5, 4, 2);
    assert!(cluster.start_election(0));
    cluster.unreachable = vec![2, 3, 4];
    cluster.feed_input(0, write_request(7));
    assert_eq!(cluster.replies, [(7, ClientReply::Done(1))], "two are enough");
    cluster.unreachable = vec![0, 1];
    assert!(!cluster.start_election(2), "three are not");
    cluster.unreachable = vec![0];
    assert!(cluster.start_election(2));
    cluster.feed_input(2, write_request(8));
    assert_eq!(cluster.journal(2), [7, 8]);
}

/// Shows why election and commit quorums must be large enough to intersect.
#[test]
fn disjoint_quorums_apply_conflicting_commands() {
    let mut cluster = Cluster::new(3, 2, 1);
    assert!(cluster.start_election(0));
    cluster.unreachable = vec![0];
    cluster.feed_input(0, write_request(7));
    assert!(cluster.start_election(1));
    cluster.feed_input(1, write_request(8));
    assert_eq!((cluster.journal(0), cluster.journal(1)), (&[7][..], &[8][..]));
}

#[test]
fn a_ballot_from_before_a_restart_elects_no_leader() {
    let mut cluster = Cluster::new(3, 2, 2);
    assert!(cluster.start_election(0));
    let ballot = cluster.hosts[0].replica.promised();
    cluster.hosts[0].crash_and_recover(0, parameters(3, 2, 2));
    for from in [1, 2] {
        let accepted = [].into();
        let message = MultiPaxosMessage::Promise { ballot, accepted };
        cluster.feed_input(0, Input::Received { from, message });
    }
    assert_eq!(cluster.hosts[0].replica.role(), Role::Follower);
    assert!(cluster.start_election(0) && cluster.hosts[0].replica.promised() > ballot);
}

#[test]
fn a_follower_serves_reads_once_it_has_the_session_position() {
    let mut cluster = Cluster::new(3, 2, 2);
    let parameters = Parameters { follower_reads: true, ..parameters(3, 2, 2) };
    cluster.hosts = (0..3).map(|me| Host::new(me, parameters)).collect();
    assert!(cluster.start_election(0));
    cluster.feed_input(0, write_request(7));
    // The next message tells the followers what was chosen.
    cluster.feed_input(0, Input::Timer(Timer::Heartbeat));
    cluster.replies.clear();
    let chosen_index = cluster.hosts[0].replica.chosen();
    for (request, seen) in [(1, chosen_index), (2, chosen_index + 1)] {
        let query = ();
        cluster.feed_input(1, Input::Read { request, query, seen });
    }
    let hint = Some(0);
    let expected = [(1, ClientReply::Done(1)), (2, ClientReply::NotLeader { hint })];
    assert_eq!(cluster.replies, expected);
}
