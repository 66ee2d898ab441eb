//! Quorum store observations: writes missing from replicas, and hints held by spares.

mod expected;
mod hints;
mod lacking;
mod table;

use netsplit_base::summary::Better;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, MetricDefinition, Observer, Shown, VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_machines::replication::quorum::QuorumSettings;

/// Stores of quorums.
pub(in crate::stores) const QUORUM: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "complete",
        name: "Every replica has every write",
        applies: |plan| has_anti_entropy(plan) || is_there(plan) && plan.wants("complete"),
        check: lacking::check,
    }],
    charts: &[
        ChartDefinition {
            id: "lacking",
            title: "Writes that replicas lack",
            unit: Unit::Count,
            applies: is_there,
            lines: lacking::lines,
        },
        ChartDefinition {
            id: "hints",
            title: "Writes kept for replicas that are away",
            unit: Unit::Count,
            applies: has_spares,
            lines: hints::lines,
        },
    ],
    expectations: &[expected::FRESHNESS],
    tables: &[table::of],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "lacking",
        name: "Writes that replicas lack",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "Writes that some process of a store of quorums had on disk by the end of the measured window, and that a replica does not have when the run ends, nor a newer one of the key; each counts once for every replica that lacks it.",
        applies: is_there,
        measure: |facts| Some(lacking::count(facts) as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "hints",
        name: "Writes kept for others",
        unit: Unit::Count,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "The most writes that spares kept at once, in the measured window, for replicas that did not answer: the newest of each key, counted for every replica.",
        applies: has_spares,
        measure: |facts| Some(hints::most(facts) as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "handed_over",
        name: "Handed over after",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "99 in 100 writes that spares began to keep for a replica in the measured window were on the replica's disk at most this long after that. What is still kept when the run ends counts with the time until then.",
        applies: has_spares,
        measure: hints::p99,
        note: no_note,
    },
];

fn stores(plan: &Plan) -> impl Iterator<Item = (&NodeShape, &QuorumSettings)> {
    plan.nodes_with::<QuorumSettings>()
}

fn is_there(plan: &Plan) -> bool {
    stores(plan).next().is_some()
}

fn has_spares(plan: &Plan) -> bool {
    stores(plan).any(|(_, settings)| settings.spares > 0)
}

/// True if replicas compare what they have, and so promise to come to the same.
fn has_anti_entropy(plan: &Plan) -> bool {
    stores(plan).any(|(_, settings)| settings.anti_entropy.is_some())
}
