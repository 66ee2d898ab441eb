//! Session guarantees: a read waits for the session's last seen version, and a write supersedes it.

use super::*;

#[test]
fn a_read_waits_for_the_session_version() {
    let settings = QuorumSettings { read: 1, read_repair: false, ..QuorumSettings::default() };
    let mut process = process(settings);
    let read = Input::Read { request: 'a', key: 7, seen: 2 };
    step(&mut process, 5, read);
    let read_response = |copy| QuorumMessage::Value { round: ROUND, copy };
    assert_eq!(step(&mut process, 6, received_from(1, read_response(None))), []);
    assert_eq!(step(&mut process, 7, received_from(2, read_response(Some(versioned(1, 41))))), []);
    let session_copy = Some(versioned(2, 42));
    let expected =
        [reply(QuorumReply::Value(session_copy)), Output::CancelTimer(Timer::GiveUp(ROUND))];
    assert_eq!(step(&mut process, 8, received_from(0, read_response(session_copy))), expected);
}

#[test]
fn a_write_is_newer_than_the_session_version_despite_clock_skew() {
    for read_before_write in [false, true] {
        let settings = QuorumSettings { read: 1, read_before_write, ..QuorumSettings::default() };
        let mut process = process(settings);
        let write = Input::Write { request: 'a', key: 7, value: 42, seen: 9_000_000 };
        let mut out = step(&mut process, 5, write);
        if read_before_write {
            let round = ROUND;
            let copy = Some(versioned(1, 41));
            out = step(&mut process, 6, received_from(1, QuorumMessage::Value { round, copy }));
        }
        let write = QuorumMessage::Write { round: ROUND, key: 7, copy: versioned(9_000_001, 42) };
        assert!(out.contains(&send(0, write)), "{out:?}");
    }
}
