//! Hedged and tied requests.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::budget::{BudgetSettings, RetryBudget};

/// Settings for hedged requests.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct HedgingSettings {
    /// The fixed delay before a hedged request. It is used if `quantile` is `None`, or while fewer than 20 latencies have been recorded.
    pub after: Span,
    /// Uses this quantile of recent latencies as the delay, in thousandths: 950 is p95.
    pub quantile: Option<u32>,
    /// Maximum ratio of hedges to calls over the last ten seconds, in thousandths.
    pub budget: u32,
    /// Enables tied requests: the first attempt to start executing cancels the other.
    pub tied: bool,
}

/// Number of latency samples kept.
const MAX_SAMPLES: usize = 200;
/// Minimum number of samples for a quantile.
const MIN_SAMPLES: usize = 20;

/// Request hedging, which sends a second attempt while the first is still in flight and uses the first response.
///
/// ```text
/// attempt 1  x------------------------ - - -          slow, and not waited for
/// attempt 2           x-----------> answer            sent after a delay, to another process
///            |<-delay->|
/// ```
///
/// With tied requests, the first attempt to start executing cancels the other, which is still queued.
///
/// ```text
/// attempt 1  x--> [ queue       ] cancelled
/// attempt 2     x--> [ queue ] begins ---------> answer
/// ```
///
/// Use it to cut the tail latency of reads, especially with a large fan-out. Hedging at the 95th percentile adds 5% load, and a call is
/// then slow only if both attempts are. The budget caps the extra load when every call is slow. Hedge only idempotent calls.
///
/// Tied requests duplicate almost no work, so every call can afford one after about a millisecond. They help against queueing delay, not
/// against long service times.
///
/// Sources: Dean and Barroso 2013, "The Tail at Scale", CACM 56(2), "Hedged requests" and "Tied requests"; gRPC proposal A6, "Hedging Policy".
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Hedging {
    settings: HedgingSettings,
    budget: RetryBudget,
    /// Recent latencies, oldest first.
    recent_latencies: VecDeque<Span>,
    /// The recent latencies in ascending order.
    sorted_latencies: Vec<Span>,
}

fn budget_settings(settings: HedgingSettings) -> BudgetSettings {
    BudgetSettings { ratio: settings.budget, minimum: 0, ..BudgetSettings::default() }
}

impl Hedging {
    /// Creates a policy with no latency samples.
    pub fn new(settings: HedgingSettings) -> Self {
        Self {
            settings,
            budget: RetryBudget::new(budget_settings(settings)),
            recent_latencies: VecDeque::new(),
            sorted_latencies: Vec::new(),
        }
    }

    /// Replaces the settings, keeping the accumulated state.
    pub fn configure(&mut self, settings: HedgingSettings) {
        self.settings = settings;
        self.budget.configure(budget_settings(settings));
    }

    /// Call this when a first attempt is sent. It credits the hedging budget, and returns how long to wait before sending the hedged (second)
    /// attempt.
    pub fn delay(&mut self, now: Instant) -> Span {
        self.budget.deposit(now);
        let count = self.sorted_latencies.len();
        let quantile = self.settings.quantile.filter(|_| count >= MIN_SAMPLES);
        quantile.map_or(self.settings.after, |quantile| {
            self.sorted_latencies[(count * quantile as usize / 1000).min(count - 1)]
        })
    }

    /// Returns true if a hedged (second) attempt may be sent, and if so charges it to the budget.
    ///
    /// Returns false if the budget is exhausted, or if tied requests are enabled and the first attempt has started executing
    /// (`first_has_begun`).
    pub fn try_second(&mut self, first_has_begun: bool, now: Instant) -> bool {
        !(self.settings.tied && first_has_begun) && self.budget.try_withdraw(now)
    }

    /// Records a latency sample for the quantile-based hedging delay. `after` is how long a first attempt ran before it completed or was
    /// abandoned.
    pub fn answered(&mut self, after: Span) {
        if self.settings.quantile.is_none() {
            return;
        }
        if self.recent_latencies.len() == MAX_SAMPLES
            && let Some(oldest) = self.recent_latencies.pop_front()
        {
            let index = self.sorted_latencies.partition_point(|sample| *sample < oldest);
            self.sorted_latencies.remove(index);
        }
        self.recent_latencies.push_back(after);
        let index = self.sorted_latencies.partition_point(|sample| *sample < after);
        self.sorted_latencies.insert(index, after);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIXED_DELAY: Span = Span::from_millis(50);

    fn hedging(quantile: Option<u32>, budget: u32) -> Hedging {
        Hedging::new(HedgingSettings { after: FIXED_DELAY, quantile, budget, tied: false })
    }

    #[test]
    fn the_100th_percentile_is_the_highest_latency() {
        let mut policy = hedging(Some(1000), 50);
        (0..MIN_SAMPLES as u64).for_each(|millis| policy.answered(Span::from_millis(millis)));
        let max_latency = Span::from_millis(MIN_SAMPLES as u64 - 1);
        assert_eq!(policy.delay(Instant::ZERO), max_latency);
    }

    #[test]
    fn the_quantile_follows_recent_latencies() {
        let mut policy = hedging(Some(950), 50);
        for millis in 0..19 {
            policy.answered(Span::from_millis(millis));
        }
        assert_eq!(policy.delay(Instant::ZERO), FIXED_DELAY);
        for millis in 0..200 {
            policy.answered(Span::from_millis(199 - millis));
        }
        assert_eq!(policy.delay(Instant::ZERO), Span::from_millis(190));
        for _ in 0..200 {
            policy.answered(Span::from_millis(7));
        }
        assert_eq!(policy.delay(Instant::ZERO), Span::from_millis(7));
        assert_eq!((policy.recent_latencies.len(), policy.sorted_latencies.len()), (200, 200));
    }

    #[test]
    fn the_budget_limits_second_attempts() {
        let mut policy = hedging(None, 50);
        let try_hedge = |policy: &mut Hedging| {
            policy.delay(Instant::ZERO);
            u32::from(policy.try_second(true, Instant::ZERO))
        };
        let hedge_count: u32 = (0..1000).map(|_| try_hedge(&mut policy)).sum();
        assert_eq!(hedge_count, 50);
    }

    #[test]
    fn a_tied_request_is_sent_only_while_the_first_is_queued() {
        let mut policy = hedging(None, 1000);
        policy.configure(HedgingSettings { tied: true, ..policy.settings });
        policy.delay(Instant::ZERO);
        assert!(!policy.try_second(true, Instant::ZERO));
        // The rejected hedge did not spend the budget.
        assert!(policy.try_second(false, Instant::ZERO));
        assert!(!policy.try_second(false, Instant::ZERO));
    }
}
