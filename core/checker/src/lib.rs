//! Checks recorded histories for linearizability, isolation anomalies and session guarantees.

#[doc(hidden)]
mod deprecated;

pub mod history;
pub mod verdicts;
