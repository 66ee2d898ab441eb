//! The labs of Netsplit, and the links that share a scenario.
//!
//! [`presets`] has the labs of `core/labs/presets`. [`link`] reads and writes links, and [`view`] is the part of a link that says what is on screen.
//!
//! The folder `tests` also tests `netsplit-scenario` and `netsplit-replay`, so that those crates are compiled once.
//!
//! # Example
//!
//! In the first lab a replica crashes. One retry hides the crash from the users.
//!
//! ```
//! use netsplit_labs::presets;
//! use netsplit_scenario::{editing, runner};
//!
//! let mut document = presets::named("start")?.document();
//! let without_retry = runner::summarise(&document, 1)?;
//! editing::apply(&mut document, "attempts", "2")?;
//! let with_retry = runner::summarise(&document, 1)?;
//!
//! let [before, after] = [without_retry, with_retry].map(|summary| summary.metric("availability")?.value);
//! assert!(before.is_some_and(|ratio| ratio < 0.99));
//! assert!(after.is_some_and(|ratio| ratio > 0.99));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod link;
pub mod merge;
pub mod path_control;
pub mod presets;
pub mod story;
pub mod subject;
pub mod view;
