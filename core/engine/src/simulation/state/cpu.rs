//! The CPU model of one process: processor sharing under a Linux CFS (Completely Fair Scheduler) quota.
//!
//! All runnable threads advance at the same rate, so a single counter tracks the CPU time per thread. A thread finishes once the counter has grown by
//! the thread's CPU demand. Each operation costs O(log n).

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};

use crate::driver::TaskId;
use crate::plan::CpuSettings;

/// The runnable threads and CPU quota of a process. Call [`Self::advance`] before any other change, and no later than [`Self::next_change`].
#[derive(Clone)]
pub(crate) struct Cpu {
    pub(crate) settings: CpuSettings,
    /// True while the process is paused or down.
    pub(crate) is_frozen: bool,
    /// True while the event loop defers the process's events because it is throttled.
    pub(crate) holds_events: bool,
    /// The time of the pending wake-up. Wake-ups for other times are stale.
    pub(crate) wake_at: Instant,
    updated_at: Instant,
    /// The CPU time that a thread would have received if it had always been runnable.
    virtual_time: Span,
    by_finish: SortedSet<(Span, TaskId)>,
    finish_by_task: SortedMap<TaskId, Span>,
    /// CPU time since the start of the run.
    used_time: Span,
    period: QuotaPeriod,
}

/// The current quota period.
#[derive(Clone, Default)]
struct QuotaPeriod {
    end: Instant,
    spent_quota: Span,
    was_active: bool,
    was_throttled: bool,
}

impl Cpu {
    pub(crate) fn new(settings: CpuSettings) -> Self {
        Self {
            settings,
            is_frozen: false,
            holds_events: false,
            wake_at: Instant::NEVER,
            updated_at: Instant::ZERO,
            virtual_time: Span::ZERO,
            by_finish: SortedSet::new(),
            finish_by_task: SortedMap::new(),
            used_time: Span::ZERO,
            period: QuotaPeriod::default(),
        }
    }

    fn runnable_threads(&self) -> u64 {
        self.by_finish.len() as u64
    }

    fn is_active(&self) -> bool {
        !self.is_frozen && !self.by_finish.is_empty()
    }

    /// True if threads are runnable and the quota is spent.
    pub(crate) fn is_throttled(&self) -> bool {
        let quota = self.settings.quota;
        self.is_active() && quota.is_some_and(|quota| self.period.spent_quota >= quota)
    }

    pub(crate) fn busy_cores(&self) -> u64 {
        if self.is_frozen || self.is_throttled() {
            return 0;
        }
        self.runnable_threads().min(u64::from(self.settings.cores))
    }

    /// CPU time from the start of the run to `now`.
    pub(crate) fn used_time(&self, now: Instant) -> Span {
        self.used_time + (now - self.updated_at) * self.busy_cores()
    }

    /// Runs the threads until `now`. Returns the time of the previous update.
    pub(crate) fn advance(&mut self, now: Instant) -> Instant {
        let used = (now - self.updated_at) * self.busy_cores();
        self.virtual_time = self.virtual_time + Span(used.0 / self.runnable_threads().max(1));
        self.used_time = self.used_time + used;
        self.period.spent_quota = self.period.spent_quota + used;
        if now >= self.period.end {
            let period_nanos = self.settings.period.0;
            self.period = QuotaPeriod {
                end: Instant((now.0 / period_nanos + 1) * period_nanos),
                ..QuotaPeriod::default()
            };
        }
        std::mem::replace(&mut self.updated_at, now)
    }

    /// Returns whether the current period has become active, and whether it has become throttled, since the last call.
    pub(crate) fn take_period_changes(&mut self) -> (bool, bool) {
        let became_active =
            self.is_active() && self.settings.quota.is_some() && !self.period.was_active;
        let became_throttled = self.is_throttled() && !self.period.was_throttled;
        self.period.was_active |= became_active;
        self.period.was_throttled |= became_throttled;
        (became_active, became_throttled)
    }

    /// The next time at which a thread finishes, the quota runs out or a period ends.
    pub(crate) fn next_change(&self) -> Instant {
        let (Some((finish, _)), false) = (self.by_finish.first(), self.is_frozen) else {
            return Instant::NEVER;
        };
        let remaining_demand = finish.0.saturating_sub(self.virtual_time.0);
        let cores = self.busy_cores();
        if cores == 0 {
            return if remaining_demand == 0 { self.updated_at } else { self.period.end };
        }
        let time_after = |cpu_time: u64| self.updated_at + Span(cpu_time.div_ceil(cores));
        let finishes_at = time_after(remaining_demand.saturating_mul(self.runnable_threads()));
        self.settings.quota.map_or(finishes_at, |quota| {
            let quota_spent_at = time_after(quota.0 - self.period.spent_quota.0);
            finishes_at.min(quota_spent_at).min(self.period.end)
        })
    }

    pub(crate) fn add_thread(&mut self, task: TaskId, demand: Span) {
        let finish = self.virtual_time + demand;
        self.by_finish.insert((finish, task));
        self.finish_by_task.insert(task, finish);
    }

    /// Removes a thread. Returns its remaining demand if it was runnable.
    pub(crate) fn remove_thread(&mut self, task: TaskId) -> Option<Span> {
        let finish = self.finish_by_task.remove(&task)?;
        self.by_finish.remove(&(finish, task));
        Some(Span(finish.0.saturating_sub(self.virtual_time.0)))
    }

    /// Removes a thread that has finished.
    pub(crate) fn pop_finished(&mut self) -> Option<TaskId> {
        let &(finish, task) = self.by_finish.first()?;
        (finish <= self.virtual_time && !self.is_frozen).then(|| {
            self.remove_thread(task);
            task
        })
    }

    /// Drops the threads of a crashed process and resets its quota.
    pub(crate) fn clear(&mut self) {
        self.by_finish.clear();
        self.finish_by_task.clear();
        self.period.spent_quota = Span::ZERO;
    }
}
