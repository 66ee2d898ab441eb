//! Starts and expires the timeouts and hedge delays of attempts.

use netsplit_base::time::Span;

use crate::packet::CallId;
use crate::simulation::event::{AttemptTimer, Event, RouteTimers, TimerOwner};
use crate::simulation::run::Simulation;
use crate::simulation::state::attempt_timers::Timer;

impl Simulation {
    /// Starts a timer for an attempt in the route's FIFO timer list. Falls back to the event queue if the timer would expire out of order or the clock
    /// may drift.
    #[inline(always)]
    pub(super) fn start_attempt_timer(
        &mut self,
        process: u32,
        list: RouteTimers,
        delay: Span,
        (call, attempt): (CallId, u16),
    ) {
        let at = self.now + self.faults.process_condition(process).true_span(delay);
        let timers = self.attempt_timers.list_mut(list);
        let is_out_of_order = timers.back().is_some_and(|last| at < last.expires_at);
        if is_out_of_order || at > self.end || self.processes[process].timers.is_some() {
            return self.schedule_on_local_clock(
                process,
                delay,
                list.kind.expiry_event(call, attempt),
            );
        }
        // The reservation orders the timer among simultaneous events as if it had been queued now.
        let sequence = self.queue.reserve_sequence();
        if timers.is_empty() {
            self.queue.schedule_reserved(at, sequence, TimerOwner::Attempts(list).into());
        }
        timers.push_back(Timer { expires_at: at, sequence, call, attempt });
    }

    /// Restarts the timeout of a cache lookup that waits for another request's load. The call's deadline still ends the wait.
    pub(super) fn postpone_timeout(&mut self, id: CallId, attempt: u16) -> bool {
        let extension = self.calls.extended_lookups.remove(&id).zip(self.calls.get(id));
        let Some((until, call)) = extension else {
            return false;
        };
        let (process, timeout) = (call.process, self.settings.routes[call.route as usize].timeout);
        let wait = timeout.map(|timeout| (until + timeout).since(self.now));
        let wait = call.deadline.limit(self.local_now(process), wait).unwrap_or_default();
        if wait > Span::ZERO {
            let event = AttemptTimer::Timeout.expiry_event(id, attempt);
            self.schedule_on_local_clock(process, wait, event);
        }
        wait > Span::ZERO
    }

    /// Removes the first timer of a list and returns its event. Schedules the next timer whose call is still in flight.
    pub(in crate::simulation) fn pop_first_timer(&mut self, list: RouteTimers) -> Option<Event> {
        let timers = self.attempt_timers.list_mut(list);
        let expired_timer = timers.pop_front()?;
        debug_assert_eq!(expired_timer.expires_at, self.now, "a timer expires at the wrong time");
        while let Some(next_timer) = timers.front() {
            if self.calls.get(next_timer.call).is_some() || self.event_count >= self.event_budget {
                self.queue.schedule_reserved(
                    next_timer.expires_at,
                    next_timer.sequence,
                    TimerOwner::Attempts(list).into(),
                );
                break;
            }
            // Count the skipped timer as an event, as it would have been in the event queue.
            self.event_count += 1;
            timers.pop_front();
        }
        Some(list.kind.expiry_event(expired_timer.call, expired_timer.attempt))
    }
}
