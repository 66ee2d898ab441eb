//! Tests that each Raft safety invariant detects a history constructed to violate it.

use netsplit_base::time::Instant;
use netsplit_engine::protocols::LogEntry;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_scenario::stores::leadership::invariants::{InvariantChecker, ViolationKind};

fn became_leader(term: u32) -> Observed {
    role_change(ReplicaRole::Leader, term)
}

fn role_change(role: ReplicaRole, term: u32) -> Observed {
    Observed::Became { role, term }
}

fn appended(index: u32, term: u32, value: u32) -> Observed {
    Observed::Appended { index, term, key: 1, value }
}

const fn applied(index: u32) -> Observed {
    Observed::Applied { index }
}

/// Checks a history of three replicas, which run as processes 10 to 12.
fn check_history(events: &[(u32, Observed)]) -> InvariantChecker {
    let observation = |(index, (replica, what)): (usize, &(u32, Observed))| Observation {
        at: Instant(index as u64),
        process: 10 + replica,
        what: *what,
    };
    let observations: Vec<_> = events.iter().enumerate().map(observation).collect();
    InvariantChecker::of(10, 3, &observations)
}

/// Returns whether each invariant is violated, in this order: election safety, log matching, leader completeness, state machine safety.
fn violations(checker: &InvariantChecker) -> [bool; 4] {
    [
        checker.election_safety(),
        checker.log_matching(),
        checker.leader_completeness(),
        checker.state_machine_safety(),
    ]
    .map(|finding| finding.broken.is_some())
}

/// Replica 0 leads term 1 and commits two writes with replica 1.
fn base_history() -> Vec<(u32, Observed)> {
    vec![
        (0, became_leader(1)),
        (0, appended(1, 1, 7)),
        (1, appended(1, 1, 7)),
        (0, appended(2, 1, 8)),
        (1, appended(2, 1, 8)),
        (0, applied(2)),
        (1, applied(1)),
    ]
}

fn violations_after(extra_events: &[(u32, Observed)]) -> [bool; 4] {
    violations(&check_history(&[base_history(), extra_events.to_vec()].concat()))
}

#[test]
fn a_legal_history_violates_no_invariant() {
    let handover = [(1, became_leader(2)), (1, appended(3, 2, 0)), (1, applied(2))];
    assert_eq!(violations_after(&handover), [false; 4]);
}

#[test]
fn two_leaders_of_one_term_break_election_safety() {
    let history = [(0, became_leader(3)), (1, became_leader(4)), (2, became_leader(3))];
    let checker = check_history(&history);
    assert_eq!(violations(&checker), [true, false, false, false]);
    let violation = checker.election_safety().broken.unwrap();
    assert_eq!((violation.at, violation.processes), (Instant(2), vec![10, 12]));
    assert_eq!(violation.how, ViolationKind::TwoLeaders { term: 3 });
    let same_leader_twice =
        [(0, became_leader(3)), (0, role_change(ReplicaRole::Follower, 3)), (0, became_leader(3))];
    assert_eq!(violations(&check_history(&same_leader_twice)), [false; 4]);
}

#[test]
fn another_entry_of_the_same_term_breaks_log_matching() {
    assert_eq!(violations_after(&[(2, appended(1, 1, 9))]), [false, true, false, false]);
}

#[test]
fn a_different_prefix_breaks_log_matching() {
    let history = [
        (0, appended(1, 1, 7)),
        (0, appended(2, 3, 8)),
        (1, appended(1, 2, 7)),
        (1, appended(2, 3, 8)),
    ];
    let checker = check_history(&history);
    assert_eq!(violations(&checker), [false, true, false, false]);
    let violation = checker.log_matching().broken.unwrap();
    assert_eq!(violation.how, ViolationKind::Mismatch { index: 2, term: 3 });
    assert_eq!(violation.processes, [10, 11]);
}

#[test]
fn a_leader_without_a_committed_entry_breaks_leader_completeness() {
    let election = [(2, appended(1, 1, 7)), (2, became_leader(2))];
    let checker = check_history(&[base_history(), election.to_vec()].concat());
    assert_eq!(violations(&checker), [false, false, true, false]);
    let missing = LogEntry { term: 1, key: 1, value: 8 };
    let violation = checker.leader_completeness().broken.unwrap();
    assert_eq!(violation.how, ViolationKind::Incomplete { term: 2, index: 2, missing });
}

#[test]
fn entries_lost_to_a_crash_or_truncation_count_as_missing() {
    let crash_events = [(1, Observed::Crashed { after: 1 }), (1, became_leader(2))];
    assert!(violations_after(&crash_events)[2]);
    let truncation_events =
        [(1, became_leader(2)), (1, Observed::Truncated { after: 1 }), (1, became_leader(3))];
    assert!(violations_after(&truncation_events)[2]);
}

#[test]
fn a_leader_of_an_earlier_term_may_lack_a_committed_entry() {
    let mut history = vec![(2, became_leader(4)), (2, appended(1, 4, 7)), (2, applied(1))];
    history.push((1, became_leader(3)));
    assert_eq!(violations(&check_history(&history)), [false; 4]);
    history.push((0, became_leader(4)));
    let only_election_safety = [true, false, false, false];
    assert_eq!(violations(&check_history(&history)), only_election_safety, "nor one of the same");
}

#[test]
fn applying_a_different_entry_breaks_state_machine_safety() {
    let conflicting_entry = [(2, appended(1, 2, 9)), (2, applied(1))];
    assert_eq!(violations_after(&conflicting_entry), [false, false, false, true]);
    let missing_entry = [(2, applied(1))];
    assert_eq!(violations_after(&missing_entry), [false, false, false, true]);
}

/// The evidence names the replica that applied the entry first, and the one that applied a different entry.
#[test]
fn a_violation_cites_the_replicas_involved() {
    let conflicting_entry = [(2, appended(1, 2, 9)), (2, applied(1))];
    let checker = check_history(&[base_history(), conflicting_entry.to_vec()].concat());
    let violation = checker.state_machine_safety().broken.expect("it is broken");
    assert_eq!(violation.processes, [10, 12]);
}

#[test]
fn entries_reapplied_after_a_crash_are_checked_again() {
    let crash = (1, Observed::Crashed { after: 1 });
    let same_entry = [crash, (1, appended(2, 1, 8)), (1, applied(2))];
    assert_eq!(violations_after(&same_entry), [false; 4]);
    let conflicting_entry = [crash, (1, appended(2, 2, 9)), (1, applied(2))];
    assert_eq!(violations_after(&conflicting_entry), [false, false, false, true]);
}

#[test]
fn checked_cases_are_counted() {
    let checker = check_history(&base_history());
    let messages = [
        checker.election_safety(),
        checker.log_matching(),
        checker.leader_completeness(),
        checker.state_machine_safety(),
    ]
    .map(|finding| finding.says);
    assert_eq!(
        messages,
        [
            "1 term had a leader, and no term had two.",
            "2 entries were appended, and logs that share an entry agree up to it.",
            "in 1 election, the new leader had every committed entry.",
            "2 entries were applied, and no replica applied a different entry at the same index.",
        ]
    );
}

#[test]
fn processes_outside_the_group_are_ignored() {
    let election = |process| Observation { at: Instant(0), process, what: became_leader(1) };
    let check_leaders =
        |first, second| InvariantChecker::of(10, 3, &[election(first), election(second)]);
    assert!(violations(&check_leaders(10, 12))[0]);
    assert!(!violations(&check_leaders(10, 13))[0] && !violations(&check_leaders(9, 12))[0]);
}

#[test]
fn a_violation_message_names_its_processes() {
    let first = LogEntry { term: 1, key: 1, value: 8 };
    let entry_mismatch = |other| ViolationKind::Differs { index: 2, first, other };
    for (violation, expected_parts) in [
        (ViolationKind::TwoLeaders { term: 3 }, ["y becomes a second leader of term 3", "after x"]),
        (
            ViolationKind::Mismatch { index: 2, term: 3 },
            ["y appends an entry of term 3 at index 2", "the log of x"],
        ),
        (
            ViolationKind::Incomplete { term: 3, index: 2, missing: first },
            ["x becomes leader of term 3 without entry 2 of term 1", "y has applied"],
        ),
        (entry_mismatch(None), ["y applies no entry at index 2", "where x"]),
        (entry_mismatch(Some(first)), ["y applies", "of term 1 at index 2"]),
    ] {
        let message = violation.says(&["x", "y"]);
        assert!(expected_parts.iter().all(|part| message.contains(part)), "{message}");
    }
}
