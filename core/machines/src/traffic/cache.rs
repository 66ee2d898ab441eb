//! An LRU cache with stampede protection.

use netsplit_base::collections::SortedMap;
use netsplit_base::random::ln;
use netsplit_base::time::{Instant, Span};

/// Settings of a cache.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct CacheSettings {
    /// Maximum number of entries.
    pub capacity: u32,
    /// Time to live (TTL) of an entry; `None` disables expiry.
    pub ttl: Option<Span>,
    /// Maximum fraction by which each entry's TTL is randomly shortened.
    pub jitter: f64,
    /// Enables request coalescing: concurrent misses for a key wait for a single load.
    #[doc(alias = "singleflight")]
    pub coalesce: bool,
    /// The timeout of a load (a fetch from the backing store). The caller must enforce it with [`Cache::give_up_load`], which releases the
    /// waiting requests.
    pub lease: Span,
    /// How aggressively entries are refreshed before they expire (beta in the `XFetch` algorithm). 0 disables early
    /// refresh, and 1 is the usual value.
    pub eagerness: f64,
}

/// The result of a cache lookup.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lookup {
    /// A cache hit, with the value.
    Hit(u32),
    /// A cache miss or an early refresh. Load the value, then call [`Cache::keep`].
    #[doc(alias = "Miss")]
    Load,
    /// A cache miss while another request is already fetching the value. This request is queued for that result (request coalescing).
    Wait,
}

/// An LRU cache with expiry, request coalescing and probabilistic early refresh. `T` identifies a waiting request.
///
/// ```text
/// lookup -> fresh entry ---------------------> hit
///        -> near expiry, chosen at random ---> load   (early refresh: other callers still hit)
///        -> miss, load in flight ------------> wait   (coalescing: for one lease at most)
///        -> miss ----------------------------> load --> keep: the waiters get the value
/// ```
///
/// After [`Lookup::Load`], the caller fetches the value and stores it with [`Cache::keep`]. Without coalescing, every miss starts a load,
/// so the expiry of a hot key sends a thundering herd to the store.
///
/// Use it for repeated reads that tolerate values as stale as the TTL. It costs memory and a lookup per read.
///
/// Sources: Nishtala et al. 2013, "Scaling Memcache at Facebook", section 3.2.1 (leases); Vattani, Chierichetti and Lowenstein
/// 2015, "Optimal probabilistic cache stampede prevention", section 3 (early refresh, "`XFetch`").
#[doc(alias = "LRU")]
#[derive(Clone, PartialEq, Debug)]
pub struct Cache<T> {
    settings: CacheSettings,
    entries: SortedMap<u32, Entry>,
    /// Keys in LRU order.
    lru_order: SortedMap<u64, u32>,
    access_count: u64,
    loads: SortedMap<u32, Load<T>>,
    /// The ID that the next load will get.
    next_load_id: u32,
    /// How long the last measured load of any key took.
    last_load_time: Option<Span>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
struct Entry {
    value: u32,
    /// The entry's position in the LRU order.
    lru_position: u64,
    expires_at: Instant,
    /// How long the last measured load of the key took; `None` for a value that was preloaded or written.
    load_time: Option<Span>,
}

/// A load in flight.
#[derive(Clone, PartialEq, Debug)]
struct Load<T> {
    id: u32,
    /// The start of the earliest load that is still unfinished.
    started_at: Instant,
    lease_ends_at: Instant,
    waiters: Vec<T>,
}

impl<T> Cache<T> {
    /// An empty cache.
    pub fn new(settings: CacheSettings) -> Self {
        Self {
            settings,
            entries: SortedMap::new(),
            lru_order: SortedMap::new(),
            access_count: 0,
            loads: SortedMap::new(),
            next_load_id: 0,
            last_load_time: None,
        }
    }

    /// Looks up `key` for the request `request`. `random` is a uniform random number from 0 to 1, which decides whether to refresh the entry early.
    pub fn look_up(&mut self, now: Instant, key: u32, random: f64, request: T) -> Lookup {
        if let Some(entry) = self.entries.get(&key).copied()
            && now < entry.expires_at
            && !self.refreshes_early(now, key, &entry, random)
        {
            self.touch(key);
            return Lookup::Hit(entry.value);
        }
        if let Some(load) = self.loads.get_mut(&key)
            && self.settings.coalesce
        {
            load.waiters.push(request);
            return Lookup::Wait;
        }
        self.begin_load(now, key);
        Lookup::Load
    }

    fn begin_load(&mut self, now: Instant, key: u32) {
        let load_id = self.next_load_id;
        self.next_load_id += 1;
        // If several loads of a key overlap, the load time is measured from the start of the earliest.
        if !self.is_loading(now, key) {
            let started_at = self.loads.get(&key).map_or(now, |load| load.started_at);
            let lease_ends_at = now + self.settings.lease;
            let load = Load { id: load_id, started_at, lease_ends_at, waiters: Vec::new() };
            self.loads.insert(key, load);
        }
    }

    /// True if a load of the key is in flight and its lease has not expired.
    fn is_loading(&self, now: Instant, key: u32) -> bool {
        let load = self.loads.get(&key);
        load.is_some_and(|load| now < load.lease_ends_at)
    }

    /// Decides on an early refresh, which is likelier near expiry and for slow loads. Until a load has been measured, it is assumed to take one lease.
    fn refreshes_early(&self, now: Instant, key: u32, entry: &Entry, random: f64) -> bool {
        let eagerness = self.settings.eagerness;
        let load_time = entry.load_time.or(self.last_load_time).unwrap_or(self.settings.lease);
        let lead_time_secs = || load_time.as_secs() * eagerness * -ln(1.0 - random);
        eagerness > 0.0
            && !self.is_loading(now, key)
            && lead_time_secs() >= (entry.expires_at - now).as_secs()
    }

    /// Stores a loaded value, and returns the requests that waited for it. `random` is a uniform random number from 0 to 1, used for TTL jitter.
    ///
    /// With coalescing, the value is discarded as possibly stale if the key was invalidated during the load.
    #[doc(alias = "insert")]
    pub fn keep(&mut self, now: Instant, key: u32, value: u32, random: f64) -> Vec<T> {
        let load = self.loads.remove(&key);
        if load.is_none() && self.settings.coalesce {
            return Vec::new();
        }
        let load_time = load.as_ref().map(|load| now - load.started_at);
        self.last_load_time = load_time.or(self.last_load_time);
        self.put(now, key, value, (load_time, random));
        load.map_or_else(Vec::new, |load| load.waiters)
    }

    /// Overwrites a key's value, cancels any fetch of it in flight, and returns the requests that waited for that fetch.
    ///
    /// `random` is a uniform random number from 0 to 1, used for TTL jitter.
    pub fn replace(&mut self, now: Instant, key: u32, value: u32, random: f64) -> Vec<T> {
        let waiters = self.drop(key);
        self.put(now, key, value, (None, random));
        waiters
    }

    /// Inserts an entry to pre-warm the cache. `age`, from 0 to 1, is the fraction of the entry's TTL that has already elapsed.
    pub fn preload(&mut self, now: Instant, key: u32, value: u32, age: f64) {
        let jitter = std::mem::replace(&mut self.settings.jitter, 1.0);
        self.put(now, key, value, (None, age));
        self.settings.jitter = jitter;
    }

    fn put(
        &mut self,
        now: Instant,
        key: u32,
        value: u32,
        (load_time, random): (Option<Span>, f64),
    ) {
        let expiry = |ttl: Span| now + ttl.scaled(1.0 - self.settings.jitter * random);
        let entry = Entry {
            value,
            lru_position: 0,
            expires_at: self.settings.ttl.map_or(Instant::NEVER, expiry),
            load_time: load_time.or_else(|| self.entries.get(&key)?.load_time),
        };
        if let Some(old) = self.entries.insert(key, entry) {
            self.lru_order.remove(&old.lru_position);
        }
        self.touch(key);
        while self.entries.len() > self.settings.capacity as usize {
            if let Some((_, oldest)) = self.lru_order.pop_first() {
                self.entries.remove(&oldest);
            }
        }
    }

    /// Marks a key as the most recently used.
    fn touch(&mut self, key: u32) {
        self.access_count += 1;
        if let Some(entry) = self.entries.get_mut(&key) {
            self.lru_order.remove(&entry.lru_position);
            entry.lru_position = self.access_count;
            self.lru_order.insert(self.access_count, key);
        }
    }

    /// Invalidates a key, and cancels any fetch of it in flight, whose result may be stale. Returns the requests that waited for that fetch.
    #[doc(alias = "invalidate")]
    pub fn drop(&mut self, key: u32) -> Vec<T> {
        if let Some(entry) = self.entries.remove(&key) {
            self.lru_order.remove(&entry.lru_position);
        }
        self.give_up_load(key)
    }

    /// The ID of the in-flight load (fetch from the backing store) of `key`, if any.
    pub fn load(&self, key: u32) -> Option<u32> {
        self.loads.get(&key).map(|load| load.id)
    }

    /// Abandons the in-flight load (fetch from the backing store) of `key`, and returns the requests that waited for it.
    pub fn give_up_load(&mut self, key: u32) -> Vec<T> {
        let load = self.loads.remove(&key);
        load.map_or_else(Vec::new, |load| load.waiters)
    }

    /// Removes all cached entries. Fetches in flight and their waiting requests are unaffected.
    pub fn flush(&mut self) {
        self.entries.clear();
        self.lru_order.clear();
    }

    /// Replaces the settings.
    pub fn configure(&mut self, settings: CacheSettings) {
        self.settings = settings;
    }

    /// The current settings.
    pub fn settings(&self) -> &CacheSettings {
        &self.settings
    }

    /// Number of cached entries, including expired ones that have not been evicted.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// True if the cache has no entries.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BASE_SETTINGS: CacheSettings = CacheSettings {
        capacity: 2,
        ttl: Some(Span(100)),
        jitter: 0.0,
        coalesce: false,
        lease: Span(50),
        eagerness: 0.0,
    };

    fn at(nanos: u64) -> Instant {
        Instant(nanos)
    }

    /// Creates a cache in which key 1 has the value 7, from a load that ran from time 0 to time 10.
    fn warm_cache(settings: CacheSettings) -> Cache<char> {
        let mut cache = Cache::new(settings);
        assert_eq!(cache.look_up(at(0), 1, 0.5, 'a'), Lookup::Load);
        assert_eq!(cache.keep(at(10), 1, 7, 0.5), []);
        cache
    }

    #[test]
    fn a_value_hits_until_its_ttl_expires() {
        let mut cache = warm_cache(BASE_SETTINGS);
        assert_eq!(cache.look_up(at(109), 1, 0.5, 'b'), Lookup::Hit(7));
        assert_eq!(cache.look_up(at(110), 1, 0.5, 'b'), Lookup::Load);
        let no_expiry = CacheSettings { ttl: None, ..BASE_SETTINGS };
        assert_eq!(warm_cache(no_expiry).look_up(at(1 << 60), 1, 0.5, 'b'), Lookup::Hit(7));
    }

    #[test]
    fn the_least_recently_used_key_is_evicted() {
        let mut cache = warm_cache(BASE_SETTINGS);
        cache.keep(at(11), 2, 8, 0.5);
        cache.look_up(at(12), 1, 0.5, 'b');
        cache.keep(at(13), 3, 9, 0.5);
        assert_eq!(cache.len(), 2);
        let lookups = [1, 2, 3].map(|key| cache.look_up(at(14), key, 0.5, 'b'));
        assert_eq!(lookups, [Lookup::Hit(7), Lookup::Load, Lookup::Hit(9)]);
    }

    #[test]
    fn jitter_shortens_the_time_to_live() {
        let jittered = CacheSettings { jitter: 0.4, ..BASE_SETTINGS };
        let mut cache = warm_cache(jittered);
        assert_eq!(cache.look_up(at(89), 1, 0.5, 'b'), Lookup::Hit(7));
        assert_eq!(cache.look_up(at(90), 1, 0.5, 'b'), Lookup::Load);
    }

    #[test]
    fn concurrent_misses_share_one_load_if_coalescing_is_enabled() {
        let coalescing = CacheSettings { coalesce: true, ..BASE_SETTINGS };
        let mut cache = Cache::new(coalescing);
        assert_eq!(cache.look_up(at(0), 1, 0.5, 'a'), Lookup::Load);
        assert_eq!(cache.look_up(at(1), 1, 0.5, 'b'), Lookup::Wait);
        assert_eq!(cache.keep(at(2), 1, 7, 0.5), ['b']);
        let mut cache = Cache::new(BASE_SETTINGS);
        assert_eq!(cache.look_up(at(0), 1, 0.5, 'a'), Lookup::Load);
        assert_eq!(cache.look_up(at(1), 1, 0.5, 'b'), Lookup::Load);
    }

    #[test]
    fn a_key_invalidated_during_its_load_is_not_cached() {
        let coalescing = CacheSettings { coalesce: true, ..BASE_SETTINGS };
        for (settings, expected) in [(coalescing, Lookup::Load), (BASE_SETTINGS, Lookup::Hit(7))] {
            let mut cache = Cache::new(settings);
            cache.look_up(at(0), 1, 0.5, 'a');
            cache.drop(1);
            cache.keep(at(2), 1, 7, 0.5);
            assert_eq!(cache.look_up(at(3), 1, 0.5, 'b'), expected);
        }
    }

    #[test]
    fn an_abandoned_load_releases_its_waiters() {
        let mut cache = Cache::new(CacheSettings { coalesce: true, ..BASE_SETTINGS });
        cache.look_up(at(0), 1, 0.5, 'a');
        cache.look_up(at(1), 1, 0.5, 'b');
        assert_eq!(cache.load(1), Some(0));
        assert_eq!(cache.give_up_load(1), ['b']);
        assert_eq!((cache.load(1), cache.look_up(at(2), 1, 0.5, 'b')), (None, Lookup::Load));
        assert_eq!(cache.load(1), Some(1));
    }

    #[test]
    fn one_request_refreshes_early_while_the_others_hit() {
        let early_refresh = CacheSettings { eagerness: 1.0, ..BASE_SETTINGS };
        let mut cache = warm_cache(early_refresh);
        // The load took 10 and the TTL has 20 left, so a draw above 1 - e^-2 triggers a refresh.
        assert_eq!(cache.look_up(at(90), 1, 0.86, 'b'), Lookup::Hit(7));
        assert_eq!(cache.look_up(at(90), 1, 0.87, 'b'), Lookup::Load);
        assert_eq!(cache.look_up(at(91), 1, 0.99, 'c'), Lookup::Hit(7));
        cache.keep(at(95), 1, 8, 0.5);
        assert_eq!(cache.look_up(at(180), 1, 0.5, 'd'), Lookup::Hit(8));
    }

    #[test]
    fn a_preloaded_entry_and_one_that_a_stampede_has_rewritten_are_refreshed_early() {
        let mut cache = Cache::new(CacheSettings { eagerness: 1.0, ..BASE_SETTINGS });
        cache.preload(at(0), 1, 7, 0.0);
        assert_eq!(cache.look_up(at(90), 1, 0.5, 'a'), Lookup::Load);
        cache.keep(at(100), 1, 8, 0.5);
        cache.keep(at(100), 1, 8, 0.5);
        assert_eq!(cache.look_up(at(180), 1, 0.86, 'b'), Lookup::Hit(8));
        assert_eq!(cache.look_up(at(180), 1, 0.87, 'b'), Lookup::Load);
    }

    #[test]
    fn a_replaced_value_is_visible_immediately() {
        let mut cache = warm_cache(BASE_SETTINGS);
        assert_eq!(cache.replace(at(20), 1, 8, 0.5), []);
        assert_eq!(cache.look_up(at(21), 1, 0.5, 'b'), Lookup::Hit(8));
        cache.flush();
        assert!(cache.is_empty());
        assert_eq!(cache.look_up(at(22), 1, 0.5, 'b'), Lookup::Load);
    }
}
