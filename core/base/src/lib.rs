//! Time, seeded randomness, declared parameters and plain result types of Netsplit.

#[doc(hidden)]
mod deprecated;

pub mod frame;
pub mod luck;
pub mod machine;
pub mod panel;
pub mod params;
pub mod sort;
pub mod summary;
pub mod time;
pub mod topology;
pub mod unit;
