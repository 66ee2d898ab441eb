//! One test for each rule in figure 2 of the Raft paper. Each passes inputs to one replica of three and checks the result.

mod requests;

use netsplit_base::machine::Output;
use netsplit_base::time::Instant;

use super::super::super::{ClientCommand, ClientReply, Payload};
use super::super::{
    AppendEntries, Appended, Content, Durable, Entry, Input, Log, Members, Parameters, Position,
    RaftMessage, Role, Term, Timer,
};
use super::{Journal, Replica, TestEffect, TestInput, step};

fn log_with_terms(terms: &[Term]) -> Log<u32> {
    let mut log = Log::default();
    let content = Content::Payload(Payload::Noop);
    let entries = terms.iter().map(|term| Entry { term: *term, content: content.clone() });
    entries.for_each(|entry| log.push(entry));
    log
}

pub(super) fn log_position(term: Term, index: u64) -> Position {
    Position { term, index }
}

pub(super) fn follower_with_parameters(
    term: Term,
    terms: &[Term],
    parameters: Parameters,
) -> Replica {
    let durable = Durable { term, voted_for: None, snapshot: None, log: log_with_terms(terms) };
    Replica::recover(0, Members::first(3), parameters, durable, &mut Vec::new())
}

/// Creates follower 0 of three in `term`, with one log entry for each item of `terms`.
pub(super) fn follower(term: Term, terms: &[Term]) -> Replica {
    follower_with_parameters(term, terms, Parameters::default())
}

/// Like [`follower`], but the replica has timed out and is a candidate in the next term.
fn candidate(term: Term, terms: &[Term]) -> Replica {
    into_candidate(follower(term, terms))
}

fn into_candidate(mut replica: Replica) -> Replica {
    step(&mut replica, Input::Timer(Timer::Election));
    step(&mut replica, Input::Persisted { records: 1 });
    replica
}

/// Like [`candidate`], but the replica has won the election. Its log ends with a no-op that is not durable yet.
pub(super) fn leader(term: Term, terms: &[Term]) -> Replica {
    into_leader(follower(term, terms))
}

pub(super) fn into_leader(replica: Replica) -> Replica {
    let mut replica = into_candidate(replica);
    let vote = RaftMessage::RequestVoteReply { term: replica.term(), granted: true };
    step(&mut replica, received_from(1, vote));
    replica
}

pub(super) fn received_from(from: u32, message: RaftMessage<u32, Journal>) -> TestInput {
    Input::Received { from, message }
}

fn request_vote(term: Term, last_log: Position) -> RaftMessage<u32, Journal> {
    RaftMessage::RequestVote { term, last_log }
}

pub(super) fn append_entries(
    term: Term,
    previous: Position,
    terms: &[Term],
    leader_commit: u64,
) -> RaftMessage<u32, Journal> {
    RaftMessage::AppendEntries(AppendEntries {
        term,
        previous,
        entries: log_with_terms(terms).slice(0, 9),
        leader_commit,
        round: 0,
    })
}

fn append_reply(term: Term, appended: Appended) -> RaftMessage<u32, Journal> {
    let round = 0;
    RaftMessage::AppendEntriesReply { term, appended, round }
}

fn write_request(request: u64) -> TestInput {
    let command = ClientCommand::Execute { stamp: None, command: 7 };
    Input::Request { request, command }
}

fn read_request(request: u64) -> TestInput {
    let command = ClientCommand::Read(());
    Input::Request { request, command }
}

/// The messages among the outputs.
fn sent_messages(out: &[TestEffect]) -> Vec<RaftMessage<u32, Journal>> {
    let message = |effect: &TestEffect| match effect {
        Output::Send { message, .. } => Some(message.clone()),
        Output::Persist(_)
        | Output::SetTimer { .. }
        | Output::CancelTimer(_)
        | Output::Reply { .. } => None,
    };
    out.iter().filter_map(message).collect()
}

pub(super) fn client_replies(out: &[TestEffect]) -> Vec<ClientReply<u64>> {
    let answer = |effect: &TestEffect| match effect {
        Output::Reply { answer, .. } => Some(answer.clone()),
        Output::Persist(_)
        | Output::SetTimer { .. }
        | Output::CancelTimer(_)
        | Output::Send { .. } => None,
    };
    out.iter().filter_map(answer).collect()
}

#[test]
fn roles_change_as_figure_4_says() {
    use Role::{Candidate, Follower, Leader};
    let timeout = || Input::Timer(Timer::Election);
    let vote = |term| received_from(1, RaftMessage::RequestVoteReply { term, granted: true });
    let start = Position::default();
    let rows = [
        (follower(1, &[]), timeout(), Candidate, 2),
        (candidate(1, &[]), timeout(), Candidate, 3),
        (candidate(1, &[]), vote(2), Leader, 2),
        (candidate(1, &[]), vote(1), Candidate, 2),
        (candidate(1, &[]), received_from(1, append_entries(2, start, &[], 0)), Follower, 2),
        (candidate(1, &[]), received_from(1, append_entries(1, start, &[], 0)), Candidate, 2),
        (candidate(1, &[]), received_from(1, request_vote(2, start)), Candidate, 2),
        (candidate(1, &[]), received_from(1, request_vote(3, start)), Follower, 3),
        (leader(1, &[]), received_from(1, append_entries(3, start, &[], 0)), Follower, 3),
        (leader(1, &[]), received_from(1, request_vote(3, start)), Follower, 3),
        (leader(1, &[]), received_from(1, append_reply(3, Appended::Stale)), Follower, 3),
        (leader(1, &[]), timeout(), Leader, 2),
    ];
    for (row, (mut replica, input, role, term)) in (0..).zip(rows) {
        step(&mut replica, input);
        assert_eq!((replica.role(), replica.term()), (role, term), "row {row}");
    }
}

#[test]
fn a_vote_goes_to_one_candidate_whose_log_is_up_to_date() {
    let mut voted_replica = follower(2, &[1, 2]);
    step(&mut voted_replica, received_from(1, request_vote(3, log_position(2, 2))));
    let new_follower = || follower(2, &[1, 2]);
    for (row, (mut replica, sender, term, last_log, granted)) in (0..).zip([
        (new_follower(), 1, 3, log_position(2, 2), true),
        (new_follower(), 1, 2, log_position(2, 2), true),
        (new_follower(), 1, 3, log_position(3, 1), true),
        (new_follower(), 1, 3, log_position(2, 1), false),
        (new_follower(), 1, 3, log_position(1, 9), false),
        (new_follower(), 1, 1, log_position(2, 2), false),
        (voted_replica.clone(), 1, 3, log_position(2, 2), true),
        (voted_replica.clone(), 2, 3, log_position(2, 2), false),
        (voted_replica.clone(), 2, 4, log_position(2, 2), true),
    ]) {
        let out = step(&mut replica, received_from(sender, request_vote(term, last_log)));
        let term = replica.term();
        let reply = RaftMessage::RequestVoteReply { term, granted };
        assert_eq!(sent_messages(&out), [reply], "row {row}");
    }
}

/// Dissertation, section 9.6: a replica that hears a leader grants no pre-vote.
#[test]
fn a_replica_with_a_live_leader_grants_no_pre_vote() {
    let grants_pre_vote = |replica: &mut Replica, now| {
        let term = replica.term();
        let last_log = log_position(9, 9);
        let mut out = Vec::new();
        replica.step(now, received_from(2, RaftMessage::PreVote { term, last_log }), &mut out);
        let [RaftMessage::PreVoteReply { granted, .. }] = sent_messages(&out)[..] else {
            panic!("one answer");
        };
        granted
    };
    let timeout = Parameters::default().election_min.0;
    let mut replica = follower(1, &[]);
    assert!(grants_pre_vote(&mut replica, Instant(0)), "it has heard of none");
    let heartbeat = received_from(1, append_entries(1, Position::default(), &[], 0));
    replica.step(Instant(5), heartbeat, &mut Vec::new());
    assert!(!grants_pre_vote(&mut replica, Instant(5)));
    assert!(!grants_pre_vote(&mut replica, Instant(5 + timeout - 1)));
    assert!(grants_pre_vote(&mut replica, Instant(5 + timeout)));
    let mut incumbent = leader(1, &[]);
    assert!(!grants_pre_vote(&mut incumbent, Instant(9 * timeout)));
}

#[test]
fn a_pre_vote_counts_for_the_term_in_which_it_was_asked() {
    let parameters = Parameters { pre_vote: true, ..Parameters::default() };
    let mut replica = follower_with_parameters(3, &[], parameters);
    step(&mut replica, Input::Timer(Timer::Election));
    let pre_vote_grant = |asked| {
        let term = asked;
        let granted = true;
        let reply = RaftMessage::PreVoteReply { term, asked, granted };
        received_from(1, reply)
    };
    step(&mut replica, pre_vote_grant(2));
    assert_eq!((replica.role(), replica.term()), (Role::PreCandidate, 3));
    step(&mut replica, pre_vote_grant(3));
    assert_eq!((replica.role(), replica.term()), (Role::Candidate, 4));
}

#[test]
fn a_repeated_vote_waits_for_the_disk_as_the_first_does() {
    let mut replica = follower(0, &[]);
    for _ in 0..2 {
        let out = step(&mut replica, received_from(1, request_vote(1, Position::default())));
        let first_persist = out.iter().position(|effect| matches!(effect, Output::Persist(_)));
        let first_send = out.iter().position(|effect| matches!(effect, Output::Send { .. }));
        assert!(first_persist.is_some() && first_persist < first_send);
    }
    step(&mut replica, Input::Persisted { records: 2 });
    let out = step(&mut replica, received_from(1, request_vote(1, Position::default())));
    assert!(!out.iter().any(|effect| matches!(effect, Output::Persist(_))));
}

#[test]
fn a_follower_appends_only_after_a_matching_entry() {
    let conflict = |previous, term, first| Appended::Conflict { previous, term, first };
    let matched = |index| Appended::Matched { index };
    for (row, (terms, message, appended, terms_after)) in (0..).zip([
        (&[][..], append_entries(4, log_position(0, 0), &[4], 0), matched(1), &[4][..]),
        (&[1, 1], append_entries(4, log_position(1, 2), &[4], 0), matched(3), &[1, 1, 4]),
        (&[1, 2, 2], append_entries(4, log_position(1, 1), &[4], 0), matched(2), &[1, 4]),
        (&[1, 4, 4], append_entries(4, log_position(1, 1), &[4], 0), matched(2), &[1, 4, 4]),
        (&[1], append_entries(4, log_position(4, 5), &[4], 0), conflict(5, None, 2), &[1]),
        (
            &[1, 2, 2, 2],
            append_entries(4, log_position(4, 4), &[], 0),
            conflict(4, Some(2), 2),
            &[1, 2, 2, 2],
        ),
        (&[1], append_entries(3, log_position(1, 1), &[3], 0), Appended::Stale, &[1]),
    ]) {
        let mut replica = follower(4, terms);
        let out = step(&mut replica, received_from(1, message));
        assert_eq!(sent_messages(&out), [append_reply(4, appended)], "row {row}");
        assert_eq!(*replica.log(), log_with_terms(terms_after), "row {row}");
    }
}

#[test]
fn a_follower_commits_only_up_to_its_match_index() {
    let mut replica = follower(2, &[1, 1, 1]);
    step(&mut replica, received_from(1, append_entries(2, log_position(1, 1), &[], 3)));
    assert_eq!(replica.commit_index(), 1);
    step(&mut replica, received_from(1, append_entries(2, log_position(1, 1), &[2], 1)));
    step(&mut replica, received_from(1, append_entries(2, log_position(2, 2), &[], 2)));
    assert_eq!((replica.commit_index(), replica.last_applied()), (2, 2));
}

/// As in figure 8, an earlier term's entry on a majority is not committed until an entry of the current term is.
#[test]
fn an_entry_of_an_earlier_term_is_not_committed_by_counting_replicas() {
    let mut replica = leader(3, &[1, 2]);
    step(&mut replica, Input::Persisted { records: 1 });
    step(&mut replica, received_from(1, append_reply(4, Appended::Matched { index: 2 })));
    assert_eq!(replica.commit_index(), 0);
    step(&mut replica, received_from(1, append_reply(4, Appended::Matched { index: 3 })));
    assert_eq!(replica.commit_index(), 3);
}

/// A follower may have dropped entries that it confirmed in a past term.
#[test]
fn replies_from_an_earlier_term_are_ignored() {
    let mut replica = leader(3, &[1, 2]);
    step(&mut replica, Input::Persisted { records: 1 });
    let matched = Appended::Matched { index: 3 };
    step(&mut replica, received_from(1, append_reply(3, matched)));
    assert_eq!(replica.commit_index(), 0);
    step(&mut replica, received_from(1, append_reply(4, matched)));
    assert_eq!(replica.commit_index(), 3);
}

#[test]
fn a_leaders_own_copy_counts_once_it_is_durable() {
    let mut replica = leader(0, &[]);
    step(&mut replica, received_from(1, append_reply(1, Appended::Matched { index: 1 })));
    assert_eq!(replica.commit_index(), 0);
    step(&mut replica, Input::Persisted { records: 1 });
    assert_eq!(replica.commit_index(), 1);
    let mut replica = leader(0, &[]);
    for follower in [1, 2] {
        step(
            &mut replica,
            received_from(follower, append_reply(1, Appended::Matched { index: 1 })),
        );
    }
    assert_eq!(replica.commit_index(), 1, "two others are a majority too");
}

#[test]
fn a_leader_skips_a_whole_conflicting_term() {
    let conflict = |term, first| Appended::Conflict { previous: 6, term, first };
    for (appended, previous) in [
        (conflict(None, 4), log_position(4, 3)),
        (conflict(Some(2), 3), log_position(1, 2)),
        (conflict(Some(4), 4), log_position(4, 4)),
    ] {
        let mut replica = leader(6, &[1, 1, 4, 4, 6, 6]);
        let out = step(&mut replica, received_from(1, append_reply(7, appended)));
        let [RaftMessage::AppendEntries(append)] = &sent_messages(&out)[..] else {
            panic!("one message to the follower that refused");
        };
        assert_eq!(append.previous, previous);
    }
}

#[test]
fn a_stale_rejection_causes_no_retransmission() {
    let rejection = |previous, first| {
        let term = None;
        let conflict = Appended::Conflict { previous, term, first };
        received_from(1, append_reply(2, conflict))
    };
    let batch_starts = |out: &[TestEffect]| -> Vec<u64> {
        let start = |message: &RaftMessage<u32, Journal>| match message {
            RaftMessage::AppendEntries(append) => append.previous.index,
            other => panic!("a leader says {other:?}"),
        };
        sent_messages(out).iter().map(start).collect()
    };
    let mut probing_leader = leader(1, &[1; 5]);
    assert_eq!(batch_starts(&step(&mut probing_leader, rejection(5, 3))), [2]);
    let duplicate_resends = batch_starts(&step(&mut probing_leader, rejection(5, 3)));
    assert_eq!(duplicate_resends, [] as [u64; 0]);
    let mut matched_leader = leader(1, &[1; 5]);
    let match_reply = received_from(1, append_reply(2, Appended::Matched { index: 3 }));
    step(&mut matched_leader, match_reply);
    let stale_resends = batch_starts(&step(&mut matched_leader, rejection(3, 2)));
    assert!(stale_resends.is_empty(), "it has them");
    let resends = batch_starts(&step(&mut matched_leader, rejection(5, 2)));
    assert_eq!(resends, [3], "never what it is known to have");
    let refill = batch_starts(&step(&mut matched_leader, rejection(3, 1)));
    assert_eq!(refill, [0], "unless its log is empty, as after a disk loss");
}

#[test]
fn entries_are_sent_in_consecutive_bounded_batches() {
    let parameters = Parameters { max_batch: 2, ..Parameters::default() };
    let mut replica = into_leader(follower_with_parameters(1, &[1; 5], parameters));
    let conflict = Appended::Conflict { previous: 5, term: None, first: 1 };
    let mut sizes = Vec::new();
    let mut answer = conflict;
    while let [RaftMessage::AppendEntries(append)] =
        &sent_messages(&step(&mut replica, received_from(1, append_reply(2, answer))))[..]
    {
        sizes.push(append.entries.len());
        let index = append.previous.index + append.entries.len() as u64;
        answer = Appended::Matched { index };
    }
    assert_eq!(sizes, [2, 2, 2]);
}

#[test]
fn entries_are_batched_while_the_pipeline_is_full() {
    let parameters = Parameters { in_flight: 1, ..Parameters::default() };
    let mut replica = into_leader(follower_with_parameters(0, &[], parameters));
    let sizes = |out: &[TestEffect]| -> Vec<usize> {
        let size = |message: &RaftMessage<u32, Journal>| match message {
            RaftMessage::AppendEntries(append) => append.entries.len(),
            other => panic!("a leader says {other:?}"),
        };
        sent_messages(out).iter().map(size).collect()
    };
    let matched = |index| received_from(1, append_reply(1, Appended::Matched { index }));
    assert_eq!(sizes(&step(&mut replica, matched(1))), [] as [usize; 0]);
    let batches = (2..=5).map(|request| sizes(&step(&mut replica, write_request(request))));
    assert_eq!(batches.collect::<Vec<_>>(), [vec![1], vec![], vec![], vec![]]);
    assert_eq!(sizes(&step(&mut replica, matched(2))), [3]);
    // Heartbeats are still sent. The heartbeat to replica 2 carries all entries that it has not acknowledged.
    let heartbeat = step(&mut replica, Input::Timer(Timer::Heartbeat));
    assert_eq!(sizes(&heartbeat), [0, 5]);
    assert_eq!(sizes(&step(&mut replica, matched(5))), [] as [usize; 0]);
}
