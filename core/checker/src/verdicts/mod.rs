//! Standalone history checkers. A history may come from a simulated run or from a real system.

pub mod evidence;
pub mod guarantees;
pub mod isolation;
pub mod judge;
pub mod linearizability;
mod minimal;
mod settings;
pub mod workloads;

/// A count with its noun, which has a regular plural: `1 read`, `2 reads`.
fn counted(count: impl std::fmt::Display, noun: &str) -> String {
    let text = format!("{count} {noun}");
    if text.starts_with("1 ") {
        text
    } else {
        text + "s"
    }
}
