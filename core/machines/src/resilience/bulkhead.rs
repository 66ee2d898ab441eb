//! The bulkhead.

use std::collections::VecDeque;

use netsplit_base::time::Span;

/// The concurrency and queue limits of a bulkhead.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BulkheadSettings {
    /// Maximum number of concurrent calls.
    pub permits: u32,
    /// Maximum queue length.
    pub queue: u32,
    /// Maximum time that a call may wait in the queue for a permit.
    pub wait: Span,
}

/// A bulkhead's admission decision.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum BulkheadAdmission {
    /// The call is admitted and holds a permit. Release it with [`Bulkhead::leave`] when the call ends.
    Entered,
    /// The call is queued. Remove it with [`Bulkhead::give_up`] if it is still waiting after this timeout.
    Queued(Span),
    /// The call is rejected, because the queue is full.
    Full,
}

/// A bulkhead, which limits concurrent calls to one callee so that a slow callee cannot take every thread. `T` identifies a call.
///
/// ```text
/// enter -> [ permit | permit | ... ] -> leave
///    |         ^ free again
///    +-> [ queue, first come first served ] -- waited too long --> full
///    +-> full
/// ```
///
/// Use it when a process has several dependencies. Without it, the slowest one ends up holding all of the caller's threads and starves the
/// others. The cost is calls rejected while all permits are in use. With Poisson arrivals, Erlang B gives the rejection probability without
/// a queue, and Erlang C the probability of waiting with an unbounded queue.
///
/// Sources: Nygard 2018, "Release It!", 2nd edition, section 5.3; resilience4j's `SemaphoreBulkhead` (permits, wait), which lets
/// any number wait, and Hystrix's thread pool (permits, queue).
#[doc(alias = "semaphore")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Bulkhead<T> {
    settings: BulkheadSettings,
    permits_in_use: u32,
    waiters: VecDeque<T>,
}

impl<T: PartialEq> Bulkhead<T> {
    /// A bulkhead with all permits free.
    pub fn new(settings: BulkheadSettings) -> Self {
        Self { settings, permits_in_use: 0, waiters: VecDeque::new() }
    }

    /// Changes the settings. Permits in use stay in use.
    pub fn configure(&mut self, settings: BulkheadSettings) {
        self.settings = settings;
    }

    /// Requests a permit. Calls are admitted in FIFO order.
    #[doc(alias = "acquire")]
    pub fn enter(&mut self, call: T) -> BulkheadAdmission {
        if self.waiters.is_empty() && self.permits_in_use < self.settings.permits {
            self.permits_in_use += 1;
            BulkheadAdmission::Entered
        } else if (self.waiters.len() as u32) < self.settings.queue {
            self.waiters.push_back(call);
            BulkheadAdmission::Queued(self.settings.wait)
        } else {
            BulkheadAdmission::Full
        }
    }

    /// Releases a permit. Call [`Self::enter_next`] to pass it to a queued call.
    #[doc(alias = "release")]
    pub fn leave(&mut self) {
        debug_assert!(self.permits_in_use > 0, "a permit came back that was not out");
        self.permits_in_use = self.permits_in_use.saturating_sub(1);
    }

    /// Gives a free permit to the call that has waited longest, and returns that call; `None` if no permit is free or no call is queued.
    pub fn enter_next(&mut self) -> Option<T> {
        if self.permits_in_use >= self.settings.permits {
            return None;
        }
        let next_call = self.waiters.pop_front()?;
        self.permits_in_use += 1;
        Some(next_call)
    }

    /// Removes a call from the queue. Returns false if it was not queued.
    pub fn give_up(&mut self, call: &T) -> bool {
        let index = self.waiters.iter().position(|waiting| waiting == call);
        index.and_then(|index| self.waiters.remove(index)).is_some()
    }

    /// Number of permits in use.
    #[doc(alias = "in_flight")]
    pub fn under_way(&self) -> u32 {
        self.permits_in_use
    }

    /// Number of calls queued for a permit.
    pub fn waiting(&self) -> u32 {
        self.waiters.len() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WAIT: Span = Span::from_millis(50);

    fn bulkhead(permits: u32, queue: u32) -> Bulkhead<u32> {
        Bulkhead::new(BulkheadSettings { permits, queue, wait: WAIT })
    }

    #[test]
    fn calls_take_permits_then_queue_then_are_rejected() {
        let mut bulkhead = bulkhead(2, 1);
        let admissions: Vec<_> = (0..4).map(|call| bulkhead.enter(call)).collect();
        assert_eq!(
            admissions,
            [
                BulkheadAdmission::Entered,
                BulkheadAdmission::Entered,
                BulkheadAdmission::Queued(WAIT),
                BulkheadAdmission::Full
            ]
        );
        assert_eq!((bulkhead.under_way(), bulkhead.waiting()), (2, 1));
        assert_eq!(bulkhead.enter_next(), None);
        bulkhead.leave();
        assert_eq!(bulkhead.enter_next(), Some(2));
        assert_eq!((bulkhead.under_way(), bulkhead.waiting()), (2, 0));
    }

    #[test]
    fn a_new_call_never_overtakes_the_queue() {
        let mut bulkhead = bulkhead(1, 5);
        bulkhead.enter(0);
        bulkhead.enter(1);
        bulkhead.leave();
        assert_eq!(bulkhead.enter(2), BulkheadAdmission::Queued(WAIT));
        assert_eq!(bulkhead.enter_next(), Some(1));
    }

    #[test]
    fn a_call_that_leaves_the_queue_gets_no_permit() {
        let mut bulkhead = bulkhead(1, 5);
        for call in 0..3 {
            bulkhead.enter(call);
        }
        assert!(bulkhead.give_up(&1) && !bulkhead.give_up(&1) && !bulkhead.give_up(&0));
        bulkhead.leave();
        assert_eq!(bulkhead.enter_next(), Some(2));
    }

    #[test]
    fn lowering_the_limit_revokes_no_permit() {
        let mut bulkhead = bulkhead(3, 2);
        for call in 0..4 {
            bulkhead.enter(call);
        }
        bulkhead.configure(BulkheadSettings { permits: 1, queue: 2, wait: WAIT });
        bulkhead.leave();
        bulkhead.leave();
        assert_eq!((bulkhead.under_way(), bulkhead.enter_next()), (1, None));
        bulkhead.leave();
        assert_eq!(bulkhead.enter_next(), Some(3));
    }
}
