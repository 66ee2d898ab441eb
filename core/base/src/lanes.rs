//! Assigns overlapping time intervals to separate lanes.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::collections::{SortedMap, SortedSet};
use crate::time::Instant;

/// Packs time intervals into lanes (chart rows) without overlap. Each interval gets the lowest free lane, and each group of intervals has its
/// own lanes.
///
/// Lanes are assigned over the whole run, so an interval keeps its lane when the visible time range changes.
#[derive(Debug, Default)]
pub struct Lanes {
    groups: SortedMap<u16, LaneGroup>,
}

#[derive(Debug, Default)]
struct LaneGroup {
    lane_count: u32,
    free: SortedSet<u32>,
    /// The occupied lanes, each with the time at which it becomes free.
    occupied: BinaryHeap<Reverse<(Instant, u32)>>,
}

impl Lanes {
    /// Assigns the interval `from..to` to a lane (chart row) of `group`, and returns the lane's index. Intervals must be added in order of
    /// start time.
    pub fn give(&mut self, group: u16, from: Instant, to: Instant) -> u32 {
        let group = self.groups.entry(group).or_default();
        while let Some(Reverse((_, lane))) = group.occupied.peek().filter(|next| next.0.0 <= from) {
            group.free.insert(*lane);
            group.occupied.pop();
        }
        let lane = group.free.pop_first().unwrap_or_else(|| {
            group.lane_count += 1;
            group.lane_count - 1
        });
        group.occupied.push(Reverse((to, lane)));
        lane
    }
}
