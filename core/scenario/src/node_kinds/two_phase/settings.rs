//! The resolved settings of 2PC coordinators and participants.

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::mix64;
use netsplit_engine::driver::{Address, Driver, MachineSettings};
use netsplit_engine::packet::Request;
use netsplit_engine::plan::{Plan, Shape};
use netsplit_engine::protocols::saga::SagaStepPlan;
use netsplit_machines::transactions::saga::Command;
use netsplit_machines::transactions::two_phase::{CommitProtocol, Timeouts};

use super::branch::Coordinators;
use super::coordinator::CoordinatorDriver;
use super::participant::ParticipantDriver;
use super::routing::{ShardRouting, step_route_and_key};
use crate::node_kinds::contract::Resolver;
use crate::node_kinds::saga::params::{Orchestrator, Participant, Protocol, SagaStep};
use crate::node_kinds::saga::settings::{command_plan, participant_settings};

/// The resolved settings of a coordinator.
#[derive(Clone, Debug)]
pub struct CoordinatorSettings {
    /// The index of the coordinator's node, which forms the upper 32 bits of its transaction IDs.
    pub(super) node: u16,
    pub(super) timeouts: Timeouts,
    /// The protocol variant.
    pub phases: CommitProtocol,
    /// The branches of each transaction.
    pub parts: Vec<SagaStepPlan>,
    /// For each part at a database, the index of its named transaction.
    pub(in crate::node_kinds) transactions: Vec<Option<u32>>,
    /// Participants among which accounts are divided.
    pub(super) shards: Vec<SagaStepPlan>,
    /// The shard routers that the transaction's steps name.
    pub(super) routers: Vec<ShardRouting>,
    /// The amount that each branch debits or credits.
    pub(in crate::node_kinds) amount: u32,
    /// The number of replicas of the coordinator's log.
    pub(super) replicas: u32,
}

/// The resolved settings of a participant.
#[derive(Clone, Debug)]
pub(in crate::node_kinds) struct ParticipantSettings {
    pub(super) timeouts: Timeouts,
    /// Accounts, refusals and service time, as in a saga.
    pub(super) base: netsplit_engine::protocols::saga::ParticipantSettings,
    /// The route to the service that the participant calls before voting.
    pub(super) service_route: Option<u16>,
    /// The route to the store that holds the participant's log.
    pub(super) store_route: Option<u16>,
    pub(super) coordinators: Coordinators,
    /// The address of each branch's participant, keyed by coordinator node, for the termination protocol. `None` stands for this participant.
    pub(super) peer_addresses: SortedMap<u16, Vec<Option<Address>>>,
}

pub(super) fn timeouts(node: &Orchestrator) -> Timeouts {
    Timeouts { timeout: node.timeout, longest: node.longest, attempts: node.attempts }
}

impl CoordinatorSettings {
    /// Resolves the settings of a coordinator node.
    pub fn new(resolver: &Resolver<'_>, node: &Orchestrator) -> Self {
        let parts = node.steps.iter();
        let shard = |name: &String| command_plan(resolver, &SagaStep::Action(name.clone()));
        Self {
            node: resolver.node,
            timeouts: timeouts(node),
            phases: match node.protocol {
                Protocol::Saga | Protocol::TwoPhase => CommitProtocol::Two,
                Protocol::ThreePhase => CommitProtocol::Three,
                Protocol::Cooperative => CommitProtocol::Cooperative,
            },
            parts: parts.filter_map(|step| command_plan(resolver, step)).collect(),
            transactions: node
                .steps
                .iter()
                .map(|step| step.transaction_index(resolver.site))
                .collect(),
            shards: node.shards.iter().filter_map(shard).collect(),
            routers: node
                .steps
                .iter()
                .filter_map(|step| ShardRouting::new(resolver, step.participant()))
                .collect(),
            amount: node.amount,
            replicas: node.replica_count(),
        }
    }

    /// The branches of a request's transaction, each with the route to its participant. Returns `None` if a router does not have the request's key.
    /// `directories` maps the route to each router to that router's [directory](ShardRouting::directory).
    pub(super) fn branches_of(
        &self,
        request: &Request,
        directories: &SortedMap<u16, Vec<u16>>,
    ) -> Option<Arc<[(u32, Command)]>> {
        let part = |(order, index): (&SagaStepPlan, u64)| {
            let (order, key) = if let Some(directory) = directories.get(&order.route) {
                let earlier_parts = self.parts[..index as usize].iter();
                let earlier_count = earlier_parts.filter(|part| part.route == order.route).count();
                let (route, key) = step_route_and_key(directory, request, earlier_count as u64)?;
                (SagaStepPlan { route, ..*order }, key)
            } else {
                let shard_target = self.route_to_shard(*order, request, index);
                shard_target.unwrap_or((*order, request.key))
            };
            Some((u32::from(order.route), order.command(key, self.amount)))
        };
        self.parts.iter().zip(0..).map(part).collect()
    }

    /// True if the participant of a part depends on the request.
    pub(super) fn is_sharded(&self) -> bool {
        !self.shards.is_empty() || !self.routers.is_empty()
    }

    /// Routes a branch to the shard that owns its account, and returns the local account number; `None` if the branch is not sharded.
    fn route_to_shard(
        &self,
        order: SagaStepPlan,
        request: &Request,
        index: u64,
    ) -> Option<(SagaStepPlan, u32)> {
        self.shards.iter().find(|shard| shard.route == order.route)?;
        // The hash depends only on the request, so every coordinator replica picks the same accounts.
        let hash = mix64(request.random_key.as_u64() ^ index << 32 ^ u64::from(request.key));
        let account = if index == 0 { request.key } else { hash as u32 };
        let shard_count = self.shards.len() as u32;
        let shard = self.shards[(account % shard_count) as usize];
        let moves = order.moves;
        Some((SagaStepPlan { moves, ..shard }, account / shard_count))
    }
}

/// The address from one participant to another, over their shared route, which may point in either direction.
fn peer_address(shape: &Shape, from: u16, to: &str) -> Option<Address> {
    let name = &shape.topology.nodes[from as usize].name;
    let forward = shape.route(from, to);
    let route = forward.or_else(|| shape.route(shape.node(to)?, name))?;
    Some(Address { route, back: forward.is_none(), caller: 0 })
}

impl ParticipantSettings {
    /// Resolves a participant's settings, using the timeouts of `coordinator`. `coordinators` lists every node that sends commands to the participant.
    pub(in crate::node_kinds) fn new(
        resolver: &Resolver<'_>,
        node: &Participant,
        coordinator: &Orchestrator,
        coordinators: &[(&str, &Orchestrator)],
    ) -> Self {
        let shape = resolver.shape;
        let peers =
            coordinators.iter().filter(|(_, orchestrator)| orchestrator.protocol.has_peers());
        let peers = peers.filter_map(|(name, orchestrator)| {
            let participants = orchestrator.steps.iter().map(SagaStep::participant);
            let addresses = participants.map(|peer| peer_address(shape, resolver.node, peer));
            Some((shape.node(name)?, addresses.collect()))
        });
        let route = |name: &str| shape.route(resolver.node, name);
        Self {
            service_route: node.call.as_deref().and_then(route),
            store_route: node.store.as_deref().and_then(route),
            coordinators: Coordinators::new(resolver),
            peer_addresses: peers.collect(),
            timeouts: timeouts(coordinator),
            base: participant_settings(node, None),
        }
    }
}

impl MachineSettings for CoordinatorSettings {
    fn driver(&self, number: u32, _: u32) -> Box<dyn Driver> {
        Box::new(CoordinatorDriver::new(self.clone(), number))
    }

    /// Two fsyncs and a timer, plus four messages, work and two fsyncs per branch. A third phase adds an fsync, plus two messages and an
    /// fsync per branch. Each additional replica adds two log entries, with an fsync and a response.
    fn expected_events(&self) -> f64 {
        let (per_transaction, per_branch) = match self.phases {
            CommitProtocol::Two | CommitProtocol::Cooperative => (3.0, 7.0),
            CommitProtocol::Three => (4.0, 10.0),
        };
        per_transaction + per_branch * self.parts.len() as f64 + 6.0 * f64::from(self.replicas - 1)
    }
}

impl MachineSettings for ParticipantSettings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(ParticipantDriver::new(self.clone()))
    }

    /// Zero, because the coordinator's estimate includes its commands.
    fn expected_events(&self) -> f64 {
        0.0
    }
}

/// The initial settings of a process, if it is a coordinator.
pub(super) fn coordinator_settings(plan: &Plan, process: u32) -> Option<&CoordinatorSettings> {
    let node = plan.shape.processes[process as usize].node;
    plan.settings[0].nodes[node as usize].machine_as()
}
