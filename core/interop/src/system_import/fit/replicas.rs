//! Counts the instances of a service that ran at the same time. Pods that replace each other are not replicas.

use super::graph::group;
use super::statistics::Sorted;
use crate::system_import::traces::{VisitId, Visits};

/// Fewer visits per instance do not show when the instances ran, so all of them count.
const MIN_VISITS: usize = 10;

/// The most replicas of a node that the traces of one file show; 0 if spans do not name their instance.
pub(super) fn instances(ids: &[VisitId], visits: &Visits) -> usize {
    let named = ids.iter().filter(|id| !visits[**id].instance.is_empty());
    let files = group(named.map(|id| (*id, visits[visits[*id].root].file)));
    let counts = files.values().map(|ids| concurrent(ids, visits));
    counts.max().unwrap_or_default()
}

/// The median number of running instances that a visit finds, which leaves out the surge of a rollout.
fn concurrent(ids: &[VisitId], visits: &Visits) -> usize {
    let instances = group(ids.iter().map(|id| (*id, visits[*id].instance)));
    let time = |id: &VisitId| visits[visits[*id].root].start;
    if ids.len() < MIN_VISITS * instances.len() {
        return instances.len();
    }
    let lifetime = |served: &Vec<VisitId>| {
        let times = Sorted::of(served.iter().map(time));
        let (first, last) = (times.quantile(0.0), times.quantile(1.0));
        // An instance runs before its first visit and after its last.
        let margin = (last - first) / served.len() as u64 * 2;
        (first.saturating_sub(margin), last.saturating_add(margin))
    };
    let (mut starts, mut ends): (Vec<_>, Vec<_>) = instances.values().map(lifetime).unzip();
    starts.sort_unstable();
    ends.sort_unstable();
    let running = |now: u64| {
        let started = starts.partition_point(|start| *start <= now);
        (started - ends.partition_point(|end| *end < now)) as u64
    };
    Sorted::of(ids.iter().map(time).map(running)).quantile(0.5) as usize
}
