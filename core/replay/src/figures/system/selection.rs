//! Chooses the nodes that a figure shows, and the replicas that get a card each.

use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::{Plan, PlannedFault};

use crate::figures::architecture::blueprint::Blueprint;
use crate::figures::architecture::graph::{Graph, Selection};
use crate::figures::history::History;

/// The replicas of a system with up to this many nodes get a card each.
const MAX_NODES_TO_SPLIT: usize = 4;

/// With a `subject`, the graph has only that node, its callers up to the clients, its callees and `extra`.
pub(super) fn graph(
    plan: &Plan,
    history: &History,
    design: Option<&Blueprint>,
    subject: Option<usize>,
    extra: &[usize],
) -> Graph {
    let shape = &plan.shape;
    if let Some(design) = design {
        return Graph::of_design(&shape.topology, design);
    }
    let mut nodes = reachable_nodes(plan, subject);
    nodes.extend(extra);
    let has_node = |node: usize| nodes.contains(&node);
    let is_small =
        (0..shape.traits.len()).filter(|node| has_node(*node)).count() <= MAX_NODES_TO_SPLIT;
    let is_replica = |process: u32| {
        let node = &shape.topology.nodes[usize::from(shape.processes[process as usize].node)];
        node.endpoints().start == 0
            && node.member_processes().contains(&process)
            && history.ever_exists(process)
    };
    let is_split =
        |node: usize| is_small || subject == Some(node) || has_own_fate(plan, history, node);
    let has_link = |link: usize| history.sent[link] > 0;
    Graph::new(
        &shape.topology,
        &Selection {
            has_node: &has_node,
            is_replica: &is_replica,
            is_split: &is_split,
            has_link: &has_link,
        },
    )
}

/// True if a replica of a node stops, starts or is hit by a fault that spares others.
fn has_own_fate(plan: &Plan, history: &History, node: usize) -> bool {
    let topology = &plan.shape.topology;
    let members = topology.nodes[node].member_processes();
    let has_status_change = members.clone().any(|process| {
        let states = &history.process_states[process as usize];
        states.iter().any(|state| state.status != states[0].status)
    });
    let is_peer_link = |link: &u32| {
        let link = &topology.links[*link as usize];
        members.contains(&link.from) && members.contains(&link.to)
    };
    let has_leader = members
        .clone()
        .any(|process| history.process_states[process as usize].iter().any(|state| state.leads));
    let cuts_peers = |fault: &PlannedFault| {
        // A fault that targets the leader finds its links during the run.
        fault.links.iter().any(is_peer_link) || fault.links.is_empty() && has_leader
    };
    let mut faults =
        plan.faults.iter().filter(|fault| fault.does_something() && fault.from < fault.to);
    has_status_change
        || faults.any(|fault| {
            let hit_count =
                fault.processes.iter().filter(|process| members.contains(process)).count();
            let is_cut = matches!(fault.effect, Some(Effect::Cut));
            (1..members.len()).contains(&hit_count) || is_cut && cuts_peers(fault)
        })
}

/// The nodes that the clients reach; or the subject, the nodes that reach it and its callees.
fn reachable_nodes(plan: &Plan, subject: Option<usize>) -> Vec<usize> {
    let shape = &plan.shape;
    let calls = shape.routes.iter().map(|route| (usize::from(route.from), usize::from(route.to)));
    // Registrations and lookups would cross every wire of the requests.
    let calls = calls.filter(|(_, to)| !shape.traits[*to].is_registry);
    let clients = (0..shape.traits.len()).filter(|node| shape.traits[*node].sends);
    let mut nodes: Vec<_> = subject.map_or_else(|| clients.collect(), |node| vec![node]);
    let mut next = 0;
    while let Some(&node) = nodes.get(next) {
        for (from, to) in calls.clone() {
            let neighbour = match subject {
                Some(_) if to == node => from,
                None if from == node => to,
                _ => continue,
            };
            if !nodes.contains(&neighbour) {
                nodes.push(neighbour);
            }
        }
        next += 1;
    }
    nodes.extend(calls.filter(|(from, _)| Some(*from) == subject).map(|(_, to)| to));
    nodes
}
