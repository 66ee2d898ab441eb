//! Netsplit's own text formats, which the web page also uses.

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

#[cfg(test)]
#[path = "../../../tests/sample.rs"]
mod sample;

pub mod block;
pub mod input;
pub mod picture_link;
pub mod reader;
pub mod run_export;
