//! A resolved scenario: names are indices, distributions are samplers, and faults have times and targets.
//!
//! This module only defines the data. The planner of `netsplit-model` builds it, so the engine does not depend on node kinds.

mod capacity;
mod cpu;
#[doc(hidden)]
pub mod data_access;
mod data_path;
mod deployment;
mod dynamic_target;
mod extensions;
mod fault;
mod goal;
mod health;
mod lifecycle;
mod message_times;
mod notice;
mod program;
mod route;
mod run_limits;
mod settings;
mod shape;

use std::sync::Arc;

#[doc(hidden)]
pub use capacity::Capacity;
pub use cpu::CpuSettings;
#[doc(hidden)]
pub use data_path::DataPath;
pub use deployment::{DeploymentPlan, Release};
pub use dynamic_target::{DynamicTarget, LeaderTarget, ResolvedTarget};
#[doc(hidden)]
pub use dynamic_target::{Hits, Sides, links_between};
#[doc(hidden)]
pub use extensions::Extensions;
pub use fault::{Change, Outages, PlannedFault, Rollout, Turns};
pub use goal::{Catalogue, Comparison, Goal, check_type};
pub use health::{CheckSettings, HealthCheckSettings};
#[doc(hidden)]
pub use lifecycle::LifecycleSettings;
pub use message_times::MessageTimes;
pub use notice::Notice;
#[doc(hidden)]
pub use program::Usage;
pub use program::{Alternative, Failures, Fork, Handlers, Op, Program, Put, STATUSES, lasts};
pub use route::{DiscoverySettings, HostRules, Outcomes, RetryHost, RouteSettings, Selection};
pub use run_limits::RunLimits;
pub use settings::{
    Load, MixSettings, NodeSettings, Settings, StartupSettings, TypeSettings, WorkloadSettings,
};
pub use shape::{Distance, ProcessPlan, RoutePlan, Shape, Traits};

use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;

use crate::driver::Leadership;

/// Everything that a simulation needs.
#[derive(Clone, Debug)]
pub struct Plan {
    /// Nodes, processes, routes and links; fixed for the whole run.
    pub shape: Arc<Shape>,
    /// Every value that may change in the middle of a run: the first holds from the start.
    pub settings: Vec<Arc<Settings>>,
    /// Faults.
    pub faults: Vec<PlannedFault>,
    /// Changes with their times, in order.
    pub changes: Vec<(Instant, Change)>,
    /// Length of the run.
    pub duration: Span,
    /// The window in which requests are measured, by their intended arrival.
    pub window: (Instant, Instant),
    /// Objectives of the user.
    pub goals: Vec<(String, Goal)>,
    /// Width of a bin of the series.
    pub bin: Span,
    /// Extent of the trace.
    pub tracing: Tracing,
    /// Expected size of the run.
    pub expected: Expected,
    /// Parts of the scenario that do nothing.
    pub notices: Vec<Notice>,
    /// Names of the types of requests, in the order of their numbers.
    pub request_types: Vec<String>,
    /// Cost of a stale answer to each of them, in dollars.
    pub stale_costs: Vec<f64>,
    /// Price of the processes that exist at the start, in dollars a month.
    pub price: f64,
    /// Nodes whose replicas are created and removed during the run.
    pub deployments: Vec<DeploymentPlan>,
    /// Limits at which a run is truncated.
    pub limits: RunLimits,
}

/// Extent of the trace of a run. It depends on what is expected of the load, never on faults, so that an
/// intervention cannot change what was traced before it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tracing {
    /// Share of the requests that are traced.
    pub share: f64,
    /// The load of a process is noted no more often than this.
    pub load_gap: Span,
}

/// About how much happens in a run, if nothing goes wrong.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct Expected {
    /// Requests of clients.
    pub requests: f64,
    /// Events.
    pub events: f64,
}

impl Plan {
    /// True if an objective asks for the metric or the verdict of that name.
    pub fn wants(&self, name: &str) -> bool {
        let mut goals = self.goals.iter();
        goals.any(|(_, goal)| match goal {
            Goal::Metric { id, .. } | Goal::Verdict(id) => id == name,
        })
    }

    /// Name of a process for people, by its index: `Database 2`.
    pub fn process_label(&self, process: u32) -> &str {
        &self.shape.topology.processes[process as usize].label
    }

    /// The nodes whose processes run what has values of that type, with these values at the start of the run.
    pub fn nodes_with<M: 'static>(&self) -> impl Iterator<Item = (&NodeShape, &M)> {
        let nodes = self.shape.topology.nodes.iter();
        nodes
            .zip(&self.settings[0].nodes)
            .filter_map(|(node, settings)| Some((node, settings.machine_as()?)))
    }

    /// The stores that one of their replicas leads, and what it needs for that.
    pub fn led_stores(&self) -> impl Iterator<Item = (&NodeShape, Leadership)> {
        let nodes = self.shape.topology.nodes.iter();
        let leadership = |settings: &NodeSettings| settings.machine.as_ref()?.leadership();
        nodes
            .zip(&self.settings[0].nodes)
            .filter_map(move |(node, settings)| Some((node, leadership(settings)?)))
    }

    /// Number of bins of the series.
    pub fn bins(&self) -> usize {
        self.duration.0.div_ceil(self.bin.0) as usize
    }
}
