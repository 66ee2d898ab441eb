//! Checks recorded histories for linearizability, isolation anomalies and session guarantees.

#[doc(hidden)]
mod deprecated;
#[cfg(test)]
#[path = "../../../tests/shared_data.rs"]
mod shared_data;

pub mod history;
pub mod verdicts;
