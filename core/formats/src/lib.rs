//! The text formats of Netsplit itself, which the page needs too. `netsplit-interop` is the API of this crate.

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

#[cfg(test)]
#[path = "../../../tests/sample.rs"]
mod sample;

pub mod block;
pub mod input;
#[doc(hidden)]
pub mod internal;
pub mod run_export;
