//! Kubernetes manifests and Compose files.
//!
//! | module | job |
//! |---|---|
//! | `read` | recognises and parses the files |
//! | `kubernetes`, `pod`, `autoscaler`, `compose` | turn them into a `DeclaredSystem` of workloads |
//! | `addresses`, `images` | find the addresses that a workload has, and its kind |
//! | `unread` | reports possible job queues, and call policies in variables |
//! | `ensembles` | groups the members of clustered products |
//! | `cluster_nodes`, `cluster_options` | the node that stands for each product's cluster, and its declared settings |
//! | `sketch` | a scenario from manifests alone |
//! | `matching`, `self_time` | add manifests to a scenario that was fitted to traces |
//! | [`top`], `cpu_demand` | read measured CPU usage, and turn it into CPU time per request |
//! | `istio`, `subsets`, `traced_splits` | call policies and traffic splits |
//!
//! Environment variables and arguments are only searched for host names, service names and a cluster's settings. The contents of Secrets are discarded on reading.

mod addresses;
mod autoscaler;
mod cluster_nodes;
mod cluster_options;
mod compose;
mod cpu_demand;
mod ensembles;
mod images;
mod istio;
mod kubernetes;
mod lag;
mod matching;
mod pod;
mod read;
mod resources;
mod self_time;
mod sketch;
mod subsets;
mod system;
#[cfg(test)]
mod tests;
pub mod top;
mod traced_splits;
mod unread;

pub(super) use read::{Manifests, is_manifest, read_prefix};
use system::DeclaredSystem;
pub(super) use top::TopSamples;
