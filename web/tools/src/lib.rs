//! Browser tools that run no simulation. They are a separate WebAssembly binary, so opening a lab does not download them.

pub mod histories;
pub mod inputs;
pub mod policies;
