//! Calls that write two keys, which appear twice in a single-key history.

use netsplit_base::internal::SortedMap;

use super::{Observation, StoreCall};
use crate::vocabulary::Observed;

/// Returns `calls` with each write that committed two keys expanded into two calls, one per key. The second keys come from the events in `observed`.
pub fn with_second_keys<'a>(
    calls: &[&StoreCall],
    observed: impl Iterator<Item = &'a Observation>,
) -> Vec<StoreCall> {
    let seconds = observed.filter_map(|seen| match seen.what {
        Observed::Paired { request, keys, .. } => Some(((request, keys[0]), keys[1])),
        _ => None,
    });
    let seconds: SortedMap<_, _> = seconds.collect();
    let mut expanded = Vec::new();
    for &&call in calls {
        let second = seconds
            .get(&(call.request, call.key))
            .filter(|_| call.kind.mutates());
        expanded.push(call);
        expanded.extend(second.map(|&key| StoreCall { key, ..call }));
    }
    expanded
}
