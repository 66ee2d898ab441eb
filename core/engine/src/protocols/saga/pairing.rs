//! Pairs the transactions of a saga step's compensation with the transactions of its action that they undo.
//!
//! A scenario names only the two handlers, so the pairs follow from the data. In order of preference, a compensating transaction undoes
//! the transactions that make the opposite change, that write one of its columns, that run in its database, or that run anywhere.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_machines::transactions::saga::Key;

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
    pub(crate) index: u32,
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
    pub actions: BTreeSet<Procedure>,
    /// The transactions of the compensation, each with the transactions that it undoes.
    pub compensations: BTreeMap<Procedure, Undo>,
}

/// A cache of [`Pairing`]s (saga actions matched to their compensations), by orchestrator, step and request type.
#[derive(Default)]
#[non_exhaustive]
pub struct Pairings(BTreeMap<(usize, u32, RequestKind), Pairing>);

impl Pairings {
    /// Matches the compensating transactions of the saga step `key` to those of its action, for request type `kind`. The result is cached.
    pub fn get(&mut self, plan: &Plan, key: Key, kind: RequestKind) -> &Pairing {
        let node = (key.saga >> 32) as usize;
        self.0.entry((node, key.step, kind)).or_insert_with(|| {
            let orchestrator = plan.orchestrator(plan.shape.topology.nodes[node].first);
            let step = orchestrator.and_then(|settings| settings.call(key.step));
            step.map_or_else(Pairing::default, |step| Pairing::new(plan, step, kind))
        })
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Affinity {
    Unrelated,
    SameDatabase,
    SameColumn,
    Inverse,
}

impl Pairing {
    fn new(plan: &Plan, step: CallStep, kind: RequestKind) -> Self {
        let actions = reachable(plan, step.action, kind);
        let compensating = step
            .compensation
            .map(|target| reachable(plan, target, kind));
        let compensating = compensating.unwrap_or_default();
        let closest = |action: &Procedure| {
            let best = compensating
                .iter()
                .map(|compensation| affinity(plan, *compensation, *action))
                .max();
            Some((*action, best?))
        };
        let closest: Vec<_> = actions.iter().filter_map(closest).collect();
        let undo = |compensation: Procedure| {
            let mut chosen = closest.clone();
            chosen.retain(|(action, best)| affinity(plan, compensation, *action) == *best);
            let best = chosen.iter().map(|(_, best)| *best).max();
            chosen.retain(|(_, score)| Some(*score) == best);
            let (chosen, scope) = match best {
                Some(Affinity::Inverse) => (&chosen, Scope::Commit),
                None if !actions.is_empty() => (&closest, Scope::Auxiliary),
                Some(_) | None => (&chosen, Scope::Action),
            };
            let actions = chosen.iter().map(|(action, _)| *action).collect();
            Undo { actions, scope }
        };
        Self {
            compensations: compensating
                .iter()
                .map(|procedure| (*procedure, undo(*procedure)))
                .collect(),
            actions,
        }
    }
}

pub(super) fn changes(plan: &Plan, procedure: Procedure) -> Vec<(u32, i64)> {
    let database = plan.settings[0].database(&plan.shape, procedure.node);
    database.map_or_else(Vec::new, |database| {
        database.column_changes(procedure.index)
    })
}

fn affinity(plan: &Plan, compensation: Procedure, action: Procedure) -> Affinity {
    if compensation.node != action.node {
        return Affinity::Unrelated;
    }
    let (undone, done) = (changes(plan, compensation), changes(plan, action));
    let inverse = done.iter().map(|&(column, by)| (column, by.wrapping_neg()));
    let is_undone = |(column, _): &(u32, i64)| {
        undone
            .iter()
            .any(|(undone_column, _)| undone_column == column)
    };
    if inverse.eq(undone.iter().copied()) {
        Affinity::Inverse
    } else if done.iter().any(is_undone) {
        Affinity::SameColumn
    } else {
        Affinity::SameDatabase
    }
}

/// The writing transactions that a call can run.
fn reachable(plan: &Plan, target: CallTarget, kind: RequestKind) -> BTreeSet<Procedure> {
    Footprint::of_call(plan, target, kind).procedures
}
