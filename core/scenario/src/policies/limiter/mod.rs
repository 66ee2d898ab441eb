//! Client-side rate and concurrency limits, see [`RateLimiter`], [`AdaptiveLimit`] and [`AdaptiveThrottle`].

mod per_user;

use std::any::Any;
use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::gate::{Admission, Caller, Gate, GateSettings, Notes, Ticket};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{
    AdaptiveLimit, AdaptiveSettings, AdaptiveThrottle, Counting, Grant, RateLimiter, RateSettings,
    Search, ThrottleSettings, TokenBucketSettings, WindowSettings,
};

pub(crate) use super::resolved::ResolvedLimit as Settings;
use crate::scenario::{Adaptive, Call, LeakyBucket, Limit, Throttle, TokenBucket, Window};
pub(super) use per_user::per_user;

/// The limit of a call, if it has one.
pub(super) fn gate(call: &Call) -> Option<Arc<dyn GateSettings>> {
    let limit = call.limit.as_ref()?;
    Some(Arc::new(Settings::of(limit)))
}

/// Reports a minimum limit above the maximum.
pub(super) fn check(call: &Call, path: &Path, issues: &mut Issues) {
    if let Some(Limit::Aimd(own) | Limit::Gradient(own)) = &call.limit
        && own.min > own.max
    {
        let problem = format!(
            "expected a minimum concurrency limit of at most `max` ({}), found {}",
            own.max, own.min
        );
        issues.add(&path.child("limit").child("min"), problem);
    }
}

/// The settings of a rate limit; `None` for adaptive limits and throttles.
pub fn by_rate(limit: &Limit) -> Option<RateSettings> {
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
            Limit::TokenBucket(TokenBucket { rate, burst, wait }) => {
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
            Limit::FixedWindow(own) => Self::window(Counting::Fixed, own),
            Limit::SlidingLog(own) => Self::window(Counting::Log, own),
            Limit::SlidingWindow(own) => Self::window(Counting::Sliding, own),
            Limit::Aimd(own) => Self::adaptive(Search::Aimd, own),
            Limit::Gradient(own) => Self::adaptive(Search::Gradient, own),
            Limit::Throttle(Throttle { multiplier, window }) => Self::Throttle(ThrottleSettings {
                multiplier: (multiplier * 1000.0) as u32,
                window: *window,
            }),
        }
    }

    fn window(counting: Counting, own: &Window) -> Self {
        Self::Rate(RateSettings::Window(WindowSettings {
            counting,
            limit: own.limit,
            window: own.window,
        }))
    }

    fn adaptive(search: Search, own: &Adaptive) -> Self {
        Self::Adaptive(AdaptiveSettings {
            search,
            initial: own.initial,
            min: own.min,
            max: own.max,
            slow: own.slow,
        })
    }
}

impl GateSettings for Settings {
    fn gate(&self, _: Instant) -> Box<dyn Gate> {
        Box::new(LimitGate::new(*self))
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

/// The limit that decides which calls of a process pass.
enum LimitGate {
    Rate(RateLimiter),
    /// An adaptive limit, with the start time of each admitted call.
    Adaptive(AdaptiveLimit, Notes<Instant>),
    Throttle(AdaptiveThrottle),
}

/// The ticket of limits that keep no per-attempt state.
const PASSED: Ticket = Ticket(0);

impl LimitGate {
    fn new(settings: Settings) -> Self {
        match settings {
            Settings::Rate(settings) => Self::Rate(RateLimiter::new(settings)),
            Settings::Adaptive(settings) => {
                Self::Adaptive(AdaptiveLimit::new(settings), Notes::default())
            }
            Settings::Throttle(settings) => Self::Throttle(AdaptiveThrottle::new(settings)),
        }
    }
}

/// True if the callee took the call, whatever came of it.
fn is_accepted(outcome: Outcome) -> bool {
    outcome.is_sound() && outcome != Outcome::TooManyRequests
}

const REFUSED: Admission = Admission::Refused(Outcome::TooManyRequests);

fn admit_by_rate(limiter: &mut RateLimiter, now: Instant, time_left: Span) -> Admission {
    match limiter.take(now, time_left) {
        Grant::Now => Admission::Passes(PASSED),
        Grant::After(wait) => Admission::PassesAfter(wait, PASSED),
        Grant::Denied(_) => REFUSED,
    }
}

impl Gate for LimitGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        // A limit stays of its sort as long as a run lasts.
        match (self, settings.as_any().downcast_ref()) {
            (Self::Rate(own), Some(Settings::Rate(settings))) => own.configure(*settings),
            (Self::Adaptive(own, _), Some(Settings::Adaptive(settings))) => {
                own.configure(*settings);
            }
            (Self::Throttle(own), Some(Settings::Throttle(settings))) => own.configure(*settings),
            _ => {}
        }
    }

    fn admit(&mut self, _: CallId, run: &mut dyn Caller) -> Admission {
        let now = run.local_now();
        match self {
            Self::Rate(own) => admit_by_rate(own, now, run.time_left()),
            Self::Adaptive(own, began) => {
                if own.enter() {
                    Admission::Passes(began.keep(now))
                } else {
                    REFUSED
                }
            }
            Self::Throttle(own) => {
                if own.ask(now, run.draw()) {
                    Admission::Passes(PASSED)
                } else {
                    REFUSED
                }
            }
        }
    }

    fn ended(&mut self, ticket: Ticket, outcome: Outcome, run: &mut dyn Caller) {
        match self {
            Self::Rate(_) => {}
            Self::Adaptive(own, began) => {
                let latency = run.local_now() - began.take(ticket);
                own.leave(latency, is_accepted(outcome));
            }
            Self::Throttle(own) => {
                if is_accepted(outcome) {
                    own.accepted(run.local_now());
                }
            }
        }
    }
}
