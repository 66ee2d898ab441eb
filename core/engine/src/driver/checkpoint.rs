//! Log checkpoints, which make the cost of recovery proportional to the size of the state instead of the length of the log.

use netsplit_base::collections::SortedMap;

/// An incrementally compacted copy of an append-only log. It keeps only the records that recovery still needs: one record `R` per key `K`.
#[derive(Clone, Debug)]
pub struct Checkpoint<K, R> {
    records: SortedMap<K, R>,
    /// The number of log records that the checkpoint covers.
    covered_len: usize,
}

impl<K, R> Default for Checkpoint<K, R> {
    fn default() -> Self {
        Self { records: SortedMap::new(), covered_len: 0 }
    }
}

impl<K, R: Copy> Checkpoint<K, R> {
    /// Returns a compacted form of `log` that recovers the same state.
    ///
    /// `apply` is called with each record appended since the last call, and updates the map of retained records.
    pub fn compact(&mut self, log: &[R], apply: impl Fn(&mut SortedMap<K, R>, R)) -> Vec<R> {
        for record in &log[self.covered_len..] {
            apply(&mut self.records, *record);
        }
        self.covered_len = log.len();
        self.records.values().copied().collect()
    }
}
