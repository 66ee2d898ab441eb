//! Design guidance for any scenario: an advisor that finds weaknesses, and a questionnaire that generates a starting design.
//!
//! Advice is verified by simulation: a fix is offered only after it is compared with the original design on the same seeds. The simulator caches these
//! runs.

pub mod advisor;
pub(crate) mod assessment;
mod design;
mod difference;
mod fix;
pub mod guide;
mod measurements;
mod needs;
pub(crate) mod regressions;
pub(crate) mod run_job;
pub(crate) mod simulator;

pub use crate::diagnosis::failure::{Failure, diagnose};
pub use assessment::{Assessment, Rating, assess, ranked};
pub use design::design;
pub use difference::{Difference, FixTrial, affordable_seeds};
pub use fix::{FixReport, fix};
pub use run_job::{RunJob, RunOutcome};
pub use simulator::Simulator;
