//! A table of the current values at one instant, with a row per replica and a column per key.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_engine::observer::{Moment, NodeTable};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::multi_leader::{Data, ITEMS, MultiLeaderSettings};

use super::updates::letter;

/// The number of most recently written keys to show.
const KEYS: usize = 8;

/// The number of recent observations to scan, which is enough for the columns shown.
const LOOKED_AT: usize = 4096;

/// The maximum number of siblings listed for a key.
const SPELLED: usize = 2;

/// Values of the keys that were written last, by key and replica; the value merged last comes first. A counter or a set has its
/// content in their place.
type Values = SortedMap<u32, Vec<Vec<u32>>>;

#[derive(Debug)]
struct Store {
    node: u32,
    data: Data,
}

/// The values of a node, if all of its replicas take writes.
pub(super) fn of(plan: &Plan, _: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let settings = plan.settings[0].nodes.get(node as usize)?;
    let data = settings.machine_as::<MultiLeaderSettings>()?.data;
    Some(Box::new(Store { node, data }))
}

impl NodeTable for Store {
    fn at(&self, moment: &Moment<'_>) -> StateTable {
        let values = self.values(moment);
        let shape = &moment.plan.shape.topology.nodes[self.node as usize];
        let rows = (0..shape.members()).map(|replica| StateTableRow {
            label: moment.name(shape.first + replica).to_owned(),
            cells: values
                .iter()
                .map(|(key, all)| cell(self.data, *key, all, replica as usize))
                .collect(),
        });
        StateTable {
            title: "Values".to_owned(),
            help: "Each row is a replica, and each column is a recently written key. Several values in one cell are siblings: conflicting values from concurrent writes. A cell is highlighted if another replica has a different value for that key."
                .to_owned(),
            rows: std::iter::once(keys(&values)).chain(rows).collect(),
        }
    }
}

impl Store {
    /// Scans backwards for the merged values that have not been replaced since.
    fn values(&self, moment: &Moment<'_>) -> Values {
        let shape = &moment.plan.shape.topology.nodes[self.node as usize];
        let observations = &moment.recording.observations;
        let until = observations.partition_point(|seen| seen.at <= moment.at);
        let own = observations[..until]
            .iter()
            .rev()
            .filter(|seen| (shape.first..shape.first + shape.members()).contains(&seen.process));
        let (mut values, mut replaced) = (Values::new(), SortedSet::new());
        for seen in own.take(LOOKED_AT) {
            let here = seen.process - shape.first;
            let is_register = self.data == Data::Register;
            let (key, value) = match seen.what {
                Observed::Replaced {
                    number, replica, ..
                } => {
                    replaced.insert((here, replica, number));
                    continue;
                }
                Observed::Merged {
                    key,
                    value,
                    number,
                    replica,
                    counts: true,
                } if is_register => {
                    let counts = !replaced.contains(&(here, replica, number));
                    (key, counts.then_some(value))
                }
                Observed::Updated { key, content, .. } => (key, Some(content)),
                _ => continue,
            };
            if values.len() < KEYS || values.contains_key(&key) {
                let all = values.entry(key);
                let all = all.or_insert_with(|| vec![Vec::new(); shape.members() as usize]);
                let own = &mut all[here as usize];
                own.extend(value.filter(|_| is_register || own.is_empty()));
            }
        }
        values
    }
}

/// The row above the replicas.
fn keys(values: &Values) -> StateTableRow {
    let cell = |key: &u32| Cell {
        text: key.to_string(),
        says: format!("key {key}"),
        ..Cell::default()
    };
    StateTableRow {
        label: "key".to_owned(),
        cells: values.keys().map(cell).collect(),
    }
}

fn cell(data: Data, key: u32, all: &[Vec<u32>], replica: usize) -> Cell {
    let sorted = |values: &Vec<u32>| values.iter().copied().collect::<SortedSet<_>>();
    let own = sorted(&all[replica]);
    let differs = all.iter().any(|other| sorted(other) != own);
    let newest = own.last().copied().unwrap_or_default();
    let listed = |most| {
        let listed: Vec<_> = own
            .iter()
            .rev()
            .take(most)
            .map(|value| spelled(data, *value))
            .collect();
        listed.join(", ")
    };
    let rest = own.len().saturating_sub(SPELLED);
    let more = if rest > 0 {
        format!(" +{rest}")
    } else {
        String::new()
    };
    let elsewhere = if differs {
        "; another replica has a different value"
    } else {
        ""
    };
    Cell {
        text: listed(SPELLED) + &more,
        says: match own.len() {
            0 => format!("key {key} has no recent write on this replica{elsewhere}"),
            _ => format!("key {key} = {}{elsewhere}", listed(10)),
        },
        group: newest,
        tone: if differs { Tone::Bad } else { Tone::Plain },
    }
}

/// A number, or the letters of the items of a set.
fn spelled(data: Data, value: u32) -> String {
    match data {
        Data::Register | Data::Counter => value.to_string(),
        Data::Set if value == 0 => "empty".to_owned(),
        Data::Set => (0..ITEMS)
            .filter(|item| value & 1 << item != 0)
            .map(letter)
            .collect(),
    }
}
