//! Stored data of every release still opens: scenarios, links, lab ids, control names and control values.
//!
//! `compatibility/releases/` holds the frozen data, which is never edited. To add a release, check out its commit and run
//!
//! ```text
//! RELEASE=<tag or commit> cargo test --package netsplit-tests --test suites freeze -- --ignored
//! ```
//!
//! `tests/e2e/released/` has the elements, pictures and saved designs.

mod blocks;
mod delta;
mod designs;
mod engine;
mod freeze;
mod labs;
mod links;
mod release;
mod revisions;
mod views;
