//! Runs the Rust examples of `README.md` as doctests. The programs of released versions are in `tests/consumer`.

#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;
