//! Hedging sends a second attempt while the first is still under way, and takes the answer that comes first.
//!
//! ```text
//! attempt 1  x------------------------ - - -          slow, and not waited for
//! attempt 2           x-----------> answer            sent after a delay, to another process
//!            |<-delay->|
//! ```
//!
//! Tied attempts know of each other: the first that a process begins to work on ends the other, which still waits in a queue.
//!
//! ```text
//! attempt 1  x--> [ queue       ] gone
//! attempt 2     x--> [ queue ] begins ---------> answer
//! ```
//!
//! Use it for reads whose slowest processes decide how long everybody waits, such as those that ask a hundred servers. With a delay of
//! the 95th percentile it adds 5 % to the load, and the chance of a slow answer becomes that of two. It costs this load, and more than that when
//! everything is slow: hence the budget. Do not hedge what must not be done twice.
//!
//! Tied attempts cost little, because hardly any work is done twice, so that the second can follow after a millisecond, and with a budget for all.
//! They help where answers are slow because requests wait, not where the work takes long.
//!
//! Sources: Dean and Barroso 2013, "The Tail at Scale", CACM 56(2), "Hedged requests" and "Tied requests"; gRPC proposal A6, "Hedging Policy".

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

use super::budget::{BudgetSettings, RetryBudget};

/// Rules for a second attempt.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct HedgingSettings {
    /// After so long; while too few answers are known to tell the quantile.
    pub after: Span,
    /// After the time in which this share of the last attempts were answered, in thousandths.
    pub quantile: Option<u32>,
    /// Second attempts for each call of the last ten seconds, in thousandths.
    pub budget: u32,
    /// True if one attempt ends the other as soon as it is worked on.
    pub tied: bool,
}

/// Attempts whose times are remembered.
const REMEMBERED: usize = 200;
/// With fewer of them a quantile means nothing.
const ENOUGH: usize = 20;

/// A caller's record of the times of its attempts on one route.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Hedging {
    settings: HedgingSettings,
    budget: RetryBudget,
    /// Times of the last attempts, in their order.
    last: VecDeque<Span>,
    /// The same, the shortest first.
    sorted: Vec<Span>,
}

fn budget(settings: HedgingSettings) -> BudgetSettings {
    BudgetSettings {
        ratio: settings.budget,
        minimum: 0,
        ..BudgetSettings::default()
    }
}

impl Hedging {
    /// A caller that has seen no answer.
    pub fn new(settings: HedgingSettings) -> Self {
        Self {
            settings,
            budget: RetryBudget::new(budget(settings)),
            last: VecDeque::new(),
            sorted: Vec::new(),
        }
    }

    /// Changes the settings from now on.
    pub fn configure(&mut self, settings: HedgingSettings) {
        self.settings = settings;
        self.budget.configure(budget(settings));
    }

    /// An attempt is sent, the first of its call or of those that are under way. Returns when a second one is due.
    pub fn delay(&mut self, now: Instant) -> Span {
        self.budget.deposit(now);
        let count = self.sorted.len();
        let quantile = self.settings.quantile.filter(|_| count >= ENOUGH);
        quantile.map_or(self.settings.after, |quantile| {
            self.sorted[(count * quantile as usize / 1000).min(count - 1)]
        })
    }

    /// Pays for a second attempt, if there is any use in it and the budget covers it.
    pub fn try_second(&mut self, first_has_begun: bool, now: Instant) -> bool {
        !(self.settings.tied && first_has_begun) && self.budget.try_withdraw(now)
    }

    /// A first attempt was answered after so long, or not waited for any longer.
    pub fn answered(&mut self, after: Span) {
        if self.settings.quantile.is_none() {
            return;
        }
        if self.last.len() == REMEMBERED
            && let Some(oldest) = self.last.pop_front()
        {
            let place = self.sorted.partition_point(|known| *known < oldest);
            self.sorted.remove(place);
        }
        self.last.push_back(after);
        let place = self.sorted.partition_point(|known| *known < after);
        self.sorted.insert(place, after);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AFTER: Span = Span::from_millis(50);

    fn hedging(quantile: Option<u32>, budget: u32) -> Hedging {
        Hedging::new(HedgingSettings {
            after: AFTER,
            quantile,
            budget,
            tied: false,
        })
    }

    #[test]
    fn the_whole_of_the_answers_is_their_longest() {
        let mut own = hedging(Some(1000), 50);
        (0..ENOUGH as u64).for_each(|millis| own.answered(Span::from_millis(millis)));
        let longest = Span::from_millis(ENOUGH as u64 - 1);
        assert_eq!(own.delay(Instant::ZERO), longest);
    }

    #[test]
    fn a_quantile_follows_the_last_answers() {
        let mut own = hedging(Some(950), 50);
        for millis in 0..19 {
            own.answered(Span::from_millis(millis));
        }
        assert_eq!(own.delay(Instant::ZERO), AFTER);
        for millis in 0..200 {
            own.answered(Span::from_millis(199 - millis));
        }
        assert_eq!(own.delay(Instant::ZERO), Span::from_millis(190));
        for _ in 0..200 {
            own.answered(Span::from_millis(7));
        }
        assert_eq!(own.delay(Instant::ZERO), Span::from_millis(7));
        assert_eq!((own.last.len(), own.sorted.len()), (200, 200));
    }

    #[test]
    fn the_budget_limits_second_attempts() {
        let mut own = hedging(None, 50);
        let second = |own: &mut Hedging| {
            own.delay(Instant::ZERO);
            u32::from(own.try_second(true, Instant::ZERO))
        };
        let sent: u32 = (0..1000).map(|_| second(&mut own)).sum();
        assert_eq!(sent, 50);
    }

    #[test]
    fn a_tied_attempt_follows_only_one_that_still_waits() {
        let mut own = hedging(None, 1000);
        own.configure(HedgingSettings {
            tied: true,
            ..own.settings
        });
        own.delay(Instant::ZERO);
        assert!(!own.try_second(true, Instant::ZERO));
        // That has cost nothing.
        assert!(own.try_second(false, Instant::ZERO));
        assert!(!own.try_second(false, Instant::ZERO));
    }
}
