//! Retry policies and failure classification.

use netsplit_base::random::Draw;
use netsplit_base::time::Span;

use super::backoff::Backoff;

/// Why a call failed: an HTTP error status, a timeout or a refused connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Failure {
    /// 400: the request is malformed.
    BadRequest,
    /// 401: the caller is not authenticated.
    Unauthorized,
    /// 403: the caller is not allowed to do this.
    Forbidden,
    /// 404: the resource does not exist.
    NotFound,
    /// 409: the request conflicts with a concurrent change.
    Conflict,
    /// 429: too many requests.
    TooManyRequests,
    /// 500: internal error.
    Internal,
    /// 502: the callee got an invalid answer from upstream.
    BadGateway,
    /// 503: the callee is overloaded or down.
    Unavailable,
    /// 504: the callee got no answer from upstream in time.
    GatewayTimeout,
    /// The call timed out without a response, so it may or may not have taken effect.
    Timeout,
    /// The connection was refused, so the request had no effect.
    Refused,
}

impl Failure {
    /// Every variant, in declaration order.
    pub const ALL: [Self; 12] = [
        Self::BadRequest,
        Self::Unauthorized,
        Self::Forbidden,
        Self::NotFound,
        Self::Conflict,
        Self::TooManyRequests,
        Self::Internal,
        Self::BadGateway,
        Self::Unavailable,
        Self::GatewayTimeout,
        Self::Timeout,
        Self::Refused,
    ];

    /// The HTTP status code; `None` for a timeout or a refused connection.
    pub fn status(self) -> Option<u16> {
        match self {
            Self::BadRequest => Some(400),
            Self::Unauthorized => Some(401),
            Self::Forbidden => Some(403),
            Self::NotFound => Some(404),
            Self::Conflict => Some(409),
            Self::TooManyRequests => Some(429),
            Self::Internal => Some(500),
            Self::BadGateway => Some(502),
            Self::Unavailable => Some(503),
            Self::GatewayTimeout => Some(504),
            Self::Timeout | Self::Refused => None,
        }
    }

    /// True if a retry may succeed: for status 429, 502, 503 or 504, a timeout, or a refused connection.
    pub fn is_transient(self) -> bool {
        match self {
            Self::TooManyRequests
            | Self::BadGateway
            | Self::Unavailable
            | Self::GatewayTimeout
            | Self::Timeout
            | Self::Refused => true,
            Self::BadRequest
            | Self::Unauthorized
            | Self::Forbidden
            | Self::NotFound
            | Self::Conflict
            | Self::Internal => false,
        }
    }
}

/// HTTP method of a call.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Method {
    /// Reads a resource; idempotent.
    Get,
    /// Replaces a resource; idempotent.
    Put,
    /// Deletes a resource; idempotent.
    Delete,
    /// Not idempotent: each call may have a new effect.
    Post,
}

/// Properties of a call that decide if it may be retried.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct CallKind {
    /// The call's HTTP method.
    pub method: Method,
    /// True if the call carries an idempotency key.
    pub keyed: bool,
}

impl CallKind {
    /// True if repeating the call has no further effect.
    pub fn is_idempotent(self) -> bool {
        match self.method {
            Method::Get | Method::Put | Method::Delete => true,
            Method::Post => self.keyed,
        }
    }
}

/// Rules that select the failures to retry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RetryRules {
    /// Retry only transient failures. Default: yes.
    pub transient_only: bool,
    /// Retry only idempotent calls. Default: yes.
    pub idempotent_only: bool,
}

impl Default for RetryRules {
    fn default() -> Self {
        Self { transient_only: true, idempotent_only: true }
    }
}

impl RetryRules {
    /// True if a failed call may be retried. A refused connection, a 409 and a 429 have no side effects, so they are exempt from
    /// `idempotent_only`.
    pub fn allow(self, failure: Failure, operation: CallKind) -> bool {
        let is_retryable = failure.is_transient() || !self.transient_only;
        let had_no_effect =
            matches!(failure, Failure::Refused | Failure::Conflict | Failure::TooManyRequests);
        let is_safe = operation.is_idempotent() || had_no_effect;
        is_retryable && (is_safe || !self.idempotent_only)
    }
}

/// A retry policy: which failures are retried, how often, and with what backoff.
///
/// ```text
/// failure --> transient? --no--> give up        429 502 503 504, timeout, refused: yes
///               | yes                           400 401 403 404 409: no, it would fail again
///             safe to repeat? --no--> give up   GET PUT DELETE, or any with an idempotency key: yes
///               | yes                           POST: no, it might be done twice
///             attempts left? --no--> give up
///               | yes
///             wait, then try again
/// ```
///
/// Without these rules, callers retry calls that cannot succeed, or charge a customer twice when only the response was lost. Each layer
/// that retries multiplies the load on the layers below, so retry in one layer only.
///
/// Sources: Fielding et al. 2022, RFC 9110, sections 9.2.2 (idempotent methods) and 15 (status codes);
/// Beyer et al. 2016, "Site Reliability Engineering", chapter 22, "Retries".
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Retry {
    /// Maximum number of attempts, the first included. Default: 3.
    pub attempts: u32,
    /// The rules that decide which failures are retried.
    pub rules: RetryRules,
    /// The backoff policy, which sets the delay before each retry.
    pub backoff: Backoff,
}

impl Default for Retry {
    fn default() -> Self {
        Self { attempts: 3, rules: RetryRules::default(), backoff: Backoff::default() }
    }
}

impl Retry {
    /// The retry delay after attempt number `attempt` (starting at 1) has failed, or `None` to give up. `previous` is the
    /// delay before that attempt, or zero for the first. `draw_of` is that of [`Backoff::wait`].
    pub fn next(
        &self,
        attempt: u32,
        previous: Span,
        failure: Failure,
        operation: CallKind,
        draw_of: impl Fn(u32) -> Draw,
    ) -> Option<Span> {
        let should_retry = attempt < self.attempts && self.rules.allow(failure, operation);
        should_retry.then(|| self.backoff.wait(attempt, previous, draw_of))
    }
}

/// The expected number of attempts per call, if each attempt fails independently with probability `failure` and at most `attempts` are made.
pub fn expected_attempts(failure: f64, attempts: u32) -> f64 {
    let mut attempt_probability = 1.0;
    let mut expected = 0.0;
    for _ in 0..attempts {
        expected += attempt_probability;
        attempt_probability *= failure;
    }
    expected
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

    use super::*;

    fn draw(seed: u64, key: u64) -> Draw {
        let key = DrawKey::ordinal(key);
        Rng::new(Seed(seed)).draw(Entity::named("caller"), Purpose::Error, key)
    }

    fn call_kind(method: Method, keyed: bool) -> CallKind {
        CallKind { method, keyed }
    }

    #[test]
    fn the_retry_rules_match_the_published_table() {
        let is_retried = |failure: &Failure| {
            RetryRules::default().allow(*failure, call_kind(Method::Get, false))
        };
        let codes: Vec<_> =
            Failure::ALL.into_iter().filter(is_retried).map(Failure::status).collect();
        assert_eq!(codes, [Some(429), Some(502), Some(503), Some(504), None, None]);
    }

    #[test]
    fn only_idempotent_operations_are_retried() {
        let rules = RetryRules::default();
        for (method, keyed, is_retried) in [
            (Method::Get, false, true),
            (Method::Put, false, true),
            (Method::Delete, false, true),
            (Method::Post, false, false),
            (Method::Post, true, true),
        ] {
            assert_eq!(rules.allow(Failure::Timeout, call_kind(method, keyed)), is_retried);
        }
        assert!(rules.allow(Failure::Refused, call_kind(Method::Post, false)));
    }

    #[test]
    fn without_rules_every_failure_is_retried() {
        let rules = RetryRules { transient_only: false, idempotent_only: false };
        let post = call_kind(Method::Post, false);
        assert!(Failure::ALL.into_iter().all(|failure| rules.allow(failure, post)));
    }

    #[test]
    fn retries_stop_at_the_attempt_limit() {
        let retry = Retry::default();
        let get = call_kind(Method::Get, false);
        let retry_delay =
            |attempt| retry.next(attempt, Span::ZERO, Failure::Timeout, get, |_| draw(0, 0));
        assert!(retry_delay(1).is_some() && retry_delay(2).is_some());
        assert_eq!(retry_delay(3), None);
    }

    /// Simulates a call through `layers` layers that each retry the layer below. Returns the number of attempts at the bottom, and whether the call
    /// failed.
    fn simulate_layered_retries(
        layers: u32,
        max_attempts: u32,
        fails: &mut impl FnMut() -> bool,
    ) -> (u32, bool) {
        if layers == 0 {
            return (1, fails());
        }
        let mut total = 0;
        for _ in 0..max_attempts {
            let (inner_attempts, failed) =
                simulate_layered_retries(layers - 1, max_attempts, fails);
            total += inner_attempts;
            if !failed {
                return (total, false);
            }
        }
        (total, true)
    }

    #[test]
    fn three_layers_of_four_attempts_are_64_times_the_load() {
        assert_eq!(simulate_layered_retries(3, 4, &mut || true), (64, true));
    }

    #[test]
    fn measured_attempts_match_the_closed_form() {
        for failure in [0.1, 0.5, 0.9] {
            let mut key = 0;
            let mut fails = || {
                key += 1;
                draw(7, key).chance(failure)
            };
            let total: u32 =
                (0..20_000).map(|_| simulate_layered_retries(1, 4, &mut fails).0).sum();
            let expected = expected_attempts(failure, 4);
            assert!((f64::from(total) / 20_000.0 / expected - 1.0).abs() < 0.02, "{failure}");
            let closed_form = (1.0 - failure * failure * failure * failure) / (1.0 - failure);
            assert!((expected - closed_form).abs() < 1e-12);
        }
        assert_eq!(expected_attempts(1.0, 4), 4.0);
    }
}
