//! Causal dependencies: a write carries the versions that its author had written and read, and its readers then require at least those.
//!
//! ```text
//! author   write photo: version 7 --- write comment {photo: 7}
//! reader                                        read comment --- read photo, 7 at least
//! ```
//!
//! The writes that the author had read count with their own dependencies, and so on: that makes the store causal.
//!
//! Dependencies are not copied into each write, because its author's history implies them. A request costs a step for each author
//! that its user depends on. To bound that, users of a large client share their contexts, as those of one application server do: they may
//! wait for more than they need, never for less.
//!
//! Sources: Terry et al. 1994, "Session guarantees for weakly consistent replicated data", section 4 (read sets and write sets); Lloyd et al.
//! 2011, "Don't settle for eventual", section 4.2 (the context of a client).

use std::collections::BTreeMap;

use crate::vocabulary::written_by;

type User = (u16, u32);

/// The maximum number of causal contexts per client.
const CONTEXTS: u32 = 256;

/// Maps a user to the causal context that it shares.
fn context((client, user): User) -> User {
    (client, user % CONTEXTS)
}

/// Increasing versions of a key, each paired with the latest request that had started when it was seen.
type History = Vec<(u32, u64)>;

/// The dependencies of the writes of all users. Its maps grow with the run and take random inserts, so they are B-trees.
#[derive(Default)]
pub(super) struct Dependencies {
    /// The user of each request.
    users: BTreeMap<u32, User>,
    /// The version history of each user, key and store.
    histories: BTreeMap<(User, u32, u16), History>,
    /// By reader and author: the request of the newest write that was read, or on which one that was read depends.
    read: BTreeMap<User, BTreeMap<User, u32>>,
    /// By reader: each new dependency, paired with the latest request that had started when it was read.
    dependency_log: BTreeMap<User, Vec<(u32, u32)>>,
}

impl Dependencies {
    /// Starts a request. Returns the minimum version of its key at each store that its user's dependencies require.
    #[inline(never)]
    pub(super) fn begin(&mut self, request: u32, user: User, key: u32) -> Vec<(u16, u64)> {
        let user = context(user);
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

    /// Records the version and value that a response showed to a user.
    #[inline(never)]
    pub(super) fn advance_session(
        &mut self,
        (user, key, store): (User, u32, u16),
        version: u64,
        value: u32,
    ) {
        let user = context(user);
        let begun = self.users.last_key_value().map_or(0, |(last, _)| *last);
        let history = self.histories.entry((user, key, store)).or_default();
        if history.last().is_none_or(|(_, last)| *last < version) {
            history.push((begun, version));
        }
        if let Some(write) = value.checked_sub(written_by(0))
            && let Some(mut causes) = self.depend(user, write)
        {
            while let Some(cause) = causes.pop() {
                causes.extend(self.depend(user, cause).unwrap_or_default());
            }
            self.dependency_log
                .entry(user)
                .or_default()
                .push((begun, write));
        }
    }

    /// Makes a reader depend on a write. If the dependency is new, returns the transitive dependencies that it adds.
    fn depend(&mut self, reader: User, write: u32) -> Option<Vec<u32>> {
        let author = self.users.get(&write)?;
        let newest = self
            .read
            .entry(reader)
            .or_default()
            .entry(*author)
            .or_default();
        let known = (*newest < write).then(|| std::mem::replace(newest, write))?;
        let dependency_log = self
            .dependency_log
            .get(author)
            .map_or(&[][..], Vec::as_slice);
        let [from, to] =
            [known, write].map(|end| dependency_log.partition_point(|(begun, _)| *begun < end));
        Some(
            dependency_log[from..to]
                .iter()
                .map(|(_, cause)| *cause)
                .collect(),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The versions that the last request needs. Each has a user, a key, and perhaps the write that it reads; a version is its value.
    fn needed(requests: &[(u32, u32, Option<u32>)]) -> Vec<(u16, u64)> {
        let (mut dependencies, mut needed) = (Dependencies::default(), Vec::new());
        for (request, &(user, key, read)) in (0..).zip(requests) {
            needed = dependencies.begin(request, (0, user), key);
            let version = written_by(read.unwrap_or(request)).into();
            dependencies.advance_session(((0, user), key, 0), version, read.map_or(0, written_by));
        }
        needed
    }

    #[test]
    fn causal_dependencies_are_transitive() {
        for user in [2, 1000] {
            let (read, write) = ((user, 8, Some(1)), (user, 9, None));
            let chain = |first, second, seen| {
                needed(&[
                    (1, 7, None),
                    (1, 8, None),
                    first,
                    second,
                    (3, 9, Some(seen)),
                    (3, 7, None),
                ])
            };
            assert_eq!(chain(read, write, 3), [(0, 1)]);
            assert_eq!(chain(write, read, 2), [], "a later read is no cause");
        }
    }
}
