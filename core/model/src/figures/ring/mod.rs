//! The ring figure: which shard owns which keys, and which keys a rebalancing moves.
//!
//! The recording does not hold the positions of virtual nodes. On a hash ring, a key's owner is therefore taken from the
//! requests and migrations of that key, and keys that the run never touches are left out. Key counts are exact.

mod index;
#[cfg(test)]
mod tests;

use netsplit_engine::plan::Plan;
use serde::{Deserialize, Serialize};

use super::{Family, Subject};

pub(super) const FAMILY: Family = Family {
    word: "ring",
    subjects,
    prepare: |plan, recording, subject| Box::new(index::Index::new(plan, recording, subject.index)),
};

/// The state of the ring figure.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Ring {
    /// The placement strategy, in words.
    pub heading: String,
    /// How the key space is laid out.
    pub layout: Layout,
    /// All shards of the router, the unused ones included.
    pub shards: Vec<Shard>,
    /// The key space, in order. With modulo hashing, only its first keys.
    pub ranges: Vec<KeyRange>,
    /// The keys that the latest rebalancing moves, by old and new shard.
    pub flows: Vec<Flow>,
    /// Number of keys that the rebalancing has moved so far.
    pub moved: u32,
    /// Total number of keys that the rebalancing moves.
    pub moving: u32,
    /// Which keys move, and why.
    pub caption: String,
}

/// The layout of a key space.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Layout {
    /// A hash ring; positions are turns from the top.
    #[default]
    Ring,
    /// Contiguous ranges; positions are keys.
    Ranges,
    /// Modulo hashing; positions are keys.
    Modulo,
}

/// One shard.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Shard {
    /// The name by which a fault can target it.
    #[serde(default)]
    pub id: String,
    /// Its label.
    pub name: String,
    /// Its keys before the latest rebalancing.
    pub before: u32,
    /// Its keys at this instant.
    pub keys: u32,
    /// Its keys once the rebalancing ends.
    pub after: u32,
    /// Calls per second from the router.
    pub rate: f64,
    /// The share of its threads that are busy.
    pub utilisation: f64,
    /// False if all its processes are down.
    pub is_up: bool,
}

/// Adjacent keys with the same old and new shard.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KeyRange {
    /// The position of its start.
    pub start: f64,
    /// The position of its end.
    pub end: f64,
    /// Its shard before the latest rebalancing.
    pub from: u16,
    /// Its shard afterwards.
    pub to: u16,
    /// True if its keys have moved.
    pub has_moved: bool,
}

/// The keys that move from one shard to another.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Flow {
    /// The old shard.
    pub from: u16,
    /// The new shard.
    pub to: u16,
    /// The number of keys.
    pub keys: u32,
}

fn subjects(plan: &Plan) -> Vec<Subject> {
    let nodes = (0..).zip(&plan.shape.topology.nodes);
    let routers = nodes.filter(|(index, _): &(u32, _)| index::is_router(plan, *index));
    let subjects = routers.map(|(index, node)| Subject {
        name: node.name.clone(),
        title: format!("Shards: {}", node.label),
        index,
    });
    subjects.collect()
}
