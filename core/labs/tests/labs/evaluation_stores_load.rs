//! Tests of `evaluation::stores::load`.

use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_scenario::evaluation::stores::load::peak_concurrency;

use netsplit_base::time::Instant;
use netsplit_engine::recording::StoreCall;

#[test]
fn calls_count_as_load_while_in_flight() {
    let call = |(invoked, completed): (u64, u64)| StoreCall {
        store: 0,
        attempts: 1,
        request: 0,
        kind: Verb::Read,
        key: 0,
        value: 0,
        expected: 0,
        invoked: Instant(invoked),
        completed: Instant(completed),
        outcome: Some(Outcome::Success),
    };
    let peak_load = |times: &[(u64, u64)]| {
        let calls: Vec<_> = times.iter().copied().map(call).collect();
        peak_concurrency(calls.iter())
    };
    assert_eq!(peak_load(&[(0, 10), (5, 15), (10, 20), (30, 40)]), 2);
    assert_eq!(peak_load(&[(5, 5), (6, 6)]), 0, "refused at once");
    assert_eq!(peak_load(&[(0, u64::MAX), (5, 6), (5, 7)]), 3);
    assert_eq!(peak_load(&[]), 0);
}
