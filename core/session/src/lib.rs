//! The logic of Netsplit's page and its workers, without the browser: sessions and the diagram editor.

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod editor;
mod finding;
#[doc(hidden)]
pub mod internal;
mod message_fault;
mod race;
mod screen;
pub mod session;
