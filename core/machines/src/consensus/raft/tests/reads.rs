//! Follower reads: the read mode decides whether a replica serves a read or redirects it to the leader.

use super::super::super::{ClientReply, StateMachine};
use super::super::{Input, ReadMode};
use super::transitions::{
    append_entries, client_replies, follower, leader, log_position, received_from,
};
use super::{Replica, step};

#[test]
fn a_replica_serves_the_reads_that_its_read_mode_allows() {
    let read_replies = |read_mode, seen, mut replica: Replica| {
        let read = Input::Read { request: 1, query: (), seen };
        replica.parameters.read_mode = read_mode;
        client_replies(&step(&mut replica, read))
    };
    let new_follower = || {
        let mut replica = follower(2, &[1, 2]);
        step(&mut replica, received_from(1, append_entries(2, log_position(2, 2), &[], 1)));
        assert_eq!(replica.last_applied(), 1);
        replica
    };
    let redirect_reply = [ClientReply::NotLeader { hint: Some(1) }];
    let value_reply = [ClientReply::Done(new_follower().state().query(&()))];
    for read_mode in [ReadMode::LeaderLocal, ReadMode::ReadIndex] {
        assert_eq!(read_replies(read_mode, 0, new_follower()), redirect_reply);
    }
    assert_eq!(read_replies(ReadMode::Any, 2, new_follower()), value_reply);
    assert_eq!(read_replies(ReadMode::Causal, 1, new_follower()), value_reply);
    assert_eq!(read_replies(ReadMode::Causal, 2, new_follower()), redirect_reply);
    // A new leader does not know the commit index yet, so it confirms the read with a quorum.
    let new_leader = || leader(2, &[1, 2]);
    assert_eq!(read_replies(ReadMode::Causal, 1, new_leader()), []);
    assert_eq!(read_replies(ReadMode::Causal, 0, new_leader()).len(), 1);
    assert_eq!(read_replies(ReadMode::ReadIndex, 0, new_leader()), []);
}
