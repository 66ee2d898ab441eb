//! Lifecycle settings. They are separate from [`NodeSettings`](super::NodeSettings), because adding fields to it would break the public API.

use netsplit_base::time::Span;

use super::options::PlanOptions;
use super::{Settings, Shape};

/// How the replicas of a node start, and how they leave load balancing. The values are fixed for a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct LifecycleSettings {
    /// True if replicas can be added to and removed from load balancing. False if callers address fixed replicas, as with a store.
    pub has_endpoints: bool,
    /// The propagation delay from a replica's removal from load balancing until callers stop selecting it.
    pub endpoint_delay: Span,
    /// True if a replica is removed from load balancing when its process is down, even if it has no readiness probe.
    pub remove_exited: bool,
    /// True if a startup probe checks the process while it boots.
    pub startup_probe: bool,
    /// Process index of the node's failover monitor, if it has one. The monitor is not a replica.
    pub monitor: Option<u32>,
}

impl LifecycleSettings {
    /// The default endpoint delay: half of kube-proxy's default `minSyncPeriod`.
    pub const ENDPOINT_DELAY: Span = Span::from_millis(500);
}

impl Default for LifecycleSettings {
    fn default() -> Self {
        Self {
            has_endpoints: false,
            endpoint_delay: Self::ENDPOINT_DELAY,
            remove_exited: false,
            startup_probe: true,
            monitor: None,
        }
    }
}

#[doc(hidden)]
impl Settings {
    /// The lifecycle settings of a node.
    pub fn lifecycle(&self, node: u16) -> LifecycleSettings {
        let lifecycle = PlanOptions::of(self).lifecycles.get(usize::from(node));
        lifecycle.copied().unwrap_or_default()
    }

    /// Changes the lifecycle settings of a node.
    pub fn edit_lifecycle(&mut self, node: u16, edit: impl FnOnce(&mut LifecycleSettings)) {
        let node_count = self.nodes.len();
        PlanOptions::edit(self, |options| {
            options.lifecycles.resize(node_count, LifecycleSettings::default());
            edit(&mut options.lifecycles[usize::from(node)]);
        });
    }

    /// Returns the processes in `target` except failover monitors, which a rollout does not replace. A single-process target is returned unchanged.
    pub fn without_monitors(&self, shape: &Shape, target: &[u32]) -> Vec<u32> {
        let is_replica = |process: &u32| {
            self.lifecycle(shape.processes[*process as usize].node).monitor != Some(*process)
        };
        let processes = target.iter().copied();
        processes.filter(|process| target.len() == 1 || is_replica(process)).collect()
    }
}
