//! Connection metrics: connection attempts, refusals and open connections.

use crate::cause::{Mechanism, Part};
use netsplit_base::collections::SortedSet;
use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, MetricDefinition, Observer, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{ConnectionChange, EndpointChange, NO_REQUEST, Observed};

/// The observer of connection pools.
pub(in crate::policies) const CONNECTIONS: Observer = Observer {
    metrics: &METRICS,
    charts: &[ChartDefinition {
        id: "connections",
        title: "Open connections",
        unit: Unit::Count,
        applies: has_pools,
        lines: |facts| {
            facts.levels(
                connection_changes(facts)
                    .map(|(observation, open_count, _)| (observation, i64::from(open_count))),
            )
        },
    }],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 4] = [
    MetricDefinition {
        id: "connections_tried",
        name: "Connection attempts",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of attempts to open a connection to a ready replica in the measurement window.",
        applies: has_pools,
        measure: |facts| {
            let opened_count = count_changes(facts, ConnectionChange::Opened);
            Some(opened_count + count_changes(facts, ConnectionChange::Refused))
        },
        note: no_note,
    },
    MetricDefinition {
        id: "connections_refused",
        name: "Connections refused",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Number of connection attempts in the measurement window that were refused because the server had reached its connection limit.",
        applies: has_pools,
        measure: |facts| Some(count_changes(facts, ConnectionChange::Refused)),
        note: no_note,
    },
    MetricDefinition {
        id: "connections_most",
        name: "Peak connections",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The highest number of open connections to one replica of a backend, such as a database, over the whole run. Connections to a connection pooler, such as PgBouncer, are reported separately from backend connections.",
        applies: has_pools,
        measure: |facts| peak_connections(facts, false),
        note: no_note,
    },
    MetricDefinition {
        id: "pooler_connections",
        name: "Peak pooler connections",
        unit: Unit::Count,
        better: Polarity::Neither,
        shown: DisplayPriority::Later,
        line: None,
        text: "The highest number of open connections to one replica of a connection pooler, such as PgBouncer, over the whole run. Any node that accepts pooled connections and has its own connection pool counts as a pooler.",
        applies: |plan| {
            let callers = pool_owners(plan);
            pooled_routes(plan).any(|(_, to)| callers.contains(&to))
        },
        measure: |facts| peak_connections(facts, true),
        note: no_note,
    },
];

/// The caller and callee of each route that has a pool at any time of the run.
fn pooled_routes(plan: &Plan) -> impl Iterator<Item = (u16, u16)> {
    let routes = plan.shape.routes.iter().enumerate();
    routes
        .filter(|(index, _)| plan.settings.iter().any(|settings| settings.routes[*index].has_pool))
        .map(|(_, route)| (route.from, route.to))
}

/// The nodes that call through a connection pool.
fn pool_owners(plan: &Plan) -> SortedSet<u16> {
    pooled_routes(plan).map(|(from, _)| from).collect()
}

/// The highest number of open connections to one process, among the poolers or among the backends.
fn peak_connections(facts: &EvaluationContext<'_>, at_pooler: bool) -> Option<f64> {
    let owners = pool_owners(facts.plan);
    let processes = &facts.plan.shape.processes;
    connection_changes(facts)
        .filter(|(observation, _, _)| {
            owners.contains(&processes[observation.process as usize].node) == at_pooler
        })
        .map(|(_, open_count, _)| f64::from(open_count))
        .reduce(f64::max)
}

/// True if any call has a pool at any time of the run.
fn has_pools(plan: &Plan) -> bool {
    pooled_routes(plan).next().is_some()
}

/// The connection events, each with the process's connection count at that time.
fn connection_changes<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Iterator<Item = (&'a Observation, u32, ConnectionChange)> + use<'a> {
    let observations = facts.recording.observations.iter();
    observations.filter_map(|observation| match observation.what {
        Observed::Connections { open, change } => Some((observation, open, change)),
        _ => None,
    })
}

/// The connections that servers refused in the measurement window.
pub(crate) fn refusals(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let (from, to) = facts.window();
    let refused = connection_changes(facts).filter(|(observation, _, change)| {
        *change == ConnectionChange::Refused && (from..to).contains(&observation.at)
    });
    refused
        .map(|(seen, ..)| Mechanism::ConnectionLimit.at(seen.process).hits(NO_REQUEST, seen.at))
        .collect()
}

fn count_changes(facts: &EvaluationContext<'_>, kind: ConnectionChange) -> f64 {
    let (from, to) = facts.window();
    let matches = connection_changes(facts)
        .filter(|(observation, _, change)| *change == kind && (from..to).contains(&observation.at));
    matches.count() as f64
}

/// Logs refusals, and changes in a caller's view of its callee.
fn log_line(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    match observation.what {
        Observed::Connections { open, change: ConnectionChange::Refused } => {
            Some((format!("refuses a connection: limit reached with {open} open"), true))
        }
        Observed::Endpoint(callee, change) => {
            let name = facts.plan.process_label(callee);
            Some((format!("{} {name}", change.word()), change == EndpointChange::Unreachable))
        }
        _ => None,
    }
}
