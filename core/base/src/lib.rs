//! Foundation types of Netsplit: virtual time, seeded randomness, declared parameters and results.
//!
//! | modules | contents |
//! |---|---|
//! | [`time`], [`unit`](mod@unit) | instants and durations in whole nanoseconds; units of metrics |
//! | [`random`] | counter-based random numbers and latency distributions |
//! | [`params`] | parameters declared as data, and validation errors |
//! | [`machine`] | the contract between a state machine and its driver |
//! | [`summary`], [`topology`], [`frame`], [`panel`] | plain data: the results of a run, its diagram, its state at one instant, its tables |
//! | [`sort`] | sorting functions that are compiled once, to keep binaries small |
//!
//! This crate depends on no other Netsplit crate. It knows no protocol, simulator or scenario format.
//!
//! # Example
//!
//! A random draw is a pure function of seed, entity, purpose and key, so other draws cannot affect it.
//!
//! ```
//! use netsplit_base::random::{DrawKey, Entity, Rng, Purpose, Seed};
//!
//! let random = Rng::new(Seed(7));
//! let draw = |entity| random.draw(Entity::named(entity), Purpose::Arrival, DrawKey::ordinal(0)).uniform();
//!
//! let first = draw("app/1");
//! assert_ne!(draw("app/2"), first);
//! assert_eq!(draw("app/1"), first);
//! ```

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod caveat;
pub mod collections;
pub mod csv;
pub mod frame;
pub mod lanes;
pub mod machine;
pub mod panel;
pub mod params;
pub mod random;
pub mod result_names;
pub mod sort;
pub mod status;
pub mod summary;
pub mod time;
pub mod topology;
pub mod unit;
