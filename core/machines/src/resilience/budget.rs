//! The retry budget.

use netsplit_base::time::{Instant, Span};

use super::recent::RecentTime;

/// Number of slices of the time to live.
const SLICES: u64 = 10;

/// Deposit of one request.
const DEPOSIT: i64 = 1000;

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
        Self {
            ratio: 200,
            minimum: 10,
            ttl: Span::from_millis(10_000),
        }
    }
}

impl BudgetSettings {
    /// Price of one retry. Without a ratio requests deposit nothing, and only the reserve pays.
    fn price(&self) -> i64 {
        DEPOSIT * 1000 / i64::from(self.ratio.max(1))
    }

    fn deposit(&self) -> i64 {
        if self.ratio == 0 { 0 } else { DEPOSIT }
    }

    fn reserve(&self) -> i64 {
        let retries = u128::from(self.minimum) * u128::from(self.ttl.0) / 1_000_000_000;
        i64::try_from(retries)
            .unwrap_or(i64::MAX)
            .saturating_mul(self.price())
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
    recent: RecentTime<i64>,
}

impl RetryBudget {
    /// Creates a budget with no request history. Until requests are recorded, it allows only the minimum retry rate.
    pub fn new(settings: BudgetSettings) -> Self {
        let recent = RecentTime::new(settings.ttl, SLICES);
        Self { settings, recent }
    }

    /// Replaces the settings. The recorded requests and retries are kept unless the window length (`ttl`) changes.
    pub fn configure(&mut self, settings: BudgetSettings) {
        if settings.ttl != self.settings.ttl {
            self.recent = RecentTime::new(settings.ttl, SLICES);
        }
        self.settings = settings;
    }

    /// Credits the budget for a new request. Call it for first attempts only, not for retries.
    pub fn deposit(&mut self, now: Instant) {
        self.recent.add(now, self.settings.deposit());
    }

    /// Charges one retry to the budget. Returns false, and charges nothing, if the budget is exhausted.
    pub fn try_withdraw(&mut self, now: Instant) -> bool {
        let affordable = self.retries_left(now) > 0;
        if affordable {
            self.recent.add(now, -self.settings.price());
        }
        affordable
    }

    /// Number of retries that the budget currently allows.
    pub fn retries_left(&mut self, now: Instant) -> u32 {
        let balance = self
            .settings
            .reserve()
            .saturating_add(self.recent.total(now));
        (balance.max(0) / self.settings.price()).min(i64::from(u32::MAX)) as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    fn budget(ratio: u32, minimum: u32) -> RetryBudget {
        RetryBudget::new(BudgetSettings {
            ratio,
            minimum,
            ..BudgetSettings::default()
        })
    }

    /// Number of retries, if all requests fail.
    fn retried(budget: &mut RetryBudget, requests: u64, every: u64) -> u64 {
        let fail_and_retry = |request| {
            budget.deposit(at(request * every));
            u64::from(budget.try_withdraw(at(request * every)))
        };
        (0..requests).map(fail_and_retry).sum()
    }

    #[test]
    fn a_fifth_of_the_requests_is_retried() {
        assert_eq!(retried(&mut budget(200, 0), 1_000, 1), 200);
        assert_eq!(retried(&mut budget(1_000, 0), 1_000, 1), 1_000);
        assert_eq!(retried(&mut budget(0, 0), 1_000, 1), 0);
    }

    #[test]
    fn with_few_requests_the_minimum_is_retried() {
        // The reserve allows 100 retries at once, and no more until they leave the window.
        let mut quiet = budget(0, 10);
        let at_once = (0..200).filter(|_| quiet.try_withdraw(at(0))).count();
        assert_eq!(at_once, 100);
        assert!(!quiet.try_withdraw(at(8_999)));
        assert_eq!(quiet.retries_left(at(10_000)), 100);
    }

    #[test]
    fn the_reserve_sustains_exactly_the_minimum_retry_rate() {
        let mut steady = budget(0, 10);
        let passed = (0..60_000)
            .filter(|millis| steady.try_withdraw(at(*millis)))
            .count();
        assert!((600..=700).contains(&passed), "{passed} in a minute");
    }

    #[test]
    fn new_settings_keep_the_deposits() {
        let mut budget = budget(200, 0);
        (0..100).for_each(|_| budget.deposit(at(0)));
        let half = BudgetSettings {
            ratio: 500,
            minimum: 0,
            ..BudgetSettings::default()
        };
        budget.configure(half);
        assert_eq!(budget.retries_left(at(0)), 50);
        let ttl = Span::from_millis(1_000);
        budget.configure(BudgetSettings { ttl, ..half });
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
