//! Timers that run by the clock of a host, and follow it where its rate changes.
//!
//! A timer is an event at a true moment, as long as the clock keeps its rate. Where a fault may change the rate, timers are kept by
//! the time that the clock will have passed, and their events are scheduled anew whenever it goes faster or slower.

use netsplit_base::time::{Instant, Span};

use super::event::Event;
use super::run::Simulation;

impl Simulation {
    /// Schedules what happens after so much time of a process's own clock.
    pub(super) fn schedule_locally(&mut self, process: u32, span: Span, event: Event) {
        let at = self.now + self.faults.process(process).true_span(span);
        if self.processes[process].timers.is_none() {
            self.schedule(at, event);
        } else {
            self.start_timer(process, span, event, at);
        }
    }

    /// Starts a timer of a clock that may change its rate. At the present one it runs out at `at`.
    #[cold]
    fn start_timer(&mut self, process: u32, span: Span, event: Event, at: Instant) {
        if let Some(timers) = &mut self.processes[process].timers {
            let (number, version) = timers.start(self.now, span, event);
            let event = Event::Local {
                process,
                number,
                version,
            };
            self.schedule(at, event);
        }
    }

    /// A timer of a process has run out, unless its clock has changed its rate since.
    pub(super) fn ran_out(&mut self, process: u32, number: u32, version: u32) -> Option<Event> {
        let timers = self.processes[process].timers.as_mut()?;
        timers.expire(number, version)
    }

    /// The clock of a process goes at another rate from now on, and with it all of its timers.
    pub(super) fn change_rate(&mut self, process: u32, rate: f64) {
        let now = self.now;
        let Some(timers) = self.processes[process].timers.as_mut() else {
            return;
        };
        let (version, left) = timers.change_rate(now, rate);
        for (number, left) in left {
            let left = self.faults.process(process).true_span(left);
            let event = Event::Local {
                process,
                number,
                version,
            };
            self.schedule(now + left, event);
        }
    }
}
