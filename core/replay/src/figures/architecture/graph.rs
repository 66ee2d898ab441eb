//! The cards and wires of the nodes that a figure shows. They are the same at every instant.

use netsplit_base::collections::SortedMap;
use netsplit_base::topology::{RouteShape, Topology};

use super::arrangement::Arrangement;
use super::bands::Part;
use super::blueprint::Blueprint;
use super::replicas::{Health, failed_zones, zone_style};
use crate::figures::drawing::{Card, Cell, Drawing, Emphasis, Style, Wire};

/// With more nodes than this, only those on the path to a problem show their queues and threads.
const MAX_OPEN_NODES: usize = 8;

/// The replicas of a node share a card if their column would have more cards.
const MAX_COLUMN_CARDS: usize = 6;

/// A node with more threads than this is not expected to have a queue.
const MAX_QUEUEING_THREADS: u32 = 200;

/// The processes of one card.
#[derive(Clone, Debug)]
pub(in crate::figures) struct Vertex {
    pub node: usize,
    pub processes: Vec<u32>,
    pub cell: u32,
    /// The name of the protocol between the node's replicas; empty if they exchange no messages.
    pub protocol: String,
}

/// A wire, which stands for all links between the processes of two cards.
#[derive(Debug)]
pub(in crate::figures) struct Edge {
    /// The wire without any state.
    pub wire: Wire,
    pub route: usize,
    pub links: Vec<u32>,
}

impl Edge {
    pub(in crate::figures) fn caller_card(&self) -> u32 {
        self.wire.ends[0]
    }

    pub(in crate::figures) fn callee_card(&self) -> u32 {
        self.wire.ends[1]
    }
}

/// The part of a topology that a figure shows.
pub(in crate::figures) struct Selection<'a> {
    pub has_node: &'a dyn Fn(usize) -> bool,
    /// True for a process that can have a card of its own.
    pub is_replica: &'a dyn Fn(u32) -> bool,
    /// True for a node whose replicas get a card each, if the system is small and their column has room.
    pub is_split: &'a dyn Fn(usize) -> bool,
    /// True for a link that is drawn. A call without any such link is drawn with all of its links.
    pub has_link: &'a dyn Fn(usize) -> bool,
}

#[derive(Debug, Default)]
pub(in crate::figures) struct Graph {
    pub vertices: Vec<Vertex>,
    pub edges: Vec<Edge>,
    /// For each link: its edge, and whether the link runs in the edge's direction.
    pub edge_of: Vec<Option<(u32, bool)>>,
    pub(super) cells: Vec<Cell>,
    pub(super) zones: Vec<String>,
    /// By process: its card.
    vertex_by_process: Vec<Option<u32>>,
    /// By node: its cards.
    vertices_by_node: Vec<Vec<u32>>,
    pub is_dense: bool,
    pub(super) has_zones: bool,
}

impl Graph {
    pub(in crate::figures) fn new(topology: &Topology, selection: &Selection<'_>) -> Self {
        Self::arranged(topology, &Arrangement::of(topology, None), selection)
    }

    /// One card for every node of a design, and one wire for every call.
    pub(in crate::figures) fn of_design(topology: &Topology, design: &Blueprint) -> Self {
        let everything = Selection {
            has_node: &|_| true,
            is_replica: &|_| false,
            is_split: &|_| false,
            has_link: &|_| true,
        };
        Self::arranged(topology, &Arrangement::of(topology, Some(design)), &everything)
    }

    fn arranged(topology: &Topology, arrangement: &Arrangement, selection: &Selection<'_>) -> Self {
        let node_count =
            (0..topology.nodes.len()).filter(|node| (selection.has_node)(*node)).count();
        let mut graph = Self {
            vertex_by_process: vec![None; topology.processes.len()],
            vertices_by_node: vec![Vec::new(); topology.nodes.len()],
            edge_of: vec![None; topology.links.len()],
            zones: arrangement.zones.clone(),
            is_dense: node_count > MAX_OPEN_NODES,
            has_zones: topology.processes.windows(2).any(|pair| pair[0].zone != pair[1].zone),
            ..Self::default()
        };
        let cell_of = graph.add_cells(topology, arrangement, selection);
        let mut passages = SortedMap::new();
        for ((part, callee), items) in &arrangement.passages {
            let cells: Vec<_> = items.iter().filter_map(|item| cell_of[*item]).collect();
            passages.insert((cell_of[*part], *callee), cells);
        }
        graph.add_edges(topology, selection);
        for edge in &mut graph.edges {
            let [from, to] = edge.wire.ends.map(|card| &graph.vertices[card as usize]);
            edge.wire.passages =
                passages.get(&(Some(from.cell), to.node)).cloned().unwrap_or_default();
        }
        graph.add_junctions();
        graph
    }

    pub(in crate::figures) fn vertex_of(&self, process: u32) -> Option<u32> {
        *self.vertex_by_process.get(process as usize)?
    }

    /// The cards of a node.
    pub(in crate::figures) fn cards_of(&self, node: usize) -> &[u32] {
        self.vertices_by_node.get(node).map_or(&[], Vec::as_slice)
    }

    /// Adds the cells of the selected nodes and of their calls, and returns the cell of each item.
    fn add_cells(
        &mut self,
        topology: &Topology,
        arrangement: &Arrangement,
        selection: &Selection<'_>,
    ) -> Vec<Option<u32>> {
        let Arrangement { parts, items, .. } = arrangement;
        let mut is_shown = vec![false; items.len()];
        for (index, part) in parts.iter().enumerate() {
            is_shown[index] = (selection.has_node)(part.node);
        }
        for ((caller, callee), passages) in &arrangement.passages {
            for passage in passages {
                is_shown[*passage] = is_shown[*caller] && (selection.has_node)(*callee);
            }
        }
        let mut cell_of = vec![None; items.len()];
        for column_items in &arrangement.columns {
            let shown = column_items.iter().copied().filter(|item| is_shown[*item]);
            let part_count = shown.clone().filter(|item| *item < parts.len()).count();
            let column = self.cells.last().map_or(0, |cell| cell.column + 1);
            let replica_count = |part: &Part| {
                part.processes.iter().filter(|process| (selection.is_replica)(**process)).count()
            };
            let card_counts = shown.clone().filter_map(|item| parts.get(item)).map(replica_count);
            // A node with very many replicas always has one card, and leaves the room to the others.
            let has_room = card_counts
                .map(|count| if (1..=MAX_COLUMN_CARDS).contains(&count) { count } else { 1 })
                .sum::<usize>()
                <= MAX_COLUMN_CARDS;
            for item in shown.filter(|_| part_count > 0) {
                cell_of[item] = Some(self.cells.len() as u32);
                let mut cell = Cell { column, band: items[item].band as u32, ..Cell::default() };
                if let Some(part) = parts.get(item) {
                    cell.zone = part.zone as u32;
                    cell.extra_bands = part.extra_bands as u32;
                    self.add_part(topology, (part, &mut cell), selection, has_room);
                }
                self.cells.push(cell);
            }
        }
        cell_of
    }

    /// Adds the cards of a part. Its cell keeps room for a card per replica even if they share one, so a fault moves no node.
    fn add_part(
        &mut self,
        topology: &Topology,
        (part, cell): (&Part, &mut Cell),
        selection: &Selection<'_>,
        has_room: bool,
    ) {
        let mut replicas = part.processes.clone();
        replicas.retain(|process| (selection.is_replica)(*process));
        let has_room = !self.is_dense
            && (1..=if has_room { MAX_COLUMN_CARDS } else { 1 }).contains(&replicas.len());
        let node = &topology.nodes[part.node];
        let mut routes = topology.routes.iter().filter(|route| route.from as usize == part.node);
        let has_peers = node.replicas > 1 && routes.clone().any(RouteShape::is_between_peers);
        cell.may_queue = routes.all(RouteShape::is_between_peers)
            || node.concurrency.is_some_and(|threads| threads <= MAX_QUEUEING_THREADS);
        cell.room = if has_room { replicas.len() as u32 } else { 1 };
        cell.has_arcs = cell.room > 1 && has_peers;
        let protocol = node.detail.facts.first().filter(|_| has_peers).map_or("", String::as_str);
        if has_room && (replicas.len() == 1 || (selection.is_split)(part.node)) {
            replicas.chunks(1).for_each(|replica| self.add_vertex(part.node, replica, protocol));
        } else {
            self.add_vertex(part.node, &part.processes, protocol);
        }
    }

    /// Adds a card to the next cell.
    fn add_vertex(&mut self, node: usize, processes: &[u32], protocol: &str) {
        let index = self.vertices.len() as u32;
        for process in processes {
            self.vertex_by_process[*process as usize] = Some(index);
        }
        self.vertices_by_node[node].push(index);
        self.vertices.push(Vertex {
            node,
            processes: processes.to_vec(),
            cell: self.cells.len() as u32,
            protocol: protocol.to_owned(),
        });
    }

    fn add_edges(&mut self, topology: &Topology, selection: &Selection<'_>) {
        let mut links_by_route = vec![Vec::new(); topology.routes.len()];
        for (index, link) in topology.links.iter().enumerate() {
            let ends = self.vertex_of(link.from).zip(self.vertex_of(link.to));
            if let Some((ends, links)) = ends.zip(links_by_route.get_mut(link.route as usize)) {
                links.push((index, ends));
            }
        }
        for ((route, shape), mut links) in topology.routes.iter().enumerate().zip(links_by_route) {
            // A call's links for responses lead from its callee.
            links.retain(|(_, (from, to))| {
                from != to && self.vertices[*from as usize].node == shape.from as usize
            });
            let is_used = links.iter().any(|(link, _)| (selection.has_link)(*link));
            if is_used {
                links.retain(|(link, _)| (selection.has_link)(*link));
            }
            let first = self.edges.len();
            for (link, (from, to)) in links {
                let joins = |edge: &Edge| [[from, to], [to, from]].contains(&edge.wire.ends);
                let edge = self.edges[first..]
                    .iter()
                    .position(joins)
                    .map_or(self.edges.len(), |at| first + at);
                if edge == self.edges.len() {
                    self.edges.push(new_edge(topology, (route, shape), [from, to]));
                }
                self.edges[edge].wire.emphasis =
                    if is_used { Emphasis::Usual } else { Emphasis::Idle };
                self.edges[edge].links.push(link as u32);
                self.edge_of[link] = Some((edge as u32, self.edges[edge].caller_card() == from));
            }
            // A topology that is written by hand may have calls without links.
            let [callers, callees] =
                [shape.from, shape.to].map(|node| self.cards_of(node as usize));
            if let Some((from, to)) = callers.first().zip(callees.first())
                && first == self.edges.len()
                && !shape.is_between_peers()
            {
                self.edges.push(new_edge(topology, (route, shape), [*from, *to]));
            }
        }
    }

    /// Gathers the wires of a call that joins all cards of two nodes, wherever they would cross each other or those of another call.
    fn add_junctions(&mut self) {
        let node_of = |card: u32| self.vertices[card as usize].node;
        let mut degrees = vec![[0, 0]; self.vertices.len()];
        for edge in &self.edges {
            let is_call = node_of(edge.caller_card()) != node_of(edge.callee_card());
            for (end, card) in edge.wire.ends.into_iter().enumerate() {
                degrees[card as usize][end] += u32::from(is_call);
            }
        }
        for edges in self.edges.chunk_by_mut(|edge, next| edge.route == next.route) {
            let ends = edges[0].wire.ends;
            let counts = ends.map(|card| self.vertices_by_node[node_of(card)].len());
            let is_complete = counts[0] * counts[1] == edges.len();
            for edge in edges.iter_mut().filter(|_| is_complete) {
                edge.wire.junctions =
                    [0, 1].map(|end| counts[end] > 1 && degrees[ends[end] as usize][end] > 1);
            }
        }
    }

    /// A drawing that has these cells. `health` is `None` for a process that does not exist at the moment.
    pub(in crate::figures) fn blank_drawing(
        &self,
        topology: &Topology,
        health: &dyn Fn(u32) -> Option<Health>,
    ) -> Drawing {
        let is_down = |process| health(process).is_none_or(Health::has_failed);
        let zone = |name: &String| zone_style(topology, name, &is_down).label(name);
        let mut failed = if self.has_zones { failed_zones(topology, health) } else { Vec::new() };
        failed.retain(|(_, name)| self.zones.iter().all(|frame| frame != name));
        Drawing {
            cells: self.cells.clone(),
            zones: self.zones.iter().map(zone).collect(),
            failed_zones: failed.iter().map(|(kind, name)| format!("{kind} {name}")).collect(),
            is_dense: self.is_dense,
            ..Drawing::default()
        }
    }

    /// A card with only its names and its cell.
    pub(in crate::figures) fn blank_card(topology: &Topology, vertex: &Vertex) -> Card {
        let node = &topology.nodes[vertex.node];
        let (id, label) = match vertex.processes[..] {
            [only] if node.replicas > 1 => {
                let process = &topology.processes[only as usize];
                (&process.name, &process.label)
            }
            _ => (&node.name, &node.label),
        };
        Card {
            id: id.clone(),
            name: Style::Plain.label(if label.is_empty() { id } else { label }),
            kind: node.kind.clone(),
            node: vertex.node as u32,
            cell: vertex.cell,
            ..Card::default()
        }
    }
}

fn new_edge(topology: &Topology, (route, shape): (usize, &RouteShape), ends: [u32; 2]) -> Edge {
    let is_broker = |node: u32| topology.nodes[node as usize].kind == "broker";
    let is_event = !shape.is_between_peers() && (is_broker(shape.from) || is_broker(shape.to));
    Edge { wire: Wire { ends, is_event, ..Wire::default() }, route, links: Vec::new() }
}
