//! The driver of a rate limit service: it admits, delays or rejects requests.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Span;
use netsplit_engine::driver::{Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::{Grant, RateLimiter};

use super::plan::Settings;

/// The rate limiters, per key if configured, and the delayed requests.
#[derive(Clone)]
pub(super) struct LimiterDriver {
    settings: Settings,
    limiters: SortedMap<u32, RateLimiter>,
    /// The delayed requests, by timer generation.
    delayed_requests: SortedMap<u32, TaskId>,
    timer_generation: u32,
}

/// The maximum delay of a request. It is unlimited, because callers send no deadline.
const MAX_DELAY: Span = Span(u64::MAX);

impl LimiterDriver {
    pub(super) fn new(settings: Settings) -> Self {
        Self {
            settings,
            limiters: SortedMap::new(),
            delayed_requests: SortedMap::new(),
            timer_generation: 0,
        }
    }

    fn acquire(&mut self, key: u32, run: &dyn Runtime) -> Grant {
        let Settings { limit, per_key } = self.settings;
        let key = if per_key { key } else { 0 };
        let entry = self.limiters.entry(key);
        let limiter = entry.or_insert_with(|| RateLimiter::new(limit));
        limiter.take(run.monotonic_now(), MAX_DELAY)
    }

    fn reply_after(&mut self, task: TaskId, wait: Span, run: &mut dyn Runtime) {
        self.timer_generation += 1;
        let generation = self.timer_generation;
        self.delayed_requests.insert(generation, task);
        run.park(task);
        run.wake_after(wait, TimerKey { timer: 0, setting: generation });
    }
}

impl Driver for LimiterDriver {
    fn recover(&mut self, _: u32, _: &mut dyn Runtime) {}

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        match self.acquire(request.key, run) {
            Grant::Now => run.reply(task, Outcome::Success, 0),
            Grant::After(wait) => self.reply_after(task, wait, run),
            Grant::Denied(wait) => {
                // The `Retry-After` hint, in milliseconds.
                let retry_after_millis = wait.as_millis().ceil() as u32;
                run.reply(task, Outcome::TooManyRequests, retry_after_millis);
            }
        }
    }

    fn receive(&mut self, _: u32, _: &Packet, _: PayloadHandle, _: &mut dyn Runtime) {}

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if let Some(task) = self.delayed_requests.remove(&key.setting) {
            run.reply(task, Outcome::Success, 0);
        }
    }

    fn synced(&mut self, _: &mut dyn Runtime) {}

    /// Resets all counters, which are only in memory.
    fn crash(&mut self, _: &mut dyn Runtime) {
        self.limiters.clear();
        self.delayed_requests.clear();
    }

    fn lose_disk(&mut self) {}

    fn records(&self) -> u64 {
        0
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.settings = *settings;
            for limiter in self.limiters.values_mut() {
                limiter.configure(settings.limit);
            }
        }
    }
}
