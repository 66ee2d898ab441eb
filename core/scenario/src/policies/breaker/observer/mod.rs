//! Circuit breaker observations: legal transitions, open periods and the state at an instant.

pub mod rules;
mod timeline;

use netsplit_base::frame::Row;
use netsplit_base::panel::{Badge, Mark, Tone};
use netsplit_engine::observer::{
    EvaluationContext, Observer, RunSnapshot, TimelineDefinition, VerdictDefinition,
};
use netsplit_engine::plan::{Plan, RoutePlan};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{BreakerState, Observed};

/// The observer of circuit breakers.
pub(crate) const BREAKERS: Observer = Observer {
    verdicts: &[VerdictDefinition {
        id: "breaker-legal",
        name: "Circuit breaker correctness",
        applies: has_breakers,
        check: rules::check,
    }],
    timelines: &[TimelineDefinition { applies: has_breakers, find: timeline::timelines }],
    tells: &[log_line],
    rows: &[rows],
    route_marks: &[route_badge],
    ..Observer::NONE
};

/// True if any call has a breaker at any time of the run.
pub fn has_breakers(plan: &Plan) -> bool {
    (0..plan.shape.routes.len()).any(|route| plan.has_breaker(route))
}

/// The badge of a route whose breakers are not all closed.
fn route_badge(moment: &RunSnapshot<'_>, route: u32) -> Option<Mark> {
    let plan = moment.plan;
    if !plan.has_breaker(route as usize) {
        return None;
    }
    let from = plan.shape.routes[route as usize].from;
    let caller = &plan.shape.topology.nodes[from as usize];
    let count = |target_state| {
        let states = caller.processes().map(|process| moment.breaker(process, route as u16));
        states.filter(|state| *state == target_state).count()
    };
    let open = count(BreakerState::Open);
    let half_open = count(BreakerState::HalfOpen);
    let describe = |count: usize, state_name: &str| match caller.replicas {
        1 => format!("breaker {state_name}"),
        total => format!("{count} of {total} breakers {state_name}"),
    };
    match (open, half_open) {
        (0, 0) => None,
        (0, half_open) => Some(Mark {
            badges: vec![Badge::BreakerHalfOpen],
            says: describe(half_open, "half-open"),
            tone: Tone::Busy,
        }),
        (open, _) => Some(Mark {
            badges: vec![Badge::BreakerOpen],
            says: describe(open, "open"),
            tone: Tone::Bad,
        }),
    }
}

/// The log line for a breaker's state change.
fn log_line(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Breaker { route, to, .. } = observation.what else {
        return None;
    };
    let name = &facts.plan.shape.topology.routes[route as usize].label;
    let message = format!("circuit breaker for {name} is {}", to.word());
    Some((message, to == BreakerState::Open))
}

/// A row for each breaker of a process.
fn rows(moment: &RunSnapshot<'_>, process: u32) -> Vec<Row> {
    let shape = &moment.plan.shape;
    let node = shape.processes[process as usize].node;
    let routes = shape.routes.iter().enumerate();
    let guarded_routes =
        routes.filter(|(index, route)| route.from == node && moment.plan.has_breaker(*index));
    let row = |(index, route): (usize, &RoutePlan)| {
        let callee = &shape.topology.nodes[route.to as usize].label;
        Row {
            label: format!("breaker to {callee}"),
            value: moment.breaker(process, index as u16).word().to_owned(),
        }
    };
    guarded_routes.map(row).collect()
}
