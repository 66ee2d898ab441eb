//! Atomic changes across services: one folder per pattern.

pub mod database;
pub mod idempotency;
pub mod leases;
mod locks;
pub mod pairs;
pub mod saga;
pub mod two_phase;
