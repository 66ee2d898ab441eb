//! The effects of a saga step that cannot be traced to a commit: changes caused by events, and plain writes to stores.

use netsplit_base::internal::SortedSet;
use netsplit_engine::internal::Footprint;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::CallStep;
use netsplit_engine::vocabulary::RequestKind;

use crate::node_kinds::broker::subscriber_routes;
use crate::stores::losses::StoreLosses;

/// The untracked effects that one step can have.
pub(super) struct UntrackedEffects {
    pub(super) acts_by_event: bool,
    pub(super) undoes_by_event: bool,
    pub(super) stores: Vec<u16>,
}

impl UntrackedEffects {
    pub(super) fn of(plan: &Plan, step: CallStep, kind: RequestKind) -> Self {
        let footprint = |target| Footprint::of_call(plan, target, kind);
        let action = footprint(step.action);
        let undo = step.compensation.map(footprint).unwrap_or_default();
        Self {
            acts_by_event: causes_writes(plan, action.topics),
            undoes_by_event: causes_writes(plan, undo.topics),
            stores: [action.stores, undo.stores].concat(),
        }
    }
}

/// True if an event of these topics can change data, itself or through further events.
fn causes_writes(plan: &Plan, mut topics: Vec<(u16, RequestKind)>) -> bool {
    let mut visited = Vec::new();
    while let Some((broker, topic)) = topics.pop() {
        if visited.contains(&(broker, topic)) {
            continue;
        }
        visited.push((broker, topic));
        for route in subscriber_routes(&plan.settings[0].nodes[usize::from(broker)], topic) {
            let handler =
                Footprint::of_event(plan, plan.shape.routes[usize::from(route)].to, topic);
            if !handler.procedures.is_empty() || !handler.stores.is_empty() {
                return true;
            }
            topics.extend(handler.topics);
        }
    }
    false
}

/// The writes that stores have lost, as node and client request.
pub(super) struct LostWrites(pub(super) SortedSet<(u16, u32)>);

impl Derived for LostWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let node = |process: u32| facts.plan.shape.processes[process as usize].node;
        let losses = facts.get::<StoreLosses>();
        let lost_writes =
            losses.0.iter().filter_map(|loss| Some((node(loss.process), loss.request()?)));
        Self(lost_writes.collect())
    }
}
