//! An ordered map and set that generate little code.
//!
//! The standard B-tree compiles to about 8 KB for each key and value type, and the simulator has hundreds of them. These types keep the
//! B-tree's interface, iteration order, hash and serialised form, but store sorted vectors.

mod entry;
mod iter;
mod map;
mod set;
#[cfg(test)]
mod tests;
mod traits;

pub use entry::{Entry, OccupiedEntry, VacantEntry};
pub use map::SortedMap;
pub use set::SortedSet;
