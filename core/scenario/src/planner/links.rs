//! Resolves the latency, loss and bandwidth of each link.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Path, join_names, shorten};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_engine::kernel::LinkProfile;
use netsplit_engine::plan::{Distance, Notice, Shape};

use crate::node_kinds::{self, contract::NodeKind};
use crate::scenario::needs::is_variable;
use crate::scenario::{Network, Scenario, Transport};

/// Warns about regions that have a configured latency but no processes.
pub(super) fn empty_region_notices(scenario: &Scenario, shape: &Shape) -> Vec<Notice> {
    let processes = shape.topology.processes.iter();
    let zones = processes.filter_map(|process| process.zone.split_once('/'));
    let used_regions: SortedSet<&str> = zones.map(|(region, _)| region).collect();
    let path = Path::root().child("network").child("regions");
    let pairs = scenario.network.regions.keys();
    let sides = pairs.flat_map(|pair| pair.split('~').map(move |side| (pair, side)));
    let unused_sides = sides.filter(|(_, side)| !used_regions.contains(side));
    let notice = |(pair, side): (&String, &str)| {
        let problem =
            format!("no node runs in the region {}, so this latency has no effect", shorten(side));
        let advice = format!("use two of the regions {}", join_names(used_regions.iter().copied()));
        Notice::new(&path.child(pair), problem, advice)
    };
    unused_sides.map(notice).collect()
}

/// Warns about a cross-zone or cross-region latency that applies to no link.
pub(super) fn unused_latency_notices(scenario: &Scenario, shape: &Shape) -> Vec<Notice> {
    let network = &scenario.network;
    let defaults = Network::default();
    let is_used = |distribution: &Distribution| {
        shape
            .distances
            .iter()
            .any(|(_, distance)| std::ptr::eq(latency(network, distance), distribution))
    };
    let mut notices = Vec::new();
    for (key, setting, default, ends) in [
        ("zones", &network.zones, &defaults.zones, "two zones of one region"),
        ("wide", &network.wide, &defaults.wide, "two regions without an entry in `regions`"),
    ] {
        if setting != default
            && !is_used(setting)
            && !is_variable(
                scenario,
                &["nodes.*.zone", "nodes.*.zones", "nodes.*.replicas", "nodes.*.replication"],
            )
        {
            let path = Path::root().child("network").child(key);
            let problem = format!("has no effect, because no link connects {ends}");
            notices.push(Notice::new(&path, problem, "set the nodes' `zones`, or use `latency`"));
        }
    }
    notices
}

/// Warns about datagram settings in a scenario whose links all carry streams.
pub(super) fn unused_datagram_settings(network: &Network, profiles: &[LinkProfile]) -> Vec<Notice> {
    if profiles.iter().any(|profile| !profile.stream) {
        return Vec::new();
    }
    let settings = [("duplicate", network.duplicate), ("reorder", network.reorder)];
    let enabled_settings = settings.into_iter().filter(|(_, ratio)| ratio.0 > 0.0);
    let notice = |(name, _)| {
        let problem = "no link carries datagrams, so this setting has no effect".to_owned();
        let advice = "set `transport` to `datagram` on a link in `network.links`";
        Notice::new(&Path::root().child("network").child(name), problem, advice)
    };
    enabled_settings.map(notice).collect()
}

/// The profile of every combination of route and distance.
pub(super) fn profiles(scenario: &Scenario, shape: &Shape) -> Vec<LinkProfile> {
    let profile_of = |(route, distance): &(u16, Distance)| {
        let name = &shape.topology.routes[*route as usize].name;
        let caller = &shape.topology.nodes[shape.routes[*route as usize].from as usize];
        let kind = scenario.nodes.get(&caller.name).map(node_kinds::of);
        let is_gossip = shape.is_between_peers(*route) && kind.is_some_and(NodeKind::gossips);
        if shape.is_in_process(*route) {
            return in_process_profile(&profile(scenario, name, distance, is_gossip));
        }
        profile(scenario, name, distance, is_gossip)
    };
    shape.distances.iter().map(profile_of).collect()
}

/// The profile of a link within one process, which delivers every message immediately.
fn in_process_profile(link: &LinkProfile) -> LinkProfile {
    LinkProfile {
        latency: Distribution::Constant(Span::ZERO).sampler(),
        loss: 0.0,
        added_loss: 0.0,
        duplicate: 0.0,
        reorder: 0.0,
        bandwidth: None,
        ..*link
    }
}

fn profile(scenario: &Scenario, route: &str, distance: &Distance, is_gossip: bool) -> LinkProfile {
    let network = &scenario.network;
    let global = &scenario.global;
    let link = network.links.get(route);
    let latency =
        link.and_then(|link| link.latency.as_ref()).unwrap_or_else(|| latency(network, distance));
    LinkProfile {
        latency: super::global::with_added_latency(latency, global).sampler(),
        loss: link.and_then(|link| link.loss).unwrap_or(network.loss).0,
        added_loss: global.loss.0,
        duplicate: network.duplicate.0,
        reorder: network.reorder.0,
        reorder_by: network.reorder_by,
        bandwidth: link.and_then(|link| link.bandwidth).or(network.bandwidth).map(|bytes| bytes.0),
        stream: link.map_or(!is_gossip, |link| link.transport == Transport::Stream),
        retransmit: network.retransmit,
    }
}

fn latency<'a>(network: &'a Network, distance: &Distance) -> &'a Distribution {
    match distance {
        Distance::Zone => &network.latency,
        Distance::Region => &network.zones,
        Distance::Wide(from, to) => {
            let region_latency =
                |from: &str, to: &str| network.regions.get(&format!("{from}~{to}"));
            region_latency(from, to).or_else(|| region_latency(to, from)).unwrap_or(&network.wide)
        }
    }
}
