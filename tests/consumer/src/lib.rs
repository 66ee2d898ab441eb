//! Runs the Rust examples of the README and the manual as doctests. `tests/consumer/paths.rs` checks the names in their prose.

#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;

#[cfg(doctest)]
#[doc = include_str!("../../../docs/rust-api.md")]
struct RustApi;
