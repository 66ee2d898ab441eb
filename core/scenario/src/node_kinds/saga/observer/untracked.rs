//! The effects of a saga step that do not carry its idempotency key: those of events, write-behind caches and inner coordinators.

use netsplit_engine::plan::{Op, Plan};
use netsplit_engine::protocols::saga::CallStep;
use netsplit_engine::protocols::saga::footprint::Footprint;
use netsplit_engine::vocabulary::{RequestKind, Verb};

use super::handler_pairs::Pair;
use super::read_only::only_reads;
use super::required_writes::{RequiredWrite, required_writes};
use crate::node_kinds::broker::subscriber_routes;
use crate::node_kinds::ledger;
use crate::node_kinds::two_phase::CoordinatorSettings;
use crate::stores::holds_data;

/// The untracked effects that one step can have.
#[expect(clippy::struct_excessive_bools, reason = "the properties are independent")]
pub(super) struct UntrackedEffects {
    pub(super) acts_by_event: bool,
    pub(super) undoes_by_event: bool,
    /// True if the action can change data by any route other than an event.
    pub(super) reaches_data: bool,
    /// True if the action only reads data, and its compensation does not call the same service.
    pub(super) only_reads: bool,
    pub(super) required_writes: Vec<RequiredWrite>,
    pub(super) action_coordinators: Vec<u16>,
    /// The coordinators that only the compensation calls. A second call to a coordinator joins its first run, and undoes nothing.
    pub(super) undo_coordinators: Vec<u16>,
    /// True if a step of an inner saga calls a coordinator too.
    pub(super) nests_deeper: bool,
}

impl UntrackedEffects {
    pub(super) fn of(plan: &Plan, step: CallStep, kind: RequestKind, pairs: &[Pair<'_>]) -> Self {
        let footprint = |target| Footprint::of_call(plan, target, kind);
        let action = footprint(step.action);
        let undo = step.compensation.map_or_default(footprint);
        let action_coordinators = coordinators(plan, &action);
        let mut undo_coordinators = coordinators(plan, &undo);
        undo_coordinators.retain(|node| !action_coordinators.contains(node));
        let nests_deeper = (action_coordinators.iter().chain(&undo_coordinators))
            .filter_map(|node| {
                plan.orchestrator(plan.shape.topology.nodes[usize::from(*node)].first)
            })
            .flat_map(|inner| inner.calls.iter().flatten())
            .any(|call| !coordinators(plan, &footprint(call.action)).is_empty());
        let callee = plan.shape.routes[usize::from(step.action.route)].to;
        let has_effect = |footprint: &Footprint| {
            changes_data(plan, footprint)
                || pairs.iter().any(|pair| footprint.nodes.contains(&pair.node))
        };
        Self {
            only_reads: !undo.nodes.contains(&callee) && only_reads(plan, step.action, kind),
            reaches_data: changes_data(plan, &action),
            required_writes: required_writes(plan, step.action, kind),
            acts_by_event: writes_behind(plan, &action)
                || events_cause(plan, action.topics, &has_effect),
            undoes_by_event: writes_behind(plan, &undo)
                || events_cause(plan, undo.topics, &has_effect),
            action_coordinators,
            undo_coordinators,
            nests_deeper,
        }
    }
}

/// The saga orchestrators and two-phase coordinators that a call reaches.
fn coordinators(plan: &Plan, footprint: &Footprint) -> Vec<u16> {
    let is_coordinator = |node: &u16| {
        let node = usize::from(*node);
        plan.orchestrator(plan.shape.topology.nodes[node].first).is_some()
            || plan.settings[0].nodes[node].machine_as::<CoordinatorSettings>().is_some()
    };
    footprint.nodes.iter().copied().filter(is_coordinator).collect()
}

/// True if a call reaches a cache that writes to its store later.
fn writes_behind(plan: &Plan, footprint: &Footprint) -> bool {
    footprint.nodes.iter().map(|node| usize::from(*node)).any(|node| {
        let handlers = &plan.settings[0].nodes[node].handlers;
        let mut routes = plan.shape.routes_of[node].iter();
        plan.shape.traits[node].is_cache
            && handlers.of(Verb::Write, RequestKind::default()).is_leaf()
            && routes.any(|route| holds_data(plan, plan.shape.routes[usize::from(*route)].to))
    })
}

fn changes_data(plan: &Plan, footprint: &Footprint) -> bool {
    let is_ledger = |node: u16| {
        plan.settings[0].nodes[usize::from(node)].machine_as::<ledger::plan::Settings>().is_some()
    };
    !footprint.procedures.is_empty()
        || footprint.nodes.iter().any(|node| holds_data(plan, *node) || is_ledger(*node))
        || !coordinators(plan, footprint).is_empty()
        || writes_behind(plan, footprint)
}

/// True if a call can change data, itself or through events.
pub(super) fn leads_to_data(plan: &Plan, footprint: Footprint) -> bool {
    changes_data(plan, &footprint)
        || events_cause(plan, footprint.topics, &|handler| changes_data(plan, handler))
}

/// True if an event of these topics, or a further event, runs a handler that `has_effect`.
fn events_cause(
    plan: &Plan,
    mut topics: Vec<(u16, RequestKind)>,
    has_effect: &dyn Fn(&Footprint) -> bool,
) -> bool {
    let mut visited = Vec::new();
    while let Some((broker, topic)) = topics.pop() {
        if visited.contains(&(broker, topic)) {
            continue;
        }
        visited.push((broker, topic));
        for route in subscriber_routes(&plan.settings[0].nodes[usize::from(broker)], topic) {
            let subscriber = plan.shape.routes[usize::from(route)].to;
            let handler = Footprint::of_event(plan, subscriber, topic);
            if has_effect(&handler) {
                return true;
            }
            topics.extend(handler.topics);
            let handlers = &plan.settings[0].nodes[usize::from(subscriber)].handlers;
            topics.extend(handlers.of(Verb::Event, topic).ops().iter().filter_map(|op| match op {
                Op::Enclose(output) => Some((broker, *output)),
                _ => None,
            }));
        }
    }
    false
}
