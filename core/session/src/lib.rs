//! The logic of Netsplit's page and its workers, without the browser: sessions and the diagram editor.

// Determinism: no module may make an exception to `clippy.toml`.
#![forbid(clippy::disallowed_methods, clippy::disallowed_types)]

pub mod editor;
pub mod finding;
pub mod message_fault;
pub mod race;
pub mod screen;
pub mod session;
pub mod weak_points;
