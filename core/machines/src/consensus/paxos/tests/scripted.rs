//! Scripted tests of one process in a group of three: proposing, backing off and learning.

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::{Process, parameters, proposal};
use crate::consensus::ClientCommand;
use crate::consensus::paxos::{Ballot, Input, PaxosMessage, Record, Timer};

fn step(process: &mut Process, input: Input<u32, (), u32>) -> super::Outputs {
    let mut out = Vec::new();
    process.step(input, &mut out);
    out
}

fn receive(process: &mut Process, from: u32, message: PaxosMessage<u32>) -> super::Outputs {
    step(process, Input::Received { from, message })
}

fn submit(process: &mut Process, request: u32) -> super::Outputs {
    let command = ClientCommand::Execute { stamp: None, command: request };
    step(process, Input::Request { request, command })
}

const fn ballot(round: u64, proposer: u32) -> Ballot {
    Ballot { round, proposer }
}

/// The minimum and maximum delay of the last `SetTimer` output, if any.
fn timer_range(out: &super::Outputs) -> Option<(Span, Span)> {
    out.iter().rev().find_map(|effect| match effect {
        Output::SetTimer { min, max, .. } => Some((*min, *max)),
        Output::Send { .. }
        | Output::Persist(_)
        | Output::CancelTimer(_)
        | Output::Reply { .. } => None,
    })
}

fn promise(ballot: Ballot) -> PaxosMessage<u32> {
    PaxosMessage::Promise { decree: 1, ballot, accepted: None }
}

#[test]
fn a_ballot_is_sent_only_once_it_is_durable() {
    let mut process = Process::recover(0, parameters(3, 0), &[]);
    let out = submit(&mut process, 7);
    let promise_record = Record::Promised { decree: 1, ballot: ballot(1, 0) };
    assert_eq!(out[0], Output::Persist(promise_record));
    let sends = out.iter().filter(|effect| matches!(effect, Output::Send { .. }));
    assert_eq!(sends.count(), 3);
}

/// The process may have proposed another value in the old ballot before it crashed.
#[test]
fn a_ballot_from_before_a_restart_proposes_nothing() {
    let old_ballot = ballot(1, 0);
    let record = Record::Promised { decree: 1, ballot: old_ballot };
    let mut process = Process::recover(0, parameters(3, 0), &[record]);
    for from in [1, 2] {
        assert_eq!(receive(&mut process, from, promise(old_ballot)), []);
    }
    submit(&mut process, 7);
    assert_eq!(process.ballot(), ballot(2, 0));
}

#[test]
fn a_proposer_backs_off_when_a_majority_refuses_it() {
    let mut process = Process::recover(3, parameters(3, 1), &[]);
    submit(&mut process, 7);
    let rejection =
        PaxosMessage::Refused { decree: 1, ballot: ballot(1, 3), promised: ballot(4, 5) };
    assert_eq!(timer_range(&receive(&mut process, 0, rejection.clone())), None);
    assert_eq!(timer_range(&receive(&mut process, 0, rejection.clone())), None);
    let out = receive(&mut process, 2, rejection.clone());
    assert_eq!(timer_range(&out), Some((Span::ZERO, parameters(3, 1).backoff)));
    assert_eq!(receive(&mut process, 1, rejection), [], "it has given up");
    step(&mut process, Input::Timer(Timer::Ballot));
    assert_eq!(process.ballot(), ballot(5, 3), "above all that it heard of");
}

#[test]
fn an_acceptor_that_promises_another_ballot_gives_up_its_own() {
    let mut process = Process::recover(0, parameters(3, 0), &[]);
    submit(&mut process, 7);
    let prepare = PaxosMessage::Prepare { decree: 1, ballot: ballot(1, 2) };
    let out = receive(&mut process, 2, prepare);
    assert_eq!(timer_range(&out), Some((Span::ZERO, parameters(3, 0).backoff)));
    assert_eq!(receive(&mut process, 1, promise(ballot(1, 0))), []);
}

#[test]
fn a_lagging_process_catches_up_in_order() {
    let mut process = Process::recover(0, parameters(3, 0), &[]);
    let decided_message = |first, values: &[u32]| PaxosMessage::Decided {
        first,
        values: values.iter().map(|value| proposal(*value)).collect(),
    };
    let out = receive(&mut process, 1, decided_message(3, &[13]));
    let catch_up_request = Output::Send { to: 1, message: PaxosMessage::Ask { first: 1 } };
    assert_eq!((out, process.chosen().len()), (vec![catch_up_request], 0));
    receive(&mut process, 1, decided_message(1, &[11, 12]));
    receive(&mut process, 1, decided_message(2, &[12, 13]));
    assert_eq!(process.state().0, [11, 12, 13]);
    let out = receive(&mut process, 2, PaxosMessage::Ask { first: 2 });
    let catch_up_reply = Output::Send { to: 2, message: decided_message(2, &[12, 13]) };
    assert_eq!(out, [catch_up_reply]);
}
