//! A race: designs that run side by side under the same conditions.
//!
//! `split` chooses two designs. `lineup` derives each side from the design that the reader edits, and `differences` names the sides. `fix` applies a pending fix. `numbers`
//! chooses the metrics to show, and `trade_off` says what each side wins.

mod conditions;
pub mod differences;
pub mod fix;
pub mod lineup;
pub mod numbers;
pub mod split;
#[cfg(test)]
mod tests;
pub mod trade_off;
