//! An index of the work inside each process, so that a crash need not scan other processes.

use netsplit_base::sort;
use slotmap::{Key, SlotMap};

use crate::plan::Plan;

/// The keys of each process's tasks or calls. Keys of finished work are pruned when a list reaches its capacity.
#[derive(Clone)]
pub(super) struct ProcessIndex<K>(Vec<Vec<K>>);

impl<K: Key> ProcessIndex<K> {
    /// Creates an empty index. If no process can stop, the index is disabled to save its cost.
    pub(super) fn new(plan: &Plan) -> Self {
        let mut nodes = plan.settings.iter().flat_map(|settings| &settings.nodes);
        let may_stop = nodes.any(|node| {
            node.startup.is_some()
                || node.liveness.is_some()
                || node.max_requests.is_some()
                || node.handlers.has_poison()
        }) || !plan.deployments.is_empty()
            || plan
                .faults
                .iter()
                .any(|fault| fault.effect.is_some_and(crate::kernel::Effect::stops));
        let process_count = if may_stop { plan.shape.processes.len() } else { 0 };
        Self(vec![Vec::new(); process_count])
    }

    /// The index of a run that `plan` continues. `process_of` gives the process of an entry.
    pub(super) fn of<V>(plan: &Plan, live: &SlotMap<K, V>, process_of: fn(&V) -> u32) -> Self {
        let mut index = Self::new(plan);
        for (key, value) in live {
            index.add(process_of(value), key, live);
        }
        index
    }

    /// Indexes a new entry of `live` under its process.
    #[inline]
    pub(super) fn add<V>(&mut self, process: u32, key: K, live: &SlotMap<K, V>) {
        let Some(keys) = self.0.get_mut(process as usize) else {
            return;
        };
        if keys.len() == keys.capacity() {
            keys.retain(|key| live.contains_key(*key));
            // Doubling the capacity amortises the cost of pruning.
            keys.reserve(keys.len() + 1);
        }
        keys.push(key);
    }

    /// Drains a process's keys that are still in `live`, in that map's order.
    pub(super) fn take<V>(&mut self, process: u32, live: &SlotMap<K, V>) -> Vec<K> {
        let mut keys = self.0.get_mut(process as usize).map_or_default(std::mem::take);
        keys.retain(|key| live.contains_key(*key));
        sort::by_key(&mut keys, |key| *key);
        keys
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::driver::TaskId;

    #[test]
    fn finished_keys_are_pruned_and_live_keys_stay_in_order() {
        let mut tasks = SlotMap::<TaskId, u32>::with_key();
        let mut index = ProcessIndex(vec![Vec::new(); 2]);
        for number in 0..1000 {
            let key = tasks.insert(number);
            index.add(number % 2, key, &tasks);
            if number % 10 != 0 {
                tasks.remove(key);
            }
        }
        assert!(index.0[0].capacity() < 400, "ended work piles up");
        let remaining_keys = index.take(0, &tasks);
        let expected: Vec<_> = tasks.keys().collect();
        assert_eq!(remaining_keys, expected);
        assert_eq!(index.take(0, &tasks), []);
        assert_eq!(index.take(1, &tasks), []);
    }
}
