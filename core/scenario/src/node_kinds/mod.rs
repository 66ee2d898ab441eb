//! Node kinds and their parameters: clients, services, stores, caches, brokers and more.
//!
//! Each folder holds one kind's parameters, validation, planning, driver and observers.
//!
//! A kind is registered twice: as a variant of [`Kind`], which names it in scenarios, and here.
//! Other code calls [`of`] for a node's kind, and reads `OBSERVERS` for metrics, verdicts and log text.

pub mod balancer;
pub mod broker;
pub mod cache;
pub mod call_purpose;
pub mod client;
pub mod cluster;
pub(crate) mod compile;
pub mod contract;
pub mod database;
pub(crate) mod endpoints;
pub mod event_store;
pub(crate) mod health;
pub mod ledger;
pub mod limiter;
pub mod locks;
pub mod log_history;
pub mod registry;
pub mod router;
pub mod saga;
pub mod service;
pub(crate) mod shared;
pub mod store;
pub mod table;
mod transaction_counts;
pub mod two_phase;

pub use broker::observer::figure::index_log as index_broker;
pub use broker::transactional::is_transactional_consumer;
pub use cache::plan::cache_of;
pub use database::observer::races::{Access, RaceKind, accesses, races};
pub use event_store::observer::figure::index_log as index_event_store;
pub use ledger::plan::Settings as LedgerSettings;
pub use limiter::plan::limit_of;
pub use router::settings::RouterSettings;
pub use saga::observer::torn::{StepDefect, TornStep, torn_steps};
pub use table::observer::torn_writes;
pub use topics::{Subscription, subscriptions};

pub(crate) use broker::loops::check as check_event_loops;
pub(crate) use broker::observer::{pending_predicate, topics};
pub(crate) use broker::{
    delivers_to_group, guards_minimum_isr, has_retention, limits_poll_interval, redelivers,
    subscriber_routes,
};
pub(crate) use cache::unconfirmed_flushes;
pub(crate) use database::{polling_relays, split_read};
pub(crate) use router::routed_keys;
pub(crate) use table::{outbox_backlog, rows::surviving_rows};
pub(crate) use transaction_counts::{exposed_periods, transaction_counts};

use netsplit_base::params::Issues;
use netsplit_engine::observer::Observer;
use netsplit_engine::plan::{LifecycleSettings, Shape};

use crate::node_kinds::contract::{NodeContext, NodeKind};
use crate::scenario::{Kind, Node, Scenario};

/// The handler names that stand for operations, not for request types, topics or endpoints.
pub(crate) const OPERATIONS: [&str; 3] = ["read", "write", "any"];

/// The observers (metric, check and chart definitions) of all node kinds.
pub(crate) const OBSERVERS: &[Observer] = &[
    saga::observer::SAGAS,
    cache::CACHES,
    database::DATABASES,
    locks::LOCKS,
    router::ROUTERS,
    two_phase::TRANSACTIONS,
    broker::EVENTS,
    broker::GROUPS,
    broker::TRANSFORMS,
    broker::REPLICAS,
    table::DUAL_WRITES,
    ledger::ORDERS,
    event_store::ENTITIES,
    event_store::PROJECTIONS,
    service::STARTUPS,
    service::CPU,
    service::CRASHES,
    cluster::CLUSTERS,
    registry::REGISTRIES,
];

/// Returns the [`NodeKind`] implementation for `node`.
pub fn of(node: &Node) -> &dyn NodeKind {
    match &node.kind {
        Kind::Client(node) => node,
        Kind::Balancer(node) => node,
        Kind::Broker(node) => node,
        Kind::Cache(node) => node,
        Kind::Table(node) => node,
        Kind::Ledger(node) => node,
        Kind::Limiter(node) => node,
        Kind::Router(node) => node,
        Kind::Service(node) => node,
        Kind::Store(node) => node,
        Kind::Orchestrator(node) => node,
        Kind::Participant(node) => node,
        Kind::Database(node) => node,
        Kind::Locks(node) => node,
        Kind::EventStore(node) => node,
        Kind::Projection(node) => node,
        Kind::Cluster(node) => node,
        Kind::Registry(node) => node,
    }
}

/// The validation context of the node `name`.
pub(crate) fn validation_site<'a>(scenario: &'a Scenario, name: &'a str) -> NodeContext<'a> {
    NodeContext::new(scenario, name, of)
}

/// Resolves the startup, shutdown and failover monitor settings of a node.
pub(crate) fn resolve_lifecycle(
    scenario: &Scenario,
    shape: &Shape,
    node: u16,
    issues: &mut Issues,
) -> LifecycleSettings {
    let node_shape = &shape.topology.nodes[usize::from(node)];
    let node_params = &scenario.nodes[&node_shape.name];
    if let Kind::Service(service) = &node_params.kind {
        return service::lifecycle::resolve(service, (scenario, shape, node), issues);
    }
    let monitor = node_shape.processes().next_back();
    let monitor = monitor.filter(|_| of(node_params).has_failover_monitor());
    LifecycleSettings { monitor, ..LifecycleSettings::default() }
}

/// The functions that attribute the metrics of node kinds to their causes.
pub(crate) mod parts {
    pub(crate) use super::broker::observer::causes::of_events;
    pub(crate) use super::database::observer::{aborts, anomalies, partial_requests};
    pub(crate) use super::event_store::observer::{wrong_reads, wrong_states};
    pub(crate) use super::ledger::observer::{
        inconsistent_orders, leaked_reservations, released_reservations,
    };
    pub(crate) use super::locks::causes::{expired_leases, p99_lock_wait};
    pub(crate) use super::saga::observer::{abandoned_sagas, compensations, p99_saga, torn_sagas};
    pub(crate) use super::table::observer::{phantom_events, unpublished_rows};
    pub(crate) use super::two_phase::observer::{
        aborted_transactions, longest_in_doubt, mixed_outcomes,
    };
}
