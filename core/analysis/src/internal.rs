//! Items that only other Netsplit crates need. They are no API, and any release may change them.

pub use crate::experiment::claims::run_claims;
pub use crate::experiment::diagnosis::{Diagnosis, unset_defaults};
pub use crate::guidance::stress::experiments::without_incidents;
pub use crate::views::why::callouts::measure_causes;
pub use crate::views::why::change::{Attribution, Change, ChangeStudy, Profile, Profiler, Scope};
