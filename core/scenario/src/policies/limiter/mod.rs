//! Client-side rate and concurrency limits, see [`RateLimiter`], [`AdaptiveLimit`] and [`AdaptiveThrottle`].

mod per_user;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::gate::{Admission, Caller, Gate, GatePermit, GateSettings, Slab};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{
    AdaptiveLimit, AdaptiveSettings, AdaptiveThrottle, Grant, LimitAlgorithm, RateLimiter,
    RateSettings, ThrottleSettings, TokenBucketSettings, WindowAlgorithm, WindowSettings,
};

pub(crate) use super::resolved::ResolvedLimit as Settings;
use crate::scenario::{Adaptive, Call, LeakyBucket, Limit, Throttle, TokenBucket, Window};
use per_user::PerUserSettings;

/// The limit of a call, if it has one.
pub(super) fn gate(call: &Call) -> Option<Arc<dyn GateSettings>> {
    let limit = call.limit.as_ref()?;
    Some(match Settings::of(limit) {
        Settings::Rate(rate) if limit.is_per_user() => Arc::new(PerUserSettings(rate)),
        settings => Arc::new(settings),
    })
}

/// Reports a minimum limit above the maximum.
pub(super) fn check(call: &Call, path: &Path, issues: &mut Issues) {
    if let Some(Limit::Aimd(adaptive) | Limit::Gradient(adaptive)) = &call.limit
        && adaptive.min > adaptive.max
    {
        let problem = format!(
            "expected a minimum concurrency limit of at most `max` ({}), found {}",
            adaptive.max, adaptive.min
        );
        issues.add(&path.child("limit").child("min"), problem);
    }
}

/// The settings of a rate limit; `None` for adaptive limits and throttles.
pub(crate) fn by_rate(limit: &Limit) -> Option<RateSettings> {
    match Settings::of(limit) {
        Settings::Rate(settings) => Some(settings),
        Settings::Adaptive(_) | Settings::Throttle(_) => None,
    }
}

/// The time between two calls at a rate.
fn interval(per_second: f64) -> Span {
    Span::from_secs(1.0 / per_second)
}

impl Settings {
    fn of(limit: &Limit) -> Self {
        match limit {
            Limit::TokenBucket(TokenBucket { rate, burst, wait, .. }) => {
                Self::Rate(RateSettings::Bucket(TokenBucketSettings {
                    interval: interval(rate.0),
                    burst: *burst,
                    wait: *wait,
                }))
            }
            Limit::LeakyBucket(LeakyBucket { rate, queue }) => {
                Self::Rate(RateSettings::Bucket(TokenBucketSettings {
                    interval: interval(rate.0),
                    burst: 1,
                    wait: interval(rate.0) * u64::from(*queue),
                }))
            }
            Limit::FixedWindow(window) => Self::window(WindowAlgorithm::Fixed, window),
            Limit::SlidingLog(window) => Self::window(WindowAlgorithm::Log, window),
            Limit::SlidingWindow(window) => Self::window(WindowAlgorithm::Sliding, window),
            Limit::Aimd(adaptive) => Self::adaptive(LimitAlgorithm::Aimd, adaptive),
            Limit::Gradient(adaptive) => Self::adaptive(LimitAlgorithm::Gradient, adaptive),
            Limit::Throttle(Throttle { multiplier, window }) => Self::Throttle(ThrottleSettings {
                multiplier: (multiplier * 1000.0) as u32,
                window: *window,
            }),
        }
    }

    fn window(counting: WindowAlgorithm, window: &Window) -> Self {
        Self::Rate(RateSettings::Window(WindowSettings {
            counting,
            limit: window.limit,
            window: window.window,
        }))
    }

    fn adaptive(search: LimitAlgorithm, adaptive: &Adaptive) -> Self {
        Self::Adaptive(AdaptiveSettings {
            search,
            initial: adaptive.initial,
            min: adaptive.min,
            max: adaptive.max,
            slow: adaptive.slow,
        })
    }
}

impl GateSettings for Settings {
    fn gate(&self, _: Instant) -> Box<dyn Gate> {
        Box::new(LimitGate::new(*self))
    }
}

/// The limit that decides which calls of a process pass.
#[derive(Clone)]
enum LimitGate {
    Rate(RateLimiter),
    /// An adaptive limit, with the start time of each admitted call.
    Adaptive(AdaptiveLimit, Slab<Instant>),
    Throttle(AdaptiveThrottle),
}

/// The ticket of limits that keep no per-attempt state.
const STATELESS_TICKET: GatePermit = GatePermit(0);

impl LimitGate {
    fn new(settings: Settings) -> Self {
        match settings {
            Settings::Rate(settings) => Self::Rate(RateLimiter::new(settings)),
            Settings::Adaptive(settings) => {
                Self::Adaptive(AdaptiveLimit::new(settings), Slab::default())
            }
            Settings::Throttle(settings) => Self::Throttle(AdaptiveThrottle::new(settings)),
        }
    }
}

/// True if the callee accepted the call, whatever the result.
fn is_accepted(outcome: Outcome) -> bool {
    outcome.is_sound() && outcome != Outcome::TooManyRequests
}

const REFUSED: Admission = Admission::Refused(Outcome::TooManyRequests);

fn admit_by_rate(limiter: &mut RateLimiter, now: Instant, time_left: Span) -> Admission {
    match limiter.take(now, time_left) {
        Grant::Now => Admission::Passes(STATELESS_TICKET),
        Grant::After(wait) => Admission::PassesAfter(wait, STATELESS_TICKET),
        Grant::Denied(_) => REFUSED,
    }
}

impl Gate for LimitGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        // The algorithm of a limit cannot change during a run.
        match (self, settings.downcast()) {
            (Self::Rate(limiter), Some(Settings::Rate(settings))) => limiter.configure(*settings),
            (Self::Adaptive(limit, _), Some(Settings::Adaptive(settings))) => {
                limit.configure(*settings);
            }
            (Self::Throttle(throttle), Some(Settings::Throttle(settings))) => {
                throttle.configure(*settings);
            }
            _ => {}
        }
    }

    fn admit(&mut self, _: CallId, run: &mut dyn Caller) -> Admission {
        let now = run.local_now();
        match self {
            Self::Rate(limiter) => admit_by_rate(limiter, now, run.time_left()),
            Self::Adaptive(limit, start_times) => {
                if limit.enter() {
                    Admission::Passes(start_times.keep(now))
                } else {
                    REFUSED
                }
            }
            Self::Throttle(throttle) => {
                if throttle.ask(now, run.draw()) {
                    Admission::Passes(STATELESS_TICKET)
                } else {
                    REFUSED
                }
            }
        }
    }

    fn ended(&mut self, ticket: GatePermit, outcome: Outcome, run: &mut dyn Caller) {
        match self {
            Self::Rate(_) => {}
            Self::Adaptive(limit, start_times) => {
                let latency = run.local_now() - start_times.take(ticket);
                limit.leave(latency, is_accepted(outcome));
            }
            Self::Throttle(throttle) => {
                if is_accepted(outcome) {
                    throttle.accepted(run.local_now());
                }
            }
        }
    }
}
