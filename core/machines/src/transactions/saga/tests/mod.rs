//! Saga tests: golden traces, participant replies, every crash point, and random faults.

mod atomicity;
mod undo;
mod world;

use super::*;
use std::sync::Arc;

fn key(step: u32) -> IdempotencyKey {
    IdempotencyKey { saga: 7, step }
}

fn debit(account: u32, amount: u32) -> Command {
    Command::Debit { account, amount }
}

fn credit(account: u32, amount: u32) -> Command {
    Command::Credit { account, amount }
}

fn action_output(to: u32, step: u32, command: Command) -> Output<Command, char> {
    let message = SagaCommand::Act { key: key(step), command };
    Output::Send { to, message }
}

fn compensation_output(to: u32, step: u32, command: Command) -> Output<Command, char> {
    let message = SagaCommand::Compensate { key: key(step), command };
    Output::Send { to, message }
}

fn outcome_reply(outcome: SagaOutcome) -> Output<Command, char> {
    reply_output(SagaReply::Ended(outcome))
}

fn reply_output(answer: SagaReply) -> Output<Command, char> {
    let request = 'a';
    Output::Reply { request, answer }
}

/// The timer of the n-th attempt.
fn retry_timer(attempt: u32) -> Output<Command, char> {
    let min = SagaSettings::default().timeout * (1 << (attempt - 1));
    Output::SetTimer { timer: 7, min, max: min.scaled(1.5) }
}

fn orchestrator() -> Orchestrator<Command, char> {
    Orchestrator::recover(SagaSettings::default(), &[], &mut Vec::new())
}

fn step_orchestrator(
    orchestrator: &mut Orchestrator<Command, char>,
    input: Input<Command, char>,
) -> Vec<Output<Command, char>> {
    let mut out = Vec::new();
    orchestrator.step(input, &mut out);
    out
}

fn begin_input() -> Input<Command, char> {
    let steps = transfer((0, 0), (1, 1), 100);
    Input::Begin { request: 'a', saga: 7, steps }
}

fn begin_record() -> Record<Command> {
    let steps = transfer((0, 0), (1, 1), 100);
    Record::Begun { saga: 7, steps }
}

const FIRST_STEP_DONE: Record<Command> = Record::Done { saga: 7, step: 0 };

#[test]
fn a_transfer_debits_one_account_and_credits_the_other() {
    let mut orchestrator = orchestrator();
    let debit_outputs =
        [Output::Persist(begin_record()), action_output(0, 0, debit(0, 100)), retry_timer(1)];
    assert_eq!(step_orchestrator(&mut orchestrator, begin_input()), debit_outputs);
    let credit_outputs =
        [Output::Persist(FIRST_STEP_DONE), action_output(1, 1, credit(1, 100)), retry_timer(1)];
    let acted = |step| Input::Received(CommandReply::Acted(key(step)));
    assert_eq!(step_orchestrator(&mut orchestrator, acted(0)), credit_outputs);
    assert_eq!(step_orchestrator(&mut orchestrator, acted(0)), [], "twice");
    let last_record = Output::Persist(Record::Done { saga: 7, step: 1 });
    let final_outputs =
        [last_record.clone(), Output::CancelTimer(7), outcome_reply(SagaOutcome::Completed)];
    assert_eq!(step_orchestrator(&mut orchestrator, acted(1)), final_outputs);
    assert_eq!(
        step_orchestrator(&mut orchestrator, begin_input()),
        final_outputs,
        "the client asks again"
    );
}

#[test]
fn a_rejected_credit_refunds_the_debit() {
    let mut orchestrator = orchestrator();
    step_orchestrator(&mut orchestrator, begin_input());
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Acted(key(0))));
    let abort_record = Output::Persist(Record::Aborted { saga: 7, left: 1 });
    let rollback_outputs =
        [abort_record.clone(), compensation_output(0, 0, credit(0, 100)), retry_timer(1)];
    assert_eq!(
        step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Refused(key(1)))),
        rollback_outputs
    );
    let retry_outputs = [abort_record, compensation_output(0, 0, credit(0, 100)), retry_timer(2)];
    assert_eq!(step_orchestrator(&mut orchestrator, Input::TimedOut(7)), retry_outputs);
    let end_record = Output::Persist(Record::Compensated { saga: 7, step: 0 });
    let final_outputs =
        [end_record, Output::CancelTimer(7), outcome_reply(SagaOutcome::Compensated)];
    assert_eq!(
        step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Compensated(key(0)))),
        final_outputs
    );
    assert_eq!(
        step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Acted(key(1)))),
        [],
        "late"
    );
}

#[test]
fn a_step_that_stays_unanswered_is_compensated_too() {
    let mut orchestrator = orchestrator();
    step_orchestrator(&mut orchestrator, begin_input());
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Acted(key(0))));
    for attempt in 2..=5 {
        let retry_outputs = [
            Output::Persist(FIRST_STEP_DONE),
            action_output(1, 1, credit(1, 100)),
            retry_timer(attempt),
        ];
        assert_eq!(step_orchestrator(&mut orchestrator, Input::TimedOut(7)), retry_outputs);
    }
    let abort_record = Output::Persist(Record::Aborted { saga: 7, left: 2 });
    let rollback_outputs = [abort_record, compensation_output(1, 1, debit(1, 100)), retry_timer(1)];
    assert_eq!(step_orchestrator(&mut orchestrator, Input::TimedOut(7)), rollback_outputs);
}

#[test]
fn a_saga_that_times_out_aborts_once() {
    let mut orchestrator = orchestrator();
    step_orchestrator(&mut orchestrator, begin_input());
    let abort_record = Output::Persist(Record::Aborted { saga: 7, left: 1 });
    let rollback_outputs =
        [abort_record, compensation_output(0, 0, credit(0, 100)), retry_timer(1)];
    assert_eq!(step_orchestrator(&mut orchestrator, Input::Overdue(7)), rollback_outputs);
    assert_eq!(step_orchestrator(&mut orchestrator, Input::Overdue(7)), []);
}

#[test]
fn parallel_steps_start_together_and_a_rejected_one_is_not_compensated() {
    let mut orchestrator = orchestrator();
    let steps = transfer((0, 0), (1, 1), 100);
    let make_parallel =
        |(index, step): (usize, &Step<Command>)| Step { joined: index == 1, ..*step };
    let steps: Arc<[_]> = steps.iter().enumerate().map(make_parallel).collect();
    let input = Input::Begin { request: 'a', saga: 7, steps };
    let send_debit = action_output(0, 0, debit(0, 100));
    let send_credit = action_output(1, 1, credit(1, 100));
    assert_eq!(
        step_orchestrator(&mut orchestrator, input)[1..],
        [send_debit, send_credit.clone(), retry_timer(1)]
    );
    assert_eq!(
        step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Acted(key(0)))),
        []
    );
    assert!(
        !orchestrator.awaits(CommandReply::Acted(key(0)))
            && orchestrator.awaits(CommandReply::Acted(key(1)))
    );
    assert_eq!(
        step_orchestrator(&mut orchestrator, Input::TimedOut(7))[1..],
        [send_credit, retry_timer(2)]
    );
    let rollback_outputs = [
        Output::Persist(Record::Aborted { saga: 7, left: 1 }),
        compensation_output(0, 0, credit(0, 100)),
        retry_timer(1),
    ];
    assert_eq!(
        step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Refused(key(1)))),
        rollback_outputs
    );
    let compensated = |step| Input::Received(CommandReply::Compensated(key(step)));
    let record = Record::Compensated { saga: 7, step: 0 };
    assert_eq!(step_orchestrator(&mut orchestrator, compensated(0))[0], Output::Persist(record));
}

#[test]
fn an_abandoned_compensation_resumes_when_the_client_retries() {
    let settings = SagaSettings { compensations: Some(2), ..SagaSettings::default() };
    let mut orchestrator = Orchestrator::recover(settings, &[], &mut Vec::new());
    step_orchestrator(&mut orchestrator, begin_input());
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Acted(key(0))));
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Refused(key(1))));
    step_orchestrator(&mut orchestrator, Input::TimedOut(7));
    let give_up_outputs = [Output::CancelTimer(7), reply_output(SagaReply::GivenUp)];
    assert_eq!(step_orchestrator(&mut orchestrator, Input::TimedOut(7)), give_up_outputs);
    assert!(orchestrator.state(7).given_up);
    let abort_record = Output::Persist(Record::Aborted { saga: 7, left: 1 });
    let retry_outputs = [abort_record, compensation_output(0, 0, credit(0, 100)), retry_timer(1)];
    assert_eq!(step_orchestrator(&mut orchestrator, begin_input()), retry_outputs);
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Compensated(key(0))));
    assert_eq!(
        orchestrator.state(7).phase,
        Some(Phase::Ended(SagaOutcome::Compensated)),
        "it was delivered after all"
    );
}

#[test]
fn a_client_retry_sends_no_second_command() {
    let mut orchestrator = orchestrator();
    step_orchestrator(&mut orchestrator, begin_input());
    assert_eq!(step_orchestrator(&mut orchestrator, begin_input()), [], "acting");
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Acted(key(0))));
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Refused(key(1))));
    assert_eq!(step_orchestrator(&mut orchestrator, begin_input()), [], "compensating");
    assert!(!orchestrator.state(7).given_up);
}

#[test]
fn a_report_for_another_step_is_ignored() {
    let mut orchestrator = orchestrator();
    step_orchestrator(&mut orchestrator, begin_input());
    step_orchestrator(&mut orchestrator, Input::Received(CommandReply::Acted(key(0))));
    let acting = Some(Phase::Acting { step: 1 });
    for report in [CommandReply::Acted(key(0)), CommandReply::Refused(key(0))] {
        assert_eq!(step_orchestrator(&mut orchestrator, Input::Received(report)), [], "{report:?}");
        assert_eq!(orchestrator.state(7).phase, acting);
    }
    (1..=5).for_each(|_| drop(step_orchestrator(&mut orchestrator, Input::TimedOut(7))));
    let compensating = Some(Phase::Compensating { left: 2 });
    assert_eq!(orchestrator.state(7).phase, compensating);
    let premature_report = Input::Received(CommandReply::Compensated(key(0)));
    assert_eq!(step_orchestrator(&mut orchestrator, premature_report), []);
    assert_eq!(orchestrator.state(7).phase, compensating);
}

#[test]
fn a_started_saga_exposes_its_steps() {
    let mut orchestrator = orchestrator();
    assert_eq!(orchestrator.steps(7), None);
    step_orchestrator(&mut orchestrator, begin_input());
    assert_eq!(orchestrator.steps(7), Some(&*transfer((0, 0), (1, 1), 100)));
    let phases: Vec<_> = orchestrator.phases().collect();
    assert_eq!(phases, [(7, Phase::Acting { step: 0 })]);
}

#[test]
fn new_settings_apply_from_the_next_command() {
    let mut orchestrator = orchestrator();
    step_orchestrator(&mut orchestrator, begin_input());
    orchestrator.configure(SagaSettings { attempts: 1, ..SagaSettings::default() });
    step_orchestrator(&mut orchestrator, Input::TimedOut(7));
    assert_eq!(orchestrator.state(7).phase, Some(Phase::Compensating { left: 1 }));
}

#[test]
fn an_outcome_must_agree_with_every_step() {
    use Effect::{Acted, Compensated, Refused};
    for (effects, completed, compensated) in [
        ([Some(Acted), Some(Acted)], true, false),
        ([Some(Acted), Some(Refused)], false, false),
        ([Some(Acted), None], false, false),
        ([Some(Compensated), Some(Refused)], false, true),
        ([Some(Refused), None], false, true),
    ] {
        assert_eq!(SagaOutcome::Completed.agrees_with(effects), completed);
        assert_eq!(SagaOutcome::Compensated.agrees_with(effects), compensated);
    }
}

#[test]
fn a_rejection_by_a_participant_is_final() {
    let debit_command = SagaCommand::Act { key: key(0), command: debit(0, 100) };
    let mut participant = Participant::recover(&[(0, 1_000)], &[]);
    let mut out = Vec::new();
    participant.step(3, debit_command, false, &mut out);
    participant.step(3, debit_command, true, &mut out);
    let is_rejection = |output: &ParticipantOutput| matches!(output, ParticipantOutput::Send { message, .. } if *message == CommandReply::Refused(key(0)));
    assert_eq!(out.iter().filter(|output| is_rejection(output)).count(), 2);
    assert_eq!(participant.balance(0), Some(1_000));
}

#[test]
fn recovery_resumes_from_the_log() {
    let aborted = Record::Aborted { saga: 7, left: 2 };
    let compensated = Record::Compensated { saga: 7, step: 1 };
    let compensated_record = Record::Compensated { saga: 7, step: 0 };
    for (log, next_command) in [
        (vec![], None),
        (vec![begin_record()], Some(action_output(0, 0, debit(0, 100)))),
        (vec![begin_record(), begin_record()], Some(action_output(0, 0, debit(0, 100)))),
        (vec![begin_record(), FIRST_STEP_DONE], Some(action_output(1, 1, credit(1, 100)))),
        (
            vec![begin_record(), FIRST_STEP_DONE, aborted.clone()],
            Some(compensation_output(1, 1, debit(1, 100))),
        ),
        (vec![begin_record(), FIRST_STEP_DONE, aborted, compensated, compensated_record], None),
    ] {
        let mut out = Vec::new();
        Orchestrator::<Command, char>::recover(SagaSettings::default(), &log, &mut out);
        assert_eq!(out.first(), next_command.as_ref(), "{log:?}");
    }
}

#[test]
fn a_participant_applies_each_command_once_in_any_order() {
    let act = SagaCommand::Act { key: key(0), command: debit(0, 100) };
    let compensate = SagaCommand::Compensate { key: key(0), command: credit(0, 100) };
    let overdraft = SagaCommand::Act { key: key(0), command: debit(0, 1_001) };
    let unknown_account = SagaCommand::Act { key: key(0), command: credit(9, 100) };
    let acted = CommandReply::Acted(key(0));
    let refused = CommandReply::Refused(key(0));
    let compensated = CommandReply::Compensated(key(0));
    for (orders, reports, balance) in [
        (vec![act, act], vec![acted, acted], 900),
        (vec![act, compensate, compensate], vec![acted, compensated, compensated], 1_000),
        (vec![act, compensate, act], vec![acted, compensated, refused], 1_000),
        (vec![compensate, act], vec![compensated, refused], 1_000),
        (vec![overdraft, act, compensate], vec![refused, refused, compensated], 1_000),
        (vec![unknown_account], vec![refused], 1_000),
    ] {
        let mut participant = Participant::recover(&[(0, 1_000)], &[]);
        let mut out = Vec::new();
        for order in &orders {
            participant.step(3, *order, true, &mut out);
        }
        let mut log = Vec::new();
        let mut sent_reports = Vec::new();
        for output in out {
            match output {
                ParticipantOutput::Persist(entry) => log.push(entry),
                ParticipantOutput::Send { message, .. } => sent_reports.push(message),
                ParticipantOutput::SetTimer { .. }
                | ParticipantOutput::CancelTimer(())
                | ParticipantOutput::Reply { .. } => panic!("a participant only answers"),
            }
        }
        assert_eq!(sent_reports, reports, "{orders:?}");
        assert_eq!(participant.balance(0), Some(balance), "{orders:?}");
        assert_eq!(Participant::recover(&[(0, 1_000)], &log), participant);
    }
}

#[test]
fn only_an_ended_saga_can_be_removed() {
    let mut out = Vec::new();
    let mut orchestrator = Orchestrator::recover(SagaSettings::default(), &[], &mut out);
    let steps = Arc::new([debit(0, 5).at(0)]);
    orchestrator.step(Input::Begin { request: (), saga: 7, steps }, &mut out);
    assert_eq!(orchestrator.remove_ended(7), None);
    orchestrator.step(Input::Received(CommandReply::Acted(key(0))), &mut out);
    assert_eq!(orchestrator.remove_ended(7), Some(SagaOutcome::Completed));

    out.clear();
    orchestrator.step(Input::Received(CommandReply::Acted(key(0))), &mut out);
    orchestrator.step(Input::TimedOut(7), &mut out);
    assert_eq!((out.len(), orchestrator.phases().count()), (0, 0));
}
