//! Counts the instances of a service that ran at the same time. Pods that replace each other are not replicas.

use super::graph::group_visits;
use super::statistics::SortedSamples;
use crate::system_import::traces::{VisitId, Visits};

/// The minimum number of visits per instance needed to tell when each instance ran. With fewer, all instances count as concurrent.
const MIN_VISITS: usize = 10;

/// The highest number of concurrent replicas of a node in any one file; 0 if the spans do not identify instances.
pub(super) fn peak_instance_count(ids: &[VisitId], visits: &Visits) -> usize {
    let visits_with_instance = ids.iter().filter(|id| !visits[**id].instance.is_empty());
    let files =
        group_visits(visits_with_instance.map(|id| (*id, visits[visits[*id].root].file_index)));
    let counts = files.values().map(|ids| concurrent_instances(ids, visits));
    counts.max().unwrap_or_default()
}

/// The median, over all visits, of the number of running instances. Using the median ignores the extra pods during a rollout.
fn concurrent_instances(ids: &[VisitId], visits: &Visits) -> usize {
    let instances = group_visits(ids.iter().map(|id| (*id, visits[*id].instance)));
    let start_time = |id: &VisitId| visits[visits[*id].root].start;
    if ids.len() < MIN_VISITS * instances.len() {
        return instances.len();
    }
    let lifetime = |instance_visits: &Vec<VisitId>| {
        let times = SortedSamples::of(instance_visits.iter().map(start_time));
        let (first, last) = (times.quantile(0.0), times.quantile(1.0));
        // Add a margin, because an instance also runs before its first visit and after its last.
        let margin = (last - first) / instance_visits.len() as u64 * 2;
        (first.saturating_sub(margin), last.saturating_add(margin))
    };
    let (mut starts, mut ends): (Vec<_>, Vec<_>) = instances.values().map(lifetime).unzip();
    starts.sort_unstable();
    ends.sort_unstable();
    let running_count_at = |now: u64| {
        let started_count = starts.partition_point(|start| *start <= now);
        (started_count - ends.partition_point(|end| *end < now)) as u64
    };
    SortedSamples::of(ids.iter().map(start_time).map(running_count_at)).quantile(0.5) as usize
}
