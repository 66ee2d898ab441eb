//! The 2PC code that `participant` and `database` nodes share: responses to coordinators, and observations of a branch's state.

use netsplit_base::collections::SortedMap;
use netsplit_engine::driver::Runtime;
use netsplit_engine::protocols::saga::commands::Sender;
use netsplit_engine::vocabulary::{CommitmentChange, MessageKind, Observed};
use netsplit_machines::transactions::two_phase::{
    BranchId, BranchState, ParticipantReply, Timeouts,
};

use super::settings::timeouts;
use crate::node_kinds::contract::Resolver;
use crate::scenario::Kind;

/// The replica count and timeouts of each orchestrator that sends commands to a node, keyed by route.
#[derive(Clone, Debug)]
pub(in crate::node_kinds) struct Coordinators(SortedMap<u16, (u32, Timeouts)>);

impl Coordinators {
    pub(in crate::node_kinds) fn new(resolver: &Resolver<'_>) -> Self {
        let shape = resolver.shape;
        let nodes = resolver.scenario.nodes.iter();
        let coordinators = nodes.filter_map(|(name, node)| {
            let (Kind::Orchestrator(orchestrator), Some(caller)) = (&node.kind, shape.node(name))
            else {
                return None;
            };
            let route = shape.route(caller, resolver.name)?;
            Some((route, (shape.replicas(caller), timeouts(orchestrator))))
        });
        Self(coordinators.collect())
    }

    pub(in crate::node_kinds) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The timeouts with which a branch asks a coordinator for its decision.
    pub(in crate::node_kinds) fn timeouts(&self, coordinator: Sender) -> Option<Timeouts> {
        self.0.get(&coordinator.route).map(|(_, timeouts)| *timeouts)
    }

    /// Responds to the process that sent a command. A request for the decision goes to all replicas of the coordinator, because the
    /// leader may have changed.
    pub(in crate::node_kinds) fn send_response(
        &self,
        to: Sender,
        answer: ParticipantReply,
        run: &mut dyn Runtime,
    ) {
        let kind = match answer {
            ParticipantReply::Yes(_) => MessageKind::Promise,
            ParticipantReply::No(_) => MessageKind::Refused,
            ParticipantReply::Done(_) | ParticipantReply::Ready(_) => MessageKind::Acknowledge,
            ParticipantReply::Ask(_) => MessageKind::Inquiry,
        };
        let replicas = self.0.get(&to.route).filter(|_| kind == MessageKind::Inquiry);
        for process in replicas.map_or(to.process..to.process + 1, |(count, _)| 0..*count) {
            Sender { process, ..to }.reply(answer.key().transaction, kind, answer, run);
        }
    }
}

/// The observation that a branch has durably reached a state.
pub(in crate::node_kinds) fn state_observation(branch: BranchId, turn: BranchState) -> Observed {
    let incarnation = branch.life as u16;
    let part = branch.part as u16;
    Observed::Commitment {
        transaction: branch.transaction,
        change: CommitmentChange::Part { life: incarnation, part, turn },
    }
}

/// The observation that a replicated log has lost a record of a branch.
pub(in crate::node_kinds) fn loss_observation(branch: BranchId) -> Observed {
    let incarnation = branch.life as u16;
    let part = branch.part as u16;
    Observed::Commitment {
        transaction: branch.transaction,
        change: CommitmentChange::Lost { life: incarnation, part },
    }
}
