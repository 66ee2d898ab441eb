//! How replicas start and leave load balancing.

use netsplit_base::time::Span;

use super::{Settings, Shape};

/// How the replicas of a node start, and how they leave load balancing. The values are fixed for a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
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

impl Settings {
    /// True if this process is the failover monitor of its node.
    pub(crate) fn is_monitor(&self, shape: &Shape, process: u32) -> bool {
        let node = shape.processes[process as usize].node;
        self.nodes[usize::from(node)].lifecycle.monitor == Some(process)
    }

    /// True if a fault can erase the disk of this process: it belongs to a store, and is not its failover monitor.
    pub fn has_erasable_disk(&self, shape: &Shape, process: u32) -> bool {
        let node = shape.processes[process as usize].node;
        shape.topology.nodes[usize::from(node)].kind == "store" && !self.is_monitor(shape, process)
    }

    /// Returns the processes in `target` except failover monitors, which a rollout does not replace. A single-process target is returned unchanged.
    pub fn without_monitors(&self, shape: &Shape, target: &[u32]) -> Vec<u32> {
        let processes = target.iter().copied();
        processes.filter(|process| target.len() == 1 || !self.is_monitor(shape, *process)).collect()
    }
}
