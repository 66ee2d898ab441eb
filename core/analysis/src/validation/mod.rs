//! Validates the simulator against published figures and closed-form results.
//!
//! A [`Topic`] is data: scenarios, overrides, measurements over several runs, expected figures and tolerances. No topic has its own
//! code: a reference runs like any other scenario. A figure outside its tolerance is reported as failed.

mod measure;
mod quantity;
mod reference;
mod row;
mod statistic;
mod tolerance;
mod topics;

pub use measure::Measure;
pub use quantity::Quantity;
pub use reference::{Figure, Reference, Sweep, Topic};
pub use row::{FormattedRow, Row};
pub use statistic::Statistic;
pub use tolerance::Tolerance;
pub use topics::{Source, TOPICS};

#[cfg(test)]
mod tests;
