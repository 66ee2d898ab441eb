//! In-sync replicas (ISR): their number, and how long a failed replica stalls the log.

use netsplit_base::summary::Better;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Facts, MetricDefinition, Shown, no_note};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use crate::node_kinds::broker::plan::Settings;

pub(super) const METRICS: [MetricDefinition; 2] = [
    MetricDefinition {
        id: "in_sync",
        name: "Smallest ISR",
        unit: Unit::Count,
        better: Better::Higher,
        shown: Shown::First,
        line: None,
        text: "The smallest number of in-sync replicas (ISR) of a broker's log during the run, including the leader.",
        applies: has_replicas,
        measure: |facts| {
            let fewest = sizes(facts).map(|(_, replicas)| f64::from(replicas));
            fewest.reduce(f64::min)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "out_of_sync",
        name: "Time to shrink the ISR",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "The time from the start of the first fault until the leader first removed a replica from the in-sync replicas (ISR). An unresponsive replica blocks commits until the leader removes it from the in-sync replicas. The time to shrink the in-sync replica set (ISR) is not reported if every replica stayed in sync.",
        applies: has_replicas,
        measure: out_of_sync,
        note: no_note,
    },
];

fn has_replicas(plan: &Plan) -> bool {
    let mut brokers = plan.nodes_with::<Settings>();
    brokers.any(|(_, settings)| settings.replicated.is_some())
}

/// Every observed ISR size.
fn sizes<'a>(facts: &Facts<'a>) -> impl Iterator<Item = (&'a Observation, u32)> + use<'a> {
    let observations = facts.recording.observations.iter();
    observations.filter_map(|observation| match observation.what {
        Observed::InSync { replicas } => Some((observation, replicas)),
        _ => None,
    })
}

fn out_of_sync(facts: &Facts<'_>) -> Option<f64> {
    let faults = facts
        .plan
        .faults
        .iter()
        .filter(|fault| fault.effect.is_some());
    let first: Instant = faults.map(|fault| fault.from).min()?;
    let mut before = None;
    let fell = sizes(facts).find(|(observation, replicas)| {
        let known = before.replace((observation.process, *replicas));
        let is_fewer =
            known.is_some_and(|(leader, max)| leader == observation.process && *replicas < max);
        is_fewer && observation.at >= first
    });
    fell.map(|(observation, _)| (observation.at - first).as_secs())
}
