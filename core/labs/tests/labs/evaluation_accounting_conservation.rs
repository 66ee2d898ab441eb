//! Tests of `evaluation::accounting::conservation`.

use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_scenario::evaluation::accounting::conservation::check_counts;

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::recording::{ClientRequest, Recording};

fn recording(completion_counts: &[u8], in_flight: u64) -> Recording {
    let client_request = |completions: &u8| ClientRequest {
        arrived: Instant(1),
        completed: if *completions > 0 { Instant(2) } else { Instant::NEVER },
        client: 0,
        user: 0,
        kind: Verb::Read,
        key: 0,
        value: 0,
        outcome: (*completions > 0).then_some(Outcome::Success),
        endings: *completions,
    };
    Recording {
        operations: completion_counts.iter().map(client_request).collect(),
        in_flight,
        ..Recording::default()
    }
}

#[test]
fn a_request_that_ends_once_or_is_in_flight_passes() {
    let verdict = check_counts(&recording(&[1, 1, 0], 1));
    assert_eq!(verdict.holds, CheckOutcome::Yes);
    assert_eq!(
        verdict.says,
        "Every request completed exactly once or was still in flight at the end (3 sent, 1 in flight)."
    );
    assert!(verdict.evidence.is_none());
}

#[test]
fn a_request_that_ends_twice_is_a_violation() {
    let verdict = check_counts(&recording(&[1, 1, 2], 0));
    assert_eq!(verdict.holds, CheckOutcome::No);
    let evidence = verdict.evidence.unwrap();
    assert_eq!(evidence.requests, [2]);
    assert!(evidence.says.ends_with("completed more than once."));
}

#[test]
fn a_request_that_vanishes_is_a_violation() {
    let verdict = check_counts(&recording(&[1, 1, 0, 0, 1], 1));
    assert_eq!(verdict.holds, CheckOutcome::No);
    assert_eq!(
        verdict.says,
        "The request counts are inconsistent: 5 sent, 3 completed, 1 in flight at the end."
    );
    let evidence = verdict.evidence.unwrap();
    assert_eq!(evidence.requests, [2]);
    assert!(evidence.says.contains("never completed"));
}

#[test]
fn an_excess_in_flight_count_is_a_violation_without_a_witness() {
    let verdict = check_counts(&recording(&[1, 1], 1));
    assert_eq!((verdict.holds, verdict.evidence), (CheckOutcome::No, None));
}
