//! Session guarantees by key version: the contents of the [`SessionVersions`] that messages carry, and the versions that users remember.

use std::sync::Arc;

use netsplit_base::collections::SortedMap;

use super::dependencies::CausalDependencies;
use super::interned::Interner;
use crate::driver::ConsistencyLevel;
use crate::packet::{Body, Packet};
use crate::payload::{PayloadTag, SessionVersions};
use crate::plan::Plan;

/// Identifies a user as `(client node index, user index)`.
type UserId = (u16, u32);

/// The version vectors of sessions. Empty unless a store gives session guarantees by key version.
#[derive(Clone, Default)]
pub(crate) struct VersionTable {
    is_enabled: bool,
    /// The interned version vectors, each of which maps a store to a version.
    vectors: Interner<Arc<SortedMap<u16, u64>>>,
    /// The payloads of requests that carry versions.
    payloads: Interner<(PayloadTag, u32, SessionVersions)>,
    /// For each user and key, the newest versions seen in any successful response.
    latest_seen: SortedMap<(UserId, u32), SessionVersions>,
    /// The causal dependency tracker; `None` unless a store tracks dependencies.
    dependencies: Option<CausalDependencies>,
}

/// True if any store offers this read guarantee at some time in the run.
fn has_guarantee(plan: &Plan, guarantee: ConsistencyLevel) -> bool {
    let nodes = plan.settings.iter().flat_map(|settings| &settings.nodes);
    let mut machines = nodes.filter_map(|node| node.machine.as_ref());
    machines.any(|machine| machine.read_promise() == guarantee)
}

impl VersionTable {
    pub(crate) fn new(plan: &Plan) -> Self {
        let dependencies =
            has_guarantee(plan, ConsistencyLevel::Dependencies).then(CausalDependencies::default);
        Self {
            is_enabled: dependencies.is_some() || has_guarantee(plan, ConsistencyLevel::Session),
            dependencies,
            ..Self::default()
        }
    }

    /// The numbers of stored version vectors and payloads. Both only grow.
    pub(crate) fn interned_counts(&self) -> (u64, u64) {
        (self.vectors.count(), self.payloads.count())
    }

    #[inline]
    pub(crate) fn is_enabled(&self) -> bool {
        self.is_enabled
    }

    /// The version that the vector `versions` holds for `store`; 0 if it holds none.
    pub(crate) fn version_for_store(&self, versions: SessionVersions, store: u16) -> u64 {
        let vector = self.vectors.get(versions.0);
        vector.and_then(|vector| vector.get(&store)).map_or(0, |version| *version)
    }

    /// Returns a copy of the vector `versions`, raised to at least each `(store, version)` in `minimums`.
    pub(crate) fn with_minimums(
        &mut self,
        versions: SessionVersions,
        minimums: impl IntoIterator<Item = (u16, u64)>,
    ) -> SessionVersions {
        let vector = self.vectors.get(versions.0).map(Arc::as_ref);
        let mut vector = vector.cloned().unwrap_or_default();
        for (store, version) in minimums {
            let stored_version = vector.entry(store).or_default();
            *stored_version = version.max(*stored_version);
        }
        SessionVersions(self.vectors.intern(Arc::new(vector)))
    }

    /// Merges two version vectors, keeping the newer version for each store.
    pub(crate) fn merged(
        &mut self,
        left: SessionVersions,
        right: SessionVersions,
    ) -> SessionVersions {
        if left == right {
            return left;
        }
        let right_vector = self.vectors.get(right.0).map_or_default(Arc::clone);
        self.with_minimums(left, right_vector.iter().map(|(store, version)| (*store, *version)))
    }

    /// The versions that a returning user sends with a new request.
    #[inline(never)]
    pub(crate) fn begin_request(
        &mut self,
        request: u32,
        user: UserId,
        key: u32,
    ) -> SessionVersions {
        let seen_versions = self.latest_seen.get(&(user, key)).copied();
        let tracker = self.dependencies.as_mut();
        let required_versions =
            tracker.map(|dependencies| dependencies.begin_request(request, user, key));
        self.with_minimums(seen_versions.unwrap_or_default(), required_versions.unwrap_or_default())
    }

    /// Records the versions and value of a successful response in the user's session.
    #[inline(never)]
    pub(crate) fn record_response(
        &mut self,
        user: UserId,
        key: u32,
        versions: SessionVersions,
        value: u32,
    ) {
        if let Some(dependencies) = &mut self.dependencies
            && let Some(vector) = self.vectors.get(versions.0)
        {
            for (store, version) in vector.as_ref() {
                dependencies.advance_session((user, key, *store), *version, value);
            }
        }
        let previous_versions = self.latest_seen.get(&(user, key)).copied();
        let merged = self.merged(previous_versions.unwrap_or_default(), versions);
        self.latest_seen.insert((user, key), merged);
    }

    /// Replaces the payload of a request by a handle to that payload and the versions.
    #[inline(never)]
    pub(crate) fn pack(&mut self, packet: &mut Packet, versions: SessionVersions) {
        if let Body::Request { tag, value, .. } = &mut packet.body {
            *value = self.payloads.intern((*tag, *value, versions));
            *tag = PayloadTag::VERSIONED;
        }
    }

    /// The payload and the versions of a request that has arrived.
    #[inline]
    pub(crate) fn unpack(&self, tag: PayloadTag, value: u32) -> (PayloadTag, u32, SessionVersions) {
        if tag.is_versioned() {
            self.payloads.get(value).copied().unwrap_or_default()
        } else {
            (tag, value, SessionVersions::NONE)
        }
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{Entity, RandomKey};

    use super::*;
    use crate::packet::Request;
    use crate::payload::Payload;

    #[test]
    fn a_packet_carries_the_versions_of_several_stores_beside_its_payload() {
        let mut table = VersionTable::default();
        let left = table.with_minimums(SessionVersions::NONE, [(1, u64::MAX), (2, 5)]);
        let right = table.with_minimums(SessionVersions::NONE, [(1, 3), (2, 7)]);
        let merged = table.merged(left, right);
        let stream_key = RandomKey::of_request(Entity::named("users"), 0, 0);
        let request = Request::synthetic(stream_key).with_payload(Payload::Unlock(9));
        let mut packet = request.packet();
        table.pack(&mut packet, merged);
        let Body::Request { tag, value, .. } = packet.body else {
            panic!("expected a request");
        };
        let (tag, value, received_versions) = table.unpack(tag, value);
        assert_eq!(Payload::unpack(tag, value), Payload::Unlock(9));
        assert_eq!(
            [1, 2, 3].map(|store| table.version_for_store(received_versions, store)),
            [u64::MAX, 7, 0]
        );
        assert_eq!(table.version_for_store(left, 2), 5, "messages in flight do not change");
    }
}
