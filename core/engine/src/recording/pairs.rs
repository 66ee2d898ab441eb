//! Calls that write two keys, which appear twice in a single-key history.

use std::collections::BTreeMap;

use super::{Observation, StoreCall};
use crate::vocabulary::Observed;

/// The calls to a store, with each two-key write followed by a duplicate for its second key.
pub fn with_second_keys<'a>(
    calls: &[&StoreCall],
    observed: impl Iterator<Item = &'a Observation>,
) -> Vec<StoreCall> {
    let seconds = observed.filter_map(|seen| match seen.what {
        Observed::Paired { request, keys, .. } => Some(((request, keys[0]), keys[1])),
        _ => None,
    });
    let seconds: BTreeMap<_, _> = seconds.collect();
    let mut all = Vec::new();
    for &&call in calls {
        let second = seconds
            .get(&(call.request, call.key))
            .filter(|_| call.kind.mutates());
        all.push(call);
        all.extend(second.map(|&key| StoreCall { key, ..call }));
    }
    all
}
