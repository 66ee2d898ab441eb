//! Clusters: processes that watch each other, see [`netsplit_machines::detection`]. The first one that is thought to be up leads.
//!
//! ```text
//! caller -- request --> cluster/3 -- "cluster/1 leads" --> caller -- request --> cluster/1 -- answer
//!                       cluster/2, cluster/3 ... <-- heartbeats, or questions and answers --> cluster/1
//! ```
//!
//! Until a crash of the leader is noticed, nobody answers. After a false alarm two lead at once, and so they do for a moment when a leader comes
//! back: there is no vote.

mod driver;
mod observer;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;

pub(super) use observer::CLUSTERS;
