//! Causal dependency tracking. A write depends on every version that its author had written or read. A user who reads that write must afterwards see
//! those versions or newer ones.
//!
//! ```text
//! author   write photo: version 7 --- write comment {photo: 7}
//! reader                                        read comment --- read photo, 7 at least
//! ```
//!
//! Dependencies are transitive, which makes the store causally consistent.
//!
//! Dependencies are not copied into each write, because the author's history implies them. A request costs one lookup for each author that its user
//! depends on. To bound this cost, the users of a large client share causal contexts, as the users of one application server would. Sharing can add
//! unnecessary dependencies, but never drops a required one.
//!
//! Sources: Terry et al. 1994, "Session guarantees for weakly consistent replicated data", section 4 (read sets and write sets); Lloyd et al.
//! 2011, "Don't settle for eventual", section 4.2 (the context of a client).

use netsplit_base::collections::SortedMap;

use crate::vocabulary::written_by;

type UserId = (u16, u32);

/// The maximum number of causal contexts per client.
const MAX_CONTEXTS: u32 = 256;

/// Maps a user to the causal context that it shares.
fn causal_context((client, user): UserId) -> UserId {
    (client, user % MAX_CONTEXTS)
}

/// The versions of a key that a user has seen, in ascending order, as `(id of the newest request at that time, version)`.
type VersionHistory = Vec<(u32, u64)>;

/// The causal dependencies of all users' writes. The maps are B-trees, because they grow throughout the run and receive inserts in random order.
#[derive(Clone, Default)]
pub(super) struct CausalDependencies {
    /// The user of each request.
    user_by_request: SortedMap<u32, UserId>,
    /// The version history of each user, key and store.
    histories: SortedMap<(UserId, u32, u16), VersionHistory>,
    /// For each reader and author, the request id of the author's newest write that the reader depends on, directly or transitively.
    dependencies_by_reader: SortedMap<UserId, SortedMap<UserId, u32>>,
    /// The writes that each reader has come to depend on, as `(id of the newest request at that time, write)`.
    dependency_log: SortedMap<UserId, Vec<(u32, u32)>>,
}

impl CausalDependencies {
    /// Starts a request. Returns the minimum version of its key at each store that its user's dependencies require.
    #[inline(never)]
    pub(super) fn begin_request(
        &mut self,
        request: u32,
        user: UserId,
        key: u32,
    ) -> Vec<(u16, u64)> {
        let user = causal_context(user);
        self.user_by_request.insert(request, user);
        let mut required_versions = Vec::new();
        for (author, write) in self.dependencies_by_reader.get(&user).into_iter().flatten() {
            let key_range = (*author, key, 0)..=(*author, key, u16::MAX);
            for ((.., store), history) in self.histories.range(key_range) {
                let prior_versions =
                    &history[..history.partition_point(|(seen_at, _)| seen_at < write)];
                required_versions
                    .extend(prior_versions.last().map(|(_, version)| (*store, *version)));
            }
        }
        required_versions
    }

    /// Records the version and value that a response showed to a user.
    #[inline(never)]
    pub(super) fn advance_session(
        &mut self,
        (user, key, store): (UserId, u32, u16),
        version: u64,
        value: u32,
    ) {
        let user = causal_context(user);
        let newest_request =
            self.user_by_request.last_key_value().map_or(0, |(request, _)| *request);
        let history = self.histories.entry((user, key, store)).or_default();
        if history.last().is_none_or(|(_, last_version)| *last_version < version) {
            history.push((newest_request, version));
        }
        if let Some(write) = value.checked_sub(written_by(0))
            && let Some(mut causes) = self.add_dependency(user, write)
        {
            while let Some(cause) = causes.pop() {
                causes.extend(self.add_dependency(user, cause).unwrap_or_default());
            }
            self.dependency_log.entry(user).or_default().push((newest_request, write));
        }
    }

    /// Makes a reader depend on a write. If the dependency is new, returns the transitive dependencies that it adds.
    fn add_dependency(&mut self, reader: UserId, write: u32) -> Option<Vec<u32>> {
        let author = self.user_by_request.get(&write)?;
        let newest_write =
            self.dependencies_by_reader.entry(reader).or_default().entry(*author).or_default();
        let previous_write =
            (*newest_write < write).then(|| std::mem::replace(newest_write, write))?;
        let dependency_log = self.dependency_log.get(author).map_or(&[][..], Vec::as_slice);
        let [from, to] = [previous_write, write]
            .map(|end| dependency_log.partition_point(|(seen_at, _)| *seen_at < end));
        Some(dependency_log[from..to].iter().map(|(_, cause)| *cause).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Replays `(user, key, write that is read)` requests, and returns the versions that the last request requires. Each write's version equals its
    /// value.
    fn last_required_versions(requests: &[(u32, u32, Option<u32>)]) -> Vec<(u16, u64)> {
        let mut dependencies = CausalDependencies::default();
        let mut needed = Vec::new();
        for (request, &(user, key, read)) in (0..).zip(requests) {
            needed = dependencies.begin_request(request, (0, user), key);
            let version = written_by(read.unwrap_or(request)).into();
            dependencies.advance_session(((0, user), key, 0), version, read.map_or(0, written_by));
        }
        needed
    }

    #[test]
    fn causal_dependencies_are_transitive() {
        for user in [2, 1000] {
            let read = (user, 8, Some(1));
            let write = (user, 9, None);
            let chain = |first, second, observed_write| {
                last_required_versions(&[
                    (1, 7, None),
                    (1, 8, None),
                    first,
                    second,
                    (3, 9, Some(observed_write)),
                    (3, 7, None),
                ])
            };
            assert_eq!(chain(read, write, 3), [(0, 1)]);
            assert_eq!(chain(write, read, 2), [], "a later read is no cause");
        }
    }
}
