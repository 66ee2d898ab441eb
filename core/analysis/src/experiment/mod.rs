//! Experiments: single runs, comparisons over many seeds, parameter sweeps, optimization, fault search, and checks of a lab's claims.
//!
//! | files | job |
//! |---|---|
//! | `trial`, `violated`, `inconclusive`, `chance` | the runs that an experiment asks for, their outcomes, and confidence intervals |
//! | `seeds`, `sweep`, `space`, `optimize` | one or two designs on many seeds, parameter grids, and the cheapest passing design |
//! | `store` | recent runs, kept for the page and for explanations |
//! | `activity` | whether a changed policy could act in a known run |
//! | `backlog` | queues and consumer lag that keep growing |
//! | `search`, `applicable_faults` | fault search and shrinking |
//! | `why`, `inevitable`, `request_goal` | explanations of a latency or a failure |
//! | `claims`, `improvement`, `tries`, `lint`, `leftovers` | checks of a lab or a scenario |
//! | `challenge` | the grade of a solution |

pub mod activity;
mod applicable_faults;
pub mod causality;
pub mod challenge;
pub(crate) mod claims;
pub(crate) mod diagnosis;
mod first_trace;
mod improvement;
mod inconclusive;
mod leftovers;
mod lint;
pub mod lower_bounds;
pub mod optimize;
pub mod other_seeds;
mod probability;
mod request_goal;
pub mod search;
pub mod seeds;
pub mod space;
pub mod store;
pub mod sweep;
#[cfg(test)]
mod tests;
mod traced_rerun;
mod trial;
mod tries;
mod violated;

pub use applicable_faults::applicable_faults;
use claims::validate_claims;
pub use claims::{ClaimGroup, ClaimResult, ClaimRun, claim_results, run_claims};
pub use inconclusive::{Inconclusive, InconclusiveCause, InconclusiveCount, InconclusiveRuns};
pub(crate) use leftovers::{drop_dangling_items, drop_unplannable_items};
pub use lint::lint;
#[cfg(test)]
use netsplit_scenario::runner::record;
#[cfg(test)]
use netsplit_scenario::runner::{Run, evaluate_recording, plan, run};
pub use probability::Probability;
pub use request_goal::RequestGoal;
pub(crate) use traced_rerun::Tracer;
pub use traced_rerun::{TracedRerun, explain, latency_breakdown, waterfall};
pub use trial::{Experiment, Reseed, Trial, TrialId, TrialResult};
pub use tries::validate_tries;
