//! Resolves the latency, loss and bandwidth of each link.

use netsplit_base::internal::SortedSet;
use netsplit_base::luck::Distribution;
use netsplit_base::params::{Path, listed, shorten};
use netsplit_base::time::Span;
use netsplit_engine::kernel::LinkProfile;
use netsplit_engine::plan::{Distance, Notice, Shape};

use crate::node_kinds::{self, contract::NodeKind};
use crate::scenario::needs::is_variable;
use crate::scenario::{Network, Scenario, Transport};

/// Notices of regions that have a latency and no process.
pub(super) fn empty_regions(scenario: &Scenario, shape: &Shape) -> Vec<Notice> {
    let processes = shape.topology.processes.iter();
    let zones = processes.filter_map(|process| process.zone.split_once('/'));
    let known: SortedSet<&str> = zones.map(|(region, _)| region).collect();
    let path = Path::root().child("network").child("regions");
    let pairs = scenario.network.regions.keys();
    let sides = pairs.flat_map(|pair| pair.split('~').map(move |side| (pair, side)));
    let empty = sides.filter(|(_, side)| !known.contains(side));
    let notice = |(pair, side): (&String, &str)| {
        let problem = format!(
            "no node runs in the region {}, so this latency has no effect",
            shorten(side)
        );
        let advice = format!("use two of the regions {}", listed(known.iter().copied()));
        Notice::new(&path.child(pair), problem, advice)
    };
    empty.map(notice).collect()
}

/// Notices of a latency between zones or regions that no link crosses.
pub(super) fn unused_distances(scenario: &Scenario, shape: &Shape) -> Vec<Notice> {
    let (network, usual) = (&scenario.network, Network::default());
    let uses = |distribution: &Distribution| {
        shape
            .distances
            .iter()
            .any(|(_, distance)| std::ptr::eq(latency(network, distance), distribution))
    };
    let mut notices = Vec::new();
    for (key, configured, usual, ends) in [
        (
            "zones",
            &network.zones,
            &usual.zones,
            "two zones of one region",
        ),
        (
            "wide",
            &network.wide,
            &usual.wide,
            "two regions without an entry in `regions`",
        ),
    ] {
        if configured != usual
            && !uses(configured)
            && !is_variable(
                scenario,
                &[
                    "nodes.*.zone",
                    "nodes.*.zones",
                    "nodes.*.replicas",
                    "nodes.*.replication",
                ],
            )
        {
            let (path, problem) = (
                Path::root().child("network").child(key),
                format!("has no effect, because no link connects {ends}"),
            );
            notices.push(Notice::new(
                &path,
                problem,
                "set the nodes' `zones`, or use `latency`",
            ));
        }
    }
    notices
}

/// Notices of datagram settings in a scenario that has only streams.
pub(super) fn unused_datagram_settings(network: &Network, profiles: &[LinkProfile]) -> Vec<Notice> {
    if profiles.iter().any(|profile| !profile.stream) {
        return Vec::new();
    }
    let settings = [
        ("duplicate", network.duplicate),
        ("reorder", network.reorder),
    ];
    let used = settings.into_iter().filter(|(_, ratio)| ratio.0 > 0.0);
    let notice = |(name, _)| {
        let problem = "no link carries datagrams, so this setting has no effect".to_owned();
        let advice = "set `transport` to `datagram` on a link in `network.links`";
        Notice::new(&Path::root().child("network").child(name), problem, advice)
    };
    used.map(notice).collect()
}

/// The profile of every combination of route and distance.
pub(super) fn profiles(scenario: &Scenario, shape: &Shape) -> Vec<LinkProfile> {
    let profile_of = |(route, distance): &(u16, Distance)| {
        let name = &shape.topology.routes[*route as usize].name;
        let caller = &shape.topology.nodes[shape.routes[*route as usize].from as usize];
        let kind = scenario.nodes.get(&caller.name).map(node_kinds::of);
        let is_gossip = shape.is_between_peers(*route) && kind.is_some_and(NodeKind::gossips);
        if shape.is_in_process(*route) {
            return in_process(&profile(scenario, name, distance, is_gossip));
        }
        profile(scenario, name, distance, is_gossip)
    };
    shape.distances.iter().map(profile_of).collect()
}

/// A link within a process delivers everything at once.
fn in_process(link: &LinkProfile) -> LinkProfile {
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
    let (network, global) = (&scenario.network, &scenario.global);
    let link = network.links.get(route);
    let latency = link
        .and_then(|link| link.latency.as_ref())
        .unwrap_or_else(|| latency(network, distance));
    LinkProfile {
        latency: super::global::delayed(latency, global).sampler(),
        loss: link.and_then(|link| link.loss).unwrap_or(network.loss).0,
        added_loss: global.loss.0,
        duplicate: network.duplicate.0,
        reorder: network.reorder.0,
        reorder_by: network.reorder_by,
        bandwidth: link
            .and_then(|link| link.bandwidth)
            .or(network.bandwidth)
            .map(|bytes| bytes.0),
        stream: link.map_or(!is_gossip, |link| link.transport == Transport::Stream),
        retransmit: network.retransmit,
    }
}

fn latency<'a>(network: &'a Network, distance: &Distance) -> &'a Distribution {
    match distance {
        Distance::Zone => &network.latency,
        Distance::Region => &network.zones,
        Distance::Wide(from, to) => {
            let named = |from: &str, to: &str| network.regions.get(&format!("{from}~{to}"));
            named(from, to)
                .or_else(|| named(to, from))
                .unwrap_or(&network.wide)
        }
    }
}
