//! The keys that a warm cache holds at the start of a run.

use std::cmp::Reverse;
use std::ops::Range;

use netsplit_base::collections::SortedSet;
use netsplit_base::sort;
use netsplit_machines::traffic::LoadBalancer;

use super::params::Cache;
use crate::node_kinds::contract::NodeContext;

impl Cache {
    /// The keys of each instance, most popular first. Independent instances share one list.
    pub(super) fn warm_keys(&self, site: NodeContext<'_>) -> Vec<Vec<u32>> {
        if !self.warm {
            return Vec::new();
        }
        let shards = if self.sharded { self.replicas } else { 1 };
        let mut keys_by_shard = vec![Vec::new(); shards as usize];
        let mut hashing = LoadBalancer::new(0..shards);
        let mut seen_keys = SortedSet::new();
        let mut free_entries = u64::from(shards) * u64::from(self.capacity);
        let ranges = key_ranges(site);
        let keys = keys_by_popularity(&ranges).filter(|key| seen_keys.insert(*key));
        for key in keys {
            let shard_keys = &mut keys_by_shard[hashing.spread_by_key(key, &[]) as usize];
            if shard_keys.len() < self.capacity as usize {
                shard_keys.push(key);
                free_entries -= 1;
            }
            if free_entries == 0 {
                break;
            }
        }
        keys_by_shard
    }
}

/// The key ranges of the workloads that can reach the node, longest first.
fn key_ranges(site: NodeContext<'_>) -> Vec<Range<u32>> {
    let mut callers = SortedSet::new();
    let mut to_visit = vec![site.name];
    while let Some(callee) = to_visit.pop() {
        to_visit.extend(site.callers_of(callee).filter(|caller| callers.insert(*caller)));
    }
    let workloads = site.scenario.workload.iter();
    let mut ranges = Vec::new();
    for (_, workload) in workloads.filter(|(client, _)| callers.contains(client.as_str())) {
        let mix = workload.mix();
        let types = mix.requests.iter();
        let types = types.filter_map(|name| site.scenario.requests.get(name));
        let key_count = types
            .map(|request_type| mix.key_count_and_skew(request_type).0)
            .max()
            .unwrap_or(mix.keys);
        ranges.push(mix.first..mix.first + key_count);
    }
    sort::by_key(&mut ranges, |range| Reverse(range.len()));
    ranges
}

/// Yields the first key of each range, then the second key, and so on, because a skewed workload favours its lowest keys.
fn keys_by_popularity(ranges: &[Range<u32>]) -> impl Iterator<Item = u32> {
    let max_length = ranges.first().map_or(0, |range| range.end - range.start);
    (0..max_length).flat_map(move |rank| {
        ranges.iter().map_while(move |range| {
            let key = range.start + rank;
            range.contains(&key).then_some(key)
        })
    })
}
