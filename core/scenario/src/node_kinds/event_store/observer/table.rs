//! A table of an event store's entities at one instant, each with the events behind its balance.

use netsplit_base::collections::SortedMap;
use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, written_by};
use netsplit_machines::events::SourceChange;

use crate::node_kinds::event_store::plan::Settings;

/// The maximum number of entities shown.
const MAX_ENTITIES: usize = 12;

/// The maximum number of events shown per entity.
const MAX_EVENTS: usize = 8;

/// The history of an event store's balances.
#[derive(Debug)]
struct Balances {
    /// The changes in time order.
    changes: Vec<BalanceChange>,
    /// Indices in `changes` by entity.
    indices_by_entity: SortedMap<u32, Vec<u32>>,
}

/// One change to an entity's balance.
#[derive(Clone, Copy, Debug)]
struct BalanceChange {
    at: Instant,
    entity: u32,
    /// The event, and its amount; `None` for a restart.
    event: Option<(u32, i32)>,
    balance: i32,
}

/// The entities of a node, if it is an event store.
pub(super) fn node_table(
    plan: &Plan,
    recording: &Recording,
    node: u32,
) -> Option<Box<dyn NodeTable>> {
    let _: &Settings = plan.settings[0].nodes.get(node as usize)?.machine_as()?;
    let process = plan.shape.topology.nodes[node as usize].first;
    let observations = recording.observations.iter();
    let observations = observations.filter(|observation| observation.process == process);
    let changes = observations.filter_map(|observation| {
        let (entity, event, balance) = match observation.what {
            Observed::Source(SourceChange::Appended { entity, id, amount, balance }) => {
                (entity, Some((id, amount)), balance)
            }
            Observed::Source(SourceChange::Restored { entity, balance }) => (entity, None, balance),
            _ => return None,
        };
        Some(BalanceChange { at: observation.at, entity, event, balance })
    });
    let changes: Vec<_> = changes.collect();
    let mut indices: SortedMap<_, Vec<u32>> = SortedMap::new();
    for (index, change) in (0..).zip(&changes) {
        indices.entry(change.entity).or_default().push(index);
    }
    Some(Box::new(Balances { changes, indices_by_entity: indices }))
}

impl NodeTable for Balances {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let change_count = self.changes.partition_point(|change| change.at <= moment.at);
        let mut shown_entities: Vec<u32> = Vec::new();
        for change in self.changes[..change_count].iter().rev() {
            if !shown_entities.contains(&change.entity) {
                shown_entities.push(change.entity);
            }
            if shown_entities.len() == MAX_ENTITIES.min(self.indices_by_entity.len()) {
                break;
            }
        }
        let row = |entity: &u32| self.row(*entity, change_count as u32);
        StateTable {
            title: "Entities".to_owned(),
            help: "Each row shows a recently changed entity and its latest events, newest first. A highlighted event was applied incorrectly: the balance did not change by the event's amount.".to_owned(),
            rows: shown_entities.iter().map(row).collect(),
        }
    }
}

impl Balances {
    /// The table row with an entity's latest events, considering only the first `change_count` changes.
    fn row(&self, entity: u32, change_count: u32) -> StateTableRow {
        let indices = &self.indices_by_entity[&entity];
        let end = indices.partition_point(|index| *index < change_count);
        let start = end.saturating_sub(MAX_EVENTS);
        let cells = (start..end).rev().map(|index| {
            let change = &self.changes[indices[index] as usize];
            let previous_change = index.checked_sub(1).map(|last| indices[last] as usize);
            cell(change, previous_change.map_or(0, |previous| self.changes[previous].balance))
        });
        StateTableRow { label: format!("entity {entity}"), cells: cells.collect() }
    }
}

fn cell(change: &BalanceChange, old_balance: i32) -> Cell {
    let at = change.at.as_secs();
    let balance = change.balance;
    let Some((id, amount)) = change.event else {
        return Cell {
            text: balance.to_string(),
            says: format!("{balance} after a restart at {at:.3} s"),
            group: 1,
            tone: Tone::Busy,
        };
    };
    let request = id - written_by(0);
    let is_correct = balance - old_balance == amount;
    let mismatch_note = if is_correct { "" } else { ", which does not match the event" };
    Cell {
        text: format!("+{amount}"),
        says: format!(
            "+{amount} by request {request} at {at:.3} s: the balance is {balance}{mismatch_note}"
        ),
        group: 0,
        tone: if is_correct { Tone::Plain } else { Tone::Bad },
    }
}
