//! Log lines for Paxos ballots, promises and values, in the terminology of Lamport's paper.

use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, DecreeValue, Observed};

/// Describes a process's step in a decree.
pub(super) fn log_line(
    facts: &EvaluationContext<'_>,
    observation: &Observation,
) -> Option<(String, bool)> {
    let Observed::Decree { decree, ballot, change } = observation.what else {
        return None;
    };
    let node = facts.plan.shape.processes[observation.process as usize].node;
    let first_process = facts.plan.shape.topology.nodes[node as usize].first;
    let ballot = describe_ballot(facts.plan, first_process, ballot);
    let message = match change {
        DecreeChange::Begun => format!("starts {ballot} for slot {decree}"),
        DecreeChange::Promised => {
            format!("promises {ballot} for slot {decree} and will reject lower ballots")
        }
        DecreeChange::Accepted(value) => {
            format!("accepts {} for slot {decree} in {ballot}", describe_value(value))
        }
        DecreeChange::Learned(value) => {
            format!("learns that {} was chosen for slot {decree}", describe_value(value))
        }
    };
    Some((message, false))
}

/// Describes a ballot. `first` is the store's first process.
pub(super) fn describe_ballot(plan: &Plan, first: u32, ballot: BallotId) -> String {
    let proposer = first + ballot.proposer();
    let name = plan.process_label(proposer);
    format!("ballot {} of {name}", ballot.round())
}

/// Describes a value briefly.
pub(super) fn describe_value(value: DecreeValue) -> String {
    match value.writes {
        0 => "a no-op".to_owned(),
        writes => format!("the write of {writes}"),
    }
}
