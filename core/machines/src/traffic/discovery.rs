//! Client-side service discovery.

use netsplit_base::time::Instant;

/// A set of service instances as a bit mask, limited to indices 0 to 31. [`InstanceSet`] has no such limit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Listing(pub u32);

impl Listing {
    /// Maximum number of service instances that a [`Listing`] can hold.
    pub const MOST: u32 = u32::BITS;

    /// True if the set contains the instance with index `place`.
    pub fn has(self, place: u32) -> bool {
        self.0.checked_shr(place).is_some_and(|bits| bits & 1 == 1)
    }
}

impl FromIterator<u32> for Listing {
    fn from_iter<I: IntoIterator<Item = u32>>(instances: I) -> Self {
        let bits = instances.into_iter().filter_map(|instance| 1_u32.checked_shl(instance));
        Self(bits.fold(0, |mask, bit| mask | bit))
    }
}

/// A set of the instances of one service, by index.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct InstanceSet {
    /// A bit for each instance. The last word is never 0.
    words: Vec<u32>,
}

impl InstanceSet {
    /// True if the set has this instance.
    pub fn contains(&self, instance: u32) -> bool {
        let word = self.words.get((instance / u32::BITS) as usize);
        word.is_some_and(|word| Listing(*word).has(instance % u32::BITS))
    }

    /// True if the set has no instance.
    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }
}

impl FromIterator<u32> for InstanceSet {
    fn from_iter<I: IntoIterator<Item = u32>>(instances: I) -> Self {
        let mut words = Vec::new();
        for instance in instances {
            let index = (instance / u32::BITS) as usize;
            words.resize(words.len().max(index + 1), 0);
            words[index] |= 1 << (instance % u32::BITS);
        }
        Self { words }
    }
}

/// A caller's cached list of a service's instances, refreshed from a service registry.
///
/// ```text
/// registry   a b c      b has crashed, and its time to live runs out      a c
/// caller     a b c   asks: a b c             calls to b fail                     asks: a c
/// ```
///
/// Caching saves a lookup per call, and lets the caller work while the registry is down. The cost is calls to dead instances, until both
/// the registry and the cache have caught up.
///
/// Sources: Richardson 2018, "Microservices patterns", section 3.2.4 (client-side and server-side discovery); RFC 1035, section 3.2.1 (time to live).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Endpoints {
    /// The cached instance list; `None` until the registry has answered.
    cached_instances: Option<InstanceSet>,
    /// When the cached list expires.
    asks_at: Instant,
    is_asking: bool,
    /// Number of registry lookups so far.
    lookup_count: u32,
}

impl Endpoints {
    /// Creates an instance cache that is due for its first refresh. Until the service registry responds, every instance is assumed to be
    /// registered.
    pub fn new(now: Instant) -> Self {
        Self { cached_instances: None, asks_at: now, is_asking: false, lookup_count: 0 }
    }

    /// The cached instance list as a bit mask, which covers only indices 0 to 31.
    pub fn listed(&self) -> Listing {
        (0..Listing::MOST).filter(|instance| self.contains(*instance)).collect()
    }

    /// True if the cached list contains `instance`, or if no list has been received yet.
    pub fn contains(&self, instance: u32) -> bool {
        self.cached_instances.as_ref().is_none_or(|listed| listed.contains(instance))
    }

    /// Starts a refresh from the service registry, and returns its sequence number. Returns `None` if the cached list has not expired or a
    /// refresh is already in flight.
    pub fn ask(&mut self, now: Instant) -> Option<u32> {
        if self.is_asking || now < self.asks_at {
            return None;
        }
        self.is_asking = true;
        self.lookup_count += 1;
        Some(self.lookup_count)
    }

    /// Returns the state after a client restart: the cached list is kept, but is due for a refresh.
    #[must_use]
    pub fn restarted(self, now: Instant) -> Self {
        Self { asks_at: now, is_asking: false, ..self }
    }

    /// Completes a refresh, and schedules the next one for `asks_at`. `listed` is `None` if the lookup failed.
    ///
    /// A failed lookup keeps the old list. So does an empty result, which more likely indicates a registry fault.
    pub fn learn(&mut self, listed: Option<Listing>, asks_at: Instant) {
        let instances =
            |listed: Listing| (0..Listing::MOST).filter(|instance| listed.has(*instance)).collect();
        self.update(listed.map(instances), asks_at);
    }

    /// Completes a registry refresh like [`Self::learn`], but without its limit of 32 instances.
    pub fn update(&mut self, listed: Option<InstanceSet>, asks_at: Instant) {
        self.is_asking = false;
        self.asks_at = asks_at;
        if let Some(listed) = listed.filter(|listed| !listed.is_empty()) {
            self.cached_instances = Some(listed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Instant {
        Instant(seconds * 1_000_000_000)
    }

    #[test]
    fn an_instance_set_contains_its_instances() {
        let listing: Listing = [0, 3, 31, 32, 90].into_iter().collect();
        let listed: Vec<_> = (0..100).filter(|instance| listing.has(*instance)).collect();
        assert_eq!(listed, [0, 3, 31]);
    }

    #[test]
    fn a_caller_learns_lists_of_any_length() {
        let mut endpoints = Endpoints::new(at(0));
        assert!(endpoints.contains(999));
        endpoints.update(Some([999, 0, 31, 32].into_iter().collect()), at(1));
        let listed: Vec<_> = (0..2000).filter(|instance| endpoints.contains(*instance)).collect();
        assert_eq!(listed, [0, 31, 32, 999]);
    }

    #[test]
    fn a_caller_keeps_a_stale_list_until_its_lookup_succeeds() {
        let mut endpoints = Endpoints::new(at(5));
        assert_eq!(
            (endpoints.ask(at(4)), endpoints.ask(at(5)), endpoints.ask(at(6))),
            (None, Some(1), None)
        );
        assert!(endpoints.listed().has(7));
        endpoints.learn(Some(Listing(0b101)), at(10));
        assert_eq!((endpoints.ask(at(9)), endpoints.ask(at(10))), (None, Some(2)));
        for failed_or_empty in [None, Some(Listing(0))] {
            endpoints.learn(failed_or_empty, at(10));
            assert_eq!(endpoints.listed(), Listing(0b101));
        }
        assert_eq!(endpoints.ask(at(10)), Some(3));
        let mut endpoints = endpoints.restarted(at(11));
        assert_eq!((endpoints.listed(), endpoints.ask(at(12))), (Listing(0b101), Some(4)));
    }
}
