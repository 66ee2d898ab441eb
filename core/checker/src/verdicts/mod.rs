//! Checkers that stand on their own: they judge histories, of a run or of anything else.

pub mod evidence;
pub mod guarantees;
pub mod isolation;
pub mod judge;
pub mod linearizability;
mod minimal;
mod settings;
pub mod workloads;
