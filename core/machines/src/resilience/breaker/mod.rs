//! The circuit breaker.

mod settings;
#[cfg(test)]
mod tests;

pub use settings::{BreakerSettings, HalfOpenPolicy, SlowCallPolicy, Tally, TripCondition, Window};

use netsplit_base::time::{Instant, Span};

use super::recent::SlidingSum;

/// Number of buckets in a time-based window. Old calls expire one bucket at a time, so each call costs amortised constant time, however many calls the
/// window holds.
const WINDOW_BUCKETS: u64 = 20;

/// The call count at which the counters are reset. It is low enough that the calls in flight cannot overflow them.
const MAX_COUNT: u32 = 1 << 31;

/// State of a breaker.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum State {
    /// Calls pass, and their results are counted.
    Closed,
    /// Calls are refused.
    Open,
    /// A limited number of probe calls are admitted, to test whether the callee has recovered.
    HalfOpen,
}

/// The call counters since the breaker last changed state or its fixed counting window last reset.
///
/// The totals also restart after 2^31 calls, and the consecutive counts saturate.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Counts {
    /// Number of calls admitted, including those still in flight.
    pub requests: u32,
    /// Number of successful calls.
    pub successes: u32,
    /// Number of failed calls.
    pub failures: u32,
    /// Successes since the last failure.
    pub consecutive_successes: u32,
    /// Failures since the last success.
    pub consecutive_failures: u32,
}

impl Counts {
    /// Number of calls in flight.
    #[doc(alias = "in_flight")]
    pub fn under_way(&self) -> u32 {
        self.requests.saturating_sub(self.successes + self.failures)
    }

    fn record_outcome(&mut self, failed: bool) {
        if failed {
            self.failures += 1;
            self.consecutive_failures = self.consecutive_failures.saturating_add(1);
            self.consecutive_successes = 0;
        } else {
            self.successes += 1;
            self.consecutive_successes = self.consecutive_successes.saturating_add(1);
            self.consecutive_failures = 0;
        }
    }
}

/// Permission for one call. Pass it to [`CircuitBreaker::success`], [`CircuitBreaker::failure`] or [`CircuitBreaker::release`] when the
/// call ends. A dropped permit occupies a half-open breaker's probe slot until the [probe timeout](CircuitBreaker::with_probe_timeout), if
/// one is set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Permit {
    generation: u64,
    issued_at: Instant,
}

/// The error returned when a circuit breaker rejects a call.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Rejected {
    /// The breaker's state: open, or half-open with no probe slot free.
    pub state: State,
}

/// A state change of a circuit breaker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Transition {
    /// When the transition happened, on the caller's clock.
    pub at: Instant,
    /// The breaker's state before the transition.
    pub from: State,
    /// The breaker's state after the transition.
    pub to: State,
}

/// A circuit breaker stops calls to a callee that keeps failing, and probes it with a few calls after a while.
///
/// ```text
///            too many failures                 open_for is over
///  CLOSED ----------------------> OPEN ----------------------------> HALF-OPEN
///  calls pass          refuses every call at once             a few probes pass
///    ^                              ^  trial.failures of them failed     |  |
///    |                              +------------------------------------+  |
///    +----------------------------------------------------------------------+
///                      trial.successes of them succeeded
/// ```
///
/// Use it for remote calls: callers of a dead or slow service fail fast and keep their threads, and the service gets time to recover. The
/// cost is rejected calls that would have succeeded, after the service has recovered or when random failures trip a low threshold.
///
/// A call's result is ignored if the breaker has changed state since the call was admitted. gobreaker does the same (its "generation");
/// resilience4j counts late results.
///
/// Sources: Nygard 2018, "Release It!", 2nd edition, section 5.2. The three libraries whose recorded behaviour
/// this type reproduces: sony/gobreaker (generations, interval), failsafe-go (k of n, trial), resilience4j
/// (rates, slow calls, minimum call count, time-based sliding window).
///
/// # Example
///
/// ```
/// use netsplit_machines::resilience::{BreakerSettings, CircuitBreaker, State};
/// use netsplit_machines::time::{Instant, Span};
///
/// let (settings, start) = (BreakerSettings::default(), Instant::ZERO);
/// let mut breaker = CircuitBreaker::new(settings, start).with_probe_timeout(Span::from_secs(10.0));
/// for _ in 0..5 {
///     let permit = breaker.allow(start)?;
///     breaker.failure(start, permit);
/// }
/// assert!(breaker.allow(start).is_err());
///
/// let later = start + settings.open_for;
/// let probe = breaker.allow(later)?;
/// breaker.success(later, probe);
/// assert_eq!(breaker.state(later), State::Closed);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CircuitBreaker {
    settings: BreakerSettings,
    state: State,
    /// The start of the current state or interval.
    generation_start: Instant,
    /// A counter incremented on each state change or new interval. Results from earlier generations are ignored.
    generation: u64,
    counts: Counts,
    /// Calls in the window; while open, the calls that opened the breaker.
    window: SlidingSum<Tally>,
    /// Number of calls completed while closed. A count-based window uses it as the current bucket number.
    completed_calls: u64,
    rejected_calls: u64,
    /// Number of failed half-open trials since the breaker last closed.
    failed_trials: u32,
    probe_timeout: Option<Span>,
    /// When the latest permit was issued.
    last_admitted: Instant,
    transitions: Vec<Transition>,
}

impl CircuitBreaker {
    /// Creates a circuit breaker in the closed state, in which calls are admitted.
    pub fn new(settings: BreakerSettings, now: Instant) -> Self {
        Self {
            settings,
            state: State::Closed,
            generation_start: now,
            generation: 0,
            counts: Counts::default(),
            window: SlidingSum::default(),
            completed_calls: 0,
            rejected_calls: 0,
            failed_trials: 0,
            probe_timeout: None,
            last_admitted: now,
            transitions: Vec::new(),
        }
    }

    /// Reopens a half-open breaker if a probe is still in flight `timeout` after the latest probe started. This counts as a failed trial,
    /// and late results are ignored.
    ///
    /// Set it if a [`Permit`] can be lost, for example in a cancelled future or a panic: by default the breaker waits for every probe
    /// indefinitely. Choose a value above the call's own timeout.
    #[doc(alias = "maxWaitDurationInHalfOpenState")]
    #[must_use]
    pub fn with_probe_timeout(mut self, timeout: Span) -> Self {
        self.probe_timeout = Some(timeout);
        self
    }

    /// Asks for a permit to make a call.
    ///
    /// # Errors
    ///
    /// Returns [`Rejected`] if the breaker is open or has no probe slot free. Fail fast or use a fallback.
    #[inline]
    pub fn allow(&mut self, now: Instant) -> Result<Permit, Rejected> {
        self.apply_due_transitions(now);
        if !self.admits_call() {
            self.rejected_calls += 1;
            return Err(Rejected { state: self.state });
        }
        if self.counts.requests >= MAX_COUNT {
            self.restart_counts();
        }
        self.counts.requests += 1;
        self.last_admitted = now;
        Ok(Permit { generation: self.generation, issued_at: now })
    }

    /// Records a successful call.
    #[inline]
    pub fn success(&mut self, now: Instant, permit: Permit) {
        self.record_result(now, permit, false);
    }

    /// Records a call that failed or timed out.
    pub fn failure(&mut self, now: Instant, permit: Permit) {
        self.record_result(now, permit, true);
    }

    /// Returns a permit without recording a result, for example after a cancelled call or an invalid request.
    pub fn release(&mut self, now: Instant, permit: Permit) {
        self.apply_due_transitions(now);
        // An older permit is not in these counts, and would free a probe slot that it never took.
        if permit.generation == self.generation {
            self.counts.requests = self.counts.requests.saturating_sub(1);
        }
    }

    /// Opens the breaker manually, for example after a failed health check.
    pub fn force_open(&mut self, now: Instant) {
        match self.state {
            State::Closed | State::HalfOpen => self.transition_to(State::Open, now),
            State::Open => {}
        }
    }

    /// Moves an open breaker to half-open before its open duration has elapsed. Has no effect in other states.
    pub fn force_half_open(&mut self, now: Instant) {
        match self.state {
            State::Open => self.transition_to(State::HalfOpen, now),
            State::Closed | State::HalfOpen => {}
        }
    }

    /// Replaces the settings, keeping the current state and call counts. A closed breaker empties its window if the kind of window or the
    /// length of a time-based window changes.
    pub fn configure(&mut self, settings: BreakerSettings) {
        // Bucket numbers from a different window are not comparable with the new ones, so the old buckets might never expire.
        let keeps_buckets = match (self.settings.trip.window(), settings.trip.window()) {
            (Window::Calls(_), Window::Calls(_)) | (Window::Interval(_), Window::Interval(_)) => {
                true
            }
            (old, new) => old == new,
        };
        if self.state == State::Closed && !keeps_buckets {
            self.window = SlidingSum::default();
        }
        self.settings = settings;
    }

    /// The breaker's state at `now`, after applying any time-based transition that is due.
    #[inline]
    pub fn state(&mut self, now: Instant) -> State {
        self.apply_due_transitions(now);
        self.state
    }

    /// The call counters since the breaker last changed state or its fixed counting window last reset.
    pub fn counts(&self) -> Counts {
        self.counts
    }

    /// The call counts in the evaluation window. While the breaker is open, these are the counts at the time it opened.
    pub fn window(&self) -> Tally {
        self.window.total()
    }

    /// The failure ratio in the window, from 0 to 1; `None` below the minimum number of calls.
    pub fn failure_rate(&self) -> Option<f64> {
        self.window_ratio(self.window().failures)
    }

    /// The slow-call ratio in the window, from 0 to 1; `None` below the minimum number of calls.
    pub fn slow_rate(&self) -> Option<f64> {
        self.window_ratio(self.window().slow)
    }

    /// Total number of calls that the breaker has rejected.
    pub fn rejected(&self) -> u64 {
        self.rejected_calls
    }

    /// Changes of state since the last call of this method, oldest first. They accumulate until they are taken.
    pub fn take_transitions(&mut self) -> Vec<Transition> {
        std::mem::take(&mut self.transitions)
    }

    fn window_ratio(&self, count: u32) -> Option<f64> {
        let calls = self.window().calls;
        (calls >= self.settings.trip.minimum_calls()).then(|| f64::from(count) / f64::from(calls))
    }

    /// Applies the time-based transitions that are due at `now`.
    #[inline]
    fn apply_due_transitions(&mut self, now: Instant) {
        match self.state {
            State::Closed => {
                if let Window::Interval(length) = self.settings.trip.window()
                    && length > Span::ZERO
                    && now >= self.generation_start + length
                {
                    self.start_generation(now);
                }
            }
            State::Open => {
                if now >= self.generation_start + self.settings.open_after(self.failed_trials) {
                    self.transition_to(State::HalfOpen, now);
                }
            }
            State::HalfOpen => self.expire_probes(now),
        }
    }

    /// Keeps the counters of a breaker that stays closed from overflowing, which takes 12 hours at 100,000 calls per second.
    #[cold]
    fn restart_counts(&mut self) {
        // Cap the in-flight count, because a dropped permit counts as in flight forever.
        self.counts.requests = self.counts.under_way().min(MAX_COUNT / 2);
        (self.counts.successes, self.counts.failures) = (0, 0);
        if self.window().calls >= MAX_COUNT / 2 {
            self.window = SlidingSum::default();
        }
    }

    #[cold]
    fn expire_probes(&mut self, now: Instant) {
        if let Some(timeout) = self.probe_timeout
            && self.counts.under_way() > 0
            && now >= self.last_admitted + timeout
        {
            self.transition_to(State::Open, self.last_admitted + timeout);
            // The open period may have ended too.
            self.apply_due_transitions(now);
        }
    }

    #[inline]
    fn admits_call(&self) -> bool {
        match self.state {
            State::Closed => true,
            State::Open => false,
            // Do not admit a probe whose result could not change the outcome.
            State::HalfOpen => {
                let trial = self.settings.trial;
                let in_flight = self.counts.under_way();
                // If a threshold was lowered, the probe limit may already be exceeded. Admit one more probe then, because only a result ends the
                // half-open state.
                in_flight < trial.probes
                    && (self.counts.requests < trial.max_deciding_probes() || in_flight == 0)
            }
        }
    }

    fn record_result(&mut self, now: Instant, permit: Permit, failed: bool) {
        self.apply_due_transitions(now);
        // A call admitted before the breaker opened is not a probe, so its late result must neither close nor reopen the breaker.
        if permit.generation != self.generation {
            return;
        }
        let exceeded_threshold =
            self.settings.slow.filter(|slow| now - permit.issued_at > slow.longer_than);
        match self.state {
            State::Closed => {
                let failed = failed || exceeded_threshold.is_some_and(|slow| slow.fails);
                self.record_closed_call(now, failed, exceeded_threshold.is_some());
            }
            State::HalfOpen => self.record_probe(now, failed || exceeded_threshold.is_some()),
            // Unreachable: an open breaker issues no permits.
            State::Open => {}
        }
    }

    fn record_closed_call(&mut self, now: Instant, failed: bool, slow: bool) {
        self.counts.record_outcome(failed);
        self.completed_calls += 1;
        let (bucket, bucket_count) = self.current_bucket(now);
        let tally = Tally { calls: 1, failures: u32::from(failed), slow: u32::from(slow) };
        self.window.add(bucket, tally);
        self.window.drop_before((bucket + 1).saturating_sub(bucket_count));
        if self.settings.trip.is_met(self.window()) {
            self.transition_to(State::Open, now);
        }
    }

    fn record_probe(&mut self, now: Instant, failed: bool) {
        self.counts.record_outcome(failed);
        let trial = self.settings.trial;
        if self.counts.failures >= trial.failures {
            self.transition_to(State::Open, now);
        } else if self.counts.successes >= trial.successes {
            self.transition_to(State::Closed, now);
        }
    }

    /// The bucket number of a call that ends now, and the number of buckets in the window.
    fn current_bucket(&self, now: Instant) -> (u64, u64) {
        match self.settings.trip.window() {
            Window::Calls(calls) => (self.completed_calls, u64::from(calls)),
            Window::Time(length) => (now.0 / (length.0 / WINDOW_BUCKETS).max(1), WINDOW_BUCKETS),
            Window::Interval(_) => (self.generation, 1),
        }
    }

    #[cold]
    fn transition_to(&mut self, to: State, now: Instant) {
        debug_assert!(
            match self.state {
                State::Closed => to == State::Open,
                State::Open => to == State::HalfOpen,
                State::HalfOpen => to != State::HalfOpen,
            },
            "illegal transition from {:?} to {to:?}",
            self.state
        );
        let from = self.state;
        match (from, to) {
            (State::HalfOpen, State::Open) => {
                self.failed_trials = self.failed_trials.saturating_add(1);
            }
            (_, State::Closed) => self.failed_trials = 0,
            (_, State::Open | State::HalfOpen) => {}
        }
        self.transitions.push(Transition { at: now, from, to });
        self.state = to;
        self.start_generation(now);
    }

    #[cold]
    fn start_generation(&mut self, now: Instant) {
        self.generation_start = now;
        self.generation += 1;
        self.counts = Counts::default();
        match self.state {
            // The failures that opened the breaker must not trip it again after the callee has recovered.
            State::Closed | State::HalfOpen => self.window = SlidingSum::default(),
            State::Open => {}
        }
    }
}

/// A transition that violates the circuit breaker's state machine. See [`first_illegal`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Illegal {
    /// The transition's `from` state differs from the previous transition's `to` state, or its timestamp is earlier.
    Broken(Transition),
    /// The state machine has no such transition.
    NoSuchRule(Transition),
    /// The breaker became half-open before `open_for` had elapsed.
    TooEarly(Transition),
}

/// Finds the first invalid transition of a breaker that starts closed. [`CircuitBreaker::force_half_open`] can cause [`Illegal::TooEarly`].
pub fn first_illegal(transitions: &[Transition], open_for: Span) -> Option<Illegal> {
    let mut state = State::Closed;
    let mut entered_at = Instant::ZERO;
    for transition in transitions {
        let Transition { at, from, to } = *transition;
        if from != state || at < entered_at {
            return Some(Illegal::Broken(*transition));
        }
        match (from, to) {
            (State::Closed | State::HalfOpen, State::Open) | (State::HalfOpen, State::Closed) => {}
            (State::Open, State::HalfOpen) if at >= entered_at + open_for => {}
            (State::Open, State::HalfOpen) => return Some(Illegal::TooEarly(*transition)),
            (State::Closed, State::Closed | State::HalfOpen)
            | (State::Open, State::Closed | State::Open)
            | (State::HalfOpen, State::HalfOpen) => return Some(Illegal::NoSuchRule(*transition)),
        }
        (state, entered_at) = (to, at);
    }
    None
}
