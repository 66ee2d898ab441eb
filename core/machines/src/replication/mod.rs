//! Replication of stores and logs without consensus.
//!
//! | module | contents |
//! |---|---|
//! | [`leader_follower`] | the leader takes all writes and ships its log to the followers |
//! | [`multi_leader`] | every replica accepts writes and replicates them asynchronously |
//! | [`quorum`] | leaderless: a write needs W of N replicas, and a read needs R |
//! | [`in_sync`] | a log whose entries commit once the in-sync replica set (ISR) has them |

pub mod in_sync;
pub mod leader_follower;
pub mod multi_leader;
pub mod quorum;
mod single;
mod waiting;

pub use single::{Input, Output, Record, SingleNode, SingleReply};
