//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use crate::experiment::claims::run_claims;
pub use crate::views::why::callouts::measure_causes;
pub use crate::views::why::change::{Attribution, Change, ChangeStudy, Profile, Profiler, Scope};
