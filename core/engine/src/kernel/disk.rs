//! A simulated disk.

use std::collections::VecDeque;

/// A simulated disk: an append-only log of records `R`, and the waiters `W` that wait for them to become durable.
///
/// One sync runs at a time and covers all records appended before it started, so concurrent writes share its cost (group commit). A crash
/// keeps the synced records and drops the rest.
#[derive(Clone, Debug)]
pub struct Disk<R, W> {
    log: Vec<R>,
    /// Number of durable records.
    durable_len: usize,
    /// The log length that will be durable when the sync in progress completes.
    sync_target_len: Option<usize>,
    /// Number of records that became durable since the process started.
    synced_since_start: usize,
    awaiting_sync: VecDeque<(usize, W)>,
}

impl<R, W> Default for Disk<R, W> {
    fn default() -> Self {
        Self {
            log: Vec::new(),
            durable_len: 0,
            sync_target_len: None,
            synced_since_start: 0,
            awaiting_sync: VecDeque::new(),
        }
    }
}

impl<R, W> Disk<R, W> {
    /// Appends a record; it is not durable yet.
    pub fn append(&mut self, record: R) {
        self.log.push(record);
    }

    /// Queues `waiter` until all records appended so far are durable, and returns `None`. If they are already durable, returns
    /// `Some(waiter)` instead.
    pub fn wait(&mut self, waiter: W) -> Option<W> {
        if self.log.len() == self.durable_len {
            return Some(waiter);
        }
        self.awaiting_sync.push_back((self.log.len(), waiter));
        None
    }

    /// Starts a sync if there are unsynced records and none is in progress. If it returns true, call [`Self::end_sync`] later.
    pub fn begin_sync(&mut self) -> bool {
        let should_sync = self.sync_target_len.is_none() && self.durable_len < self.log.len();
        if should_sync {
            // Records appended from now on need the next sync, as with a real fsync.
            self.sync_target_len = Some(self.log.len());
        }
        should_sync
    }

    /// Completes the sync in progress. Returns the number of records synced since the last crash.
    pub fn end_sync(&mut self) -> u64 {
        let synced_len = self.sync_target_len.take().unwrap_or(self.durable_len);
        debug_assert!(
            (self.durable_len..=self.log.len()).contains(&synced_len),
            "a sync ends outside the unsynced records"
        );
        self.synced_since_start += synced_len - self.durable_len;
        self.durable_len = synced_len;
        self.synced_since_start as u64
    }

    /// Removes and returns the next waiter whose records are durable.
    pub fn next_ready(&mut self) -> Option<W> {
        let is_ready =
            self.awaiting_sync.front().is_some_and(|(length, _)| *length <= self.durable_len);
        if is_ready { self.awaiting_sync.pop_front().map(|(_, waiter)| waiter) } else { None }
    }

    /// Drops the unsynced records and all waiters.
    pub fn crash(&mut self) {
        self.log.truncate(self.durable_len);
        self.synced_since_start = 0;
        self.sync_target_len = None;
        self.awaiting_sync.clear();
    }

    /// Like [`Self::crash`], but keeps at most `length` records.
    pub(crate) fn crash_at(&mut self, length: usize) {
        self.durable_len = self.durable_len.min(length);
        self.crash();
    }

    /// Drops the durable records for which `is_needed` returns false. Compaction takes no simulated time.
    pub fn compact(&mut self, is_needed: impl Fn(&R) -> bool) {
        let old_len = self.log.len();
        let durable_len = self.durable_len;
        let mut position = 0;
        self.log.retain(|record| {
            position += 1;
            position > durable_len || is_needed(record)
        });
        let dropped_count = old_len - self.log.len();
        self.durable_len -= dropped_count;
        let awaited_lengths = self.awaiting_sync.iter_mut().map(|(length, _)| length);
        for length in awaited_lengths.chain(&mut self.sync_target_len) {
            *length -= dropped_count;
        }
    }

    /// Number of records, durable or not.
    pub fn records(&self) -> u64 {
        self.log.len() as u64
    }

    /// Records that are not durable yet, oldest first.
    pub fn fresh(&self) -> &[R] {
        &self.log[self.durable_len..]
    }

    /// All durable records, oldest first.
    pub fn durable(&self) -> &[R] {
        &self.log[..self.durable_len]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_that_wait_together_share_a_sync() {
        let mut disk = Disk::default();
        disk.append('a');
        assert!(disk.wait(1).is_none());
        assert!(disk.begin_sync());
        disk.append('b');
        assert!(disk.wait(2).is_none());
        assert!(!disk.begin_sync(), "a sync is in progress");
        assert_eq!(disk.end_sync(), 1);
        assert_eq!((disk.next_ready(), disk.next_ready()), (Some(1), None));
        assert!(disk.begin_sync());
        assert_eq!(disk.end_sync(), 2);
        assert_eq!(disk.next_ready(), Some(2));
        assert_eq!(disk.wait(3), Some(3));
    }

    #[test]
    fn compaction_drops_obsolete_records_and_keeps_the_sync_counts() {
        let mut disk = Disk::default();
        for record in ['a', 'b', 'c'] {
            disk.append(record);
        }
        disk.begin_sync();
        assert_eq!(disk.end_sync(), 3);
        disk.append('a');
        disk.begin_sync();
        disk.append('d');
        disk.wait(1);
        disk.compact(|record| *record != 'a');
        assert_eq!((disk.durable(), disk.records()), (&['b', 'c'][..], 4));
        assert_eq!(disk.end_sync(), 4);
        assert_eq!(disk.durable(), ['b', 'c', 'a']);
        assert_eq!(disk.next_ready(), None);
        disk.begin_sync();
        disk.end_sync();
        assert_eq!(disk.next_ready(), Some(1));
    }

    #[test]
    fn a_crash_keeps_only_synced_records() {
        let mut disk = Disk::<_, ()>::default();
        disk.append('a');
        disk.begin_sync();
        disk.end_sync();
        disk.append('b');
        disk.begin_sync();
        disk.crash();
        assert_eq!(disk.durable(), ['a']);
        assert_eq!(disk.end_sync(), 0, "the sync died with the process");
        disk.append('c');
        disk.begin_sync();
        assert_eq!(disk.end_sync(), 1);
        assert_eq!(disk.durable(), ['a', 'c']);
    }
}
