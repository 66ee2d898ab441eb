//! Random keys that follow an operation through a driver (common random numbers).
//!
//! By default, a driver's messages, syncs, jobs and calls draw by their sequence numbers, which shift whenever two operations change places.
//! Whatever serves one operation draws by a key that derives from that operation's request instead.

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{Entity, RandomKey};

use super::Runtime;
use crate::packet::Request;
use crate::vocabulary::MessageKind;

const OPERATION: Entity = Entity::named("operation");

/// The key of one attempt of a request. `stage` tells apart the uses of that attempt, such as its log records.
pub fn request_key(request: &Request, stage: u16) -> RandomKey {
    request.random_key.call(OPERATION, u64::from(request.attempt) << 16 | u64::from(stage))
}

/// Runs `action`, whose message to a replica, sync, job or background call draws by `key`, if there is one.
pub fn with_random_key<T>(
    run: &mut dyn Runtime,
    key: Option<RandomKey>,
    action: impl FnOnce(&mut dyn Runtime) -> T,
) -> T {
    if key.is_some() {
        run.set_random_key(key);
    }
    let result = action(run);
    if key.is_some() {
        run.set_random_key(None);
    }
    result
}

/// The source of one operation's keys.
#[derive(Clone)]
pub(crate) struct OperationKeys {
    root: RandomKey,
    /// How often each use has occurred.
    attempts: Vec<(RandomKey, u32)>,
}

impl OperationKeys {
    pub(crate) fn new(root: RandomKey) -> Self {
        Self { root, attempts: Vec::new() }
    }

    /// The key for the next attempt of a use, which `entity` and `label` identify. It does not depend on any other use.
    pub(crate) fn next_attempt(&mut self, entity: Entity, label: u64) -> RandomKey {
        let key = self.root.call(entity, label);
        let Some((_, attempts)) = self.attempts.iter_mut().find(|(used, _)| *used == key) else {
            self.attempts.push((key, 1));
            return key;
        };
        *attempts += 1;
        key.call(entity, u64::from(*attempts))
    }
}

/// The place of a message in a round trip between two replicas that serves one operation.
#[derive(Clone, Copy, Debug)]
pub struct RoundTrip {
    /// The operation's number at the replica that coordinates it. Later operations have higher numbers.
    pub(crate) operation: u64,
    /// Tells apart an operation's round trips to the same replica.
    pub(crate) phase: u8,
    pub(crate) is_response: bool,
}

/// The keys of the round trips in which one replica takes part.
#[derive(Clone, Default)]
pub(super) struct RoundTripKeys {
    /// The key of the client's request that is being handled, until its first message shows the operation's number.
    pub(super) new_operation: Option<RandomKey>,
    coordinated: SortedMap<u64, OperationKeys>,
    /// The keys of the requests that await this replica's response, by sender, operation and phase.
    received: SortedMap<(u32, u64, u8), RandomKey>,
    /// The key of the first request whose response waits for the next sync.
    pub(super) next_sync: Option<RandomKey>,
}

impl RoundTripKeys {
    /// Forgets the oldest operations, up to the first that is in flight.
    pub(super) fn forget_finished(&mut self, is_in_flight: impl Fn(u64) -> bool) {
        loop {
            let oldest = self.coordinated.keys().next().copied();
            let Some(finished) = oldest.filter(|operation| !is_in_flight(*operation)) else {
                return;
            };
            self.coordinated.remove(&finished);
        }
    }

    /// The key of an outgoing message; `None` for background work, such as a hinted handoff.
    pub(super) fn send(
        &mut self,
        to: u32,
        kind: MessageKind,
        trip: RoundTrip,
    ) -> Option<RandomKey> {
        let label = u64::from(to) << 8 | kind as u64;
        if trip.is_response {
            let request = self.received.remove(&(to, trip.operation, trip.phase))?;
            return Some(request.call(OPERATION, kind as u64));
        }
        if let Some(root) = self.new_operation.take() {
            self.coordinated.insert(trip.operation, OperationKeys::new(root));
        }
        Some(self.coordinated.get_mut(&trip.operation)?.next_attempt(OPERATION, label))
    }

    /// Keeps the key of an incoming request for its response.
    pub(super) fn receive(&mut self, from: u32, trip: RoundTrip, key: RandomKey) {
        if !trip.is_response {
            self.received.insert((from, trip.operation, trip.phase), key);
        }
    }

    /// Notes that an outgoing message waits for the disk.
    pub(super) fn hold(&mut self, to: u32, trip: RoundTrip) {
        if trip.is_response && self.next_sync.is_none() {
            self.next_sync = self.received.get(&(to, trip.operation, trip.phase)).copied();
        }
    }
}
