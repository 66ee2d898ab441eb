//! Sans-IO state machines: Raft, Paxos, quorums, sagas, two-phase commit, circuit breakers, caches and failure detectors.
//!
//! Each machine is a plain value. The caller passes in inputs, the current time and random draws, and executes the outputs.
//! A simulator, a model checker and a real service can therefore drive the same code.
//!
//! | module | contents |
//! |---|---|
//! | [`consensus`] | Raft, Paxos, Multi-Paxos |
//! | [`replication`] | leader-follower, multi-leader, leaderless quorums, in-sync replica sets |
//! | [`transactions`] | sagas, two- and three-phase commit, isolation levels, locks, leases, idempotency keys |
//! | [`resilience`] | retries, backoff, deadlines, hedging, circuit breakers, bulkheads, rate limiters |
//! | [`traffic`] | arrivals, load balancing, queues, caches, sharding, service discovery |
//! | [`events`] | subscriptions, consumer groups, the outbox, event sourcing |
//! | [`detection`] | heartbeats, phi accrual, SWIM |
//! | [`machine`], [`time`], [`random`] | the driver contract, time and random draws, re-exported so that this crate is usable alone |
//!
//! This crate does not know the simulator or scenarios, and has no I/O, clock or random state.
//!
//! The `examples` folder drives Raft, a quorum store, a saga and a circuit breaker with real sockets, files and clocks.
//!
//! # Features
//!
//! `serde` implements `Serialize` and `Deserialize` for protocol messages, client replies, log records and Raft snapshots. It is off by
//! default. The protocols trust their peers and their disk, so authentication and checksums are the driver's job.
//!
//! # Example
//!
//! A token bucket admits a burst of two calls, then one call every 100 ms.
//!
//! ```
//! use netsplit_machines::resilience::{Grant, TokenBucket, TokenBucketSettings};
//! use netsplit_machines::time::{Instant, Span};
//!
//! let interval = Span::from_millis(100);
//! let mut bucket = TokenBucket::new(TokenBucketSettings { interval, burst: 2, wait: Span::ZERO });
//!
//! let start = Instant::ZERO;
//! assert_eq!(bucket.take(start, Span::ZERO), Grant::Now);
//! assert_eq!(bucket.take(start, Span::ZERO), Grant::Now);
//! assert_eq!(bucket.take(start, Span::ZERO), Grant::Denied(interval));
//! assert_eq!(bucket.take(start + interval, Span::ZERO), Grant::Now);
//! ```

// To keep the machines deterministic, no module may opt out of the bans in `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

mod errors;
#[cfg(test)]
#[path = "../../../tests/shared_data.rs"]
mod shared_data;

pub mod consensus;
pub mod detection;
pub mod events;
pub mod replication;
pub mod resilience;
pub mod traffic;
pub mod transactions;

#[doc(inline)]
pub use netsplit_base::{machine, random, time};
