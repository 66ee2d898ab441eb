//! Kubernetes manifests and Compose files.
//!
//! | module | job |
//! |---|---|
//! | `read` | recognises and parses the files |
//! | `kubernetes`, `pod`, `autoscaler`, `compose` | turn them into a `DeclaredSystem` of workloads |
//! | `environment`, `addresses` | find a workload's variables, and the addresses in them |
//! | `images`, `duties` | infer its kind, and what an application does |
//! | `keys`, `unread` | name the keys, flags and variables that are not imported |
//! | `ensembles` | groups the members of clustered products |
//! | `cluster_nodes`, `cluster_options` | the node that stands for each product's cluster, and its declared settings |
//! | `topology`, `queues`, `sketch` | the calls, the consumers and a scenario, from manifests alone |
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
mod duties;
mod ensembles;
mod environment;
mod images;
mod istio;
mod keys;
mod kubernetes;
mod lag;
mod matching;
mod pod;
mod products;
mod queues;
mod read;
mod resources;
mod self_time;
mod sketch;
mod subsets;
mod system;
#[cfg(test)]
mod tests;
pub mod top;
mod topology;
#[cfg(test)]
mod topology_tests;
mod traced_splits;
mod unread;

pub(super) use read::{Manifests, is_manifest, read_prefix};
use system::DeclaredSystem;
pub(super) use top::TopSamples;
