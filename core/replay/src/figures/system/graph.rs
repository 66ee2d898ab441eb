//! Arranges the processes of a run as a layered graph of cards and wires. The graph is the same at every instant.

use std::ops::Range;

use netsplit_base::sort;
use netsplit_engine::kernel::{Conditions, Effect};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use crate::figures::history::History;

/// A larger system is reduced to the nodes nearest to the subject.
pub(in crate::figures) const MAX_NODES: usize = 14;

/// The replicas of a node share a card if their column would have more cards.
const MAX_COLUMN_CARDS: usize = 6;

/// The node, processes and column of one card.
#[derive(Clone, Debug)]
pub(in crate::figures) struct Vertex {
    pub node: usize,
    /// Empty for a dummy vertex, which lets an edge cross a column.
    pub processes: Range<u32>,
    pub column: u32,
}

/// A wire, which stands for all links between the processes of two cards.
#[derive(Debug)]
pub(in crate::figures) struct Edge {
    pub path: Vec<u32>,
    pub route: usize,
    pub links: Vec<u32>,
}

impl Edge {
    /// The card at which the wire ends.
    pub(super) fn callee_card(&self) -> u32 {
        self.path[self.path.len() - 1]
    }
}

#[derive(Debug, Default)]
pub(in crate::figures) struct Graph {
    pub vertices: Vec<Vertex>,
    pub edges: Vec<Edge>,
    /// For each link: its edge, and whether the link runs in the edge's direction.
    pub edge_of: Vec<Option<(u32, bool)>>,
}

impl Graph {
    /// With a `subject`, the graph has only that node, its callers up to the clients, its callees and `extra`.
    pub(super) fn new(
        (plan, recording): (&Plan, &Recording),
        history: &History,
        subject: Option<usize>,
        extra: &[usize],
    ) -> Self {
        let topology = &plan.shape.topology;
        let mut calls = Vec::new();
        for (link, _) in topology.links.iter().zip(&history.sent).filter(|&(_, sent)| *sent > 0) {
            let route = &topology.routes[link.route as usize];
            let call = (route.from as usize, route.to as usize);
            // Registrations and lookups would cross every wire of the requests.
            if call.0 != call.1
                && calls.last() != Some(&call)
                && !plan.shape.traits[call.1].is_registry
            {
                calls.push(call);
            }
        }
        // A route has no traffic if a call policy rejected every call.
        for (index, route) in topology.routes.iter().enumerate() {
            if is_gated(recording, index) {
                calls.push((route.from as usize, route.to as usize));
            }
        }
        let nodes = shown_nodes(plan, &calls, subject, extra);
        calls.retain(|call| nodes.contains(&call.0) && nodes.contains(&call.1));
        let columns = node_columns(plan, &nodes, &calls);
        let mut graph = Self::default();
        let partition_conditions = first_partition(plan, recording);
        for column in 0..=columns.iter().copied().max().unwrap_or(0) {
            let column_nodes = nodes.iter().filter(|node| columns[**node] == column);
            let mut free_cards = MAX_COLUMN_CARDS.saturating_sub(column_nodes.clone().count());
            for &node in column_nodes {
                let is_leaf = calls.iter().all(|call| call.0 != node);
                let is_wanted = nodes.len() <= 3 + usize::from(is_leaf)
                    || nodes.len() <= 4 && columns.contains(&3)
                    || subject == Some(node);
                let processes_by_card = process_groups(
                    (plan, partition_conditions.as_ref()),
                    history,
                    node,
                    is_wanted,
                    free_cards,
                );
                free_cards -= processes_by_card.len() - 1;
                graph.vertices.extend(processes_by_card.into_iter().map(|processes| Vertex {
                    node,
                    processes,
                    column,
                }));
            }
        }
        graph.add_edges((plan, recording), history, &calls);
        graph.sort_columns(plan, partition_conditions.as_ref());
        graph
    }

    pub(in crate::figures) fn vertex_of(&self, process: u32) -> Option<u32> {
        let mut vertices = self.vertices.iter();
        let vertex = vertices.position(|vertex| vertex.processes.contains(&process))?;
        Some(vertex as u32)
    }

    /// The cards of a node.
    pub(in crate::figures) fn cards_of(&self, node: usize) -> Vec<u32> {
        let vertices = (0..).zip(&self.vertices);
        vertices
            .filter(|(_, vertex)| vertex.node == node && !vertex.processes.is_empty())
            .map(|(index, _)| index)
            .collect()
    }

    /// Adds the edges, and a dummy vertex in each column that an edge crosses.
    fn add_edges(
        &mut self,
        (plan, recording): (&Plan, &Recording),
        history: &History,
        calls: &[(usize, usize)],
    ) {
        let topology = &plan.shape.topology;
        let vertex_of: Vec<_> =
            (0..topology.processes.len() as u32).map(|process| self.vertex_of(process)).collect();
        self.edge_of = vec![None; topology.links.len()];
        for (index, link) in topology.links.iter().enumerate() {
            let route = &topology.routes[link.route as usize];
            let is_call = calls.contains(&(route.from as usize, route.to as usize));
            let is_used = if route.is_between_peers() {
                history.sent[index] > 0
            } else {
                is_call
                    && index % 2 == 0
                    && (history.sent[index] > 0 || is_gated(recording, link.route as usize))
            };
            let ends = vertex_of[link.from as usize].zip(vertex_of[link.to as usize]);
            let Some((from, to)) = ends.filter(|(from, to)| is_used && from != to) else {
                continue;
            };
            let matches_link = |edge: &Edge| {
                let ends = (edge.path[0], edge.path[edge.path.len() - 1]);
                edge.route == link.route as usize && (ends == (from, to) || ends == (to, from))
            };
            let edge = self.edges.iter().position(matches_link).unwrap_or_else(|| {
                let path = self.build_edge_path(from, to);
                let (route, links) = (link.route as usize, Vec::new());
                self.edges.push(Edge { path, route, links });
                self.edges.len() - 1
            });
            self.edges[edge].links.push(index as u32);
            self.edge_of[index] = Some((edge as u32, self.edges[edge].path[0] == from));
        }
    }

    /// The vertices along an edge. Edges to the same node share their dummy vertices.
    fn build_edge_path(&mut self, from: u32, to: u32) -> Vec<u32> {
        let [start, end] = [from, to].map(|vertex| self.vertices[vertex as usize].column);
        let (node, mut path) = (self.vertices[to as usize].node, vec![from]);
        for column in start + 1..end {
            let is_dummy = |vertex: &Vertex| {
                vertex.processes.is_empty() && (vertex.node, vertex.column) == (node, column)
            };
            let dummy_vertex = self.vertices.iter().position(is_dummy).unwrap_or_else(|| {
                let processes = 0..0;
                self.vertices.push(Vertex { node, processes, column });
                self.vertices.len() - 1
            });
            path.push(dummy_vertex as u32);
        }
        path.push(to);
        path
    }

    /// By vertex: the group that it stands in. Replicas are grouped by region, so that no fault moves them. Clients stand beside the servers
    /// on their side of a network partition.
    fn vertex_groups(&self, plan: &Plan, partition: Option<&Conditions>) -> Vec<u32> {
        let is_client = |vertex: &Vertex| plan.shape.traits[vertex.node].sends;
        let mut groups = Vec::new();
        for vertex in &self.vertices {
            let vertex_region = region(plan, vertex.processes.start);
            let earlier = self
                .vertices
                .iter()
                .filter(|other| !is_client(other))
                .take_while(|other| region(plan, other.processes.start) != vertex_region);
            let is_grouped = is_client(vertex) || self.cards_of(vertex.node).len() > 1;
            groups.push(earlier.count() as u32 * u32::from(is_grouped));
        }
        let sides = partition
            .map_or_else(Vec::new, |conditions| self.vertex_partition_sides(plan, conditions));
        let servers = (0..sides.len())
            .filter(|index| sides[*index] > 0 && !is_client(&self.vertices[*index]));
        if let Some(top) = servers.min_by_key(|index| groups[*index]) {
            for (index, vertex) in self.vertices.iter().enumerate() {
                if is_client(vertex) && sides[index] != sides[top] {
                    groups[index] += self.vertices.len() as u32;
                }
            }
        }
        groups
    }

    /// Sorts each column by group, and then to reduce edge crossings.
    fn sort_columns(&mut self, plan: &Plan, partition: Option<&Conditions>) {
        let groups = self.vertex_groups(plan, partition);
        let (mut order, mut heights) = (Vec::new(), vec![0.5; self.vertices.len()]);
        for column in 0..=self.vertices.iter().map(|vertex| vertex.column).max().unwrap_or(0) {
            let key = |index: usize| {
                let vertex = &self.vertices[index];
                let steps = self.edges.iter().flat_map(|edge| edge.path.windows(2));
                let incoming = steps.filter(|step| {
                    let [from, to] = [0, 1].map(|end| &self.vertices[step[end] as usize]);
                    from.column < column && (to.node, to.column) == (vertex.node, column)
                });
                let (sum, count) = incoming.fold((0.0, 1e-9), |(sum, count), step| {
                    (sum + heights[step[0] as usize], count + 1.0)
                });
                let place = plan.shape.topology.nodes[vertex.node].place;
                let height = f64::from(groups[index]) * 100.0 + sum / count;
                (height + place.map_or(0.0, |place| place.1 / 100.0), index)
            };
            let indices =
                (0..self.vertices.len()).filter(|index| self.vertices[*index].column == column);
            let mut keyed: Vec<_> = indices.map(key).collect();
            sort::by_key(&mut keyed, |(height, _)| (height * 1e4).round() as i64);
            for (place, (_, index)) in keyed.iter().enumerate() {
                heights[*index] = (place as f64 + 0.5) / keyed.len() as f64;
                order.push(*index);
            }
        }
        for vertex in self.edges.iter_mut().flat_map(|edge| &mut edge.path) {
            *vertex = order.iter().take_while(|old| **old != *vertex as usize).count() as u32;
        }
        self.vertices = order.iter().map(|old| self.vertices[*old].clone()).collect();
    }

    /// For each vertex: its side of a network partition, 1 or 2; 0 if it is on neither.
    pub(super) fn vertex_partition_sides(&self, plan: &Plan, conditions: &Conditions) -> Vec<u8> {
        let sides = process_partition_sides(plan, conditions);
        let side = |vertex: &Vertex| {
            let process_sides =
                &sides[vertex.processes.start as usize..vertex.processes.end as usize];
            let first = process_sides.first().copied().unwrap_or(0);
            first * u8::from(process_sides.iter().all(|side| *side == first))
        };
        self.vertices.iter().map(side).collect()
    }
}

/// The region of a process.
pub(super) fn region(plan: &Plan, process: u32) -> &str {
    let zone = &plan.shape.topology.processes[process as usize].zone;
    zone.split('/').next().unwrap_or_default()
}

/// True if a gate ever rejects a call on a route.
pub(super) fn is_gated(recording: &Recording, route: usize) -> bool {
    recording.routes[route].refused.iter().any(|count| *count > 0)
}

/// By process: its side of a network partition, 1 or 2; 0 if it is on neither.
pub(in crate::figures) fn process_partition_sides(plan: &Plan, conditions: &Conditions) -> Vec<u8> {
    let links = plan.shape.topology.links.iter().zip(&conditions.links);
    let partitioned_links: Vec<_> =
        links.filter(|(_, condition)| condition.cut).map(|(link, _)| link).collect();
    let mut sides = vec![0; plan.shape.processes.len()];
    if let Some(first) = partitioned_links.first() {
        sides[first.from.min(first.to) as usize] = 1;
    }
    for link in partitioned_links.iter().cycle().take(3 * partitioned_links.len()) {
        for (known, opposite) in [(link.from, link.to), (link.to, link.from)] {
            if sides[known as usize] > 0 && sides[opposite as usize] == 0 {
                sides[opposite as usize] = 3 - sides[known as usize];
            }
        }
    }
    sides
}

/// The conditions during the first network partition of a run.
pub(in crate::figures) fn first_partition(
    plan: &Plan,
    recording: &Recording,
) -> Option<Conditions> {
    let first = plan.faults.iter().position(|fault| {
        matches!(fault.effect, Some(Effect::Cut)) && fault.does_something() && fault.from < fault.to
    })?;
    Some(plan.conditions(|fault| fault == first, &recording.resolved_targets))
}

/// The nodes that take part in a call, the most relevant first.
fn shown_nodes(
    plan: &Plan,
    calls: &[(usize, usize)],
    subject: Option<usize>,
    extra: &[usize],
) -> Vec<usize> {
    let clients = (0..plan.shape.traits.len()).filter(|node| plan.shape.traits[*node].sends);
    let mut nodes: Vec<_> = subject.map_or_else(|| clients.collect(), |node| vec![node]);
    let mut next = 0;
    while let Some(&node) = nodes.get(next) {
        for &(from, to) in calls {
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
    nodes.truncate(MAX_NODES - 4 * usize::from(subject.is_some()));
    let callees = calls.iter().filter(|call| Some(call.0) == subject);
    for node in extra.iter().copied().chain(callees.map(|call| call.1)) {
        if !nodes.contains(&node) && nodes.len() < MAX_NODES {
            nodes.push(node);
        }
    }
    sort::by_key(&mut nodes, |node| &plan.shape.topology.nodes[*node].label);
    nodes
}

/// By node: the length of the longest path to it. A call that closes a cycle does not count.
fn node_columns(plan: &Plan, nodes: &[usize], calls: &[(usize, usize)]) -> Vec<u32> {
    fn assign_columns(
        node: usize,
        calls: &[(usize, usize)],
        path: &mut Vec<usize>,
        columns: &mut [u32],
    ) {
        path.push(node);
        for &(_, to) in calls.iter().filter(|call| call.0 == node) {
            if !path.contains(&to) && columns[to] < path.len() as u32 {
                columns[to] = path.len() as u32;
                assign_columns(to, calls, path, columns);
            }
        }
        path.pop();
    }
    let mut columns = vec![0; plan.shape.traits.len()];
    for &node in nodes {
        if calls.iter().all(|call| call.1 != node) {
            assign_columns(node, calls, &mut Vec::new(), &mut columns);
        }
    }
    // A cycle can leave a column empty.
    let is_used = |column: &u32| nodes.iter().any(|node| columns[*node] == *column);
    let compact_index = |column: &u32| (0..*column).filter(is_used).count() as u32;
    columns.iter().map(compact_index).collect()
}

/// The processes of each card of a node. Its replicas get a card each if there is room, and if they are wanted or a fault hits one.
fn process_groups(
    (plan, partition): (&Plan, Option<&Conditions>),
    history: &History,
    node: usize,
    is_wanted: bool,
    free: usize,
) -> Vec<Range<u32>> {
    let node_info = &plan.shape.topology.nodes[node];
    let members = node_info.member_processes();
    let replicas: Vec<_> =
        members.clone().filter(|process| history.ever_exists(*process)).collect();
    let is_hit = |fault: &netsplit_engine::plan::PlannedFault| {
        let faulted_members = fault.processes.iter().filter(|process| members.contains(process));
        fault.does_something()
            && fault.from < fault.to
            && (1..replicas.len()).contains(&faulted_members.count())
    };
    let is_cut = partition.is_some_and(|conditions| {
        let sides = process_partition_sides(plan, conditions);
        plan.shape.peer_routes[node].is_some()
            && replicas.iter().any(|process| sides[*process as usize] > 0)
    });
    let has_status_change = replicas.iter().any(|process| {
        history.process_states[*process as usize]
            .iter()
            .any(|state| state.status != history.process_states[*process as usize][0].status)
    });
    let should_split = is_wanted || is_cut || has_status_change || plan.faults.iter().any(is_hit);
    let has_coordinators = node_info.endpoints().start > 0;
    if should_split && !has_coordinators && (1..=free + 1).contains(&replicas.len()) {
        return replicas.into_iter().map(|process| process..process + 1).collect();
    }
    let processes = if has_coordinators { node_info.processes() } else { members };
    Vec::from([processes])
}
