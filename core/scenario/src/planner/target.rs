//! Targets of faults: `app`, `app/2`, `db/c1`, `zone:eu/a`, `region:eu`, `leader:db`, `leader:db+1`.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::shorten;
use netsplit_base::sort;
use netsplit_engine::plan::Shape;

use crate::node_kinds;
use crate::scenario::Scenario;

/// Result of looking up a target.
pub(crate) enum Lookup {
    /// The indices of the target's processes.
    Processes(Vec<u32>),
    /// A store's leader at the start of the fault, and optionally some of its followers.
    Leader {
        /// Index of the store among the nodes.
        store: u16,
        /// The number of replicas in addition to the leader.
        beside: u32,
    },
    /// The node exists but the instance does not, which is a notice rather than an error.
    MissingInstance,
    /// The target does not exist.
    Unknown,
}

/// The processes that a target names.
pub(crate) fn find(shape: &Shape, target: &str) -> Lookup {
    if is_zone_or_region(target) {
        return find_in_area(shape, target);
    }
    if let Some(store_spec) = target.strip_prefix("leader:") {
        return find_leader(shape, store_spec);
    }
    let (name, replica) = match target.split_once('/') {
        Some((name, replica)) => (name, Some(replica)),
        None => (target, None),
    };
    let Some(node) = shape.node(name) else {
        return Lookup::Unknown;
    };
    let node = &shape.topology.nodes[node as usize];
    let Some(replica) = replica else {
        return Lookup::Processes(node.processes().collect());
    };
    // Replicas and auxiliaries each count from 1.
    let number = replica.trim_start_matches(|letter: char| letter.is_ascii_lowercase());
    let letters = &replica[..replica.len() - number.len()];
    let (first_process, count) = match letters {
        "" => (node.first, node.members()),
        _ if letters == node.auxiliaries.letter() => {
            (node.first + node.members(), node.auxiliaries.count)
        }
        // The target names an auxiliary process that exists only in another replication mode.
        _ if letters.len() == 1 => (node.first, 0),
        _ => return Lookup::Unknown,
    };
    match number.parse::<u32>() {
        Ok(number) if (1..=count).contains(&number) => {
            Lookup::Processes(vec![first_process + number - 1])
        }
        Ok(number) if number > 0 => Lookup::MissingInstance,
        Ok(_) | Err(_) => Lookup::Unknown,
    }
}

/// A clause that says how the spares or other auxiliaries of a target's node are named; `None` if it has none.
pub(super) fn auxiliary_name_hint(shape: &Shape, target: &str) -> Option<String> {
    let (name, _) = target.split_once('/')?;
    let node = &shape.topology.nodes[shape.node(name)? as usize];
    let members = node.members();
    let letter = node.auxiliaries.letter();
    (node.auxiliaries.count > 0)
        .then(|| format!("the process after {name}/{members} is named {name}/{letter}1; "))
}

/// Resolves the part of a target after `leader:`, such as `db` or `db+1`.
fn find_leader(shape: &Shape, store_spec: &str) -> Lookup {
    let (name, followers) = match store_spec.split_once('+') {
        Some((name, count)) => (name, count.parse().ok()),
        None => (store_spec, Some(0)),
    };
    let has_leader = |store: &u16| {
        let traits = &shape.traits[*store as usize];
        traits.is_store || traits.is_led
    };
    match (shape.node(name).filter(has_leader), followers) {
        (Some(store), Some(followers)) => Lookup::Leader { store, beside: followers },
        (Some(_) | None, _) => Lookup::Unknown,
    }
}

/// True if a target is a zone or a region.
pub(super) fn is_zone_or_region(target: &str) -> bool {
    target.starts_with("zone:") || target.starts_with("region:")
}

/// True if `target` names `zone` or the region that contains it.
fn covers_zone(target: &str, zone: &str) -> bool {
    let region = zone.split('/').next().unwrap_or_default();
    target.strip_prefix("zone:") == Some(zone) || target.strip_prefix("region:") == Some(region)
}

/// True if `target` names a zone that some node lists, or the region of such a zone.
pub(super) fn is_declared_area(scenario: &Scenario, target: &str) -> bool {
    let nodes = scenario.nodes.values();
    let mut zones = nodes.flat_map(|node| node_kinds::of(node).hosting().zones);
    zones.any(|zone| covers_zone(target, zone))
}

/// The processes in a zone or a region.
fn find_in_area(shape: &Shape, area: &str) -> Lookup {
    let all_processes = (0..).zip(&shape.topology.processes);
    let area_processes = all_processes.filter(|(_, process)| covers_zone(area, &process.zone));
    let mut processes: Vec<u32> = area_processes.map(|(index, _)| index).collect();
    if processes.is_empty() {
        return Lookup::Unknown;
    }
    processes.retain(|process| area.starts_with("region:") || !is_managed(shape, *process));
    processes.retain(|process| shape.multi_zone_monitors.binary_search(process).is_err());
    processes.extend(monitors_in(shape, &[area]));
    sort::ascending(&mut processes);
    Lookup::Processes(processes)
}

/// The multi-zone monitors that have a majority of their zones among these targets.
pub(super) fn monitors_in(shape: &Shape, targets: &[impl AsRef<str>]) -> Vec<u32> {
    let topology = &shape.topology;
    let zone = |process: u32| topology.processes[process as usize].zone.as_str();
    let is_covered = |zone: &&&str| targets.iter().any(|target| covers_zone(target.as_ref(), zone));
    let has_majority = |monitor: &u32| {
        let node = &topology.nodes[shape.processes[*monitor as usize].node as usize];
        let zones: SortedSet<_> = node.member_processes().map(zone).collect();
        2 * zones.iter().filter(is_covered).count() > zones.len()
    };
    let monitors = shape.multi_zone_monitors.iter().copied();
    monitors.filter(has_majority).collect()
}

/// True if a process belongs to a client.
pub(crate) fn is_client(shape: &Shape, process: u32) -> bool {
    let node = shape.processes[process as usize].node;
    shape.is_client(node)
}

/// True if a provider runs a process.
pub(super) fn is_managed(shape: &Shape, process: u32) -> bool {
    shape.traits[usize::from(shape.processes[process as usize].node)].is_managed
}

/// The error for a target that does not exist.
pub(super) fn unknown_target_error(shape: &Shape, target: &str) -> String {
    let nodes = &shape.topology.nodes;
    let names = nodes.iter().map(|node| node.name.as_str());
    let candidates = ["zone:", "region:", "leader:"]
        .map(|prefix| format!("{prefix}{}", target.rsplit(':').next().unwrap_or_default()));
    let suggestion =
        candidates.iter().find(|candidate| !matches!(find(shape, candidate), Lookup::Unknown));
    // Do not suggest a whole node in place of an instance, zone or region.
    let fix = match suggestion {
        Some(candidate) => Some(format!("; did you mean `{}`?", shorten(candidate))),
        None => target.contains(['/', ':']).then(String::new),
    };
    let problem = fix.map_or_else(
        || netsplit_base::params::unknown("target", target, names),
        |fix| format!("found the unknown target \"{}\"{fix}", shorten(target)),
    );
    format!(
        "{problem} (a target is a node, an instance such as {}/1, zone:REGION/ZONE, region:REGION, leader:STORE or leader:STORE+1)",
        nodes[0].name
    )
}
