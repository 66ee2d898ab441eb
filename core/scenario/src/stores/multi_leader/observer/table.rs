//! A table of the current values at one instant, with a row per replica and a column per key.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::multi_leader::{Data, ITEMS, MultiLeaderSettings};

use super::updates::item_letter;

/// The number of most recently written keys to show.
const MAX_KEYS: usize = 8;

/// The number of recent observations to scan, which is enough for the columns shown.
const SCAN_LIMIT: usize = 4096;

/// The maximum number of siblings listed for a key.
const MAX_SIBLINGS: usize = 2;

/// The values of the most recently written keys, by key and replica, newest first. A counter or set has a single value: its content.
type ValuesByKey = SortedMap<u32, Vec<Vec<u32>>>;

#[derive(Debug)]
struct MultiLeaderTable {
    node: u32,
    data_type: Data,
}

/// The state table of a node, if it is a multi-leader store.
pub(super) fn build_table(plan: &Plan, _: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let settings = plan.settings[0].nodes.get(node as usize)?;
    let data = settings.machine_as::<MultiLeaderSettings>()?.data;
    Some(Box::new(MultiLeaderTable { node, data_type: data }))
}

impl NodeTable for MultiLeaderTable {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let values = self.current_values(moment);
        let node_info = &moment.plan.shape.topology.nodes[self.node as usize];
        let rows = (0..node_info.members()).map(|replica| StateTableRow {
            label: moment.name(node_info.first + replica).to_owned(),
            cells: values
                .iter()
                .map(|(key, by_replica)| {
                    value_cell(self.data_type, *key, by_replica, replica as usize)
                })
                .collect(),
        });
        StateTable {
            title: "Values".to_owned(),
            help: "Each row is a replica, and each column is a recently written key. Several values in one cell are siblings: conflicting values from concurrent writes. A cell is highlighted if another replica has a different value for that key."
                .to_owned(),
            rows: std::iter::once(header_row(&values)).chain(rows).collect(),
        }
    }
}

impl MultiLeaderTable {
    /// Scans backwards for the merged values that have not been replaced since.
    fn current_values(&self, moment: &RunSnapshot<'_>) -> ValuesByKey {
        let node_info = &moment.plan.shape.topology.nodes[self.node as usize];
        let observations = &moment.recording.observations;
        let past_count = observations.partition_point(|observation| observation.at <= moment.at);
        let newest_first = observations[..past_count].iter().rev().filter(|observation| {
            (node_info.first..node_info.first + node_info.members()).contains(&observation.process)
        });
        let mut values = ValuesByKey::new();
        let mut replaced_writes = SortedSet::new();
        for observation in newest_first.take(SCAN_LIMIT) {
            let local_replica = observation.process - node_info.first;
            let is_register = self.data_type == Data::Register;
            let (key, value) = match observation.what {
                Observed::Replaced { number, replica, .. } => {
                    replaced_writes.insert((local_replica, replica, number));
                    continue;
                }
                Observed::Merged { key, value, number, replica, counts: true } if is_register => {
                    let is_current = !replaced_writes.contains(&(local_replica, replica, number));
                    (key, is_current.then_some(value))
                }
                Observed::Updated { key, content, .. } => (key, Some(content)),
                _ => continue,
            };
            if values.len() < MAX_KEYS || values.contains_key(&key) {
                let entry = values.entry(key);
                let by_replica =
                    entry.or_insert_with(|| vec![Vec::new(); node_info.members() as usize]);
                let siblings = &mut by_replica[local_replica as usize];
                siblings.extend(value.filter(|_| is_register || siblings.is_empty()));
            }
        }
        values
    }
}

/// The header row, with the keys.
fn header_row(values: &ValuesByKey) -> StateTableRow {
    let cell =
        |key: &u32| Cell { text: key.to_string(), says: format!("key {key}"), ..Cell::default() };
    StateTableRow { label: "key".to_owned(), cells: values.keys().map(cell).collect() }
}

fn value_cell(data: Data, key: u32, by_replica: &[Vec<u32>], replica: usize) -> Cell {
    let sorted = |values: &Vec<u32>| values.iter().copied().collect::<SortedSet<_>>();
    let local_values = sorted(&by_replica[replica]);
    let differs = by_replica.iter().any(|other| sorted(other) != local_values);
    let newest = local_values.last().copied().unwrap_or_default();
    let format_newest = |max| {
        let labels: Vec<_> =
            local_values.iter().rev().take(max).map(|value| format_value(data, *value)).collect();
        labels.join(", ")
    };
    let hidden_count = local_values.len().saturating_sub(MAX_SIBLINGS);
    let overflow_suffix =
        if hidden_count > 0 { format!(" +{hidden_count}") } else { String::new() };
    let divergence_note = if differs { "; another replica has a different value" } else { "" };
    Cell {
        text: format_newest(MAX_SIBLINGS) + &overflow_suffix,
        says: match local_values.len() {
            0 => format!("key {key} has no recent write on this replica{divergence_note}"),
            _ => format!("key {key} = {}{divergence_note}", format_newest(10)),
        },
        group: newest,
        tone: if differs { Tone::Bad } else { Tone::Plain },
    }
}

/// Formats a value: a number, or a letter for each item of a set.
fn format_value(data: Data, value: u32) -> String {
    match data {
        Data::Register | Data::Counter => value.to_string(),
        Data::Set if value == 0 => "empty".to_owned(),
        Data::Set => (0..ITEMS).filter(|item| value & 1 << item != 0).map(item_letter).collect(),
    }
}
