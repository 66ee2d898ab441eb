//! The conditions under which an imported system was recorded.
//!
//! The conditions are validated with the scenario but kept only in the [`Document`], because they add caveats to a result without affecting the run.

use std::collections::BTreeMap;

use netsplit_base::params::{self, Field, Issues, Object, Rate, choices, declare};
use serde_json::Value;

use super::{Document, Workload, defaults};

const RECORDED_KEY: &str = "recorded";

declare! {
    /// The top-level key that `netsplit model` adds.
    pub(super) struct Import {
        /// The conditions under which an imported system was recorded. This key marks a scenario as imported. Well above the recorded load, an SLO that passes on
        /// assumed capacity is inconclusive.
        recorded: Option<Recorded> = None, @fixed;
    }
}

declare! {
    /// The conditions under which an imported system was recorded.
    pub(crate) struct Recorded {
        /// The highest recorded request rate of all clients together. Defaults to the sum of the workloads' rates.
        rate: Option<Rate> = None, in 0.001..=1e9, @fixed;
        /// The number of replicas that served the recorded load, keyed by node name, where it is known.
        replicas: BTreeMap<String, u32> = BTreeMap::new(), @fixed;
        /// Whether the model reproduced the latency of its traces when it was imported.
        fit: Option<Fit> = None, @fixed;
        /// The thread, core and replica counts that the importer assumed, keyed by parameter path. Any other count is no longer assumed.
        assumed_counts: BTreeMap<String, u32> = BTreeMap::new(), @fixed;
        /// The SLOs that the importer chose. Any other SLO is not assumed.
        assumed_slos: Vec<String> = Vec::new(), @fixed;
        /// The nodes whose role the imported files leave open, each with the role that it may have. A pass is inconclusive if a fault hits such
        /// a node, or if an SLO is about backlogs or data.
        possible_roles: BTreeMap<String, PossibleRole> = BTreeMap::new(), @fixed;
    }
}

choices! {
    /// A role that an imported node may have, but that is not simulated.
    pub enum PossibleRole {
        /// The node is simulated as a cache or a store, but may hold the jobs of workers.
        JobQueue = "job-queue",
        /// The node receives no events, but may consume a queue.
        Consumer = "consumer",
        /// The node is simulated as a consumer, but may publish instead.
        Publisher = "publisher",
    }
}

impl PossibleRole {
    /// States the doubt about `node`, and how to model the other role.
    pub fn sentence(self, node: &str) -> String {
        match self {
            Self::JobQueue => format!(
                "{node} may be a job queue; if so, make it a node of kind `broker`, with the workers in its topic's `to`."
            ),
            Self::Consumer => format!(
                "{node} may consume a queue; if so, add it to the `to` of the queue's topic."
            ),
            Self::Publisher => format!(
                "{node} is simulated as a consumer, but may publish instead; if so, replace its subscription with a `publish` step."
            ),
        }
    }
}

choices! {
    /// Whether a model reproduced the latency of its traces.
    pub(crate) enum Fit {
        /// The simulated latency matched the traces.
        Passed = "passed",
        /// The simulated latency did not match the traces, so every result carries a warning.
        Failed = "failed",
    }
}

/// Validates the `recorded` section while the scenario's top-level object is being parsed.
pub(super) fn check(object: &mut Object<'_>, issues: &mut Issues) {
    Import::read_fields(object, issues);
}

/// Adds the section to the scenario's schema.
pub(super) fn describe(schema: &mut Value) {
    schema["properties"][RECORDED_KEY] = Import::schema()["properties"][RECORDED_KEY].take();
}

impl Document {
    /// True if an importer made the scenario. Every importer writes `recorded`.
    pub fn is_imported(&self) -> bool {
        self.value()[RECORDED_KEY].is_object()
    }

    /// The SLOs that the importer chose, as they are written in the scenario.
    pub fn assumed_slos(&self) -> Vec<String> {
        let slos = self.value()["objectives"].as_array().into_iter().flatten();
        slos.enumerate()
            .filter(|(index, _)| self.is_assumed(&format!("objectives.{index}.want")))
            .filter_map(|(_, slo)| Some(slo["want"].as_str()?.to_owned()))
            .collect()
    }

    /// Returns true if the value at `path` differs from the importer's guess. This detects manual edits, which do not update `provenance`.
    pub(super) fn replaces_guess(&self, path: &str) -> bool {
        let (recorded, Some(value)) = (&self.value()[RECORDED_KEY], self.get(path)) else {
            return false;
        };
        if path.starts_with("objectives.") && value.is_string() {
            let slos = recorded["assumed_slos"].as_array();
            return slos.is_some_and(|slos| !slos.is_empty() && !slos.contains(value));
        }
        let guess = recorded["assumed_counts"][path].as_f64();
        guess.is_some() && guess != value.as_f64()
    }

    /// Returns the `recorded` section with defaults filled in. An omitted rate defaults to the sum of the workloads' rates, or stays `None` if any
    /// workload is closed-loop.
    pub(crate) fn recorded_section(&self) -> Recorded {
        let parsed = self.value().get(RECORDED_KEY).and_then(|section| params::read(section).ok());
        let mut recorded: Recorded = parsed.unwrap_or_else(defaults);
        recorded.rate = recorded.rate.or_else(|| {
            let scenario = self.scenario().ok()?;
            let rates = scenario.workload.values().map(|workload| match workload {
                Workload::Open(open) => Some(open.rate.0),
                Workload::Closed(_) => None,
            });
            rates.sum::<Option<f64>>().filter(|sum| *sum > 0.0).map(Rate)
        });
        recorded
    }
}
