//! The state of a Netsplit run at any instant.
//!
//! Nothing here can change a result, so it is compiled apart from the model.

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod figures;
pub mod replay;
