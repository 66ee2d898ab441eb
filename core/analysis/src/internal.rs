//! Items that only other Netsplit crates need. They are not part of the public API and may change in any release.

pub use crate::experiment::claims::run_claims;
pub use crate::experiment::diagnosis::{
    Diagnosis, ResultCauses, run_design_with_caveats, unset_defaults,
};
pub use crate::guidance::simulator::run_job_with_caveats;
pub use crate::guidance::stress::experiments::without_incidents;
pub use crate::views::why::callouts::measure_causes;
pub use crate::views::why::change::{
    Attribution, CauseChain, CausePart, Change, ChangeStudy, DOMINANT_RATIO, Profile, Profiler,
    Scope,
};
