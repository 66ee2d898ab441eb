//! Netsplit runs a whole distributed system as a deterministic simulation.
//!
//! A run is a pure function, `run = f(engine version, scenario, seed)`: no I/O, no clock, no globals.
//!
//! | task | start with | see also |
//! |---|---|---|
//! | Run a scenario | [`scenario::Document`], [`presets`], [`experiment::run`] | [`summary`], [`recording`], [`replay`], [`figures`], [`link`] |
//! | Build a scenario in Rust | [`scenario::Scenario`] | [`node_kinds`], [`stores`], [`policies`], [`params`], [`unit`](mod@unit) |
//! | Step through a run | [`plan`], [`simulation::Simulation`] | [`evaluation`], [`vocabulary`], [`frame`], [`panel`], [`topology`] |
//! | Run experiments | [`experiment::seeds`], [`experiment::sweep`], [`experiment::optimize`], [`experiment::search`] | [`guidance`], [`views`], [`validation`] |
//! | Check histories | [`verdicts::checker::check`] | [`history`], [`verdicts`] |
//! | Use the state machines | [`consensus`], [`replication`], [`transactions`], [`resilience`], [`traffic`], [`events`], [`detection`] | [`machine`], [`time`], [`random`] |
//! | Import and export | [`system_import`], [`config_import`], [`config_export`], [`latency_import`], [`run_export`] | [`products`], [`input`] |
//!
//! # Example
//!
//! ```
//! use netsplit_core::{experiment, presets, scenario};
//!
//! let mut document = presets::named("start")?.document();
//! scenario::apply(&mut document, "attempts", "2")?;
//! let run = experiment::run(&document, 7)?;
//! let availability = run.summary.metric("availability").and_then(|metric| metric.value);
//! assert!(availability > Some(0.99));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Crates and features
//!
//! This crate is a facade over several crates. Depend on `netsplit-machines` or `netsplit-checker` directly if you need only the state
//! machines or the history checkers.
//!
//! The default feature `presets` includes every lab. Without it, only `start` is included.

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

// The supported API.

#[doc(inline)]
pub use netsplit_analysis::{experiment, guidance, validation, views};
#[doc(inline)]
pub use netsplit_base::{frame, machine, panel, params, random, summary, time, topology, unit};
#[doc(inline)]
pub use netsplit_checker::{history, verdicts};
#[doc(inline)]
pub use netsplit_engine::{ENGINE, plan, recording, simulation, vocabulary};
#[doc(inline)]
pub use netsplit_interop::{
    config_export, config_import, input, latency_import, products, run_export, system_import,
};
#[doc(inline)]
pub use netsplit_machines::{
    consensus, detection, events, replication, resilience, traffic, transactions,
};
#[doc(inline)]
pub use netsplit_model::{
    evaluation, figures, link, node_kinds, policies, presets, replay, scenario, stores,
};

// Internals that the page and the CLI use.

#[doc(hidden)]
pub mod internal;

#[doc(hidden)]
pub use netsplit_base::sort;
#[doc(hidden)]
pub use netsplit_engine::{driver, gate, kernel, observer, packet, payload, payload_store};
#[doc(hidden)]
pub use netsplit_interop::block;
#[doc(hidden)]
pub use netsplit_model::{assumptions, planner};
#[doc(hidden)]
pub use netsplit_session::{editor, session};
