//! The static structure of a run: its processes, the routes between nodes and the links between processes.

use std::ops::Range;

use netsplit_base::random::Entity;
use netsplit_base::topology::Topology;

use crate::vocabulary::RequestKind;

/// The part of a plan that never changes during a run: nodes, processes, routes (caller-to-callee edges) and links.
#[derive(Clone, Debug)]
pub struct Shape {
    /// The topology that diagrams show.
    pub topology: Topology,
    /// The capabilities of each node.
    pub traits: Vec<Capabilities>,
    /// The hashed name of each node, from which its random numbers derive.
    pub entities: Vec<Entity>,
    /// All processes (node instances), in the same order as in `topology`.
    pub processes: Vec<ProcessPlan>,
    /// All routes (caller-to-callee edges), in the same order as in `topology`.
    pub routes: Vec<RoutePlan>,
    /// For each network link, the index of its entry in [`Shape::distances`].
    pub link_profiles: Vec<u16>,
    /// The distinct `(route index, distance)` pairs among the network links. Links with the same pair share their latency and loss settings.
    pub distances: Vec<(u16, Distance)>,
    /// The outgoing routes (caller-to-callee edges) of each node.
    pub routes_of: Vec<Vec<u16>>,
    /// For each node, the index of the route (caller-to-callee edge) on which it sends its workload; `None` if the node is not a client.
    pub client_routes: Vec<Option<u16>>,
    /// For each node, the index of the route (call-graph edge) that carries messages between its own replicas; `None` if they exchange none.
    pub peer_routes: Vec<Option<u16>>,
    /// The names of the event topics. Topics and request types share one id space, in which the topics come last.
    pub topics: Vec<String>,
    /// The names of all API endpoints that calls refer to, sorted. An endpoint's id is its position in this list, from 1.
    pub endpoints: Vec<String>,
    /// Number of request types.
    pub request_types: u8,
    /// Process indices of the failover monitors that span their replicas' zones, in ascending order.
    ///
    /// Each monitor models a quorum with one member per zone, like a typical deployment of Redis Sentinel, etcd or Kafka controllers. It fails only
    /// when a majority of the zones fail.
    pub multi_zone_monitors: Vec<u32>,
}

/// The capabilities of a node. Other code checks these instead of the node's kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent flags, each asked by its name")]
pub struct Capabilities {
    /// The node is a client: it generates requests.
    pub sends: bool,
    /// The node is a key-value store, whose responses are checked for consistency.
    pub is_store: bool,
    /// The node is a cache, so its responses may be stale.
    pub is_cache: bool,
    /// The node is a cache-aside cache: it reports misses, and its callers fill it.
    pub is_aside: bool,
    /// The node is an in-process cache, with one instance inside each process of its only caller.
    pub is_in_process: bool,
    /// The node persists the writes that it receives.
    pub keeps_writes: bool,
    /// A read from the node returns the last written value, although the node is not a key-value store (see `is_store`).
    pub returns_values: bool,
    /// The node is a lock service.
    pub grants_locks: bool,
    /// The node is a service registry.
    pub is_registry: bool,
    /// The node has consumer groups, and picks the member that receives each event.
    pub has_groups: bool,
    /// The node has queues, and picks the consumer that receives each job.
    pub has_queues: bool,
    /// The node has a leader, which a fault can target.
    pub is_led: bool,
    /// A provider runs the node across the zones of its region.
    pub is_managed: bool,
    /// The node deduplicates retried writes.
    pub remembers_requests: bool,
    /// The node forwards each request to one callee and executes nothing itself, as a load balancer does.
    pub forwards: bool,
    /// The node routes each request to the shard that owns its key.
    pub is_router: bool,
    /// True if any replica can serve reads, not only the leader.
    pub spreads_reads: bool,
    /// Some calls to the node are transactions on two keys.
    pub pairs_keys: bool,
    /// The reason why compare-and-set is unsupported; `None` if it is supported.
    pub cannot_compare: Option<&'static str>,
    /// The reason why the node cannot be called; `None` if it can.
    pub refuses_calls: Option<&'static str>,
    /// The node has event handlers.
    pub takes_events: bool,
    /// The node calls other nodes asynchronously, so its calls are allowed to form a cycle in the call graph.
    pub calls_later: bool,
    /// The node talks to other nodes through its own protocol, with its own timeouts. Call policies such as retries do not apply to those messages.
    pub has_protocol: bool,
}

/// One process (instance) of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ProcessPlan {
    /// Index of the node that the process belongs to.
    pub node: u16,
    /// Index of the process within its node, from 0.
    pub replica: u32,
    /// The hashed name of the process, from which its random numbers derive.
    pub entity: Entity,
}

/// A route: a directed edge from a calling node to a called node, with a pair of network links for each pair of their processes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RoutePlan {
    /// Index of the calling node.
    pub from: u16,
    /// Index of the called node.
    pub to: u16,
    /// The hashed name of the route (caller-to-callee edge), from which its random numbers derive.
    pub entity: Entity,
    /// Index of the first network link between the two nodes. The other links follow consecutively.
    pub first_link: u32,
    /// Number of processes of the called node.
    pub callees: u32,
    /// The half-open index range of the callee's processes that accept calls.
    pub endpoints: (u32, u32),
    /// The simulation-wide index of this edge's first client-side load balancer. Each calling process has one, and their indices are consecutive.
    pub first_load_balancer: u32,
}

/// How far apart two processes are.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Distance {
    /// Both processes are in the same availability zone.
    Zone,
    /// The processes are in different zones of the same region.
    Region,
    /// The processes are in these two different regions, sorted by name.
    Wide(String, String),
}

impl RoutePlan {
    /// Index of the network link that carries requests between two processes, each given by its index within its node. Responses use
    /// that link index plus 1.
    #[inline]
    pub fn link(&self, caller: u32, callee: u32) -> u32 {
        self.first_link + (caller * self.callees + callee) * 2
    }
}

impl Shape {
    /// True if the call-graph edge with index `route` carries protocol messages between the replicas of one node. False for a service
    /// that calls itself.
    pub fn is_between_peers(&self, route: u16) -> bool {
        let from = self.routes[route as usize].from;
        self.peer_routes[from as usize] == Some(route)
    }

    /// True if the node is a client.
    pub fn is_client(&self, node: u16) -> bool {
        self.traits[node as usize].sends
    }

    /// The number of processes of a node.
    pub fn replicas(&self, node: u16) -> u32 {
        self.topology.nodes[node as usize].replicas
    }

    /// Iterates over all client-side load balancers, yielding the index range of the instances that each one chooses from.
    ///
    /// A process has one load balancer for each outgoing route (call-graph edge).
    pub(crate) fn load_balancers(&self) -> impl Iterator<Item = Range<u32>> {
        let balancers_of = |route: &RoutePlan| {
            let endpoints = route.endpoints.0..route.endpoints.1;
            std::iter::repeat_n(endpoints, self.replicas(route.from) as usize)
        };
        self.routes.iter().flat_map(balancers_of)
    }

    /// The distance from the instance with index `caller` to each target instance of the call-graph edge `route`: 0 for the same zone, 1
    /// for the same region, 2 for another region.
    ///
    /// For an in-process cache, it is 0 for the caller's own instance and 1 for the others.
    pub fn distances(&self, route: u16, caller: u32) -> Vec<u8> {
        let route_plan = &self.routes[route as usize];
        let distance = |callee| {
            if self.is_in_process(route) {
                return u8::from(callee != caller);
            }
            let profile = self.link_profiles[route_plan.link(caller, callee) as usize];
            match &self.distances[profile as usize].1 {
                Distance::Zone => 0,
                Distance::Region => 1,
                Distance::Wide(..) => 2,
            }
        };
        (route_plan.endpoints.0..route_plan.endpoints.1).map(distance).collect()
    }

    /// True if a route (caller-to-callee edge) leads to an in-process cache, and so uses no network.
    pub fn is_in_process(&self, route: u16) -> bool {
        self.traits[self.routes[route as usize].to as usize].is_in_process
    }

    /// Index of the client-side load balancer that `process` uses for an outgoing route (caller-to-callee edge).
    pub(crate) fn load_balancer(&self, process: u32, route: u16) -> usize {
        let caller = self.processes[process as usize].replica;
        (self.routes[route as usize].first_load_balancer + caller) as usize
    }

    /// Looks up the 1-based id of a named API endpoint; `None` if no call uses that name.
    pub fn endpoint(&self, name: &str) -> Option<u16> {
        let position = self.endpoints.binary_search_by(|endpoint| endpoint.as_str().cmp(name));
        u16::try_from(position.ok()? + 1).ok()
    }

    /// Looks up a topic's id by its name. An unknown name gives the id after that of the last topic.
    pub fn topic(&self, name: &str) -> RequestKind {
        let earlier_topics = self.topics.iter().take_while(|topic| *topic != name);
        RequestKind(self.request_types + 1 + earlier_topics.count() as u8)
    }

    /// Looks up a topic's name by its id; empty if the id is unknown.
    pub fn topic_name(&self, topic: RequestKind) -> &str {
        let position = topic.0.checked_sub(self.request_types + 1);
        let name = position.and_then(|position| self.topics.get(position as usize));
        name.map_or("", String::as_str)
    }

    /// Looks up a node's index by its name.
    pub fn node(&self, name: &str) -> Option<u16> {
        let mut nodes = self.topology.nodes.iter();
        nodes.position(|node| node.name == name).map(|node| node as u16)
    }

    /// Index of the route (caller-to-callee edge) from node `from` to the node named `callee`.
    pub fn route(&self, from: u16, callee: &str) -> Option<u16> {
        let to = self.node(callee)?;
        self.routes
            .iter()
            .position(|route| route.from == from && route.to == to)
            .map(|route| route as u16)
    }
}
