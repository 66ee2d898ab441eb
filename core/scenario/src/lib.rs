//! Netsplit scenarios: node kinds, call policies, the planner, metrics and verdicts.
//!
//! The modules follow the data flow, and each imports only from those after it:
//!
//! | modules | contents |
//! |---|---|
//! | [`editing`], `challenge` | changes that need the whole model to be validated |
//! | [`runner`] | plans, simulates and evaluates in one call |
//! | [`evaluation`] | computes metrics, charts and verdicts from a recording |
//! | `assumptions` | the guesses that a result depends on |
//! | [`planner`] | validates a scenario and compiles it to a plan |
//! | [`node_kinds`], [`stores`], [`policies`] | one folder for each node kind, replication mode and call policy |
//! | `results` | the family, harm and kind of each metric and verdict |
//! | `cause` | the typed cause of a harm |
//! | `sentence` | prose as typed pieces, and its renderer |
//! | `badge` | the letters that mark processes and calls in a frame |
//! | `violations` | the number of violations that each check finds |
//! | `censoring` | durations that the end of a run cuts off |
//! | [`scenario`] | the JSON document and its typed form, which includes the `params` of those folders |

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod assumptions;
pub mod cause;
pub mod censoring;
pub mod challenge;
pub mod editing;
pub mod evaluation;
pub mod node_kinds;
pub mod planner;
pub mod policies;
pub mod results;
pub mod runner;
pub mod scenario;
pub mod sentence;
pub mod stores;
mod violations;
