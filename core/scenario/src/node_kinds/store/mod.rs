//! Key-value stores. [`crate::stores`] has their replication modes.
//!
//! A read waits for the disk if its key has a write that is not yet durable, so a crash cannot undo a value that was returned.

pub mod params;
mod plan;
