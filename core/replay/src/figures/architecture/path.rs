//! The path of a design: the nodes and calls between an incident, or the cause of a failed SLO, and the clients or topics that suffer.

use std::collections::VecDeque;

use netsplit_base::topology::Topology;

use super::graph::Graph;
use super::highlight::{DiagnosedFault, Highlight};
use crate::figures::design::Involvement;
use crate::figures::drawing::{Drawing, Emphasis};

/// It is the same at every instant of a run.
pub(in crate::figures) struct Path {
    pub nodes: Vec<Involvement>,
    /// By route: true if it is on the path.
    pub routes: Vec<bool>,
}

/// The calls between different nodes, and what makes one of them more likely to carry the harm.
struct Calls<'a> {
    topology: &'a Topology,
    /// By node: the routes that leave it, and those that lead to it.
    outbound: Vec<Vec<usize>>,
    inbound: Vec<Vec<usize>>,
    blamed: &'a [u32],
    traffic: &'a dyn Fn(usize) -> u64,
}

impl Calls<'_> {
    fn caller(&self, route: usize) -> usize {
        self.topology.routes[route].from as usize
    }

    fn is_broker(&self, node: usize) -> bool {
        self.topology.nodes[node].kind == "broker"
    }

    /// By node: the number of calls from `victim` to it. Nothing waits for what happens behind a broker.
    fn distances(&self, victim: usize) -> Vec<Option<u32>> {
        let mut distances = vec![None; self.inbound.len()];
        let mut pending = VecDeque::from([(victim, 0)]);
        while let Some((node, distance)) = pending.pop_front() {
            if distances[node].is_some() {
                continue;
            }
            distances[node] = Some(distance);
            let routes =
                self.outbound[node].iter().filter(|_| node == victim || !self.is_broker(node));
            pending.extend(
                routes.map(|route| (self.topology.routes[*route].to as usize, distance + 1)),
            );
        }
        distances
    }
}

impl Path {
    /// `traffic` is the number of calls on a route. Without a diagnosis, the path follows the most calls.
    pub(in crate::figures) fn of(
        topology: &Topology,
        (highlight, faults): (&Highlight, &[DiagnosedFault]),
        traffic: &dyn Fn(usize) -> u64,
    ) -> Self {
        let count = topology.nodes.len();
        let lists = vec![Vec::new(); count];
        let blamed = &highlight.routes;
        let mut calls =
            Calls { topology, outbound: lists.clone(), inbound: lists, blamed, traffic };
        for (index, route) in topology.routes.iter().enumerate() {
            if route.from != route.to && (route.from.max(route.to) as usize) < count {
                calls.outbound[route.from as usize].push(index);
                calls.inbound[route.to as usize].push(index);
            }
        }
        let mut path = Self {
            nodes: vec![Involvement::None; count],
            routes: vec![false; topology.routes.len()],
        };
        for &node in &highlight.nodes {
            path.add_node(node as usize);
        }
        highlight.routes.iter().for_each(|route| path.add_route(topology, *route as usize));
        for fault in faults.iter().filter(|fault| !fault.is_harmless) {
            path.add_incident(topology, fault);
        }
        path.connect(&calls, highlight);
        path
    }

    fn add_node(&mut self, node: usize) {
        if let Some(involvement) = self.nodes.get_mut(node) {
            *involvement = Involvement::OnPath.max(*involvement);
        }
    }

    fn add_route(&mut self, topology: &Topology, index: usize) {
        if let Some(route) = topology.routes.get(index) {
            self.routes[index] = true;
            self.add_node(route.from as usize);
            self.add_node(route.to as usize);
        }
    }

    fn add_incident(&mut self, topology: &Topology, fault: &DiagnosedFault) {
        let processes =
            fault.processes.iter().filter_map(|at| topology.processes.get(*at as usize));
        // The outage of a region spares its clients.
        for process in processes.filter(|at| topology.nodes[at.node as usize].kind != "client") {
            self.nodes[process.node as usize] = Involvement::Incident;
        }
        // A fault of the whole network has no place.
        if fault.links.len() < topology.links.len() || topology.routes.len() == 1 {
            for link in fault.links.iter().filter_map(|link| topology.links.get(*link as usize)) {
                self.add_route(topology, link.route as usize);
            }
        }
    }

    /// Joins each node of the path to the victims that call it, or else to a client or a topic.
    fn connect(&mut self, calls: &Calls<'_>, highlight: &Highlight) {
        let count = self.nodes.len();
        let ends: Vec<_> =
            (0..count).filter(|node| self.nodes[*node] != Involvement::None).collect();
        let brokers = ends.iter().copied().filter(|node| calls.is_broker(*node));
        let victims =
            highlight.victims.iter().map(|node| *node as usize).filter(|node| *node < count);
        let mut is_joined = vec![false; count];
        for victim in victims.chain(brokers) {
            let distances = calls.distances(victim);
            let mut is_visited = vec![false; count];
            is_visited[victim] = true;
            for &node in ends.iter().filter(|node| distances[**node].is_some()) {
                // The publishers of a broker suffer only from a fault of that broker.
                is_joined[node] |= node != victim || self.nodes[node] != Involvement::Incident;
                let distance = |caller: usize| {
                    distances[caller].filter(|_| caller == victim || !calls.is_broker(caller))
                };
                self.walk_back(calls, node, &mut is_visited, &distance);
            }
        }
        for node in ends {
            self.walk_back(calls, node, &mut is_joined, &|_| Some(0));
        }
    }

    /// Follows the callers that have a `distance`, up to a client, a broker or a node that `is_visited`.
    fn walk_back(
        &mut self,
        calls: &Calls<'_>,
        mut node: usize,
        is_visited: &mut [bool],
        distance: &dyn Fn(usize) -> Option<u32>,
    ) {
        while !std::mem::replace(&mut is_visited[node], true) {
            let ranked = calls.inbound[node].iter().filter_map(|&route| {
                let caller = calls.caller(route);
                let doubts = [
                    !calls.blamed.contains(&(route as u32)),
                    self.nodes[caller] == Involvement::None,
                ];
                Some((doubts, distance(caller)?, !(calls.traffic)(route), route))
            });
            let Some((.., route)) = ranked.min() else { return };
            self.add_route(calls.topology, route);
            node = calls.caller(route);
            if calls.is_broker(node) {
                return;
            }
        }
    }

    /// The routes after which the path goes no further.
    pub(in crate::figures) fn last_routes(&self, topology: &Topology) -> Vec<usize> {
        let mut routes: Vec<_> =
            (0..self.routes.len()).filter(|route| self.routes[*route]).collect();
        routes.retain(|route| !topology.routes[*route].is_between_peers());
        let callers: Vec<_> = routes.iter().map(|route| topology.routes[*route].from).collect();
        routes.retain(|route| !callers.contains(&topology.routes[*route].to));
        routes
    }

    fn is_empty(&self) -> bool {
        self.nodes.iter().all(|node| *node == Involvement::None)
    }

    /// Makes the path's wires the only dark ones, and tells each card its part in the incident.
    pub(in crate::figures) fn mark(&self, graph: &Graph, drawing: &mut Drawing) {
        if self.is_empty() {
            return;
        }
        for (wire, edge) in drawing.wires.iter_mut().zip(&graph.edges) {
            if wire.emphasis >= Emphasis::Usual {
                wire.emphasis =
                    if self.routes[edge.route] { Emphasis::OnPath } else { Emphasis::Usual };
            }
        }
        for card in &mut drawing.cards {
            card.design.involvement = self.nodes[card.node as usize];
        }
    }
}
