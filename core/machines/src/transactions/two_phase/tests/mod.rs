//! A golden trace, lock waits, and exhaustive runs of a small group.

mod exhaustive;
mod specification;
mod three_phase;

use netsplit_base::machine;

use super::*;
use crate::transactions::saga::Command;
use std::sync::Arc;

const fn key(part: u32) -> BranchId {
    BranchId { transaction: 7, life: 0, part }
}

/// A transfer of 100 dollars from account 0 at participant 0 to account 1 at participant 1.
fn transfer() -> Arc<[(u32, Command)]> {
    Arc::new([(0, debit(0, 100)), (1, credit(1, 100))])
}

fn debit(account: u32, amount: u32) -> Command {
    Command::Debit { account, amount }
}

fn credit(account: u32, amount: u32) -> Command {
    Command::Credit { account, amount }
}

type TestOutput = CoordinatorOutput<Command, char>;

fn begin_input(request: char) -> CoordinatorInput<Command, char> {
    CoordinatorInput::Begin {
        request,
        transaction: 7,
        parts: transfer(),
        phases: CommitProtocol::Two,
    }
}

fn coordinator(
    incarnation: u32,
    log: &[CoordinatorRecord<Command>],
) -> (Coordinator<Command, char>, Vec<TestOutput>) {
    let mut out = Vec::new();
    let coordinator = Coordinator::recover(Timeouts::default(), incarnation, log, &mut out);
    (coordinator, out)
}

fn step_coordinator(
    coordinator: &mut Coordinator<Command, char>,
    input: CoordinatorInput<Command, char>,
) -> Vec<TestOutput> {
    let mut out = Vec::new();
    coordinator.step(input, &mut out);
    out
}

fn receive(answer: ParticipantReply) -> CoordinatorInput<Command, char> {
    let from = answer.key().part;
    CoordinatorInput::Received { from, answer }
}

fn send(message: CoordinatorRequest<Command>) -> TestOutput {
    let to = message.key().part;
    machine::Output::Send { to, message }
}

fn retry_timer(attempt: u32) -> TestOutput {
    let (min, max) = Timeouts::default().wait(attempt);
    machine::Output::SetTimer { timer: 7, min, max }
}

fn reply(request: char, answer: Decision) -> TestOutput {
    machine::Output::Reply { request, answer }
}

fn commit_record() -> CoordinatorRecord<Command> {
    CoordinatorRecord::Committed { transaction: 7, life: 0, parts: transfer() }
}

fn prepare(part: u32) -> CoordinatorRequest<Command> {
    let command = transfer()[part as usize].1;
    CoordinatorRequest::Prepare { key: key(part), command, peers: None }
}

#[test]
fn a_unanimous_yes_vote_commits_every_branch() {
    let (mut coordinator, _) = coordinator(0, &[]);
    let prepare_outputs = [send(prepare(0)), send(prepare(1)), retry_timer(1)];
    assert_eq!(step_coordinator(&mut coordinator, begin_input('a')), prepare_outputs);
    assert_eq!(step_coordinator(&mut coordinator, receive(ParticipantReply::Yes(key(1)))), []);
    assert_eq!(
        step_coordinator(&mut coordinator, receive(ParticipantReply::Yes(key(1)))),
        [],
        "twice"
    );
    let commit_outputs = [
        machine::Output::Persist(commit_record()),
        reply('a', Decision::Committed),
        send(CoordinatorRequest::Commit(key(0))),
        send(CoordinatorRequest::Commit(key(1))),
        retry_timer(1),
    ];
    assert_eq!(
        step_coordinator(&mut coordinator, receive(ParticipantReply::Yes(key(0)))),
        commit_outputs
    );
    assert_eq!(step_coordinator(&mut coordinator, receive(ParticipantReply::Done(key(0)))), []);
    let end_record = machine::Output::Persist(CoordinatorRecord::Ended { transaction: 7 });
    let final_outputs = [machine::Output::CancelTimer(7), end_record];
    assert_eq!(
        step_coordinator(&mut coordinator, receive(ParticipantReply::Done(key(1)))),
        final_outputs
    );
    assert_eq!(
        step_coordinator(&mut coordinator, begin_input('b')),
        [reply('b', Decision::Committed)]
    );
}

#[test]
fn one_no_vote_aborts_without_a_log_record() {
    let (mut coordinator, _) = coordinator(0, &[]);
    step_coordinator(&mut coordinator, begin_input('a'));
    step_coordinator(&mut coordinator, receive(ParticipantReply::Yes(key(0))));
    let abort_outputs = [
        machine::Output::CancelTimer(7),
        send(CoordinatorRequest::Abort(key(0))),
        send(CoordinatorRequest::Abort(key(1))),
        reply('a', Decision::Aborted),
    ];
    assert_eq!(
        step_coordinator(&mut coordinator, receive(ParticipantReply::No(key(1)))),
        abort_outputs
    );
    let late_vote_outputs =
        step_coordinator(&mut coordinator, receive(ParticipantReply::Yes(key(0))));
    assert_eq!(late_vote_outputs, [send(CoordinatorRequest::Abort(key(0)))]);
}

#[test]
fn a_vote_timeout_aborts_the_transaction() {
    let (mut coordinator, _) = coordinator(0, &[]);
    step_coordinator(&mut coordinator, begin_input('a'));
    let out = step_coordinator(&mut coordinator, CoordinatorInput::TimedOut(7));
    assert_eq!(out.last(), Some(&reply('a', Decision::Aborted)));
}

#[test]
fn a_transaction_missing_from_the_log_is_presumed_aborted() {
    let (mut undecided, out) = coordinator(1, &[]);
    assert_eq!(out, []);
    let inquiry = || receive(ParticipantReply::Ask(key(0)));
    assert_eq!(
        step_coordinator(&mut undecided, inquiry()),
        [send(CoordinatorRequest::Abort(key(0)))]
    );
    let (mut decided, out) = coordinator(1, &[commit_record()]);
    let resent_commits = [
        send(CoordinatorRequest::Commit(key(0))),
        send(CoordinatorRequest::Commit(key(1))),
        retry_timer(1),
    ];
    assert_eq!(out, resent_commits, "it tells them by itself");
    let responses = step_coordinator(&mut decided, inquiry());
    assert_eq!(responses.last(), Some(&send(CoordinatorRequest::Commit(key(0)))));
}

/// A participant with a hundred dollars on account 0.
fn participant(log: &[BranchRecord]) -> (Participant, Vec<ParticipantOutput>) {
    let mut out = Vec::new();
    let participant = Participant::recover(Timeouts::default(), &[(0, 100)], log, &mut out);
    (participant, out)
}

/// A participant's responses to a command.
fn deliver_command(
    participant: &mut Participant,
    order: CoordinatorRequest<Command>,
) -> Vec<ParticipantReply> {
    let mut out = Vec::new();
    let input = ParticipantInput::Received { from: 9, order, willing: true };
    participant.step(input, &mut out);
    responses_in(out)
}

fn responses_in(out: Vec<ParticipantOutput>) -> Vec<ParticipantReply> {
    let responses = out.into_iter().filter_map(|output| match output {
        machine::Output::Send { message: ParticipantMessage::Answer(answer), .. } => Some(answer),
        machine::Output::Send { .. }
        | machine::Output::Persist(_)
        | machine::Output::SetTimer { .. }
        | machine::Output::CancelTimer(_)
        | machine::Output::Reply { .. } => None,
    });
    responses.collect()
}

fn prepare_for(transaction: u64, command: Command) -> (BranchId, CoordinatorRequest<Command>) {
    let key = BranchId { transaction, ..key(0) };
    let peers = None;
    let prepare = CoordinatorRequest::Prepare { key, command, peers };
    (key, prepare)
}

#[test]
fn a_branch_waits_for_a_locked_account_until_the_decision() {
    let (mut participant, _) = participant(&[]);
    let [(first, prepare_first), (second, prepare_second), (third, prepare_third)] =
        [1, 2, 3].map(|transaction| prepare_for(transaction, debit(0, 60)));
    assert_eq!(deliver_command(&mut participant, prepare_first), [ParticipantReply::Yes(first)]);
    assert_eq!(deliver_command(&mut participant, prepare_second), []);
    assert_eq!(deliver_command(&mut participant, prepare_third), []);
    // After a debit of 60, the balance does not cover another 60.
    let responses =
        [ParticipantReply::Done(first), ParticipantReply::No(second), ParticipantReply::No(third)];
    assert_eq!(deliver_command(&mut participant, CoordinatorRequest::Commit(first)), responses);
    assert_eq!(participant.balance(0), Some(40));
    assert_eq!(
        deliver_command(&mut participant, CoordinatorRequest::Commit(first)),
        [ParticipantReply::Done(first)]
    );
    assert_eq!(participant.total(), 40, "once");
}

#[test]
fn an_abort_unlocks_the_account_for_its_waiters() {
    let (mut participant, _) = participant(&[]);
    let [(first, prepare_first), (second, prepare_second), (third, prepare_third)] =
        [1, 2, 3].map(|transaction| prepare_for(transaction, debit(0, 60)));
    for prepare in [prepare_first, prepare_second, prepare_third] {
        deliver_command(&mut participant, prepare);
    }
    assert_eq!(deliver_command(&mut participant, CoordinatorRequest::Abort(second)), []);
    assert_eq!(
        deliver_command(&mut participant, CoordinatorRequest::Abort(first)),
        [ParticipantReply::Yes(third)]
    );
    assert_eq!(participant.total(), 100);
}

#[test]
fn two_branches_of_one_transaction_may_share_an_account() {
    let (mut participant, _) = participant(&[]);
    let (other_key, other_prepare) = prepare_for(1, debit(0, 10));
    deliver_command(&mut participant, other_prepare);
    for part in [0, 1] {
        let prepare =
            CoordinatorRequest::Prepare { key: key(part), command: debit(0, 45), peers: None };
        assert_eq!(deliver_command(&mut participant, prepare), []);
    }
    let responses = [
        ParticipantReply::Done(other_key),
        ParticipantReply::Yes(key(0)),
        ParticipantReply::Yes(key(1)),
    ];
    assert_eq!(deliver_command(&mut participant, CoordinatorRequest::Commit(other_key)), responses);
    let overdraft = CoordinatorRequest::Prepare { key: key(2), command: debit(0, 1), peers: None };
    assert_eq!(
        deliver_command(&mut participant, overdraft),
        [ParticipantReply::No(key(2))],
        "no cover"
    );
}

#[test]
fn a_prepared_branch_and_its_lock_survive_a_crash() {
    let (key, prepare) = prepare_for(1, debit(0, 60));
    let mut out = Vec::new();
    let (mut before_crash, _) = participant(&[]);
    let input = ParticipantInput::Received { from: 9, order: prepare, willing: true };
    before_crash.step(input, &mut out);
    let log = out.iter().filter_map(|output| match output {
        machine::Output::Persist(record) => Some(*record),
        machine::Output::Send { .. }
        | machine::Output::SetTimer { .. }
        | machine::Output::CancelTimer(_)
        | machine::Output::Reply { .. } => None,
    });
    let (mut after_crash, out) = participant(&log.collect::<Vec<_>>());
    assert_eq!(responses_in(out), [ParticipantReply::Ask(key)]);
    let (_, other_prepare) = prepare_for(2, credit(0, 1));
    assert_eq!(deliver_command(&mut after_crash, other_prepare), [], "it is locked");
    assert_eq!(after_crash.in_doubt().collect::<Vec<_>>(), [key]);
}

#[test]
fn a_branch_that_votes_no_takes_no_lock() {
    let (mut participant, _) = participant(&[]);
    let (key, prepare) = prepare_for(1, debit(0, 60));
    let mut out = Vec::new();
    let input = ParticipantInput::Received { from: 9, order: prepare, willing: false };
    participant.step(input, &mut out);
    assert_eq!(responses_in(out), [ParticipantReply::No(key)]);
    assert_eq!(deliver_command(&mut participant, prepare), [ParticipantReply::Yes(key)]);
}
