//! Traffic state machines: arrivals, load balancing, queueing, caching, sharding, service discovery, autoscaling and rollouts.
//!
//! | types | purpose |
//! |---|---|
//! | [`RateCurve`], [`InterarrivalTimes`] | when requests arrive |
//! | [`LoadBalancer`], [`Endpoints`] | which instance gets a request |
//! | [`ThreadPool`], [`CoDel`], [`FairQueue`], [`SlowdownModel`] | threads, queue disciplines and slowdown under load |
//! | [`Cache`] | eviction, expiry and request coalescing |
//! | [`Placement`], [`Directory`], [`Handovers`] | which shard has a key, and how keys move |
//! | [`Autoscaler`], [`Deployment`] | how many replicas exist, and of which version |

mod arrivals;
mod autoscaler;
mod balancing;
mod cache;
mod codel;
mod directory;
mod discovery;
mod fair_queue;
mod handover;
mod minima;
mod placement;
mod pool;
mod rollout;
mod slowdown;

pub use arrivals::{InterarrivalTimes, RateCurve};
pub use autoscaler::{
    Autoscaler, AutoscalerSettings, Pod, ScalingDecision, ScalingRules, SelectPolicy,
};
pub use balancing::{LoadBalancer, Policy};
pub use cache::{Cache, CacheSettings, Lookup};
pub use codel::{CoDel, CoDelSettings};
pub use directory::{Directory, DirectoryLookup, Migration};
pub use discovery::{Endpoints, InstanceSet, Listing};
pub use fair_queue::FairQueue;
pub use handover::{FrozenKeys, HandoverMessage, HandoverStep, Handovers};
pub use placement::Placement;
pub use pool::{Admission, Dequeued, PoolSettings, QueueDiscipline, STANDING, ThreadPool};
pub use rollout::{
    Adjustment, Analysis, Check, Deployment, ReplicaCounts, RolloutSettings, Strategy,
};
pub use slowdown::SlowdownModel;
