//! Traffic state machines: arrivals, load balancing, queueing, caching, sharding, service discovery, autoscaling and rollouts.
//!
//! | types | purpose |
//! |---|---|
//! | [`RateCurve`], [`Gaps`] | when requests arrive |
//! | [`LoadBalancer`], [`Endpoints`] | which instance gets a request |
//! | [`Pool`], [`CoDel`], [`Turns`], [`Pace`] | threads, queue disciplines and slowdown under load |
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
mod handover;
mod minima;
mod pace;
mod placement;
mod pool;
mod rollout;
mod turns;

pub use arrivals::{Gaps, RateCurve};
pub use autoscaler::{
    Autoscaler, AutoscalerSettings, Pod, ScalingDecision, ScalingRules, SelectPolicy,
};
pub use balancing::{LoadBalancer, Policy};
pub use cache::{Cache, CacheSettings, Lookup};
pub use codel::{CoDel, CoDelSettings};
pub use directory::{Asked, Directory, Move};
pub use discovery::{Endpoints, InstanceSet, Listing};
pub use handover::{FrozenKeys, HandoverMessage, HandoverStep, Handovers};
pub use pace::Pace;
pub use placement::Placement;
pub use pool::{Admission, Next, Order, Pool, PoolSettings, STANDING};
pub use rollout::{Adjustment, Analysis, Census, Check, Deployment, RolloutSettings, Strategy};
pub use turns::Turns;

#[doc(hidden)]
pub use crate::deprecated::traffic::*;
