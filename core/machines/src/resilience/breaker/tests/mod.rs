//! Cases recorded from three libraries, a table of transitions, a golden trace, and properties.

mod probe_timeout;
mod recorded;

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};

use super::State::{Closed, HalfOpen, Open};
use super::*;

const START: Instant = Instant::ZERO;

fn at(millis: u64) -> Instant {
    Instant(millis * 1_000_000)
}

fn breaker(settings: BreakerSettings) -> CircuitBreaker {
    CircuitBreaker::new(settings, START)
}

/// Records one call that starts and ends at `now`.
fn record_call(breaker: &mut CircuitBreaker, now: Instant, failed: bool) {
    let permit = breaker.allow(now).expect("refused");
    if failed {
        breaker.failure(now, permit);
    } else {
        breaker.success(now, permit);
    }
}

fn state_changes(breaker: &mut CircuitBreaker) -> Vec<(u64, State)> {
    let transitions = breaker.take_transitions();
    assert_eq!(first_illegal(&transitions, Span::ZERO), None);
    let state_changes = transitions.iter();
    state_changes.map(|transition| (transition.at.0 / 1_000_000, transition.to)).collect()
}

#[test]
fn five_failures_open_the_breaker_for_thirty_seconds_until_a_probe() {
    let mut breaker = breaker(BreakerSettings::default());
    for millis in 0..5 {
        assert_eq!(breaker.state(at(millis)), State::Closed);
        record_call(&mut breaker, at(millis), true);
    }
    let rejection = |state| Err(Rejected { state });
    assert_eq!(breaker.allow(at(30_003)), rejection(State::Open));
    let probe = breaker.allow(at(30_004)).expect("the probe");
    assert_eq!(breaker.allow(at(30_005)), rejection(State::HalfOpen));
    breaker.failure(at(31_000), probe);
    assert_eq!(breaker.allow(at(60_999)), rejection(State::Open));
    let probe = breaker.allow(at(61_000)).expect("the probe");
    breaker.success(at(61_001), probe);
    let state_changes = state_changes(&mut breaker);
    assert_eq!(
        state_changes,
        [(4, Open), (30_004, HalfOpen), (31_000, Open), (61_000, HalfOpen), (61_001, Closed)]
    );
    assert_eq!(breaker.rejected(), 3);
}

#[test]
fn a_success_resets_the_failure_count() {
    let mut breaker = breaker(BreakerSettings::default());
    for failed in [true, true, true, true, false, true, true, true, true] {
        record_call(&mut breaker, START, failed);
    }
    assert_eq!(breaker.state(START), State::Closed);
    assert_eq!(breaker.counts().consecutive_failures, 4);
    record_call(&mut breaker, START, true);
    assert_eq!(breaker.state(START), State::Open);
}

#[test]
fn a_late_result_of_an_earlier_state_is_ignored() {
    let mut breaker = breaker(BreakerSettings::default());
    let early_permits: Vec<_> = (0..6).map(|_| breaker.allow(START).expect("closed")).collect();
    for permit in &early_permits[..5] {
        breaker.failure(at(5_000), *permit);
    }
    assert_eq!(breaker.state(at(35_000)), State::HalfOpen);
    let probe = breaker.allow(at(35_000)).expect("the probe");
    breaker.success(at(35_001), early_permits[5]);
    assert_eq!(breaker.state(at(35_001)), State::HalfOpen);
    breaker.failure(at(35_002), probe);
    breaker.failure(at(35_003), early_permits[5]);
    assert_eq!(breaker.state(at(65_001)), State::Open);
    assert_eq!(breaker.state(at(65_002)), State::HalfOpen);
}

#[test]
fn failures_outside_the_time_window_do_not_open_the_breaker() {
    let window = Window::Time(Span::from_millis(10_000));
    let trip = TripCondition::Failures { count: 3, window };
    let settings = BreakerSettings { trip, ..BreakerSettings::default() };
    for (third_failure_ms, state) in [(9_000, State::Open), (10_000, State::Closed)] {
        let mut breaker = breaker(settings);
        for millis in [0, 5_000, third_failure_ms] {
            record_call(&mut breaker, at(millis), true);
        }
        assert_eq!(breaker.state(at(third_failure_ms)), state, "{third_failure_ms} ms");
    }
}

#[test]
fn slow_successes_open_the_breaker_if_they_count_as_failures() {
    for (fails, state) in [(true, State::Open), (false, State::Closed)] {
        let longer_than = Span::from_millis(1_000);
        let slow_call_rule = Some(SlowCallPolicy { longer_than, fails });
        let mut breaker =
            breaker(BreakerSettings { slow: slow_call_rule, ..BreakerSettings::default() });
        for _ in 0..5 {
            let permit = breaker.allow(START).expect("closed");
            breaker.success(at(1_001), permit);
        }
        assert_eq!(breaker.state(at(1_001)), state);
        assert_eq!(breaker.window().slow, 5);
    }
}

#[test]
fn a_slow_probe_counts_as_a_failure() {
    let longer_than = Span::from_millis(1_000);
    let slow_call_rule = Some(SlowCallPolicy { longer_than, fails: false });
    let mut breaker =
        breaker(BreakerSettings { slow: slow_call_rule, ..BreakerSettings::default() });
    breaker.force_open(START);
    let probe = breaker.allow(at(30_000)).expect("the probe");
    breaker.success(at(31_001), probe);
    assert_eq!(breaker.state(at(31_001)), State::Open);
}

#[test]
fn probes_are_limited_to_the_maximum_and_to_those_that_can_decide() {
    for (probes, successes, failures, expected_admitted) in
        [(1, 3, 1, 1), (5, 1, 1, 1), (5, 2, 2, 3), (2, 3, 2, 2)]
    {
        let half_open_rule = HalfOpenPolicy { probes, successes, failures };
        let mut breaker =
            breaker(BreakerSettings { trial: half_open_rule, ..BreakerSettings::default() });
        breaker.force_open(START);
        let admitted = (0..10).filter(|_| breaker.allow(at(30_000)).is_ok()).count();
        assert_eq!(admitted, expected_admitted, "{half_open_rule:?}");
    }
}

/// Settings that open the breaker once at least four calls have ended, and 50% failed or 75% were slow.
fn rate_based_settings(window: Window) -> BreakerSettings {
    let trip = TripCondition::Rate { failures: 500, slow: Some(750), minimum_calls: 4, window };
    let slow_call_rule = Some(SlowCallPolicy { longer_than: Span::from_millis(100), fails: false });
    BreakerSettings { trip, slow: slow_call_rule, ..BreakerSettings::default() }
}

#[test]
fn the_failure_rate_needs_the_minimum_number_of_calls() {
    let mut breaker = breaker(rate_based_settings(Window::Calls(10)));
    for failed in [true, true, false] {
        record_call(&mut breaker, START, failed);
        assert_eq!((breaker.failure_rate(), breaker.slow_rate()), (None, None));
    }
    assert_eq!(breaker.state(START), Closed, "two thirds of too few");
    record_call(&mut breaker, START, false);
    assert_eq!(breaker.state(START), Open, "half of four");
    assert_eq!(breaker.failure_rate(), Some(0.5));
    assert_eq!(breaker.slow_rate(), Some(0.0));
}

#[test]
fn a_failure_rate_below_the_threshold_keeps_the_breaker_closed() {
    let mut breaker = breaker(rate_based_settings(Window::Calls(10)));
    for failed in [true, false, false, false, true] {
        record_call(&mut breaker, START, failed);
        assert_eq!(breaker.state(START), Closed, "at most two fifths");
    }
}

#[test]
fn a_count_based_window_holds_the_latest_calls() {
    let mut breaker = breaker(rate_based_settings(Window::Calls(4)));
    for (failed, millis) in [(true, 0), (false, 200), (false, 200), (false, 0), (true, 0)] {
        let permit = breaker.allow(START).expect("closed");
        if failed {
            breaker.failure(at(millis), permit);
        } else {
            breaker.success(at(millis), permit);
        }
    }
    let tally = |calls, failures, slow| Tally { calls, failures, slow };
    assert_eq!(breaker.window(), tally(4, 1, 2));
    record_call(&mut breaker, START, false);
    assert_eq!(breaker.window(), tally(4, 1, 1));
    record_call(&mut breaker, START, false);
    assert_eq!(breaker.window(), tally(4, 1, 0));
}

#[test]
fn the_slow_call_rate_opens_the_breaker_without_failures() {
    let mut breaker = breaker(rate_based_settings(Window::Calls(10)));
    for (millis, state) in [(101, Closed), (101, Closed), (100, Closed), (150, Open)] {
        let permit = breaker.allow(START).expect("closed");
        breaker.success(at(millis), permit);
        assert_eq!(breaker.state(at(millis)), state);
    }
    let rates = (breaker.failure_rate(), breaker.slow_rate());
    assert_eq!(rates, (Some(0.0), Some(0.75)));
}

#[test]
fn a_new_interval_resets_the_failure_count() {
    for (third_failure_ms, state) in [(9_999, Open), (10_000, Closed)] {
        let window = Window::Interval(Span::from_millis(10_000));
        let trip = TripCondition::Failures { count: 3, window };
        let mut breaker = breaker(BreakerSettings { trip, ..BreakerSettings::default() });
        for millis in [0, 5_000, third_failure_ms] {
            record_call(&mut breaker, at(millis), true);
        }
        assert_eq!(breaker.state(at(third_failure_ms)), state, "{third_failure_ms} ms");
    }
}

#[test]
fn a_zero_interval_never_resets_the_counts() {
    let window = Window::Interval(Span::ZERO);
    let trip = TripCondition::Failures { count: 3, window };
    let mut breaker = breaker(BreakerSettings { trip, ..BreakerSettings::default() });
    for hour in 0..3 {
        record_call(&mut breaker, at(hour * 3_600_000), true);
    }
    assert_eq!(breaker.state(at(7_200_000)), Open);
}

#[test]
fn a_released_probe_permit_can_be_reused() {
    let mut breaker = breaker(BreakerSettings::default());
    let early_permit = breaker.allow(START).expect("closed");
    breaker.force_open(START);
    let probe = breaker.allow(at(30_000)).expect("the probe");
    breaker.release(at(30_000), early_permit);
    assert_eq!(breaker.counts().under_way(), 1, "the early call is no probe");
    assert!(breaker.allow(at(30_000)).is_err());
    breaker.release(at(30_000), probe);
    assert_eq!(breaker.counts().under_way(), 0);
    assert!(breaker.allow(at(30_000)).is_ok());
}

#[test]
fn forcing_a_state_twice_is_one_transition() {
    let mut breaker = breaker(BreakerSettings::default());
    breaker.force_half_open(at(1));
    assert_eq!(state_changes(&mut breaker), [], "only an open one is probed");
    breaker.force_open(at(2));
    breaker.force_open(at(3));
    breaker.force_half_open(at(4));
    breaker.force_half_open(at(5));
    breaker.force_open(at(6));
    assert_eq!(state_changes(&mut breaker), [(2, Open), (4, HalfOpen), (6, Open)]);
    assert_eq!(state_changes(&mut breaker), [], "each is told once");
}

#[test]
fn calls_are_counted_as_they_end() {
    let window = Window::Calls(9);
    let trip = TripCondition::Failures { count: 9, window };
    let mut breaker = breaker(BreakerSettings { trip, ..BreakerSettings::default() });
    for failed in [true, false, false] {
        record_call(&mut breaker, START, failed);
    }
    let counts = breaker.counts();
    let consecutive = (counts.consecutive_successes, counts.consecutive_failures);
    assert_eq!(consecutive, (2, 0));
    for failed in [true, true] {
        record_call(&mut breaker, START, failed);
    }
    breaker.allow(START).expect("closed");
    let counts = Counts {
        requests: 6,
        successes: 2,
        failures: 3,
        consecutive_successes: 0,
        consecutive_failures: 2,
    };
    assert_eq!((breaker.counts(), counts.under_way()), (counts, 1));
    assert_eq!((breaker.window().calls, breaker.window().failures), (5, 3));
}

#[test]
fn closing_resets_the_counts() {
    let mut breaker = breaker(BreakerSettings::default());
    for failed in [true, true, true, true, true] {
        record_call(&mut breaker, START, failed);
    }
    assert_eq!(breaker.window().failures, 5);
    record_call(&mut breaker, at(30_000), false);
    assert_eq!(breaker.window(), Tally::default());
    for failed in [true, true, true, true] {
        record_call(&mut breaker, at(30_000), failed);
    }
    assert_eq!(breaker.state(at(30_000)), Closed);
}

#[test]
fn new_settings_apply_immediately() {
    let mut breaker = breaker(BreakerSettings::default());
    breaker.force_open(START);
    let open_for = Span::from_millis(10);
    breaker.configure(BreakerSettings { open_for, ..BreakerSettings::default() });
    assert_eq!(breaker.state(at(10)), State::HalfOpen);
}

#[test]
fn the_check_names_an_illegal_transition() {
    let transition = |millis, from, to| Transition { at: at(millis), from, to };
    let open_for = Span::from_millis(10);
    let to_open = transition(5, State::Closed, State::Open);
    let too_early = transition(14, State::Open, State::HalfOpen);
    assert_eq!(first_illegal(&[to_open, too_early], open_for), Some(Illegal::TooEarly(too_early)));
    let skips_half_open = transition(9, State::Open, State::Closed);
    assert_eq!(
        first_illegal(&[to_open, skips_half_open], open_for),
        Some(Illegal::NoSuchRule(skips_half_open))
    );
    assert_eq!(first_illegal(&[too_early], open_for), Some(Illegal::Broken(too_early)));
    let back_in_time = transition(4, State::Open, State::HalfOpen);
    assert_eq!(
        first_illegal(&[to_open, back_in_time], Span::ZERO),
        Some(Illegal::Broken(back_in_time))
    );
    let to_half_open = transition(15, State::Open, State::HalfOpen);
    let to_closed = transition(15, State::HalfOpen, State::Closed);
    assert_eq!(first_illegal(&[to_open, to_half_open, to_closed], open_for), None);
}

fn draw(seed: u64, key: u64) -> Draw {
    let key = DrawKey::ordinal(key);
    Rng::new(Seed(seed)).draw(Entity::named("breaker"), Purpose::Error, key)
}

/// Overlapping calls in random order, against a breaker with random settings.
#[test]
fn random_calls_cause_only_legal_transitions_and_never_block_for_ever() {
    for seed in 0..200 {
        let window = match draw(seed, 0).below(3) {
            0 => Window::Calls(1 + draw(seed, 1).below(8)),
            1 => Window::Time(Span::from_millis(200)),
            2.. => Window::Interval(Span::from_millis(300)),
        };
        let trip = TripCondition::Rate { failures: 500, slow: Some(800), minimum_calls: 3, window };
        let half_open_rule = HalfOpenPolicy {
            probes: 1 + draw(seed, 2).below(3),
            successes: 1 + draw(seed, 3).below(4),
            failures: 1 + draw(seed, 4).below(3),
        };
        let slow_call_rule =
            Some(SlowCallPolicy { longer_than: Span::from_millis(30), fails: false });
        let open_for = Span::from_millis(100);
        let mut breaker = breaker(BreakerSettings {
            trip,
            slow: slow_call_rule,
            open_for,
            trial: half_open_rule,
            ..BreakerSettings::default()
        });
        let mut in_flight = Vec::new();
        let mut completed_calls = 0;
        for step in 0..2_000 {
            let now = at(step * 3);
            let step_draw = draw(seed, 100 + step);
            if step_draw.chance(0.6) {
                in_flight.extend(breaker.allow(now).ok());
            } else if !in_flight.is_empty() {
                let permit =
                    in_flight.swap_remove(step_draw.second().to_bits() as usize % in_flight.len());
                completed_calls += 1;
                match step_draw.below(50) {
                    0..20 => breaker.failure(now, permit),
                    20..22 => breaker.release(now, permit),
                    22.. => breaker.success(now, permit),
                }
            }
        }
        assert!(completed_calls > 50, "seed {seed}: stuck after {completed_calls} calls");
        let transitions = breaker.take_transitions();
        assert_eq!(first_illegal(&transitions, open_for), None, "seed {seed}");
    }
}

#[test]
fn counters_restart_instead_of_overflowing() {
    let trip = TripCondition::Failures { count: 2, window: Window::Interval(Span::ZERO) };
    let mut breaker = breaker(BreakerSettings { trip, ..BreakerSettings::default() });
    let calls = MAX_COUNT - 1;
    breaker.counts = Counts {
        requests: calls,
        successes: calls,
        consecutive_successes: u32::MAX,
        ..Counts::default()
    };
    breaker.window.add(0, Tally { calls, ..Tally::default() });
    let in_flight = breaker.allow(START).unwrap();
    record_call(&mut breaker, START, false);
    let counts = breaker.counts();
    assert_eq!(
        (counts.requests, counts.under_way(), counts.consecutive_successes),
        (2, 1, u32::MAX)
    );
    assert_eq!(breaker.window().calls, 1);
    breaker.failure(START, in_flight);
    record_call(&mut breaker, START, true);
    assert_eq!(breaker.state(START), Open);
}
