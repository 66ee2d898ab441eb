//! Follower reads: the read mode decides whether a replica serves a read or redirects it to the leader.

use super::super::super::{ClientReply, StateMachine};
use super::super::{Input, ReadMode};
use super::transitions::{answers, append, at, follower, from, leader};
use super::{Replica, step};

#[test]
fn a_replica_serves_the_reads_that_its_read_mode_allows() {
    let answers_of = |read_mode, seen, mut replica: Replica| {
        let read = Input::Read {
            request: 1,
            query: (),
            seen,
        };
        replica.parameters.read_mode = read_mode;
        answers(&step(&mut replica, read))
    };
    let follows = || {
        let mut replica = follower(2, &[1, 2]);
        step(&mut replica, from(1, append(2, at(2, 2), &[], 1)));
        assert_eq!(replica.last_applied(), 1);
        replica
    };
    let referred = [ClientReply::NotLeader { hint: Some(1) }];
    let answered = [ClientReply::Done(follows().state().query(&()))];
    for read_mode in [ReadMode::LeaderLocal, ReadMode::ReadIndex] {
        assert_eq!(answers_of(read_mode, 0, follows()), referred);
    }
    assert_eq!(answers_of(ReadMode::Any, 2, follows()), answered);
    assert_eq!(answers_of(ReadMode::Causal, 1, follows()), answered);
    assert_eq!(answers_of(ReadMode::Causal, 2, follows()), referred);
    // A new leader does not know the commit index yet, so it confirms the read with a quorum.
    let leads = || leader(2, &[1, 2]);
    assert_eq!(answers_of(ReadMode::Causal, 1, leads()), []);
    assert_eq!(answers_of(ReadMode::Causal, 0, leads()).len(), 1);
    assert_eq!(answers_of(ReadMode::ReadIndex, 0, leads()), []);
}
