//! A scenario: a system, its workload, its faults and its objectives (SLOs).
//!
//! A scenario is a JSON [`Document`]. Parsing it gives a [`Scenario`], in which every value has the right type and range but names are
//! unresolved. The [planner](crate::planner) checks the rest.
//!
//! Run limits are stored in the `Document` but not in its text, so an experiment that edits a clone keeps the caller's limits.

mod accepts;
pub(crate) mod aliases;
pub mod beat;
pub mod built_in;
pub(crate) mod call;
mod callees;
pub(crate) mod challenge;
mod control;
pub mod control_target;
mod dependent_defaults;
pub mod diff;
pub(crate) mod document;
mod fault;
pub mod fault_clause;
pub mod fault_sentence;
mod field;
mod global;
mod health;
pub mod introduction;
mod json;
mod jsonc;
pub(crate) mod lab;
mod labels;
pub mod lesson;
mod limit;
mod lines;
pub mod needs;
mod network;
mod node;
pub mod only_instance;
mod parameter;
pub mod part_slider;
pub mod pattern;
pub mod phrase;
pub(crate) mod positions;
pub mod products;
mod provenance;
pub mod question;
mod queueing;
pub(crate) mod recorded;
pub mod reserved;
pub mod scenario_text;
pub mod settings;
pub(crate) mod standard;
mod step;
mod step_order;
mod store;
pub mod typed;
mod unknown_keys;
mod workload;

use std::collections::BTreeMap;

use serde_json::Value;

pub use accepts::ConnectionLimit;
pub use aliases::shorthands::with_units;
pub use aliases::standard::{standard_entry, standard_path, standardized};
pub use aliases::table::{KEYS, Key};
pub use aliases::{canonical_key, canonical_path, source_path};
pub use call::{
    ActiveRetryLimit, Balance, Budget, Call, FailureCondition, Fallback, Growth, Hedge, Jitter,
    OutlierDetection, Retry, RetryHost, RetryTokens, policy_phrases,
};
pub use control::{ControlState, Widget, controls};
pub(crate) use control::{assign_text, may_set, numeric_kind, unmet_condition};
pub use dependent_defaults::names_zone;
pub use document::{Document, LONGEST, Origin, value_at};
pub use fault::{
    Chaos, ChaosFault, Clock, Crash, Errors, Fault, FaultHeader, FaultKind, Flush, Latency, Loss,
    NetworkPartition, Outages, Pause, Restart, Rollout, Scope, Set, Slow,
};
pub use global::{Global, StandardSlider};
pub use health::{CheckType, HealthCheck, Probe};
pub use json::read as read_json;
pub use jsonc::{is_yaml, strict_json};
pub use lab::{
    Choice, Claim, Control, Cue, DIAGRAM, Objective, SourceColumn, SourceRow, SourceTable,
    StepTarget, Story, Tab, Tries, Try, fault_starts,
};
pub use labels::none_label;
pub use limit::{Adaptive, LeakyBucket, Limit, Throttle, TokenBucket, Window};
pub use lines::{line_of, located, position_of};
pub use network::{Link, Network, Transport};
pub use node::{Kind, Node, NodeAppearance, Place};
pub(crate) use parameter::unknown_path_error;
pub use parameter::{differences, parameters};
pub use positions::{POSITIONS, moves_since};
pub use provenance::Provenance;
pub use queueing::{CoDel, QueueOrder, Queueing};
pub use recorded::PossibleRole;
pub use standard::{control_names, global_controls, standard_among, standard_controls};
pub use step::{
    Arm, AsyncSteps, Cached, CorrelatedWait, CorrelatedWork, EndpointCall, FanOut, Locked,
    OnCacheError, OnWrite, ParallelSteps, Publish, Repeat, Step, StepLists, Steps, Transaction,
    TryElse,
};
pub use store::Replication;
pub use workload::{
    Arrivals, Closed, Mix, Open, Ramp, RequestOperation, RequestType, Spike, Workload,
};

use netsplit_base::params::{self, Field, Issues, Path, declare};
use netsplit_base::time::Span;

/// The zone of a node that does not specify one, unless the scenario names exactly one region.
pub const DEFAULT_ZONE: &str = "home/a";

/// The version of the scenario format that this engine writes.
pub const VERSION: u32 = 1;

/// The title of a scenario that has none.
pub const UNTITLED: &str = "Untitled";

declare! {
    @without_field_impl
    /// A system with its workload, faults and SLOs.
    pub struct Scenario {
        /// Version of the scenario format.
        v: u32, in 1.0..=1.0, @fixed;
        /// The lab's id, if this scenario is a lab.
        id: Option<String> = None, @fixed;
        /// The category under which the lab gallery lists this scenario.
        family: String = "own".to_owned(), @fixed;
        /// Title of the scenario.
        title: String = UNTITLED.to_owned();
        /// Simulated duration of the run.
        duration: Span = Span::from_millis(30_000), in 0.001..=86400.0, @fixed;
        /// Warm-up period: requests made during this initial part of the run are excluded from the metrics. By default it lasts until every
        /// consensus cluster has elected its first leader, and is 0 without such a cluster.
        warm_up: Option<Span> = None, in 0.0..=86400.0, @fixed;
        /// Cool-down period: requests that start in this final part of the run are excluded from the metrics, because they may not finish in time.
        cool_down: Span = Span::from_millis(1000), in 0.0..=86400.0, @fixed;
        /// The nodes of the system, such as clients, services and stores, keyed by name.
        nodes: BTreeMap<String, Node>;
        /// Call policies, such as timeouts and retries, keyed by `caller->callee`. A call that is not listed in `calls` uses the
        /// default policies.
        calls: BTreeMap<String, Call> = BTreeMap::new();
        /// Network latency, packet loss and bandwidth.
        network: Network = Network::default();
        /// Named request types, such as `checkout` or `search`, each of which can have its own handler in a service.
        requests: BTreeMap<String, RequestType> = BTreeMap::new();
        /// The traffic that each client sends, keyed by client name.
        workload: BTreeMap<String, Workload>;
        /// Latency, packet loss, errors and load that apply to the whole system.
        global: Global = defaults();
        /// The faults to inject.
        faults: Vec<Fault> = Vec::new();
        /// A map from parameter path to the origin of each value: `measured`, `declared` or `assumed`. An entry for
        /// a path, such as `nodes.app`, also covers every value that the scenario sets under that path. A parameter that keeps its default value is always marked `assumed`.
        provenance: BTreeMap<String, Provenance> = BTreeMap::new(), @fixed;
        /// The sliders, switches and choices that the page offers for changing this scenario.
        controls: Vec<Control> = Vec::new();
        /// SLOs (service level objectives) that the run must meet.
        objectives: Vec<Objective> = Vec::new();
        /// Statements about the lab's results, which are tested over many runs with different random seeds.
        claims: Vec<Claim> = Vec::new();
        /// The explanation that the page shows with the lab.
        story: Story = defaults();
    }
}

/// The JSON Schema of the scenario format. It also accepts aliases (alternative spellings of keys and options).
pub fn schema() -> Value {
    let mut schema = annotated_schema();
    aliases::expand_aliases(&mut schema);
    products::extend_schema(&mut schema["properties"]["nodes"]["additionalProperties"]);
    schema
}

/// The scenario format's JSON Schema with canonical names only, for reference documentation and editor completion.
///
/// A key or option that has aliases lists them under `spellings`, with the preferred spelling first.
pub fn annotated_schema() -> Value {
    let mut schema = Scenario::schema();
    aliases::annotate_spellings(&mut schema);
    schema[params::SCHEMA] = "https://json-schema.org/draft/2020-12/schema".into();
    schema["title"] = "Netsplit scenario".into();
    schema["properties"][params::SCHEMA] = serde_json::json!({ "type": "string" });
    schema["$defs"] = serde_json::json!({ "step": Step::schema() });
    needs::add_to_schema(&mut schema);
    schema
}

/// Builds a declared struct with every field at its default. Panics if the struct has required fields.
pub(crate) fn defaults<T: Field>() -> T {
    let empty = Value::Object(serde_json::Map::new());
    T::read(&empty, &Path::root(), &mut Issues::default()).expect("every field has a default")
}

impl Scenario {
    /// Parses a scenario from a JSON value.
    ///
    /// # Errors
    /// All validation errors, each with its path and the expected and found values.
    pub fn read_value(value: &Value) -> Result<Self, Issues> {
        params::read(&aliases::normalize_scenario(value.clone())?)
    }

    /// The policies of the call with this name. A call without an entry has the default policies.
    pub fn call(&self, name: &str) -> Call {
        self.calls.get(name).cloned().unwrap_or_default()
    }
}
