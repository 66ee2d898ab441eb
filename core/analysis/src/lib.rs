//! Experiments on Netsplit scenarios: sweeps, fault search, explanations, advice and validation.
//!
//! | module | contents |
//! |---|---|
//! | [`experiment`] | single runs, comparisons over many seeds, parameter sweeps, fault search and shrinking |
//! | [`views`] | data for timelines, space-time diagrams and latency breakdowns |
//! | `diagnosis` | the trigger, cause and fix of a failure; [`guidance`] and [`views`] export its public items |
//! | [`weak_points`] | the table of what each failure of each part does to a design |
//! | [`judge`] | the harms and gains between two runs |
//! | [`guidance`] | the design advisor and the questionnaire (`core/analysis/guide.json`) |
//! | [`validation`] | comparisons with published figures (`core/analysis/references`) |
//!
//! This crate has no threads, clock or I/O: callers [schedule the runs](executor) and enforce time limits. It does not know other tools' formats
//! or any user interface.
//!
//! # Example
//!
//! Compare two designs on the same seeds.
//!
//! ```
//! use netsplit_analysis::experiment::seeds::{Design, compare};
//! use netsplit_labs::presets;
//!
//! let document = presets::named("start")?.document();
//! let baseline = Design::new(&document)?;
//! let with_retry = Design::with(&document, &[("attempts".into(), "2".into())])?;
//!
//! let seeds = [1, 2, 3];
//! let metrics = compare(&seeds.map(|seed| baseline.run(seed)), &seeds.map(|seed| with_retry.run(seed)));
//! let availability = metrics.iter().find(|metric| metric.id == "availability").ok_or("not measured")?;
//! assert!(availability.difference.mean > 0.005);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

// `forbid` stops any module from overriding the determinism lints in `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod diagnosis;
pub mod distinct;
pub mod executor;
pub mod experiment;
pub mod guidance;
pub mod judge;
pub mod validation;
pub mod views;
pub mod weak_points;
