//! In-sync replicas (ISR): their number, and how long a failed replica stalls the log.

use netsplit_base::summary::Polarity;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{DisplayPriority, EvaluationContext, MetricDefinition, no_note};
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::Observed;

use crate::node_kinds::broker::plan::Settings;

pub(super) const METRICS: [MetricDefinition; 2] = [
    MetricDefinition {
        id: "in_sync",
        name: "Smallest ISR",
        unit: Unit::Count,
        better: Polarity::Higher,
        shown: DisplayPriority::First,
        line: None,
        text: "The smallest number of in-sync replicas (ISR) of a broker's log during the run, including the leader.",
        applies: has_replicas,
        measure: |facts| {
            let replica_counts = isr_sizes(facts).map(|(_, replicas)| f64::from(replicas));
            replica_counts.reduce(f64::min)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "out_of_sync",
        name: "Time to shrink the ISR",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The time from the start of the first fault until the leader first removed a replica from the in-sync replicas (ISR). An unresponsive replica blocks commits until the leader removes it from the in-sync replicas. The time to shrink the in-sync replica set (ISR) is not reported if every replica stayed in sync.",
        applies: has_replicas,
        measure: time_to_shrink_isr,
        note: no_note,
    },
];

fn has_replicas(plan: &Plan) -> bool {
    let mut brokers = plan.nodes_with::<Settings>();
    brokers.any(|(_, settings)| settings.replication.is_some())
}

/// Every observed ISR size.
fn isr_sizes<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Iterator<Item = (&'a Observation, u32)> + use<'a> {
    let observations = facts.recording.observations.iter();
    observations.filter_map(|observation| match observation.what {
        Observed::InSync { replicas } => Some((observation, replicas)),
        _ => None,
    })
}

fn time_to_shrink_isr(facts: &EvaluationContext<'_>) -> Option<f64> {
    let faults = injected_faults(facts.plan).filter(|fault| fault.effect.is_some());
    let fault_start: Instant = faults.map(|fault| fault.from).min()?;
    let mut last_report = None;
    let first_shrink = isr_sizes(facts).find(|(observation, replicas)| {
        let previous_report = last_report.replace((observation.process, *replicas));
        let has_shrunk = previous_report.is_some_and(|(leader, previous_size)| {
            leader == observation.process && *replicas < previous_size
        });
        has_shrunk && observation.at >= fault_start
    });
    first_shrink.map(|(observation, _)| (observation.at - fault_start).as_secs())
}
