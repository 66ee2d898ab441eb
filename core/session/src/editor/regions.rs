//! Deploys a node in whole regions, with one replica or more in each.

use netsplit_base::params::{Field, Issues};
use serde_json::Value;

use super::zones::{write_zones, zones_of};
use super::{DraftDesign, distinct, edit_error};

/// The region of a node that names none, unless the design names exactly one region.
pub(super) const DEFAULT_REGION: &str = "home";

/// The regions that are offered to a design without others.
const PRESETS: [&str; 3] = ["us", "eu", "asia"];

/// Typical one-way latencies between the presets.
const LATENCIES: [([&str; 2], &str); 3] =
    [(["us", "eu"], "40ms"), (["us", "asia"], "75ms"), (["eu", "asia"], "120ms")];

pub(super) fn region_of(zone: &str) -> &str {
    zone.split('/').next().unwrap_or(zone)
}

impl DraftDesign {
    /// The zones in which the design has nodes.
    fn used_zones(&self) -> Result<Vec<String>, Issues> {
        Ok(distinct(self.document()?.scenario()?.nodes.values().flat_map(zones_of).cloned()))
    }

    /// The regions in which the design has nodes, except the default region.
    pub(super) fn named_regions(&self) -> Result<Vec<String>, Issues> {
        let mut regions =
            distinct(self.used_zones()?.iter().map(|zone| region_of(zone).to_owned()));
        regions.retain(|region| region != DEFAULT_REGION);
        Ok(regions)
    }

    /// The presets, or the design's regions if it names others.
    pub(super) fn offered_regions(&self) -> Result<Vec<String>, Issues> {
        let mut named = self.named_regions()?;
        let presets = PRESETS.map(str::to_owned);
        netsplit_base::sort::by(&mut named, Ord::cmp);
        Ok(if named.iter().all(|region| presets.contains(region)) { presets.into() } else { named })
    }

    /// A node's first region replaces the default region. A further one adds a replica if it needs one, and moves a node that has no replicas.
    pub(super) fn toggle_region(&self, name: &str, region: &str) -> Result<Self, Issues> {
        let scenario = self.document()?.scenario()?;
        let node = scenario.nodes.get(name).ok_or_else(|| edit_error("a call has no region"))?;
        let mut zones = zones_of(node).to_vec();
        let mut design = self.clone();
        if zones.iter().any(|zone| region_of(zone) == region) {
            zones.retain(|zone| region_of(zone) != region);
            zones.extend(zones.is_empty().then(|| format!("{DEFAULT_REGION}/a")));
        } else {
            let replicas = self.replicas(name);
            if replicas.is_none() || zones.iter().all(|zone| region_of(zone) == DEFAULT_REGION) {
                zones.clear();
            }
            let used = self.used_zones()?.into_iter().find(|zone| region_of(zone) == region);
            if used.is_none() {
                design.add_latencies(region)?;
            }
            zones.push(used.unwrap_or_else(|| format!("{region}/a")));
            if let Some((key, _)) = replicas.filter(|(_, count)| (*count as usize) < zones.len()) {
                design = design.with_count(name, key, zones.len() as u32)?;
                design.report(format!(
                    "{} now has {} replicas.",
                    self.node_label(name),
                    zones.len()
                ));
            }
        }
        write_zones(&mut design.value["nodes"][name], &node.write(), zones);
        design.drop_unused_latencies()?;
        Ok(design)
    }

    /// Removes the typical latencies of the regions that the design has left.
    pub(super) fn drop_unused_latencies(&mut self) -> Result<(), Issues> {
        let used = self.named_regions()?;
        if let Some(Value::Object(written)) = self.value.pointer_mut("/network/regions") {
            for (ends, latency) in LATENCIES {
                let is_used = ends.iter().all(|end| used.iter().any(|region| region == end));
                written.retain(|key, value| is_used || *key != ends.join("~") || value != latency);
            }
        }
        Ok(())
    }

    /// Writes the latencies from a new region to the design's other regions, unless they are set.
    fn add_latencies(&mut self, new: &str) -> Result<(), Issues> {
        for old in self.named_regions()? {
            let pair =
                LATENCIES.iter().find(|(ends, _)| ends.contains(&new) && ends.contains(&&*old));
            let Some(([from, to], latency)) = pair else { continue };
            let keys = [format!("{from}~{to}"), format!("{to}~{from}")];
            if keys.iter().all(|key| self.value["network"]["regions"][key].is_null()) {
                self.value["network"]["regions"][&keys[0]] = (*latency).into();
            }
        }
        Ok(())
    }
}
