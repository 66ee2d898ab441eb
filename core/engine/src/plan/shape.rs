//! Shape of a run: processes on hosts, routes between nodes, links between processes.

use std::ops::Range;

use netsplit_base::luck::Entity;
use netsplit_base::topology::Topology;

use crate::vocabulary::RequestKind;

/// The fixed part of a plan.
#[derive(Clone, Debug)]
pub struct Shape {
    /// The part that pictures need.
    pub topology: Topology,
    /// Traits of each node, for others.
    pub traits: Vec<Traits>,
    /// The luck of each node.
    pub entities: Vec<Entity>,
    /// Processes, in the order of the topology.
    pub processes: Vec<ProcessPlan>,
    /// Routes, in the order of the topology.
    pub routes: Vec<RoutePlan>,
    /// For each link, which of [`Shape::distances`] it spans.
    pub link_profiles: Vec<u16>,
    /// Every combination of route and distance that a link has.
    pub distances: Vec<(u16, Distance)>,
    /// For each node the routes on which it calls.
    pub routes_of: Vec<Vec<u16>>,
    /// For each client node its route; the other nodes have none.
    pub client_routes: Vec<Option<u16>>,
    /// For each store whose processes talk to each other the route between them; the other nodes have none.
    pub peer_routes: Vec<Option<u16>>,
    /// Names of the topics of events. They are numbered after the types of requests.
    pub topics: Vec<String>,
    /// The handler names that calls give as their `endpoint`, sorted.
    pub endpoints: Vec<String>,
    /// Number of types of requests.
    pub request_types: u8,
    /// Failover monitors that span the zones of their replicas, in ascending order. Each stands for a quorum with a member in
    /// every such zone, as Redis Sentinel, etcd and Kafka's controllers are deployed, so it is lost only with a majority of them.
    pub multi_zone_monitors: Vec<u32>,
}

/// Traits of a node, which others ask for instead of its kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent flags, each asked by its name"
)]
pub struct Traits {
    /// Requests come from it: a client.
    pub sends: bool,
    /// It keeps keys and values, and is judged by what it answers: a store.
    pub is_store: bool,
    /// Its answers may be older than the values in the stores: a cache.
    pub is_cache: bool,
    /// It says whether it has a key, and takes what others have found: a cache beside a store.
    pub is_aside: bool,
    /// Each process of its only caller contains one of its processes: an in-process cache.
    pub is_in_process: bool,
    /// It keeps what is written: a fallback for a write would confirm what nobody has kept.
    pub keeps_writes: bool,
    /// It is no store, but answers a read with the value of the last write: a table.
    pub returns_values: bool,
    /// It grants locks.
    pub grants_locks: bool,
    /// It lists the processes of those that register there.
    pub is_registry: bool,
    /// It shares out events among the processes that register there, and chooses who gets each.
    pub has_groups: bool,
    /// One of its processes leads the others: a fault may hit whoever does.
    pub is_led: bool,
    /// It knows the repetition of a write from a new write.
    pub remembers_requests: bool,
    /// It forwards each request to one callee and executes nothing itself, as a load balancer does.
    pub forwards: bool,
    /// It routes each request to the shard that owns its key.
    pub is_router: bool,
    /// Any of its processes answers reads, whoever leads.
    pub spreads_reads: bool,
    /// Some calls to it are transactions on their key and a second one.
    pub pairs_keys: bool,
    /// Why it cannot carry out a compare-and-set, if it cannot.
    pub cannot_compare: Option<&'static str>,
    /// Why nobody may call it, if nobody may.
    pub refuses_calls: Option<&'static str>,
    /// It has handlers for events.
    pub takes_events: bool,
    /// It makes its calls by itself, when nobody waits for them: they may lead in a circle.
    pub calls_later: bool,
    /// It asks others by a protocol of its own, with its own timeouts: such messages follow no policies of calls.
    pub has_protocol: bool,
}

/// A process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ProcessPlan {
    /// Index of its node.
    pub node: u16,
    /// Its number among the node's processes, from 0.
    pub replica: u32,
    /// Its luck, by name.
    pub entity: Entity,
}

/// A call from one node to another.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RoutePlan {
    /// Index of the calling node.
    pub from: u16,
    /// Index of the called node.
    pub to: u16,
    /// Its luck, by name.
    pub entity: Entity,
    /// Index of its first link.
    pub first_link: u32,
    /// Number of processes of the called node.
    pub callees: u32,
    /// Those of them that take calls, counted from 0: the first, and the one after the last.
    pub endpoints: (u32, u32),
    /// Index of the load balancer of its first caller; each calling process has one.
    pub first_load_balancer: u32,
}

/// How far apart two processes are.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Distance {
    /// In one zone.
    Zone,
    /// In two zones of a region.
    Region,
    /// In two regions, in the order of their names.
    Wide(String, String),
}

impl RoutePlan {
    /// The link of a request from one process to another; the answer takes the next one.
    #[inline]
    pub fn link(&self, caller: u32, callee: u32) -> u32 {
        self.first_link + (caller * self.callees + callee) * 2
    }
}

impl Shape {
    /// True if a route carries a protocol between the processes of one node. A service that calls itself has an ordinary route.
    pub fn is_between_peers(&self, route: u16) -> bool {
        let from = self.routes[route as usize].from;
        self.peer_routes[from as usize] == Some(route)
    }

    /// True if requests come from a node.
    pub fn is_client(&self, node: u16) -> bool {
        self.traits[node as usize].sends
    }

    /// Processes of a node.
    pub fn replicas(&self, node: u16) -> u32 {
        self.topology.nodes[node as usize].replicas
    }

    /// The replicas of the callee that take calls, for each calling process of each route.
    pub fn load_balancers(&self) -> impl Iterator<Item = Range<u32>> {
        let each = |route: &RoutePlan| {
            let endpoints = route.endpoints.0..route.endpoints.1;
            std::iter::repeat_n(endpoints, self.replicas(route.from) as usize)
        };
        self.routes.iter().flat_map(each)
    }

    /// How far each process that takes the calls of a route is from a caller: in its zone, in its region, or elsewhere. Of an in-process
    /// cache, only the caller's own instance is near.
    pub fn distances(&self, route: u16, caller: u32) -> Vec<u8> {
        let plan = &self.routes[route as usize];
        let distance = |callee| {
            if self.is_in_process(route) {
                return u8::from(callee != caller);
            }
            let profile = self.link_profiles[plan.link(caller, callee) as usize];
            match &self.distances[profile as usize].1 {
                Distance::Zone => 0,
                Distance::Region => 1,
                Distance::Wide(..) => 2,
            }
        };
        (plan.endpoints.0..plan.endpoints.1).map(distance).collect()
    }

    /// True if a route leads to an in-process cache, and so uses no network.
    pub fn is_in_process(&self, route: u16) -> bool {
        self.traits[self.routes[route as usize].to as usize].is_in_process
    }

    /// The number of the load balancer of a calling process for a route of its node.
    pub fn load_balancer(&self, process: u32, route: u16) -> usize {
        let caller = self.processes[process as usize].replica;
        (self.routes[route as usize].first_load_balancer + caller) as usize
    }

    /// The number of an endpoint, from 1, if a call names it.
    pub fn endpoint(&self, name: &str) -> Option<u16> {
        let place = self
            .endpoints
            .binary_search_by(|own| own.as_str().cmp(name));
        u16::try_from(place.ok()? + 1).ok()
    }

    /// The number of a topic.
    pub fn topic(&self, name: &str) -> RequestKind {
        let place = self.topics.iter().take_while(|known| *known != name);
        RequestKind(self.request_types + 1 + place.count() as u8)
    }

    /// The name of the topic of that number.
    pub fn topic_name(&self, topic: RequestKind) -> &str {
        let place = topic.0.checked_sub(self.request_types + 1);
        let name = place.and_then(|place| self.topics.get(place as usize));
        name.map_or("", String::as_str)
    }

    /// The index of the node of that name.
    pub fn node(&self, name: &str) -> Option<u16> {
        let mut nodes = self.topology.nodes.iter();
        nodes
            .position(|node| node.name == name)
            .map(|node| node as u16)
    }

    /// The route from a node to the node of that name.
    pub fn route(&self, from: u16, callee: &str) -> Option<u16> {
        let to = self.node(callee)?;
        self.routes
            .iter()
            .position(|route| route.from == from && route.to == to)
            .map(|route| route as u16)
    }
}
