//! Nodes: what stands in a diagram.
//!
//! A kind of node declares its own parameters in its folder of `node_kinds`; what all nodes have is declared here, once.

use netsplit_base::params::{self, Field, Issues, Object, Param, Path, declare, tagged};
use serde_json::Value;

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
    /// Kind of a node.
    pub enum Kind by "kind" {
        /// Sends requests.
        Client(Client) = "client",
        /// Passes each request on to one process behind it.
        Balancer(Balancer) = "balancer",
        /// Works on requests and may call others.
        Service(Service) = "service",
        /// Keeps keys and values.
        Store(Store) = "store",
        /// Divides keys among stores, and passes each request on to the one that has its key.
        Router(Router) = "router",
        /// Keeps values that were asked for lately, for a while.
        Cache(Cache) = "cache",
        /// Takes events and delivers them to those who subscribe.
        Broker(Broker) = "broker",
        /// Keeps rows in transactions, and events beside them.
        Table(Table) = "table",
        /// Takes something for each order that events tell of, and gives it back.
        Ledger(Ledger) = "ledger",
        /// Tells its callers whether a request may go on.
        Limiter(Limiter) = "limiter",
        /// Carries out sagas: transactions of several steps, each with a compensation.
        Orchestrator(Orchestrator) = "orchestrator",
        /// Keeps accounts and carries out the steps of sagas.
        Participant(Participant) = "participant",
        /// Keeps rows of whole numbers and carries out transactions on them.
        Database(Database) = "database",
        /// Grants locks to the handlers of services.
        Locks(Locks) = "locks",
        /// Keeps all that happened to its entities as events, and their state.
        EventStore(EventStore) = "event-store",
        /// Follows the events of an event store, and answers reads.
        Projection(Projection) = "projection",
        /// Processes that watch each other, so that one of them leads.
        Cluster(Cluster) = "cluster",
        /// Lists the processes of services, for their callers.
        Registry(Registry) = "registry",
    }
}

declare! {
    /// Label and place of a node.
    pub struct Common {
        /// The name shown in the diagram; the name of the node if left out.
        label: Option<String> = None;
        /// Place of the node in the diagram; chosen automatically if left out.
        place: Option<Place> = None, @fixed;
    }
}

declare! {
    /// A place in the diagram, in cells of a grid.
    pub struct Place {
        /// Column, from the left.
        x: f64, in 0.0..=100.0;
        /// Row, from the top.
        y: f64, in 0.0..=100.0;
    }
}

/// A node of the diagram.
#[derive(Clone, PartialEq, Debug)]
pub struct Node {
    /// Its label and place.
    pub common: Common,
    /// Its kind, with the parameters of that kind.
    pub kind: Kind,
}

impl Field for Node {
    const KIND: params::Kind = params::Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let mut object = Object::open(value, path, issues)?;
        let word = Kind::read_tag(&mut object, issues)?;
        let common = Common::read_fields(&mut object, issues);
        let kind = Kind::read_variant(word, &mut object, issues);
        object.close(issues);
        Some(Self {
            common: common?,
            kind: kind?,
        })
    }

    fn write(&self) -> Value {
        let mut value = self.kind.write();
        if let (Some(all), Value::Object(common)) = (value.as_object_mut(), self.common.write()) {
            all.extend(common);
        }
        value
    }

    fn schema() -> Value {
        let mut schema = Kind::schema();
        let common = Common::schema();
        for variant in schema["oneOf"].as_array_mut().into_iter().flatten() {
            let common = common["properties"].as_object().into_iter().flatten();
            for (name, property) in common {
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
