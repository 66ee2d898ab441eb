//! Each safety property is violated by a constructed history, and holds in real runs under faults.

use netsplit_base::time::Instant;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_scenario::internal::tested::invariants::{How, InvariantChecker};

use netsplit_model::stores::leadership::LogEntry;

fn leads(term: u32) -> Observed {
    became(ReplicaRole::Leader, term)
}

fn became(role: ReplicaRole, term: u32) -> Observed {
    Observed::Became { role, term }
}

fn appended(index: u32, term: u32, value: u32) -> Observed {
    Observed::Appended {
        index,
        term,
        key: 1,
        value,
    }
}

const fn applied(index: u32) -> Observed {
    Observed::Applied { index }
}

/// A group of three whose first process is 10.
fn check_history(observed: &[(u32, Observed)]) -> InvariantChecker {
    let observation = |(place, (replica, what)): (usize, &(u32, Observed))| Observation {
        at: Instant(place as u64),
        process: 10 + replica,
        what: *what,
    };
    let observations: Vec<_> = observed.iter().enumerate().map(observation).collect();
    InvariantChecker::of(10, 3, &observations)
}

/// Which invariants are violated: election safety, log matching, leader completeness, state machine safety.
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
fn two_committed() -> Vec<(u32, Observed)> {
    vec![
        (0, leads(1)),
        (0, appended(1, 1, 7)),
        (1, appended(1, 1, 7)),
        (0, appended(2, 1, 8)),
        (1, appended(2, 1, 8)),
        (0, applied(2)),
        (1, applied(1)),
    ]
}

fn after_two_committed(more: &[(u32, Observed)]) -> [bool; 4] {
    violations(&check_history(&[two_committed(), more.to_vec()].concat()))
}

#[test]
fn a_legal_history_violates_no_invariant() {
    let handed_over = [(1, leads(2)), (1, appended(3, 2, 0)), (1, applied(2))];
    assert_eq!(after_two_committed(&handed_over), [false; 4]);
}

#[test]
fn two_leaders_of_one_term_break_election_safety() {
    let history = [(0, leads(3)), (1, leads(4)), (2, leads(3))];
    let checker = check_history(&history);
    assert_eq!(violations(&checker), [true, false, false, false]);
    let breach = checker.election_safety().broken.unwrap();
    assert_eq!((breach.at, breach.processes), (Instant(2), vec![10, 12]));
    assert_eq!(breach.how, How::TwoLeaders { term: 3 });
    let again = [
        (0, leads(3)),
        (0, became(ReplicaRole::Follower, 3)),
        (0, leads(3)),
    ];
    assert_eq!(violations(&check_history(&again)), [false; 4]);
}

#[test]
fn another_entry_of_the_same_term_breaks_log_matching() {
    assert_eq!(
        after_two_committed(&[(2, appended(1, 1, 9))]),
        [false, true, false, false]
    );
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
    let breach = checker.log_matching().broken.unwrap();
    assert_eq!(breach.how, How::Mismatch { index: 2, term: 3 });
    assert_eq!(breach.processes, [10, 11]);
}

#[test]
fn a_leader_without_a_committed_entry_breaks_leader_completeness() {
    let elected = [(2, appended(1, 1, 7)), (2, leads(2))];
    let checker = check_history(&[two_committed(), elected.to_vec()].concat());
    assert_eq!(violations(&checker), [false, false, true, false]);
    let missing = LogEntry {
        term: 1,
        key: 1,
        value: 8,
    };
    let breach = checker.leader_completeness().broken.unwrap();
    assert_eq!(
        breach.how,
        How::Incomplete {
            term: 2,
            index: 2,
            missing
        }
    );
}

#[test]
fn entries_lost_to_a_crash_or_truncation_count_as_missing() {
    let crashed = [(1, Observed::Crashed { after: 1 }), (1, leads(2))];
    assert!(after_two_committed(&crashed)[2]);
    let truncated = [
        (1, leads(2)),
        (1, Observed::Truncated { after: 1 }),
        (1, leads(3)),
    ];
    assert!(after_two_committed(&truncated)[2]);
}

#[test]
fn a_leader_of_an_earlier_term_may_lack_a_committed_entry() {
    let mut history = vec![(2, leads(4)), (2, appended(1, 4, 7)), (2, applied(1))];
    history.push((1, leads(3)));
    assert_eq!(violations(&check_history(&history)), [false; 4]);
    history.push((0, leads(4)));
    let same_term = [true, false, false, false];
    assert_eq!(
        violations(&check_history(&history)),
        same_term,
        "nor one of the same"
    );
}

#[test]
fn applying_a_different_entry_breaks_state_machine_safety() {
    let conflicting = [(2, appended(1, 2, 9)), (2, applied(1))];
    assert_eq!(
        after_two_committed(&conflicting),
        [false, false, false, true]
    );
    let missing = [(2, applied(1))];
    assert_eq!(after_two_committed(&missing), [false, false, false, true]);
}

/// The evidence names the replica that applied the entry first, and the one that applied a different entry.
#[test]
fn a_violation_cites_the_replicas_involved() {
    let conflicting = [(2, appended(1, 2, 9)), (2, applied(1))];
    let checker = check_history(&[two_committed(), conflicting.to_vec()].concat());
    let breach = checker.state_machine_safety().broken.expect("it is broken");
    assert_eq!(breach.processes, [10, 12]);
}

#[test]
fn entries_reapplied_after_a_crash_are_checked_again() {
    let crash = (1, Observed::Crashed { after: 1 });
    let same = [crash, (1, appended(2, 1, 8)), (1, applied(2))];
    assert_eq!(after_two_committed(&same), [false; 4]);
    let conflicting = [crash, (1, appended(2, 2, 9)), (1, applied(2))];
    assert_eq!(
        after_two_committed(&conflicting),
        [false, false, false, true]
    );
}

#[test]
fn checked_cases_are_counted() {
    let checker = check_history(&two_committed());
    let message = [
        checker.election_safety(),
        checker.log_matching(),
        checker.leader_completeness(),
        checker.state_machine_safety(),
    ]
    .map(|finding| finding.says);
    assert_eq!(
        message,
        [
            "1 term had a leader, and no term had two.",
            "2 entries are identical in all logs, including all preceding entries.",
            "in 1 election, the new leader had every committed entry.",
            "2 entries were applied, and no replica applied a different entry at the same index.",
        ]
    );
}

#[test]
fn processes_outside_the_group_are_ignored() {
    let lead = |process| Observation {
        at: Instant(0),
        process,
        what: leads(1),
    };
    let two = |first, second| InvariantChecker::of(10, 3, &[lead(first), lead(second)]);
    assert!(violations(&two(10, 12))[0]);
    assert!(!violations(&two(10, 13))[0] && !violations(&two(9, 12))[0]);
}

#[test]
fn a_violation_message_names_its_processes() {
    let first = LogEntry {
        term: 1,
        key: 1,
        value: 8,
    };
    let differs = |other| How::Differs {
        index: 2,
        first,
        other,
    };
    for (how, parts) in [
        (
            How::TwoLeaders { term: 3 },
            ["y becomes a second leader of term 3", "after x"],
        ),
        (
            How::Mismatch { index: 2, term: 3 },
            ["y appends an entry of term 3 at index 2", "the log of x"],
        ),
        (
            How::Incomplete {
                term: 3,
                index: 2,
                missing: first,
            },
            [
                "x becomes leader of term 3 without entry 2 of term 1",
                "y has applied",
            ],
        ),
        (differs(None), ["y applies no entry at index 2", "where x"]),
        (differs(Some(first)), ["y applies", "of term 1 at index 2"]),
    ] {
        let message = how.says(&["x", "y"]);
        assert!(parts.iter().all(|part| message.contains(part)), "{message}");
    }
}
