//! Replication of stores and logs: one file or folder for each mode.

pub mod in_sync;
pub mod leader_follower;
pub mod multi_leader;
pub mod quorum;
mod single;
mod waiting;

pub use single::{Input, Output, Record, Single, SingleReply};

#[doc(hidden)]
pub use crate::deprecated::replication::*;
