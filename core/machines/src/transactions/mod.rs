//! Transactions: sagas, atomic commit, database isolation, locks, leases and idempotency keys.

pub mod database;
pub mod idempotency;
pub mod leases;
mod locks;
pub mod pairs;
pub mod saga;
pub mod two_phase;
