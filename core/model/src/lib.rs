//! Netsplit scenarios: node kinds, call policies, the planner, metrics, verdicts and the labs.
//!
//! | modules | contents |
//! |---|---|
//! | [`scenario`] | the JSON document and its typed form |
//! | [`node_kinds`], [`stores`], [`policies`] | one folder for each node kind, replication mode and call policy |
//! | [`planner`] | validates a scenario and compiles it to a plan |
//! | [`runner`] | plans, simulates and evaluates in one call |
//! | [`evaluation`] | computes metrics, charts and verdicts from a recording |
//! | `assumptions` | the guesses that a result depends on |
//! | [`replay`] | reconstructs the state at any instant of a recording |
//! | [`figures`] | extracts the state of one mechanism, such as a hash ring, for drawing |
//! | [`presets`], [`link`] | the labs (`core/model/presets`) and shareable links |
//!
//! This crate has the labs and links, and is a facade over the internal crates `netsplit-scenario` and `netsplit-replay`.
//! It handles one run at a time. It does not know experiments over many runs, other tools' formats, or any user interface.
//!
//! # Example
//!
//! In the first lab a replica crashes. One retry hides the crash from the users.
//!
//! ```
//! use netsplit_model::{presets, runner, scenario};
//!
//! let mut document = presets::named("start")?.document();
//! let without_retry = runner::summarise(&document, 1)?;
//! scenario::apply(&mut document, "attempts", "2")?;
//! let with_retry = runner::summarise(&document, 1)?;
//!
//! let [before, after] = [without_retry, with_retry].map(|summary| summary.metric("availability")?.value);
//! assert!(before.is_some_and(|ratio| ratio < 0.99));
//! assert!(after.is_some_and(|ratio| ratio > 0.99));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

#[doc(hidden)]
pub mod assumptions;
#[doc(hidden)]
pub mod internal;
pub mod link;
mod merge;
mod path_control;
pub mod planner;
pub mod presets;
pub mod scenario;
mod story;
mod subject;
mod view;

#[doc(inline)]
pub use netsplit_replay::{figures, replay};
#[doc(inline)]
pub use netsplit_scenario::{evaluation, node_kinds, policies, runner, stores};
