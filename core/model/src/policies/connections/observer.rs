//! Connections: how many were tried, refused and open.

use netsplit_base::summary::Better;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Facts, MetricDefinition, Observer, Shown, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{ConnectionChange, Observed};

/// Pools of connections.
pub(in crate::policies) const CONNECTIONS: Observer = Observer {
    metrics: &METRICS,
    charts: &[ChartDefinition {
        id: "connections",
        title: "Open connections",
        unit: Unit::Count,
        applies: has_pools,
        lines: |facts| facts.levels(changes(facts).map(|(seen, open, _)| (seen, i64::from(open)))),
    }],
    tells: &[tell],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "connections_tried",
        name: "Connection attempts",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Number of connection attempts in the measurement window. Only attempts that reached a ready replica are counted.",
        applies: has_pools,
        measure: |facts| {
            let opened = count(facts, ConnectionChange::Opened);
            Some(opened + count(facts, ConnectionChange::Refused))
        },
        note: no_note,
    },
    MetricDefinition {
        id: "connections_refused",
        name: "Connections refused",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Connection attempts in the measurement window that were refused because the server had reached its connection limit.",
        applies: has_pools,
        measure: |facts| Some(count(facts, ConnectionChange::Refused)),
        note: no_note,
    },
    MetricDefinition {
        id: "connections_most",
        name: "Peak connections",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "The highest number of open connections to one replica, over the whole run.",
        applies: has_pools,
        measure: |facts| {
            changes(facts)
                .map(|(_, open, _)| f64::from(open))
                .reduce(f64::max)
        },
        note: no_note,
    },
];

/// True if any call has a pool at any time of the run.
fn has_pools(plan: &Plan) -> bool {
    let mut routes = plan.settings.iter().flat_map(|settings| &settings.routes);
    routes.any(|route| route.has_pool)
}

/// Changes of connections, each with the number that the process had then.
fn changes<'a>(
    facts: &Facts<'a>,
) -> impl Iterator<Item = (&'a Observation, u32, ConnectionChange)> + use<'a> {
    let all = facts.recording.observations.iter();
    all.filter_map(|seen| match seen.what {
        Observed::Connections { open, change } => Some((seen, open, change)),
        _ => None,
    })
}

fn count(facts: &Facts<'_>, wanted: ConnectionChange) -> f64 {
    let (from, to) = facts.window();
    let measured = changes(facts)
        .filter(|(seen, _, change)| *change == wanted && (from..to).contains(&seen.at));
    measured.count() as f64
}

/// A refusal is worth a line of the log.
fn tell(_: &Facts<'_>, seen: &Observation) -> Option<(String, bool)> {
    match seen.what {
        Observed::Connections {
            open,
            change: ConnectionChange::Refused,
        } => Some((
            format!("refuses a connection: limit reached with {open} open"),
            true,
        )),
        _ => None,
    }
}
