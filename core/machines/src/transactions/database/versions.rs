//! Multi-version storage (MVCC) for snapshot reads.

use netsplit_base::collections::SortedMap;

/// One version of an item (one column of one row): its value, and the commit that wrote it.
///
/// ```text
/// commits   1      2      3      4
/// a         100    .      90     .
/// b         .      5      .      6        a snapshot of commit 3 has a = 90 and b = 5
/// ```
///
/// An item that was never written has version 0. Versions that no open snapshot can see are discarded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Version {
    /// Sequence number of the commit that wrote this version, starting at 1; 0 for the initial value.
    pub commit: u32,
    /// The item's value in this version.
    pub value: i64,
}

/// The versions that open or future transactions can still read.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Versions {
    /// The initial column values of every row.
    initial_values: Vec<i64>,
    /// Versions of the items that were written, oldest first.
    items: SortedMap<u32, Vec<Version>>,
}

impl Versions {
    pub(super) fn new(start: Vec<i64>) -> Self {
        Self { initial_values: start, items: SortedMap::new() }
    }

    /// The version of `item` that a snapshot taken after `commit` sees.
    pub(super) fn visible_at(&self, item: u32, commit: u32) -> Version {
        let history = self.items.get(&item).map_or(&[][..], Vec::as_slice);
        let visible_count = history.partition_point(|version| version.commit <= commit);
        let newest_visible = visible_count.checked_sub(1).map(|index| history[index]);
        newest_visible.unwrap_or_else(|| Version {
            commit: 0,
            value: self.initial_values[item as usize % self.initial_values.len()],
        })
    }

    /// Sets the initial value of an item that has no version yet.
    pub(super) fn set_initial_value(&mut self, item: u32, value: i64) {
        let initial = || vec![Version { commit: 0, value }];
        self.items.entry(item).or_insert_with(initial);
    }

    /// The last version of an item.
    pub(super) fn latest_version(&self, item: u32) -> Version {
        self.visible_at(item, u32::MAX)
    }

    /// Adds a version, and discards the versions that no snapshot at or after commit `oldest_snapshot` can see.
    pub(super) fn write(&mut self, item: u32, version: Version, oldest_snapshot: u32) {
        let versions = self.items.entry(item).or_default();
        versions.push(version);
        let visible_count = versions.partition_point(|version| version.commit <= oldest_snapshot);
        versions.drain(..visible_count.saturating_sub(1));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_sees_what_was_committed_before_it() {
        let mut versions = Versions::new(vec![7, 8]);
        for commit in [1, 3] {
            let value = i64::from(commit) * 10;
            versions.write(4, Version { commit, value }, 0);
        }
        let values = [0, 1, 2, 3].map(|commit| versions.visible_at(4, commit).value);
        assert_eq!(values, [7, 10, 10, 30]);
        assert_eq!(versions.latest_version(5), Version { commit: 0, value: 8 });
    }

    #[test]
    fn versions_that_no_snapshot_can_see_are_dropped() {
        let mut versions = Versions::new(vec![0]);
        for commit in 1..=5 {
            versions.write(0, Version { commit, value: 1 }, 3);
        }
        let remaining_commits = versions.items[&0].iter().map(|version| version.commit);
        assert_eq!(remaining_commits.collect::<Vec<_>>(), [3, 4, 5]);
    }
}
