//! Plan settings that cannot be added to the public plan types without breaking the API.
//!
//! `Plan` and `Settings` are exhaustive structs, so the options are stored in a private field of `Handlers` and shared by all nodes.

use std::any::Any;
use std::sync::Arc;

use super::assumptions::Assumptions;
use netsplit_base::time::Instant;

use super::{Change, LifecycleSettings, Notice, Plan, PlannedFault, Settings, Shape};
use crate::kernel::Effect;

/// Additional settings of a plan, kept outside its public types for API compatibility.
#[derive(Clone, Debug, Default)]
pub struct PlanOptions {
    /// The lifecycle of each node, by index.
    pub lifecycles: Vec<LifecycleSettings>,
    /// The options of each route, by index.
    pub routes: Vec<RouteOptions>,
    /// The scenario indices of the rollouts that restart one instance at a time.
    pub serial_rollouts: Vec<u32>,
    /// The scenario indices of the faults that hit the disk: a crash or restart erases it, and a slowdown applies only to it.
    pub disk_faults: Vec<u32>,
    /// The scenario indices of the entries of `faults` that are the sliders of single parts.
    pub sliders: Vec<u32>,
    /// The replicated nodes that acknowledge a record before its fsync, by index.
    pub deferred_fsync_nodes: Vec<u16>,
    /// The handlers of each service, in the order of the nodes. Empty in a scenario without an orchestrator.
    pub services: Vec<ServiceHandlers>,
    /// Warnings about guessed inputs that the results depend on.
    pub assumptions: Assumptions,
    /// The source document, unless the scenario is a lab. It distinguishes explicit values from defaults.
    pub document: Option<Arc<dyn Any + Send + Sync>>,
    /// True if the scenario is a lab.
    pub is_lab: bool,
    /// The ids of the metrics that the scenario displays in its dashboard tiles and guided steps.
    pub shown_metrics: Vec<String>,
    /// The notice of the first enabled fault whose target has no instance.
    pub missing_target: Option<Notice>,
}

/// The names of a service's handlers, and the effects that it declares for the saga check.
#[derive(Clone, Debug)]
pub struct ServiceHandlers {
    /// Index of the service's node.
    pub node: u16,
    /// A handler that no call of the scenario can run, which may be a forgotten undo.
    pub uncalled: Option<String>,
    /// By request type: the handler of a write that names no endpoint.
    pub defaults: Vec<String>,
    /// Each handler that has an effect, with the handler that undoes it; `None` if the service does not say.
    pub effects: Option<Vec<(String, String)>>,
}

/// Additional settings of a route (caller-to-callee edge), kept outside `RouteSettings` for API compatibility.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct RouteOptions {
    /// True if a request keeps its pooled connection until its handler ends.
    pub holds_connection: bool,
    /// True if reads prefer the callee's followers to its primary.
    pub reads_from_followers: bool,
    /// True if a call whose retry backoff would exceed its deadline waits until the deadline before failing.
    pub waits_for_deadline: bool,
    /// True if in-flight attempts to a process are reset when a health check marks that process down.
    pub shuts_down_sessions: bool,
    /// True if a call keeps one permit of its bulkhead for all its attempts and backoffs.
    pub bulkhead_counts_calls: bool,
}

/// The default options, for a plan that was built without the planner.
pub(super) static NONE: PlanOptions = PlanOptions {
    lifecycles: Vec::new(),
    routes: Vec::new(),
    serial_rollouts: Vec::new(),
    disk_faults: Vec::new(),
    sliders: Vec::new(),
    deferred_fsync_nodes: Vec::new(),
    services: Vec::new(),
    assumptions: Assumptions {
        fit: None,
        capacity: None,
        slos: None,
        prices: None,
        assumed_slos: Vec::new(),
    },
    document: None,
    is_lab: false,
    shown_metrics: Vec::new(),
    missing_target: None,
};

impl PlanOptions {
    /// The options that belong to one version of a plan's settings.
    pub fn of(settings: &Settings) -> &Self {
        let mut nodes = settings.nodes.iter();
        nodes.find_map(|node| node.handlers.options.as_deref()).unwrap_or(&NONE)
    }

    /// True if a fault hits the disks of its targets.
    pub fn hits_disk(plan: &Plan, fault: &PlannedFault) -> bool {
        Self::of(&plan.settings[0]).disk_faults.binary_search(&fault.origin).is_ok()
    }

    /// True if a fault erases the disks of its targets.
    pub fn wipes_disk(plan: &Plan, fault: &PlannedFault) -> bool {
        fault.effect.is_some_and(Effect::stops) && Self::hits_disk(plan, fault)
    }

    /// True if a fault can erase the disk of this process: it belongs to a store, and is not its failover monitor.
    pub fn has_erasable_disk(shape: &Shape, settings: &Settings, process: u32) -> bool {
        let node = shape.processes[process as usize].node;
        shape.topology.nodes[usize::from(node)].kind == "store"
            && settings.lifecycle(node).monitor != Some(process)
    }

    /// True if the replicas of a node acknowledge a record before its fsync.
    pub fn defers_fsync(settings: &Settings, node: u16) -> bool {
        Self::of(settings).deferred_fsync_nodes.contains(&node)
    }

    /// The options of a route.
    #[inline]
    pub fn route(settings: &Settings, route: usize) -> RouteOptions {
        Self::of(settings).routes.get(route).copied().unwrap_or_default()
    }

    /// Stores these options in `settings`, replacing any previous options.
    pub fn store(self, settings: &mut Settings) {
        let shared_options = Arc::new(self);
        for node in &mut settings.nodes {
            node.handlers.options = Some(Arc::clone(&shared_options));
        }
    }

    /// Changes the options of `settings`.
    pub fn edit(settings: &mut Settings, edit: impl FnOnce(&mut Self)) {
        let mut options = Self::of(settings).clone();
        edit(&mut options);
        options.store(settings);
    }

    /// Sets the assumptions, and the texts of the SLOs that an importer chose.
    pub fn assume(&mut self, assumptions: Assumptions, assumed_slos: Vec<String>) {
        self.assumptions = Assumptions { assumed_slos, ..assumptions };
    }
}

/// The versions of a plan's settings over time, for repeated lookups.
#[derive(Debug)]
pub struct Timetable<'a> {
    plan: &'a Plan,
    /// The settings changes, as `(start time, index into the plan's settings)`, in time order.
    changes: Vec<(Instant, u32)>,
}

impl<'a> Timetable<'a> {
    /// Indexes the settings changes of a plan by time.
    pub fn new(plan: &'a Plan) -> Self {
        let changes = plan.changes.iter().filter_map(|(at, change)| match change {
            Change::Settings(_, index) => Some((*at, *index)),
            Change::Begin(_) | Change::End(_) => None,
        });
        Self { plan, changes: changes.collect() }
    }

    /// The settings in effect at an instant.
    #[inline]
    pub fn at(&self, at: Instant) -> &'a Settings {
        let applied_count = self.changes.partition_point(|(start, _)| *start <= at);
        let version = applied_count.checked_sub(1).map_or(0, |last| self.changes[last].1);
        &self.plan.settings[version as usize]
    }
}

/// The settings in effect at an instant.
pub fn settings_at(plan: &Plan, at: Instant) -> &Settings {
    Timetable::new(plan).at(at)
}
