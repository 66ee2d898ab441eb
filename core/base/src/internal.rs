//! Items that only other Netsplit crates need. They are not public API, and any release may change them.

pub use crate::caveat::{Caveat, CaveatCode};
pub use crate::collections::{
    Entry, OccupiedEntry, SortedMap, SortedSet, VacantEntry, collect_map,
};
pub use crate::csv::csv_cell;
pub use crate::lanes::Lanes;
pub use crate::params::example::{open_declared, open_tagged};
pub use crate::params::suggestion::{MAX_LISTED_NAMES, NameSource, nearest_key};
pub use crate::result_names::{
    COMPARISON_SIGNS, names_verdict, result_id, result_names, split_metric_id,
};

/// True if all samples are equal.
pub fn is_constant(sampler: &crate::random::Sampler) -> bool {
    sampler.constant.is_some()
}
