//! Golden traces, consistency guarantees under faults, and published rates of staleness.

mod consistency;
mod exhaustive;
mod harness;
mod sessions;
mod sloppy;
mod staleness;
mod variants;

use super::*;
use harness::{Cluster, CompletedOperation, first_inversion};

const ROUND: Round = Round { incarnation: 0, number: 0 };

fn process(settings: QuorumSettings) -> Quorum<char> {
    Quorum::recover(settings, 0, 0, &[])
}

fn step(process: &mut Quorum<char>, millis: u64, input: Input<char>) -> Vec<Output<char>> {
    let mut out = Vec::new();
    process.step(Instant(millis * 1_000_000), input, &mut out);
    out
}

fn received_from(from: u32, message: QuorumMessage) -> Input<char> {
    Input::Received { from, message }
}

fn versioned(timestamp: u64, value: u32) -> Versioned {
    let version = Version { timestamp, coordinator: 0, round: ROUND };
    Versioned { version, value }
}

fn send(to: u32, message: QuorumMessage) -> Output<char> {
    Output::Send { to, message }
}

fn timeout_timer(settings: QuorumSettings) -> Output<char> {
    let (min, max) = (settings.timeout, settings.timeout);
    Output::SetTimer { timer: Timer::GiveUp(ROUND), min, max }
}

fn reply(answer: QuorumReply) -> Output<char> {
    let request = 'a';
    Output::Reply { request, answer }
}

#[test]
fn a_write_is_confirmed_by_w_replicas() {
    let settings = QuorumSettings::default();
    let mut process = process(settings);
    let out = step(&mut process, 5, Input::Write { request: 'a', key: 7, value: 42, seen: 0 });
    let copy = versioned(5_000_000, 42);
    let write = QuorumMessage::Write { round: ROUND, key: 7, copy };
    let expected = [timeout_timer(settings), send(0, write), send(1, write), send(2, write)];
    assert_eq!(out, expected);
    let ack = QuorumMessage::Written { round: ROUND };
    assert_eq!(step(&mut process, 6, received_from(1, ack)), []);
    assert_eq!(step(&mut process, 7, received_from(1, ack)), [], "twice the same replica");
    let completion =
        [reply(QuorumReply::Written(copy.version)), Output::CancelTimer(Timer::GiveUp(ROUND))];
    assert_eq!(step(&mut process, 8, received_from(2, ack)), completion);
    assert_eq!(step(&mut process, 9, received_from(0, ack)), [], "late");
    assert_eq!(process.under_way(), 0);
}

#[test]
fn a_read_answers_with_the_newest_and_repairs_the_others() {
    let settings = QuorumSettings::default();
    let mut process = process(settings);
    let out = step(&mut process, 5, Input::Read { request: 'a', key: 7, seen: 0 });
    let read = QuorumMessage::Read { round: ROUND, key: 7 };
    assert_eq!(out, [timeout_timer(settings), send(0, read), send(1, read), send(2, read)]);
    let read_response = |copy| QuorumMessage::Value { round: ROUND, copy };
    assert_eq!(step(&mut process, 6, received_from(0, read_response(None))), []);
    let (old, new) = (versioned(1, 41), versioned(2, 42));
    let repair = |to, copy| send(to, QuorumMessage::Write { round: ROUND, key: 7, copy });
    let reply_and_repair = [reply(QuorumReply::Value(Some(old))), repair(0, old)];
    assert_eq!(step(&mut process, 7, received_from(1, read_response(Some(old)))), reply_and_repair);
    let repairs = [repair(0, new), repair(1, new), Output::CancelTimer(Timer::GiveUp(ROUND))];
    assert_eq!(step(&mut process, 8, received_from(2, read_response(Some(new)))), repairs);
}

#[test]
fn a_replica_is_repaired_only_once() {
    let mut process = process(QuorumSettings::default());
    step(&mut process, 5, Input::Read { request: 'a', key: 7, seen: 0 });
    let read_response = |copy| QuorumMessage::Value { round: ROUND, copy };
    let new_version = Some(versioned(2, 42));
    step(&mut process, 6, received_from(0, read_response(None)));
    assert_eq!(
        step(&mut process, 7, received_from(1, read_response(new_version))).len(),
        2,
        "the answer and a repair"
    );
    assert_eq!(
        step(&mut process, 8, received_from(0, read_response(None))),
        [],
        "twice the same replica"
    );
    assert_eq!(
        step(&mut process, 9, received_from(2, read_response(new_version))),
        [Output::CancelTimer(Timer::GiveUp(ROUND))]
    );
}

#[test]
fn a_read_that_writes_back_waits_for_w_replicas() {
    let settings = QuorumSettings { write_back: true, ..QuorumSettings::default() };
    let mut process = process(settings);
    step(&mut process, 5, Input::Read { request: 'a', key: 7, seen: 0 });
    let read_response = |copy| QuorumMessage::Value { round: ROUND, copy };
    let new_version = versioned(2, 42);
    step(&mut process, 6, received_from(1, read_response(Some(new_version))));
    let write_back_to =
        |to| send(to, QuorumMessage::Write { round: ROUND, key: 7, copy: new_version });
    assert_eq!(
        step(&mut process, 7, received_from(2, read_response(None))),
        [write_back_to(0), write_back_to(2)]
    );
    let out = step(&mut process, 8, received_from(2, QuorumMessage::Written { round: ROUND }));
    assert_eq!(
        out,
        [reply(QuorumReply::Value(Some(new_version))), Output::CancelTimer(Timer::GiveUp(ROUND))]
    );
}

#[test]
fn a_read_skips_write_back_if_w_replicas_have_the_version() {
    let settings =
        QuorumSettings { write_back: true, read_repair: false, ..QuorumSettings::default() };
    let mut process = process(settings);
    step(&mut process, 5, Input::Read { request: 'a', key: 7, seen: 0 });
    let new_version = Some(versioned(2, 42));
    let read_response = QuorumMessage::Value { round: ROUND, copy: new_version };
    step(&mut process, 6, received_from(1, read_response));
    let out = step(&mut process, 7, received_from(2, read_response));
    assert_eq!(
        out,
        [reply(QuorumReply::Value(new_version)), Output::CancelTimer(Timer::GiveUp(ROUND))]
    );
}

#[test]
fn read_before_write_orders_versions_despite_clock_skew() {
    let settings = QuorumSettings { read_before_write: true, ..QuorumSettings::default() };
    let mut process = process(settings);
    let out = step(&mut process, 0, Input::Write { request: 'a', key: 7, value: 42, seen: 0 });
    assert_eq!(out[1], send(0, QuorumMessage::Read { round: ROUND, key: 7 }));
    let read_response = |copy| QuorumMessage::Value { round: ROUND, copy };
    step(&mut process, 0, received_from(1, read_response(Some(versioned(900, 41)))));
    let out = step(&mut process, 0, received_from(2, read_response(None)));
    let write = QuorumMessage::Write { round: ROUND, key: 7, copy: versioned(901, 42) };
    assert_eq!(out, [send(0, write), send(1, write), send(2, write)]);
}

#[test]
fn a_missed_quorum_reports_the_number_of_responses() {
    let mut process = process(QuorumSettings::default());
    step(&mut process, 0, Input::Write { request: 'a', key: 7, value: 42, seen: 0 });
    step(&mut process, 1, received_from(1, QuorumMessage::Written { round: ROUND }));
    let unavailable = QuorumReply::Unavailable { answered: 1, needed: 2 };
    assert_eq!(step(&mut process, 1_000, Input::Timer(Timer::GiveUp(ROUND))), [reply(unavailable)]);
    assert_eq!(step(&mut process, 1_001, Input::Timer(Timer::GiveUp(ROUND))), []);
}

#[test]
fn a_replica_responds_only_with_durable_versions() {
    let mut process = process(QuorumSettings::default());
    let (old, new) = (versioned(1, 41), versioned(2, 42));
    let write = |copy| received_from(1, QuorumMessage::Write { round: ROUND, key: 7, copy });
    let persist = Output::Persist(Record::Copy { key: 7, copy: new });
    let ack = send(1, QuorumMessage::Written { round: ROUND });
    assert_eq!(step(&mut process, 0, write(new)), [persist.clone(), ack.clone()]);
    let persist_and_ack = [persist.clone(), ack.clone()];
    assert_eq!(
        step(&mut process, 0, write(old)),
        persist_and_ack,
        "the newer one is not on disk yet"
    );
    let read = received_from(2, QuorumMessage::Read { round: ROUND, key: 7 });
    let read_response = send(2, QuorumMessage::Value { round: ROUND, copy: Some(new) });
    assert_eq!(step(&mut process, 0, read), [persist, read_response.clone()]);
    step(&mut process, 1, Input::Synced { records: 3 });
    assert_eq!(step(&mut process, 1, read), [read_response]);
    assert_eq!(step(&mut process, 1, write(old)), [ack]);
    let log = [Record::Copy { key: 7, copy: new }, Record::Copy { key: 7, copy: old }];
    assert_eq!(Quorum::<char>::recover(QuorumSettings::default(), 0, 1, &log).copy(7), Some(new));
}

/// A write of a key, as a replica receives it.
fn replica_write(key: u32, copy: Versioned) -> Input<char> {
    let round = ROUND;
    received_from(1, QuorumMessage::Write { round, key, copy })
}

#[test]
fn records_become_durable_in_write_order() {
    let mut process = process(QuorumSettings::default());
    let (first, second) = (versioned(1, 41), versioned(2, 42));
    step(&mut process, 0, replica_write(7, first));
    step(&mut process, 0, replica_write(8, second));
    step(&mut process, 1, Input::Synced { records: 1 });
    let read = |key| received_from(2, QuorumMessage::Read { round: ROUND, key });
    let value = |copy| {
        let round = ROUND;
        let copy = Some(copy);
        send(2, QuorumMessage::Value { round, copy })
    };
    assert_eq!(step(&mut process, 1, read(7)), [value(first)]);
    let persist = Output::Persist(Record::Copy { key: 8, copy: second });
    assert_eq!(step(&mut process, 1, read(8)), [persist, value(second)]);
}

#[test]
fn a_duplicate_version_is_not_persisted_again() {
    let mut process = process(QuorumSettings::default());
    step(&mut process, 0, replica_write(7, versioned(1, 41)));
    step(&mut process, 1, Input::Synced { records: 1 });
    let ack = send(1, QuorumMessage::Written { round: ROUND });
    assert_eq!(step(&mut process, 1, replica_write(7, versioned(1, 41))), [ack]);
}

#[test]
fn a_replica_has_the_newest_copy_of_each_key() {
    let mut process = process(QuorumSettings::default());
    assert_eq!(process.keys(), 0);
    for (key, copy) in [(7, versioned(1, 41)), (8, versioned(1, 43)), (7, versioned(2, 42))] {
        step(&mut process, 0, replica_write(key, copy));
    }
    let copies: Vec<_> = process.copies().collect();
    assert_eq!(copies, [(7, versioned(2, 42)), (8, versioned(1, 43))]);
    assert_eq!(process.keys(), 2);
}

/// Timestamps that a process gives to writes requested at these moments.
fn assign_write_timestamps(process: &mut Quorum<char>, millis: &[u64]) -> Vec<u64> {
    let mut assigned = Vec::new();
    for time_ms in millis {
        let request = 'a';
        let key = 7;
        let value = 42;
        let input = Input::Write { request, key, value, seen: 0 };
        assigned.extend(step(process, *time_ms, input).iter().find_map(|output| match output {
            Output::Send { message: QuorumMessage::Write { copy, .. }, .. } => {
                Some(copy.version.timestamp)
            }
            Output::Send { .. }
            | Output::Persist(_)
            | Output::SetTimer { .. }
            | Output::CancelTimer(_)
            | Output::Reply { .. } => None,
        }));
    }
    assigned
}

#[test]
fn write_timestamps_increase_even_if_the_clock_stalls_or_goes_back() {
    let timestamps =
        assign_write_timestamps(&mut process(QuorumSettings::default()), &[5, 5, 3, 6]);
    assert_eq!(timestamps, [5_000_000, 5_000_001, 5_000_002, 6_000_000]);
}

#[test]
fn new_settings_apply_from_the_next_operation() {
    let mut process = process(QuorumSettings::default());
    assert_eq!(process.under_way(), 0);
    assign_write_timestamps(&mut process, &[0]);
    process.configure(QuorumSettings { write: 1, ..QuorumSettings::default() });
    assign_write_timestamps(&mut process, &[0]);
    assert_eq!(process.under_way(), 2);
    let ack = |number| {
        let round = Round { number, ..ROUND };
        received_from(1, QuorumMessage::Written { round })
    };
    assert_eq!(step(&mut process, 1, ack(0)), [], "W is 2");
    assert_eq!(step(&mut process, 1, ack(1)).len(), 2, "W is 1");
    assert_eq!(process.under_way(), 1);
}

const SEEDS: u64 = 150;
