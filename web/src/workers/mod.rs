//! Web Workers: one client, one protocol, and the services that use them.

pub(crate) mod client;
pub mod pool;
pub mod program;
pub mod reader;
pub mod session;
pub mod tools;

pub use netsplit_worker::protocol;
pub(crate) use netsplit_worker::{experiment, optimization, sampler, server};
