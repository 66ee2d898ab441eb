//! Netsplit scenarios: node kinds, call policies, the planner, metrics, verdicts and the labs.

#[doc(hidden)]
mod deprecated;

pub mod evaluation;
pub mod link;
pub mod node_kinds;
pub mod planner;
pub mod policies;
pub mod presets;
pub mod replay;
pub mod runner;
pub mod scenario;
pub mod stores;
