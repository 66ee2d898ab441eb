//! Quorum store observations: writes missing from replicas, and hints held by spares or coordinators.

mod expected;
mod hints;
mod losses;
mod table;
pub mod under_replicated;

pub(crate) use losses::stranded_writes;

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, LossDefinition, MetricDefinition, Observer,
    VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;

/// The observer of quorum stores.
pub(in crate::stores) const QUORUM: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "complete",
        name: "Complete replication",
        applies: |plan| has_anti_entropy(plan) || has_quorum_store(plan) && plan.wants("complete"),
        check: under_replicated::check_convergence,
    }],
    charts: &[
        ChartDefinition {
            id: "lacking",
            title: "Under-replicated writes",
            unit: Unit::Count,
            applies: has_quorum_store,
            lines: under_replicated::lines,
        },
        ChartDefinition {
            id: "hints",
            title: "Pending hints",
            unit: Unit::Count,
            applies: has_hints,
            lines: hints::chart_lines,
        },
    ],
    losses: &[LossDefinition {
        applies: |plan| {
            has_quorum_store(plan) && (plan.wants("nothing-lost") || plan.wants("writes_lost"))
        },
        find: losses::find_losses,
    }],
    expectations: &[expected::FRESHNESS],
    tables: &[table::build_table],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "lacking",
        name: "Under-replicated writes",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Under-replicated writes: the number of writes that are still missing from a replica of a quorum store at the end of the run. An under-replicated write is counted once for each replica that has neither that write nor a newer version of its key. Writes stored after the measurement window do not count as under-replicated.",
        applies: has_quorum_store,
        measure: |facts| Some(under_replicated::count_missing_writes(facts) as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "hints",
        name: "Peak pending hints",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The peak number of writes that spare nodes or coordinators held for hinted handoff in the measurement window. For hinted handoff, a node keeps only the newest write (hint) for each combination of key and unreachable replica.",
        applies: has_hints,
        measure: |facts| Some(hints::peak_hint_count(facts) as f64),
        note: no_note,
    },
    MetricDefinition {
        id: "handed_over",
        name: "Hinted handoff time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Hinted handoff time (p99): how long a write stayed on a spare node or coordinator before it reached its intended replica, in the measurement window. If a write never reaches its intended replica, its hinted handoff time is measured until the run ends.",
        applies: has_hints,
        measure: hints::handoff_delay_p99,
        note: no_note,
    },
];

fn has_quorum_store(plan: &Plan) -> bool {
    plan.quorum_stores().next().is_some()
}

fn has_hints(plan: &Plan) -> bool {
    plan.quorum_stores().any(|(_, store)| store.spares > 0 || store.variants.coordinator_hints)
}

/// True if a store runs anti-entropy, and so guarantees convergence.
fn has_anti_entropy(plan: &Plan) -> bool {
    plan.quorum_stores().any(|(_, store)| store.anti_entropy.is_some())
}
