//! The concurrency limit of a node over time, which `set` interventions may change.

use netsplit_base::time::Instant;

use super::{Change, Plan};

/// The history of a node's per-process concurrency limit, as `(start time, limit)` pairs.
#[derive(Clone, Debug)]
pub struct Capacity(Vec<(Instant, u32)>);

impl Capacity {
    /// The capacity of a node; `None` if it has no concurrency limit.
    pub fn of(plan: &Plan, node: usize) -> Option<Self> {
        let initial_limit = plan.shape.topology.nodes[node].concurrency?;
        let mut limits = vec![(Instant::ZERO, initial_limit)];
        if plan.settings.len() > 1 {
            limits.extend(plan.changes.iter().filter_map(|(at, change)| {
                let Change::Settings(_, settings) = change else {
                    return None;
                };
                let limit = plan.settings[*settings as usize].nodes[node].pool.slots;
                Some((*at, limit?))
            }));
            limits.dedup_by_key(|(_, limit)| *limit);
        }
        Some(Self(limits))
    }

    /// The thread utilisation, from 0 to 1, in a time range; `None` if the range is empty.
    ///
    /// `slot_area` is the total busy time, in thread-nanoseconds, and `processes` is the number of processes that it covers. The result
    /// is capped at 1, because running requests can exceed a concurrency limit that was just lowered.
    pub fn utilisation(
        &self,
        slot_area: f64,
        processes: usize,
        range: (Instant, Instant),
    ) -> Option<f64> {
        let available_time = self.available(range) * processes as f64;
        (available_time > 0.0).then(|| (slot_area / available_time).min(1.0))
    }

    /// The thread-nanoseconds available to one process in a time range.
    pub fn available(&self, (from, to): (Instant, Instant)) -> f64 {
        let end_times = self.0.iter().skip(1).map(|(at, _)| *at).chain([to]);
        let thread_times = self.0.iter().zip(end_times).map(|((start, limit), end)| {
            let overlap_nanos = end.min(to).0.saturating_sub(from.max(*start).0);
            overlap_nanos as f64 * f64::from(*limit)
        });
        thread_times.sum()
    }
}
