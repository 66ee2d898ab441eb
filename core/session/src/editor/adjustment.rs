//! The edits of a part's dock. Most are relative, so that two quick clicks count twice.

use netsplit_base::params::{Field, Issues};
use netsplit_scenario::scenario::only_instance::{Instance, stops_only_instance};
use netsplit_scenario::scenario::products::{Product, replica_key};
use netsplit_scenario::scenario::value_at;
use serde::{Deserialize, Serialize};

use super::DraftDesign;
use super::steps::StepCall;
use crate::session::EditCommand;

/// The key of a store's replica count. An unreplicated store lacks it.
pub(super) const STORE_REPLICAS: &str = "replication.replicas";

/// The keys of a node's replica count, of which a node has at most one.
pub(super) const REPLICA_KEYS: [&str; 3] = ["replicas", STORE_REPLICAS, "replicated.replicas"];

/// The counts that cannot exceed the number of replicas.
const QUORUM_KEYS: [&str; 2] = ["replication.read", "replication.write"];

/// A change of one node or call. Keys are relative to that part.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Adjustment {
    /// Sets the parameter with this key to a value.
    Set(String, String),
    /// Adds to the count with this key.
    Count(String, i32),
    /// Deploys a node in a region, or withdraws it.
    ToggleRegion(String),
    /// Appends a step at a new service to an orchestrator.
    AddStep,
    /// Swaps an orchestrator's step at this index with the next one.
    SwapSteps(u32),
    /// Adds or removes the compensation of an orchestrator's step at this index.
    ToggleUndo(u32),
    /// Names an endpoint of an orchestrator's step at this index.
    NameEndpoint(u32, StepCall, String),
    /// Makes a client send the request type with this name, which may be new.
    AddRequestType(String),
    /// Stops a client from sending this request type.
    RemoveRequestType(String),
    /// Turns a request type that reads into one that writes, or back.
    ToggleWrite(String),
    /// Switches a call on or off for this request type.
    ToggleCallOfType(String),
}

/// The scenario path of a node or call.
pub(super) fn part_path(part: &str) -> String {
    format!("{}.{part}", if part.contains("->") { "calls" } else { "nodes" })
}

impl DraftDesign {
    pub(super) fn adjust(&self, part: &str, adjustment: &Adjustment) -> Result<Self, Issues> {
        part.split("->").try_for_each(|node| self.node_kind(node).map(drop))?;
        let design = match adjustment {
            Adjustment::Set(key, text) => {
                let design = self.with_setting(part, key, text)?;
                // Pruning would drop a refused policy without the reason.
                netsplit_scenario::runner::plan(&*design.document()?)?;
                design
            }
            Adjustment::Count(key, change) => {
                let count = self.count(part, key).unwrap_or(1).saturating_add_signed(*change);
                self.with_count(part, key, count)?
            }
            Adjustment::ToggleRegion(region) => self.toggle_region(part, region)?,
            Adjustment::AddStep => self.add_node("service", Some(part))?.0,
            Adjustment::SwapSteps(index) => self.clone().swap_steps(part, *index)?,
            Adjustment::ToggleUndo(index) => self.clone().toggle_undo(part, *index)?,
            Adjustment::NameEndpoint(index, call, name) => {
                self.clone().name_endpoint(part, *index, *call, name)?
            }
            Adjustment::AddRequestType(name) => self.clone().add_request_type(part, name)?,
            Adjustment::RemoveRequestType(name) => self.clone().remove_request_type(part, name),
            Adjustment::ToggleWrite(name) => self.clone().toggle_write(name),
            Adjustment::ToggleCallOfType(name) => self.clone().toggle_call_of_type(part, name)?,
        };
        let design = design.aim_faults_at_one_replica(self, part).validate_and_prune()?;
        match adjustment {
            Adjustment::ToggleRegion(_) => design.fit_election_timeout(part),
            Adjustment::Set(key, _) if key == "replication.mode" => {
                design.fit_election_timeout(part)
            }
            _ => Ok(design),
        }
    }

    /// A fault that stopped the only instance of a node in `before` still stops one machine once the node has replicas.
    fn aim_faults_at_one_replica(mut self, before: &Self, node: &str) -> Self {
        let had_one = before.replicas(node).is_none_or(|(_, count)| count == 1);
        if !had_one || self.replicas(node).is_none_or(|(_, count)| count < 2) {
            return self;
        }
        let target = |instance: Instance| {
            let mut design = self.clone();
            let faults = design.value.get_mut("faults")?.as_array_mut()?;
            for fault in faults.iter_mut().filter(|fault| stops_only_instance(fault, node)) {
                fault["target"] = instance.target(node).into();
            }
            let document = design.document().ok()?;
            let is_valid =
                design.value != self.value && netsplit_scenario::runner::plan(&document).is_ok();
            is_valid.then_some((design, instance))
        };
        // The planner knows which replicas have a leader.
        if let Some((design, instance)) =
            target(Instance::Leader).or_else(|| target(Instance::Replica))
        {
            self = design;
            self.report(format!(
                "The fault now hits only {} of {}.",
                instance.words(),
                self.node_label(node)
            ));
        }
        self
    }

    fn with_setting(&self, part: &str, key: &str, text: &str) -> Result<Self, Issues> {
        let command = EditCommand::Set(format!("{}.{key}", part_path(part)), text.to_owned());
        Ok(Self { value: command.apply_to(&*self.document()?)?.value().clone(), ..self.clone() })
    }

    /// A count of a node or call, which may be its default.
    fn count(&self, part: &str, key: &str) -> Option<u32> {
        let scenario = self.document().ok()?.scenario().ok()?;
        let node = scenario.nodes.get(part).map(Field::write);
        let values = node.or_else(|| scenario.calls.get(part).map(Field::write))?;
        Some(value_at(&values, key)?.as_u64()? as u32)
    }

    /// The key that sets a node's number of replicas, and that number.
    pub(super) fn replicas(&self, node: &str) -> Option<(&'static str, u32)> {
        let json = &self.value["nodes"][node];
        if Product::of(json).is_some_and(|product| product.is_managed) {
            return None;
        }
        let written = REPLICA_KEYS.into_iter().find_map(|key| Some((key, self.count(node, key)?)));
        let unwritten = replica_key(json).or((json["kind"] == "store").then_some(STORE_REPLICAS));
        written.or(unwritten.map(|key| (key, 1)))
    }

    /// Sets a count. A store's second replica is a follower, and quorums and zones shrink with the replicas.
    pub(super) fn with_count(&self, part: &str, key: &str, count: u32) -> Result<Self, Issues> {
        let mut design = self.clone();
        let text = count.to_string();
        if key == STORE_REPLICAS {
            let label = self.node_label(part);
            if self.count(part, key).is_none() && replica_key(&self.value["nodes"][part]).is_none()
            {
                design = design.with_setting(part, "replication.mode", "leader-follower")?;
                design.report(format!("{label} now uses leader-follower replication."));
            }
            for quorum in QUORUM_KEYS.iter().filter(|key| self.count(part, key) > Some(count)) {
                design = design.with_setting(part, quorum, &text)?;
                let operation = quorum.trim_start_matches("replication.");
                design.report(format!("The {operation} quorum of {label} is now {count}."));
            }
        }
        design = design.with_setting(part, key, &text)?;
        if REPLICA_KEYS.contains(&key) && self.count(part, key) > Some(count) {
            design.drop_empty_zones(part)?;
        }
        Ok(design)
    }
}
