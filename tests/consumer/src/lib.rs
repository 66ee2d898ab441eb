//! Runs the Rust examples of the README and the manual as doctests. The programs of released versions are in `tests/consumer`.

#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;

#[cfg(doctest)]
#[doc = include_str!("../../../docs/rust-api.md")]
struct RustApi;
