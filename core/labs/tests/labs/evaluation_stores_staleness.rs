//! Tests of `evaluation::stores::staleness`.

use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_scenario::evaluation::stores::staleness::{Read, between, reads, stale_ratio};

fn store_call(kind: Verb, value: u32, times: (u64, u64)) -> StoreCall {
    StoreCall {
        store: 0,
        attempts: 1,
        request: 0,
        kind,
        key: 7,
        value,
        expected: 0,
        invoked: Instant(times.0),
        completed: Instant(times.1),
        outcome: Some(Outcome::Success),
    }
}

fn write_call(value: u32, from: u64, to: u64) -> StoreCall {
    store_call(Verb::Write, value, (from, to))
}

fn measure_read(mut calls: Vec<StoreCall>, value: u32, from: u64) -> Read {
    calls.push(store_call(Verb::Read, value, (from, from + 5)));
    calls.sort_by_key(|call| call.invoked);
    reads(&calls)[0]
}

fn is_stale_read(calls: Vec<StoreCall>, value: u32, from: u64) -> bool {
    measure_read(calls, value, from).is_stale()
}

#[test]
fn a_read_is_stale_if_a_newer_write_was_acknowledged_before_it_began() {
    let two_writes = || vec![write_call(1, 10, 20), write_call(2, 30, 40)];
    assert!(is_stale_read(two_writes(), 1, 41));
    assert!(!is_stale_read(two_writes(), 2, 41));
    assert!(!is_stale_read(two_writes(), 1, 40), "not yet confirmed when it began");
    assert!(is_stale_read(two_writes(), 0, 41), "nothing is older than any write");
    assert!(!is_stale_read(Vec::new(), 0, 41));
}

#[test]
fn version_lag_counts_the_acknowledged_writes_that_a_read_missed() {
    let three_writes = || vec![write_call(1, 10, 20), write_call(2, 30, 40), write_call(3, 50, 60)];
    let version_lag = |value, from| measure_read(three_writes(), value, from).behind;
    assert_eq!([0, 1, 2, 3].map(|value| version_lag(value, 65)), [3, 2, 1, 0]);
    assert_eq!([0, 1, 2].map(|value| version_lag(value, 55)), [2, 1, 0]);
    assert_eq!(measure_read(three_writes(), 2, 65).age, Some(Span(5)));
    assert_eq!(measure_read(three_writes(), 2, 60).age, Some(Span(20)), "not yet confirmed");
    assert_eq!(measure_read(Vec::new(), 0, 60).age, None);
    // Age is measured against the write that began last, regardless of the order of acknowledgements.
    let overlapping = vec![write_call(1, 10, 50), write_call(2, 20, 40)];
    assert_eq!(measure_read(overlapping, 2, 60).age, Some(Span(20)));
}

#[test]
fn staleness_starts_at_the_first_newer_write() {
    let staleness = |calls, value, from| measure_read(calls, value, from).outdated;
    let three_writes = || vec![write_call(1, 10, 20), write_call(2, 30, 40), write_call(3, 50, 60)];
    let staleness_of = |value| staleness(three_writes(), value, 65);
    assert_eq!([0, 1, 2, 3].map(staleness_of), [45, 25, 5, 0].map(Span));
    // The write that began later was acknowledged first.
    let overlapping = vec![write_call(1, 10, 20), write_call(2, 30, 60), write_call(3, 40, 50)];
    assert_eq!(staleness(overlapping, 1, 65), Span(15));
}

#[test]
fn concurrent_operations_do_not_count_as_stale() {
    assert!(!is_stale_read(vec![write_call(1, 10, 30), write_call(2, 20, 40)], 1, 50));
    let timed_out_write = StoreCall { outcome: Some(Outcome::Timeout), ..write_call(1, 10, 20) };
    assert!(!is_stale_read(vec![timed_out_write, write_call(2, 30, 40)], 1, 50));
    let failed_write = StoreCall { outcome: Some(Outcome::Unavailable), ..write_call(2, 30, 40) };
    assert!(!is_stale_read(vec![write_call(1, 10, 20), failed_write], 1, 50));
}

#[test]
fn ratios_count_only_calls_that_began_in_the_window() {
    let read = |invoked, behind| Read {
        invoked: Instant(invoked),
        completed: Instant(invoked + 5),
        behind,
        age: None,
        outdated: Span::ZERO,
    };
    let reads = [read(1, 1), read(2, 0), read(3, 0)];
    assert_eq!(stale_ratio(between(&reads, Instant(1), Instant(3))), Some(0.5));
    assert_eq!(stale_ratio(between(&reads, Instant(4), Instant(9))), None);
}
