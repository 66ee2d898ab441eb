//! The shard directory and live key migration.

use netsplit_base::collections::SortedMap;
use std::collections::VecDeque;

/// The migration of one key. `from` equals `to` if the key no longer needs to move.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Migration {
    /// The key being migrated.
    pub key: u32,
    /// The source shard.
    pub from: u16,
    /// The destination shard.
    pub to: u16,
}

/// The result of a directory lookup.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DirectoryLookup {
    /// Send the request to this shard, and call [`Directory::done`] when it ends.
    At(u16),
    /// The key is migrating, so the request is queued.
    Waits,
    /// There is no such key.
    Unknown,
}

/// A shard directory, which routes requests by key and migrates keys between shards. `T` identifies a waiting request.
///
/// ```text
/// request     ask --> At(shard) --> done
///                 --> Waits, while the key migrates
/// migration   want --> choose: block new requests --> drain --> copy --> arrive: release the waiting requests
/// ```
///
/// A key lives on one shard at a time. Its reads and writes are blocked while it is copied, so no write is lost or reordered. Other keys
/// are unaffected, so a request waits for one key's migration at most.
///
/// The directory is a central component. A copy that timed out may still reach the new shard later; the key stays on its old shard, and is
/// migrated again.
///
/// Source: Das et al. 2010, "`G-Store`", section 4 (ownership of single keys that is handed over); Kleppmann 2017, "Designing
/// Data-Intensive Applications", chapter 6, "Rebalancing partitions" and "Request routing".
#[doc(alias = "resharding")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Directory<T> {
    /// The shard of each key.
    shard_by_key: Vec<u16>,
    /// The target shard of each key.
    target_shards: Vec<u16>,
    /// Keys waiting to migrate.
    migration_queue: VecDeque<u32>,
    /// Keys with requests in flight or a migration in progress.
    active_keys: SortedMap<u32, ActiveKey<T>>,
    /// Number of keys being migrated.
    migrating_count: u32,
    /// Number of keys of each shard.
    keys_per_shard: Vec<u32>,
}

/// The requests and migration state of an active key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct ActiveKey<T> {
    /// Number of requests in flight.
    in_flight: u32,
    /// True if the key is draining or being copied.
    is_migrating: bool,
    waiters: Vec<T>,
}

impl<T> Default for ActiveKey<T> {
    fn default() -> Self {
        Self { in_flight: 0, is_migrating: false, waiters: Vec::new() }
    }
}

impl<T> Directory<T> {
    /// Creates a directory in which key `k` is on shard `places[k]`.
    pub fn new(places: Vec<u16>) -> Self {
        let shard_count = places.iter().max().map_or(0, |max_shard| *max_shard as usize + 1);
        let mut keys_per_shard = vec![0; shard_count];
        for shard in &places {
            keys_per_shard[*shard as usize] += 1;
        }
        Self {
            target_shards: places.clone(),
            shard_by_key: places,
            migration_queue: VecDeque::new(),
            active_keys: SortedMap::new(),
            migrating_count: 0,
            keys_per_shard,
        }
    }

    /// Sets the target shard of each key `k` to `places[k]`, and queues the necessary migrations.
    pub fn want(&mut self, places: Vec<u16>) {
        self.target_shards = places;
        let all_keys = 0..self.shard_by_key.len() as u32;
        let misplaced = all_keys.filter(|key| self.is_misplaced(*key) && !self.is_migrating(*key));
        self.migration_queue = misplaced.collect();
    }

    /// Routes a request for a key, or queues it if the key is migrating.
    pub fn ask(&mut self, key: u32, request: T) -> DirectoryLookup {
        let Some(shard) = self.shard_by_key.get(key as usize) else {
            return DirectoryLookup::Unknown;
        };
        let active_key = self.active_keys.entry(key).or_default();
        if active_key.is_migrating {
            active_key.waiters.push(request);
            return DirectoryLookup::Waits;
        }
        active_key.in_flight += 1;
        DirectoryLookup::At(*shard)
    }

    /// Records the end of a request for `key`. If a migration was waiting for the key's last request in flight, returns that migration, which
    /// can now proceed.
    pub fn done(&mut self, key: u32) -> Option<Migration> {
        let active_key = self.active_keys.get_mut(&key)?;
        active_key.in_flight = active_key.in_flight.saturating_sub(1);
        let is_drained = active_key.in_flight == 0;
        let is_moving = active_key.is_migrating;
        if is_drained && !is_moving {
            self.active_keys.remove(&key);
        }
        (is_drained && is_moving).then(|| self.migration(key))
    }

    /// Starts the next queued migration by blocking new requests for its key. Returns the migration if the key can be copied immediately.
    ///
    /// Returns `None` if no migration is queued, or if the key has requests in flight. In the latter case, [`Directory::done`] returns the
    /// migration when the last request ends.
    pub fn choose(&mut self) -> Option<Migration> {
        let key = self.migration_queue.pop_front()?;
        let active_key = self.active_keys.entry(key).or_default();
        active_key.is_migrating = true;
        self.migrating_count += 1;
        (active_key.in_flight == 0).then(|| self.migration(key))
    }

    /// Completes a migration. Returns the requests that waited for it.
    pub fn arrive(&mut self, arrived: Migration) -> Vec<T> {
        let Migration { key, from, to } = arrived;
        self.shard_by_key[key as usize] = to;
        self.keys_per_shard[from as usize] -= 1;
        if self.keys_per_shard.len() <= to as usize {
            self.keys_per_shard.resize(to as usize + 1, 0);
        }
        self.keys_per_shard[to as usize] += 1;
        self.end_move(key)
    }

    /// Aborts a key's migration, and queues it for a retry. Returns the requests that waited for it.
    pub fn stay(&mut self, key: u32) -> Vec<T> {
        self.end_move(key)
    }

    /// Blocks new requests for a key that another router is migrating. Returns true if the key has no requests in flight;
    /// otherwise [`Directory::done`] returns a [`Migration`] when the last one ends.
    pub fn freeze(&mut self, key: u32) -> bool {
        let active_key = self.active_keys.entry(key).or_default();
        self.migrating_count += u32::from(!std::mem::replace(&mut active_key.is_migrating, true));
        active_key.in_flight == 0
    }

    /// Unblocks a key after [`Self::freeze`], and records that it is now on `shard`, which may be its old shard. Returns the queued requests.
    pub fn thaw(&mut self, key: u32, shard: u16) -> Vec<T> {
        self.target_shards[key as usize] = shard;
        self.arrive(self.migration(key))
    }

    /// True if any key is waiting to migrate.
    pub fn is_unsettled(&self) -> bool {
        !self.migration_queue.is_empty()
    }

    /// The shards that have keys.
    pub fn shards(&self) -> impl Iterator<Item = u16> + '_ {
        let counts = (0..).zip(&self.keys_per_shard);
        counts.filter(|(_, count)| **count > 0).map(|(shard, _)| shard)
    }

    /// Number of keys that are migrating or waiting to migrate.
    pub fn misplaced(&self) -> u32 {
        self.migration_queue.len() as u32 + self.migrating_count
    }

    fn end_move(&mut self, key: u32) -> Vec<T> {
        self.migrating_count -= 1;
        let active_key = self.active_keys.remove(&key);
        if self.is_misplaced(key) {
            self.migration_queue.push_back(key);
        }
        let active_key = active_key.unwrap_or_default();
        // A freeze can end before the key has drained.
        if active_key.in_flight > 0 {
            self.active_keys.entry(key).or_default().in_flight = active_key.in_flight;
        }
        active_key.waiters
    }

    fn migration(&self, key: u32) -> Migration {
        Migration {
            key,
            from: self.shard_by_key[key as usize],
            to: self.target_shards[key as usize],
        }
    }

    fn is_misplaced(&self, key: u32) -> bool {
        self.shard_by_key[key as usize] != self.target_shards[key as usize]
    }

    fn is_migrating(&self, key: u32) -> bool {
        self.active_keys.get(&key).is_some_and(|active_key| active_key.is_migrating)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn migration(key: u32, from: u16, to: u16) -> Migration {
        Migration { key, from, to }
    }

    #[test]
    fn a_key_migrates_once_it_has_drained() {
        let mut directory = Directory::new(vec![0, 0]);
        assert_eq!(directory.ask(1, 'a'), DirectoryLookup::At(0));
        directory.want(vec![0, 2]);
        assert_eq!(directory.misplaced(), 1);
        assert_eq!(directory.choose(), None, "a is still there");
        assert_eq!(directory.ask(1, 'b'), DirectoryLookup::Waits);
        assert_eq!(directory.ask(0, 'c'), DirectoryLookup::At(0), "other keys do not wait");
        assert_eq!(directory.done(1), Some(migration(1, 0, 2)));
        assert_eq!(directory.arrive(migration(1, 0, 2)), ['b']);
        assert_eq!(directory.ask(1, 'b'), DirectoryLookup::At(2));
        assert!(!directory.is_unsettled());
        assert_eq!(directory.misplaced(), 0);
        assert_eq!(directory.shards().collect::<Vec<_>>(), [0, 2]);
    }

    #[test]
    fn a_failed_copy_leaves_the_key_in_place_and_is_retried() {
        let mut directory = Directory::new(vec![0]);
        directory.want(vec![1]);
        assert_eq!(directory.choose(), Some(migration(0, 0, 1)));
        assert_eq!(directory.ask(0, 'a'), DirectoryLookup::Waits);
        assert_eq!(directory.stay(0), ['a']);
        assert_eq!(directory.ask(0, 'a'), DirectoryLookup::At(0));
        assert_eq!(directory.choose(), None);
        assert_eq!(directory.done(0), Some(migration(0, 0, 1)));
    }

    #[test]
    fn a_key_follows_a_placement_that_changes_during_its_migration() {
        let mut directory = Directory::<char>::new(vec![0]);
        directory.want(vec![1]);
        let first_move = directory.choose().expect("it has to move");
        directory.want(vec![2]);
        assert!(!directory.is_unsettled(), "it is on its way already");
        directory.arrive(first_move);
        assert_eq!(directory.choose(), Some(migration(0, 1, 2)));
    }

    #[test]
    fn the_directory_has_the_configured_number_of_keys() {
        assert_eq!(Directory::new(vec![0]).ask(1, 'a'), DirectoryLookup::Unknown);
    }

    /// Explores every order of events for one key, two shards and three requests.
    ///
    /// No request is admitted while the key is copied, so two shards never serve it at once. Every waiting request is resumed.
    #[test]
    fn no_request_uses_a_key_during_its_copy_in_any_interleaving() {
        let start = World {
            directory: Directory::new(vec![0]),
            to_come: 3,
            request_shards: Vec::new(),
            active_move: None,
            changes_left: 2,
        };
        let mut seen = BTreeSet::new();
        let mut frontier = vec![start];
        let mut terminal_states = 0;
        while let Some(world) = frontier.pop() {
            if !seen.insert(format!("{world:?}")) {
                continue;
            }
            let successors = world.successors();
            if successors.is_empty() {
                terminal_states += 1;
                assert!(world.directory.active_keys.is_empty(), "{world:?}");
                assert_eq!(world.directory.shard_by_key, world.directory.target_shards);
            }
            frontier.extend(successors);
        }
        assert!(seen.len() > 100 && terminal_states > 0, "{} states", seen.len());
    }

    #[derive(Clone, Debug)]
    struct World {
        directory: Directory<u32>,
        /// Number of requests that have not arrived yet.
        to_come: u32,
        /// The shard of each request in flight.
        request_shards: Vec<u16>,
        active_move: Option<Migration>,
        /// Number of times that the placement may still change.
        changes_left: u32,
    }

    impl World {
        fn route_request(&mut self, request: u32) {
            if let DirectoryLookup::At(shard) = self.directory.ask(0, request) {
                self.request_shards.push(shard);
            }
            self.assert_invariants();
        }

        fn begin_move(&mut self, ready_move: Option<Migration>) {
            if ready_move.is_some() {
                assert_eq!(self.active_move, None, "one copy at a time");
                self.active_move = ready_move;
            }
            self.assert_invariants();
        }

        fn assert_invariants(&self) {
            assert!(self.active_move.is_none() || self.request_shards.is_empty(), "{self:?}");
            assert!(
                self.request_shards.iter().all(|shard| *shard == self.directory.shard_by_key[0])
            );
        }

        /// Every state that may follow.
        fn successors(&self) -> Vec<Self> {
            let mut successors = Vec::new();
            let mut add_successor = |is_enabled: bool, act: &dyn Fn(&mut Self)| {
                if is_enabled {
                    let mut world = self.clone();
                    act(&mut world);
                    successors.push(world);
                }
            };
            add_successor(self.to_come > 0, &|world| {
                world.to_come -= 1;
                world.route_request(world.to_come);
            });
            add_successor(!self.request_shards.is_empty(), &|world| {
                world.request_shards.pop();
                let ready_move = world.directory.done(0);
                world.begin_move(ready_move);
            });
            add_successor(self.changes_left > 0, &|world| {
                world.changes_left -= 1;
                let other_shard = 1 - world.directory.target_shards[0];
                world.directory.want(vec![other_shard]);
            });
            add_successor(self.directory.is_unsettled(), &|world| {
                let ready_move = world.directory.choose();
                world.begin_move(ready_move);
            });
            for copy_succeeds in [true, false] {
                // Bound the failures, because a copy that always fails never ends.
                let can_finish = self.active_move.is_some() && (copy_succeeds || self.to_come > 0);
                add_successor(can_finish, &|world| {
                    let Some(current_move) = world.active_move.take() else {
                        return;
                    };
                    let waiting = if copy_succeeds {
                        world.directory.arrive(current_move)
                    } else {
                        world.directory.stay(0)
                    };
                    for request in waiting {
                        world.route_request(request);
                    }
                });
            }
            successors
        }
    }
}
