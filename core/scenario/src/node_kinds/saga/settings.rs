//! Resolves the parameters of saga orchestrators and participants to their settings.

use netsplit_engine::protocols::saga::{
    OrchestratorSettings, ParticipantSettings, RemoteLog, SagaStepPlan,
};
use netsplit_machines::transactions::saga;

use super::params::{Orchestrator, Participant, SagaStep};
use crate::node_kinds::contract::Resolver;
use crate::scenario::Kind;

pub(super) fn orchestrator_settings(
    resolver: &Resolver<'_>,
    node: &Orchestrator,
) -> OrchestratorSettings {
    let steps = node.steps.iter();
    OrchestratorSettings {
        node: resolver.node,
        machine: saga::SagaSettings {
            timeout: node.timeout,
            longest: node.longest,
            attempts: node.attempts,
            compensations: node.compensations,
            undo: saga::UndoPolicy {
                waits_for_steps: node.wait_for_running_steps,
                compensates_unknown: node.compensate_unknown,
            },
        },
        limit: node.limit,
        at_once: node.at_once,
        steps: steps.filter_map(|step| command_plan(resolver, step)).collect(),
        amount: node.amount,
        calls: node.steps.iter().map(|step| step.resolve_calls(resolver)).collect(),
        replicas: node.replica_count(),
    }
}

pub(in crate::node_kinds) fn command_plan(
    resolver: &Resolver<'_>,
    step: &SagaStep,
) -> Option<SagaStepPlan> {
    let name = step.participant();
    let accounts = match &resolver.scenario.nodes.get(name)?.kind {
        Kind::Participant(participant) => participant.accounts,
        // Services and databases get the request's key as it is.
        _ => u32::MAX,
    };
    Some(SagaStepPlan {
        route: resolver.shape.route(resolver.node, name)?,
        moves: step.moves(),
        accounts,
    })
}

pub(in crate::node_kinds) fn participant_settings(
    node: &Participant,
    remote_log: Option<RemoteLog>,
) -> ParticipantSettings {
    ParticipantSettings {
        accounts: node.accounts,
        balance: node.balance,
        refuse: node.refuse.0,
        work: node.work.sampler(),
        remote_log,
    }
}
