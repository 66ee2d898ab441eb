//! A table of a router's shards, with their current, incoming and outgoing keys.

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Moment, NodeTable};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;

use super::super::settings::RouterSettings;

/// The shards of a router.
#[derive(Debug)]
struct Shards {
    process: u32,
    router: RouterSettings,
}

/// The shards of a node, if it is a router.
pub(super) fn of(plan: &Plan, _: &Recording, node: u32) -> Option<Box<dyn NodeTable>> {
    let router: &RouterSettings = plan.settings[0].nodes.get(node as usize)?.machine_as()?;
    Some(Box::new(Shards {
        process: plan.shape.topology.nodes[node as usize].first,
        router: router.clone(),
    }))
}

/// A shard's current and target key counts.
#[derive(Clone, Copy, Default)]
struct KeyCounts {
    has: i64,
    wanted: i64,
}

impl Shards {
    /// The keys of each shard at a moment.
    fn keys(&self, moment: &Moment<'_>) -> Vec<KeyCounts> {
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
                    counts.wanted = i64::from(keys);
                    if !std::mem::replace(&mut is_initialised[shard as usize], true) {
                        counts.has = counts.wanted;
                    }
                }
                Observed::Moved { from, to, .. } => {
                    shards[from as usize].has -= 1;
                    shards[to as usize].has += 1;
                }
                _ => {}
            }
        }
        shards
    }
}

impl NodeTable for Shards {
    fn at(&self, moment: &Moment<'_>) -> StateTable {
        let row = |(index, keys): (u16, KeyCounts)| StateTableRow {
            label: self.router.shard(moment.plan, index).label.clone(),
            cells: cells(keys),
        };
        StateTable {
            title: "Shards".to_owned(),
            help: "Shows the number of keys on each shard, and how many keys still have to migrate to (+) or from (-) that shard."
                .to_owned(),
            rows: (0..).zip(self.keys(moment)).map(row).collect(),
        }
    }
}

fn cells(keys: KeyCounts) -> Vec<Cell> {
    let count = |keys: i64| Unit::Count.print(keys as f64);
    let current = count(keys.has);
    let change = keys.wanted - keys.has;
    let (text, says) = match change {
        0 => (String::new(), "no keys to migrate".to_owned()),
        1.. => (
            format!("+{}", count(change)),
            format!("keys to migrate in: {}", count(change)),
        ),
        _ => (
            count(change),
            format!("keys to migrate out: {}", count(-change)),
        ),
    };
    vec![
        Cell {
            says: format!("keys: {current}"),
            text: current,
            group: 0,
            tone: Tone::Plain,
        },
        Cell {
            text,
            says,
            group: 1,
            tone: if change == 0 { Tone::Plain } else { Tone::Busy },
        },
    ]
}
