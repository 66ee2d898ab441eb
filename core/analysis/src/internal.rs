//! Items that only other Netsplit crates need. They are not part of the public API and may change in any release.

pub use crate::diagnosis::answer::{
    Answer, Diagnosis, EXPERIMENT_EVENT_BUDGET, MAX_EVENTS_TO_TRACE, default_caveats,
    unset_defaults,
};
pub use crate::diagnosis::cause::callouts::measure_causes;
pub use crate::diagnosis::cause::change::{
    Attribution, CauseChain, Change, ChangeStudy, MAX_SEEDS, MAX_STATEMENT_WORDS, Profile,
    Profiler, Scope, first_that_fits, fits_statement,
};
pub use crate::diagnosis::fix::mechanisms::mechanism_settings;
pub use crate::diagnosis::fix::words::{Fix, Remedy};
pub use crate::diagnosis::review::{Impact, MeasuredHarm, Review, ReviewJob};
pub use crate::diagnosis::sliced::{DiagnosisJob, RunDiagnosis};
pub use crate::diagnosis::trigger::Triggers;
pub use crate::distinct::distinct;
pub use crate::experiment::claims::run_claims;
pub use crate::experiment::lower_bounds::{LowerBounds, is_mean_lower_bound};
pub use crate::experiment::store::{
    Detail, Picture, PlannedRun, RecordedRun, RunKey, RunStore, StoredRun, View,
};
pub use crate::guidance::stress::experiments::without_incidents;
pub use crate::guidance::stress::finding::finding_cause;
