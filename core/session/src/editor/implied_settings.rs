//! Adjusts the settings whose defaults would give misleading results after a node, a call or a region is added.

use netsplit_base::params::{Field, Issues};
use netsplit_base::time::Span;
use netsplit_scenario::challenge::Locks;
use netsplit_scenario::node_kinds;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::names_zone;

use super::regions::{DEFAULT_REGION, region_of};
use super::zones::{write_zones, zones_of};
use super::{DraftDesign, distinct};

/// The timeout of a new call whose caller is not called with a timeout.
const DEFAULT_TIMEOUT: Span = Span::from_millis(1000);

/// The election timeout and its spread for a store in several regions: about four round trips between the most distant presets.
const REGIONAL_ELECTION_TIMEOUT: &str = "1s";

impl DraftDesign {
    /// Lengthens the default election timeout of a store that spans regions. Its followers would time out before any vote arrives.
    pub(super) fn fit_election_timeout(mut self, name: &str) -> Result<Self, Issues> {
        const KEYS: [&str; 2] = ["election_timeout", "election_spread"];
        let scenario = self.document()?.scenario()?;
        let Some(node) = scenario.nodes.get(name) else { return Ok(self) };
        let regions = distinct(zones_of(node).iter().map(|zone| region_of(zone).to_owned()));
        let is_default = |key: &&str| {
            !node.write()["replication"][key].is_null()
                && self.value["nodes"][name]["replication"][key].is_null()
        };
        if regions.len() < 2 || !KEYS.iter().all(is_default) || Locks::of(&self.original).is_some()
        {
            return Ok(self);
        }
        for key in KEYS {
            self.value["nodes"][name]["replication"][key] = REGIONAL_ELECTION_TIMEOUT.into();
        }
        let label = self.node_label(name);
        self.report(format!(
            "{label} now has a longer election timeout, because it spans regions."
        ));
        self.validate_and_prune()
    }

    /// Completes the calls that an edit has added.
    pub(super) fn add_implied_settings(self) -> Result<Self, Issues> {
        // A challenge may lock timeouts, or ask the reader to choose them.
        if Locks::of(&self.original).is_some() { Ok(self) } else { self.add_timeouts() }
    }

    /// Gives each new call the longest timeout with which its caller is called, so that it fails no request that could succeed. A redirected call
    /// keeps its policies, and no request waits for a broker's deliveries or a projection's polls.
    fn add_timeouts(mut self) -> Result<Self, Issues> {
        let old_routes = Self::of(&self.original)?.routes()?;
        let routes = self.routes()?;
        let calls = self.document()?.scenario()?.calls.clone();
        for (from, to) in routes.iter().filter(|route| !old_routes.contains(route)) {
            let is_redirected =
                old_routes.iter().any(|old| old.0 == *from && !routes.contains(old));
            let has_limit = calls
                .get(&format!("{from}->{to}"))
                .is_some_and(|it| it.timeout.or(it.deadline).is_some());
            if is_redirected
                || has_limit
                || matches!(self.node_kind(from)?, "broker" | "projection")
            {
                continue;
            }
            let inbound = calls.iter().filter(|(name, _)| name.ends_with(&format!("->{from}")));
            let timeout = inbound.filter_map(|(_, call)| call.timeout.or(call.deadline)).max();
            let mut design = self.clone();
            design.value["calls"][format!("{from}->{to}")]["timeout"] =
                timeout.unwrap_or(DEFAULT_TIMEOUT).to_string().into();
            // Some calls take no policies, such as those from a saga to its participants.
            if let Ok(plan) = runner::plan(&*design.document()?) {
                self = Self { plan: Some(plan.into()), ..design };
            }
        }
        Ok(self)
    }

    /// Writes the zones of the nodes that an edit would move by changing the design's only named region.
    pub(super) fn keep_implied_zones(mut self) -> Result<Self, Issues> {
        let (before, after) = (self.original.scenario()?, self.document()?.scenario()?);
        let mut has_changed = false;
        for (name, node) in &after.nodes {
            let Some(old) = before.nodes.get(name) else { continue };
            let written = &mut self.value["nodes"][name];
            if !names_zone(written)
                && old.kind.word() == node.kind.word()
                && zones_of(old) != zones_of(node)
            {
                write_zones(written, &node.write(), zones_of(old).to_vec());
                has_changed = true;
            }
        }
        if has_changed { self.validate_and_prune() } else { Ok(self) }
    }

    /// Moves newly added nodes to the selected node's zone, if no existing node is in the default region. For a server, clients do not count.
    pub(super) fn place_new_nodes(mut self, selected: Option<&str>) -> Result<Self, Issues> {
        let (before, after) = (self.original.scenario()?, self.document()?.scenario()?);
        let first_zone_of = |node| node_kinds::of(node).hosting().zones.first();
        let region_of = |node| first_zone_of(node).and_then(|zone| zone.split('/').next());
        let neighbour = selected.and_then(|part| before.nodes.get(part.rsplit("->").next()?));
        let target_zone = neighbour.or(before.nodes.values().next()).and_then(first_zone_of);
        let mut document = (*self.document()?).clone();
        for (name, node) in after.nodes.iter().filter(|(name, _)| !before.nodes.contains_key(*name))
        {
            let is_client = |node| node_kinds::of(node).traits().sends;
            let mut peers = before.nodes.values().filter(|old| is_client(node) || !is_client(old));
            if peers.all(|old| region_of(old) != Some(DEFAULT_REGION)) {
                document.set(&format!("nodes.{name}.zone"), target_zone.cloned().into())?;
            }
        }
        if *document.value() == self.value {
            return Ok(self);
        }
        self.value = document.value().clone();
        self.validate_and_prune()
    }
}
