//! Web Workers: one client, one protocol, and the services that use them.

pub(crate) mod client;
pub mod experiment;
pub mod optimization;
pub mod pool;
pub mod program;
pub mod protocol;
pub mod reader;
pub mod sampler;
pub(crate) mod server;
pub mod session;
pub mod tools;
