//! The reference model of one circuit breaker, which predicts its next transition.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::{BreakerCall, BreakerResult};
use netsplit_engine::vocabulary::{BreakerState, Cause, Feedback};
use netsplit_machines::resilience::{BreakerSettings, TripCondition, Window};

use super::{BreakerEvent, SequencedEvent, StateChange};

/// The number of buckets in a time-based window, according to the breaker's documentation.
const WINDOW_BUCKETS: u64 = 20;

/// How a breaker broke a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Violation {
    /// The breaker admitted a call while open.
    PassedWhileOpen,
    /// The breaker admitted more probes than its limit.
    TooManyProbes,
    /// The breaker rejected a call while closed.
    RefusedWhileClosed,
    /// The breaker rejected a call although the open period was over, or it had room for a probe.
    RefusedProbe,
    /// The breaker changed state although the condition for that transition was not met.
    UnjustifiedTransition(BreakerState, BreakerState),
    /// The breaker became half-open before the open period was over.
    TooEarly,
    /// The breaker missed a required transition.
    MissedTransition(BreakerState, BreakerState),
}

impl Violation {
    pub(super) fn description(self) -> String {
        match self {
            Self::PassedWhileOpen => "admitted a call while open".to_owned(),
            Self::TooManyProbes => "admitted more probes than its limit".to_owned(),
            Self::RefusedWhileClosed => "rejected a call while closed".to_owned(),
            Self::RefusedProbe => "rejected a call that should have been a probe".to_owned(),
            Self::UnjustifiedTransition(from, to) => {
                format!(
                    "went from {} to {} although the condition for that transition was not met",
                    from.word(),
                    to.word()
                )
            }
            Self::TooEarly => "became half-open before its open duration had elapsed".to_owned(),
            Self::MissedTransition(actual_state, required_state) => {
                format!(
                    "stayed {} when it should have become {}",
                    actual_state.word(),
                    required_state.word()
                )
            }
        }
    }
}

/// An ended call in the window.
#[derive(Clone, Copy, Debug)]
struct FinishedCall {
    /// The end time, on the caller's clock.
    at: Instant,
    failed: bool,
    slow: bool,
}

/// State of one breaker.
#[derive(Clone, Debug, Default)]
pub(super) struct ReferenceBreaker {
    pub(super) transition_count: u64,
    pub(super) passed_closed: u64,
    pub(super) passed_half_open: u64,
    pub(super) rejected_calls: u64,
    state: BreakerState,
    /// The sequence number of the event that began the current state.
    state_start_sequence: u32,
    state_entered_at: Instant,
    /// The state that the breaker must enter before its next event.
    required_state: Option<BreakerState>,
    window: VecDeque<FinishedCall>,
    /// The numbers of failed calls and of slow calls in the window.
    failed_and_slow_counts: (u64, u64),
    /// The length of the window, if it is time-based.
    window_length: Option<Span>,
    /// The number of probes admitted in the current half-open state.
    admitted_probes: u32,
    successful_probes: u32,
    failed_probes: u32,
    /// The number of transitions from half-open to open since the breaker was last closed.
    reopenings: u32,
}

impl ReferenceBreaker {
    /// Applies the next event, or returns the rule that it violates.
    pub(super) fn apply_event(
        &mut self,
        step: &SequencedEvent,
        settings: &BreakerSettings,
    ) -> Result<(), Violation> {
        self.sync_window(settings.trip);
        match step.event {
            BreakerEvent::Changed(change) => {
                self.apply_transition(step.sequence_number, change, settings)
            }
            BreakerEvent::Asked(_) | BreakerEvent::Finished(_) if self.required_state.is_some() => {
                self.missed_transition().map_or(Ok(()), Err)
            }
            BreakerEvent::Asked(call) if call.asked.passed => self.check_admission(settings),
            BreakerEvent::Asked(call) => self.check_rejection(&call, settings),
            BreakerEvent::Finished(call) => {
                // Ignore the result of a call that was admitted in an earlier state.
                if let Some(result) = call.told.filter(|_| call.turn > self.state_start_sequence) {
                    self.record_result(&call, &result, settings);
                }
                Ok(())
            }
        }
    }

    /// The violation if a required transition is still outstanding.
    pub(super) fn missed_transition(&self) -> Option<Violation> {
        self.required_state
            .map(|required_state| Violation::MissedTransition(self.state, required_state))
    }

    /// The required open period, which grows with each reopening up to a limit.
    fn open_time(&self, settings: &BreakerSettings) -> Span {
        let mut time = settings.open_for;
        for _ in 0..self.reopenings {
            if time >= settings.longest {
                break;
            }
            time = Span(time.0.saturating_mul(u64::from(settings.growth)) / 1000);
            time = time.min(settings.longest);
        }
        time
    }

    /// True if a half-open breaker may admit another probe. It always may if no probe is in flight. Otherwise it may only if the probes so far could
    /// leave the trial undecided.
    fn may_probe(&self, settings: &BreakerSettings) -> bool {
        let trial = settings.trial;
        let in_flight = self.admitted_probes - self.successful_probes - self.failed_probes;
        let max_undecided_probes =
            trial.successes.saturating_sub(1) + trial.failures.saturating_sub(1);
        in_flight == 0 || in_flight < trial.probes && self.admitted_probes <= max_undecided_probes
    }

    /// Empties the window if its kind or duration has changed.
    fn sync_window(&mut self, trip: TripCondition) {
        let (TripCondition::Failures { window, .. } | TripCondition::Rate { window, .. }) = trip;
        let length = match window {
            Window::Time(length) => Some(length),
            Window::Calls(_) | Window::Interval(_) => None,
        };
        if std::mem::replace(&mut self.window_length, length) != length {
            self.window.clear();
            self.failed_and_slow_counts = (0, 0);
        }
    }

    fn check_admission(&mut self, settings: &BreakerSettings) -> Result<(), Violation> {
        match self.state {
            BreakerState::Closed => self.passed_closed += 1,
            BreakerState::Open => return Err(Violation::PassedWhileOpen),
            BreakerState::HalfOpen if !self.may_probe(settings) => {
                return Err(Violation::TooManyProbes);
            }
            BreakerState::HalfOpen => {
                self.passed_half_open += 1;
                self.admitted_probes += 1;
            }
        }
        Ok(())
    }

    fn check_rejection(
        &mut self,
        call: &BreakerCall,
        settings: &BreakerSettings,
    ) -> Result<(), Violation> {
        self.rejected_calls += 1;
        match self.state {
            BreakerState::Closed => Err(Violation::RefusedWhileClosed),
            BreakerState::Open
                if call.asked.local >= self.state_entered_at + self.open_time(settings) =>
            {
                Err(Violation::RefusedProbe)
            }
            BreakerState::HalfOpen if self.may_probe(settings) => Err(Violation::RefusedProbe),
            BreakerState::Open | BreakerState::HalfOpen => Ok(()),
        }
    }

    fn record_result(
        &mut self,
        call: &BreakerCall,
        result: &BreakerResult,
        settings: &BreakerSettings,
    ) {
        if result.shows == Feedback::Nothing {
            // Free the probe's slot.
            self.admitted_probes = self.admitted_probes.saturating_sub(1);
            return;
        }
        let success = result.shows == Feedback::Success;
        let latency = result.local - call.asked.local;
        let slow = settings.slow.filter(|slow| latency > slow.longer_than);
        match self.state {
            BreakerState::Closed => {
                let failed = !success || slow.is_some_and(|slow| slow.fails);
                self.add_to_window(result.local, failed, slow.is_some(), settings.trip);
            }
            BreakerState::HalfOpen => {
                let failed = !success || slow.is_some();
                self.successful_probes += u32::from(!failed);
                self.failed_probes += u32::from(failed);
                if self.failed_probes >= settings.trial.failures {
                    self.required_state = Some(BreakerState::Open);
                } else if self.successful_probes >= settings.trial.successes {
                    self.required_state = Some(BreakerState::Closed);
                }
            }
            BreakerState::Open => {}
        }
    }

    fn add_to_window(&mut self, now: Instant, failed: bool, slow: bool, trip: TripCondition) {
        let (TripCondition::Failures { window, .. } | TripCondition::Rate { window, .. }) = trip;
        let (capacity, start) = match window {
            Window::Calls(calls) => (calls as usize, Instant::ZERO),
            Window::Time(length) => {
                let bucket_width = (length.0 / WINDOW_BUCKETS).max(1);
                let age = now.0 % bucket_width + (WINDOW_BUCKETS - 1) * bucket_width;
                (usize::MAX, Instant(now.0.saturating_sub(age)))
            }
            Window::Interval(_) => (usize::MAX, Instant::ZERO),
        };
        self.window.push_back(FinishedCall { at: now, failed, slow });
        self.failed_and_slow_counts.0 += u64::from(failed);
        self.failed_and_slow_counts.1 += u64::from(slow);
        while let Some(oldest_call) = self.window.front().copied()
            && (oldest_call.at < start || self.window.len() > capacity)
        {
            self.window.pop_front();
            self.failed_and_slow_counts.0 -= u64::from(oldest_call.failed);
            self.failed_and_slow_counts.1 -= u64::from(oldest_call.slow);
        }
        if self.is_threshold_reached(trip, self.window.len() == capacity) {
            self.required_state = Some(BreakerState::Open);
        }
    }

    fn is_threshold_reached(&self, trip: TripCondition, is_full: bool) -> bool {
        let total = self.window.len() as u64;
        let (failed_calls, slow_calls) = self.failed_and_slow_counts;
        let reaches_rate =
            |count: u64, thousandths: u32| count * 1000 >= u64::from(thousandths) * total;
        match trip {
            TripCondition::Failures { count, .. } => failed_calls >= u64::from(count),
            TripCondition::Rate { failures, slow, minimum_calls, .. } => {
                let is_too_slow = slow.is_some_and(|threshold| reaches_rate(slow_calls, threshold));
                (is_full || total >= u64::from(minimum_calls))
                    && (reaches_rate(failed_calls, failures) || is_too_slow)
            }
        }
    }

    fn apply_transition(
        &mut self,
        sequence_number: u32,
        changed: StateChange,
        settings: &BreakerSettings,
    ) -> Result<(), Violation> {
        let StateChange { to, cause, local_time: local } = changed;
        let from = self.state;
        let is_justified = match (from, to, cause) {
            (_, BreakerState::Closed, Cause::Crash) => true,
            (BreakerState::Closed | BreakerState::HalfOpen, _, Cause::Calls) => {
                self.required_state == Some(to)
            }
            (BreakerState::Open, BreakerState::HalfOpen, Cause::Time) => {
                if local < self.state_entered_at + self.open_time(settings) {
                    return Err(Violation::TooEarly);
                }
                true
            }
            (_, _, Cause::Calls | Cause::Time | Cause::Crash) => false,
        };
        if !is_justified {
            return Err(Violation::UnjustifiedTransition(from, to));
        }
        *self = Self {
            transition_count: self.transition_count + u64::from(from != to),
            passed_closed: self.passed_closed,
            passed_half_open: self.passed_half_open,
            rejected_calls: self.rejected_calls,
            reopenings: match (from, to) {
                (BreakerState::HalfOpen, BreakerState::Open) => self.reopenings + 1,
                (_, BreakerState::Closed) => 0,
                (_, BreakerState::Open | BreakerState::HalfOpen) => self.reopenings,
            },
            state: to,
            state_start_sequence: sequence_number,
            state_entered_at: local,
            ..Self::default()
        };
        Ok(())
    }
}
