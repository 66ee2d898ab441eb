//! Dependencies of writes: each carries the versions that its author had written and read, and whoever reads it asks for no less.
//!
//! ```text
//! author   write photo: version 7 --- write comment {photo: 7}
//! reader                                        read comment --- read photo, 7 at least
//! ```
//!
//! They are not copied into each write: the history of its author up to the write says the same. A request costs a step for each author
//! that its user has read.
//!
//! Sources: Terry et al. 1994, "Session guarantees for weakly consistent replicated data", section 4 (read sets and write sets); Lloyd et al.
//! 2011, "Don't settle for eventual", section 4.2 (the context of a client).

use std::collections::BTreeMap;

use crate::vocabulary::written_by;

type User = (u16, u32);

/// Ever newer versions of a key, each after the last request that had begun when it was seen.
type History = Vec<(u32, u64)>;

/// The dependencies of the writes of all users.
#[derive(Default)]
pub(super) struct Dependencies {
    /// The user of each request.
    users: BTreeMap<u32, User>,
    /// By user, key and store.
    histories: BTreeMap<(User, u32, u16), History>,
    /// By reader and author: the request of the newest write that was read.
    read: BTreeMap<User, BTreeMap<User, u32>>,
}

impl Dependencies {
    /// A request begins. Returns the versions of its key, each with its store, on which writes depend that its user has read.
    #[inline(never)]
    pub(super) fn begin(&mut self, request: u32, user: User, key: u32) -> Vec<(u16, u64)> {
        self.users.insert(request, user);
        let mut needed = Vec::new();
        for (author, write) in self.read.get(&user).into_iter().flatten() {
            let of_key = (*author, key, 0)..=(*author, key, u16::MAX);
            for ((.., store), history) in self.histories.range(of_key) {
                let before = &history[..history.partition_point(|(begun, _)| begun < write)];
                needed.extend(before.last().map(|(_, version)| (*store, *version)));
            }
        }
        needed
    }

    /// An answer shows a user a version of a key at a store, and a value.
    #[inline(never)]
    pub(super) fn see(&mut self, place: (User, u32, u16), version: u64, value: u32) {
        let begun = self.users.last_key_value().map_or(0, |(last, _)| *last);
        let history = self.histories.entry(place).or_default();
        if history.last().is_none_or(|(_, last)| *last < version) {
            history.push((begun, version));
        }
        if let Some(write) = value.checked_sub(written_by(0))
            && let Some(author) = self.users.get(&write)
        {
            let newest = self
                .read
                .entry(place.0)
                .or_default()
                .entry(*author)
                .or_default();
            *newest = write.max(*newest);
        }
    }
}
