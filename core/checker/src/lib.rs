//! Checks recorded histories for linearizability, isolation anomalies and session guarantees.
//!
//! | module | contents |
//! |---|---|
//! | [`history`] | the history model, and parsers for JSON, EDN and `jepsen.log` |
//! | [`verdicts`] | the checkers; [`verdicts::checker::check`] parses a file and selects the checker for it |
//!
//! A check passes, fails or is inconclusive ([`CheckOutcome`]). A search that exhausts its step budget is inconclusive, never a pass. Invalid
//! input returns an [`Issue`] with the line number.
//!
//! This crate does not depend on the simulator: a history may come from any system.
//!
//! # Example
//!
//! A read that starts after a write has completed must not return the previous value.
//!
//! ```
//! use netsplit_checker::verdicts::checker::{CheckOptions, check};
//! use netsplit_checker::CheckOutcome;
//!
//! let stale_read = "
//!     {:process 0, :type :invoke, :f :write, :value 1}
//!     {:process 0, :type :ok,     :f :write, :value 1}
//!     {:process 0, :type :invoke, :f :write, :value 2}
//!     {:process 0, :type :ok,     :f :write, :value 2}
//!     {:process 1, :type :invoke, :f :read,  :value nil}
//!     {:process 1, :type :ok,     :f :read,  :value 1}";
//!
//! let report = check(stale_read.as_bytes(), &CheckOptions::default(), None, |_| {})?;
//! assert_eq!(report.judged.holds(), CheckOutcome::No);
//! # Ok::<(), netsplit_checker::Issue>(())
//! ```

// `forbid` stops any module from overriding the determinism lints in `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

#[cfg(test)]
#[path = "../../../tests/sample.rs"]
mod sample;

#[cfg(test)]
#[path = "../../../tests/shared_data.rs"]
mod shared_data;

pub mod history;
pub mod verdicts;

#[doc(inline)]
pub use netsplit_base::params::Issue;
#[doc(inline)]
pub use netsplit_base::summary::{CheckOutcome, Evidence, Verdict};
