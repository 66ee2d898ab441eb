//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use netsplit_replay::internal::{drawing, opening_figure};
pub use netsplit_scenario::internal::*;
