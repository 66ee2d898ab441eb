//! Router metrics and verdicts: key and load distribution, migrations and data placement.

pub mod cross_shard;
mod guarantees;
mod residency;
mod table;

use netsplit_base::collections::SortedSet;
use netsplit_base::sort;
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer,
    TimeAxis, checked_ratio, no_note,
};
use netsplit_engine::plan::{NodeSettings, Plan};
use netsplit_engine::recording::{Observation, StoreCall};
use netsplit_engine::vocabulary::{Observed, Verb};

use super::settings::RouterSettings;
use crate::censoring::censoring_time;

/// The observer of shard routers.
pub(in crate::node_kinds) const ROUTERS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &guarantees::VERDICTS,
    charts: &[ChartDefinition {
        id: "shards",
        title: "Calls per shard",
        unit: Unit::PerSecond,
        applies: has_routers,
        lines: shard_load_lines,
    }],
    tables: &[table::node_table],
    tells: &[log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 4] = [
    MetricDefinition {
        id: "busiest_shard",
        name: "Shard load skew",
        unit: Unit::Times,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Load imbalance: the busiest shard's number of calls in the measurement window, divided by the mean over all shards that received calls, for the most unbalanced router. Writes that migrate keys between shards, and the branches of a two-phase commit, do not count towards shard load.",
        applies: has_routers,
        measure: load_skew,
        note: no_note,
    },
    MetricDefinition {
        id: "largest_shard",
        name: "Shard size skew",
        unit: Unit::Times,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Key imbalance: the largest shard's number of keys at the end of the run, divided by the mean over all active shards.",
        applies: has_routers,
        measure: size_skew,
        note: no_note,
    },
    MetricDefinition {
        id: "keys_moved",
        name: "Keys moved",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Percentage of keys that migrated to another shard at least once during the run.",
        applies: has_routers,
        measure: moved_key_ratio,
        note: no_note,
    },
    MetricDefinition {
        id: "rebalancing",
        name: "Rebalancing time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Total time during which keys were being migrated between shards. If a key migration never finishes, the rebalancing time is measured until the run ends.",
        applies: has_routers,
        measure: |facts| Some(rebalancing_time(facts).as_secs()),
        note: no_note,
    },
];

fn routers(plan: &Plan) -> impl Iterator<Item = (&NodeShape, &RouterSettings)> {
    plan.nodes_with()
}

fn has_routers(plan: &Plan) -> bool {
    routers(plan).next().is_some()
}

/// The node index of one of a router's shards.
fn shard_node(plan: &Plan, router: &RouterSettings, index: u16) -> usize {
    plan.shape.routes[router.routes[index as usize] as usize].to as usize
}

/// Nodes that are shards of some router, each once.
fn shards(plan: &Plan) -> Vec<usize> {
    let routes = routers(plan).flat_map(|(_, router)| &router.routes);
    let mut shards: Vec<_> =
        routes.map(|route| plan.shape.routes[*route as usize].to as usize).collect();
    sort::ascending(&mut shards);
    shards.dedup();
    shards
}

/// The migration writes of all routers: time, key and target node.
struct MigrationWrites(SortedSet<(Instant, u32, usize)>);

impl Derived for MigrationWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let router_writes = |(node, router): (&NodeShape, &RouterSettings)| {
            let observations = facts.observations_of(node);
            let writes = observations.filter_map(|observation| match observation.what {
                Observed::Copied { key, to } => {
                    Some((observation.at, key, shard_node(facts.plan, router, to)))
                }
                _ => None,
            });
            writes.collect::<Vec<_>>()
        };
        Self(routers(facts.plan).flat_map(router_writes).collect())
    }
}

/// The calls to a shard, excluding migration writes.
fn client_calls<'a>(
    facts: &EvaluationContext<'a>,
    shard: usize,
) -> impl Iterator<Item = &'a StoreCall> {
    let migration_writes = facts.get::<MigrationWrites>();
    let calls = facts.calls_of(shard).into_iter();
    calls.filter(move |call| {
        let is_write = call.kind != Verb::Read;
        !is_write || !migration_writes.0.contains(&(call.invoked, call.key, shard))
    })
}

fn load_skew(facts: &EvaluationContext<'_>) -> Option<f64> {
    let (from, to) = facts.window();
    let count = |route: &u16| {
        let calls = client_calls(facts, facts.plan.shape.routes[*route as usize].to as usize);
        let measured_calls = calls.filter(|call| (from..to).contains(&call.invoked));
        measured_calls.count() as u32
    };
    let skews = routers(facts.plan)
        .filter_map(|(_, router)| max_over_mean(router.routes.iter().map(count)));
    skews.max_by(f64::total_cmp)
}

/// The ratio of the largest count to the mean of the non-zero counts.
fn max_over_mean(counts: impl Iterator<Item = u32>) -> Option<f64> {
    let counts: Vec<_> = counts.filter(|count| *count > 0).collect();
    let max = counts.iter().max()?;
    let mean = counts.iter().map(|count| f64::from(*count)).sum::<f64>() / counts.len() as f64;
    Some(f64::from(*max) / mean)
}

/// The size of the largest shard as a multiple of the mean, for the most unbalanced router.
fn size_skew(facts: &EvaluationContext<'_>) -> Option<f64> {
    let router_skew = |(node, router): (&NodeShape, &RouterSettings)| {
        let mut counts = vec![0; router.routes.len()];
        for observation in facts.observations_of(node) {
            if let Observed::Placed { shard, keys } = observation.what {
                counts[shard as usize] = keys;
            }
        }
        let max = counts.into_iter().max().unwrap_or_default();
        f64::from(max) * final_active_shards(facts.plan, node) / f64::from(router.keys)
    };
    let per_router = routers(facts.plan).map(router_skew);
    per_router.max_by(f64::total_cmp)
}

/// The number of active shards at the end of the run.
fn final_active_shards(plan: &Plan, router: &NodeShape) -> f64 {
    let node = plan.shape.processes[router.first as usize].node as usize;
    let final_settings = plan.settings.last().map(|settings| &settings.nodes[node]);
    let settings = final_settings.and_then(NodeSettings::machine_as::<RouterSettings>);
    settings.map_or(1.0, |settings| settings.in_use.len() as f64)
}

fn moved_key_ratio(facts: &EvaluationContext<'_>) -> Option<f64> {
    let mut moved_keys = 0;
    let mut total = 0;
    for (node, router) in routers(facts.plan) {
        let moves = facts.observations_of(node).filter_map(|observation| match observation.what {
            Observed::Moved { key, .. } => Some(key),
            _ => None,
        });
        let mut keys: Vec<_> = moves.collect();
        sort::ascending(&mut keys);
        keys.dedup();
        moved_keys += keys.len() as u64;
        total += u64::from(router.keys);
    }
    checked_ratio(moved_keys, total)
}

/// The total rebalancing time of the slowest router.
fn rebalancing_time(facts: &EvaluationContext<'_>) -> Span {
    let router_duration = |(node, _): (&NodeShape, &RouterSettings)| {
        let mut started_at = None;
        let mut sum = Span::ZERO;
        for Observation { at, what, .. } in facts.observations_of(node) {
            match what {
                Observed::Placed { .. } => {
                    started_at.get_or_insert(*at);
                }
                Observed::Settled => {
                    sum = sum + started_at.take().map_or(Span::ZERO, |start| *at - start);
                }
                _ => {}
            }
        }
        sum + started_at.map_or(Span::ZERO, |start: Instant| censoring_time(facts) - start)
    };
    let durations = routers(facts.plan).map(router_duration);
    durations.max().unwrap_or(Span::ZERO)
}

fn shard_load_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let line = |shard: usize| {
        let calls = client_calls(facts, shard).map(|call| call.invoked);
        let label = &facts.plan.shape.topology.nodes[shard].label;
        Line::new(label, time_axis.rates(&time_axis.count(calls)))
    };
    shards(facts.plan).into_iter().map(line).collect()
}

/// The log line for the end of a rebalancing.
fn log_line(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let is_end = observation.what == Observed::Settled && observation.at > Instant::ZERO;
    let observations = &facts.recording.observations;
    let migration_count = || {
        let router_observations =
            observations.iter().filter(|other| other.process == observation.process);
        let earlier = router_observations.take_while(|other| other.at <= observation.at);
        let moves = earlier.filter(|other| matches!(other.what, Observed::Moved { .. }));
        moves.count()
    };
    is_end.then(|| {
        (
            format!(
                "finishes rebalancing, with {} so far",
                Unit::counted(migration_count() as u32, "key migration")
            ),
            false,
        )
    })
}
