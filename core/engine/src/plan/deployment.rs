//! Nodes whose replicas are created and removed during a run.

use std::ops::Range;

use netsplit_base::time::Span;
use netsplit_machines::traffic::{AutoscalerSettings, RolloutSettings};

use super::Plan;

/// The settings of a node whose replicas are scaled or rolled out during a run, like a Kubernetes Deployment.
///
/// The plan reserves processes for the maximum number of replicas that can exist at once. Processes beyond the initial replica count
/// start as absent.
#[derive(Clone, PartialEq, Debug, Default)]
#[non_exhaustive]
pub struct DeploymentPlan {
    /// Index of the node.
    pub node: u16,
    /// The initial number of replicas.
    pub replicas: u32,
    /// Monthly price of one replica, in dollars.
    pub price: f64,
    /// The autoscaler, if there is one.
    pub autoscale: Option<AutoscalerSettings>,
    /// The autoscaler's target consumer lag, in events per replica. If set, the autoscaler scales on lag instead of utilisation.
    pub target_lag: Option<u32>,
    /// The graceful shutdown settings, as `(preStop delay, termination grace period)`. If `None`, a removed replica is killed at once.
    pub shutdown: Option<(Span, Span)>,
    /// Scheduled scaling steps, as `(index of the triggering fault, new replica count)` pairs.
    pub scales: Vec<(u32, u32)>,
    /// The software versions that are rolled out during the run. The initial version, numbered 0, is not listed.
    pub releases: Vec<Release>,
}

/// A new software version that is rolled out to a node's replicas.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Release {
    /// Index of the fault (scheduled scenario event) that starts the rollout.
    pub fault: u32,
    /// The rollout strategy and its limits.
    pub settings: RolloutSettings,
    /// Time from the creation of a replica to the start of its process, during the rollout and its rollback.
    pub boot: Span,
    /// The fraction of requests that fail on a replica running this version, from 0 to 1.
    pub errors: f64,
    /// The multiplier for this version's service times; 1 means no slowdown.
    pub slowdown: f64,
}

impl Release {
    /// Creates a release with no added errors and no slowdown.
    pub fn new(fault: u32, settings: RolloutSettings, boot: Span) -> Self {
        Self { fault, settings, boot, errors: 0.0, slowdown: 1.0 }
    }
}

impl Plan {
    pub(crate) fn deployment_of(&self, node: u16) -> Option<&DeploymentPlan> {
        self.deployments.iter().find(|deployment| deployment.node == node)
    }

    /// The processes of a node that exist at the start of the run.
    pub fn initial_processes(&self, node: u16) -> Range<u32> {
        let node_info = &self.shape.topology.nodes[node as usize];
        let deployment = self.deployment_of(node);
        node_info.first
            ..node_info.first
                + deployment.map_or(node_info.replicas, |deployment| deployment.replicas)
    }

    /// The processes that do not exist at the start of the run.
    pub fn absent_processes(&self) -> impl Iterator<Item = u32> {
        self.deployments.iter().flat_map(|deployment| {
            let node_info = &self.shape.topology.nodes[deployment.node as usize];
            node_info.processes().skip(deployment.replicas as usize)
        })
    }
}
