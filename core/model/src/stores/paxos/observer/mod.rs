//! Paxos metrics and verdicts: ballots, duelling proposers and agreement.

mod decrees;
mod promises;
mod table;
mod words;

use netsplit_base::summary::Better;
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    Derived, Facts, MetricDefinition, Observer, Shown, VerdictDefinition, no_note, share,
};
use netsplit_engine::plan::Plan;
use netsplit_machines::consensus::paxos::Parameters;

use decrees::{Decree, Decrees};

/// Stores without a leader that agree all the same.
pub(in crate::stores) const PAXOS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "one-value",
        name: "One value decided",
        applies: is_there,
        check: promises::one_value,
    }],
    tables: &[table::of],
    tells: &[words::tell],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 3] = [
    MetricDefinition {
        id: "ballots",
        name: "Ballots a decree",
        unit: Unit::Times,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Ballots that proposers began for a decree until its value was chosen: the mean of all decrees whose first ballot began in the measured window. One is enough if nobody interferes; a decree without a value counts with the ballots that it had.",
        applies: is_there,
        measure: |facts| {
            let measured = facts.get::<All>().measured(facts);
            let ballots = measured.iter().map(Decree::ballots).sum::<usize>();
            share(ballots as u64, measured.len() as u64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "contested",
        name: "Contested decrees",
        unit: Unit::Share,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Share of the decrees, of those whose first ballot began in the measured window, for which a second proposer began a ballot before a value was chosen.",
        applies: is_there,
        measure: |facts| {
            let measured = facts.get::<All>().measured(facts);
            let contested = measured.iter().filter(|decree| decree.is_contested());
            share(contested.count() as u64, measured.len() as u64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "longest_decree",
        name: "Longest decree",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::Later,
        line: None,
        text: "The longest time from the first ballot of a decree, begun in the measured window, until a majority had accepted one value in one ballot. A decree without a value counts with the time until the run ends.",
        applies: is_there,
        measure: |facts| {
            let measured = facts.get::<All>().measured(facts);
            let times = measured
                .iter()
                .map(|decree| decree.takes(facts.recording.end));
            times.max().map(Span::as_secs)
        },
        note: no_note,
    },
];

fn stores(plan: &Plan) -> impl Iterator<Item = (&NodeShape, &Parameters)> {
    plan.nodes_with::<Parameters>()
}

fn is_there(plan: &Plan) -> bool {
    stores(plan).next().is_some()
}

/// The decrees of every such store, each with its label.
struct All(Vec<(String, Decrees)>);

impl Derived for All {
    fn of(facts: &Facts<'_>) -> Self {
        let stores = stores(facts.plan).map(|(store, parameters)| {
            let mut decrees = Decrees::new(store.first, parameters.acceptors);
            for seen in facts.observations_of(store) {
                decrees.take(seen);
            }
            (store.label.clone(), decrees)
        });
        Self(stores.collect())
    }
}

impl All {
    /// Decrees whose first ballot began in the measured window.
    fn measured(&self, facts: &Facts<'_>) -> Vec<Decree> {
        let (from, to) = facts.window();
        let all = self.0.iter().flat_map(|(_, store)| store.all());
        let measured = all.filter(|decree| {
            let begun = decree.begun();
            begun.is_some_and(|at| (from..to).contains(&at))
        });
        measured.cloned().collect()
    }
}
