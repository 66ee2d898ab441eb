//! Transactions: sagas, atomic commit, database isolation, locks, leases and idempotency keys.
//!
//! | module | contents |
//! |---|---|
//! | [`saga`] | steps with compensations |
//! | [`two_phase`] | two-phase commit (2PC) and its variants |
//! | [`database`] | a single-process database with configurable isolation levels |
//! | [`cross_shard`] | two-key transactions over stores that have no transactions |
//! | [`leases`] | distributed locks with leases and fencing tokens |
//! | [`idempotency`] | idempotency keys, so that a retried operation executes once |

pub mod cross_shard;
pub mod database;
pub mod idempotency;
pub mod leases;
mod locks;
pub mod saga;
pub mod two_phase;
