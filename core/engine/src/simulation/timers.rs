//! Timers that run on a host's local clock and adapt when its rate changes.
//!
//! While the rate is constant, a timer is an ordinary event. If a fault may change the rate, timers are stored by elapsed local time and
//! rescheduled on each change.

use netsplit_base::time::{Instant, Span};

use super::event::Event;
use super::run::Simulation;

impl Simulation {
    /// Schedules an event after `span` on the process's local clock.
    pub(super) fn schedule_on_local_clock(&mut self, process: u32, span: Span, event: Event) {
        let expires_at = self.now + self.faults.process_condition(process).true_span(span);
        if self.processes[process].timers.is_none() {
            self.schedule(expires_at, event);
        } else {
            self.start_drift_timer(process, span, event, expires_at);
        }
    }

    /// Starts a timer on a clock that may drift. `at` is its expiry at the current rate.
    #[cold]
    fn start_drift_timer(&mut self, process: u32, span: Span, event: Event, at: Instant) {
        let local_expiry = self.local_now(process) + span;
        if let Some(timers) = &mut self.processes[process].timers {
            let (number, version) = timers.start(local_expiry, event);
            let event = Event::Local { process, number, version };
            self.schedule(at, event);
        }
    }

    /// The event of an expired timer; `None` if a rate change has rescheduled it.
    pub(super) fn expire_local_timer(
        &mut self,
        process: u32,
        timer_id: u32,
        version: u32,
    ) -> Option<Event> {
        let timers = self.processes[process].timers.as_mut()?;
        timers.expire(timer_id, version)
    }

    /// Changes the rate of a process's clock and reschedules its timers.
    pub(super) fn change_clock_rate(&mut self, process: u32, rate: f64) {
        let now = self.now;
        let local_now = self.local_now(process);
        self.processes[process].monotonic_clock.adjust(now, 0, rate);
        let Some(timers) = self.processes[process].timers.as_mut() else {
            return;
        };
        let (version, running_timers) = timers.change_rate(local_now);
        for (number, local_remaining) in running_timers {
            let remaining = self.faults.process_condition(process).true_span(local_remaining);
            let event = Event::Local { process, number, version };
            self.schedule(now + remaining, event);
        }
    }
}
