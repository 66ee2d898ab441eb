//! Checks observed calls and state changes against an independent model of the circuit breaker rules.
//!
//! ```text
//! closed     every call passes; the breaker opens exactly when the calls of this state reach the threshold
//! open       no call passes; after the open period, by the caller's clock, the next call finds it half-open
//! half-open  a limited number of probes pass, and their results close or reopen it
//! ```

mod account;

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::Timetable;
use netsplit_engine::recording::{BreakerCall, Recording};
use netsplit_engine::vocabulary::{BreakerState, Cause, NO_REQUEST, Observed};
use netsplit_machines::resilience::BreakerSettings;

use account::{ReferenceBreaker, Violation};

/// An event of one circuit breaker.
#[derive(Clone, Copy, Debug)]
struct SequencedEvent {
    /// The event's sequence number among all circuit breaker events.
    sequence_number: u32,
    at: Instant,
    process: u32,
    route: u16,
    event: BreakerEvent,
}

#[derive(Clone, Copy, Debug)]
enum BreakerEvent {
    Asked(BreakerCall),
    Finished(BreakerCall),
    Changed(StateChange),
}

/// A state change, timed by the caller's clock.
#[derive(Clone, Copy, Debug)]
struct StateChange {
    to: BreakerState,
    cause: Cause,
    local_time: Instant,
}

/// Checks the breakers of a recording.
pub fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let mut models = SortedMap::new();
    match replay(facts.plan, &breaker_events(facts.recording), &mut models) {
        Ok(()) => CheckResult::checked(
            models.len(),
            "calls through a circuit breaker",
            summary(&models),
            None,
        ),
        Err((step, violation)) => {
            let evidence = evidence(facts.plan, &step, violation);
            CheckResult::failed(evidence.says.clone(), evidence)
        }
    }
}

/// All circuit breaker events, in order.
fn breaker_events(recording: &Recording) -> Vec<SequencedEvent> {
    let mut steps = Vec::with_capacity(recording.guarded.len() * 2);
    for call in &recording.guarded {
        let process = call.asked.process;
        let route = call.asked.route;
        let step =
            |turn, at, event| SequencedEvent { sequence_number: turn, at, process, route, event };
        steps.push(step(call.turn, call.asked.at, BreakerEvent::Asked(*call)));
        steps.extend(
            call.told.map(|result| step(result.turn, result.at, BreakerEvent::Finished(*call))),
        );
    }
    for observation in &recording.observations {
        if let Observed::Breaker { route, to, cause, local, turn } = observation.what {
            steps.push(SequencedEvent {
                sequence_number: turn,
                at: observation.at,
                process: observation.process,
                route,
                event: BreakerEvent::Changed(StateChange { to, cause, local_time: local }),
            });
        }
    }
    sort::by_key(&mut steps, |step| step.sequence_number);
    steps
}

type ReferenceBreakers = SortedMap<(u32, u16), ReferenceBreaker>;

fn replay(
    plan: &Plan,
    steps: &[SequencedEvent],
    models: &mut ReferenceBreakers,
) -> Result<(), (SequencedEvent, Violation)> {
    let mut last_steps = SortedMap::new();
    let timetable = Timetable::new(plan);
    for step in steps {
        let route = &timetable.at(step.at).routes[usize::from(step.route)];
        let Some(settings) = route.gate_as::<BreakerSettings>() else {
            continue;
        };
        let breaker_id = (step.process, step.route);
        let model = models.entry(breaker_id).or_default();
        model.apply_event(step, settings).map_err(|violation| (*step, violation))?;
        last_steps.insert(breaker_id, *step);
    }
    // A transition that is due at the end of the run has no later event to reveal that it was missed.
    let missed_transition = models
        .iter()
        .find_map(|(breaker_id, model)| Some((last_steps[breaker_id], model.missed_transition()?)));
    missed_transition.map_or(Ok(()), Err)
}

fn summary(models: &ReferenceBreakers) -> String {
    let sum = |counter: fn(&ReferenceBreaker) -> u64| models.values().map(counter).sum::<u64>();
    format!(
        "Every state change of the circuit breaker was valid ({} in total). Calls admitted: {} while closed, {} while half-open, none while open. Calls rejected: {}.",
        sum(|model| model.transition_count),
        sum(|model| model.passed_closed),
        sum(|model| model.passed_half_open),
        sum(|model| model.rejected_calls),
    )
}

fn evidence(plan: &Plan, step: &SequencedEvent, violation: Violation) -> Evidence {
    let topology = &plan.shape.topology;
    let request = match step.event {
        BreakerEvent::Asked(call) | BreakerEvent::Finished(call) => Some(call.asked.request),
        BreakerEvent::Changed(_) => None,
    };
    let request = request.filter(|request| *request != NO_REQUEST);
    let request_suffix = request.map_or(String::new(), |request| format!(" (request {request})"));
    Evidence {
        at: step.at.as_secs(),
        requests: request.into_iter().collect(),
        processes: vec![step.process],
        says: format!(
            "At {:.3} s, the circuit breaker in {} for {} {}{request_suffix}.",
            step.at.as_secs(),
            topology.processes[step.process as usize].label,
            topology.routes[step.route as usize].label,
            violation.description(),
        ),
    }
}
