//! The reference model of one circuit breaker, which predicts its next transition.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::{Guarded, Told};
use netsplit_engine::vocabulary::{BreakerState, Cause, Feedback};
use netsplit_machines::resilience::{BreakerSettings, Trip, Window};

use super::{Changed, Step, What};

/// Parts into which a window of time is cut, as the breaker documents it.
const SLICES: u64 = 20;

/// How a breaker broke a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Wrong {
    /// It let a call pass while open.
    PassedWhileOpen,
    /// It admitted more probes than its limit.
    TooManyProbes,
    /// It refused a call while closed.
    RefusedWhileClosed,
    /// It refused a call though it had been open long enough, or had room for a probe.
    RefusedProbe,
    /// It changed its state although the condition for that transition was not met.
    NoReason(BreakerState, BreakerState),
    /// It probed before its time.
    TooEarly,
    /// It did not change its state when it had to.
    Stayed(BreakerState, BreakerState),
}

impl Wrong {
    pub(super) fn says(self) -> String {
        match self {
            Self::PassedWhileOpen => "admitted a call while open".to_owned(),
            Self::TooManyProbes => "admitted more probes than its limit".to_owned(),
            Self::RefusedWhileClosed => "rejected a call while closed".to_owned(),
            Self::RefusedProbe => "rejected a call that should have been a probe".to_owned(),
            Self::NoReason(from, to) => {
                format!(
                    "went from {} to {} although the condition for that transition was not met",
                    from.word(),
                    to.word()
                )
            }
            Self::TooEarly => "became half-open before its open duration had elapsed".to_owned(),
            Self::Stayed(in_state, due) => {
                format!(
                    "stayed {} when it should have become {}",
                    in_state.word(),
                    due.word()
                )
            }
        }
    }
}

/// An ended call in the window.
#[derive(Clone, Copy, Debug)]
struct Ended {
    /// By the caller's clock.
    at: Instant,
    failed: bool,
    slow: bool,
}

/// State of one breaker.
#[derive(Clone, Debug, Default)]
pub(super) struct Account {
    pub(super) changes: u64,
    pub(super) passed_closed: u64,
    pub(super) passed_half_open: u64,
    pub(super) refused: u64,
    state: BreakerState,
    /// The sequence number of the event that began the current state.
    began: u32,
    since: Instant,
    /// The state that it must change to before anything else happens to it.
    due: Option<BreakerState>,
    window: VecDeque<Ended>,
    /// Calls of the window that failed, and those that were slow.
    sums: (u64, u64),
    /// The length of the window, if it is time-based.
    window_length: Option<Span>,
    /// Calls of the present state, while half open.
    probes: u32,
    succeeded: u32,
    failed: u32,
    /// Times that it went from half open to open since it was closed.
    relapses: u32,
}

impl Account {
    /// Takes the next step, if the rules allow it.
    pub(super) fn take(&mut self, step: &Step, settings: &BreakerSettings) -> Result<(), Wrong> {
        self.follow_window(settings.trip);
        match step.what {
            What::Changed(changed) => self.changed(step.turn, changed, settings),
            What::Asked(_) | What::Told(_) if self.due.is_some() => {
                self.missed().map_or(Ok(()), Err)
            }
            What::Asked(call) if call.asked.passed => self.passed(settings),
            What::Asked(call) => self.refused(&call, settings),
            What::Told(call) => {
                // What began in another state says nothing about this one.
                if let Some(told) = call.told.filter(|_| call.turn > self.began) {
                    self.told(&call, &told, settings);
                }
                Ok(())
            }
        }
    }

    /// The change of state that has not come, if one is due.
    pub(super) fn missed(&self) -> Option<Wrong> {
        self.due.map(|due| Wrong::Stayed(self.state, due))
    }

    /// Time that it has to stay open: longer after each relapse, up to a limit.
    fn open_time(&self, settings: &BreakerSettings) -> Span {
        let mut time = settings.open_for;
        for _ in 0..self.relapses {
            if time >= settings.longest {
                break;
            }
            time = Span(time.0.saturating_mul(u64::from(settings.growth)) / 1000);
            time = time.min(settings.longest);
        }
        time
    }

    /// A half-open breaker always probes if no probe is in flight. It adds a probe only if those in flight may leave the trial undecided.
    fn has_room(&self, settings: &BreakerSettings) -> bool {
        let trial = settings.trial;
        let in_flight = self.probes - self.succeeded - self.failed;
        let undecided = trial.successes.saturating_sub(1) + trial.failures.saturating_sub(1);
        in_flight == 0 || in_flight < trial.probes && self.probes <= undecided
    }

    /// A window of another kind or length of time starts empty.
    fn follow_window(&mut self, trip: Trip) {
        let (Trip::Failures { window, .. } | Trip::Rate { window, .. }) = trip;
        let length = match window {
            Window::Time(length) => Some(length),
            Window::Calls(_) | Window::Interval(_) => None,
        };
        if std::mem::replace(&mut self.window_length, length) != length {
            self.window.clear();
            self.sums = (0, 0);
        }
    }

    fn passed(&mut self, settings: &BreakerSettings) -> Result<(), Wrong> {
        match self.state {
            BreakerState::Closed => self.passed_closed += 1,
            BreakerState::Open => return Err(Wrong::PassedWhileOpen),
            BreakerState::HalfOpen if !self.has_room(settings) => return Err(Wrong::TooManyProbes),
            BreakerState::HalfOpen => {
                self.passed_half_open += 1;
                self.probes += 1;
            }
        }
        Ok(())
    }

    fn refused(&mut self, call: &Guarded, settings: &BreakerSettings) -> Result<(), Wrong> {
        self.refused += 1;
        match self.state {
            BreakerState::Closed => Err(Wrong::RefusedWhileClosed),
            BreakerState::Open if call.asked.local >= self.since + self.open_time(settings) => {
                Err(Wrong::RefusedProbe)
            }
            BreakerState::HalfOpen if self.has_room(settings) => Err(Wrong::RefusedProbe),
            BreakerState::Open | BreakerState::HalfOpen => Ok(()),
        }
    }

    fn told(&mut self, call: &Guarded, told: &Told, settings: &BreakerSettings) {
        if told.shows == Feedback::Nothing {
            // Its place is free again.
            self.probes = self.probes.saturating_sub(1);
            return;
        }
        let success = told.shows == Feedback::Success;
        let took = told.local - call.asked.local;
        let slow = settings.slow.filter(|slow| took > slow.longer_than);
        match self.state {
            BreakerState::Closed => {
                let failed = !success || slow.is_some_and(|slow| slow.fails);
                self.watch(told.local, failed, slow.is_some(), settings.trip);
            }
            BreakerState::HalfOpen => {
                let failed = !success || slow.is_some();
                self.succeeded += u32::from(!failed);
                self.failed += u32::from(failed);
                if self.failed >= settings.trial.failures {
                    self.due = Some(BreakerState::Open);
                } else if self.succeeded >= settings.trial.successes {
                    self.due = Some(BreakerState::Closed);
                }
            }
            BreakerState::Open => {}
        }
    }

    fn watch(&mut self, now: Instant, failed: bool, slow: bool, trip: Trip) {
        let (Trip::Failures { window, .. } | Trip::Rate { window, .. }) = trip;
        let (capacity, start) = match window {
            Window::Calls(calls) => (calls as usize, Instant::ZERO),
            Window::Time(length) => {
                let slice = (length.0 / SLICES).max(1);
                let age = now.0 % slice + (SLICES - 1) * slice;
                (usize::MAX, Instant(now.0.saturating_sub(age)))
            }
            Window::Interval(_) => (usize::MAX, Instant::ZERO),
        };
        self.window.push_back(Ended {
            at: now,
            failed,
            slow,
        });
        self.sums.0 += u64::from(failed);
        self.sums.1 += u64::from(slow);
        while let Some(old) = self.window.front().copied()
            && (old.at < start || self.window.len() > capacity)
        {
            self.window.pop_front();
            self.sums.0 -= u64::from(old.failed);
            self.sums.1 -= u64::from(old.slow);
        }
        if self.is_met(trip, self.window.len() == capacity) {
            self.due = Some(BreakerState::Open);
        }
    }

    fn is_met(&self, trip: Trip, is_full: bool) -> bool {
        let (all, (failed, slow_ones)) = (self.window.len() as u64, self.sums);
        let reaches = |part: u64, share: u32| part * 1000 >= u64::from(share) * all;
        match trip {
            Trip::Failures { count, .. } => failed >= u64::from(count),
            Trip::Rate {
                failures,
                slow,
                minimum_calls,
                ..
            } => {
                let slow = slow.is_some_and(|share| reaches(slow_ones, share));
                (is_full || all >= u64::from(minimum_calls)) && (reaches(failed, failures) || slow)
            }
        }
    }

    fn changed(
        &mut self,
        turn: u32,
        changed: Changed,
        settings: &BreakerSettings,
    ) -> Result<(), Wrong> {
        let Changed { to, cause, local } = changed;
        let from = self.state;
        let by_rule = match (from, to, cause) {
            (_, BreakerState::Closed, Cause::Crash) => true,
            (BreakerState::Closed | BreakerState::HalfOpen, _, Cause::Calls) => {
                self.due == Some(to)
            }
            (BreakerState::Open, BreakerState::HalfOpen, Cause::Time) => {
                if local < self.since + self.open_time(settings) {
                    return Err(Wrong::TooEarly);
                }
                true
            }
            (_, _, Cause::Calls | Cause::Time | Cause::Crash) => false,
        };
        if !by_rule {
            return Err(Wrong::NoReason(from, to));
        }
        *self = Self {
            changes: self.changes + u64::from(from != to),
            passed_closed: self.passed_closed,
            passed_half_open: self.passed_half_open,
            refused: self.refused,
            relapses: match (from, to) {
                (BreakerState::HalfOpen, BreakerState::Open) => self.relapses + 1,
                (_, BreakerState::Closed) => 0,
                (_, BreakerState::Open | BreakerState::HalfOpen) => self.relapses,
            },
            state: to,
            began: turn,
            since: local,
            ..Self::default()
        };
        Ok(())
    }
}
