//! The protocol between the page and its workers, and the worker code of studies and searches. Both the page and tools binaries link this crate, so it must
//! not use Yew.

pub mod experiment;
pub mod optimization;
pub mod picture;
pub mod protocol;
pub mod sampler;
pub mod search;
pub mod server;
