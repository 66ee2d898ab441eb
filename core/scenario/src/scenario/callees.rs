//! The calls that the nodes of a scenario name.

use super::{Kind, Scenario, Step};
use crate::node_kinds::saga::params::SagaStep;

impl Scenario {
    /// The nodes that a node's settings make it call, with repetitions. They need not exist.
    pub(crate) fn callees(&self, name: &str) -> Vec<&str> {
        let Some(node) = self.nodes.get(name) else { return Vec::new() };
        let names: Vec<&String> = match &node.kind {
            Kind::Client(_) => {
                return self.workload.get(name).iter().map(|it| it.target()).collect();
            }
            Kind::Balancer(balancer) if balancer.to.is_empty() => return self.backends(name),
            Kind::Service(service) => {
                return service.handlers.values().flatten().flat_map(Step::callees).collect();
            }
            Kind::Orchestrator(node) => {
                let compensators = node.steps.iter().filter_map(SagaStep::compensator);
                return node.participants().chain(compensators).collect();
            }
            Kind::Balancer(balancer) => balancer.to.keys().collect(),
            Kind::Broker(broker) => broker.topics.values().flat_map(|topic| &topic.to).collect(),
            Kind::Cache(cache) => cache.store.iter().collect(),
            Kind::Database(database) => database.outbox.iter().map(|outbox| &outbox.to).collect(),
            Kind::Table(table) => table.outbox.iter().map(|outbox| &outbox.to).collect(),
            Kind::Ledger(ledger) => ledger.tells.iter().map(|outbox| &outbox.to).collect(),
            Kind::Participant(node) => node.call.iter().chain(&node.store).collect(),
            Kind::Projection(projection) => vec![&projection.follows],
            Kind::Router(router) => router.shards.iter().collect(),
            Kind::Store(_)
            | Kind::Limiter(_)
            | Kind::Locks(_)
            | Kind::EventStore(_)
            | Kind::Cluster(_)
            | Kind::Registry(_) => Vec::new(),
        };
        names.into_iter().map(String::as_str).collect()
    }

    /// The callees that `calls` gives a balancer, except service registries.
    fn backends(&self, balancer: &str) -> Vec<&str> {
        let calls = self.calls.keys().filter_map(|key| key.split_once("->"));
        let callees = calls.filter(|(caller, _)| *caller == balancer).map(|(_, callee)| callee);
        let is_registry = |name: &str| {
            self.nodes.get(name).is_some_and(|it| matches!(it.kind, Kind::Registry(_)))
        };
        callees.filter(|callee| !is_registry(callee)).collect()
    }
}
