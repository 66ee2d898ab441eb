//! Atomic changes across services: one folder per pattern.

pub mod database;
pub mod idempotency;
pub mod leases;
pub mod saga;
pub mod two_phase;
