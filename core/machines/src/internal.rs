//! Items that only other Netsplit crates need. They are not public API, and any release may change them.

pub use crate::replication::quorum::coordinator::{is_coordinating, seed_read_routing};
