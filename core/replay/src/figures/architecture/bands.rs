//! Divides the nodes among the regions of a system, or among its zones if it has one region.
//!
//! Each of these zones lies in a band that runs along the flow. A zone that has its columns to itself spans all bands, and one that
//! starts with the clients shares the band of one that starts after its end.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_base::topology::Topology;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::plan::{Distance, Plan};
use serde::{Deserialize, Serialize};

/// The maximum number of zones, and of the latencies that are listed.
pub(super) const MAX_ZONES: usize = 6;

/// The maximum number of parts for which a node gets one in each of its regions, or zones. Beyond that, its card groups its replicas.
const MAX_REGION_PARTS: usize = 16;
const MAX_ZONE_PARTS: usize = 8;

/// The processes of a node in one zone.
#[derive(Clone, Debug)]
pub(super) struct Part {
    pub node: usize,
    pub zone: usize,
    pub band: usize,
    /// The number of further bands that the card of a design spans.
    pub extra_bands: usize,
    pub processes: Vec<u32>,
}

pub(in crate::figures) fn region(zone: &str) -> &str {
    zone.split('/').next().unwrap_or_default()
}

pub(super) fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut names: Vec<_> = names.collect();
    sort::ascending(&mut names);
    names.dedup();
    names
}

/// The names of the zones, and the parts by node. Nodes without a frame are in a zone with an empty name. Unless it `may_split`, each node is one part.
pub(super) fn divide(
    topology: &Topology,
    ranks: &[usize],
    may_split: bool,
) -> (Vec<String>, Vec<Part>) {
    let zones = || topology.processes.iter().map(|process| process.zone.as_str());
    let has_regions = distinct(zones().map(region)).len() > 1;
    let place_of = |process: u32| {
        let zone = topology.processes[process as usize].zone.as_str();
        if has_regions { region(zone) } else { zone }
    };
    let processes_of = |node: usize| {
        topology.nodes[node]
            .processes()
            .filter(|index| (*index as usize) < topology.processes.len())
    };
    let mut places: Vec<_> =
        (0..topology.nodes.len()).map(|node| distinct(processes_of(node).map(place_of))).collect();
    let max_parts = if has_regions { MAX_REGION_PARTS } else { MAX_ZONE_PARTS };
    let can_spread = places.iter().map(Vec::len).sum::<usize>() <= max_parts;
    let zone_count = distinct(places.iter().flatten().copied()).len();
    let has_frames = (2..=MAX_ZONES).contains(&zone_count) && (has_regions || can_spread);
    for (names, node) in places.iter_mut().zip(&topology.nodes) {
        // Users are in a region, but in no availability zone.
        let is_outside = node.kind == "client" && !has_regions;
        if !has_frames
            || is_outside
            || names.is_empty()
            || names.len() > 1 && !(can_spread && may_split)
        {
            *names = vec![""];
        }
    }
    let zones = ordered_zones(topology, &places);
    let mut parts = Vec::new();
    for (node, names) in places.iter().enumerate() {
        for (zone, name) in zones.iter().enumerate().filter(|(_, name)| names.contains(name)) {
            let is_inside = |process: &u32| name.is_empty() || place_of(*process) == *name;
            parts.push(Part {
                node,
                zone,
                band: zone,
                extra_bands: 0,
                processes: processes_of(node).filter(is_inside).collect(),
            });
        }
    }
    share_bands(&mut parts, zones.len(), ranks);
    (zones.into_iter().map(str::to_owned).collect(), parts)
}

/// Gives each part its band. The band that spans all others has the number `count`.
pub(super) fn share_bands(parts: &mut [Part], count: usize, ranks: &[usize]) {
    for zone in 0..count {
        let columns = |band: usize| {
            parts.iter().filter(move |part| part.band == band).map(|part| ranks[part.node])
        };
        let is_later = |band: &usize| columns(*band).min() > columns(zone).max();
        let is_apart = |band: usize| {
            band == zone || is_later(&band) || columns(band).max() < columns(zone).min()
        };
        let host = (0..count).filter(is_later).min_by_key(|band| band.abs_diff(zone));
        let band = if (0..count).all(is_apart) {
            Some(count)
        } else {
            host.filter(|_| columns(zone).min() == Some(0))
        };
        for part in parts.iter_mut().filter(|part| part.zone == zone) {
            part.band = band.unwrap_or(zone);
        }
    }
}

/// Sorts the zones by the author's rows and then by name. Those without a client go in the middle, where all others reach them.
fn ordered_zones<'a>(topology: &Topology, places: &[Vec<&'a str>]) -> Vec<&'a str> {
    let nodes_in = |zone: &'a str| {
        let nodes = topology.nodes.iter().zip(places);
        nodes.filter(move |(_, names)| names[..] == [zone]).map(|(node, _)| node)
    };
    let mut zones = distinct(places.iter().flatten().copied());
    sort::by_key(&mut zones, |zone| {
        nodes_in(zone).filter_map(|node| Some((node.place?.1 * 100.0) as i64)).min()
    });
    let (mut ordered, inner): (Vec<_>, Vec<_>) =
        zones.into_iter().partition(|zone| nodes_in(zone).any(|node| node.kind == "client"));
    let middle = ordered.len().div_ceil(2);
    ordered.splice(middle..middle, inner);
    ordered
}

/// The mean one-way latency between two regions, or between the zones of the only region.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(in crate::figures) struct Latency {
    pub regions: Option<[String; 2]>,
    /// Such as `40 ms`.
    pub value: String,
}

impl Latency {
    pub(super) fn text(&self) -> String {
        match &self.regions {
            Some([first, second]) => format!("{first} \u{2194} {second} {}", self.value),
            None => format!("{} between zones", self.value),
        }
    }
}

/// The latencies between regions, such as `eu ↔ us 40 ms`, or else between zones.
pub(crate) fn latencies(plan: &Plan, at: Instant) -> Vec<String> {
    mean_latencies(plan, at).iter().take(MAX_ZONES).map(Latency::text).collect()
}

/// Pairs that are far closer than the others are left out.
pub(in crate::figures) fn mean_latencies(plan: &Plan, at: Instant) -> Vec<Latency> {
    let profiles = plan.shape.distances.iter().zip(&settings_at(plan, at).profiles);
    let tenths = profiles.filter_map(|((_, distance), profile)| {
        Some((
            distance,
            (profile.latency.mean()? * 1e4).round() as u64,
            profile.latency.is_constant(),
        ))
    });
    let mut routes: Vec<_> = tenths.filter(|(distance, ..)| **distance != Distance::Zone).collect();
    sort::ascending(&mut routes);
    let has_regions = routes.last().is_some_and(|(distance, ..)| **distance != Distance::Region);
    // A route may have a latency of its own, so the median route speaks for a pair.
    let mut pairs: Vec<_> = routes
        .chunk_by(|route, next| route.0 == next.0)
        .map(|routes| routes[routes.len() / 2])
        .collect();
    let longest = pairs.iter().map(|(_, latency, _)| *latency).max().unwrap_or(0);
    pairs.retain(|(distance, latency, _)| {
        latency * 8 >= longest && has_regions != (**distance == Distance::Region)
    });
    let describe = |(distance, latency, is_fixed): &(&Distance, u64, bool)| {
        let millis = *latency as f64 / 10.0;
        let prefix = if *is_fixed { "" } else { "avg " };
        let regions = match distance {
            Distance::Wide(first, second) => Some([first.clone(), second.clone()]),
            Distance::Region | Distance::Zone => None,
        };
        Latency { regions, value: format!("{prefix}{millis} ms") }
    };
    pairs.iter().map(describe).collect()
}
