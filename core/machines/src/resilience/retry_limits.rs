//! Aggregate retry limits.

use netsplit_base::time::Instant;

use super::budget::{BudgetSettings, RetryBudget};

/// The enabled retry limits. A retry must satisfy all of them.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct RetryLimitSettings {
    /// A retry budget over recent calls.
    pub budget: Option<BudgetSettings>,
    /// gRPC-style retry throttling.
    pub tokens: Option<TokenSettings>,
    /// An Envoy-style limit on concurrent retries.
    pub active: Option<ActiveSettings>,
}

/// gRPC-style retry throttling: failures consume tokens, and successes refund them.
#[doc(alias = "retryThrottling")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct TokenSettings {
    /// The initial and maximum number of tokens. gRPC allows up to 1000.
    #[doc(alias = "maxTokens")]
    pub most: u32,
    /// The refund for each successful attempt, in thousandths of a token (gRPC's `tokenRatio`).
    pub ratio: u32,
}

/// An Envoy-style retry budget, which limits concurrent retries to a ratio of the calls in flight.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ActiveSettings {
    /// Maximum ratio of retries to calls in flight, in thousandths. Default: 200.
    pub share: u32,
    /// Number of concurrent retries allowed regardless of the ratio. Default: 3.
    pub minimum: u32,
}

impl Default for ActiveSettings {
    fn default() -> Self {
        Self { share: 200, minimum: 3 }
    }
}

/// Aggregate limits on the retries from one caller to one callee, which prevent retry storms.
///
/// | limit | rule | used by |
/// |---|---|---|
/// | budget | retries are a ratio of recent calls | Finagle, Linkerd, tower |
/// | tokens | a failure costs a token, a success refunds a fraction; retries need more than half of the tokens | gRPC |
/// | active | retries in flight are a ratio of calls in flight | Envoy |
///
/// A budget scales with the load. Tokens need no clock, and stop retries after a few consecutive failures. The in-flight ratio also
/// reflects call latency. Each limit can deny a retry that would have succeeded.
///
/// Sources: gRPC proposal A6, "gRPC Retry Design", "Throttling Retry Attempts and Hedged RPCs"; Envoy 1.32, `RetryBudget` of circuit
/// breakers.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RetryLimits {
    settings: RetryLimitSettings,
    budget: RetryBudget,
    /// How far the retry token bucket is below full, in thousandths of a token.
    token_deficit: u32,
    active_calls: u32,
    active_retries: u32,
}

impl RetryLimits {
    /// Creates the retry limits with no call history.
    pub fn new(settings: RetryLimitSettings) -> Self {
        Self {
            settings,
            budget: RetryBudget::new(settings.budget.unwrap_or_default()),
            token_deficit: 0,
            active_calls: 0,
            active_retries: 0,
        }
    }

    /// Replaces the settings, keeping the accumulated state.
    pub fn configure(&mut self, settings: RetryLimitSettings) {
        self.settings = settings;
        self.budget.configure(settings.budget.unwrap_or_default());
    }

    /// Records the start of a call.
    pub fn call_begins(&mut self, now: Instant) {
        self.active_calls += 1;
        self.budget.deposit(now);
    }

    /// Records the end of a call, after its last attempt.
    pub fn call_ends(&mut self) {
        self.active_calls = self.active_calls.saturating_sub(1);
    }

    /// Records that an allowed retry ends without a result, because its call was cancelled or ran out of time.
    pub fn retry_abandoned(&mut self) {
        self.active_retries = self.active_retries.saturating_sub(1);
    }

    /// Records the result of an attempt.
    pub fn attempt_ended(&mut self, success: bool, was_retry: bool) {
        self.active_retries = self.active_retries.saturating_sub(u32::from(was_retry));
        if let Some(TokenSettings { most, ratio }) = self.settings.tokens {
            self.token_deficit = if success {
                self.token_deficit.saturating_sub(ratio)
            } else {
                (self.token_deficit + 1000).min(most * 1000)
            };
        }
    }

    /// Returns true if every enabled limit allows a retry, and if so counts the retry against them.
    pub fn try_retry(&mut self, now: Instant) -> bool {
        let tokens = self.settings.tokens;
        let has_tokens = tokens.is_none_or(|bucket| self.token_deficit * 2 < bucket.most * 1000);
        let concurrency_limit = self.settings.active;
        let is_below_limit = concurrency_limit.is_none_or(|limit| {
            let ratio_limit = u64::from(self.active_calls) * u64::from(limit.share) / 1000;
            u64::from(self.active_retries) < ratio_limit.max(u64::from(limit.minimum))
        });
        let is_allowed = has_tokens
            && is_below_limit
            && (self.settings.budget.is_none() || self.budget.try_withdraw(now));
        self.active_retries += u32::from(is_allowed);
        is_allowed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Instant = Instant::ZERO;

    fn limits(tokens: Option<TokenSettings>, active: Option<ActiveSettings>) -> RetryLimits {
        RetryLimits::new(RetryLimitSettings { budget: None, tokens, active })
    }

    #[test]
    fn retries_need_more_than_half_of_the_tokens() {
        let tokens = TokenSettings { most: 10, ratio: 100 };
        let mut limiter = limits(Some(tokens), None);
        for failures in 1..=10 {
            limiter.attempt_ended(false, false);
            assert_eq!(limiter.try_retry(NOW), failures < 5, "after {failures}");
        }
        // Each success adds 0.1 token, so 50 are needed to refill more than half of the bucket.
        for _ in 0..50 {
            assert!(!limiter.try_retry(NOW));
            limiter.attempt_ended(true, false);
        }
        limiter.attempt_ended(true, false);
        assert!(limiter.try_retry(NOW));
    }

    #[test]
    fn retries_are_limited_to_a_ratio_of_the_requests_in_flight() {
        let mut limiter = limits(None, Some(ActiveSettings::default()));
        let exhaust_retries = |limiter: &mut RetryLimits| {
            let mut retries = 0;
            while limiter.try_retry(NOW) {
                retries += 1;
            }
            retries
        };
        assert_eq!(exhaust_retries(&mut limiter), 3);
        for _ in 0..50 {
            limiter.call_begins(NOW);
        }
        assert_eq!(exhaust_retries(&mut limiter), 7);
        limiter.attempt_ended(false, true);
        assert!(limiter.try_retry(NOW) && !limiter.try_retry(NOW));
        for _ in 0..50 {
            limiter.call_ends();
        }
        limiter.attempt_ended(false, true);
        assert!(!limiter.try_retry(NOW));
    }

    #[test]
    fn without_limits_every_retry_is_allowed() {
        let mut limiter = limits(None, None);
        assert!((0..1000).all(|_| limiter.try_retry(NOW)));
        let active = Some(ActiveSettings::default());
        limiter.configure(RetryLimitSettings { active, ..RetryLimitSettings::default() });
        assert!(!limiter.try_retry(NOW), "what is under way counts");
    }
}
