//! Zones of a design, and the nodes that stand in them.

use std::collections::BTreeSet;

use netsplit_base::params::{Field, Issues};
use netsplit_model::node_kinds;
use netsplit_model::scenario::{Document, Node};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Design, refused};

/// Zones as a node sees them.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Zones {
    /// All zones of the design, each written `region/zone`, and whether the node stands there.
    pub all: Vec<(String, bool)>,
    /// A name for another one, in the region of the node.
    pub next: String,
}

impl Zones {
    /// The zones of a design; `None` if it has no such node, or cannot be read.
    pub fn of(document: &Document, node: &str) -> Option<Self> {
        let scenario = document.scenario().ok()?;
        let own = zones(scenario.nodes.get(node)?);
        let all: BTreeSet<&String> = scenario.nodes.values().flat_map(zones).collect();
        let region = own.first()?.split('/').next().unwrap_or_default();
        let mut letters = ('a'..='z').map(|letter| format!("{region}/{letter}"));
        let next = letters.find(|name| !all.contains(name)).unwrap_or_default();
        let all = all
            .into_iter()
            .map(|zone| (zone.clone(), own.contains(zone)));
        Some(Self {
            all: all.collect(),
            next,
        })
    }
}

fn zones(node: &Node) -> &[String] {
    node_kinds::of(node).hosting().zones
}

impl Design {
    /// Spreads a node over one more zone, or takes it out of one. If it has no more processes than zones, it leaves the last one for it.
    pub(super) fn zone(&self, name: &str, zone: &str) -> Result<Self, Issues> {
        self.kind(name)?;
        let scenario = self.document()?.scenario()?;
        let node = &scenario.nodes[name];
        let mut own = zones(node).to_vec();
        if own.iter().any(|one| one == zone) {
            own.retain(|one| one != zone);
        } else {
            own.truncate(node_kinds::of(node).hosting().processes() as usize - 1);
            own.push(zone.to_owned());
        }
        if own.is_empty() {
            let says = format!(
                "{} needs at least one zone; add another zone before you remove this one",
                self.label(name)
            );
            return Err(refused(says));
        }
        let mut design = self.clone();
        put(&mut design.value["nodes"][name], &node.write(), own);
        design.tried()
    }
}

/// Writes the zones of a node where its kind has them: as a list, perhaps in one of its parts, or as the only one.
fn put(node: &mut Value, whole: &Value, zones: Vec<String>) {
    let mut parts = whole.as_object().into_iter().flatten();
    // The list is empty while the node's only zone is in `zone`.
    let listed = whole["zones"].as_array();
    if let Some((name, _)) = parts.find(|(_, part)| part.get("zones").is_some()) {
        node[name]["zones"] = zones.into();
    } else if listed.is_some_and(|listed| !listed.is_empty() || zones.len() > 1) {
        node["zones"] = zones.into();
    } else {
        node["zone"] = zones.last().cloned().into();
    }
}
