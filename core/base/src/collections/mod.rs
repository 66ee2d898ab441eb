//! An ordered map and set that generate little code, and hash tables and a vector by id for hot paths.
//!
//! The standard B-tree compiles to about 8 KB for each key and value type, and the simulator has hundreds of them. These types keep the
//! B-tree's interface, iteration order, hash and serialised form, but store sorted vectors.

mod entry;
mod id_map;
mod iter;
mod map;
mod set;
#[cfg(test)]
mod tests;
mod traits;

pub use entry::{Entry, OccupiedEntry, VacantEntry};
pub use id_map::IdMap;
pub use map::SortedMap;
pub use set::SortedSet;

/// A hash map with a fixed hasher, for lookups on hot paths. Its order differs between platforms, so never iterate over it.
pub type UnorderedMap<K, V> = rustc_hash::FxHashMap<K, V>;

/// The set that matches [`UnorderedMap`].
pub type UnorderedSet<T> = rustc_hash::FxHashSet<T>;

/// Builds a standard B-tree or a JSON object by insertion. Unlike `collect`, this does not compile a sort for each iterator type.
pub fn collect_map<M: Default + Extend<(K, V)>, K, V>(
    entries: impl IntoIterator<Item = (K, V)>,
) -> M {
    let mut map = M::default();
    map.extend(entries);
    map
}
