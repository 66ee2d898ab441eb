//! The keys that a warm cache holds at the start of a run.

use std::cmp::Reverse;
use std::ops::Range;

use netsplit_base::internal::SortedSet;
use netsplit_base::sort;
use netsplit_machines::traffic::LoadBalancer;

use super::params::Cache;
use crate::node_kinds::contract::Site;

impl Cache {
    /// The keys of each instance, most popular first. Independent instances share one list.
    pub(super) fn warm_keys(&self, site: Site<'_>) -> Vec<Vec<u32>> {
        if !self.warm {
            return Vec::new();
        }
        let shards = if self.sharded { self.replicas } else { 1 };
        let mut lists = vec![Vec::new(); shards as usize];
        let (mut hashing, mut seen) = (LoadBalancer::new(0..shards), SortedSet::new());
        let mut room = u64::from(shards) * u64::from(self.capacity);
        let ranges = key_ranges(site);
        let keys = by_popularity(&ranges).filter(|key| seen.insert(*key));
        for key in keys {
            let list = &mut lists[hashing.spread_by_key(key, &[]) as usize];
            if list.len() < self.capacity as usize {
                list.push(key);
                room -= 1;
            }
            if room == 0 {
                break;
            }
        }
        lists
    }
}

/// The key ranges of the workloads that can reach the node, longest first.
fn key_ranges(site: Site<'_>) -> Vec<Range<u32>> {
    let (mut callers, mut next) = (SortedSet::new(), vec![site.name]);
    while let Some(callee) = next.pop() {
        next.extend(
            site.callers_of(callee)
                .filter(|caller| callers.insert(*caller)),
        );
    }
    let workloads = site.scenario.workload.iter();
    let mut ranges = Vec::new();
    for (_, workload) in workloads.filter(|(client, _)| callers.contains(client.as_str())) {
        let mix = workload.mix();
        let types = mix.requests.iter();
        let types = types.filter_map(|name| site.scenario.requests.get(name));
        let keys = types
            .map(|request_type| mix.keys_of(request_type).0)
            .max()
            .unwrap_or(mix.keys);
        ranges.push(mix.first..mix.first + keys);
    }
    sort::by_key(&mut ranges, |range| Reverse(range.len()));
    ranges
}

/// The first key of each range, then the second, and so on: a skewed workload favours its first keys.
fn by_popularity(ranges: &[Range<u32>]) -> impl Iterator<Item = u32> {
    let longest = ranges.first().map_or(0, |range| range.end - range.start);
    (0..longest).flat_map(move |rank| {
        ranges.iter().map_while(move |range| {
            let key = range.start + rank;
            range.contains(&key).then_some(key)
        })
    })
}
