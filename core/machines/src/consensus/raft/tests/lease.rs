//! Lease reads, with a lease of 100 ms and a minimum election timeout of 150 ms.

use netsplit_base::time::{Instant, Span};

use super::super::{Appended, Effects, Input, Parameters, RaftMessage, Term, Timer};
use super::transitions::{
    append_entries, client_replies, follower_with_parameters, into_leader, log_position,
    received_from,
};
use super::{Journal, Replica, TestInput};

fn follower(term: Term, terms: &[Term]) -> Replica {
    let lease = Some(Span::from_millis(100));
    follower_with_parameters(term, terms, Parameters { lease, ..Parameters::default() })
}

fn step_at(replica: &mut Replica, millis: u64, input: TestInput) -> Effects<u32, Journal, u64> {
    let mut out = Vec::new();
    replica.step(Instant::ZERO + Span::from_millis(millis), input, &mut out);
    out
}

fn append_reply(appended: Appended, round: u64) -> TestInput {
    let message = RaftMessage::AppendEntriesReply { term: 1, appended, round };
    received_from(1, message)
}

/// The leader of term 1, which has committed its no-op and starts round 1 at 50 ms.
fn leader_after_heartbeat() -> Replica {
    let mut replica = into_leader(follower(0, &[]));
    step_at(&mut replica, 0, Input::Persisted { records: 1 });
    step_at(&mut replica, 0, append_reply(Appended::Matched { index: 1 }, 0));
    assert_eq!(replica.commit_index(), 1);
    step_at(&mut replica, 50, Input::Timer(Timer::Heartbeat));
    replica
}

fn reads_locally(replica: &Replica, millis: u64) -> bool {
    let read = Input::Read { request: 1, query: (), seen: 0 };
    !client_replies(&step_at(&mut replica.clone(), millis, read)).is_empty()
}

fn grants_vote(replica: &mut Replica, millis: u64) -> bool {
    let request = RaftMessage::RequestVote { term: 9, last_log: log_position(8, 8) };
    step_at(replica, millis, received_from(2, request));
    assert_eq!(replica.term() == 9, replica.voted_for() == Some(2));
    replica.term() == 9
}

#[test]
fn a_lease_needs_a_majority_and_counts_from_the_heartbeat() {
    let mut replica = leader_after_heartbeat();
    assert!(!reads_locally(&replica, 60));
    step_at(&mut replica, 90, append_reply(Appended::Matched { index: 1 }, 1));
    // An unconfirmed heartbeat does not extend the lease, which ends at 50 + 100 ms.
    step_at(&mut replica, 100, Input::Timer(Timer::Heartbeat));
    assert!(reads_locally(&replica, 149));
    assert!(!reads_locally(&replica, 150));
    step_at(&mut replica, 160, append_reply(Appended::Matched { index: 1 }, 2));
    assert!(reads_locally(&replica, 199));
    assert!(!reads_locally(&replica, 200));
}

#[test]
fn a_lease_needs_a_committed_entry_of_the_term() {
    let mut replica = into_leader(follower(0, &[]));
    step_at(&mut replica, 50, Input::Timer(Timer::Heartbeat));
    step_at(&mut replica, 60, append_reply(Appended::Matched { index: 0 }, 1));
    assert!(!reads_locally(&replica, 70));
}

#[test]
fn a_reply_to_an_earlier_term_confirms_no_round() {
    let mut replica = leader_after_heartbeat();
    step_at(&mut replica, 60, append_reply(Appended::Stale, 7));
    assert!(!reads_locally(&replica, 70));
}

#[test]
fn a_follower_ignores_candidates_for_an_election_timeout() {
    let mut replica = follower(0, &[]);
    step_at(&mut replica, 10, received_from(1, append_entries(1, log_position(0, 0), &[], 0)));
    assert!(!grants_vote(&mut replica, 159));
    assert!(grants_vote(&mut replica, 160));
}

#[test]
fn a_restarted_replica_honours_the_lease_that_it_may_have_granted() {
    assert!(grants_vote(&mut follower(0, &[]), 10));
    let mut restarted = follower(1, &[1]);
    assert!(!grants_vote(&mut restarted, 10));
    assert!(grants_vote(&mut restarted, 160));
}
