//! Matches each compensating transaction of a saga step to the action transactions that it undoes.
//!
//! A scenario names only the action and compensation handlers, so the matches are inferred from the data that the transactions change. The best match
//! makes the opposite change. Next comes a transaction that writes the same column, then one in the same database, then any other.

use netsplit_base::collections::{SortedMap, SortedSet, collect_map};
use netsplit_machines::transactions::saga::IdempotencyKey;

use super::footprint::Footprint;
use super::{CallStep, CallTarget};
use crate::plan::Plan;
use crate::vocabulary::RequestKind;

/// Identifies a named transaction that a database declares, like a stored procedure.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub struct Procedure {
    /// Node index of the database, or of the router in front of its shards.
    pub node: u16,
    /// Index of the transaction among those that its database declares.
    pub index: u32,
}

/// How many times a compensating transaction must run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Scope {
    /// The compensation is an exact inverse, so it must run once for each commit that it undoes.
    Commit,
    /// The compensation must run once for each execution of the step's action.
    Action,
    /// The transaction is part of the compensation but undoes nothing itself, such as one that writes an audit record.
    Auxiliary,
}

/// Which transactions a compensating transaction undoes, and how often it must run.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Undo {
    /// The transactions that are undone; empty if the step's action runs none.
    pub actions: Vec<Procedure>,
    /// How many times a compensating transaction must run.
    pub scope: Scope,
}

/// The write transactions that a saga step can run, with each compensating transaction matched to those that it undoes.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Pairing {
    /// The write transactions that the step's action can run.
    pub actions: SortedSet<Procedure>,
    /// The transactions of the compensation, each with the transactions that it undoes.
    pub compensations: SortedMap<Procedure, Undo>,
}

/// A cache of [`Pairing`]s (saga actions matched to their compensations), by orchestrator, step and request type.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Pairings(SortedMap<(usize, u32, RequestKind), Pairing>);

impl Pairings {
    /// Matches the compensating transactions of the saga step `key` to those of its action, for request type `kind`. The result is cached.
    pub fn get(&mut self, plan: &Plan, key: IdempotencyKey, kind: RequestKind) -> &Pairing {
        let node = (key.saga >> 32) as usize;
        self.0.entry((node, key.step, kind)).or_insert_with(|| {
            let orchestrator = plan.orchestrator(plan.shape.topology.nodes[node].first);
            let step = orchestrator.and_then(|settings| settings.call(key.step));
            step.map_or_else(Pairing::default, |step| Pairing::new(plan, step, kind))
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum CompensationMatch {
    Unrelated,
    SameDatabase,
    SameColumn,
    Inverse,
}

impl Pairing {
    fn new(plan: &Plan, step: CallStep, kind: RequestKind) -> Self {
        let actions = reachable_procedures(plan, step.action, kind);
        let compensation_txns =
            step.compensation.map(|target| reachable_procedures(plan, target, kind));
        let compensation_txns = compensation_txns.unwrap_or_default();
        let with_best_affinity = |action: &Procedure| {
            let best_affinity = compensation_txns
                .iter()
                .map(|compensation| compensation_match(plan, *compensation, *action))
                .max();
            Some((*action, best_affinity?))
        };
        let scored_actions: Vec<_> = actions.iter().filter_map(with_best_affinity).collect();
        let undo_of = |compensation: Procedure| {
            let mut matched_actions = scored_actions.clone();
            matched_actions
                .retain(|(action, best)| compensation_match(plan, compensation, *action) == *best);
            let best_affinity = matched_actions.iter().map(|(_, best)| *best).max();
            matched_actions.retain(|(_, score)| Some(*score) == best_affinity);
            let (undone_actions, scope) = match best_affinity {
                Some(CompensationMatch::Inverse) => (&matched_actions, Scope::Commit),
                None if !actions.is_empty() => (&scored_actions, Scope::Auxiliary),
                Some(_) | None => (&matched_actions, Scope::Action),
            };
            let actions = undone_actions.iter().map(|(action, _)| *action).collect();
            Undo { actions, scope }
        };
        Self {
            compensations: collect_map(
                compensation_txns.iter().map(|procedure| (*procedure, undo_of(*procedure))),
            ),
            actions,
        }
    }
}

pub(super) fn column_changes(plan: &Plan, procedure: Procedure) -> Vec<(u32, i64)> {
    let database = plan.settings[0].database_settings(&plan.shape, procedure.node);
    database.map_or_else(Vec::new, |database| database.column_changes(procedure.index))
}

fn compensation_match(
    plan: &Plan,
    compensation: Procedure,
    action: Procedure,
) -> CompensationMatch {
    if compensation.node != action.node {
        return CompensationMatch::Unrelated;
    }
    let compensation_changes = column_changes(plan, compensation);
    let action_changes = column_changes(plan, action);
    let inverse = action_changes.iter().map(|&(column, delta)| (column, delta.wrapping_neg()));
    let is_undone = |(column, _): &(u32, i64)| {
        compensation_changes.iter().any(|(undone_column, _)| undone_column == column)
    };
    if inverse.eq(compensation_changes.iter().copied()) {
        CompensationMatch::Inverse
    } else if action_changes.iter().any(is_undone) {
        CompensationMatch::SameColumn
    } else {
        CompensationMatch::SameDatabase
    }
}

/// The writing transactions that a call can run.
fn reachable_procedures(
    plan: &Plan,
    target: CallTarget,
    kind: RequestKind,
) -> SortedSet<Procedure> {
    Footprint::of_call(plan, target, kind).procedures
}
