//! A table of a router's shards, with their current, incoming and outgoing keys.

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;

use super::super::settings::RouterSettings;

/// The shards of a router.
#[derive(Debug)]
struct ShardTable {
    process: u32,
    router: RouterSettings,
}

/// The shards of a node, if it is a router.
pub(super) fn node_table(plan: &Plan, _: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let router: &RouterSettings = plan.settings[0].nodes.get(node as usize)?.machine_as()?;
    Some(Box::new(ShardTable {
        process: plan.shape.topology.nodes[node as usize].first,
        router: router.clone(),
    }))
}

/// A shard's current and target key counts.
#[derive(Clone, Copy, Default)]
struct KeyCounts {
    current: i64,
    target: i64,
}

impl ShardTable {
    /// The keys of each shard at a moment.
    fn key_counts(&self, moment: &RunSnapshot<'_>) -> Vec<KeyCounts> {
        let mut shards = vec![KeyCounts::default(); self.router.routes.len()];
        let observations = moment.recording.observations.iter();
        let past_observations = observations.take_while(|observation| observation.at <= moment.at);
        // A shard's first observation gives its initial key count.
        let mut is_initialised = vec![false; shards.len()];
        for observation in
            past_observations.filter(|observation| observation.process == self.process)
        {
            match observation.what {
                Observed::Placed { shard, keys } => {
                    let counts = &mut shards[shard as usize];
                    counts.target = i64::from(keys);
                    if !std::mem::replace(&mut is_initialised[shard as usize], true) {
                        counts.current = counts.target;
                    }
                }
                Observed::Moved { from, to, .. } => {
                    shards[from as usize].current -= 1;
                    shards[to as usize].current += 1;
                }
                _ => {}
            }
        }
        shards
    }
}

impl NodeTable for ShardTable {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let row = |(index, keys): (u16, KeyCounts)| StateTableRow {
            label: self.router.shard(moment.plan, index).label.clone(),
            cells: cells(keys),
        };
        StateTable {
            title: "Shards".to_owned(),
            help: "Shows the number of keys on each shard, and how many keys still have to migrate to (+) or from (-) that shard."
                .to_owned(),
            rows: (0..).zip(self.key_counts(moment)).map(row).collect(),
        }
    }
}

fn cells(keys: KeyCounts) -> Vec<Cell> {
    let format_count = |keys: i64| Unit::Count.print(keys as f64);
    let current = format_count(keys.current);
    let change = keys.target - keys.current;
    let (text, says) = match change {
        0 => (String::new(), "no keys to migrate".to_owned()),
        1.. => (
            format!("+{}", format_count(change)),
            format!("keys to migrate in: {}", format_count(change)),
        ),
        _ => (format_count(change), format!("keys to migrate out: {}", format_count(-change))),
    };
    vec![
        Cell { says: format!("keys: {current}"), text: current, group: 0, tone: Tone::Plain },
        Cell { text, says, group: 1, tone: if change == 0 { Tone::Plain } else { Tone::Busy } },
    ]
}
