//! Writes the values that a new node implies, where the default would mislead.

use netsplit_base::params::Issues;
use netsplit_model::node_kinds;
use serde_json::Value;

use super::Design;

impl Design {
    /// Puts the nodes that an edit has added beside the selected node, if no other node is in the default region.
    pub(super) fn place_new_nodes(mut self, selected: Option<&str>) -> Result<Self, Issues> {
        let (before, after) = (self.original.scenario()?, self.document()?.scenario()?);
        let zone = |node| node_kinds::of(node).hosting().zones.first();
        let region = |node| zone(node).and_then(|zone| zone.split('/').next());
        let neighbour = selected.and_then(|part| before.nodes.get(part.rsplit("->").next()?));
        let target = neighbour.or(before.nodes.values().next()).and_then(zone);
        let mut document = (*self.document()?).clone();
        for (name, node) in &after.nodes {
            if before.nodes.values().all(|old| region(old) != region(node)) {
                document.set(&format!("nodes.{name}.zone"), target.cloned().into())?;
            }
        }
        if *document.value() == self.value {
            return Ok(self);
        }
        self.value = document.value().clone();
        self.validate_and_prune()
    }

    /// Only writes start a transaction, so a client without a mix sends writes once it reaches an orchestrator.
    pub(super) fn send_writes(mut self) -> Result<Self, Issues> {
        let mut callers = self.transaction_callers()?;
        let is_open = |workload: &Value| {
            workload.is_object() && workload["mix"].is_null() && workload["journey"].is_null()
        };
        callers.retain(|name| is_open(&self.value["workload"][name]));
        if callers.is_empty() {
            return Ok(self);
        }
        let earlier = Self::of(&self.original)?.transaction_callers()?;
        for client in callers.iter().filter(|name| !earlier.contains(name)) {
            self.value["workload"][client]["mix"]["reads"] = "0%".into();
        }
        self.validate_and_prune()
    }

    /// The orchestrators, and the nodes that call them directly or through others.
    fn transaction_callers(&self) -> Result<Vec<String>, Issues> {
        let nodes = self.value["nodes"].as_object().into_iter().flatten();
        let mut names: Vec<_> = nodes
            .filter(|(_, node)| node["kind"] == "orchestrator")
            .map(|(name, _)| name.clone())
            .collect();
        let routes = self.routes()?;
        while let Some((caller, _)) = routes
            .iter()
            .find(|(from, to)| names.contains(to) && !names.contains(from))
        {
            names.push(caller.clone());
        }
        Ok(names)
    }
}
