//! Guarantees that a run of an own design keeps only by luck, or whose check cannot see a race that the run has.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_engine::driver::ConsistencyLevel;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Comparison, Slo};
use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_machines::replication::leader_follower::{AckMode, LeaderFollowerSettings};
use netsplit_machines::replication::multi_leader::MultiLeaderSettings;

use crate::assumptions::custom_document;
use crate::evaluation::stores::races::Races;
use crate::node_kinds;
use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::aliases::standard::standard_path;
use crate::scenario::typed::input_text;

/// What an SLO demands without exception.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Demand {
    Linearizability,
    Serializability,
    FreshReads,
    /// Users read their own writes.
    Session,
    DurableWrites,
    DurableEvents,
    /// An event has its row.
    Atomicity,
}

impl Demand {
    fn of(goal: &Slo) -> Option<Self> {
        if let Slo::Metric { comparison, bound, .. } = goal
            && (*comparison == Comparison::AtLeast || *bound > 0.0)
        {
            return None;
        }
        Some(match netsplit_base::result_names::split_metric_id(goal.id()).0 {
            "linearizable" => Self::Linearizability,
            "serializable" => Self::Serializability,
            "stale_reads" | "stale_answers" | "outdated" => Self::FreshReads,
            "sequential" | "causal-reads" | "read-your-writes" => Self::Session,
            "nothing-lost" | "writes_lost" => Self::DurableWrites,
            "no-event-lost" | "events_lost" | "exactly-once" => Self::DurableEvents,
            "rows-and-events" => Self::Atomicity,
            _ => return None,
        })
    }
}

/// A lab explains its own races and settings.
pub(super) fn doubt(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
    let demand = Demand::of(goal)?;
    let scenario = custom_document(facts.plan)?.scenario().ok()?;
    let weak_node = || {
        scenario.nodes.iter().enumerate().find_map(|(index, (name, node))| {
            let mut weaknesses = node_kinds::of(node).weaknesses().into_iter();
            let weakness = weaknesses.find(|it| undermines(facts, index, it.promise, demand))?;
            let label = &facts.plan.shape.topology.nodes[index].label;
            Some(CaveatCode::WeakSettings.with(describe(name, label, &weakness)))
        })
    };
    race(facts, demand).map(|text| CaveatCode::OutsideScope.with(text)).or_else(weak_node)
}

fn race(facts: &EvaluationContext<'_>, demand: Demand) -> Option<String> {
    let races = facts.get::<Races>();
    match demand {
        Demand::Linearizability | Demand::Serializability | Demand::DurableWrites => {
            races.lost_updates.clone()
        }
        Demand::FreshReads | Demand::Atomicity | Demand::DurableEvents => {
            races.early_events.clone()
        }
        Demand::Session => None,
    }
}

/// True if a node without a guarantee could have broken the demand in this run.
fn undermines(
    facts: &EvaluationContext<'_>,
    node: usize,
    missing: Guarantee,
    demand: Demand,
) -> bool {
    let settings = &facts.plan.settings[0].nodes[node];
    let has_call = |mutates| facts.calls_of(node).iter().any(|it| it.kind.mutates() == mutates);
    let is_store = facts.plan.shape.traits[node].is_store;
    let can_miss_write =
        || facts.plan.shape.topology.nodes[node].replicas > 1 && has_call(true) && has_call(false);
    match (demand, missing) {
        (Demand::Linearizability, Guarantee::Fresh | Guarantee::InOrder)
        | (Demand::FreshReads, Guarantee::Fresh) => can_miss_write(),
        // A user of a multi-leader store stays with one replica.
        (Demand::Session, Guarantee::Fresh) => {
            let promise = settings.machine.as_ref().map(|machine| machine.read_promise());
            promise == Some(ConsistencyLevel::Unsaid)
                && settings.machine_as::<MultiLeaderSettings>().is_none()
                && can_miss_write()
        }
        (Demand::Linearizability | Demand::DurableWrites, Guarantee::Kept) => {
            // Synchronous replication loses writes only in a split brain, which is no matter of luck.
            let followers = settings.machine_as::<LeaderFollowerSettings>();
            is_store
                && followers.is_none_or(|mode| mode.acknowledge == AckMode::Async)
                && has_call(true)
                && has_failed_over(facts, node)
        }
        (Demand::DurableEvents, Guarantee::Kept) => !is_store && has_failed_over(facts, node),
        _ => false,
    }
}

fn has_failed_over(facts: &EvaluationContext<'_>, node: usize) -> bool {
    let processes = facts.plan.shape.topology.nodes[node].processes();
    facts.recording.observations.iter().any(|seen| {
        matches!(seen.what, Observed::Became { role: ReplicaRole::Leader, term: 2.. })
            && processes.contains(&seen.process)
    })
}

fn describe(name: &str, label: &str, weakness: &Weakness) -> String {
    let lines = weakness.fix.iter().map(|(path, value)| {
        format!("`{}` to `{}`", standard_path(&format!("nodes.{name}.{path}")), input_text(value))
    });
    let lines: Vec<_> = lines.collect();
    format!(
        "The settings of {label} cannot guarantee this: {}. Set {}.",
        weakness.why,
        lines.join(", and ")
    )
}
