//! Validates the simulator against published figures and closed-form results.
//!
//! A [`Topic`] is data: scenarios, overrides, measurements over several runs, expected figures and tolerances. No topic has its own
//! code: a reference runs like any other scenario. A figure outside its tolerance is reported as failed.

mod magnitude;
mod measure;
mod reference;
mod row;
mod statistic;
mod tolerance;
mod topics;

pub use magnitude::Magnitude;
pub use measure::Measure;
pub use reference::{Figure, Reference, Sweep, Topic};
pub use row::{Row, Shown};
pub use statistic::Statistic;
pub use tolerance::Tolerance;
pub use topics::{Source, TOPICS};

#[cfg(test)]
mod tests;
