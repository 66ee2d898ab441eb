//! Paxos metrics and verdicts: ballots, duelling proposers and agreement.

pub mod decrees;
mod guarantees;
mod log_lines;
mod table;

use netsplit_base::summary::Polarity;
use netsplit_base::time::Instant;
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer, VerdictDefinition,
    checked_ratio, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_machines::consensus::paxos::Parameters;

use decrees::Decree;

use crate::censoring::censoring_time;
pub(crate) use decrees::Decrees;

/// The first process of each store that has violated agreement, and the time of its first violation.
pub(in crate::stores) fn first_violations(facts: &EvaluationContext<'_>) -> Vec<(u32, Instant)> {
    let first_violation =
        |(_, store): &(_, Decrees)| Some((store.first_process, store.first_violation.as_ref()?.at));
    facts.get::<AllDecrees>().0.iter().filter_map(first_violation).collect()
}

/// The observer of leaderless Paxos stores.
pub(in crate::stores) const PAXOS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "one-value",
        name: "Paxos agreement",
        applies: has_paxos_store,
        check: guarantees::check_agreement,
    }],
    tables: &[table::build_table],
    tells: &[log_lines::log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "ballots",
        name: "Ballots per slot",
        unit: Unit::Times,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Mean number of Paxos ballots needed to choose the value of a log slot, for slots started in the measurement window. Without competing proposers, each log slot needs only 1 ballot. If a log slot has no chosen value yet, the metric counts the Paxos ballots started for that slot so far.",
        applies: has_paxos_store,
        measure: |facts| {
            let decrees = facts.get::<AllDecrees>().in_measured_window(facts);
            let ballots = decrees.iter().map(Decree::ballot_count).sum::<usize>();
            checked_ratio(ballots as u64, decrees.len() as u64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "contested",
        name: "Contested slots",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Percentage of the Paxos log slots started in the measurement window for which two or more proposers competed.",
        applies: has_paxos_store,
        measure: |facts| {
            let decrees = facts.get::<AllDecrees>().in_measured_window(facts);
            let contested_decrees = decrees.iter().filter(|decree| decree.is_contested());
            checked_ratio(contested_decrees.count() as u64, decrees.len() as u64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "longest_decree",
        name: "Longest time to decide",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Longest time from a log slot's first ballot until its value was chosen. If Paxos never chooses a value for a slot, the time to decide is measured until the run ends.",
        applies: has_paxos_store,
        measure: |facts| {
            let decrees = facts.get::<AllDecrees>().in_measured_window(facts);
            let times = decrees.iter().map(|decree| decree.time_to_decide(censoring_time(facts)));
            times.max().map(Span::as_secs)
        },
        note: no_note,
    },
];

fn paxos_stores(plan: &Plan) -> impl Iterator<Item = (&NodeShape, &Parameters)> {
    plan.nodes_with::<Parameters>()
}

fn has_paxos_store(plan: &Plan) -> bool {
    paxos_stores(plan).next().is_some()
}

/// The decrees of every Paxos store, with the store's label.
struct AllDecrees(Vec<(String, Decrees)>);

impl Derived for AllDecrees {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let stores = paxos_stores(facts.plan).map(|(store, parameters)| {
            let mut decrees = Decrees::new(store.first, parameters.acceptors);
            for observation in facts.observations_of(store) {
                decrees.take(observation);
            }
            (store.label.clone(), decrees)
        });
        Self(stores.collect())
    }
}

impl AllDecrees {
    /// Decrees whose first ballot began in the measured window.
    fn in_measured_window(&self, facts: &EvaluationContext<'_>) -> Vec<Decree> {
        let (from, to) = facts.window();
        let decrees = self.0.iter().flat_map(|(_, store)| store.instances());
        let in_window = decrees.filter(|decree| {
            let started_at = decree.started_at();
            started_at.is_some_and(|at| (from..to).contains(&at))
        });
        in_window.cloned().collect()
    }
}
