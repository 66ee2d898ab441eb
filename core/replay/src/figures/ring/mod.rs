//! The ring figure: which shard owns which keys, and which keys a rebalancing moves.
//!
//! The recording does not hold the positions of virtual nodes. On a hash ring, a key's owner is therefore taken from the
//! requests and migrations of that key, and keys that the run never touches are left out. Key counts are exact.

pub mod index;

use netsplit_engine::plan::Plan;
use serde::{Deserialize, Serialize};

use super::{FigureFamily, Subject};

pub(super) const FAMILY: FigureFamily = FigureFamily {
    id_prefix: "ring",
    subjects,
    build_source: |plan, recording, subject| {
        Box::new(index::RingSource::new(plan, recording, subject.index))
    },
};

/// The data of the sharding figure: the assignment of keys to shards, and the progress of rebalancing, at one instant.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Ring {
    /// A heading that names the sharding strategy, such as `Range partitioning`.
    pub heading: String,
    /// How the key space is laid out.
    pub layout: Layout,
    /// All shards behind the shard router, including unused ones.
    pub shards: Vec<Shard>,
    /// The key ranges to draw, in ascending order of `start`. With modulo hashing, at most 48 keys are included.
    pub ranges: Vec<KeyRange>,
    /// The keys that the latest rebalancing moves, by old and new shard.
    pub flows: Vec<Flow>,
    /// Number of keys that the rebalancing has moved so far.
    pub moved: u32,
    /// Total number of keys that the rebalancing moves.
    pub moving: u32,
    /// A caption that explains which keys move between shards, and why.
    pub caption: String,
}

/// The layout of a key space.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Layout {
    /// A consistent hash ring. Positions are fractions of a full circle, measured from the top.
    #[default]
    Ring,
    /// Range sharding. Positions in the figure are key numbers.
    Ranges,
    /// Modulo hashing. Positions in the figure are key numbers.
    Modulo,
}

/// The key counts and load of one shard.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Shard {
    /// The shard's node name, as used in fault targets.
    #[serde(default)]
    pub id: String,
    /// The shard's display label.
    pub name: String,
    /// Number of keys on the shard before the latest rebalancing.
    pub before: u32,
    /// Number of keys on the shard at the instant shown.
    pub keys: u32,
    /// Number of keys on the shard once the rebalancing ends.
    pub after: u32,
    /// Calls per second from the router.
    pub rate: f64,
    /// The fraction of the shard's threads that are busy, from 0 to 1.
    pub utilisation: f64,
    /// False if all of the shard's processes are down.
    pub is_up: bool,
}

/// A range of adjacent keys that all have the same shard before a rebalancing (`from`), and the same shard after it (`to`).
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KeyRange {
    /// The start of the range, in the units that [`Layout`] defines.
    pub start: f64,
    /// The end of the range, in the units that [`Layout`] defines.
    pub end: f64,
    /// Index of the shard that owned the range before the latest rebalancing.
    pub from: u16,
    /// Index of the shard that owns the range after the latest rebalancing.
    pub to: u16,
    /// True if the range's keys have already migrated to the new shard.
    pub has_moved: bool,
}

/// The keys that move from one shard to another.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Flow {
    /// Index of the shard that the keys move from.
    pub from: u16,
    /// Index of the shard that the keys move to.
    pub to: u16,
    /// The number of keys that move.
    pub keys: u32,
}

fn subjects(plan: &Plan) -> Vec<Subject> {
    Subject::of_nodes(plan, &|node| index::is_router(plan, node).then_some("Shards"))
}
