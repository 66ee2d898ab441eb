//! The state, failure count and timer of a circuit breaker, from its recorded transitions and calls.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::vocabulary::{BreakerState, Feedback};
use netsplit_machines::resilience::{BreakerSettings, TripCondition, Window};

use super::GateState;
use super::gate::GateHistory;

/// The maximum number of recent calls to examine.
const MAX_CALLS: usize = 20_000;

/// The number of slices in a breaker's time window.
const WINDOW_BUCKETS: u64 = 20;

pub(in crate::figures) struct BreakerSnapshot {
    pub state: BreakerState,
    /// The number of calls that count towards the next transition, or that opened the breaker. `failed` counts the failures among them.
    pub calls: u32,
    pub failed: u32,
    pub has_failed_probe: bool,
    /// How long the breaker stays open, in seconds. `left` is the time remaining.
    pub period: f64,
    pub left: f64,
}

/// The first calling process whose breaker has tripped. Falls back to the caller's first process.
pub(super) fn shown_caller(moment: &RunSnapshot<'_>, route: u16) -> u32 {
    let shape = &moment.plan.shape;
    let caller = &shape.topology.nodes[usize::from(shape.routes[usize::from(route)].from)];
    let is_tripped = |process: &u32| moment.breaker(*process, route) != BreakerState::Closed;
    caller.processes().find(is_tripped).unwrap_or(caller.first)
}

impl GateHistory {
    /// The last time at which any breaker entered a state.
    pub(in crate::figures) fn last_transition_to(
        &self,
        target: BreakerState,
        at: Instant,
    ) -> Instant {
        let mut changes = self.0.iter();
        changes
            .rfind(|&&(time, .., state)| time <= at && state == target)
            .map_or(Instant::ZERO, |change| change.0)
    }

    pub(in crate::figures) fn breaker_at(
        &self,
        moment: &RunSnapshot<'_>,
        settings: &BreakerSettings,
        route: u16,
    ) -> BreakerSnapshot {
        let at = moment.at;
        let process = shown_caller(moment, route);
        let past_changes = &self.0[..self.0.partition_point(|change| change.0 <= at)];
        let transitions = past_changes
            .iter()
            .rev()
            .filter(|&&(_, caller, call, _)| (caller, call) == (process, route));
        let [last_change, previous_change] = [0, 1].map(|steps_back| {
            transitions.clone().nth(steps_back).map_or(Instant::ZERO, |change| change.0)
        });
        let outage = transitions.take_while(|change| change.3 != BreakerState::Closed);
        let probe_rounds = outage.filter(|change| change.3 == BreakerState::HalfOpen).count();
        let state = moment.breaker(process, route);
        let period = settings.open_after(probe_rounds as u32);
        let is_open = state == BreakerState::Open;
        let results = call_results(
            moment,
            settings,
            (process, route),
            if is_open { (previous_change, last_change) } else { (last_change, at) },
        );
        let counted_results = &results[..if probe_rounds > 0 {
            results.len()
        } else {
            count_in_window(&results, settings.trip)
        }];
        BreakerSnapshot {
            state,
            calls: counted_results.len() as u32,
            failed: counted_results.iter().filter(|result| result.has_failed).count() as u32,
            has_failed_probe: probe_rounds > 0,
            period: period.as_secs(),
            left: if is_open { (period - (at - last_change)).as_secs() } else { 0.0 },
        }
    }
}

struct CallResult {
    sequence: u32,
    /// The end of the call on the caller's clock.
    ended_at: Instant,
    has_failed: bool,
}

/// The results of the calls through a breaker that began and ended within a time range, newest first.
fn call_results(
    moment: &RunSnapshot<'_>,
    settings: &BreakerSettings,
    breaker: (u32, u16),
    (from, to): (Instant, Instant),
) -> Vec<CallResult> {
    let guarded_calls = &moment.recording.guarded;
    let started_calls = &guarded_calls[..guarded_calls.partition_point(|call| call.asked.at <= to)];
    let mut results = Vec::new();
    for call in started_calls.iter().rev().take(MAX_CALLS).take_while(|call| call.asked.at >= from)
    {
        if let Some(end) = call.told.filter(|end| end.at <= to && end.shows != Feedback::Nothing)
            && (call.asked.process, call.asked.route) == breaker
        {
            let is_slow = settings
                .slow
                .is_some_and(|slow| slow.fails && end.local - call.asked.local > slow.longer_than);
            results.push(CallResult {
                sequence: end.turn,
                ended_at: end.local,
                has_failed: is_slow || end.shows == Feedback::Failure,
            });
        }
    }
    sort::by_key(&mut results, |result| !result.sequence);
    results
}

/// How many of the most recent results fall within a closed breaker's window.
fn count_in_window(results: &[CallResult], trip: TripCondition) -> usize {
    let is_counted = |(index, result): &(usize, &CallResult)| match trip {
        TripCondition::Failures { .. } => result.has_failed,
        TripCondition::Rate { window, .. } => match window {
            Window::Calls(size) => *index < size as usize,
            Window::Time(length) | Window::Interval(length) => {
                let bucket_nanos = (length.0 / WINDOW_BUCKETS).max(1);
                result.ended_at.0 / bucket_nanos + WINDOW_BUCKETS
                    > results[0].ended_at.0 / bucket_nanos
            }
        },
    };
    results.iter().enumerate().take_while(is_counted).count()
}

impl BreakerSnapshot {
    pub(super) fn describe(&self, settings: &BreakerSettings) -> (GateState, String) {
        let Self { failed, left, .. } = *self;
        let (progress, status) = match (self.state, settings.trip) {
            (BreakerState::Open, _) if left > 0.0 => {
                (left / self.period, format!("open, next probe in {}", Unit::Seconds.print(left)))
            }
            (BreakerState::Open, _) => (0.0, "open, the next call is a probe".to_owned()),
            (BreakerState::HalfOpen, _) => (0.0, "half-open, probing".to_owned()),
            (BreakerState::Closed, TripCondition::Failures { count, .. }) => (
                f64::from(failed) / f64::from(count),
                format!("closed, {failed} of {count} failures in a row"),
            ),
            (BreakerState::Closed, TripCondition::Rate { failures, .. }) => {
                (0.0, format!("closed, opens at {} % failures", f64::from(failures) / 10.0))
            }
        };
        (GateState::Breaker(self.state as u8, progress), status)
    }
}
