//! Browser tools that few visitors need. They are a separate WebAssembly binary, so opening a lab does not download them.

pub mod challenge;
pub mod completion;
pub mod guidance;
pub mod histories;
pub mod inputs;
pub mod picture;
pub mod policies;
pub mod poster;
pub mod source;
pub mod system;
