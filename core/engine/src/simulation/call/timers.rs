//! Starts and expires the timeouts and hedge delays of attempts.

use netsplit_base::time::Span;

use crate::packet::CallId;
use crate::simulation::event::{Event, RouteTimers, TimerOwner};
use crate::simulation::run::Simulation;
use crate::simulation::state::attempt_timers::Timer;

impl Simulation {
    /// Starts a timer for an attempt. It is an ordinary event if it would expire out of order in its list, or if its clock may drift.
    #[inline(always)]
    pub(super) fn start_attempt_timer(
        &mut self,
        process: u32,
        list: RouteTimers,
        span: Span,
        (call, attempt): (CallId, u16),
    ) {
        let at = self.now + self.faults.process(process).true_span(span);
        let timers = self.attempt_timers.list(list);
        let overtakes = timers.back().is_some_and(|last| at < last.at);
        if overtakes || at > self.end || self.processes[process].timers.is_some() {
            return self.schedule_locally(process, span, list.kind.event(call, attempt));
        }
        // The reservation orders the timer among simultaneous events as if it had been queued now.
        let sequence = self.queue.reserve();
        if timers.is_empty() {
            self.queue
                .schedule_reserved(at, sequence, TimerOwner::Attempts(list).into());
        }
        timers.push_back(Timer {
            at,
            sequence,
            call,
            attempt,
        });
    }

    /// Removes the first timer of a list and returns its event. Schedules the next timer whose call is still in flight.
    pub(in crate::simulation) fn expire_first(&mut self, list: RouteTimers) -> Option<Event> {
        let timers = self.attempt_timers.list(list);
        let expired = timers.pop_front()?;
        debug_assert_eq!(expired.at, self.now, "a timer expires at the wrong time");
        while let Some(next) = timers.front() {
            if self.calls.get(next.call).is_some() || self.events >= self.budget {
                self.queue.schedule_reserved(
                    next.at,
                    next.sequence,
                    TimerOwner::Attempts(list).into(),
                );
                break;
            }
            // A cancelled timer counts as an event, whichever queue it is in.
            self.events += 1;
            timers.pop_front();
        }
        Some(list.kind.event(expired.call, expired.attempt))
    }
}
