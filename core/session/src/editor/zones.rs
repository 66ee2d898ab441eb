//! Lists and edits the zones of a node.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Field, Issues};
use netsplit_scenario::node_kinds;
use netsplit_scenario::scenario::{Document, Node};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{DraftDesign, edit_error};

/// The availability zones that the editor offers for one node.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Zones {
    /// Every zone of the design as `region/zone`, and whether the node is placed in it.
    pub all: Vec<(String, bool)>,
    /// An unused zone name in the node's region.
    pub next: String,
}

impl Zones {
    /// The zone choices for `node`; `None` if the node does not exist or the document is invalid.
    pub fn of(document: &Document, node: &str) -> Option<Self> {
        let scenario = document.scenario().ok()?;
        let node_zones = zones_of(scenario.nodes.get(node)?);
        let design_zones: SortedSet<&String> = scenario.nodes.values().flat_map(zones_of).collect();
        let region = node_zones.first()?.split('/').next().unwrap_or_default();
        let mut candidate_names = ('a'..='z').map(|letter| format!("{region}/{letter}"));
        let unused_zone =
            candidate_names.find(|name| !design_zones.contains(name)).unwrap_or_default();
        let choices =
            design_zones.into_iter().map(|zone| (zone.clone(), node_zones.contains(zone)));
        Some(Self { all: choices.collect(), next: unused_zone })
    }
}

/// The fault targets for the regions and zones that host servers. Regions are listed only if there are several, and the same holds for zones.
pub fn fault_domains(document: &Document) -> Vec<String> {
    let Ok(scenario) = document.scenario() else {
        return Vec::new();
    };
    let servers = scenario.nodes.values().filter(|node| !node_kinds::of(node).traits().sends);
    let zones: SortedSet<&str> = servers.flat_map(zones_of).map(String::as_str).collect();
    let regions: SortedSet<_> = zones.iter().filter_map(|zone| zone.split('/').next()).collect();
    let mut targets = Vec::new();
    for (prefix, names) in [("region", regions), ("zone", zones)] {
        targets.extend(
            names.iter().filter(|_| names.len() > 1).map(|name| format!("{prefix}:{name}")),
        );
    }
    targets
}

pub(super) fn zones_of(node: &Node) -> &[String] {
    node_kinds::of(node).hosting().zones
}

impl DraftDesign {
    /// Removes the zones for which a node has no process.
    pub(super) fn drop_empty_zones(&mut self, name: &str) -> Result<(), Issues> {
        let scenario = self.document()?.scenario()?;
        let node = &scenario.nodes[name];
        let count = node_kinds::of(node).hosting().processes() as usize;
        if zones_of(node).len() > count {
            self.report_left_zones(name, &zones_of(node)[count..]);
            write_zones(
                &mut self.value["nodes"][name],
                &node.write(),
                zones_of(node)[..count].to_vec(),
            );
        }
        self.drop_unused_latencies()
    }

    fn report_left_zones(&mut self, name: &str, zones: &[String]) {
        if !zones.is_empty() {
            let label = self.node_label(name);
            self.report(format!("{label} no longer runs in {}.", zones.join(", ")));
        }
    }

    /// Toggles whether a node is in a zone. If the node has too few processes for another zone, the new zone replaces its last zone.
    pub(super) fn toggle_zone(&self, name: &str, zone: &str) -> Result<Self, Issues> {
        self.node_kind(name)?;
        let scenario = self.document()?.scenario()?;
        let node = &scenario.nodes[name];
        let mut node_zones = zones_of(node).to_vec();
        let mut design = self.clone();
        if node_zones.iter().any(|existing| existing == zone) {
            node_zones.retain(|existing| existing != zone);
        } else {
            let room = node_kinds::of(node).hosting().processes() as usize - 1;
            design.report_left_zones(name, &node_zones.split_off(room.min(node_zones.len())));
            node_zones.push(zone.to_owned());
        }
        if node_zones.is_empty() {
            let message = format!(
                "{} needs at least one zone; add another zone before you remove this one",
                self.node_label(name)
            );
            return Err(edit_error(message));
        }
        write_zones(&mut design.value["nodes"][name], &node.write(), node_zones);
        design.validate_and_prune()
    }
}

/// Writes a node's zones to the key that its kind uses: `zones` of a nested section, `zones` or `zone`.
pub(super) fn write_zones(node: &mut Value, with_defaults: &Value, zones: Vec<String>) {
    let mut sections = with_defaults.as_object().into_iter().flatten();
    // The list is empty while the node's only zone is in `zone`.
    let zone_list = with_defaults["zones"].as_array();
    if let Some((name, _)) = sections.find(|(_, part)| part.get("zones").is_some()) {
        node[name]["zones"] = zones.into();
    } else if zone_list.is_some_and(|list| !list.is_empty() || zones.len() > 1) {
        node["zones"] = zones.into();
    } else {
        node["zone"] = zones.last().cloned().into();
    }
}
