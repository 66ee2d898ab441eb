//! A resolved scenario: names are indices, distributions are samplers, and faults have times and targets.
//!
//! This module only defines the data. The planner of `netsplit-scenario` builds it, so the engine does not depend on node kinds.

pub(crate) mod assumptions;
mod capacity;
mod cpu;
mod data_path;
mod deployment;
mod dynamic_target;
mod fault;
mod fault_label;
mod health;
mod lifecycle;
mod message_times;
mod notice;
pub(crate) mod program;
mod route;
mod run_limits;
pub mod service_handlers;
mod settings;
mod shape;
pub mod sliders;
mod slo;
mod source;
pub mod timetable;

use std::sync::Arc;

pub use assumptions::Assumptions;
pub use capacity::Capacity;
pub use cpu::CpuSettings;
pub(crate) use data_path::reaches_values;
pub use deployment::{DeploymentPlan, Release};
pub use dynamic_target::{DynamicTarget, LeaderTarget, ResolvedTarget};
pub use dynamic_target::{Sides, TargetKind, links_between};
pub use fault::{Change, FaultSchedule, Outages, PlannedFault, Rollout};
pub use fault_label::FaultLabel;
pub use health::{CheckSettings, HealthCheckSettings};
pub use lifecycle::LifecycleSettings;
pub use message_times::MessageTimes;
pub use notice::Notice;
pub use program::{
    Alternative, Failures, Fork, Handlers, Op, Program, Put, STATUSES, is_permanent,
};
pub use program::{Usage, is_in_degrading_try};
pub use route::{
    DiscoverySettings, FirstAttempt, HostRules, Outcomes, RetryHost, RouteSettings, Selection,
};
pub use run_limits::RunLimits;
pub use settings::{
    Load, MixSettings, NodeSettings, Settings, StartupSettings, TypeSettings, WorkloadSettings,
};
pub use shape::{Capabilities, Distance, ProcessPlan, RoutePlan, Shape};
pub use slo::{Catalogue, Comparison, Slo, check_type, max_ratio};
pub use source::Source;

use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;

use crate::driver::{Leadership, MachineSettings};
use service_handlers::ServiceHandlers;

/// The input of a simulation: a validated scenario with names resolved to indices.
#[derive(Clone, Debug)]
pub struct Plan {
    /// Nodes, processes, routes (caller-to-callee edges) and links; fixed for the whole run.
    pub shape: Arc<Shape>,
    /// The successive versions of the settings that may change during a run. The first applies from the start.
    pub settings: Vec<Arc<Settings>>,
    /// The faults to inject, with their times and targets resolved.
    pub faults: Vec<PlannedFault>,
    /// The schedule of fault starts, fault ends and settings changes, in time order.
    pub changes: Vec<(Instant, Change)>,
    /// The length of the run, in simulated time.
    pub duration: Span,
    /// The measurement window. A request is measured if its intended arrival time falls inside.
    pub window: (Instant, Instant),
    /// The nodes whose first election postpones the start of `window`; see [`crate::recording::Recording::measured_from`].
    pub awaited_leaders: Vec<u16>,
    /// The scenario's objectives (SLOs), each with its source text.
    pub goals: Vec<(String, Slo)>,
    /// The width of a time series bin.
    pub bin: Span,
    /// The trace sampling settings.
    pub tracing: Tracing,
    /// The estimated numbers of client requests and simulation events in the run.
    pub expected: SizeEstimate,
    /// Warnings about settings that have no effect.
    pub notices: Vec<Notice>,
    /// The notice of the first enabled fault that targets an instance, zone or region that the scenario does not use.
    pub missing_target: Option<Notice>,
    /// Warnings about guessed inputs that the results depend on.
    pub assumptions: Assumptions,
    /// The names of the request types, in index order.
    pub request_types: Vec<String>,
    /// The cost of a stale response for each request type, in dollars.
    pub stale_costs: Vec<f64>,
    /// Price of the processes that exist at the start, in dollars a month.
    pub price: f64,
    /// Nodes whose replicas are created and removed during the run.
    pub deployments: Vec<DeploymentPlan>,
    /// Limits at which a run is truncated.
    pub limits: RunLimits,
    /// The handlers of each service, in the order of the nodes. Empty in a scenario without an orchestrator.
    pub services: Vec<ServiceHandlers>,
    /// The document that the plan was built from.
    pub source: Source,
}

/// Trace sampling settings. They depend only on the fault-free load estimate, so adding a fault does not change the trace before that fault starts.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tracing {
    /// The fraction of requests that are traced.
    pub share: f64,
    /// The minimum interval between two load samples of a process.
    pub load_gap: Span,
}

/// The estimated size of a run without faults.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct SizeEstimate {
    /// Number of client requests.
    pub requests: f64,
    /// Number of simulation events.
    pub events: f64,
}

impl Plan {
    /// True if an objective refers to this metric or verdict (correctness check).
    pub fn wants(&self, name: &str) -> bool {
        let mut goals = self.goals.iter();
        goals.any(|(_, goal)| match goal {
            Slo::Metric { id, .. } | Slo::Verdict(id) => id == name,
        })
    }

    /// The display name of a process: `Database 2`.
    pub fn process_label(&self, process: u32) -> &str {
        &self.shape.topology.processes[process as usize].label
    }

    /// The nodes whose driver settings have type `M`, each with its initial settings.
    pub fn nodes_with<M: MachineSettings>(&self) -> impl Iterator<Item = (&NodeShape, &M)> {
        let nodes = self.shape.topology.nodes.iter();
        nodes
            .zip(&self.settings[0].nodes)
            .filter_map(|(node, settings)| Some((node, settings.machine_as()?)))
    }

    /// Iterates over the stores that have a leader, each with the condition that a process must meet to count as its leader.
    pub fn led_stores(&self) -> impl Iterator<Item = (&NodeShape, Leadership)> {
        let nodes = self.shape.topology.nodes.iter();
        let leadership = |settings: &NodeSettings| settings.machine.as_ref()?.leadership();
        nodes
            .zip(&self.settings[0].nodes)
            .filter_map(move |(node, settings)| Some((node, leadership(settings)?)))
    }

    /// Number of time bins in each time series of the run.
    pub fn bins(&self) -> usize {
        self.duration.0.div_ceil(self.bin.0) as usize
    }
}
