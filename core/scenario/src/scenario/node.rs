//! The nodes of a scenario.
//!
//! Each node kind declares its parameters in its folder of `node_kinds`. The common fields are declared here.

use netsplit_base::params::example::open_tagged;
use netsplit_base::params::{self, Field, Issues, Param, Path, declare, tagged};
use serde_json::Value;

use super::Replication;
use super::products::NamedProduct;
use crate::node_kinds::balancer::params::Balancer;
use crate::node_kinds::broker::params::Broker;
use crate::node_kinds::cache::params::Cache;
use crate::node_kinds::client::params::Client;
use crate::node_kinds::cluster::params::Cluster;
use crate::node_kinds::database::params::Database;
use crate::node_kinds::event_store::params::{EventStore, Projection};
use crate::node_kinds::ledger::params::Ledger;
use crate::node_kinds::limiter::params::Limiter;
use crate::node_kinds::locks::params::Locks;
use crate::node_kinds::registry::params::Registry;
use crate::node_kinds::router::params::Router;
use crate::node_kinds::saga::params::{Orchestrator, Participant};
use crate::node_kinds::service::params::Service;
use crate::node_kinds::store::params::Store;
use crate::node_kinds::table::params::Table;

tagged! {
    /// The kind of node.
    pub enum Kind by "kind" {
        /// A client that generates requests.
        Client(Client) = "client",
        /// A load balancer that forwards each request to one instance of its backend.
        Balancer(Balancer) = "balancer",
        /// A service that handles requests and may call other nodes.
        Service(Service) = "service",
        /// A key-value store, optionally replicated.
        Store(Store) = "store",
        /// A shard router that partitions keys across stores and forwards each request to the right shard.
        Router(Router) = "router",
        /// A cache that holds recently used values for a limited time.
        Cache(Cache) = "cache",
        /// A message broker that delivers events to subscribers.
        Broker(Broker) = "broker",
        /// A database table with an optional transactional outbox.
        Table(Table) = "table",
        /// An event consumer that reserves stock or funds for each order, and releases them if the order fails.
        Ledger(Ledger) = "ledger",
        /// A rate limiter that other nodes share and call to decide whether to admit a request.
        Limiter(Limiter) = "limiter",
        /// A saga orchestrator or two-phase commit (2PC) coordinator.
        Orchestrator(Orchestrator) = "orchestrator",
        /// A service that holds account balances and takes part in sagas or two-phase commit (2PC).
        Participant(Participant) = "participant",
        /// A transactional database with integer columns and a configurable isolation level.
        Database(Database) = "database",
        /// A distributed lock service.
        Locks(Locks) = "locks",
        /// An event store that records every change to its entities as an event (event sourcing).
        EventStore(EventStore) = "event-store",
        /// A read model that is built from the events of an event store (CQRS).
        Projection(Projection) = "projection",
        /// A group of instances with failure detection and leader election.
        Cluster(Cluster) = "cluster",
        /// A service registry that lists instances for service discovery.
        Registry(Registry) = "registry",
    }
}

impl Kind {
    /// Lets the node process any number of requests at once.
    pub(super) fn remove_thread_limit(&mut self) {
        match self {
            Self::Service(Service { concurrency, .. })
            | Self::Store(Store { concurrency, .. })
            | Self::Cache(Cache { concurrency, .. })
            | Self::Broker(Broker { concurrency, .. })
            | Self::Table(Table { concurrency, .. })
            | Self::Ledger(Ledger { concurrency, .. })
            | Self::Limiter(Limiter { concurrency, .. })
            | Self::Orchestrator(Orchestrator { concurrency, .. })
            | Self::Database(Database { concurrency, .. })
            | Self::Locks(Locks { concurrency, .. })
            | Self::EventStore(EventStore { concurrency, .. })
            | Self::Projection(Projection { concurrency, .. })
            | Self::Cluster(Cluster { concurrency, .. })
            | Self::Registry(Registry { concurrency, .. }) => *concurrency = None,
            Self::Client(_) | Self::Balancer(_) | Self::Router(_) | Self::Participant(_) => {}
        }
    }

    /// Moves a node that names no zone.
    pub(super) fn place_in(&mut self, new_zone: &str) {
        match self {
            // It runs wherever its service does.
            Self::Cache(Cache { in_process: true, .. }) => {}
            Self::Balancer(Balancer { zones, .. })
            | Self::Service(Service { zones, .. })
            | Self::Store(Store { zones, .. })
            | Self::Projection(Projection { zones, .. })
            | Self::Cluster(Cluster { zones, .. }) => zones.fill(new_zone.to_owned()),
            Self::Client(Client { zone })
            | Self::Router(Router { zone, .. })
            | Self::Cache(Cache { zone, .. })
            | Self::Broker(Broker { zone, .. })
            | Self::Table(Table { zone, .. })
            | Self::Ledger(Ledger { zone, .. })
            | Self::Limiter(Limiter { zone, .. })
            | Self::Orchestrator(Orchestrator { zone, .. })
            | Self::Participant(Participant { zone, .. })
            | Self::Database(Database { zone, .. })
            | Self::Locks(Locks { zone, .. })
            | Self::EventStore(EventStore { zone, .. })
            | Self::Registry(Registry { zone, .. }) => new_zone.clone_into(zone),
        }
    }
}

declare! {
    /// The product, label and position of a node.
    pub struct NodeAppearance {
        /// The real product, such as `nginx` or `postgresql`. It gives the node its kind and its defaults, and the calls into and out of
        /// the node their default policies. Whatever the scenario writes wins. `netsplit products NAME` lists the defaults.
        product: Option<NamedProduct> = None, @fixed;
        /// The node's label in the architecture diagram. The label defaults to the name of the node's product, or of the node.
        label: Option<String> = None;
        /// Position of the node in the architecture diagram. By default, nodes are laid out automatically.
        place: Option<Place> = None, @fixed;
    }
}

declare! {
    /// A position in the architecture diagram, in grid cells.
    pub struct Place {
        /// The node's column in the architecture diagram, counted from the left.
        x: f64, in 0.0..=100.0;
        /// The node's row in the architecture diagram, counted from the top.
        y: f64, in 0.0..=100.0;
    }
}

/// A component of the simulated system, such as a client, service or database.
#[derive(Clone, PartialEq, Debug)]
pub struct Node {
    /// The fields that all nodes share, such as the label.
    pub common: NodeAppearance,
    /// The node's kind, with the parameters of that kind.
    pub kind: Kind,
}

impl Node {
    /// True if a provider runs the node, which then has no instance to crash, and survives the loss of a zone.
    pub fn is_managed(&self) -> bool {
        self.common.product.is_some_and(|product| product.0.is_managed)
    }

    /// The replication mode of a store or a database.
    pub(crate) fn replication(&self) -> Option<&Replication> {
        match &self.kind {
            Kind::Store(Store { replication, .. })
            | Kind::Database(Database { replication, .. }) => Some(replication),
            _ => None,
        }
    }
}

impl Field for Node {
    const KIND: params::Kind = params::Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let mut object = open_tagged(value, "kind", Kind::WORDS, path, issues)?;
        // A misspelt product gives no kind.
        if let Some(product) = value.get("product").filter(|it| !it.is_null()) {
            let path = path.child("product");
            let NamedProduct(product) = Field::read(product, &path, issues)?;
            if let Some(kind) = value["kind"]
                .as_str()
                .filter(|kind| Kind::WORDS.contains(kind) && !product.can_be(kind))
            {
                let (name, kinds) = (&product.name, product.kinds.join(" or "));
                issues.add(
                    &path,
                    format!("expected a node of kind {kinds} for {name}, found {kind}"),
                );
                return None;
            }
        }
        let tag = Kind::read_tag(&mut object, issues)?;
        let common = NodeAppearance::read_fields(&mut object, issues);
        let kind = Kind::read_variant(tag, &mut object, issues);
        object.close(issues);
        Some(Self { common: common?, kind: kind? })
    }

    fn write(&self) -> Value {
        let mut value = self.kind.write();
        if let (Some(fields), Value::Object(common)) = (value.as_object_mut(), self.common.write())
        {
            fields.extend(common);
        }
        value
    }

    fn schema() -> Value {
        let mut schema = Kind::schema();
        let common = NodeAppearance::schema();
        for variant in schema["oneOf"].as_array_mut().into_iter().flatten() {
            let common_properties = common["properties"].as_object().into_iter().flatten();
            for (name, property) in common_properties {
                variant["properties"][name] = property.clone();
            }
        }
        schema
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.common.find(path).or_else(|| self.kind.find(path))
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.common.list(prefix, into);
        self.kind.list(prefix, into);
    }
}
