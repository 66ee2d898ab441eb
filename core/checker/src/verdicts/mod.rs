//! Standalone history checkers. A history may come from a simulated run or from a real system.
//!
//! | module | contents |
//! |---|---|
//! | [`checker`] | the entry point: parses a history and runs the checker that its operations need |
//! | [`linearizability`] | exact linearizability checking |
//! | [`guarantees`] | sequential consistency, causal consistency and the session guarantees |
//! | [`isolation`] | transaction isolation anomalies, from Adya's dependency graph |
//! | [`workloads`] | Jepsen's sets, counters, banks, queues and transactions |
//! | [`evidence`] | the operations of a violation as a table |

pub mod checker;
pub mod evidence;
pub mod guarantees;
mod initial_hint;
pub mod isolation;
pub mod linearizability;
mod minimal;
mod settings;
pub mod workloads;
