//! Probes whose result is never reported.

use super::*;

/// A breaker that is half-open after an open period of 30 s, with a probe timeout of 1 s. All its probes must succeed.
fn half_open_breaker(probes: u32) -> CircuitBreaker {
    let mut settings = BreakerSettings::default();
    (settings.trial.probes, settings.trial.successes) = (probes, probes);
    let mut breaker = breaker(settings).with_probe_timeout(Span::from_millis(1_000));
    breaker.force_open(START);
    assert_eq!(breaker.state(at(30_000)), HalfOpen);
    breaker
}

#[test]
fn an_overdue_probe_reopens_the_breaker_and_its_result_is_ignored() {
    let mut breaker = half_open_breaker(1);
    let probe = breaker.allow(at(30_500)).unwrap();
    assert_eq!(breaker.allow(at(31_499)), Err(Rejected { state: HalfOpen }));
    breaker.success(at(31_500), probe);
    assert_eq!(state_changes(&mut breaker)[2..], [(31_500, Open)]);
}

#[test]
fn the_open_period_starts_at_the_timeout_even_without_calls() {
    let mut breaker = half_open_breaker(1);
    breaker.allow(at(30_000)).unwrap();
    record_call(&mut breaker, at(61_000), false);
    let expected = [(31_000, Open), (61_000, HalfOpen), (61_000, Closed)];
    assert_eq!(state_changes(&mut breaker)[2..], expected);
}

#[test]
fn one_abandoned_probe_among_several_times_out() {
    let mut breaker = half_open_breaker(2);
    breaker.allow(at(30_000)).unwrap();
    record_call(&mut breaker, at(30_900), false);
    assert_eq!(breaker.state(at(31_899)), HalfOpen);
    assert_eq!(breaker.state(at(31_900)), Open);
}

#[test]
fn the_timeout_applies_only_to_probes_in_flight() {
    let mut breaker = half_open_breaker(2);
    record_call(&mut breaker, at(35_000), false);
    record_call(&mut breaker, at(40_000), false);
    breaker.allow(at(40_000)).unwrap();
    assert_eq!(breaker.state(at(50_000)), Closed);
}
