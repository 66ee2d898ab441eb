//! Netsplit's own text formats, which the web page also uses. Their public API is exposed through `netsplit-interop`.

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

#[cfg(test)]
#[path = "../../../tests/sample.rs"]
mod sample;

pub mod block;
pub mod input;
#[doc(hidden)]
pub mod internal;
mod picture_link;
mod reader;
pub mod run_export;
