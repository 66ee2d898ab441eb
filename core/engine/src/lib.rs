//! The deterministic discrete-event simulator of Netsplit: it executes a [`plan::Plan`] and produces a [`recording::Recording`].
//!
//! | modules | contents |
//! |---|---|
//! | [`kernel`] | the event queue, network, clocks, disks and fault effects |
//! | [`plan`] | the input: a validated scenario with names resolved to indices |
//! | [`simulation`] | the event loop: clients, calls, tasks, transport and faults |
//! | [`driver`], [`gate`] | extension points: the state machine of a process, and admission control for a call |
//! | [`protocols`] | drivers and gates for the machines of `netsplit-machines` |
//! | [`vocabulary`], [`packet`], [`payload`], [`payload_store`] | shared enums, message headers, request payloads and protocol messages |
//! | [`recording`] | the output: trace, requests, observations, time series and digest |
//! | [`observer`] | the types that declare metrics, verdicts and charts |
//!
//! This crate does not know the scenario format. `netsplit-scenario` defines the node kinds and builds the plans.
//!
//! # Design notes
//!
//! - Every process has its own host. A `crash` with scope `host` is silent; with scope `process` it refuses connections.
//! - Callers find a leader by redirection and cache it until it fails. A redirect does not count as an attempt, because no work was done.
//! - Reseeding ([`simulation::Simulation::with_luck_from`]) swaps the random source before the first event of an instant. The past
//!   stays bit-identical, and earlier draws stand even if they take effect later. Values that are recomputed but must never change,
//!   such as a shard's position on a hash ring, use [`driver::Runtime::lasting_draw`].
//! - A released worker slot is passed on through a list, not by recursion, so a long queue cannot overflow the stack.
//!
//! # Example
//!
//! Events are ordered by time, then class (faults first), then scheduling order.
//!
//! ```
//! use netsplit_base::time::Instant;
//! use netsplit_engine::kernel::{Class, Queue};
//!
//! let mut queue = Queue::new();
//! queue.schedule(Instant(20), Class::Normal, "request arrives");
//! queue.schedule(Instant(20), Class::Fault, "server crashes");
//! queue.schedule(Instant(10), Class::Normal, "request is sent");
//!
//! let order: Vec<_> = std::iter::from_fn(|| queue.pop()).map(|(_, event)| event).collect();
//! assert_eq!(order, ["request is sent", "server crashes", "request arrives"]);
//! ```

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]
#![expect(
    clippy::inline_always,
    reason = "short functions that most events run; `cargo xtask bench instructions` shows the gain"
)]

mod cloning;
pub mod driver;
pub mod gate;
pub mod kernel;
pub mod observer;
pub mod packet;
pub mod payload;
pub mod payload_store;
pub mod plan;
pub mod protocols;
pub mod recording;
pub mod simulation;
pub mod vocabulary;
pub mod write_values;

/// The engine version. It increases whenever a change may make the same scenario and seed produce a different recording.
pub const ENGINE: &str = "11";
