//! How a replica handles client reads and writes.

use super::*;

#[test]
fn only_a_leader_takes_requests() {
    let mut replica = follower(1, &[]);
    let no_hint = [ClientReply::NotLeader { hint: None }];
    assert_eq!(client_replies(&step(&mut replica, write_request(1))), no_hint);
    step(&mut replica, received_from(2, append_entries(1, Position::default(), &[], 0)));
    let redirect = ClientReply::NotLeader { hint: Some(2) };
    assert_eq!(client_replies(&step(&mut replica, read_request(1))), [redirect]);
    assert_eq!(client_replies(&step(&mut candidate(1, &[]), write_request(1))), no_hint);
}

#[test]
fn a_deposed_leader_fails_its_pending_requests() {
    let mut replica = leader(0, &[]);
    assert_eq!(client_replies(&step(&mut replica, write_request(1))), []);
    assert_eq!(client_replies(&step(&mut replica, read_request(2))), []);
    let out = step(&mut replica, received_from(1, request_vote(2, log_position(9, 9))));
    let no_hint = ClientReply::NotLeader { hint: None };
    assert_eq!(client_replies(&out), [ClientReply::Deposed, no_hint]);
}

#[test]
fn a_single_replica_commits_after_its_disk_sync() {
    let defaults = Parameters::default();
    let durable = Durable::default();
    let mut replica = Replica::recover(0, Members::first(1), defaults, durable, &mut Vec::new());
    step(&mut replica, Input::Timer(Timer::Election));
    assert_eq!(replica.role(), Role::Candidate);
    step(&mut replica, Input::Persisted { records: 1 });
    assert_eq!((replica.role(), replica.commit_index()), (Role::Leader, 0));
    step(&mut replica, write_request(1));
    assert_eq!(client_replies(&step(&mut replica, read_request(2))), []);
    let out = step(&mut replica, Input::Persisted { records: 2 });
    assert_eq!(client_replies(&out), [ClientReply::Done(1), ClientReply::Done(1)]);
    assert_eq!(client_replies(&step(&mut replica, read_request(3))), [ClientReply::Done(1)]);
}

#[test]
fn reads_arriving_mid_round_share_the_next_round() {
    let mut replica = leader(0, &[]);
    step(&mut replica, Input::Persisted { records: 1 });
    step(&mut replica, received_from(1, append_reply(1, Appended::Matched { index: 1 })));
    let confirm = |round| {
        let appended = Appended::Matched { index: 1 };
        received_from(2, RaftMessage::AppendEntriesReply { term: 1, appended, round })
    };
    assert_eq!(sent_messages(&step(&mut replica, read_request(1))).len(), 2);
    assert_eq!(sent_messages(&step(&mut replica, read_request(2))).len(), 0);
    assert_eq!(sent_messages(&step(&mut replica, read_request(3))).len(), 0);
    assert_eq!(client_replies(&step(&mut replica, confirm(0))), []);
    let out = step(&mut replica, confirm(1));
    assert_eq!((client_replies(&out).len(), sent_messages(&out).len()), (1, 2));
    assert_eq!(client_replies(&step(&mut replica, confirm(2))).len(), 2);
}

#[test]
fn a_read_that_waits_only_for_a_commit_starts_no_new_round() {
    let mut replica = leader(0, &[]);
    step(&mut replica, Input::Persisted { records: 1 });
    step(&mut replica, read_request(1));
    let confirmation = RaftMessage::AppendEntriesReply {
        term: 1,
        appended: Appended::Matched { index: 0 },
        round: 1,
    };
    let out = step(&mut replica, received_from(2, confirmation));
    assert_eq!(client_replies(&out), [], "nothing of this term is committed");
    let starts_new_round = |message: &RaftMessage<u32, Journal>| matches!(message, RaftMessage::AppendEntries(append) if append.round > 1);
    assert!(!sent_messages(&out).iter().any(starts_new_round));
    let out = step(&mut replica, received_from(2, append_reply(1, Appended::Matched { index: 1 })));
    assert_eq!(client_replies(&out), [ClientReply::Done(0)]);
}
