//! Netsplit core: a whole distributed system as a deterministic simulation.
//!
//! One pure function, `run = f(engine version, scenario, seed)`: no I/O, no clock, no globals.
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

#[doc(hidden)]
mod deprecated;
#[doc(hidden)]
#[expect(deprecated, reason = "released paths")]
pub use deprecated::{metrics, outcome};

pub use deprecated::{plan, recording, verdicts};

pub mod editor;
pub mod session;

pub use netsplit_analysis::{experiment, guidance, validation, views};
pub use netsplit_base::{frame, luck, machine, panel, params, sort, summary, time, topology, unit};
pub use netsplit_checker::history;
pub use netsplit_engine::simulation as nodes;
pub use netsplit_engine::{
    ENGINE, driver, gate, kernel, letters, observer, packet, simulation, vocabulary,
};
pub use netsplit_interop::{config_export, config_import, latency_import, products, run_export};
pub use netsplit_interop::{
    config_export as exports, config_import as imports, latency_import as measured,
    run_export as formats,
};
pub use netsplit_machines::{
    consensus, detection, events, replication, resilience, traffic, transactions,
};
pub use netsplit_model::{
    evaluation, link, node_kinds, planner, policies, presets, replay, scenario, stores,
};
pub use netsplit_model::{evaluation as observers, node_kinds as kinds};
