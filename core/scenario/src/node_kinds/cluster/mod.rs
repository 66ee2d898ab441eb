//! Clusters: processes that monitor each other with a failure detector, see [`netsplit_machines::detection`]. The first member that is
//! believed to be up is the leader.
//!
//! ```text
//! caller -- request --> cluster/3 -- "cluster/1 leads" --> caller -- request --> cluster/1 -- response
//!                       cluster/2, cluster/3 ... <-- heartbeats, or probes and acks --> cluster/1
//! ```
//!
//! Requests fail until a leader's crash is detected. There is no election, so a false positive produces two leaders. A leader's restart also briefly
//! produces two leaders.

mod driver;
mod observer;
pub mod params;
mod plan;

pub(super) use observer::CLUSTERS;
