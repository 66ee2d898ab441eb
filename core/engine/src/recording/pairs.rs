//! Splits calls that write two keys into one call per key, for checks of single-key histories.

use netsplit_base::collections::SortedMap;

use super::{Observation, StoreCall};
use crate::vocabulary::Observed;

/// Returns `calls` with each write that committed two keys expanded into two calls, one per key. The second keys come from the events in `observed`.
pub fn with_second_keys<'a>(
    calls: &[&StoreCall],
    observed: impl Iterator<Item = &'a Observation>,
) -> Vec<StoreCall> {
    let second_keys = observed.filter_map(|observation| match observation.what {
        Observed::Paired { request, keys, .. } => Some(((request, keys[0]), keys[1])),
        _ => None,
    });
    let second_keys: SortedMap<_, _> = second_keys.collect();
    let mut expanded_calls = Vec::new();
    for &&call in calls {
        let second_key = second_keys.get(&(call.request, call.key)).filter(|_| call.kind.mutates());
        expanded_calls.push(call);
        expanded_calls.extend(second_key.map(|&key| StoreCall { key, ..call }));
    }
    expanded_calls
}
