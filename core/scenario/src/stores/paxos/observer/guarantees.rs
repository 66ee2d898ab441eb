//! Paxos safety for each log entry: at most one value is chosen, it stays chosen, and it was proposed.
//!
//! The check uses durable state: a value is chosen once a majority of acceptors has accepted it in one ballot, even if no process has
//! learned that.
//!
//! Source: Lamport 2001, "Paxos made simple", section 2.1.

use netsplit_base::summary::Evidence;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_engine::plan::Plan;

use super::AllDecrees;
use super::decrees::{Decrees, Violation, ViolationKind};
use super::log_lines::{describe_ballot, describe_value};

pub(super) fn check_agreement(facts: &EvaluationContext<'_>) -> CheckResult {
    let stores = facts.get::<AllDecrees>();
    let worst_store = stores.0.iter().min_by_key(|(_, store)| store.first_violation.is_none());
    let Some((label, store)) = worst_store else {
        return CheckResult::empty("Paxos stores");
    };
    let first_violation = store.first_violation.as_ref();
    let evidence = first_violation.map(|violation| evidence_of(facts.plan, store, violation));
    let summary = match &evidence {
        Some(evidence) => evidence.says.clone(),
        None => pass_summary(store),
    };
    let decrees = stores.0.iter().flat_map(|(_, store)| store.instances());
    let chosen_count = decrees.filter(|decree| decree.chosen.is_some()).count();
    CheckResult::checked(chosen_count, "chosen values", format!("{label}: {summary}"), evidence)
}

fn pass_summary(store: &Decrees) -> String {
    let decided_slots = store.instances().filter(|decree| decree.chosen.is_some());
    format!(
        "each decided slot has exactly one chosen value, which was proposed (slots: {}, decided: {}).",
        store.instances().count(),
        decided_slots.count()
    )
}

fn evidence_of(plan: &Plan, store: &Decrees, violation: &Violation) -> Evidence {
    let name = plan.process_label(violation.processes[0]);
    let decree = violation.decree;
    let value = describe_value(violation.value);
    let description = match &violation.kind {
        ViolationKind::Changed { first } => format!(
            "{name} completes a majority for {value} in slot {decree}, but {} was already chosen in {}",
            describe_value(first.value),
            describe_ballot(plan, store.first_process, first.ballot)
        ),
        ViolationKind::NeverProposed => {
            format!("{name} accepts {value} in slot {decree}, but no proposer proposed it")
        }
        ViolationKind::WronglyLearned { chosen: None } => {
            format!("{name} learns {value} for slot {decree}, but no majority has accepted it")
        }
        ViolationKind::WronglyLearned { chosen: Some(chosen) } => format!(
            "{name} learns {value} for slot {decree}, but a majority has accepted {}",
            describe_value(chosen.value)
        ),
    };
    Evidence {
        at: violation.at.as_secs(),
        requests: Vec::new(),
        processes: violation.processes.clone(),
        says: format!("At {:.3} s, {description}.", violation.at.as_secs()),
    }
}
