//! The circuit breaker against `failsafe`, on equal terms.
//!
//! Both open for 30 s after five consecutive failures, and see the same calls. `failsafe` locks a `parking_lot` mutex before and
//! after each call, and reads the clock only when it opens and while it is open. [`SharedBreaker`] does the same around the
//! Netsplit breaker, which has neither a lock nor a clock.

use std::hint::black_box;
use std::time::Duration;

use divan::Bencher;
use divan::counter::ItemsCount;
use failsafe::{Config, backoff, failure_policy};
use netsplit_machines::resilience::{BreakerSettings, CircuitBreaker, Permit, State, TripCondition};
use netsplit_base::time::{Instant, Span};
use parking_lot::Mutex;

use crate::policies::Clock;

const CALLS: u32 = 100_000;

/// Consecutive failures that open a breaker.
const FAILURES: u32 = 5;

const OPEN_MILLIS: u64 = 30_000;

/// The callee's behaviour.
#[derive(Clone, Copy, Debug)]
enum Callee {
    /// No call fails.
    Healthy,
    /// Every fourth call fails, so the breaker stays closed.
    Flaky,
    /// Every call fails, so the breaker opens and rejects the rest.
    Down,
}

const CALLEES: [Callee; 3] = [Callee::Healthy, Callee::Flaky, Callee::Down];

impl Callee {
    /// Makes every call, and checks how many were permitted. `call` is told whether the call fails, and returns `None` if it was rejected.
    fn drive(self, mut call: impl FnMut(bool) -> Option<()>) {
        let fails = |index: u32| match self {
            Self::Healthy => false,
            Self::Flaky => index.is_multiple_of(4),
            Self::Down => true,
        };
        let permitted = (0..CALLS).filter_map(|index| call(black_box(fails(index))));
        let expected = match self {
            Self::Healthy | Self::Flaky => CALLS,
            Self::Down => FAILURES,
        };
        assert_eq!(permitted.count(), expected as usize);
    }
}

fn closed_breaker(now: Instant) -> CircuitBreaker {
    let settings = BreakerSettings {
        trip: TripCondition::consecutive(FAILURES),
        open_for: Span::from_millis(OPEN_MILLIS),
        ..BreakerSettings::default()
    };
    CircuitBreaker::new(settings, now)
}

/// A breaker that threads can share.
struct SharedBreaker {
    clock: Clock,
    /// The breaker, and the latest clock reading. This policy needs a new reading only to open and while open.
    inner: Mutex<(CircuitBreaker, Instant)>,
}

impl SharedBreaker {
    fn new() -> Self {
        let clock = Clock::new();
        let now = clock.now();
        let inner = Mutex::new((closed_breaker(now), now));
        Self { clock, inner }
    }

    fn allow(&self) -> Option<Permit> {
        let (breaker, now) = &mut *self.inner.lock();
        if breaker.state(*now) == State::Open {
            *now = self.clock.now();
        }
        breaker.allow(*now).ok()
    }

    fn report(&self, permit: Permit, failed: bool) {
        let (breaker, now) = &mut *self.inner.lock();
        if !failed {
            return breaker.success(*now, permit);
        }
        let trips = breaker.counts().consecutive_failures + 1 >= FAILURES;
        if trips || breaker.state(*now) == State::HalfOpen {
            *now = self.clock.now();
        }
        breaker.failure(*now, permit);
    }
}

#[divan::bench(args = CALLEES)]
fn netsplit(bencher: Bencher<'_, '_>, callee: Callee) {
    bencher.counter(ItemsCount::new(CALLS)).bench(|| {
        let breaker = SharedBreaker::new();
        callee.drive(|fails| breaker.allow().map(|permit| breaker.report(permit, fails)));
    });
}

#[divan::bench(args = CALLEES)]
fn failsafe(bencher: Bencher<'_, '_>, callee: Callee) {
    bencher.counter(ItemsCount::new(CALLS)).bench(|| {
        let wait = backoff::constant(Duration::from_millis(OPEN_MILLIS));
        let policy = failure_policy::consecutive_failures(FAILURES, wait);
        let breaker = Config::new().failure_policy(policy).build();
        callee.drive(|fails| {
            breaker.is_call_permitted().then(|| {
                if fails {
                    breaker.on_error();
                } else {
                    breaker.on_success();
                }
            })
        });
    });
}

/// No lock, and a clock reading before and after each call, as slow-call detection needs.
#[divan::bench(args = CALLEES)]
fn netsplit_timing_calls(bencher: Bencher<'_, '_>, callee: Callee) {
    bencher.counter(ItemsCount::new(CALLS)).bench(|| {
        let clock = Clock::new();
        let mut breaker = closed_breaker(clock.now());
        callee.drive(|fails| {
            let permit = breaker.allow(clock.now()).ok()?;
            if fails {
                breaker.failure(clock.now(), permit);
            } else {
                breaker.success(clock.now(), permit);
            }
            Some(())
        });
    });
}
