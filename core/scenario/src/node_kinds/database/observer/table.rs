//! A table of a database's rows at one instant, most recently written first.

use netsplit_base::collections::SortedMap;
use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, TransactionChange};

use super::Settings;

/// The maximum number of rows shown.
const MAX_ROWS: usize = 12;

/// Writes to a database.
#[derive(Debug)]
struct RowTable {
    settings: Settings,
    /// Time, item and value of each write.
    writes: Vec<(Instant, u32, i64)>,
}

/// The rows of a node, if it is a database.
pub(super) fn node_table(
    plan: &Plan,
    recording: &Recording,
    node: u32,
) -> Option<Box<dyn NodeTable>> {
    let settings: &Settings = plan.settings[0].nodes.get(node as usize)?.machine_as()?;
    settings.transactions.first()?;
    let processes = plan.shape.topology.nodes[node as usize].processes();
    let observations = recording.observations.iter();
    let observations = observations.filter(|observation| processes.contains(&observation.process));
    let writes = observations.filter_map(|observation| match observation.what {
        Observed::Transaction { change: TransactionChange::Wrote { item, value }, .. } => {
            Some((observation.at, item, value))
        }
        _ => None,
    });
    Some(Box::new(RowTable { settings: settings.clone(), writes: writes.collect() }))
}

impl NodeTable for RowTable {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let write_count = self.writes.partition_point(|(at, ..)| *at <= moment.at);
        let columns = self.settings.initial_row.len() as u32;
        // Pick the most recently written rows, then replay all their writes.
        let mut shown_rows: Vec<u32> = Vec::new();
        for (_, item, _) in self.writes[..write_count].iter().rev() {
            let row = item / columns;
            if !shown_rows.contains(&row) {
                shown_rows.push(row);
            }
            if shown_rows.len() == MAX_ROWS {
                break;
            }
        }
        let mut rows: SortedMap<u32, Vec<i64>> = SortedMap::new();
        for (_, item, value) in &self.writes[..write_count] {
            let row = item / columns;
            if shown_rows.contains(&row) {
                let initial_row = || self.settings.initial_row.clone();
                rows.entry(row).or_insert_with(initial_row)[(item % columns) as usize] = *value;
            }
        }
        let rows = shown_rows.iter().map(|row| self.row(*row, &rows[row]));
        StateTable {
            title: "Rows".to_owned(),
            help: "The committed values of the most recently written rows. A row that violates an invariant is highlighted.".to_owned(),
            rows: rows.collect(),
        }
    }
}

impl RowTable {
    fn row(&self, number: u32, values: &[i64]) -> StateTableRow {
        let mut rules = self.settings.invariants.iter();
        let violated_rule =
            rules.find(|rule| rule.evaluate(|column| values[column as usize]) != Some(1));
        let cells = self.settings.columns.iter().zip(values).zip(0..);
        let cell = |((name, value), group): ((&String, &i64), u32)| Cell {
            text: value.to_string(),
            says: match violated_rule {
                Some(rule) => format!("{name} = {value}; the row violates {}", rule.text()),
                None => format!("{name} = {value}"),
            },
            group,
            tone: if violated_rule.is_some() { Tone::Bad } else { Tone::Plain },
        };
        StateTableRow { label: format!("row {number}"), cells: cells.map(cell).collect() }
    }
}
