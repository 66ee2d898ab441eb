//! The protocol between the page and its workers, and the workers of studies. Both binaries link this crate, so it must not use Yew.

pub mod experiment;
pub mod optimization;
pub mod protocol;
pub mod sampler;
pub mod server;
