//! The settings that the released plan types have no field for.
//!
//! `Plan` and `Settings` are exhaustive, so the options travel in a private field that the `Handlers` of all nodes share.

use std::any::Any;
use std::sync::Arc;

use super::assumptions::Assumptions;
use netsplit_base::time::Instant;

use super::{Change, LifecycleSettings, Notice, Plan, Settings};

/// The settings of a plan that have no field in its released types.
#[derive(Clone, Debug, Default)]
pub struct PlanOptions {
    /// The lifecycle of each node, by index.
    pub lifecycles: Vec<LifecycleSettings>,
    /// The options of each route, by index.
    pub routes: Vec<RouteOptions>,
    /// The rollouts that restart one instance at a time, by their index in the scenario.
    pub serial_rollouts: Vec<u32>,
    /// The guesses that the results depend on.
    pub assumptions: Assumptions,
    /// The source document, unless the scenario is a lab. It distinguishes explicit values from defaults.
    pub document: Option<Arc<dyn Any + Send + Sync>>,
    /// True if the scenario is a lab.
    pub is_lab: bool,
    /// The ids of the metrics that the scenario's tiles and steps show.
    pub shown_metrics: Vec<String>,
    /// The notice of the first enabled fault whose target has no instance.
    pub missing_target: Option<Notice>,
}

/// The settings of a route that `RouteSettings` has no field for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct RouteOptions {
    /// True if a request keeps its pooled connection until its handler ends.
    pub holds_connection: bool,
    /// True if reads prefer the callee's followers to its primary.
    pub reads_from_followers: bool,
    /// True if a backoff that outlasts the deadline runs until the deadline.
    pub waits_for_deadline: bool,
    /// True if a health check that marks a process down resets the attempts in flight to it.
    pub shuts_down_sessions: bool,
}

/// The default options, for a plan that was built without the planner.
pub(super) static NONE: PlanOptions = PlanOptions {
    lifecycles: Vec::new(),
    routes: Vec::new(),
    serial_rollouts: Vec::new(),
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
        nodes
            .find_map(|node| node.handlers.options.as_deref())
            .unwrap_or(&NONE)
    }

    /// The options of a route.
    #[inline]
    pub fn route(settings: &Settings, route: usize) -> RouteOptions {
        let options = Self::of(settings).routes.get(route).copied();
        crate::deprecated::extensions::with_markers(options.unwrap_or_default(), settings, route)
    }

    /// Makes these the options of `settings`.
    pub fn store(self, settings: &mut Settings) {
        let shared = Arc::new(self);
        for node in &mut settings.nodes {
            node.handlers.options = Some(Arc::clone(&shared));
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
        self.assumptions = Assumptions {
            assumed_slos,
            ..assumptions
        };
    }
}

/// The versions of a plan's settings over time, for repeated lookups.
#[derive(Debug)]
pub struct Timetable<'a> {
    plan: &'a Plan,
    /// The start time and index of each later version, in order.
    changes: Vec<(Instant, u32)>,
}

impl<'a> Timetable<'a> {
    /// The timetable of a plan.
    pub fn new(plan: &'a Plan) -> Self {
        let changes = plan.changes.iter().filter_map(|(at, change)| match change {
            Change::Settings(_, index) => Some((*at, *index)),
            Change::Begin(_) | Change::End(_) => None,
        });
        Self {
            plan,
            changes: changes.collect(),
        }
    }

    /// The settings in effect at an instant.
    #[inline]
    pub fn at(&self, at: Instant) -> &'a Settings {
        let before = self.changes.partition_point(|(start, _)| *start <= at);
        let latest = before.checked_sub(1).map_or(0, |last| self.changes[last].1);
        &self.plan.settings[latest as usize]
    }
}

/// The settings in effect at an instant.
pub fn settings_at(plan: &Plan, at: Instant) -> &Settings {
    Timetable::new(plan).at(at)
}
