//! State timelines of breakers.

use netsplit_base::collections::SortedMap;
use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{BreakerState, Observed};

/// The maximum number of rows in the timeline.
const MAX_ROWS: usize = 24;

/// The maximum number of spans of a row.
const MAX_SPANS: usize = 200;

/// The time and new state of each state change of one breaker.
type Changes = Vec<(Instant, BreakerState)>;

/// The state timeline of all breakers.
pub(super) fn timelines(facts: &EvaluationContext<'_>) -> Vec<StateTimeline> {
    let mut breakers = breaker_histories(facts.plan, facts.recording);
    let end = facts.recording.end;
    let total = breakers.len();
    // Breakers that changed state come first, so that truncation drops the least informative rows.
    sort::by_key(&mut breakers, |(_, changes)| changes.is_empty());
    breakers.truncate(MAX_ROWS);
    let max_changes = breakers.iter().map(|(_, changes)| changes.len()).max();
    let description =
        "The state of the circuit breaker in each calling replica: closed, open or half-open.";
    let rows_note = (total > MAX_ROWS).then(|| {
        format!(
            "Showing {MAX_ROWS} of {total} circuit breakers, starting with those that changed state."
        )
    });
    let spans_note = (max_changes >= Some(MAX_SPANS)).then(|| {
        format!("Each row shows only the first {MAX_SPANS} states of its circuit breaker.")
    });
    let definition = [Some(description.to_owned()), rows_note, spans_note];
    vec![StateTimeline {
        id: "breakers".to_owned(),
        title: "Circuit breakers".to_owned(),
        definition: definition.into_iter().flatten().collect::<Vec<_>>().join(" "),
        rows: breakers.into_iter().map(|(label, changes)| row(label, &changes, end)).collect(),
    }]
}

/// Every breaker, by the name of its process and route, with its changes.
fn breaker_histories(plan: &Plan, recording: &Recording) -> Vec<(String, Changes)> {
    let mut changes_by_breaker: SortedMap<(u16, u32), Changes> = SortedMap::new();
    for observation in &recording.observations {
        if let Observed::Breaker { route, to, .. } = observation.what {
            let history = changes_by_breaker.entry((route, observation.process)).or_default();
            // A crash resets the breaker to closed, even if it was closed already.
            if history.last().map_or(BreakerState::Closed, |(_, state)| *state) != to {
                history.push((observation.at, to));
            }
        }
    }
    let topology = &plan.shape.topology;
    (0..plan.shape.routes.len())
        .filter(|route| plan.has_breaker(*route))
        .flat_map(|route| {
            let caller = &topology.nodes[plan.shape.routes[route].from as usize];
            caller.processes().map(move |process| (route, process))
        })
        .map(|(route, process)| {
            let callee = &topology.nodes[plan.shape.routes[route].to as usize].label;
            let caller = &topology.processes[process as usize].label;
            let changes = changes_by_breaker.remove(&(route as u16, process));
            (format!("{caller} to {callee}"), changes.unwrap_or_default())
        })
        .collect()
}

fn row(label: String, changes: &Changes, end: Instant) -> StateTimelineRow {
    let start = std::iter::once((Instant::ZERO, BreakerState::Closed));
    let states: Vec<_> = start.chain(changes.iter().copied()).collect();
    let ends = states[1..].iter().map(|(at, _)| *at).chain([end]);
    let span = |((from, state), to): (&(Instant, BreakerState), Instant)| StateTimelineSpan {
        from: from.as_secs(),
        to: to.as_secs(),
        says: state.word().to_owned(),
        tone: match state {
            BreakerState::Closed => Tone::Good,
            BreakerState::Open => Tone::Bad,
            BreakerState::HalfOpen => Tone::Busy,
        },
    };
    StateTimelineRow { label, spans: states.iter().zip(ends).take(MAX_SPANS).map(span).collect() }
}
