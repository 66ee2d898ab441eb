//! The retry budget.

use netsplit_base::time::{Instant, Span};

use super::recent::TimeWindowSum;

/// Number of buckets in the sliding window.
const WINDOW_BUCKETS: u64 = 10;

/// The credit that each request adds to the budget.
const CREDIT_PER_REQUEST: i64 = 1000;

/// Settings of a retry budget.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BudgetSettings {
    /// Number of retries allowed per 1000 requests. Default: 200 (20%).
    pub ratio: u32,
    /// Retries per second that are allowed with few or no requests. Default: 10.
    pub minimum: u32,
    /// Length of the sliding window over which requests and retries are counted. Default: 10 s.
    pub ttl: Span,
}

impl Default for BudgetSettings {
    fn default() -> Self {
        Self { ratio: 200, minimum: 10, ttl: Span::from_millis(10_000) }
    }
}

impl BudgetSettings {
    /// The credit that one retry costs. With a ratio of zero, requests earn no credit, so only the reserve pays for retries.
    fn retry_cost(&self) -> i64 {
        CREDIT_PER_REQUEST * 1000 / i64::from(self.ratio.max(1))
    }

    fn credit_per_request(&self) -> i64 {
        if self.ratio == 0 { 0 } else { CREDIT_PER_REQUEST }
    }

    fn reserve_credit(&self) -> i64 {
        let retries = u128::from(self.minimum) * u128::from(self.ttl.0) / 1_000_000_000;
        i64::try_from(retries).unwrap_or(i64::MAX).saturating_mul(self.retry_cost())
    }
}

/// A retry budget, which limits a caller's retries to a ratio of its requests plus a minimum rate.
///
/// ```text
///                     +------------------------+
/// request:  + 1   --> |  sum of the last ttl,  | --> a retry passes while the balance covers it
/// retry: - 1/ratio -> |  and the reserve       |
///                     +------------------------+     reserve = minimum x ttl / ratio
/// ```
///
/// Use it to prevent retry storms: when every call fails, retries add at most `ratio` to the load, whereas n attempts per call multiply it
/// by n. The cost is that useful retries are denied during a burst of failures.
///
/// Both deposits and withdrawals are forgotten after `ttl`, a tenth of it at a time. Source: Finagle's
/// `RetryBudget` (Oliver 2016, "Retry Budgets"), as in Linkerd and tower.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RetryBudget {
    settings: BudgetSettings,
    recent_credit: TimeWindowSum<i64>,
}

impl RetryBudget {
    /// Creates a budget with no request history. Until requests are recorded, it allows only the minimum retry rate.
    pub fn new(settings: BudgetSettings) -> Self {
        let recent = TimeWindowSum::new(settings.ttl, WINDOW_BUCKETS);
        Self { settings, recent_credit: recent }
    }

    /// Replaces the settings. The recorded requests and retries are kept unless the window length (`ttl`) changes.
    pub fn configure(&mut self, settings: BudgetSettings) {
        if settings.ttl != self.settings.ttl {
            self.recent_credit = TimeWindowSum::new(settings.ttl, WINDOW_BUCKETS);
        }
        self.settings = settings;
    }

    /// Credits the budget for a new request. Call it for first attempts only, not for retries.
    pub fn deposit(&mut self, now: Instant) {
        self.recent_credit.add(now, self.settings.credit_per_request());
    }

    /// Charges one retry to the budget. Returns false, and charges nothing, if the budget is exhausted.
    pub fn try_withdraw(&mut self, now: Instant) -> bool {
        let is_affordable = self.retries_left(now) > 0;
        if is_affordable {
            self.recent_credit.add(now, -self.settings.retry_cost());
        }
        is_affordable
    }

    /// Number of retries that the budget currently allows.
    pub fn retries_left(&mut self, now: Instant) -> u32 {
        let balance = self.settings.reserve_credit().saturating_add(self.recent_credit.total(now));
        (balance.max(0) / self.settings.retry_cost()).min(i64::from(u32::MAX)) as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    fn budget(ratio: u32, minimum: u32) -> RetryBudget {
        RetryBudget::new(BudgetSettings { ratio, minimum, ..BudgetSettings::default() })
    }

    /// Counts the retries that the budget allows when every request fails.
    fn count_retries(budget: &mut RetryBudget, requests: u64, interval_ms: u64) -> u64 {
        let fail_and_retry = |request| {
            budget.deposit(at(request * interval_ms));
            u64::from(budget.try_withdraw(at(request * interval_ms)))
        };
        (0..requests).map(fail_and_retry).sum()
    }

    #[test]
    fn a_fifth_of_the_requests_is_retried() {
        assert_eq!(count_retries(&mut budget(200, 0), 1_000, 1), 200);
        assert_eq!(count_retries(&mut budget(1_000, 0), 1_000, 1), 1_000);
        assert_eq!(count_retries(&mut budget(0, 0), 1_000, 1), 0);
    }

    #[test]
    fn with_few_requests_the_minimum_is_retried() {
        // The reserve allows 100 retries at once, and no more until they leave the window.
        let mut idle_budget = budget(0, 10);
        let burst_size = (0..200).filter(|_| idle_budget.try_withdraw(at(0))).count();
        assert_eq!(burst_size, 100);
        assert!(!idle_budget.try_withdraw(at(8_999)));
        assert_eq!(idle_budget.retries_left(at(10_000)), 100);
    }

    #[test]
    fn the_reserve_sustains_exactly_the_minimum_retry_rate() {
        let mut reserve_only = budget(0, 10);
        let allowed_retries =
            (0..60_000).filter(|millis| reserve_only.try_withdraw(at(*millis))).count();
        assert!((600..=700).contains(&allowed_retries), "{allowed_retries} in a minute");
    }

    #[test]
    fn new_settings_keep_the_deposits() {
        let mut budget = budget(200, 0);
        (0..100).for_each(|_| budget.deposit(at(0)));
        let half_ratio = BudgetSettings { ratio: 500, minimum: 0, ..BudgetSettings::default() };
        budget.configure(half_ratio);
        assert_eq!(budget.retries_left(at(0)), 50);
        let ttl = Span::from_millis(1_000);
        budget.configure(BudgetSettings { ttl, ..half_ratio });
        assert_eq!(budget.retries_left(at(0)), 0);
    }

    #[test]
    fn expired_deposits_allow_no_retries() {
        let mut budget = budget(200, 0);
        (0..100).for_each(|_| budget.deposit(at(0)));
        assert_eq!(budget.retries_left(at(0)), 20);
        assert_eq!(budget.retries_left(at(9_999)), 20);
        assert_eq!(budget.retries_left(at(10_000)), 0);
    }
}
