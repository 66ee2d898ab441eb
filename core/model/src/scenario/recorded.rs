//! The conditions under which an imported system was recorded.
//!
//! They are validated with the scenario but stay in the [`Document`], because they qualify a result and do not change a run.

use std::collections::BTreeMap;

use netsplit_base::params::{self, Field, Issues, Object, Rate, choices, declare};
use serde_json::Value;

use super::{Document, Workload, defaults};

const KEY: &str = "recorded";

declare! {
    /// The top-level key that `netsplit model` adds.
    pub(super) struct Import {
        /// The conditions under which an imported system was recorded. Well above the recorded load, an SLO that passes on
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

/// Validates the section in a scenario whose top level is being read.
pub(super) fn check(object: &mut Object<'_>, issues: &mut Issues) {
    Import::read_fields(object, issues);
}

/// Adds the section to the scenario's schema.
pub(super) fn describe(schema: &mut Value) {
    schema["properties"][KEY] = Import::schema()["properties"][KEY].take();
}

impl Document {
    /// The section with its defaults. It has no rate only if none is stated and a workload is a closed loop.
    pub(crate) fn recorded(&self) -> Recorded {
        let stated = self.value().get(KEY).and_then(|own| params::read(own).ok());
        let mut recorded: Recorded = stated.unwrap_or_else(defaults);
        recorded.rate = recorded.rate.or_else(|| {
            let scenario = self.scenario().ok()?;
            let rates = scenario.workload.values().map(|workload| match workload {
                Workload::Open(open) => Some(open.rate.0),
                Workload::Closed(_) => None,
            });
            rates
                .sum::<Option<f64>>()
                .filter(|sum| *sum > 0.0)
                .map(Rate)
        });
        recorded
    }
}
