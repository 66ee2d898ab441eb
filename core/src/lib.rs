//! Netsplit runs a distributed system as a deterministic simulation: no I/O, no clock, no globals.
//!
//! ```
//! use netsplit_core::{experiment, presets, scenario};
//!
//! let mut document = presets::named("start")?.document();
//! scenario::apply(&mut document, "attempts", "2")?;
//! let run = experiment::run(&document, 7)?;
//! assert!(run.summary.metric("availability").and_then(|metric| metric.value) > Some(0.99));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The names in the manual's page `docs/rust-api.md` are stable. The default feature `presets` includes every lab, not only `start`.

/// Runs a scenario once, or many times.
pub mod experiment {
    pub use netsplit_analysis::experiment::{optimize, search, seeds, sweep};
    pub use netsplit_scenario::runner::{Run, plan, run};
}

/// The errors of an invalid scenario.
pub mod params {
    pub use netsplit_base::params::{Issue, Issues};
}

/// Reads and changes a scenario: a system, its workload, its faults and its SLOs.
pub mod scenario {
    pub use netsplit_engine::plan::RunLimits;
    pub use netsplit_scenario::editing::apply;
    pub use netsplit_scenario::scenario::{Document, Scenario};
}

#[doc(inline)]
pub use {
    netsplit_base::{machine, random, summary, time},
    netsplit_checker::{history, verdicts},
    netsplit_engine::{ENGINE, recording},
    netsplit_formats::{input, run_export},
    netsplit_interop::{config_export, config_import, latency_import},
    netsplit_labs::{link, presets},
    netsplit_machines::{
        consensus, detection, events, replication, resilience, traffic, transactions,
    },
    netsplit_replay::{figures, replay},
};
