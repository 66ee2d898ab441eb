//! The bands of a design in which a node's one card spans its regions, or its zones if there is one region.
//!
//! Cards that would overlap get a column each. Wires pass a spanning card in the outer band, which is no region.

use netsplit_base::sort;
use netsplit_base::topology::{NodeShape, Topology};

use super::bands::{MAX_ZONES, Part, distinct, region};

pub(super) const OUTER_BAND: usize = 0;

/// The number of columns that the bands of regions may add. A design that needs more names the region in each replica's row.
const MAX_ADDED_COLUMNS: usize = 3;

/// Zones within one region get bands only in a design with at most this many nodes.
const MAX_ZONED_NODES: usize = 5;

/// The zones of a node's processes. A failover monitor stands for a quorum of zones, and has no place of its own.
pub(super) fn zones_of<'a>(
    topology: &'a Topology,
    node: &NodeShape,
) -> impl Iterator<Item = &'a str> + Clone + use<'a> {
    let count = if node.auxiliaries.take_calls { node.replicas } else { node.members() };
    let processes = topology.processes.iter().skip(node.first as usize).take(count as usize);
    processes.map(|process| process.zone.as_str())
}

/// By node: its regions or zones, in the order of its replicas. It is empty for the clients that are outside of all bands.
fn places(topology: &Topology, has_regions: bool) -> Vec<Vec<&str>> {
    let of_node =
        |node| zones_of(topology, node).map(|zone| if has_regions { region(zone) } else { zone });
    let servers = topology.nodes.iter().filter(|node| node.kind != "client");
    let hosting = distinct(servers.flat_map(of_node));
    let inside = |node| {
        of_node(node)
            .filter(|name| hosting.contains(name) && (has_regions || node.kind != "client"))
            .collect()
    };
    topology.nodes.iter().map(inside).collect()
}

/// The names of the bands and one part per node, with new columns in `ranks`; `None` if no card spans bands, or too many would.
pub(super) fn divide(
    topology: &Topology,
    ranks: &mut Vec<usize>,
) -> Option<(Vec<String>, Vec<Part>)> {
    let has_regions =
        distinct(topology.processes.iter().map(|process| region(&process.zone))).len() > 1;
    let places = places(topology, has_regions);
    let count = |names: &&Vec<&str>| distinct(names.iter().copied()).len();
    let widest = places.iter().rev().max_by_key(count).filter(|names| count(names) > 1)?;
    let mut zones = vec![""];
    for name in widest.iter().chain(places.iter().flatten()) {
        if !zones.contains(name) {
            zones.push(name);
        }
    }
    let part = |(node, names): (usize, &Vec<&str>)| {
        let bands = (0..zones.len()).filter(|band| names.contains(&zones[*band]));
        let band = bands.clone().min().unwrap_or(OUTER_BAND);
        let processes = topology.nodes[node]
            .processes()
            .filter(|index| (*index as usize) < topology.processes.len());
        Part {
            node,
            zone: band,
            band,
            extra_bands: bands.max().unwrap_or(band) - band,
            processes: processes.collect(),
        }
    };
    let mut parts: Vec<_> = places.iter().enumerate().map(part).collect();
    let columns = separated(&parts, ranks);
    let added = columns.iter().max()? - ranks.iter().max()?;
    let fits = if has_regions {
        added <= MAX_ADDED_COLUMNS
    } else {
        added == 0 && parts.len() <= MAX_ZONED_NODES
    };
    if !fits || zones.len() > MAX_ZONES + 1 {
        return None;
    }
    move_outside(&mut parts, &columns, zones.len());
    *ranks = columns;
    Some((zones.into_iter().map(str::to_owned).collect(), parts))
}

/// Gives the band that spans the others to the parts before all regions, and to a region that comes before all others.
pub(super) fn move_outside(parts: &mut [Part], columns: &[usize], zone_count: usize) {
    let start = |skipped: usize| {
        let inside = parts.iter().filter(|part| ![OUTER_BAND, skipped].contains(&part.zone));
        inside.map(|part| columns[part.node]).min().unwrap_or(0)
    };
    let leads = |zone: &usize| {
        let is_early = |part: &Part| part.zone != *zone || columns[part.node] < start(*zone);
        parts.iter().all(|part| !part.spans(*zone) && is_early(part))
    };
    let first_inside = start((1..zone_count).find(leads).unwrap_or(OUTER_BAND));
    for part in parts.iter_mut().filter(|part| columns[part.node] < first_inside) {
        part.band = zone_count;
    }
}

impl Part {
    /// True if the part's card spans several bands, and this is one of them.
    pub(super) fn spans(&self, band: usize) -> bool {
        self.extra_bands > 0 && (self.band..=self.band + self.extra_bands).contains(&band)
    }
}

/// The column of each node, such that no card stands in a band that another card of its column spans.
pub(super) fn separated(parts: &[Part], ranks: &[usize]) -> Vec<usize> {
    let mut order: Vec<_> = (0..parts.len()).collect();
    sort::by_key(&mut order, |node| (ranks[*node], parts[*node].extra_bands));
    let mut columns = vec![0; parts.len()];
    let mut next = 0;
    for nodes in order.chunk_by(|node, other| ranks[*node] == ranks[*other]) {
        let first = next;
        for (index, &node) in nodes.iter().enumerate() {
            let rivals = nodes[..index].iter().filter(|other| {
                parts[**other].spans(parts[node].band) || parts[node].spans(parts[**other].band)
            });
            columns[node] = rivals.map(|other| columns[*other] + 1).max().unwrap_or(first);
            next = next.max(columns[node] + 1);
        }
    }
    columns
}
